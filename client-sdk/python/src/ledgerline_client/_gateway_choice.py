"""Chooses the gateway on which calls start, by the rule under "Failover" in docs/http-api.md.

It takes no lock, which a signal handler or a fork could leave held. A race between threads costs at most an attempt.
"""

import time

_WAIT_SECONDS_MAX = 2.0  # Bounds what one attempt counts, and so the delay of a return to a gateway that has recovered.
_RETURN_FACTOR = 2.5  # With equal timeouts, the third in a row returns to a gateway that has timed out.


class GatewayChoice:
    def __init__(self, count: int) -> None:
        self.preferred = 0
        self._delays = [0.0] * count
        """For each gateway, the longest unsuccessful attempt that no faster response has followed."""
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
        following = self._best_other(gateway) if is_first else (gateway + 1) % len(self._delays)
        if gateway == self.preferred:
            self.preferred, self._wasted = following, 0.0
        return following

    def record_abandoned(self, gateway: int, seconds: float) -> None:
        """The caller stopped waiting, which does not prove that the gateway is at fault."""
        self._record_delay(gateway, seconds)
        if gateway != self.preferred:
            return
        now, other = time.monotonic(), self._best_other(gateway)
        self._wasted += min(seconds, now - self._counted_until, _WAIT_SECONDS_MAX)
        self._counted_until = now
        if self._wasted >= _RETURN_FACTOR * self._delays[other]:
            self.preferred, self._wasted = other, 0.0

    def _record_delay(self, gateway: int, seconds: float) -> None:
        self._delays[gateway] = min(max(self._delays[gateway], seconds), _WAIT_SECONDS_MAX)

    def _best_other(self, gateway: int) -> int:
        others = [*range(gateway + 1, len(self._delays)), *range(gateway)]
        return min(others, key=self._delays.__getitem__, default=gateway)
