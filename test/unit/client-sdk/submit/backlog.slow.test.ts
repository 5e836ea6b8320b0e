// Calls and lists that wait in the client because their leader is overloaded.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline, type LedgerlineError } from '@ledgerline/client';
import { worldOf } from '../../../support/account-cluster.ts';
import { FakeCluster } from '../../../support/fake-server.ts';
import { until } from '../../../support/until.ts';

const OVERLOADED = { kind: 'refused', code: 'OVERLOADED', outcome: 'none' } as const;

/** The leader refuses its first `refusals` transactions. */
async function connected(t: TestContext, refusals: number) {
  const cluster = await FakeCluster.start(1);
  const ledger = await Ledgerline.connect(cluster.url);
  t.after(() => ledger.close().then(() => cluster.stop()));
  const node = cluster.node('n1');
  node.submitScript = () => (node.submits <= refusals ? OVERLOADED : undefined);
  const submit = (length: number, deadlineMs = 60_000) =>
    Array.from({ length }, () => ledger.submit({ type: 't', data: '' }, { deadlineMs }));
  return { ledger, node, submit };
}

test('refused calls are resent in order through the window, which ends with the backlog', async (t) => {
  const { node, submit } = await connected(t, 300);
  assert.ok((await Promise.all(submit(300))).every(({ offset }, at) => offset === at + 1));
  await Promise.all(submit(1_000));
  assert.deepEqual([...node.submitMessages.slice(0, 2), node.submitMessages.at(-1)], [300, 150, 1_000]);
});

test('when not all calls can meet their deadlines, the newest are sent, and the others fail unsent', async (t) => {
  const { ledger, node, submit } = await connected(t, 64);
  const first = submit(64);
  // The leader completes at most 500 transactions a second.
  let [busyUntil, served] = [0, 0];
  node.submitHoldMs = (submits) => {
    busyUntil = Math.max(busyUntil, performance.now()) + 2 * (submits - served);
    served = submits;
    return busyUntil - performance.now();
  };
  const batches: Promise<PromiseSettledResult<{ offset: number }>[]>[] = [];
  for (; batches.length < 1_200; await sleep(10)) batches.push(Promise.allSettled(submit(15, 4_000)));
  const results = (await Promise.all(batches)).flat();
  await Promise.all([...first, ...submit(1)]);
  const offsets = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value.offset] : []));
  assert.ok(
    offsets.some((offset, at) => offset < (offsets[at - 1] ?? 0)),
    'a later call overtook an earlier one',
  );
  const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason as LedgerlineError] : []));
  const unsent = errors.filter(({ outcome }) => outcome === 'none');
  assert.ok(unsent.some(({ code, attempts, retryable }) => code === 'OVERLOADED' && attempts === 0 && retryable));
  assert.equal(await ledger.committedOffset(), 65 + results.length - unsent.length);
});

test('a call does not wait behind a burst whose callers have given up', async (t) => {
  const { node, submit } = await connected(t, 0);
  let timer: NodeJS.Timeout | undefined;
  t.after(() => clearInterval(timer));
  node.submitDelivery = (results, send) => {
    clearInterval(timer);
    timer = setInterval(() => send(results.splice(0, 1)), 100);
  };
  // Its results would take 100 s.
  const burst = await Promise.allSettled(submit(1_000, 4_000));
  assert.equal((burst.at(-1) as PromiseRejectedResult).reason.outcome, 'unknown');
  assert.equal((await submit(1, 20_000)[0])?.offset, 1_001);
});

test('lists and single calls that are refused repeatedly commit once, and each list in order', async (t) => {
  const { leader, connect, run } = await worldOf(t);
  const accounts = await connect([leader], (real) => ({
    openSubmitStream: () => {
      const stream = real.openSubmitStream();
      return {
        close: () => stream.close(),
        submit: (submissions, reply, ...rest) => {
          const admitted = Math.ceil(0.7 * submissions.length);
          stream.submit(submissions.slice(0, admitted), reply, ...rest);
          for (let at = admitted; at < submissions.length; at++) reply(at, OVERLOADED, false);
        },
      };
    },
  }));
  const payments = (name: string, length: number) =>
    Array.from({ length }, (_, at) => ({ key: `${name}-${at}`, from: 'a', to: 'b', amount: 1n }));
  const lists = [3, 1_500, 10, 200, 1].map((length) =>
    accounts.transferMany(payments(`${length}`, length), { receipts: false, deadlineMs: 60_000 }),
  );
  await run(Promise.all([...lists, ...payments('single', 286).map((payment) => accounts.transfer(payment, { deadlineMs: 60_000 }))]));
  for (const results of await Promise.all(lists)) {
    const offsets = results.map((result) => (result.ok && !result.duplicate ? result.offset : assert.fail()));
    assert.deepEqual(
      offsets,
      offsets.toSorted((left, right) => left - right),
    );
  }
  assert.equal((await run(accounts.get('b')))?.balance, 2_000n);
});

test('a list that the archive blocks does not keep other calls from the window', async (t) => {
  const { leader, connect, run } = await worldOf(t);
  const BLOCKED = { ...OVERLOADED, blockedBy: 'read' } as const;
  let [attempts, isHung] = [0, true];
  const accounts = await connect([leader], (real) => ({
    openSubmitStream: () => {
      const stream = real.openSubmitStream();
      return {
        close: () => stream.close(),
        submit: (submissions, reply, ...rest) => {
          if (!isHung || submissions.length === 1) return stream.submit(submissions, reply, ...rest);
          // The first refusal limits the window.
          const refusal = ++attempts === 1 ? OVERLOADED : BLOCKED;
          for (const at of submissions.keys()) reply(at, refusal, false);
          isHung = attempts < 15;
        },
      };
    },
  }));
  const payment = (key: string) => ({ key, from: 'a', to: 'b', amount: 1n });
  const payments = Array.from({ length: 100 }, (_, at) => payment(`blocked-${at}`));
  const list = accounts.transferMany(payments, { deadlineMs: 60_000 });
  await until(() => attempts > 1, 'a blocked attempt');
  const { offset } = await run(accounts.transfer(payment('other'), { deadlineMs: 60_000 }));
  isHung = false;
  assert.ok((await run(list)).every((result) => result.ok && result.receipt.offset > offset));
});
