// Fails an installation if a restarted service has a problem that it did not have before, so that a loop over the
// machines stops at the first one.
import { basename, dirname, join } from 'node:path';
import type { NodeStatus } from '@ledgerline/client';
import { checkDatabaseUrl } from '../../feeds/database-url.ts';
import { newProblem, type Problem, problemsOf } from '../../shared/status/node-problems.ts';
import type { InstalledFeed } from '../installed-feed.ts';
import { NODE_UNIT } from './bundle.ts';
import { type Installation, refusal } from './installation.ts';
import { bundledConfig, queryStatus } from './node-checks.ts';

/** Polls are a second apart. These cover a leader's first upload, and the exit of a service with wrong settings. */
const STABLE_POLLS = 4;
/** A problem may last this long, so that a slow start or a brief outage does not fail the installation. */
const FAILING_POLLS = 30;
const NOT_READY = 'is not ready';
/** Never tolerated after a restart, because it hides all other problems. */
const NO_RESPONSE = 'does not respond';

/** Throws if a feed may be unable to connect after its restart. An earlier release may have written the bundle. */
export function checkDatabases(installation: Installation): void {
  for (const path of installation.manifest.services.flatMap(({ files }) => files)) {
    const url = variableIn(installation.textOf(path), 'LEDGERLINE_DATABASE');
    if (url !== undefined) checkDatabaseUrl(url, { env: {}, source: `the \`databaseFile\` of site.yaml, from which ${path} was written,` });
  }
}

/** The webhooks and publishers among `units` that this machine already has, as the bundle would start them. */
export function installedFeeds(installation: Installation, units: readonly string[]): InstalledFeed[] {
  const { manifest, record, directory } = installation;
  const services = manifest.services.filter(({ unit }) => units.includes(unit) && record?.services.some((old) => old.unit === unit));
  return services
    .flatMap(({ files }) => files)
    .flatMap((path) => {
      const [command = '', url = ''] = ['FEED', 'LEDGERLINE_URL'].map((name) => variableIn(installation.textOf(path), name));
      if (!/^(?:webhook|publish) /.test(command)) return [];
      const [name, folder] = [basename(dirname(path)), join(directory, dirname(path))];
      const tls = { ca: join(folder, 'ca.crt'), certificate: join(folder, `${name}.crt`), key: join(folder, `${name}.key`) };
      return { name, args: wordsOf(command), url, tls };
    });
}

/** Reads a variable from an `environment` file of a bundle. */
function variableIn(text: string | undefined, name: string): string | undefined {
  return new RegExp(`^${name}="(.*)"$`, 'm').exec(text ?? '')?.[1]?.replace(/\\(.)/g, '$1');
}

/** Splits a line of `shellLine`, as systemd does. */
function wordsOf(line: string): string[] {
  return (line.match(/(?:'[^']*'|\\.|[^ '\\])+/g) ?? []).map((word) => word.replace(/'([^']*)'|\\(.)/g, '$1$2'));
}

/** What a unit may report after its restart. `isServing` is whether this machine has a node of a running cluster. */
export async function knownProblems(installation: Installation, unit: string, { isServing }: { isServing: boolean }): Promise<Problem[]> {
  if (unit === NODE_UNIT) {
    const reports = await nodeReports(installation);
    return [...reports.own.flatMap(problemsOf), ...sharedFailures(reports)];
  }
  const services = installation.record?.services ?? [];
  const isInstalled = services.some((service) => service.unit === unit);
  const found = isInstalled ? await readinessProblems(installation, unit, [...services, ...installation.manifest.services]) : undefined;
  if (found?.every(({ summary }) => summary !== NO_RESPONSE)) return found;
  // The cluster may be waiting for the next machine.
  return isServing ? [] : [{ summary: NOT_READY }];
}

/** Without `isServing`, the other nodes may be stopped, so only failures count. */
export async function nodeProblems(installation: Installation, { isServing }: { isServing: boolean }): Promise<Problem[]> {
  const { own, all, isOk, output } = await nodeReports(installation);
  if (own.length === 0 && (all.length > 0 || !isOk)) return [{ summary: NO_RESPONSE, cause: all.length === 0 ? output : undefined }];
  const problems = own.flatMap(problemsOf);
  return isServing ? [...problems, ...sharedFailures({ own, all })] : problems.filter(({ failure }) => failure !== undefined);
}

/** Some failures of an archive show only on the leader, which a restart can change. */
function sharedFailures({ own, all }: Readonly<Record<'own' | 'all', readonly NodeStatus[]>>): Problem[] {
  const sharing = all.filter(({ storage }) => storage && own.every((node) => node.storage?.archive?.url === storage.archive?.url));
  return sharing.flatMap(problemsOf).filter(({ failure }) => failure !== undefined);
}

export async function readinessProblems({ machine, manifest }: Installation, unit: string, services = manifest.services) {
  const url = services.find((service) => service.unit === unit && service.readiness !== undefined)?.readiness;
  try {
    const result = url === undefined ? undefined : await machine.probe?.(url);
    return result?.isOk === false ? [{ summary: NOT_READY, cause: result.output }] : [];
  } catch {
    return [{ summary: NO_RESPONSE, cause: url }];
  }
}

/** Resolves when the unit runs without a new problem. */
export async function verify(installation: Installation, unit: string, observe: () => Promise<readonly Problem[]>): Promise<void> {
  const { machine, record } = installation;
  const hint = `do not continue with the next machine. See journalctl -u ${unit}, correct the cause, and install this machine again`;
  // A unit that systemd keeps restarting is active during each attempt.
  const countRestarts = () => installation.execute(['systemctl', 'show', '--property=NRestarts', '--value', unit]);
  const restarts = await countRestarts();
  for (let [stable, failing] = [0, 0]; stable < STABLE_POLLS; ) {
    await machine.pause();
    const problem = newProblem(await observe(), record?.unverified[unit] ?? []);
    if (!(await installation.isActive(unit)) || (await countRestarts()) !== restarts) throw refusal(`${unit} has exited`, hint);
    stable = problem === undefined ? stable + 1 : 0;
    if (problem === undefined) continue;
    const text = [`${unit} ${problem.summary}`, problem.failure ?? problem.cause ?? []].flat().join(': ');
    if (++failing >= FAILING_POLLS) throw refusal(text, hint);
    if (failing === STABLE_POLLS) machine.report(`waiting: ${text}`);
  }
}

/** What each node reports about each partition. `own` is empty if this machine's node does not respond. */
async function nodeReports(installation: Installation) {
  const config = await bundledConfig(installation);
  const { status, ...result } = await queryStatus(installation);
  const all: NodeStatus[] = status?.partitions.flatMap(({ nodes }) => nodes) ?? [];
  return { ...result, all, own: all.filter(({ id, storage }) => id === config.node.id && storage !== undefined) };
}
