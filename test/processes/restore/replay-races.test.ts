// `ledgerline reconcile --apply` while something else happens: a kill, a service, another run, `resume`, or a change
// of leader.
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { workContextOf } from '../../../cmd/cli/common/context.ts';
import { reconcile } from '../../../cmd/restore/reconcile/reconcile.ts';
import { SentWrites } from '../../../cmd/shared/sent-writes.ts';
import { buy, fund, startSite } from '../../support/lost-site.ts';
import { exitOf, leaderOf, READY_MS, startCommand, temporaryDirectory, variablesFor } from '../../support/processes.ts';
import { booksOf, connectTo } from '../../support/reconciliation.ts';

const LONG = { timeout: 300_000 };
/** A little more than two batches. */
const PAYMENTS = 2_500;
/** The record and the voids take the first two writes of a run. */
const SECOND_BATCH = 4;

/** The lost log has a decline, the payments, equal payments with generated keys around them, and an update. */
async function lostSite(context: TestContext, nodes = 1) {
  const site = await startSite(context, { restored: { nodes } });
  await assert.rejects(site.accounts.transfer(buy('declined', 'ann', 1n)));
  await site.tip('bob', 7n);
  await site.accounts.transferMany(Array.from({ length: PAYMENTS }, (_, at) => fund(`order-${at}`, 'ann', 1n)));
  await site.tip('bob', 7n);
  await site.accounts.update({ key: 'limit', id: 'cy', max: 5n });
  const books = await booksOf(site.ledger);
  const { source } = await site.lose();
  const printed: string[] = [];
  /** Runs the command, and lets `around` act before and after each of its writes, which it numbers from 1. */
  const replayWith = async (around: <T>(number: number, write: () => Promise<T>) => Promise<T>) => {
    const streams = { out: () => {}, err: () => {} };
    const work = workContextOf({ env: {}, streams, signal: AbortSignal.timeout(2 * READY_MS), isTerminal: false });
    const writes = new SentWrites();
    const send = writes.send.bind(writes);
    let count = 0;
    writes.send = (nextStep, write) => send(nextStep, () => around(++count, write));
    const connect = () => connectTo(context, site.cluster);
    const request = { sources: [source], options: {}, apply: true, exclude: [], isConfirmed: false, resumeCommand: '' };
    const { exit, lines } = await reconcile(
      request,
      { ...work, ledger: site.ledger, timeoutMs: READY_MS, connect, writes },
      async () => {},
    );
    printed.push(...lines);
    return exit;
  };
  const replayRacing = (isDue: (number: number) => boolean, act: () => Promise<unknown>) =>
    replayWith(async (number, write) => {
      if (isDue(number)) await act();
      return write();
    });
  const checkBooks = async () => assert.deepEqual(await booksOf(site.ledger), books);
  return { site, source, printed, replayWith, replayRacing, checkBooks };
}

test('a run that stops after any write blocks resume, and the next one continues', LONG, async (context) => {
  const { site, source, replayWith, checkBooks } = await lostSite(context);
  const balances: bigint[] = [];
  for (let step = 0; step < 5; step++) {
    const stopping = replayWith(async (_, write) => write().then(() => Promise.reject(new Error('stopped'))));
    await assert.rejects(stopping, { exit: 7 });
    assert.match((await site.run('resume')).err, /NOT_READY/);
    balances.push((await site.balanceOf('ann')) ?? 0n);
  }
  assert.deepEqual([new Set(balances).size, balances[1], balances[4]], [4, 0n, BigInt(PAYMENTS)]);
  assert.deepEqual([(await site.replay(source)).code, (await site.run('resume')).code], [0, 0]);
  await checkBooks();
});

test('processes that are killed, and then two at once, replay each transaction once', LONG, async (context) => {
  const { site, source, checkBooks } = await lostSite(context);
  const env = { ...variablesFor(site.cluster), TMPDIR: await temporaryDirectory(context) };
  for (const offset of [2, 10]) {
    const child = startCommand(['reconcile', source, '--apply'], { env });
    const exited = exitOf(child);
    child.stdout?.resume();
    for await (const _written of site.ledger.tail({ from: offset, to: offset })) child.kill('SIGKILL');
    await exited;
  }
  const runs = await Promise.all([1, 2].map(() => site.run('reconcile', source, '--apply')));
  for (const { code, err } of runs) if (code !== 0) assert.match(err, /CONFLICT/);
  assert.equal((await site.replay(source)).code, 0);
  await checkBooks();
});

test('what a service resubmits between two batches is not replayed', LONG, async (context) => {
  const { site, replayRacing, checkBooks } = await lostSite(context);
  const resubmit = () => Promise.all([site.tip('bob', 7n), site.accounts.transfer(fund('order-2000', 'ann', 1n))]);
  assert.equal(await replayRacing((number) => number === SECOND_BATCH, resubmit), 0);
  await checkBooks();
});

test('a run stops before it would undo a change that was made after its plan', LONG, async (context) => {
  const { site, replayRacing } = await lostSite(context);
  const update = () => site.accounts.update({ key: 'newer', id: 'cy', max: 9n });
  assert.equal(await replayRacing((number) => number === SECOND_BATCH, update), 1);
  assert.deepEqual([await site.balanceOf('bob'), (await site.accounts.get('cy'))?.max], [14n, 9n]);
});

test('a run that another one overtakes between two batches adds nothing', LONG, async (context) => {
  const { site, source, replayRacing, checkBooks } = await lostSite(context);
  const overtake = async () => assert.equal((await site.replay(source)).code, 0);
  assert.equal(await replayRacing((number) => number === SECOND_BATCH, overtake), 0);
  await checkBooks();
});

test('a client that keeps writing ends the run, and so does resume', LONG, async (context) => {
  const { site, replayRacing } = await lostSite(context);
  const write = () => site.ledger.submit({ type: 'note', data: '' });
  await assert.rejects(
    replayRacing(() => true, write),
    { code: 'CONFLICT' },
  );
  const resume = async () => assert.equal((await site.run('resume', '--force')).code, 0);
  await assert.rejects(
    replayRacing((number) => number === 2, resume),
    { code: 'NOT_PAUSED' },
  );
  const balance = (await site.balanceOf('ann')) ?? 0n;
  assert.ok(balance > 0n && balance < PAYMENTS / 2, 'only the first batch has committed');
});

test('a run continues after its leader is killed with a batch in flight', LONG, async (context) => {
  const { site, replayWith, checkBooks } = await lostSite(context, 3);
  const exit = await replayWith(async (number, write) => {
    if (number !== SECOND_BATCH) return write();
    const [leader, offset] = [await leaderOf(site.cluster), await site.ledger.committedOffset()];
    const written = write();
    for await (const _written of site.ledger.tail({ from: offset + 1, to: offset + 1 })) await site.cluster.kill(leader);
    await written;
    // The response was lost, so the SDK sends the batch to the next leader.
    return write();
  });
  assert.equal(exit, 0);
  await checkBooks();
});

test('a batch that commits after its timeout counts as replayed, and the next one is smaller', LONG, async (context) => {
  const { site, printed, replayWith, checkBooks } = await lostSite(context);
  const counts: number[] = [];
  const exit = await replayWith(async (number, write) => {
    const isFirstBatch = number === SECOND_BATCH - 1;
    if (isFirstBatch) site.cluster.pause('n1');
    const [result] = await Promise.all([write(), isFirstBatch && delay(1_500).then(() => site.cluster.resume('n1'))]);
    if (number >= SECOND_BATCH) counts.push(Object(result).answer?.count ?? 0);
    return result;
  });
  assert.ok((counts.find((count) => count > 0) ?? Number.NaN) < 700, `the later calls have committed ${counts}`);
  assert.deepEqual([exit, printed[1]], [0, `partition 1: this run: 1 voided, ${PAYMENTS + 3} replayed`]);
  await checkBooks();
});
