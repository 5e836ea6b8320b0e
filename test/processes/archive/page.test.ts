// Runs the commands of the pages on the archive, backups and restores in a shell, against a node with the archive
// page's configuration. restore-to.test.ts runs the section on point-in-time recovery.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { emulateSystemctl, OperatorShell } from '../../support/operator-shell.ts';
import { blockIn, Page } from '../../support/page.ts';
import { needs } from '../../support/prerequisites.ts';
import { temporaryDirectory, until } from '../../support/processes.ts';
import { restoreFromBackup } from '../../support/restore-page.ts';
import { type Payment, Payments } from './payments.ts';
import { untilArchived } from './progress.ts';
import { Site, startNodes } from './site.ts';

const PATH = 'docs/operating/archive.md';
const RESTORE = 'docs/operating/restore.md';

test('the documented commands save, verify and restore an archive and a backup', {
  skip: needs('SeaweedFS', 'OpenSSL'),
}, async (context) => {
  const page = new Page(PATH, { before: '## Replace the key' });
  const example = parse(blockIn(PATH, 'yaml'));
  const storage = parse(/`(retention: .*?)`/.exec(readFileSync(PATH, 'utf8'))?.[1] ?? assert.fail('no retention'));
  const site = await Site.start(context);
  const url = site.store.newUrl();
  const cwd = await temporaryDirectory(context);
  await (await OperatorShell.open(context, { url: '', cwd })).run(page.next('(umask 077 && openssl rand'));

  const archive = { ...example.archive, url, keyFile: join(cwd, 'archive.key') };
  const { cluster, ledger } = await site.startCluster(context, { storage, archive });
  const payments = await Payments.open(ledger);
  const timeOf = async ({ offset }: Payment): Promise<number> => (await ledger.get(offset))?.timestamp ?? assert.fail();
  const first = await payments.pay(ledger);
  const good = await payments.pay(ledger);
  let bad = good;
  await until('a payment has a later timestamp', async () => {
    bad = await payments.pay(ledger);
    return (await timeOf(bad)) > (await timeOf(good));
  });
  const time = new Date(await timeOf(bad)).toISOString();
  await untilArchived(ledger);

  const shellOn = (nodes: DevCluster): Promise<OperatorShell> =>
    OperatorShell.open(context, { url: nodes.url, cwd, env: site.store.env, onStubCall: (call) => emulateSystemctl(nodes, call) });
  const shell = await shellOn(cluster);
  const values = { [example.archive.url]: url };
  const backup = { DIR: join(cwd, 'backup') };
  assert.match((await shell.run(page.next('ledgerline status'))).out, /archive/i);
  page.end();

  const saving = new Page('docs/operating/archive.md#backups-and-retention', { before: '### Verify regularly' });
  const verifying = new Page('docs/operating/archive.md#verify-regularly');
  for (const destination of [backup, values]) {
    await shell.run(saving.next('ledgerline backup save'), { values: { ...destination, URL: cluster.url } });
    await shell.run(verifying.next('ledgerline backup verify'), { values: destination });
  }
  saving.end();
  verifying.end();

  const steps = new Page(RESTORE, { variant: 'by hand', before: '## Point-in-time recovery' });
  const data = { '/var/lib/ledgerline': cluster.dataDirectory('n1') };
  await shell.run(steps.next('sudo systemctl stop'), { on: 'n1' });
  await shell.run(steps.next('sudo mv'), { values: data });
  await shell.run(steps.next('sudo install'), { values: { ...data, '--owner=ledgerline': `--owner=${process.getuid?.()}` } });
  assert.ok(existsSync(`${cluster.dataDirectory('n1')}.old/identity`));
  // lost-key-index.test.ts runs this optional step.
  steps.next('ledgerline backup save');
  const fromArchive = steps.next('ledgerline restore s3:');
  const restored = await site.prepare(context);
  const restoredShell = await shellOn(restored);
  await restoredShell.run(`${restoreFromBackup()} --to ${first.offset}`, {
    values: { '/backup/left': backup.DIR, 'node.yaml': restored.configFile('n1') },
  });
  await restoredShell.run(steps.next('sudo systemctl start'), { on: 'n1' });
  const replay = await restoredShell.repeat(`${steps.next('ledgerline reconcile')} --yes --exclude none`, { values: data });
  assert.match(replay.out, /next step: run ledgerline resume/);
  await restoredShell.run(steps.next('ledgerline resume'));
  assert.match((await restoredShell.run('ledgerline tail --from 1')).out, new RegExp(bad.key));
  await restored.stop('SIGKILL');
  steps.end();

  const withTarget = new Page('docs/reference/restore.md#recovery-targets');
  const targets = [
    [fromArchive, {}, bad.offset],
    [withTarget.next('ledgerline restore'), { '--to 1234': `--to ${first.offset}` }, first.offset],
    [withTarget.next('ledgerline restore'), { '14:03': time }, bad.offset - 1],
  ] as const;
  for (const [command, target, end] of targets) {
    const next = await site.prepare(context);
    await shell.run(command, { values: { ...target, ...values, 'node.yaml': next.configFile('n1') } });
    await new Payments(payments.of(1, end)).checkComplete(await startNodes(context, next, { reconcile: true }));
    await next.stop('SIGKILL');
  }
  withTarget.end();
});
