"""A checkout service. `POST /ORDER` pays for an order exactly once, however often it is repeated."""

import os
import re
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from ledgerline_client import Declined, KeyReused, Ledgerline, Unsettled, Voided


def open_accounts(ledger: Ledgerline) -> None:
    ledger.open(accounts=[{"id": "cards", "asset": "EUR/2", "min": "none"}, {"id": "shop", "asset": "EUR/2"}])


def pay(ledger: Ledgerline, order: str) -> HTTPStatus:
    if not re.fullmatch(r"[A-Za-z0-9_-]{1,58}", order):
        return HTTPStatus.BAD_REQUEST
    try:
        ledger.transfer(key=f"order-{order}", from_="cards", to="shop", amount=100, tags={"order": order})
    except (Declined, Voided):
        return HTTPStatus.PAYMENT_REQUIRED
    except KeyReused:
        return HTTPStatus.CONFLICT
    except Unsettled:
        return HTTPStatus.SERVICE_UNAVAILABLE  # The order may be paid. The caller must repeat the request.
    return HTTPStatus.OK


def main() -> None:
    ledger = Ledgerline(
        os.environ["LEDGERLINE_HTTP"],
        token=os.environ.get("LEDGERLINE_TOKEN"),
        ca_file=os.environ.get("LEDGERLINE_TLS_CA"),
        deadline=5,
    )

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            self.send_response(pay(ledger, self.path.lstrip("/")))
            self.send_header("Content-Length", "0")
            self.end_headers()

    while True:
        try:
            open_accounts(ledger)
            break
        except Unsettled as error:
            if not error.retryable:
                raise
    with ledger, ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler) as server:
        server.serve_forever()


if __name__ == "__main__":
    main()
