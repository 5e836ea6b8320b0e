// Admission from columns must decide exactly as the rules do. Two leaders get the same submissions, one of them
// without their columns, and their logs must read the same. All random tests have fixed seeds.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, test } from 'node:test';
import { byteStringOf, encodeTags, encodeTransaction, filterPredicate, type WireAccountOperation } from '@ledgerline/client/internal';
import fc from 'fast-check';
import { readBatch } from '#client-sdk/dist/src/read/batch-payload.js';
import { ByteWriter, byteString, decimalLength } from '#model/bytes.js';
import { TransferRow } from '#model/transfer-row.js';
import { AccountLookup, type RequiredLookups } from '../../../../consensus/ledger/account-lookup.ts';
import { type AdmissionDecision, Ledger } from '../../../../consensus/ledger/ledger.ts';
import { encodeTables } from '../../../../consensus/ledger/tables.ts';
import type { AccountRequest } from '../../../../consensus/vocabulary/accounts.ts';
import {
  type BatchItem,
  type BatchRow,
  batchContent,
  batchOutcomes,
  batchPrefix,
  batchReader,
  batchRows,
  batchTransactions,
  encodeBatch,
  isBatch,
} from '../../../../consensus/vocabulary/batch.ts';
import { legsIn } from '../../../../consensus/vocabulary/effects.ts';
import { KEY_ROW_BYTES } from '../../../../consensus/vocabulary/key-rows.ts';
import { postedOf, visitLegs } from '../../../../consensus/vocabulary/posted.ts';
import type { Entry, Submission } from '../../../../consensus/vocabulary/types.ts';
import { logInFormat2 } from '../../../support/format-2-writer.ts';
import { encodePacked } from '../../../support/packed-request.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';
import { runsOf, sized } from '../../../support/property-runs.ts';
import { GENEROUS_LIMITS } from '../../../support/submissions.ts';

const RUNS = { numRuns: runsOf(300, { quick: 20 }), seed: 27_001 };
const LIMITS = { ...GENEROUS_LIMITS, transactionBytesMax: 128 * 1024 };
const SAFE = BigInt(Number.MAX_SAFE_INTEGER);
const IDS = ['bank', 'a', 'b', Buffer.from('é'.repeat(100)).toString('latin1'), 'late'];

const TRANSFER = 'ledgerline.account.transfer';
const FILTERS = [{ types: [TRANSFER] }, { headers: [0] }, { lockPrefixes: [new Uint8Array(0)] }].map((condition) =>
  filterPredicate({ types: [], headers: [], lockPrefixes: [], ...condition }),
);

type Extras = Partial<Parameters<typeof encodeTransaction>[0]> & Pick<AccountRequest, 'caller'>;

const hex = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? []).toString('hex');

class Leader {
  format = 3;
  readonly ledger = new Ledger({ limits: LIMITS, namedKeysIndexedThrough: 0 });
  readonly restoreWriter = logInFormat2(this.ledger, () => this.format === 2);
  readonly #pending: BatchItem[] = [];

  admit(submission: Submission): AdmissionDecision {
    const absent = { record: undefined, appliedOffset: this.ledger.appliedOffset };
    const lookup = new AccountLookup();
    const wanted: RequiredLookups = { ids: new Map(), offsets: new Set() };
    this.ledger.listRequiredLookups(submission.accounts ?? assert.fail('it has operations'), lookup, wanted);
    for (const id of wanted.ids.keys()) lookup.records.set(id, absent);
    const decision = this.ledger.admit(submission, absent, 1000, lookup);
    if (decision.kind === 'decided') this.#pending.push(decision.logged);
    return decision;
  }

  /** Applies one batch, and returns it. */
  commit(countMax: number): { payload: Uint8Array; count: number } {
    const items = this.#pending.splice(0, countMax);
    const payload = encodeBatch(items);
    this.ledger.apply({ firstOffset: this.ledger.appliedOffset + 1, payload, count: items.length });
    return { payload, count: items.length };
  }

  /** The snapshot, and the records of the key index. A plain transfer has other content than its general row. */
  get state(): unknown {
    const { rows } = this.ledger.namedKeysToIndex(Number.POSITIVE_INFINITY);
    const records = Array.from({ length: rows.length / KEY_ROW_BYTES }, (_, at) =>
      rows.subarray(at * KEY_ROW_BYTES, (at + 1) * KEY_ROW_BYTES),
    );
    return [[...encodeTables(this.ledger.dumpTables())].map(hex), records.map((row) => hex(row.at(-1) === 0 ? row.subarray(0, 24) : row))];
  }
}

function viewOf(row: BatchRow): unknown {
  const posted = postedOf(row);
  const mutations = posted.mutations();
  const legs = legsIn(mutations).flatMap(({ from, to }) => [posted.legsOf(from), posted.legsOf(to)]);
  const matches = FILTERS.map((isMatch) => isMatch(posted));
  return { label: posted.label(), outcome: posted.decodeOutcome(), mutations, legs, matches };
}

/** The legs that a report reads after the first transaction, each with its offset and value date. */
function reportedLegs(entry: Entry): unknown {
  const legs: unknown[] = [];
  let transaction: number[] = [];
  const isSelected = (offset: number, effectiveAt: number): boolean => {
    transaction = [offset, effectiveAt];
    return true;
  };
  const handleLeg = (...leg: unknown[]): unknown => legs.push([transaction, leg]);
  visitLegs(entry, { from: 2, to: entry.count }, { isSelected, handleLeg, handlePeriodClose: () => undefined });
  return legs;
}

/** All that the readers of a batch get from it. */
function readingsOf({ payload, count }: ReturnType<Leader['commit']>): unknown {
  if (count === 0) return [];
  assert.ok(isBatch(payload, count) && !isBatch(payload, count + 1) && !isBatch(payload.subarray(0, -1), count));
  assert.deepEqual(batchContent(payload, count), { transactions: batchTransactions(payload), outcomes: batchOutcomes(payload, count) });
  const read = batchReader(payload, count);
  return {
    rows: batchRows(payload, count).map((row, at) => [row.keyId, read(at).transaction, ...row.lockIds].map(hex)),
    posted: batchRows(payload, count).map(viewOf),
    reported: reportedLegs({ payload, count, firstOffset: 1, timestamp: 1000 } as Entry),
    tail: [batchTransactions(payload), ...(batchOutcomes(payload, count) ?? [])].map(hex),
    receipts: readBatch(payload, count)?.map(({ transaction, outcome }) => [hex(transaction), hex(outcome)]) ?? assert.fail('unreadable'),
    prefix: readingsOf({ payload: batchPrefix(payload, count >> 1), count: count >> 1 }),
  };
}

function encoded(
  name: string,
  accountOperations: readonly WireAccountOperation[],
  extras: Extras = {},
  encode = encodeTransaction,
): Buffer {
  const key = { kind: 'named', bytes: Buffer.from(name) } as const;
  return encode({
    type: TRANSFER,
    header: 0,
    locks: [],
    key,
    seen: undefined,
    data: new Uint8Array(0),
    accountOperations,
    ...extras,
  });
}

class Leaders {
  readonly fast = new Leader();
  readonly general = new Leader();
  #keys = 0;

  constructor(format = 3) {
    this.fast.format = this.general.format = format;
    // The date makes both snapshots record that they have data of format 3.
    const annotations = format === 3 ? { effectiveAt: 0, tags: '' } : undefined;
    this.admit(IDS.slice(0, -1).map((id) => open(id, id === 'bank' ? null : 0n)));
    this.admit([leg('bank', 'a', 20n), leg('bank', 'b', 20n)], { annotations });
    this.commit(2);
  }

  /** Asserts that both decide the same. Returns whether the columns have accepted it. */
  admit(accountOperations: readonly WireAccountOperation[], extras: Extras = {}): boolean {
    const submission: Submission = parseEnvelope(encoded(`key-${this.#keys++}`, accountOperations, extras), LIMITS);
    const accounts = submission.accounts ?? assert.fail('it has operations');
    accounts.caller = extras.caller;
    const { key, content, seen, locks, isVoid, hasDeltas, bytes } = submission;
    const { operations, keyBytes, annotations, caller } = accounts;
    const decision = this.fast.admit(submission);
    const expected = this.general.admit({
      key,
      content,
      seen,
      locks,
      isVoid,
      hasDeltas,
      bytes,
      accounts: { operations, keyBytes, annotations, caller },
    });
    const shown = (one: AdmissionDecision): unknown =>
      one.kind === 'decided' ? batchRows(encodeBatch([one.logged]), 1).map((row) => [viewOf(row), hex(row.outcome)]) : one;
    assert.deepEqual(shown(decision), shown(expected));
    return decision.kind === 'decided' && decision.logged instanceof TransferRow;
  }

  commit(count: number): void {
    const [batch, expected] = [this.fast.commit(count), this.general.commit(count)];
    if (this.fast.format < 3) assert.deepEqual(batch, expected);
    else assert.deepEqual(readingsOf(batch), readingsOf(expected));
  }
}

function open(id: string, min: bigint | null, asset = 'EUR/2'): WireAccountOperation {
  return { kind: 'open', id, asset, min, max: null, metadata: '{}' };
}

function leg(from: string, to: string, amount: bigint, upTo = false): Extract<WireAccountOperation, { kind: 'leg' }> {
  return { kind: 'leg', from, to, amount, upTo };
}

function update(id: string, changes: Partial<Extract<WireAccountOperation, { kind: 'update' }>>): WireAccountOperation {
  return { kind: 'update', id, min: undefined, max: undefined, status: undefined, metadata: undefined, ...changes };
}

const id = fc.constantFrom(...IDS);
const pair = fc.shuffledSubarray(IDS, { minLength: 2, maxLength: 2 }) as fc.Arbitrary<[string, string]>;
const small = fc.bigInt(0n, 12n);
const amount = fc.oneof(
  { weight: 12, arbitrary: small },
  {
    weight: 1,
    arbitrary: fc.constantFrom(
      2n ** 31n,
      2n ** 32n,
      10n ** 9n,
      10n ** 15n - 1n,
      SAFE / 2n - 60n,
      SAFE / 2n,
      SAFE - 60n,
      SAFE + 2n,
      2n ** 64n,
    ),
  },
);
const limit = fc.oneof(fc.bigInt(-30n, 60n), fc.constantFrom(null, SAFE + 2n, -SAFE - 2n));
const hold = fc.constantFrom('h1', 'h2', 'h3');
const other: fc.Arbitrary<WireAccountOperation> = fc.oneof(
  fc.constantFrom('EUR/2', 'USD/2').map((asset) => open('late', null, asset)),
  fc.tuple(id, limit).map(([one, min]) => update(one, { min })),
  fc.tuple(id, limit).map(([one, max]) => update(one, { max })),
  fc.tuple(id, fc.constantFrom('open', 'open', 'frozen', 'closed')).map(([one, status]) => update(one, { status })),
  fc
    .tuple(hold, pair, amount)
    .map(([name, [from, to], held]) => ({ kind: 'hold', hold: name, from, to, amount: held, expiresInMs: undefined }) as const),
  hold.map((name) => ({ kind: 'capture', hold: name, amount: undefined, keepRest: false }) as const),
  fc.nat(30).map((number) => ({ kind: 'reverse', of: { kind: 'named', bytes: Buffer.from(`key-${number}`) } }) as const),
);
const anyLeg = fc.tuple(pair, amount, fc.boolean()).map(([[from, to], moved, upTo]) => leg(from, to, moved, upTo));
const TAGS = encodeTags([
  { name: byteStringOf('é'), value: byteStringOf('€') },
  { name: 'order', value: 'v'.repeat(128) },
]);
const EXTRAS: readonly Extras[] = [
  { type: 'pä.v1' },
  { header: 7 },
  { seen: 1 },
  { data: Buffer.alloc(200, 1) },
  { locks: [{ mode: 'write', name: Buffer.from('lock') }] },
  { key: { kind: 'named', bytes: Buffer.from('réused') } },
  { key: { kind: 'generated', bytes: Buffer.alloc(16) } },
  { annotations: { effectiveAt: undefined, tags: TAGS } },
  { annotations: { effectiveAt: -62_135_510_400_000, tags: TAGS } },
  { annotations: { effectiveAt: 0, tags: '' } },
  { caller: { name: 'checkout', via: '' } },
  { caller: { name: byteStringOf('café'), via: byteStringOf('pörtal') } },
];
const extras = fc.subarray([...EXTRAS], { maxLength: 3 }).map((parts): Extras => Object.assign({}, ...parts));
/** A transaction, or a number of transactions to commit. */
const step = fc.oneof(
  { weight: 6, arbitrary: fc.array(anyLeg, { minLength: 1, maxLength: 3 }) },
  { weight: 2, arbitrary: other.map((operation) => [operation]) },
  { weight: 1, arbitrary: fc.nat(8) },
);

describe('admission from columns', () => {
  for (const format of [2, 3]) {
    test(`has the effects of the rules in cluster format ${format}, whatever is pending`, () => {
      let transferRows = 0;
      fc.assert(
        fc.property(fc.array(fc.tuple(step, extras), { minLength: 20, maxLength: 60 }), (steps) => {
          const leaders = new Leaders(format);
          for (const [one, more] of steps) {
            if (typeof one === 'number') leaders.commit(one);
            else if (leaders.admit(one, format === 3 ? more : { ...more, annotations: undefined })) transferRows++;
          }
          leaders.commit(Number.POSITIVE_INFINITY);
          assert.deepEqual(leaders.fast.state, leaders.general.state);
        }),
        RUNS,
      );
      assert.ok(
        format === 3 ? transferRows > sized({ quick: 2, full: 3 }) * RUNS.numRuns : transferRows === 0,
        `${transferRows} transfer rows`,
      );
    });
  }

  test('leaves more than 64 legs, and a row of more than 65,535 bytes, to the rules', () => {
    const leaders = new Leaders();
    const pay = leg('bank', 'a', 0n);
    assert.deepEqual(
      [64, 65].map((length) => leaders.admit(Array.from({ length }, () => pay))),
      [true, false],
    );
    const sizes = Array.from({ length: 20 }, (_, at) => 65_460 + at);
    const accepted = sizes.map((size) => leaders.admit([pay], { data: Buffer.alloc(size) }));
    assert.ok(accepted[0] === true && accepted.at(-1) === false);
    leaders.commit(Number.POSITIVE_INFINITY);
  });

  // Both leaders share the parser, so their comparison cannot show that it drops a field.
  test('leaves a transfer with a lock, a state change or a generated key to the rules, which log them', () => {
    const leaders = new Leaders();
    const name = Buffer.from('lock');
    const locks = [{ mode: 'write', name }] as const;
    const all: Extras[] = [
      { locks },
      { locks, deltas: [{ kind: 'delete', key: name }] },
      { key: { kind: 'generated', bytes: Buffer.alloc(16) } },
    ];
    for (const more of all) assert.equal(leaders.admit([leg('bank', 'a', 1n)], more), false);
    assert.deepEqual(
      batchRows(leaders.fast.commit(3).payload, 3).map(({ keyKind, lockIds, hasDeltas }) => [keyKind, lockIds.length, hasDeltas]),
      [
        ['named', 1, false],
        ['named', 1, true],
        ['generated', 0, false],
      ],
    );
  });

  test('accepts up to each limit, and counts held amounts', () => {
    const leaders = new Leaders();
    leaders.admit([update('b', { max: 30n }), { kind: 'hold', hold: 'h', from: 'a', to: 'b', amount: 5n, expiresInMs: undefined }]);
    assert.deepEqual([leaders.admit([leg('a', 'bank', 16n)]), leaders.admit([leg('a', 'bank', 15n)])], [false, true]);
    assert.deepEqual([leaders.admit([leg('bank', 'b', 6n)]), leaders.admit([leg('bank', 'b', 5n)])], [false, true]);
  });

  test('tells apart the accounts whose ids have the same hash', () => {
    const leaders = new Leaders();
    const { table } = leaders.fast.ledger.accounts;
    // The hash takes two bytes at a time, and pads an odd length with 0.
    const ids = ['same', 'sam', 'sam\0'];
    leaders.admit([open('same', 0n), open('sam', 0n)]);
    leaders.commit(1);
    assert.equal(leaders.admit([leg('bank', 'sam\0', 1n)]), false);
    leaders.admit([open('sam\0', 0n)]);
    leaders.commit(2);
    assert.equal(table.hashOf(table.count - 1), table.hashOf(table.count - 2));
    assert.ok(leaders.admit(ids.map((one, at) => leg('bank', one, BigInt(at + 1)))));
    assert.ok(leaders.admit([leg('sam\0', 'sam', 3n)]));
    leaders.commit(2);
    assert.deepEqual(
      ids.map((one) => table.read(table.find(one) ?? -1).credits),
      [1n, 5n, 3n],
    );
  });

  test('leaves counters above 2^52 - 1 to the rules', () => {
    for (const pending of [0, 1]) {
      const leaders = new Leaders();
      leaders.admit([leg('bank', 'a', SAFE / 2n - 41n)]);
      leaders.commit(1 - pending);
      assert.deepEqual(
        [1, 2, 3].map(() => leaders.admit([leg('bank', 'b', 1n)])),
        [true, false, false],
      );
    }
  });
});

describe('the key of a plain transfer', () => {
  const pay = leg('bank', 'a', 2n ** 32n + 5n);
  const canonical = encoded('k', [pay]);
  /** The same transaction with an explicit header of 0. */
  const unusual = Buffer.concat([Buffer.of(0x7a, canonical.length), canonical.subarray(2), Buffer.of(0x10, 0)]);
  const locked = encoded('k', [pay], { seen: 1, locks: [{ mode: 'write', name: Buffer.from('lock') }] });
  const packed = encoded('k', [pay], {}, encodePacked);
  const others = [
    ...[leg('bank', 'a', 5n), { ...pay, to: 'b' }, { ...pay, upTo: true }].map((one) => encoded('k', [one], {}, encodePacked)),
    ...[leg('bank', 'a', 5n), leg('bank', 'a', 2n ** 32n), { ...pay, to: 'b' }, { ...pay, from: 'b' }, { ...pay, to: 'late' }].map((one) =>
      encoded('k', [one]),
    ),
    ...[[{ ...pay, upTo: true }], [{ ...pay, force: true }], [pay, pay]].map((operations) => encoded('k', operations)),
    ...EXTRAS.filter(({ type, header, data, annotations }) => type ?? header ?? data ?? annotations).map((more) =>
      encoded('k', [pay], more),
    ),
    encoded('k', [pay], { deltas: [{ kind: 'record', data: Buffer.from('x') }] }),
  ];
  const resultOf = (leader: Leader, bytes: Buffer): string => {
    const decision = leader.admit(parseEnvelope(bytes, LIMITS));
    if (!('result' in decision)) return decision.kind;
    return decision.result.kind === 'refused' ? decision.result.code : `duplicate of ${decision.result.offset}`;
  };

  for (const [name, first] of Object.entries({ canonical, unusual, locked, packed })) {
    for (const format of [2, 3]) {
      test(`matches every retry and nothing else, after the ${name} request in format ${format}`, () => {
        const { fast: leader } = new Leaders(format);
        assert.equal(resultOf(leader, first), 'decided');
        leader.format = 3;
        for (const committed of [0, 1]) {
          leader.commit(committed);
          for (const retry of [canonical, unusual, locked, packed]) assert.equal(resultOf(leader, retry), 'duplicate of 3');
          for (const other of others) assert.equal(resultOf(leader, other), 'KEY_REUSED');
        }
      });
    }
  }
});

describe('a transfer row', () => {
  const logged = (): Uint8Array => {
    const leaders = new Leaders();
    leaders.admit([leg('bank', 'a', 3n)]);
    return leaders.fast.commit(1).payload;
  };

  test('has the layout of FORMAT.md', () => {
    const keyId = createHash('sha256').update('key-2').digest('hex').slice(0, 32);
    const row = `2800 03 ${keyId} 00 02 55 04 62616e6b 01 02 2e 01 61 03 2a 05 6b65792d32`;
    assert.equal(hex(logged()), `31000000 ffffffffffffffff ${row} 02`.replaceAll(' ', ''));
  });

  test('halts a follower that computes another balance or link', () => {
    for (const [at, message] of [
      [33, /the same balances/],
      [32, /links to the previous transaction/],
    ] as const) {
      const payload = logged();
      payload[at] = 1;
      assert.throws(() => new Leaders().fast.ledger.apply({ firstOffset: 3, payload, count: 1 }), message);
    }
  });

  test('is applied to a table of many pages', () => {
    const { fast: leader } = new Leaders();
    const admit = (key: string, operations: WireAccountOperation[]) => leader.admit(parseEnvelope(encoded(key, operations), LIMITS));
    const requests = sized({ quick: 4, full: 32 });
    const last = `${requests - 1}:2047`;
    for (let page = 0; page < requests; page++)
      admit(
        `open-${page}`,
        Array.from({ length: 2048 }, (_, at) => open(`${page}:${at}`, 0n)),
      );
    leader.commit(requests);
    admit('first', [leg('bank', last, 3n)]);
    admit('second', [leg(last, '0:0', 1n)]);
    assert.ok(batchRows(leader.commit(2).payload, 2).every((row) => row instanceof TransferRow));
    const { table } = leader.ledger.accounts;
    const { debits, credits } = table.read(table.count - 1, last);
    assert.deepEqual([table.count, debits, credits], [4 + 2048 * requests, 1n, 3n]);
  });

  test('is data of format 3 on a node that has not adopted it', () => {
    const { ledger } = new Leaders(2).fast;
    ledger.apply({ firstOffset: 3, payload: logged(), count: 1 });
    assert.equal(ledger.accounts.dataFormat, 3);
  });

  test('with any flipped bit is either read from a receipt file or rejected with WireError', () => {
    const payload = logged();
    for (let bit = 0; bit < 8 * payload.length; bit++) {
      try {
        readBatch(payload.with(bit >> 3, (payload[bit >> 3] as number) ^ (1 << (bit % 8))), 1);
      } catch (error) {
        assert.equal((error as Error).name, 'WireError');
      }
    }
  });
});

test('a safe integer is written in decimal', () => {
  const powers = Array.from({ length: 16 }, (_, exponent) => 10 ** exponent);
  const edges = [...powers, 9_007_199e9, Number.MAX_SAFE_INTEGER].flatMap((value) => [value - 1, value, 1 - value, -value]);
  for (const value of [...edges, ...fc.sample(fc.maxSafeInteger(), RUNS)]) {
    const writer = new ByteWriter();
    writer.decimal(value, decimalLength(value));
    assert.equal(byteString(writer.take()), `${value}`);
  }
});
