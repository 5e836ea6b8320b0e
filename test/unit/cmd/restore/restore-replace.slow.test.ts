// `restore --replace` with real archives, backups and directories, on a virtual clock. The old archive has the offsets
// 1 to 4. processes/restore/fence has the tests with running nodes.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { cp, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { LAST_UPLOAD_MS, MARK_POLL_MS, markFileOf } from '../../../../cmd/server/replacement-guard.ts';
import { Notices } from '../../../../log/archive/notices.ts';
import { openStore } from '../../../../log/archive/stores/open-store.ts';
import { writeManifest } from '../../../../log/backup/manifest.ts';
import { saveBackup } from '../../../../log/backup/saving.ts';
import { nodeDisk } from '../../../../log/disk/node-disk.ts';
import { emptyBase } from '../../../../log/format/log-end.ts';
import { writeRestoredFrom } from '../../../../log/identity/backup-markers-file.ts';
import { clusterIdOf, writeGenesis } from '../../../../log/identity/genesis-file.ts';
import { drillUnlessReplacing } from '../../../support/drill.ts';
import { command, commandInProcess } from '../../../support/processes.ts';
import { chunkName, regularArchive } from '../../log/archive/restore/saved-archive.ts';
import { CLUSTER, commit, FakeCluster } from '../../log/backup/fake-cluster.ts';

interface Run {
  readonly id?: string;
  readonly archive?: object;
  /** Called after each step of the wait, with the time since the mark. */
  readonly onWait?: (ms: number) => unknown;
}

async function siteOf(scope: TestContext, options: Omit<Parameters<typeof regularArchive>[1], 'entries'> = {}) {
  const { partitions = 1 } = options;
  const saved = await regularArchive(scope, { entries: 2, ...options });
  const path = (...names: string[]) => join(saved.directory, ...names);
  const urlOf = (name: string) => pathToFileURL(path(name)).href;
  const from = saved.archive.url;
  for (const name of ['next', 'of-n1', 'of-n2']) await mkdir(path(name));
  const restore = async (words: readonly string[], { id = 'n1', archive = { url: urlOf('next') }, onWait }: Run = {}) => {
    const initialMembers = [1, 2, 3].map((n) => ({ id: `n${n}`, peer: `127.0.0.1:100${n}`, client: `127.0.0.1:200${n}` }));
    await writeFile(path(`${id}.yaml`), JSON.stringify({ node: { id, data: id }, cluster: { initialMembers, partitions }, archive }));
    let waitedMs = 0;
    const sleep = async (ms: number): Promise<void> => {
      waitedMs += ms;
      await onWait?.(waitedMs);
    };
    return {
      ...(await commandInProcess(['restore', ...words, ...drillUnlessReplacing(words), '--config', path(`${id}.yaml`)], { sleep })),
      waitedMs,
    };
  };
  return {
    ...{ saved, path, urlOf, from, restore },
    async replace(words: readonly string[], run?: Run) {
      const { code, out, err, waitedMs } = await restore([...words, '--replace', '-o', 'json'], run);
      assert.equal(code, 0, err);
      return { ...JSON.parse(out), err, waitedMs };
    },
    async refuses(words: readonly string[], problem: RegExp, run?: Run) {
      const { code, err } = await restore([...words, '--replace'], run);
      assert.match(err, problem);
      assert.notEqual(code, 0);
    },
    async pay() {
      commit(saved.cluster, { count: 1, second: 3, partition: partitions });
      await saved.save();
    },
    /** `url` is the archive that the backup names. */
    backUp: (url: string | undefined, cluster = saved.cluster) =>
      saveBackup({
        disk: nodeDisk(),
        path: path('backup'),
        source: Object.assign(cluster, { ownArchive: async () => (url === undefined ? undefined : { settings: { url }, earlier: [] }) }),
        newIncarnation: () => 'f'.repeat(32),
        now: () => cluster.now,
        lock: async () => async () => undefined,
        pause: async () => undefined,
        onEvent: () => undefined,
      }),
  };
}

async function noticesAt(url: string): Promise<Notices> {
  return (await Notices.open(await openStore({ url }, { env: {}, isReadOnly: false }), [undefined])) ?? assert.fail('there is no archive');
}

async function markIn(url: string): Promise<string | undefined> {
  return (await (await noticesAt(url)).read())?.replacedBy;
}

/** The archive of a cluster that was restored from the old one. */
async function successorOf(scope: TestContext, url: string): Promise<string> {
  const earlier = [{ url, cluster: CLUSTER, through: [emptyBase()], restoredOffsets: [4] }];
  return (await regularArchive(scope, { entries: 3, clusterId: 'e'.repeat(64), earlier })).archive.url;
}

test('every node is restored paused and waits for the fence, in parallel or later', async (scope) => {
  const { replace, restore, from, urlOf, path } = await siteOf(scope);
  const results = await Promise.all(['n1', 'n2'].map((id) => replace([from], { id })));
  results.push(await replace([from, '--to', results[0].to[0]], { id: 'n3' }));
  for (const { node, fenced, marked, paused, digest, waitedMs } of results) {
    assert.deepEqual([fenced, marked, paused, digest, waitedMs], [true, [from], true, results[0].digest, 17_000]);
    assert.match(await readFile(path(node, 'restored-from'), 'utf8'), /^ledgerline restored-from 2/);
  }
  assert.equal(await markIn(from), urlOf('next'));
  assert.deepEqual(await readdir(path('next')), []);
  const { out, err } = await restore([from, '--replace']);
  assert.match(err + out, /is fenced.*ledgerline reconcile.*ledgerline resume.*Restart the services/s);
});

test('a drill pauses, but does not fence, before or after a real restore', async (scope) => {
  const { restore, replace, from, urlOf } = await siteOf(scope);
  const archive = { url: urlOf('drill') };
  assert.match((await restore([from, '--discard', from], { archive })).err, /--discard needs --replace/);
  const { out, waitedMs } = await restore([from], { archive });
  assert.match(out, /not fenced.*starts paused/s);
  assert.deepEqual([waitedMs, await markIn(from)], [0, undefined]);
  await replace([from], { id: 'n2' });
  const { fenced, paused } = JSON.parse((await restore([from, '-o', 'json'], { id: 'n3', archive })).out);
  assert.deepEqual([fenced, paused, await markIn(from)], [false, true, urlOf('next')]);
});

test('an unusable source or target marks nothing', async (scope) => {
  const { refuses, saved, from, path, backUp } = await siteOf(scope);
  await refuses([from, '--to', '5'], /ends with offset 4/);
  await refuses([from, '--discard', 'typo'], /USAGE/);
  const { data, partitions } = await backUp(from);
  await refuses([path('backup'), '--to', '5'], /ends with offset 4/);
  const segment = path('backup', data, partitions[0]?.files[0]?.name ?? '');
  await writeFile(segment, (await readFile(segment, 'latin1')).replace('3;  ', '9;  '), 'latin1');
  await refuses([path('backup')], /CORRUPT/);
  await saved.flip(chunkName(1), -40);
  await refuses([from], /CORRUPT|HISTORY_GAP/);
  assert.equal(await markIn(from), undefined);
});

test('an unusable archive.url marks nothing', async (scope) => {
  const { refuses, from, path, urlOf } = await siteOf(scope);
  await mkdir(path('occupied'));
  await writeFile(path('occupied', 'file'), '');
  for (const [archive, problem] of [
    [{ url: `${from}/` }, /an archive of the old cluster/],
    [{ url: await successorOf(scope, from) }, /in use.*archive.json/],
    [{ url: urlOf('occupied') }, /in use/],
    [{ url: urlOf('occupied/file/below') }, /ENOTDIR/],
    [{ url: urlOf('unmounted') }, /not writable/],
    [{ url: urlOf('next'), keyFile: path('occupied', 'file') }, /32-byte key/],
  ] as const)
    await refuses([from], problem, { archive });
  assert.equal(await markIn(from), undefined);
});

test('a data directory with other content marks nothing', async (scope) => {
  const { refuses, restore, from, path } = await siteOf(scope);
  await restore([from]);
  await refuses([from], /holds another restore/);
  await rename(path('n1'), path('n2'));
  await refuses([from], /holds the data of a node/, { id: 'n2' });
  await mkdir(path('n1'));
  await writeFile(path('n1', 'notes'), '');
  await refuses([from], /holds notes/);
  await writeRestoredFrom(nodeDisk(), path('n1'), { digest: 'a'.repeat(64), isComplete: false });
  await refuses([from], /holds another restore/);
  await writeFile(path('n1', 'genesis'), '');
  await refuses([from], /holds the data of a node/);
  assert.equal(await markIn(from), undefined);
});

test('the restore has the last upload of a node that read the mark late', async (scope) => {
  const { replace, pay, from } = await siteOf(scope, { partitions: 2 });
  const latestMs = MARK_POLL_MS + LAST_UPLOAD_MS + 2_000;
  const { to, err } = await replace([from], { onWait: (ms) => [latestMs, latestMs + LAST_UPLOAD_MS].includes(ms) && pay() });
  assert.deepEqual(to, ['1:4@0', '2:6@0']);
  assert.match(err, /old nodes were still running/);
});

test('an archive that keeps growing fails the restore, even with a target', async (scope) => {
  const { refuses, pay, from } = await siteOf(scope);
  await refuses([from, '--to', '2'], /not fenced: nodes ignore the mark/, { onWait: (ms) => ms % LAST_UPLOAD_MS === 0 && pay() });
});

test('a backup that is overtaken during the wait is refused, and the archive can be restored instead', async (scope) => {
  const { refuses, replace, backUp, pay, from, path } = await siteOf(scope);
  await backUp(from);
  await refuses([path('backup')], /stays marked.*the ledger continued in /s, { onWait: (ms) => ms === MARK_POLL_MS && pay() });
  assert.deepEqual((await replace([from])).to, ['1:5@0']);
});

test('a longer backup is overtaken if the archive has other entries in place of its unproven ones', async (scope) => {
  for (const isDeposed of [true, false]) {
    const { restore, backUp, saved, from, path } = await siteOf(scope);
    const survivor = new FakeCluster();
    for (const second of [1, 2, 3, 4]) commit(survivor, { count: 2, second });
    if (isDeposed) saved.cluster.commit([1], { term: 9 });
    else commit(saved.cluster, { count: 2, second: 3 });
    await saved.save();
    const manifest = await backUp(from, survivor);
    const partitions = manifest.partitions.map((one) => ({ ...one, fromData: { provenOffset: 4, missing: 'certainly' as const } }));
    await writeManifest(nodeDisk(), path('backup'), { ...manifest, partitions });
    const { code, err } = await restore([path('backup'), '--replace']);
    assert.deepEqual([code, err.includes('the ledger continued')], isDeposed ? [2, true] : [0, false], err);
  }
});

test('a cluster that cannot be marked is reported as not fenced, without a wait', async (scope) => {
  for (const cause of ['names no archive', 'does not exist', 'is a directory']) {
    const { replace, restore, backUp, from, path } = await siteOf(scope);
    await backUp(cause === 'names no archive' ? undefined : from);
    await (cause === 'does not exist' ? rm(path('archive'), { recursive: true }) : mkdir(path('archive', 'notice-1.json')));
    const { fenced, notFenced, paused, waitedMs, err } = await replace([path('backup')]);
    assert.deepEqual([fenced, notFenced.length, paused, waitedMs], [false, 1, true, 0]);
    assert.match(err, new RegExp(`WARNING: not fenced: .*${cause}`));
    assert.match((await restore([path('backup'), '--replace'])).out, /The old cluster is not fenced/);
  }
});

test('a mark that changes or vanishes during the wait does not count', async (scope) => {
  const { refuses, replace, backUp, from, path } = await siteOf(scope);
  await refuses([from], /has changed the mark/, { onWait: async () => (await noticesAt(from)).update(() => ({ replacedBy: undefined })) });
  await backUp(from);
  assert.equal((await replace([path('backup')], { onWait: () => rm(path('archive'), { recursive: true, force: true }) })).fenced, false);
});

test('a second restore needs --discard even with a target, and fences the first one before its source', async (scope) => {
  const { refuses, replace, from, urlOf } = await siteOf(scope);
  const first = await successorOf(scope, from);
  await (await noticesAt(from)).update(() => ({ replacedBy: first }));
  await refuses([from, '--to', '2'], /the ledger continued in/);
  assert.equal(existsSync(join(fileURLToPath(first), 'notice-1.json')), false);
  assert.deepEqual((await replace([from, '--discard', first])).marked, [first, from]);
  assert.equal(await markIn(first), urlOf('next'));
});

test('of two concurrent restores, one succeeds', async (scope) => {
  const { restore, from, urlOf } = await siteOf(scope);
  const results = await Promise.all(['n1', 'n2'].map((id) => restore([from, '--replace'], { id, archive: { url: urlOf(`of-${id}`) } })));
  assert.deepEqual(results.map(({ code }) => code).sort(), [0, 2]);
});

test('a restore that is killed at any step can be repeated', async (scope) => {
  const program = fileURLToPath(new URL('./killed-command.js', import.meta.url));
  for (let step = 1; ; step++) {
    const { restore, replace, from, path, urlOf } = await siteOf(scope);
    // This refused command only writes the configuration.
    await restore([from, '--to', '5']);
    const { code, err } = await command([String(step), 'restore', from, '--replace', '--config', path('n1.yaml')], { program });
    if (existsSync(path('n1', 'restored-from'))) assert.equal(await markIn(from), urlOf('next'));
    const { fenced, to, waitedMs } = await replace([from]);
    assert.deepEqual([fenced, to, waitedMs], [true, ['1:4@0'], 17_000], `step ${step}`);
    if (code !== null) return assert.ok(code === 0 && step > 5, `step ${step}: ${err}`);
  }
});

test('the old archive is marked with its own key', async (scope) => {
  const key = randomBytes(32);
  const { replace, backUp, from, path, urlOf } = await siteOf(scope, { key });
  await writeFile(path('old.key'), key.toString('hex'));
  await writeFile(path('new.key'), randomBytes(32).toString('hex'));
  await backUp(from);
  const archive = { url: urlOf('next'), keyFile: path('new.key') };
  assert.match((await replace([path('backup')], { archive })).notFenced[0], /another key/);
  for (const [id, source] of Object.entries({ n1: path('backup'), n2: from }))
    assert.equal((await replace([source, '--key-file', path('old.key')], { id, archive })).fenced, true);
});

test('abandoning waits for the restored cluster, and finds its last payment', async (scope) => {
  const cluster = clusterIdOf('{}');
  const { restore, from, path } = await siteOf(scope, { clusterId: cluster });
  await restore([from], { archive: { url: from } });
  await writeGenesis(nodeDisk(), path('n1'), '{}');
  const next = await siteOf(scope, { earlier: [{ url: from, cluster, through: [emptyBase()], restoredOffsets: [4] }] });
  await (await noticesAt(from)).update(() => ({ replacedBy: next.from }));
  const words = ['backup', 'abandon-restore', '--config', path('n1.yaml')];
  let paid: Promise<void> | undefined;
  assert.match((await commandInProcess(words, { sleep: () => (paid ??= next.pay()) })).err, /may have transactions/);
  assert.deepEqual([await markIn(from), await markIn(next.from)], [next.from, from]);
  assert.equal((await commandInProcess([...words, '--force'])).code, 0);
  assert.deepEqual([await markIn(from), await markIn(next.from)], [undefined, from]);
});

/** An old node that uses its original archive or a copy, and the archive of a restore from the copy. */
async function copiedSite(scope: TestContext, configured: 'archive' | 'copy') {
  const cluster = clusterIdOf('{}');
  const { restore, from, path, urlOf } = await siteOf(scope, { clusterId: cluster, isOriginal: true });
  const copy = urlOf('copy');
  await cp(path('archive'), path('copy'), { recursive: true });
  await restore([from], { archive: { url: urlOf(configured) } });
  await writeGenesis(nodeDisk(), path('n1'), '{}');
  const next = await siteOf(scope, { earlier: [{ url: copy, cluster, through: [emptyBase()], restoredOffsets: [4] }] });
  return {
    ...{ from, copy, next, path },
    mark: async (url: string, replacedBy = next.from) => (await noticesAt(url)).update(() => ({ replacedBy })),
    abandon: (...flags: string[]) => commandInProcess(['backup', 'abandon-restore', '--config', path('n1.yaml'), ...flags]),
  };
}

test('abandoning removes the marks from both a copy and its original', async (scope) => {
  for (const configured of ['archive', 'copy'] as const) {
    const { from, copy, next, mark, abandon } = await copiedSite(scope, configured);
    for (const url of [from, copy]) await mark(url);
    const { code, err } = await abandon();
    assert.equal(code, 0, err);
    assert.deepEqual(await Promise.all([from, copy, next.from].map(markIn)), [undefined, undefined, configured === 'copy' ? copy : from]);
  }
});

test('abandoning checks a restore that only the original names', async (scope) => {
  const { from, next, mark, abandon } = await copiedSite(scope, 'copy');
  await mark(from);
  await next.pay();
  assert.match((await abandon()).err, /may have transactions/);
  assert.equal(await markIn(from), next.from);
});

test('abandoning warns of a lost original, and leaves the mark of an unchecked restore', async (scope) => {
  const lost = await copiedSite(scope, 'copy');
  await lost.mark(lost.copy);
  await rm(lost.path('archive'), { recursive: true });
  assert.match((await lost.abandon()).err, /WARNING: .*archive may keep a mark/);
  assert.equal(await markIn(lost.copy), undefined);

  const { from, copy, mark, abandon } = await copiedSite(scope, 'archive');
  await mark(from);
  await mark(copy, 'none');
  assert.match((await abandon()).err, /copy names another restore/);
  assert.notEqual(await markIn(from), undefined);
  await abandon('--force');
  assert.deepEqual([await markIn(from), await markIn(copy)], [undefined, 'none']);
});

/** Returns a function that abandons a restore which the machine's bootstrap record names. */
async function recordRestore({ path, next }: Awaited<ReturnType<typeof copiedSite>>) {
  const env = { LEDGERLINE_BOOTSTRAP_RECORD: path('record.json') };
  const record = { state: 'started', cluster: CLUSTER, ancestors: clusterIdOf('{}'), archives: next.from };
  await writeFile(env.LEDGERLINE_BOOTSTRAP_RECORD, JSON.stringify(record));
  return (sleep = async () => {}) => commandInProcess(['backup', 'abandon-restore', '--config', path('n1.yaml')], { env, sleep });
}

test('abandoning again still finds the last payment of a restore that only the record names', async (scope) => {
  const site = await copiedSite(scope, 'archive');
  const abandon = await recordRestore(site);
  let paid: Promise<void> | undefined;
  assert.match((await abandon(() => (paid ??= site.next.pay()))).err, /both clusters are fenced/);
  assert.match((await abandon()).err, /both clusters are fenced/);
});

test('abandoning keeps the record if a copy names another restore', async (scope) => {
  const site = await copiedSite(scope, 'archive');
  const abandon = await recordRestore(site);
  await site.mark(site.copy, 'none');
  for (let run = 0; run < 2; run++) assert.match((await abandon()).err, /copy names another restore/);
});

test('abandoning keeps a remembered mark until it has checked the restore', async (scope) => {
  for (const [configured, marked] of [
    ['copy', 'archive'],
    ['archive', 'copy'],
    ['archive', 'archive'],
  ] as const) {
    const { next, path, mark, abandon } = await copiedSite(scope, configured);
    const [url, file] = [pathToFileURL(path(marked)).href, markFileOf(path('n1'))];
    await mark(url);
    await mkdir(dirname(file), { recursive: true });
    await writeFile(file, `${url}\n`);
    await next.pay();
    assert.match((await abandon()).err, /may have transactions/);
    await rm(path(marked), { recursive: true });
    assert.notEqual((await abandon()).code, 0);
    // An unmounted volume.
    await mkdir(path(marked));
    assert.match((await abandon()).err, /has seen a mark/);
    assert.equal(existsSync(file), true);
    assert.equal((await abandon('--force')).code, 0);
  }
});

test('abandoning does not take an unused restore for the one that a lost mark names', async (scope) => {
  const { from, path, mark, abandon } = await copiedSite(scope, 'archive');
  const file = markFileOf(path('n1'));
  await mark(from);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, `${pathToFileURL(path('lost')).href}\n`);
  assert.match((await abandon()).err, /has seen a mark/);
  assert.equal(existsSync(file), true);
});

test('abandoning warns that it does not fence a cluster that is not a restore of this one', async (scope) => {
  const { from, mark, abandon } = await copiedSite(scope, 'archive');
  await mark(from, (await siteOf(scope)).from);
  assert.match((await abandon('--force')).err, /not fenced: .* holds no restore of this cluster/);
});
