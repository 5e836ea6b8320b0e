"""A payment service on the Python client. It pays each order once, and sends a webhook for each payment."""
import json
import os
import threading
import time
import urllib.request
from http.client import HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from ledgerline_client import LedgerlineError, Unsettled
from pay import connect

CURSOR_FILE = Path(os.environ["CHAOS_DIRECTORY"], "cursor.txt")
ledger = connect(deadline=5)


def pay_order(order):
    """Returns the status for the customer. After a 503, the customer must retry."""
    key = f"order-{order}"
    try:
        ledger.transfer(key=key, from_="cards", to="shop", amount=100, tags={"order": order})
    except Unsettled:
        return 503
    return 200


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        order = self.path.lstrip("/")
        self.respond(pay_order(order))

    def respond(self, status):
        self.send_response(status)
        self.send_header("Content-Length", "0")
        self.end_headers()


def deliver(transaction):
    """Retries until the receiver accepts the webhook. The receiver must tolerate duplicates."""
    body = json.dumps({"key": transaction.key}).encode()
    while True:
        try:
            return urllib.request.urlopen(os.environ["CHAOS_WEBHOOK_URL"], body, timeout=2).close()
        except (OSError, HTTPException):
            time.sleep(0.2)


def save_cursor(cursor):
    """Replaces the file atomically, because the process may be killed."""
    temporary = CURSOR_FILE.with_suffix(".new")
    temporary.write_text(cursor)
    temporary.replace(CURSOR_FILE)


def follow(**start):
    with ledger.tail(accounts=["shop"], **start) as tail:
        for transaction in tail:
            if transaction.legs:
                deliver(transaction)
            save_cursor(tail.place)


def send_webhooks():
    try:
        follow(after=CURSOR_FILE.read_text() if CURSOR_FILE.exists() else None)
    except LedgerlineError as error:
        if error.restored_offset is None:
            raise
        # A restore has lost the transaction at the cursor.
        follow(from_=error.restored_offset + 1)


with connect() as setup:
    setup.open(accounts=[{"id": "cards", "asset": "EUR/2", "min": "none"}, {"id": "shop", "asset": "EUR/2"}])
if os.environ["CHAOS_INSTANCE"] == "1":
    threading.Thread(target=send_webhooks, daemon=True).start()
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
