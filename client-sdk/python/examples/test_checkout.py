"""Tests the checkout service against an in-memory ledger. Run it with `python -m unittest`."""

import unittest
from datetime import timedelta

from checkout import open_accounts, pay

from ledgerline_client import Ledgerline, TestLedger


class CheckoutTest(unittest.TestCase):
    def setUp(self) -> None:
        self.server = TestLedger()
        self.addCleanup(self.server.close)
        self.ledger = Ledgerline(self.server.url)
        self.addCleanup(self.ledger.close)
        open_accounts(self.ledger)

    def test_a_lost_response_pays_once(self) -> None:
        self.server.drop_next_response()
        with self.assertLogs("ledgerline_client"):  # The client logs each retry.
            self.assertEqual(pay(self.ledger, "17"), 200)
        self.assertEqual([line.amount for line in self.ledger.statement("shop")], [100])

    def test_a_hold_blocks_orders_until_it_expires(self) -> None:
        self.ledger.update("cards", key="limit", min=-100)
        self.ledger.hold(key="deposit", from_="cards", to="shop", amount=100, expires_in_ms=3_600_000)
        self.assertEqual(pay(self.ledger, "17"), 402)
        self.server.advance(timedelta(hours=2))
        self.assertEqual(pay(self.ledger, "18"), 200)
