"""A payment service on the quickstart's client. It pays each order once, and sends a webhook for each payment."""
import json
import os
import sys
import threading
import time
import urllib.parse
import urllib.request
from http.client import HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from pay import OutcomeUnknown, call

CURSOR_FILE = Path(os.environ["CHAOS_DIRECTORY"], "cursor.txt")


def pay_order(order):
    """Returns the status for the customer. After a 503, the customer must retry."""
    key = f"order-{order}"
    try:
        call("POST", "/v1/transfers", {"from": "cards", "to": "shop", "amount": "100", "tags": {"order": order}}, key)
    except OutcomeUnknown:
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
    body = json.dumps({"offset": transaction["offset"]}).encode()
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


def send_webhooks():
    while True:
        time.sleep(0.2)
        start = {"after": CURSOR_FILE.read_text()} if CURSOR_FILE.exists() else {"from": 1}
        try:
            page = call("GET", "/v1/log?" + urllib.parse.urlencode({"account": "shop", **start}))
        except OutcomeUnknown as error:
            print(error, file=sys.stderr)
            continue
        for transaction in page["items"]:
            if transaction["legs"]:
                deliver(transaction)
                save_cursor(transaction["place"])
        if page.get("place"):
            save_cursor(page["place"])


call("POST", "/v1/accounts", [{"id": "cards", "asset": "EUR/2", "min": "none"}, {"id": "shop", "asset": "EUR/2"}])
if os.environ["CHAOS_INSTANCE"] == "1":
    threading.Thread(target=send_webhooks, daemon=True).start()
ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
