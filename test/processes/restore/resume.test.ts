// The guards of `ledgerline resume` on real nodes: the reconciliation record, and the owner of the archive.
import assert from 'node:assert/strict';
import { cp, mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { ancestryOf } from '@ledgerline/client/internal';
import { resumeCluster } from '../../../cmd/restore/resume.ts';
import { KubernetesApi } from '../../../cmd/shared/kubernetes-api.ts';
import type { DevCluster, DevClusterOptions } from '../../../cmd/testkit/dev-cluster.ts';
import { fakeKubernetes } from '../../support/kubernetes-api.ts';
import { needs } from '../../support/prerequisites.ts';
import {
  commandInProcess,
  commandsOf,
  exitOf,
  READY_MS,
  ready,
  startCluster,
  startCommand,
  temporaryDirectory,
  until,
  variablesFor,
} from '../../support/processes.ts';
import { connectTo, reconcile, restorePaused, saveBackup } from '../../support/reconciliation.ts';
import { LAST_RELEASE, releasedVersion } from '../../support/released.ts';

const LONG = { timeout: 300_000 };
const RELEASED = { ...LONG, skip: needs('the release history') };
const UNFINISHED = /NOT_READY: no partition was resumed: the reconciliation of partition \d is unfinished.*ledgerline resume --force/s;
/** A replay stops at this use of the key `lost`, until it is excluded. */
const OTHER = { type: 'note', key: 'lost', data: 'other' };
const note = (key: string, partition = 1) => ({ type: 'note', key, data: key, partition });

/** An old cluster with one transaction in each partition, and its backup. */
async function oldSite(context: TestContext, partitions = 1, oldOptions: Partial<DevClusterOptions> = {}) {
  const directory = await temporaryDirectory(context);
  const old = await startCluster(context, { nodes: 1, partitions, ...oldOptions });
  const ledger = await connectTo(context, old);
  for (let partition = 1; partition <= partitions; partition++) await ledger.submit(note('kept', partition));
  const save = (name: string) => saveBackup(old, join(directory, name));
  const backup = await save('backup');
  const restore = async (options: Partial<DevClusterOptions> & { readonly to?: string[] } = {}, source = backup) => {
    const { cluster } = await restorePaused(context, source, { partitions, ...options });
    return { cluster, admin: await connectTo(context, cluster), ...commandsOf(cluster) };
  };
  return { directory, old, ledger, backup, save, restore };
}

async function pausesOf(cluster: DevCluster): Promise<boolean[]> {
  return (await ready(cluster)).partitions.map(({ paused }) => paused === true);
}

/** The command of the rollout Job, for a release with `restore.reconciled` whose StatefulSet never appears. */
async function reconciledRollout(context: TestContext): Promise<string[]> {
  const { api } = await fakeKubernetes(context);
  await api.save('configmaps', { metadata: { name: 'a-bootstrap' }, data: { state: 'started', reconciled: 'true' } });
  context.mock.method(KubernetesApi, 'required', async () => api);
  const spec = { statefulSet: { name: 'a', secrets: [] }, deployments: [], timeoutSeconds: 2 };
  return ['kubernetes', 'rollout', '--spec', JSON.stringify(spec)];
}

test('an unfinished partition keeps all of them paused, until a clean run of an admin reaches as far', LONG, async (context) => {
  const { directory, ledger, backup, save, restore } = await oldSite(context, 2);
  await ledger.submit(note('lost', 2));
  const source = await save('later');
  const { cluster, admin, run, json } = await restore({ isTls: true });
  await admin.submit({ ...OTHER, partition: 2 });
  assert.equal((await reconcile(cluster, source, '--apply')).code, 1);
  const refused = await run('resume');
  assert.equal(refused.code, 1);
  assert.match(refused.err, /resumed: the reconciliation of partition 2 is unfinished.*reaches offset 2/);
  assert.deepEqual(await pausesOf(cluster), [true, true]);

  const shorter = await reconcile(cluster, backup, '--apply');
  assert.equal(shorter.code, 9);
  assert.match(shorter.next.text, /partition 2 is unfinished/);
  assert.match((await run('resume')).err, UNFINISHED);

  const accepted = [source, '--exclude', '2:lost'];
  const env = variablesFor(cluster);
  const certificates = join(directory, 'reader');
  await cp(join(env.LEDGERLINE_TLS_CA ?? '', '..'), certificates, { recursive: true });
  const issued = await commandInProcess(['certs', 'issue', 'auditor', '--role', 'reader', '--dir', certificates]);
  assert.equal(issued.code, 0, issued.err);
  const reader = { LEDGERLINE_TLS_CERTIFICATE: join(certificates, 'auditor.crt'), LEDGERLINE_TLS_KEY: join(certificates, 'auditor.key') };
  const listed = await commandInProcess(['reconcile', ...accepted], { env: { ...env, ...reader } });
  assert.equal(listed.code, 9, listed.err);
  assert.match(listed.out, /next step: .*unfinished.*as an admin/);
  assert.match((await run('resume')).err, UNFINISHED);

  const clean = await reconcile(cluster, ...accepted);
  assert.deepEqual([clean.code, clean.partitions.map(({ added }) => added.count)], [9, [0, 0]]);
  const end = await admin.committedOffset({ partition: 2 });
  await reconcile(cluster, ...accepted);
  assert.equal(await admin.committedOffset({ partition: 2 }), end);
  await admin.submit(note('added', 1));
  const resumed = await run('resume');
  assert.deepEqual([resumed.code, resumed.err], [0, '']);
  // The voids of the record are not the end of the pause.
  assert.equal((await reconcile(cluster, source)).partitions[0]?.added.count, 1);
  assert.deepEqual(await json('resume'), { resumed: [] });
});

test('a killed run blocks every partition, and --force lists what it overrides', LONG, async (context) => {
  const { directory, ledger, save, restore } = await oldSite(context, 2);
  await Promise.all(Array.from({ length: 3_000 }, (_, at) => ledger.accounts().open({ id: `a${at}`, asset: 'EUR/2' })));
  const source = await save('later');
  const { cluster, admin, run } = await restore();
  const child = startCommand(['reconcile', source, '--apply'], { env: { ...variablesFor(cluster), TMPDIR: directory } });
  const exited = exitOf(child);
  for await (const _first of admin.tail({ accountPrefixes: ['a'] })) break;
  child.kill('SIGKILL');
  assert.deepEqual(await exited, [null, 'SIGKILL']);
  assert.match((await run('resume')).err, /partition 1 is unfinished.*partition 2 is unfinished/);
  const forced = await run('resume', '--force', '-o', 'json');
  assert.match(forced.err, /overrides: .*partition 1 is unfinished.*\n.*overrides: .*partition 2 is unfinished/);
  const { resumed, overridden } = JSON.parse(forced.out);
  assert.deepEqual([resumed, overridden.length], [[1, 2], 2]);
  assert.deepEqual(await run('resume'), { code: 0, out: 'the cluster is not paused\n', err: '' });
});

test('a run that stops with an error blocks resume, until a replay is clean', LONG, async (context) => {
  const { ledger, save, restore } = await oldSite(context);
  await ledger.accounts().open({ id: 'mal', asset: 'EUR/2' });
  await ledger.submit(note('lost'));
  const args = ['reconcile', await save('later'), '--apply'];
  const { admin, run } = await restore();
  await admin.accounts().open({ id: 'mal', asset: 'USD/2' });
  const { err } = await run(...args);
  assert.match(err, /WOULD_DECLINE: cannot replay/);
  assert.match((await run('resume')).err, UNFINISHED);
  assert.equal((await run(...args, '--exclude', /--exclude (1:\w+)/.exec(err)?.[1] ?? '')).code, 9);
  assert.equal((await run('resume')).code, 0);
});

test('a source that ends before that of the restore is not complete, and blocks resume', LONG, async (context) => {
  const { directory, old, ledger, save, restore } = await oldSite(context);
  await ledger.resolve('early');
  await old.kill('n1');
  const stale = join(directory, 'stale');
  await cp(old.dataDirectory('n1'), stale, { recursive: true });
  old.startNode('n1');
  await ledger.resolve('late');
  const sources = [await save('whole'), await saveBackup(old, pathToFileURL(join(directory, 'archive')).href)];
  await old.stop();
  for (const [at, source] of sources.entries()) {
    const { cluster, run } = await restore({ to: ['1'] }, source);
    const { code, next } = await reconcile(cluster, stale, '--apply', '--yes');
    assert.equal(code, 9);
    assert.match(next.text, /ends at offset 2, but the source of the restore reached 3/);
    assert.match((await run('resume')).err, /unfinished.*reaches offset 3/);
    const second = await restore({}, await saveBackup(cluster, join(directory, `second-${at}`)));
    assert.deepEqual((await ancestryOf(second.admin))[1]?.sourceEnds, [3]);
    assert.equal((await reconcile(cluster, old.dataDirectory('n1'), '--apply', '--yes')).code, 0);
    assert.equal((await run('resume')).code, 0);
  }
});

test('resume refuses without a reconciliation, for which the source of the restore suffices', LONG, async (context) => {
  const directory = await temporaryDirectory(context);
  // The log is compacted, and partition 2 is empty.
  const old = await startCluster(context, { nodes: 1, partitions: 2, storage: { retention: 'snapshot' } });
  const ledger = await connectTo(context, old);
  await until('the log is compacted', async () => {
    await Promise.all(Array.from({ length: 8 }, () => ledger.submit({ type: 'fill', data: 'x'.repeat(200_000), partition: 1 })));
    await ledger.snapshots({ partition: 1 }).take();
    return ledger.get(1, { partition: 1 }).then(
      () => false,
      ({ code }) => code === 'COMPACTED',
    );
  });
  for (const location of [join(directory, 'backup'), pathToFileURL(join(directory, 'archive')).href]) {
    const source = await saveBackup(old, location);
    const { cluster } = await restorePaused(context, source, { partitions: 2 });
    const { run } = commandsOf(cluster);
    const { code, err } = await run('resume', '--url', cluster.url);
    assert.deepEqual([code, await pausesOf(cluster), (await run('status', '--check')).code], [1, [true, true], 1]);
    assert.match(err, /NOT_READY.*partition 1 is not reconciled.*partition 2 is not.*ledgerline reconcile SOURCE --apply --url /s);
    const reconciled = await run('reconcile', source, '--apply');
    assert.equal(reconciled.code, 9, reconciled.err);
    assert.equal((await run('resume')).code, 0);
    await cluster.stop();
  }
});

test('a run for an earlier ancestor does not stand in for that of the replaced cluster', LONG, async (context) => {
  const { directory, backup, restore } = await oldSite(context);
  const middle = await restore();
  await middle.run('resume', '--force');
  const second = await saveBackup(middle.cluster, join(directory, 'second'));
  const { cluster, run } = await restore({}, second);
  await reconcile(cluster, backup);
  assert.match((await run('resume')).err, /partition 1 is not reconciled/);
  await reconcile(cluster, second);
  assert.equal((await run('resume')).code, 0);
});

test('a run clears only the cluster of its source', LONG, async (context) => {
  const { directory, ledger, save, restore } = await oldSite(context);
  await ledger.submit(note('lost'));
  const first = await save('first');
  const middle = await restore();
  assert.equal((await reconcile(middle.cluster, first)).code, 1);
  const resumed = await middle.run('resume', '--force');
  assert.equal(resumed.code, 0);
  assert.match(resumed.err, /overrides: partition 1 is not reconciled/);
  const second = await saveBackup(middle.cluster, join(directory, 'second'));

  const { cluster, admin, run } = await restore({}, second);
  await admin.submit(OTHER);
  await reconcile(cluster, first, '--apply');
  assert.equal((await reconcile(cluster, second, '--apply')).code, 9);
  assert.match((await run('resume')).err, UNFINISHED);
});

test('the rollout Job stops at a refusal, instead of polling until its timeout', LONG, async (context) => {
  const { ledger, save, restore } = await oldSite(context);
  await ledger.submit(note('lost'));
  const { cluster, admin, run } = await restore();
  await admin.submit(OTHER);
  await reconcile(cluster, await save('later'), '--apply');
  assert.match((await run(...(await reconciledRollout(context)))).err, UNFINISHED);
});

test("the chart's first hook records `reconciled` only once the reconciliation is finished", LONG, async (context) => {
  const { ledger, save, restore } = await oldSite(context);
  await ledger.submit(note('lost'));
  const source = await save('later');
  const { cluster, admin, run } = await restore({ isTls: true });
  await admin.submit(OTHER);
  const { api } = await fakeKubernetes(context);
  context.mock.method(KubernetesApi, 'required', async () => api);
  const request = { from: 's3://acme/old', to: [], paused: true };
  await api.save('configmaps', { metadata: { name: 'a-bootstrap' }, data: { state: 'started', request: JSON.stringify(request) } });
  const places = { first: 1, peer: 'a-{n}:7501', client: 'a-{n}:7401' };
  const config = JSON.stringify({ node: { id: 'a-0', data: '/var/lib/ledgerline' }, cluster: { places } });
  const value = JSON.stringify({ ...request, reconciled: true });
  const prepare = () => run('kubernetes', 'prepare', '--config-text', config, '--replicas', '1', '--restore', value);
  const isRecorded = async () => JSON.stringify(await api.get('configmaps', 'a-bootstrap')).includes('reconciled');

  assert.match((await prepare()).err, /partition 1 is not reconciled/);
  await reconcile(cluster, source, '--apply');
  const { code, err } = await prepare();
  assert.match(err, /no partition was resumed: the reconciliation of partition 1 is unfinished/);
  assert.deepEqual([code, await isRecorded()], [2, false]);
  await reconcile(cluster, source, '--apply', '--exclude', '1:lost');
  assert.deepEqual([(await prepare()).code, await isRecorded()], [0, true]);
});

test('retention keeps what follows the restored log until the cluster resumes', LONG, async (context) => {
  const { old, ledger, restore } = await oldSite(context);
  for (let count = 0; count < 40; count++) await ledger.submit({ type: 'fill', key: `fill-${count}`, data: 'x'.repeat(200_000) });
  await old.stop();
  const { cluster, admin, run } = await restore({ storage: { retention: 'snapshot', snapshotInterval: '256KiB' } });
  for (let attempt = 0; attempt < 2; attempt++) {
    const { code, err } = await run('reconcile', old.dataDirectory('n1'), '--apply', '--yes');
    assert.equal(code, 0, err);
    for (let count = 0; count < 2; count++) await admin.snapshots().take();
  }
  assert.equal((await run('resume')).code, 0);
  await until('the log is compacted', async () => ((await ready(cluster)).partitions[0]?.nodes[0]?.storage?.firstIndex ?? 0) > 4);
});

test('a record that the last release has compacted is refused, as a compacted log without one is', RELEASED, async (context) => {
  const { main } = await releasedVersion(LAST_RELEASE);
  const { backup, restore } = await oldSite(context, 1, { program: () => main });
  for (const isRecorded of [true, false]) {
    const { cluster, admin, run } = await restore({ storage: { retention: 'snapshot' }, program: () => main });
    if (isRecorded) await reconcile(cluster, backup, '--apply');
    await until('the log is compacted', async () => {
      await Promise.all(Array.from({ length: 8 }, () => admin.submit({ type: 'fill', data: 'x'.repeat(200_000) })));
      await admin.snapshots().take();
      return admin.get(4).then(
        () => false,
        ({ code }) => code === 'COMPACTED',
      );
    });
    if (isRecorded) assert.match((await run('resume')).err, /NOT_READY.*record of partition 1 cannot be read/);
    else assert.match((await run('resume')).err, /NOT_READY.*is not reconciled/);
    assert.equal((await run('resume', '--force')).code, 0);
  }
});

test('of two restores with one archive, only its owner resumes', LONG, async (context) => {
  const { directory, backup, restore } = await oldSite(context);
  const archive = { url: pathToFileURL(join(directory, 'archive')).href };
  const east = await restore({ archive });
  await reconcile(east.cluster, backup);
  assert.equal((await east.run('resume')).code, 0);
  const west = await restore({ archive });
  await reconcile(west.cluster, backup);
  assert.match((await west.run('resume')).err, /NOT_READY.*does not belong to this cluster.*resume --force/s);
  // Only new pods can have a corrected `archive.url`, so the rollout Job must get to the StatefulSet.
  const rollout = await west.run(...(await reconciledRollout(context)));
  assert.match(rollout.err, /waiting: no partition was resumed: .*does not belong to this cluster.*statefulsets/s);
  assert.deepEqual(await pausesOf(west.cluster), [true]);
  assert.match((await west.run('resume', '--force')).err, /overrides: the archive .* does not belong to this cluster/);
  assert.equal((await west.run('resume')).code, 0);
});

test('resume waits for an unreachable archive, and sees a run that begins meanwhile', LONG, async (context) => {
  const { directory, ledger, backup, save, restore } = await oldSite(context);
  await ledger.submit(note('lost'));
  const source = await save('later');
  const mount = join(directory, 'mount');
  await writeFile(mount, '');
  const { cluster, admin, run } = await restore({ archive: { url: pathToFileURL(join(mount, 'archive')).href } });
  await reconcile(cluster, backup);
  assert.match((await run('resume', '--timeout', '3s')).err, /NOT_THERE_YET.*have not established.*resume --force/s);
  await admin.submit(OTHER);
  const waiting = resumeCluster({ ledger: admin, signal: context.signal, timeoutMs: READY_MS, note() {} });
  const refused = assert.rejects(waiting, { code: 'NOT_READY', message: /unfinished: [^;]*$/ });
  await reconcile(cluster, source, '--apply');
  await rm(mount);
  await mkdir(join(mount, 'archive'), { recursive: true });
  await refused;
  await reconcile(cluster, source, '--apply', '--exclude', '1:lost');
  assert.equal((await run('resume')).code, 0);
});
