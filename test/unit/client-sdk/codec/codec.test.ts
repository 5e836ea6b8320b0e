// The codec round-trips every message, agrees with the generated code, and throws only its own errors on invalid input.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { LogEntry, Snapshot } from '@ledgerline/client';
import * as codec from '@ledgerline/client/internal';
import fc from 'fast-check';
import { ledgerline } from '#client-sdk/gen/client.js';
import { Random } from '../../../../cmd/shared/random.ts';
import { encodeSubmitResponse, type ResultRun } from '../../../../rpc/protocol/submit-codec.ts';
import { decodeTailRequest, encodeTailMessage } from '../../../../rpc/protocol/tail-codec.ts';
import { runsOf } from '../../../support/property-runs.ts';
import { reencode } from '../../../support/reencode.ts';
import { decodeSubmitRequest } from '../../../support/submit-request.ts';
import {
  bytes,
  changeMembersAnswer,
  clientHello,
  decline,
  declinedVoid,
  ids,
  intendedSet,
  key,
  maybe,
  member,
  membersChange,
  offset,
  record,
  refusal,
  serverHello,
  storage,
  transaction,
  uint,
  uint32,
} from './arbitraries.ts';

const v1 = ledgerline.client.v1;

/**
 * Converts byte arrays to strings, and encodes transactions canonically, because the stream codecs leave them encoded.
 */
function comparable(message: unknown): unknown {
  const text = JSON.stringify(message, function (this: object, name: string, value: unknown) {
    const given: unknown = Reflect.get(this, name);
    if (name !== 'transactions') return given instanceof Uint8Array ? Buffer.from(given).toString('hex') : value;
    const encoded = Buffer.concat([given].flat() as Uint8Array[]);
    return Buffer.from(v1.SubmitRequest.encode(v1.SubmitRequest.decode(encoded)).finish()).toString('hex');
  });
  return JSON.parse(text);
}

function roundTrip<T>(
  name: string,
  arbitrary: fc.Arbitrary<T>,
  pair: { encode: (value: T) => Buffer; decode: (bytes: Uint8Array) => T },
): void {
  test(`${name} round-trips`, () => {
    fc.assert(fc.property(arbitrary, (value) => assert.deepEqual(pair.decode(pair.encode(value)), value)));
  });
  test(`${name} decodes identically from every valid protobuf encoding`, () => {
    fc.assert(
      fc.property(arbitrary, fc.nat(), (value, seed) => {
        const decoded = pair.decode(reencode(name, pair.encode(value), new Random(seed)));
        assert.deepEqual(comparable(decoded), comparable(value));
      }),
      { numRuns: runsOf(40) },
    );
  });
  test(`${name} from mutated bytes is a message or a WireError`, () => {
    fc.assert(
      fc.property(arbitrary, fc.nat(), fc.nat(255), fc.boolean(), (value, position, byte, isCut) => {
        const encoded = pair.encode(value);
        if (encoded.length === 0) return;
        const at = position % encoded.length;
        const mutated = isCut ? encoded.subarray(0, at) : Buffer.from(encoded);
        if (!isCut) mutated[at] = byte;
        try {
          pair.decode(mutated);
        } catch (error) {
          assert.ok(error instanceof codec.WireError, `${error}`);
        }
      }),
    );
  });
}

const result = fc.oneof(
  record({ kind: fc.constantFrom('committed' as const, 'accepted' as const), offset, duplicate: fc.boolean() }),
  record({
    kind: fc.constant('committed' as const),
    offset,
    duplicate: fc.boolean(),
    entry: record({ index: uint, digest: bytes(32, 32) }),
  }),
  refusal,
);
const encodedTransaction = transaction.map((fields) => Uint8Array.from(codec.encodeTransaction(fields)));
const batch = record({
  firstOffset: offset,
  index: uint,
  term: uint,
  timestamp: uint,
  digest: bytes(32, 32),
  transactions: fc.array(encodedTransaction, { minLength: 1, maxLength: 3 }),
}).map(({ transactions, ...rest }): codec.TailBatch => {
  return { ...rest, count: transactions.length, selection: undefined, transactions: Buffer.concat(transactions) };
});
/** A batch with a subset of its transactions, possibly empty. */
const selectedBatch = fc
  .tuple(batch, fc.array(fc.nat(300), { maxLength: 3 }), fc.nat(9))
  .map(([whole, chosen, before]): codec.TailBatch => {
    const positions = [...new Set(chosen)].sort((left, right) => left - right);
    const selection = { fromOffset: Math.max(1, whole.firstOffset - before), positions };
    return { ...whole, count: 301, selection, transactions: positions.length === 0 ? Buffer.alloc(0) : whole.transactions };
  });
const filter = record({
  types: fc.array(fc.string({ unit: 'grapheme' }), { maxLength: 3 }),
  headers: fc.array(uint32, { maxLength: 3 }),
  lockPrefixes: fc.array(bytes(1, 4), { maxLength: 3 }),
});
const leader = maybe(fc.constantFrom('n1', 'n2'));
const keyRequest = record({ hello: maybe(clientHello), partition: uint32, key });

const submitFields = {
  hello: maybe(clientHello),
  partition: uint32,
  firstId: uint,
  transactions: fc.array(encodedTransaction, { maxLength: 3 }),
};
const traces = fc.array(record({ id: uint, traceparent: fc.string({ minLength: 1 }) }), { minLength: 1, maxLength: 3 });
const submitRequest: fc.Arbitrary<codec.SubmitRequest> = fc.oneof(record(submitFields), record({ ...submitFields, traces }));
const submitResponse = record({
  hello: maybe(serverHello),
  partition: uint32,
  appliedOffset: uint,
  leader,
  results: fc.array(record({ id: uint, result }), { maxLength: 4 }),
});
const tailMessage = record({
  hello: maybe(serverHello),
  partition: uint32,
  appliedOffset: uint,
  leader,
  batches: fc.array(fc.oneof(batch, selectedBatch), { maxLength: 3 }),
});

const node = fc.constantFrom('n1', 'n2');
/** A node sends this message only if it has something to report. */
const clocks = record({
  differences: fc.array(
    record({
      node,
      aheadMs: fc.oneof(
        uint,
        uint.map((ms) => 0 - ms),
      ),
      than: maybe(node),
    }),
    { minLength: 1, maxLength: 3 },
  ),
  ahead: fc.array(record({ partition: uint32, aheadMs: uint, until: uint }), { maxLength: 3 }),
});
const readAt: fc.Arbitrary<codec.WireReadAt> = fc.oneof(
  fc.constant({ kind: 'linearizable' as const }),
  fc.constant({ kind: 'local' as const }),
  record({ kind: fc.constant('at-least' as const), offset: uint }),
);
const stateQuery: fc.Arbitrary<codec.WireStateQuery> = fc.oneof(
  record({ kind: fc.constant('get-many' as const), keys: fc.array(bytes(0, 9), { maxLength: 3 }) }),
  record({
    kind: fc.constant('get-many' as const),
    keys: fc.array(bytes(0, 9), { maxLength: 3 }),
    checkedKeys: fc.integer({ min: 1, max: 1024 }),
  }),
  record({ kind: fc.constant('range' as const), from: bytes(0, 9), to: maybe(bytes(0, 9)), limit: uint32 }),
);
const pair = record({ key: bytes(0, 9), value: bytes(0, 9) });
const stateAnswer: fc.Arbitrary<codec.ReadStateAnswer> = fc.oneof(
  record({ kind: fc.constant('values' as const), offset: uint, values: fc.array(maybe(bytes(0, 9)), { maxLength: 3 }) }),
  record({ kind: fc.constant('values' as const), offset: uint, values: fc.array(maybe(bytes(0, 9)), { maxLength: 3 }), lastWrite: uint }),
  record({ kind: fc.constant('pairs' as const), offset: uint, pairs: fc.array(pair, { maxLength: 3 }), more: fc.boolean() }),
  refusal,
);
const digest = bytes(32, 32);
const snapshot: fc.Arbitrary<Snapshot> = record({
  index: uint,
  term: uint,
  offset: uint,
  timestamp: uint,
  digest,
  bytes: uint,
  stateDigest: digest,
  fileDigest: digest,
  stateKeys: uint,
  namedKeys: uint,
});
const entry: fc.Arbitrary<LogEntry> = record({
  index: uint,
  term: uint,
  type: fc.constantFrom('no-op' as const, 'batch' as const, 'snapshot-point' as const, 'membership' as const),
  timestamp: uint,
  firstOffset: uint,
  count: uint32,
  payload: bytes(0, 40),
  previousDigest: digest,
  digest,
});

describe('codec', () => {
  roundTrip('SubmitRequest', submitRequest, { encode: codec.encodeSubmitRequest, decode: decodeSubmitRequest });
  roundTrip('SubmitResponse', submitResponse, { encode: encodeSubmitResponse, decode: codec.decodeSubmitResponse });

  test('consecutive results encode to the same bytes as individual ones', () => {
    const run = fc.record({
      id: fc.integer({ min: 1, max: 300 }),
      offset: fc.integer({ min: 1, max: 20_000 }),
      count: fc.integer({ min: 1, max: 300 }),
    });
    const digest = new Uint8Array(32);
    fc.assert(
      fc.property(fc.array(run, { maxLength: 3 }), (runs) => {
        const common = { hello: undefined, partition: 1, appliedOffset: 9, leader: 'n1' };
        const results = runs.map(({ id, offset, count }, at): ResultRun => {
          return { id, count, result: { kind: 'committed', offset, duplicate: false, entry: { index: at + 1, digest } } };
        });
        const single = results.flatMap(({ id, result, count = 1 }) =>
          Array.from({ length: count }, (_, at): codec.IdentifiedResult => {
            return { id: id + at, result: result.kind === 'committed' ? { ...result, offset: result.offset + at } : result };
          }),
        );
        assert.deepEqual(encodeSubmitResponse({ ...common, results }), encodeSubmitResponse({ ...common, results: single }));
      }),
    );
  });
  const range = { fromOffset: uint, toOffset: maybe(offset) };
  roundTrip('TailRequest', record({ hello: maybe(clientHello), partition: uint32, ...range, filter: maybe(filter) }), {
    encode: codec.encodeTailRequest,
    decode: decodeTailRequest,
  });
  roundTrip('TailMessage', tailMessage, { encode: encodeTailMessage, decode: codec.decodeTailMessage });
  roundTrip('LookupRequest', keyRequest, { encode: codec.encodeLookupRequest, decode: codec.decodeLookupRequest });
  roundTrip('ResolveRequest', keyRequest, { encode: codec.encodeResolveRequest, decode: codec.decodeResolveRequest });
  roundTrip(
    'LookupResponse',
    record({
      hello: maybe(serverHello),
      answer: fc.oneof(
        record({ kind: fc.constant('committed' as const), offset, isVoid: fc.boolean() }),
        record({ kind: fc.constant('committed' as const), offset, isVoid: fc.constant(true), decline }),
        fc.constant({ kind: 'not-yet' as const }),
        refusal,
      ),
    }),
    { encode: codec.encodeLookupResponse, decode: codec.decodeLookupResponse },
  );
  roundTrip(
    'ResolveResponse',
    record({
      hello: maybe(serverHello),
      answer: fc.oneof(record({ kind: fc.constantFrom('committed' as const, 'void' as const), offset }), declinedVoid, refusal),
    }),
    { encode: codec.encodeResolveResponse, decode: codec.decodeResolveResponse },
  );
  roundTrip('CommittedOffsetRequest', record({ hello: maybe(clientHello), partition: uint32 }), {
    encode: codec.encodeCommittedOffsetRequest,
    decode: codec.decodeCommittedOffsetRequest,
  });
  roundTrip(
    'CommittedOffsetResponse',
    record({ hello: maybe(serverHello), answer: fc.oneof(record({ kind: fc.constant('offset' as const), offset: uint }), refusal) }),
    { encode: codec.encodeCommittedOffsetResponse, decode: codec.decodeCommittedOffsetResponse },
  );
  const leaderOf = record({
    partition: fc.integer({ min: 1, max: 2 ** 32 - 1 }),
    except: maybe(fc.string({ unit: 'grapheme', minLength: 1 })),
  });
  roundTrip('DescribeRequest', record({ hello: maybe(clientHello), leaderOf: maybe(leaderOf) }), {
    encode: codec.encodeDescribeRequest,
    decode: codec.decodeDescribeRequest,
  });
  roundTrip(
    'DescribeResponse',
    record({
      hello: maybe(serverHello),
      clocks,
      protocolMin: uint32,
      protocolMax: uint32,
      members: fc.array(member, { maxLength: 3 }),
      intended: intendedSet,
      acknowledge: fc.constantFrom('durable' as const, 'received' as const),
      isProtected: fc.boolean(),
      limits: record({ transactionBytesMax: uint, locksMax: uint32, lockRows: uint32, recentKeys: uint32 }),
      partitions: fc.array(
        record({
          partition: uint32,
          role: fc.constantFrom('follower' as const, 'pre-candidate' as const, 'candidate' as const, 'leader' as const),
          term: uint,
          leader,
          lastIndex: uint,
          commitIndex: uint,
          appliedIndex: uint,
          appliedOffset: uint,
          firstOffset: uint,
          storage,
          membership: record({
            voters: ids,
            outgoing: ids,
            learners: ids,
            members: fc.array(member, { maxLength: 3 }),
            index: uint,
            isCommitted: fc.boolean(),
          }),
          followers: fc.array(record({ id: fc.string({ unit: 'grapheme' }), matchIndex: uint, isActive: fc.boolean() }), { maxLength: 3 }),
        }),
        { maxLength: 3 },
      ),
    }),
    { encode: codec.encodeDescribeResponse, decode: codec.decodeDescribeResponse },
  );
  roundTrip('ChangeMembersRequest', record({ hello: maybe(clientHello), change: membersChange }), {
    encode: codec.encodeChangeMembersRequest,
    decode: codec.decodeChangeMembersRequest,
  });
  roundTrip('ChangeMembersResponse', record({ hello: maybe(serverHello), answer: changeMembersAnswer }), {
    encode: codec.encodeChangeMembersResponse,
    decode: codec.decodeChangeMembersResponse,
  });
  roundTrip(
    'ReadStateRequest',
    record({ hello: maybe(clientHello), partition: uint32, at: readAt, query: stateQuery, timeoutMs: uint32 }),
    {
      encode: codec.encodeReadStateRequest,
      decode: codec.decodeReadStateRequest,
    },
  );
  roundTrip('ReadStateResponse', record({ hello: maybe(serverHello), answer: stateAnswer }), {
    encode: codec.encodeReadStateResponse,
    decode: codec.decodeReadStateResponse,
  });
  const someBytes = bytes(0, 8);
  const replayItem = record({
    transaction: someBytes,
    content: someBytes,
    outcome: someBytes,
    operations: someBytes,
    sharedRefunds: fc.array(uint32, { maxLength: 3 }),
    timestamp: uint,
    earlier: fc.array(record({ offset: uint, mutations: someBytes, outcome: someBytes }), { maxLength: 2 }),
  });
  roundTrip(
    'ReplayRequest',
    record({ hello: maybe(clientHello), partition: uint32, firstOffset: uint, items: fc.array(replayItem, { maxLength: 3 }) }),
    { encode: codec.encodeReplayRequest, decode: codec.decodeReplayRequest },
  );
  roundTrip(
    'ReplayResponse',
    record({ hello: maybe(serverHello), answer: fc.oneof(record({ kind: fc.constant('replayed' as const), count: uint32 }), refusal) }),
    { encode: codec.encodeReplayResponse, decode: codec.decodeReplayResponse },
  );
  roundTrip('TakeSnapshotRequest', record({ hello: maybe(clientHello), partition: uint32 }), {
    encode: codec.encodePartitionRequest,
    decode: codec.decodePartitionRequest,
  });
  roundTrip(
    'TakeSnapshotResponse',
    record({ hello: maybe(serverHello), answer: fc.oneof(record({ kind: fc.constant('snapshot-point' as const), index: uint }), refusal) }),
    { encode: codec.encodeTakeSnapshotResponse, decode: codec.decodeTakeSnapshotResponse },
  );
  roundTrip('ListSnapshotsResponse', record({ hello: maybe(serverHello), snapshots: fc.array(snapshot, { maxLength: 3 }) }), {
    encode: codec.encodeListSnapshotsResponse,
    decode: codec.decodeListSnapshotsResponse,
  });
  roundTrip(
    'VerifySnapshotsResponse',
    record({
      hello: maybe(serverHello),
      verdicts: fc.array(record({ index: uint, error: maybe(fc.string({ unit: 'grapheme', minLength: 1 })) }), { maxLength: 3 }),
    }),
    { encode: codec.encodeVerifySnapshotsResponse, decode: codec.decodeVerifySnapshotsResponse },
  );
  roundTrip('FetchSnapshotRequest', record({ hello: maybe(clientHello), partition: uint32, index: uint, position: uint }), {
    encode: codec.encodeFetchSnapshotRequest,
    decode: codec.decodeFetchSnapshotRequest,
  });
  roundTrip('SnapshotChunk', record({ hello: maybe(serverHello), snapshot: maybe(snapshot), position: uint, data: bytes(0, 40) }), {
    encode: codec.encodeSnapshotChunk,
    decode: codec.decodeSnapshotChunk,
  });
  roundTrip('ReadEntriesRequest', record({ hello: maybe(clientHello), partition: uint32, fromIndex: uint, toIndex: maybe(offset) }), {
    encode: codec.encodeReadEntriesRequest,
    decode: codec.decodeReadEntriesRequest,
  });
  roundTrip('EntriesMessage', record({ hello: maybe(serverHello), appliedIndex: uint, entries: fc.array(entry, { maxLength: 3 }) }), {
    encode: codec.encodeEntriesMessage,
    decode: codec.decodeEntriesMessage,
  });
  roundTrip('DigestAtRequest', record({ hello: maybe(clientHello), partition: uint32, index: uint }), {
    encode: codec.encodeDigestAtRequest,
    decode: codec.decodeDigestAtRequest,
  });
  roundTrip('DigestAtResponse', record({ hello: maybe(serverHello), digest: maybe(bytes(32, 32)) }), {
    encode: codec.encodeDigestAtResponse,
    decode: codec.decodeDigestAtResponse,
  });
});

describe('codec of the streams', () => {
  test('writes SubmitResponse as the generated code does', () => {
    fc.assert(
      fc.property(submitResponse, (response) => {
        const encoded = encodeSubmitResponse(response);
        const again = v1.SubmitResponse.encode(v1.SubmitResponse.decode(encoded)).finish();
        assert.deepEqual(codec.decodeSubmitResponse(again), response);
        assert.equal(again.length, encoded.length);
      }),
    );
  });

  test('writes SubmitRequest and TailMessage as the generated code does', () => {
    fc.assert(
      fc.property(submitRequest, tailMessage, (request, message) => {
        const encoded = codec.encodeSubmitRequest(request);
        assert.deepEqual(Buffer.from(v1.SubmitRequest.encode(v1.SubmitRequest.decode(encoded)).finish()), encoded);
        const tail = encodeTailMessage(message);
        assert.deepEqual(Buffer.from(v1.TailMessage.encode(v1.TailMessage.decode(tail)).finish()), tail);
      }),
    );
  });

  test('ignores fields of later versions', () => {
    const later = Buffer.from([0x98, 0x06, 0x01, 0xa2, 0x06, 0x01, 0xff, 0xa5, 0x06, 1, 2, 3, 4, 0xa1, 0x06, 1, 2, 3, 4, 5, 6, 7, 8]);
    const response = { hello: undefined, partition: 1, appliedOffset: 2, leader: 'n1', results: [] };
    assert.deepEqual(codec.decodeSubmitResponse(Buffer.concat([encodeSubmitResponse(response), later])), response);
  });

  test('rejects unsafe integers when encoding and decoding', () => {
    const largest = codec.encodeTailRequest({
      hello: undefined,
      partition: 1,
      fromOffset: 2 ** 53 - 1,
      toOffset: undefined,
      filter: undefined,
    });
    assert.equal(decodeTailRequest(largest).fromOffset, 2 ** 53 - 1);
    const tooLarge = Buffer.from([0x10, 1, 0x18, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x10]);
    assert.throws(() => decodeTailRequest(tooLarge), codec.WireError);
    for (const wrong of [-1, 1.5, 2 ** 53, Number.NaN]) {
      assert.throws(
        () => codec.encodeTailRequest({ hello: undefined, partition: 1, fromOffset: wrong, toOffset: undefined, filter: undefined }),
        RangeError,
      );
      assert.throws(() => codec.encodeDigestAtRequest({ hello: undefined, partition: 1, index: wrong }), RangeError);
    }
    assert.throws(
      () => codec.encodeTailRequest({ hello: undefined, partition: 2 ** 32, fromOffset: 1, toOffset: undefined, filter: undefined }),
      RangeError,
    );
  });

  test('describes at most 16 damaged ranges, and counts all', () => {
    const range = { from: 1, to: 2, file: 'f', position: 3, why: 'w' };
    const partition = fc.sample(storage, 1)[0] ?? assert.fail();
    const common = { partition: 1, role: 'follower' as const, term: 1, leader: undefined, lastIndex: 1, commitIndex: 1, appliedIndex: 1 };
    const described = (count: number) => {
      const damage = Array.from({ length: count }, () => range);
      const membership = { voters: [], outgoing: [], learners: [], members: [], index: 0, isCommitted: true };
      const stored = { ...partition, damage, damagedRanges: count };
      const partitions = [{ ...common, appliedOffset: 1, firstOffset: 1, storage: stored, membership, followers: [] }];
      const intended = { voters: [], learners: [] };
      const limits = { transactionBytesMax: 1, locksMax: 1, lockRows: 1, recentKeys: 1 };
      const acknowledge = 'durable' as const;
      const message = { hello: undefined, protocolMin: 1, protocolMax: 1, members: [], intended, limits, partitions, acknowledge };
      return codec.decodeDescribeResponse(codec.encodeDescribeResponse(message)).partitions[0]?.storage;
    };
    assert.deepEqual([described(16)?.damage.length, described(16)?.damagedRanges], [16, 16]);
    assert.deepEqual([described(17)?.damage.length, described(17)?.damagedRanges], [16, 17]);
  });

  test('refuses uint64 above 2^53 - 1 in generated messages too', () => {
    const request = v1.DigestAtRequest.encode({ partition: 1, index: 2 ** 60 }).finish();
    assert.throws(() => codec.decodeDigestAtRequest(request), codec.WireError);
  });

  test('rejects empty responses, empty keys and digests of the wrong length', () => {
    const empty = new Uint8Array(0);
    assert.throws(() => codec.decodeLookupResponse(empty), codec.WireError);
    assert.throws(() => codec.decodeResolveResponse(empty), codec.WireError);
    assert.throws(() => codec.decodeCommittedOffsetResponse(empty), codec.WireError);
    assert.throws(() => codec.decodeDescribeResponse(empty), codec.WireError);
    assert.throws(() => codec.decodeReadStateRequest(empty), codec.WireError);
    assert.throws(() => codec.decodeReadStateRequest(v1.ReadStateRequest.encode({ local: {} }).finish()), codec.WireError);
    assert.throws(() => codec.decodeReadStateResponse(empty), codec.WireError);
    assert.throws(() => codec.decodeTakeSnapshotResponse(empty), codec.WireError);
    assert.throws(() => codec.decodeChangeMembersRequest(empty), codec.WireError);
    assert.throws(
      () => codec.decodeChangeMembersRequest(v1.ChangeMembersRequest.encode({ replace: { id: 'n1' } }).finish()),
      codec.WireError,
    );
    assert.throws(() => codec.decodeChangeMembersResponse(empty), codec.WireError);
    assert.throws(() => codec.decodeChangeMembersResponse(v1.ChangeMembersResponse.encode({ changed: {} }).finish()), codec.WireError);
    for (const code of [0, 10]) {
      const refused = v1.ChangeMembersResponse.encode({ membersRefusal: { code } }).finish();
      assert.throws(() => codec.decodeChangeMembersResponse(refused), codec.WireError);
    }
    assert.throws(() => codec.decodeListSnapshotsResponse(v1.ListSnapshotsResponse.encode({ snapshots: [{}] }).finish()), codec.WireError);
    assert.throws(() => codec.decodeEntriesMessage(v1.EntriesMessage.encode({ entries: [{ type: 0 }] }).finish()), codec.WireError);
    assert.throws(() => codec.decodeLookupRequest(empty), codec.WireError);
    assert.throws(
      () => codec.decodeLookupRequest(v1.LookupRequest.encode({ key: { generated: Buffer.alloc(15) } }).finish()),
      codec.WireError,
    );
    assert.throws(() => codec.decodeLookupRequest(v1.LookupRequest.encode({ key: { named: Buffer.alloc(65) } }).finish()), codec.WireError);
    assert.throws(() => codec.decodeDigestAtResponse(v1.DigestAtResponse.encode({ digest: Buffer.alloc(31) }).finish()), codec.WireError);
    assert.throws(() => codec.decodeSubmitResponse(v1.SubmitResponse.encode({ results: [{ id: 1 }] }).finish()), codec.WireError);
    assert.throws(() => codec.decodeTailMessage(v1.TailMessage.encode({ batches: [{ firstOffset: 1 }] }).finish()), codec.WireError);
    const withoutDigest = v1.TailMessage.encode({ batches: [{ firstOffset: 1, count: 1, transactions: [{ type: 't' }] }] }).finish();
    assert.throws(() => codec.decodeTailMessage(withoutDigest), /the digest of a batch has 0 bytes/);
  });
});
