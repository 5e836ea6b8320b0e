// Each fencing mark that a release from 0.6.0 on wrote is enough to keep a node of this build from serving.
import assert from 'node:assert/strict';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { Ledgerline } from '@ledgerline/client';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { Notices } from '../../../log/archive/notices.ts';
import { openStore } from '../../../log/archive/stores/open-store.ts';
import { copying } from '../../support/fixture-node.ts';
import { ARCHIVE_KEY } from '../../support/fixture-site.ts';
import { commitMarker } from '../../support/fixture-webhooks.ts';
import { Cleanups, commandInProcess, commandsOf, READY_MS, temporaryDirectory, until } from '../../support/processes.ts';
import { releasesFrom } from '../../support/released.ts';

/** `file` is the name in the fixture, and `path` its place in the directory of the cluster. */
const MARKS = [
  { place: 'archive', file: 'notice-1.json', path: 'archive/notice-1.json' },
  { place: 'bootstrap record', file: 'bootstrap-record', path: 'record' },
  { place: 'data directory', file: 'replaced', path: 'n1/data/state/replaced' },
];

for (const commit of releasesFrom('6f3c8a0')) {
  const fixture = `test/fixtures/release-${commit}`;

  test(`a notice of ${commit} names the archive to which its cluster has moved`, async (context) => {
    const archive = await temporaryDirectory(context);
    await cp(join(fixture, 'archive'), archive, { recursive: true });
    await cp(join(fixture, 'fencing/moved.json'), join(archive, 'notice-1.json'));
    const store = await openStore({ url: pathToFileURL(archive).href }, { env: {}, isReadOnly: true });
    context.after(() => store.close());
    const notice = await (await Notices.open(store, [undefined]))?.read();
    assert.match(notice?.movedTo ?? '', /^file:.*\/encrypted$/);
    assert.equal(notice?.replacedBy, undefined);
  });

  for (const { place, file, path } of MARKS)
    test(`the mark of ${commit} in the ${place} fences a node until the restore is abandoned`, async (context) => {
      const cleanups = new Cleanups();
      context.after(() => cleanups.run());
      const directory = await temporaryDirectory(cleanups);
      const [archive, record, keyFile] = [join(directory, 'archive'), join(directory, 'record'), join(directory, 'key')];
      const env = { LEDGERLINE_BOOTSTRAP_RECORD: record };
      const cluster = await DevCluster.prepare({ nodes: 1, partitions: 1, basePort: 0, directory, env });
      cleanups.after(() => cluster.stop('SIGKILL'));
      await copying(fixture)(cluster);
      const config = JSON.parse(await readFile(cluster.configFile('n1'), 'utf8'));
      await writeFile(cluster.configFile('n1'), JSON.stringify({ ...config, archive: { url: pathToFileURL(archive), keyFile } }));
      await writeFile(keyFile, ARCHIVE_KEY);
      await cp(join(fixture, 'fencing/archive.json'), join(archive, 'archive.json'));
      await cp(join(fixture, 'bootstrap-record'), record);
      await cp(join(fixture, 'fencing', file), join(directory, path));

      cluster.startNode('n1');
      await until('the node refuses', async () => {
        const { code, err } = await commandsOf(cluster).run('submit', 'payment', '--timeout', '1s');
        assert.notEqual(code, 0, 'the replaced node has committed a transaction');
        return err.includes('a restore has replaced this cluster');
      });
      await cluster.stop();

      // The fixture lacks the archive of the restored cluster, so the command needs --force.
      const { code, err } = await commandInProcess(['backup', 'abandon-restore', '--config', cluster.configFile('n1'), '--force'], { env });
      assert.equal(code, 0, err);
      cluster.startNode('n1');
      await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
      await commitMarker(ledger, 'abandoned');
    });
}
