// Renders the configuration, units and keys of every service of a site. It writes nothing.
import { stringify } from 'yaml';
import { parseArchiveUrl } from '../../../log/archive/stores/archive-url.ts';
import { RESTORED_FROM_FILE } from '../../../log/identity/backup-markers-file.ts';
import { GENESIS_FILE } from '../../../log/identity/genesis-file.ts';
import { shellLine } from '../../shared/shell.ts';
import type { FeedStarts } from '../feed-starts.ts';
import { ARCHIVE_KEY, BOOTSTRAP_RECORD, DATA, GOOGLE_KEY, NODE_CONFIG, NODE_UNIT, UNITS } from './bundle.ts';
import type { SiteCredentials } from './site-credentials.ts';
import { feedsOf, RECONCILE_GATEWAY, type Site } from './site-file.ts';
import { type FeedCommand, publishCommand } from './site-publishers.ts';
import { type Cluster, isRestoring } from './site-state.ts';

type Texts = Readonly<Record<string, string>>;

export interface Service {
  readonly machine: string;
  readonly unit: string;
  readonly user: string;
  /** The content of each absolute path. */
  readonly files: Texts;
  readonly readiness?: string;
  /** It runs before a restore is reconciled. */
  readonly runsInRestore?: boolean;
  readonly usesKafka?: boolean;
  /** The Prometheus job, and the port of the metrics. */
  readonly scrape?: { readonly job: string; readonly port: number };
}

export interface Inputs extends SiteCredentials {
  readonly site: Site;
  readonly cluster: Cluster;
  readonly starts: FeedStarts;
  /** The names of the secrets that are archive keys. The last is the current one. */
  readonly archiveKeys: readonly string[];
  /** Returns a secret or a file of the CA. */
  readonly secret: (name: string) => string;
  /** Returns a file of deploy/systemd. */
  readonly unit: (name: string) => string;
}

const RECONCILE_PORT = 7402;
const GATEWAY = { unit: 'ledgerline-gateway.service', user: 'ledgerline-gateway', directory: '/etc/ledgerline-gateway' };
const FIRST_FEED_PORT = 7602;
const HEADER = '# Written by `ledgerline deploy init`. To change it, edit site.yaml.\n';

export function urlOf({ hosts, restore }: Site): string {
  return `ledgerline://${hosts.map(({ host }) => `${host}:7401`).join(',')}${restore?.drill ? '?drill=true' : ''}`;
}

/** By default, a gateway or a feed has two instances, for failover. */
export function machinesOf({ hosts }: Site, { machines }: { readonly machines?: readonly string[] | undefined }): string[] {
  return [...new Set(machines ?? hosts.slice(0, 2).map(({ host }) => host))];
}

/** The gateway of a pause has an admin's key, so it runs only beside a node, whose key has those rights already. */
export function reconcileMachineOf(site: Site): string | undefined {
  if (site.gateway === undefined || !isRestoring(site)) return undefined;
  const [hosts, usual] = [site.hosts.map(({ host }) => host), machinesOf(site, site.gateway)];
  return hosts.find((host) => usual.includes(host)) ?? hosts[0];
}

/** Never the port of the usual gateway, to which queues redeliver. */
export function reconcilePortOf({ gateway }: Site): number {
  return localAddress(gateway?.args ?? [], 7400).endsWith(`:${RECONCILE_PORT}`) ? RECONCILE_PORT + 1 : RECONCILE_PORT;
}

export function nodeConfig(
  { hosts, archive, config }: Site,
  id: string,
  initialMembers: Cluster['initialMembers'],
  formerKeyFiles: readonly string[] = [],
): string {
  const keys = { keyFile: 'archive.key', ...(formerKeyFiles.length > 0 && { formerKeyFiles }) };
  const members = initialMembers.some((member) => member.id === id)
    ? { initialMembers: initialMembers.map(({ id, host }) => ({ id, peer: `${host}:7501`, client: `${host}:7401` })) }
    : { join: hosts.filter((other) => other.id !== id).map(({ host }) => `${host}:7501`) };
  const document = {
    ...config,
    node: { id, data: DATA },
    listen: { client: '0.0.0.0:7401', peer: '0.0.0.0:7501' },
    cluster: { ...members, ...config.cluster },
    archive: archive.enabled ? { url: archive.url, ...keys, ...config.archive } : undefined,
    tls: { ca: 'ca.crt', certificate: `${id}.crt`, key: `${id}.key`, revoked: 'crl.pem' },
    metrics: { listen: '0.0.0.0:7601' },
  };
  return HEADER + stringify(document);
}

export function servicesOf(inputs: Inputs): Service[] {
  return [...nodes(inputs), ...verification(inputs), ...gateways(inputs), ...reconcileGateway(inputs), ...feeds(inputs)];
}

function nodes(inputs: Inputs): Service[] {
  const { site, cluster, credentials, googleKey, archiveKeys } = inputs;
  const archive = site.archive.url === undefined ? undefined : parseArchiveUrl(site.archive.url);
  const directories = archive?.kind === 'file' ? [JSON.stringify(archive.path.replaceAll('%', '%%'))] : [];
  return site.hosts.map(({ id, host }) => {
    const needsData = cluster.needsData && cluster.initialMembers.some((member) => member.id === id);
    const dropIn = [
      '[Unit]',
      // Either file suffices. This also holds at boot, when install.sh does not run.
      ...(needsData ? [GENESIS_FILE, RESTORED_FROM_FILE].map((name) => `AssertPathExists=|${DATA}/${name}`) : []),
      `RequiresMountsFor=${[DATA, ...directories].join(' ')}`,
      '[Service]',
      'StateDirectory=ledgerline-bootstrap',
      `Environment=LEDGERLINE_BOOTSTRAP_RECORD=${BOOTSTRAP_RECORD}`,
      ...(site.restore?.drill ? [`Environment=LEDGERLINE_URL=${urlOf(site)}`] : []),
      // With `-`, a missing directory stops only the archiving.
      ...directories.map((quoted) => `ReadWritePaths="-${quoted.slice(1)}`),
    ];
    const files = {
      ...unitFiles(inputs, [NODE_UNIT]),
      [`${UNITS}/${NODE_UNIT}.d/site.conf`]: `${HEADER}${dropIn.join('\n')}\n`,
      [NODE_CONFIG]: nodeConfig(site, id, cluster.initialMembers, archiveKeys.slice(0, -1)),
      '/etc/ledgerline/environment': environment(credentials),
      ...(googleKey !== undefined && { [GOOGLE_KEY]: googleKey }),
      ...keyFiles(inputs, { directory: '/etc/ledgerline', name: id }, archiveKeys),
    };
    return { machine: host, unit: NODE_UNIT, user: 'ledgerline', files, runsInRestore: true, scrape: { job: 'ledgerline', port: 7601 } };
  });
}

/** Runs on the last node, which by default has no gateway or feed. */
function verification(inputs: Inputs): Service[] {
  const { hosts, archive } = inputs.site;
  if (archive.url === undefined) return [];
  const unit = 'ledgerline-verify.timer';
  const flags = storeFlags(inputs.site.config.archive);
  const files = {
    ...unitFiles(inputs, [unit, 'ledgerline-verify.service']),
    '/etc/ledgerline/verify': environment({ ARCHIVE: shellLine([archive.url, '--key-file', ARCHIVE_KEY, ...flags]) }),
  };
  return hosts.slice(-1).map(({ host }) => ({ machine: host, unit, user: 'ledgerline', files }));
}

/** The flags with which a command reaches the store of an archive with these settings. */
export function storeFlags(section: object = {}): string[] {
  const { endpoint, region, pathStyle, credentials, proxy }: Readonly<Record<string, unknown>> = { ...section };
  const settings = Object.entries({ endpoint, region, 'path-style': pathStyle, credentials, proxy });
  return settings.filter(([, value]) => value !== undefined).map(([name, value]) => `--s3-${name}=${value}`);
}

function gateways(inputs: Inputs): Service[] {
  const { site } = inputs;
  if (site.gateway === undefined) return [];
  const { unit, user, directory } = GATEWAY;
  const files = {
    ...unitFiles(inputs, [unit]),
    [`${directory}/environment`]: clientEnvironment(site, { GATEWAY_FLAGS: shellLine(site.gateway.args) }),
    ...keyFiles(inputs, { directory, name: 'gateway' }, ['tokens.txt']),
  };
  const readiness = `https://${localAddress(site.gateway.args, 7400)}/readyz`;
  const service = { unit, user, files, readiness, scrape: { job: 'gateways', port: 7400 } };
  return machinesOf(site, site.gateway).map((machine) => ({ machine, ...service }));
}

/** The usual gateway is not installed during a pause, so this one takes its user, its directory and its callers. */
function reconcileGateway(inputs: Inputs): Service[] {
  const { site } = inputs;
  const machine = reconcileMachineOf(site);
  if (site.gateway === undefined || machine === undefined) return [];
  const { user, directory } = GATEWAY;
  const unit = 'ledgerline-reconcile.service';
  const args = site.gateway.args.filter((word, at, all) => !/^--listen(?:=|$)/.test(word) && all[at - 1] !== '--listen');
  const port = reconcilePortOf(site);
  const files = {
    [`${UNITS}/${unit}`]: inputs.unit(GATEWAY.unit).replaceAll(`${directory}/gateway.`, `${directory}/${RECONCILE_GATEWAY}.`),
    [`${directory}/environment`]: clientEnvironment(site, {
      GATEWAY_FLAGS: shellLine([...args, '--reconcile', `--listen=0.0.0.0:${port}`]),
    }),
    ...keyFiles(inputs, { directory, name: RECONCILE_GATEWAY }, ['tokens.txt']),
  };
  return [{ machine, unit, user, files, readiness: `https://127.0.0.1:${port}/readyz`, runsInRestore: true }];
}

function feeds(inputs: Inputs): Service[] {
  const { site, secret } = inputs;
  return feedsOf(site).flatMap(([name, feed], at) => {
    const [directory, port] = [`/etc/ledgerline-feed/${name}`, FIRST_FEED_PORT + at];
    const { command, secrets, broker } = feedCommand(inputs, { name, directory });
    if (feed.rewind) command.push('--rewind');
    // The lost rows of a mirror show what to resubmit.
    const runsInRestore = isRestoring(site) && Object.hasOwn(site.mirrors, name) && feed.rewind;
    const files = {
      ...unitFiles(inputs, ['ledgerline-feed@.service']),
      [`${directory}/environment`]: clientEnvironment(site, {
        FEED: shellLine([...command, '--listen', `0.0.0.0:${port}`, ...feed.args]),
        LEDGERLINE_DATABASE: secret(`${name}.database`),
      }),
      ...keyFiles(inputs, { directory, name }, secrets),
    };
    const service = { unit: `ledgerline-feed@${name}.service`, user: `ledgerline-${name}`, files, scrape: { job: 'feeds', port } };
    const readiness = `http://${localAddress(feed.args, port)}/readyz`;
    return machinesOf(site, feed).map((machine) => ({ machine, readiness, runsInRestore, usesKafka: broker === 'kafka', ...service }));
  });
}

function feedCommand(
  { site: { webhooks, publishers }, starts }: Inputs,
  { name, directory }: { readonly name: string; readonly directory: string },
): FeedCommand {
  const publisher = Object.hasOwn(publishers, name) ? publishers[name] : undefined;
  const webhook = Object.hasOwn(webhooks, name) ? webhooks[name] : undefined;
  const startOf = ({ from }: { readonly from: string }): string => (from === 'now' ? (starts[name] ?? from) : from);
  if (publisher !== undefined) return publishCommand({ ...publisher, from: startOf(publisher) }, { name, directory });
  if (webhook === undefined) return { command: ['mirror', 'run'], secrets: [] };
  const flags = ['--to', webhook.to, '--from', startOf(webhook), '--secret-file', `${directory}/${name}.secret`];
  return { command: ['webhook', 'run', name, ...flags], secrets: [`${name}.secret`] };
}

/** The address at which a service's own machine reaches it. `args` can override the port. */
function localAddress(args: readonly string[], port: number): string {
  const listen = /(?:^| )--listen[= ](\S+)/.exec(args.join(' '))?.[1] ?? String(port);
  return listen.replace(/^(?:(?:0\.0\.0\.0|\[::\])?:)?(?=\d+$)/, '127.0.0.1:');
}

/** A complete Prometheus configuration, with the job names that the alerts expect. */
export function prometheusConfig(services: readonly Service[]): string {
  const https = { scheme: 'https', tls_config: { ca_file: 'ca.crt', cert_file: 'prometheus.crt', key_file: 'prometheus.key' } };
  const jobs = [...new Set(services.flatMap(({ scrape }) => scrape?.job ?? []))].map((job) => ({
    job_name: job,
    scrape_interval: '15s',
    ...(job === 'gateways' && https),
    static_configs: [{ targets: services.flatMap(({ machine, scrape }) => (scrape?.job === job ? `${machine}:${scrape.port}` : [])) }],
  }));
  return HEADER + stringify({ rule_files: ['alerts.yaml'], scrape_configs: jobs });
}

function unitFiles({ unit }: Inputs, names: readonly string[]): Texts {
  return Object.fromEntries(names.map((name) => [`${UNITS}/${name}`, unit(name)]));
}

function keyFiles({ secret }: Inputs, { directory, name }: { directory: string; name: string }, more: readonly string[]): Texts {
  return Object.fromEntries(
    ['ca.crt', 'crl.pem', `${name}.key`, `${name}.crt`, ...more].map((file) => [`${directory}/${file}`, secret(file)]),
  );
}

function clientEnvironment(site: Site, variables: Texts): string {
  return environment({ LEDGERLINE_URL: urlOf(site), ...variables });
}

/** systemd and the shell read this quoting alike. */
function environment(variables: Texts): string {
  const lines = Object.entries(variables).map(([name, value]) => `${name}="${value.replace(/["\\`$]/g, '\\$&')}"\n`);
  return HEADER + lines.join('');
}
