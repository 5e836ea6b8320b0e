// This build uses the pack and the stored balances that each release wrote. A reader falls back to the chunks if it
// cannot use them, so a successful read alone would not prove that.
import assert from 'node:assert/strict';
import { cp, readdir, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import type { Ledgerline } from '@ledgerline/client';
import { BALANCES_TRANSACTIONS_MIN } from '../../../log/archive/read/find-balances.ts';
import { listOf } from '../../support/account-history.ts';
import { copying, restoring, startFixtureNode } from '../../support/fixture-node.ts';
import { commandInProcess, temporaryDirectory, until } from '../../support/processes.ts';
import { releasesFrom } from '../../support/released.ts';

async function copyArchive(context: TestContext, fixture: string): Promise<{ readonly url: string; readonly partition: string }> {
  const directory = await temporaryDirectory(context);
  await cp(join(fixture, 'archive'), directory, { recursive: true });
  return { url: pathToFileURL(directory).href, partition: join(directory, 'partition-0001') };
}

for (const commit of releasesFrom('2f08052')) {
  const fixture = `test/fixtures/release-${commit}`;

  test(`the pack and the stored balances of ${commit} are verified without a warning`, async (context) => {
    const { url, partition } = await copyArchive(context, fixture);
    const stored = await readdir(join(partition, 'balances'));
    const { code, out, err } = await commandInProcess(['backup', 'verify', url, '--all-chunks', '-o', 'json']);
    assert.equal(code, 0, out + err);
    const { checked, warnings } = JSON.parse(out);
    assert.deepEqual([checked[0].packs, checked[0].balances, warnings], [1, stored.length, []]);
  });

  test(`a restored node reads the log from the pack of ${commit}, and starts reports from its stored balances`, async (context) => {
    const { url, partition } = await copyArchive(context, fixture);
    const { ledger: original } = await startFixtureNode(context, copying(fixture));
    const { cluster, ledger } = await startFixtureNode(context, restoring(url));
    const to = await original.committedOffset();
    const logOf = async (client: Ledgerline) =>
      (await listOf(client.tail({ from: 1, to }))).map(({ offset, timestamp, key, type, legs }) => ({
        offset,
        timestamp,
        key,
        type,
        legs,
      }));
    assert.deepEqual(await logOf(ledger), await logOf(original));

    // A node uses stored balances only if they save it this much log.
    await Promise.all(Array.from({ length: BALANCES_TRANSACTIONS_MIN }, () => ledger.submit({ type: 'note', data: '' })));
    const [balances = ''] = await readdir(join(partition, 'balances'));
    const asOf = Number.parseInt(balances, 10);
    const expected = await listOf(original.accounts().list({ asOf }));
    assert.deepEqual(await listOf(ledger.accounts().list({ asOf })), expected);
    assert.doesNotMatch(await cluster.lastLines('n1', 100), /archive-\w+-skipped/);

    // The same reads report corrupt objects, which proves that they use them.
    await cluster.stop();
    for (const name of [`balances/${balances}`, 'packs/00000/00000001.pack']) await truncate(join(partition, name), 1);
    cluster.startNode('n1');
    await logOf(ledger);
    assert.deepEqual(await listOf(ledger.accounts().list({ asOf })), expected);
    for (const event of ['archive-pack-skipped', 'archive-balances-skipped'])
      await until(event, async () => (await cluster.lastLines('n1', 100)).includes(event));
  });
}
