// Follows the manual's example of growing a cluster from three to five nodes.
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { OperatorShell } from '../../support/operator-shell.ts';
import { blockIn, Page } from '../../support/page.ts';
import { startCluster, variablesFor } from '../../support/processes.ts';

const SECTION = 'docs/operating/maintenance.md#grow-from-three-to-five-nodes';
const NEW_NODES = ['n4', 'n5'];

test('maintenance.md: a cluster grows to five nodes, and then commits without two of the first three', async (context) => {
  const cluster = await startCluster(context, { isTls: true });
  const env = variablesFor(cluster);
  const shell = await OperatorShell.inProcess(context, { url: cluster.url, env });
  const page = new Page(SECTION);

  const certs = { '--dir certs': `--dir ${dirname(env.LEDGERLINE_TLS_CA ?? '')}` };
  for (const id of NEW_NODES) await shell.run(page.next(`ledgerline certs issue ${id}`), { values: certs });
  for (const id of NEW_NODES) {
    const { peer, client } = await cluster.startJoining(id);
    await shell.repeat(page.next(`ledgerline members add ${id}`), { values: { [`${id}:7501`]: peer, [`${id}:7401`]: client } });
  }
  let printed = '';
  for (const beginning of ['members promote n4', 'members promote n5', 'status --check'])
    printed += (await shell.repeat(page.next(`ledgerline ${beginning}`))).out;
  page.end();
  for (const line of blockIn(SECTION, 'console').match(/(?<=^ +)\w.*/gm) ?? assert.fail('the page shows no output'))
    assert.ok(printed.includes(line), `${line} in ${printed}`);

  for (const id of ['n1', 'n2']) await cluster.kill(id);
  await using ledger = await Ledgerline.connect(cluster.url, cluster.connectTls);
  assert.equal((await ledger.submit({ type: 'note', key: 'grown', data: 'x' })).duplicate, false);
});
