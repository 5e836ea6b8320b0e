"""The Python client for Ledgerline. The modules `params` and `models` have the types of requests and results."""

from ._async_client import AsyncLedgerline
from ._async_transport import AsyncTail
from ._batches import TransferStatus
from ._client import Ledgerline
from ._errors import AlreadyPaid, Declined, KeyReused, LedgerlineError, Unsettled, Voided
from ._testing import TestLedger
from ._transport import Tail
from ._values import GeneratedKey, Key

__all__ = [
    "AlreadyPaid",
    "AsyncLedgerline",
    "AsyncTail",
    "Declined",
    "GeneratedKey",
    "Key",
    "KeyReused",
    "Ledgerline",
    "LedgerlineError",
    "Tail",
    "TestLedger",
    "TransferStatus",
    "Unsettled",
    "Voided",
]
