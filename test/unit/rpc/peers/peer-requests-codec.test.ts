// Peer requests and replies round-trip, and invalid ones are rejected with `ProtocolError`.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { crc32 } from 'node:zlib';
import fc from 'fast-check';
import { ledgerline } from '#gen/peer.js';
import { HIGHEST_ID, LOWEST_ID } from '../../../../consensus/ports/key-transfer.ts';
import { encodeBatch } from '../../../../consensus/vocabulary/batch.ts';
import {
  DAMAGED_COPY_BYTES_MAX,
  PARTITIONS_MAX,
  PEER_FRAME_BYTES_MAX,
  PEER_SNAPSHOTS_MAX,
  SNAPSHOT_FETCH_BYTES,
} from '../../../../consensus/vocabulary/limits.ts';
import type { EntryBody, NodeId, SnapshotInfo } from '../../../../consensus/vocabulary/types.ts';
import {
  type AskReply,
  decodeAsk,
  decodeAskReply,
  encodeAsk,
  encodeAskReply,
  type PeerRequest,
} from '../../../../rpc/peers/peer-requests-codec.ts';
import type { PeerHello } from '../../../../rpc/peers/peer-service.ts';
import { ProtocolError } from '../../../../rpc/peers/wire-numbers.ts';
import { packKeys } from '../../../support/key-rows.ts';
import { hashedKeys } from '../../../support/key-runs.ts';
import { submissionOf } from '../../../support/submissions.ts';

const wire = ledgerline.peer.v1;
const SAFE = Number.MAX_SAFE_INTEGER;
const HELLO: PeerHello = {
  cluster: 'c'.repeat(64),
  node: 'n1' as NodeId,
  incarnation: '1'.repeat(32),
  protocolMin: 1,
  protocolMax: 1,
  to: 'n2' as NodeId,
  memberSince: SAFE,
  peerAddress: 'n1.example:7501',
  clientAddress: '[::1]:7401',
};
const WIRE_HELLO = { ...HELLO };

const partitions = fc.integer({ min: 1, max: PARTITIONS_MAX });
const uint = fc.maxSafeNat();
const digests = fc.uint8Array({ minLength: 32, maxLength: 32 });
const ids = fc.uint8Array({ minLength: 16, maxLength: 16 });
const KEY_RANGE = { after: 0, through: 9, first: LOWEST_ID, last: HIGHEST_ID };
const KEYS_QUESTION = { kind: 'keys', partition: 1, ...KEY_RANGE } as const;

const questions: fc.Arbitrary<PeerRequest> = fc.oneof(
  fc.tuple(partitions, fc.uniqueArray(uint, { minLength: 2 }), fc.tuple(ids, ids)).map(([partition, offsets, bounds]) => {
    const [first, last] = bounds.sort(Buffer.compare);
    return { kind: 'keys' as const, partition, after: Math.min(...offsets), through: Math.max(...offsets), first, last };
  }),
  fc.constantFrom<PeerRequest>(
    { kind: 'snapshots', partition: 1, isThin: true },
    { kind: 'snapshot-bytes', partition: 1, index: 1, position: 0, length: 1, isThin: true },
  ),
  fc.record({ kind: fc.constantFrom('log-end' as const, 'committed-offset' as const, 'snapshots' as const), partition: partitions }),
  fc
    .tuple(partitions, fc.integer({ min: 1, max: SAFE }), uint, fc.integer({ min: 1, max: PEER_FRAME_BYTES_MAX }))
    .map(([partition, from, more, bytesMax]) => ({
      kind: 'entries' as const,
      partition,
      from,
      to: Math.min(SAFE, from + more),
      bytesMax,
    })),
  fc.record({ kind: fc.constant('damaged-copy' as const), partition: partitions, index: fc.integer({ min: 1, max: SAFE }) }),
  fc.record({
    kind: fc.constant('snapshot-bytes' as const),
    partition: partitions,
    index: fc.integer({ min: 1, max: SAFE }),
    position: fc.integer({ min: 0, max: SAFE - SNAPSHOT_FETCH_BYTES }),
    length: fc.integer({ min: 1, max: SNAPSHOT_FETCH_BYTES }),
  }),
);

function entriesOf(terms: readonly number[]): EntryBody[] {
  let firstOffset = 1;
  return [...terms]
    .sort((a, b) => a - b)
    .map((term, at) => {
      const id = new Uint8Array(16);
      const isBatch = at % 2 === 0;
      const body: EntryBody = {
        term,
        type: isBatch ? 'batch' : 'no-op',
        timestamp: at,
        firstOffset,
        count: isBatch ? 1 : 0,
        payload: isBatch ? encodeBatch([submissionOf(Uint8Array.of(at & 255), id)]) : new Uint8Array(0),
      };
      firstOffset += body.count;
      return body;
    });
}

const snapshotInfos: fc.Arbitrary<Omit<SnapshotInfo, 'partition'>> = fc.record({
  index: fc.integer({ min: 1, max: SAFE }),
  term: fc.integer({ min: 1, max: SAFE }),
  timestamp: uint,
  digest: digests,
  nextOffset: fc.integer({ min: 1, max: SAFE }),
  bytes: fc.integer({ min: 1, max: SAFE }),
  stateDigest: digests,
  fileDigest: digests,
  stateKeys: uint,
  namedKeys: uint,
});

const places = fc.oneof(
  fc.constant({ index: 0, term: 0 }),
  fc.record({ index: fc.integer({ min: 1, max: SAFE - 1 }), term: fc.integer({ min: 1, max: SAFE }) }),
);

/** A request with a matching reply. */
const exchanges: fc.Arbitrary<{ question: PeerRequest; reply: AskReply }> = fc.oneof(
  fc
    .record({
      partition: partitions,
      last: places,
      first: fc.double({ min: 0, max: 1, noNaN: true }),
      claim: fc.option(fc.record({ index: fc.integer({ min: 1, max: SAFE }), term: uint }), { nil: undefined }),
      electors: fc.subarray(['n1', 'n2', 'n3'] as NodeId[], { minLength: 1 }),
      leads: fc.boolean(),
    })
    .map(({ partition, last, first, claim, electors, leads }) => ({
      question: { kind: 'log-end' as const, partition },
      reply: { kind: 'log-end' as const, logEnd: { last, firstIndex: 1 + Math.floor(first * last.index), claim, electors, leads } },
    })),
  fc.array(fc.integer({ min: 1, max: SAFE }), { maxLength: 20 }).map((terms) => ({
    question: { kind: 'entries' as const, partition: 1, from: 7, to: 7 + Math.max(0, terms.length - 1), bytesMax: 1024 },
    reply: { kind: 'entries' as const, entries: entriesOf(terms) },
  })),
  fc.tuple(fc.nat(5), fc.option(ids, { nil: undefined }), uint).map(([count, next, spanRows]) => ({
    question: KEYS_QUESTION,
    reply: { kind: 'keys' as const, page: { rows: packKeys(hashedKeys(1, count)), next, spanRows } },
  })),
  fc.option(uint, { nil: undefined }).map((offset) => ({
    question: { kind: 'committed-offset' as const, partition: 1 },
    reply: { kind: 'committed-offset' as const, offset },
  })),
  fc
    .tuple(partitions, fc.uniqueArray(snapshotInfos, { selector: ({ index }) => index, maxLength: PEER_SNAPSHOTS_MAX }))
    .map(([partition, infos]) => ({
      question: { kind: 'snapshots' as const, partition },
      reply: {
        kind: 'snapshots' as const,
        snapshots: infos.map((info) => ({ ...info, partition })).sort((a, b) => b.index - a.index),
      },
    })),
  fc.uint8Array({ maxLength: 300 }).map((bytes) => ({
    question: { kind: 'damaged-copy' as const, partition: 1, index: 3 },
    reply: { kind: 'damaged-copy' as const, copy: bytes.length === 0 ? undefined : { seed: 2 ** 32 - 1, bytes } },
  })),
  fc.uint8Array({ maxLength: 300 }).map((bytes) => ({
    question: { kind: 'snapshot-bytes' as const, partition: 1, index: 3, position: 0, length: 300 },
    reply: { kind: 'snapshot-bytes' as const, bytes },
  })),
  fc.tuple(questions, fc.string({ unit: 'binary', maxLength: 900 })).map(([question, detail]) => ({
    question,
    reply: { kind: 'refused' as const, refusal: { code: 'UNKNOWN_NODE' as const, detail } },
  })),
  fc.tuple(questions, fc.string({ unit: 'binary', maxLength: 900 })).map(([question, detail]) => ({
    question,
    reply: { kind: 'failed' as const, detail },
  })),
);

/** Buffers as plain byte arrays, so that the two sides compare. */
function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return Uint8Array.from(value);
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value === 'object' && value !== null)
    return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, plain(part)]));
  return value;
}

test('every request round-trips, with its hello', () => {
  fc.assert(
    fc.property(questions, (question) => {
      assert.deepEqual(plain(decodeAsk(encodeAsk(HELLO, question))), { hello: HELLO, question: plain(question) });
    }),
  );
});

test('every reply round-trips', () => {
  fc.assert(
    fc.property(exchanges, ({ question, reply }) => {
      assert.deepEqual(plain(decodeAskReply(encodeAskReply(reply), question)), plain(reply));
    }),
  );
});

test('a corrupted or truncated request is either decoded or rejected', () => {
  fc.assert(
    fc.property(questions, fc.nat(), fc.nat({ max: 7 }), fc.boolean(), (question, at, bit, isCut) => {
      const bytes = encodeAsk(HELLO, question);
      const place = at % bytes.length;
      bytes[place] = (bytes[place] ?? 0) ^ (1 << bit);
      assertReadOrRefused(() => decodeAsk(isCut ? bytes.subarray(0, place) : bytes));
    }),
  );
});

test('a corrupted, truncated or mismatched reply is either decoded or rejected', () => {
  fc.assert(
    fc.property(exchanges, questions, fc.nat(), fc.nat({ max: 7 }), fc.boolean(), (exchange, other, at, bit, isCut) => {
      const bytes = encodeAskReply(exchange.reply);
      if (bytes.length === 0) return;
      const place = at % bytes.length;
      bytes[place] = (bytes[place] ?? 0) ^ (1 << bit);
      assertReadOrRefused(() => decodeAskReply(isCut ? bytes.subarray(0, place) : bytes, exchange.question));
      assertReadOrRefused(() => decodeAskReply(bytes, other));
    }),
  );
});

function assertReadOrRefused(read: () => unknown): void {
  try {
    read();
  } catch (cause) {
    assert.ok(cause instanceof ProtocolError, String(cause));
  }
}

function refusesQuestion(request: ledgerline.peer.v1.AskRequest.$Properties, message: RegExp): void {
  assert.throws(() => decodeAsk(wire.AskRequest.encode(request).finish()), { name: 'ProtocolError', message });
}

test('requests just beyond a limit are rejected', () => {
  const base = { hello: WIRE_HELLO, partition: 1 };
  refusesQuestion({ partition: 1, logEnd: {} }, /without a Hello/);
  refusesQuestion({ ...base, hello: { ...WIRE_HELLO, cluster: 'c'.repeat(63) }, logEnd: {} }, /cluster/);
  refusesQuestion({ ...base, partition: 0, logEnd: {} }, /partition is 0/);
  refusesQuestion({ ...base, partition: PARTITIONS_MAX + 1, logEnd: {} }, /more than 64/);
  refusesQuestion(base, /unknown kind/);
  refusesQuestion({ ...base, entries: { from: 0, to: 1, bytesMax: 1 } }, /from is 0/);
  refusesQuestion({ ...base, entries: { from: 5, to: 4, bytesMax: 1 } }, /to is 4/);
  refusesQuestion({ ...base, entries: { from: 5, to: 5, bytesMax: 0 } }, /bytes_max is 0/);
  refusesQuestion({ ...base, entries: { from: 5, to: 5, bytesMax: PEER_FRAME_BYTES_MAX + 1 } }, /more than/);
  refusesQuestion({ ...base, entries: { from: 2 ** 53, to: 2 ** 53, bytesMax: 1 } }, /from/);
  refusesQuestion({ ...base, damagedCopy: { index: 0 } }, /index is 0/);
  refusesQuestion({ ...base, snapshotBytes: { index: 0, position: 0, length: 1 } }, /index is 0/);
  refusesQuestion({ ...base, snapshotBytes: { index: 1, position: 0, length: 0 } }, /length is 0/);
  refusesQuestion({ ...base, snapshotBytes: { index: 1, position: 0, length: SNAPSHOT_FETCH_BYTES + 1 } }, /more than/);
  refusesQuestion({ ...base, snapshotBytes: { index: 1, position: SAFE, length: 1 } }, /past byte/);
  refusesQuestion({ ...base, keys: { ...KEY_RANGE, after: 9 } }, /an empty range/);
  refusesQuestion({ ...base, keys: { ...KEY_RANGE, first: LOWEST_ID.with(15, 1), last: LOWEST_ID } }, /an empty range/);
  refusesQuestion({ ...base, keys: { ...KEY_RANGE, through: 2 ** 53 } }, /through/);
  refusesQuestion({ ...base, keys: { ...KEY_RANGE, first: new Uint8Array(15) } }, /a key id of 15 bytes/);
  refusesQuestion({ ...base, keys: { ...KEY_RANGE, last: new Uint8Array(17) } }, /a key id of 17 bytes/);
  assert.throws(() => decodeAsk(new Uint8Array(5_000)), /a request of 5000 bytes/);
});

function refusesReply(question: PeerRequest, reply: ledgerline.peer.v1.AskReply.$Properties, message: RegExp): void {
  assert.throws(() => decodeAskReply(wire.AskReply.encode(reply).finish(), question), { name: 'ProtocolError', message });
}

test('replies just beyond a limit, or to another request, are rejected', () => {
  const logEnd = { kind: 'log-end', partition: 1 } as const;
  refusesReply(logEnd, {}, /no response to a request of kind log-end/);
  refusesReply(logEnd, { snapshots: {} }, /no response to a request of kind log-end/);
  refusesReply(logEnd, { logEnd: { lastIndex: 0, lastTerm: 1, firstIndex: 1 } }, /index 0 with term 1/);
  refusesReply(logEnd, { logEnd: { lastIndex: 3, lastTerm: 1, firstIndex: 0 } }, /first_index is 0/);
  refusesReply(logEnd, { logEnd: { lastIndex: 3, lastTerm: 1, firstIndex: 5 } }, /first_index 5 is beyond last_index 3/);
  refusesReply(
    logEnd,
    { logEnd: { lastIndex: 3, lastTerm: 1, firstIndex: 1, electors: ['n1'], claim: { index: 0, term: 1 } } },
    /claim index is 0/,
  );
  const end = { lastIndex: 3, lastTerm: 1, firstIndex: 1 };
  refusesReply(logEnd, { logEnd: end }, /0 electors, not 1 to 14/);
  refusesReply(logEnd, { logEnd: { ...end, electors: Array.from({ length: 15 }, (_, at) => `n${at}`) } }, /15 electors/);
  refusesReply(logEnd, { logEnd: { ...end, electors: ['N1'] } }, /an elector is not a node id/);
  refusesReply(logEnd, { logEnd: { ...end, electors: ['n1', 'n1'] } }, /an elector is named twice/);

  const entries = { kind: 'entries', partition: 1, from: 4, to: 5, bytesMax: 100 } as const;
  const noOp = { term: 2, type: wire.EntryType.ENTRY_TYPE_NO_OP, timestamp: 1, firstOffset: 1, count: 0 };
  refusesReply(entries, { entries: { entries: [noOp, noOp, noOp] } }, /3 entries, 2 were requested/);
  refusesReply(entries, { entries: { entries: [noOp, { ...noOp, term: 1 }] } }, /term of an entry/);
  refusesReply(entries, { entries: { entries: [noOp, { ...noOp, firstOffset: 2 }] } }, /offsets must be contiguous/);
  refusesReply(entries, { entries: { entries: [{ ...noOp, type: wire.EntryType.ENTRY_TYPE_UNSPECIFIED }] } }, /unknown type 0/);
  const batch = { ...noOp, type: wire.EntryType.ENTRY_TYPE_BATCH, count: 1, payload: Uint8Array.of(1, 2, 3, 4, 5) };
  refusesReply(entries, { entries: { entries: [batch] } }, /not a batch of 1 transactions/);

  const snapshots = { kind: 'snapshots', partition: 1 } as const;
  const digest = new Uint8Array(32);
  const info = { index: 5, term: 1, timestamp: 0, digest, nextOffset: 1, bytes: 1, stateDigest: digest, fileDigest: digest };
  refusesReply(snapshots, { snapshots: { snapshots: [info, info] } }, /not newest first/);
  refusesReply(snapshots, { snapshots: { snapshots: [{ ...info, fileDigest: new Uint8Array(31) }] } }, /file_digest has 31 bytes/);
  refusesReply(snapshots, { snapshots: { snapshots: [{ ...info, bytes: 0 }] } }, /bytes is 0/);
  const many = Array.from({ length: PEER_SNAPSHOTS_MAX + 1 }, (_, at) => ({ ...info, index: 100 - at }));
  refusesReply(snapshots, { snapshots: { snapshots: many } }, /17 snapshots/);

  const copy = { kind: 'damaged-copy', partition: 1, index: 5 } as const;
  refusesReply(
    copy,
    { damagedCopy: { seed: 1, bytes: new Uint8Array(DAMAGED_COPY_BYTES_MAX + 1) } },
    /bytes of a damaged entry, more than/,
  );

  const piece = { kind: 'snapshot-bytes', partition: 1, index: 5, position: 0, length: 4 } as const;
  refusesReply(piece, { snapshotBytes: { bytes: new Uint8Array(5) } }, /a chunk of 5 bytes, 4 were requested/);
  refusesReply({ kind: 'committed-offset', partition: 1 }, { committedOffset: { leads: true, offset: 2 ** 53 } }, /offset/);
});

test('the committed offset in a reply from a non-leader is ignored', () => {
  const bytes = wire.AskReply.encode({ committedOffset: { leads: false, offset: 7 } }).finish();
  assert.deepEqual(decodeAskReply(bytes, { kind: 'committed-offset', partition: 1 }), { kind: 'committed-offset', offset: undefined });
});

test('a page of keys needs its count, its checksum, and either a next id or an end marker', () => {
  const rows = packKeys(hashedKeys(1, 2));
  const keys = { rows, count: 2, end: true, checksum: crc32(rows) };
  assert.equal(decodeAskReply(wire.AskReply.encode({ keys }).finish(), KEYS_QUESTION).kind, 'keys');
  refusesReply(KEYS_QUESTION, {}, /no response/);
  refusesReply(KEYS_QUESTION, { keys: {} }, /either a next id or an end marker/);
  refusesReply(KEYS_QUESTION, { keys: { ...keys, next: HIGHEST_ID } }, /either a next id or an end marker/);
  refusesReply(KEYS_QUESTION, { keys: { ...keys, count: 1 } }, /82 bytes for 1 keys/);
  refusesReply(KEYS_QUESTION, { keys: { ...keys, rows: rows.toReversed() } }, /checksum/);
  refusesReply(KEYS_QUESTION, { keys: { ...keys, end: false, next: HIGHEST_ID } }, /checksum/);
});

test('no flipped bit or truncation changes the records or the next id of an accepted page', () => {
  for (const next of [undefined, HIGHEST_ID]) {
    const page = { rows: packKeys(hashedKeys(1, 1)), next, spanRows: 0 };
    const bytes = Uint8Array.from(encodeAskReply({ kind: 'keys', page }));
    for (const [at, byte] of bytes.entries())
      for (const changed of [bytes.subarray(0, at), ...Array.from({ length: 8 }, (_, bit) => bytes.with(at, byte ^ (1 << bit)))])
        assertReadOrRefused(() => {
          const reply = decodeAskReply(changed, KEYS_QUESTION);
          if (reply.kind === 'keys') assert.deepEqual(plain({ ...reply.page, spanRows: 0 }), page);
        });
  }
});
