"""A scoped service for four-kinds.test.ts. It runs the jobs of its second argument, and prints a record of each."""

import json
import sys
from datetime import datetime

from ledgerline_client import Declined, Ledgerline, Voided

jobs = json.loads(sys.argv[2])
clients = {name: Ledgerline(sys.argv[1], token_file=f"tokens/{name}") for name in {job["caller"] for job in jobs}}
for job in jobs:
    request = dict(job["request"])
    for name in request.keys() & {"expires_at", "commit_before"}:
        request[name] = datetime.fromisoformat(request[name].replace("Z", "+00:00"))
    try:
        receipt = getattr(clients[job["caller"]].partition(job["partition"]), job["call"])(key=job["key"], **request)
        parts = receipt.holds if job["call"] == "hold" else receipt.legs
        job |= {"result": "committed", "offset": receipt.offset, "amounts": [part.amount for part in parts]}
    except (Declined, Voided):
        job["result"] = "declined"
    print(json.dumps(job))
