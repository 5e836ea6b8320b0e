"""Reports `None` for a parameter that limits money. Omitting such a parameter lifts the limit."""

import logging
import math
import time

_INTERVAL_SECONDS = 60.0  # For each parameter, so that a busy service does not flood its log.
_ADVICE = "pass a value, or omit the parameter for its default"
_logger = logging.getLogger("ledgerline_client")
_due_at: dict[str, float] = {}


def refuse(param: str) -> None:
    raise TypeError(f"{param} cannot be None: {_ADVICE}")


def warn(param: str) -> None:
    """For the parameters that existing programs pass as `None`."""
    if time.monotonic() < _due_at.get(param, -math.inf):
        return
    _due_at[param] = time.monotonic() + _INTERVAL_SECONDS
    # Not `warnings.warn`, which a filter can turn into an exception.
    _logger.warning("%s is None, so it does not limit the money that moves: %s", param, _ADVICE)
