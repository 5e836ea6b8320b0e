// A callback can await the `close()` that waits for it. Every other caller of `close()` still waits for the callback.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import type { Ledgerline } from '@ledgerline/client';
import { memoryStore } from '@ledgerline/client/memory';
import { memoryLedger } from '@ledgerline/client/testing';

type Callback = () => Promise<void>;

const LONG_MS = 60_000;
const ignore = (): void => undefined;
const follow = () => ({ name: 'closing', store: memoryStore(), takeoverMs: LONG_MS });

const OWNERS: Record<string, (ledger: Ledgerline, callback: Callback) => { close(): Promise<void> }> = {
  'a handler': (ledger, handle) => ledger.consume({ ...follow(), handle }),
  'a concurrent handler with a timeout': (ledger, handle) => ledger.consume({ ...follow(), handle, concurrency: 4, timeoutMs: LONG_MS }),
  '`apply`': (ledger, apply) => ledger.view({ ...follow(), clear: ignore, apply }),
  '`clear`': (ledger, clear) => ledger.view({ ...follow(), clear, apply: ignore }),
  'a handler that closes the client': (ledger, handle) => {
    ledger.consume({ ...follow(), handle });
    return { close: () => ledger.close({ finish: true }) };
  },
  'an `apply` that closes the client': (ledger, apply) => {
    ledger.view({ ...follow(), clear: ignore, apply });
    return { close: () => ledger.close({ finish: true }) };
  },
  'a transaction function': (ledger, decide) => {
    ledger.transact({ type: 'decided', key: 'k', deadlineMs: LONG_MS }, decide).catch(ignore);
    return { close: () => ledger.close({ finish: true }) };
  },
  'a transaction function on a view': (ledger, decide) => {
    const view = ledger.view({ ...follow(), clear: ignore, apply: ignore });
    ledger.transact({ type: 'decided', key: 'k', view, deadlineMs: LONG_MS }, decide).catch(ignore);
    return { close: () => ledger.close({ finish: true }) };
  },
};

for (const [name, open] of Object.entries(OWNERS)) {
  test(`${name} can await close(), and a call that it does not await still waits for it`, { timeout: LONG_MS / 2 }, async () => {
    await using memory = await memoryLedger();
    await memory.ledger.submit({ type: 'paid', data: '1' });
    const events: string[] = [];
    await new Promise((resolve) => {
      const owner = open(memory.ledger, async () => {
        await Promise.resolve();
        resolve(owner.close().then(() => events.push('closed')));
        await owner.close();
        await Promise.all([owner.close().finally(ignore)]);
        events.push('returned');
      });
    });
    assert.deepEqual(events, ['returned', 'closed']);
  });
}

test('the transaction whose handler closes the consumer is the last, and is checkpointed', async () => {
  await using memory = await memoryLedger();
  for (const data of ['1', '2']) await memory.ledger.submit({ type: 'paid', data });
  const options = follow();
  const handled: number[] = [];
  for (const expected of [[1], [1, 2]]) {
    const consumer = memory.ledger.consume({
      ...options,
      handle: ({ offset }): Promise<void> => {
        handled.push(offset);
        return consumer.close();
      },
    });
    await consumer.ended;
    assert.deepEqual(handled, expected);
  }
});

test('a close() that never completes does not keep the process alive', async () => {
  const program = `import { Callbacks } from '#client-sdk/dist/src/cluster/callbacks.js';
    new Callbacks().waitUnlessInside(new Promise(() => {})).then(() => console.log('closed'));`;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], { timeout: LONG_MS });
  assert.equal(stdout, '');
});

test("a handler can await close() whatever the application's stack trace settings are", async (context) => {
  await using memory = await memoryLedger();
  await memory.ledger.submit({ type: 'paid', data: '1' });
  const settings = () => ({ prepareStackTrace: Error.prepareStackTrace, stackTraceLimit: Error.stackTraceLimit });
  const [original, custom] = [settings(), { prepareStackTrace: () => '', stackTraceLimit: 0 }];
  context.after(() => Object.assign(Error, original));
  Object.assign(Error, custom);
  const consumer = memory.ledger.consume({ ...follow(), handle: (): Promise<void> => consumer.close() });
  await consumer.ended;
  assert.deepEqual(settings(), custom);
});
