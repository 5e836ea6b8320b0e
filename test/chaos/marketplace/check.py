"""Derives every fee from the confirmed events and the price list, and compares it with the ledger, to the cent.

A sale costs 2.9 %, rounded down, plus 30 cents. Refunds return the fee in proportion to their total, rounded down.
A dispute returns the rest and costs 15 euros. Winning it undoes that, and later refunds divide what is then left.
"""
import json
import os
import sys
from collections import Counter, defaultdict
from fractions import Fraction
from math import floor
from pathlib import Path

from pay import connect

ACCOUNTS = ("fees:sales", "fees:disputes", "wallets", "seller")


def expected_totals(events):
    """Yields what the order has added to each of ACCOUNTS, after each event."""
    for event in events:
        if event["kind"] == "pay":
            paid = base_paid = event["price"]
            fee = base_fee = floor(Fraction("0.029") * paid) + 30
        elif event["kind"] == "refund":
            paid -= event["amount"]
            fee = base_fee - floor(base_fee * Fraction(base_paid - paid, base_paid))
        elif event["kind"] == "win":
            base_paid, base_fee = paid, fee
        yield (0, 1500, 0, -1500) if event["kind"] == "dispute" else (fee, 0, -paid, paid - fee)


def logged_totals(transactions):
    totals = Counter()
    for transaction in transactions:
        for leg in transaction.legs:
            for account, amount in ((leg.from_, -leg.amount), (leg.to, leg.amount)):
                totals["wallets" if account.startswith("wallets:") else account] += amount
        yield tuple(totals[account] for account in ACCOUNTS)


orders = defaultdict(list)
for line in Path(os.environ["CHAOS_DIRECTORY"], "confirmed.ndjson").read_text().splitlines():
    event = json.loads(line)
    orders[event["order"]].append(event)

balances = Counter()
with connect() as ledger:
    for order, events in sorted(orders.items()):
        transactions = sorted(ledger.transactions(tags={"order": order}), key=lambda one: one.offset)
        if len(transactions) != len(events):
            sys.exit(f"order {order} has {len(events)} confirmed events, but {len(transactions)} transactions")
        if [leg.from_.split(":")[-1] for leg in transactions[0].legs] != ["promo", "cash", "credit", "seller"]:
            sys.exit(f"order {order} was not paid from three wallets")
        for event, expected, logged in zip(events, expected_totals(events), logged_totals(transactions)):
            for account, due, found in zip(ACCOUNTS, expected, logged):
                if found != due:
                    sys.exit(f"after a {event['kind']} of order {order}, {account} is off by {found - due}")
        balances.update(dict(zip(ACCOUNTS, expected)))
    for account in ("fees:sales", "fees:disputes", "seller"):
        if (found := ledger.get(account).balance) != balances[account]:
            sys.exit(f"{account} has {found} instead of {balances[account]}")

kinds = Counter(event["kind"] for events in orders.values() for event in events)
if kinds["win"] == 0:
    sys.exit("no dispute was won")
print(f"Every fee is right in {kinds['pay']} orders with {kinds['refund']} refunds and {kinds['win']} won disputes")
