// Writes the directory of a site, with its CA, its secrets and a bundle for each machine. It contacts no machine.

import { existsSync, readFileSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { namesStore } from '../../../log/archive/locate-link.ts';
import { parseArchiveUrl } from '../../../log/archive/stores/archive-url.ts';
import { decodeText } from '../../../log/disk/text-file.ts';
import { parseStart } from '../../feeds/delivery/delivery-start.ts';
import { parseDestination } from '../../feeds/webhook/destination.ts';
import { parseTokens, revocationIdOf, revocationIdsIn } from '../../gateway/token-file.ts';
import { parseConfig, type ServerConfig } from '../../server/server-config.ts';
import { textIn } from '../../shared/authority.ts';
import { outputPathOf } from '../../shared/output-paths.ts';
import { pathOf } from '../../shared/paths.ts';
import type { Report } from '../../shared/progress.ts';
import { shellLine } from '../../shared/shell.ts';
import { unknownStarts, withStarts } from '../feed-starts.ts';
import { ARCHIVE_KEY, MANIFEST, type Manifest, manifestSchema, NODE_UNIT, RESTORE_PAGE, readJson, replaceFile, TOKENS } from './bundle.ts';
import { issuedIn, renewCertificates } from './site-certificates.ts';
import { loadCredentials } from './site-credentials.ts';
import { checkDrill } from './site-drill.ts';
import { parseSite, readText, type Site, siteError } from './site-file.ts';
import { planArchiveKeys } from './site-keys.ts';
import { loadSecrets } from './site-secrets.ts';
import {
  type Inputs,
  nodeConfig,
  prometheusConfig,
  reconcileMachineOf,
  reconcilePortOf,
  type Service,
  servicesOf,
  storeFlags,
  urlOf,
} from './site-services.ts';
import { type Cluster, isRestoring, planSite, type SiteState, stateSchema } from './site-state.ts';

/** On some distributions, sudo omits /usr/local/bin from PATH. */
const SCRIPT_START = '#!/bin/sh\nPATH=$PATH:/usr/local/bin:/usr/sbin\n';

/** Returns the result, and the warnings that follow it. */
export async function initSite(args: {
  readonly file: string;
  readonly out: string;
}): Promise<Report & { readonly notes: readonly string[] }> {
  const [file, out] = [pathOf(args.file), outputPathOf(args.out)];
  const [stateFile, certs] = [join(out, 'state.json'), join(out, 'certs')];
  const site = parseSite(await readText(file), file);
  const before: SiteState = existsSync(stateFile) ? await readJson(stateFile, stateSchema) : { version: 1 };
  await checkDrill(site, before, out);
  const config = checkedConfig(site);
  const { cluster, state } = planSite(site, before, fixedSettings(config));
  if (existsSync(stateFile) && !['ca.crt', 'ca.key', 'crl.pem'].every((name) => existsSync(join(certs, name))))
    throw siteError(`${certs} lacks ca.crt, ca.key or crl.pem`, 'restore them from your copy: the cluster would not trust a new CA');
  const credentials = await loadCredentials(site, config);
  const texts = await loadSecrets(site, out);
  const keys = await planArchiveKeys(site, before, out);
  const startingNow = Object.entries({ ...site.webhooks, ...site.publishers }).flatMap(([name, { from }]) => (from === 'now' ? name : []));
  const starts = withStarts(
    before.starts ?? {},
    startingNow.map((name) => ({ name, mayHaveRun: site.restore !== undefined || existsSync(join(certs, `${name}.crt`)) })),
  );
  const { issued, expires, notes } = await renewCertificates(site, certs);
  await replaceFile(stateFile, jsonText({ ...state, starts, keyIds: keys.keyIds, isDrill: site.restore?.drill || undefined }));
  await keys.save();

  const secret = (name: string): string => keys.files[name] ?? texts.get(name) ?? decodeText(readFileSync(join(certs, name)));
  const inputs = {
    site,
    cluster,
    starts,
    ...credentials,
    archiveKeys: Object.keys(keys.files),
    secret,
    unit: (name: string) => packaged(`systemd/${name}`),
  };
  const services = servicesOf(inputs);
  // A machine that has lost all its services keeps a bundle, which stops them.
  const earlier = (await readdir(out)).filter((name) => existsSync(join(out, name, MANIFEST)));
  const machines = [...new Set([...services.map(({ machine }) => machine), ...earlier])];
  const bundles = earlier.map((name) => join(out, name));
  const history = { issued: await issuedIn(certs), revokedTokens: await revokedTokensOf(secret('tokens.txt'), bundles) };
  for (const host of machines) await writeBundle(out, { host, services, ...history }, inputs);
  await writeOperatorFiles(out, services, inputs);

  const text = [
    `${out} has the bundles of ${machines.join(', ')}. Keep a secure copy of it elsewhere: a restore needs its keys.`,
    `New certificates: ${issued.join(', ') || 'none'}. Run this command and install again well before ${expires}, the first expiry.`,
    ...(isRestoring(site) ? ['If a disk survives, first run salvage.sh there, and pass its backup to restore.sh.'] : []),
    `Copy each bundle to its machine, and run there, one at a time: sudo sh HOST/${isRestoring(site) ? 'restore' : 'install'}.sh`,
    ...pauseSteps(site),
  ].join('\n');
  if (site.restore?.drill)
    notes.push(
      'This is a drill: it marks nothing, starts no mirror, webhook or publisher, and serves only clients whose URL has ?drill=true, or /drill for HTTP',
    );
  notes.push(...unknownStarts(starts, startingNow));
  if (before.cluster !== undefined && !before.isDrill) notes.push(...notesOn(site, before.cluster));
  return { json: { out, machines, issued, expires }, text, notes: [...site.notices, ...(config.notices ?? []), ...notes] };
}

function pauseSteps(site: Site): string[] {
  if (!isRestoring(site)) return [];
  const machine = reconcileMachineOf(site);
  const stopped = Object.entries(site.mirrors).flatMap(([name, { rewind }]) => (rewind ? [] : name));
  return [
    `The cluster starts paused. Run reconcile.sh SOURCE --apply, and only then set restore.reconciled: true (${RESTORE_PAGE}).`,
    ...(machine === undefined
      ? []
      : [`Until then, services resubmit through https://${machine}:${reconcilePortOf(site)}, but only what no source has.`]),
    ...(stopped.length === 0 ? [] : [`These mirrors lack rewind: true, and stay stopped during the pause: ${stopped.join(', ')}.`]),
  ];
}

/** Checks the settings as the services will, and returns the configuration of the first node. */
function checkedConfig(site: Site): ServerConfig {
  for (const [name, { from }] of Object.entries({ ...site.webhooks, ...site.publishers })) parseStart(from, `${site.file}: ${name}.from`);
  for (const { to, args } of Object.values(site.webhooks)) parseDestination(to, { allowHttp: args.includes('--allow-http') });
  return parseConfig(nodeConfig(site, site.hosts[0]?.id ?? '', site.hosts), { file: `${site.file}: config`, env: {} });
}

function fixedSettings({ cluster }: ServerConfig): Cluster['fixed'] {
  const limits = Object.entries(cluster.limits).map(([key, value]) => [`limits.${key}`, value]);
  return { partitions: cluster.partitions, acknowledge: cluster.acknowledge, ...Object.fromEntries(limits) };
}

/** The previous bundles show the tokens whose lines were deleted without a comment. */
async function revokedTokensOf(tokens: string, bundles: readonly string[]): Promise<string[]> {
  const revoked = new Set(revocationIdsIn(tokens));
  for (const bundle of bundles) {
    const { revokedTokens = [] } = await readJson(join(bundle, MANIFEST), manifestSchema);
    const { entries } = parseTokens(await textIn(join(bundle, TOKENS)), join(bundle, TOKENS));
    for (const id of [...revokedTokens, ...entries.map(revocationIdOf)]) revoked.add(id);
  }
  for (const token of parseTokens(tokens, TOKENS).entries) revoked.delete(revocationIdOf(token));
  return [...revoked];
}

type Content = Pick<Manifest, 'host' | 'issued' | 'revokedTokens'> & { readonly services: readonly Service[] };

async function writeBundle(out: string, { host, services, ...history }: Content, inputs: Inputs): Promise<void> {
  const { site, cluster, credentials } = inputs;
  const directory = join(out, host);
  const own = services.filter(({ machine, runsInRestore }) => machine === host && (runsInRestore || !isRestoring(site)));
  const hasNode = own.some(({ unit }) => unit === NODE_UNIT);
  const manifest: Manifest = {
    version: site.restore?.drill ? 3 : isRestoring(site) ? 2 : 1,
    host,
    origin: cluster.restore === undefined ? '' : `${cluster.restore.from} ${cluster.restore.into ?? ''}`,
    restoreFrom: isRestoring(site) ? site.restore?.from : undefined,
    pause: isRestoring(site) ? cluster.pause : undefined,
    resumes: site.restore?.reconciled ? cluster.pause : undefined,
    isDrill: site.restore?.drill || undefined,
    latestArchive: cluster.previousArchive,
    node: hasNode ? { url: urlOf(site), needsData: cluster.needsData, variables: credentials } : undefined,
    services: own.map(({ unit, user, files, readiness }) => ({ unit, user, files: Object.keys(files), readiness })),
    usesKafka: own.some(({ usesKafka }) => usesKafka) || undefined,
    ...history,
  };
  if (existsSync(join(directory, MANIFEST))) await rm(join(directory, 'etc'), { recursive: true, force: true });
  for (const [path, text] of own.flatMap(({ files }) => Object.entries(files))) await replaceFile(join(directory, path), text);
  for (const name of ['install', 'salvage', 'restore', 'abandon-restore']) {
    const command = shellLine(['ledgerline', 'deploy', name]);
    await replaceFile(join(directory, `${name}.sh`), `${SCRIPT_START}exec ${command} "$(dirname "$0")" "$@"\n`);
  }
  const id = site.hosts.find((node) => node.host === host)?.id;
  if (id !== undefined) await replaceFile(join(directory, 'reconcile.sh'), reconcileScript(site, id));
  await replaceFile(join(directory, MANIFEST), jsonText(manifest));
}

/** Runs `ledgerline reconcile` where the old data is, with the node's certificate and its access to the archives. */
function reconcileScript(site: Site, id: string): string {
  const tls = Object.entries({ ca: 'ca.crt', certificate: `${id}.crt`, key: `${id}.key` });
  const connection = ['--url', urlOf(site), ...tls.map(([flag, file]) => `--tls-${flag}=/etc/ledgerline/${file}`)];
  // A listed archive has its own settings. Those of `archive` apply to the other archives of its provider.
  const { archive, history } = checkedConfig(site);
  const kind = archive && parseArchiveUrl(archive.settings.url).kind;
  const withFlags = (settings: object | undefined): string => `set -- ${shellLine(storeFlags(settings))} "$@" ;;`;
  const stores = (history?.archives ?? [])
    .filter(({ settings }) => parseArchiveUrl(settings.url).kind !== 'file' && namesStore(settings))
    .map(({ settings }) => `${['', '/'].map((end) => `*${shellLine([` ${settings.url}${end} `])}*`).join(' | ')}) ${withFlags(settings)}`);
  if (kind !== undefined) stores.push(`*${kind === 'file' ? 's3' : kind}://*) ${withFlags(site.config.archive)}`);
  const forArchives = [
    ...(site.archive.enabled ? [`case "$*" in *--key-file*) ;; *://*) set -- --key-file ${ARCHIVE_KEY} "$@" ;; esac`] : []),
    ['case " $* " in', '*--s3-*) ;;', ...stores].join('\n  '),
    'esac',
  ];
  const lines = ['set -a', '. /etc/ledgerline/environment', ...forArchives];
  return `${SCRIPT_START}${lines.join('\n')}\nexec ${shellLine(['ledgerline', 'reconcile', ...connection])} "$@"\n`;
}

async function writeOperatorFiles(out: string, services: readonly Service[], { site, secret }: Inputs): Promise<void> {
  const variables = {
    URL: urlOf(site),
    TLS_CA: join(out, 'certs/ca.crt'),
    TLS_CERTIFICATE: join(out, 'certs/operator.crt'),
    TLS_KEY: join(out, 'certs/operator.key'),
    GATEWAY_TOKENS: join(out, 'secrets/tokens.txt'),
  };
  const lines = Object.entries(variables).map(([name, value]) => `export LEDGERLINE_${name}=${shellLine([value])}\n`);
  await replaceFile(join(out, 'operator.env'), lines.join(''));
  await replaceFile(join(out, 'monitoring/prometheus.yaml'), prometheusConfig(services));
  for (const name of ['monitoring/alerts.yaml', 'monitoring/dashboard.json']) await replaceFile(join(out, name), packaged(name));
  for (const name of site.gateway ? ['ca.crt', 'prometheus.crt', 'prometheus.key'] : [])
    await replaceFile(join(out, 'monitoring', name), secret(name));
}

/** What the bundles cannot do, or the operator may have overlooked. */
function notesOn(site: Site, { archive, nodes }: Cluster): string[] {
  if (isRestoring(site))
    return archive === undefined || archive === site.restore?.from
      ? []
      : [`WARNING: restore.from is not ${archive}, the latest archive of this site, which may have later transactions`];
  const added = site.hosts.filter(({ id, join }) => join && !nodes.some((node) => node.id === id));
  const removed = nodes.map(({ id }) => id).filter((id) => site.removed.includes(id));
  const commands = added.flatMap(({ id, host }, at) => {
    const node = `${id} --peer ${host}:7501 --client ${host}:7401`;
    return removed[at] === undefined ? [`add ${node}`, `promote ${id}`] : [`replace ${removed[at]} --by ${node}`];
  });
  commands.push(...removed.slice(added.length).map((id) => `remove ${id}`));
  const advice = 'Install the bundles of new nodes first, and the others only after:';
  return commands.length === 0 ? [] : [advice, ...commands.map((words) => ['ledgerline', 'members', words].join(' '))];
}

/** Reads a file of the package's folder `deploy`. */
function packaged(path: string): string {
  return readFileSync(new URL(`../../deploy/${path}`, import.meta.resolve('#bin/ledgerline.js')), 'utf8');
}

function jsonText(value: object): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}
