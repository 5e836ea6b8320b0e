// Account operations in a submitted transaction, and their outcomes in a response. The generated protobufjs code is the
// reference. All random tests have fixed seeds.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, test } from 'node:test';
import * as codec from '@ledgerline/client/internal';
import fc from 'fast-check';
import { ledgerline } from '#client-sdk/gen/client.js';
import { Random } from '../../../../cmd/shared/random.ts';
import { type Envelope, EnvelopeError, envelopeKey } from '../../../../rpc/protocol/envelope.ts';
import { encodeSubmitResponse } from '../../../../rpc/protocol/submit-codec.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';
import { reencode } from '../../../support/reencode.ts';
import { decodeSubmitRequest } from '../../../support/submit-request.ts';
import { admissibleTransaction, record, text } from './arbitraries.ts';

type Operation = codec.WireAccountOperation;
type Message = ledgerline.client.v1.AccountOperation.$Properties;

const v1 = ledgerline.client.v1;
const LIMITS = { transactionBytesMax: 1024 * 1024, locksMax: 8 };
const RUNS = { numRuns: 300, seed: 26_001 };
const MAX = 2n ** 128n - 1n;
const BASE = {
  type: 't',
  header: 0,
  locks: [],
  key: { kind: 'named', bytes: Buffer.from('k') },
  seen: undefined,
  data: Buffer.alloc(0),
} as const;
const LEG = { kind: 'leg', from: 'a', to: 'b', amount: 5n, upTo: false } as const;

const maybe = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined });
const kind = <const T>(value: T) => fc.constant(value);
const ascii = fc.oneof(fc.string({ minLength: 1 }), fc.string({ minLength: 120, maxLength: 256 }));
const id = fc.oneof(ascii, text.map(codec.byteStringOf));
const amount = fc.oneof(fc.constantFrom(0n, 10n ** 15n - 1n, 10n ** 15n, 2n ** 53n + 1n, MAX), fc.bigInt(0n, 99_999n), fc.bigInt(0n, MAX));
const min = fc.option(amount.map((value) => -value));
const max = fc.option(amount);
const signed = fc.oneof(
  amount,
  amount.map((value) => -value),
);
const bounds = maybe(
  record({ eq: maybe(signed), gte: maybe(signed), lte: maybe(signed) }).filter(({ eq, gte, lte }) => (eq ?? gte ?? lte) !== undefined),
);
const metadata = fc.oneof(
  kind('{}'),
  text.map((name) => codec.byteStringOf(JSON.stringify({ name }))),
);
const differ = ({ from, to }: { readonly from: string; readonly to: string }): boolean => from !== to;
const plainLeg = record({ kind: kind('leg'), from: ascii, to: ascii, amount: fc.bigInt(0n, 10n ** 15n - 1n), upTo: fc.boolean() }).filter(
  differ,
);
const source = record({ account: id, atMost: maybe(amount), keep: maybe(signed) });
const sources = fc.uniqueArray(source, { minLength: 1, maxLength: 16, selector: ({ account }) => account });
const boundedLeg = { kind: kind('leg'), to: id, amount, upTo: fc.boolean(), atLeast: maybe(amount) };
const refund = { kind: kind('reverse'), of: kind({ kind: 'named', bytes: Buffer.from('k') }), force: fc.boolean() };
const operation: fc.Arbitrary<Operation> = fc.oneof(
  fc
    .oneof(
      record({ ...boundedLeg, from: id }).filter(differ),
      record({ ...boundedLeg, from: kind(''), sources }).filter((leg) => leg.sources.every(({ account }) => account !== leg.to)),
    )
    .filter((leg) => (leg.upTo ? (leg.atLeast ?? 1n) <= leg.amount : leg.atLeast === undefined)),
  fc.oneof(
    record({ ...refund, amount: amount.filter(Boolean) }),
    record({ ...refund, amounts: fc.array(amount).filter((list) => list.some(Boolean)) }),
    record({ ...refund, reinstate: fc.boolean() }),
  ),
  record({ kind: kind('leg'), from: id, to: id, amount, upTo: fc.boolean() }).filter(differ),
  record({ kind: kind('open'), id, asset: fc.constantFrom('EUR/2', codec.byteStringOf('€')), min, max, metadata }),
  record({
    kind: kind('update'),
    id,
    min: maybe(min),
    max: maybe(max),
    status: maybe(fc.constantFrom('open' as const, 'frozen' as const, 'closed' as const)),
    metadata: maybe(metadata),
  }),
  record({ kind: kind('hold'), hold: id, from: id, to: id, amount, expiresInMs: fc.constantFrom(undefined, 0, 300, 2 ** 52) }).filter(
    differ,
  ),
  record({ kind: kind('capture'), hold: id, amount: maybe(amount), keepRest: fc.boolean() }),
  record({ kind: kind('release'), hold: id }),
  record({ kind: kind('adjust'), hold: id, by: signed, expiresAt: fc.constantFrom(undefined, 0, -1, 2 ** 41) }),
  record({ kind: kind('require'), account: id, balance: bounds, available: bounds, heldDebits: bounds, heldCredits: bounds }),
  record({
    kind: kind('reverse'),
    of: fc.oneof(
      record({ kind: kind('named'), bytes: fc.uint8Array({ minLength: 1, maxLength: 64 }) }),
      kind({ kind: 'generated', bytes: Buffer.alloc(16).fill(7, 8) }),
    ),
  }),
);
const operations = fc.oneof(fc.array(plainLeg, { minLength: 1, maxLength: 4 }), fc.array(operation, { minLength: 1, maxLength: 4 }));

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
const digest = (bytes: Uint8Array): Uint8Array => Uint8Array.from(createHash('sha256').update(bytes).digest().subarray(0, 16));
const withOperations = (logged: Uint8Array, accountOperations: readonly Operation[]): Buffer =>
  codec.encodeTransaction({ ...codec.parseTransaction(logged), accountOperations });
const transactionOf = (accountOperations: readonly Operation[], type = 't'): Buffer =>
  codec.encodeTransaction({ ...BASE, type, accountOperations });

/** A transaction with these operations, encoded by the generated code. */
function generated(accountOperations: Message[]): Uint8Array {
  return v1.SubmitRequest.encode({ transactions: [{ type: 't', namedKey: Buffer.from('k'), accountOperations }] }).finish();
}

/** A transaction with one operation, given in hexadecimal. It has fewer than 120 bytes. */
function raw(operationHex: string): Buffer {
  const bytes = operationHex.length / 2;
  return Buffer.concat([
    Buffer.of(0x7a, bytes + 8),
    Buffer.from('0a01742a016b52', 'hex'),
    Buffer.of(bytes),
    Buffer.from(operationHex, 'hex'),
  ]);
}

/** The operation as client.proto describes it, without default values. */
function messageOf(one: Operation): Message {
  const utf8 = codec.textOfBytes;
  const limit = (value: bigint | null | undefined) => (value === undefined ? undefined : String(value ?? 'none'));
  const fields = (): object => {
    switch (one.kind) {
      case 'leg':
        return {
          from: utf8(one.from) || undefined,
          sources: one.sources?.map(({ account, atMost, keep }) => ({ account: utf8(account), atMost: limit(atMost), keep: limit(keep) })),
          atLeast: limit(one.atLeast),
          to: utf8(one.to),
          amount: `${one.amount}`,
          upTo: one.upTo || undefined,
          force: one.force || undefined,
        };
      case 'open': {
        const limits = { min: one.min === 0n ? undefined : limit(one.min), max: limit(one.max ?? undefined) };
        return { id: utf8(one.id), asset: utf8(one.asset), ...limits, metadata: one.metadata === '{}' ? undefined : utf8(one.metadata) };
      }
      case 'update': {
        const status = one.status && { open: 1, frozen: 2, closed: 3 }[one.status];
        return { id: utf8(one.id), min: limit(one.min), max: limit(one.max), status, metadata: one.metadata && utf8(one.metadata) };
      }
      case 'hold':
        return { id: utf8(one.hold), from: utf8(one.from), to: utf8(one.to), amount: `${one.amount}`, expiresInMs: one.expiresInMs };
      case 'capture':
        return { hold: utf8(one.hold), amount: one.amount?.toString(), keepRest: one.keepRest || undefined };
      case 'release':
        return { hold: utf8(one.hold) };
      case 'reverse':
        return {
          of: { [one.of.kind]: one.of.bytes },
          force: one.force || undefined,
          amount: limit(one.amount),
          amounts: one.amounts?.map(String),
          reinstate: one.reinstate || undefined,
        };
      case 'closePeriod':
        return { before: one.before };
      case 'grant': {
        const lists = (['debit', 'credit', 'read', 'manage', 'force'] as const).filter((right) => one[right].length > 0);
        return {
          name: utf8(one.name),
          keyPrefix: utf8(one.keyPrefix),
          ...Object.fromEntries(lists.map((right) => [right, one[right].map(utf8)])),
        };
      }
      case 'revoke':
        return { name: utf8(one.name) };
      case 'adjust':
        return { hold: utf8(one.hold), by: `${one.by}`, expiresAt: one.expiresAt };
      case 'require': {
        const [balance, available, heldDebits, heldCredits] = [one.balance, one.available, one.heldDebits, one.heldCredits].map(
          (given) => given && { eq: given.eq?.toString(), gte: given.gte?.toString(), lte: given.lte?.toString() },
        );
        return { account: utf8(one.account), balance, available, heldDebits, heldCredits };
      }
    }
  };
  return { [one.kind]: fields() };
}

function fieldsOf({ key, content, seen, locks, isVoid, hasDeltas, bytes, commitBefore, pipelining, accounts }: Envelope): Envelope {
  const request = accounts && { accounts: { operations: accounts.operations, keyBytes: accounts.keyBytes } };
  return { key, content, seen, locks, isVoid, hasDeltas, bytes, commitBefore, pipelining, ...request };
}

/** An envelope as text, in which a Buffer equals a Uint8Array and the order of properties does not matter. */
function shown(value: unknown): unknown {
  if (value instanceof Uint8Array) return hex(value);
  if (Array.isArray(value)) return value.map(shown);
  if (typeof value !== 'object' || value === null) return value;
  // The envelope of a transfer computes its fields from columns.
  if ('transfer' in value) return shown(fieldsOf(value as unknown as Envelope));
  const fields = 'operations' in value && 'keyBytes' in value ? { operations: value.operations, keyBytes: value.keyBytes } : value;
  // In an operation, an absent field equals `undefined`, and an absent flag equals false.
  const isAbsent = (inner: unknown) => 'kind' in fields && (inner === undefined || inner === false);
  return Object.fromEntries(Object.entries(fields).flatMap(([name, inner]) => (isAbsent(inner) ? [] : [[name, shown(inner)]])));
}

function parsedOf(one: Operation): unknown {
  if (one.kind === 'reverse') return { ...one, of: { ...envelopeKey(one.of), bytes: one.of.bytes } };
  return 'hold' in one ? { ...one, hold: { id: one.hold, digest: digest(Buffer.from(one.hold, 'latin1')) } } : one;
}

describe('account operations', () => {
  test('are written exactly as the generated code writes them', () => {
    fc.assert(
      fc.property(operations, (list) => assert.equal(hex(transactionOf(list)), hex(generated(list.map(messageOf))))),
      RUNS,
    );
  });

  test('are parsed and removed from the logged bytes, and the received bytes stay unchanged', () => {
    fc.assert(
      fc.property(admissibleTransaction, operations, (logged, list) => {
        const submitted = withOperations(logged, list);
        const before = hex(submitted);
        const { accounts, content, bytes, ...rest } = fieldsOf(parseEnvelope(submitted, LIMITS));
        const { content: plainContent, ...plain } = fieldsOf(parseEnvelope(logged, LIMITS));
        assert.deepEqual(shown({ ...rest, bytes }), shown(plain));
        assert.deepEqual(shown(accounts), shown({ operations: list.map(parsedOf), keyBytes: codec.parseTransaction(logged).key.bytes }));
        assert.equal(hex(content) === hex(plainContent), rest.key.kind === 'generated');
        assert.equal(hex(submitted), before);
      }),
      RUNS,
    );
  });

  test('give the same envelope in every valid encoding', () => {
    fc.assert(
      fc.property(admissibleTransaction, operations, fc.nat(), (logged, list, seed) => {
        const canonical = withOperations(logged, list);
        const [other] = decodeSubmitRequest(reencode('SubmitRequest', canonical, new Random(seed))).transactions;
        assert.deepEqual(shown(parseEnvelope(other ?? assert.fail(), LIMITS)), shown(parseEnvelope(canonical, LIMITS)));
      }),
      RUNS,
    );
  });

  test('follow the data in the content hash, whatever their size', () => {
    for (const count of [1, 2000]) {
      const submitted = transactionOf(Array.from({ length: count }, () => LEG));
      const expected = Buffer.from(`0100000074${'00'.repeat(8)}${'520b0a090a01611201621a0135'.repeat(count)}`, 'hex');
      assert.deepEqual(parseEnvelope(submitted, LIMITS).content, digest(expected));
    }
  });

  test('have the same content hash with the explicit defaults of an open', () => {
    const contentOf = (open: object) => hex(parseEnvelope(generated([{ open: { id: 'a', asset: 'E', ...open } }]), LIMITS).content);
    assert.equal(contentOf({ min: '0', max: 'none', metadata: '{}' }), contentOf({}));
    assert.notEqual(contentOf({ min: 'none' }), contentOf({}));
  });

  test('can be combined with `commit_before`', () => {
    const submitted = v1.SubmitRequest.encode({
      transactions: [{ type: 't', namedKey: Buffer.from('k'), commitBefore: 9, accountOperations: [messageOf(LEG)] }],
    }).finish();
    assert.deepEqual(
      shown(parseEnvelope(submitted, LIMITS)),
      shown(Object.assign(parseEnvelope(transactionOf([LEG]), LIMITS), { commitBefore: 9 })),
    );
  });

  test('count toward the size limit, and are at most 65,535', () => {
    const submitted = transactionOf([LEG]);
    parseEnvelope(submitted, { ...LIMITS, transactionBytesMax: submitted.length });
    assert.throws(() => parseEnvelope(submitted, { ...LIMITS, transactionBytesMax: submitted.length - 1 }), { code: 'TOO_LARGE' });
    const many = (length: number) => parseEnvelope(transactionOf(Array.from({ length }, () => LEG)), LIMITS);
    assert.equal(many(65_535).accounts?.operations.length, 65_535);
    assert.throws(() => many(65_536), { code: 'INVALID', message: 'more than 65535 account operations' });
  });

  test('are required by the account types, and allow no other reserved type', () => {
    const reserved = { code: 'INVALID', message: /reserved/ };
    for (const call of ['open', 'update', 'transfer', 'hold', 'adjust', 'capture', 'release', 'reverse']) {
      const type = `ledgerline.account.${call}`;
      assert.equal(codec.parseTransaction(parseEnvelope(transactionOf([LEG], type), LIMITS).bytes).type, type);
      assert.throws(() => parseEnvelope(transactionOf([], type), LIMITS), reserved);
    }
    for (const type of ['ledgerline.account.expire', 'ledgerline.void', 'ledgerline.account.transfer.v2']) {
      for (const one of [LEG, { kind: 'release', hold: 'h' } as const])
        assert.throws(() => parseEnvelope(transactionOf([one], type), LIMITS), reserved);
    }
  });

  test('do not lift the rule that a lock covers each put', () => {
    const deltas = [{ kind: 'put', key: Buffer.from('x'), value: Buffer.from('1') }] as const;
    const submitted = codec.encodeTransaction({ ...BASE, deltas, accountOperations: [LEG] });
    assert.throws(() => parseEnvelope(submitted, LIMITS), { code: 'INVALID', message: /no write or append lock covers/ });
  });

  test('are refused by the parser for logged transactions', () => {
    assert.throws(() => codec.parseTransaction(transactionOf([LEG])), { message: 'field 10 is unknown, repeated or out of order' });
  });

  test('are INVALID with the position and the field if a value is out of range', () => {
    const leg = (changes: object): Message => ({ leg: { from: 'a', to: 'b', amount: '1', ...changes } });
    const open = (changes: object): Message => ({ open: { id: 'a', asset: 'E', ...changes } });
    const sourced = (...list: object[]): Message => leg({ from: '', sources: list });
    const reverse = (fields: object): Message => ({ reverse: { of: { named: Buffer.from('k') }, ...fields } });
    const amounts = ['', '-1', '+1', '01', '1.5', '1e3', ' 1', '1\n', '0x1', `${MAX + 1n}`];
    const cases: readonly (readonly [Message, RegExp])[] = [
      [{}, /it is empty/],
      ...amounts.map((value) => [leg({ amount: value }), /`amount` is ".*": expected an integer from 0/] as const),
      [leg({ from: '' }), /`from` has 0 bytes: expected 1 to 256/],
      [leg({ to: 'x'.repeat(257) }), /`to` has 257 bytes/],
      [leg({ to: 'a' }), /`from` and `to` are both "a"/],
      [open({ asset: 'x'.repeat(33) }), /`asset` has 33 bytes: expected 1 to 32/],
      ...['-0', 'null', `-${MAX + 1n}`].map((value) => [open({ min: value }), /`min` is ".*": expected "none", or/] as const),
      [open({ max: '-1' }), /`max` -1 is below `min` 0/],
      ...['[]', 'null', '1', '{', '\ufeff{}'].map((value) => [open({ metadata: value }), /`metadata` is not a JSON object/] as const),
      [open({ metadata: `{${' '.repeat(1023)}}` }), /`metadata` has 1025 bytes/],
      [{ update: { id: 'a', min: '2', max: '1' } }, /`max` 1 is below `min` 2/],
      [{ update: { id: 'a', status: 4 as never } }, /`status` 4 is unknown/],
      [{ hold: { id: 'h', from: 'a', to: 'a', amount: '1' } }, /must differ/],
      [{ hold: { id: 'h', from: 'a', to: 'b', amount: '1', expiresInMs: 2 ** 52 + 1 } }, /`expires_in_ms` is \d+: expected at most 2\^52/],
      [{ capture: { hold: 'h', amount: '-1' } }, /`amount` is "-1"/],
      [{ hold: { id: 'h', from: 'a', to: 'b', amount: '1', atLeast: '1' } }, /`at_least` needs `up_to`/],
      [{ hold: { id: 'h', from: 'a', to: 'b', amount: '0', upTo: true } }, /`at_least` \(1 by default\) is above `amount`/],
      [{ hold: { id: 'h', from: 'a', to: 'b', amount: '1', expiresInMs: 0, expiresAt: 0 } }, /`expires_at` cannot be combined/],
      [{ capture: { hold: 'h', excess: 3 as never } }, /`excess` 3 is unknown/],
      ...['', '-0', 'none', `-${MAX + 1n}`].map((by) => [{ adjust: { hold: 'h', by } }, /`by` is ".*": expected an integer/] as const),
      [{ require: { account: 'a', balance: {} } }, /`balance` is empty/],
      [{ require: { account: 'a', heldDebits: { gte: '01' } } }, /`held_debits.gte` is "01"/],
      [{ release: {} }, /`hold` has 0 bytes/],
      [leg({ sources: [{ account: 'c' }] }), /`sources` cannot be combined with `from`/],
      [leg({ from: '', sources: [{ account: 'c' }], force: true }), /cannot be combined with `force`/],
      [leg({ atLeast: '0' }), /`at_least` needs `up_to`/],
      [leg({ upTo: true, atLeast: '2' }), /`at_least` \(2\) is above `amount`/],
      [sourced({ account: 'a' }, {}), /`sources\[1\].account` has 0 bytes/],
      [sourced({ account: 'x'.repeat(257) }), /`sources\[0\].account` has 257 bytes/],
      [sourced({ account: 'a', atMost: '-1' }), /`sources\[0\].at_most` is "-1"/],
      [sourced({ account: 'a', keep: '-0' }), /`sources\[0\].keep` is "-0"/],
      ...['a', 'b'].map((account) => [sourced({ account: 'a' }, { account }), /occurs twice/] as const),
      [sourced(...Array.from({ length: 17 }, (_, at) => ({ account: `${at}` }))), /`sources` has more than 16 accounts/],
      ...amounts.map((value) => [reverse({ amounts: [value] }), /`amounts` (is ".*": expected an integer|has 0 bytes)/] as const),
      ...[{ amount: '0' }, { amounts: ['0', '0'] }].map((fields) => [reverse(fields), /the refund is zero/] as const),
      [reverse({ amount: '1', amounts: ['1'] }), /`amounts` cannot be combined with `amount`/],
      ...[{ amount: '1' }, { amounts: ['1'] }].map((fields) => [reverse({ ...fields, reinstate: true }), /`reinstate` cannot/] as const),
      [{ reverse: {} }, /`of` is missing/],
      [{ reverse: { of: { named: Buffer.alloc(65) } } }, /a named key has 1 to 64 bytes/],
      [{ reverse: { of: { generated: Buffer.alloc(15) } } }, /a generated key has 16 bytes/],
    ];
    for (const [message, detail] of cases) {
      const expected = { code: 'INVALID', message: new RegExp(`^account operation 1: .*${detail.source}`) };
      assert.throws(() => parseEnvelope(generated([leg({}), message]), LIMITS), expected);
    }
    parseEnvelope(generated([open({ id: 'x'.repeat(256), asset: 'x'.repeat(32), metadata: `{${' '.repeat(1022)}}` })]), LIMITS);
  });

  test('are INVALID with an unknown field at any depth, or with text that is not UTF-8', () => {
    for (const [operationHex, message] of [
      ['7a030a0168', /it has the unknown field 15/],
      ['0a0b0a01611201621a01357801', /the leg has the unknown field 15/],
      ['0a080a01611201621805', /the leg has the unknown field 3 \(wire type 0\)/],
      ['0a053203220131', /`sources` has the unknown field 4/],
      ['0a0532030a01ff', /`sources` is not valid UTF-8/],
      ['3a050a031a016b', /`of` has the unknown field 3/],
      ['52080a01611a03220131', /`balance` has the unknown field 4/],
      ['0a090a01ff1201621a0135', /`from` is not valid UTF-8/],
      ['32050a03eda080', /`hold` is not valid UTF-8/],
    ] as const)
      assert.throws(() => parseEnvelope(raw(operationHex), LIMITS), { code: 'INVALID', message });
  });

  test('with damaged bytes throw only EnvelopeError, or are read as the generated code reads them', () => {
    const random = new Random(26_002);
    const samples = fc.sample(operations, RUNS).map((list) => transactionOf(list));
    let accepted = 0;
    for (let round = 0; round < 20_000; round++) {
      const bytes = Buffer.from(random.pick(samples));
      for (let changes = random.integer(1, 3); changes > 0; changes--) {
        const at = random.integer(1, Math.min(bytes.length - 1, random.chance(0.5) ? 24 : bytes.length));
        bytes[at] = random.pick([random.integer(0, 255), random.integer(0, 0x3f), (bytes[at] ?? 0) + 1, (bytes[at] ?? 0) - 1]);
      }
      let envelope: Envelope;
      try {
        envelope = parseEnvelope(bytes, LIMITS);
      } catch (error) {
        assert.ok(error instanceof EnvelopeError, `${hex(bytes)}: ${error}`);
        continue;
      }
      accepted++;
      const reference = v1.SubmitRequest.encode(v1.SubmitRequest.decode(bytes)).finish();
      assert.deepEqual(shown(parseEnvelope(reference, LIMITS)), shown(envelope), hex(bytes));
    }
    assert.ok(accepted > 1000, `only ${accepted} inputs were valid`);
  });
});

describe('account outcomes in a response', () => {
  const outcomeOf = (balance: string) =>
    v1.AccountOutcome.encode({
      accounts: [
        { id: 'a', balance },
        { id: 'b', balance: '0' },
      ],
    }).finish();
  const committed = { kind: 'committed', offset: 7, duplicate: false } as const;
  const encoded = encodeSubmitResponse({
    hello: undefined,
    partition: 1,
    appliedOffset: 9,
    leader: undefined,
    results: [
      { id: 1, result: committed, count: 2, accountOutcomes: [outcomeOf('1'), outcomeOf('2')] },
      { id: 3, result: { ...committed, duplicate: true, accountOutcome: outcomeOf('3') } },
      { id: 4, result: committed },
    ],
  });

  test('are read by the generated code, one for each result of a run', () => {
    const balances = v1.SubmitResponse.decode(encoded).results.map(({ accountOutcome }) => accountOutcome?.accounts?.[0]?.balance);
    assert.deepEqual(balances, ['1', '2', '3', undefined]);
  });

  test('have exact balances of every size', () => {
    for (let digits = 0n; digits <= 38n; digits++) {
      for (const a of [10n ** digits - 1n, 10n ** digits, 3n * 10n ** digits + 1n, -(10n ** digits)])
        assert.deepEqual(codec.decodeAccountOutcome(outcomeOf(String(a))), { legs: [], holds: [], created: [], balances: { a, b: 0n } });
    }
  });

  test('have a balance for any id, in the order of the accounts', () => {
    // The byte string of 'é' is the text 'Ã©'.
    const ids = ['a', 'b', 'ab', 'é', 'Ã©', 'toJSON', '__proto__', 'constructor', 'x'.repeat(127), 'x'.repeat(128)];
    const property = fc.property(fc.shuffledSubarray(ids), (touched) => {
      const bytes = v1.AccountOutcome.encode({ accounts: touched.map((name) => ({ id: name, balance: '1' })) }).finish();
      const decoded = codec.decodeAccountOutcome(bytes);
      assert.ok('balances' in decoded);
      assert.deepEqual(decoded.balances, Object.fromEntries(touched.map((name) => [name, 1n])));
      assert.deepEqual(Object.keys(decoded.balances), touched);
    });
    fc.assert(property, RUNS);
  });

  test('are decoded from every valid encoding', () => {
    for (let seed = 0; seed < 100; seed++) {
      const { results } = codec.decodeSubmitResponse(reencode('SubmitResponse', encoded, new Random(seed)));
      const outcomes = results.map(({ result }) =>
        result.kind === 'committed' && result.accountOutcome !== undefined ? codec.decodeAccountOutcome(result.accountOutcome) : undefined,
      );
      const expected = [1n, 2n, 3n].map((a) => ({ legs: [], holds: [], created: [], balances: { a, b: 0n } }));
      assert.deepEqual(outcomes, [...expected, undefined]);
    }
  });
});
