// Every valid protobuf encoding of a transaction becomes the same canonical bytes and the same hash. codec.test.ts
// re-encodes the other messages.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as codec from '@ledgerline/client/internal';
import { memoryLedger } from '@ledgerline/client/testing';
import fc from 'fast-check';
import { Random } from '../../../../cmd/shared/random.ts';
import { decodeTailRequest } from '../../../../rpc/protocol/tail-codec.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { ANNOTATED_REQUEST_HASH, CONTENT_VECTORS, REQUEST_VECTORS } from '../../../support/protocol-page.ts';
import { reencode } from '../../../support/reencode.ts';
import { decodeSubmitRequest } from '../../../support/submit-request.ts';
import { admissibleTransaction } from './arbitraries.ts';

const LIMITS = { transactionBytesMax: 10_000, locksMax: 8 };
/** Type "t" and named key "k". */
const MINIMAL = '0a01742a016b';

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

function field(tag: number, bodyHex: string): Buffer {
  const length = Buffer.alloc(codec.varintBytes(bodyHex.length / 2));
  codec.writeVarint(length, 0, bodyHex.length / 2);
  return Buffer.concat([Buffer.of(tag), length, Buffer.from(bodyHex, 'hex')]);
}

const parse = (bodyHex: string, limits = LIMITS) => parseEnvelope(field(0x7a, bodyHex), limits);

describe('a submitted transaction', () => {
  test('has the same bytes, key and content hash in every encoding', () => {
    fc.assert(
      fc.property(admissibleTransaction, fc.nat(), (bytes, seed) => {
        const [submitted] = decodeSubmitRequest(reencode('SubmitRequest', bytes, new Random(seed))).transactions;
        assert.deepEqual(parseEnvelope(Buffer.from(submitted ?? assert.fail()), LIMITS), parseEnvelope(bytes, LIMITS));
      }),
      { numRuns: runsOf(500) },
    );
  });

  test('has the same bytes and content hash with `commit_before`, which is passed on separately', () => {
    assert.deepEqual(parse(`4801${MINIMAL}4805`), { ...parse(MINIMAL), commitBefore: 5 });
    assert.equal(parse(`${MINIMAL}4800`).commitBefore, 0);
  });

  test('is not copied if it is canonical', () => {
    const bytes = field(0x7a, MINIMAL);
    assert.equal(parseEnvelope(bytes, LIMITS).bytes, bytes);
  });

  test('may have tags and lengths of 10 bytes', () => {
    assert.equal(hex(parse(`8a${'80'.repeat(8)}0081${'80'.repeat(8)}00742a016b`).bytes), `7a06${MINIMAL}`);
  });

  test('is measured in its canonical encoding', () => {
    const padded = `${'1000'.repeat(100)}${MINIMAL}`;
    assert.equal(parse(padded, { ...LIMITS, transactionBytesMax: 8 }).bytes.length, 8);
    assert.throws(() => parse(padded, { ...LIMITS, transactionBytesMax: 7 }), { code: 'TOO_LARGE' });
  });

  test('is refused at the first lock or delta above the limit, before the rest is read', () => {
    assert.throws(() => parse(`${MINIMAL}${'1a050801120161'.repeat(9)}ff`), { code: 'TOO_MANY_LOCKS' });
    assert.throws(() => parse(`${'42021a00'.repeat(codec.DELTAS_MAX + 1)}ff`), { code: 'INVALID', message: /more than 4096 deltas/ });
  });

  test('is refused with the cause if its content breaks a rule', () => {
    const cases: [string, RegExp][] = [
      [`${MINIMAL}7001`, /the transaction has the unknown field 14/],
      [`${MINIMAL}1200`, /unknown field 2 \(wire type 2\)/],
      [`${MINIMAL}1a0708011201611801`, /a lock has the unknown field 3/],
      [`${MINIMAL}42022200`, /a delta has the unknown field 4/],
      [`${MINIMAL}42040a021801`, /a put has the unknown field 3/],
      [`${MINIMAL}4200`, /neither a put nor a delete nor a record/],
      [`${MINIMAL}1a03120161`, /mode of a lock is missing/],
      [`${MINIMAL}1a050804120161`, /mode of a lock is unknown/],
      [`${MINIMAL}0a00`, /a type must have 1 to 64 bytes/],
      [`${MINIMAL}0a01ff`, /not UTF-8/],
      [`${MINIMAL}220100`, /a generated key has 16 bytes/],
      [`${MINIMAL}108080808010`, /header/],
      [`${MINIMAL}42021a003a0100`, /data or deltas/],
      [`4203120161${MINIMAL}`, /no write or append lock covers/],
      [`${MINIMAL}0a0f${hex(Buffer.from(codec.VOID_TYPE))}`, /reserved/],
      ['3a01000a0174', /the key is missing/],
    ];
    for (const [body, message] of cases) assert.throws(() => parse(body), { code: 'INVALID', message }, body);
  });
});

describe('a request', () => {
  const decode = (bytesHex: string) => decodeTailRequest(Buffer.from(bytesHex, 'hex'));

  test('is refused if a group is unbalanced or nested too deeply, or a field number is 0', () => {
    assert.equal(decode(`${'a306'.repeat(100)}${'a406'.repeat(100)}1001`).partition, 1);
    for (const bytes of ['a306', 'a406', 'a306ac06', `${'a306'.repeat(101)}${'a406'.repeat(101)}`, '0000'])
      assert.throws(() => decode(bytes), codec.WireError, bytes);
  });

  test('may have an unknown group inside a message without fields', () => {
    assert.deepEqual(codec.decodeReadStateRequest(Buffer.from('2a04a306a4063200', 'hex')).at, { kind: 'local' });
  });

  test('is refused if a field continues in the next part of its message', () => {
    assert.equal(decode('0a0210010a021802').hello?.protocolMax, 2);
    assert.throws(() => decode('0a01100a0101'), codec.WireError);
  });

  test('is refused at the first filter value above the limit, counted over all parts', () => {
    const headers = (count: number): string => hex(field(0x2a, hex(field(0x12, '01'.repeat(count)))));
    assert.equal(decode(headers(200) + headers(56)).filter?.headers.length, 256);
    assert.throws(() => decode(`${headers(200)}${headers(57)}ff`), /more than 256 values/);
  });

  test('is refused if it has too many keys, counted over all parts', () => {
    const request = (keys: number) => Buffer.from(`2a00${'32030a0161'.repeat(keys)}`, 'hex');
    assert.equal(codec.decodeReadStateRequest(request(3), 3).query.kind, 'get-many');
    assert.throws(() => codec.decodeReadStateRequest(request(4), 3), /more than 3 keys/);
  });

  test('is refused if its hello exceeds 16 KiB', () => {
    assert.equal(decode('0a021001'.repeat(8_192)).hello?.protocolMin, 1);
    assert.throws(() => decode('0a021001'.repeat(8_193)), /the hello has more than/);
  });
});

describe('the test vectors of docs/reference/encodings.md', () => {
  test('match the canonical encoding and the content hash', () => {
    for (const { submitted, canonical, hash } of CONTENT_VECTORS) {
      const { bytes, content } = parse(submitted);
      assert.deepEqual([hex(bytes), hex(content)], [hex(field(0x7a, canonical)), hash]);
    }
  });

  test('match the request hash of a call with tags and a value date', async () => {
    await using testing = await memoryLedger();
    const options = { type: 'pay.v1', key: 'k', tags: { b: '2', a: '1' }, effectiveAt: new Date(-86_400_000) };
    await testing.ledger.transact(options, () => 'done');
    const answer = (await testing.ledger.get(1))?.deltas.at(-1);
    assert.ok(answer?.kind === 'record');
    assert.equal(JSON.parse(Buffer.from(answer.data).toString()).request, ANNOTATED_REQUEST_HASH);
  });

  test('match the request hash that transact stores', async (t) => {
    const testing = await memoryLedger();
    t.after(() => testing.close());
    for (const [at, { hash, json }] of REQUEST_VECTORS.entries()) {
      const [type, request] = JSON.parse(json, (_, value) => (value?.$bigint === undefined ? value : BigInt(value.$bigint)));
      const { receipt } = await testing.ledger.transact({ type, key: `k${at}`, request }, () => 'done');
      const answer = (await testing.ledger.get(receipt?.offset ?? assert.fail()))?.deltas.at(-1);
      assert.ok(answer?.kind === 'record');
      assert.equal(JSON.parse(Buffer.from(answer.data).toString()).request, hash, json);
    }
  });
});
