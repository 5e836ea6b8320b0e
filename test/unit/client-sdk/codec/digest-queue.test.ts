// The digests of transfers are computed four at a time in WebAssembly. They must equal those of node:crypto.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { RequestColumns, TransferRequest } from '#model/request-columns.js';
import { Random } from '../../../../cmd/shared/random.ts';
import { DigestQueueFactory, QUEUED_BYTES_MAX } from '../../../../consensus/vocabulary/digest-queue.ts';
import { contentDigest, shortDigest, TransferDigests } from '../../../../rpc/protocol/digests.ts';
import { hex } from '../../../support/transfer-messages.ts';

const OPTIONS = { digestBytes: 16, reference: shortDigest };

test('inputs of every length get the digest of node:crypto, whichever inputs share their lanes', () => {
  const random = new Random(64_004);
  const factory = new DigestQueueFactory();
  const queues = Array.from({ length: 3 }, () => factory.maybeCreate(OPTIONS) ?? assert.fail('Node.js runs WebAssembly'));
  const queued: { input: Uint8Array; target: Uint8Array }[] = [];
  for (let length = 0; length <= QUEUED_BYTES_MAX; length++) {
    const other = random.bytes(random.integer(0, QUEUED_BYTES_MAX));
    for (const input of [new Uint8Array(length), other, new Uint8Array(length).fill(0xff), random.bytes(length)]) {
      // The input is unaligned, and either ends its view or is followed by other bytes.
      const start = random.integer(0, 7);
      const source = Uint8Array.from([...random.bytes(start), ...input, ...random.bytes(random.pick([0, 4]))]);
      const target = new Uint8Array(20);
      const queue = random.pick(queues);
      queue.add(new DataView(source.buffer), start, start + input.length, new DataView(target.buffer), 3);
      source.fill(0xaa);
      queued.push({ input, target });
      if (random.chance(0.2)) queue.flush();
    }
  }
  for (const queue of queues) queue.flush();
  for (const { input, target } of queued)
    assert.equal(hex(target), `000000${createHash('sha256').update(input).digest('hex').slice(0, 32)}00`, hex(input));
});

for (const hasWebAssembly of [true, false]) {
  test(`short and long transfers get their digests ${hasWebAssembly ? 'with' : 'without'} WebAssembly`, (t) => {
    const { WebAssembly } = globalThis as { WebAssembly?: unknown };
    t.after(() => Object.assign(globalThis, { WebAssembly }));
    if (!hasWebAssembly) Object.assign(globalThis, { WebAssembly: undefined });
    assert.equal(new DigestQueueFactory().maybeCreate(OPTIONS) !== undefined, hasWebAssembly);
    const random = new Random(64_005);
    const digests = new TransferDigests(new DigestQueueFactory());
    // The type and the three integers take 13 bytes.
    for (const dataBytes of [0, QUEUED_BYTES_MAX - 13, QUEUED_BYTES_MAX - 12, 8_192, 8_193]) {
      const columns = new RequestColumns(random.bytes(64), 1);
      columns.keyEnd[0] = random.integer(1, 64);
      const content = { type: 'té', header: 2, data: random.bytes(dataBytes), deltaBytes: new Uint8Array(0) };
      digests.addKey(new TransferRequest(columns, 0));
      digests.addContent(new TransferRequest(columns, 0), content, { bytes: columns.bytes, legs: undefined, restAt: 0, restEnd: 0 });
      digests.flush();
      assert.deepEqual(
        [columns.keyIds, columns.contents].map(({ buffer, byteOffset }) => hex(new Uint8Array(buffer, byteOffset, 16))),
        [shortDigest(columns.bytes.subarray(0, columns.keyEnd[0])), contentDigest(content)].map(hex),
      );
    }
  });
}

test('a module that computes wrong digests is not used', (t) => {
  t.mock.method(Math, 'cbrt', Math.sqrt);
  assert.equal(new DigestQueueFactory().maybeCreate(OPTIONS), undefined);
});

test('an input that would reach into the next queue fails an assertion', () => {
  const queue = new DigestQueueFactory().maybeCreate(OPTIONS) ?? assert.fail('Node.js runs WebAssembly');
  const view = new DataView(new ArrayBuffer(QUEUED_BYTES_MAX + 1));
  queue.add(view, 1, view.byteLength, view, 0);
  assert.throws(() => queue.add(view, 0, view.byteLength, view, 0), /fits into the blocks of its queue/);
});
