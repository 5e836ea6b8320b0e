// `ledgerline reconcile --apply` on single nodes: generated keys, two restores in a row, who may replay, and the money
// of the pause that the source lacks.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SubmitReceipt } from '@ledgerline/client';
import { issue } from '../../../cmd/shared/authority.ts';
import { tlsFilesOf } from '../../../cmd/testkit/dev-tls.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../consensus/vocabulary/limits.ts';
import { generatedKey } from '../../support/generated-key.ts';
import { asset, buy, excluding, expiryOf, fund, nameOf, resultsOf, startSite, sweep } from '../../support/lost-site.ts';
import { needs } from '../../support/prerequisites.ts';
import { commandInProcess, MAIN, variablesFor } from '../../support/processes.ts';
import { booksOf, type Report, reconcile } from '../../support/reconciliation.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';
import { runProgram } from '../../support/released-programs.ts';

const LONG = { timeout: 300_000 };
const endOf = ({ code, next }: Report) => `${code} ${next.step}`;
const unexpectedOf = ({ partitions }: Report) => partitions.flatMap(({ unexpected }) => unexpected?.first.map(({ key }) => key) ?? []);

test('one run of an admin puts two partitions back, and every retry returns its first result', LONG, async (context) => {
  const site = await startSite(context, { partitions: 2, isTls: true });
  const requests = [1, 2].flatMap((partition) => {
    const accounts = () => site.ledger.accounts({ partition });
    return [
      () => accounts().transfer(fund('fund', 'ann', 900n)),
      () => site.ledger.begin({ type: 'signup', key: 'open', partition }).open({ id: 'dee', asset }).commit(),
      () => accounts().hold(buy('hold', 'ann', 300n)),
      () => accounts().capture({ key: 'capture', hold: 'hold', amount: 200n }),
      () => accounts().reverse({ key: 'refund', of: 'capture', amount: 50n }),
      () => accounts().hold({ ...buy('brief', 'ann', 7n), expiresInMs: 1 }),
      () => accounts().transfer(sweep('sweep', 'ann')),
      () => accounts().update({ key: 'freeze', id: 'ann', status: 'frozen' }),
    ];
  });
  const declined = () => site.accounts.transfer(buy('declined', 'ann', 1n));
  await assert.rejects(declined(), { code: 'DECLINED' });
  const receipts: SubmitReceipt[] = [];
  for (const request of requests) receipts.push(await request());
  for (const partition of [1, 2]) await expiryOf(site.ledger.accounts({ partition }), 'brief');
  const books = await booksOf(site.ledger);
  const { source } = await site.lose();

  const directory = `${site.cluster.configFile('n1')}/../..`;
  for (const role of ['reader', 'writer'] as const) {
    await issue(`${directory}/certs`, { name: role, role, days: 1 }, { isNew: false });
    const { certificate, key } = tlsFilesOf(role, directory);
    const env = { ...variablesFor(site.cluster), LEDGERLINE_TLS_CERTIFICATE: String(certificate), LEDGERLINE_TLS_KEY: String(key) };
    assert.match((await commandInProcess(['reconcile', source, '--apply'], { env })).err, /FORBIDDEN/);
  }
  const listed = await reconcile(site.cluster, source);
  assert.deepEqual([endOf(listed), ...resultsOf(listed).slice(0, 2)], ['1 apply', 'declined void', 'fund replay']);
  assert.equal(await site.ledger.committedOffset({ partition: 1 }), 1);

  // The retired flag is accepted.
  const report = await site.replay(source, '--replay');
  assert.deepEqual([endOf(report), report.partitions[0]?.applied], ['0 resume', { voided: 1, replayed: 9 }]);
  assert.equal(endOf(await reconcile(site.cluster, source)), '0 resume');
  assert.equal((await site.run('resume')).code, 0);
  for (const [at, request] of requests.entries()) {
    const { duplicate, balances } = await request();
    assert.deepEqual([duplicate, balances], [true, receipts[at]?.balances]);
  }
  await assert.rejects(declined(), { code: 'VOID' });
  assert.deepEqual(await booksOf(site.ledger), books);
});

test(
  'a generated key is committed or voided under its own bytes, even beyond the restored log and after its eviction',
  LONG,
  async (context) => {
    const site = await startSite(context, { limits: { ...DEFAULT_CLUSTER_LIMITS, recentKeys: 1_024 } });
    const declined = await site.ledger
      .begin({ type: 'tip', key: await generatedKey(site.ledger) })
      .transfer({ from: 'ann', to: 'bob', amount: 1n })
      .commit()
      .then(
        () => assert.fail(),
        ({ key }) => key,
      );
    // A replay skips these, so the restored log is too short for the later keys.
    for (let at = 0; at < 20; at++) await site.ledger.resolve(`ledgerline:resume:${String(at).padStart(32, '0')}`);
    await site.ledger.committedOffset();
    const [paid, resubmitted, mistake] = [await site.tip('ann', 5n), await site.tip('bob', 7n), await site.tip('cy', 9n)];
    const { source } = await site.lose();
    await site.tip('bob', 7n);
    assert.equal(endOf(await site.replay(source, ...excluding(nameOf(mistake)))), '0 resume');
    assert.equal(endOf(await reconcile(site.cluster, source, ...excluding(nameOf(mistake)))), '0 resume');
    await site.run('resume');

    const retry = async () => {
      const end = await site.ledger.committedOffset();
      const kinds: string[] = [];
      for (const key of [declined, paid.key, resubmitted.key, mistake.key]) kinds.push((await site.ledger.resolve(key)).kind);
      assert.deepEqual([kinds, await site.ledger.committedOffset()], [['void', 'committed', 'void', 'void'], end]);
    };
    await retry();
    await Promise.all(Array.from({ length: 2_500 }, () => site.ledger.submit({ type: 'visit', data: '' })));
    await retry();
    assert.deepEqual(await Promise.all(['ann', 'bob', 'cy'].map(site.balanceOf)), [5n, 7n, 0n]);
  },
);

test('equal transactions with generated keys pay once each, whatever was excluded or resubmitted', LONG, async (context) => {
  const site = await startSite(context);
  const [january, february] = [new Date('2020-01-01'), new Date('2020-02-01')];
  const mistakes = [await site.tip('ann', 5n, january)];
  await site.tip('ann', 5n, january);
  mistakes.push(await site.tip('bob', 5n));
  await site.tip('bob', 5n);
  await site.tip('cy', 5n, january);
  await site.tip('cy', 5n, february);
  const { source } = await site.lose();
  await site.tip('bob', 5n);
  await site.tip('cy', 5n, february);
  await site.tip('cy', 5n, january);
  const results = async () => (await reconcile(site.cluster, source)).transactions.map(({ result, action }) => action ?? result);
  // Both were resubmitted, so only their keys are left to void.
  assert.deepEqual((await results()).slice(-2), ['void', 'void']);

  assert.equal(endOf(await site.replay(source, ...excluding(...mistakes.map(nameOf)))), '0 resume');
  assert.deepEqual(await Promise.all(['ann', 'bob', 'cy'].map(site.balanceOf)), [5n, 5n, 10n]);
  // The second payment has its own key, so it cannot stand for the first.
  assert.deepEqual((await results()).slice(0, 2), ['differs', 'same']);
});

test('a replay continues a reconciliation that has used substitute keys', {
  ...LONG,
  skip: needs('the release history'),
}, async (context) => {
  const { main } = await releasedVersion(LAST_RELEASE);
  const site = await startSite(context, { program: () => main, restored: { program: () => MAIN } });
  const opened = await site.accounts.open({ id: 'dee', asset });
  const mistake = await site.tip('dee', 1n);
  await site.accounts.transfer(fund('resubmitted', 'dee', 20n));
  await site.tip('dee', 300n);
  const { source } = await site.lose();
  const flags = excluding(nameOf(mistake));
  assert.match((await runProgram(main, 'reconcile', source, '--apply', ...flags, '--url', site.cluster.url)).text, /1 voided, 1 repeated/);
  await site.accounts.transfer(fund('resubmitted', 'dee', 20n));
  assert.equal(endOf(await site.replay(source)), '1 exclude');
  assert.equal(await site.balanceOf('dee'), 20n);
  const report = await site.replay(source, ...flags);
  assert.deepEqual([endOf(report), await site.balanceOf('dee')], ['0 resume', 320n]);
  const end = await site.ledger.committedOffset();
  for (const { key } of [opened, mistake]) assert.equal((await site.ledger.resolve(key)).kind, 'void');
  assert.equal(await site.ledger.committedOffset(), end);
});

test('money of the pause that a complete source lacks fails the run, until it is excluded', LONG, async (context) => {
  const site = await startSite(context, { partitions: 2 });
  const [first, second] = [1, 2].map((partition) => () => site.ledger.accounts({ partition }));
  await first?.().transfer(fund('order-1', 'ann', 100n));
  await first?.().transfer(fund('bad', 'bob', 999n));
  const { source } = await site.lose();
  await first?.().transfer(fund('ordre-1', 'ann', 100n));
  await first?.().transfer(fund('correction', 'bob', 99n));
  await second?.().hold(fund('reserved', 'ann', 1n));
  await site.ledger.submit({ type: 'note', key: 'note', data: 'no money', partition: 2 });
  const check = async (...names: string[]) => unexpectedOf(await reconcile(site.cluster, source, ...excluding(...names)));
  assert.deepEqual(await check(), ['ordre-1', 'correction', 'reserved']);
  assert.deepEqual(await check('1:correction'), ['ordre-1', 'reserved']);
  assert.deepEqual(await check('1:bad'), ['ordre-1']);

  const refused = await site.run('reconcile', source, '--apply', '--exclude', '1:bad');
  assert.match(refused.err, /not confirmed: .*1:ordre-1 has the legs of a transaction of the source/);
  assert.equal((await first?.().get('ann'))?.balance, 100n);
  const report = await site.replay(source, '--exclude', '1:bad', '--yes');
  assert.deepEqual([endOf(report), unexpectedOf(report)], ['1 exclude', ['ordre-1']]);
  assert.match((await site.run('resume')).err, /NOT_READY/);
  await first?.().reverse({ key: 'undo', of: 'ordre-1' });
  const accepted = await site.replay(source, ...excluding('1:bad', '1:ordre-1'));
  assert.deepEqual(accepted.partitions[0]?.balances, [
    { account: 'bank', difference: '900' },
    { account: 'bob', difference: '-900' },
  ]);
  assert.deepEqual([endOf(accepted), (await site.run('resume')).code], ['0 resume', 0]);
});

test('after two restores, the next steps lead through the latest source and then the earlier one', LONG, async (context) => {
  const site = await startSite(context);
  const dated = () => site.ledger.begin({ type: 'order', key: 'dated' }).transfer({ from: 'bank', to: 'shop', amount: 2n }).commit();
  await site.tip('ann', 1n);
  await dated();
  await site.accounts.transfer(fund('bad', 'bob', 999n));
  await site.save();
  const partial = site.backup;
  await site.tip('cy', 4n);
  await site.accounts.transfer(fund('late', 'ann', 30n));
  const first = (await site.lose('1')).source;
  await site.save();
  // The second cluster gets only a part of the first one's log, and a service resubmits one more payment.
  await site.replay(partial, '--exclude', '1:bad', '--yes');
  await site.tip('cy', 4n);
  await site.run('resume', '--force');
  await site.accounts.transfer(fund('newer', 'ann', 500n));
  const second = (await site.lose()).source;
  await dated();

  assert.equal(endOf(await reconcile(site.cluster, first)), '1 later-source');
  assert.match((await site.run('reconcile', first, '--apply', '--exclude', 'none')).err, /could replay what cluster \w+ has excluded/);
  const latest = await site.replay(second);
  assert.equal(endOf(latest), '0 resume');
  assert.match(latest.next.text, /^if the loss of cluster \w+ was not fully reconciled, run this command with its sources/);
  assert.equal(endOf(await site.replay(first, '--yes', '--exclude', 'none')), '1 exclude');
  const earlier = await site.replay(first, '--exclude', '1:bad', '--yes');
  assert.equal(endOf(earlier), '0 resume');
  assert.equal(earlier.transactions.filter(({ warning }) => /counts as its resubmission/.test(warning ?? '')).length, 1);
  assert.deepEqual(await Promise.all(['ann', 'bob', 'cy', 'shop'].map(site.balanceOf)), [531n, 0n, 4n, 2n]);
  assert.equal(endOf(await site.replay(second)), '0 resume');
  await site.accounts.transfer(fund('mistyped', 'ann', 30n));
  assert.deepEqual(unexpectedOf(await reconcile(site.cluster, second)), ['mistyped']);
});

test('what services resubmit for an earlier cluster is not unexpected in the run for the latest', LONG, async (context) => {
  const site = await startSite(context);
  const pay = () => site.accounts.transfer(fund('lost', 'ann', 1n));
  await pay();
  const first = (await site.lose()).source;
  await site.save();
  const second = (await site.lose()).source;
  assert.equal(endOf(await site.replay(second)), '9 later-source');
  await pay();
  assert.equal(endOf(await site.replay(first)), '0 resume');
  assert.equal(endOf(await site.replay(second)), '0 resume');
});
