// The timers of the client follow fake timers, and continue after a test has removed them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { sleep } from '#client-sdk/dist/src/cluster/backoff.js';
import { Timer } from '#client-sdk/dist/src/cluster/timer.js';
import { failureOf } from '../../../support/sdk-world.ts';

for (const when of ['before', 'after']) {
  test(`a call that starts ${when} fake timers are removed reaches its deadline`, async ({ mock }) => {
    mock.timers.enable({ apis: ['setTimeout', 'setInterval'] });
    await using testing = await memoryLedger();
    await testing.ledger.submit({ type: 't', data: '' });
    const paying = testing.dropResponses(() => {
      if (when === 'after') mock.timers.reset();
      const call = testing.ledger.submit({ type: 't', data: '' }, { deadlineMs: 20 });
      mock.timers.reset();
      return call;
    });
    assert.equal((await failureOf(paying)).outcome, 'unknown');
  });
}

test('only the timers that are pending when fake timers are removed restart', async ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout'] });
  const fired: string[] = [];
  const start = (name: string, ms: number) => new Timer(() => fired.push(name), ms);
  start('due', 1);
  start('stopped', 1).stop();
  start('pending', 2);
  const sleeping = sleep(5, new AbortController().signal);
  mock.timers.tick(1);
  assert.deepEqual(fired, ['due']);
  mock.timers.reset();
  await sleeping;
  assert.deepEqual(fired, ['due', 'pending']);
});

test('a timer keeps the process alive even if the client was imported under fake timers', async ({ mock }) => {
  mock.timers.enable({ apis: ['setTimeout', 'setInterval'] });
  const copy: { Timer: typeof Timer } = await import(`${import.meta.resolve('#client-sdk/dist/src/cluster/timer.js')}?copy`);
  mock.timers.reset();
  const activeTimers = () => process.getActiveResourcesInfo().filter((name) => name === 'Timeout').length;
  const before = activeTimers();
  const timer = new copy.Timer(() => undefined, 1_000);
  const counts = [activeTimers() - before];
  for (const method of ['unref', 'ref', 'stop'] as const) {
    timer[method]();
    counts.push(activeTimers() - before);
  }
  assert.deepEqual(counts, [1, 0, 1, 0]);
});
