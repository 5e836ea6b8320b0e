// A request with packed legs means exactly what its canonical encoding means. The random tests have fixed seeds.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, test } from 'node:test';
import { maybePack, unpackTransaction } from '#client-sdk/dist/protocol/packed-transaction.js';
import {
  bodyBytes,
  byteStringOf,
  bytesField,
  canonicalSubmission,
  encodeTags,
  encodeTransaction,
  parseTransaction,
  TRANSFER_TYPE,
  v1,
  type WireLeg,
  writeTransaction,
} from '#protocol';
import { Random } from '../../../../cmd/shared/random.ts';
import { EnvelopeError } from '../../../../rpc/protocol/envelope.ts';
import { encodePacked, field15, isSubarray, packLegs, type RequestFields } from '../../../support/packed-request.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';
import { runsOf } from '../../../support/property-runs.ts';

const LIMITS = { transactionBytesMax: 1024 * 1024, locksMax: 8 };
const IDS = ['a', 'b', 'shop:1', byteStringOf('é'), ...[117, 127, 128, 256].map((length) => 'x'.repeat(length))];
const AMOUNTS = [0n, 9n, 10n, 63n, 64n, 2n ** 31n, 2n ** 32n + 1n, 10n ** 14n, 10n ** 15n - 1n];
const PAY: WireLeg = { kind: 'leg', from: 'a', to: 'b', amount: 5n, upTo: false };
const KEY_FIELD = Buffer.from('2a016b', 'hex');

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
/** An overlong encoding of the first tag selects the general parser. */
const overlong = (bytes: Uint8Array): Buffer => Buffer.concat([Buffer.of(0xfa, 0), bytes.subarray(1)]);

function randomFields(random: Random): RequestFields {
  const leg = (): WireLeg => {
    const [from = '', to = ''] = random.shuffle(IDS);
    return { kind: 'leg', from, to, amount: random.pick(AMOUNTS), upTo: random.chance(0.2) };
  };
  const tags = encodeTags([{ name: 'order', value: '7' }]);
  return {
    type: random.pick([TRANSFER_TYPE, TRANSFER_TYPE, 'order.v1']),
    header: random.pick([0, 0, 0, 7]),
    locks: random.chance(0.2) ? [{ mode: 'write', name: Buffer.from('lock') }] : [],
    key: random.chance(0.1) ? { kind: 'generated', bytes: Buffer.alloc(16) } : { kind: 'named', bytes: Buffer.from('key') },
    seen: random.chance(0.2) ? 3 : undefined,
    data: Buffer.alloc(random.pick([0, 0, 0, 100]), 0x7a),
    accountOperations: Array.from({ length: random.chance(0.03) ? 60 : random.pick([1, 1, 3]) }, leg),
    annotations: random.chance(0.6)
      ? undefined
      : random.pick([
          { effectiveAt: -1, tags: '' },
          { effectiveAt: undefined, tags },
          { effectiveAt: 5, tags },
        ]),
  };
}

function randomRequests(count: number, seed: number): RequestFields[] {
  const random = new Random(seed);
  return Array.from({ length: count }, () => randomFields(random));
}

/** Everything that admission reads, or the code of the refusal. */
function meaningOf(request: Uint8Array, limits = LIMITS): object | string {
  try {
    const { key, content, seen, locks, bytes, accounts, commitBefore } = parseEnvelope(request, limits);
    const transfer = accounts?.transfer;
    const row = transfer && [transfer.flags, hex(transfer.columns.bytes.subarray(transfer.fieldsAt, transfer.fieldsEnd))];
    const ranges = [key.id, content, bytes, accounts?.keyBytes ?? bytes, ...locks.map(({ id }) => id)].map(hex);
    return {
      isPlain: accounts?.isPlain,
      seen,
      commitBefore,
      ranges,
      row,
      operations: accounts?.operations,
      annotations: accounts?.annotations,
    };
  } catch (error) {
    assert.ok(error instanceof EnvelopeError, `${hex(request)}: ${error}`);
    return error.code;
  }
}

describe('packed legs', () => {
  test('are written as specified, and unpack to the canonical encoding', () => {
    for (const request of randomRequests(runsOf(500), 43_101)) {
      const fields = maybePack({ ...request, type: Buffer.from(request.type), deltas: [] }) ?? assert.fail('not packed');
      const body = bodyBytes(fields);
      const written = Buffer.alloc(bytesField(body));
      writeTransaction(written, 0, { fields, body });
      const canonical = encodeTransaction(request);
      assert.equal(hex(written), hex(encodePacked(request)));
      assert.equal(hex(written), hex(v1.SubmitRequest.encode(v1.SubmitRequest.decode(written)).finish()), 'generated code writes the same');
      assert.equal(hex(unpackTransaction(written)), hex(canonical));
      assert.equal(unpackTransaction(canonical), canonical);
    }
  });

  test('are parsed in place, with the meaning of the canonical encoding', () => {
    for (const request of randomRequests(runsOf(500), 43_102)) {
      const packed = encodePacked(request);
      const expected = meaningOf(encodeTransaction(request));
      assert.ok(isSubarray(parseEnvelope(packed, LIMITS).accounts?.keyBytes, packed));
      assert.deepEqual([meaningOf(packed), meaningOf(overlong(packed))], [expected, expected]);
    }
  });

  test('have the content hash that earlier releases stored', () => {
    const u32 = (value: number) => Buffer.of(value, 0, 0, 0);
    for (const request of randomRequests(runsOf(500), 43_103).filter(({ key }) => key.kind === 'named')) {
      const { type, header, data } = request;
      const { operationBytes } = canonicalSubmission(encodeTransaction(request), LIMITS);
      const input = Buffer.concat([u32(type.length), Buffer.from(type), u32(header), u32(data.length), data, operationBytes]);
      assert.equal(
        hex(parseEnvelope(encodePacked(request), LIMITS).content),
        createHash('sha256').update(input).digest('hex').slice(0, 32),
      );
    }
  });

  test('count toward the size limit as in the canonical encoding', () => {
    for (const request of randomRequests(runsOf(200), 43_104)) {
      const { length } = encodeTransaction(request);
      assert.equal(typeof meaningOf(encodePacked(request), { ...LIMITS, transactionBytesMax: length }), 'object');
      assert.equal(meaningOf(encodePacked(request), { ...LIMITS, transactionBytesMax: length - 1 }), 'TOO_LARGE');
    }
  });

  test('get the same result from both parsers after a mutation', () => {
    const random = new Random(43_105);
    let refused = 0;
    for (const request of randomRequests(runsOf(3000), 43_106)) {
      const bytes = encodePacked(request);
      const at = random.integer(1, random.chance(0.5) ? Math.min(24, bytes.length - 1) : bytes.length - 1);
      const byte = bytes[at] as number;
      bytes[at] = random.pick([random.integer(0, 255), 0, byte + 1, byte - 1, byte ^ 0x80]);
      const meaning = meaningOf(bytes);
      assert.deepEqual(meaning, meaningOf(overlong(bytes)), hex(bytes));
      if (meaning === 'INVALID') refused++;
    }
    assert.ok(refused > runsOf(500) && refused < runsOf(2500), `${refused} requests were refused`);
  });

  test('are refused with the reason if they are invalid', () => {
    const second = (change: Partial<WireLeg>) => field15(packLegs([PAY, { ...PAY, ...change }]));
    const canonicalLeg = Buffer.from('520b0a090a01611201621a0135', 'hex');
    const cases: readonly (readonly [readonly Uint8Array[], RegExp])[] = [
      [[second({ from: '' })], /packed leg 1: an account id must have 1 to 256 bytes of UTF-8/],
      [[second({ to: 'x'.repeat(257) })], /packed leg 1: an account id/],
      [[second({ to: '\xff' })], /packed leg 1: an account id/],
      [[second({ to: 'a' })], /packed leg 1: `from` and `to` must be different/],
      [[second({ amount: 10n ** 15n })], /packed leg 1: an amount of more than 15 digits needs `account_operations`/],
      [[field15(packLegs([PAY]).subarray(0, -1))], /ends inside a number/],
      [[field15(packLegs(new Array(65).fill(PAY)))], /more than 64 legs need `account_operations`/],
      [[second({}), canonicalLeg], /not both/],
      [[canonicalLeg, second({})], /not both/],
      [[field15()], /a type must have/],
      [[canonicalLeg], /a type must have/],
      [[], /a type must have/],
    ];
    for (const [fields, message] of cases)
      assert.throws(() => parseEnvelope(field15(KEY_FIELD, ...fields), LIMITS), { code: 'INVALID', message });
    const longest = field15(KEY_FIELD, field15(packLegs(new Array(64).fill(PAY))));
    assert.equal(parseEnvelope(longest, LIMITS).accounts?.transfer?.endLeg, 64);
  });

  test('do not make the type optional in the log', () => {
    assert.throws(() => parseTransaction(field15(KEY_FIELD)), /the type is missing/);
  });
});

test('the first allocation of a process may be empty, as for a request without packed legs', async () => {
  const { allocate } = await import(`${import.meta.resolve('#client-sdk/dist/protocol/slab.js')}?unused`);
  assert.deepEqual(allocate(0), new Uint8Array(0));
});
