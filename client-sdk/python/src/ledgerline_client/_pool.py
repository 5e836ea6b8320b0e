"""Lends an HTTP client to each attempt. The transports close the clients that this pool gives up.

httpx never frees a connection whose request is cancelled at certain points, and cannot replace its TLS context. Closing
the HTTP client solves both, and affects no other call if each attempt has its own.
"""

import ssl
import time
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from http.cookiejar import CookieJar
from typing import Generic, TypeVar

from ._config import Config
from ._outcome import Failure

Http = TypeVar("Http")

# An open tail occupies a client, so a limit on the total would let tails block payments.
_IDLE_CLIENTS_MAX = 100
_IDLE_SECONDS_MAX = 5.0  # httpx does not reuse an older connection.


@dataclass(eq=False)
class Pooled(Generic[Http]):
    http: Http
    owner: object
    tls: ssl.SSLContext
    expires_at: float = 0.0


class Pool(Generic[Http]):
    """`owner` returns the current process or event loop. The clients of another are left to the garbage collector.

    The pool relies on atomic operations, because a fork could copy a lock while it is held.
    """

    def __init__(self, config: Config, create: Callable[..., Http], owner: Callable[[], object]) -> None:
        self._config = config
        self._create = create
        self._owner = owner
        self._cookies = CookieJar()  # A load balancer can use one for affinity.
        self._idle: deque[Pooled[Http]] = deque()
        self._busy: set[Pooled[Http]] = set()

    def evict(self) -> Iterator[Http]:
        """Gives up the idle clients that are surplus, have expired, or have outdated certificates."""
        self._config.tls.refresh()
        with suppress(IndexError):
            while len(self._idle) > _IDLE_CLIENTS_MAX or not self._is_reusable(self._idle[0]):
                if (pooled := self._idle.popleft()).owner == self._owner():
                    yield pooled.http

    def acquire(self) -> Pooled[Http]:
        try:
            while not self._is_current(pooled := self._idle.pop()):
                pass
        except IndexError:
            tls = self._config.tls.context
            http = self._create(verify=tls, cookies=self._cookies, trust_env=self._config.is_remote)
            pooled = Pooled(http, self._owner(), tls)
        self._busy.add(pooled)
        return pooled

    def maybe_keep(self, pooled: Pooled[Http], error: BaseException | None) -> bool:
        """Takes a client back after its attempt, or gives it up."""
        self._busy.discard(pooled)
        if self._config.is_closed or not self._is_current(pooled) or not isinstance(error, Failure | None):
            return False
        pooled.expires_at = time.monotonic() + _IDLE_SECONDS_MAX
        self._idle.append(pooled)
        return True

    def drain(self) -> list[Http]:
        """Gives up all clients, including those in use."""
        clients = [*self._busy.copy(), *self._idle.copy()]
        self._idle.clear()
        return [pooled.http for pooled in clients if pooled.owner == self._owner()]

    def _is_current(self, pooled: Pooled[Http]) -> bool:
        return pooled.owner == self._owner() and pooled.tls is self._config.tls.context

    def _is_reusable(self, pooled: Pooled[Http]) -> bool:
        return self._is_current(pooled) and time.monotonic() < pooled.expires_at
