// The hook and the init container of a restore, with real archives and directories. The release `old` wrote an archive
// with the offsets 1 to 4.
import assert from 'node:assert/strict';
import { cp, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { get } from 'node:https';
import { join, resolve } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { workContextOf } from '../../../../../cmd/cli/common/context.ts';
import { serveVolume } from '../../../../../cmd/install/kubernetes/export-volume.ts';
import { prepareRelease } from '../../../../../cmd/install/kubernetes/prepare.ts';
import { otherRecords } from '../../../../../cmd/install/kubernetes/restore-fencing.ts';
import { restoreVolume } from '../../../../../cmd/install/kubernetes/restore-volume.ts';
import { configMapRecord } from '../../../../../cmd/server/bootstrap-record.ts';
import { recordOf } from '../../../../../cmd/server/record-state.ts';
import { loadConfig } from '../../../../../cmd/server/server-config.ts';
import { freePorts } from '../../../../../cmd/testkit/dev-cluster.ts';
import { Notices } from '../../../../../log/archive/notices.ts';
import { openStore } from '../../../../../log/archive/stores/open-store.ts';
import { Authority } from '../../../../support/certificates.ts';
import { fakeKubernetes } from '../../../../support/kubernetes-api.ts';
import { until } from '../../../../support/processes.ts';
import { regularArchive } from '../../../log/archive/restore/saved-archive.ts';
import { CLUSTER, commit } from '../../../log/backup/fake-cluster.ts';
import { archiveOf, leaveNode, NODE } from '../../restore/survivor.ts';

async function namespaceOf(scope: TestContext) {
  const { api, objects } = await fakeKubernetes(scope);
  const saved = await regularArchive(scope, { entries: 2 });
  const stop = new AbortController();
  scope.after(() => stop.abort());
  const lines: string[] = [];
  const print = (text: string) => void lines.push(text);
  const context = {
    env: {} as NodeJS.ProcessEnv,
    streams: { out: print, err: print },
    signal: stop.signal,
    isTerminal: false,
  };
  const output = { ...workContextOf(context), async sleep() {} };
  const path = (...names: string[]) => join(saved.directory, ...names);
  const record = (name: string) => configMapRecord(api, `${name}-bootstrap`);
  const configOf = async (id: string, extra = {}) => {
    const places = { first: 3, peer: '127.0.0.1:100{n}', client: '127.0.0.1:200{n}' };
    const archive = { url: pathToFileURL(path('unused')).href };
    await mkdir(path(id), { recursive: true });
    await writeFile(path(`${id}.yaml`), JSON.stringify({ node: { id, data: id }, cluster: { places }, archive, ...extra }));
    return loadConfig(path(`${id}.yaml`), {});
  };
  const start = (name: string, cluster: string) => record(name).update((now) => recordOf({ ...now?.stored, state: 'started', cluster }));
  await start('old', CLUSTER);
  return {
    ...{ api, objects, saved, lines, context, output, path, record, configOf, start, from: saved.archive.url },
    async prepare(name: string, restore?: object, extra = {}, spec = {}) {
      await prepareRelease(
        { api, name, domain: 'svc', config: await configOf('hook-0', extra), ...output, ...spec },
        restore && JSON.stringify(restore),
      );
      return (await record(name).read())?.state;
    },
    /** Returns the digest of the restored volume, if any. */
    async fill(pod: string, { extra = {}, store = record('next'), addressOf = (claim: string) => claim } = {}) {
      const others = async () => (await otherRecords({ api, name: pod.replace(/-\d$/, '') })).map((other) => other.record);
      await restoreVolume({ config: await configOf(pod, extra), store, others, addressOf, ...output });
      return /backup (\w+)\nstate complete/.exec(await readFile(path(pod, 'restored-from'), 'utf8').catch(() => ''))?.[1];
    },
  };
}

async function noticesAt(url: string): Promise<Notices> {
  return (await Notices.open(await openStore({ url }, { env: {}, isReadOnly: false }), [undefined])) ?? assert.fail('there is no archive');
}

test('only a release without a record, a StatefulSet or claims is new, and only it can restore', async (scope) => {
  const { api, prepare, from } = await namespaceOf(scope);
  assert.equal(await prepare('fresh'), 'new');
  for (const name of ['fresh', 'moved']) await api.save('statefulsets', { metadata: { name } });
  await api.save('persistentvolumeclaims', { metadata: { name: 'data-kept-4' } });
  for (const [name, state] of Object.entries({ fresh: 'new', moved: 'started', kept: 'started', old: 'started' })) {
    await assert.rejects(prepare(name, { from }), /needs a new release/);
    assert.equal(await prepare(name), state);
  }
});

test('a refused restore records nothing', async (scope) => {
  const { api, objects, prepare, record, from } = await namespaceOf(scope);
  await assert.rejects(prepare('next', { from }, { archive: { url: from } }), /an archive of the old cluster/);
  await assert.rejects(prepare('next', { from, reconciled: true }), /before the restore/);
  await assert.rejects(prepare('next', { from, to: 5 }), { code: 'NOT_IN_BACKUP' });
  await assert.rejects(prepare('next', { from, until: '14:03' }), /restore.until: expected/);
  await assert.rejects(prepare('next', { from, fromClaims: ['typo'] }), /no claim typo/);
  await api.save('persistentvolumeclaims', { metadata: { name: 'data-old-1' } });
  await assert.rejects(prepare('next', { from }), /data-old-1 may hold later/);
  await api.save('statefulsets', { metadata: { name: 'old' }, spec: { replicas: 1 } });
  await assert.rejects(prepare('next', { from }), /can still start pods/);
  await api.save('pods', { metadata: { name: 'old-4' } });
  await assert.rejects(prepare('next', { from }), /pod old-4 still exists/);
  objects.delete('configmaps/old-bootstrap');
  await assert.rejects(prepare('next', { from }), /old nodes are unknown/);
  await assert.rejects(prepare('next', { from, release: 'old' }), /not fenced/);
  assert.equal(await record('next').read(), undefined);
});

test('the value can be removed only after reconciliation, which is permanent', async (scope) => {
  const { prepare, start, from } = await namespaceOf(scope);
  for (const to of [2, 4, 4]) assert.equal(await prepare('next', { from, to }), 'restoring');
  await assert.rejects(prepare('next'), /not reconciled/);
  await start('next', 'second');
  await assert.rejects(prepare('next'), /not reconciled/);
  await assert.rejects(prepare('next', { from, to: 2 }), /needs a new release/);
  for (const reconciled of [false, true, true]) assert.equal(await prepare('next', { from, to: 4, reconciled }), 'started');
  await assert.rejects(prepare('next', { from, to: 4 }), /would stop its gateways/);
  assert.equal(await prepare('next'), 'started');
});

test('a replaced release does not start again, and is restored again only deliberately', async (scope) => {
  const { prepare, start, from } = await namespaceOf(scope);
  await prepare('next', { from });
  await assert.rejects(prepare('old'), /replaced by its restore next/);
  await assert.rejects(prepare('third', { from }), /next is already restoring/);
  await start('next', 'second');
  for (const value of [
    { from },
    { from, release: 'next' },
    { from, release: 'old', to: 4 },
    { fromClaims: ['data-old-0'], release: 'next' },
  ])
    await assert.rejects(prepare('third', value), /next is the latest release/);
  await assert.rejects(prepare('third', { fromClaims: ['data-next-0'], release: 'old' }), /its CA lacks later revocations/);
  assert.equal(await prepare('third', { from, release: 'next', to: 4 }), 'restoring');
  await assert.rejects(prepare('next', { from }), /replaced by its restore third/);
});

test('every volume gets the history of the first, until the release starts', async (scope) => {
  const { prepare, fill, start, record, saved, path, from } = await namespaceOf(scope);
  await prepare('next', { from });
  const reads = [await record('next').read()];
  const digest = await fill('next-0');
  assert.equal(digest?.length, 64);
  await assert.rejects(prepare('next', { from, to: 2 }), /already restored/);
  await assert.rejects(prepare('next', { from }, { archive: { url: pathToFileURL(path('other')).href } }), /marked as replaced by/);
  commit(saved.cluster, { count: 2, second: 3 });
  await saved.save();
  // This pod read the record before the first one finished, and the archive after it grew.
  assert.equal(await fill('next-1', { store: { ...record('next'), read: async () => reads.pop() ?? record('next').read() } }), digest);
  // A restarted container found an emptied volume, and gave it an identity.
  await cp(path('next-0', 'identity'), path('next-2', 'identity'));
  assert.equal(await fill('next-2'), digest);
  assert.equal(await fill('next-3'), undefined);

  const restoring = [await record('next').read()];
  await start('next', 'second');
  assert.equal(await fill('next-1'), digest);
  await rm(path('next-0'), { recursive: true });
  assert.equal(await fill('next-0'), undefined);
  await fill('next-0', { store: { ...record('next'), read: async () => restoring.pop() ?? record('next').read() } });
  assert.deepEqual(await readdir(path('next-0')), []);
});

test('a volume with the log of a node is never emptied', async (scope) => {
  const { prepare, fill, path, from } = await namespaceOf(scope);
  await prepare('next', { from });
  await mkdir(path('next-0', 'partition-0001'), { recursive: true });
  await assert.rejects(fill('next-0'), { code: 'NOT_EMPTY' });
  await writeFile(path('next-0', 'genesis'), '');
  await fill('next-0');
  assert.deepEqual(await readdir(path('next-0')), ['genesis', 'partition-0001']);
});

test('a survivor is exported only to nodes, and restores without an archive', async (scope) => {
  const { api, prepare, fill, configOf, context, record, lines, path } = await namespaceOf(scope);
  const authority = await Authority.make(scope);
  const tls = await authority.issue('/O=ledgerline-node/CN=next-0');
  const [port] = await freePorts(1);
  const peer = `127.0.0.1:${port}`;
  const node = { id: 'next-0', data: resolve('test/fixtures/release-2f08052/data') };
  const exported = serveVolume({ config: (await configOf('export', { node, tls, listen: { peer } })).file }, workContextOf(context));
  await Promise.race([exported, until('the export listens', () => lines.join().includes('exporting'))]);

  const admin = await authority.issue('/O=ledgerline-admin/CN=operator');
  const [ca, cert, key] = await Promise.all([admin.ca, admin.certificate, admin.key].map((file) => readFile(String(file))));
  const status = await new Promise((done, fail) => {
    get(`https://${peer}/`, { ca, cert, key, checkServerIdentity: () => undefined }, (response) => done(response.resume().statusCode)).on(
      'error',
      fail,
    );
  });
  assert.equal(status, 403);

  for (const name of ['data-old-0', 'data-old-1']) await api.save('persistentvolumeclaims', { metadata: { name } });
  await prepare('next', { fromClaims: ['data-old-0'], to: 41 });
  await assert.rejects(fill('next-0', { extra: { tls }, addressOf: () => peer }), { code: 'NOT_IN_BACKUP' });
  assert.equal(await record('old').successorOf(CLUSTER), undefined);
  await prepare('next', { fromClaims: ['data-old-0'] });
  assert.equal((await fill('next-0', { extra: { tls }, addressOf: () => peer }))?.length, 64);
  assert.match((await record('next').read())?.stored.report ?? '', /at offset 1 +40 .*were not read.*data-old-1/s);
  assert.ok(!(await readdir(path('next-0'))).includes('.restore'));
});

test('a survivor is combined with an archive that has a former key', async (scope) => {
  const { api, prepare, fill, configOf, context, record, start, lines, path } = await namespaceOf(scope);
  const old = await archiveOf(scope, { key: Buffer.alloc(32, 0xab) });
  await leaveNode(old, { base: 4 });
  await start('old', old.cluster.cluster);
  await api.save('persistentvolumeclaims', { metadata: { name: 'data-old-0' } });
  const tls = await (await Authority.make(scope)).issue('/O=ledgerline-node/CN=next-0');
  const peer = `127.0.0.1:${(await freePorts(1))[0]}`;
  const { file } = await configOf('export', { node: { id: 'next-0', data: join(old.directory, NODE) }, tls, listen: { peer } });
  const exported = serveVolume({ config: file }, workContextOf(context));
  await Promise.race([exported, until('the export listens', () => lines.join().includes('exporting'))]);

  for (const byte of ['ab', 'cd']) await writeFile(path(`${byte}.key`), byte.repeat(32));
  const archive = { url: pathToFileURL(path('unused')).href, keyFile: path('cd.key'), formerKeyFiles: [path('ab.key')] };
  await prepare('next', { from: old.archive.url, fromClaims: ['data-old-0'] }, { archive });
  assert.equal((await fill('next-0', { extra: { tls, archive }, addressOf: () => peer }))?.length, 64);
  const report = (await record('next').read())?.stored.report ?? '';
  // The archive ends with offset 12.
  assert.match(report, /\b16\b/);
  assert.doesNotMatch(report, /not fenced/);
});

test('a source after which the ledger continued is restored only with a confirmation', async (scope) => {
  for (const evidence of ['notice', 'record', 'no archive', 'stale copy']) {
    const { prepare, record, saved, path, ...rest } = await namespaceOf(scope);
    const copy = pathToFileURL(path('copy')).href;
    const [from, latest] = evidence === 'stale copy' ? [copy, rest.from] : [rest.from, evidence === 'no archive' ? 'none' : copy];
    const archives = evidence === 'stale copy' ? latest : `${latest}\n${from}`;
    if (evidence === 'notice') await (await noticesAt(from)).update(() => ({ movedTo: latest }));
    else await record('old').update((now) => now && recordOf({ ...now.stored, archives }));
    if (evidence === 'stale copy') {
      await cp(path('archive'), path('copy'), { recursive: true });
      commit(saved.cluster, { count: 2, second: 3 });
      await saved.save();
    }
    await assert.rejects(prepare('next', { from }), { hint: new RegExp(`restore.discard to \\["${latest}"]`) }, evidence);
    await assert.rejects(prepare('next', { from, discard: ['s3://other'] }), /the ledger continued/);
    assert.deepEqual([await record('next').read(), (await (await noticesAt(from)).read())?.replacedBy], [undefined, undefined]);
    for (const confirmation of [{ discard: [latest] }, { to: 2 }]) {
      assert.equal(await prepare('next', { from, ...confirmation }), 'restoring');
      assert.equal((await record('next').read())?.stored.omitted, latest);
    }
  }
});

test('a complete copy of the archive needs no confirmation, and marks the original too', async (scope) => {
  const { prepare, fill, record, path, from } = await namespaceOf(scope);
  await record('old').update((now) => now && recordOf({ ...now.stored, archives: from }));
  await cp(path('archive'), path('copy'), { recursive: true });
  await prepare('next', { from: pathToFileURL(path('copy')).href });
  await fill('next-0');
  assert.equal((await (await noticesAt(from)).read())?.replacedBy, pathToFileURL(path('unused')).href);
});

test('a restore in another namespace is refused, because the first has marked the archive', async (scope) => {
  const [here, there] = [await namespaceOf(scope), await namespaceOf(scope)];
  const { from } = here;
  await here.prepare('next', { from }, { archive: { url: pathToFileURL(here.path('mistyped')).href } });
  await here.prepare('next', { from });
  await assert.rejects(here.fill('next-0', { extra: { archive: { url: pathToFileURL(here.path('mistyped')).href } } }), /have changed/);
  await here.fill('next-0');
  for (const target of [{}, { to: 2 }])
    await assert.rejects(there.prepare('next', { from, ...target }), /another restore has marked the source, .*unused \(/);
  assert.equal(await there.prepare('next', { from, discard: [pathToFileURL(here.path('unused')).href] }), 'restoring');
});

test('a restore marks no unrelated ledger, and only warns if it cannot mark its source', async (scope) => {
  const { prepare, fill, record, lines, path, from } = await namespaceOf(scope);
  const { url } = (await regularArchive(scope, { entries: 1, clusterId: 'e'.repeat(64) })).archive;
  await (await noticesAt(from)).update(() => ({ replacedBy: url }));
  await mkdir(path('archive', 'notice-2.json'));
  assert.equal(await prepare('next', { from, discard: [url] }), 'restoring');
  await fill('next-0');
  assert.match((await record('next').read())?.stored.report ?? '', /not fenced/);
  assert.equal(await (await noticesAt(url)).read(), undefined);
  assert.match(lines.join(), /archive is not marked as replaced/);
});

test('without the hook, a pod neither starts an empty ledger nor restores twice', async (scope) => {
  const { prepare, fill, path, from } = await namespaceOf(scope);
  await prepare('next');
  await assert.rejects(fill('next-0'), /records no restore/);
  await prepare('next', { from });
  await writeFile(path('unused', 'archive.json'), '');
  await assert.rejects(fill('next-0'), /unused archive.url/);
  // A pod does not fence once the record has a digest, but it still checks the archive.
  await rm(path('unused', 'archive.json'));
  await fill('next-0');
  await writeFile(path('unused', 'archive.json'), '');
  await assert.rejects(fill('next-1'), /unused archive.url/);
});

test('a release cannot change the name of its ledger, except by a restore', async (scope) => {
  const { api, objects, context, prepare, record, from } = await namespaceOf(scope);
  const as = (owner: string, name: string, restore?: object) => {
    context.env.LEDGERLINE_HELM_RELEASE = owner;
    return prepare(name, restore);
  };
  await api.save('persistentvolumeclaims', { metadata: { name: 'data-old-0', labels: { 'app.kubernetes.io/instance': 'pay' } } });
  await assert.rejects(as('pay/ledgerline', 'renamed'), { hint: /set fullnameOverride to old/ });
  assert.equal(await as('pay/ledgerline', 'old'), 'started');
  objects.delete('persistentvolumeclaims/data-old-0');
  await assert.rejects(as('pay/ledgerline', 'renamed'), /would be another ledger/);
  assert.equal(await record('renamed').read(), undefined);
  assert.deepEqual([await as('pay/alias', 'second'), await as('other/ledgerline', 'third')], ['new', 'new']);
  assert.equal(await as('pay/ledgerline', 'renamed', { from }), 'restoring');
});

test('a release takes over only the names of its own ledger', async (scope) => {
  const { api, prepare, start, from } = await namespaceOf(scope);
  const takeOver = (name: string, restore?: object) => prepare('next', restore, {}, { formerNames: [name] });
  await start('other', 'another');
  for (const name of ['old', 'unknown']) await assert.rejects(takeOver(name), /was not restored from/);
  await assert.rejects(prepare('other', undefined, {}, { formerNames: ['unknown'] }), /was not restored from/);
  await assert.rejects(takeOver('other', { from }), /was not restored from other/);
  assert.equal(await takeOver('old', { from }), 'restoring');
  await start('next', 'restored');
  await takeOver('old', { from, reconciled: true });
  await api.save('statefulsets', { metadata: { name: 'old' } });
  await assert.rejects(takeOver('old'), /old is still installed/);
});

test('a restore needs the CRL of an external CA', async (scope) => {
  const { api, prepare, from } = await namespaceOf(scope);
  const restore = () => prepare('next', { from }, {}, { hasExternalCa: true });
  await api.save('configmaps', { metadata: { name: 'old-crl' } });
  await assert.rejects(restore(), /would lift the revocations/);
  await api.save('configmaps', { metadata: { name: 'next-crl' } });
  assert.equal(await restore(), 'restoring');
});

test('a pod marks the old cluster, and restores what it uploads during the wait', async (scope) => {
  const { prepare, fill, record, output, saved, from } = await namespaceOf(scope);
  const marks = async () => [await record('old').successorOf(CLUSTER), await (await noticesAt(from)).read()].map(Boolean);
  await prepare('next', { from });
  assert.deepEqual(await marks(), [false, false]);
  scope.mock.method(output, 'sleep').mock.mockImplementationOnce(async () => {
    assert.deepEqual(await marks(), [true, true]);
    commit(saved.cluster, { count: 2, second: 3 });
    await saved.save();
  });
  await fill('next-0');
  const { to, report = '' } = (await record('next').read())?.stored ?? {};
  assert.equal(to, '1:6@0');
  assert.match(report, /is paused/);
});

test('a restore that was recorded without a pause stays valid, whatever its values state about that', async (scope) => {
  const { prepare, record, from } = await namespaceOf(scope);
  const request = JSON.stringify({ from, to: [] });
  await record('next').update(() => recordOf({ state: 'started', cluster: 'second', request }));
  for (const more of [{}, { paused: false }, { paused: true }, { reconciled: true }])
    assert.equal(await prepare('next', { from, ...more }), 'started');
  assert.equal((await record('next').read())?.request, request);
  assert.equal(await prepare('next'), 'started');
});

test('a restore is reconciled only after it has started, and with its own values', async (scope) => {
  const { api, objects, prepare, fill, start, record, from } = await namespaceOf(scope);
  const restore = { from, to: 4 };
  await prepare('next', restore);
  await fill('next-0');
  assert.match((await record('next').read())?.stored.report ?? '', /is paused/);
  await assert.rejects(prepare('next', { from }), /already restored/);
  await assert.rejects(prepare('next', { ...restore, reconciled: true }), /before the restore/);
  await start('next', 'second');
  await api.save('deployments', { metadata: { name: 'next-reconcile' } });
  await assert.rejects(prepare('next', { from, reconciled: true }), /needs a new release/);
  await prepare('next', { ...restore, drill: false, laterClaims: ['data-old-0'] });
  assert.equal((await record('next').read())?.stored.reconciled, undefined);
  await prepare('next', { ...restore, reconciled: true });
  await assert.rejects(prepare('next'), /not reconciled/);
  objects.delete('deployments/next-reconcile');
  assert.equal(await prepare('next'), 'started');
});

test('a drill needs no stopped source, marks nothing, blocks no restore, and stays a drill', async (scope) => {
  const { api, objects, prepare, fill, start, record, from } = await namespaceOf(scope);
  const drill = { from, release: 'old', drill: true };
  const extra = { archive: undefined };
  await api.save('pods', { metadata: { name: 'old-0' } });
  await assert.rejects(prepare('old', drill), /needs a new release/);
  await assert.rejects(prepare('drill', drill, { archive: { url: from } }), /unused archive.url/);
  await assert.rejects(prepare('drill', drill, extra, { formerNames: ['old'] }), /formerNames/);
  for (const name of ['drill', 'unfinished']) await prepare(name, drill, extra);
  assert.equal((await fill('drill-0', { extra, store: record('drill') }))?.length, 64);
  await start('drill', 'copy');
  await api.save('pods', { metadata: { name: 'drill-0' } });
  await prepare('drill', { ...drill, reconciled: true }, extra);
  assert.deepEqual([await record('old').successorOf(CLUSTER), await (await noticesAt(from)).read()], [undefined, undefined]);
  assert.equal(await prepare('old'), 'started');
  for (const name of ['drill', 'unfinished'])
    for (const value of [undefined, { from }]) await assert.rejects(prepare(name, value), /is a drill/);
  objects.delete('pods/old-0');
  assert.equal(await prepare('next', { from }), 'restoring');
  await assert.rejects(prepare('next', drill), /is a real restore/);
});

test('a pod whose mark is refused records no ancestor', async (scope) => {
  const { prepare, fill, record, from } = await namespaceOf(scope);
  await prepare('next', { from });
  // A restore in another namespace writes its mark just before this one.
  scope.mock.method(Notices.prototype, 'update').mock.mockImplementationOnce(async (change) => {
    const notices = await noticesAt(from);
    await notices.update(() => ({ replacedBy: 'none' }));
    await notices.update(change);
  });
  await assert.rejects(fill('next-0'), /the ledger continued/);
  assert.equal(await record('old').successorOf(CLUSTER), undefined);
});
