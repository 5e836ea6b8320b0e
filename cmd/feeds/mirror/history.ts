// Checks that the cluster has the history that a mirror has copied, and gives the next step if it does not.
import { type Ledgerline, LedgerlineError } from '@ledgerline/client';
import { ancestryOf } from '@ledgerline/client/internal';
import { CommandError } from '../../shared/exit.ts';
import type { Checkpoint, StoredMirror } from './schema.ts';

/** The committed offset of a partition, as its leader confirmed it after `time`, in milliseconds since 1970. */
export interface LogEnd {
  readonly partition: number;
  readonly offset: number;
  readonly time: number;
}

/** A partition whose mirror is beyond the `offset` at which a restored cluster has left its history. */
export interface Fork {
  readonly partition: number;
  readonly offset: number;
  readonly mirroredOffset: number;
}

export interface HistoryOptions {
  readonly ledger: Ledgerline;
  /** The deadline of each call to the cluster. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export async function readLogEnd(ledger: Ledgerline, partition: number, signal: AbortSignal): Promise<LogEnd> {
  const time = Date.now();
  return { partition, time, offset: await ledger.committedOffset({ partition, signal }) };
}

/**
 * Rejects with OTHER_HISTORY unless the log of every partition contains its checkpoint. With `rewind`, it returns the
 * partitions in which a restore has lost the checkpoint instead. With `isFollowing`, it rejects with COMPACTED if an
 * empty partition of the mirror cannot start.
 */
export async function checkHistory(
  stored: StoredMirror | undefined,
  options: HistoryOptions & { readonly isFollowing: boolean; readonly rewind?: boolean | undefined },
): Promise<{ readonly logEnds: readonly LogEnd[]; readonly forks: readonly Fork[] }> {
  const { ledger, signal, isFollowing, rewind } = options;
  const { cluster = ledger.cluster, checkpoints = [] } = stored ?? {};
  const isUnproven = cluster !== ledger.cluster && checkpoints.length > 0 && checkpoints.every(({ cursor }) => cursor === null);
  const isUnknown = isUnproven && !(await ancestryOf(ledger)).some((ancestor) => ancestor.cluster === cluster);
  if (isUnknown || checkpoints.some(({ partition }) => partition > ledger.partitions))
    throw new LedgerlineError('OTHER_HISTORY', `the tables belong to cluster ${cluster}, not to ${ledger.cluster}`);
  const forks: Fork[] = [];
  const checkPartition = async (_: unknown, at: number): Promise<LogEnd> => {
    const end = await readLogEnd(ledger, at + 1, signal);
    const checkpoint = checkpoints.find(({ partition }) => partition === end.partition);
    try {
      if (checkpoint?.cursor != null || (isFollowing && end.offset > 0)) await checkReadable(end.partition, checkpoint, options);
    } catch (error) {
      if (!rewind || checkpoint === undefined || !LedgerlineError.is(error) || error.restoredOffset === undefined) throw error;
      forks.push({ partition: end.partition, offset: error.restoredOffset, mirroredOffset: checkpoint.offset });
    }
    return end;
  };
  return { logEnds: await Promise.all(Array.from({ length: ledger.partitions }, checkPartition)), forks };
}

/** Reads the log at the checkpoint, or its first transaction. */
async function checkReadable(partition: number, checkpoint: Checkpoint | undefined, options: HistoryOptions): Promise<void> {
  const { ledger, timeoutMs, signal } = options;
  const deadline = AbortSignal.timeout(timeoutMs);
  const range = { after: checkpoint?.cursor ?? undefined, to: checkpoint?.offset || 1 };
  try {
    for await (const _ of ledger.tail({ partition, ...range, data: false, signal: AbortSignal.any([signal, deadline]) }));
  } catch (cause) {
    if (deadline.aborted) throw new LedgerlineError('DEADLINE', `partition ${partition} did not respond within ${timeoutMs} ms`, { cause });
    if (!LedgerlineError.is(cause)) throw cause;
    const { offset, restoredOffset, hint } = cause;
    throw new LedgerlineError(cause.code, `partition ${partition}: ${cause.message}`, { offset, restoredOffset, hint, cause });
  }
}

/** Replaces the SDK's hint, which is meant for a program. Returns any other error unchanged. */
export function withNextStep(error: unknown, schema: string): unknown {
  if (!LedgerlineError.is(error) || (error.code !== 'OTHER_HISTORY' && error.code !== 'COMPACTED')) return error;
  const { code, message } = error;
  if (code === 'COMPACTED') {
    const hint = 'the mirror needs every transaction: make the archive that has them readable (docs/operating/archive.md), then retry';
    return new CommandError(`the schema ${schema} needs history that the cluster no longer has: ${message}`, { code, hint, cause: error });
  }
  if (error.restoredOffset !== undefined) {
    const hint = `run \`ledgerline mirror run\` with --rewind, which moves the lost rows after offset ${error.restoredOffset} to ${schema}.lost_transactions and ${schema}.lost_postings. Or keep these tables, and mirror into a new schema with --schema`;
    return new CommandError(`the schema ${schema} has transactions that a restore has lost: ${message}`, { code, hint, cause: error });
  }
  const hint =
    'check --url and --schema. If the cluster was restored, keep these tables, which may have the only copy of the lost transactions, and mirror into a new schema with --schema';
  return new CommandError(`the schema ${schema} mirrors another cluster or history: ${message}`, { code, hint, cause: error });
}
