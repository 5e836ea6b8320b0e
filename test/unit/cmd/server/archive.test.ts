// The `archive` section of the configuration, its check, and the rules for opening the archive of a restored cluster.
import assert from 'node:assert/strict';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import type { ArchiveConfig } from '../../../../cmd/server/archive/archive-config.ts';
import { ArchiveConnections, type ConnectionOptions } from '../../../../cmd/server/archive/archive-connections.ts';
import { checkArchive } from '../../../../cmd/server/archive/check-archive.ts';
import { parseConfig } from '../../../../cmd/server/server-config.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../../consensus/vocabulary/limits.ts';
import { emptyBase } from '../../../../log/format/log-end.ts';
import { writerOf } from '../../../support/archive-writer.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

const MiB = 1024 * 1024;
const NODE = `node: { id: n1, data: data }
cluster: { initialMembers: [{ id: n1, peer: "127.0.0.1:7501", client: "127.0.0.1:7401" }] }
`;
const GENESIS = { clusterId: 'c1'.repeat(32), formatVersion: 1, partitions: 1, limits: DEFAULT_CLUSTER_LIMITS, members: [] };

const parse = (text: string, env: NodeJS.ProcessEnv = {}) => parseConfig(NODE + text, { file: '/etc/ledgerline/node.yaml', env });

test('each YAML example of the archive page can be appended to the shipped configuration', async () => {
  const [page, shipped] = await Promise.all(['docs/operating/archive.md', 'deploy/node.yaml'].map((file) => readFile(file, 'utf8')));
  const examples = [...(page ?? '').matchAll(/^```yaml\n(.*?)^```$/gms)].map(([, text]) => text);
  const { archive, history } = parseConfig([shipped, ...examples].join(''), { file: '/etc/ledgerline/node.yaml', env: {} });
  assert.equal(archive?.settings.url, 's3://acme-ledger/production');
  assert.equal(history?.archives[0]?.knownAs, 's3://acme-ledger/2025');
});

async function site(t: TestContext) {
  const path = await mkdtemp(join(tmpdir(), 'ledgerline-node-archive-'));
  t.after(() => rm(path, { recursive: true, force: true }));
  const config: ArchiveConfig = { settings: { url: pathToFileURL(path).href }, keyFile: undefined, cacheBytes: MiB };
  const connect = (options: Partial<ConnectionOptions>): ArchiveConnections => {
    const defaults = { config, history: undefined, previous: [], source: undefined, genesis: GENESIS, timers: new VirtualTime(), env: {} };
    const connections = new ArchiveConnections({
      ...defaults,
      mayPeerKnowEarlier: () => false,
      onEarlierMissing: () => assert.fail(),
      ...options,
    });
    t.after(() => connections.close());
    return connections;
  };
  return { path, config, connect };
}

const sourceAt = (url: string) => ({
  settings: { url },
  earlier: [{ url, cluster: 'd2'.repeat(32), through: [emptyBase()], restoredOffsets: [0] }],
});

test('the archive section is normalized, and its key file is relative to the configuration', () => {
  assert.equal(parse('').archive, undefined);
  assert.deepEqual(parse('archive: { url: s3://bucket/a/, region: eu-west-1, keyFile: key }').archive, {
    settings: { url: 's3://bucket/a', region: 'eu-west-1' },
    keyFile: '/etc/ledgerline/key',
    cacheBytes: 128 * MiB,
  });
  const variables = { LEDGERLINE_ARCHIVE_URL: 'file:///etc/ledgerline/data-archive' };
  assert.equal(parse('', variables).archive?.settings.url, variables.LEDGERLINE_ARCHIVE_URL);
});

test('the archive and earlier ones can be with any provider', () => {
  const { archive, history } = parse(`archive: { url: azblob://container/a/, credentials: instance, endpoint: "http://127.0.0.1:1/acme" }
history: { archives: [{ url: GS://bucket/b/, movedFrom: s3://bucket/b }] }`);
  assert.equal(archive?.settings.url, 'azblob://container/a');
  assert.deepEqual(history?.archives, [{ settings: { url: 'gs://bucket/b' }, keyFile: undefined, knownAs: 's3://bucket/b' }]);
});

test('an invalid archive section is refused without quoting a secret', () => {
  for (const [section, message] of [
    ['', /archive: the section is empty/],
    ['{ url: /mnt/archive }', /archive\.url: expected s3:/],
    ['{ url: "s3://id:hunter2@bucket/a" }', /archive\.url: .*must not contain credentials/],
    ['{ url: s3://bucket, endpoint: "https://id:hunter2@host" }', /archive\.endpoint: expected an HTTP/],
    ['{ url: s3://bucket, proxy: "http://id:hunter2@host" }', /archive\.proxy: expected an HTTP/],
    ['{ url: s3://bucket, serverSideEncryption: kms }', /archive\.serverSideEncryption: expected one of AES256/],
    ['{ url: s3://bucket, serverSideEncryption: AES256, kmsKeyId: a }', /archive\.kmsKeyId: expected no key/],
    ['{ url: gs://bucket, credentials: container }', /archive\.credentials: container applies only to S3; use instance/],
    ['{ url: azblob://container, serverSideEncryption: AES256 }', /archive\.serverSideEncryption: .*only to S3; .*container/],
    ['{ url: gs://bucket, kmsKeyId: a }', /archive\.kmsKeyId: .*only to S3; .*default key of the bucket/],
    ['{ url: azblob://container, credentials: instance }', /archive\.endpoint: .*names the account/],
    [
      '{ url: s3://bucket }\nhistory: { archives: [{ url: gs://bucket, credentials: container }] }',
      /history\.archives\[0\]\.credentials: /,
    ],
    [
      '{ url: "https://acme.blob.core.windows.net/container?sig=hunter2" }',
      /archive\.url: expected azblob:\/\/container\/prefix for Azure/,
    ],
    ['{ url: "AccountKey=hunter2;AccountName=acme" }', /archive\.url: expected azblob:/],
    ['{ url: "SharedAccessSignature=sig=hunter2&sv=1" }', /archive\.url: expected azblob:/],
    ['{ url: gcs://bucket }', /archive\.url: expected gs:\/\/bucket\/prefix for Google/],
    ['{ url: "file:///etc/ledgerline/data" }', /outside node\.data/],
    ['{ url: "file:///etc/ledgerline/x/../data/archive" }', /outside node\.data/],
  ] as const) {
    assert.throws(
      () => parse(`archive: ${section}`),
      (error: Error) => message.test(error.message) && !error.message.includes('hunter2'),
    );
  }
});

test('with an archive, the sizes of the log are derived from retention.bytes', () => {
  const sizes = (storage: string, archive = 'archive: { url: s3://bucket }') => {
    const config = parse(`storage: { ${storage} }\n${archive}`);
    const { retention, snapshotIntervalBytes } = config.storage;
    return [config.segmentBytes, snapshotIntervalBytes, 'bytes' in retention ? retention.bytes : undefined].map(
      (bytes) => bytes && bytes / MiB,
    );
  };
  assert.deepEqual(sizes('retention: { bytes: 16MiB }'), [2, 1, 8]);
  assert.deepEqual(sizes('retention: { bytes: 10GiB }'), [64, 24, 10_016]);
  assert.deepEqual(sizes('retention: { bytes: 4MiB }, snapshotInterval: 2MiB'), [1, 2, 2]);
  assert.deepEqual(sizes('retention: snapshot'), [undefined, 24, undefined]);
  assert.deepEqual(sizes('retention: { bytes: 16MiB }', ''), [undefined, 24, 16]);
});

test('the configuration check reads the key file', async (t) => {
  const { path, config } = await site(t);
  const keyFile = join(path, 'key');
  await writeFile(keyFile, 'short');
  await assert.rejects(checkArchive({ ...config, keyFile }, undefined), { code: 'CONFIG', message: /^archive\.keyFile: .*32-byte key/ });
  await writeFile(keyFile, 'ab'.repeat(32));
  await checkArchive({ ...config, keyFile }, undefined);
});

test('a restored cluster does not write to its source, even if that is empty', async (t) => {
  const { path, config, connect } = await site(t);
  const source = sourceAt(config.settings.url);
  await assert.rejects(connect({ source }).openWritable(config, writerOf(config)), { code: 'OTHER_HISTORY', next: /new, empty location/ });
  await assert.rejects(checkArchive(config, source), { code: 'CONFIG', message: /^archive\.url: / });
  assert.deepEqual(await readdir(path), []);
});

test('a running node does not create the directory of its archive', async (t) => {
  const { path, connect } = await site(t);
  const config = parse(`archive: { url: "${pathToFileURL(path)}/a/b" }`).archive ?? assert.fail('an archive');
  await assert.rejects(connect({ config }).openWritable(config, writerOf(config)), { code: 'STORE', message: /does not exist/ });
  assert.deepEqual(await readdir(path), []);
});
