"""Converts amounts, times, keys and bytes to and from JSON. The generated models are built on these functions."""

import json
from base64 import b64decode, b64encode
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import Any, Literal


@dataclass(frozen=True)
class GeneratedKey:
    """An idempotency key that the Node.js SDK generated."""

    hex: str


Key = str | bytes | GeneratedKey
Encoder = Callable[[Any], Any]

_EPOCH = datetime(1970, 1, 1, tzinfo=timezone.utc)
_JSON = json.JSONEncoder(separators=(",", ":"), allow_nan=False, check_circular=False)


def serialize(body: object) -> bytes:
    return _JSON.encode(body).encode()


def object_encoder(
    *limits: tuple[str, Literal["refuse", "send"]], **fields: tuple[str, Encoder | None]
) -> Callable[[Mapping[str, object]], dict[str, Any]]:
    """`fields` has the JSON name and the encoder of each parameter. The encoder `str` only checks the type.

    `limits` has each parameter that limits money, which must not be omitted if it is `None`. Either the encoder
    refuses that, or it sends null, which the gateway refuses with an unknown outcome.
    """
    on_none = dict(limits)

    def encode(params: Mapping[str, object]) -> dict[str, Any]:
        members: dict[str, Any] = {}
        for param, value in params.items():
            try:
                name, convert = fields[param]
            except KeyError:
                raise TypeError(f"unknown parameter {param!r}: expected one of {', '.join(fields)}") from None
            if value is None:
                if param in on_none:
                    if on_none[param] == "refuse":
                        raise TypeError(f"{param} cannot be None: pass a value, or omit the parameter for its default")
                    if param != "at_least" or params.get("up_to"):
                        members[name] = None
                continue
            if convert is None or (convert is str and isinstance(value, str)):
                members[name] = value
            elif convert is str:
                raise TypeError(f"{param} is a str, not {value!r}")
            elif convert is encode_amount and type(value) is int:
                members[name] = f"{value}"  # Saves a call for each transfer of a batch.
            elif convert is encode_bytes and not isinstance(value, str):
                members[name + "Base64"] = convert(value)
            else:
                members[name] = convert(value)
        return members

    return encode


def list_encoder(encode: Encoder) -> Encoder:
    return lambda items: [encode(item) for item in items]


def removable_encoder(encode: Encoder) -> Encoder:
    return lambda setting: "none" if setting == "none" else encode(setting)


def encode_texts(texts: Iterable[object]) -> list[object]:
    """A str also yields strings, but only its characters."""
    items = None if isinstance(texts, str) else list(texts)
    if items is None or not all(isinstance(item, str) for item in items):
        raise TypeError(f"expected a list of str, not {texts!r}")
    return items


def encode_tags(tags: Mapping[str, object]) -> dict[str, object]:
    tags = dict(tags)
    for name, value in tags.items():
        if not isinstance(value, str):
            raise TypeError(f"the value of the tag {name!r} is a str, not {value!r}")
    return tags


def encode_amount(amount: object) -> str:
    if isinstance(amount, int) and not isinstance(amount, bool):
        return str(int(amount))
    raise TypeError(f"an amount is an int in the smallest unit, such as 1250 for 12.50 in EUR/2, not {amount!r:.80}")


def encode_amounts(amounts: Iterable[object]) -> list[str]:
    """A mapping, a set and bytes also yield integers, but not the amounts in the order of the legs."""
    if isinstance(amounts, Mapping | set | frozenset | bytes | bytearray) or not isinstance(amounts, Iterable):
        raise TypeError(f"amounts is a list with one int for each leg of the original, not {amounts!r:.80}")
    return [encode_amount(amount) for amount in amounts]


def decode_amounts(amounts: dict[str, Any]) -> dict[str, int]:
    """Converts in place, which is faster than a comprehension."""
    for name, text in amounts.items():
        amounts[name] = int(text)
    return amounts


def encode_limit(limit: object) -> str:
    return "none" if limit == "none" else encode_amount(limit)


def encode_time(time: object) -> str:
    if not isinstance(time, datetime):
        raise TypeError(f"a time is a datetime with a time zone, not {time!r}")
    if time.utcoffset() is None:
        raise ValueError(f"the time {time} has no time zone: set tzinfo, for example to timezone.utc")
    return time.astimezone(timezone.utc).isoformat(timespec="milliseconds").replace("+00:00", "Z")


def decode_time(milliseconds: int) -> datetime:
    """Clamps a time to the range of `datetime`, so that a distant expiry does not make a receipt unreadable."""
    try:
        return _EPOCH + timedelta(milliseconds=milliseconds)
    except OverflowError:
        return (datetime.max if milliseconds > 0 else datetime.min).replace(tzinfo=timezone.utc)  # noqa: DTZ901


def encode_bytes(data: Any) -> str:
    return data if isinstance(data, str) else b64encode(data).decode()


def decode_bytes(members: Mapping[str, str | None], name: str) -> bytes | None:
    if (text := members.get(name)) is not None:
        return text.encode()
    encoded = members.get(name + "Base64")
    return None if encoded is None else b64decode(encoded)


def encode_key(key: Key) -> str | dict[str, str]:
    if isinstance(key, str):
        return key
    if isinstance(key, bytes):
        return {"base64": encode_bytes(key)}
    if isinstance(key, GeneratedKey):
        return {"generated": key.hex}
    raise TypeError(f"a key is a str, bytes or a GeneratedKey, not {key!r}")


def decode_key(key: str | Mapping[str, str]) -> Key:
    if isinstance(key, str):
        return key
    return b64decode(key["base64"]) if "base64" in key else GeneratedKey(key["generated"])
