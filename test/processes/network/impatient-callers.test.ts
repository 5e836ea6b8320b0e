// The SDK leaves a frozen leader even if the caller's signal or deadline ends every call before an attempt times out.
import { test } from 'node:test';
import { type CallOptions, Ledgerline } from '@ledgerline/client';
import { leaderOf, SETTLE_MS, startCluster, until } from '../../support/processes.ts';

/** Below the second after which the SDK gives up an attempt. */
const LIMIT_MS = 600;
const LIMITS = { signal: () => ({ signal: AbortSignal.timeout(LIMIT_MS) }), deadline: () => ({ deadlineMs: LIMIT_MS }) };
const CALLS: Record<string, (ledger: Ledgerline, options: CallOptions) => Promise<unknown>> = {
  submit: (ledger, options) => ledger.submit({ type: 'a', data: '' }, options),
  lookup: (ledger, options) => ledger.lookup('a', options),
  account: (ledger, options) => ledger.accounts().get('a', options),
  offset: (ledger, options) => ledger.get(1, options),
};

test('calls succeed again beside a frozen leader, although their callers always stop waiting first', async (t) => {
  const cluster = await startCluster(t);
  const callers = [];
  for (const [limit, options] of Object.entries(LIMITS))
    for (const [name, call] of Object.entries(CALLS)) {
      // Each has its own client, so that none learns of the new leader from another.
      const ledger = await Ledgerline.connect(cluster.url, { deadlineMs: SETTLE_MS, defaultDeadlineMs: SETTLE_MS });
      t.after(() => ledger.close());
      await call(ledger, {});
      callers.push({ name: `${name} with a ${limit}`, call: () => call(ledger, options()) });
    }
  const leader = await leaderOf(cluster);
  cluster.pause(leader);
  const pausedAt = performance.now();
  await Promise.all(
    callers.map(async ({ name, call }) => {
      // A read by offset can choose any node, so one success proves nothing.
      const succeeds = () =>
        Promise.allSettled(Array.from({ length: 12 }, call)).then((all) => all.every(({ status }) => status === 'fulfilled'));
      await until(`${name} succeeds`, succeeds);
      t.diagnostic(`${name}: ${Math.round(performance.now() - pausedAt)} ms`);
    }),
  ).finally(() => cluster.resume(leader));
});
