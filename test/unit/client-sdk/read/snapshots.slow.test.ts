// Snapshots of all nodes, and download streams: resumption, verification and cancellation.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { Ledgerline } from '@ledgerline/client';
import type { FakeCluster } from '../../../support/fake-server.ts';
import { snapshotAt } from '../../../support/fake-storage.ts';
import { eachWithCluster, failureOf } from '../../../support/sdk-world.ts';

async function collect<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}

describe('snapshots', () => {
  let cluster: FakeCluster;
  let ledger: Ledgerline;

  eachWithCluster((world) => {
    ({ cluster, ledger } = world);
    for (const { stored } of cluster.nodes.values()) stored.snapshots = [snapshotAt(7, stored.file.length)];
  });

  const stored = (node: string) => cluster.node(node).stored;

  test('the leader takes one, and the request is retried if the leader has no space', async () => {
    assert.equal(await ledger.snapshots().take(), 7);
    let refusals = 1;
    cluster.elect('n2');
    stored('n2').takeScript = () => (refusals-- > 0 ? { kind: 'refused', code: 'NO_SPACE', outcome: 'none' } : undefined);
    assert.equal(await ledger.snapshots().take(), 7);
    stored('n2').takeScript = () => ({ kind: 'refused', code: 'NO_SPACE', outcome: 'none' });
    const error = await failureOf(ledger.snapshots().take({ deadlineMs: 400 }));
    stored('n2').takeScript = () => ({ kind: 'refused', code: 'OVERLOADED', outcome: 'none' });
    const busy = await failureOf(ledger.snapshots().take({ deadlineMs: 400 }));
    assert.deepEqual([busy.code, busy.message], ['OVERLOADED', 'n2 is still writing a snapshot']);
    assert.deepEqual([error.code, error.outcome, error.message], ['NO_SPACE', 'none', 'the disk of n2 is full']);
  });

  test('are listed for every node, and an unreachable node is reported', async () => {
    stored('n2').snapshots = [];
    cluster.node('n3').isSilent = true;
    assert.deepEqual(await ledger.snapshots().list({ deadlineMs: 1_500 }), [
      { node: 'n1', snapshots: [snapshotAt(7, stored('n1').file.length)] },
      { node: 'n2', snapshots: [] },
      { node: 'n3', snapshots: undefined },
    ]);
  });

  test('are verified on every node, or on one', async () => {
    stored('n2').verdicts = [{ index: 7, error: 'chunk 3 is damaged' }];
    assert.deepEqual(await ledger.snapshots().verify(), [
      { node: 'n1', verdicts: [] },
      { node: 'n2', verdicts: [{ index: 7, error: 'chunk 3 is damaged' }] },
      { node: 'n3', verdicts: [] },
    ]);
    assert.deepEqual(await ledger.snapshots().verify({ node: 'n3' }), [{ node: 'n3', verdicts: [] }]);
    assert.equal((await failureOf(ledger.snapshots().verify({ node: 'n9' }))).code, 'UNKNOWN_NODE');
  });

  test('an aborted list fails even if some nodes have responded', async () => {
    cluster.node('n3').isSilent = true;
    const error = await failureOf(ledger.snapshots().list({ signal: AbortSignal.timeout(200) }));
    assert.equal(error.code, 'ABORTED');
  });

  test('an interrupted snapshot download resumes on any node and completes', async () => {
    const whole = Buffer.concat(await collect(ledger.snapshots().fetch(7)));
    assert.deepEqual(whole, stored('n1').file);
    for (const node of ['n1', 'n2', 'n3']) stored(node).cut = 3;
    assert.deepEqual(Buffer.concat(await collect(ledger.snapshots().fetch(7))), whole);
    assert.deepEqual(Buffer.concat(await collect(ledger.snapshots().fetch(7, { position: 10, node: 'n2' }))), whole.subarray(10));
    assert.deepEqual(await collect(ledger.snapshots().fetch(7, { position: whole.length })), []);
  });

  test('a download never mixes snapshots that differ between nodes', async () => {
    for (const node of ['n1', 'n2', 'n3']) {
      stored(node).cut = 2;
      stored(node).snapshots = [{ ...snapshotAt(7, stored(node).file.length), fileDigest: Buffer.alloc(32, Number(node.slice(1))) }];
    }
    assert.equal((await failureOf(collect(ledger.snapshots().fetch(7)))).code, 'PROTOCOL');
  });

  test('a stalled download fails at its deadline, and an aborted one immediately', async () => {
    for (const node of ['n1', 'n2', 'n3']) stored(node).cut = 1;
    const late = await failureOf(collect(ledger.snapshots().fetch(7, { deadlineMs: 400 })));
    assert.ok(late.code === 'DEADLINE' || late.code === 'UNREACHABLE', late.code);
    assert.deepEqual([late.outcome, late.retryable], ['none', true]);
    const aborted = await failureOf(collect(ledger.snapshots().fetch(7, { signal: AbortSignal.timeout(100) })));
    assert.equal(aborted.code, 'ABORTED');
    assert.throws(() => ledger.snapshots().fetch(0), { code: 'INVALID' });
  });

  test('a consumer that stops ends the stream', async () => {
    for await (const piece of ledger.snapshots().fetch(7)) {
      assert.equal(piece.length, 8);
      break;
    }
    assert.equal(
      ['n1', 'n2', 'n3'].reduce((sum, node) => sum + stored(node).streams, 0),
      1,
    );
  });

  test('entries are read in order up to the applied index, across disconnects', async () => {
    for (let count = 0; count < 10; count++) await ledger.submit({ type: 't', data: '' });
    for (const node of ['n1', 'n2', 'n3']) stored(node).cut = 4;
    const indexes = async (options: Parameters<typeof ledger.entries>[0]) =>
      (await collect(ledger.entries(options))).flat().map(({ index }) => index);
    assert.deepEqual(await indexes({}), [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
    assert.deepEqual(await indexes({ from: 4, to: 6, node: 'n2' }), [4, 5, 6]);
    assert.deepEqual(await indexes({ from: 11 }), []);
    assert.deepEqual(await indexes({ from: 5, to: 4 }), []);
  });

  test('entries that some nodes have compacted are read from one that still has them', async () => {
    for (let count = 0; count < 4; count++) await ledger.submit({ type: 't', data: '' });
    for (const [id, firstIndex] of [['n1', 3] as const, ['n3', 4] as const]) {
      const node = cluster.node(id);
      node.storage = { ...node.storage, firstIndex };
    }
    for (let count = 0; count < 5; count++) assert.equal((await collect(ledger.entries())).flat().length, 4);
    const refused = async (node?: string) => collect(ledger.entries({ node }));
    await assert.rejects(refused('n1'), { code: 'COMPACTED', offset: 3 });
    cluster.node('n2').storage = cluster.node('n1').storage;
    await assert.rejects(refused(), { code: 'COMPACTED' });
  });
});
