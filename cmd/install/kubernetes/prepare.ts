// The hook that creates the bootstrap record of a release, and admits or refuses a restore. It marks nothing, and can
// run any number of times. The rules are in docs/reference/restore.md.
import { isDeepStrictEqual } from 'node:util';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { NO_ARCHIVE } from '../../../log/archive/archive-types.ts';
import { parseArchiveUrl } from '../../../log/archive/stores/open-store.ts';
import { planRestore } from '../../restore/plan.ts';
import type { Host } from '../../restore/request.ts';
import { configMapRecord } from '../../server/bootstrap-record.ts';
import { type BootstrapRecord, beginDrill, beginRestore, markReconciled, recordOf, withOwner } from '../../server/record-state.ts';
import { parseConfig, type ServerConfig } from '../../server/server-config.ts';
import { type CommandError, usageError } from '../../shared/exit.ts';
import { KubernetesApi } from '../../shared/kubernetes-api.ts';
import type { WorkContext } from '../../shared/progress.ts';
import { checkFilters, type FilterCheck } from '../installed-feed.ts';
import { claimsOf, hasExisted, initialState } from './existing-volumes.ts';
import { checkDatabases, installedFeeds, recordStarts } from './feeds.ts';
import { checkFormerNames, checkNotRenamed } from './release-names.ts';
import { chartHost, checkFenced, checkNotReplaced, type OwnRelease, prepareArchive, STORE_RETRY_MS } from './restore-fencing.ts';
import { abandonHint, hasTarget, parseRequest, RECORD_SUFFIX, RESTORE_PAGE, type RestoreRequest, requestOf } from './restore-value.ts';
import { parseSpec, type ReleaseSpec, releaseSpec } from './spec.ts';
import { checkUpgrade } from './upgrade-checks.ts';

interface HookContext extends WorkContext {
  /** The error of `resume` for an unfinished reconciliation, if any. */
  earlyRefusal?(): Promise<CommandError | undefined>;
  readonly filterRefusal?: FilterCheck;
}

interface Release extends OwnRelease, HookContext, ReleaseSpec {
  /** The configuration of the first pod. */
  readonly config: ServerConfig;
}

interface RestoreValue {
  readonly request: RestoreRequest;
  readonly isReconciled: boolean;
  readonly discard: readonly string[];
}

interface AdmittedRestore {
  readonly record: BootstrapRecord;
  /** The ids of the clusters whose history is in the source archive. */
  readonly archived: readonly string[];
}

export interface HookValues {
  /** The nodes' configuration. */
  readonly configText: string;
  readonly replicas: string;
  readonly issuer?: string | undefined;
  readonly restore?: string | undefined;
}

export async function runHook(args: HookValues, context: HookContext): Promise<void> {
  const api = await KubernetesApi.required(context.env);
  const config = parseConfig(args.configText, { file: '/etc/ledgerline/node.yaml', env: context.env });
  const { set: name, own } = defined(config.pod, 'the chart sets cluster.places');
  // An absolute name cannot match a wildcard in a search domain.
  const domain = /\.(svc\..+):/.exec(own.peer)?.[1]?.concat('.') ?? 'svc';
  const spec = parseSpec(context.env.LEDGERLINE_HELM_SPEC ?? '{}', releaseSpec);
  checkDatabases(spec, context.env);
  await checkFilters(installedFeeds(spec, context.env), context.filterRefusal);
  await checkUpgrade(api, { ...spec, name, replicas: Number(args.replicas), issuer: args.issuer });
  await prepareRelease({ ...context, ...spec, api, name, domain, config }, args.restore);
}

/** `restore` is the chart's value in JSON. */
export async function prepareRelease(release: Release, restore: string | undefined): Promise<void> {
  const { api, name, env, note } = release;
  const store = configMapRecord(api, name + RECORD_SUFFIX);
  const value = restore === undefined ? undefined : parseValue(restore);
  // A variable, because an earlier image would refuse a flag.
  const owner = env.LEDGERLINE_HELM_RELEASE;
  let admitted: AdmittedRestore | undefined;
  await store.update(async (stored) => {
    admitted = undefined;
    let record = stored ?? recordOf({ state: await initialState(release) });
    if (record.state === 'started') await checkNotReplaced(release, record.cluster);
    if (requestOf(record)?.drill && !value?.request.drill) throw staysDrill(name);
    if (value === undefined) {
      await checkRemovable(release, record);
    } else if (record.state === 'started') {
      record = afterRestore(name, record, value);
      if (requestOf(record)?.paused && record.isReconciled && !stored?.isReconciled) await checkResumable(release);
    } else if (value.request.drill) {
      record = await admitDrill(release, record, value);
    } else {
      admitted = await admitRestore(release, record, value);
      record = admitted.record;
    }
    await checkFormerNames(release, record, release.formerNames ?? []);
    if (owner !== undefined) {
      await checkNotRenamed(release, record, owner);
      record = withOwner(record, owner);
    }
    return isDeepStrictEqual(record, stored) ? undefined : record;
  });
  // Of two concurrent restores, at least one now finds the record of the other.
  if (value !== undefined && admitted !== undefined) await checkFenced(release, value.request, admitted.archived);
  await recordStarts(release, { isRestored: value !== undefined });
  note(`${store.name} has the state ${(await store.read())?.state}`);
}

function parseValue(json: string): RestoreValue {
  const { reconciled, discard = [], ...value } = JSON.parse(json);
  return { request: parseRequest(JSON.stringify({ ...value, paused: true })), isReconciled: reconciled === true, discard };
}

/** The record's `reconciled` cannot be undone. */
async function checkResumable(release: Release): Promise<void> {
  const refusal = await release.earlyRefusal?.();
  if (refusal !== undefined) throw usageError(refusal.message, `nothing was changed: ${refusal.hint}`);
}

/** Without the value `restore`, the chart starts all gateways and feeds. */
async function checkRemovable({ api, name }: Release, record: BootstrapRecord): Promise<void> {
  const request = requestOf(record);
  if (request === undefined) return;
  // If that upgrade failed in a later hook, the reconcile gateway's certificate is still valid.
  const isUnfinished = (await api.find('deployments', `${name}-reconcile`)) !== undefined;
  if (record.isReconciled && !isUnfinished) return;
  throw usageError(
    `the restore of ${name} is not reconciled`,
    'keep the value `restore` until you have upgraded with restore.reconciled=true',
  );
}

function staysDrill(name: string): CommandError {
  return usageError(`${name} is a drill, and cannot become the ledger`, 'keep restore.drill. For a recovery, install another release');
}

async function admitDrill(release: Release, record: BootstrapRecord, value: RestoreValue): Promise<BootstrapRecord> {
  await checkRestorable(release, record, value);
  if (release.config.archive !== undefined) await prepareArchive(release);
  await plan(release, value);
  return beginDrill(record, value.request);
}

/** Checks a restore, and writes nothing. */
async function admitRestore(release: Release, record: BootstrapRecord, value: RestoreValue): Promise<AdmittedRestore> {
  const { request } = value;
  await checkRestorable(release, record, value);
  const ownUrl = await prepareArchive(release);
  const [markedUrl = ownUrl] = record.archives;
  if (record.digest !== undefined && markedUrl !== ownUrl)
    throw usageError(
      `the old cluster is marked as replaced by ${markedUrl}`,
      'keep that archive.url until the restored nodes have started',
    );
  let ledger: Ledger | undefined;
  const replacement = await plan(release, value, async (archived) => {
    ledger = await checkLedger(release, request, archived);
    return { ...ledger, discard: [...record.archives, ...ledger.discard] };
  });
  const { clusters, omitted } = defined(replacement, 'a recovery replaces a cluster');
  const { archived, ancestors, claims, discard } = defined(ledger, 'the plan reads the records');
  const lists = {
    discard: [...value.discard, ...record.archives, ...discard],
    replaces: [...ancestors, ...clusters],
    omitted: [...claims, ...omitted],
  };
  return { archived, record: beginRestore(record, { request, archive: ownUrl, ...lists }) };
}

type Ledger = Awaited<ReturnType<typeof checkLedger>>;

/** Checks the other releases of the ledger whose clusters are `archived`, and returns what they add to the plan. */
async function checkLedger(release: Release, request: RestoreRequest, archived: readonly string[]) {
  const { source, cluster, ancestors, records } = await checkFenced(release, request, archived);
  const claims = await checkClaims(release.api, request, source);
  await checkCrlCopied(release, source);
  // `checkFenced` has refused any later release of this namespace that the request does not discard.
  const later = hasTarget(request) ? records.filter((other) => other.cluster !== cluster) : [];
  const discard = later.flatMap(({ archives }) => (archives.length > 0 ? archives : NO_ARCHIVE));
  return { archived, cluster, ancestors, records, claims, discard };
}

/** A restore that was recorded without a pause stays valid. */
function isRecorded(record: BootstrapRecord, request: RestoreRequest): boolean {
  return JSON.stringify({ ...requestOf(record), paused: undefined }) === JSON.stringify({ ...request, paused: undefined });
}

/** Once a release has started, the only possible change is its reconciliation. */
function afterRestore(name: string, record: BootstrapRecord, { request, isReconciled }: RestoreValue): BootstrapRecord {
  if (!isRecorded(record, request)) throw notNew(name, record);
  if (!record.isReconciled) return isReconciled ? markReconciled(record) : record;
  if (isReconciled) return record;
  throw usageError(
    `${name} is reconciled, and these values would stop its gateways and feeds`,
    'set restore.reconciled, or remove `restore`',
  );
}

async function checkRestorable(release: Release, record: BootstrapRecord, { request, isReconciled }: RestoreValue): Promise<void> {
  const { name } = release;
  if (record.state === 'new' && (await hasExisted(release))) throw notNew(name, record);
  if (request.drill && record.request !== undefined && !requestOf(record)?.drill)
    throw usageError(`${name} is a real restore, which may have marked its source`, `finish it, or ${abandonHint(name)}`);
  if (record.digest !== undefined && !isRecorded(record, request))
    throw usageError(`a volume is already restored with ${record.request}`, `finish that restore, or ${abandonHint(name)}`);
  if (isReconciled)
    throw usageError('restore.reconciled is set before the restore', 'remove it until the nodes are ready and the services are reconciled');
}

function notNew(name: string, { request }: BootstrapRecord): CommandError {
  const undo = request === undefined ? 'remove the value `restore`' : `keep these values of \`restore\`: ${request}`;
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
  const omitted = (await claimsOf(api, source)).map(({ metadata }) => metadata.name).filter((claim) => !fromClaims?.includes(claim));
  if (fromClaims !== undefined || omitted.length === 0) return omitted;
  throw usageError(
    `${omitted.join(', ')} may hold later transactions than the archive`,
    'list the survivors in restore.fromClaims, or set it to [] if there are none',
  );
}

/** The built-in CA carries its revocations to the new release. With another CA, the operator publishes them. */
async function checkCrlCopied({ api, name, hasExternalCa }: Release, source: string | undefined): Promise<void> {
  if (!hasExternalCa || source === undefined) return;
  if ((await api.find('configmaps', `${source}-crl`)) === undefined || (await api.find('configmaps', `${name}-crl`)) !== undefined) return;
  throw usageError(`the restore would lift the revocations in ConfigMap ${source}-crl`, `copy it to ${name}-crl`);
}

/** The hook has no volume, and must finish within Helm's timeout. Only the pods can read surviving volumes. */
function plan(release: Release, { request, discard }: RestoreValue, readRecords?: Host['readRecords']) {
  const url = request.from === undefined ? undefined : parseArchiveUrl(request.from);
  const source =
    url === undefined || request.fromClaims?.length ? ({ kind: 'volumes', url } as const) : ({ kind: 'archive', url } as const);
  const host = {
    ...chartHost(release, request),
    retryMs: STORE_RETRY_MS,
    ...(readRecords && { readRecords }),
  };
  const replace = request.drill ? undefined : { discard };
  const options = { isQuick: true, onNote: release.note };
  return planRestore({ source, options: {}, target: request, isDrill: request.drill === true, replace }, host, options);
}
