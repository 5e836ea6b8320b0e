"""Splits transfers into batches, and applies the outcome rules to each transfer."""

from collections.abc import Iterable, Iterator
from typing import Any, TypeGuard

from ._config import Config
from ._errors import LedgerlineError, Unsettled
from ._outcome import SETTLING_CODES, Attempts, Call, Failure
from ._routes import Routes
from ._values import serialize
from .models import Receipt
from .params import BatchTransfer, _encode_batch_transfer

Results = list[Receipt | LedgerlineError]

_BATCH_TRANSFERS_MAX = 1000  # The gateway's limit.
_BATCH_BYTES_MAX = 2**20  # The default limit of nginx.


class Batches:
    """Yields the attempts of each batch, for a transport to run. Afterwards, `results` is complete."""

    def __init__(self, config: Config, routes: Routes, transfers: Iterable[BatchTransfer]) -> None:
        self.results: Results = []
        self._config = config
        self._routes = routes
        self._batches: list[_Batch] = []
        # Serialize everything first, so that an invalid argument cannot raise after a payment.
        items = list(map(_encode_batch_transfer, transfers))
        for start in range(0, len(items), _BATCH_TRANSFERS_MAX):
            self._add(items[start : start + _BATCH_TRANSFERS_MAX])
        for batch in self._batches:
            config.key_warnings.inspect(batch.keys)

    def _add(self, items: list[Any]) -> None:
        body = serialize({"transfers": items})
        if len(body) <= _BATCH_BYTES_MAX or len(items) == 1:
            self._batches.append(_Batch(self._routes, [item.get("key") for item in items], body))
        else:
            self._add(items[: len(items) // 2])
            self._add(items[len(items) // 2 :])

    def __iter__(self) -> Iterator[Attempts[None]]:
        blocker: Unsettled | None = None
        target = self._routes.target("transfer-batches", {})
        for batch in self._batches:
            call = Call("POST", target, self._routes.partition, batch.record, batch.body)
            attempts = Attempts(self._config, call, self._config.deadline)
            if blocker is None:
                yield attempts
            if _are_receipts(batch.outcomes):
                self.results += batch.outcomes
                continue
            last = attempts.failure or Failure("not sent, because an earlier transfer is unsettled")
            if blocker:
                last.code, last.retryable = blocker.code, blocker.retryable
            if last.code in SETTLING_CODES:
                last = Failure(f"the batch as a whole failed with {last.code}, which settles none of its transfers")
            for key, outcome in zip(batch.keys, batch.outcomes, strict=True):
                if isinstance(outcome, Receipt):
                    self.results.append(outcome)
                else:
                    error = (last if outcome is None or outcome.retryable else outcome).error(call, key)
                    if isinstance(error, Unsettled) and (blocker is None or blocker.retryable):
                        blocker = error
                    self.results.append(error)


class _Batch:
    def __init__(self, routes: Routes, keys: list[str], body: bytes) -> None:
        routes.check_keys(keys)
        self.keys = keys
        self.body = body
        self.outcomes: list[Receipt | Failure | None] = [None] * len(keys)
        self._routes = routes

    def record(self, json: Any) -> None:
        """Keeps the settled outcomes, and raises the failure that decides whether the batch is repeated."""
        results, outcomes, receipt = json["results"], self.outcomes, self._routes.receipt
        if len(results) != len(self.keys):
            raise ValueError("the results of another batch")
        # A problem has no key, so one foreign receipt discredits the declines beside it.
        received: list[Receipt | Failure] = []
        results.reverse()
        for key in self.keys:
            result = results.pop()  # Freeing each item offsets the allocations that trigger the garbage collector.
            received.append(receipt(result["receipt"], key) if result["ok"] is True else _failure(result["error"]))
        if not any(outcomes) and _are_receipts(received):
            outcomes[:] = received
            return
        decisive = None
        for index, outcome in enumerate(received):
            known = outcomes[index]
            if known is None or (isinstance(known, Failure) and known.code not in SETTLING_CODES):
                outcomes[index] = outcome
                if isinstance(outcome, Failure) and outcome.retryable:
                    decisive = decisive or outcome
            if isinstance(outcome, Failure) and outcome.code == "WRONG_CLUSTER":
                decisive = outcome
        if decisive:
            raise decisive


def _are_receipts(outcomes: Iterable[object]) -> TypeGuard[list[Receipt]]:
    return set(map(type, outcomes)) == {Receipt}


def _failure(document: Any) -> Failure:
    return Failure("the result is not a gateway's problem document", document["status"], document)
