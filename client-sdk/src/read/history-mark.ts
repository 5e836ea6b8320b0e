// The history mark, which identifies the last transaction that a reader received, and the check that a log contains the
// same transaction. The chain digest of the entry covers everything before it (client.proto, "Places"). A scoped
// caller's digests are zero and prove nothing, so if the mark or the reader is scoped, only the ancestry counts.

import { decodeDigestAtResponse, encodeDigestAtRequest } from '../../protocol/codec.ts';
import type { TailBatch } from '../../protocol/messages.ts';
import { ATTEMPT_MS, type Cluster } from '../cluster/cluster.ts';
import type { NodeConnection } from '../cluster/connection.ts';
import { type ParsedCursor, shortenedDigest } from '../input/cursor.ts';
import { divergedAt, forkOf, isInLineage, type Lineage } from './ancestry.ts';

export type HistoryMark = ParsedCursor;

/** The mark of the last transaction of a batch. */
export function markOf({ firstOffset, count, index, digest }: TailBatch, cluster: string, partition: number): HistoryMark {
  return { cluster, partition, offset: firstOffset + count - 1, index, digest: shortenedDigest(digest) };
}

/** Throws OTHER_HISTORY unless `batch`, which contains the offset of the mark, is the entry that was read before. */
export function checkMark(batch: TailBatch, mark: HistoryMark, cluster: Lineage): void {
  const isScoped = batch.scope !== undefined || isScopedMark(mark);
  if (isScoped) checkLineage(mark, cluster);
  const isSame = isScoped || hasDigest(mark, shortenedDigest(batch.digest), cluster);
  if (batch.index !== mark.index || !isSame) throw divergedAt(mark, cluster, 'it holds another entry at that offset');
}

/**
 * Throws OTHER_HISTORY, without reading the log, if the mark is beyond the fork and no digest can prove it. For the
 * mark of another cluster, every check in this file needs `findAncestry` first.
 */
export function checkFork(mark: HistoryMark, cluster: Lineage): void {
  const fork = forkOf(mark, cluster);
  if (fork === undefined || isInLineage(mark, cluster)) return;
  if (isScopedMark(mark) || mark.index > fork.lastIndex) throw divergedAt(mark, cluster);
}

/** Whether the mark identifies the transaction of `own`, the unscoped cursor of its offset in this cluster. */
export function isSameEntry(mark: HistoryMark, own: ParsedCursor, cluster: Lineage): boolean {
  return mark.index === own.index && (isScopedMark(mark) ? isInLineage(mark, cluster) : hasDigest(mark, own.digest, cluster));
}

/** An entry that a recovery target has shortened has a new digest, although the kept transactions are the same. */
function hasDigest(mark: HistoryMark, digest: string, cluster: Lineage): boolean {
  if (digest === mark.digest) return true;
  const fork = forkOf(mark, cluster);
  return fork?.hasTarget === true && mark.index === fork.lastIndex && isInLineage(mark, cluster);
}

export function isScopedMark({ digest }: HistoryMark): boolean {
  return /^0+$/.test(digest);
}

function checkLineage(mark: HistoryMark, cluster: Lineage): void {
  if (isInLineage(mark, cluster)) return;
  throw divergedAt(mark, cluster, 'it belongs to another cluster, and a scoped caller has no digests to compare the two');
}

/**
 * Checks the mark with a separate call, for a node that has compacted the entry. If the node no longer has the digest,
 * only the ancestry is checked. Rejects with OTHER_HISTORY, or if the node does not respond.
 */
export async function checkHistory(options: {
  readonly cluster: Cluster;
  readonly connection: NodeConnection;
  readonly mark: HistoryMark;
  readonly signal: AbortSignal;
}): Promise<void> {
  const { cluster, connection, mark, signal } = options;
  const request = encodeDigestAtRequest({ hello: cluster.hello(), partition: mark.partition, index: mark.index });
  const { hello, digest } = decodeDigestAtResponse(await connection.unary('digestAt', request, { timeoutMs: ATTEMPT_MS, signal }));
  cluster.learnHello(connection, hello);
  if (isScopedMark(mark)) checkLineage(mark, cluster);
  else checkDigest(mark, digest, cluster);
}

/** `digest` is that of the entry at the index of the mark, if the node has it. Throws OTHER_HISTORY. */
export function checkDigest(mark: HistoryMark, digest: Uint8Array | undefined, cluster: Lineage): void {
  if (digest === undefined ? isInLineage(mark, cluster) : hasDigest(mark, shortenedDigest(digest), cluster)) return;
  const why =
    digest === undefined ? 'it belongs to another cluster, and starts after that offset' : `its entry at index ${mark.index} differs`;
  throw divergedAt(mark, cluster, why);
}
