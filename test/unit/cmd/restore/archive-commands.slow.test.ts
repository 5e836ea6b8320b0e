// What `restore` and `backup verify` report for archives that are damaged, incomplete or encrypted.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { stringify } from 'yaml';
import { emptyBase } from '../../../../log/format/log-end.ts';
import { drillUnlessReplacing } from '../../../support/drill.ts';
import { literally } from '../../../support/literally.ts';
import { commandInProcess } from '../../../support/processes.ts';
import { chunkName, emptyArchive, regularArchive, type SavedArchive, snapshotName } from '../../log/archive/restore/saved-archive.ts';
import { CLUSTER, commit, TIME } from '../../log/backup/fake-cluster.ts';

const at = (second: number): string => new Date(TIME + second * 1000).toISOString();

/** Restores into the directory `data`, or a new one. */
async function restore(
  saved: SavedArchive,
  flags: readonly string[] = [],
  more: { data?: string; archive?: object; storage?: object; from?: string } = {},
) {
  const { data = randomUUID(), archive, storage, from = saved.archive.url } = more;
  const file = join(saved.directory, `${data}.yaml`);
  const initialMembers = [{ id: 'n1', peer: '127.0.0.1:1', client: '127.0.0.1:2' }];
  await writeFile(
    file,
    stringify({ node: { id: 'n1', data }, cluster: { partitions: saved.cluster.partitions, initialMembers }, archive, storage }),
  );
  const { code, out, err } = await commandInProcess([
    'restore',
    from,
    ...drillUnlessReplacing(flags),
    '--config',
    file,
    '-o',
    'json',
    ...flags,
  ]);
  return { code, err, json: code === 0 ? JSON.parse(out) : undefined };
}

test('a damaged snapshot is skipped with a note, unless it was requested', async (context) => {
  const saved = await regularArchive(context, { entries: 5, snapshots: [1, 3, 4], partitions: 2 });
  await saved.flip(snapshotName(4, 2), 20);
  await saved.flip(snapshotName(3, 2), -200);
  const { json, err } = await restore(saved);
  assert.deepEqual(json?.to, ['1:10@4', '2:10@1'], err);
  for (const index of [3, 4]) assert.match(err, new RegExp(`skipping an unusable snapshot: \\S+${snapshotName(index, 2)}`));
  assert.equal((await restore(saved, ['--to', '1:10@4', '--to', '2:10@1'])).json.digest, json.digest);
  assert.match((await restore(saved, ['--to', '2:10@3'])).err, /NOT_IN_BACKUP.*has no usable snapshot of entry 3/);
  assert.match((await restore(saved, ['--to', '2:10@x'])).err, /USAGE.*the snapshot 'x' is not a whole number/);
});

test('a snapshot of another history is skipped, and is a finding', async (context) => {
  const [saved, other] = [await regularArchive(context, { entries: 3 }), await emptyArchive(context)];
  for (const second of [7, 8]) commit(other.cluster, { count: 2, second });
  const info = await other.cluster.snapshot();
  await saved.archive
    .partition(1)
    .createSnapshot(info, { bytes: info.bytes, open: () => other.cluster.fetch(1, { node: 'n1', index: 2, position: 0 }) });
  const { json, err } = await restore(saved);
  assert.deepEqual(json.to, ['1:6@0']);
  assert.match(err, /does not match the chain digest/);
  assert.match((await commandInProcess(['backup', 'verify', saved.archive.url])).out, /snapshot does not match the chain digest/);
});

test('an unusable chunk fails the restore with its name and a target that works in the same directory', async (context) => {
  for (const [number, damage] of [
    [3, 'remove'],
    [4, 'head'],
    [5, 'body'],
    [6, 'body'],
    [6, 'head'],
  ] as const) {
    const saved = await regularArchive(context, { entries: 6, snapshots: [2] });
    await (damage === 'remove' ? saved.remove(chunkName(number)) : saved.flip(chunkName(number), damage === 'head' ? 20 : 5000));
    const { code, err } = await restore(saved, [], { data: 'n1' });
    const last = 2 * (number - 1);
    assert.equal(code, 6, err);
    assert.match(err, literally(chunkName(number)));
    assert.equal(/--to 1:(\d+)/.exec(err)?.[1], String(last), err);
    assert.deepEqual((await restore(saved, ['--to', `1:${last}`], { data: 'n1' })).json?.to, [`1:${last}@2`]);
  }
});

test('a snapshot beyond the last chunk reveals that chunks are lost', async (context) => {
  const saved = await regularArchive(context, { entries: 3, snapshots: [3] });
  await saved.remove(chunkName(3));
  assert.match((await restore(saved)).err, new RegExp(`${chunkName(3)} is missing.*--to 1:6`));
  assert.deepEqual((await restore(saved, ['--to', '6'])).json.to, ['1:6@3']);
  assert.equal((await commandInProcess(['backup', 'verify', saved.archive.url])).code, 6);
});

test('a target outside the archive is refused, and one before it names the earlier archive', async (context) => {
  const saved = await emptyArchive(context, {
    earlier: [{ url: 's3://first', cluster: 'a'.repeat(64), through: [{ ...emptyBase(), index: 1 }], restoredOffsets: [2] }],
  });
  assert.match((await restore(saved)).err, /neither the start of the log nor a usable snapshot.*earlier archive s3:\/\/first/);
  commit(saved.cluster, { count: 2, second: 1 });
  await saved.cluster.snapshot({ compact: true });
  commit(saved.cluster, { count: 2, second: 2 });
  await saved.save();
  for (const flags of [
    ['--to', '1'],
    ['--until', at(1)],
  ])
    assert.match((await restore(saved, flags)).err, /begins with the state after offset 2.*earlier archive s3:\/\/first/);
  assert.deepEqual((await restore(saved, ['--until', at(1.5)])).json.ends, [
    { partition: 1, lastOffset: 2, leftOut: { offset: 3, time: at(2) } },
  ]);
  assert.match((await restore(saved, ['--to', '5'])).err, /NOT_IN_BACKUP.*ends with offset 4/);
});

test('a time is accepted only if every partition has an entry from then or later', async (context) => {
  const saved = await regularArchive(context, { entries: 1, partitions: 2 });
  commit(saved.cluster, { count: 1, second: 5 });
  await saved.save();
  assert.match((await restore(saved, ['--until', at(5)])).err, /may lack transactions .* in partition 2 \(last .*--to 1:2@0 --to 2:2@0/);
  commit(saved.cluster, { count: 0, second: 5, partition: 2 });
  await saved.save();
  const { json } = await restore(saved, ['--until', at(5)]);
  assert.deepEqual([json.to, json.partitions[1].lastTime], [['1:2@0', '2:2@0'], at(1)]);
});

test('a time is refused if it precedes the first transaction of every partition', async (context) => {
  const saved = await emptyArchive(context, { partitions: 2 });
  commit(saved.cluster, { count: 0, second: 1 });
  commit(saved.cluster, { count: 1, second: 3 });
  for (const second of [2, 3]) commit(saved.cluster, { count: 1, second, partition: 2 });
  await saved.save();
  for (const second of [0, 2])
    assert.match(
      (await restore(saved, ['--until', at(second)])).err,
      new RegExp(`NOT_IN_BACKUP.*first possible time is --until ${at(2.001)}`),
    );
  assert.deepEqual((await restore(saved, ['--until', at(2.001)])).json.to, ['1:0@0', '2:1@0']);
});

test('a partition without chunks is restored empty, with a warning', async (context) => {
  const saved = await emptyArchive(context, { partitions: 2 });
  commit(saved.cluster, { count: 2, second: 1 });
  await saved.save();
  const { json, err } = await restore(saved, [], { from: join(saved.directory, 'archive') });
  assert.deepEqual(json.to, ['1:2@0', '2:0@0']);
  assert.match(err, /WARNING: partition 2 has no archived log/);
});

test('the key comes from the flag or the configuration, and is recorded only for an encrypted archive', async (context) => {
  const [encrypted, plain] = [
    await regularArchive(context, { entries: 1, key: new Uint8Array(32) }),
    await regularArchive(context, { entries: 1 }),
  ];
  const keyFile = join(encrypted.directory, 'key');
  await writeFile(keyFile, '0'.repeat(64));
  assert.match((await restore(encrypted)).err, /no key was given.*--key-file/);
  assert.equal((await restore(encrypted, ['--key-file', keyFile])).code, 0);
  const same = await restore(encrypted, [], { data: 'n1', archive: { url: `${encrypted.archive.url}/`, keyFile } });
  assert.equal(same.code, 0, same.err);
  assert.match(same.err, /WARNING: archive.url .* is the archive of the old cluster/);
  const next = await restore(plain, [], { data: 'n1', archive: { url: encrypted.archive.url, keyFile } });
  assert.equal(next.code, 0, next.err);
  assert.doesNotMatch(next.err, /WARNING/);
  const isRecorded = async ({ directory }: SavedArchive) =>
    (await readFile(join(directory, 'n1/archive-source'), 'utf8')).includes(keyFile);
  assert.deepEqual([await isRecorded(encrypted), await isRecorded(plain)], [true, false]);
  assert.match((await restore(plain, [], { archive: { url: plain.archive.url, keyFile } })).err, /unencrypted/);
});

test('verify reports every unusable object', async (context) => {
  const saved = await regularArchive(context, { entries: 5, snapshots: [2, 4], partitions: 2 });
  const names = [chunkName(1), chunkName(3), snapshotName(2), chunkName(5, 2), snapshotName(4, 2)];
  for (const name of names) await (name === chunkName(1) ? saved.remove(name) : saved.flip(name, -30));
  const { code, out } = await commandInProcess(['backup', 'verify', saved.archive.url, '-o', 'json']);
  const files = JSON.parse(out).findings.map(({ file }: { file: string }) => file);
  assert.deepEqual([code, files], [6, names.map((name) => `${saved.archive.url}/${name}`)]);
});

test('verify reports damage whether or not its trial restore reads the object, and removes the scratch directory', async (context) => {
  for (const name of [snapshotName(4), snapshotName(2), chunkName(1), chunkName(5)]) {
    const saved = await regularArchive(context, { entries: 6, snapshots: [2, 4] });
    await saved.flip(name, -30);
    const { code, out, err } = await commandInProcess(['backup', 'verify', saved.archive.url, '-o', 'json', '--scratch', saved.directory]);
    const files = JSON.parse(out).findings.map(({ file }: { file: string }) => file);
    assert.deepEqual([code, files], [6, [`${saved.archive.url}/${name}`]]);
    if (name === snapshotName(4)) assert.match(err, /the trial restore failed: .* is damaged/);
    assert.deepEqual(await readdir(saved.directory), ['archive']);
  }
});

test('arguments that do not fit the kind of location are refused', async (context) => {
  const { directory, archive } = await emptyArchive(context);
  for (const [args, message] of [
    [['save', archive.url, '--from-data', directory], /--from-data cannot save to an archive/],
    [['save', join(directory, 'archive')], /is an archive/],
    [['save', join(directory, 'new'), '--key-file', 'key'], /apply only to archives/],
    [['verify', pathToFileURL(directory).href], /holds no complete backup/],
    [['verify', 's3://user:secret@bucket/x'], /must not contain credentials/],
  ] as const) {
    const { code, err } = await commandInProcess(['backup', ...args]);
    assert.equal(code, 2, err);
    assert.match(err, message);
    assert.doesNotMatch(err, /secret/);
  }
});

test('an archive that ends before the log its cluster was restored with needs an explicit target', async (context) => {
  const earlier = [{ url: 's3://first', cluster: 'a'.repeat(64), through: [emptyBase()], restoredOffsets: [4] }];
  const saved = await regularArchive(context, { entries: 1, earlier });
  assert.match((await restore(saved)).err, /NOT_IN_BACKUP.*offset 2 of 4.*s3:\/\/first with --to 1:4.*--to 1:2@0/s);
  assert.deepEqual((await restore(saved, ['--to', '1:2@0'])).json?.to, ['1:2@0']);
  commit(saved.cluster, { count: 2, second: 2 });
  await saved.save();
  assert.deepEqual((await restore(saved)).json?.to, ['1:4@0']);
});

test('an archive that lacks transactions from before a change of its URL names the previous archive', async (context) => {
  const previous = { url: 'file:///previous', cluster: CLUSTER, through: [emptyBase()], restoredOffsets: [4] };
  const source = { ...previous, url: 's3://first', cluster: 'a'.repeat(64), restoredOffsets: [6] };
  const saved = await regularArchive(context, { entries: 1, earlier: [previous, source] });
  assert.match((await restore(saved)).err, /committed before it was created.*offset 2 of 4.*previous archive file:\/\/\/previous, which/s);
  commit(saved.cluster, { count: 2, second: 2 });
  await saved.save();
  assert.match((await restore(saved)).err, /was restored with.*offset 4 of 6.*s3:\/\/first with --to 1:6/s);
  const { err } = await restore(saved, ['--to', '4'], { archive: { url: previous.url } });
  assert.match(err, /WARNING: archive.url .* is the archive of the old cluster/);
});

test('restore warns about retention without a new archive', async (context) => {
  const saved = await regularArchive(context, { entries: 1 });
  const storage = { retention: 'snapshot' };
  const archive = { url: `${saved.archive.url}-new` };
  for (const [config, isWarned] of [
    [{ storage }, true],
    [{ storage, archive }, false],
    [{}, false],
  ] as const) {
    const { code, err } = await restore(saved, [], config);
    assert.equal(code, 0, err);
    if (isWarned) assert.match(err, /WARNING: .* sets storage.retention/);
    else assert.doesNotMatch(err, /WARNING: .* sets storage.retention/);
  }
});

test('verify warns about the offsets between the earlier archive and the first chunk', async (context) => {
  const saved = await emptyArchive(context, {
    earlier: [{ url: 's3://first', cluster: 'a'.repeat(64), through: [emptyBase()], restoredOffsets: [0] }],
  });
  commit(saved.cluster, { count: 2, second: 1 });
  await saved.cluster.snapshot({ compact: true });
  commit(saved.cluster, { count: 2, second: 2 });
  await saved.save();
  // With damage, the command does not start a node.
  await saved.flip(snapshotName(1), -30);
  const { out, err } = await commandInProcess(['backup', 'verify', saved.archive.url, '-o', 'json']);
  assert.deepEqual(JSON.parse(out).gaps, [{ partition: 1, fromOffset: 1, toOffset: 2 }]);
  assert.match(err, /WARNING: offsets 1 to 2 of partition 1 lie between the earlier archive and this one/);
});

test('verify reports a partition that has lost all its chunks', async (context) => {
  for (const snapshots of [[], [1]]) {
    const saved = await regularArchive(context, { entries: 1, snapshots });
    await saved.remove(chunkName(1));
    const { code, out } = await commandInProcess(['backup', 'verify', saved.archive.url]);
    assert.equal(code, 6, out);
    assert.match(out, literally(`${chunkName(1)} is missing`));
  }
});

test('a restore does not end before a previous archive, whatever its link records', async (context) => {
  const previous = await regularArchive(context, { entries: 2 });
  const earlier = [{ url: previous.archive.url, cluster: CLUSTER, through: [emptyBase()], restoredOffsets: [0] }];
  const saved = await regularArchive(context, { entries: 1, earlier });
  assert.match((await restore(saved)).err, /NOT_IN_BACKUP.*offset 2 of 4.*restore from the previous archive.*--to 1:2@0/s);
  assert.deepEqual((await restore(saved, ['--to', '1:2@0'])).json?.to, ['1:2@0']);
  commit(saved.cluster, { count: 2, second: 2 });
  await saved.save();
  const { json, err } = await restore(saved);
  assert.deepEqual(json?.to, ['1:4@0']);
  assert.doesNotMatch(err, /WARNING/);
});

test('a restore warns about a previous archive that it cannot compare, unless it has a target', async (context) => {
  for (const [url, why] of [
    ['file:///nonexistent/previous', /does not exist/],
    ['s3://bucket/previous', /no S3 endpoint or region/],
  ] as const) {
    const earlier = [{ url, cluster: CLUSTER, through: [emptyBase()], restoredOffsets: [0] }];
    const saved = await regularArchive(context, { entries: 1, earlier });
    const { code, err } = await restore(saved);
    assert.equal(code, 0, err);
    assert.match(err, /WARNING: .* may hold later transactions/);
    assert.match(err, why);
    assert.doesNotMatch((await restore(saved, ['--to', '2'])).err, /WARNING/);
  }
});

test('a restore warns if the directory of the new archive does not exist', async (context) => {
  const saved = await regularArchive(context, { entries: 1 });
  const path = join(saved.directory, 'next');
  const warnings = async () => (await restore(saved, [], { archive: { url: pathToFileURL(path).href } })).err;
  assert.match(await warnings(), /WARNING: .*next does not exist/);
  await mkdir(path);
  assert.doesNotMatch(await warnings(), /does not exist/);
});
