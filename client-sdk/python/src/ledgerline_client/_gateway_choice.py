"""Chooses the gateway on which calls start, as docs/reference/http-clients.md specifies.

It takes no lock, which a signal handler or a fork could leave held. A race between threads costs at most an attempt.
"""

import time
from collections.abc import Sequence

_WAIT_SECONDS_MAX = 2.0  # Bounds what one attempt counts, and so the delay of a return to a gateway that has recovered.
_RETURN_FACTOR = 2.5  # With equal timeouts, the third in a row returns to a gateway that has timed out.


class GatewayChoice:
    def __init__(self, count: int) -> None:
        self.preferred = 0
        self._delays = [0.0] * count
        """For each gateway, the longest unsuccessful attempt that no faster response has followed."""
        self._last_failures = [0] * count
        """For each gateway, the sequence number of its last unsuccessful attempt."""
        self._is_trial = False
        """The last abandoned attempt moved the calls. If the new gateway fails, the old one may still be the best."""
        self._wasted = 0.0
        """How long abandoned attempts have waited for the preferred gateway. Concurrent waits count once."""
        self._counted_until = 0.0

    def record_response(self, gateway: int, seconds: float) -> None:
        self._delays[gateway] = min(self._delays[gateway], seconds)
        if gateway == self.preferred:
            self._wasted = min(self._wasted, seconds)

    def record_failure(self, gateway: int, seconds: float, *, is_first: bool) -> int:
        """Returns the gateway for the retry. After its first failure, a call tries all of them in turn."""
        self._record_delay(gateway, seconds)
        best = _lowest_other(self._delays if self._is_trial else self._last_failures, gateway)
        following = best if is_first else (gateway + 1) % len(self._delays)
        if gateway == self.preferred:
            self.preferred, self._wasted = following, 0.0
        return following

    def record_abandoned(self, gateway: int, seconds: float) -> None:
        """The caller stopped waiting, which does not prove that the gateway is at fault."""
        self._record_delay(gateway, seconds)
        if gateway != self.preferred:
            return
        now, other = time.monotonic(), _lowest_other(self._last_failures, gateway)
        self._wasted += min(seconds, now - self._counted_until, _WAIT_SECONDS_MAX)
        self._counted_until = now
        self._is_trial = self._wasted >= _RETURN_FACTOR * self._delays[other]
        if self._is_trial:
            self.preferred, self._wasted = other, 0.0

    def _record_delay(self, gateway: int, seconds: float) -> None:
        self._delays[gateway] = min(max(self._delays[gateway], seconds), _WAIT_SECONDS_MAX)
        self._last_failures[gateway] = max(self._last_failures) + 1


def _lowest_other(values: Sequence[float], gateway: int) -> int:
    others = [*range(gateway + 1, len(values)), *range(gateway)]
    return min(others, key=lambda other: values[other], default=gateway)
