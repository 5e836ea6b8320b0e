"""Parses the event stream of the log, and tracks where a tail resumes. The transports perform the I/O."""

import json
import math
from collections.abc import Iterator
from typing import NoReturn

import httpx

from . import _filters
from ._config import Config
from ._outcome import Attempts, Call, Failure, append_bounded
from ._routes import Fields, Routes, query_of
from .models import Transaction, _decode_transaction

_ENDING_CODES = ("FORBIDDEN", "COMPACTED", "OTHER_HISTORY", "WRONG_CLUSTER")
_DELAY_SECONDS_MAX = 3600.0  # A tail has no deadline to bound `Retry-After`.


class Events:
    def __init__(self, config: Config, routes: Routes, filters: Fields) -> None:
        self._config = config
        self._routes = routes
        self._query = query_of(filters, _filters.Log)
        self._is_closed = False
        self.place: str | None = self._query.get("after")
        call = Call("GET", routes.target("log/events", self._query), routes.partition, _reject)
        self.attempts: Attempts[object] = Attempts(config, call, math.inf)

    @property
    def is_open(self) -> bool:
        return not (self._is_closed or self._config.is_closed)

    def close(self) -> None:
        self._is_closed = True

    def begin(self) -> float:
        """Discards the unfinished event of the previous connection, and returns the time limit for the headers."""
        self._unfinished_line = bytearray()
        self._fields: dict[bytes, bytearray] = {}
        self._retry_seconds = 0.0
        self.attempts.call.target = self._routes.target("log/events", self._query)
        return self.attempts.begin()

    def backoff(self, cause: Exception) -> float:
        if isinstance(cause, Failure) and cause.code in _ENDING_CODES:
            cause.retryable = False
        return min(self.attempts.backoff(cause), _DELAY_SECONDS_MAX) if self.is_open else 0.0

    def parse(self, chunk: bytes) -> Iterator[Transaction]:
        """Splits bytes, because `str.splitlines` also splits at characters that a JSON string can contain."""
        append_bounded(self._unfinished_line, chunk)
        if b"\n" not in chunk:
            return
        *lines, self._unfinished_line = self._unfinished_line.split(b"\n")
        for line in lines:
            if not self.is_open:
                raise EOFError("the tail is closed")
            name, colon, value = bytes(line).removesuffix(b"\r").partition(b":")
            if name == b"data":
                append_bounded(self._fields.setdefault(name, bytearray()), value + b"\n")
            elif name in (b"id", b"event"):
                self._fields[name] = bytearray(value.strip())
            elif name == b"retry" and value.strip().isdigit():
                self._retry_seconds = int(value) / 1000
            elif not name and colon:
                self.attempts.reset()
            elif not name and (transaction := self._dispatch()):
                yield transaction

    def _dispatch(self) -> Transaction | None:
        fields, self._fields = self._fields, {}
        event = fields.get(b"event") or b"message"
        if event == b"problem":
            document = json.loads(fields[b"data"])
            self.attempts.retry_after = self._retry_seconds
            raise Failure("the event is not a gateway's problem document", document["status"], document)
        if event != b"message":
            return None
        transaction = _decode_transaction(json.loads(fields[b"data"])) if b"data" in fields else None
        if fields.get(b"id"):
            self.place = fields[b"id"].decode()
            self._query.update({"from": None, "since": None, "after": self.place})
            self.attempts.reset()
        return transaction


def is_event_stream(response: httpx.Response) -> bool:
    return response.status_code == 200 and "text/event-stream" in response.headers.get("content-type", "").lower()


def _reject(_json: object) -> NoReturn:
    raise ValueError("not an event stream")
