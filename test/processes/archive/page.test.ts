// Runs the commands of docs/operating/archive.md in a shell, against a node with the page's configuration.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { OperatorShell } from '../../support/operator-shell.ts';
import { Page } from '../../support/page.ts';
import { temporaryDirectory, until } from '../../support/processes.ts';
import { NO_S3 } from '../../support/s3.ts';
import { type Payment, Payments } from './payments.ts';
import { untilArchived } from './progress.ts';
import { Site, startNodes } from './site.ts';

const PATH = 'docs/operating/archive.md';

test('the commands of the archive page set up, verify and restore an archive', { skip: NO_S3 }, async (context) => {
  const page = new Page(PATH);
  const example = parse(/^```yaml\n([\s\S]*?)^```$/m.exec(readFileSync(PATH, 'utf8'))?.[1] ?? '');
  const site = await Site.start(context);
  const url = site.s3.newUrl();
  const cwd = await temporaryDirectory(context);
  await (await OperatorShell.open(context, { url: '', cwd })).run(page.next('(umask 077 && openssl rand'));

  const archive = { ...example.archive, url, keyFile: join(cwd, 'archive.key') };
  const { cluster, ledger } = await site.startCluster(context, { storage: example.storage, archive });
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

  const shell = await OperatorShell.open(context, { url: cluster.url, cwd, env: site.s3.env });
  const values = { [example.archive.url]: url };
  assert.match((await shell.run(page.next('ledgerline status'))).out, /archive/i);
  await shell.run(page.next('ledgerline backup verify'), { values });
  await cluster.stop('SIGKILL');

  const targets = [
    [{}, bad.offset],
    [{ '--to 1234': `--to ${first.offset}` }, first.offset],
    [{ '14:03': time }, bad.offset - 1],
  ] as const;
  for (const [target, end] of targets) {
    const next = await site.prepare(context);
    await shell.run(page.next('ledgerline restore'), { values: { ...target, ...values, 'node.yaml': next.configFile('n1') } });
    await new Payments(payments.of(1, end)).checkComplete(await startNodes(context, next));
    await next.stop('SIGKILL');
  }
  page.end();
});
