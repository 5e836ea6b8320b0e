// A cancelled call leaves nothing behind, and a cancelled tail never looks like the end of the log.
import assert from 'node:assert/strict';
import { getEventListeners, once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { memoryLedger } from '@ledgerline/client/testing';
import { until } from '../../support/until.ts';

const ABORTED = { code: 'ABORTED' };
const LONG_MS = 600_000;

test('a tail that has failed throws its error on every later call', async () => {
  await using memory = await memoryLedger({ partitions: 2 });
  await memory.ledger.submit({ type: 'a', data: '1' });
  for (const options of [{}, { to: 9 }, { since: new Date(Date.now() - LONG_MS) }, { partitions: 'all' }] as const) {
    for (const form of [Symbol.asyncIterator, 'batches', 'pages'] as const) {
      const controller = new AbortController();
      const iterator = memory.ledger.tail({ ...options, signal: controller.signal })[form]();
      await iterator.next();
      controller.abort();
      for (const _ of [1, 2, 3]) await assert.rejects(iterator.next(), ABORTED);
    }
  }
});

test('a cancelled `connect` closes its socket to a node that does not respond', async (t) => {
  const sockets: Socket[] = [];
  const server = createServer((socket) => sockets.push(socket.on('error', () => {}).resume())).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const controller = new AbortController();
  const url = `ledgerline://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const connecting = Ledgerline.connect(url, { signal: controller.signal, deadlineMs: LONG_MS });
  await once(server, 'connection');
  controller.abort();
  await assert.rejects(connecting, ABORTED);
  await until(() => sockets.every(({ destroyed }) => destroyed), 'the sockets are closed');
});

test('cancelled calls leave no listeners, sockets or timers', async () => {
  await using memory = await memoryLedger();
  const { ledger } = memory;
  const cancelCalls = async (): Promise<void> => {
    const controller = new AbortController();
    const { signal } = controller;
    const options = { signal, deadlineMs: LONG_MS };
    const calls: Promise<unknown>[] = [
      ledger
        .tail({ signal, types: ['absent'] })
        .batches()
        .next(),
    ];
    // After this round trip, the tail has its stream.
    await ledger.submit({ type: 'a', data: '1' }, options);
    calls.push(ledger.submit({ type: 'a', data: '1' }, options), ledger.lookup('key', options), ledger.status(options));
    controller.abort();
    await Promise.all(calls.map((call) => assert.rejects(call, ABORTED)));
    assert.deepEqual(getEventListeners(signal, 'abort'), []);
  };
  await cancelCalls();
  const before = process.getActiveResourcesInfo().length;
  for (let round = 0; round < 20; round++) await cancelCalls();
  // The node runs in this process, and the number of its timers varies.
  await until(() => process.getActiveResourcesInfo().length <= before + 5, 'the resources are released');
});
