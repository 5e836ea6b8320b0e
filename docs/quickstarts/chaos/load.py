"""Customers place orders until SIGTERM, and retry each one until the service confirms it."""
import itertools
import os
import signal
import threading
import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPException
from pathlib import Path

CUSTOMERS = 3
stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())


def place(order):
    while True:
        try:
            return urllib.request.urlopen(f"{os.environ['CHAOS_SERVICE_URL']}/{order}", b"", timeout=30).close()
        except (OSError, HTTPException):
            time.sleep(0.1)


def run_customer(customer):
    for number in itertools.count(1):
        order = f"{customer}-{number}"
        place(order)
        with Path(os.environ["CHAOS_DIRECTORY"], "orders.txt").open("a") as confirmed:
            print(order, file=confirmed)
        if stopping.wait(0.2):
            return


with ThreadPoolExecutor(CUSTOMERS) as pool:
    list(pool.map(run_customer, range(CUSTOMERS)))
