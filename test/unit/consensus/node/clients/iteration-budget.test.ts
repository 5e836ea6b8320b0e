// The bounds on what one event-loop iteration admits, proposes, writes and applies, whatever clients send, so that
// other work can run.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BatchBuilder } from '../../../../../consensus/node/clients/batch-builder.ts';
import { LogWriter } from '../../../../../consensus/node/log/log-writer.ts';
import type { PartitionStorage } from '../../../../../consensus/ports/partition-storage.ts';
import { ITERATION_BYTES_MAX, ITERATION_TRANSACTIONS_MAX, WRITE_BYTES_MAX } from '../../../../../consensus/vocabulary/limits.ts';
import type { Entry, Submission, SubmitResult } from '../../../../../consensus/vocabulary/types.ts';
import { entry } from '../../../../support/entries.ts';
import { TestCluster } from '../../../../support/node-cluster.ts';
import { partitionContext } from '../../../../support/partition-context.ts';
import { generated, submission } from '../../../../support/submissions.ts';

const PIECES = 4;

/** The results in order, and how many arrived in each event-loop iteration. */
interface Answers {
  readonly offsets: number[];
  readonly turns: Map<number, number>;
}

/** Counts event-loop iterations. Each event in virtual time runs in at least one iteration of its own. */
function countTurns(): { readonly now: () => number; readonly stop: () => void } {
  let turns = 0;
  let next = setImmediate(count);
  function count(): void {
    turns++;
    next = setImmediate(count);
  }
  return { now: () => turns, stop: () => clearImmediate(next) };
}

async function answersTo(cluster: TestCluster, streams: readonly (readonly Submission[])[]): Promise<readonly Answers[]> {
  const leader = cluster.partition(await cluster.leading());
  const turn = countTurns();
  const all = streams.map(() => ({ offsets: [] as number[], turns: new Map<number, number>() }));
  for (const [at, submissions] of streams.entries()) {
    const answers = all[at];
    leader.openSubmitStream().submit(submissions, (position: number, result: SubmitResult) => {
      assert.ok(result.kind === 'committed' && answers !== undefined, JSON.stringify(result));
      answers.offsets[position] = result.offset;
      answers.turns.set(turn.now(), (answers.turns.get(turn.now()) ?? 0) + 1);
    });
  }
  await cluster.time.until(() => all.every(({ offsets }, at) => offsets.filter(Boolean).length === streams[at]?.length));
  turn.stop();
  return all;
}

function submissions(cluster: TestCluster, count: number, bytes = 2): Submission[] {
  return Array.from({ length: count }, () => ({ ...cluster.submission(), bytes: new Uint8Array(bytes).fill(32) }));
}

test('many transactions are admitted and answered in order, a bounded number per event-loop iteration', async () => {
  const cluster = await TestCluster.started(3);
  const count = PIECES * ITERATION_TRANSACTIONS_MAX;
  const leader = await cluster.leading();
  const before = leader.log.entries.length;
  const [answers] = await answersTo(cluster, [submissions(cluster, count)]);
  const first = answers?.offsets[0] ?? 0;
  assert.deepEqual(
    answers?.offsets,
    Array.from({ length: count }, (_, at) => first + at),
  );
  assert.ok(Math.max(...(answers?.turns.values() ?? [])) <= ITERATION_TRANSACTIONS_MAX);
  const counts = leader.log.entries.slice(before).map((appended) => appended.count);
  assert.deepEqual(counts, new Array(PIECES).fill(ITERATION_TRANSACTIONS_MAX));
  await cluster.close();
});

test('a busy stream does not starve the others', async () => {
  const cluster = await TestCluster.started(1);
  const [much, little] = await answersTo(cluster, [submissions(cluster, PIECES * ITERATION_TRANSACTIONS_MAX), submissions(cluster, 1)]);
  assert.equal(little?.offsets[0], (much?.offsets[0] ?? 0) + ITERATION_TRANSACTIONS_MAX);
  await cluster.close();
});

test('large transactions are limited by bytes per event-loop iteration', async () => {
  const cluster = await TestCluster.started(1);
  const bytes = 4096;
  const perTurn = ITERATION_BYTES_MAX / bytes;
  const [answers] = await answersTo(cluster, [submissions(cluster, 2 * perTurn, bytes)]);
  assert.ok(Math.max(...(answers?.turns.values() ?? [])) <= perTurn);
  await cluster.close();
});

test('an entry has up to 256 KiB, or eight transactions, or one', () => {
  const countsOf = (count: number, bytes: number): number[] => {
    const builder = new BatchBuilder();
    for (let at = 0; at < count; at++) builder.add({ ...submission({ key: generated(at) }), bytes: new Uint8Array(bytes) });
    return builder.batches.map((batch) => batch.length);
  };
  assert.deepEqual(countsOf(100, 3_000), [86, 14]);
  assert.deepEqual(countsOf(10, 100_000), [8, 2]);
  assert.deepEqual(countsOf(7, 170_000), [6, 1]);
  assert.deepEqual(countsOf(2, 2_000_000), [1, 1]);
});

test('an entry with account effects has up to 16 KiB, or one transaction', () => {
  const plain = (bytes: number): Submission => ({ ...submission({ key: generated(0) }), bytes: new Uint8Array(bytes) });
  const posting = (bytes: number): Submission => ({ ...plain(bytes), effects: new Uint8Array(8) });
  const countsOf = (submissions: readonly Submission[]): number[] => {
    const builder = new BatchBuilder();
    for (const one of submissions) builder.add(one);
    return builder.batches.map((batch) => batch.length);
  };
  assert.deepEqual(countsOf(new Array(20).fill(posting(1_000))), [15, 5]);
  assert.deepEqual(countsOf([posting(20_000), posting(100), plain(100)]), [1, 2]);
  assert.deepEqual(countsOf([plain(20_000), plain(20_000), posting(100), plain(20_000), plain(20_000)]), [2, 1, 2]);
});

test('the transaction that opens the first account of a partition ends its batch', () => {
  const countsOf = (hasAccounts: boolean): number[] => {
    const builder = new BatchBuilder({ hasAccounts });
    builder.add(submission({ key: generated(0) }));
    for (let at = 1; at < 5; at++) builder.add({ ...submission({ key: generated(at) }), effects: new Uint8Array(8) });
    return builder.batches.map((batch) => batch.length);
  };
  assert.deepEqual([countsOf(false), countsOf(true)], [[2, 3], [5]]);
});

test('a write is limited in bytes, but holds at least one entry', async () => {
  const written: number[][] = [];
  const storage = { append: async (entries: readonly Entry[]) => void written.push(entries.map(({ index }) => index)) };
  const durable: number[] = [];
  const writer = new LogWriter(partitionContext({ storage: storage as unknown as PartitionStorage }), (sequence) => durable.push(sequence));
  const sizes = [1, WRITE_BYTES_MAX / 2, WRITE_BYTES_MAX / 4, WRITE_BYTES_MAX, 1];
  for (const [at, size] of sizes.entries()) {
    writer.enqueue({ sequence: at + 1, hardState: undefined, entries: [{ ...entry({ index: at + 1 }), payload: new Uint8Array(size) }] });
  }
  for (let turn = 0; turn < 50; turn++) await Promise.resolve();
  assert.deepEqual(written, [[1], [2, 3], [4], [5]]);
  assert.deepEqual(durable, [1, 3, 4, 5]);
  await writer.close();
});
