"""Checks that the shop has the money of every confirmed order, and that every payment had a webhook."""
import json
import os
import sys
import time
import urllib.request
from pathlib import Path

from pay import connect


def delivered_keys():
    with urllib.request.urlopen(os.environ["CHAOS_WEBHOOK_URL"]) as response:
        return {json.loads(delivery["body"])["key"] for delivery in json.load(response)}


orders = set(Path(os.environ["CHAOS_DIRECTORY"], "orders.txt").read_text().split())
with connect() as ledger:
    payments = list(ledger.statement("shop"))
    balance = ledger.get("shop").balance
unpaid = orders - {payment.tags.get("order") for payment in payments}
if unpaid:
    sys.exit(f"{len(unpaid)} confirmed orders were not paid, such as {sorted(unpaid)[:20]}")
if balance != 100 * len(orders):
    sys.exit(f"{len(orders)} orders were confirmed, but the shop has the money of {balance // 100}")
# A wrong refund and a second payment would cancel out in the balance.
if len(payments) != len(orders):
    sys.exit(f"{len(orders)} orders were confirmed, but {len(payments)} transactions moved the shop's money")

# Webhooks are sent in log order, so the service has caught up when the last one has arrived.
deadline = time.monotonic() + 60
while payments[-1].key not in delivered_keys() and time.monotonic() < deadline:
    time.sleep(0.2)
missing = {payment.key for payment in payments} - delivered_keys()
if missing:
    sys.exit(f"{len(missing)} payments had no webhook, such as {sorted(missing)[:20]}")
print(f"{len(orders)} orders were each paid once, and had a webhook")
