// `backup save --from-data` combines an archive with the data directory of a one-node cluster that has no usable
// snapshot. Entry N has the offsets 2N - 1 and 2N, and is alone in chunk N.
import assert from 'node:assert/strict';
import { mkdir, readdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { stringify } from 'yaml';
import { runBackupSave } from '../../../../cmd/cli/backup/run-backup.ts';
import { lockDirectory, openBackup } from '../../../../cmd/restore/source/backup-open.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { readBackupEntries } from '../../../../log/backup/reading.ts';
import { nodeDisk } from '../../../../log/disk/node-disk.ts';
import { emptyBase } from '../../../../log/format/log-end.ts';
import { ARCHIVE_SOURCE_FILE, readArchiveSource, writeArchiveRecord } from '../../../../log/identity/archive-source-file.ts';
import { clusterIdOf } from '../../../../log/identity/genesis-file.ts';
import { listOf } from '../../../support/account-history.ts';
import { unpackDirectory } from '../../../support/fixture-cluster.ts';
import { literally } from '../../../support/literally.ts';
import { assertSameEntries, baseAt } from '../../../support/log-fixture.ts';
import { commandInProcess, temporaryDirectory } from '../../../support/processes.ts';
import { chunkName, emptyArchive, type SavedArchive, snapshotName } from '../../log/archive/restore/saved-archive.ts';
import { commit } from '../../log/backup/fake-cluster.ts';
import { archiveOf, genesisOf, leaveNode, NODE } from './survivor.ts';

const EARLIER = { url: 's3://first', cluster: 'a'.repeat(64), through: [emptyBase()], restoredOffsets: [0] };

/** Saves into `left`, which is replaced, by default from the node and the archive. */
async function save(saved: SavedArchive, { from = [join(saved.directory, NODE), saved.archive.url], flags = [] as string[] } = {}) {
  const left = join(saved.directory, 'left');
  await rm(left, { recursive: true, force: true });
  const sources = from.flatMap((source) => ['--from-data', source]);
  const { code, out, err } = await commandInProcess(['backup', 'save', left, ...sources, ...flags, '-o', 'json']);
  assert.doesNotMatch(out + err, /staging/);
  assert.deepEqual(await stagingIn(saved), []);
  if (code !== 0) await assert.rejects(stat(left), { code: 'ENOENT' });
  const json = code === 0 ? JSON.parse(out) : undefined;
  const ends = json?.partitions.map((one: Record<string, unknown>) => [one.baseIndex, one.lastIndex, one.missing]);
  return { code, err, json, ends };
}

async function stagingIn({ directory }: SavedArchive): Promise<string[]> {
  return (await readdir(directory)).filter((name) => name.includes('staging'));
}

/** The name, size and modification time of everything in the archive. */
async function listing({ directory }: SavedArchive) {
  const names = ['.', ...(await readdir(join(directory, 'archive'), { recursive: true })).sort()];
  return Promise.all(names.map((name) => stat(join(directory, 'archive', name)).then(({ size, mtimeMs }) => [name, size, mtimeMs])));
}

/** Restores `left`, and returns what the data directory records about the archive. */
async function restoredSource({ directory }: SavedArchive, flags: readonly string[] = []) {
  const file = join(directory, 'new.yaml');
  const initialMembers = [{ id: NODE, peer: '127.0.0.1:1', client: '127.0.0.1:2' }];
  await writeFile(file, stringify({ node: { id: NODE, data: 'new' }, cluster: { partitions: 1, initialMembers } }));
  const { code, err } = await commandInProcess(['restore', join(directory, 'left'), '--drill', '--config', file, ...flags]);
  assert.equal(code, 0, err);
  return readArchiveSource(nodeDisk(), join(directory, 'new'), new Set([ARCHIVE_SOURCE_FILE]));
}

test('the archive supplies the snapshot and the node the unarchived entries, in every partition', async (context) => {
  const saved = await archiveOf(context, { partitions: 2 });
  await leaveNode(saved, { base: 5 });
  const alone = await save(saved, { from: [join(saved.directory, NODE)] });
  assert.match(alone.err, /no remaining log begins with entry 1.*Add the URL of the archive/s);
  const before = await listing(saved);
  const { json, ends, err } = await save(saved);
  assert.deepEqual(ends, Array(2).fill([2, 8, 'nothing']), err);
  assert.deepEqual([json.archive, json.partitions[1].provenOffset], [saved.archive.url, 12]);
  const backup = await openBackup(join(saved.directory, 'left'));
  for (const partition of backup.manifest.partitions)
    assertSameEntries(await listOf(readBackupEntries(backup, partition, 3)), saved.cluster.log(partition.partition).slice(2));
  assert.deepEqual(await listing(saved), before);
});

test('a node that has compacted up to an archived entry without transactions still continues the archive', async (context) => {
  const saved = await archiveOf(context);
  commit(saved.cluster, { count: 0, second: 9 });
  await saved.save();
  commit(saved.cluster, { count: 2, second: 10 });
  await leaveNode(saved, { base: 9 });
  assert.deepEqual((await save(saved)).ends, [[2, 10, 'nothing']]);
});

test('an archive that ends before the log of the node is saved, and the loss is reported', async (context) => {
  const saved = await archiveOf(context);
  await leaveNode(saved, { base: 7 });
  const { ends, err } = await save(saved);
  assert.deepEqual(ends, [[2, 6, 'certainly']]);
  assert.match(err, /no good copy of entries 7 to 7 is left.*AFTER OFFSET 12 ARE MISSING/s);
});

test('a majority that lacks archived entries is a stale copy, so later transactions may be missing', async (context) => {
  const saved = await archiveOf(context);
  await leaveNode(saved, { base: 3, last: 5 });
  const { ends, err } = await save(saved);
  assert.deepEqual(ends, [[2, 6, 'perhaps']], err);
  assert.match(err, /AFTER OFFSET 12 MAY BE MISSING: the directories of n1 lack committed entries/);
  await leaveNode(saved, { base: 3, last: 6 });
  assert.deepEqual((await save(saved)).ends, [[2, 6, 'nothing']]);
});

test('an archive alone is saved, also by its path, but may lack the last transactions', async (context) => {
  const saved = await archiveOf(context, { snapshots: [] });
  assert.deepEqual((await save(saved, { from: [join(saved.directory, 'archive'), `${saved.archive.url}/`] })).ends, [[0, 6, 'perhaps']]);
});

test('an unusable chunk is tolerated only if the node has its entries and all later ones', async (context) => {
  for (const [number, damage] of [
    [4, 'remove'],
    [6, 'head'],
    [6, 'body'],
  ] as const) {
    const saved = await archiveOf(context);
    await (damage === 'remove' ? saved.remove(chunkName(number)) : saved.flip(chunkName(number), damage === 'head' ? 20 : 5000));
    const object = `${saved.archive.url}/${chunkName(number)}`;
    await leaveNode(saved, { base: number - 1 });
    const covered = await save(saved);
    assert.deepEqual(covered.ends, [[2, 8, 'nothing']], covered.err);
    assert.match(covered.err, literally(object));
    for (const range of [{ base: number }, { base: 3, last: 5 }]) {
      await leaveNode(saved, range);
      const { code, err } = await save(saved);
      assert.equal(code, 6, err);
      assert.match(err, literally(object));
      assert.match(err, /more was committed.*recover the object/s);
    }
  }
});

test('an unusable chunk is not replaced by uncommitted entries that conflict with later chunks', async (context) => {
  const saved = await archiveOf(context);
  await saved.remove(chunkName(4));
  // The node is a deposed leader, whose entries after entry 3 were never committed.
  saved.cluster.log().length = 3;
  for (let second = 4; second <= 8; second++) commit(saved.cluster, { count: 1, second });
  await leaveNode(saved, { base: 2 });
  const { code, err } = await save(saved);
  assert.equal(code, 6, err);
  assert.match(err, /has a different entry 6 than the archive.*recover the object/s);
});

test('lost chunks are not replaced by uncommitted entries that conflict with the description of a corrupt snapshot', async (context) => {
  const saved = await archiveOf(context, { snapshots: [2, 6] });
  for (const number of [4, 5, 6]) await saved.remove(chunkName(number));
  await saved.flip(snapshotName(6), -200);
  saved.cluster.log().length = 3;
  for (let second = 4; second <= 8; second++) commit(saved.cluster, { count: 1, second });
  await leaveNode(saved, { base: 2 });
  const { code, err } = await save(saved);
  assert.equal(code, 6, err);
  assert.match(err, /has a different entry 6 than the archive/);
});

test('a damaged snapshot is skipped for an older one', async (context) => {
  const saved = await archiveOf(context, { snapshots: [1, 2, 3] });
  await saved.flip(snapshotName(3), 20);
  await saved.flip(snapshotName(2), -200);
  await leaveNode(saved, { base: 5 });
  const { ends, err } = await save(saved);
  assert.deepEqual([ends, err.match(/skipping an unusable snapshot/g)?.length], [[[1, 8, 'nothing']], 2], err);
});

test('an archive that starts later and has no snapshot supplies entries after the snapshot of a node', async (context) => {
  const saved = await emptyArchive(context, { clusterId: clusterIdOf(genesisOf(1)) });
  for (let second = 1; second <= 6; second++) {
    commit(saved.cluster, { count: 2, second });
    if (second === 2) await saved.cluster.snapshot({ compact: true });
  }
  await saved.save();
  await saved.remove(snapshotName(2));
  await leaveNode(saved, { base: 2, last: 3, snapshot: 2 });
  assert.deepEqual((await save(saved)).ends, [[2, 6, 'perhaps']]);
  assert.match((await save(saved, { from: [saved.archive.url] })).err, /no remaining log begins with entry 1/);
});

test('the backup starts within the archive if it can, and otherwise is not linked to it', async (context) => {
  const saved = await archiveOf(context);
  await saved.cluster.snapshot();
  commit(saved.cluster, { count: 2, second: 9 });
  await leaveNode(saved, { base: 6, snapshot: 8 });
  const linked = await save(saved);
  assert.deepEqual([linked.ends, linked.json.archive], [[[2, 9, 'nothing']], saved.archive.url]);
  await leaveNode(saved, { base: 7, snapshot: 8 });
  const { ends, json, err } = await save(saved);
  assert.deepEqual(ends, [[8, 9, 'nothing']]);
  assert.equal(json.archive, undefined);
  assert.match(err, /cannot read the archived history/);
});

test('a backup that is a source passes on its archive, unless the new one starts later', async (context) => {
  const saved = await archiveOf(context);
  await leaveNode(saved, { base: 5 });
  await save(saved);
  const from = [join(saved.directory, 'first'), join(saved.directory, NODE)];
  await rename(join(saved.directory, 'left'), join(saved.directory, 'first'));
  assert.equal((await save(saved, { from })).json.archive, saved.archive.url);
  await saved.cluster.snapshot();
  commit(saved.cluster, { count: 2, second: 9 });
  await leaveNode(saved, { base: 8, snapshot: 8 });
  const continued = await save(saved, { from });
  assert.deepEqual([continued.ends, continued.json.archive], [[[2, 9, 'nothing']], saved.archive.url]);
  await saved.cluster.snapshot();
  commit(saved.cluster, { count: 2, second: 10 });
  await leaveNode(saved, { base: 9, snapshot: 9 });
  const { ends, json, err } = await save(saved, { from });
  assert.deepEqual([ends, json.archive], [[[9, 10, 'nothing']], undefined]);
  assert.match(err, /cannot read the archived history/);
});

test('an encrypted archive needs its key, and the restored node records both and the earlier archives', async (context) => {
  const saved = await archiveOf(context, { key: new Uint8Array(32), earlier: [EARLIER] });
  const { url, identity } = saved.archive;
  await leaveNode(saved, { base: 5 });
  const keyFile = join(saved.directory, 'key');
  const flags = ['--key-file', keyFile];
  assert.match((await save(saved)).err, /no key was given.*--key-file/s);
  await writeFile(keyFile, '1'.repeat(64));
  assert.match((await save(saved, { flags })).err, /encrypted with another key/);
  await writeFile(keyFile, '0'.repeat(64));
  assert.deepEqual((await save(saved, { flags })).ends, [[2, 8, 'nothing']]);
  const source = await restoredSource(saved, ['--to', '15']);
  assert.deepEqual([source?.settings, source?.keyFile], [{ url }, keyFile]);
  assert.deepEqual(
    source?.earlier.map((one) => [one.url, one.cluster, one.through[0]?.index, one.restoredOffsets]),
    [
      [url, identity.cluster, 2, [15]],
      [EARLIER.url, EARLIER.cluster, 0, [0]],
    ],
  );
});

test('a history that ends before the log its cluster was restored with is refused', async (context) => {
  const saved = await archiveOf(context, { earlier: [{ ...EARLIER, restoredOffsets: [14] }] });
  await leaveNode(saved, { base: 5, last: 6 });
  assert.match((await save(saved)).err, /NOT_IN_BACKUP.*ends with offset 12.*restored up to offset 14.*earlier archive s3:\/\/first/s);
  await leaveNode(saved, { base: 5, last: 7 });
  assert.deepEqual((await save(saved)).ends, [[2, 7, 'nothing']]);
});

test('a history that ends before the previous archive was replaced is refused', async (context) => {
  const saved = await archiveOf(context, { earlier: [{ ...EARLIER, cluster: clusterIdOf(genesisOf(1)), restoredOffsets: [14] }] });
  await leaveNode(saved, { base: 5, last: 6 });
  assert.match((await save(saved)).err, /NOT_IN_BACKUP.*had committed up to offset 14.*earlier archive s3:\/\/first/s);
});

test('a data directory passes on the archives that it records, with their settings and key file', async (context) => {
  const saved = await archiveOf(context);
  await leaveNode(saved, { base: 2, snapshot: 2 });
  const node = join(saved.directory, NODE);
  const own = ['s3://bucket/b', 's3://bucket/a'].map((url) => ({ settings: { url, region: 'eu-west-1' }, keyFile: '/key', starts: [0] }));
  await writeArchiveRecord(nodeDisk(), node, { source: { settings: { url: EARLIER.url }, earlier: [EARLIER] }, own });
  await save(saved, { from: [node] });
  const { settings, keyFile, earlier = [] } = (await openBackup(join(saved.directory, 'left'))).manifest.archive ?? {};
  assert.deepEqual(
    [settings, keyFile, earlier.map(({ url, cluster }) => [url, cluster])],
    [
      own[0]?.settings,
      '/key',
      [
        ['s3://bucket/a', saved.cluster.cluster],
        [EARLIER.url, EARLIER.cluster],
      ],
    ],
  );
});

test('the source of a restored cluster without an archive is passed on only if it reaches the backup', async (context) => {
  const saved = await archiveOf(context);
  const node = join(saved.directory, NODE);
  for (const [index, archive] of [
    [2, EARLIER.url],
    [1, undefined],
  ] as const) {
    await leaveNode(saved, { base: 2, snapshot: 2 });
    const through = [baseAt(defined(saved.cluster.log()[index - 1], 'an entry'))];
    await writeArchiveRecord(nodeDisk(), node, { source: { settings: { url: EARLIER.url }, earlier: [{ ...EARLIER, through }] }, own: [] });
    const { json, err } = await save(saved, { from: [node] });
    assert.deepEqual(json.archive, archive, err);
    if (archive === undefined) assert.match(err, /ends before the backup begins/);
    else assert.doesNotMatch(err, /ends before the backup begins/);
    // Version 0.2.0 would take this key for an archive of the backup's own cluster.
    assert.doesNotMatch(await readFile(join(saved.directory, 'left', 'manifest.json'), 'utf8'), /"archive"/);
  }
});

test('sources that are not the one archive of this cluster are refused', async (context) => {
  const [saved, other] = [await archiveOf(context), await emptyArchive(context)];
  const [node, { url }] = [join(saved.directory, NODE), saved.archive];
  await leaveNode(saved, { base: 5 });
  for (const [from, message] of [
    [[node, other.archive.url], /WRONG_CLUSTER.*file:\S+ is the archive of cluster c1c1/],
    [[url, other.archive.url], /names 2 archives/],
    [[node, `${url}-unmounted`], /-unmounted does not exist.*volume is mounted/],
    [[node, 's3://user:secret@bucket/x'], /must not contain credentials/],
  ] as const) {
    const { err } = await save(saved, { from: [...from] });
    assert.match(err, message);
    assert.doesNotMatch(err, /secret/);
  }
  assert.match((await save(saved, { from: [node], flags: ['--key-file', 'key'] })).err, /apply only to archives/);
  const inside = await commandInProcess(['backup', 'save', join(saved.directory, 'archive', 'left'), '--from-data', url]);
  assert.match(inside.err, /which must not be modified/);
  // A name has at most 255 bytes, so the staging directory cannot be created, even by root.
  const long = await commandInProcess(['backup', 'save', join(saved.directory, 'x'.repeat(250)), '--from-data', url]);
  assert.match(long.err, /cannot create a staging directory.*nothing was saved/s);
});

test('an interrupted save is resumed, and removes the staging directory of a killed one unless it is in use', async (context) => {
  const saved = await archiveOf(context);
  await leaveNode(saved, { base: 5 });
  const dir = join(saved.directory, 'left');
  const run = (interruptAt?: RegExp) => {
    const controller = new AbortController();
    const err = (text: string): void => (interruptAt?.test(text) ? controller.abort() : undefined);
    const commandContext = { env: {}, streams: { out: () => undefined, err }, signal: controller.signal, isTerminal: false };
    return runBackupSave({ dir, snapshot: false, fromData: [join(saved.directory, NODE), saved.archive.url] }, commandContext);
  };
  await assert.rejects(run(/the backup begins with a snapshot/), { name: 'AbortError' });
  assert.deepEqual([await stagingIn(saved), await readdir(dir)], [[], ['data-0001']]);
  const leftover = join(saved.directory, '.left.ledgerline-staging-abcdef');
  await mkdir(leftover);
  const lock = await lockDirectory(leftover);
  await assert.rejects(run(), { code: 'LOCKED' });
  await lock.close();
  assert.deepEqual([await run(), await stagingIn(saved)], [0, []]);
  assert.equal((await openBackup(dir)).manifest.partitions[0]?.last.index, 8);
});

test('the report on a node with a key gap names what its snapshot has', async (context) => {
  const data = join(await temporaryDirectory(context), 'n3');
  await unpackDirectory({ from: 'test/fixtures/release-6f3c8a0/key-gap/n3', to: data });
  const { out, err } = await commandInProcess(['backup', 'save', `${data}-backup`, '--from-data', data]);
  for (const text of [out, err]) assert.match(text, /TRANSACTIONS ARE MISSING.*ends with offset 313/);
  assert.doesNotMatch(out + err, /AFTER OFFSET 0|may or may not have been acknowledged/);
  assert.match(out, /^1 snapshot and 0 further transactions saved/m);
});

test('the report on a node that is no voter names the voters that it lacks', async (context) => {
  const saved = await archiveOf(context);
  await leaveNode(saved, { base: 3, incarnation: '7'.repeat(32) });
  assert.match((await save(saved)).err, /no majority is here, and no complete log of any of the voters n1$/m);
});
