// `ledgerline reconcile --apply` with exclusions: where it stops, and what it changes in the later transactions.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Decision, Ledgerline, Posting } from '@ledgerline/client';
import { generatedKey } from '../../support/generated-key.ts';
import { buy, excluding, expiryOf, fund, resultsOf, startSite } from '../../support/lost-site.ts';
import { connectTo, type Report, reconcile } from '../../support/reconciliation.ts';

const LONG = { timeout: 300_000 };
const dependentsOf = ({ transactions }: Report) =>
  transactions.flatMap(({ key, dependsOn }) => (dependsOn === undefined ? [] : `${key} ${dependsOn}`));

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
  const { code, err } = await site.run('reconcile', ...args, '--apply');
  assert.match(err, /WOULD_DECLINE: cannot replay 1:overdraws of offset 4: .*add --exclude 1:overdraws/s);
  assert.deepEqual(
    [code, ...resultsOf(await reconcile(site.cluster, ...args)).slice(1)],
    [1, 'note same', 'overdraws replay', 'later replay'],
  );
  assert.equal((await site.replay(...args, '--exclude', '1:overdraws')).code, 0);
  const { min, metadata, balance } = (await site.accounts.get('ann')) ?? assert.fail();
  assert.deepEqual([min, metadata, balance, (await note()).duplicate], [0n, { vip: true }, 80n, true]);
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

/** Each payment has the partitions of its sender and its receiver. No two have the same receiver. */
async function pay(ledger: Ledgerline, ...payments: (readonly [number, number])[]): Promise<void> {
  const post =
    (sign: bigint) =>
    async (decision: Decision, { account, amount }: Posting) => {
      decision.put(account, String(BigInt((await decision.text(account)) ?? 0) + sign * BigInt(amount)));
      return true;
    };
  await using transfers = ledger.transfers({ debit: post(-1n), credit: post(1n) });
  for (const [at, [from, to]] of payments.entries()) {
    const payment = { key: `debit-${at}`, from: accountIn(ledger, from, 0), to: accountIn(ledger, to, at), amount: '5' };
    assert.equal(await transfers.pay(payment), 'paid');
  }
}

function accountIn(ledger: Ledgerline, partition: number, position: number): string {
  return [...'abcdefghijkl'].filter((name) => ledger.partitionOf(name) === partition)[position] ?? assert.fail();
}

test('no credit of a saga is replayed whose debit in another partition is excluded, dependent or void', LONG, async (context) => {
  const site = await startSite(context, { partitions: 2 });
  await pay(site.ledger, [2, 1], [2, 1]);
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

test('a dependence is followed through both partitions before either is replayed', LONG, async (context) => {
  const site = await startSite(context, { partitions: 2 });
  await pay(site.ledger, [2, 1], [1, 2]);
  const { source } = await site.lose();
  const end = (await reconcile(site.cluster, source)).transactions.at(-2)?.key as { readonly generated: string };
  const { transactions } = await site.replay(source, ...excluding('2:debit-0', `2:${end.generated}`));
  const { action, dependsOn } = transactions.at(-1) ?? assert.fail();
  assert.deepEqual([action, dependsOn], ['resubmit', '2:debit-0']);
});

test('the end of a saga waits for an excluded credit, and a credit without its debit gets a warning', LONG, async (context) => {
  const site = await startSite(context, { partitions: 2 });
  await pay(site.ledger, [2, 1], [2, 1]);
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

test('the return of a saga is not replayed if its refused credit has now been paid', LONG, async (context) => {
  const site = await startSite(context, { partitions: 2 });
  const [from, to] = [accountIn(site.ledger, 2, 0), accountIn(site.ledger, 1, 0)];
  await using ordinary = await connectTo(context, site.cluster, { reconcile: false });
  await using transfers = ordinary.transfers({ debit: () => true, credit: (_, { isReturn }) => isReturn });
  assert.equal(await transfers.pay({ key: 'debit', from, to, amount: '5' }), 'returned');
  const { source } = await site.lose();
  const key = String((await reconcile(site.cluster, source)).transactions[0]?.key);
  await site.ledger.submit({ type: 'transfer.credit', key, data: '5', partition: 1 });
  assert.match(dependentsOf(await site.replay(source)).join(), /^return-\w+ 1:credit-\w+$/);
});
