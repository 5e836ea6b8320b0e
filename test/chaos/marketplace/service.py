"""A scoped marketplace: payments from three wallets, partial refunds and disputes. It keeps no state.

Its grant can neither credit a wallet nor debit the sales fees, so every refund relies on `reverseKeys`.
"""
import json
import os
import time
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from ledgerline_client import Unsettled
from pay import connect

ledger = connect(deadline=5)


def history_form(value):
    """Converts the arguments of the client to the fields of a chaos history."""
    if isinstance(value, dict):
        names = {"from_": "from", "at_most": "atMost"}
        return {names.get(name, name): history_form(member) for name, member in value.items()}
    if isinstance(value, list):
        return [history_form(item) for item in value]
    return str(value) if type(value) is int else value


def record(line):
    with open(os.environ["CHAOS_HISTORY"], "a") as history:
        history.write(json.dumps(line) + "\n")


def write(op, **fields):
    line = {"id": uuid.uuid4().hex, "client": str(os.getpid()), "op": op, **history_form(fields)}
    line.update(start=time.time() * 1000, outcome="unknown")
    record(line)
    receipt = getattr(ledger, op)(**fields)
    record({**line, "end": time.time() * 1000, "outcome": "ok", "offset": receipt.offset, "duplicate": receipt.duplicate})


def pay(order, customer, price):
    sources = [
        {"account": f"wallets:{customer}:promo", "at_most": 500},
        {"account": f"wallets:{customer}:cash", "keep": 100},
        {"account": f"wallets:{customer}:credit"},
    ]
    legs = [
        {"sources": sources, "to": "seller", "amount": price},
        {"from_": "seller", "to": "fees:sales", "amount": price * 29 // 1000 + 30},
    ]
    write("transfer", key=f"shop:pay:{order}", legs=legs, tags={"order": order})


def refund(order, number, amount):
    payment = f"shop:pay:{order}"
    write("reverse", key=f"shop:refund:{order}:{number}", of=payment, amount=amount)


def dispute(order):
    operations = [
        {"reverse": {"of": f"shop:pay:{order}"}},
        {"transfer": {"from_": "seller", "to": "fees:disputes", "amount": 1500}},
    ]
    write("submit", key=f"shop:dispute:{order}", type="dispute.v1", operations=operations)


def win(order):
    write("reverse", key=f"shop:win:{order}", of=f"shop:dispute:{order}", reinstate=True)


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        event = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            {"pay": pay, "refund": refund, "dispute": dispute, "win": win}[event.pop("kind")](**event)
            self.send_response(200)
        except Unsettled:
            self.send_response(503)
        self.send_header("Content-Length", "0")
        self.end_headers()


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
