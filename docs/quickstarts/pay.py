"""Opens accounts, pays an invoice exactly once, handles a decline and reads a balance."""
import http.client
import json
import os
import random
import ssl
import sys
import time
import urllib.error
import urllib.parse
import urllib.request

BASE_URL = os.environ.get("LEDGERLINE_HTTP", "http://127.0.0.1:7400").rstrip("/")
TOKEN = os.environ.get("LEDGERLINE_TOKEN")
TLS = ssl.create_default_context(cafile=os.environ.get("LEDGERLINE_TLS_CA") or None)
ATTEMPTS_MAX = 5
TIMEOUT_SECONDS = 15  # Longer than the gateway's own deadline.
DELAY_SECONDS_MAX = 30
FINAL_CODES = ("DECLINED", "VOID", "KEY_REUSED")  # These apply to every attempt under the key.


class Problem(Exception):
    """The gateway rejected the request. The document has its code, and the reason of a decline."""

    def __init__(self, document):
        super().__init__(f"{document.get('code')}: {document.get('detail')}")
        self.document = document


class OutcomeUnknown(Exception):
    """A write may have committed, or may still commit. Repeat it later with the same key."""


def send(request):
    try:
        response = urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS, context=TLS)
    except urllib.error.HTTPError as error:
        response = error
    with response:
        return response.status, response.headers, response.read()


def call(method, path, body=None, key=None):
    """Retries connection errors, 429 and 5xx with the same key and body."""
    data = None if body is None else json.dumps(body).encode()
    request = urllib.request.Request(BASE_URL + path, data, method=method)
    if body is not None:
        request.add_header("Content-Type", "application/json")
    if key is not None:
        request.add_header("Idempotency-Key", key)
    if TOKEN:
        request.add_header("Authorization", f"Bearer {TOKEN}")
    in_doubt = False  # Whether an earlier attempt may have committed.
    for attempt in range(1, ATTEMPTS_MAX + 1):
        delay = 0.1 * 2**attempt * random.uniform(0.5, 1)
        try:
            status, headers, content = send(request)
            if status == 200:
                return json.loads(content)
            if status != 429 and status < 500:
                failure = Problem(json.loads(content))
                if in_doubt and failure.document.get("code") not in FINAL_CODES:
                    break
                raise failure
            failure = f"HTTP {status}"
            in_doubt = in_doubt or status >= 500
            if headers.get("Retry-After", "").isdigit():
                delay = int(headers["Retry-After"])
        except (OSError, http.client.HTTPException, json.JSONDecodeError) as error:
            failure = error
            in_doubt = True
        if attempt < ATTEMPTS_MAX:
            time.sleep(min(delay, DELAY_SECONDS_MAX))
    raise OutcomeUnknown(f"{key or path}: outcome unknown ({failure}); repeat it with the same key")


def pay(key, source, destination, amount):
    try:
        receipt = call("POST", "/v1/transfers", {"from": source, "to": destination, "amount": str(amount)}, key)
        print(f"{key}: {'already paid' if receipt['duplicate'] else 'paid'} at offset {receipt['offset']}")
    except Problem as problem:
        if problem.document.get("code") != "DECLINED":
            raise
        print(f"{key}: declined, {problem.document['reason']}")


def main():
    call("POST", "/v1/accounts", [
        {"id": "bank", "asset": "EUR/2", "min": "none"},
        {"id": "alice", "asset": "EUR/2"},
        {"id": "shop", "asset": "EUR/2"},
    ])
    pay("top-up-1", "bank", "alice", 5000)
    pay("invoice-4711", "alice", "shop", 1200)
    pay("invoice-4712", "alice", "shop", 9900)
    invoice = call("GET", "/v1/account-transactions/-?" + urllib.parse.urlencode({"key": "invoice-4712"}))
    print(f"status of invoice-4712: {invoice['status']}")
    account = call("GET", "/v1/accounts/-?" + urllib.parse.urlencode({"id": "alice"}))
    print(f"alice: {int(account['balance'])}")


if __name__ == "__main__":
    try:
        main()
    except (Problem, OutcomeUnknown) as error:
        sys.exit(str(error))
