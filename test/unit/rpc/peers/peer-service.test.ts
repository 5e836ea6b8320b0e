// Hellos, introductions and refusals on the wire.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import fc from 'fast-check';
import { ledgerline } from '#gen/peer.js';
import type { MembershipAt } from '../../../../consensus/ports/members-view.ts';
import { FORMING_TEXT_BYTES_MAX, PARTITIONS_MAX, PEER_HELLO_BYTES_MAX } from '../../../../consensus/vocabulary/limits.ts';
import type { NodeId } from '../../../../consensus/vocabulary/types.ts';
import {
  decodeIntroduceReply,
  decodeIntroduction,
  decodeStreamEnd,
  decodeStreamStart,
  encodeIntroduceReply,
  encodeIntroduction,
  encodeStreamEnd,
  encodeStreamStart,
  type Introduction,
  protocolRefusal,
  protocolsOf,
} from '../../../../rpc/peers/peer-service.ts';
import { ProtocolError } from '../../../../rpc/peers/wire-numbers.ts';
import { encodeFrame } from '../../../support/encode-frame.ts';
import { MemoryFormat } from '../../../support/local-format.ts';
import { runsOf } from '../../../support/property-runs.ts';

const N1 = 'n1' as NodeId;
const N2 = 'n2' as NodeId;
const OWN = { memberSince: 12, peerAddress: 'n1:7501', clientAddress: 'n1:7401' };
const HELLO = { cluster: 'c'.repeat(64), node: N1, incarnation: 'a'.repeat(32), protocolMin: 1, protocolMax: 2, to: N2, ...OWN };
const START = { hello: HELLO, logEnds: { run: '0123456789abcdef', indexes: [0, 12, Number.MAX_SAFE_INTEGER] } };
const MEMBERSHIP: MembershipAt = {
  index: 12,
  membership: {
    voters: [N1],
    outgoing: [],
    learners: [],
    members: [{ id: N1, incarnation: 'a'.repeat(32), ...OWN }],
    intended: { voters: [N1], learners: [], retired: [] },
  },
};
const INTRODUCTION: Introduction = {
  hello: { node: N1, incarnation: 'a'.repeat(32), configuration: '{"é":1}', state: 'formed', genesis: '{}', membership: undefined },
  protocolMin: 1,
  protocolMax: 1,
};

test('a hello round-trips, and is rejected if any field is missing', () => {
  assert.deepEqual(decodeStreamStart(encodeStreamStart(START)), START);
  for (const broken of [
    { cluster: '' },
    { cluster: 'C'.repeat(64) },
    { incarnation: 'a'.repeat(31) },
    { node: '' as NodeId },
    { to: '' as NodeId },
    { peerAddress: '' },
    { peerAddress: 'n1' },
    { clientAddress: 'n1:0' },
  ]) {
    assert.throws(() => decodeStreamStart(encodeStreamStart({ ...START, hello: { ...HELLO, ...broken } })), ProtocolError);
  }
  const message = encodeFrame([{ partition: 1, message: { kind: 'heartbeat', from: N1, to: N2, term: 1, commit: 0, round: 0 } }]);
  assert.throws(() => decodeStreamStart(message), /has no Hello/);
  assert.throws(() => decodeStreamStart(Buffer.concat([encodeStreamStart(START), message])), /messages in the first frame/);
});

test('a hello may carry the node’s version, which is dropped if it is not fit for display', () => {
  const versionIn = (version: string) => decodeStreamStart(encodeStreamStart({ ...START, hello: { ...HELLO, version } })).hello.version;
  assert.equal(versionIn('0.2.0-rc.1'), '0.2.0-rc.1');
  for (const version of ['', '0.2.0\n', '1'.repeat(65)]) assert.equal(versionIn(version), undefined);
});

test('log ends round-trip with one index per partition, a bounded count and a run id', () => {
  const indexes = fc.array(fc.maxSafeNat(), { minLength: 1, maxLength: PARTITIONS_MAX });
  const ends = fc.record({ run: fc.stringMatching(/^[0-9a-f]{16}$/), indexes }, { noNullPrototype: true });
  fc.assert(
    fc.property(ends, (logEnds) => {
      const bytes = encodeStreamStart({ ...START, logEnds });
      assert.ok(bytes.length <= PEER_HELLO_BYTES_MAX);
      assert.deepEqual(decodeStreamStart(bytes), { ...START, logEnds });
    }),
  );
  for (const broken of [
    { run: '' },
    { run: '0'.repeat(15) },
    { run: 'G'.repeat(16) },
    { indexes: [] },
    { indexes: new Array<number>(PARTITIONS_MAX + 1).fill(0) },
  ]) {
    assert.throws(() => decodeStreamStart(encodeStreamStart({ ...START, logEnds: { ...START.logEnds, ...broken } })), ProtocolError);
  }
  const { Frame } = ledgerline.peer.v1;
  const { logEnds: _, ...without } = Frame.decode(encodeStreamStart(START));
  assert.throws(() => decodeStreamStart(Frame.encode(without).finish()), /has no LogEnds/);
  assert.throws(() => encodeStreamStart({ ...START, logEnds: { ...START.logEnds, indexes: [Number.MAX_SAFE_INTEGER + 1] } }));
});

test('introductions round-trip, and carry a genesis only in the state formed', () => {
  for (const introduction of [
    INTRODUCTION,
    { ...INTRODUCTION, hello: { ...INTRODUCTION.hello, membership: MEMBERSHIP } },
    { ...INTRODUCTION, hello: { ...INTRODUCTION.hello, membership: { ...MEMBERSHIP, index: 0 } } },
    { ...INTRODUCTION, hello: { ...INTRODUCTION.hello, state: 'unformed' as const, genesis: undefined } },
    { ...INTRODUCTION, hello: { ...INTRODUCTION.hello, state: 'saving' as const, genesis: undefined } },
  ]) {
    assert.deepEqual(decodeIntroduction(encodeIntroduction(introduction)), introduction);
    assert.deepEqual(decodeIntroduceReply(encodeIntroduceReply({ kind: 'introduction', introduction })), {
      kind: 'introduction',
      introduction,
    });
  }
  for (const broken of [
    { genesis: undefined },
    { genesis: undefined, state: 'unformed' as const, membership: MEMBERSHIP },
    { membership: { index: 3, membership: { ...MEMBERSHIP.membership, voters: [] } } },
    { state: 'unformed' as const },
    { incarnation: '' },
    { configuration: 'x'.repeat(FORMING_TEXT_BYTES_MAX + 1) },
    { node: 'N1' as NodeId },
  ]) {
    assert.throws(
      () => decodeIntroduction(encodeIntroduction({ ...INTRODUCTION, hello: { ...INTRODUCTION.hello, ...broken } })),
      ProtocolError,
    );
  }
});

test('refusals round-trip', () => {
  const refusal = { code: 'OTHER_CLUSTER', detail: 'correct the addresses' } as const;
  assert.deepEqual(decodeStreamEnd(encodeStreamEnd(refusal)), refusal);
  const removed = { code: 'REMOVED', detail: 'n9 was removed' } as const;
  assert.deepEqual(decodeStreamEnd(encodeStreamEnd(removed)), removed);
  assert.equal(decodeStreamEnd(encodeStreamEnd(undefined)), undefined);
  assert.deepEqual(decodeIntroduceReply(encodeIntroduceReply({ kind: 'refused', refusal })), { kind: 'refused', refusal });
  assert.throws(() => decodeIntroduceReply(new Uint8Array(0)), ProtocolError);
});

test('the handshake of format 3 keeps its bytes, and refuses the ranges of 0.2.0 and earlier', () => {
  const format = new MemoryFormat(3);
  const start = { ...START, hello: { ...HELLO, protocolMin: 3, protocolMax: 3 } };
  const bytes = readFileSync('test/fixtures/cluster-format-3/handshake');
  assert.deepEqual([decodeStreamStart(bytes), encodeStreamStart(start)], [start, bytes]);
  for (const range of [
    { protocolMin: 1, protocolMax: 1 },
    { protocolMin: 1, protocolMax: 2 },
    { protocolMin: 2, protocolMax: 2 },
  ])
    assert.match(protocolRefusal(range, format)?.detail ?? '', /^the cluster has format 3, which needs version 0\.8\.0 or later/);
  assert.equal(protocolRefusal({ protocolMin: 2, protocolMax: 2 }, new MemoryFormat(2)), undefined);
});

test('the handshake of format 4 keeps its bytes, and refuses 0.3.0, which format 3 accepts', () => {
  const format = new MemoryFormat(4);
  const start = { ...START, hello: { ...HELLO, protocolMin: 4, protocolMax: 4 } };
  const bytes = readFileSync('test/fixtures/cluster-format-4/handshake');
  assert.deepEqual([decodeStreamStart(bytes), encodeStreamStart(start)], [start, bytes]);
  for (const protocolMin of [1, 2, 3]) {
    const range = { protocolMin, protocolMax: 3 };
    assert.match(protocolRefusal(range, format)?.detail ?? '', /^the cluster has format 4, which needs version 0\.8\.0 or later/);
    assert.equal(protocolRefusal(range, new MemoryFormat(3)), undefined);
  }
});

test('the handshake of format 5 keeps its bytes, and refuses 0.5.0, which format 4 accepts', () => {
  const format = new MemoryFormat(5);
  const start = { ...START, hello: { ...HELLO, ...protocolsOf(format), protocolMax: 5 } };
  const bytes = readFileSync('test/fixtures/cluster-format-5/handshake');
  assert.deepEqual([decodeStreamStart(bytes), encodeStreamStart(start)], [start, bytes]);
  for (const protocolMin of [1, 2, 3, 4]) {
    const range = { protocolMin, protocolMax: 4 };
    assert.match(protocolRefusal(range, format)?.detail ?? '', /^the cluster has format 5, which needs version 0\.8\.0 or later/);
    assert.equal(protocolRefusal(range, new MemoryFormat(4)), undefined);
  }
});

test('the handshake of format 6 keeps its bytes, and refuses 0.8.0, which format 5 accepts', () => {
  const format = new MemoryFormat(6);
  const start = { ...START, hello: { ...HELLO, ...protocolsOf(format) } };
  const bytes = readFileSync('test/fixtures/cluster-format-6/handshake');
  assert.deepEqual([decodeStreamStart(bytes), encodeStreamStart(start)], [start, bytes]);
  const range = { protocolMin: 5, protocolMax: 5 };
  assert.match(protocolRefusal(range, format)?.detail ?? '', /^the cluster has format 6, which needs version 0\.9\.0 or later/);
  assert.equal(protocolRefusal(range, new MemoryFormat(5)), undefined);
});

test('versions of the protocol must overlap', () => {
  assert.equal(protocolRefusal({ protocolMin: 1, protocolMax: 1 }), undefined);
  assert.equal(protocolRefusal({ protocolMin: 0, protocolMax: 7 }), undefined);
  assert.equal(protocolRefusal({ protocolMin: 2, protocolMax: 3 })?.code, 'PROTOCOL');
  assert.equal(protocolRefusal({ protocolMin: 0, protocolMax: 0 })?.code, 'PROTOCOL');
});

test('random bytes are decoded or refused with ProtocolError, nothing else', () => {
  for (const decode of [decodeStreamStart, decodeIntroduction, decodeIntroduceReply, decodeStreamEnd]) {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 100 }), (bytes) => {
        try {
          decode(bytes);
        } catch (cause) {
          assert.ok(cause instanceof ProtocolError, String(cause));
        }
      }),
      { numRuns: runsOf(500) },
    );
  }
});
