"""Limits the total time of a synchronous attempt.

The timeouts of httpx apply to each read, so a peer that sends one byte at a time could hold an attempt indefinitely.
"""

import math
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Any

_ends_at = ContextVar("ends_at", default=math.inf)


@contextmanager
def time_limit(seconds: float) -> Iterator[None]:
    token = _ends_at.set(time.monotonic() + seconds)
    try:
        yield
    finally:
        _ends_at.reset(token)


def remaining_seconds() -> float:
    """Raises `TimeoutError` if none remain."""
    remaining = _ends_at.get() - time.monotonic()
    if remaining <= 0:
        raise TimeoutError("timed out")
    return remaining


def limit_new_connections(event: str, info: Mapping[str, Any]) -> None:
    """A callback for the `trace` extension of httpx. Outside `time_limit`, a connection behaves as before."""
    if event.endswith((".connect_tcp.complete", ".start_tls.complete")):
        stream = info["return_value"]
        stream.read, stream.write = _limited(stream.read), _limited(stream.write)


def _limited(operation: Callable[[Any, float | None], Any]) -> Callable[..., Any]:
    return lambda argument, timeout=None: operation(argument, timeout and min(timeout, remaining_seconds()))
