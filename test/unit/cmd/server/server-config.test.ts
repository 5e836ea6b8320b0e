// The server configuration: accepted values, and the error for each mistake.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import iconv from 'iconv-lite';
import { loadConfig, parseConfig, type ServerConfig } from '../../../../cmd/server/server-config.ts';
import { DEFAULT_STORAGE_OPTIONS } from '../../../../consensus/ports/storage-options.ts';
import { DEFAULT_CLUSTER_LIMITS } from '../../../../consensus/vocabulary/limits.ts';
import { DEFAULT_CLIENT_LIMITS } from '../../../../rpc/limits/client-usage.ts';

const FILE = '/etc/ledgerline/n1.yaml';
const GOOD = `
node: { id: n1, data: data }
cluster:
  initialMembers:
    - { id: n1, peer: "10.0.0.1:7501", client: "10.0.0.1:7401" }
    - { id: n2, peer: "10.0.0.2:7501", client: "10.0.0.2:7401" }
`;

function parse(text: string, env: NodeJS.ProcessEnv = {}): ServerConfig {
  return parseConfig(text, { file: FILE, env });
}

function refusal(text: string, env: NodeJS.ProcessEnv = {}): string {
  try {
    parse(text, env);
  } catch (error) {
    assert.ok(error instanceof Error);
    return error.message;
  }
  assert.fail('the configuration was accepted');
}

test('a minimal configuration is completed with defaults', () => {
  const config = parse(GOOD);
  assert.deepEqual(config.node, { id: 'n1', data: '/etc/ledgerline/data' });
  assert.deepEqual(config.listen, { client: '10.0.0.1:7401', peer: '10.0.0.1:7501' });
  assert.equal(config.cluster.partitions, 1);
  assert.deepEqual(config.cluster.limits, DEFAULT_CLUSTER_LIMITS);
  assert.deepEqual(config.log, { level: 'info' });
  assert.deepEqual(config.storage, DEFAULT_STORAGE_OPTIONS);
});

test('the path of the log file is relative to the configuration file', () => {
  assert.deepEqual(parse(`${GOOD}log: { file: logs/n1 }\n`).log, { level: 'info', file: '/etc/ledgerline/logs/n1' });
  assert.equal(parse(GOOD, { LEDGERLINE_LOG_FILE: '/var/log/n1' }).log.file, '/var/log/n1');
  assert.match(refusal(`${GOOD}log: { file: "" }\n`), /log\.file: expected the path of a file/);
});

test('the audit log is at the configured path, or in the systemd logs directory of the unit', () => {
  const variables = { LOGS_DIRECTORY: '/var/log/ledgerline:/var/log/other' };
  assert.equal(parse(GOOD).audit.file, undefined);
  assert.equal(parse(GOOD, variables).audit.file, '/var/log/ledgerline/audit.log');
  assert.equal(parse(`${GOOD}audit: { file: audit.log }\n`, variables).audit.file, '/etc/ledgerline/audit.log');
  assert.equal(parse(GOOD, { ...variables, LEDGERLINE_AUDIT_FILE: '/audit' }).audit.file, '/audit');
  // The next start would reject a data directory that contains this file.
  assert.match(refusal(`${GOOD}audit: { file: data/audit.log }\n`), /audit\.file: expected a file outside node\.data, found/);
  assert.equal(parse(`${GOOD}audit: { file: data-audit.log }\n`).audit.file, '/etc/ledgerline/data-audit.log');
  assert.match(refusal(`${GOOD}audit: { file: 1 }\n`), /audit\.file: expected the path of a file, found 1/);
});

test('tracing is enabled only if a URL is configured', () => {
  const endpoint = 'http://127.0.0.1:4318/v1/traces';
  assert.deepEqual(parse(GOOD).tracing, {});
  assert.deepEqual(parse(`${GOOD}tracing: { endpoint: "${endpoint}" }\n`).tracing, { endpoint });
  assert.deepEqual(parse(GOOD, { LEDGERLINE_TRACING_ENDPOINT: endpoint }).tracing, { endpoint });
  for (const wrong of ['127.0.0.1:4318', 'grpc://127.0.0.1:4317'])
    assert.match(
      refusal(`${GOOD}tracing: { endpoint: "${wrong}" }\n`),
      /tracing\.endpoint: expected the URL of an OTLP traces endpoint, .*found/,
    );
});

test('metrics are off without an address, and a bare port binds to loopback', () => {
  assert.deepEqual(parse(GOOD).metrics, {});
  assert.deepEqual(parse(`${GOOD}metrics: { listen: 7601 }\n`).metrics, { listen: '127.0.0.1:7601' });
  assert.deepEqual(parse(GOOD, { LEDGERLINE_METRICS_LISTEN: '7601' }).metrics, { listen: '127.0.0.1:7601' });
  assert.deepEqual(parse(`${GOOD}metrics: { listen: "[::]:7601" }\n`).metrics, { listen: '[::]:7601' });
  assert.match(refusal(`${GOOD}metrics: { listen: 70000 }\n`), /metrics\.listen: expected host:port.*found 70000/);
});

test('TLS file paths are relative to the configuration file, and all three are required', () => {
  const files = 'tls: { ca: ca.crt, certificate: n1.crt, key: keys/n1.key }\n';
  const at = '/etc/ledgerline';
  assert.deepEqual(parse(`${GOOD}${files}`).tls, { ca: `${at}/ca.crt`, certificate: `${at}/n1.crt`, key: `${at}/keys/n1.key` });
  assert.equal(parse(`${GOOD}${files}`, { LEDGERLINE_TLS_KEY: '/run/key' }).tls?.key, '/run/key');
  assert.match(refusal(`${GOOD}tls: { ca: ca.crt, key: n1.key }\n`), /tls\.certificate: expected the path of a PEM or DER file/);
  assert.equal(parse(GOOD).tls, undefined);
  assert.equal(parse(`${GOOD}${files.replace(' }', ', plain: accepted }')}`).tls?.plain, 'accepted');
  assert.match(refusal(`${GOOD}${files.replace(' }', ', plain: true }')}`), /tls\.plain: expected accepted, or omit the key, found true/);
});

test('client resources are limited by default, and rates only if configured', () => {
  assert.deepEqual(parse(GOOD).limits, DEFAULT_CLIENT_LIMITS);
  const { limits } = parse(`${GOOD}limits: { streams: 5, bytesPerSecond: 20MiB }\n`);
  assert.deepEqual(limits, { ...DEFAULT_CLIENT_LIMITS, streams: 5, bytesPerSecond: 20 * 1024 * 1024 });
  assert.match(refusal(`${GOOD}limits: { connections: 0 }\n`), /limits\.connections: expected a whole number from 1 to/);
  assert.match(
    refusal(`${GOOD}limits: { bytesPerSecond: 1KiB }\n`),
    /limits\.bytesPerSecond: expected a size.*at least 1MiB, found "1KiB"/,
  );
});

test('JSON is read as well', () => {
  const json = JSON.stringify({ node: { id: 'a', data: '/d' }, cluster: { initialMembers: [{ id: 'a', peer: 'h:1', client: 'h:2' }] } });
  assert.equal(parse(json).node.id, 'a');
});

test('environment variables override the file, and their errors name the variable', () => {
  const config = parse(GOOD, {
    LEDGERLINE_NODE_ID: 'n2',
    LEDGERLINE_STORAGE_RETENTION: 'snapshot',
    LEDGERLINE_LISTEN_CLIENT: '0.0.0.0:9',
    LEDGERLINE_LOG_LEVEL: 'debug',
  });
  assert.equal(config.node.id, 'n2');
  assert.deepEqual(config.listen, { client: '0.0.0.0:9', peer: '10.0.0.2:7501' });
  assert.equal(config.log.level, 'debug');
  assert.deepEqual(config.storage.retention, { keep: 'snapshot' });
  assert.match(
    refusal(GOOD, { LEDGERLINE_LISTEN_PEER: 'nowhere' }),
    /^LEDGERLINE_LISTEN_PEER: listen\.peer: expected host:port.*found "nowhere"/,
  );
});

test('each error names the file, the key and the expected value', () => {
  const cases: readonly (readonly [string, RegExp])[] = [
    [GOOD.replace('id: n1, data', 'id: N1, data'), /node\.id: expected 1 to 64 characters.*found "N1"/],
    [GOOD.replace('id: n1, data', 'id: n9, data'), /node\.id: expected one of cluster\.initialMembers \(n1, n2\), found 'n9'/],
    [GOOD.replace('data: data', 'data: 5'), /node\.data: expected the path of a directory, found 5/],
    [GOOD.replace('node: { id: n1, data: data }', ''), /node: expected a section with keys, found nothing/],
    [GOOD.replace('10.0.0.2:7501', '10.0.0.2'), /cluster\.initialMembers\.1\.peer: expected host:port.*found "10\.0\.0\.2"/],
    [GOOD.replace('10.0.0.2:7501', '10.0.0.2:70000'), /cluster\.initialMembers\.1\.peer: expected host:port/],
    [GOOD.replace('10.0.0.2:7501', '10.0.0.2:0'), /cluster\.initialMembers\.1\.peer: expected host:port/],
    [GOOD.replace('id: n2', 'id: n1'), /cluster\.initialMembers\.1\.id: expected a unique value, found 'n1'/],
    [GOOD.replace('10.0.0.2:7401', '10.0.0.1:7401'), /initialMembers\.1\.client: expected a unique value/],
    [`${GOOD}  partitions: 0\n`, /cluster\.partitions: expected a whole number from 1 to 64, found 0/],
    [`${GOOD}  partitions: many\n`, /cluster\.partitions: expected a whole number from 1 to 64, found "many"/],
    [`${GOOD}  limits: { locksMax: 0 }\n`, /cluster\.limits\.locksMax: expected a whole number/],
    [`${GOOD}  limits: { lockMax: 5 }\n`, /cluster\.limits\.lockMax: unknown key/],
    [
      `${GOOD}nodes: 3\n`,
      /nodes: unknown key; expected node, listen, cluster, storage, archive, tls, log, audit, limits, metrics, tracing/,
    ],
    [`${GOOD}storage: { retention: some }\n`, /storage\.retention: expected everything, snapshot, .*found "some"/],
    [`${GOOD}storage: { retention: { bytes: 10GiB, age: 1d } }\n`, /storage\.retention: expected everything/],
    [`${GOOD}storage: { spaceReserve: lots }\n`, /storage\.spaceReserve: expected a size with its unit, e\.g\. 256MiB, found "lots"/],
    [`${GOOD}storage: { snapshotInterval: 1KiB }\n`, /storage\.snapshotInterval: expected a size/],
    [`${GOOD}log: { level: loud }\n`, /log\.level: expected one of trace/],
    ['', /expected the keys node and cluster, found nothing/],
    ['[]', /expected the keys node and cluster/],
    ['node: {', /n1\.yaml:\d+: not YAML or JSON/],
  ];
  for (const [text, expected] of cases) {
    const message = refusal(text);
    assert.match(message, expected);
    assert.ok(message.startsWith(FILE), message);
  }
});

const JOINING = `
node: { id: n4, data: data }
listen: { client: "10.0.0.4:7401", peer: "10.0.0.4:7501" }
cluster:
  join: ["10.0.0.1:7501", "n2:7501"]
`;

test("a joining node specifies running nodes and its own addresses, and other settings default to the cluster's", () => {
  const config = parse(JOINING);
  assert.deepEqual(config.cluster, {
    kind: 'join',
    join: ['10.0.0.1:7501', 'n2:7501'],
    partitions: undefined,
    limits: {},
    acknowledge: undefined,
  });
  assert.deepEqual(config.listen, { client: '10.0.0.4:7401', peer: '10.0.0.4:7501' });
  const { cluster } = parse(`${JOINING}  partitions: 4\n  limits: { locksMax: 7 }\n  acknowledge: durable\n`);
  assert.deepEqual([cluster.partitions, cluster.limits, cluster.acknowledge], [4, { locksMax: 7 }, 'durable']);
});

test('a node must either bootstrap or join, and missing join settings are reported', () => {
  const cases: readonly (readonly [string, RegExp])[] = [
    [`${GOOD}  join: ["10.0.0.1:7501"]\n`, /cluster: expected initialMembers, to bootstrap a new cluster, or join, .*found both/],
    ['node: { id: n1, data: data }\ncluster: { partitions: 1 }\n', /cluster: expected initialMembers, .*or join, .*found neither/],
    [JOINING.replace('["10.0.0.1:7501", "n2:7501"]', '[]'), /cluster\.join: expected at least one peer address/],
    [JOINING.replace('n2:7501', 'n2'), /cluster\.join\.1: expected host:port.*found "n2"/],
    [JOINING.replace(', peer: "10.0.0.4:7501"', ''), /listen\.peer: expected host:port, since a node with cluster\.join has no default/],
    [`${JOINING}  limits: { locksMax: 0 }\n`, /cluster\.limits\.locksMax: expected a whole number/],
  ];
  for (const [text, expected] of cases) assert.match(refusal(text), expected);
});

test('several errors are reported at once', () => {
  assert.equal(refusal(GOOD.replace('id: n1, data: data', 'id: N1, data: 5')).split('\n').length, 2);
});

test('a missing file is reported', async () => {
  await assert.rejects(loadConfig('/nowhere/at/all.yaml', {}), /\/nowhere\/at\/all\.yaml: cannot be read: ENOENT/);
});

test('retention keeps everything, or is bounded by a snapshot, a size or an age', () => {
  const retentionOf = (text: string) => parse(`${GOOD}storage: { retention: ${text} }\n`).storage.retention;
  assert.deepEqual(retentionOf('everything'), { keep: 'everything' });
  assert.deepEqual(retentionOf('snapshot'), { keep: 'snapshot' });
  assert.deepEqual(retentionOf('{ bytes: 10GiB }'), { keep: 'bytes', bytes: 10 * 1024 ** 3 });
  assert.deepEqual(retentionOf('{ age: 30d }'), { keep: 'age', ms: 30 * 86_400_000 });
  const { storage } = parse(`${GOOD}storage: { snapshotInterval: 1MiB, spaceReserve: 0, scrubRate: 0 }\n`);
  assert.deepEqual(storage, {
    retention: { keep: 'everything' },
    snapshotIntervalBytes: 1048576,
    spaceReserveBytes: 0,
    scrubBytesPerSecond: 0,
  });
});

test('storage.keyMemory is a size, and 0 cannot be mistaken for no limit', () => {
  assert.equal(parse(`${GOOD}storage: { keyMemory: 8GiB }\n`).storage.keyMemoryBytes, 8 * 1024 ** 3);
  for (const value of ['0', '512', '20%'])
    assert.match(refusal(`${GOOD}storage: { keyMemory: ${value} }\n`), /storage\.keyMemory: expected/);
});

test('a duration or size without a unit is rejected with a suggestion, unless it is unambiguous', () => {
  const storage = (text: string): string => `${GOOD}storage: { ${text} }\n`;
  assert.match(
    refusal(storage('retention: { age: 30 }')),
    /storage\.retention\.age: expected a time with its unit, e\.g\. 30d for 30 days, found 30$/,
  );
  assert.match(
    refusal(storage('retention: { bytes: 10 }')),
    /storage\.retention\.bytes: expected a size with its unit, e\.g\. 10GiB, found 10$/,
  );
  // A rate without a unit has always been valid.
  assert.equal(parse(storage('scrubRate: 16384')).storage.scrubBytesPerSecond, 16_384);
  for (const key of ['snapshotInterval', 'spaceReserve']) {
    assert.match(
      refusal(storage(`${key}: 256`)),
      new RegExp(`storage\\.${key}: expected a size with its unit, e\\.g\\. \\d+MiB, found 256$`),
    );
  }
  assert.deepEqual(parse(storage('retention: { age: 2592000000 }')).storage.retention, { keep: 'age', ms: 2_592_000_000 });
  assert.equal(parse(storage('spaceReserve: 268435456')).storage.spaceReserveBytes, 268_435_456);
});

test('the data directory may be in the home directory, in the file and in the variable', () => {
  const home = join(homedir(), 'ledgerline-of-a-test');
  assert.equal(parse(GOOD.replace('data: data', 'data: ~/ledgerline-of-a-test')).node.data, home);
  assert.equal(parse(GOOD, { LEDGERLINE_NODE_DATA: '$HOME/ledgerline-of-a-test' }).node.data, home);
  assert.match(refusal(GOOD.replace('data: data', 'data: $DATA/n1')), /n1\.yaml: node\.data: '\$DATA\/n1' begins with \$DATA/);
});

test('a file is UTF-8, and a data directory with a garbled name stays in use', async (context) => {
  const directory = await mkdtemp(join(tmpdir(), 'config-'));
  context.after(() => rm(directory, { recursive: true }));
  const file = join(directory, 'n1.yaml');
  const text = GOOD.replace('data: data', 'data: comptabilité');
  const dataOf = async (bytes: Uint8Array): Promise<string> => {
    await writeFile(file, bytes);
    return (await loadConfig(file, {})).node.data;
  };
  assert.equal(await dataOf(Buffer.from(`\ufeff${text}`)), join(directory, 'comptabilité'));
  for (const encoding of ['utf-16le', 'utf-16be'])
    for (const addBOM of [true, false]) await assert.rejects(dataOf(iconv.encode(text, encoding, { addBOM })), /save the file as UTF-8/);
  await assert.rejects(dataOf(iconv.encode(text, 'windows-1252')), /n1\.yaml: cannot be read: line 2 is not UTF-8: save the file as UTF-8/);
  await assert.rejects(dataOf(Buffer.from(text.replaceAll('\n', '\r'))), /lines end with CR alone: save the file with LF or CRLF/);
  // Versions before 0.1.0 created the directory under a garbled name, and the node must keep using it.
  await mkdir(join(directory, 'comptabilit\ufffd'));
  assert.equal(await dataOf(Buffer.from(text)), join(directory, 'comptabilit\ufffd'));
  await mkdir(join(directory, 'comptabilité'));
  await writeFile(join(directory, 'comptabilité', 'identity'), '');
  assert.equal(await dataOf(Buffer.from(text)), join(directory, 'comptabilité'));
});

test('the documented example is accepted and shows the defaults', () => {
  const config = parse(readFileSync('deploy/node.yaml', 'utf8'));
  assert.deepEqual(config.cluster.limits, DEFAULT_CLUSTER_LIMITS);
  assert.deepEqual(config.storage, DEFAULT_STORAGE_OPTIONS);
  assert.ok(config.cluster.kind === 'form');
  assert.equal(config.cluster.initialMembers.length, 3);
});

test('the retired keys change nothing, and an unsafe value is reported', () => {
  const text = (value: boolean) => `${GOOD}archive: { url: "file:///a", mustExist: ${value} }
accounts: { hideCompactedTags: ${value} }
`;
  const plain = parse(`${GOOD}archive: { url: "file:///a" }
`);
  assert.deepEqual(parse(text(true), { LEDGERLINE_HIDE_COMPACTED_TAGS: 'true' }), plain);
  const { notices = [], ...rest } = parse(text(false));
  assert.deepEqual([rest, notices.length], [plain, 2]);
});

test('account limits need the role admin, unless the configuration names writer', () => {
  assert.equal(parse(GOOD).accounts.limitsRole, 'admin');
  assert.equal(parse(`${GOOD}accounts: { limitsRole: writer }\n`).accounts.limitsRole, 'writer');
  assert.match(refusal(`${GOOD}accounts: { limitsRole: reader }\n`), /accounts\.limitsRole: expected one of admin, writer, found "reader"/);
});

test('the memory for accounts is a size with a unit', () => {
  assert.equal(parse(`${GOOD}accounts: { memory: 2.5GiB }\n`).storage.accountsMemoryBytes, 2.5 * 1024 ** 3);
  for (const value of ['2048', '0', '1KiB', 'lots'])
    assert.match(refusal(`${GOOD}accounts: { memory: ${value} }\n`), /accounts\.memory: expected a size with its unit, e\.g\. 2GiB/);
});

test('preferred leaders are a list of node ids, and an empty list is the default', () => {
  const raft = (value: string): string => `${GOOD}raft: { preferredLeaders: ${value} }\n`;
  assert.deepEqual(parse(raft('[n1, n9]')).raft?.preferredLeaders, ['n1', 'n9']);
  assert.equal(parse(raft('[]')).raft?.preferredLeaders, undefined);
  assert.match(refusal(raft('n1')), /raft\.preferredLeaders: expected a list of node ids/);
  assert.match(refusal(raft('[N1]')), /raft\.preferredLeaders.*expected 1 to 64 characters/);
});

test('the raft section is parsed into ticks, and its two durations are validated against each other', () => {
  const raft = (keys: string): string => `${GOOD}raft: { ${keys} }\n`;
  assert.deepEqual([parse(GOOD).raft, parse(`${GOOD}raft:\n`).raft], [undefined, undefined]);
  assert.deepEqual(parse(raft('electionTimeout: 4s')).raft, { electionTicks: 160, heartbeatTicks: 4 });
  assert.deepEqual(parse(raft('electionTimeout: 1.5s, heartbeatInterval: 500ms')).raft, { electionTicks: 60, heartbeatTicks: 20 });
  for (const value of ['275ms', '4025ms', '310ms', '2000', 'soon'])
    assert.match(refusal(raft(`electionTimeout: ${value}`)), /raft\.electionTimeout: expected a duration with its unit, from 300ms to 4s/);
  assert.match(refusal(raft('heartbeatInterval: 75ms')), /raft\.heartbeatInterval: expected a duration with its unit, from 100ms to 1s/);
  assert.match(refusal(raft('heartbeatInterval: 125ms')), /raft\.heartbeatInterval: expected at most a third of .*, which is 300ms/);
  assert.match(refusal(raft('election: 2s')), /raft.*election/);
});
