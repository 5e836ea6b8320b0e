// Which events a publisher skips when its checkpoint is behind a NATS stream, as it is after an outage of the database.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, before, describe, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { startNats, type TestNats } from '../../support/brokers/nats.ts';
import { CURRENT_NATS, needs } from '../../support/prerequisites.ts';
import { type CleanupScope, Cleanups } from '../../support/processes.ts';
import { linkTo } from './nats-link.ts';
import { range, scopeOf } from './publishers.ts';

const isDown = () => Promise.reject(new Error('the database is down'));

describe('a publisher whose checkpoint is behind a NATS stream', { skip: needs('NATS', 'a current NATS') }, () => {
  const cleanups = new Cleanups();
  let broker: TestNats;
  /** Its restored streams keep their creation time. It gets one message of each batch. */
  let oldBroker: TestNats;
  let streamCount = 0;
  before(async () => {
    broker = await startNats(cleanups, { program: CURRENT_NATS });
    oldBroker = await startNats(cleanups);
  });
  after(() => cleanups.run());

  async function streamOf(context: CleanupScope, settings: object = { retention: 'workqueue' }, server = broker) {
    const name = `stream${++streamCount}`;
    const destination = await server.create(name, settings);
    const read = async () => (await destination.read()).map(({ body }) => Number(body));
    return {
      name,
      read,
      link: (onTruncated?: (sequence: number) => void) => linkTo(scopeOf(context), name, [new URL(server.url).host], onTruncated),
      /** Returns the stored offsets and deletes them, as the consumer of a work queue does. */
      async consume() {
        const offsets = await read();
        await server.call(`STREAM.PURGE.${name}`);
        return offsets;
      },
      async recreate() {
        await server.call(`STREAM.DELETE.${name}`);
        await server.create(name, settings);
      },
    };
  }

  type Link = ReturnType<typeof linkTo>;

  async function sendAll(send: Link['send'], offsets: readonly number[], partition = 1): Promise<void> {
    for (let count = 0; count < offsets.length; ) count += await send(offsets.slice(count), { partition });
  }

  /** Each makes the publisher read the stream again, which no longer shows offsets 1 and 2 of partition 1. */
  const INTERRUPTIONS: Record<string, (link: Link, stream: string) => Promise<unknown>> = {
    'under a new lease': async ({ regainLease }) => regainLease(),
    'under a third lease': async ({ send, regainLease }) => {
      regainLease();
      await send([1], { partition: 2 });
      regainLease();
    },
    'after a batch that waited for its turn while the lease ended': async ({ send, regainLease }) => {
      // The read of an empty subject checks the lease.
      const batches = [send([1], { partition: 2 }), send([1], { partition: 3, database: isDown })];
      await setImmediate();
      regainLease();
      await Promise.allSettled(batches);
    },
    'after a failed read under a new lease': async ({ send, regainLease }) => {
      regainLease();
      await assert.rejects(send([1, 2], { database: isDown }), /the database is down/);
    },
    'after another writer has changed the sequence': async ({ regainLease }, stream) => {
      regainLease();
      await broker.append(`${stream}.other`);
    },
    'after a restart of the server': async ({ check, regainLease }) => {
      regainLease();
      await broker.kill();
      await broker.restart();
      // The first request may still find the old connection.
      await check().catch(check);
    },
  };

  for (const [when, interrupt] of Object.entries(INTERRUPTIONS))
    test(`repeats nothing that a work queue has deleted, ${when}`, async (context) => {
      const stream = await streamOf(context);
      const link = stream.link();
      await link.send([1, 2]);
      await stream.consume();
      await interrupt(link, stream.name);
      await stream.consume();
      assert.equal(await link.send([1, 2, 3]), 2);
      assert.equal(await link.send([3]), 1);
      assert.deepEqual(await stream.consume(), [3]);
    });

  test('repeats nothing if a work queue has deleted only its last message', async (context) => {
    const stream = await streamOf(context);
    const { send, regainLease } = stream.link();
    await send([1, 2]);
    await broker.call(`STREAM.MSG.DELETE.${stream.name}`, { seq: 2 });
    regainLease();
    assert.equal(await send([1, 2]), 2);
    assert.deepEqual(await stream.read(), [1]);
    regainLease();
    await send([1], { partition: 2 });
    regainLease();
    assert.equal(await send([1, 2]), 2);
    const { state } = await broker.call<{ state: { last_seq: number } }>(`STREAM.INFO.${stream.name}`);
    assert.equal(state.last_seq, 3);
  });

  test("repeats nothing of its predecessor's that it has seen in a work queue", async (context) => {
    const stream = await streamOf(context);
    const { send, regainLease } = stream.link();
    await stream.link().send([1, 2]);
    await send([1]);
    await stream.consume();
    regainLease();
    assert.equal(await send([1, 2]), 2);
    assert.deepEqual(await stream.read(), []);
  });

  test('repeats nothing after a read that has outlasted its connection', async (context) => {
    const stream = await streamOf(context);
    const { send, regainLease } = stream.link();
    const recovery = new AbortController();
    const database = () => {
      regainLease();
      return once(recovery.signal, 'abort');
    };
    await assert.rejects(send([1, 2], { database }), /the publisher is stopping/);
    await send([1, 2]);
    await stream.consume();
    recovery.abort();
    await setImmediate();
    regainLease();
    assert.equal(await send([1, 2]), 2);
    assert.deepEqual(await stream.read(), []);
  });

  // The stream cannot show how much of the batch it has stored, because a consumer deletes the messages.
  test('repeats nothing if a work queue fills within a batch', async (context) => {
    const stream = await streamOf(context, { retention: 'workqueue', max_msgs: 6, discard: 'new' });
    const { send } = stream.link();
    const offsets = range(1, 10);
    const consumed: number[] = [];
    for (let count = 0; count < offsets.length; ) {
      count += await send(offsets.slice(count));
      consumed.push(...(await stream.consume()));
    }
    assert.deepEqual(consumed, offsets);
  });

  test('repeats nothing if the stream was created again and refilled to the sequence that it remembers', async (context) => {
    const stream = await streamOf(context, {});
    const losses: number[] = [];
    const first = stream.link((sequence) => losses.push(sequence));
    await first.send([1, 2]);
    await stream.recreate();
    await stream.link().send([3, 4]);
    first.regainLease();
    assert.equal(await first.send([3, 4]), 2);
    assert.deepEqual(await stream.read(), [3, 4]);
    assert.deepEqual(losses, [1]);
  });

  for (const refilled of [[], [11, 12], [11, 12, 13]])
    test(`skips nothing in a stream that was created again, and has ${refilled.length} other messages`, async (context) => {
      const stream = await streamOf(context);
      const { send, regainLease } = stream.link(() => {});
      await send([1, 2]);
      await stream.recreate();
      if (refilled.length > 0) await stream.link().send(refilled, { partition: 2 });
      regainLease();
      await send([1, 2]);
      assert.deepEqual(await stream.read(), [...refilled, 1, 2]);
    });

  // A restored stream keeps its creation time. Only a work queue needs the probe to show the lower sequence.
  for (const retention of ['limits', 'workqueue'])
    test(`skips nothing in a stream with ${retention} retention that was restored and refilled`, async (context) => {
      const stream = await streamOf(context, { retention }, oldBroker);
      const losses: number[] = [];
      const { send, regainLease, check } = stream.link((sequence) => losses.push(sequence));
      await send([1]);
      const restore = await oldBroker.snapshot(stream.name);
      await sendAll(send, [2, 3]);
      regainLease();
      await restore();
      if (retention === 'workqueue') await check();
      await sendAll(stream.link().send, [11, 12, 13], 2);
      await sendAll(send, [2, 3, 4]);
      assert.deepEqual(await stream.read(), [1, 11, 12, 13, 2, 3, 4]);
      assert.deepEqual(losses, retention === 'workqueue' ? [2] : []);
    });

  test("skips none of a rival's events that a restore has removed from a work queue", async (context) => {
    const stream = await streamOf(context, undefined, oldBroker);
    const losses: number[] = [];
    const { send, regainLease } = stream.link((sequence) => losses.push(sequence));
    await send([11], { partition: 2 });
    const restore = await oldBroker.snapshot(stream.name);
    await sendAll(stream.link().send, [1, 2]);
    assert.equal(await send([1, 2]), 2);
    regainLease();
    await restore();
    await sendAll(send, [1, 2, 3]);
    assert.deepEqual(await stream.read(), [11, 1, 2, 3]);
    assert.deepEqual(losses, [2]);
  });

  // A rollback reuses offsets, so an offset alone must not decide which transactions are skipped.
  test('skips nothing in a work queue after a rollback of the ledger', async (context) => {
    const stream = await streamOf(context);
    const { send, regainLease } = stream.link();
    await send([1, 2, 3]);
    await stream.consume();
    regainLease();
    await assert.rejects(send([2, 3, 4], { forkOffset: 1 }), /the log lacks the last event/);
  });

  for (const offset of [1, 9])
    test(`stores each notice of offset ${offset}, which changes nothing that is skipped`, async (context) => {
      const stream = await streamOf(context, {});
      const { send } = stream.link();
      const notify = () => send([offset], { isNotice: true });
      await notify();
      await send([1, 2]);
      assert.deepEqual([await notify(), await notify()], [1, 1]);
      for (const sender of [send, stream.link().send]) assert.equal(await sender([1, 2, 3]), 2);
      await send([3]);
      assert.deepEqual(await stream.read(), [offset, 1, 2, offset, offset, 3]);
    });

  test('skips nothing after a move', async (context) => {
    const stream = await streamOf(context);
    const { send, regainLease } = stream.link();
    await send([1, 2]);
    await stream.consume();
    regainLease();
    await send([1, 2], { generation: 'second' });
    assert.deepEqual(await stream.read(), [1, 2]);
  });
});
