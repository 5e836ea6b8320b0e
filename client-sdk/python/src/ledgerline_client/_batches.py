"""Splits transfers into batches, and applies the outcome rules to each transfer."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from json import loads
from typing import Any, TypeGuard

from ._config import Config
from ._errors import LedgerlineError, Unsettled
from ._outcome import SETTLING_CODES, Attempts, Call, Failure
from ._routes import Routes
from ._values import serialize
from .models import Receipt
from .params import BatchTransfer, _encode_batch_transfer


@dataclass(slots=True)
class TransferStatus:
    """A committed transfer of `transfer_many` with `receipts=False`."""

    key: str
    offset: int
    """The position of the transaction in its partition, from 1."""
    duplicate: bool
    """True if an earlier attempt under the same key committed first."""


Results = list[Receipt | LedgerlineError]
Statuses = list[TransferStatus | LedgerlineError]
_Commit = Receipt | TransferStatus

_BATCH_TRANSFERS_MAX = 1000  # The gateway's limit.
_BATCH_BYTES_MAX = 2**20  # The default limit of nginx.
_NO_RECEIPTS = b',"receipts":false}'  # Replaces the closing brace of a body.


class Batches:
    """Yields the attempts of each batch, for a transport to run. Afterwards, `results` is complete."""

    def __init__(self, config: Config, routes: Routes, transfers: Iterable[BatchTransfer], *, receipts: bool) -> None:
        if not isinstance(receipts, bool):
            raise TypeError(f"receipts is True or False, not {receipts!r}")
        self.results: list[_Commit | LedgerlineError] = []
        self._receipts = receipts
        self._config = config
        self._routes = routes
        self._batches: list[_Batch] = []
        # Serialize everything first, so that an invalid argument cannot raise after a payment.
        items = list(map(_encode_batch_transfer, transfers))
        for start in range(0, len(items), _BATCH_TRANSFERS_MAX):
            self._add(items[start : start + _BATCH_TRANSFERS_MAX])

    def _add(self, items: list[Any]) -> None:
        body = serialize({"transfers": items})
        if len(body) + len(_NO_RECEIPTS) <= _BATCH_BYTES_MAX or len(items) == 1:
            self._batches.append(_Batch(self._routes, [item.get("key") for item in items], body, self._receipts))
        else:
            self._add(items[: len(items) // 2])
            self._add(items[len(items) // 2 :])

    def __iter__(self) -> Iterator[Attempts[None]]:
        blocker: Unsettled | None = None
        target = self._routes.target("transfer-batches", {})
        for batch in self._batches:
            call = batch.call(target)
            attempts = Attempts(self._config, call, self._config.deadline)
            if blocker is None:
                yield attempts
            if _are_commits(batch.outcomes):
                self.results += batch.outcomes
                continue
            last = attempts.failure or Failure("not sent, because an earlier transfer is unsettled")
            if blocker:
                last.code, last.retryable = blocker.code, blocker.retryable
            if last.code in SETTLING_CODES:
                last = Failure(f"the batch as a whole failed with {last.code}, which settles none of its transfers")
            for key, outcome in zip(batch.keys, batch.outcomes, strict=True):
                if isinstance(outcome, _Commit):
                    self.results.append(outcome)
                else:
                    error = (last if outcome is None or outcome.retryable else outcome).error(call, key)
                    if isinstance(error, Unsettled) and (blocker is None or blocker.retryable):
                        blocker = error
                    self.results.append(error)


class _Batch:
    def __init__(self, routes: Routes, keys: list[str], body: bytes, receipts: bool) -> None:
        routes.check_keys(keys)
        self.keys = keys
        self.outcomes: list[_Commit | Failure | None] = [None] * len(keys)
        self._receipts = receipts
        self._routes = routes
        self._body = body
        self._pending: Sequence[int] = range(len(keys))
        """The indexes of the transfers in `_body`."""

    def call(self, target: str) -> Call[None]:
        """Each attempt sends only the unsettled transfers, because duplicates count against a node's rate limit."""

        def body() -> bytes:
            return self._body if self._receipts else self._body[:-1] + _NO_RECEIPTS

        return Call("POST", target, self._routes.partition, self._record, body)

    def _drop_settled(self) -> None:
        sent = zip(self._pending, loads(self._body)["transfers"], strict=True)
        rest = {index: item for index, item in sent if _is_unsettled(self.outcomes[index])}
        self._pending, self._body = list(rest), serialize({"transfers": list(rest.values())})

    def _record(self, json: Any) -> None:
        """Keeps the outcomes, and raises the failure that decides whether there is another attempt."""
        results, outcomes, partition = json["results"], self.outcomes, json.get("partition")
        if len(results) != len(self._pending):
            raise ValueError("the results of another batch")
        # A problem has no key, so one foreign receipt discredits the declines beside it.
        received: list[_Commit | Failure] = []
        results.reverse()
        for index in self._pending:
            key = self.keys[index]
            result = results.pop()  # Freeing each item offsets the allocations that trigger the garbage collector.
            if result.get("key", key) != key:
                raise ValueError("the result of another key")
            if result["ok"] is not True:
                received.append(_failure(result["error"]))
            elif self._receipts:
                received.append(self._routes.receipt(result["receipt"], key))
            elif partition == self._routes.partition and type(result["offset"]) is int:
                received.append(TransferStatus(result["key"], result["offset"], result["duplicate"]))
            else:
                raise ValueError("not a result of this partition")
        if not any(outcomes) and _are_commits(received):
            outcomes[:] = received
            return
        decisive = None
        for index, outcome in zip(self._pending, received, strict=True):
            outcomes[index] = outcome
            if isinstance(outcome, Failure) and outcome.retryable:
                decisive = decisive or outcome
            if isinstance(outcome, Failure) and outcome.code == "WRONG_CLUSTER":
                decisive = outcome
        if decisive:
            self._drop_settled()
            raise decisive


def _is_unsettled(outcome: object) -> bool:
    return isinstance(outcome, Failure) and outcome.code not in SETTLING_CODES


def _are_commits(outcomes: Iterable[object]) -> TypeGuard[list[_Commit]]:
    return set(map(type, outcomes)) <= {Receipt, TransferStatus}


def _failure(document: Any) -> Failure:
    return Failure("the result is not a gateway's problem document", document["status"], document)
