// The order of account transactions while `upgrade finalize` takes effect. If a leader refused the start of a message
// and admitted the rest later, a transfer could overtake its deposit and be declined permanently.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Node } from '../../../../../consensus/node/node.ts';
import { DEFAULT_CLUSTER_LIMITS, ITERATION_TRANSACTIONS_MAX } from '../../../../../consensus/vocabulary/limits.ts';
import type { Submission, SubmitResult } from '../../../../../consensus/vocabulary/types.ts';
import { TestCluster } from '../../../../support/node-cluster.ts';

test('after NOT_FINALIZED, account transactions that were already waiting are refused too, and later ones are admitted', async (t) => {
  let isFinalized = false;
  const open = Node.open.bind(Node);
  t.mock.method(Node, 'open', (options: Parameters<typeof open>[0]) => open({ ...options, clusterFormat: () => (isFinalized ? 2 : 1) }));
  const cluster = await TestCluster.started(1, {}, { limits: DEFAULT_CLUSTER_LIMITS });
  t.after(() => cluster.close());
  const transfer = (): Submission => {
    const submission = cluster.submission();
    const operations = [{ kind: 'leg', from: 'a', to: 'b', amount: 1n, upTo: false }] as const;
    return { ...submission, accounts: { operations, keyBytes: submission.key.id } };
  };
  const codes: string[] = [];
  const reply = (_: number, result: SubmitResult): void => {
    isFinalized = true;
    codes.push(result.kind === 'refused' ? result.code : result.kind);
  };
  const stream = cluster.partition(await cluster.leading()).openSubmitStream();
  const count = ITERATION_TRANSACTIONS_MAX + 10;
  stream.submit(Array.from({ length: count }, transfer), reply);
  stream.submit([transfer(), cluster.submission()], reply);
  await cluster.time.until(() => codes.length === count + 2);
  stream.submit([transfer()], reply);
  await cluster.time.until(() => codes.length === count + 3);
  assert.deepEqual(new Set(codes.slice(0, -2)), new Set(['NOT_FINALIZED']));
  assert.deepEqual(codes.slice(-2), ['committed', 'DECLINED']);
});

test('in cluster format 2, only the transactions that need format 3 are refused', async (t) => {
  const open = Node.open.bind(Node);
  t.mock.method(Node, 'open', (options: Parameters<typeof open>[0]) => open({ ...options, clusterFormat: () => 2 }));
  const cluster = await TestCluster.started(1, {}, { limits: DEFAULT_CLUSTER_LIMITS });
  t.after(() => cluster.close());
  const leg = { kind: 'leg', from: 'a', to: 'b', amount: 1n } as const;
  const requests = [
    { operations: [leg], annotations: { effectiveAt: 0, tags: '' } },
    { operations: [leg, { ...leg, force: true }] },
    { operations: [{ kind: 'closePeriod', before: 0 }] },
    { operations: [{ ...leg, force: false }] },
  ] as const;
  const submissions = requests.map((request): Submission => {
    const submission = cluster.submission();
    return { ...submission, accounts: { ...request, keyBytes: submission.key.id } };
  });
  const codes: string[] = [];
  const stream = cluster.partition(await cluster.leading()).openSubmitStream();
  stream.submit(submissions, (_, result) => void codes.push(result.kind === 'refused' ? result.code : result.kind));
  await cluster.time.until(() => codes.length === requests.length);
  assert.deepEqual(codes, ['NOT_FINALIZED', 'NOT_FINALIZED', 'NOT_FINALIZED', 'DECLINED']);
});
