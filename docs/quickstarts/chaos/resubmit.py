"""Resubmits the confirmed orders to a restored cluster. The ledger deduplicates those that it still has."""
import os
from pathlib import Path

from pay import connect

with connect() as ledger:
    for order in Path(os.environ["CHAOS_DIRECTORY"], "orders.txt").read_text().split():
        ledger.transfer(key=f"order-{order}", from_="cards", to="shop", amount=100, tags={"order": order})
