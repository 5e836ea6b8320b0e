// Rules that apply to every account operation. A new operation or field fails here until it has a sample. Whether a
// sample posts is observed, and its format is stated here, so a wrong trait in its description fails too.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterFormat } from '#model/formats.js';
import { OPERATIONS } from '#protocol';
import { DEFAULT_CLUSTER_LIMITS } from '../../../../consensus/vocabulary/limits.ts';
import type { SubmitResult } from '../../../../consensus/vocabulary/types.ts';
import { show } from '../../../simulation/account-checker.ts';
import type { Grant, Operation, Right } from '../../../support/account-books.ts';
import { TestCluster } from '../../../support/node-cluster.ts';
import { envelopeOf, leg, ModelLeader, NOW, reverse, unlimited } from '../ledger/model-leader.ts';

const LEG = leg('payer', 'payee', 5n);
const HOLD = { kind: 'hold', id: 'own:new', from: 'payer', to: 'payee', amount: 5n } as const;
const GRANT = {
  kind: 'grant',
  name: 'service',
  keyPrefix: 'own:',
  debit: ['*'],
  credit: ['*'],
  read: ['*'],
  manage: ['*'],
  force: ['*'],
} as const;
const BOUNDS = { gte: -100n };
const hold = 'own:hold';

/** Each has its lowest cluster format. All movements go from `payer` to `payee`. */
const SAMPLES: readonly (readonly [ClusterFormat, Operation])[] = [
  [2, LEG],
  [2, { ...LEG, upTo: true }],
  [3, { ...LEG, force: true }],
  [5, { ...LEG, upTo: true, atLeast: 0n }],
  [5, { ...LEG, from: '', sources: [{ account: 'other', atMost: 1n }, { account: 'payer' }] }],
  [2, { kind: 'open', id: 'new', asset: 'EUR/2', min: 1n, max: 2n, metadata: { tier: 1 } }],
  [2, { kind: 'update', id: 'other', min: 1n, max: 2n, status: 'frozen', metadata: { tier: 1 } }],
  [6, { kind: 'open', id: 'new', asset: 'EUR/2', budget: { day: 1n } }],
  [6, { kind: 'open', id: 'new', asset: 'EUR/2', budgetGroups: ['other'] }],
  [6, { kind: 'update', id: 'other', budget: null }],
  [6, { kind: 'update', id: 'other', budgetGroups: [] }],
  [2, { ...HOLD, expiresInMs: 9 }],
  [3, { ...HOLD, expiresAt: 0 }],
  [3, { ...HOLD, upTo: true }],
  [3, { ...HOLD, upTo: true, atLeast: 0n }],
  [2, { kind: 'capture', hold, amount: 1n, keepRest: true }],
  [3, { kind: 'capture', hold, amount: 9n, excess: 'forced' }],
  [2, { kind: 'release', hold }],
  [3, { kind: 'adjust', hold, by: 1n, expiresAt: 2 * NOW }],
  [2, reverse('own:pay')],
  [3, reverse('own:pay', { force: true })],
  [5, reverse('own:pay', { amount: 1n })],
  [5, reverse('own:pay', { amounts: [1n] })],
  [5, reverse('own:refund', { reinstate: true })],
  [3, { kind: 'closePeriod', before: 0 }],
  [3, { kind: 'require', account: 'payer', status: 'open', balance: BOUNDS, available: BOUNDS, heldDebits: BOUNDS, heldCredits: BOUNDS }],
  [3, GRANT],
  [4, { ...GRANT, keyPrefix: '', debit: [], credit: [], manage: [], force: [] }],
  [4, { ...GRANT, readTags: ['order'] }],
  [4, { ...GRANT, readKeys: ['shop:'] }],
  [4, { ...GRANT, holdsMax: 0 }],
  [5, { ...GRANT, reverseKeys: ['shop:'] }],
  [3, { kind: 'revoke', name: 'service' }],
];

/** Every sample is accepted by this leader. */
function prepared(grant: Partial<Grant> = {}): ModelLeader {
  const leader = new ModelLeader();
  leader.post('setup', [...unlimited('payer', 'payee', 'other'), LEG, { ...HOLD, id: hold }, { ...GRANT, ...grant }], 'pending');
  leader.post('own:pay', [leg('payee', 'payer', 5n)], 'pending');
  leader.post('own:refund', [reverse('setup')], 'applied');
  return leader;
}

function posts(operation: Operation): boolean {
  return prepared().post('sample', [operation], 'pending').length > 0;
}

test('every field of every operation has a sample', () => {
  const sampled = new Set(SAMPLES.flatMap(([, { kind, ...fields }]) => Object.keys(fields).map((name) => `${kind}.${name}`)));
  const described = Object.entries(OPERATIONS).flatMap(([kind, { fields }]) => Object.keys(fields).map((name) => `${kind}.${name}`));
  assert.deepEqual(sampled, new Set(described));
});

test('every operation that posts is declined in a closed period', () => {
  for (const [, operation] of SAMPLES.filter(([, sample]) => posts(sample))) {
    const leader = prepared();
    leader.post('close', [{ kind: 'closePeriod', before: NOW }], 'pending');
    const results = [NOW - 1, NOW].map((effectiveAt) => leader.submit(`at ${effectiveAt}`, [operation], { effectiveAt }));
    assert.deepEqual(results, ['PERIOD_CLOSED', 'accepted'], show(operation));
  }
});

test('every operation that posts or holds needs each of its rights, and no other', () => {
  for (const [, operation] of SAMPLES.filter(([, sample]) => OPERATIONS[sample.kind as 'leg'].movesMoney || posts(sample))) {
    const needed: Record<Right, string[]> = {
      debit: ['payer'],
      credit: ['payee'],
      force: 'force' in operation || 'excess' in operation ? ['payer'] : [],
      read: 'upTo' in operation || 'sources' in operation ? ['payer'] : [],
      manage: [],
    };
    const least = { ...needed, debit: ['other', ...needed.debit], read: ['other', ...needed.read] };
    const submit = (grant: Partial<Grant>) => prepared(grant).submit('own:sample', [operation], { scope: GRANT.name });
    assert.equal(submit(least), 'accepted', show(operation));
    for (const [right, ids] of Object.entries(needed)) {
      const others = ['payer', 'payee', 'other'].filter((id) => !ids.includes(id));
      if (ids.length > 0) assert.equal(submit({ [right]: others }), 'FORBIDDEN', `${show(operation)} without ${right}`);
    }
  }
});

test('every operation and field is refused below its cluster format, and leaves its key unused', async (t) => {
  const cluster = await TestCluster.started(1, {}, { limits: DEFAULT_CLUSTER_LIMITS });
  t.after(() => cluster.close());
  const stream = cluster.partition(await cluster.leading()).openSubmitStream();
  for (const format of [1, 2, 3, 4, 5, 6] as const) {
    cluster.clusterFormat = () => format;
    for (const [at, [needed, operation]] of SAMPLES.entries()) {
      if (needed < format) continue;
      const envelope = envelopeOf(`sample-${at}`, [operation]);
      const result = await cluster.resolved(new Promise<SubmitResult>((resolve) => stream.submit([envelope], (_, one) => resolve(one))));
      const found =
        result.kind === 'refused' && result.code !== 'DECLINED'
          ? [result.code, result.requiredFormat]
          : [result.duplicate ? 'duplicate' : 'logged'];
      assert.deepEqual(found, needed > format ? ['NOT_FINALIZED', needed] : ['logged'], `${show(operation)} in format ${format}`);
    }
  }
});
