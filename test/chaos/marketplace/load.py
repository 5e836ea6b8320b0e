"""Customers buy, get refunds and open disputes until SIGTERM. Each event is retried until the service confirms it."""
import itertools
import json
import os
import signal
import threading
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPException
from pathlib import Path

stopping = threading.Event()
# A short run can end while the client is still being imported.
signal.signal(signal.SIGTERM, lambda *_: stopping.set())

from pay import connect

CUSTOMERS = 3


def send(**event):
    while True:
        try:
            urllib.request.urlopen(os.environ["CHAOS_SERVICE_URL"], json.dumps(event).encode(), timeout=30).close()
            break
        except (OSError, HTTPException):
            time.sleep(0.1)
    with Path(os.environ["CHAOS_DIRECTORY"], "confirmed.ndjson").open("a") as confirmed:
        confirmed.write(json.dumps(event) + "\n")
    stopping.wait(0.15)


def run_customer(customer):
    promo, cash, credit = (f"wallets:{customer}:{name}" for name in ("promo", "cash", "credit"))
    ledger.open(accounts=[{"id": id, "asset": "EUR/2", "min": "none" if id == credit else 0} for id in (promo, cash, credit)])
    for number in itertools.count():
        order = f"{customer}-{number}"
        price = 6000 + (37 * customer + 1013 * number) % 4000
        ledger.transfer(key=f"top-up:{order}", legs=[{"from_": "bank", "to": id, "amount": 800} for id in (promo, cash)])
        send(kind="pay", order=order, customer=customer, price=price)
        send(kind="refund", order=order, number=1, amount=349)
        send(kind="refund", order=order, number=2, amount=379)
        send(kind="dispute", order=order)
        ending = ("lost", "won", "won and refunded")[(customer + number) % 3]
        if ending != "lost":
            send(kind="win", order=order)
            send(kind="refund", order=order, number=3, amount=777)
        if ending == "won and refunded":
            send(kind="refund", order=order, number=4, amount=price - 349 - 379 - 777)
        if stopping.is_set():
            return


with connect(deadline=300) as ledger, ThreadPoolExecutor(CUSTOMERS) as pool:
    ledger.open(accounts=[{"id": id, "asset": "EUR/2", "min": "none"} for id in ("bank", "seller")])
    ledger.open(accounts=[{"id": id, "asset": "EUR/2"} for id in ("fees:sales", "fees:disputes")])
    list(pool.map(run_customer, range(CUSTOMERS)))
