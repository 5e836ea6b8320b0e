// Every release that reads archives ignores the record of an accepted loss, so a rollback can still use the archive.
import assert from 'node:assert/strict';
import { cp } from 'node:fs/promises';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { needs } from '../../support/prerequisites.ts';
import { command, ready, startCluster, temporaryDirectory } from '../../support/processes.ts';
import { releasedVersion } from '../../support/released.ts';

test('0.2.0 to 0.4.0 extend and verify an archive that has a loss object', { skip: needs('the release history') }, async (context) => {
  const oldest = await releasedVersion('568f56a');
  const cluster = await startCluster(context, { nodes: 1, program: () => oldest.main });
  await ready(cluster);
  const path = await temporaryDirectory(context);
  const url = pathToFileURL(path).href;
  const succeeds = async (program: string, words: string[]): Promise<void> => {
    const { code, out, err } = await command(words, { program });
    assert.equal(code, 0, out + err);
  };
  const save = ['backup', 'save', url, '--url', cluster.url, '--snapshot'];
  await succeeds(oldest.main, save);
  await cp('test/fixtures/archive-loss-1', path, { recursive: true });
  for (const release of ['568f56a', 'f47f8a6', '2f08052'] as const) {
    const { main } = await releasedVersion(release);
    await succeeds(main, save);
    await succeeds(main, ['backup', 'verify', url]);
  }
});
