// Every port of a node and a gateway gets more idle connections than the process may open files.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { appendFile, readdir } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import { Ledgerline } from '@ledgerline/client';
import { descriptorBudget } from '../../../cmd/shared/descriptor-budget.ts';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { needs } from '../../support/prerequisites.ts';
import { firstLine, MAIN, READY_MS, startCluster, until, variablesFor } from '../../support/processes.ts';

const OPEN_FILES = 200;
const skip = needs('Linux');
const deadlineMs = READY_MS;

function startLimited(t: TestContext, args: readonly string[], env: NodeJS.ProcessEnv = {}) {
  const child = spawn('/bin/sh', ['-c', `ulimit -n ${OPEN_FILES} && exec "$@"`, 'sh', process.execPath, MAIN, ...args], { env });
  t.after(() => child.kill('SIGKILL'));
  return child;
}

/** Opens connections one after the other, and leaves them open. Each is complete at `event`. */
async function leak(t: TestContext, event: string, open: () => Socket): Promise<void> {
  for (let count = 0; count < OPEN_FILES; count++) {
    const socket = open().resume();
    t.after(() => socket.destroy());
    await new Promise((resolve) => socket.once(event, resolve).on('error', resolve).once('close', resolve));
  }
}

async function leakHttp(t: TestContext, port: number): Promise<void> {
  await leak(t, 'data', () => {
    const socket = connect(port, '127.0.0.1');
    socket.write('GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n');
    return socket;
  });
  await leak(t, 'connect', () => connect(port, '127.0.0.1'));
}

for (const isTls of [false, true])
  test(`a node serves its storage, peers, clients and probes ${isTls ? 'with' : 'without'} TLS`, { skip }, async (t) => {
    // With two nodes, every commit needs the one under test.
    const cluster = await startCluster(t, { nodes: 2, isTls });
    const [metrics = 0] = await freePorts(1);
    await cluster.kill('n1');
    await appendFile(cluster.configFile('n1'), `metrics: { listen: ${metrics} }\n`);
    const node = startLimited(t, ['serve', '--config', cluster.configFile('n1')]);
    let log = '';
    node.stdout.on('data', (text) => {
      log += text;
    });
    await until('the node serves', () => log.includes('"serving"'));
    const { client, peer } = cluster.nodes()[0] ?? assert.fail();
    for (const address of [client, peer]) {
      const target = { host: '127.0.0.1', port: Number(address.split(':')[1]) };
      if (isTls) await leak(t, 'secureConnect', () => connectTls({ ...target, ALPNProtocols: ['h2'], rejectUnauthorized: false }));
      await leak(t, 'connect', () => connect(target));
    }
    await leakHttp(t, metrics);
    assert.equal((await fetch(`http://127.0.0.1:${metrics}/livez`)).status, 200);
    assert.ok((await readdir(`/proc/${node.pid}/fd`)).length < OPEN_FILES - 30, 'descriptors are left for storage');

    await cluster.kill('n2');
    cluster.startNode('n2');
    await using ledger = await Ledgerline.connect(`ledgerline://${client}`, { deadlineMs, ...cluster.connectTls });
    await ledger.submit({ type: 'order.v1', data: 'x' }, { deadlineMs });
    await ledger.snapshots().take();
    await until('the node has written a snapshot', () => log.includes('"snapshot-taken"'));
    assert.match(log, /"connection-limit","port":"peer"/);
  });

test('clients that wrote once and were never closed make room for new ones, and can write again', { skip }, async (t) => {
  const cluster = await startCluster(t, { nodes: 1, clientLimits: { connections: 6 } });
  const clients: Ledgerline[] = [];
  for (let count = 0; count < 8; count++) {
    const ledger = await Ledgerline.connect(cluster.url, { deadlineMs });
    t.after(() => ledger.close());
    clients.push(ledger);
    await ledger.submit({ type: 'order.v1', data: 'x' }, { deadlineMs });
  }
  assert.equal((await clients[0]?.submit({ type: 'order.v1', data: 'x' }, { deadlineMs }))?.offset, 9);
});

test('a gateway accepts a new caller, and finishes a request in flight', { skip }, async (t) => {
  const cluster = await startCluster(t, { nodes: 1 });
  const gateway = startLimited(t, ['gateway', '--listen', '127.0.0.1:0', '--request-timeout', '5m', '-o', 'json'], variablesFor(cluster));
  const { http } = JSON.parse(await firstLine(gateway)) as { readonly http: string };
  const port = Number(new URL(http).port);
  const body = '{"type":"order.v1","data":"x"}';
  let response = '';
  const slow = connect(port, '127.0.0.1').on('data', (text) => {
    response += text;
  });
  t.after(() => slow.destroy());
  slow.write('POST /v1/transactions HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n');
  slow.write(`Idempotency-Key: slow\r\nContent-Length: ${body.length}\r\n\r\n`);
  await leakHttp(t, port);
  assert.equal((await fetch(`${http}/livez`)).status, 200);
  slow.write(body);
  await until('the request is answered', () => response !== '' || slow.destroyed);
  assert.match(response, /^HTTP\/1.1 20/);
});

test('the shares of the open-file limit are those of the sizing guide', () => {
  assert.deepEqual(
    [1_024, 4_096, 65_536].map((limit) => descriptorBudget(limit)),
    [
      { incoming: 512, client: 384, oneClient: 288, peer: 64, metrics: 64, segmentFiles: 256, keyFiles: 128 },
      { incoming: 2_048, client: 1_728, oneClient: 1_296, peer: 256, metrics: 64, segmentFiles: 1_024, keyFiles: 512 },
      { incoming: 61_440, client: 61_120, oneClient: 45_840, peer: 256, metrics: 64, segmentFiles: 1_024, keyFiles: 512 },
    ],
  );
});
