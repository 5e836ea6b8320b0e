// The queue of the console's requests.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { concurrencyLimit } from '../../../../cmd/console/api/concurrency-limit.ts';

test('tasks start in order when a running one succeeds or fails, and an aborted one never starts', async () => {
  const inTurn = concurrencyLimit(2);
  const started = new Map<string, { resolve(value: string): void; reject(error: Error): void }>();
  const run = (name: string, signal = new AbortController().signal) =>
    inTurn(signal, () => new Promise<string>((resolve, reject) => started.set(name, { resolve, reject })));
  const names = () => setImmediate().then(() => [...started.keys()].join(''));
  const [early, late] = [new AbortController(), new AbortController()];
  const [a, b, c] = [run('a', late.signal), run('b'), run('c', early.signal)];
  void Promise.all([run('d'), run('e'), run('f')]);
  early.abort();
  late.abort();
  await assert.rejects(c, { name: 'AbortError' });
  await assert.rejects(run('g', early.signal), { name: 'AbortError' });
  assert.equal(await names(), 'ab');
  started.get('a')?.resolve('done');
  assert.deepEqual([await a, await names()], ['done', 'abd']);
  started.get('b')?.reject(new Error('failed'));
  await assert.rejects(b, /failed/);
  assert.equal(await names(), 'abde');
});
