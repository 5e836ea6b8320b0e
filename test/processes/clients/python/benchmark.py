"""The benchmark program of both Python clients. Its arguments are the name of the client, and a URL."""

import asyncio
import sys
import time

import httpx

from ledgerline_client import AsyncLedgerline, Ledgerline, LedgerlineError

IS_ASYNC, URL = sys.argv[1] == "python-async", sys.argv[2]
ledger = (AsyncLedgerline if IS_ASYNC else Ledgerline)(URL)
http = (httpx.AsyncClient if IS_ASYNC else httpx.Client)(timeout=30, trust_env=False)


async def result_of(call):
    return await call if IS_ASYNC else call


async def client(prefix, size):
    if size == 1:
        await result_of(ledger.transfer(key=f"{prefix}-0", from_="cards", to="shop", amount=1))
        return
    transfers = [{"key": f"{prefix}-{item}", "from_": "cards", "to": "shop", "amount": 1} for item in range(size)]
    for result in await result_of(ledger.transfer_many(transfers)):
        if isinstance(result, LedgerlineError):
            raise result


async def bare(prefix, size):
    if size == 1:
        body = {"from": "cards", "to": "shop", "amount": "1"}
        call = http.post(f"{URL}/v1/transfers", json=body, headers={"Idempotency-Key": f"{prefix}-0"})
    else:
        transfers = [{"key": f"{prefix}-{item}", "from": "cards", "to": "shop", "amount": "1"} for item in range(size)]
        call = http.post(f"{URL}/v1/transfer-batches", json={"transfers": transfers})
    (await result_of(call)).raise_for_status().json()


async def count_lines(account):
    if not IS_ASYNC:
        return sum(1 for _ in ledger.statement(account))
    count = 0
    async for _ in ledger.statement(account):
        count += 1
    return count


async def measure(name, prefix, calls, size):
    send, start = client if name == "client" else bare, time.perf_counter()
    for call in range(int(calls)):
        await send(f"{prefix}-{call}", int(size))
    return time.perf_counter() - start


async def main():
    for name, *args in map(str.split, sys.stdin):
        print(await (count_lines(*args) if name == "statement" else measure(name, *args)), flush=True)


asyncio.run(main())
