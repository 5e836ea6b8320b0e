// The part of the ledger suite that covers conditions, holds that change, and time limits of account writes.
import assert from 'node:assert/strict';
import type { Ledgerline } from '@ledgerline/client';
import { listOf } from '../support/account-history.ts';

type On = (behaviour: string, run: (ledger: Ledgerline) => Promise<void>) => void;

/** Opens a wallet with a balance of 100 and a shop. `named` makes an id or a key that is unique to the test. */
async function setUp(ledger: Ledgerline, prefix: string) {
  const named = (name: string): string => `${prefix}:${name}`;
  const [bank, from, to] = [named('bank'), named('wallet'), named('shop')];
  const accounts = ledger.accounts();
  await accounts.open([bank, from, to].map((id) => ({ id, asset: 'EUR/2', min: id === bank ? null : 0n })));
  await accounts.transfer({ key: named('deposit'), from: bank, to: from, amount: 100n });
  return { accounts, named, from, to, hold: named('hold') };
}

export function cardTests(on: On): void {
  holdTests(on);
  conditionTests(on);
  timeLimitTests(on);
}

function holdTests(on: On): void {
  on('a hold with `upTo` reserves what is available, and is declined below `atLeast`', async (ledger) => {
    const { accounts, named, from, to, hold } = await setUp(ledger, 'partial');
    const request = { from, to, amount: 150n, upTo: true };
    await assert.rejects(accounts.hold({ ...request, key: named('all'), atLeast: 101n }), { reason: 'INSUFFICIENT_FUNDS' });
    const expiresAt = new Date('2999-01-01T00:00Z');
    const { holds } = await accounts.hold({ ...request, key: hold, atLeast: 100n, expiresAt });
    assert.deepEqual(holds, [{ id: hold, from, to, state: 'open', amount: 100n, expiresAt: expiresAt.getTime() }]);
    await assert.rejects(accounts.hold({ ...request, key: named('empty') }), { reason: 'INSUFFICIENT_FUNDS' });
    assert.equal((await accounts.hold({ ...request, key: named('zero'), atLeast: 0n })).holds?.[0]?.amount, 0n);
  });

  on('a hold is adjusted, captured with an excess, and read with its history', async (ledger) => {
    const { accounts, named, from, to, hold } = await setUp(ledger, 'tïp');
    assert.equal(await accounts.getHold(hold), undefined);
    const { offset } = await accounts.hold({ key: named('place'), id: hold, from, to, amount: 40n });
    await accounts.adjust({ key: named('more'), hold, by: 20n });
    await accounts.adjust({ key: named('less'), hold, by: '-10' });
    await assert.rejects(accounts.adjust({ key: named('too-much'), hold, by: 51n }), { reason: 'INSUFFICIENT_FUNDS' });
    const placed = { id: hold, from, to, expiresAt: undefined, offset };
    assert.deepEqual(await accounts.getHold(hold), { ...placed, state: 'open', amount: 50n, captured: 0n });
    await assert.rejects(accounts.capture({ key: named('plain'), hold, amount: 60n }), { reason: 'EXCEEDS_HOLD' });
    const { legs } = await accounts.capture({ key: named('tip'), hold, amount: 60n, excess: 'checked' });
    assert.deepEqual(legs, [{ from, to, amount: 60n }]);
    assert.deepEqual(await accounts.getHold(hold), { ...placed, state: 'captured', amount: 0n, captured: 60n });
    assert.match(JSON.stringify(await accounts.getHold(hold)), /"captured":"60"/);
    assert.deepEqual(
      (await listOf(accounts.transactions({ hold, declined: true }))).map(({ type }) => type),
      ['hold', 'adjust', 'adjust', 'capture'].map((call) => `ledgerline.account.${call}`),
    );
  });

  on('an expired hold is cleared once, and an incomplete clearing leaves its key unused', async (ledger) => {
    const { accounts, named, from, to, hold } = await setUp(ledger, 'clearing');
    await accounts.hold({ key: hold, from, to, amount: 40n, expiresAt: new Date(0) });
    const clearing = { key: named('late'), hold, excess: 'forced' } as const;
    await assert.rejects(accounts.capture(clearing), { code: 'INVALID', outcome: 'none' });
    assert.equal((await accounts.capture({ ...clearing, amount: 130n })).balances?.[from], -30n);
    await assert.rejects(accounts.capture({ ...clearing, key: named('again'), amount: 130n }), { reason: 'HOLD_CAPTURED' });
    const found = await accounts.getHold(hold);
    assert.deepEqual([found?.state, found?.amount, found?.captured], ['expired', 0n, 130n]);
  });

  on('a new option of a hold is part of the request, unless it is false or undefined', async (ledger) => {
    const { accounts, from, to, hold } = await setUp(ledger, 'digest');
    const request = { key: hold, from, to, amount: 40n };
    await accounts.hold(request);
    assert.equal((await accounts.hold({ ...request, upTo: false, atLeast: undefined, expiresAt: undefined })).duplicate, true);
    for (const change of [{ upTo: true }, { expiresAt: new Date(0) }])
      await assert.rejects(accounts.hold({ ...request, ...change }), { code: 'KEY_REUSED' });
  });

  on('malformed holds, adjustments and conditions are INVALID', async (ledger) => {
    const accounts = ledger.accounts();
    const hold = { key: 'malformed', from: 'a', to: 'b', amount: 5n };
    const require = async (balance: object) => ledger.begin({ type: 'check.v1' }).require({ account: 'a', balance });
    const cases: [() => Promise<unknown>, RegExp][] = [
      [() => accounts.hold({ ...hold, atLeast: 0n }), /`atLeast` needs `upTo`/],
      [() => accounts.hold({ ...hold, upTo: true, atLeast: 6n }), /`atLeast` \(6\) is above `amount` \(5\)/],
      [() => accounts.hold({ ...hold, upTo: true, amount: 0n }), /1 by default/],
      [() => accounts.hold({ ...hold, expiresInMs: 1, expiresAt: new Date() }), /cannot be combined/],
      [() => accounts.adjust({ key: 'malformed', hold: 'h', by: -(2n ** 128n) }), /`by` is/],
      [() => accounts.capture({ key: 'malformed', hold: 'h', excess: true as never }), /'checked' or 'forced'/],
      [() => accounts.getHold(''), /a hold id has 1 to 256 bytes/],
      [() => ledger.transact({ type: 'hold.v1' }, (run) => void run.hold({ id: 'h', from: 'a', to: 'b', amount: 5n, upTo: true })), /upTo/],
      [() => require({}), /`balance` is empty/],
      [() => require({ gt: 0n }), /unknown field `gt`/],
      [() => require({ eq: 0.5 }), /`balance.eq` is 0.5/],
    ];
    for (const [call, message] of cases) await assert.rejects(call, { code: 'INVALID', message });
    assert.throws(() => accounts.transactions({ hold: '' }), { code: 'INVALID' });
  });
}

function conditionTests(on: On): void {
  on('a condition sees earlier operations, and every retry of its decline reports the operation', async (ledger) => {
    const { accounts, named, from, to } = await setUp(ledger, 'close');
    const close = (amount: bigint) =>
      ledger
        .begin({ type: 'close.v1', key: named(`${amount}`) })
        .transfer({ from, to, amount })
        .require({ account: from, status: 'open', balance: { eq: 0n }, heldDebits: { lte: 0n } })
        .update({ id: from, status: 'closed' })
        .commit();
    const declined = { reason: 'CONDITION_FAILED', leg: 1, account: from };
    for (const duplicate of [false, true]) await assert.rejects(close(99n), { ...declined, declined, operation: 1, duplicate });
    assert.deepEqual(await ledger.resolve({ named: named('99'), partition: 1 }), { kind: 'void', declined });
    await close(100n);
    assert.equal((await accounts.get(from))?.status, 'closed');
  });

  on('a transaction function adjusts a hold only if its condition is met', async (ledger) => {
    const { accounts, named, from, to, hold } = await setUp(ledger, 'function');
    await accounts.hold({ key: hold, from, to, amount: 40n });
    const increase = (key: string) =>
      ledger.transact({ type: 'increase.v1', key: named(key) }, (decision) => {
        decision.adjust({ hold, by: 10n }).require({ account: from, available: { gte: 50n } });
      });
    await increase('first');
    for (const duplicate of [false, true])
      await assert.rejects(increase('second'), { reason: 'CONDITION_FAILED', operation: 1, duplicate });
    assert.equal((await accounts.getHold(hold))?.amount, 50n);
  });
}

function timeLimitTests(on: On): void {
  on('every account write is TOO_LATE after `commitBefore`, unless it has already committed', async (ledger) => {
    const { accounts, named, from, to, hold } = await setUp(ledger, 'limit');
    const writes = [
      (rest) => accounts.update({ ...rest, id: from, metadata: {} }),
      (rest) => accounts.transfer({ ...rest, from, to, amount: 1n }),
      (rest) => accounts.reverse({ ...rest, of: named('1') }),
      (rest) => accounts.hold({ ...rest, id: hold, from, to, amount: 5n }),
      (rest) => accounts.adjust({ ...rest, hold, by: 1n }),
      (rest) => accounts.capture({ ...rest, hold, amount: 1n, keepRest: true }),
      (rest) => accounts.release({ ...rest, hold }),
      (rest) => accounts.closePeriod({ ...rest, before: new Date(0) }),
    ] satisfies ((rest: { key: string; commitBefore: number | Date }) => unknown)[];
    const late = { code: 'TOO_LATE', outcome: 'none' };
    for (const [at, write] of writes.entries()) {
      const key = named(`${at}`);
      await assert.rejects(write({ key, commitBefore: 1 }), late);
      assert.equal((await write({ key, commitBefore: new Date('2999-01-01T00:00Z') })).duplicate, false);
      assert.equal((await write({ key, commitBefore: 1 })).duplicate, true);
    }
    const account = { id: named('new'), asset: 'EUR/2' };
    await assert.rejects(accounts.open({ ...account, commitBefore: 1 }), late);
    await assert.rejects(accounts.open([account], { commitBefore: 1 }), late);
  });

  on('a late item of transferMany does not stop the list, and the others keep their order', async (ledger) => {
    const { accounts, named, from, to } = await setUp(ledger, 'list');
    const results = await accounts.transferMany([
      { key: named('late'), from, to, amount: 1n, commitBefore: 1 },
      { key: named('pay'), from, to, amount: 100n, tags: { batch: '1' } },
      // It needs less than the tagged item, so it is in the next message.
      { key: named('refund'), from: to, to: from, amount: 100n },
    ]);
    assert.deepEqual(
      results.map((result) => result.ok || result.error.code),
      ['TOO_LATE', true, true],
    );
  });
}
