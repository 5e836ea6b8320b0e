// The data buffered for a stalled reader is bounded in bytes, whatever the message size.
import assert from 'node:assert/strict';
import { Readable, Writable } from 'node:stream';
import { test } from 'node:test';
import { encodeDescribeRequest, holdOneMessage } from '@ledgerline/client/internal';
import { CLIENT_STREAM_UNSENT_BYTES } from '../../../consensus/vocabulary/limits.ts';
import { BoundedWriter } from '../../../rpc/bounded-stream.ts';
import { bigEntry, callUnary, HELLO, openTail, worldOf } from '../../support/client-world.ts';

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** A stream like those of grpc-js, whose connection consumes a message only when `take` is called. */
function slowStream() {
  const taken: (() => void)[] = [];
  const stream = new Writable({ objectMode: true, write: (_message, _encoding, done) => void taken.push(done) });
  const take = async (): Promise<void> => {
    taken.shift()?.();
    await turn();
  };
  return { stream, take };
}

for (const bytes of [100, 64 * 1024, CLIENT_STREAM_UNSENT_BYTES, 8 * 1024 * 1024]) {
  test(`messages of ${bytes} bytes are written up to the limit, and writing resumes once they are sent`, async () => {
    const { stream, take } = slowStream();
    let calls = 0;
    const reported: number[] = [];
    const writer = new BoundedWriter(stream, { onWritable: () => calls++, reportUnsent: (unsent) => reported.push(unsent) });
    const write = (): number => {
      let written = 0;
      for (; !writer.isBlocked; written++) writer.write(Buffer.alloc(bytes));
      return written;
    };
    const first = write();
    assert.ok(first * bytes < CLIENT_STREAM_UNSENT_BYTES + bytes, `${first} messages wait`);
    assert.equal(reported.at(-1), first * bytes);
    for (let went = 0; went < first; went++) await take();
    assert.equal(reported.at(-1), 0);
    assert.equal(calls, 1);
    assert.equal(write(), first);
    assert.equal(stream.writableLength, first);
  });
}

test('a paused stream buffers one message, and delivers all messages when it resumes', async () => {
  let made = 0;
  const stream = new Readable({ objectMode: true, read: () => void setImmediate(() => stream.push(made < 40 ? ++made : null)) });
  holdOneMessage(stream);
  const got: number[] = [];
  stream.on('data', (message: number) => {
    got.push(message);
    if (message === 3) stream.pause();
  });
  for (let turns = 0; turns < 40; turns++) await turn();
  assert.deepEqual([got.length, stream.readableLength], [3, 1]);
  stream.resume();
  await new Promise((resolve) => stream.on('end', resolve));
  assert.equal(got.length, 40);
});

test('a node buffers two 1 MiB entries for a paused reader, not sixteen', async (t) => {
  const world = await worldOf(t);
  let reads = 0;
  world.partition.appliedOffset = 1_000;
  world.partition.readApplied = async ({ fromOffset }) => {
    reads++;
    return [bigEntry(fromOffset)];
  };
  const tail = openTail(world, {});
  tail.call.pause();
  // The grpc-js client buffers its sixteen messages, and then the stream stalls.
  for (let before = -1; before !== reads; ) {
    before = reads;
    for (let calls = 0; calls < 20; calls++) await callUnary(world, 'describe', encodeDescribeRequest({ hello: HELLO }));
  }
  const held = 1 + reads - tail.call.readableLength;
  assert.ok(held <= 2, `${held} of ${reads} messages are held by the node`);
  tail.call.cancel();
});
