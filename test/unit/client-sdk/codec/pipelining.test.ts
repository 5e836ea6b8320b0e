// How a node parses `Transaction.pipelining`. If it were ignored, a successor could commit without its predecessor.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { encodeTransaction, type TransactionFields } from '@ledgerline/client/internal';
import { EnvelopeError } from '../../../../rpc/protocol/envelope.ts';
import { parseEnvelope } from '../../../support/parse-envelope.ts';

const LIMITS = { transactionBytesMax: 1_000, locksMax: 3 };
const FIELDS: TransactionFields = {
  type: 'pay',
  header: 0,
  locks: (['write', 'read', 'append'] as const).map((mode) => ({ mode, name: Buffer.from(mode) })),
  key: { kind: 'named', bytes: Buffer.from('k') },
  seen: 1,
  data: Buffer.alloc(0),
};
const OWN = 'o'.repeat(16);
const EARLIER = 'e'.repeat(16);

/** A length-delimited field of less than 16 KiB. */
function field(number: number, ...parts: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(parts);
  const length = body.length < 128 ? [body.length] : [(body.length % 128) + 128, body.length >> 7];
  return Buffer.concat([Uint8Array.of(number * 8 + 2, ...length), body]);
}

const id = (text: string) => field(1, Buffer.from(text));
const predecessor = (lock: number, text = EARLIER) => field(2, id(text), Uint8Array.of(0x10, lock));

/** The transaction with this content of the field: once in the canonical position, and once before the other fields. */
function encodings(content: readonly Uint8Array[], fields = FIELDS): Buffer[] {
  const encoded = encodeTransaction(fields);
  const number = (encoded[0] as number) >> 3;
  const [logged, pipelining] = [encoded.subarray(2), field(11, ...content)];
  return [field(number, logged, pipelining), field(number, pipelining, logged)];
}

const MALFORMED: Readonly<Record<string, readonly [reason: RegExp, submitted: readonly Buffer[]]>> = {
  'no id': [/16 bytes/, encodings([predecessor(0)])],
  'a short id': [/16 bytes/, encodings([id(OWN.slice(1))])],
  'a long id': [/16 bytes/, encodings([id(`${OWN}o`)])],
  'a predecessor with a short id': [/16 bytes/, encodings([id(OWN), predecessor(0, 'e')])],
  'a predecessor and no `seen`': [/needs `seen`/, encodings([id(OWN), predecessor(0)], { ...FIELDS, seen: undefined })],
  'predecessors in descending order': [/ascending/, encodings([id(OWN), predecessor(1), predecessor(0)])],
  'two predecessors for one lock': [/ascending/, encodings([id(OWN), predecessor(0), predecessor(0)])],
  'a predecessor for an append lock': [/read or write lock/, encodings([id(OWN), predecessor(2)])],
  'a predecessor for a missing lock': [/read or write lock/, encodings([id(OWN), predecessor(3)])],
  'more predecessors than locks are allowed': [/more than 3/, encodings([id(OWN), ...[0, 1, 2, 3].map((lock) => predecessor(lock))])],
  'an unknown field': [/field 3/, encodings([id(OWN), field(3)])],
  'an unknown field in a predecessor': [/field 3/, encodings([id(OWN), field(2, id(EARLIER), field(3))])],
  'a truncated id': [/./, encodings([id(OWN).subarray(0, -1)])],
};

describe('the pipelining field', () => {
  test('is parsed in any position, and is neither logged nor part of the content digest', () => {
    const plain = parseEnvelope(encodeTransaction(FIELDS), LIMITS);
    for (const submitted of encodings([id(OWN), predecessor(0), predecessor(1)])) {
      const { pipelining, bytes, content } = parseEnvelope(submitted, LIMITS);
      assert.deepEqual(pipelining, { id: OWN, predecessors: [0, 1].map((lock) => ({ id: EARLIER, lock })) });
      assert.deepEqual([Buffer.from(bytes), content], [plain.bytes, plain.content]);
    }
  });

  for (const [name, [reason, submitted]] of Object.entries(MALFORMED)) {
    test(`with ${name} is refused as INVALID`, () => {
      for (const bytes of submitted) {
        assert.throws(
          () => parseEnvelope(bytes, LIMITS),
          (error) => error instanceof EnvelopeError && error.code === 'INVALID' && reason.test(error.message),
        );
      }
    });
  }
});
