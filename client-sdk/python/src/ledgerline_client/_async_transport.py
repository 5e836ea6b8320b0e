"""The I/O of the asynchronous client. `_outcome` and `_events` make every decision."""

import asyncio
import inspect
from collections.abc import AsyncGenerator, AsyncIterator
from contextlib import AsyncExitStack, aclosing, suppress
from typing import TypeVar

import anyio
import httpx

from ._config import Config
from ._events import Events, is_event_stream
from ._outcome import Attempts, Call, append_bounded
from ._routes import Pages
from .models import Transaction

T = TypeVar("T")


class AsyncTransport:
    def __init__(self, config: Config, http: httpx.AsyncClient | None) -> None:
        self._config = config
        self._pool = _running_loop(), http or httpx.AsyncClient(**config.http_options)

    def _http(self) -> httpx.AsyncClient:
        """A connection of an earlier event loop would send the request, but fail to read the response."""
        loop, http = self._pool
        if self._config.owns_http and loop is not _running_loop():
            http = httpx.AsyncClient(**self._config.http_options)
            self._pool = _running_loop(), http
        return http

    async def close(self) -> None:
        self._config.is_closed = True
        if self._config.owns_http:
            await self._http().aclose()

    async def call(self, call: Call[T]) -> T:
        return await self.run(Attempts(self._config, call, self._config.deadline))

    async def run(self, attempts: Attempts[T]) -> T:
        while True:
            seconds = attempts.begin()
            try:
                # Before Python 3.12, `asyncio.wait_for` can swallow the caller's cancellation.
                with anyio.fail_after(seconds):
                    async with aclosing(await self._send(attempts, None)) as response:
                        return attempts.result(response, await _read(response))
            except Exception as cause:
                delay = attempts.backoff(cause)
            except anyio.get_cancelled_exc_class():
                attempts.abandon()
                raise
            await anyio.sleep(delay)

    async def iterate(self, pages: Pages[T]) -> AsyncIterator[T]:
        cursor = None
        while True:
            items, cursor = await self.call(pages(cursor))
            for item in items:
                yield item
            if cursor is None:
                return

    async def follow(self, events: Events) -> AsyncGenerator[Transaction, None]:
        while events.is_open:
            seconds = events.begin()
            try:
                async with AsyncExitStack() as stack:
                    with anyio.fail_after(seconds):
                        response = await self._send(events.attempts, self._config.silence_seconds)
                        stack.push_async_callback(response.aclose)
                        if not is_event_stream(response):
                            events.attempts.result(response, await _read(response))
                    events.attempts.record_response()
                    async for chunk in response.aiter_bytes():
                        for transaction in events.parse(chunk):
                            yield transaction
                raise EOFError("the event stream ended")
            except Exception as cause:
                delay = events.backoff(cause)
            except anyio.get_cancelled_exc_class():
                events.attempts.abandon()
                raise
            await anyio.sleep(delay)

    async def _send(self, attempts: Attempts[object], silence_seconds: float | None) -> httpx.Response:
        if self._config.load_token and attempts.needs_token:
            token = self._config.load_token()
            self._config.set_token(await token if inspect.isawaitable(token) else token)
        http = self._http()
        request = attempts.request(http, httpx.Timeout(None, read=silence_seconds))
        auth = None if self._config.authorization else http.auth
        return await http.send(request, auth=auth, stream=True, follow_redirects=False)


def _running_loop() -> asyncio.AbstractEventLoop | None:
    with suppress(RuntimeError):
        return asyncio.get_running_loop()
    return None


async def _read(response: httpx.Response) -> bytearray:
    body = bytearray()
    async for chunk in response.aiter_bytes():
        append_bounded(body, chunk)
    return body


class AsyncTail(AsyncIterator[Transaction]):
    """An endless iterator over the log. Use it in an `async with` statement, or call `close`."""

    def __init__(self, transport: AsyncTransport, events: Events) -> None:
        self._events = events
        self._transport = transport
        self._transactions = transport.follow(events)

    @property
    def place(self) -> str | None:
        """The position after the transactions returned so far. Pass it as `after` to resume."""
        return self._events.place

    async def close(self) -> None:
        """Ends the iteration. Another task that is waiting in it returns at the next heartbeat or retry."""
        self._events.close()
        with suppress(RuntimeError):  # The generator is running.
            await self._transactions.aclose()

    async def __anext__(self) -> Transaction:
        try:
            return await anext(self._transactions)
        except anyio.get_cancelled_exc_class():
            # Cancellation ends a generator, but a caller that waits with a timeout must be able to continue.
            self._transactions = self._transport.follow(self._events)
            raise

    async def __aenter__(self) -> "AsyncTail":
        return self

    async def __aexit__(self, *_exception: object) -> None:
        await self.close()
