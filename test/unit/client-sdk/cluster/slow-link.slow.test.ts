// Calls whose every attempt takes longer than its first timeout still succeed within their deadline.
import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { FakeCluster } from '../../../support/fake-server.ts';
import { FaultyLink } from '../../../support/faulty-link.ts';

const DEADLINE_MS = 20_000;

async function connectOver(t: TestContext, prepare: (link: FaultyLink) => void) {
  const cluster = await FakeCluster.start(1);
  t.after(() => cluster.stop());
  const link = await FaultyLink.to(t, Number(cluster.node('n1').address.split(':')[1]));
  cluster.advertise = () => `127.0.0.1:${link.port}`;
  prepare(link);
  const ledger = await Ledgerline.connect(`ledgerline://127.0.0.1:${link.port}`, {
    deadlineMs: DEADLINE_MS,
    defaultDeadlineMs: DEADLINE_MS,
  });
  t.after(() => ledger.close());
  return { ledger, link };
}

describe('a slow link', { concurrency: true }, () => {
  test('carries a submit if a round trip takes more than a second', async (t) => {
    const { ledger } = await connectOver(t, (link) => Object.assign(link, { latencyMs: 550 }));
    assert.equal((await ledger.submit({ type: 'note', data: 'one' })).offset, 1);
  });

  test('carries a tail if a round trip takes more than a second', async (t) => {
    const { ledger, link } = await connectOver(t, () => {});
    await ledger.submit({ type: 'note', data: 'one' });
    link.latencyMs = 900;
    const offsets: number[] = [];
    for await (const { offset } of ledger.tail({ to: 1, signal: AbortSignal.timeout(DEADLINE_MS) })) offsets.push(offset);
    assert.deepEqual(offsets, [1]);
  });
});
