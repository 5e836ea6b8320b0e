// A node that may have missed a change of a grant must not respond from its own copy. The simulator rarely reaches
// these races, because a leader that is cut off steps down at about the time when another is elected.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { encodeTransaction } from '@ledgerline/client/internal';
import { DEFAULT_CLUSTER_LIMITS } from '../../../../consensus/vocabulary/limits.ts';
import type { SubmitResult } from '../../../../consensus/vocabulary/types.ts';
import { worldOf } from '../../../support/account-cluster.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';

const GRANT = { key: 'grant', name: 'cards', keyPrefix: 'card:', debit: ['a'], credit: ['b'], read: ['a'] };

/** `pay` submits a transfer of the scoped caller to the first leader, and returns its kind of result or its refusal. */
async function grantedWorldOf(t: TestContext) {
  const world = await worldOf(t);
  await world.run(world.accounts.grant(GRANT));
  const pay = async (to: string): Promise<string> => {
    const key = { kind: 'named', bytes: Buffer.from(`card:${to}`) } as const;
    const accountOperations = [{ kind: 'leg', from: 'a', to, amount: 1n, upTo: false }] as const;
    const bytes = encodeTransaction({ type: 't', header: 0, locks: [], key, seen: undefined, data: new Uint8Array(0), accountOperations });
    const submission = parseEnvelope(bytes, DEFAULT_CLUSTER_LIMITS);
    submission.scope = GRANT.name;
    const stream = world.cluster.partition(world.leader).openSubmitStream();
    const result = await world.run(new Promise<SubmitResult>((resolve) => stream.submit([submission], (_, reply) => resolve(reply))));
    return result.kind === 'refused' ? result.code : result.kind;
  };
  return { ...world, pay };
}

test('a leader without a quorum does not refuse a scoped caller', async (t) => {
  const { cluster, leader, pay } = await grantedWorldOf(t);
  assert.equal(await pay('c'), 'FORBIDDEN');
  cluster.isolated.add(leader.id);
  assert.equal(await pay('c'), 'NOT_LEADER');
});

test('a leader without a quorum returns no duplicate to a scoped caller', async (t) => {
  const { cluster, leader, pay } = await grantedWorldOf(t);
  assert.deepEqual([await pay('b'), await pay('b')], ['committed', 'committed']);
  cluster.isolated.add(leader.id);
  assert.equal(await pay('b'), 'NOT_LEADER');
});

test('a follower that has missed a grant checks a scan only after it has caught up', async (t) => {
  const { cluster, follower, accounts, run } = await worldOf(t);
  cluster.isolated.add(follower.id);
  await run(accounts.grant(GRANT));
  const opening = cluster.partition(follower).scanAccounts({ kind: 'totals', prefix: '' }, 10_000, GRANT.name);
  cluster.isolated.clear();
  const scan = await run(opening);
  assert.ok(scan.kind === 'scan', JSON.stringify(scan.kind === 'refused' && scan));
  scan.close();
});
