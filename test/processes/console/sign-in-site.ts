// Runs the single sign-on commands of docs/console.md against a TLS cluster and a real OpenID provider. Only addresses
// and paths are replaced.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { type DevCluster, freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { Authority } from '../../support/certificates.ts';
import { startGateway, type TestGateway } from '../../support/gateway.ts';
import { CLIENT, startIssuer } from '../../support/issuer.ts';
import { Page } from '../../support/page.ts';
import { type CleanupScope, temporaryDirectory, until } from '../../support/processes.ts';

export const USERS = {
  ann: { groups: ['support'], email: 'ann@example.com' },
  max: { groups: ['operators'], email: 'maximiliane.featherstonehaugh-cholmondeley.external@example.com' },
  sam: { groups: ['sales'], email: 'sam@example.com' },
};
const RULES = [
  { claims: { groups: 'support' }, role: 'scoped', name: 'support' },
  { claims: { groups: 'operators' }, role: 'admin' },
];
/** Chromium resolves this name to loopback, but the gateway accepts it only with `--allow-host`. */
const HOST = 'ledger.localhost';
const STEP_SECONDS = 7_200;
/** Each SIGUSR2 advances the clock by one step, so that a token expires when the test chooses. */
const CLOCK = `
  const { now } = Date;
  let aheadMs = 0;
  process.on('SIGUSR2', () => { aheadMs += ${STEP_SECONDS * 1000}; });
  Date.now = () => now() + aheadMs;
  globalThis.Date = new Proxy(Date, { construct: (Real, args) => new Real(...(args.length > 0 ? args : [Date.now()])) });`;

export async function startSite(scope: CleanupScope, cluster: DevCluster) {
  const [proxyPort = 0, gatewayPort, redisPort = 0] = await freePorts(3);
  const url = `https://${HOST}:${proxyPort}`;
  const listen = `127.0.0.1:${gatewayPort}`;
  const provider = { accounts: USERS, redirectUris: [`${url}/oauth2/callback`], tokenSeconds: STEP_SECONDS / 2 };
  const issuer = await startIssuer(scope, provider);
  const directory = await temporaryDirectory(scope);
  const [issuersFile, clockFile] = [join(directory, 'issuers.yaml'), join(directory, 'clock.cjs')];
  const setAudience = (audience: string) =>
    writeFile(issuersFile, JSON.stringify({ staff: { issuer: issuer.url, audiences: [audience], rules: RULES } }));
  await Promise.all([setAudience(CLIENT.id), writeFile(clockFile, CLOCK)]);
  const tls = await (await Authority.make(scope)).issue(`/CN=${HOST}`);
  await startServer(scope, redisPort, ['redis-server', '--bind', '127.0.0.1', '--port', `${redisPort}`, '--dir', directory]);
  const replacements = Object.entries({
    '=:443': `=127.0.0.1:${proxyPort}`,
    ':6379': `:${redisPort}`,
    '127.0.0.1:7400': listen,
    'https://ledger.example.com': url,
    'ledger.example.com': HOST,
    'https://id.example.com': issuer.url,
    'issuers.yaml': issuersFile,
    'proxy.crt': tls.certificate,
    'proxy.key': tls.key,
  });
  const manual = new Page('docs/console.md#single-sign-on');
  const flagsOf = (program: string): string[] =>
    (manual.next(program).match(/--\S+/g) ?? []).map((flag) => replacements.reduce((text, [from, to]) => text.replace(from, to), flag));
  const [gatewayFlags, proxyFlags] = [flagsOf('ledgerline gateway'), flagsOf('oauth2-proxy')];
  manual.end();
  let gateway: TestGateway | undefined;
  const restartGateway = async (...flags: string[]): Promise<void> => {
    await gateway?.stop('SIGKILL');
    const env = { NODE_OPTIONS: `--require "${clockFile}"` };
    gateway = await startGateway(scope, cluster, { listen, args: [...gatewayFlags, ...flags], env });
  };
  await restartGateway();
  return {
    url,
    gatewayUrl: `http://${listen}`,
    issuer,
    setAudience,
    restartGateway,
    /** Each of `changes` replaces the documented flag of its name. */
    startProxy(test: CleanupScope, ...changes: string[]) {
      const kept = proxyFlags.filter((flag) => !changes.some((change) => change.split('=')[0] === flag.split('=')[0]));
      return startServer(test, proxyPort, ['oauth2-proxy', ...kept, ...changes]);
    },
    /** Tokens that are issued from now on outlast one more call of `expireTokens`. */
    extendNewTokens(): void {
      provider.tokenSeconds += STEP_SECONDS;
    },
    expireTokens: () => gateway?.process.kill('SIGUSR2'),
  };
}

async function startServer(scope: CleanupScope, port: number, command: readonly string[]): Promise<{ log(): string }> {
  const env = { PATH: process.env.PATH, OAUTH2_PROXY_CLIENT_SECRET: CLIENT.secret, OAUTH2_PROXY_COOKIE_SECRET: 'c'.repeat(32) };
  const server = spawn('setpriv', ['--pdeathsig=KILL', ...command], { env, stdio: ['ignore', 'pipe', 'pipe'] });
  let log = '';
  for (const output of [server.stdout, server.stderr])
    output.on('data', (text) => {
      log += text;
    });
  const exited = once(server, 'close');
  scope.after(async () => void (server.kill('SIGKILL') && (await exited)));
  await until(`${command[0]} listens`, () => {
    assert.equal(server.exitCode, null, log);
    const socket = connect(port, '127.0.0.1');
    return once(socket, 'connect').then(
      () => socket.destroy().destroyed,
      () => false,
    );
  });
  return { log: () => log };
}
