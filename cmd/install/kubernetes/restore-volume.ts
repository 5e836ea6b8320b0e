// The init container that fills the volume of its own pod, as the bootstrap record requests. The node checks the result
// against the record, because a container restart skips init containers.
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { parseArchiveUrl } from '../../../log/archive/stores/open-store.ts';
import { historyDigest } from '../../../log/backup/manifest.ts';
import { nodeDisk } from '../../../log/disk/node-disk.ts';
import { withoutSystemFiles } from '../../../log/format/system-files.ts';
import { isCompleteAs, RESTORED_FROM_FILE, readOrigin, writeRestoredFrom } from '../../../log/identity/backup-markers-file.ts';
import { GENESIS_FILE } from '../../../log/identity/genesis-file.ts';
import { NEXT_IDENTITY_FILE } from '../../../log/identity/identity-file.ts';
import { archiveOptionsFor, salvage } from '../../restore/backup/salvage.ts';
import { type Restored, restore } from '../../restore/restore.ts';
import { configMapRecord } from '../../server/bootstrap-record.ts';
import { fixHistory, type RestoringRecord } from '../../server/record-state.ts';
import { loadConfig } from '../../server/server-config.ts';
import { CommandError, usageError } from '../../shared/exit.ts';
import { KubernetesApi } from '../../shared/kubernetes-api.ts';
import { asCommandError } from '../../shared/log-errors.ts';
import type { Report, WorkContext } from '../../shared/progress.ts';
import { downloadVolume, exportAddress } from './export-volume.ts';
import { podHost, type RestoringPod } from './pod-host.ts';
import { otherRecords, prepareArchive } from './restore-fencing.ts';
import { abandonHint, parseRequest, RECORD_SUFFIX, RESTORE_PAGE, type RestoreRequest } from './restore-value.ts';

/** On the new volume, because the pod's scratch space may be too small. A node ignores hidden names. */
const STAGING_DIRECTORY = '.restore';
/** The second attempt uses the point that another pod recorded during the first. */
const ATTEMPTS_MAX = 2;

interface Volume extends RestoringPod {
  /** Returns the host:port at which a surviving claim is exported. */
  readonly addressOf: (claim: string) => string;
  /** Receives the result of each attempt. */
  readonly print: (report: Report) => void;
}

export async function restoreOwnVolume(args: { readonly config: string }, context: WorkContext & Pick<Volume, 'print'>): Promise<void> {
  const api = await KubernetesApi.required(context.env);
  const config = await loadConfig(args.config, context.env);
  const release = defined(config.pod, 'the chart sets cluster.places').set;
  const store = configMapRecord(api, release + RECORD_SUFFIX);
  const addressOf = (claim: string) => exportAddress({ release, claim });
  const others = async () => (await otherRecords({ api, name: release })).map(({ record }) => record);
  await asCommandError(() => restoreVolume({ ...context, config, store, others, addressOf }));
}

export async function restoreVolume(volume: Volume): Promise<void> {
  const { config, store, note } = volume;
  const { data } = config.node;
  for (let attempts = 0; ; attempts++) {
    const names = new Set(await readdir(data));
    if (config.cluster.kind === 'join' || names.has(GENESIS_FILE) || names.has(NEXT_IDENTITY_FILE)) return;
    await rm(join(data, STAGING_DIRECTORY), { recursive: true, force: true });
    const record = await store.read();
    const { restoredFrom } = await readOrigin(nodeDisk(), data, names);
    if (record?.state === 'started' && restoredFrom?.isComplete === false) await discardAttempt(data);
    // Without the hook, the node would start an empty ledger in place of the restore.
    if (record?.state === 'new')
      throw usageError(`${store.name} records no restore`, `install the restore as a new release, with Helm's hooks: ${RESTORE_PAGE}`);
    if (record?.state !== 'restoring') return note(`nothing to restore: ${store.name} is ${record?.state ?? 'missing'}`);
    const request = parseRequest(defined(record.request, 'a restore has a request'));
    if (isCompleteAs(restoredFrom, { isDrill: request.drill === true }) && restoredFrom?.digest === record.digest)
      return note(`${data} is restored`);
    if (attempts === ATTEMPTS_MAX) {
      const hint = `make sure that no old node runs. To repeat the restore, first ${abandonHint(defined(config.pod, 'a pod').set)}`;
      throw new CommandError('the source has changed since the first volume was restored', { code: 'OTHER_HISTORY', hint });
    }
    if (!request.drill || config.archive !== undefined) await prepareArchive(volume);
    checkNeverServed(data, [...names]);
    // The copies of the claims need the space.
    if (request.fromClaims?.length) await discardAttempt(data);
    let isLate = false;
    const dir = request.fromClaims?.length ? await saveSurvivors(volume, request) : defined(request.from, 'the chart requires a source');
    const prepareDirectory = () => discardAttempt(data).then(() => config);
    const restored = await restore(restoreOf(record, request, dir), {
      ...podHost(volume, record, request),
      prepareDirectory,
      emptiesDirectory: true,
    });
    const { plan } = restored;
    const report = [plan.text, ...warningLines(record, restored), ...kindLines(request)].join('\n');
    volume.print({ json: plan.json, text: report });
    await store.update((current) => {
      isLate = current?.state === 'started';
      if (current?.state !== 'restoring' || current.digest !== undefined || current.request !== record.request) return undefined;
      return fixHistory(current, { digest: historyDigest(plan.history), to: plan.to, report });
    });
    // The others bootstrapped with this pod's previous volume, so it must rejoin empty.
    if (isLate) await discardAttempt(data);
  }
}

/** Empties a directory that has never served. The marker goes last, and keeps a node from starting after a crash. */
async function discardAttempt(data: string): Promise<void> {
  const names = withoutSystemFiles(await readdir(data));
  if (names.length === 0) return;
  checkNeverServed(data, names);
  await writeRestoredFrom(nodeDisk(), data, { digest: '0'.repeat(64), isComplete: false });
  for (const name of names) if (name !== RESTORED_FROM_FILE) await rm(join(data, name), { recursive: true, force: true });
  await nodeDisk().syncDirectory(data);
  await rm(join(data, RESTORED_FROM_FILE));
}

function checkNeverServed(data: string, names: readonly string[]): void {
  if (!names.includes(RESTORED_FROM_FILE) && names.some(isPartition))
    throw new CommandError(`${data} holds the log of another node`, { code: 'NOT_EMPTY', hint: 'give this pod an empty volume' });
}

function isPartition(name: string): boolean {
  return name.startsWith('partition-');
}

function warningLines(record: RestoringRecord, { fence, omitted }: Restored): string[] {
  if (fence === undefined) return [];
  const unread = [...new Set([...record.omitted, ...omitted.flatMap((url) => url.split(' '))])].join(' ');
  return [
    ...(unread ? [`WARNING: these claims or archives were not read, and may hold later transactions: ${unread}`] : []),
    ...fence.notFenced.map((reason) => `WARNING: not fenced outside this namespace: ${reason}`),
  ];
}

function kindLines({ drill }: RestoreRequest): string[] {
  return [
    ...(drill ? ['This is a drill: the source is not fenced, no feed starts, and the URL of a client needs ?drill=true.'] : []),
    'The new cluster is paused until you set restore.reconciled.',
  ];
}

/** `dir` is the URL of the archive, or the path of the survivors' backup. */
function restoreOf(record: RestoringRecord, request: RestoreRequest, dir: string) {
  const hasClaims = Boolean(request.fromClaims?.length);
  const source = hasClaims ? ({ kind: 'backup', directory: dir } as const) : ({ kind: 'archive', url: parseArchiveUrl(dir) } as const);
  const target = hasClaims || record.to.length === 0 ? request : { to: record.to };
  const archive = request.from === undefined ? undefined : parseArchiveUrl(request.from).url;
  // The pod that recorded the digest has marked and waited, and has fixed the end of the history.
  const replace = request.drill || record.digest !== undefined ? undefined : { discard: record.discard, archive };
  return { source, options: {}, target, isDrill: request.drill === true, replace };
}

/** Combines copies of the surviving volumes and the archive into a backup, and returns its path. */
async function saveSurvivors(volume: Volume, { from, fromClaims = [] }: RestoreRequest): Promise<string> {
  const { config, note } = volume;
  const staging = join(config.node.data, STAGING_DIRECTORY);
  const fromData: string[] = [];
  for (const claim of fromClaims) {
    const path = join(staging, 'claims', claim);
    await downloadVolume({ address: volume.addressOf(claim), path }, volume);
    // A StatefulSet replaces a lost claim with an empty one of the same name.
    if ((await readdir(path)).some(isPartition)) fromData.push(path);
    else note(`WARNING: ${claim} holds no log, and is ignored`);
  }
  if (fromData.length === 0)
    throw usageError('no claim in restore.fromClaims holds a log', 'correct or remove that value, and run helm upgrade');
  if (from !== undefined) fromData.push(from);
  const dir = join(staging, 'backup');
  // The old archive may have a former key, or none.
  const keyFiles = [config.archive?.keyFile, ...(config.archive?.formerKeyFiles ?? []), undefined];
  const options = from === undefined ? {} : await archiveOptionsFor(from, keyFiles, volume);
  volume.print(await salvage({ directory: dir, sources: fromData, options }, volume));
  await rm(join(staging, 'claims'), { recursive: true });
  return dir;
}
