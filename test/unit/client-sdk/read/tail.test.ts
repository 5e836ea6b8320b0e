// Tails: gapless delivery, resumption, liveness, backpressure and typed errors.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { CommittedTransaction, Ledgerline, TailOptions, TailState } from '@ledgerline/client';
import { encodeTransaction, HEARTBEAT_MS } from '@ledgerline/client/internal';
import { Random } from '../../../../cmd/shared/random.ts';
import { type FakeCluster, FakeNode } from '../../../support/fake-server.ts';
import { reencode } from '../../../support/reencode.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';
import { decodeSubmitRequest } from '../../../support/submit-request.ts';
import { until } from '../../../support/until.ts';

function transaction(number: number, bytes = 10): Uint8Array {
  const key = { kind: 'named', bytes: Buffer.from(`key-${number}`) } as const;
  return encodeTransaction({ type: 'tick', header: number, locks: [], key, seen: undefined, data: Buffer.alloc(bytes, number % 256) });
}

function range(from: number, to: number): number[] {
  return Array.from({ length: to - from + 1 }, (_, position) => from + position);
}

describe('tail', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;
  let written: number;

  eachWithCluster((world) => {
    ({ cluster, ledger } = world);
    written = 0;
  });

  function write(count: number, bytes?: number): void {
    for (let number = 0; number < count; number++) cluster.log.append(transaction(++written, bytes));
  }

  async function read(options: TailOptions): Promise<CommittedTransaction[]> {
    const transactions: CommittedTransaction[] = [];
    for await (const item of ledger.tail(options)) transactions.push(item);
    return transactions;
  }

  async function offsets(options: TailOptions): Promise<number[]> {
    return (await read(options)).map(({ offset }) => offset);
  }

  test('delivers the whole transaction', async () => {
    const receipt = await ledger.submit({ type: 't', header: 9, data: 'd', key: 'k', seen: 0, locks: [{ mode: 'append', name: 'l' }] });
    const [item] = await read({ to: receipt.offset });
    assert.deepEqual(item, {
      partition: 1,
      offset: 1,
      place: `p1-${'c'.repeat(16)}-1-1-1-${'01'.repeat(16)}`,
      index: 1,
      term: 1,
      timestamp: 1,
      type: 't',
      header: 9,
      key: { named: Buffer.from('k'), partition: 1 },
      seen: 0,
      locks: [{ mode: 'append', name: Buffer.from('l') }],
      data: Buffer.from('d'),
      deltas: [],
      isVoid: false,
      legs: [],
    });
  });

  test('delivers deltas in their order, with the locks that cover them', async () => {
    const { offset } = await ledger.submit({
      type: 't',
      deltas: [{ put: 'a', value: '1' }, { record: 'why' }, { delete: 'b' }, { put: 'a', value: '' }],
      locks: [{ mode: 'append', name: 'b' }],
    });
    const [item] = await read({ from: offset, to: offset });
    assert.deepEqual(
      [item?.deltas, item?.locks, item?.data],
      [
        [
          { kind: 'put', key: Buffer.from('a'), value: Buffer.from('1') },
          { kind: 'record', data: Buffer.from('why') },
          { kind: 'delete', key: Buffer.from('b') },
          { kind: 'put', key: Buffer.from('a'), value: Buffer.alloc(0) },
        ],
        [
          { mode: 'append', name: Buffer.from('b') },
          { mode: 'write', name: Buffer.from('a') },
        ],
        Buffer.alloc(0),
      ],
    );
  });

  test('reads any range, also from and to the middle of a batch', async () => {
    write(10);
    assert.deepEqual(await offsets({ to: 10 }), range(1, 10));
    assert.deepEqual(await offsets({ from: 2, to: 8 }), range(2, 8));
    assert.deepEqual(await offsets({ from: 5, to: 5 }), [5]);
    assert.deepEqual(await offsets({ from: 6, to: 5 }), []);
    assert.deepEqual(await offsets({ to: 0 }), []);
  });

  test('also delivers batches', async () => {
    write(7);
    const sizes: number[] = [];
    for await (const batch of ledger.tail({ from: 2, to: 7 }).batches()) sizes.push(batch.length);
    assert.deepEqual(sizes, [2, 3, 1]);
  });

  test('the end of a range releases all resources even if the node sent more, and no batch is empty', async () => {
    write(12);
    for (const node of cluster.nodes.values()) node.tailBatches = 4;
    const states: TailState[] = [];
    const onState = (state: TailState) => states.push(state);
    assert.deepEqual(await offsets({ to: 1, onState }), [1]);
    assert.deepEqual(states.splice(0).at(-1), { kind: 'closed' });
    const sizes: number[] = [];
    for await (const batch of ledger.tail({ to: 4, onState }).batches()) sizes.push(batch.length);
    assert.deepEqual([sizes, states.splice(0).at(-1)], [[3, 1], { kind: 'closed' }]);
    // A caller that knows the length of the range does not request another item.
    const iterator = ledger.tail({ from: 2, to: 3, onState })[Symbol.asyncIterator]();
    assert.deepEqual([(await iterator.next()).value?.offset, states.at(-1)?.kind === 'closed'], [2, false]);
    assert.deepEqual([(await iterator.next()).value?.offset, states.at(-1)?.kind], [3, 'closed']);
    assert.deepEqual(await iterator.next(), { value: undefined, done: true });
  });

  test('follows the log, and reports live only after all committed transactions were delivered', async () => {
    write(5);
    const states: TailState[] = [];
    const seen: number[] = [];
    for await (const { offset } of ledger.tail({ onState: (state) => states.push(state) })) {
      if (offset <= 5) assert.ok(states.every(({ kind }) => kind !== 'live'));
      seen.push(offset);
      if (offset === 5) until(() => states.some(({ kind }) => kind === 'live')).then(() => write(3));
      if (offset === 8) break;
    }
    assert.deepEqual(seen, range(1, 8));
    assert.deepEqual(states, [
      { kind: 'connecting', attempt: 1 },
      { kind: 'catching-up', behind: 5 },
      { kind: 'live', offset: 5 },
      { kind: 'closed' },
    ]);
  });

  test('is never live without a quorum to prove it', async () => {
    write(3);
    cluster.leader = '';
    const states: TailState[] = [];
    const tail = ledger.tail({ node: 'n2', onState: (state) => states.push(state) })[Symbol.asyncIterator]();
    for (const offset of range(1, 3)) assert.equal((await tail.next()).value?.offset, offset);
    const fourth = tail.next();
    await new Promise((resolve) => setTimeout(resolve, 200));
    assert.equal(states.at(-1)?.kind, 'catching-up');
    cluster.elect('n1');
    await until(() => states.at(-1)?.kind === 'live');
    write(1);
    assert.equal((await fourth).value?.offset, 4);
    await tail.return?.();
  });

  test('resumes on other nodes after disconnects, without gaps or duplicates', async () => {
    write(30);
    for (const node of cluster.nodes.values()) node.tailCut = 2;
    const states: TailState[] = [];
    assert.deepEqual(await offsets({ to: 30, onState: (state) => states.push(state) }), range(1, 30));
    assert.ok(states.filter(({ kind }) => kind === 'reconnecting').length >= 4);
    assert.equal(states.at(-1)?.kind, 'closed');
    const used = [...cluster.nodes.values()].filter(({ tails }) => tails > 0);
    assert.ok(used.length > 1);
  });

  test('fails over from an unresponsive node within about a second', async () => {
    write(3);
    const seen: number[] = [];
    let startedAt = 0;
    for await (const { offset } of ledger.tail()) {
      seen.push(offset);
      if (offset === 3) {
        startedAt = performance.now();
        for (const node of cluster.nodes.values()) node.isSilent = node.tails > 0;
        write(1);
        if (cluster.node('n1').isSilent) cluster.elect('n2');
      }
      if (offset === 4) break;
    }
    assert.deepEqual(seen, range(1, 4));
    assert.ok(performance.now() - startedAt < 3_000);
  });

  test('extends its timeout each time a node sends nothing, to allow for slow links', async () => {
    write(3);
    for (const node of cluster.nodes.values()) node.tailHoldMs = 1_500;
    const states: TailState[] = [];
    const seen: number[] = [];
    const signal = AbortSignal.timeout(10_000);
    for await (const { offset } of ledger.tail({ to: 3, signal, onState: (state) => states.push(state) })) seen.push(offset);
    assert.deepEqual(seen, range(1, 3));
    assert.equal(states.filter(({ kind }) => kind === 'reconnecting').length, 1);
  });

  test('fails over from a node that is cut off from its leader', async () => {
    write(3);
    const seen: number[] = [];
    for await (const { offset } of ledger.tail()) {
      seen.push(offset);
      if (offset === 3) {
        for (const node of cluster.nodes.values()) {
          if (node.tails === 0) continue;
          node.isCutOff = true;
          node.appliedMax = 3;
          if (cluster.leader === node.id) cluster.elect(node.id === 'n1' ? 'n2' : 'n1');
        }
        write(1);
      }
      if (offset === 4) break;
    }
    assert.deepEqual(seen, range(1, 4));
  });

  test('reads only from the requested node, and waits for it', async () => {
    write(4);
    cluster.node('n3').appliedMax = 2;
    const seen: number[] = [];
    for await (const { offset } of ledger.tail({ node: 'n3', to: 4 })) {
      seen.push(offset);
      if (offset === 2) cluster.node('n3').appliedMax = undefined;
    }
    assert.deepEqual(seen, range(1, 4));
    assert.deepEqual(
      [...cluster.nodes.values()].map(({ tails }) => tails),
      [0, 0, 1],
    );
    assert.equal((await failureOf(read({ node: 'n9', to: 4 }))).code, 'UNKNOWN_NODE');
  });

  test('transactions that a proxy has re-encoded are read and filtered as the originals', async () => {
    write(9);
    const expected = await read({ to: 9 });
    const random = new Random(1);
    const reencoded = (bytes: Uint8Array) => decodeSubmitRequest(reencode('SubmitRequest', bytes, random)).transactions;
    for (const node of cluster.nodes.values()) {
      node.ignoresFilters = true;
      node.tailScript = (batch) => ({ ...batch, transactions: Buffer.concat(reencoded(batch.transactions)) });
    }
    assert.deepEqual(await read({ to: 9, types: ['tick'] }), expected);
  });

  test('a gap causes an error', async () => {
    write(9);
    for (const node of cluster.nodes.values()) {
      node.tailScript = (batch) => (batch.firstOffset === 4 ? { ...batch, firstOffset: 5 } : batch);
    }
    const seen: number[] = [];
    const error = await failureOf(
      (async () => {
        for await (const { offset } of ledger.tail({ to: 9 })) seen.push(offset);
      })(),
    );
    assert.deepEqual([error.code, error.offset, seen], ['PROTOCOL', 4, [1, 2, 3]]);
  });

  test('a duplicate, a wrong count and an unreadable transaction cause errors', async () => {
    write(9);
    const scripts = [
      (batch: { firstOffset: number }) => ({ ...batch, firstOffset: 1 }),
      (batch: { count: number }) => ({ ...batch, count: batch.count + 1 }),
      (batch: { transactions: Uint8Array }) => ({
        ...batch,
        transactions: batch.transactions.subarray(0, -1),
      }),
    ];
    for (const script of scripts) {
      for (const node of cluster.nodes.values())
        node.tailScript = (batch) => (batch.firstOffset === 4 ? { ...batch, ...script(batch) } : batch);
      assert.equal((await failureOf(read({ to: 9 }))).code, 'PROTOCOL');
    }
  });

  test('nothing is delivered after an unreadable batch, however often the consumer calls next', async () => {
    write(9);
    for (const node of cluster.nodes.values())
      node.tailScript = (batch) => (batch.firstOffset === 4 ? { ...batch, transactions: batch.transactions.subarray(0, -1) } : batch);
    const iterator = ledger.tail({ to: 9 })[Symbol.asyncIterator]();
    const seen: number[] = [];
    for (let item = await iterator.next(); seen.push(item.value?.offset ?? 0) < 3; item = await iterator.next());
    // Waits until the following batch has also been received.
    await new Promise((resolve) => setTimeout(resolve, 200));
    assert.equal((await failureOf(iterator.next())).code, 'PROTOCOL');
    assert.deepEqual([(await failureOf(iterator.next())).code, seen], ['PROTOCOL', [1, 2, 3]]);
  });

  test('a page ends before an unreadable batch, and has none of its transactions', async () => {
    write(9);
    for (const node of cluster.nodes.values())
      node.tailScript = (batch) =>
        batch.firstOffset === 4 ? { ...batch, transactions: Buffer.concat([batch.transactions, batch.transactions]) } : batch;
    const pages = ledger.tail({ to: 9 }).pages();
    const { value } = await pages.next();
    assert.deepEqual([value?.offset, value?.transactions.map(({ offset }) => offset)], [3, [1, 2, 3]]);
    assert.equal((await failureOf(pages.next())).code, 'PROTOCOL');
  });

  test('concurrent calls to next each get a value, in order', async () => {
    write(10);
    const iterator = ledger.tail({ to: 10 })[Symbol.asyncIterator]();
    const first = await Promise.all(range(1, 5).map(() => iterator.next()));
    await new Promise((resolve) => setTimeout(resolve, 100));
    const rest = await Promise.all(range(6, 12).map(() => iterator.next()));
    assert.deepEqual(
      [...first, ...rest].map(({ value }) => value?.offset),
      [...range(1, 10), undefined, undefined],
    );
    const batches = ledger.tail({ to: 10 }).batches();
    const items = await Promise.all(range(1, 5).map(() => batches.next()));
    assert.deepEqual(
      items.map(({ value }) => value?.map(({ offset }) => offset)),
      [[1, 2, 3], [4, 5, 6], [7, 8, 9], [10], undefined],
    );
  });

  test('a tail that starts beyond the end of the log reports that, and is live only once the log reaches it', async () => {
    write(2);
    const states: TailState[] = [];
    const tail = ledger.tail({ from: 5, onState: (state) => states.push(state) });
    const first = tail[Symbol.asyncIterator]().next();
    await until(() => states.length === 3);
    assert.deepEqual(states.splice(1), [
      { kind: 'catching-up', behind: 0 },
      { kind: 'catching-up', behind: 0, waitsFor: { what: 'log', committed: 2, from: 5 } },
    ]);
    write(1);
    await new Promise((resolve) => setTimeout(resolve, 2 * HEARTBEAT_MS));
    assert.deepEqual(states.splice(1), [], 'nothing changes before');
    write(1);
    await until(() => states.length === 3);
    assert.deepEqual(states.splice(1), [
      { kind: 'catching-up', behind: 0 },
      { kind: 'live', offset: 4 },
    ]);
    write(2);
    assert.equal((await first).value?.offset, 5);
    tail.close();
  });

  test('offsets that some nodes have compacted are read from one that still has them', async () => {
    write(6);
    cluster.node('n1').firstOffset = 5;
    cluster.node('n3').firstOffset = 4;
    for (let count = 0; count < 6; count++) assert.deepEqual(await offsets({ from: 2, to: 6 }), range(2, 6));
    const error = await failureOf(read({ from: 1, to: 6, node: 'n3' }));
    assert.deepEqual([error.code, error.offset], ['COMPACTED', 4]);
    cluster.node('n2').firstOffset = 3;
    const none = await failureOf(read({ from: 1, to: 6 }));
    assert.deepEqual([none.code, none.offset], ['COMPACTED', 3], 'where the log begins that begins first');
  });

  test('a new tail finds the only node with its offset, although that node misses a Describe', async () => {
    write(6);
    for (const id of ['n1', 'n3']) cluster.node(id).firstOffset = 5;
    for (const to of [2, 2, 2, 6, 6, 6]) {
      cluster.node('n2').describesToFail = to === 2 ? 1 : 3;
      assert.deepEqual(await offsets({ from: 2, to }), range(2, to));
    }
  });

  test('a hole ends a tail only if every node has it', async () => {
    write(9);
    for (const holder of ['n1', 'n2', 'n3', undefined]) {
      for (const [id, node] of cluster.nodes) node.hole = id === holder ? undefined : { from: 4, to: 6 };
      if (holder === undefined) await assert.rejects(read({ to: 9 }), { code: 'COMPACTED', offset: 7 });
      else assert.deepEqual(await Promise.all([1, 4].map((from) => offsets({ from, to: 9 }))), [range(1, 9), range(4, 9)]);
    }
  });

  test('a tail waits for the only node that still has the next offset to restart', async () => {
    write(9);
    for (const id of ['n1', 'n3']) cluster.node(id).firstOffset = 7;
    const node = cluster.node('n2');
    node.tailCut = 1;
    const seen: number[] = [];
    const refusals: unknown[] = [];
    const onState = (state: TailState) => {
      const cause = state.kind === 'reconnecting' ? state.cause : undefined;
      if (cause instanceof Error && 'code' in cause && cause.code === 'COMPACTED') refusals.push(cause);
    };
    for await (const { offset } of ledger.tail({ to: 9, onState })) {
      seen.push(offset);
      if (offset !== 1) continue;
      node.stop();
      await until(() => refusals.length > 1);
      cluster.nodes.set('n2', new FakeNode('n2', cluster));
      await cluster.node('n2').start(Number(node.address.split(':')[1]));
    }
    assert.deepEqual(seen, range(1, 9));
  });

  test('is not live while its node has no leader, and becomes live again after an election', async () => {
    write(1);
    const states: TailState[] = [];
    const tail = ledger.tail({ from: 2, node: 'n2', onState: (state) => states.push(state) });
    const next = tail[Symbol.asyncIterator]().next();
    await until(() => states.at(-1)?.kind === 'live');
    cluster.leader = '';
    await until(() => states.at(-1)?.kind !== 'live');
    cluster.elect('n1');
    await until(() => states.at(-1)?.kind === 'live');
    assert.deepEqual(states.slice(2), [
      { kind: 'live', offset: 1 },
      { kind: 'catching-up', behind: 0, waitsFor: { what: 'leader' } },
      { kind: 'catching-up', behind: 0 },
      { kind: 'live', offset: 1 },
    ]);
    tail.close();
    assert.equal((await next).done, true);
  });

  test('compacted offsets are an error that names the first readable one', async () => {
    for (const node of cluster.nodes.values()) node.tailStatus = { code: 'COMPACTED', offset: 500 };
    const error = await failureOf(read({ from: 3 }));
    assert.deepEqual([error.code, error.offset, error.snapshot, error.outcome], ['COMPACTED', 500, undefined, 'none']);
    assert.match(error.message, /^offset \d+ was compacted: the log begins at offset 500$/);
    const snapshot = { index: 70, offset: 650 };
    for (const node of cluster.nodes.values()) node.tailStatus = { code: 'COMPACTED', offset: 500, snapshot };
    assert.deepEqual((await failureOf(read({ from: 3 }))).snapshot, snapshot);
  });

  test('a slow consumer applies backpressure to the node, and misses nothing', async () => {
    write(1_200, 30_000);
    let received = 0;
    let receivedMeanwhile = 0;
    for (const node of cluster.nodes.values()) {
      node.tailScript = (batch) => {
        received++;
        return batch;
      };
    }
    const seen: number[] = [];
    for await (const { offset } of ledger.tail({ to: 1_200 })) {
      if (offset === 1) {
        await new Promise((resolve) => setTimeout(resolve, 300));
        receivedMeanwhile = received;
      }
      seen.push(offset);
    }
    assert.deepEqual(seen, range(1, 1_200));
    assert.ok(received >= 400 && receivedMeanwhile < 300, `${receivedMeanwhile} of ${received} batches were sent to a consumer that slept`);
  });

  test('an aborted signal ends it in the middle of a batch', async () => {
    write(9);
    const controller = new AbortController();
    const states: TailState[] = [];
    const seen: number[] = [];
    const error = await failureOf(
      (async () => {
        for await (const { offset } of ledger.tail({ signal: controller.signal, onState: (state) => states.push(state) })) {
          seen.push(offset);
          if (offset === 2) controller.abort('enough');
        }
      })(),
    );
    assert.deepEqual([error.code, error.cause, seen, states.at(-1)], ['ABORTED', 'enough', [1, 2], { kind: 'closed' }]);
    assert.equal((await failureOf(read({ signal: controller.signal }))).code, 'ABORTED');
  });

  test('ends with CLOSED when the client closes', async () => {
    const waiting = failureOf(read({}));
    await until(() => [...cluster.nodes.values()].some(({ tails }) => tails > 0));
    await ledger.close();
    assert.equal((await waiting).code, 'CLOSED');
    assert.throws(() => ledger.tail(), { code: 'CLOSED' });
  });

  test('ends when it is closed, and is iterated over only once', async () => {
    write(3);
    const tail = ledger.tail();
    const seen: number[] = [];
    for await (const { offset } of tail) {
      seen.push(offset);
      if (offset === 2) tail.close();
    }
    assert.deepEqual(seen, [1, 2]);
    assert.throws(() => tail[Symbol.asyncIterator](), { code: 'INVALID' });
  });

  test('a throwing onState ends the tail with that cause, and nothing else', async () => {
    const cause = new Error('mine');
    const onState = (): void => {
      throw cause;
    };
    assert.equal((await failureOf(read({ onState }))).cause, cause);
  });

  test('rejects invalid arguments', () => {
    assert.throws(() => ledger.tail({ from: 0 }), { code: 'INVALID' });
    assert.throws(() => ledger.tail({ from: 1.5 }), { code: 'INVALID' });
    assert.throws(() => ledger.tail({ to: -1 }), { code: 'INVALID' });
    assert.throws(() => ledger.tail({ partition: 2 }), { code: 'UNKNOWN_PARTITION' });
  });
});
