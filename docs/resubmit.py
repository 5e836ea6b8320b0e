"""Repeats the services' recorded attempts on a paused cluster (docs/operating/reconcile.md). It can be run again."""

# This file is copied to other machines, so it stays in one piece and uses only the standard library of Python 3.9.
from __future__ import annotations

import argparse
import json
import os
import re
import ssl
import sys
import time
import urllib.request
from collections import Counter
from datetime import datetime, timezone
from http.client import HTTPException
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlencode, urlsplit

Record = dict[str, Any]
UNPAID = ("declined", "void", "cancelled")
CALLS = {
    "update": "accounts/-",
    "transfer": "transfers",
    "hold": "holds",
    "adjust": "adjustments",
    "capture": "captures",
    "release": "releases",
    "reverse": "reversals",
    "submit": "transactions",
}
AMOUNTS = ("amount", "amounts", "at_least", "at_most", "keep", "by", "min", "max", "eq", "gte", "lte")
ATTEMPT_SECONDS = 15  # Longer than the gateway's own timeout.
RETRY_SECONDS = 30


class Stop(Exception):
    """The run cannot continue past this record."""


def body_of(value: Any, name: str = "") -> Any:
    """Converts the arguments of the Python client to the JSON of the HTTP API."""
    if name in ("tags", "metadata"):
        return value
    if isinstance(value, dict):
        return {
            re.sub("_(.?)", lambda match: match[1].upper(), field): body_of(member, field)
            for field, member in value.items()
            # The payment met its deadline when it first committed. The deadline is not part of its content.
            if member is not None and field != "commit_before"
        }
    if isinstance(value, list):
        return [body_of(item, name) for item in value]
    if name in AMOUNTS and value != "none":
        if type(value) is not int:
            raise TypeError(f"{name} must be an integer in the smallest unit")
        return str(value)
    if name in ("expires_at", "effective_at"):
        moment = datetime.fromisoformat(str(value).replace("Z", "+00:00"))
        if moment.utcoffset() is None:
            raise ValueError(f"{name} must have a time zone")
        return moment.astimezone(timezone.utc).isoformat(timespec="milliseconds").replace("+00:00", "Z")
    return value


def read_records(path: Path) -> list[Record]:
    records = []
    for number, line in enumerate(path.read_text(encoding="utf-8-sig").split("\n"), 1):
        if not line.strip():
            continue
        try:
            record = json.loads(line)
            check_record(record)
        except (ValueError, TypeError) as error:
            sys.exit(f"{path}, line {number}: {error}. Nothing was sent")
        records.append(record)
    if not records:
        sys.exit(f"{path} has no records: check its export, or omit the file. Nothing was sent")
    return records


def check_record(record: object) -> None:
    if not isinstance(record, dict) or record.get("result") not in ("committed", "unknown", *UNPAID):
        raise ValueError(f"result must be committed, unknown, or one of {', '.join(UNPAID)}")
    types: dict[str, type] = {"key": str, "partition": int}
    if record["result"] == "committed":
        types |= {"caller": str, "offset": int, "request": dict, "amounts": list}
        if record.get("call") not in CALLS:
            raise ValueError(f"call must be one of {', '.join(CALLS)}")
    for name, expected in types.items():
        if not isinstance(record.get(name), expected):
            raise TypeError(f"{name} must have the type {expected.__name__}")
    # HTTP would alter any other key in a header, which could merge two payments.
    if record["result"] == "committed":
        if not re.fullmatch(r'(?! |".*"$)[ -~]{1,64}(?<! )', record["key"]):
            raise ValueError(
                "key must be 1 to 64 printable ASCII characters without outer spaces or enclosing quotes: "
                "resubmit any other key with the Node.js SDK"
            )
        body_of(record["request"])


class Gateway:
    """Calls the HTTP API as one caller. Every call is a read or has a key, so it can be repeated."""

    def __init__(self, urls: str, token_file: Path) -> None:
        self.urls = [url.strip().rstrip("/") for url in urls.split(",")]
        if any(urlsplit(url).scheme not in ("http", "https") for url in self.urls):
            raise ValueError("--gateway must have the form https://HOST:PORT or http://HOST:PORT")
        self.token = token_file.read_text(encoding="utf-8-sig").strip()
        if not re.fullmatch("[!-~]+", self.token):
            raise ValueError(f"{token_file} must contain one token")
        # Without further handlers, it follows no redirect, and returns the response for every status.
        self.opener = urllib.request.OpenerDirector()
        self.opener.add_handler(urllib.request.HTTPHandler())
        if any(url.startswith("https:") for url in self.urls):
            tls = ssl.create_default_context(cafile=os.environ.get("LEDGERLINE_TLS_CA"))
            self.opener.add_handler(urllib.request.HTTPSHandler(context=tls))
        if any(urlsplit(url).hostname not in ("127.0.0.1", "::1", "localhost") for url in self.urls):
            self.opener.add_handler(urllib.request.ProxyHandler())

    def call(self, method: str, resource: str, query: Record, body: Record | None = None, key: str = "") -> Any:
        """Returns `None` if a read finds nothing."""
        headers = {"Authorization": f"Bearer {self.token}", "Accept": "application/json"}
        if body is not None:
            headers["Content-Type"] = "application/json"
        if key:
            headers["Idempotency-Key"] = key
        content = None if body is None else json.dumps(body).encode()
        deadline = time.monotonic() + RETRY_SECONDS
        while True:
            url = f"{self.urls[0]}/v1/{resource}?{urlencode(query, quote_via=quote)}"
            try:
                request = urllib.request.Request(url, content, headers, method=method)
                with self.opener.open(request, timeout=ATTEMPT_SECONDS) as response:
                    status, result = response.status, {**json.load(response)}
            except (OSError, HTTPException, ValueError, TypeError) as error:
                status, result = 503, {"code": "UNAVAILABLE", "detail": f"{self.urls[0]}: {error}"}
            code, detail = result.get("code"), result.get("detail", "")
            if status == 200:
                return result
            if method == "GET" and code == "NOT_FOUND" and not detail.startswith("there is no route"):
                return None
            is_transient = result.get("retryable", status == 429 or status >= 500)
            if not is_transient or code in ("WOULD_DECLINE", "WRONG_CLUSTER") or time.monotonic() > deadline:
                paid = f", paidKey: {result['paidKey']}" if "paidKey" in result else ""
                raise Stop(f"{code or status}: {detail}{paid} ({result.get('hint', 'run this program again')})")
            self.urls.append(self.urls.pop(0))
            time.sleep(0.5)


class Forecast:
    """Computes what a request would move, by the ledger's rules. Each operation sees the effects of the earlier ones.

    Amounts are final once they commit, and a condition cannot be added, because that would change the content of the
    key. The forecast need not detect a decline, which moves nothing.
    """

    def __init__(self, operator: Gateway, record: Record) -> None:
        self.operator, self.record = operator, record
        self.legs: list[int] = []
        self.reserved: list[int] = []
        """The amounts of the holds that the request places with `up_to`, or of the call `hold`."""
        self.fetched: dict[tuple[str, str], Record | None] = {}
        self.opened: dict[str, Record] = {}
        self.updated: dict[str, Record] = {}
        self.posted: Counter[str] = Counter()
        self.held_debits: Counter[str] = Counter()
        self.held_credits: Counter[str] = Counter()
        for name, fields in operations_of(record):
            if name not in ("open", "update", "transfer", "hold", "adjust", "capture", "release", "reverse", "require"):
                raise Stop(f"the operation {name} is unknown, and was not sent")
            if name != "require":
                getattr(self, name)(fields)

    def fetch(self, resource: str, query: Record, default: Record | None = None) -> Record:
        """Returns the same object for each read of it, so that an operation can change it."""
        name = resource, json.dumps(query)
        if name not in self.fetched:
            found = self.operator.call("GET", f"{resource}/-", {**query, "partition": self.record["partition"]})
            self.fetched[name] = found or default
        if (result := self.fetched[name]) is None:
            raise Stop(f"WOULD_DECLINE: {resource} has no {next(iter(query.values()))}, so it was not sent")
        return result

    def account(self, id: str) -> Record:
        account = self.fetch("accounts", {"id": id}, self.opened.get(id)) | self.updated.get(id, {})
        return account | {name: None for name in ("min", "max") if account.get(name, "none") == "none"}

    def spendable(self, id: str, amount: int, keep: int | None = None) -> int:
        account = self.account(id)
        available = int(account["available"]) + self.posted[id] - self.held_debits[id]
        return max(0, min([amount, *(available - int(low) for low in (account["min"], keep) if low is not None)]))

    def receivable(self, id: str, amount: int) -> int:
        account = self.account(id)
        if account["max"] is None:
            return amount
        used = int(account["balance"]) + self.posted[id] + int(account["heldCredits"]) + self.held_credits[id]
        return max(0, min(amount, int(account["max"]) - used))

    def amount_of(self, leg: Record) -> int:
        amount: int = leg["amount"]
        return self.receivable(leg["to"], self.spendable(leg["from_"], amount)) if leg.get("up_to") else amount

    def post(self, payer: str, payee: str, amount: int) -> None:
        self.legs.append(amount)
        self.posted[payer] -= amount
        self.posted[payee] += amount

    def reserve(self, hold: Record, amount: int) -> None:
        """Sets the amount that the hold reserves."""
        self.held_debits[hold["from"]] += amount - int(hold["amount"])
        self.held_credits[hold["to"]] += amount - int(hold["amount"])
        hold["amount"] = amount

    def open(self, fields: Record) -> None:
        self.opened[fields["id"]] = {
            "balance": 0,
            "available": 0,
            "heldCredits": 0,
            "min": 0,
            "status": "open",
        } | fields

    def update(self, fields: Record) -> None:
        self.updated.setdefault(fields["id"], {}).update(fields)

    def transfer(self, fields: Record) -> None:
        for leg in fields.get("legs", [fields]):
            if "sources" not in leg:
                self.post(leg["from_"], leg["to"], self.amount_of(leg))
                continue
            missing = self.receivable(leg["to"], leg["amount"])
            for source in leg["sources"]:
                payer = source["account"]
                part = self.spendable(payer, min(missing, source.get("at_most", missing)), source.get("keep"))
                if part > 0 and self.account(payer)["status"] == "open":
                    self.post(payer, leg["to"], part)
                    missing -= part

    def hold(self, fields: Record) -> None:
        amount, hold = self.amount_of(fields), {"from": fields["from_"], "to": fields["to"], "amount": 0}
        self.fetched["holds", json.dumps({"id": fields.get("id", self.record["key"])})] = hold
        self.reserve(hold, amount)
        if fields.get("up_to") or self.record["call"] == "hold":
            self.reserved.append(amount)

    def held(self, fields: Record) -> tuple[Record, int]:
        hold = self.fetch("holds", {"id": fields["hold"]})
        return hold, int(hold["amount"])

    def adjust(self, fields: Record) -> None:
        hold, held = self.held(fields)
        self.reserve(hold, held + fields["by"])

    def capture(self, fields: Record) -> None:
        hold, held = self.held(fields)
        amount = fields.get("amount", held)
        self.reserve(hold, max(0, held - amount) if fields.get("keep_rest") else 0)
        self.post(hold["from"], hold["to"], amount)

    def release(self, fields: Record) -> None:
        self.reserve(self.held(fields)[0], 0)

    def reverse(self, fields: Record) -> None:
        original = self.fetch("account-transactions", {"key": fields["of"]})
        legs, whole = original["legs"], [int(leg["amount"]) for leg in original["legs"]]
        left = [int(amount) for amount in original.get("reversible", whole)]
        if fields.get("reinstate"):
            returned = whole
            # Each of the refund's originals gets its money back, which a later operation could return again.
            if any(name == "reverse" and not later.get("reinstate") for name, later in operations_of(self.record)):
                raise Stop("the amounts of a reinstatement together with a refund cannot be checked: send it yourself")
        else:
            returned = (
                refund_of(original, left, fields["amount"]) if "amount" in fields else fields.get("amounts", left)
            )
            original["reversible"] = [left[at] - amount for at, amount in enumerate(returned[: len(left)])]
        for at in reversed(range(min(len(legs), len(returned)))):
            if returned[at] > 0 or returned == whole:
                self.post(legs[at]["to"], legs[at]["from"], returned[at])


def refund_of(original: Record, left: list[int], amount: int) -> list[int]:
    """Divides a refund among the legs of a payment (docs/internals/accounts.md, "Rounding")."""
    whole = [int(leg["amount"]) for leg in original["legs"]]
    refundable, paid = shares_of(original, left, 0)[1], shares_of(original, whole, 0)[1]
    if amount >= refundable:
        return left
    # Shares accumulate until a refund lists its `amounts`. Its remainders are then the new base.
    earlier = shares_of(original, whole, paid - refundable)[0]
    if any(earlier[at] + rest != whole[at] for at, rest in enumerate(left)):
        return shares_of(original, left, amount)[0]
    return [share - earlier[at] for at, share in enumerate(shares_of(original, whole, paid - refundable + amount)[0])]


def shares_of(original: Record, base: list[int], refunded: int) -> tuple[list[int], int]:
    """What each leg has returned once the payers have got `refunded` back, and what the payers have paid."""
    legs = original["legs"]
    credited = {leg["to"] for leg in legs if int(leg["amount"]) > 0}
    # The accounts that are only debited share the pool of their asset.
    assets = [("asset", original["assets"][leg["from"]]) for leg in legs]
    pools = [("account", leg["from"]) if leg["from"] in credited else assets[at] for at, leg in enumerate(legs)]
    size: Counter[tuple[str, str]] = Counter()
    for at, pool in enumerate(pools):
        size[pool] += base[at] if pool == assets[at] else 0
    paid = size[assets[0]] if legs else 0
    if paid == 0:
        return [0] * len(legs), 0
    refund, shares = Counter({pool: funds * refunded // paid for pool, funds in size.items()}), []
    for at, pool in enumerate(pools):
        passed_on = min(size[pool], base[at])
        from_pool = refund[pool] * passed_on // size[pool] if passed_on else 0
        shares.append(from_pool + (base[at] - passed_on) * refunded // paid)
        size[pool] -= passed_on
        refund[pool] -= from_pool
        size["account", legs[at]["to"]] += base[at]
        refund["account", legs[at]["to"]] += shares[-1]
    return shares, paid


def without_nulls(value: Any) -> Any:
    if isinstance(value, dict):
        return {name: without_nulls(member) for name, member in value.items() if member is not None}
    return [without_nulls(item) for item in value] if isinstance(value, list) else value


def operations_of(record: Record) -> list[tuple[str, Record]]:
    request = without_nulls(record["request"])
    if record["call"] != "submit":
        return [(record["call"], request)]
    return [member for operation in request.get("operations", []) for member in operation.items()]


def check_amounts(operator: Gateway, record: Record) -> None:
    try:
        forecast = Forecast(operator, record)
    except (KeyError, TypeError, AttributeError) as error:
        problem = f"it lacks {error}" if isinstance(error, KeyError) else error
        raise Stop(f"the request is incomplete or malformed ({problem}), and was not sent") from error
    amounts = forecast.legs + forecast.reserved
    if amounts == record["amounts"]:
        return
    if record["call"] == "submit" and forecast.legs == record["amounts"]:
        raise Stop(
            f"its holds with up_to would reserve {forecast.reserved}, and it was not sent: "
            "append what they had reserved to the record's amounts"
        )
    sys.exit(
        f"{record['key']} would move {amounts} instead of {record['amounts']}, and was not sent: "
        "add the record of the earlier transaction that is missing, or change these amounts to accept that"
    )


def void(operator: Gateway, record: Record) -> None:
    query = {"key": record["key"], "partition": record["partition"]}
    if operator.call("POST", "keys/-/resolve", query, {})["kind"] != "void":
        sys.exit(f"{record['key']} has paid in this ledger: record that, and cancel its later attempts")


def resubmit(operator: Gateway, caller: Gateway, record: Record) -> None:
    key, call, query = record["key"], record["call"], {"partition": record["partition"]}
    # The operator asks, because the caller may have been revoked since an earlier run.
    result = found = operator.call("GET", "account-transactions/-", {**query, "key": key})
    if found is None:
        check_amounts(operator, record)
        body = body_of(record["request"])
        if call == "update":
            query["id"] = body.pop("id")
        result = caller.call("PATCH" if call == "update" else "POST", CALLS[call], query, body, key)
    elif found["status"] != "committed":
        sys.exit(f"{key} is {found['status']} in this ledger: record it as cancelled")
    amounts = [int(part["amount"]) for part in result.get("holds" if call == "hold" else "legs", [])]
    has_sweeping_hold = any(name == "hold" and fields.get("up_to") for name, fields in operations_of(record))
    if amounts != (record["amounts"][: len(amounts)] if has_sweeping_hold else record["amounts"]):
        sys.exit(f"{key} moved {amounts} instead of {record['amounts']}: correct the payment, and then its record")
    if found is None:
        print(f"{key}: resubmitted at offset {result['offset']}")


def position(text: str) -> tuple[int, int]:
    partition, offset = text.split(":")
    return int(partition), int(offset)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("records", type=Path, nargs="+", help="the records of all services")
    parser.add_argument("--gateway", required=True, help="a gateway that runs with --reconcile")
    parser.add_argument("--tokens", type=Path, required=True, help="has a token file for each caller, and 'operator'")
    parser.add_argument("--through", type=position, action="append", metavar="PARTITION:OFFSET")
    args = parser.parse_args()
    records = [record for path in args.records for record in read_records(path)]
    unpaid = [record for record in records if record["result"] in UNPAID]
    committed = sorted((record for record in records if record["result"] == "committed"), key=lambda one: one["offset"])
    if both := {(one["partition"], one["key"]) for one in unpaid} & {
        (one["partition"], one["key"]) for one in committed
    }:
        sys.exit(f"these keys are recorded as both paid and unpaid: {sorted(both)}. Nothing was sent")
    for record in records:
        if record["result"] == "unknown":
            print(f"{record['key']}: skipped, because its outcome is unknown", file=sys.stderr)
    if args.through:
        limits = dict(args.through)
        committed = [record for record in committed if record["offset"] <= limits.get(record["partition"], 0)]

    try:
        callers = {"operator", *(record["caller"] for record in committed)}
        gateways = {name: Gateway(args.gateway, args.tokens / name) for name in callers}
    except (OSError, ValueError) as error:
        sys.exit(f"{error}. Nothing was sent")
    for record in unpaid + committed:
        try:
            if record["result"] == "committed":
                resubmit(gateways["operator"], gateways[record["caller"]], record)
            else:
                void(gateways["operator"], record)
        except Stop as error:
            # Later payments may depend on this one, so none may overtake it.
            sys.exit(f"{record['key']}: {error}")


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        sys.exit("interrupted: run this program again")
