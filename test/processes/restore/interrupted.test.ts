// `restore --replace` is given the archive of a healthy cluster by mistake, and is interrupted. The command that it
// prints must let that cluster serve again, although the restored one has never started.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Ledgerline } from '@ledgerline/client';
import { runCommandLine } from '../../../cmd/cli/command-line.ts';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { OperatorShell } from '../../support/operator-shell.ts';
import { Page } from '../../support/page.ts';
import { ready, startCluster, temporaryDirectory } from '../../support/processes.ts';
import { untilArchived } from '../archive/progress.ts';

test('the command that an interrupted restore prints removes its mark', { timeout: 120_000 }, async (context) => {
  const directory = await temporaryDirectory(context);
  const urlOf = (name: string) => pathToFileURL(join(directory, name)).href;
  const old = await startCluster(context, { nodes: 1, archive: { url: urlOf('live') } });
  {
    await using ledger = await Ledgerline.connect(old.url);
    await ledger.submit({ type: 'order', data: 'paid', key: 'first' });
    await untilArchived(ledger);
  }
  const next = await DevCluster.prepare({
    directory: join(directory, 'next'),
    nodes: 1,
    partitions: 1,
    basePort: 0,
    archive: { url: urlOf('other') },
  });
  const interrupt = new AbortController();
  let output = '';
  const print = (text: string): void => {
    output += text;
  };
  const surroundings = { env: {}, isTerminal: false, signal: interrupt.signal, streams: { out: print, err: print } };
  const words = ['restore', urlOf('live'), '--config', next.configFile('n1'), '--replace'];
  assert.equal(await runCommandLine(words, { ...surroundings, sleep: async () => interrupt.abort() }), 130, output);
  assert.match(output, /may still be growing.*stays marked as replaced in file:\S+\/live,/s);

  const documented = new Page('docs/operating/restore.md#abandon-by-hand').next('ledgerline backup abandon-restore');
  assert.ok(output.includes(`: ${documented} --force\n`), output);
  await old.stop('SIGTERM');
  const shell = await OperatorShell.open(context, { url: old.url });
  const values = { 'node.yaml': old.configFile('n1') };
  await shell.run(documented, { values, exit: 2 });
  await shell.run(`${documented} --force`, { values });
  old.startNode('n1');
  await ready(old);
  await using ledger = await Ledgerline.connect(old.url);
  assert.equal((await ledger.submit({ type: 'order', data: 'paid', key: 'second' })).offset, 2);
});
