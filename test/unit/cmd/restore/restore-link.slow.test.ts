// What `restore` records and reports about the archive that a backup names. Entry N has the offsets 2N - 1 and 2N.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { rename, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { stringify } from 'yaml';
import { saveBackup } from '../../../../log/backup/saving.ts';
import { readRecordedArchives } from '../../../../log/data-directory.ts';
import { nodeDisk } from '../../../../log/disk/node-disk.ts';
import { emptyBase } from '../../../../log/format/log-end.ts';
import type { ArchiveSource } from '../../../../log/identity/archive-source-file.ts';
import { drillUnlessReplacing } from '../../../support/drill.ts';
import { INCARNATION, SIZES } from '../../../support/log-fixture.ts';
import { commandInProcess } from '../../../support/processes.ts';
import { emptyArchive, regularArchive, type SavedArchive } from '../../log/archive/restore/saved-archive.ts';
import { commit } from '../../log/backup/fake-cluster.ts';

const EARLIER = { url: 's3://first', cluster: 'a'.repeat(64), through: [emptyBase()], restoredOffsets: [0] };

/** Saves a backup that starts after the cluster's last entry. */
async function saveLinked(
  { directory, cluster }: SavedArchive,
  link: Omit<ArchiveSource, 'earlier'> | undefined,
  ownUrl?: string,
): Promise<void> {
  await cluster.snapshot({ compact: true });
  await rm(join(directory, 'backup'), { recursive: true, force: true });
  await saveBackup({
    disk: nodeDisk(),
    path: join(directory, 'backup'),
    source: Object.assign(cluster, {
      archiveBefore: async () => link && { ...link, earlier: [] },
      ownArchive: async () => (ownUrl === undefined ? undefined : { settings: { url: ownUrl }, earlier: [] }),
    }),
    newIncarnation: () => INCARNATION,
    now: Date.now,
    lock: async () => async () => undefined,
    pause: async () => undefined,
    onEvent: () => undefined,
    ...SIZES,
  });
}

async function restore({ directory }: SavedArchive, { flags = [] as string[], sections = {}, env = {} } = {}) {
  const [file, data] = [join(directory, 'node.yaml'), join(directory, 'data')];
  await rm(data, { recursive: true, force: true });
  const initialMembers = [{ id: 'n1', peer: '127.0.0.1:1', client: '127.0.0.1:2' }];
  await writeFile(file, stringify({ node: { id: 'n1', data }, cluster: { initialMembers }, ...sections }));
  const words = ['restore', join(directory, 'backup'), ...drillUnlessReplacing(flags), '--config', file, ...flags];
  const { code, err } = await commandInProcess(words, { env });
  assert.equal(code, 0, err);
  const { source } = await readRecordedArchives(nodeDisk(), data, new Set(await nodeDisk().list(data)));
  return { source, warning: /cannot read .*/.exec(err)?.[0] ?? '' };
}

async function linkedArchive(context: TestContext, options: Parameters<typeof emptyArchive>[1] = {}): Promise<SavedArchive> {
  const saved = await regularArchive(context, { entries: 2, ...options });
  await saveLinked(saved, { settings: { url: saved.archive.url } });
  return saved;
}

test('the restored node gets the links that the archive names, and the key of the flag or the configuration', async (context) => {
  const saved = await linkedArchive(context, { key: new Uint8Array(32), earlier: [EARLIER] });
  const keyFile = join(saved.directory, 'key');
  await writeFile(keyFile, '0'.repeat(64));
  assert.match((await restore(saved)).warning, /offsets 1 to 4 of partition 1 .*no key was given.*--key-file.*lostThrough to \{ 1: 4 \}/);
  for (const options of [{ flags: ['--key-file', keyFile] }, { sections: { archive: { url: `${saved.archive.url}-new`, keyFile } } }]) {
    const { source, warning } = await restore(saved, options);
    assert.deepEqual([warning, source?.keyFile, source?.earlier.map(({ url }) => url)], ['', keyFile, [saved.archive.url, EARLIER.url]]);
  }
});

test('an archive that ends before the backup is linked with a warning, until it has caught up', async (context) => {
  const saved = await regularArchive(context, { entries: 2 });
  commit(saved.cluster, { count: 2, second: 3 });
  const entry = saved.cluster.log().slice(2);
  await saveLinked(saved, { settings: { url: saved.archive.url } });
  const { source, warning } = await restore(saved);
  assert.equal(source?.settings.url, saved.archive.url);
  assert.match(warning, /lacks the entry after which the backup starts/);
  await saved.archive.partition(1).createChunk(3, entry);
  assert.equal((await restore(saved)).warning, '');
});

test('a moved archive is found through history.archives, and the URL of a lost one can be reused', async (context) => {
  const saved = await linkedArchive(context);
  const { url } = saved.archive;
  await rename(join(saved.directory, 'archive'), join(saved.directory, 'archive-moved'));
  const reused = await restore(saved, { sections: { archive: { url } } });
  assert.equal(reused.source, undefined);
  assert.match(reused.warning, /A new archive replaces it/);
  const missing = await restore(saved);
  assert.equal(missing.source?.settings.url, url);
  assert.match(missing.warning, /not available.*history.archives/);
  const moved = await restore(saved, { sections: { history: { archives: [{ url: `${url}-moved`, movedFrom: url }] } } });
  assert.deepEqual([moved.source?.settings.url, moved.warning], [`${url}-moved`, '']);
});

test('the archive of another cluster is reported', async (context) => {
  const [saved, other] = [await regularArchive(context, { entries: 1 }), await emptyArchive(context, { clusterId: 'b'.repeat(64) })];
  await saveLinked(saved, { settings: { url: other.archive.url } });
  assert.match((await restore(saved)).warning, /it belongs to another cluster/);
});

test('the S3 settings come from the flags, the backup or the configuration, in that order', async (context) => {
  const store = createServer((_, response) => response.writeHead(403).end()).listen(0, '127.0.0.1');
  await once(store, 'listening');
  context.after(() => store.close());
  const endpoint = `http://127.0.0.1:${(store.address() as AddressInfo).port}`;
  const saved = await regularArchive(context, { entries: 1 });
  const env = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' };
  const sections = { archive: { url: 's3://bucket/new', endpoint, region: 'configured' } };
  const regionOf = async (flags: string[] = []) => (await restore(saved, { flags, sections, env })).source?.settings.region;
  await saveLinked(saved, { settings: { url: 's3://bucket/old' } });
  assert.equal(await regionOf(), 'configured');
  await saveLinked(saved, { settings: { url: 's3://bucket/old', endpoint, region: 'recorded' } });
  assert.deepEqual([await regionOf(), await regionOf(['--s3-region', 'flag'])], ['recorded', 'flag']);
});

test('the store flags are refused if a backup names archives of two providers', async (context) => {
  const saved = await regularArchive(context, { entries: 1 });
  await saveLinked(saved, { settings: { url: 's3://bucket/old' } }, 'azblob://container/new');
  for (const more of [[], ['--replace']])
    await assert.rejects(
      restore(saved, { flags: ['--s3-endpoint', 'http://127.0.0.1:1', ...more] }),
      /flags would apply to both s3:.*history\.archives/s,
    );
  assert.match((await restore(saved)).warning, /no S3 endpoint or region/);
});

test('a backup that starts later and names no archive warns, with a command that links it', async (context) => {
  const saved = await regularArchive(context, { entries: 2 });
  await saveLinked(saved, undefined);
  const { source, warning } = await restore(saved);
  assert.equal(source, undefined);
  assert.match(warning, /offsets 1 to 4 of partition 1: .*names no archive/);
  const [backup, next] = [join(saved.directory, 'backup'), join(saved.directory, 'next')];
  const command = /run ledgerline (.*), and restore NEW/.exec(warning)?.[1]?.split(' ') ?? [];
  const { code, err } = await commandInProcess(command.map((word) => ({ NEW: next, SOURCE: saved.archive.url })[word] ?? word));
  assert.equal(code, 0, err);
  await rm(backup, { recursive: true });
  await rename(next, backup);
  assert.equal((await restore(saved)).source?.settings.url, saved.archive.url);
});
