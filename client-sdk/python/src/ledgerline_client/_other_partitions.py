"""Warns if a key that is void in the default partition is used in another, which the caller may have meant."""

import logging

from ._config import Config
from ._errors import LedgerlineError
from ._outcome import Attempts
from ._routes import Routes
from ._values import Key

_LOOKUP_SECONDS = 2.0  # The result of `resolve` is final, so a partition that is down may delay it only briefly.
_logger = logging.getLogger("ledgerline_client")


class OtherPartitions:
    """A transport runs `attempts`, and its result or error goes to `report`."""

    def __init__(self, config: Config, routes: Routes, key: Key) -> None:
        self.attempts = Attempts(config, routes.partition_of(key), min(config.deadline, _LOOKUP_SECONDS))
        self._key = key

    def report(self, found: int | LedgerlineError) -> None:
        if isinstance(found, int):
            if found != 1:
                self._warn(f"is used in partition {found}")
        # INVALID lists several partitions. FORBIDDEN means that none of those with a grant has a payment.
        elif found.code != "FORBIDDEN":
            self._warn(f"may be used in another ({found.args[0]})")

    def _warn(self, finding: str) -> None:
        _logger.warning(
            "the key %r is void in partition 1, but %s: resolve it with partition(n) before you pay again",
            self._key,
            finding,
        )
