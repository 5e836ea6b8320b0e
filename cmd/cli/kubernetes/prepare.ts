// `ledgerline kubernetes prepare`: the hook that creates the bootstrap record of a release, and admits or refuses a
// restore. It mounts no volume, and can run any number of times. The rules are in docs/operating/kubernetes-restore.md.
import { isDeepStrictEqual } from 'node:util';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { holdsHistory } from '../../../log/archive/archive.ts';
import { parseArchiveUrl } from '../../../log/archive/stores/open-store.ts';
import { type BootstrapRecord, configMapRecord } from '../../server/bootstrap-record.ts';
import { parseConfig, type ServerConfig } from '../../server/server-config.ts';
import { type CommandError, EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import { KubernetesApi } from '../../shared/kubernetes-api.ts';
import { accessOf, withArchive, withStore } from '../backup/archive-access.ts';
import { archivePlan, archiveTargetsOf } from '../backup/archive-plan.ts';
import type { OutputContext } from '../backup/backup-open.ts';
import { checkTarget } from '../backup/restore-target.ts';
import { type Context, rendererOf } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import type { PREPARE } from './kubernetes-commands.ts';
import { checkFenced, checkNotReplaced, type OwnRelease } from './restore-fencing.ts';
import { abandonHint, hasTarget, parseRequest, podsOf, RECORD_SUFFIX, RESTORE_PAGE, type RestoreRequest } from './restore-request.ts';
import { checkUpgrade } from './upgrade-checks.ts';

/** Well below Helm's default timeout, so that the hook reports an unreachable store itself. */
const STORE_RETRY_MS = 20_000;

interface Release extends OwnRelease, OutputContext {
  /** The configuration of the first pod. */
  readonly config: ServerConfig;
}

interface RestoreValue {
  readonly request: RestoreRequest;
  readonly isReconciled: boolean;
}

export async function runPrepare(args: ArgumentsOf<typeof PREPARE>, context: Context): Promise<ExitCode> {
  const api = await KubernetesApi.required(context.env);
  const config = parseConfig(args.configText, { file: '/etc/ledgerline/node.yaml', env: context.env });
  const { set: name, own } = defined(config.pod, 'the chart sets cluster.places');
  // An absolute name cannot match a wildcard in a search domain.
  const domain = /\.(svc\..+):/.exec(own.peer)?.[1]?.concat('.') ?? 'svc';
  await checkUpgrade(api, { name, replicas: Number(args.replicas), issuer: args.issuer });
  await prepareRelease({ api, name, domain, config, context, render: rendererOf({}, context) }, args.restore);
  return EXIT.ok;
}

/** `restore` is the chart's value in JSON. */
export async function prepareRelease(release: Release, restore: string | undefined): Promise<void> {
  const { api, name, render } = release;
  const store = configMapRecord(api, name + RECORD_SUFFIX);
  const value =
    restore === undefined ? undefined : { request: parseRequest(restore), isReconciled: JSON.parse(restore).reconciled === true };
  let archived: string[] | undefined;
  await store.update(async (stored) => {
    const record: BootstrapRecord = stored ?? { state: (await hasExisted(release)) ? 'started' : 'new' };
    if (record.state === 'started') await checkNotReplaced(release, record.cluster);
    if (value === undefined) {
      if (record.request !== undefined && record.reconciled === undefined)
        throw usageError(
          `the restore of ${name} is not reconciled`,
          'keep the value `restore` until you have upgraded with restore.reconciled=true',
        );
      return stored === undefined ? record : undefined;
    }
    if (record.state === 'started') return afterRestore(name, record, value);
    await checkRestorable(release, record, value);
    archived = await checkArchives(release, value.request);
    const { source, ancestors } = await checkFenced(release, value.request, archived);
    const omitted = await checkClaims(api, value.request, source);
    return {
      ...record,
      state: 'restoring',
      request: JSON.stringify(value.request),
      ancestors: ancestors.join(' '),
      omitted: omitted.join(' '),
    };
  });
  // Of two concurrent restores, at least one now finds the record of the other.
  if (value !== undefined && archived !== undefined) await checkFenced(release, value.request, archived);
  render.note(`${store.name} has the state ${(await store.read())?.state}`);
}

/** Detects an installation that was moved to the chart, or whose record was deleted. */
async function hasExisted({ api, name }: Release): Promise<boolean> {
  return (await api.find('statefulsets', name)) !== undefined || (await claimsOf(api, name)).length > 0;
}

async function claimsOf(api: KubernetesApi, release: string): Promise<string[]> {
  const claims = await Promise.all(podsOf(release).map((pod) => api.find('persistentvolumeclaims', `data-${pod}`)));
  return claims.flatMap((claim) => claim?.metadata.name ?? []);
}

function isRecorded(record: BootstrapRecord, request: RestoreRequest): boolean {
  return record.request !== undefined && isDeepStrictEqual(parseRequest(record.request), request);
}

/** Once a release has started, the only possible change is its reconciliation. */
function afterRestore(name: string, record: BootstrapRecord, { request, isReconciled }: RestoreValue): BootstrapRecord | undefined {
  if (!isRecorded(record, request)) throw notNew(name, record);
  if (record.reconciled === undefined) return isReconciled ? { ...record, reconciled: 'true' } : undefined;
  if (isReconciled) return undefined;
  throw usageError(
    `${name} is reconciled, and these values would stop its gateways and feeds`,
    'set restore.reconciled, or remove `restore`',
  );
}

async function checkRestorable(release: Release, record: BootstrapRecord, { request, isReconciled }: RestoreValue): Promise<void> {
  const { name } = release;
  if (record.state === 'new' && (await hasExisted(release))) throw notNew(name, record);
  if (record.digest !== undefined && !isRecorded(record, request))
    throw usageError(`a volume is already restored with ${record.request}`, `finish that restore, or ${abandonHint(name)}`);
  if (isReconciled)
    throw usageError('restore.reconciled is set before the restore', 'remove it until the nodes are ready and the services are reconciled');
}

function notNew(name: string, { request }: BootstrapRecord): CommandError {
  const undo = request === undefined ? 'remove the value `restore`' : `keep the source and target ${request}`;
  return usageError(
    `${name} has or had volumes, and a restore needs a new release`,
    `${undo}, or install under another name: ${RESTORE_PAGE}`,
  );
}

/** Returns the claims of the old release that may hold transactions which the restore would lose. */
async function checkClaims(api: KubernetesApi, request: RestoreRequest, source: string | undefined): Promise<string[]> {
  const { fromClaims } = request;
  for (const claim of fromClaims ?? []) {
    if ((await api.find('persistentvolumeclaims', claim)) === undefined)
      throw usageError(`restore.fromClaims: there is no claim ${claim}`, '`kubectl get pvc` lists the claims');
  }
  if (source === undefined || hasTarget(request)) return [];
  const omitted = (await claimsOf(api, source)).filter((claim) => !fromClaims?.includes(claim));
  if (fromClaims !== undefined || omitted.length === 0) return omitted;
  throw usageError(
    `${omitted.join(', ')} may hold later transactions than the archive`,
    'list the survivors in restore.fromClaims, or set it to [] if there are none',
  );
}

/** Returns the ids of the clusters whose history is in the source archive. */
async function checkArchives({ config, context, render }: Release, request: RestoreRequest): Promise<string[]> {
  const { archive } = config;
  const storeContext = { ...context, render, retryMs: STORE_RETRY_MS };
  const access = (url: string) => accessOf(parseArchiveUrl(url), {}, archive);
  // A read-only store would not create the directory of a new `file://` archive.
  if (archive === undefined || (await withStore(access(archive.settings.url), { ...storeContext, isReadOnly: false }, holdsHistory)))
    throw usageError(
      'a restore needs an unused archive.url',
      'set it to a new prefix, and restore.from to the archive of the last release that served',
    );
  if (request.from === undefined) return [];
  return withArchive(access(request.from), storeContext, async (source) => {
    const { identity, url } = source;
    await checkTarget(config, { ...identity, location: url });
    const targets = archiveTargetsOf(request, identity.partitions);
    // Surviving volumes can supply what the archive lacks.
    if (!request.fromClaims?.length) await archivePlan(source, targets, { damaged: new Set(), onNote: (text) => render.note(text) });
    return [identity, ...identity.earlier].map(({ cluster }) => cluster);
  });
}
