// The files of a node or gateway hang, crawl or fill up. A cluster of one node stands for a fault on all nodes, because
// no failover can hide it.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { appendFile, cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { BasicTracerProvider } from '@opentelemetry/sdk-trace-base';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { faultyVolume } from '../../support/faulty-volume.ts';
import { startGateway } from '../../support/gateway.ts';
import { needs } from '../../support/prerequisites.ts';
import {
  commandInProcess,
  makeLeader,
  READY_MS,
  ready,
  startCluster,
  startCommand,
  temporaryDirectory,
  until,
} from '../../support/processes.ts';

const options = { skip: needs('GCC with glibc'), timeout: 300_000 };
const deadlineMs = READY_MS;

async function connect(t: TestContext, cluster: DevCluster): Promise<Ledgerline> {
  const ledger = await Ledgerline.connect(cluster.url, { deadlineMs, ...cluster.connectTls });
  t.after(() => ledger.close());
  return ledger;
}

function submit(ledger: Ledgerline) {
  return ledger.submit({ type: 'order.v1', data: 'x' }, { deadlineMs });
}

/** Unlike `DevCluster.kill`, this never follows up with SIGKILL. */
async function terminate(cluster: DevCluster, id: string): Promise<void> {
  process.kill(cluster.nodes().find((node) => node.id === id)?.pid ?? assert.fail(), 'SIGTERM');
  await until(`${id} exits`, () => !cluster.isRunning(id));
}

for (const fault of ['hung', 'slow', 'full'] as const)
  test(`commits continue while the volume of the log, audit log, trace, TLS files and archive is ${fault}`, options, async (t) => {
    const volume = await faultyVolume(t);
    const shared = await temporaryDirectory(t);
    await mkdir(join(shared, 'archive'));
    const archive = { url: `file://${shared}/archive` };
    const cluster = await DevCluster.prepare({ directory: shared, nodes: 1, partitions: 1, basePort: 0, isTls: true, archive });
    const config = join(await temporaryDirectory(t), 'node.yaml');
    const [log, audit] = [join(shared, 'node.log'), join(shared, 'audit.log')];
    const text = await readFile(cluster.configFile('n1'), 'utf8');
    await writeFile(config, `${text}log: { file: ${log} }\naudit: { file: ${audit} }\n`);
    const node = startCommand(['serve', '--config', config, '--trace', join(shared, 'trace')], { env: volume.env });
    const ledger = await connect(t, cluster);
    await submit(ledger);

    await volume.inject(fault, shared);
    // Longer than the reload interval of the certificates. Each round writes to both logs, and rotates them.
    const endsAt = performance.now() + (fault === 'hung' ? 16_000 : 5_000);
    let rounds = 0;
    await until('the rounds are over', async () => {
      await submit(ledger);
      if (++rounds <= 5) {
        await ledger.transferLeadership({ to: 'n1', deadlineMs });
        node.kill('SIGHUP');
      }
      return rounds >= 20 && performance.now() > endsAt;
    });
    const { offset } = await submit(await connect(t, cluster));

    await volume.heal();
    await until('the archive catches up', async () => (await ledger.status()).partitions[0]?.nodes[0]?.storage?.archive?.offset === offset);
    for (const event of ['trace-failed', 'log-settings-read', ...(fault === 'hung' ? ['certificates-refused', 'audit-recovered'] : [])])
      await until(`${event} is logged`, async () => (await readFile(log, 'utf8')).includes(`"${event}"`));
    await until('the audit log catches up', async () => /transfer/i.test(await readFile(audit, 'utf8')));
    assert.equal((await commandInProcess(['audit', 'verify', audit])).code, 0);

    await volume.inject(fault, shared);
    node.kill('SIGTERM');
    await until('the node exits', () => node.exitCode !== null || node.signalCode !== null);
  });

test('a node whose disk hangs exits on SIGTERM, as the leader and during its startup', options, async (t) => {
  const volume = await faultyVolume(t);
  const cluster = await startCluster(t, { env: volume.env });
  const ledger = await connect(t, cluster);
  await makeLeader(cluster, 'n1');
  // This includes its standard output.
  await volume.inject('hung', dirname(cluster.dataDirectory('n1')));
  const [{ offset }] = await Promise.all([submit(ledger), terminate(cluster, 'n1')]);
  assert.equal((await submit(ledger)).offset, offset + 1);

  await volume.inject('hung', join(cluster.dataDirectory('n1'), 'identity'));
  await writeFile(cluster.logFile('n1'), '');
  cluster.startNode('n1');
  await until('the node starts', async () => (await cluster.lastLines('n1', 100)).includes('"starting"'));
  await terminate(cluster, 'n1');
  assert.match(await cluster.lastLines('n1', 100), /"stop-timed-out"/);

  await volume.heal();
  cluster.startNode('n1');
  await ready(cluster, { everyNode: true });
});

test('a node flushes and closes its storage on SIGTERM although opening its archive hangs', options, async (t) => {
  const volume = await faultyVolume(t);
  const mount = join(await temporaryDirectory(t), 'archive');
  await mkdir(mount);
  const cluster = await startCluster(t, { nodes: 1, env: volume.env, archive: { url: `file://${mount}` } });
  await terminate(cluster, 'n1');
  // The node keeps trying to open an archive that is not a directory.
  await rm(mount, { recursive: true });
  await writeFile(mount, '');
  await writeFile(cluster.logFile('n1'), '');
  cluster.startNode('n1');
  const ledger = await connect(t, cluster);
  await volume.inject('hung', dirname(mount));
  const endsAt = performance.now() + 4_000;
  await until('an attempt has started', async () => (await submit(ledger)).offset > 0 && performance.now() > endsAt);
  await terminate(cluster, 'n1');
  assert.match(await cluster.lastLines('n1', 100), /"event":"stopped"/);
});

test('a node starts, commits and exits although nobody reads its log, and its collector hangs in DNS', options, async (t) => {
  const { env } = await faultyVolume(t);
  const directory = await temporaryDirectory(t);
  const cluster = await DevCluster.prepare({ directory, nodes: 1, partitions: 1, basePort: 0, env });
  t.after(() => cluster.stop('SIGKILL'));
  execFileSync('mkfifo', [join(directory, 'pipe')]);
  await appendFile(cluster.configFile('n1'), `log: { file: ../pipe }\ntracing: { endpoint: "http://hung.invalid/v1/traces" }\n`);
  cluster.startNode('n1');
  await using ledger = await Ledgerline.connect(cluster.url, { deadlineMs, tracer: new BasicTracerProvider().getTracer('shop') });
  const endsAt = performance.now() + 4_000;
  await until('exports have started', async () => (await submit(ledger)).offset > 10 && performance.now() > endsAt);
  await terminate(cluster, 'n1');
});

test('the lookups of a name that hangs do not delay those of other names', options, async (t) => {
  const { env } = await faultyVolume(t);
  const program = join(await temporaryDirectory(t), 'lookups.mjs');
  await writeFile(
    program,
    `import dns from 'node:dns';
    import { connect } from 'node:net';
    import { shareLookups } from '${new URL('../../../cmd/shared/shared-lookups.js', import.meta.url)}';
    shareLookups();
    for (let count = 0; count < 8; count++) connect(80, 'hung.invalid');
    const lookUp = () => new Promise((resolve) => dns.lookup('localhost', 4, (_, address) => resolve(address)));
    console.log(...(await Promise.all([lookUp(), lookUp()])), await lookUp());`,
  );
  const [output] = await once(startCommand([], { program, env }).stdout ?? assert.fail(), 'data');
  assert.equal(String(output), '127.0.0.1 127.0.0.1 127.0.0.1\n');
});

test('a gateway serves a new caller and exits while the volume of its tokens, TLS files and audit log hangs', options, async (t) => {
  const volume = await faultyVolume(t);
  const shared = await temporaryDirectory(t);
  const cluster = await startCluster(t, { nodes: 1, isTls: true });
  const tokens = join(shared, 'tokens');
  const created = await commandInProcess(['gateway', 'token', 'create', 'shop', '--role', 'writer', '--tokens', tokens]);
  assert.equal(created.code, 0, created.err);
  await cp(cluster.connectTls.tls?.ca ?? assert.fail(), join(shared, 'ca.crt'));
  const env = { ...volume.env, LEDGERLINE_TLS_CA: join(shared, 'ca.crt') };
  const gateway = await startGateway(t, cluster, { env, args: ['--tokens', tokens, '--audit-file', join(shared, 'audit.log')] });
  await volume.inject('hung', shared);
  const post = async (token: string): Promise<number> => {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json', 'idempotency-key': 'one' };
    return (await fetch(`${gateway.http}/v1/transactions`, { method: 'POST', headers, body: '{"type":"order.v1","data":"x"}' })).status;
  };
  assert.deepEqual(await Promise.all([post(created.out.trim()), post('unknown')]), [200, 401]);
  await until('the stall is logged', () => gateway.log().includes('"reload-stalled"'));
  await gateway.stop();
});
