// The fast path of admission must decide exactly as the rules do. Two leaders get the same submissions, one of them
// without their packed legs, and must log the same bytes. All random tests have fixed seeds.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { encodeTransaction, type WireAccountOperation } from '@ledgerline/client/internal';
import fc from 'fast-check';
import { AccountLookup, type RequiredLookups } from '../../../../consensus/ledger/account-lookup.ts';
import { Ledger } from '../../../../consensus/ledger/ledger.ts';
import type { AccountRequest } from '../../../../consensus/vocabulary/accounts.ts';
import { batchRows, encodeBatch } from '../../../../consensus/vocabulary/batch.ts';
import { ByteWriter, byteString, decimalLength } from '../../../../consensus/vocabulary/bytes.ts';
import type { Submission } from '../../../../consensus/vocabulary/types.ts';
import { parseEnvelope } from '../../../../rpc/protocol/envelope.ts';
import { GENEROUS_LIMITS } from '../../../support/submissions.ts';

const RUNS = { numRuns: 300, seed: 27_001 };
const LIMITS = { ...GENEROUS_LIMITS, transactionBytesMax: 4096 };
const SAFE = BigInt(Number.MAX_SAFE_INTEGER);
const IDS = ['bank', 'a', 'b', 'c'.repeat(200), 'late'];

class Leader {
  readonly #ledger = new Ledger({ limits: LIMITS, namedKeysIndexedThrough: 0 });
  readonly #pending: Submission[] = [];

  /** Returns the logged bytes, or the kind of the decision if nothing is logged. */
  admit(submission: Submission, probed: AccountRequest): string {
    const absent = { record: undefined, appliedOffset: this.#ledger.appliedOffset };
    const lookup = new AccountLookup();
    const wanted: RequiredLookups = { ids: new Map(), offsets: new Set() };
    this.#ledger.listRequiredLookups(probed, lookup, wanted);
    for (const id of wanted.ids.keys()) lookup.records.set(id, absent);
    const decision = this.#ledger.admit(submission, absent, 1000, lookup);
    if (decision.kind !== 'decided') return decision.kind;
    this.#pending.push(decision.logged);
    return Buffer.from(encodeBatch([decision.logged])).toString('hex');
  }

  commit(count: number): void {
    for (const logged of this.#pending.splice(0, count))
      this.#ledger.apply({ firstOffset: this.#ledger.appliedOffset + 1, rows: batchRows(encodeBatch([logged]), 1) });
  }
}

class Leaders {
  readonly #fast = new Leader();
  readonly #general = new Leader();
  #keys = 0;

  constructor() {
    this.admit(IDS.slice(0, -1).map((id) => open(id, id === 'bank' ? null : 0n)));
    this.admit([leg('bank', 'a', 20n), leg('bank', 'b', 20n)]);
    this.commit(2);
  }

  /** Asserts that both log the same. Returns whether the fast path has accepted it, without reading `operations`. */
  admit(accountOperations: readonly WireAccountOperation[]): boolean {
    const key = { kind: 'named', bytes: Buffer.from(`key-${this.#keys++}`) } as const;
    const fields = { type: 't', header: 0, locks: [], key, seen: undefined, data: new Uint8Array(0), accountOperations };
    const submission: Submission = parseEnvelope(encodeTransaction(fields), LIMITS);
    const { operations, keyBytes, packed } = submission.accounts ?? assert.fail('it has operations');
    const general = { operations, keyBytes };
    let isFast = true;
    const watched = {
      ...(packed === undefined ? {} : { packed }),
      keyBytes,
      get operations() {
        isFast = false;
        return operations;
      },
    };
    const logged = this.#fast.admit({ ...submission, accounts: watched }, general);
    assert.equal(logged, this.#general.admit({ ...submission, accounts: general }, general));
    return isFast;
  }

  commit(count: number): void {
    this.#fast.commit(count);
    this.#general.commit(count);
  }
}

function open(id: string, min: bigint | null, asset = 'EUR/2'): WireAccountOperation {
  return { kind: 'open', id, asset, min, max: null, metadata: '{}' };
}

function leg(from: string, to: string, amount: bigint, upTo = false): WireAccountOperation {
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
  { weight: 1, arbitrary: fc.constantFrom(2n ** 31n, 2n ** 32n, 10n ** 9n, 10n ** 15n - 1n, SAFE / 2n, SAFE - 60n, SAFE + 2n, 2n ** 64n) },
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
/** A transaction, or a number of transactions to commit. */
const step = fc.oneof(
  { weight: 6, arbitrary: fc.array(anyLeg, { minLength: 1, maxLength: 3 }) },
  { weight: 2, arbitrary: other.map((operation) => [operation]) },
  { weight: 1, arbitrary: fc.nat(8) },
);

describe('the fast path of admission', () => {
  test('logs the same bytes as the rules, whatever is pending', () => {
    let fast = 0;
    fc.assert(
      fc.property(fc.array(step, { minLength: 20, maxLength: 60 }), (steps) => {
        const leaders = new Leaders();
        for (const one of steps) {
          if (typeof one === 'number') leaders.commit(one);
          else if (leaders.admit(one)) fast++;
        }
        leaders.commit(Number.POSITIVE_INFINITY);
      }),
      RUNS,
    );
    assert.ok(fast > 3 * RUNS.numRuns, `only ${fast} transactions took the fast path`);
  });

  test('accepts up to each limit, and counts held amounts', () => {
    const leaders = new Leaders();
    leaders.admit([update('b', { max: 30n }), { kind: 'hold', hold: 'h', from: 'a', to: 'b', amount: 5n, expiresInMs: undefined }]);
    assert.deepEqual([leaders.admit([leg('a', 'bank', 16n)]), leaders.admit([leg('a', 'bank', 15n)])], [false, true]);
    assert.deepEqual([leaders.admit([leg('bank', 'b', 6n)]), leaders.admit([leg('bank', 'b', 5n)])], [false, true]);
  });

  test('leaves counters above 2^53 - 1 to the rules', () => {
    for (const pending of [0, 1]) {
      const leaders = new Leaders();
      leaders.admit([leg('bank', 'a', SAFE - 41n)]);
      leaders.commit(1 - pending);
      assert.deepEqual(
        [1, 2, 3].map(() => leaders.admit([leg('bank', 'b', 1n)])),
        [true, false, false],
      );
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
