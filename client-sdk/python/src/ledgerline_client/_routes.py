"""Builds the call of each method, for both clients. Ids and keys go in the query, because proxies can alter paths."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import date, datetime
from typing import Any, TypeVar
from urllib.parse import quote, urlencode

from . import _filters, models, params
from ._errors import LedgerlineError, Unsettled
from ._outcome import Call
from ._values import Key, encode_key, encode_time, serialize

T = TypeVar("T")
Fields = Mapping[str, Any]
Pages = Callable[[str | None], Call[tuple[list[T], str | None]]]
"""Returns the call for a cursor. Its result is the items and the next cursor."""

_ALL_PARTITIONS = 0
_CLUSTER_PATHS = ("/v1/activity", "/v1/caller", "/v1/status")
_KEY_CHARACTERS_MAX = 64
_PAGE_ITEMS_MAX = 1000
_WRITES = {
    "transfers": params._encode_transfer_request,
    "holds": params._encode_hold_request,
    "adjustments": params._encode_adjustment_request,
    "captures": params._encode_capture_request,
    "releases": params._encode_release_request,
    "reversals": params._encode_reversal_request,
    "transactions": params._encode_transaction_request,
}
_QUERY_NAMES = {
    "account_prefixes": "accountPrefix",
    "accounts": "account",
    "as_of": "asOf",
    "callers": "caller",
    "effective_before": "effectiveBefore",
    "from_": "from",
    "headers": "header",
    "lock_prefixes": "lockPrefix",
    "newest_first": "newestFirst",
    "page_size": "limit",
    "types": "type",
    "with_data": "withData",
}


class Routes:
    def __init__(self, partition: int = 1, *, is_chosen: bool = True) -> None:
        if not isinstance(partition, int) or isinstance(partition, bool) or partition < 1:
            raise ValueError(f"a partition is an int from 1, not {partition!r}")
        self.partition = int(partition)
        self._is_chosen = is_chosen

    def check_keys(self, keys: Sequence[str]) -> None:
        """Checks keys without spaces or quotes together, which is several times faster."""
        if set(map(type, keys)) == {str} and all(keys) and max(map(len, keys)) <= _KEY_CHARACTERS_MAX:
            text = "".join(keys)
            if text.isascii() and text.isprintable() and " " not in text and '"' not in text:
                return
        for key in keys:
            self.check_key(key)

    def check_key(self, key: str) -> None:
        """HTTP libraries and the gateway alter any other key in a header, which could merge two payments."""
        if not isinstance(key, str):
            raise TypeError(f"key is a str that identifies the payment, such as 'order-17', not {key!r}")
        is_printable = key.isascii() and key.isprintable()
        if (
            is_printable
            and 0 < len(key) <= _KEY_CHARACTERS_MAX
            and key == key.strip()
            and not (key[0] == '"' and key[1:].endswith('"'))
        ):
            return
        raise Unsettled(
            f"the key {key!r:.80} is not 1 to 64 printable ASCII characters without outer spaces or enclosing quotes",
            code="INVALID",
            hint="it may already be paid through another client: resolve it before you use a new key"
            if key
            else "nothing was sent: pass a key that identifies the payment, such as 'order-17'",
            key=key,
            partition=self.partition,
        )

    def receipt(self, json: Any, key: str | None) -> models.Receipt:
        receipt = models._decode_receipt(json)
        if receipt.partition != self.partition or type(receipt.offset) is not int:
            raise ValueError("not a receipt of this partition")
        if key is not None and receipt.key != key:
            raise ValueError("the receipt of another key")
        return receipt

    def write(self, resource: str, key: str, fields: Fields) -> Call[models.Receipt]:
        return self._keyed("POST", f"/v1/{resource}?partition={self.partition}", key, _WRITES[resource](fields))

    def update(self, id: str, key: str, fields: Fields) -> Call[models.Receipt]:
        return self._keyed("PATCH", self.target("accounts/-", _id(id)), key, params._encode_update_request(fields))

    def open(self, fields: Fields) -> Call[models.Receipt]:
        encode = params._encode_open_accounts_request if "accounts" in fields else params._encode_open_account_request
        body = serialize(encode(fields))
        return Call("POST", self.target("accounts", {}), self.partition, lambda json: self.receipt(json, None), body)

    def resolve(self, key: Key | LedgerlineError) -> Call[models.KeyResolution]:
        if isinstance(key, LedgerlineError):
            if key.key is None:
                raise ValueError("the error has no key: repeat the call, or resolve its key in its partition") from key
            routes = Routes(is_chosen=False) if key.partition == _ALL_PARTITIONS else Routes(key.partition)
            return routes.resolve(key.key)
        partition = self.partition if self._is_chosen else _ALL_PARTITIONS

        def decode(json: Any) -> models.KeyResolution:
            resolution = models._decode_key_resolution(json)
            if resolution.kind not in ("committed", "void"):
                raise ValueError("not a resolution")
            if self._is_chosen and resolution.partition not in (None, partition):
                raise ValueError("a resolution in another partition")
            return resolution

        target = _target("/v1/keys/-/resolve", {**_key(key), "partition": partition or None})
        return Call("POST", target, partition, decode, b"{}", key)

    def get(self, id: str, filters: Fields) -> Call[models.Account | None]:
        return self._lookup("accounts/-", _id(id) | query_of(filters, _filters.Past), models._decode_account)

    def get_hold(self, id: str) -> Call[models.HoldDetails | None]:
        return self._lookup("holds/-", _id(id), models._decode_hold_details)

    def transaction(self, key: Key) -> Call[models.AccountTransaction | None]:
        return self._lookup("account-transactions/-", _key(key), models._decode_account_transaction)

    def get_state(self, key: str | bytes) -> Call[models.StateEntry | None]:
        return self._lookup("state/-", _key(key), models._decode_state_entry)

    def totals(self, filters: Fields) -> Call[models.Totals]:
        return self._read("totals", query_of(filters, _filters.Accounts), models._decode_totals)

    def accounts(self, filters: Fields) -> Pages[models.Account]:
        return self._pages("accounts", query_of(filters, _filters.Accounts), models._decode_account)

    def holds(self, id: str) -> Pages[models.Hold]:
        return self._pages("accounts/-/holds", _id(id), models._decode_hold)

    def statement(self, id: str, filters: Fields) -> Pages[models.StatementLine]:
        query = _id(id) | query_of(filters, _filters.Statement)
        return self._pages("accounts/-/statement", query, models._decode_statement_line)

    def transactions(self, filters: Fields) -> Pages[models.AccountTransaction]:
        query = query_of(filters, _filters.Search)
        return self._pages("account-transactions", query, models._decode_account_transaction)

    def movements(self, since: datetime, until: datetime, filters: Fields) -> Pages[models.Movement]:
        query = {"since": since, "until": until, **query_of(filters, _filters.Movements)}
        return self._pages("movements", query, models._decode_movement)

    def request(self, method: str, path: str, query: Fields | None, body: object, key: str | None) -> Call[Any]:
        if not path.startswith("/") or "?" in path or "#" in path:
            raise ValueError(f"expected a path such as '/v1/status', with any parameters in query, not {path!r}")
        if key is not None:
            self.check_key(key)
        method, query = method.upper(), dict(query or {})
        in_body = body.get("partition") if isinstance(body, dict) else None
        has_partition = path.startswith("/v1/") and path not in _CLUSTER_PATHS
        is_overridden = query.get("partition") is not None or (in_body and self.partition == 1)
        if self._is_chosen and has_partition and not is_overridden:
            query["partition"] = self.partition
        routes = Routes(int(query.get("partition") or in_body or 1))

        def decode(json: Any) -> Any:
            if key is not None or (method, path) == ("POST", "/v1/accounts"):
                routes.receipt(json, key)
            return {**json}

        content = None if body is None else serialize(body)
        call = Call(method, _target(path, query), routes.partition, decode, content, key, sends_key=key is not None)
        call.may_be_file, call.is_report = method == "GET", _is_report(query) or "format" in query
        return call

    def target(self, resource: str, query: Fields) -> str:
        return _target(f"/v1/{resource}", {**query, "partition": self.partition})

    def _keyed(self, method: str, target: str, key: str, body: Fields) -> Call[models.Receipt]:
        self.check_key(key)
        return Call(
            method, target, self.partition, lambda json: self.receipt(json, key), serialize(body), key, sends_key=True
        )

    def _read(self, resource: str, query: Fields, decode: Callable[[Any], T]) -> Call[T]:
        is_report = resource == "movements" or _is_report(query)
        # Without a partition, the gateway searches all for a key, and refuses a report that would leave one out.
        target = self.target(resource, query) if self._is_chosen else _target(f"/v1/{resource}", query)
        return Call("GET", target, self.partition, decode, is_report=is_report)

    def _lookup(self, resource: str, query: Fields, decode: Callable[[Any], T]) -> Call[T | None]:
        call = self._read(resource, query, decode)
        call.may_be_absent = True
        return call

    def _pages(self, resource: str, query: dict[str, Any], decode_item: Callable[[Any], T]) -> Pages[T]:
        def decode(json: Any) -> tuple[list[T], str | None]:
            items, cursor = json["items"], json["next"]
            if not isinstance(items, list) or not isinstance(cursor, str | None) or cursor == "":
                raise ValueError("not a page")
            return [decode_item(item) for item in items], cursor

        self.target(resource, query)  # Rejects an invalid filter before iteration starts.
        start = query.pop("after", None)
        # A cursor does not store a long filter, so every page repeats the query.
        return lambda cursor: self._read(
            resource, {"limit": _PAGE_ITEMS_MAX, **query, "cursor": cursor or start}, decode
        )


def query_of(filters: Fields, shape: type) -> dict[str, Any]:
    """Converts the keyword arguments that the TypedDict `shape` describes."""
    for name in filters:
        if name not in shape.__annotations__:
            raise TypeError(f"unknown parameter {name!r}: expected one of {', '.join(shape.__annotations__)}")
    query = {_QUERY_NAMES.get(name, name): value for name, value in filters.items() if value is not None}
    if tags := query.pop("tags", None):
        if any(":" in name for name in tags):
            raise ValueError("the name of a tag cannot contain a colon")
        query["tag"] = [f"{name}:{value}" for name, value in tags.items()]
    # A tail encodes its query again when it reconnects, so it needs its own copy of each list.
    return {
        name: list(value) if isinstance(value, Iterable) and not isinstance(value, str | bytes) else value
        for name, value in query.items()
    }


def _is_report(query: Fields) -> bool:
    return "asOf" in query or "effectiveBefore" in query


def _target(path: str, query: Fields) -> str:
    given = {name: _parameter(name, value) for name, value in query.items() if value is not None}
    return f"{path}?{urlencode(given, doseq=True, quote_via=quote)}" if given else path


def _parameter(name: str, value: object) -> object:
    if value in ([], ()):
        raise ValueError(f"the filter on {name} is empty: pass at least one value, or None to select everything")
    if isinstance(value, bool):
        return str(value).lower()
    return encode_time(value) if isinstance(value, date) else value


def _id(id: str) -> dict[str, Any]:
    if not isinstance(id, str):
        raise TypeError(f"an id is a str, not {id!r}")
    return {"id": id}


def _key(key: Key) -> Fields:
    encoded = encode_key(key)
    if isinstance(encoded, str):
        return {"key": encoded}
    return {"keyBase64": encoded["base64"]} if "base64" in encoded else encoded
