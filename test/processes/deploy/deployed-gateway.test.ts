// Starts the gateway as the Compose file and the systemd unit do, after the commands of deploy/README.md or of a manual
// installation. Only the addresses and the root of the paths are replaced. The containers suite runs the image.
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import type { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { tlsFilesOf } from '../../../cmd/testkit/dev-tls.ts';
import { checkPayment } from '../../support/deployed-gateway.ts';
import {
  commandsUnder,
  MANUAL_INSTALLATION,
  readCompose,
  readUnit,
  systemdPrograms,
  under,
  type Variables,
  variablesUnder,
} from '../../support/deployment.ts';
import { OperatorShell } from '../../support/operator-shell.ts';
import {
  Cleanups,
  commandInProcess,
  exitOf,
  firstLine,
  startCluster,
  startCommand,
  temporaryDirectory,
  variablesFor,
} from '../../support/processes.ts';

const [SET_GRANT = '', CREATE_TOKEN = ''] = commandsUnder('Gateway with Compose');

const cleanups = new Cleanups();
let cluster: DevCluster;
let directory: string;

before(async () => {
  directory = await temporaryDirectory(cleanups);
  cluster = await startCluster(cleanups, { directory, nodes: 1, isTls: true });
  const shell = await OperatorShell.open(cleanups, { url: cluster.url, env: variablesFor(cluster) });
  await shell.run(SET_GRANT);
});
after(() => cleanups.run());

/** Returns the root directory of a simulated machine, with a copy of the cluster's CA at `certs`. */
async function machineOf(t: TestContext, certs: string): Promise<string> {
  const root = await temporaryDirectory({ after: (run) => t.after(run) });
  cpSync(join(directory, 'certs'), join(root, certs), { recursive: true });
  return root;
}

async function checkGateway(gateway: { root: string; args: readonly string[]; variables: Variables; host: string; token: string }) {
  const { root, args, variables, host, token } = gateway;
  assert.equal(variables.LEDGERLINE_GATEWAY_LISTEN, '0.0.0.0:7400');
  assert.match(variables.LEDGERLINE_URL ?? '', /^ledgerline:\/\//);
  const addresses = { LEDGERLINE_URL: cluster.url, LEDGERLINE_GATEWAY_LISTEN: '127.0.0.1:0' };
  const child = startCommand(args, { env: { ...variablesUnder(root, variables), ...addresses } });
  child.stderr?.resume();
  const [url = ''] = /https:\S+/.exec(await firstLine(child)) ?? assert.fail('the gateway must serve HTTPS');
  await checkPayment({ url, host, token, operator: tlsFilesOf('operator', directory) });
  child.kill('SIGTERM');
  assert.deepEqual(await exitOf(child), [0, null]);
}

test('the gateway of the Compose file makes a payment', async (t) => {
  const root = await machineOf(t, 'etc/ledgerline/certs');
  const { certificates, gateway } = readCompose().services;
  assert.deepEqual(gateway.ports, ['127.0.0.1:7400:7400']);
  const init = await commandInProcess(certificates.command.map((word: string) => under(root, word)));
  assert.equal(init.code, 0, init.err);
  mkdirSync(join(root, 'etc/ledgerline/gateway'));
  writeFileSync(under(root, gateway.environment.LEDGERLINE_GATEWAY_TOKENS), '');
  const [, words = ''] = /exec -T gateway ledgerline (.*)\)$/.exec(CREATE_TOKEN) ?? [];
  const { out } = await commandInProcess(words.split(' '), { env: variablesUnder(root, gateway.environment) });
  await checkGateway({ root, args: gateway.command, variables: gateway.environment, host: 'localhost', token: out.trim() });
});

test('the gateway of the systemd unit makes a payment', async (t) => {
  const root = await machineOf(t, 'certs');
  const shell = await OperatorShell.open(cleanups, { url: '', cwd: root, programs: systemdPrograms(root) });
  let token = '';
  for (const command of commandsUnder('Gateway with systemd', MANUAL_INSTALLATION)) {
    const { out } = await shell.run(under(root, command));
    if (command.includes('token create')) token = out.trim();
  }
  const { args, variables, valuesOf } = readUnit(root, 'ledgerline-gateway.service');
  rmSync(join(root, 'certs'), { recursive: true });
  const logs = join(root, 'var/log', valuesOf('LogsDirectory').join());
  mkdirSync(logs, { recursive: true });
  await checkGateway({ root, args, variables, host: 'pay.example.com', token });
  assert.match(readFileSync(join(logs, 'audit.log'), 'utf8'), /"event":"refused".*"call":"POST \/v1\/transfers"/);
});
