"""The conformance driver of both Python clients. Its first argument is the name of the client."""

import asyncio
import dataclasses
import inspect
import json
import pickle
import queue
import re
import signal
import sys
import threading
from collections.abc import AsyncIterator, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from datetime import datetime
from pathlib import Path

import httpx

import ledgerline_client
from ledgerline_client import AsyncLedgerline, GeneratedKey, Ledgerline, LedgerlineError

IS_ASYNC = sys.argv[1] == "python-async"
AMOUNTS = re.compile("amount|balances?|available|(held_)?(debits|credits)|min|max|captured|opening|closing|reversible")
clients = {}
interruptible_calls = queue.SimpleQueue()


class TimeLimit(Exception):
    pass


def snake_case(name):
    return "from_" if name == "from" else re.sub("[A-Z]", r"_\g<0>", name).lower()


def parse(value, name=""):
    if value is None or name in ("metadata", "tags", "query", "body"):
        return value
    if isinstance(value, dict):
        return {snake_case(member): parse(item, member) for member, item in value.items()}
    if isinstance(value, list):
        return [parse(item, name) for item in value]
    if name in ("amount", "amounts", "atLeast", "atMost", "keep", "by", "min", "max") and value != "none":
        return int(value)
    if name in ("effectiveAt", "since", "until"):
        return datetime.fromisoformat(value.replace("Z", "+00:00"))
    return value


def dump(value, name=""):
    if name == "metadata":
        return value
    if isinstance(value, GeneratedKey):
        return {"generated": value.hex}
    if dataclasses.is_dataclass(value):
        return {
            re.sub("_(.?)", lambda match: match[1].upper(), field.name): dump(getattr(value, field.name), field.name)
            for field in dataclasses.fields(value)
        }
    if isinstance(value, dict):
        return {member: dump(item, name) for member, item in value.items()}
    if isinstance(value, list):
        return [dump(item, name) for item in value]
    if isinstance(value, datetime):
        return round(value.timestamp() * 1000)
    if isinstance(value, bytes):
        return value.decode(errors="replace")
    if AMOUNTS.fullmatch(name):
        assert isinstance(value, int | None), name
        return None if value is None else str(value)
    return value


def deserialize(text):
    name, args = json.loads(text)
    return getattr(ledgerline_client, name)(*args)


def outcome(result):
    if isinstance(result, LedgerlineError):
        serialized = json.dumps([type(result).__name__, pickle.loads(pickle.dumps(result)).args])
        error = deserialize(serialized)
        names = ("key", "partition", "code", "hint", "reason", "offset", "retryable")
        fields = {name: getattr(error, name, None) for name in names} | {"serialized": serialized}
        fields["paidKey"] = getattr(error, "paid_key", None)
        fields["restoredOffset"] = getattr(error, "restored_offset", None)
        return {"error": {"kind": type(error).__name__.removeprefix("Ledgerline"), "message": str(error), **fields}}
    if isinstance(result, BaseException):
        kinds = {
            TypeError: "Error",
            ValueError: "Error",
            asyncio.CancelledError: "Cancelled",
            TimeLimit: "Cancelled",
        }
        return {"error": {"kind": kinds.get(type(result), "Crash"), "message": repr(result)}}
    return {"value": dump(result)}


def connect(args):
    client, http = (AsyncLedgerline, httpx.AsyncClient) if IS_ASYNC else (Ledgerline, httpx.Client)
    ledger = client(
        args["urls"],
        deadline=args["deadline_ms"] / 1000,
        token=Path(args["token_callback"]).read_text if "token_callback" in args else args.get("token"),
        token_file=args.get("token_file"),
        ca_file=args.get("ca"),
        cert_file=args.get("certificate"),
        key_file=args.get("private_key"),
        http_client=http(follow_redirects=True, trust_env=False) if args.get("own_http_client") else None,
        **({"attempt_timeout": args["attempt_timeout_ms"] / 1000} if "attempt_timeout_ms" in args else {}),
    )
    if "silence_ms" in args:
        ledger._config.silence_seconds = args["silence_ms"] / 1000
    return ledger


async def invoke(function, /, **args):
    if IS_ASYNC:
        result = function(**args)
        return await result if inspect.isawaitable(result) else result
    return await asyncio.to_thread(function, **args)


async def follow(ledger, count, account=None, after=None, ignored_errors=0):
    tail = ledger.tail(accounts=account and [account], after=after)
    try:
        items = []
        while len(items) < count:
            try:
                items.append(await invoke(lambda: anext(tail) if IS_ASYNC else next(tail, None)))
            except LedgerlineError:
                if (ignored_errors := ignored_errors - 1) < 0:
                    raise
        return {"items": items, "place": tail.place}
    finally:
        await invoke(tail.close)


async def perform(request):
    method, args = snake_case(request["method"]), parse(request.get("args", {}))
    if method == "connect":
        clients[request["client"]] = connect(args)
        return None
    if method == "resolve_error":
        method, args = "resolve", {"key": deserialize(args["error"])}
    if "cancelAfterMs" in request and IS_ASYNC:
        asyncio.get_running_loop().call_later(request["cancelAfterMs"] / 1000, asyncio.current_task().cancel)
    ledger = clients[request["client"]]
    if "partition" in request:
        ledger = ledger.partition(request["partition"])
    if "key" in request:
        args["key"] = request["key"]
    if "cancelAfterMs" in request and not IS_ASYNC:
        call = (
            (lambda account, **_: list(ledger.tail(accounts=[account])))
            if method == "tail"
            else getattr(ledger, method)
        )
        future = Future()
        interruptible_calls.put((call, args, request["cancelAfterMs"] / 1000, future))
        return await asyncio.wrap_future(future)
    if method == "tail":
        return await follow(ledger, **args)
    result = await invoke(getattr(ledger, method), **args)
    if isinstance(result, AsyncIterator):
        return [item async for item in result]
    if isinstance(result, Iterator):
        return await asyncio.to_thread(list, result)
    return [outcome(item) for item in result] if method == "transfer_many" else result


async def respond(request):
    try:
        response = outcome(await perform(request))
    except (Exception, asyncio.CancelledError) as error:
        response = outcome(error)
    print(json.dumps({"id": request["id"], **response}), flush=True)


async def main():
    asyncio.get_running_loop().set_default_executor(ThreadPoolExecutor(65))
    tasks = []
    while line := await asyncio.to_thread(sys.stdin.buffer.readline):
        tasks.append(asyncio.create_task(respond(json.loads(line))))
    interruptible_calls.put(None)


def interrupt(*_):
    raise TimeLimit


def serve_interruptible_calls():
    signal.signal(signal.SIGALRM, interrupt)
    for call, args, seconds, future in iter(interruptible_calls.get, None):
        try:
            signal.setitimer(signal.ITIMER_REAL, seconds)
            future.set_result(call(**args))
        except Exception as error:
            future.set_exception(error)
        signal.setitimer(signal.ITIMER_REAL, 0)


threading.Thread(target=asyncio.run, args=[main()]).start()
serve_interruptible_calls()
