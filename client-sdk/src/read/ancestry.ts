// Compares a reader's position with the fork between its cluster and this one (docs/internals/restores.md).
// history-mark.ts also compares the digests.
import type { Ancestor } from '../../protocol/codec-describe.ts';
import type { LedgerlineError } from '../api/errors.ts';
import { historyMismatch, isOfCluster, type ParsedCursor } from '../input/cursor.ts';

/** The hidden method of a client behind `ancestryOf`. */
export const ANCESTRY = Symbol.for('ledgerline.ancestry');

/** An offset in the log of a cluster. */
export type ClusterOffset = Pick<ParsedCursor, 'cluster' | 'partition' | 'offset'>;

/** A cluster with its known ancestors. */
export interface Lineage {
  readonly id: string;
  readonly ancestry: readonly Ancestor[];
}

/** The clusters from which that of a client was restored, newest first. Empty if no responding node knows any. */
export async function ancestryOf(ledger: { readonly cluster: string }): Promise<readonly Ancestor[]> {
  return Reflect.get(ledger, ANCESTRY)?.() ?? [];
}

/** Asks for the ancestry only if the position belongs to another cluster. */
export async function lineageFor(ledger: { readonly cluster: string }, position: ClusterOffset): Promise<Lineage> {
  return { id: ledger.cluster, ancestry: isOfCluster(position, ledger.cluster) ? [] : await ancestryOf(ledger) };
}

/** `undefined` unless the position belongs to an ancestor. */
export function forkOf(position: Omit<ClusterOffset, 'offset'>, { ancestry }: Lineage) {
  const ancestor = ancestry.find(({ cluster }) => isOfCluster(position, cluster));
  const at = position.partition - 1;
  return ancestor && { offset: ancestor.forks[at] ?? 0, lastIndex: ancestor.lastIndexes[at] ?? 0, hasTarget: ancestor.hasTarget };
}

/** Whether the position belongs to this cluster, or to an ancestor at or below its fork. */
export function isInLineage(position: ClusterOffset, lineage: Lineage): boolean {
  if (isOfCluster(position, lineage.id)) return true;
  const fork = forkOf(position, lineage);
  return fork !== undefined && position.offset <= fork.offset;
}

/** The error for a position that the log lacks. It has `restoredOffset` only if a rewind would remove the cause. */
export function divergedAt(position: ClusterOffset, lineage: Lineage, why = 'it belongs to another cluster'): LedgerlineError {
  const fork = forkOf(position, lineage)?.offset;
  if (fork === undefined || position.offset <= fork) return historyMismatch(position.offset, why);
  return historyMismatch(position.offset, `partition ${position.partition} was restored up to offset ${fork}`, fork);
}

/** For a position without a digest. Rejects with OTHER_HISTORY unless `isInLineage`. */
export async function checkOffsetInLineage(ledger: { readonly cluster: string }, position: ClusterOffset): Promise<void> {
  const lineage = await lineageFor(ledger, position);
  if (!isInLineage(position, lineage)) throw divergedAt(position, lineage);
}
