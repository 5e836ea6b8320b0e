"""The parameters of reads. Where a position can be an `int` or a `datetime`, an `int` is an offset in the log."""

from collections.abc import Mapping, Sequence
from datetime import datetime
from typing import Literal, TypedDict


class Past(TypedDict, total=False):
    as_of: int | datetime | None
    """Ignores the transactions that were committed later."""
    effective_before: datetime | None
    """Counts only the postings with an earlier value date."""


class Accounts(Past, total=False):
    prefix: str | None


class Paged(TypedDict, total=False):
    page_size: int | None
    """The most items in one request. Default and maximum: 1,000."""


class Movements(Paged, total=False):
    prefix: str | None
    as_of: int | datetime | None


class Range(Paged, total=False):
    since: int | datetime | None
    """Inclusive."""
    until: int | datetime | None
    """Exclusive."""
    newest_first: bool | None
    after: str | None
    """Continues after the item with this `cursor`."""


class Statement(Range, total=False):
    by: Literal["effectiveAt"] | None
    """Orders by value date, which `since` and `until` then refer to."""
    with_data: bool | None
    """Adds the `data` of the transaction to each line."""


class Search(Range, total=False):
    tags: Mapping[str, str] | None
    hold: str | None
    declined: bool | None
    """Includes declines."""


class Log(TypedDict, total=False):
    after: str | None
    """Continues after this `place`."""
    from_: int | None
    """The first offset. Default: 1."""
    since: datetime | None
    types: Sequence[str] | None
    headers: Sequence[int] | None
    lock_prefixes: Sequence[str] | None
    accounts: Sequence[str] | None
    account_prefixes: Sequence[str] | None
    callers: Sequence[str] | None
    tags: Mapping[str, str] | None
    declined: bool | None
    """Adds the attempted leg to each decline, and lets declines match the filters."""
    assets: bool | None
    """Adds `assets` to each account transaction."""
