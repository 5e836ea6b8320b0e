// Checks reflection and SubmitOne on real nodes with independent tools: grpcurl runs the commands of docs/grpc.md, and
// protoc checks the descriptors.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { promisify } from 'node:util';
import { issue } from '../../../cmd/shared/authority.ts';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, READY_MS, ready, temporaryDirectory } from '../../support/processes.ts';

const SERVICES = 'grpc.health.v1.Health\nledgerline.client.v1.Ledger\n';

/** A command starts at the beginning of a line, and ends at the next command or at the end of its block. */
const COMMANDS = readFileSync('docs/grpc.md', 'utf8').match(/^grpcurl [\s\S]*?(?=\n(?:grpcurl |```))/gm) ?? [];
const [list = '', describe = '', health = '', open = '', pay = '', read = '', members = '', listWithTls = '', ...untested] = COMMANDS;

const execute = promisify(execFile);
const cleanups = new Cleanups();
after(() => cleanups.run());

/** Starts a node, and returns a function that runs a command of the page against it. */
async function startNode(isTls: boolean) {
  const directory = await temporaryDirectory(cleanups);
  const cluster = await DevCluster.prepare({ directory, nodes: 1, partitions: 1, basePort: 0, isTls });
  cleanups.after(() => cluster.stop('SIGKILL'));
  cluster.startNode('n1');
  await ready(cluster);
  const address = cluster.url.replace('ledgerline://', '');
  const run = async (command: string): Promise<string> =>
    (await execute('sh', ['-c', command.replace('127.0.0.1:7401', address)], { cwd: directory, timeout: READY_MS })).stdout;
  return { directory, address, run };
}

test('the commands of docs/grpc.md list and describe the services, and pay once', { skip: needs('grpcurl') }, async (t) => {
  const { directory, address, run } = await startNode(false);
  assert.deepEqual(untested, []);
  assert.equal(await run(list), SERVICES);
  assert.match(await run(describe), /\.ledgerline\.client\.v1\.Transaction transaction = 3;/);
  assert.equal(JSON.parse(await run(health)).status, 'SERVING');
  assert.equal(JSON.parse(await run(open)).result.offset, '1');
  const { result, entry, hello } = JSON.parse(await run(pay));
  const accounts = [
    { id: 'bank', balance: '-2500' },
    { id: 'alice', balance: '2500' },
  ];
  assert.deepEqual(result, { id: '1', offset: '2', entry: 1, accountOutcome: { accounts, legs: [{ to: 1, amount: '2500' }] } });
  assert.deepEqual([hello.node, Buffer.from(entry.digest, 'base64').length], ['n1', 32]);
  const retry = JSON.parse(await run(pay)).result;
  assert.deepEqual([retry.offset, retry.duplicate], ['2', true]);
  assert.equal(JSON.parse(await run(pay.replace('2500', '1'))).result.refusal.code, 'REFUSAL_CODE_KEY_REUSED');
  assert.match(await run(read), /"credits": "2500"/);
  assert.equal(JSON.parse(await run(members)).members[0].clientAddress, address);

  await t.test('the served descriptors equal those that protoc compiles', { skip: needs('protoc') }, async () => {
    const compiled = join(directory, 'compiled.protoset');
    await execute('protoc', ['-I', 'client-sdk', `--descriptor_set_out=${compiled}`, 'client.proto']);
    await run(`grpcurl -plaintext -protoset-out served.protoset ${address} describe ledgerline.client.v1.Ledger`);
    assert.ok(readFileSync(join(directory, 'served.protoset')).equals(readFileSync(compiled)));
  });
});

test('with TLS, a reader may use reflection, and SubmitOne checks the role', { skip: needs('grpcurl') }, async () => {
  const { directory, run } = await startNode(true);
  for (const role of ['reader', 'writer'] as const) await issue(join(directory, 'certs'), { name: role, role, days: 1 }, { isNew: true });
  const flags = /-cacert .* -authority n1/.exec(listWithTls)?.[0] ?? assert.fail();
  const as = (name: string, command: string) => run(command.replace('-plaintext', flags.replaceAll('operator', name)));
  assert.equal(await run(listWithTls), SERVICES);
  assert.equal(await as('reader', list), SERVICES);
  await assert.rejects(run(listWithTls.replace(/-cert .*\.key /, '')), /requires a client certificate/);
  await assert.rejects(as('reader', pay), /SubmitOne needs a certificate with O=ledgerline-writer/);
  assert.equal(JSON.parse(await as('writer', open)).result.refusal.code, 'REFUSAL_CODE_FORBIDDEN');
  assert.equal(JSON.parse(await as('operator', open)).result.offset, '1');
  assert.equal(JSON.parse(await as('writer', pay)).result.offset, '2');
});

test('the embedded descriptors are up to date, and protoc accepts the Java options', { skip: needs('protoc') }, async (t) => {
  const { stdout } = await execute('sh', ['rpc/reflection/descriptors.sh']);
  assert.ok(stdout === readFileSync('rpc/reflection/gen/descriptors.ts', 'utf8'), 'run make proto');
  const directory = await temporaryDirectory(t);
  await execute('protoc', ['-I', 'client-sdk', `--java_out=${directory}`, 'client.proto']);
  assert.ok(existsSync(join(directory, 'io/ledgerline/client/v1/SubmitOneRequest.java')));
});
