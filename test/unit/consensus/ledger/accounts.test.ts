// Account operations in the ledger: pending effects, declines in the log, lookups, and the layout of a batch.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeAnnotations, decodeTags, encodeTags } from '#protocol';
import type { AccountOperation } from '../../../../consensus/vocabulary/accounts.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import {
  batchOutcomes,
  batchPrefix,
  batchRows,
  encodeBatch,
  type GeneralRow,
  isBatch,
  outcomeOf,
} from '../../../../consensus/vocabulary/batch.ts';
import { legsIn, mutationsOf } from '../../../../consensus/vocabulary/effects.ts';
import { unpackKeys } from '../../../support/key-rows.ts';
import { batchOf, generated, idOf, lock, submission } from '../../../support/submissions.ts';
import { Leader, leg, open, request } from './account-leader.ts';

const HOLD = { id: 'hold', digest: idOf(99) };

test('admission counts pending debits, and the applied table does not', () => {
  const leader = new Leader();
  assert.equal(leader.admit(request(2, [leg('alice', 'shop', 60n)])), 'accepted');
  assert.equal(leader.admit(request(3, [leg('alice', 'shop', 30n)])), 'accepted');
  assert.equal(leader.balanceOf('alice'), 100n);
  leader.commit(1);
  assert.equal(leader.admit(request(4, [leg('alice', 'shop', 11n)])), 'INSUFFICIENT_FUNDS');
  leader.commit();
  assert.equal(leader.balanceOf('alice'), 10n);
});

test('pending accounts and debits are forgotten with the leadership', () => {
  const leader = new Leader();
  leader.admit(request(2, [open('bob'), leg('alice', 'bob', 100n)]));
  leader.ledger.dropPending();
  leader.pending = [];
  assert.equal(leader.admit(request(3, [leg('alice', 'bob', 1n)])), 'UNKNOWN_ACCOUNT');
  assert.equal(leader.admit(request(4, [leg('alice', 'shop', 100n)])), 'accepted');
});

test('a decline is a void without the locks, deltas and earlier legs of its request', () => {
  const leader = new Leader();
  const declined = request(2, [leg('alice', 'shop', 100n), leg('alice', 'shop', 1n)], { locks: [lock('write', 1)], hasDeltas: true });
  assert.equal(leader.admit(declined), 'INSUFFICIENT_FUNDS');
  const [row] = batchRows(encodeBatch(leader.pending), leader.pending.length);
  assert.deepEqual([row?.isVoid, row?.hasDeltas, row?.lockIds, legsIn(mutationsOf((row as GeneralRow).effects))], [true, false, [], []]);
  assert.equal(leader.admit(request(3, [leg('alice', 'shop', 100n)], { locks: [lock('write', 1)], seen: 1 })), 'accepted');
  assert.equal(leader.admit(declined), 'waits');
});

test('an absent hold must be looked up again if the key index has advanced since the lookup', () => {
  const leader = new Leader();
  const hold = (key: number) => request(key, [{ kind: 'hold', hold: HOLD, from: 'alice', to: 'shop', amount: 5n, expiresInMs: 10 }]);
  assert.equal(leader.admit(hold(2)), 'lookup-needed');
  leader.lookUp(hold(2));
  assert.equal(leader.admit(hold(2)), 'accepted');
  assert.equal(leader.admit(request(3, [{ kind: 'release', hold: HOLD }]), 1010), 'HOLD_EXPIRED');
  assert.equal(leader.admit(request(4, [{ kind: 'release', hold: HOLD }]), 1009), 'accepted');
  leader.commit();
  assert.equal(leader.admit(hold(5)), 'HOLD_EXISTS');
  leader.ledger.namedKeysIndexed(leader.ledger.appliedOffset);
  assert.equal(leader.admit(hold(6)), 'lookup-needed');
});

test('a pending transfer is reversed once, and an applied one only after its legs were read', () => {
  const leader = new Leader();
  const reverse = (key: number, of: number) => request(key, [{ kind: 'reverse', of: { ...generated(of), bytes: generated(of).id } }]);
  leader.admit(request(2, [leg('alice', 'shop', 60n)]));
  assert.deepEqual([leader.admit(reverse(3, 2)), leader.admit(reverse(4, 2))], ['accepted', 'ALREADY_REVERSED']);
  assert.deepEqual([leader.admit(reverse(5, 3)), leader.admit(reverse(6, 4))], ['UNKNOWN_TRANSFER', 'UNKNOWN_TRANSFER']);
  leader.commit();
  assert.equal(leader.admit(reverse(7, 2)), 'lookup-needed');
  assert.deepEqual([...leader.lookUp(reverse(7, 2)).offsets], [2]);
  leader.lookup.mutations.set(2, 'archive-unavailable');
  assert.equal(leader.admit(reverse(7, 2)), 'ALREADY_REVERSED');
  assert.deepEqual([...leader.lookUp(reverse(8, 1)).offsets], [1]);
  assert.equal(leader.admit(reverse(8, 1)), 'lookup-needed');
  leader.lookup.mutations.set(1, 'compacted');
  assert.equal(leader.admit(reverse(8, 1)), 'COMPACTED');
});

test('the records of one decline go into the key index together', () => {
  const leader = new Leader();
  leader.admit(request(2, [leg('x'.repeat(38), 'shop', 1n)]));
  leader.admit(request(3, [leg('alice', 'shop', 101n)]));
  leader.commit();
  const { rows, appliedOffset } = leader.ledger.namedKeysToIndex(1);
  assert.deepEqual([unpackKeys(rows).length, appliedOffset], [3, 2]);
});

test('full memory refuses new accounts and leaves the key unused, but allows transfers and new limits', () => {
  let hasRoom = true;
  const leader = new Leader({ hasAccountsCapacity: () => hasRoom });
  hasRoom = false;
  assert.equal(leader.admit(request(2, [open('bob')])), 'ACCOUNTS_FULL');
  const update = { kind: 'update', id: 'alice', min: -5n, max: undefined, status: undefined, metadata: undefined } as const;
  assert.equal(leader.admit(request(3, [{ ...update, metadata: '{"a":1}' }])), 'ACCOUNTS_FULL');
  assert.equal(leader.admit(request(2, [open('alice'), update, leg('alice', 'shop', 105n)])), 'accepted');
});

test('full memory refuses a hold only if it outlasts its transaction', () => {
  let hasRoom = true;
  const leader = new Leader({ hasAccountsCapacity: () => hasRoom });
  const hold = { kind: 'hold', hold: HOLD, from: 'alice', to: 'shop', amount: 5n } as const;
  hasRoom = false;
  leader.lookUp(request(2, [hold]));
  assert.equal(leader.admit(request(2, [hold])), 'ACCOUNTS_FULL');
  assert.equal(leader.admit(request(2, [hold, { kind: 'release', hold: HOLD }, leg('alice', 'shop', 5n)])), 'accepted');
});

test('effects that do not fit a row are refused, and change nothing', () => {
  const leader = new Leader();
  assert.equal(leader.admit(request(2, new Array(22_000).fill(leg('bank', 'alice', 1n)))), 'TOO_LARGE');
  assert.equal(leader.admit(request(2, [leg('alice', 'shop', 101n)])), 'INSUFFICIENT_FUNDS');
});

test('annotations do not count towards the largest request, although its row has more than 65,535 slots', () => {
  const metadata = JSON.stringify({ note: 'x'.repeat(1000) });
  const opens = (count: number) =>
    request(
      2,
      Array.from({ length: count }, (_, at) => ({ ...open(`a${at}`), metadata }) as AccountOperation),
    );
  let largest = 1065;
  while (new Leader().admit(opens(largest)) === 'TOO_LARGE') largest--;
  const leader = new Leader();
  assert.deepEqual([leader.admit(opens(largest + 1)), leader.admit(opens(largest))], ['TOO_LARGE', 'accepted']);
  leader.admit(request(3, [leg('alice', 'a0', 1n)]));
  const payload = encodeBatch(leader.pending);
  assert.ok(payload.length > 2 * 1024 * 1024 && isBatch(payload, 2));
  assert.deepEqual(batchPrefix(payload, 1), encodeBatch(leader.pending.slice(0, 1)));
  leader.commit();
  assert.equal(leader.balanceOf('a0'), 1n);
});

test('a transaction may inherit 256 tags, and no more', () => {
  const leader = new Leader();
  const holdOf = (at: number) => ({ id: `hold-${at}`, digest: idOf(100 + at) });
  for (let at = 0; at < 257; at++) {
    const operations = [{ kind: 'hold', hold: holdOf(at), from: 'bank', to: 'shop', amount: 1n }] as const;
    const annotations = { effectiveAt: undefined, tags: encodeTags([{ name: `${at}`.padEnd(32, 'n'), value: 'v'.repeat(128) }]) };
    const hold = request(10 + at, [], { accounts: { operations, annotations, keyBytes: generated(10 + at).id } });
    leader.lookUp(hold);
    assert.equal(leader.admit(hold), 'accepted');
  }
  const releases = (count: number) =>
    request(
      2,
      Array.from({ length: count }, (_, at) => ({ kind: 'release', hold: holdOf(at) })),
    );
  assert.deepEqual([leader.admit(releases(257)), leader.admit(releases(256))], ['TOO_LARGE', 'accepted']);
  const { tags } = decodeAnnotations(outcomeOf(defined(leader.pending.at(-1)?.effects, 'effects')));
  assert.equal(decodeTags(tags).length, 256);
  leader.commit();
});

test('a node halts if its balance differs from the one that the leader computed', () => {
  const [leader, other] = [new Leader(), new Leader()];
  other.admit(request(2, [leg('alice', 'shop', 2n)]));
  other.commit();
  leader.admit(request(2, [leg('alice', 'shop', 1n)]));
  leader.commit();
  leader.admit(request(3, [leg('alice', 'shop', 1n)]));
  assert.throws(() => other.ledger.apply({ firstOffset: 3, ...batchOf(...leader.pending) }), /same balances as the leader/);
});

test('a batch keeps locks and effects apart, also when it is cut', () => {
  const leader = new Leader();
  leader.admit(request(2, [leg('alice', 'shop', 1n)], { locks: [lock('write', 7)] }));
  leader.admit(request(3, [leg('alice', 'shop', 500n)]));
  const all = [submission({ key: generated(9) }), ...leader.pending];
  const payload = encodeBatch(all);
  assert.ok(isBatch(payload, 3));
  assert.deepEqual(batchRows(payload, 3)[1]?.lockIds, [idOf(7)]);
  assert.deepEqual(batchOutcomes(payload, 3), [
    new Uint8Array(0),
    ...leader.pending.map(({ effects }) => outcomeOf(effects as Uint8Array)),
  ]);
  for (const count of [1, 2, 3]) assert.deepEqual(batchPrefix(payload, count), encodeBatch(all.slice(0, count)));
  assert.equal(batchOutcomes(batchPrefix(payload, 1), 1), undefined);
  payload[(batchRows(payload, 3)[1] as GeneralRow).effectsAt + 1] = 1;
  assert.ok(!isBatch(payload, 3));
});

test('a decline describes a hold that its own transaction has placed and ended', () => {
  const leader = new Leader();
  const release: AccountOperation = { kind: 'release', hold: HOLD };
  const twice = request(2, [{ kind: 'hold', hold: HOLD, from: 'alice', to: 'shop', amount: 30n }, release, release]);
  leader.lookUp(twice);
  assert.equal(leader.admit(twice), 'HOLD_RELEASED');
  const { attempted } = decodeAnnotations(outcomeOf(defined(leader.pending[0]?.effects, 'the effects of the decline')));
  assert.deepEqual(attempted, { from: 'alice', to: 'shop', amount: 30n });
});

test('a release inherits the tags of a hold that is still pending', () => {
  const leader = new Leader();
  const annotations = { effectiveAt: undefined, tags: encodeTags([{ name: 'order', value: '17' }]) };
  const operations = [{ kind: 'hold', hold: HOLD, from: 'alice', to: 'shop', amount: 30n }] as const;
  const hold = request(2, [], { accounts: { operations, annotations, keyBytes: generated(2).id } });
  leader.lookUp(hold);
  assert.deepEqual([leader.admit(hold), leader.admit(request(3, [{ kind: 'release', hold: HOLD }]))], ['accepted', 'accepted']);
  assert.equal(decodeAnnotations(outcomeOf(defined(leader.pending[1]?.effects, 'the effects of the release'))).tags, annotations.tags);
});

test('a hold does not expire while a later expiry time is pending, and expires at a new earlier one', () => {
  const leader = new Leader();
  const other = { id: 'other', digest: idOf(98) };
  const holds = request(2, [
    { kind: 'hold', hold: HOLD, from: 'alice', to: 'shop', amount: 5n, expiresInMs: 10 },
    { kind: 'hold', hold: other, from: 'alice', to: 'shop', amount: 5n },
  ]);
  leader.lookUp(holds);
  leader.admit(holds);
  leader.commit();
  const dueAt = (time: number) => leader.ledger.dueHolds(time, 9).map(({ id }) => id);
  assert.deepEqual(dueAt(1010), ['hold']);
  leader.admit(request(3, [{ kind: 'adjust', hold: HOLD, by: 0n, expiresAt: 3000 }]), 1009);
  leader.admit(request(4, [{ kind: 'adjust', hold: other, by: 0n, expiresAt: 2000 }]), 1009);
  assert.deepEqual(dueAt(1010), []);
  leader.commit();
  assert.deepEqual([dueAt(1999), dueAt(2000), dueAt(3000)], [[], ['other'], ['other', 'hold']]);
});

test('a hold can be changed until the millisecond before its expiry, and then only cleared late', () => {
  const capture = { kind: 'capture', hold: HOLD, amount: 6n, keepRest: false } as const;
  const changes: [AccountOperation, before: string[], at: string[]][] = [
    [{ kind: 'adjust', hold: HOLD, by: 1n }, ['accepted', 'open'], ['HOLD_EXPIRED']],
    [{ kind: 'adjust', hold: HOLD, by: -1n }, ['accepted', 'open'], ['HOLD_EXPIRED']],
    [{ ...capture, excess: 'checked' }, ['accepted', 'captured'], ['HOLD_EXPIRED']],
    [{ ...capture, excess: 'forced' }, ['accepted', 'captured'], ['accepted', 'expired', 'expired']],
  ];
  const resultAt = (change: AccountOperation, timestamp: number) => {
    const leader = new Leader();
    const hold = request(2, [{ kind: 'hold', hold: HOLD, from: 'alice', to: 'shop', amount: 5n, expiresInMs: 10 }]);
    leader.lookUp(hold);
    leader.admit(hold);
    leader.commit();
    const verdict = leader.admit(request(3, [change]), timestamp);
    const mutations = mutationsOf(defined(leader.pending[0]?.effects, 'the effects of the change'));
    return [verdict, ...mutations.flatMap((mutation) => ('state' in mutation ? mutation.state : []))];
  };
  for (const [change, ...expected] of changes) assert.deepEqual([resultAt(change, 1009), resultAt(change, 1010)], expected);
});

test('a late clearing is refused as incomplete only after the release of its hold has committed', () => {
  const leader = new Leader();
  const hold = request(2, [{ kind: 'hold', hold: HOLD, from: 'alice', to: 'shop', amount: 5n }]);
  leader.lookUp(hold);
  leader.admit(hold);
  leader.admit(request(3, [{ kind: 'release', hold: HOLD }]));
  const clearing = request(4, [{ kind: 'capture', hold: HOLD, keepRest: false, excess: 'forced' }]);
  assert.equal(leader.admit(clearing), 'waits');
  leader.commit();
  for (const offset of leader.lookUp(clearing).offsets) leader.lookup.mutations.set(offset, 'compacted');
  assert.equal(leader.admit(clearing), 'INVALID');
});

test('the largest holds can be applied together, although their digests begin with the same ten bytes', () => {
  const leader = new Leader();
  const holds = ['first', 'second'].flatMap((id, at): AccountOperation[] => [
    open(`${id}:from`, null),
    open(`${id}:to`),
    { kind: 'hold', hold: { id, digest: new Uint8Array(16).fill(at, 10) }, from: `${id}:from`, to: `${id}:to`, amount: 2n ** 128n - 1n },
  ]);
  leader.lookUp(request(2, holds));
  assert.equal(leader.admit(request(2, holds)), 'accepted');
  leader.commit();
  assert.equal(leader.ledger.accounts.holds.count, 2);
});

// Such an outcome needs at least one field, because followers refuse a batch with an empty outcome.
test('a grant and a revocation without a caller form a valid batch', () => {
  const leader = new Leader();
  const grant = {
    kind: 'grant',
    name: 'cards',
    keyPrefix: 'card:',
    debit: [],
    credit: [],
    read: [],
    manage: [],
    force: [],
    readTags: [],
    reverseKeys: [],
    readKeys: [],
  } as const;
  assert.equal(leader.admit(request(2, [grant])), 'accepted');
  assert.equal(leader.admit(request(3, [{ kind: 'revoke', name: 'cards' }])), 'accepted');
  assert.ok(isBatch(encodeBatch(leader.pending), 2));
});
