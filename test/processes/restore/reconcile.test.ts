// `ledgerline reconcile` on real nodes: what it puts back and in which order, its results, and its exit code.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Accounts, Ledgerline, SubmitReceipt } from '@ledgerline/client';
import { isResumeKey } from '@ledgerline/client/internal';
import { Random } from '../../../cmd/shared/random.ts';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { asset, buy, excluding, expiryOf, fund, resultsOf, startSite, sweep } from '../../support/lost-site.ts';
import { commandInProcess, exitOf, startCommand, temporaryDirectory, variablesFor } from '../../support/processes.ts';
import { booksOf, connectTo, reconcile } from '../../support/reconciliation.ts';

const LONG = { timeout: 300_000 };

test('a revocation follows the payments before it, and a sweep the expiry before it', LONG, async (context) => {
  const site = await startSite(context, { isTls: true });
  const clients = new Map<string, Ledgerline>();
  const connectCallers = async (cluster: DevCluster) => {
    for (const name of ['s', 'p']) clients.set(name, await connectTo(context, cluster, { onBehalfOf: { name, role: 'scoped' } }));
  };
  const as = (name: string) => (clients.get(name) ?? assert.fail()).accounts();
  const retries: (() => Promise<SubmitReceipt>)[] = [];
  const commit = async (request: () => Promise<SubmitReceipt>) => {
    await request();
    retries.push(request);
  };
  await site.accounts.grant({ key: 'g1', name: 's', keyPrefix: 's:', debit: ['*'], credit: ['*'], read: ['*'], manage: ['*'] });
  await site.accounts.grant({ key: 'g2', name: 'p', keyPrefix: 'p:', debit: ['bob'], credit: ['shop'] });
  await connectCallers(site.cluster);
  for (const id of ['bob', 'cy']) await as('s').transfer(fund(`s:fund-${id}`, id, 10_000n));
  await as('s').transfer(buy('s:early', 'bob', 2000n));
  await as('s').hold(buy('s:hotel', 'cy', 3000n));
  await site.save();

  await assert.rejects(as('s').transfer(buy('s:a:1', 'ann', 1200n)), { code: 'DECLINED' });
  await commit(() => as('s').transfer(fund('s:fund-ann', 'ann', 5000n)));
  await commit(() => as('s').transfer(buy('s:a:2', 'ann', 1200n)));
  await site.ledger.resolve('s:b:1');
  await commit(() => as('s').transfer(buy('s:b:2', 'bob', 700n)));
  await commit(() => as('s').capture({ key: 's:hotel-capture', hold: 's:hotel', amount: 2500n }));
  await commit(() => as('s').reverse({ key: 's:hotel-refund', of: 's:hotel-capture', amount: 400n }));
  await commit(() => as('s').hold({ ...buy('s:taxi', 'cy', 900n), expiresInMs: 600_000 }));
  await commit(() => as('s').capture({ key: 's:taxi-capture', hold: 's:taxi' }));
  await commit(() => as('s').reverse({ key: 's:early-refund', of: 's:early', amount: 300n }));
  await commit(() => as('p').transfer(buy('p:1', 'bob', 1500n)));
  await commit(() => as('s').hold({ key: 's:reserve', from: 'shop', to: 'bank', amount: 1500n, expiresInMs: 1 }));
  await expiryOf(site.accounts, 's:reserve');
  await commit(() => as('s').transfer(sweep('s:payout', 'shop')));
  await commit(() =>
    (clients.get('s') ?? assert.fail())
      .begin({ type: 'signup', key: 's:open', tags: { order: '7' } })
      .open({ id: 'dée', asset, metadata: { tier: 'é' } })
      .commit(),
  );
  await commit(() => site.accounts.revoke({ key: 'revoke', name: 'p' }));
  await commit(() => site.accounts.update({ key: 'freeze', id: 'bob', status: 'frozen' }));
  await commit(() => site.accounts.closePeriod({ key: 'close', before: new Date('2020-01-01') }));
  await site.ledger.transact({ type: 'check', key: 'refused' }, () => 'no');
  const books = await booksOf(site.ledger);
  const { source } = await site.lose();
  await connectCallers(site.cluster);

  const fork = await site.ledger.committedOffset();
  const listed = await reconcile(site.cluster, source);
  assert.deepEqual([listed.code, listed.next.step, listed.partitions[0]?.resubmitThrough], [1, 'apply', fork]);
  assert.equal(await site.ledger.committedOffset(), fork);
  const { out } = await site.run('reconcile', source);
  assert.match(out, /^missing +replay +1:s:payout {2}offset \d+ by s: 8100 from 'shop' to 'bank'$/m);
  assert.match(out, /NOT YET APPLIED: grant 'p' was revoked.*\n.*NOT YET APPLIED: account 'bob' was updated \(frozen/);

  const report = await site.replay(source);
  assert.deepEqual([report.code, report.next.step], [0, 'resume']);
  assert.equal((await site.accounts.transaction('s:open'))?.caller, 's');
  await site.run('resume');
  for (const retry of retries.slice(-5)) assert.equal((await retry()).duplicate, true);
  for (const key of ['s:a:1', 's:b:1', 'refused']) await assert.rejects(site.accounts.transfer(buy(key, 'ann', 1200n)), { code: 'VOID' });
  assert.deepEqual(await booksOf(site.ledger), books);
  const lines = (await site.run('reconcile', source, '-o', 'ndjson')).out
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  assert.equal(lines.pop().next.step, 'none');
  assert.deepEqual(lines, report.transactions);
  assert.match((await site.run('reconcile', source, '--apply')).err, /NOT_PAUSED/);
});

test('a difference fails the command and stops later changes, until it is excluded', LONG, async (context) => {
  const site = await startSite(context);
  const grant = () => site.accounts.grant({ key: 'grant', name: 'x', read: ['*'] });
  const revoke = () => site.accounts.revoke({ key: 'revoke', name: 'x' });
  const hold = () => site.accounts.hold({ ...fund('hold', 'cy', 5n), expiresInMs: 1 });
  await assert.rejects(site.accounts.transfer(buy('declined', 'ann', 10n)));
  await site.accounts.transfer(fund('fund', 'ann', 100n));
  await site.accounts.transfer(sweep('sweep', 'ann'));
  await site.accounts.transfer(fund('voided', 'bob', 1n));
  await site.accounts.transfer({ ...fund('tagged', 'bob', 1n), tags: { order: '1' } });
  await hold();
  await expiryOf(site.accounts, 'hold');
  await grant();
  await revoke();
  await site.accounts.update({ key: 'freeze', id: 'bob', status: 'frozen' });
  const { source } = await site.lose();
  await site.accounts.transfer(fund('fund', 'ann', 100n));
  await site.accounts.transfer(buy('declined', 'ann', 10n));
  await site.accounts.transfer(sweep('sweep', 'ann'));
  await site.ledger.resolve('voided');
  await site.accounts.transfer(fund('tagged', 'bob', 1n));
  await hold();
  await site.accounts.capture({ key: 'capture', hold: 'hold' });
  await revoke();
  await grant();
  await site.accounts.transfer(fund('new', 'bob', 2n));

  const report = await reconcile(site.cluster, source, '--apply');
  const expected =
    'declined differs, fund same, sweep differs, voided differs, tagged differs, hold same, (expiry) differs, grant same, revoke differs, freeze replay';
  assert.equal(resultsOf(report).join(', '), expected);
  assert.deepEqual([report.next.step, report.partitions[0]?.added.count], ['exclude', 1]);
  await site.accounts.update({ key: 'freeze', id: 'bob', status: 'frozen' });
  const flags: string[] = [];
  for (let left = 6; left > 0; left--) {
    const { code, next } = await reconcile(site.cluster, source, ...flags);
    assert.equal(code, 1);
    flags.push('--exclude', /--exclude (\S+)/.exec(next.text)?.[1] ?? '');
  }
  assert.equal((await reconcile(site.cluster, source, ...flags)).code, 0);
});

test('after a recovery target, the plan needs confirmation, and an excluded mistake stays undone', LONG, async (context) => {
  const site = await startSite(context);
  const close = () =>
    site.ledger
      .begin({ type: 'close', key: 'close' })
      .require({ account: 'ann', balance: { eq: 0n } })
      .update({ id: 'ann', status: 'closed' });
  await site.accounts.update({ key: 'bad-limit', id: 'ann', min: null });
  await site.accounts.transfer(fund('bad', 'bob', 999n));
  await site.accounts.hold({ ...fund('bad-hold', 'bob', 1n), expiresInMs: 1 });
  await expiryOf(site.accounts, 'bad-hold');
  await site.accounts.update({ key: 'note', id: 'ann', metadata: { vip: true } });
  await close().commit();
  await site.ledger.begin({ type: 'signup', key: 'bad-open' }).open({ id: 'mal', asset }).commit();
  await site.accounts.update({ key: 'dependent', id: 'mal', max: 5n });
  await site.save();
  const { source, notes } = await site.lose('1');
  assert.match(
    notes,
    /undone: account 'ann' was updated \(closed.*'mal' was opened; payments: 1; changes of holds: 1; expiries of holds: 1\./,
  );

  const args = [
    'reconcile',
    source,
    '--apply',
    ...['bad-limit', 'bad', 'bad-hold', 'bad-open'].flatMap((key) => ['--exclude', `1:${key}`]),
  ];
  const answering = (answer: string) => commandInProcess(args, { env: variablesFor(site.cluster), ask: async () => answer });
  assert.match((await site.run(...args)).err, /^plan: void 1:bad-limit .*^plan: replay 1:note .*not confirmed.*--yes/ms);
  assert.equal((await answering('')).code, 2);
  for (const wrong of ['1:bda', 'bad', '2:bad', `1:ledgerline:resume:${site.ledger.cluster.slice(0, 32)}`])
    assert.equal((await site.run(...args, '--yes', '--exclude', wrong)).code, 2, wrong);
  assert.equal(await site.ledger.committedOffset(), 1);

  assert.match((await answering('y')).out, /dependent: it would be declined \(UNKNOWN_ACCOUNT.*add --exclude 1:dependent/s);
  const report = await reconcile(site.cluster, ...args.slice(1), '--exclude', '1:dependent', '--yes');
  assert.deepEqual([report.code, resultsOf(report).filter((line) => !line.endsWith('excluded'))], [0, ['note same', 'close same']]);
  const { min, status, metadata } = (await site.accounts.get('ann')) ?? assert.fail();
  assert.deepEqual([min, status, metadata], [0n, 'closed', { vip: true }]);
  await assert.rejects(site.accounts.transfer(fund('bad', 'bob', 999n)), { code: 'VOID' });
  assert.equal((await close().commit()).duplicate, true);
});

test('after a recovery target, even --yes replays nothing until the exclusions are stated', LONG, async (context) => {
  const site = await startSite(context, { partitions: 2 });
  await assert.rejects(site.accounts.transfer(buy('declined', 'ann', 1n)));
  await site.accounts.transfer(fund('payout', 'ann', 990n));
  await site.ledger.accounts({ partition: 2 }).transfer(fund('order', 'bob', 5n));
  await site.save();
  const { source } = await site.lose('1:1', '2:1');
  await site.ledger.submit({ type: 'note', key: 'added', data: '', partition: 2 });
  assert.match((await reconcile(site.cluster, source)).next.text, /--apply, and with --exclude PARTITION:KEY .* or with --exclude none/);
  const apply = (...names: string[]) => site.run('reconcile', source, '--apply', '--yes', ...excluding(...names));
  // The second exclusion accepts a write of the pause, and leaves nothing undone.
  for (const { code, err } of [await apply(), await apply('2:added')]) {
    assert.match(err, /starting with 1:payout {2}offset 3: 990 from 'bank' to 'ann', and with 2:order .*--exclude none/s);
    assert.equal(code, 2);
  }
  assert.match((await apply('none', '1:payout')).err, /--exclude none contradicts --exclude '1:payout'/);
  assert.equal(await site.ledger.committedOffset({ partition: 1 }), 1);
  assert.deepEqual([(await apply('none')).code, await site.balanceOf('ann')], [0, 990n]);
  assert.equal((await apply()).code, 0, 'nothing is left to replay');
});

test('generated keys and expiries are reconciled across two restores', LONG, async (context) => {
  const site = await startSite(context);
  const record = () => site.ledger.submit({ type: 'visit', data: 'same' });
  await site.accounts.open({ id: 'dee', asset });
  await site.accounts.open({ id: 'dee', asset });
  await assert.rejects(site.accounts.open({ id: 'dee', asset: 'USD/2' }));
  await site.accounts.hold({ ...fund('hold', 'dee', 1n), expiresInMs: 1 });
  await expiryOf(site.accounts, 'hold');
  await record();
  await record();
  await site.save();
  const partial = site.backup;
  await site.accounts.grant({ key: 'grant', name: 'x', read: ['*'] });
  const first = (await site.lose('1')).source;
  await site.save();
  await record();
  assert.equal((await site.replay(partial, '--yes', '--exclude', 'none')).partitions[0]?.applied?.replayed, 5);
  await site.run('resume');
  await site.accounts.revoke({ key: 'newer', name: 'x' });

  const second = (await site.lose()).source;
  assert.equal((await site.replay(second)).code, 0);
  const results = resultsOf(await reconcile(site.cluster, first));
  assert.deepEqual([results.length, results.filter((result) => !result.endsWith('same'))], [8, ['grant replay']]);
  assert.match((await site.run('reconcile', first, '--apply', '--exclude', 'none')).err, /has a newer change of grant 'x'.*not confirmed/s);
  const { code, next } = await site.replay(first, '--exclude', '1:grant', '--yes');
  assert.deepEqual([code, next.step], [0, 'resume']);
  assert.match((await site.run('reconcile', first, second)).err, /WRONG_CLUSTER.*one cluster at a time/s);
});

test('runs that are killed or that race replay each change once, in order', LONG, async (context) => {
  const site = await startSite(context);
  const numbers = Array.from({ length: 150 }, (_, at) => at);
  await Promise.all(numbers.map((at) => assert.rejects(site.accounts.transfer(buy(`declined-${at}`, 'ann', 1n)))));
  await Promise.all(numbers.map((at) => site.accounts.update({ key: `limit-${at}`, id: 'ann', max: BigInt(at) })));
  const [books, end] = [await booksOf(site.ledger), await site.ledger.committedOffset()];
  const { source } = await site.lose();
  const env = { ...variablesFor(site.cluster), TMPDIR: await temporaryDirectory(context) };
  const unread = startCommand(['reconcile', source], { env });
  unread.stdout?.destroy();
  assert.deepEqual(await exitOf(unread), [1, null]);
  for (const offset of [2, 160]) {
    const child = startCommand(['reconcile', source, '--apply'], { env });
    const exited = exitOf(child);
    for await (const _written of site.ledger.tail({ from: offset, to: offset })) child.kill('SIGKILL');
    await exited;
  }
  const runs = await Promise.all([1, 2].map(() => site.run('reconcile', source, '--apply')));
  let written = 0;
  for await (const { key } of site.ledger.tail({ to: await site.ledger.committedOffset() })) if (!isResumeKey(key)) written++;
  assert.deepEqual([runs.map(({ code }) => code), await booksOf(site.ledger), written], [[0, 0], books, end]);
});

test('a random history of two partitions ends with the same books, and every retry changes nothing', LONG, async (context) => {
  const random = new Random(Number(process.env.PROPERTY_SEED ?? 1));
  const site = await startSite(context, { partitions: 2 });
  const retries: (() => Promise<unknown>)[] = [];
  const known = [1, 2].map(() => ({ ids: ['ann', 'bob', 'cy'], holds: ['none'], payments: ['none'] }));
  for (let step = 0; step < 200; step++) {
    if (step === 30) await site.save();
    const partition = random.pick([1, 2]);
    const { ids, holds, payments } = known[partition - 1] ?? assert.fail();
    const [key, id, hold, of] = [`k${step}`, random.pick(ids), random.pick(holds.slice(-3)), random.pick(payments)];
    const amount = random.pick([1n, 7n, 40n, 300n]);
    const settings = random.pick([
      { status: 'frozen' },
      { status: 'open' },
      { min: -amount },
      { status: 'open', max: null, metadata: { step } },
      { metadata: {} },
    ] as const);
    const requests: Record<string, (accounts: Accounts) => Promise<SubmitReceipt>> = {
      fund: (accounts) => accounts.transfer(fund(key, id, 3n * amount)),
      buy: (accounts) => accounts.transfer({ ...buy(key, id, amount), tags: { order: key } }),
      sweep: (accounts) => accounts.transfer(sweep(key, id)),
      hold: (accounts) => accounts.hold(buy(key, id, amount)),
      expiring: (accounts) => accounts.hold({ ...buy(key, id, amount), expiresInMs: 1 }),
      capture: (accounts) => accounts.capture({ key, hold }),
      clear: (accounts) => accounts.capture({ key, hold, amount, excess: 'forced' }),
      refund: (accounts) => accounts.reverse({ key, of, amount: 1n }),
      open: () => site.ledger.begin({ type: 'signup', key, partition }).open({ id, asset }).open({ id: key, asset }).commit(),
      update: (accounts) => accounts.update({ key, id, ...settings }),
      grant: (accounts) => accounts.grant({ key, name: id, read: [key], readTags: ['order'] }),
      revoke: (accounts) => accounts.revoke({ key, name: id }),
    };
    const name = random.pick(['fund', 'fund', 'buy', ...Object.keys(requests)]);
    const resubmit = () => (requests[name] ?? assert.fail())(site.ledger.accounts({ partition }));
    const receipt = await resubmit().catch(({ code }) => assert.equal(code, 'DECLINED'));
    retries.push(receipt ? resubmit : () => assert.rejects(resubmit(), { code: /^(?:VOID|DECLINED)$/ }));
    if (!receipt) continue;
    ({ open: ids, hold: holds, expiring: holds, buy: payments })[name]?.push(key);
    if (name === 'expiring') await expiryOf(site.ledger.accounts({ partition }), key);
  }
  const books = await booksOf(site.ledger);
  const { source } = await site.lose();
  const { code, next } = await site.replay(source);
  assert.equal(code, 0, next.text);
  await site.run('resume');
  for (const retry of retries.reverse()) await retry();
  assert.deepEqual(await booksOf(site.ledger), books);
});
