// A node whose filters rule out no key, and whose key reads take virtual time on a disk that serves them in order.
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { Cancel } from '../../../../../consensus/ports/timers.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../../../consensus/vocabulary/limits.ts';
import type { Submission, SubmitResult } from '../../../../../consensus/vocabulary/types.ts';
import { TestCluster } from '../../../../support/node-cluster.ts';

export interface Answer {
  readonly result: SubmitResult;
  readonly waitedMs: number;
}

export async function withSlowKeys(t: TestContext, { keyMs }: { readonly keyMs: number }) {
  const cluster = await TestCluster.started(1, {}, { limits: DEFAULT_CLUSTER_LIMITS });
  const timers: Cancel[] = [];
  t.after(() => {
    for (const cancel of timers) cancel();
    return cluster.close();
  });
  const { time } = cluster;
  const host = await cluster.leading();
  const { keyIndex } = host.ports;
  const { getMany } = keyIndex;
  const disk = { reads: 0, busyUntil: 0 };
  keyIndex.screen = () => undefined;
  keyIndex.mayContain = () => true;
  keyIndex.getMany = async (partition, ids, purpose) => {
    const records = await getMany(partition, ids, purpose);
    if (purpose !== 'write') return records;
    disk.reads += ids.length;
    disk.busyUntil = Math.max(disk.busyUntil, time.monotonic()) + ids.length * keyMs;
    await new Promise<void>((resolve) => timers.push(time.after(disk.busyUntil - time.monotonic(), resolve)));
    return records;
  };
  const connect = () => {
    const stream = cluster.partition(host).openSubmitStream();
    const send = (submissions: readonly Submission[], requestId?: number) => {
      const [answers, sentAt] = [[] as Answer[], time.monotonic()];
      const onResult = (position: number, result: SubmitResult): void => {
        assert.equal(answers[position], undefined);
        answers[position] = { result, waitedMs: time.monotonic() - sentAt };
      };
      stream.submit(submissions, onResult, undefined, requestId);
      const all = () => time.until(() => Object.keys(answers).length === submissions.length, 60_000).then(() => answers);
      return { answers, all };
    };
    return { send, close: () => stream.close() };
  };
  const named = (length: number) => Array.from({ length }, () => cluster.submission([], { named: true }));
  return { cluster, host, time, disk, connect, named };
}

/** The outcomes in order, with consecutive equal ones listed once. */
export function outcomesOf(answers: readonly Answer[]): string[] {
  const outcomes = answers.map(({ result }) => {
    if (result.kind === 'refused') return `${result.code} ${result.outcome}`;
    return result.duplicate ? 'duplicate' : 'new';
  });
  return outcomes.filter((outcome, at) => outcome !== outcomes[at - 1]);
}
