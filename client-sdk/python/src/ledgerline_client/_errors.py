"""The errors of the client. They can be pickled, so they survive a process pool or a task queue."""

from collections.abc import Mapping
from typing import Any

from ._values import Key


class LedgerlineError(Exception):
    """A failed call. A write raises one of the subclasses.

    Attributes:
        code: The gateway's error code. Without a response from a gateway, it is usually `UNAVAILABLE`.
        hint: The next step.
        key: The idempotency key of a write.
        partition: The partition of the call.
        retryable: Whether the same call can succeed later without a correction.
        problem: The gateway's problem document, or an empty mapping.
        offset: The offset that the problem refers to.
    """

    def __init__(
        self,
        message: str,
        *,
        code: str = "",
        hint: str = "",
        key: Key | None = None,
        partition: int = 1,
        retryable: bool = False,
        problem: Mapping[str, Any] | None = None,
    ) -> None:
        super().__init__(message)
        self.code = code
        self.hint = hint
        self.key = key
        self.partition = partition
        self.retryable = retryable
        self.problem = problem or {}
        self.offset: int | None = self.problem.get("offset")

    def __str__(self) -> str:
        return super().__str__() + (f" ({self.hint})" if self.hint else "")


class Declined(LedgerlineError):
    """No money moved, and the key is consumed. Another attempt at the payment needs a new key."""

    @property
    def reason(self) -> str:
        """The rule that declined the write, such as `INSUFFICIENT_FUNDS`."""
        return self.problem.get("reason") or ""


class Voided(LedgerlineError):
    """`resolve` voided the key, so nothing can commit under it. A new key is safe."""


class KeyReused(LedgerlineError):
    """A different request used the key, at `offset`. The payment may have been made."""


class Unsettled(LedgerlineError):
    """The write may have committed, or may still commit. Repeat it with the same key, or `resolve` the key."""
