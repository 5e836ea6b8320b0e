"""Warns about keys that were formatted from a missing value. Such a key can be correct, so it is never refused."""

import logging
import math
import re
import time
from collections.abc import Sequence

_MARKERS = {word: re.compile(f"(?<![A-Za-z0-9]){word}(?![A-Za-z0-9])") for word in ("None", "nil", "null", "undefined")}
_MARKERS["%!"] = re.compile("%!")
_INTERVAL_SECONDS = 60.0  # For each marker, so that a busy service does not flood its log.
_logger = logging.getLogger("ledgerline_client")


class KeyWarnings:
    def __init__(self) -> None:
        self._due_at = dict.fromkeys(_MARKERS, -math.inf)

    def inspect(self, keys: Sequence[str]) -> None:
        text = " ".join(keys)
        for marker, pattern in _MARKERS.items():
            if marker not in text or time.monotonic() < self._due_at[marker]:
                continue
            if key := next(filter(pattern.search, keys), None):
                self._due_at[marker] = time.monotonic() + _INTERVAL_SECONDS
                # Not `warnings.warn`, which a filter can turn into an exception.
                _logger.warning(
                    "the idempotency key %r contains %r, so a value may be missing: "
                    "payments that share a key are paid only once",
                    key,
                    marker,
                )
