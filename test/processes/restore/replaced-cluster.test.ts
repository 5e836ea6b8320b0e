// A client that outlives its cluster: another one, such as a restored cluster, answers at the same addresses.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { roundRobin, startLoadBalancer } from '../../support/load-balancer.ts';
import { READY_MS, startCluster, until } from '../../support/processes.ts';
import { failureOf } from '../../support/sdk-world.ts';

test('every call fails with WRONG_CLUSTER until the original cluster is back', async (t) => {
  const [original, other] = await Promise.all([startCluster(t, { nodes: 3 }), startCluster(t, { nodes: 1 })]);
  const pickOriginal = roundRobin(original.nodes().map(({ client }) => client));
  let pick = pickOriginal;
  const balancer = await startLoadBalancer(t, () => pick());
  await using ledger = await Ledgerline.connect(balancer.url, { onlyGivenAddresses: true, defaultDeadlineMs: READY_MS });
  await ledger.submit({ type: 'pay.v1', key: 'before', data: 'x' });
  const running = ledger.tail({ from: 1 })[Symbol.asyncIterator]();
  await running.next();

  pick = roundRobin(other.nodes().map(({ client }) => client));
  balancer.reset();
  await until('the client notices', () =>
    ledger.status().then(
      () => false,
      () => true,
    ),
  );
  const first = (items: AsyncIterable<unknown>) => items[Symbol.asyncIterator]().next();
  const calls: Record<string, () => Promise<unknown>> = {
    submit: () => ledger.submit({ type: 'pay.v1', key: 'after', data: 'x' }),
    transact: () => ledger.transact({ type: 'pay.v1', key: 'decided' }, (decision) => decision.text('a')),
    lookup: () => ledger.lookup({ named: 'before' }),
    resolve: () => ledger.resolve({ named: 'unsent' }),
    committedOffset: () => ledger.committedOffset(),
    offsetOfNode: () => ledger.committedOffset({ node: 'n1' }),
    state: () => ledger.state().get('a'),
    snapshots: () => ledger.snapshots().list(),
    members: () => ledger.members(),
    changeMembers: () => ledger.changeMembers({ kind: 'promote', id: 'n1' }),
    status: () => ledger.status(),
    runningTail: () => running.next(),
    newTail: () => first(ledger.tail({ from: 1 })),
    tailOfNode: () => first(ledger.tail({ from: 1, node: 'n1' })),
  };
  for (const [name, call] of Object.entries(calls)) {
    const { code, outcome, retryable, message, hint } = await failureOf(call());
    assert.deepEqual({ name, code, outcome, retryable }, { name, code: 'WRONG_CLUSTER', outcome: 'none', retryable: false });
    assert.match(message, /restored from a backup/, name);
    assert.match(hint, /connect again/, name);
  }

  pick = pickOriginal;
  balancer.reset();
  await until('the client recovers', () =>
    ledger.committedOffset().then(
      (offset) => offset === 1,
      () => false,
    ),
  );
});
