"""The I/O of the synchronous client. `_outcome` and `_events` make every decision."""

import os
import time
from collections import deque
from collections.abc import Generator, Iterator
from contextlib import ExitStack, suppress
from typing import TypeVar

import httpx

from ._config import Config
from ._errors import LedgerlineError
from ._events import Events, is_event_stream
from ._outcome import MALFORMED, Attempts, Backoff, Call, Failure, append_bounded
from ._pool import Pool
from ._routes import Pages
from ._time_limit import limit_new_connections, remaining_seconds, time_limit
from .models import Transaction

T = TypeVar("T")

# Other exceptions propagate, because a signal handler cancels a call by raising one, as Celery's soft time limit does.
# httpx raises RuntimeError if another thread closes the client.
_ATTEMPT_ERRORS = (
    Failure,
    httpx.HTTPError,
    httpx.InvalidURL,
    OSError,
    EOFError,
    OverflowError,
    RuntimeError,
    *MALFORMED,
)


class Transport:
    def __init__(self, config: Config, http: httpx.Client | None) -> None:
        self._config = config
        self._http = http
        # On a connection that is shared after a fork, one process could read the decline of another's payment.
        self._pool = Pool(config, httpx.Client, os.getpid)
        # The hooks of the caller's HTTP client can raise anything, even after an earlier attempt has committed.
        self._errors: tuple[type[Exception], ...] = _ATTEMPT_ERRORS if config.owns_http else (Exception,)

    def close(self) -> None:
        self._config.is_closed = True
        for http in self._pool.drain():
            http.close()

    def call(self, call: Call[T]) -> T:
        return self.run(Attempts(self._config, call, self._config.deadline))

    def run(self, attempts: Attempts[T]) -> T:
        while True:
            seconds = attempts.begin()
            try:
                with time_limit(seconds), ExitStack() as stack:
                    response = self._send(stack, attempts, httpx.Timeout(seconds))
                    return attempts.result(response, _read(response))
            except self._errors as cause:
                delay = attempts.backoff(cause)
            except BaseException:
                attempts.abandon()
                raise
            time.sleep(delay)

    def iterate(self, pages: Pages[T]) -> Iterator[T]:
        return _Items(self, pages)

    def follow(self, events: Events) -> Generator[Transaction, None, None]:
        if events.is_open and (delay := events.attempts.restart()):
            time.sleep(delay)
        while events.is_open:
            seconds = events.begin()
            try:
                with ExitStack() as stack:
                    with time_limit(seconds):
                        response = self._send(
                            stack, events.attempts, httpx.Timeout(seconds, read=self._config.silence_seconds)
                        )
                        if not is_event_stream(response):
                            events.attempts.result(response, _read(response))
                    events.attempts.record_response()
                    for chunk in response.iter_bytes():
                        yield from events.parse(chunk)
                raise EOFError("the event stream ended")
            except _ATTEMPT_ERRORS as cause:
                delay = events.backoff(cause)
            except BaseException:
                events.attempts.abandon()
                raise
            time.sleep(delay)

    def _send(self, stack: ExitStack, attempts: Attempts[object], timeout: httpx.Timeout) -> httpx.Response:
        config = self._config
        if config.load_token and attempts.needs_token:
            try:
                config.set_token(config.load_token())
            except Exception as cause:  # An earlier attempt may have committed, so the write must end as `Unsettled`.
                raise Failure(f"cannot load the token: {cause!r}") from cause
        http = self._http or self._borrow(stack)
        request = attempts.request(http, timeout)
        request.extensions["trace"] = limit_new_connections
        auth = None if config.authorization else http.auth
        response = http.send(request, auth=auth, stream=True, follow_redirects=False)
        stack.callback(response.close)
        return response

    def _borrow(self, stack: ExitStack) -> httpx.Client:
        def release(_type: object, error: BaseException | None, _traceback: object) -> None:
            if not self._pool.maybe_keep(pooled, error):
                pooled.http.close()

        for http in self._pool.evict():
            http.close()
        pooled = self._pool.acquire()
        stack.push(release)
        return pooled.http


def _read(response: httpx.Response) -> bytearray:
    body = bytearray()
    for chunk in response.iter_bytes():
        remaining_seconds()  # The user's HTTP client can have older connections, which have no time limit.
        append_bounded(body, chunk)
    return body


class _Items(Iterator[T]):
    """Requests the same page again after an exception, whereas a generator would end like a complete list.

    It backs off first, so that a loop which ignores a permanent error does not flood the gateway.
    """

    def __init__(self, transport: Transport, pages: Pages[T]) -> None:
        self._transport = transport
        self._pages = pages
        self._items: deque[T] = deque()
        self._call: Call[tuple[list[T], str | None]] | None = pages(None)
        self._backoff, self._has_failed = Backoff(), False
        self._is_fetching = False

    def __next__(self) -> T:
        while not self._items:
            if self._call is None:
                raise StopIteration
            if self._is_fetching:
                raise RuntimeError("an iterator cannot be used concurrently")
            try:
                self._is_fetching = True
                if self._has_failed:
                    self._has_failed = False
                    time.sleep(self._backoff.next_delay())
                items, cursor = self._transport.call(self._call)
                self._items, self._call = deque(items), None if cursor is None else self._pages(cursor)
                self._backoff = Backoff()
            except LedgerlineError:
                self._has_failed = True
                raise
            finally:
                self._is_fetching = False
        return self._items.popleft()

    def close(self) -> None:
        self._items, self._call = deque(), None


class Tail(Iterator[Transaction]):
    """An endless iterator over the log. Use it in a `with` statement, or call `close`.

    After an error, it continues at `place`. A signal handler that raises can discard a transaction that is being
    returned, so in that case start a new tail after the last transaction that you processed.
    """

    def __init__(self, transport: Transport, events: Events) -> None:
        self._events = events
        self._transport = transport
        self._transactions = transport.follow(events)

    @property
    def place(self) -> str | None:
        """The position after the transactions returned so far. Pass it as `after` to resume."""
        return self._events.place

    def close(self) -> None:
        """Ends the iteration. Another thread that is waiting in it returns at the next heartbeat or retry."""
        self._events.close()
        with suppress(ValueError):  # The generator is running.
            self._transactions.close()

    def __next__(self) -> Transaction:
        # An exception ends a generator, but only `close` ends a tail.
        if (transaction := next(self._transactions, None)) is not None:
            return transaction
        self._transactions = self._transport.follow(self._events)
        return next(self._transactions)

    def __enter__(self) -> "Tail":
        return self

    def __exit__(self, *_exception: object) -> None:
        self.close()
