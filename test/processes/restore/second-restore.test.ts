// A second restore at every step of the first one's reconciliation. Whatever the step, `resume` succeeds only once the
// transactions of the first cluster are back.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { fund, startSite } from '../../support/lost-site.ts';
import { needs } from '../../support/prerequisites.ts';
import { commandsOf, temporaryDirectory, until } from '../../support/processes.ts';
import { connectTo, reconcile, restorePaused, saveBackup } from '../../support/reconciliation.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';

const LONG = { timeout: 600_000 };
const RELEASED = { ...LONG, skip: needs('the release history') };
const APPLY = ['--apply', '--yes', '--exclude', 'none'];
const UNFINISHED = /NOT_READY: .*partition 1 is unfinished: it needs a clean run with a source of cluster \w+ that reaches offset 3/;

/** The second cluster is paused, and lacks a deposit and a freeze of the first. */
async function twoClusters(context: TestContext, options: Parameters<typeof startSite>[1] = {}) {
  const site = await startSite(context, options);
  await site.accounts.transfer(fund('deposit', 'ann', 25n));
  await site.accounts.update({ key: 'freeze', id: 'ann', status: 'frozen' });
  const first = (await site.lose()).source;
  const directory = await temporaryDirectory(context);
  return { site, first, save: (name: string) => saveBackup(site.cluster, join(directory, name)) };
}

async function restored(context: TestContext, backup: string, to?: number) {
  const { cluster } = await restorePaused(context, backup, to === undefined ? {} : { to: [String(to)] });
  const accounts = (await connectTo(context, cluster)).accounts();
  const run = commandsOf(cluster).run;
  return {
    run,
    apply: (source: string) => reconcile(cluster, source, ...APPLY),
    async checkResumes(): Promise<void> {
      const { code, err } = await run('resume');
      const { balance, status } = (await accounts.get('ann')) ?? {};
      assert.deepEqual([code, balance, status], [0, 25n, 'frozen'], err);
      await cluster.stop('SIGKILL');
    },
  };
}

test('a source that ends at any step of a reconciliation passes on what is left of it', LONG, async (context) => {
  const { site, first, save } = await twoClusters(context);
  await reconcile(site.cluster, first, ...APPLY);
  const [whole, cleanOffset] = [await save('whole'), await site.ledger.committedOffset()];
  await site.cluster.stop('SIGKILL');
  for (let step = 1; step <= cleanOffset; step++) {
    // It stands for the second cluster as it was at that step.
    const cut = await restorePaused(context, whole, { to: [String(step)] });
    if (step > 2 && step < cleanOffset) assert.match((await commandsOf(cut.cluster).run('resume')).err, UNFINISHED);
    const backup = await saveBackup(cut.cluster, `${whole}-${step}`);
    await cut.cluster.stop('SIGKILL');
    const last = await restored(context, backup);
    const { code, next } = await last.apply(cut.cluster.dataDirectory('n1'));
    assert.deepEqual([code, next.step], [9, 'later-source'], `step ${step}`);
    assert.equal((await last.run('resume')).code, 1, `step ${step}`);
    // The whole log of the second cluster has the clean run, so the first one's data is not needed.
    await last.apply(whole);
    await last.checkResumes();
  }
});

test('an unfinished run blocks the next cluster, whether its log or only its source has the record', LONG, async (context) => {
  const { site, first, save } = await twoClusters(context);
  const early = await save('early');
  await site.accounts.transfer(fund('deposit', 'ann', 24n));
  assert.equal((await reconcile(site.cluster, first, ...APPLY)).code, 1);
  const late = await save('late');
  await site.cluster.stop('SIGKILL');
  assert.match((await (await restored(context, late)).run('resume')).err, UNFINISHED);
  const third = await restored(context, early);
  assert.equal((await third.apply(late)).code, 9);
  assert.match((await third.run('resume')).err, UNFINISHED);
});

test('a cluster that was never reconciled passes that on', LONG, async (context) => {
  const { site, first, save } = await twoClusters(context);
  const backup = await save('untouched');
  await site.accounts.transfer(fund('resubmitted', 'bob', 1n));
  const [later, archive] = [await save('later'), pathToFileURL(`${backup}-archive`).href];
  assert.equal((await site.run('backup', 'save', archive)).code, 0);
  await site.cluster.stop('SIGKILL');
  for (const source of [later, archive, backup, site.cluster.dataDirectory('n1')]) {
    const third = await restored(context, backup);
    await third.apply(source);
    assert.match((await third.run('resume')).err, /NOT_READY: .*partition 1 is unfinished/, source);
    await third.apply(first);
    await third.checkResumes();
  }
});

test('a forced resume settles an unfinished run for all later clusters', LONG, async (context) => {
  const { site, first, save } = await twoClusters(context);
  await site.accounts.transfer(fund('deposit', 'ann', 24n));
  await reconcile(site.cluster, first, ...APPLY);
  const paused = await save('paused');
  await site.run('resume', '--force');
  const resumed = await save('resumed');
  await site.cluster.stop('SIGKILL');
  for (const backup of [paused, resumed]) {
    const third = await restored(context, backup);
    assert.equal((await third.apply(site.cluster.dataDirectory('n1'))).code, 0);
    assert.equal((await third.run('resume')).code, 0);
  }
});

test('an inherited record that the last release has compacted counts as unfinished', RELEASED, async (context) => {
  const { main } = await releasedVersion(LAST_RELEASE);
  const { site, first, save } = await twoClusters(context, { program: () => main, restored: { storage: { retention: 'snapshot' } } });
  await reconcile(site.cluster, first, ...APPLY);
  await until('the record is compacted', async () => {
    await Promise.all(Array.from({ length: 8 }, () => site.ledger.submit({ type: 'fill', data: 'x'.repeat(200_000) })));
    await site.ledger.snapshots().take();
    return site.ledger.get(7).then(
      () => false,
      ({ code }) => code === 'COMPACTED',
    );
  });
  const backup = await save('compacted');
  await site.cluster.stop('SIGKILL');
  const third = await restored(context, backup);
  assert.equal((await third.apply(backup)).code, 9);
  assert.match((await third.run('resume')).err, /NOT_READY: .*partition 1 is unfinished/);
});
