"""Opens accounts, pays an invoice exactly once, handles a decline and reads a balance."""

import os
import sys

from ledgerline_client import Declined, Ledgerline, LedgerlineError


def connect(deadline=60):
    return Ledgerline(
        os.environ.get("LEDGERLINE_HTTP", "http://127.0.0.1:7400"),
        token=os.environ.get("LEDGERLINE_TOKEN"),
        ca_file=os.environ.get("LEDGERLINE_TLS_CA"),
        deadline=deadline,
    )


def pay(ledger, key, source, destination, amount):
    try:
        receipt = ledger.transfer(key=key, from_=source, to=destination, amount=amount)
        print(f"{key}: {'already paid' if receipt.duplicate else 'paid'} at offset {receipt.offset}")
    except Declined as error:
        print(f"{key}: declined, {error.reason}")


def main():
    with connect() as ledger:
        ledger.open(
            accounts=[
                {"id": "bank", "asset": "EUR/2", "min": "none"},
                {"id": "alice", "asset": "EUR/2"},
                {"id": "shop", "asset": "EUR/2"},
            ]
        )
        pay(ledger, "top-up-1", "bank", "alice", 5000)
        pay(ledger, "invoice-4711", "alice", "shop", 1200)
        pay(ledger, "invoice-4712", "alice", "shop", 9900)
        print(f"status of invoice-4712: {ledger.transaction('invoice-4712').status}")
        print(f"alice: {ledger.get('alice').balance}")


if __name__ == "__main__":
    try:
        main()
    except LedgerlineError as error:
        # After `Unsettled`, the payment may have been made. Run the program again: it uses the same keys.
        sys.exit(str(error))
