"""Tests what is specific to Python. The conformance suite covers the outcome rules."""

import asyncio
import gc
import io
import json
import os
import pickle
import signal
import socket
import tempfile
import threading
import time
import unittest
from contextlib import redirect_stdout, suppress
from datetime import date, datetime, timedelta, timezone
from decimal import Decimal
from pathlib import Path
from typing import Any
from unittest.mock import patch

import httpx

from ledgerline_client import (
    AsyncLedgerline,
    Declined,
    GeneratedKey,
    Ledgerline,
    LedgerlineError,
    TestLedger,
    Unsettled,
)
from ledgerline_client.models import Receipt, StatementLine


class ClientTest(unittest.TestCase):
    server: TestLedger

    @classmethod
    def setUpClass(cls) -> None:
        cls.server = TestLedger(partitions=2)
        cls.addClassCleanup(cls.server.close)

    def setUp(self) -> None:
        self.ledger = Ledgerline(self.server.url).partition(2)
        self.addCleanup(self.ledger.close)
        self.account = self._testMethodName
        self.opened = self.ledger.open(
            accounts=[{"id": "bank", "asset": "EUR/2", "min": "none"}, {"id": self.account, "asset": "EUR/2"}]
        )

    def pay(self, key: str, **fields: Any) -> Receipt:
        return self.ledger.transfer(key=key, **{"from_": "bank", "to": self.account, "amount": 1, **fields})

    def test_the_readme_example_pays_after_a_refused_request_is_corrected(self) -> None:
        example = (Path(__file__).parents[1] / "README.md").read_text().split("```")[1].removeprefix("python")
        example = example.replace("http://127.0.0.1:7400", self.server.url)
        with self.assertRaises(Unsettled) as refused:
            exec(example.replace('to="shop", amount=1200', 'to="bank", amount=1200'), {})
        self.assertEqual((refused.exception.code, refused.exception.key), ("INVALID", "order-17"))
        with redirect_stdout(io.StringIO()) as output:
            exec(example, {})
        self.assertEqual(output.getvalue(), "[1200, 450, 10, 10, -300]\n")

    def test_a_budget_is_set_and_removed_but_none_does_not_lift_it(self) -> None:
        missing: Any = None
        with self.assertRaises(Unsettled):
            self.ledger.open(id="family", asset="EUR/2", budget=missing)
        self.ledger.open(id="family", asset="EUR/2", budget={"day": 4, "time_zone": "Asia/Tokyo"})
        self.ledger.open(id="card", asset="EUR/2", min="none", budget_groups=["family"])
        with self.assertRaises(Declined) as declined:
            self.pay("over", from_="card", amount=5)
        self.assertEqual(declined.exception.reason, "BUDGET_EXCEEDED")
        family = self.ledger.get("family")
        assert family is not None and family.budget is not None and family.budget_used is not None
        self.assertEqual((family.budget.day, family.budget.time_zone, family.budget_used.day), (4, "Asia/Tokyo", 0))
        self.ledger.update("card", key="leave", budget="none", budget_groups="none")
        self.pay("free", from_="card", amount=5)

    def test_only_an_int_is_an_amount(self) -> None:
        for amount in (12.0, True, "12", Decimal(12)):
            with self.assertRaisesRegex(TypeError, "smallest unit"):
                self.pay("amount", amount=amount)
        self.assertEqual(self.pay("amount", amount=2**100).balances[self.account], 2**100)

    def test_a_time_needs_a_zone(self) -> None:
        noon = datetime(2020, 1, 31, 12, 0, 0, 123000, timezone(timedelta(hours=2)))
        with self.assertRaisesRegex(ValueError, "no time zone"):
            self.pay("time", effective_at=noon.replace(tzinfo=None))
        self.pay("time", effective_at=noon)
        lines = self.ledger.statement(self.account, by="effectiveAt", since=noon)
        self.assertEqual([line.effective_at for line in lines], [noon])

    def test_a_date_is_not_a_time(self) -> None:
        day: Any = date(2020, 1, 1)
        with self.assertRaisesRegex(TypeError, "a datetime with a time zone"):
            self.ledger.statement(self.account, since=day)

    def test_successive_event_loops_have_their_own_connections(self) -> None:
        ledger = AsyncLedgerline(self.server.url).partition(2)
        for n in range(3):
            receipt = asyncio.run(ledger.transfer(key=f"loop-{n}", from_="bank", to=self.account, amount=1))
            self.assertFalse(receipt.duplicate)
        asyncio.run(ledger.close())

    @unittest.skipUnless(hasattr(signal, "setitimer"), "needs setitimer")
    def test_the_exception_of_a_signal_handler_propagates(self) -> None:
        class SoftTimeLimit(Exception):
            pass

        def interrupt(*_args: object) -> None:
            raise SoftTimeLimit

        self.addCleanup(signal.signal, signal.SIGALRM, signal.signal(signal.SIGALRM, interrupt))
        with (
            socket.create_server(("127.0.0.1", 0)) as silent,
            Ledgerline(f"http://127.0.0.1:{silent.getsockname()[1]}", deadline=2) as ledger,
        ):
            for call in (lambda: ledger.release(key="signal", hold="h"), lambda: next(ledger.tail())):
                with self.assertRaises(SoftTimeLimit):
                    signal.setitimer(signal.ITIMER_REAL, 0.2)
                    call()

    def test_a_failing_hook_leaves_a_write_unsettled(self) -> None:
        class HookError(Exception):
            pass

        def fail(_response: httpx.Response) -> None:
            raise HookError

        with httpx.Client(event_hooks={"response": [fail]}) as http:
            ledger = Ledgerline(self.server.url, http_client=http, deadline=0.5)
            self.assertRaises(Unsettled, ledger.release, key="hook-error", hold="h")

    def test_a_batch_with_an_unsafe_key_is_refused(self) -> None:
        for key in ("", "a" * 65, "ü", "a\n", " a", '"a"'):
            with self.assertRaisesRegex(Unsettled, "printable ASCII"):
                self.ledger.transfer_many([{"key": "a"}, {"key": key}])

    def test_unsent_batches_are_not_retryable_after_wrong_cluster(self) -> None:
        problem = {"type": "urn:ledgerline:error:WRONG_CLUSTER", "code": "WRONG_CLUSTER"}
        with httpx.Client(transport=httpx.MockTransport(lambda _: httpx.Response(503, json=problem))) as http:
            results: list[Any] = Ledgerline(self.server.url, http_client=http).transfer_many(
                {"key": str(n)} for n in range(1001)
            )
        self.assertEqual(
            {(type(one), one.code, one.retryable) for one in results}, {(Unsettled, "WRONG_CLUSTER", False)}
        )
        self.assertIn("not sent", str(results[-1]))

    def test_none_keeps_a_limit(self) -> None:
        self.ledger.update(self.account, key="keep", min=None, max=5)
        self.assertEqual([(one.min, one.max) for one in self.ledger.list(prefix=self.account)], [(0, 5)])

    def test_a_mistaken_argument_is_refused(self) -> None:
        untyped: Any = self.ledger
        self.assertRaisesRegex(TypeError, "'amont'", untyped.capture, key="k", hold="h", amont=1)
        self.assertRaisesRegex(TypeError, "'prefx'", untyped.list, prefx="a")
        self.assertRaisesRegex(TypeError, "a key is", untyped.resolve, None)
        self.assertRaisesRegex(ValueError, "has no key", untyped.resolve, Unsettled("only a message"))
        self.assertRaisesRegex(TypeError, "the tag 'order' is a str", self.pay, "k", tags={"order": 17})
        self.assertRaisesRegex(TypeError, "a list of str", self.pay, "k", replaces="first")
        self.assertRaisesRegex(TypeError, "a list of str", self.pay, "k", replaces=[b"first"])
        self.assertRaisesRegex(TypeError, "to is a str", self.pay, "k", to=17)
        self.assertRaisesRegex(TypeError, "an id is", untyped.get, None)
        self.assertRaisesRegex(ValueError, "is empty", untyped.tail, accounts=[])
        self.assertRaisesRegex(ValueError, "is empty", untyped.tail, accounts=set())
        self.assertRaisesRegex(ValueError, "is empty", untyped.tail, accounts=iter([]))

    def test_binary_values_and_generated_keys_round_trip(self) -> None:
        self.ledger.submit(key="bytes", type="test", deltas=[{"put": b"\xfb\xff", "value": b"\x00\xfe"}])
        entry, opening = self.ledger.get_state(b"\xfb\xff"), self.ledger.transaction(self.opened.key)
        assert entry and opening
        self.assertIsInstance(self.opened.key, GeneratedKey)
        self.assertEqual((entry.value, opening.offset), (b"\x00\xfe", self.opened.offset))

    def test_an_error_survives_pickling(self) -> None:
        with self.assertRaises(Declined) as caught:
            self.pay("pickle", from_=self.account, to="bank")
        copy = pickle.loads(pickle.dumps(caught.exception))
        self.assertEqual((type(copy), str(copy)), (Declined, str(caught.exception)))
        self.assertEqual((copy.key, copy.partition, copy.reason), ("pickle", 2, "INSUFFICIENT_FUNDS"))

    def test_an_error_with_any_key_is_rebuilt_from_its_args(self) -> None:
        for key in ("text", b"\xff", GeneratedKey("00ff"), None):
            error = Unsettled("lost", code="C", hint="h", key=key, partition=2, retryable=True, problem={"offset": 7})
            copy = Unsettled(*json.loads(json.dumps(error.args)))
            self.assertEqual((vars(copy), copy.args, str(copy)), (vars(error), error.args, "lost (h)"))

    def test_a_call_that_is_cancelled_at_any_point_leaves_no_connection_in_use(self) -> None:
        async def cancel_at_each_step(scheme: str) -> None:
            connections = set()

            async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
                connections.add(writer)
                with suppress(OSError, EOFError):
                    await reader.readuntil(b"\r\n\r\n")  # A TLS handshake gets no response.
                    writer.write(b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\n{}")
                    await reader.read()
                writer.close()
                connections.remove(writer)

            server = await asyncio.start_server(serve, "127.0.0.1", 0)
            async with server, AsyncLedgerline(f"{scheme}://127.0.0.1:{server.sockets[0].getsockname()[1]}") as ledger:
                for steps in range(50):
                    call = asyncio.create_task(ledger.request("GET", "/v1/status"))
                    for _ in range(steps):
                        await asyncio.sleep(0)
                    while call.cancel():
                        await asyncio.wait([call], timeout=1)
                for _ in range(50):
                    gc.collect()  # anyio drops a socket without closing it, if it connects as its task is cancelled.
                    await asyncio.sleep(0.1)
                    if not connections:
                        break
                self.assertEqual(len(connections), 0)

        for scheme in ("http", "https"):
            asyncio.run(cancel_at_each_step(scheme))

    def test_one_cancellation_at_any_point_ends_a_call_or_tail(self) -> None:
        async def cancel_at_each_step(url: str) -> None:
            async def follow() -> None:
                async with ledger.tail() as tail:
                    await anext(tail)

            async with AsyncLedgerline(url) as ledger:
                for steps in range(30):
                    for work in (lambda: ledger.request("GET", "/v1/status"), follow):
                        call = asyncio.create_task(work())
                        for _ in range(steps):
                            await asyncio.sleep(0)
                        call.cancel()
                        await asyncio.wait([call], timeout=10)
                        self.assertTrue(call.cancelled(), f"after {steps} steps")

        with socket.create_server(("127.0.0.1", 0)) as silent:
            asyncio.run(cancel_at_each_step(f"http://127.0.0.1:{silent.getsockname()[1]}"))

    def test_the_hint_for_an_empty_key_does_not_advise_resolving_it(self) -> None:
        with Ledgerline(self.server.url) as ledger:
            for key in ("", " "):
                with self.assertRaises(LedgerlineError) as raised:
                    ledger.request("POST", "/v1/transfers", key=key)
                self.assertEqual("resolve" in raised.exception.hint, key != "")

    def test_a_test_ledger_can_be_scoped_and_ignores_a_retired_argument(self) -> None:
        with (
            TestLedger(strict_level=3) as server,
            Ledgerline(server.url) as admin,
            Ledgerline(server.scoped_url("cards")) as cards,
        ):
            admin.open(accounts=[{"id": id, "asset": "EUR/2"} for id in ("own", "other")])
            admin.request("PUT", "/v1/grants/cards", key="grant", body={"keyPrefix": "cards:", "read": ["own"]})
            self.assertIsNotNone(cards.get("own"))
            self.assertRaisesRegex(LedgerlineError, "FORBIDDEN", cards.get, "other")
            with self.assertRaises(Unsettled) as raised:
                cards.release(key="wrong-prefix", hold="h")
            self.assertIn("keep the key, or call", raised.exception.hint)
            self.assertNotIn("with the same key", raised.exception.hint)
        with self.assertLogs("ledgerline_client", "WARNING") as logs:
            for _ in range(2):
                self.assertRaises(FileNotFoundError, TestLedger, strict_level=0, command=["no-such-program"])
        self.assertRegex("\n".join(logs.output), "^.*strict_level has no effect.*$")
        self.assertRaisesRegex(TypeError, "partition'", TestLedger, partition=2)

    def test_none_does_not_lift_the_limit_of_a_capture_a_hold_or_a_condition(self) -> None:
        untyped: Any = self.ledger
        leg = {"from_": "bank", "to": self.account, "amount": 9}
        untyped.hold(key="unlimited", **leg, at_least=None)
        self.assertRaisesRegex(Unsettled, "`max` is null", untyped.open, id="capped", asset="X", max=None)
        for write, fields in (
            (untyped.capture, {"hold": "unlimited", "amount": None}),
            (untyped.hold, {**leg, "up_to": True, "at_least": None}),
            (untyped.submit, {"type": "t", "operations": [{"require": {"account": "bank", "balance": {"gte": None}}}]}),
        ):
            with self.assertRaisesRegex(Unsettled, "is null.*keep the key") as raised:
                write(key="unlimited-capture", **fields)
            self.assertEqual((raised.exception.key, raised.exception.retryable), ("unlimited-capture", False))
        self.assertFalse(self.ledger.capture(key="unlimited-capture", hold="unlimited").duplicate)

    def test_a_scoped_caller_refunds_with_reverse_keys(self) -> None:
        self.ledger.transfer(key="sale:1", legs=[{"sources": [{"account": "bank"}], "to": self.account, "amount": 9}])
        rights = {"keyPrefix": "support:", "reverseKeys": ["sale:"]}
        self.ledger.request("PUT", "/v1/grants/support", key="grant", body=rights)
        with Ledgerline(self.server.scoped_url("support")).partition(2) as support:
            self.server.drop_next_response()
            self.assertTrue(support.reverse(key="support:1", of="sale:1", amount=4).duplicate)
            self.assertRaisesRegex(Unsettled, "FORBIDDEN", support.reverse, key="support:2", of="sale:1", amounts=[1])
            payment = support.transaction("sale:1")
        self.assertEqual(payment and payment.reversible, [5])

    def test_none_does_not_lift_the_limit_of_a_refund_or_a_source(self) -> None:
        untyped: Any = self.ledger
        for name in ("amount", "amounts"):
            refund, message = {"of": "sale", name: None}, f"{name} cannot be None"
            self.assertRaisesRegex(TypeError, message, untyped.reverse, key="k", **refund)
            self.assertRaisesRegex(TypeError, message, untyped.submit, key="k", operations=[{"reverse": refund}])
        legs: list[Any] = [{"sources": [{"account": "bank", name: None}]} for name in ("at_most", "keep")]
        for leg in [*legs, {"sources": None}, {"at_least": None}]:
            self.assertRaisesRegex(TypeError, "be None", untyped.transfer, key="k", **leg)
            self.assertRaisesRegex(TypeError, "be None", untyped.transfer, key="k", legs=[leg])
            self.assertRaisesRegex(TypeError, "be None", untyped.transfer_many, [{"key": "k", **leg}])
            self.assertRaisesRegex(TypeError, "be None", untyped.submit, key="k", operations=[{"transfer": leg}])

    def test_amounts_are_a_list_of_integers(self) -> None:
        for amounts in ({0: 200, 1: 0}, {200, 0}, b"20", "20", 20, [None], [2.0]):
            self.assertRaisesRegex(TypeError, " int ", self.ledger.reverse, key="k", of="sale", amounts=amounts)

    def test_a_model_can_be_built_without_its_refund_fields(self) -> None:
        now = datetime.now(timezone.utc)
        line = StatementLine(1, "place", "cursor", now, "key", "type", "bank", 5, 5, now, {}, [])
        self.assertEqual((line.partly_reverses, line.reinstates), ([], []))

    def test_an_iterator_backs_off_before_it_repeats_a_permanent_error(self) -> None:
        async def ignore_errors(url: str) -> None:
            async with AsyncLedgerline(url) as async_ledger:
                with Ledgerline(url) as ledger:
                    iterators: list[Any] = [ledger.list(), ledger.tail(), async_ledger.list(), async_ledger.tail()]
                    for items in iterators:
                        is_async = hasattr(items, "__anext__")
                        with patch("anyio.sleep" if is_async else "time.sleep") as sleep:
                            for _ in range(9):
                                with self.assertRaisesRegex(LedgerlineError, "FORBIDDEN"):
                                    await anext(items) if is_async else next(items)
                        delays = [call.args[0] for call in sleep.call_args_list if call.args[0] > 0]
                        self.assertEqual(delays, [0.05, 0.1, 0.2, 0.4, 0.8, 1.6, 2, 2])

        with patch("random.uniform", max):
            asyncio.run(ignore_errors(self.server.scoped_url("without-grant")))

    def test_a_list_does_not_end_after_an_error(self) -> None:
        async def read(id: str) -> None:
            async with AsyncLedgerline(self.server.url) as ledger:
                lines, async_lines = self.ledger.statement(id), ledger.partition(2).statement(id)
                self.assertRaises(LedgerlineError, next, lines)
                with self.assertRaises(LedgerlineError):
                    await anext(async_lines)
                self.ledger.open(id=id, asset="EUR/2")
                self.pay("late", to=id)
                self.assertEqual([line.key for line in lines], ["late"])
                self.assertEqual([line.key async for line in async_lines], ["late"])

        asyncio.run(read("opened-late"))

    def test_large_transfers_are_split_into_batches(self) -> None:
        sizes: list[int] = []
        with httpx.Client(
            event_hooks={"request": [lambda request: sizes.append(len(request.content))]}, trust_env=False
        ) as http:
            ledger = Ledgerline(self.server.url, http_client=http).partition(2)
            results = ledger.transfer_many(
                {"key": f"large-{n}", "from_": "bank", "to": self.account, "amount": 1, "data": "x" * 60_000}
                for n in range(20)
            )
        self.assertEqual(([type(result) for result in results], len(sizes)), ([Receipt] * 20, 2))

    def test_a_statement_resumes_and_exports(self) -> None:
        self.pay("first")
        self.pay("second")
        first = next(self.ledger.statement(self.account))
        self.assertEqual([line.key for line in self.ledger.statement(self.account, after=first.cursor)], ["second"])
        file = self.ledger.request("GET", "/v1/accounts/-/statement", query={"id": self.account, "format": "csv"})
        self.assertIn(b",second,", file)

    @unittest.skipUnless(hasattr(os, "fork"), "needs fork")
    def test_a_forked_process_has_its_own_connections(self) -> None:
        inherited = self.ledger._transport._pool._idle[-1]
        if (child := os.fork()) == 0:
            try:
                self.pay("fork")
                os._exit(self.ledger._transport._pool._idle[-1] is inherited)
            finally:
                os._exit(2)
        self.assertEqual(os.waitpid(child, 0)[1], 0)
        self.assertTrue(self.pay("fork").duplicate)

    def test_an_asynchronous_tail_continues_after_a_timeout(self) -> None:
        async def follow() -> None:
            async with (
                AsyncLedgerline(self.server.url) as ledger,
                ledger.partition(2).tail(after=self.opened.place) as tail,
            ):
                with self.assertRaises(asyncio.TimeoutError):
                    await asyncio.wait_for(anext(tail), 0.2)
                receipt = self.pay("tail")
                self.assertEqual(((await anext(tail)).key, tail.place), ("tail", receipt.place))

        asyncio.run(follow())

    def test_a_cancelled_call_or_tail_leaves_an_unresponsive_gateway(self) -> None:
        async def cancel_and_repeat(urls: list[str]) -> None:
            async with AsyncLedgerline(urls) as ledger, ledger.partition(2).tail() as tail:
                for call in (ledger.partition(2).totals, tail.__anext__):
                    with self.assertRaises(asyncio.TimeoutError):
                        await asyncio.wait_for(call(), 0.2)
                    self.assertIsNotNone(await asyncio.wait_for(call(), 10))

        with socket.create_server(("127.0.0.1", 0)) as silent:
            asyncio.run(cancel_and_repeat([f"http://127.0.0.1:{silent.getsockname()[1]}", self.server.url]))

    def test_a_tail_keeps_its_filter_when_the_list_changes(self) -> None:
        accounts = [self.account]
        with self.ledger.tail(accounts=accounts, after=self.opened.place) as tail:
            accounts[0] = "unrelated"
            self.pay("filter")
            self.ledger.open(id="unrelated", asset="EUR/2")
            self.assertEqual(next(tail).key, "filter")

    def test_a_hook_that_hides_the_problem_ends_the_call(self) -> None:
        with httpx.Client(event_hooks={"response": [httpx.Response.raise_for_status]}, trust_env=False) as http:
            self.ledger = Ledgerline(self.server.url, http_client=http, deadline=5).partition(2)
            with self.assertRaisesRegex(Unsettled, "remove raise_for_status") as caught:
                self.pay("hook", from_=self.account, to="bank")
        self.assertFalse(caught.exception.retryable)

    def test_the_token_overrides_the_credentials_of_the_http_client(self) -> None:
        sent: list[httpx.Request] = []
        with httpx.Client(auth=("other", "secret"), event_hooks={"request": [sent.append]}, trust_env=False) as http:
            Ledgerline(self.server.url, http_client=http, token="own").partition(2).totals()
        self.assertEqual(sent[0].headers["Authorization"], "Bearer own")

    def test_the_deadline_covers_headers_that_arrive_slowly(self) -> None:
        def respond() -> None:
            with suppress(OSError), listener.accept()[0] as connection:
                for byte in b"HTTP/1.1 200 OK\r\nPadding: " + b"x" * 1000:
                    connection.send(bytes([byte]))
                    time.sleep(0.05)

        with socket.create_server(("127.0.0.1", 0)) as listener:
            threading.Thread(target=respond, daemon=True).start()
            start = time.monotonic()
            with Ledgerline(f"http://127.0.0.1:{listener.getsockname()[1]}", deadline=0.5) as ledger:
                self.assertRaises(Unsettled, ledger.release, key="slow", hold="h")
        self.assertLess(time.monotonic() - start, 25)

    def test_the_attempt_timeout_is_positive_and_finite(self) -> None:
        for seconds in (0, -1, float("inf"), float("nan")):
            with self.assertRaisesRegex(ValueError, "attempt_timeout"):
                Ledgerline(self.server.url, attempt_timeout=seconds)

    def test_a_token_file_has_one_word(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            path = Path(directory, "token")
            for content in (b"", b"secret\nsecret", "secret".encode("utf-16")):
                path.write_bytes(content)
                with self.assertRaisesRegex(ValueError, "^(?!.*secret).*check token"):
                    Ledgerline(self.server.url, token_file=path)
            path.write_bytes(b"\xef\xbb\xbfsecret\r\n")
            with Ledgerline(self.server.url, token_file=path) as ledger:
                self.assertEqual(ledger._config.authorization, "Bearer secret")

    def test_a_missing_program_names_the_next_step(self) -> None:
        self.assertRaisesRegex(FileNotFoundError, "install the npm package", TestLedger, command=["./missing"])
