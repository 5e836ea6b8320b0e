"""The errors of the client. They survive pickling, and task queues that transport only the class and `args`."""

import json
from collections.abc import Mapping
from typing import Any

from ._values import Key, decode_key, encode_key


class LedgerlineError(Exception):
    """A failed call. A write raises one of the subclasses.

    Attributes:
        args: The message, and the other attributes as one string. `type(error)(*error.args)` is a complete copy.
        code: The gateway's error code. Without a response from a gateway, it is usually `UNAVAILABLE`.
        hint: The next step.
        key: The idempotency key of a write.
        partition: The partition of the call, or 0 if `resolve` covered all.
        retryable: Whether the same call can succeed later without a correction.
        problem: The gateway's problem document, or an empty mapping.
        offset: The offset that the problem refers to.
    """

    def __init__(
        self,
        message: str,
        _serialized: str | None = None,
        *,
        code: str = "",
        hint: str = "",
        key: Key | None = None,
        partition: int = 1,
        retryable: bool = False,
        problem: Mapping[str, Any] | None = None,
    ) -> None:
        if _serialized is None:
            fields = {
                "code": code,
                "hint": hint,
                "key": None if key is None else encode_key(key),
                "partition": partition,
                "retryable": retryable,
                "problem": dict(problem or {}),
            }
            _serialized = json.dumps(fields, default=str)
        else:
            stored = json.loads(_serialized)
            code, hint, retryable, problem = stored["code"], stored["hint"], stored["retryable"], stored["problem"]
            key, partition = None if stored["key"] is None else decode_key(stored["key"]), stored["partition"]
        super().__init__(message, _serialized)
        self.code = code
        self.hint = hint
        self.key = key
        self.partition = partition
        self.retryable = retryable
        self.problem = problem or {}
        self.offset: int | None = self.problem.get("offset")

    @property
    def restored_offset(self) -> int | None:
        """With `OTHER_HISTORY`, the last offset that the restored log shares with the cluster of the cursor."""
        return self.problem.get("restoredOffset")

    def __str__(self) -> str:
        return str(self.args[0]) + (f" ({self.hint})" if self.hint else "")

    def __reduce__(self) -> tuple[Any, ...]:
        # The process that unpickles can have an older client, whose constructor takes only the message.
        return type(self), self.args[:1], {**vars(self), "args": self.args}


class Declined(LedgerlineError):
    """No money moved, and the key is consumed. Another attempt at the payment needs a new key and `replaces`."""

    @property
    def reason(self) -> str:
        """The rule that declined the write, such as `INSUFFICIENT_FUNDS`."""
        return self.problem.get("reason") or ""


class Voided(LedgerlineError):
    """`resolve` voided the key, so nothing can commit under it. Another attempt needs a new key and `replaces`."""


class KeyReused(LedgerlineError):
    """The transaction at `offset` has the key. It may be this payment, or even an earlier attempt of this call."""


class AlreadyPaid(LedgerlineError):
    """An earlier attempt in `replaces` has paid, so this one was not sent. Make no further attempt."""

    @property
    def paid_key(self) -> str:
        """The key that has paid. Record it, and use it for refunds and captures."""
        return self.problem.get("paidKey") or ""


class Unsettled(LedgerlineError):
    """The write may have committed, or may still commit. Repeat it with the same key, or `resolve` this error."""
