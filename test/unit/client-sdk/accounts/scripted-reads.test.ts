// Account reads against scripted nodes: the choice of node, and resumed reports.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Accounts } from '@ledgerline/client';
import type { WireAccountState, WireScanPart } from '@ledgerline/client/internal';
import { collect } from '../../../support/account-journal.ts';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { eachWithCluster } from '../../../support/sdk-world.ts';

const PROGRESS: WireScanPart = { kind: 'part', offset: 0, accounts: [], holds: [], totals: [], children: [], isLast: false, final: false };
const OVERLOADED = { kind: 'refused', code: 'OVERLOADED', outcome: 'none' } as const;
const effectiveBefore = new Date(5);

function accountOf(id: string): WireAccountState {
  return { id, asset: 'E', debits: 1n, credits: 3n, heldDebits: 0n, heldCredits: 0n, min: 0n, max: null, status: 'open', metadata: '' };
}

describe('account reads', () => {
  let cluster: FakeCluster;
  let accounts: Accounts;
  eachWithCluster((world) => {
    cluster = world.cluster;
    accounts = world.ledger.accounts();
  });

  test('past reports go to one follower, and current ones to the leader', async () => {
    const served: string[] = [];
    for (const node of cluster.nodes.values()) node.accountScanScript = () => [{ ...PROGRESS, offset: served.push(node.id), isLast: true }];
    await accounts.totals({ asOf: 1 });
    await accounts.tree({ effectiveBefore });
    await accounts.totals();
    assert.notEqual(served[0], cluster.leader);
    assert.deepEqual(served, [served[0], served[0], cluster.leader]);
  });

  test('movements reject instead of omitting accounts if a change of the grant separates their two listings', async () => {
    for (const opening of [['a', 'b'], ['b'], []]) {
      const listings = [['b', 'c'], opening];
      for (const node of cluster.nodes.values())
        node.accountScanScript = () => [{ ...PROGRESS, offset: 7, accounts: (listings.shift() ?? []).map(accountOf), isLast: true }];
      const movements = accounts.movements({ since: new Date(1), until: effectiveBefore });
      await assert.rejects(collect(movements), { code: 'OVERLOADED', message: /grant changed/ });
    }
  });

  test('a past listing outlasts many aborted attempts, and resumes at its offset with its first `final`', async () => {
    const queries: unknown[] = [];
    const attempts = [
      ...Array.from({ length: 6 }, () => [PROGRESS, OVERLOADED]),
      [{ ...PROGRESS, offset: 7, accounts: [accountOf('a')] }, OVERLOADED],
      [{ ...PROGRESS, offset: 7, accounts: [accountOf('b')], final: true, isLast: true }],
    ];
    for (const node of cluster.nodes.values()) node.accountScanScript = (query) => attempts[queries.push(query) - 1] ?? [];
    assert.deepEqual(
      await collect(accounts.list({ effectiveBefore })),
      ['a', 'b'].map((id) => ({ id, asset: 'E', balance: 2n, offset: 7, final: false })),
    );
    const report = { kind: 'list', prefix: '', after: 'a', limit: undefined };
    assert.deepEqual(queries.at(-1), { kind: 'past', asOf: { kind: 'offset', offset: 7 }, effectiveBefore: 5, report });
  });

  test('a search continues after an empty page', async () => {
    const ranges: unknown[] = [];
    cluster.node('n1').accountReadScript = (query) => {
      assert.ok(query.kind === 'transactions');
      return {
        kind: 'transactions',
        transactions: [],
        rest: ranges.push([query.since, query.until]) === 1 ? { since: 5, until: 9 } : undefined,
      };
    };
    assert.deepEqual(await collect(accounts.transactions()), []);
    assert.deepEqual(ranges, [[undefined, undefined], [5, 9].map((offset) => ({ kind: 'offset', offset }))]);
  });

  test('a search keeps its times when a node that lacks their offsets has widened the rest', async () => {
    const entry = { index: 1, digest: new Uint8Array(32) };
    const transaction = Uint8Array.of(0x7a, 3, 0x0a, 1, 0x74);
    const fields = {
      entry,
      transaction,
      outcome: new Uint8Array(0),
      assets: [],
      reversedBy: undefined,
      reversible: [],
      reversalOffsets: [],
    };
    const transactions = [1, 2, 3].map((offset) => ({ ...fields, offset, timestamp: 100 * offset }));
    cluster.node('n1').accountReadScript = (query) =>
      query.kind === 'transactions' && query.since?.kind === 'time'
        ? { kind: 'transactions', transactions: [], rest: { since: 1, until: 4 } }
        : { kind: 'transactions', transactions, rest: undefined };
    const found = await collect(accounts.transactions({ since: new Date(200), until: new Date(300) }));
    assert.deepEqual(
      found.map(({ offset }) => offset),
      [2],
    );
  });
});
