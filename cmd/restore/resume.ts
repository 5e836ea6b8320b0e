// Ends the pause of a restored cluster, by voiding the resume key in every partition, once its guards allow that.
// See docs/internals/restores.md ("The guards of resume").
import { setTimeout as delay } from 'node:timers/promises';
import { type ClusterStatus, LedgerlineError } from '@ledgerline/client';
import { ancestryOf, resumeKeyOf, wasRestoredPaused } from '@ledgerline/client/internal';
import { CommandError, EXIT } from '../shared/exit.ts';
import { shellLine } from '../shared/shell.ts';
import { isOfSource } from '../shared/status/archive-status.ts';
import { type Reader, ReconciliationRecord } from './reconciliation-record.ts';

export const RESUME_AGAIN = 'some partitions may still be paused: check `ledgerline status`, and run `ledgerline resume` again';

const POLL_MS = 250;

/** `ledger` must be connected with `reconcile: true`. */
type Client = Reader & { readonly note: (text: string) => void };

export interface ResumeOptions {
  /** Resumes despite every objection, without waiting for the archive. */
  readonly force?: boolean;
  /** How long the nodes may take to establish that the archive is theirs. Default: `timeoutMs`. */
  readonly archiveWaitMs?: number;
  /** The flags for the cluster, in the commands that a refusal suggests. */
  readonly flags?: readonly string[];
}

interface Objection {
  readonly guard: 'record' | 'archive';
  readonly text: string;
  readonly remedy: string;
  /** It may end without an operator. */
  readonly isTransient?: boolean;
}

/** Has the code `NOT_THERE_YET` if the objections can end without an operator, and otherwise `NOT_READY`. */
export class ResumeRefusal extends CommandError {
  /** Other settings of the nodes can end it. */
  readonly isOnlyArchive: boolean;

  constructor(objections: readonly Objection[], { flags = [] }: ResumeOptions) {
    const remedies = [...new Set(objections.map(({ remedy }) => remedy))];
    super(`no partition was resumed: ${objections.map(({ text }) => text).join('; ')}`, {
      code: objections.every(({ isTransient }) => isTransient) ? 'NOT_THERE_YET' : 'NOT_READY',
      hint: `${remedies.join('; ')}. To accept the risk of lost or repeated payments, run ${shellLine(['ledgerline', 'resume', '--force', ...flags])}`,
    });
    this.isOnlyArchive = objections.every(({ guard }) => guard === 'archive');
  }
}

/**
 * Resolves once no partition is paused, with the numbers of those that were, and the objections that `force` has
 * overridden. It writes nothing to the other partitions, so it can be repeated. A refusal resumes none.
 */
export async function resumeCluster(
  client: Client,
  options: ResumeOptions = {},
): Promise<{ readonly resumed: number[]; readonly overridden: string[] }> {
  const { ledger, signal, note } = client;
  const paused = await pausedPartitions(client);
  if (paused.length === 0) return { resumed: [], overridden: [] };
  const records = paused.map((partition) => new ReconciliationRecord(partition, client));
  const objections = await objectionsOf(records, client, options);
  if (objections.length > 0 && !options.force) throw new ResumeRefusal(objections, options);
  for (const { text } of objections) note(`WARNING: --force overrides: ${text}`);
  for (const partition of paused) {
    await ledger.resolve(resumeKeyOf(ledger.cluster), { partition, signal }).catch((cause: unknown) => {
      if (!LedgerlineError.is(cause)) throw cause;
      const message = `cannot resume partition ${partition}: ${cause.message}`;
      throw new CommandError(message, { exit: EXIT.outcomeUnknown, code: cause.code, hint: RESUME_AGAIN, cause });
    });
  }
  return { resumed: paused, overridden: objections.map(({ text }) => text) };
}

/** The error with which `resumeCluster` would refuse an unreconciled cluster, if any. It writes nothing. */
export async function reconciliationRefusal(client: Client): Promise<CommandError | undefined> {
  const objections: Objection[] = [];
  for (const partition of await pausedPartitions(client))
    objections.push(...(await recordObjections(new ReconciliationRecord(partition, client), client, {})));
  return objections.length === 0 ? undefined : new ResumeRefusal(objections, {});
}

async function pausedPartitions({ ledger, signal }: Client): Promise<number[]> {
  const status = await ledger.status({ signal });
  const hadPause = wasRestoredPaused(status);
  if (hadPause === undefined) throw new LedgerlineError('UNREACHABLE', 'no node responds');
  if (!hadPause) return [];
  const key = resumeKeyOf(ledger.cluster);
  const paused: number[] = [];
  // The status lacks the pause of a partition that is starting. These reads also fail early if one has no quorum.
  for (const { partition } of status.partitions)
    if ((await ledger.lookup(key, { signal, partition, linearizable: true })).kind === 'not-yet') paused.push(partition);
  return paused;
}

async function objectionsOf(records: readonly ReconciliationRecord[], client: Client, options: ResumeOptions): Promise<Objection[]> {
  const { ledger, signal, timeoutMs } = client;
  const { force = false, archiveWaitMs = timeoutMs } = options;
  const readRecords = async () => (await Promise.all(records.map((record) => recordObjections(record, client, options)))).flat();
  const isDecided = (await readRecords()).length > 0 || force;
  const end = performance.now() + (isDecided ? 0 : archiveWaitMs);
  for (;;) {
    const archives = archiveObjections(await ledger.status({ signal }));
    const isWaiting = archives.length > 0 && archives.every(({ isTransient }) => isTransient) && performance.now() < end;
    // A run of `--apply` may have begun during the first read or the wait.
    if (!isWaiting) return [...(await readRecords()), ...archives];
    await delay(POLL_MS, undefined, { signal });
  }
}

async function recordObjections(
  record: ReconciliationRecord,
  { ledger }: Client,
  { force, flags = [] }: ResumeOptions,
): Promise<Objection[]> {
  try {
    await record.catchUp();
  } catch (error) {
    // No failure to read an old part of the log may keep `--force` from resuming.
    if (!LedgerlineError.is(error) || error.code === 'ABORTED' || (error.code !== 'COMPACTED' && !force)) throw error;
    const text = `the reconciliation record of partition ${record.partition} cannot be read: ${error.message}`;
    return [{ guard: 'record', text, remedy: 'check that the last run of ledgerline reconcile was clean' }];
  }
  const remedy = 'repeat ledgerline reconcile --apply until nothing is missing or differs';
  if (record.objection !== undefined) return [{ guard: 'record', text: record.objection, remedy }];
  // Only the run for the replaced cluster records what that one had left unreconciled. A node may lack the ancestry.
  const [replaced] = await ancestryOf(ledger);
  if (replaced === undefined ? record.exists : record.stateOf(replaced.cluster) === 'clean') return [];
  const text = `partition ${record.partition} is not reconciled, so lost payments, revocations and freezes may be missing`;
  const command = shellLine(['ledgerline', 'reconcile', 'SOURCE', '--apply', ...flags]);
  const sources = 'the data directories of the replaced cluster or, if none survives, the backup or archive that you restored';
  return [{ guard: 'record', text, remedy: `run ${command}, where SOURCE is ${sources}` }];
}

/** A node reports an offset only for an archive whose `archive.json`, which is created once, names its cluster. */
function archiveObjections({ partitions }: ClusterStatus): Objection[] {
  const nodes = partitions.flatMap((partition) => partition.nodes);
  if (nodes.every(({ storage }) => storage === undefined)) throw new LedgerlineError('UNREACHABLE', 'no node responds');
  const reports = nodes.flatMap(({ storage }) => (storage?.archive === undefined || isOfSource(storage.archive) ? [] : [storage.archive]));
  return [...new Set(reports.map(({ url }) => url))].flatMap((url): Objection[] => {
    const group = reports.filter((report) => report.url === url);
    const foreign = group.find(({ offset, failure }) => offset === undefined && failure?.code === 'OTHER_HISTORY');
    if (foreign === undefined && group.some(({ offset }) => offset !== undefined)) return [];
    const failure = (foreign ?? group.find((report) => report.failure !== undefined))?.failure;
    const cause = failure === undefined ? '' : ` (${failure.message})`;
    if (foreign !== undefined) {
      const remedy = 'if another restore uses that archive, stop this cluster. Otherwise set archive.url to an empty location';
      return [{ guard: 'archive', text: `the archive ${url} does not belong to this cluster${cause}`, remedy }];
    }
    const text = `the nodes have not established that the archive ${url} belongs to this cluster${cause}`;
    return [{ guard: 'archive', text, remedy: 'check the store, and try again', isTransient: true }];
  });
}
