// The archive check of `ledgerline doctor --config` on real archives in a directory, and the secrets of a debug bundle.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { stringify } from 'yaml';
import { machineArchiveFindings } from '../../../../../cmd/cli/doctor/archive.ts';
import { loadConfig } from '../../../../../cmd/server/server-config.ts';
import { freePorts } from '../../../../../cmd/testkit/dev-cluster.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../../../consensus/vocabulary/limits.ts';
import type { NodeId } from '../../../../../consensus/vocabulary/types.ts';
import { createArchive } from '../../../../../log/archive/archive.ts';
import { openStore } from '../../../../../log/archive/stores/open-store.ts';
import { openDataDirectory } from '../../../../../log/data-directory.ts';
import { nodeDisk } from '../../../../../log/disk/node-disk.ts';
import { writeArchiveRecord, writeArchiveSource } from '../../../../../log/identity/archive-source-file.ts';
import { clusterIdOf } from '../../../../../log/identity/genesis-file.ts';
import { commandInProcess, temporaryDirectory } from '../../../../support/processes.ts';

const GENESIS = '{"genesis":"of this cluster"}';
const OWN = clusterIdOf(GENESIS);
const OTHER = 'b'.repeat(64);

/** The files of the node n1, whose archive is the directory `archive`. */
async function nodeIn(context: TestContext) {
  const directory = await temporaryDirectory(context);
  const [file, data, path] = [join(directory, 'node.yaml'), join(directory, 'data'), join(directory, 'archive')];
  const url = pathToFileURL(path).href;
  const initialMembers = await freePorts(2).then(([client, peer]) => [
    { id: 'n1', client: `127.0.0.1:${client}`, peer: `127.0.0.1:${peer}` },
  ]);
  const configure = (archive: object | undefined, history?: object) =>
    writeFile(file, stringify({ node: { id: 'n1', data }, cluster: { initialMembers }, archive, history }));
  return {
    directory,
    file,
    data,
    path,
    url,
    configure,
    async bootstrap() {
      const opened = await openDataDirectory({
        disk: nodeDisk(),
        path: data,
        nodeId: 'n1' as NodeId,
        newIncarnation: () => '0'.repeat(32),
      });
      await opened.saveGenesis(GENESIS);
      await opened.close();
    },
    async archiveOf(cluster: string, key?: Uint8Array) {
      await rm(path, { recursive: true, force: true });
      const store = await openStore({ url }, { env: {}, isReadOnly: false });
      await createArchive(store, { cluster, partitions: 1, limits: DEFAULT_CLUSTER_LIMITS, earlier: [] }, { key });
      store.close();
    },
    async check(archive: object | undefined, { pid, history }: { readonly pid?: number; readonly history?: object } = {}) {
      await configure(archive, history);
      const found = await machineArchiveFindings({ config: await loadConfig(file, {}), env: {}, pid });
      return found.map(({ result, message }) => `${result} ${message.replaceAll(url, 'URL')}`).join('\n');
    },
  };
}

test('a missing directory fails the check, and the check creates nothing', async (context) => {
  const { directory, path, url, check } = await nodeIn(context);
  assert.equal(await check(undefined), '');
  assert.equal(await check({ url }), 'FAIL URL does not exist');
  assert.match(await check({ url }, { pid: process.pid }), /^FAIL .*does not exist/);
  assert.deepEqual(await readdir(directory), ['node.yaml']);
  await mkdir(path);
  assert.equal(await check({ url }), 'OK URL is reachable, and holds no archive yet');
  assert.equal(await check({ url }, { pid: process.pid }), 'WARN URL holds no archive, although the node is running');
  assert.deepEqual(await readdir(path), []);
});

test('a recorded archive that is missing fails the check, whether or not the node runs', async (context) => {
  const { data, path, url, check, archiveOf, bootstrap } = await nodeIn(context);
  await bootstrap();
  await writeArchiveRecord(nodeDisk(), data, { source: undefined, own: [{ settings: { url }, starts: [0] }] });
  const missing = 'FAIL the archive is missing: this node has used one at URL';
  assert.deepEqual([await check({ url }), await check({ url }, { pid: process.pid })], [missing, missing]);
  await mkdir(path);
  assert.deepEqual([await check({ url }), await check({ url }, { pid: process.pid })], [missing, missing]);
  assert.deepEqual(await readdir(path), []);
  await archiveOf(OWN);
  assert.equal(await check({ url }), 'OK URL is the archive of this cluster');
});

test('a previous archive is checked where the record or the history section locates it', async (context) => {
  const { directory, data, path, url, check, archiveOf, bootstrap } = await nodeIn(context);
  const [key, keyFile] = [randomBytes(32), join(directory, 'archive.key')];
  await writeFile(keyFile, key.toString('hex'));
  await bootstrap();
  await archiveOf(OWN, key);
  await writeArchiveRecord(nodeDisk(), data, { source: undefined, own: [{ settings: { url }, keyFile, starts: [0] }] });
  const previous = async (history: object) => (await check({ url: `${url}-new`, keyFile }, { history })).split('\n').slice(1);
  assert.deepEqual(await previous({}), ['OK URL is an earlier archive of this cluster, and the key fits']);
  await rename(path, `${path}-moved`);
  await mkdir(path);
  assert.deepEqual(await previous({}), ['FAIL URL no longer holds an earlier archive of this cluster']);
  assert.deepEqual(await previous({ lostThrough: { 1: 5 } }), ['WARN URL no longer holds an earlier archive of this cluster']);
  assert.deepEqual(await previous({ archives: [{ url: `${url}-moved`, movedFrom: url }] }), [
    'OK URL-moved is an earlier archive of this cluster, and the key fits',
  ]);
});

test('a previous archive may be missing if a newer one starts no later', async (context) => {
  const { data, url, check, archiveOf, bootstrap } = await nodeIn(context);
  await bootstrap();
  await archiveOf(OWN);
  const results = async (start: number) => {
    const own = [
      { settings: { url }, starts: [start] },
      { settings: { url: `${url}-old` }, starts: [5] },
    ];
    await writeArchiveRecord(nodeDisk(), data, { source: undefined, own });
    return (await check({ url })).match(/^\w+/gm);
  };
  assert.deepEqual(await results(5), ['OK']);
  assert.deepEqual(await results(6), ['OK', 'FAIL']);
});

test("the archive must be this cluster's", async (context) => {
  const { path, url, check, archiveOf, bootstrap } = await nodeIn(context);
  await archiveOf(OTHER);
  assert.equal(await check({ url }), 'WARN URL is the archive of cluster bbbbbbbbbbbb, and this node belongs to no cluster yet');
  await bootstrap();
  assert.equal(await check({ url }), `FAIL URL is the archive of cluster bbbbbbbbbbbb, not of cluster ${OWN.slice(0, 12)}`);
  await archiveOf(OWN);
  assert.equal(await check({ url }), 'OK URL is the archive of this cluster');
  await writeFile(join(path, 'archive.json'), '{');
  assert.match(await check({ url }), /^FAIL .*URL\/archive.json/);
});

test('a key that is wrong, missing or malformed fails the check', async (context) => {
  const { directory, url, check, archiveOf, bootstrap } = await nodeIn(context);
  const [key, keyFile] = [randomBytes(32), join(directory, 'archive.key')];
  await bootstrap();
  await archiveOf(OWN, key);
  assert.match(await check({ url }), /^FAIL .*encrypted/);
  assert.match(await check({ url, keyFile }), /^FAIL cannot read the key file/);
  for (const wrong of [randomBytes(32), randomBytes(31)]) {
    await writeFile(keyFile, wrong.toString('hex'));
    assert.match(await check({ url, keyFile }), /^FAIL .*key/);
  }
  await writeFile(keyFile, key.toString('hex'));
  assert.equal(await check({ url, keyFile }), 'OK URL is the archive of this cluster, and the key fits');
});

test('the archive from which a node was restored is checked without being configured', async (context) => {
  const { data, path, url, check, archiveOf, bootstrap } = await nodeIn(context);
  await bootstrap();
  await writeArchiveSource(nodeDisk(), data, { settings: { url }, earlier: [{ url, cluster: OTHER, through: [], restoredOffsets: [] }] });
  await archiveOf(OTHER);
  assert.equal(await check(undefined), 'OK URL is the archive from which this node was restored');
  await archiveOf(OWN);
  assert.equal(await check(undefined), 'FAIL URL no longer holds the archive from which this node was restored');
  await archiveOf(OTHER);
  await rename(path, `${path}-moved`);
  const history = { archives: [{ url: `${url}-moved`, movedFrom: url }] };
  assert.equal(await check(undefined, { history }), 'OK URL-moved is the archive from which this node was restored');
});

test('a debug bundle contains neither credentials nor the key, even if the key was given instead of its path', async (context) => {
  const { directory, file, url, configure } = await nodeIn(context);
  const key = randomBytes(32).toString('hex');
  await writeFile(join(directory, 'archive.key'), key);
  const env = { AWS_ACCESS_KEY_ID: 'planted-id', AWS_SECRET_ACCESS_KEY: 'planted-secret', AWS_SESSION_TOKEN: 'planted-token' };
  const endpoint = 'http://127.0.0.1/planted-path?planted-query';
  const keyFiles = [
    ['archive.key', key],
    [key, 'archive.key'],
  ];
  for (const [at, [keyFile, earlierKeyFile]] of keyFiles.entries()) {
    await configure({ url, keyFile, endpoint }, { archives: [{ url: `${url}-old`, keyFile: earlierKeyFile, endpoint }] });
    const out = join(directory, `${at}.tar.gz`);
    const { code, err } = await commandInProcess(['debug', 'bundle', '--config', file, '--out', out, '--timeout', '100ms'], { env });
    assert.equal(code, 0, err);
    const text = gunzipSync(await readFile(out)).toString();
    for (const part of ['"keyFile"', '"check": "archive"']) assert.ok(text.includes(part), `${part} is in the bundle`);
    for (const secret of [key, 'planted']) assert.ok(!text.includes(secret), `${secret} is not in the bundle`);
  }
});

test('a source without a known S3 endpoint or region is reported as not located', async (context) => {
  const { data, check, bootstrap } = await nodeIn(context);
  const url = 's3://bucket/first';
  await bootstrap();
  await writeArchiveSource(nodeDisk(), data, { settings: { url }, earlier: [{ url, cluster: OTHER, through: [], restoredOffsets: [] }] });
  assert.match(await check(undefined), /^FAIL .*no S3 endpoint or region/);
});
