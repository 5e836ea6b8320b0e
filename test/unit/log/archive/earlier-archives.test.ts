// How the nodes of a restored cluster record its earlier archives, and reach them. No test has S3 credentials, so none
// can send a request.
import assert from 'node:assert/strict';
import { rename } from 'node:fs/promises';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { ArchiveConnections, type ConnectionOptions } from '../../../../cmd/server/archive/archive-connections.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../../consensus/vocabulary/limits.ts';
import { emptyBase } from '../../../../log/format/log-end.ts';
import { writerOf } from '../../../support/archive-writer.ts';
import { temporaryDirectory } from '../../../support/processes.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

const GENESIS = { clusterId: 'c1'.repeat(32), formatVersion: 1, partitions: 1, limits: DEFAULT_CLUSTER_LIMITS, members: [] };
const EARLIER = { url: 'file:///earlier', cluster: 'd2'.repeat(32), through: [emptyBase()], restoredOffsets: [0] };
const SOURCE = { settings: { url: EARLIER.url }, earlier: [EARLIER] };
const WAITING = { code: 'STORE', message: /waiting for a restored node/ };

async function site(t: TestContext) {
  const url = pathToFileURL(await temporaryDirectory(t)).href;
  const config = { settings: { url }, keyFile: undefined, cacheBytes: 1024 };
  const timers = new VirtualTime();
  const missing: string[] = [];
  const connect = (options: Partial<ConnectionOptions>): ArchiveConnections => {
    const defaults = {
      config,
      history: undefined,
      previous: [],
      source: undefined,
      genesis: GENESIS,
      timers,
      env: {},
      mayPeerKnowEarlier: () => false,
    };
    const connections = new ArchiveConnections({ ...defaults, onEarlierMissing: (earlier) => missing.push(earlier.url), ...options });
    t.after(() => connections.close());
    return connections;
  };
  return { config, timers, missing, connect };
}

test('a joined node lets a restored node create the archive, however long ago it started', async (t) => {
  const { config, timers, missing, connect } = await site(t);
  const joined = connect({ mayPeerKnowEarlier: () => true });
  for (const ms of [3_600_000, 300_000]) {
    await timers.pass(ms);
    await assert.rejects(joined.openWritable(config, writerOf(config)), WAITING);
  }
  await connect({ source: SOURCE }).openWritable(config, writerOf(config));
  assert.deepEqual([(await joined.openWritable(config, writerOf(config))).identity.earlier[0]?.url, missing], [EARLIER.url, []]);
});

test('a joined node creates the archive in the end, and a restored node reports the missing link once', async (t) => {
  const { config, timers, missing, connect } = await site(t);
  const joined = connect({ mayPeerKnowEarlier: () => true });
  await assert.rejects(joined.openWritable(config, writerOf(config)), WAITING);
  await timers.pass(600_000);
  assert.deepEqual((await joined.openWritable(config, writerOf(config))).identity.earlier, []);
  const restored = connect({ source: SOURCE });
  await restored.openWritable(config, writerOf(config));
  await restored.openWritable(config, writerOf(config));
  assert.deepEqual(missing, [EARLIER.url]);
});

test('a joined node passes the links of the previous archive on to a new one', async (t) => {
  const [first, second, third] = await Promise.all([site(t), site(t), site(t)]);
  const previous = ({ config }: typeof first) => [{ ...config, starts: [0] }];
  await first.connect({ source: SOURCE }).openWritable(first.config, writerOf(first.config));
  await second.connect({ previous: previous(first) }).openWritable(second.config, writerOf(second.config));
  const { identity } = await third.connect({ previous: previous(second) }).openWritable(third.config, writerOf(third.config));
  assert.deepEqual(
    identity.earlier.map(({ url }) => url),
    [second.config.settings.url, first.config.settings.url, EARLIER.url],
  );
});

test('a listed archive is linked even if it is unreadable, unless the source is its copy', async (t) => {
  const [original, next] = await Promise.all([site(t), site(t)]);
  const { url } = original.config.settings;
  await original.connect({ genesis: { ...GENESIS, clusterId: EARLIER.cluster } }).openWritable(original.config, writerOf(original.config));
  const [copy, unreadable] = [`${url}-copy`, `${url}-unreadable`];
  await rename(new URL(url), new URL(copy));
  const source = { settings: { url: copy }, earlier: [{ ...EARLIER, url: copy }] };
  const archives = [url, unreadable].map((knownAs) => ({ knownAs, settings: { url: knownAs }, keyFile: undefined }));
  const restored = next.connect({ source, history: { archives, lostThrough: {} } });
  const { identity } = await restored.openWritable(next.config, writerOf(next.config));
  assert.deepEqual(
    identity.earlier.map((link) => link.url),
    [unreadable, copy],
  );
});

test('an earlier S3 archive is never requested from a default endpoint', async (t) => {
  const { connect } = await site(t);
  const open = (env: NodeJS.ProcessEnv) => connect({ source: SOURCE, env }).openEarlier({ ...EARLIER, url: 's3://bucket/first' });
  await assert.rejects(open({}), { code: 'STORE', message: /no S3 endpoint or region/, next: /AWS_ENDPOINT_URL_S3/ });
  await assert.rejects(open({ AWS_ENDPOINT_URL_S3: 'http://127.0.0.1:1' }), { code: 'STORE', message: /no S3 credentials/ });
});

test('a source that a backup names only by its URL is not requested from a default endpoint', async (t) => {
  const { connect } = await site(t);
  const earlier = { ...EARLIER, url: 's3://bucket/first' };
  const connections = connect({ source: { settings: { url: earlier.url }, earlier: [earlier] } });
  await assert.rejects(connections.openEarlier(earlier), { message: /no S3 endpoint or region/, next: /history\.archives/ });
});
