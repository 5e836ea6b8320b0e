// Budgets in the ledger: grants, the fast path, memory, sizes and the calendar. budget-model.test.ts covers the rules.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TransferRow } from '#model/transfer-row.js';
import { Calendar, runtimeZones } from '../../../../consensus/accounts/calendar.ts';
import { Grant } from '../../../../consensus/accounts/grant.ts';
import { visibleTo } from '../../../../consensus/accounts/visible-outcome.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { batchRows, type GeneralRow } from '../../../../consensus/vocabulary/batch.ts';
import { postedOf } from '../../../../consensus/vocabulary/posted.ts';
import { COUNTER_MAX, type Operation, type OperationOf } from '../../../support/account-books.ts';
import { firstDateOf, PERIODS } from '../../../support/budget-model.ts';
import { BUDGET_ZONES } from '../../../support/budget-operations.ts';
import { idOf } from '../../../support/submissions.ts';
import * as plain from './account-leader.ts';
import { leg, ModelLeader, unlimited } from './model-leader.ts';

const DAY_MS = 86_400_000;
const RIGHTS = { debit: ['card'], credit: ['shop'], read: ['card'], manage: ['card', 'new'], force: ['card'] };

function update(id: string, fields: Partial<OperationOf<'update'>>): Operation {
  return { kind: 'update', id, ...fields };
}

function leaderOf(): ModelLeader {
  const leader = new ModelLeader();
  const settings = [update('family', { budget: { day: 10n } }), update('card', { budgetGroups: ['family'] })];
  leader.post('setup', [...unlimited('family', 'card', 'shop', 'other'), ...settings]);
  return leader;
}

function asScoped(rights: Partial<typeof RIGHTS>, operation: Operation): { leader: ModelLeader; result: string } {
  const leader = leaderOf();
  leader.post('grant', [{ kind: 'grant', name: 'app', keyPrefix: 'app:', ...RIGHTS, ...rights }]);
  return { leader, result: leader.submit('app:1', [operation], { scope: 'app' }) };
}

function lastRow(leader: ModelLeader) {
  leader.advance('applied');
  const { payload, count } = defined(leader.batches.at(-1), 'a batch');
  return defined(batchRows(payload, count).at(-1), 'a row');
}

test('the settings and mutation 20 have the bytes of log/FORMAT.md', () => {
  const leader = leaderOf();
  leader.now = 8 * DAY_MS;
  leader.post(
    'open',
    [{ kind: 'open', id: 'new', asset: 'X', min: null, budget: { week: 7n }, budgetGroups: [] }, ...unlimited('more')],
    'pending',
  );
  leader.post('join', [update('more', { budgetGroups: ['family'] })], 'pending');
  leader.post('pay', [leg('more', 'shop', 3n)], 'pending');
  const hex = (text: string) => Buffer.from(text, 'latin1').toString('hex');
  const count = (start: string, since: string, used: string) => `${start}000000${since}0000000000${used}${'00'.repeat(15)}`;
  const { effects } = lastRow(leader) as GeneralRow;
  assert.ok(
    Buffer.from(effects ?? [])
      .toString('hex')
      .includes(`14 00000000 00e032290000 1a ${count('08', '04', '03')}`.replaceAll(' ', '')),
  );
  const budget = `07${hex(',7,,UTC')}`;
  const expected = [
    `81 0158 00000000 2d00 1a${count('04', '02', '00')} ${budget} ${budget} 00 00`,
    `81 05${hex('EUR/2')} 00000000 0f00 00 00 00 01 00000000 030000000000 00`,
  ];
  assert.deepEqual(
    ['new', 'more'].map((id) => hex(leader.ledger.accounts.find(id)?.settings.encoded ?? '')),
    expected.map((text) => text.replaceAll(' ', '') + hex('{}')),
  );
  assert.equal(leader.ledger.accounts.dataFormat, 6);
});

test('an update needs `manage` and `force`, an open only `manage`, and a group `manage` too', () => {
  const open = { kind: 'open', id: 'new', asset: 'EUR/2' } as const;
  const withFamily = { manage: ['card', 'new', 'family'] };
  for (const [rights, operation, expected] of [
    [{}, update('card', { budget: null }), 'accepted'],
    [{ force: [] }, update('card', { budget: null }), 'FORBIDDEN'],
    [{ force: [] }, update('card', { budgetGroups: [] }), 'FORBIDDEN'],
    [{ manage: [] }, update('card', { budget: null }), 'FORBIDDEN'],
    [{}, update('card', { budgetGroups: ['family'] }), 'FORBIDDEN'],
    [withFamily, update('card', { budgetGroups: ['family'] }), 'accepted'],
    [{ force: [] }, { ...open, budget: { day: 1n } }, 'accepted'],
    [{}, { ...open, budgetGroups: ['family'] }, 'FORBIDDEN'],
    [{ ...withFamily, force: [] }, { ...open, budgetGroups: ['family'] }, 'accepted'],
  ] as const)
    assert.equal(asScoped(rights as Partial<typeof RIGHTS>, operation).result, expected);
});

test('a decline names a group only to callers that may read it', () => {
  for (const [read, account] of [
    [['card'], 'card'],
    [['family'], 'family'],
  ] as const) {
    const { leader, result } = asScoped({ read: [...read] }, leg('card', 'shop', 11n));
    const posted = postedOf(lastRow(leader));
    assert.deepEqual([result, posted.decodeOutcome().decline?.account], ['BUDGET_EXCEEDED', account]);
    const auditor = new Grant({ name: 'auditor', keyPrefix: '', ...RIGHTS, readTags: [], readKeys: ['app:'], reverseKeys: [] });
    assert.equal(visibleTo(auditor, posted.label(), posted.decodeOutcome())?.outcome.decline?.account, 'card');
  }
});

test('only the debits of an account with a budget or a group need a general row', () => {
  const leader = leaderOf();
  const isCompact = (key: string, from: string, to: string): boolean => {
    leader.post(key, [leg(from, to, 1n)], 'pending');
    return lastRow(leader) instanceof TransferRow;
  };
  assert.deepEqual(
    [isCompact('a', 'shop', 'card'), isCompact('b', 'shop', 'family'), isCompact('c', 'card', 'shop'), isCompact('d', 'family', 'shop')],
    [true, true, false, false],
  );
  leader.post('set', [update('other', { budget: { day: 1n } })], 'pending');
  assert.equal(isCompact('pending', 'other', 'shop'), false);
  leader.post('removed', [update('other', { budget: null })]);
  assert.equal(isCompact('removed-pay', 'other', 'shop'), true);
});

test('a pending count of a group survives the pending transfer rows that credit it', () => {
  const leader = leaderOf();
  for (const [at, one] of [
    leg('card', 'shop', 6n),
    leg('shop', 'family', 1n),
    leg('card', 'shop', 4n),
    leg('shop', 'family', 1n),
  ].entries())
    leader.post(`pending-${at}`, [one], 'pending');
  for (let applied = 0; applied < 4; applied++) {
    assert.equal(leader.submit(`excess-${applied}`, [leg('family', 'shop', 1n)]), 'BUDGET_EXCEEDED');
    leader.advance('applied', 1);
  }
});

test('full memory refuses a new budget or group, but allows payments, releases and other amounts', () => {
  let hasRoom = true;
  const leader = new plain.Leader({ hasAccountsCapacity: () => hasRoom });
  const set = (key: number, id: string, settings: object) => leader.admit(plain.request(key, [{ kind: 'update', id, ...settings }]));
  assert.equal(set(2, 'alice', { budget: { day: 9n, timeZone: 'UTC' } }), 'accepted');
  const hold = plain.request(3, [{ kind: 'hold', hold: { id: 'h', digest: idOf(9) }, from: 'alice', to: 'shop', amount: 5n }]);
  leader.lookUp(hold);
  leader.admit(hold);
  leader.commit();
  hasRoom = false;
  const { table } = leader.ledger.accounts;
  const before = table.memoryBytes;
  assert.equal(
    leader.admit(plain.request(4, [plain.leg('alice', 'shop', 4n), { kind: 'release', hold: { id: 'h', digest: idOf(9) } }])),
    'accepted',
  );
  leader.commit();
  assert.equal(table.memoryBytes, before);
  assert.equal(set(5, 'shop', { budget: { day: 1n, timeZone: 'UTC' } }), 'ACCOUNTS_FULL');
  assert.equal(set(5, 'shop', { budgetGroups: ['alice'] }), 'ACCOUNTS_FULL');
  assert.equal(set(5, 'alice', { budget: { day: 9_000n, timeZone: 'UTC' } }), 'accepted');
});

test('the ids of groups count towards the size of the effects', () => {
  const leader = new plain.Leader();
  const budgetGroups = [...'abcd'].map((letter) => letter.repeat(256));
  leader.admit(plain.request(2, [...budgetGroups.map((id) => plain.open(id)), { kind: 'update', id: 'alice', budgetGroups }]));
  const updates = (count: number) => plain.request(3, new Array(count).fill({ kind: 'update', id: 'alice', status: 'open' }));
  assert.deepEqual([leader.admit(updates(9_000)), leader.admit(updates(900))], ['TOO_LARGE', 'accepted']);
});

test('a count stops at the largest amount', () => {
  const leader = leaderOf();
  leader.post('join', [update('other', { budgetGroups: ['family'] }), ...unlimited('second')]);
  leader.isPaused = true;
  leader.post('largest', [leg('card', 'shop', COUNTER_MAX), leg('other', 'second', COUNTER_MAX)]);
  assert.equal(leader.ledger.accounts.find('family')?.settings.budgets.counts[0]?.used, COUNTER_MAX);
});

test('a leader that lacks the zone resets a count when the date begins at UTC-12', () => {
  const leader = leaderOf();
  leader.post('tokyo', [update('family', { budget: { day: 10n, timeZone: 'Asia/Tokyo' } }), leg('card', 'shop', 10n)]);
  leader.lackedZones = ['Asia/Tokyo'];
  leader.now = 1.5 * DAY_MS - 1;
  assert.equal(leader.submit('early', [leg('card', 'shop', 1n)]), 'BUDGET_EXCEEDED');
  assert.equal(leader.submit('raise', [update('family', { budget: { day: 11n, timeZone: 'Asia/Tokyo' } })]), 'accepted');
  assert.equal(leader.submit('new', [update('card', { budget: { day: 1n, timeZone: 'Asia/Tokyo' } })]), 'INVALID once applied');
  leader.now++;
  assert.equal(leader.submit('due', [leg('card', 'shop', 11n)]), 'accepted');
});

test('the calendar agrees with `Intl`, from 1970 to the largest time', () => {
  const zones = runtimeZones();
  const times = Array.from({ length: 3_000 }, (_, at) => at * 1_000_003_777 * (at % 2 === 0 ? 1 : 7));
  for (const [at, timestamp] of [...times, Date.parse('2100-03-01'), Date.parse('2400-02-29')].entries()) {
    const zone = BUDGET_ZONES[at % BUDGET_ZONES.length] as string;
    const found = PERIODS.map((period) =>
      new Date(new Calendar(timestamp, zones).startOf(period, zone) * DAY_MS).toISOString().slice(0, 10),
    );
    assert.deepEqual(
      found,
      PERIODS.map((period) => firstDateOf(period, zone, { timestamp })),
    );
  }
  assert.equal(new Calendar(0, zones).startOf('week', 'America/Havana'), -3);
  assert.equal(new Calendar(Number.MAX_SAFE_INTEGER, zones).startOf('month', 'America/Havana'), Date.UTC(9999, 11) / DAY_MS);
});
