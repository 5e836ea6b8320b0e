// `ledgerline reconcile --apply` with exclusions: where it stops, and what it changes in the later transactions.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Decision, Ledgerline } from '@ledgerline/client';
import { Random } from '../../../cmd/shared/random.ts';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { generatedKey } from '../../support/generated-key.ts';
import { buy, excluding, expiryOf, fund, resultsOf, startSite } from '../../support/lost-site.ts';
import { needs } from '../../support/prerequisites.ts';
import { READY_MS } from '../../support/processes.ts';
import { connectTo, type Report, reconcile } from '../../support/reconciliation.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';

const LONG = { timeout: 300_000 };
const WITH_SAGA = { ...LONG, skip: needs('the release history') };
const dependentsOf = ({ transactions }: Report) =>
  transactions.flatMap(({ key, dependsOn }) => (dependsOn === undefined ? [] : `${key} ${dependsOn}`));
const declinesOf = ({ transactions }: Report) =>
  transactions.flatMap(({ key, wouldDecline }) => (wouldDecline ? `${key} ${wouldDecline}` : []));
const advisedBy = ({ next }: Report) => next.text.slice(next.text.indexOf('--exclude')).split(' ');

test('the replay stops at each dependent of an exclusion, and one plan lists them all', LONG, async (context) => {
  const site = await startSite(context, { isTls: true });
  const grant = (key: string) => site.accounts.grant({ key, name: 'p', keyPrefix: 'p:', debit: ['*'], credit: ['*'] });
  const copy = (key: string, from: string, to: string) =>
    site.ledger.transact({ type: 'copy', key }, async (decision) => void decision.put(to, (await decision.text(from)) ?? key));
  const caller = (await connectTo(context, site.cluster, { onBehalfOf: { name: 'p', role: 'scoped' } })).accounts();
  await copy('bad-put', 'shared', 'price');
  await site.accounts.transfer(fund('bad-payment', 'ann', 100n));
  await site.accounts.hold(fund('bad-hold', 'bob', 10n));
  await site.accounts.hold({ ...fund('bad-brief', 'bob', 10n), expiresInMs: 1 });
  await expiryOf(site.accounts, 'bad-brief');
  await grant('bad-grant');
  await copy('independent', 'shared', 'other');
  await copy('locks', 'price', 'total');
  await copy('transitive', 'total', 'tax');
  await site.accounts.reverse({ key: 'refunds', of: 'bad-payment', amount: 40n });
  await site.accounts.capture({ key: 'captures', hold: 'bad-hold' });
  await caller.transfer(fund('p:granted', 'cy', 1n));
  await grant('good-grant');
  await caller.transfer(fund('p:regranted', 'cy', 2n));
  await site.save();
  const { source } = await site.lose('1');
  const args = [source, ...excluding('1:bad-put', '1:bad-payment', '1:bad-hold', '1:bad-brief', '1:bad-grant')];

  const plan = (await site.run('reconcile', ...args, '--apply')).err;
  assert.match(plan, /^plan: replay 1:independent .*^plan: leave 1:locks .*^plan: leave 1:p:granted .*`require`.*not confirmed/ms);
  assert.doesNotMatch(plan, /p:regranted/);
  const stopped = await site.replay(...args, '--yes');
  assert.deepEqual(dependentsOf(stopped), [
    'locks 1:bad-put',
    'transitive 1:bad-put',
    'refunds 1:bad-payment',
    'captures 1:bad-hold',
    'p:granted 1:bad-grant',
  ]);
  assert.deepEqual([stopped.code, stopped.next.step, stopped.partitions[0]?.applied?.replayed], [1, 'exclude', 1]);

  await copy('locks', 'price', 'total');
  // Its service has decided it again, and has written another value.
  assert.equal(dependentsOf(await site.replay(...args, '--yes'))[0], 'transitive 1:locks');
  const rest = excluding('1:locks', '1:transitive', '1:refunds', '1:captures', '1:p:granted');
  const report = await site.replay(...args, ...rest, '--yes');
  assert.deepEqual([report.code, ...resultsOf(report).slice(-2)], [0, 'good-grant same', 'p:regranted same']);
  assert.deepEqual(report.partitions[0]?.balances, [
    { account: 'bank', difference: '71' },
    { account: 'ann', difference: '-60' },
    { account: 'bob', difference: '-10' },
    { account: 'cy', difference: '-1' },
  ]);
});

test('an update is narrowed, and a replay that would be declined keeps its key and stops the pass', LONG, async (context) => {
  const site = await startSite(context);
  const note = () =>
    site.ledger
      .begin({ type: 'note', key: 'note' })
      .require({ account: 'ann', balance: { eq: 0n } })
      .update({ id: 'ann', metadata: { vip: true } })
      .commit();
  await site.accounts.update({ key: 'bad-limit', id: 'ann', min: null });
  await note();
  await site.accounts.transfer(buy('overdraws', 'ann', 50n));
  await site.accounts.transfer(fund('later', 'ann', 80n));
  const args = [(await site.lose()).source, '--exclude', '1:bad-limit'];
  const stopped = await site.replay(...args);
  assert.deepEqual([stopped.code, ...resultsOf(stopped).slice(1)], [1, 'note same', 'overdraws resubmit', 'later replay']);
  assert.deepEqual(declinesOf(stopped), ["overdraws INSUFFICIENT_FUNDS, account 'ann'"]);
  assert.equal((await site.replay(...args, '--exclude', '1:overdraws')).code, 0);
  const { min, metadata, balance } = (await site.accounts.get('ann')) ?? assert.fail();
  assert.deepEqual([min, metadata, balance, (await note()).duplicate], [0n, { vip: true }, 80n, true]);
});

test('a mistake and three payments that spent it take two runs', LONG, async (context) => {
  const site = await startSite(context);
  await site.accounts.transfer(fund('deposit', 'bob', 1_000n));
  await site.accounts.transfer(fund('mistake', 'bob', 990_000n));
  await site.accounts.transfer(buy('covered', 'bob', 700n));
  await site.accounts.transfer(buy('spent-1', 'bob', 700n));
  await site.accounts.transfer({ key: 'spent-2', from: 'bob', to: 'cy', amount: 5_000n });
  await site.accounts.transfer(buy('small', 'bob', 300n));
  await site.accounts.transfer(buy('spent-3', 'cy', 4_000n));
  await site.accounts.transfer(fund('later', 'ann', 25n));
  await site.save();
  const args = [(await site.lose('2')).source, '--exclude', '1:mistake'];
  const plan = (await site.run('reconcile', ...args, '--apply')).err;
  assert.deepEqual(plan.match(/^plan: (?:replay|leave) \S+/gm), [
    'plan: replay 1:covered',
    ...[1, 2, 3].map((n) => `plan: leave 1:spent-${n}`),
  ]);

  const first = await site.replay(...args, '--yes');
  assert.deepEqual([first.code, advisedBy(first)], [1, excluding('1:spent-1', '1:spent-2', '1:spent-3')]);
  const second = await site.replay(...args, '--yes', ...advisedBy(first));
  assert.deepEqual([second.code, ...(await Promise.all(['ann', 'bob', 'cy', 'shop'].map(site.balanceOf)))], [0, 25n, 0n, 0n, 1_000n]);
});

test('in a random history, the leader declines exactly what the first run has listed', LONG, async (context) => {
  const random = new Random(Number(process.env.PROPERTY_SEED ?? 1));
  const site = await startSite(context);
  const requests = new Map<string, () => Promise<unknown>>();
  const [holds, payments] = [['none'], ['none']];
  for (let step = 0; step < 150; step++) {
    if (step === 20) {
      await site.save();
      await site.accounts.transfer({ key: 'mistake', legs: ['ann', 'bob'].map((to) => ({ from: 'bank', to, amount: 150n })) });
    }
    const [key, [from = '', to = '']] = [`k${step}`, random.shuffle(['ann', 'bob', 'cy'])];
    const [amount, hold, of] = [random.pick([3n, 20n, 70n]), random.pick(holds.slice(-3)), random.pick(payments)];
    const [status, max] = [random.pick(['open', 'open', 'frozen'] as const), random.pick([null, 400n])];
    const kinds = {
      fund: () => site.accounts.transfer(fund(key, to, amount)),
      pay: () => site.accounts.transfer({ key, from, to, amount }),
      hold: () => site.accounts.hold({ key, from, to, amount }),
      adjust: () => site.accounts.adjust({ key, hold, by: amount - 10n }),
      capture: () => site.accounts.capture({ key, hold, amount, excess: 'checked' }),
      part: () => site.accounts.capture({ key, hold, amount: 2n, keepRest: true }),
      release: () => site.accounts.release({ key, hold }),
      refund: () => site.accounts.reverse({ key, of, amount: 3n }),
      update: () => site.accounts.update({ key, id: from, status, max }),
    };
    const kind = random.pick(['pay', 'pay', 'hold', ...Object.keys(kinds)]) as keyof typeof kinds;
    if (!(await kinds[kind]().catch(({ code }) => assert.equal(code, 'DECLINED')))) continue;
    requests.set(key, kinds[kind]);
    if (kind === 'hold' || kind === 'pay') (kind === 'hold' ? holds : payments).push(key);
  }
  const args = [(await site.lose()).source, '--exclude', '1:mistake'];
  const listed = (await reconcile(site.cluster, ...args)).transactions.filter(({ action }) => action === 'resubmit');
  assert.ok(listed.filter(({ wouldDecline }) => wouldDecline).length >= 3);
  for (const { key, wouldDecline } of listed) {
    if (wouldDecline !== undefined) {
      assert.equal(
        resultsOf(await site.replay(...args)).find((result) => !/same|excluded/.test(result)),
        `${key} resubmit`,
      );
      await assert.rejects(requests.get(String(key)) ?? assert.fail(), { code: 'WOULD_DECLINE' });
    }
    args.push('--exclude', `1:${key}`);
  }
  assert.equal((await site.replay(...args)).code, 0);
});

test('the replay stops at a difference, and at what rests on the version of the source', LONG, async (context) => {
  const site = await startSite(context);
  const put = (key: string, value: string) =>
    site.ledger.transact({ type: 'set', key, request: value }, async (decision) => {
      decision.put('price', `${await decision.text('price')} ${value}`);
    });
  await assert.rejects(site.accounts.transfer(buy('attempt-1', 'ann', 10n)));
  await site.accounts.transfer(fund('fund', 'ann', 100n));
  await site.accounts.transfer(buy('attempt-2', 'ann', 10n));
  await put('changed', 'old');
  await put('locks', 'more');
  const { source } = await site.lose();
  await site.accounts.transfer(fund('fund', 'ann', 100n));
  await site.accounts.transfer(buy('attempt-1', 'ann', 10n));
  await put('changed', 'new');
  assert.match((await site.replay(source)).next.text, /^1:attempt-1 differs.*exclude any attempt that replaced it/);
  const report = await site.replay(source, ...excluding('1:attempt-1', '1:attempt-2', '1:changed'));
  assert.deepEqual([dependentsOf(report), await site.balanceOf('shop')], [['locks 1:changed'], 10n]);
});

test('a replay needs confirmation before it overwrites state that a service has written since', LONG, async (context) => {
  const site = await startSite(context);
  const append = (key: string) =>
    site.ledger.transact({ type: 'append', key }, async (decision) => void decision.put('list', `${await decision.text('list')} ${key}`));
  await append('first');
  await append('second');
  const { source } = await site.lose();
  await append('second');
  const { code, err } = await site.run('reconcile', source, '--apply');
  assert.match(err, /^plan: replay 1:first .*has a newer change of the state locked as 'list'.*not confirmed/s);
  assert.equal(code, 2);
});

test('a transaction that only its service can repeat stops the pass, and is the next step', LONG, async (context) => {
  const site = await startSite(context);
  const close = (key: string, before: string) => site.accounts.closePeriod({ key, before: new Date(before) });
  await close('mistake', '2021-01-01');
  await close('intended', '2020-01-01');
  await assert.rejects(
    site.ledger
      .begin({ type: 'tip', key: await generatedKey(site.ledger) })
      .transfer({ from: 'ann', to: 'bob', amount: 1n })
      .commit(),
  );
  await site.accounts.transfer(fund('later', 'ann', 1n));
  const args = [(await site.lose()).source, '--exclude', '1:mistake'];
  const report = await site.replay(...args);
  assert.deepEqual([report.next.step, ...resultsOf(report).slice(1)], ['resubmit', 'intended resubmit', '(decline) void', 'later replay']);
  assert.match(report.next.text, /^let the services resubmit with --through 1:3 /);
  await close('intended', '2020-01-01');
  assert.equal((await site.replay(...args)).code, 0);
});

type Post = (decision: Decision, posting: { account: string; amount: string; isReturn: boolean }) => boolean | Promise<boolean>;

/** Makes one payment with `ledger.transfers()` of 0.8.0, whose steps a log may hold. Returns its result. */
async function payWithSaga({ url }: DevCluster, payment: object, posts: { debit: Post; credit: Post }): Promise<string> {
  const released = await releasedVersion(LAST_RELEASE);
  await using ledger = await released.Ledgerline.connect(url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
  const withSagas = ledger as unknown as { transfers(options: object): AsyncDisposable & { pay(payment: object): Promise<string> } };
  await using saga = withSagas.transfers(posts);
  return await saga.pay(payment);
}

/** Each payment has the partitions of its sender and its receiver. No two have the same receiver. */
async function pay(
  { cluster, ledger }: { cluster: DevCluster; ledger: Ledgerline },
  ...payments: (readonly [number, number])[]
): Promise<void> {
  const post =
    (sign: bigint): Post =>
    async (decision, { account, amount }) => {
      decision.put(account, String(BigInt((await decision.text(account)) ?? 0) + sign * BigInt(amount)));
      return true;
    };
  for (const [at, [from, to]] of payments.entries()) {
    const payment = { key: `debit-${at}`, from: accountIn(ledger, from, 0), to: accountIn(ledger, to, at), amount: '5' };
    assert.equal(await payWithSaga(cluster, payment, { debit: post(-1n), credit: post(1n) }), 'paid');
  }
}

function accountIn(ledger: Ledgerline, partition: number, position: number): string {
  return [...'abcdefghijkl'].filter((name) => ledger.partitionOf(name) === partition)[position] ?? assert.fail();
}

test('no credit of a saga is replayed whose debit in another partition is excluded, dependent or void', WITH_SAGA, async (context) => {
  const site = await startSite(context, { partitions: 2 });
  await pay(site, [2, 1], [2, 1]);
  const { source } = await site.lose();
  const replayed = ({ partitions }: Report) => partitions.map(({ applied }) => applied?.replayed);
  const report = await site.replay(source, '--exclude', '2:debit-0');
  const first = `1:${report.transactions[0]?.key}`;
  assert.deepEqual(
    [replayed(report), ...report.transactions.slice(0, 2).map(({ dependsOn }) => dependsOn)],
    [[0, 0], '2:debit-0', '2:debit-0'],
  );
  assert.deepEqual(replayed(await site.replay(source, ...excluding('2:debit-0', first))), [0, 0]);
  assert.deepEqual(replayed(await site.replay(source, ...excluding(first))), [0, 0]);
});

test('a dependence is followed through both partitions before either is replayed', WITH_SAGA, async (context) => {
  const site = await startSite(context, { partitions: 2 });
  await pay(site, [2, 1], [1, 2]);
  const { source } = await site.lose();
  const end = (await reconcile(site.cluster, source)).transactions.at(-2)?.key as { readonly generated: string };
  const { transactions } = await site.replay(source, ...excluding('2:debit-0', `2:${end.generated}`));
  const { action, dependsOn } = transactions.at(-1) ?? assert.fail();
  assert.deepEqual([action, dependsOn], ['resubmit', '2:debit-0']);
});

test('the end of a saga waits for an excluded credit, and a credit without its debit gets a warning', WITH_SAGA, async (context) => {
  const site = await startSite(context, { partitions: 2 });
  await pay(site, [2, 1], [2, 1]);
  const { source } = await site.lose();
  const credit = `1:${(await reconcile(site.cluster, source)).transactions[0]?.key}`;
  const { transactions } = await site.replay(source, '--exclude', credit);
  assert.deepEqual(
    transactions.slice(2, 4).map(({ result, dependsOn }) => dependsOn ?? result),
    ['same', credit],
  );
  const report = await reconcile(site.cluster, source, ...excluding(credit, '2:debit-1'));
  assert.match(report.transactions[1]?.warning ?? '', /it has committed, although its debit is lost with 2:debit-1/);
});

test('the return of a saga is not replayed if its refused credit has now been paid', WITH_SAGA, async (context) => {
  const site = await startSite(context, { partitions: 2 });
  const [from, to] = [accountIn(site.ledger, 2, 0), accountIn(site.ledger, 1, 0)];
  const payment = { key: 'debit', from, to, amount: '5' };
  assert.equal(await payWithSaga(site.cluster, payment, { debit: () => true, credit: (_, { isReturn }) => isReturn }), 'returned');
  const { source } = await site.lose();
  const key = String((await reconcile(site.cluster, source)).transactions[0]?.key);
  await site.ledger.submit({ type: 'transfer.credit', key, data: '5', partition: 1 });
  assert.match(dependentsOf(await site.replay(source)).join(), /^return-\w+ 1:credit-\w+$/);
});
