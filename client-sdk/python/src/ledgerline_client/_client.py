"""The public methods of the client. `make models` derives `_async_client.py` from this file."""

from __future__ import annotations

import copy
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from datetime import datetime
from typing import TYPE_CHECKING, Any, Literal, overload

import httpx

from . import _filters, models, params
from ._batches import Batches, Results, Statuses
from ._config import Config
from ._errors import LedgerlineError
from ._events import Events
from ._routes import Routes
from ._tls import FilePath
from ._transport import Tail, Transport
from ._values import Key

if TYPE_CHECKING:
    from typing_extensions import Self, Unpack

_Transfers = Iterable[params.BatchTransfer]


class Ledgerline:
    """A client for the gateways of one cluster. Many threads can share it.

    A write is retried with the same `key` until the deadline. It returns a receipt, or raises `Declined`, `Voided`,
    `KeyReused`, `AlreadyPaid` or `Unsettled`. A key has 1 to 64 printable ASCII characters, without outer spaces or
    enclosing quotes.
    A write that is interrupted or cancelled can still commit. A failed read raises `LedgerlineError`.

    Args:
        urls: The gateways, as a sequence or separated by commas.
        token: A bearer token, or a function that returns one. The function is called again after a 401 or 429.
        token_file: A file with the token. It is read before each attempt.
        ca_file: A PEM file with the CA of the gateways. Default: the system's CAs.
        cert_file: A PEM file with a client certificate.
        key_file: A PEM file with its private key. The three files are reloaded when they change.
        deadline: The time limit in seconds of a call, a batch or a page, including retries.
        attempt_timeout: The time limit in seconds of one attempt. Default: 15, or the deadline for a report.
        http_client: Your own HTTP client, which `close` leaves open. Use it in only one process and event loop.
    """

    def __init__(
        self,
        urls: str | Sequence[str],
        *,
        token: str | Callable[[], str] | None = None,
        token_file: FilePath | None = None,
        ca_file: FilePath | None = None,
        cert_file: FilePath | None = None,
        key_file: FilePath | None = None,
        deadline: float = 30,
        attempt_timeout: float | None = None,
        http_client: httpx.Client | None = None,
    ) -> None:
        if not isinstance(http_client, httpx.Client | None):
            raise TypeError(f"http_client is an httpx.Client, not {http_client!r}")
        self._config = Config(
            urls,
            token=token,
            token_file=token_file,
            ca_file=ca_file,
            cert_file=cert_file,
            key_file=key_file,
            deadline=deadline,
            attempt_timeout=attempt_timeout,
            owns_http=http_client is None,
        )
        self._transport = Transport(self._config, http_client)
        self._routes = Routes(is_chosen=False)

    def partition(self, number: int) -> Self:
        """Returns a client for only this partition. It shares the connections, so `close` closes both."""
        client = copy.copy(self)
        client._routes = Routes(number)
        return client

    @overload
    def open(self, **fields: Unpack[params.OpenAccountRequest]) -> models.Receipt: ...
    @overload
    def open(self, **fields: Unpack[params.OpenAccountsRequest]) -> models.Receipt: ...
    def open(self, **fields: Any) -> models.Receipt:
        """Opens one account, or several `accounts` atomically. It is idempotent without a key."""
        return self._transport.call(self._routes.open(fields))

    def update(self, id: str, *, key: str, **fields: Unpack[params.UpdateRequest]) -> models.Receipt:
        """Changes the settings of an account. `"none"` removes a limit, a budget or groups, and `None` keeps them."""
        return self._transport.call(self._routes.update(id, key, fields))

    def transfer(self, *, key: str, **fields: Unpack[params.TransferRequest]) -> models.Receipt:
        """Moves `amount` from one account or from ordered `sources`, or posts several `legs` atomically."""
        return self._transport.call(self._routes.write("transfers", key, fields))

    @overload
    def transfer_many(self, transfers: _Transfers, *, receipts: Literal[True] = True) -> Results: ...
    @overload
    def transfer_many(self, transfers: _Transfers, *, receipts: Literal[False]) -> Statuses: ...
    @overload
    def transfer_many(self, transfers: _Transfers, *, receipts: bool) -> Results | Statuses: ...
    def transfer_many(self, transfers: Iterable[params.BatchTransfer], *, receipts: bool = True) -> Any:
        """Makes independent transfers in order, and returns a receipt or an error for each. Check every result.

        If a transfer stays unsettled, later batches are not sent, and are `Unsettled` too. An invalid key or type
        raises before anything is sent. `receipts=False` is faster, and returns a `TransferStatus` for a success.
        """
        batches = Batches(self._config, self._routes, transfers, receipts=receipts)
        for attempts in batches:
            with suppress(LedgerlineError):  # The results report it.
                self._transport.run(attempts)
        return batches.results

    def hold(self, *, key: str, **fields: Unpack[params.HoldRequest]) -> models.Receipt:
        """Reserves an amount until it is captured, is released or expires."""
        return self._transport.call(self._routes.write("holds", key, fields))

    def adjust(self, *, key: str, **fields: Unpack[params.AdjustmentRequest]) -> models.Receipt:
        """Increases or reduces an open hold, or changes its expiry time."""
        return self._transport.call(self._routes.write("adjustments", key, fields))

    def capture(self, *, key: str, **fields: Unpack[params.CaptureRequest]) -> models.Receipt:
        """Posts `amount`, or the whole hold if it is omitted, and releases the rest unless `keep_rest` is true."""
        return self._transport.call(self._routes.write("captures", key, fields))

    def release(self, *, key: str, **fields: Unpack[params.ReleaseRequest]) -> models.Receipt:
        """Ends a hold, and frees its remaining amount."""
        return self._transport.call(self._routes.write("releases", key, fields))

    def reverse(self, *, key: str, **fields: Unpack[params.ReversalRequest]) -> models.Receipt:
        """Refunds `amount`, `amounts` or else the rest of the transaction `of`. `reinstate` undoes a refund."""
        return self._transport.call(self._routes.write("reversals", key, fields))

    def submit(self, *, key: str, **fields: Unpack[params.TransactionRequest]) -> models.Receipt:
        """Commits account `operations` atomically with `data`, or with `deltas` to the key-value state."""
        return self._transport.call(self._routes.write("transactions", key, fields))

    def resolve(self, key: Key | LedgerlineError) -> models.KeyResolution:
        """Finds the write that committed under a key, or voids the key so that none can.

        Pass the error of the write, which has its key and its partition. A plain key is resolved in all partitions,
        unless `partition` has chosen one. A decline has the kind `void`, and its reason is in `declined`.
        """
        return self._transport.call(self._routes.resolve(key))

    def get(self, id: str, **filters: Unpack[_filters.Past]) -> models.Account | None:
        """Returns an account, or `None` if it does not exist."""
        return self._transport.call(self._routes.get(id, filters))

    def get_hold(self, id: str) -> models.HoldDetails | None:
        """Returns a hold in any state, or `None` if it does not exist."""
        return self._transport.call(self._routes.get_hold(id))

    def transaction(self, key: Key) -> models.AccountTransaction | None:
        """Returns the outcome of a payment, in any partition unless `partition` has chosen one.

        `None` is not final, because a write can still be in flight.
        """
        return self._transport.call(self._routes.transaction(key))

    def totals(self, **filters: Unpack[_filters.Accounts]) -> models.Totals:
        """Sums accounts by asset."""
        return self._transport.call(self._routes.totals(filters))

    def get_state(self, key: str | bytes) -> models.StateEntry | None:
        """Returns an entry of the key-value state, or `None` if it does not exist."""
        return self._transport.call(self._routes.get_state(key))

    def list(self, **filters: Unpack[_filters.Accounts]) -> Iterator[models.Account]:
        """Iterates over accounts, ordered by id."""
        return self._transport.iterate(self._routes.accounts(filters))

    def holds(self, id: str) -> Iterator[models.Hold]:
        """Iterates over the open holds of an account, oldest first."""
        return self._transport.iterate(self._routes.holds(id))

    def statement(self, id: str, **filters: Unpack[_filters.Statement]) -> Iterator[models.StatementLine]:
        """Iterates over the posted legs of an account."""
        return self._transport.iterate(self._routes.statement(id, filters))

    def transactions(self, **filters: Unpack[_filters.Search]) -> Iterator[models.AccountTransaction]:
        """Iterates over the transactions that have all the `tags`, or that changed a `hold`."""
        return self._transport.iterate(self._routes.transactions(filters))

    def movements(
        self, *, since: datetime, until: datetime, **filters: Unpack[_filters.Movements]
    ) -> Iterator[models.Movement]:
        """Iterates over the figures of each account for a period of value dates. `until` is exclusive."""
        return self._transport.iterate(self._routes.movements(since, until, filters))

    def tail(self, **filters: Unpack[_filters.Log]) -> Tail:
        """Follows the log. It reconnects without a deadline, and raises only an error that a retry cannot fix."""
        return Tail(self._transport, Events(self._config, self._routes, filters))

    def request(
        self,
        method: str,
        path: str,
        *,
        query: Mapping[str, Any] | None = None,
        body: object = None,
        key: str | None = None,
    ) -> Any:
        """Calls any route with the same retry rules, and returns its JSON, or the bytes of a file.

        `query` and `body` have the names and formats of the HTTP API. With `key`, only its receipt is accepted.
        """
        return self._transport.call(self._routes.request(method, path, query, body, key))

    def close(self) -> None:
        """Closes the connections. A write in flight can still commit."""
        self._transport.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_exception: object) -> None:
        self.close()
