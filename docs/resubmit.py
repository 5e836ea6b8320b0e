"""Repeats the services' recorded attempts on a paused cluster (docs/operating/reconcile.md). It can be run again."""

import argparse
import json
import os
import sys
from contextlib import ExitStack
from datetime import datetime
from pathlib import Path
from typing import Any

from ledgerline_client import Ledgerline, LedgerlineError

Record = dict[str, Any]
UNPAID = ("declined", "void", "cancelled")
CALLS = ("update", "transfer", "hold", "adjust", "capture", "release", "reverse", "submit")


def parse_times(fields: Record) -> Record:
    for name in ("expires_at", "effective_at"):
        if isinstance(fields.get(name), str):
            fields[name] = datetime.fromisoformat(fields[name].replace("Z", "+00:00"))
    return fields


def read_records(path: Path) -> list[Record]:
    records = []
    for number, line in enumerate(path.read_text(encoding="utf-8-sig").split("\n"), 1):
        if not line.strip():
            continue
        try:
            record = json.loads(line, object_hook=parse_times)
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


def void(operator: Ledgerline, record: Record) -> None:
    if operator.partition(record["partition"]).resolve(record["key"]).kind != "void":
        sys.exit(f"{record['key']} has paid in this ledger: record that, and cancel its later attempts")


def check_sweep(ledger: Ledgerline, record: Record) -> None:
    """A write with `up_to` or `sources` depends on the balances, and its amounts are final once it commits."""
    request = record["request"]
    if record["call"] not in ("transfer", "hold") or not (request.get("up_to") or request.get("sources")):
        return
    left, parts = request["amount"], []
    payee = ledger.get(request["to"])
    if payee is not None and payee.max is not None:
        left = min(left, payee.max - payee.balance - (payee.held_credits or 0))
    for source in request.get("sources") or [{"account": request["from_"]}]:
        account = ledger.get(source["account"])
        if account is None or account.status in ("frozen", "closed"):
            continue
        spendable = [(account.available or 0) - low for low in (account.min, source.get("keep")) if low is not None]
        if (part := min(left, source.get("at_most", left), *spendable)) > 0:
            parts.append(part)
            left -= part
    if parts != [amount for amount in record["amounts"] if amount > 0]:
        sys.exit(
            f"{record['key']} would move {parts} instead of {record['amounts']}, and was not sent: "
            "add the record of the earlier transaction that is missing, or change these amounts to accept that"
        )


def resubmit(operator: Ledgerline, caller: Ledgerline, record: Record) -> None:
    key, partition = record["key"], record["partition"]
    # The operator asks, because the caller may have been revoked since an earlier run.
    found = operator.partition(partition).transaction(key)
    if found is not None and found.status != "committed":
        sys.exit(f"{key} is {found.status} in this ledger: record it as cancelled")
    if found is None:
        check_sweep(operator.partition(partition), record)
    # The payment met its deadline when it first committed. The deadline is not part of its content.
    request = {name: value for name, value in record["request"].items() if name != "commit_before"}
    result = found or getattr(caller.partition(partition), record["call"])(key=key, **request)
    amounts = [part.amount for part in (result.holds if record["call"] == "hold" else result.legs)]
    if amounts != record["amounts"]:
        sys.exit(f"{key} moved {amounts} instead of {record['amounts']}: correct the payment, and then its record")
    if found is None:
        print(f"{key}: resubmitted at offset {result.offset}")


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

    with ExitStack() as stack:
        ca_file = os.environ.get("LEDGERLINE_TLS_CA")
        clients = {
            name: stack.enter_context(Ledgerline(args.gateway, token_file=args.tokens / name, ca_file=ca_file))
            for name in {"operator", *(record["caller"] for record in committed)}
        }
        for record in unpaid + committed:
            try:
                if record["result"] == "committed":
                    resubmit(clients["operator"], clients[record["caller"]], record)
                else:
                    void(clients["operator"], record)
            except LedgerlineError as error:
                # Later payments may depend on this one, so none may overtake it.
                sys.exit(f"{record['key']}: {error}")


if __name__ == "__main__":
    main()
