// `close({ finish: true })` waits for consumers and views within its deadline, and releases their leases.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { memoryLedger } from '@ledgerline/client/testing';
import { useSteadyTime } from '../../../support/steady-time.ts';
import { until } from '../../../support/until.ts';

const LONG_MS = 600_000;
const TIMEOUT = { timeout: 60_000 };

/** A service with a view, and a consumer whose handler is running. After `release`, the handler reads the view. */
async function startService(t: TestContext, defaultDeadlineMs: number) {
  const memory = await memoryLedger();
  const { place } = await memory.ledger.submit({ type: 'order', data: '1' });
  const ledger = await Ledgerline.connect(memory.url, { defaultDeadlineMs, deadlineMs: LONG_MS });
  const store = memoryStore();
  const view = ledger.view({ name: 'orders', store, takeoverMs: LONG_MS, clear() {}, apply() {} });
  await view.read(() => {}, { deadlineMs: LONG_MS });
  let release: ((value?: unknown) => void) | undefined;
  const handle = async (): Promise<void> => {
    await new Promise((resolve) => {
      release = resolve;
    });
    await view.read(() => {});
  };
  ledger.consume({ name: 'mail', store, takeoverMs: LONG_MS, handle });
  t.after(async () => {
    release?.();
    await ledger.close();
    await memory.close();
  });
  await until(() => release !== undefined, 'the handler runs');
  const stored = () =>
    store.read('ledgerline', async (_, records) => ({
      leases: (await records.list('turn/')).size,
      isHandled: (await records.get('consumer/mail/place/1')) === place,
    }));
  assert.deepEqual(await stored(), { leases: 2, isHandled: false });
  return { ledger, store, stored, release: () => release?.() };
}

test('a graceful close waits for a running handler, stores its checkpoint and releases the leases', TIMEOUT, async (t) => {
  const { ledger, stored, release } = await startService(t, LONG_MS);
  const closed = Promise.race([ledger.close({ finish: true }), ledger.close({ finish: true })]);
  assert.equal(await Promise.race([closed, sleep(50, 'waiting')]), 'waiting');
  release();
  await closed;
  assert.deepEqual(await stored(), { leases: 0, isHandled: true });
});

test('at the deadline, it releases every lease but that of a handler which still runs', TIMEOUT, async (t) => {
  useSteadyTime(t);
  const { ledger, stored } = await startService(t, 200);
  await ledger.close({ finish: true });
  assert.deepEqual(await stored(), { leases: 1, isHandled: false });
});

test('a store that hangs does not block it', TIMEOUT, async (t) => {
  const { ledger, store } = await startService(t, 200);
  t.mock.method(store, 'write', () => new Promise(() => {}));
  await ledger.close({ finish: true });
  assert.throws(() => ledger.tail(), { code: 'CLOSED' });
});

test('a plain close ends the wait', TIMEOUT, async (t) => {
  const { ledger, stored } = await startService(t, LONG_MS);
  await Promise.all([ledger.close({ finish: true }), ledger.close()]);
  assert.equal((await stored()).isHandled, false);
});
