"""The outcome rules: which response settles a call, and when and where to retry. The transports perform the I/O.

A proxy can repeat a request unseen, so even the rejection of a first attempt does not prove that nothing committed.
"""

import json
import logging
import math
import random
import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from email.utils import parsedate_to_datetime
from typing import Any, Generic, TypeVar, cast

import httpx

from ._config import Config
from ._errors import AlreadyPaid, Declined, KeyReused, LedgerlineError, Unsettled, Voided
from ._tls import is_untrusted
from ._values import Key

T = TypeVar("T", covariant=True)

SETTLING_CODES: dict[str, type[LedgerlineError]] = {
    "DECLINED": Declined,
    "VOID": Voided,
    "KEY_REUSED": KeyReused,
    "ALREADY_PAID": AlreadyPaid,
}
MALFORMED = (AttributeError, LookupError, TypeError, ValueError)
"""What a decoder raises for JSON of another shape."""

_BACKOFF_SECONDS_MIN = 0.05
_BACKOFF_SECONDS_MAX = 2.0
_TIMER_SLACK_SECONDS = 0.01  # A timeout can fire slightly early.
_RESPONSE_BYTES_MAX = 256 * 2**20  # Far more than any page or receipt. It stops an endless body.
_logger = logging.getLogger("ledgerline_client")


@dataclass(slots=True)
class Call(Generic[T]):
    """A serialized request. `decode` raises one of `MALFORMED` unless the JSON is the result of this request."""

    method: str
    target: str
    partition: int
    decode: Callable[[Any], T]
    body: bytes | Callable[[], bytes] | None = None
    """A function returns the body of each attempt."""
    key: Key | None = None
    sends_key: bool = False
    may_be_absent: bool = False
    may_be_file: bool = False
    is_report: bool = False
    """A report can read the whole log, so by default one attempt may take until the deadline."""


class Failure(Exception):
    """An attempt, or an item of a batch, that has no result. The status is 0 if there was no response."""

    def __init__(self, detail: str, status: int = 0, document: Any = None) -> None:
        is_problem = (
            isinstance(document, dict) and document.get("type") == f"urn:ledgerline:error:{document.get('code')}"
        )
        self.problem: dict[str, Any] = document if is_problem and status >= 400 else {}
        self.status = status
        self.code = str(self.problem.get("code", "UNAUTHENTICATED" if status == 401 else "UNAVAILABLE"))
        self.detail = str(self.problem.get("detail", detail))
        is_transient = status in (401, 408, 429) or status >= 500 or not self.problem
        self.retryable = is_transient and self.code not in SETTLING_CODES and self.code != "WRONG_CLUSTER"

    def error(self, call: Call[object], key: Key | None) -> LedgerlineError:
        message, hint = f"{self.code}: {self.detail}", self.problem.get("hint", "")
        kind = LedgerlineError if call.method == "GET" else SETTLING_CODES.get(self.code, Unsettled)
        if kind is Unsettled:
            step = "repeat the call" if self.retryable else "correct the cause, and repeat the call"
            step += "" if key is None else f" with the same key {key!r}"
            message = f"outcome unknown: {message}"
            # The key itself may be the mistake. The gateway then explains how to settle it before using another.
            is_forbidden = self.code == "FORBIDDEN" and "Idempotency-Key" in hint
            is_refused = self.code == "INVALID" and self.problem.get("outcome") == "unknown"
            if not is_forbidden and not is_refused:
                hint = f"{hint}; {step}" if hint and self.status < 500 else step
        hint = hint or "check the URLs, the credentials and the gateways, and repeat the call"
        error = kind(
            message,
            code=self.code,
            hint=hint,
            key=key,
            partition=call.partition,
            retryable=self.retryable,
            problem=self.problem,
        )
        error.__cause__ = self.__cause__
        return error


class Backoff:
    """Exponential backoff with jitter."""

    _seconds = _BACKOFF_SECONDS_MIN

    def next_delay(self) -> float:
        seconds, self._seconds = self._seconds, min(2 * self._seconds, _BACKOFF_SECONDS_MAX)
        return seconds * random.uniform(0.5, 1)


class Attempts(Generic[T]):
    """The retry state of one call. A transport calls `begin`, `request` and `result`, and `backoff` on failure."""

    def __init__(self, config: Config, call: Call[T], deadline: float) -> None:
        self.call = call
        self.failure: Failure | None = None
        self.retry_after = 0.0
        self._config = config
        self._ends_at = time.monotonic() + deadline
        self._gateway_index = config.gateways.preferred
        self._sent_at: float | None = None
        """Set while an attempt waits for its gateway."""
        self._untrusted_gateways: set[int] = set()
        self.reset(has_connected=False)

    def reset(self, *, has_connected: bool = True) -> None:
        self._backoff = Backoff()
        self._unauthenticated_count = 0
        self._has_connected = has_connected
        self._has_moved = False

    def restart(self) -> float:
        """Allows new attempts after the caller has received an error, and returns the seconds to wait before `begin`.

        A refused token is still reloaded first.
        """
        delay = self._backoff.next_delay() if self.failure and not self.failure.retryable else 0.0
        self.failure = None
        self._unauthenticated_count = min(self._unauthenticated_count, 1)
        self._untrusted_gateways.clear()
        return delay

    @property
    def needs_token(self) -> bool:
        # After many failed authentications from an address, a gateway returns 429 in place of 401.
        was_refused = self._unauthenticated_count > 0 or (self.failure is not None and self.failure.status == 429)
        return was_refused or self._config.has_token_file or self._config.authorization is None

    def begin(self) -> float:
        """Returns the time limit of the next attempt in seconds, or raises the error of the call."""
        remaining = self._ends_at - time.monotonic()
        if self._config.is_closed:
            self.failure = Failure("the client is closed")
            self.failure.code, self.failure.retryable = "CLOSED", False
        if self.failure and (remaining <= 0 or not self.failure.retryable):
            raise self.failure.error(self.call, self.call.key)
        self.retry_after = 0.0
        return min(remaining, self._config.report_seconds if self.call.is_report else self._config.attempt_seconds)

    def request(self, http: httpx.Client | httpx.AsyncClient, timeout: httpx.Timeout) -> httpx.Request:
        call, headers = self.call, {}
        if call.body is not None:
            headers["Content-Type"] = "application/json"
        if call.sends_key:
            headers["Idempotency-Key"] = cast(str, call.key)
        if self._config.authorization:
            headers["Authorization"] = self._config.authorization
        url = httpx.URL(self._config.urls[self._gateway_index] + call.target)
        # The default parameters of the user's HTTP client would otherwise replace the query.
        params = url.params if http.params else None
        body = call.body() if callable(call.body) else call.body
        self._sent_at = time.monotonic()
        return http.build_request(call.method, url, params=params, content=body, headers=headers, timeout=timeout)

    def result(self, response: httpx.Response, body: bytearray) -> T:
        value = self._decode(response, body)
        self.record_response()
        return value

    def _decode(self, response: httpx.Response, body: bytearray) -> T:
        call, status, document = self.call, response.status_code, None
        if status == 200 and call.may_be_file and "attachment" in response.headers.get("content-disposition", ""):
            return cast(T, bytes(body))
        self.retry_after = _retry_after_seconds(response.headers.get("retry-after"))
        with suppress(*MALFORMED):
            document = json.loads(body)
            if status == 200:
                return call.decode(document)
        failure = Failure(
            f"a response with the status {status} is not a gateway's response to this request", status, document
        )
        if call.may_be_absent and failure.code == "NOT_FOUND" and not failure.detail.startswith("there is no route"):
            return cast(T, None)
        raise failure

    def backoff(self, cause: Exception) -> float:
        """Records a failed attempt, and returns the seconds to wait before `begin`."""
        remaining = max(0.0, self._ends_at - time.monotonic())
        urls = self._config.urls
        if isinstance(cause, Failure):
            failure = self.failure = cause
        elif isinstance(cause, httpx.HTTPStatusError) and str(cause.request.url).startswith(
            f"{urls[self._gateway_index]}/v1/"
        ):
            # The lost problem could be WRONG_CLUSTER, or one that ends a tail.
            failure = self.failure = Failure("a hook of http_client discarded the response: remove raise_for_status")
            failure.code, failure.retryable, failure.__cause__ = "INVALID", False, cause
        else:
            failure = Failure(f"no complete response from {urls[self._gateway_index]}: {cause!r}")
            failure.__cause__ = cause
            # An attempt that the deadline interrupted is less informative than the one before it.
            if remaining > 0 or self.failure is None:
                self.failure = failure
        # A tail that has connected must outlast a rotation of certificates.
        if self._has_connected or not is_untrusted(cause):
            self._untrusted_gateways.discard(self._gateway_index)
        elif len(self._untrusted_gateways) < len(urls):
            self._untrusted_gateways.add(self._gateway_index)
        else:
            failure.code, failure.retryable = "UNAUTHENTICATED", False
            failure.detail = f"no gateway has a trusted certificate, so check ca_file and the URLs: {cause}"
        if failure.status == 401:
            self._unauthenticated_count += 1
            failure.retryable &= self._unauthenticated_count <= len(urls)
        if not failure.retryable or failure.status == 429:
            self.record_response()
        if not failure.retryable:
            return 0.0
        _logger.info("an attempt on %s failed: %s: %s", urls[self._gateway_index], failure.code, failure.detail)
        if failure.status == 0 and remaining < _TIMER_SLACK_SECONDS:
            self.abandon()
        elif failure.status != 429:
            self._gateway_index = self._config.gateways.record_failure(
                self._gateway_index, self._end_wait(), is_first=not self._has_moved
            )
            self._has_moved = True
        delay = max(self.retry_after, self._backoff.next_delay())
        return min(delay, remaining)

    def record_response(self) -> None:
        self._config.gateways.record_response(self._gateway_index, self._end_wait())

    def abandon(self) -> None:
        """Records that the caller stopped waiting. An open stream does not count, because the log may be idle."""
        if self._sent_at is not None:
            self._config.gateways.record_abandoned(self._gateway_index, self._end_wait())
            self._gateway_index = self._config.gateways.preferred

    def _end_wait(self) -> float:
        """Returns how long the attempt has waited. The failure of an open stream counts as the longest wait."""
        sent_at, self._sent_at = self._sent_at, None
        return math.inf if sent_at is None else time.monotonic() - sent_at


def append_bounded(buffer: bytearray, chunk: bytes | bytearray) -> None:
    buffer += chunk
    if len(buffer) > _RESPONSE_BYTES_MAX:
        raise Failure(f"the response exceeds {_RESPONSE_BYTES_MAX} bytes")


def _retry_after_seconds(header: str | None) -> float:
    if header:
        with suppress(ValueError, OverflowError):
            return float(header) if header.isdigit() else parsedate_to_datetime(header).timestamp() - time.time()
    return 0.0
