// Two leaders play the same random histories of whole messages. One admits transfers from the columns, in groups. The
// other parses each transaction alone, and leaves all of them to the general rules.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeTransaction, type WireAccountOperation } from '@ledgerline/client/internal';
import { TransferRow } from '#model/transfer-row.js';
import { Random } from '../../../../cmd/shared/random.ts';
import { isCountedTransfer } from '../../../../consensus/accounts/logged.ts';
import type { AdmissionDecision } from '../../../../consensus/ledger/ledger.ts';
import { encodeTables } from '../../../../consensus/ledger/tables.ts';
import { batchOutcomes, batchRows, batchTransactions, outcomeOf } from '../../../../consensus/vocabulary/batch.ts';
import { legsIn, mutationsOf } from '../../../../consensus/vocabulary/effects.ts';
import { KEY_ROW_BYTES } from '../../../../consensus/vocabulary/key-rows.ts';
import type { Envelope } from '../../../../rpc/protocol/envelope.ts';
import { encodePacked } from '../../../support/packed-request.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';
import { runsOf } from '../../../support/property-runs.ts';
import {
  COLUMNS,
  type CommittedBatch,
  decisionText,
  effectsOf,
  type HistoryEvent,
  hex,
  type Implementation,
  MESSAGE_LIMITS,
  MessageLeader,
  type Played,
  RandomRequests,
  randomHistory,
} from '../../../support/transfer-messages.ts';

const HISTORIES = runsOf(5, { quick: 3 });
const BUDGET_HISTORIES = runsOf(12, { quick: 4 });
const MESSAGES = 10;
const MUST_HAPPEN = [
  ...['transfer row', 'general row', 'late'],
  ...['INSUFFICIENT_FUNDS', 'LIMIT_EXCEEDED', 'ACCOUNT_FROZEN', 'UNKNOWN_ACCOUNT', 'PERIOD_CLOSED'].map((reason) => `declined ${reason}`),
  ...['duplicate', 'KEY_REUSED', 'FORBIDDEN'].flatMap((result) => [`answered ${result}`, `waits ${result}`]),
  ...['SEEN_AHEAD', 'STALE', 'INVALID'].map((code) => `answered ${code}`),
];

const MUST_HAPPEN_TO_BUDGETS = [
  ...['counted transfer', 'transfer row', 'general row', 'declined BUDGET_EXCEEDED', 'answered duplicate', 'waits duplicate'],
  ...['new period', 'several payers', 'group of two pending transfers', 'counted while paused', 'counted after a lost leadership'],
];

const GENERAL_RULES: Implementation = {
  ...COLUMNS,
  parsersOf: (transactions) => transactions.map((bytes) => () => withoutColumns(parseEnvelope(bytes, MESSAGE_LIMITS))),
  screensKeys: false,
};

function withoutColumns({ key, content, seen, locks, isVoid, hasDeltas, bytes, commitBefore, accounts }: Envelope): Envelope {
  const { operations, keyBytes, annotations } = accounts ?? assert.fail('it has operations');
  return { key, content, seen, locks, isVoid, hasDeltas, bytes, commitBefore, accounts: { operations, keyBytes, annotations } };
}

function countsIn(effects: Uint8Array | undefined) {
  return mutationsOf(effects).filter((mutation) => mutation.kind === 'counts');
}

/** What the readers of a batch get from it. */
function readingsOf(batch: CommittedBatch | undefined): unknown {
  if (batch === undefined) return undefined;
  const { payload, count } = batch;
  return {
    rows: batchRows(payload, count).map((row) => [row.keyId, effectsOf(row), ...row.lockIds].map(hex)),
    contents: batchRows(payload, count).map((row) => (countsIn(effectsOf(row)).length > 0 ? hex(row.content) : '')),
    tail: [batchTransactions(payload), ...(batchOutcomes(payload, count) ?? [])].map(hex),
  };
}

/** The snapshot and the memtable. The content of a key is omitted, because a plain transfer row has no digest. */
function stateOf({ ledger }: MessageLeader): unknown {
  const { rows } = ledger.namedKeysToIndex(Number.POSITIVE_INFINITY);
  const records: string[] = [];
  for (let at = 0; at < rows.length; at += KEY_ROW_BYTES)
    records.push(hex(rows.subarray(at, at + (rows[at + KEY_ROW_BYTES - 1] === 0 ? 24 : KEY_ROW_BYTES))));
  const tables = ledger.dumpTables();
  const snapshot = Array.from(encodeTables(tables), hex);
  tables.release();
  return { snapshot, records };
}

function kindOf(decision: AdmissionDecision | string): string {
  if (typeof decision === 'string') return 'not parsed';
  if ('result' in decision) return `${decision.kind} ${decision.result.kind === 'refused' ? decision.result.code : 'duplicate'}`;
  if (decision.kind !== 'decided') return decision.kind;
  if (decision.decline !== undefined) return `declined ${decision.decline.reason}`;
  if (decision.logged instanceof TransferRow) return 'transfer row';
  return isCountedTransfer(decision.logged) ? 'counted transfer' : 'general row';
}

/** Plays a history on both leaders, and yields each event with the decisions of the one that uses the columns. */
function* compared(seed: number, options: { hasBudgets: boolean }): Generator<{ event: HistoryEvent; leader: MessageLeader } & Played> {
  const random = new Random(seed);
  const hashSeed = random.next();
  const [columns, rules] = [new MessageLeader(COLUMNS, hashSeed), new MessageLeader(GENERAL_RULES, hashSeed)];
  for (const event of randomHistory(random, MESSAGES, options)) {
    if (event.kind === 'flush') assert.deepEqual(stateOf(columns), stateOf(rules), `the state with seed ${seed}`);
    const [played, expected] = [columns.play(event), rules.play(event)];
    assert.deepEqual([seed, ...played.decisions.map(decisionText)], [seed, ...expected.decisions.map(decisionText)]);
    assert.deepEqual(readingsOf(played.batch), readingsOf(expected.batch), `a batch with seed ${seed}`);
    yield { event, leader: columns, ...played };
  }
  assert.deepEqual(stateOf(columns), stateOf(rules), `the last state with seed ${seed}`);
}

test('whole messages get the decisions and the rows of the general rules', () => {
  const counts = new Map<string, number>();
  for (let seed = 1; seed <= HISTORIES; seed++)
    for (const { decisions } of compared(seed, { hasBudgets: false }))
      for (const kind of decisions.map(kindOf)) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  const missing = MUST_HAPPEN.filter((kind) => !counts.has(kind));
  assert.deepEqual(missing, [], JSON.stringify([...counts]));
  assert.ok((counts.get('transfer row') ?? 0) > 200 * HISTORIES, JSON.stringify([...counts]));
});

test('transfers with budgets get the decisions, the counts and the replies of the general rules', () => {
  const counts = new Map<string, number>();
  const count = (kind: string) => counts.set(kind, (counts.get(kind) ?? 0) + 1);
  for (let seed = 1; seed <= BUDGET_HISTORIES; seed++) {
    let hasLostPending = false;
    /** By account: the last counts that the fast path has logged, and their offset. */
    const last = new Map<number, { readonly counts: string; readonly offset: number }>();
    for (const { event, leader, decisions } of compared(seed, { hasBudgets: true })) {
      if (event.kind === 'lose-leadership') hasLostPending ||= [...last.values()].some(({ offset }) => offset > leader.ledger.lastOffset);
      for (const decision of decisions) {
        count(kindOf(decision));
        if (typeof decision === 'string' || decision.kind !== 'decided') continue;
        const { logged, offset } = decision;
        if (logged instanceof TransferRow || !isCountedTransfer(logged)) continue;
        assert.equal(hex(logged.transferRow.outcome), hex(outcomeOf(logged.effects)));
        if (leader.isPaused) count('counted while paused');
        if (hasLostPending) count('counted after a lost leadership');
        const payers = new Set(legsIn(mutationsOf(logged.effects)).map(({ from }) => from));
        if (payers.size > 1) count('several payers');
        for (const { account, counts: after } of countsIn(logged.effects)) {
          const before = last.get(account);
          // The counts begin with the period of the first one.
          if (before?.counts.length === after.length && before.counts.slice(0, 4) !== after.slice(0, 4)) count('new period');
          if (!payers.has(account) && (before?.offset ?? 0) > leader.ledger.appliedOffset) count('group of two pending transfers');
          last.set(account, { counts: after, offset });
        }
      }
    }
  }
  const missing = MUST_HAPPEN_TO_BUDGETS.filter((kind) => !counts.has(kind));
  assert.deepEqual(missing, [], JSON.stringify([...counts]));
  assert.ok((counts.get('counted transfer') ?? 0) > 100 * BUDGET_HISTORIES, JSON.stringify([...counts]));
});

function fieldsOf(key: string, operation: WireAccountOperation) {
  const fields = { type: 'ledgerline.account.transfer', header: 0, locks: [], seen: undefined, data: new Uint8Array(0) };
  return { ...fields, key: { kind: 'named', bytes: Buffer.from(key) }, accountOperations: [operation] } as const;
}

function payment(key: string, to: string): Uint8Array {
  return encodePacked(fieldsOf(key, { kind: 'leg', from: 'bank', to, amount: 1n, upTo: false }));
}

test('a change of a limit or a grant, and a lost leadership, apply to the rest of a group', () => {
  const requests = new RandomRequests(new Random(1));
  const [columns, rules] = [new MessageLeader(COLUMNS, 0), new MessageLeader(GENERAL_RULES, 0)];
  const play = (event: HistoryEvent): string[] => {
    const [played, expected] = [columns.play(event), rules.play(event)];
    assert.deepEqual(played.decisions.map(decisionText), expected.decisions.map(decisionText));
    assert.deepEqual(readingsOf(played.batch), readingsOf(expected.batch));
    return played.decisions.map(kindOf);
  };
  const admit = (stream: number, count: number) => play({ kind: 'admit', stream, count, timestamp: requests.timestamp });
  const commit = () => play({ kind: 'commit', count: Number.POSITIVE_INFINITY });
  const change = (key: string, operation: WireAccountOperation): void => {
    play({ kind: 'receive', stream: 0, message: { transactions: [encodeTransaction(fieldsOf(key, operation))] } });
    assert.deepEqual(admit(0, 1), ['general row']);
  };
  const rights = {
    name: 'checkout',
    keyPrefix: 'own:',
    debit: ['*'],
    read: ['*'],
    manage: [],
    force: [],
    readTags: [],
    reverseKeys: [],
    readKeys: [],
  };
  play({ kind: 'finalize' });
  play({ kind: 'receive', stream: 0, message: { transactions: [...requests.setup(), requests.firstGrant()] } });
  admit(0, Number.POSITIVE_INFINITY);
  change('grant', { kind: 'grant', ...rights, credit: ['*'] });
  commit();

  const transactions = [1, 2, 3, 4, 5].map((number) => payment(`own:${number}`, 'shop:1'));
  play({ kind: 'receive', stream: 1, message: { transactions, scope: 'checkout', caller: { name: 'checkout', via: '' } } });
  assert.deepEqual(admit(1, 1), ['transfer row']);
  // The account was funded with 40.
  change('limit', { kind: 'update', id: 'shop:1', min: undefined, max: 42n, status: undefined, metadata: undefined });
  assert.deepEqual(admit(1, 2), ['transfer row', 'declined LIMIT_EXCEEDED']);
  play({ kind: 'lose-leadership', count: 0 });
  assert.deepEqual(admit(1, 1), ['transfer row']);
  change('narrower grant', { kind: 'grant', ...rights, credit: ['user:*'] });
  assert.deepEqual(admit(1, 1), ['waits FORBIDDEN']);
  commit();
  assert.deepEqual(stateOf(columns), stateOf(rules));
});

test('a key twice in a group commits once, although an entry is applied in the middle of the group', () => {
  const leader = new MessageLeader(COLUMNS, 0);
  const requests = new RandomRequests(new Random(1));
  const receive = (transactions: Uint8Array[]) => leader.play({ kind: 'receive', stream: 0, message: { transactions } });
  const admit = (count: number) => leader.play({ kind: 'admit', stream: 0, count, timestamp: requests.timestamp }).decisions.map(kindOf);
  const commit = () => leader.play({ kind: 'commit', count: Number.POSITIVE_INFINITY });
  leader.play({ kind: 'finalize' });
  receive(requests.setup());
  admit(Number.POSITIVE_INFINITY);
  commit();
  receive(['a', 'b', 'c'].map((key) => payment(key, 'shop:1')));
  receive(['d', 'e', 'e', 'd'].map((key) => payment(key, 'shop:2')));
  assert.deepEqual(new Set(admit(4)), new Set(['transfer row']));
  commit();
  assert.deepEqual(admit(3), ['transfer row', 'waits duplicate', 'answered duplicate']);
});
