// Starts the mirror and the webhook as the Compose file and the systemd unit do, after the commands of
// deploy/README.md or of a manual installation. It starts a publisher as a bundle and the chart do.
// Only the addresses and the root of the paths are replaced.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, before, describe, type TestContext, test } from 'node:test';
import { issue } from '../../../cmd/shared/authority.ts';
import { type DevCluster, freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { USERNAME } from '../../support/brokers/broker.ts';
import { startNats } from '../../support/brokers/nats.ts';
import { Authority } from '../../support/certificates.ts';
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
import { TestPostgres } from '../../support/postgres.ts';
import { CURRENT_NATS, needs } from '../../support/prerequisites.ts';
import { Cleanups, exitOf, startCluster, startCommand, temporaryDirectory, until, variablesFor } from '../../support/processes.ts';
import { testSite } from '../../support/site.ts';
import { environmentOf, find, render } from '../../unit/deploy/chart-rendering.ts';

const { services } = readCompose();

describe('a deployed feed', { skip: needs('PostgreSQL') }, () => {
  const cleanups = new Cleanups();
  let cluster: DevCluster;
  let postgres: TestPostgres;
  let directory: string;
  let operator: OperatorShell;

  before(async () => {
    directory = await temporaryDirectory(cleanups);
    [cluster, postgres] = await Promise.all([startCluster(cleanups, { directory, nodes: 1, isTls: true }), TestPostgres.start(cleanups)]);
    operator = await OperatorShell.open(cleanups, { url: cluster.url, env: variablesFor(cluster) });
    await operator.run('ledgerline accounts open bank shop:1 --asset EUR/2 --min none');
  });
  after(() => cleanups.run());

  /** A simulated machine with a copy of the cluster's CA at `certs`. */
  async function machineOf(context: TestContext, certs: string): Promise<string> {
    const root = await temporaryDirectory(context);
    cpSync(join(directory, 'certs'), join(root, certs), { recursive: true });
    return root;
  }

  /** Runs the section's commands, with the `certificates` service as a local command and without the other services. */
  async function composeMachine(context: TestContext): Promise<string> {
    const root = await machineOf(context, 'etc/ledgerline/certs');
    const programs = { docker: 'if [ "$2" = run ]; then shift 4; exec ledgerline "$@"; fi' };
    const env = { ...variablesFor(cluster), certs: join(root, 'etc/ledgerline') };
    const shell = await OperatorShell.open(context, { url: cluster.url, programs, env });
    for (const command of commandsUnder('Feeds with Compose')) await shell.run(under(root, command));
    for (const name of ['books', 'orders']) {
      const { validTo } = new X509Certificate(readFileSync(join(root, `etc/ledgerline/certs/${name}.crt`)));
      assert.ok(new Date(validTo).getFullYear() >= new Date().getFullYear() + 9, `nothing renews ${name}, which expires on ${validTo}`);
    }
    return root;
  }

  /** Makes a payment once the feed is live, and waits until it has arrived. */
  async function checkFeed(context: TestContext, feed: { root: string; args: readonly string[]; variables: Variables }, arrived: Arrived) {
    const [port] = await freePorts(1);
    const args = feed.args.map((word) =>
      word
        .split('=')
        .map((part) => under(feed.root, part))
        .join('=')
        .replace(/(?<=^|=)[\d.]+:7602$/, `${port}`),
    );
    const { host, user, database } = postgres.address;
    assert.match(`${feed.variables.LEDGERLINE_URL} ${feed.variables.LEDGERLINE_DATABASE}`, /^ledgerline:\/\/\S+ postgres:\/\//);
    const addresses = { LEDGERLINE_URL: cluster.url, LEDGERLINE_DATABASE: `postgres://${user}@/${database}?host=${host}` };
    const child = startCommand(args, { env: { ...variablesUnder(feed.root, feed.variables), ...addresses } });
    context.after(() => child.kill('SIGKILL'));
    let log = '';
    child.stderr?.on('data', (chunk) => (log += chunk));
    await until('the feed is live', () => log.includes('"state":"live"') || child.exitCode !== null);
    assert.equal(child.exitCode, null, log);
    assert.equal((await fetch(`http://127.0.0.1:${port}/readyz`)).status, 200);
    await operator.run(`ledgerline transfer --key paid-${port} --from bank --to shop:1 --amount 0.01`);
    await until('the payment arrives', () => arrived(`paid-${port}`));
    child.kill('SIGTERM');
    assert.deepEqual(await exitOf(child), [0, null]);
  }

  type Arrived = (key: string) => boolean | Promise<boolean>;

  function isMirrored(): Arrived {
    const pool = postgres.pool();
    return async (key) => (await pool.query('SELECT FROM ledger.transactions WHERE key = $1', [key])).rowCount === 1;
  }

  test('of the Compose profile `mirror` copies a payment', async (context) => {
    const { command: args, environment: variables } = services.mirror;
    await checkFeed(context, { root: await composeMachine(context), args, variables }, isMirrored());
  });

  test('of the Compose profile `webhook` delivers a payment', async (context) => {
    const bodies: string[] = [];
    const receiver = createServer((request, response) => void text(request).then((body) => response.end(void bodies.push(body))));
    await once(receiver.listen(0, '127.0.0.1'), 'listening');
    context.after(() => receiver.close());
    const url = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
    const args = readCompose({ WEBHOOK_URL: url }).services.webhook.command.split(' ');
    const feed = { root: await composeMachine(context), args, variables: services.webhook.environment };
    await checkFeed(context, feed, () => bodies.some((body) => body.includes('shop:1')));
  });

  test('of the systemd unit copies a payment', async (context) => {
    const root = await machineOf(context, 'certs');
    const shell = await OperatorShell.open(context, { url: '', cwd: root, programs: systemdPrograms(root) });
    for (const command of commandsUnder('Feeds with systemd', MANUAL_INSTALLATION)) await shell.run(under(root, command));
    await checkFeed(context, { root, ...readUnit(root, 'ledgerline-feed@.service', 'books') }, isMirrored());
  });

  /** A broker that needs TLS first, a certificate and a password, and the settings that both installers share. */
  async function protectedStream(context: TestContext) {
    const password = 'pa$$ "word"';
    const authority = await Authority.make(context);
    const server = await authority.issue('/CN=broker', 1, [{ type: 'ip', value: '127.0.0.1' }]);
    const { ca, certificate, key } = await authority.issue('/CN=publisher');
    const files = `cert_file: "${server.certificate}", key_file: "${server.key}", ca_file: "${ca}"`;
    const client = { caFile: ca, certFile: certificate, keyFile: key, handshakeFirst: true, host: '127.0.0.1' };
    const authentication = {
      configuration: `tls { ${files}, verify: true, handshake_first: true, timeout: 30 }`,
      reader: { tls: client },
    };
    const nats = await startNats(context, { program: CURRENT_NATS, password, authentication });
    const stream = await nats.create('LEDGER');
    return {
      settings: { to: nats.url, stream: 'LEDGER', subject: 'LEDGER', from: 'beginning', tlsFirst: true },
      credentials: JSON.stringify({ username: USERNAME, password }),
      tls: { brokerCa: ca, brokerCertificate: certificate, brokerKey: key },
      arrived: async (key: string) => (await stream.read()).some(({ body }) => body.includes(key)),
    };
  }

  test('of a bundle publishes a payment', { skip: needs('a current NATS') }, async (context) => {
    const [{ settings, credentials, tls, arrived }, { path, init }] = await Promise.all([protectedStream(context), testSite(context)]);
    cpSync(join(directory, 'certs'), path('site/certs'), { recursive: true });
    writeFileSync(path('events.json'), credentials);
    const events = { ...settings, databaseFile: 'books.url', credentialsFile: 'events.json', ...tls };
    await init({ hosts: ['n1'], archive: { enabled: false }, publishers: { events } });
    const root = path('site/n1');
    // `readUnit` reads neither the comment nor the quotes of a bundle's file.
    const file = join(root, 'etc/ledgerline-feed/events/environment');
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^#.*\n|"/g, ''));
    await checkFeed(context, { root, ...readUnit(root, 'ledgerline-feed@.service', 'events') }, arrived);
  });

  test('of the chart publishes a payment', { skip: needs('a current NATS', 'Helm') }, async (context) => {
    const [{ settings, credentials, tls, arrived }, root] = await Promise.all([protectedStream(context), temporaryDirectory(context)]);
    const secrets = { databaseSecret: 'books', credentialsSecret: 'events', brokerCaSecret: 'nats-ca', brokerCertificateSecret: 'client' };
    const publishers = { 'from-chart': { ...settings, ...secrets } };
    const manifests = render({ image: { repository: 'ledgerline' }, archive: { enabled: false }, publishers });
    const deployment = find(manifests, 'Deployment/ledger-publisher-from-chart');
    const [{ args, volumeMounts }] = deployment.spec.template.spec.containers;
    const mount = join(root, volumeMounts.at(-1).mountPath);
    mkdirSync(mount, { recursive: true });
    writeFileSync(join(mount, 'credentials'), credentials);
    cpSync(tls.brokerCa, join(mount, 'ca.crt'));
    cpSync(tls.brokerCertificate, join(mount, 'tls.crt'));
    cpSync(tls.brokerKey, join(mount, 'tls.key'));
    const certs = join(root, 'etc/ledgerline/certs');
    cpSync(join(directory, 'certs'), certs, { recursive: true });
    await issue(certs, { name: 'from-chart', role: 'reader', days: 1 }, { isNew: true });
    for (const type of ['crt', 'key']) cpSync(join(certs, `from-chart.${type}`), join(certs, `tls.${type}`));
    const variables = { ...environmentOf(deployment), LEDGERLINE_DATABASE: 'postgres://db/books' };
    await checkFeed(context, { root, args, variables }, arrived);
  });
});
