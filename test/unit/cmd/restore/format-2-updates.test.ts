// Cluster format 2 logs an update without the id of its account. Reconciliation must never guess a wrong one.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { WireAccountOperation } from '#protocol';
import { originalOperations } from '../../../../cmd/restore/reconcile/requests.ts';
import { type Change, UNKNOWN_ID } from '../../../../cmd/restore/source/logged-changes.ts';
import { Ledger } from '../../../../consensus/ledger/ledger.ts';
import { named, opening, writeOf } from '../../../support/described-writes.ts';
import { logInFormat2 } from '../../../support/format-2-writer.ts';
import { ReplaySite } from '../../../support/replay-site.ts';

const LEG = { kind: 'leg', from: 'a', to: 'b', amount: 1n } as const;
/** It lists its account in the outcome, and has no mutation. */
const EXISTING = opening('b', 0n);

function update(id: string): WireAccountOperation {
  return { kind: 'update', id, max: 1_000n };
}

function idsOf(changes: readonly Change[] | undefined): string[] | undefined {
  return changes?.flatMap((change) => (change.kind === 'update' ? change.id : []));
}

test('the account of an update is named only if the log or the content hash proves it', async () => {
  using _writer = { [Symbol.dispose]: logInFormat2(Ledger.prototype) };
  await using site = await ReplaySite.started(2);
  for (const [operations, logged, hashed] of [
    [[update('a')], ['a'], ['a']],
    [[update('c'), LEG], ['c'], undefined],
    [[EXISTING, update('a'), LEG], ['a'], undefined],
    [[EXISTING, update('c'), LEG], ['c'], undefined],
    [[EXISTING, update('a')], [UNKNOWN_ID], undefined],
    [[EXISTING, update('a'), update('b')], [UNKNOWN_ID, UNKNOWN_ID], undefined],
    [
      [update('b'), update('a')],
      [UNKNOWN_ID, UNKNOWN_ID],
      ['b', 'a'],
    ],
  ] as const) {
    await site.commit(writeOf(named(`${site.lastOffset}`), operations));
    const transaction = site.log().at(-1) ?? assert.fail();
    assert.deepEqual([idsOf(transaction.changes), idsOf(originalOperations(transaction))], [logged, hashed]);
  }
});
