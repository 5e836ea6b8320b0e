// The history mark, which identifies the last transaction that a reader received, and the check that a log contains the
// same transaction. The chain digest of the entry covers everything before it (client.proto, "Places"). A scoped
// caller's digests are zero and prove nothing, so if the mark or the reader is scoped, the cluster id must be equal.

import { decodeDigestAtResponse, encodeDigestAtRequest } from '../../protocol/codec.ts';
import type { TailBatch } from '../../protocol/messages.ts';
import { ATTEMPT_MS, type Cluster } from '../cluster/cluster.ts';
import type { NodeConnection } from '../cluster/connection.ts';
import { historyMismatch, isOfCluster, type ParsedCursor, shortenedDigest } from '../input/cursor.ts';

export type HistoryMark = Omit<ParsedCursor, 'partition'>;

/** The mark of the last transaction of a batch. `undefined` if the node did not send the digest. */
export function markOf(batch: TailBatch | undefined, cluster: string): HistoryMark | undefined {
  if (batch?.digest === undefined) return undefined;
  const { firstOffset, count, index, digest } = batch;
  return { cluster, offset: firstOffset + count - 1, index, digest: shortenedDigest(digest) };
}

/**
 * Returns true if `batch`, which contains the offset of the mark, is the entry that was read before, and false if the
 * node sent no digest. Throws OTHER_HISTORY if it is a different entry.
 */
export function isMarked(batch: TailBatch, mark: HistoryMark, cluster: string): boolean {
  const isScoped = batch.scope !== undefined || isScopedMark(mark);
  if (isScoped) checkSameCluster(mark, cluster);
  const isSame = isScoped || (batch.digest && shortenedDigest(batch.digest) === mark.digest);
  if (batch.index !== mark.index || isSame === false) throw historyMismatch(mark.offset, 'it holds another entry at that offset');
  return isSame === true;
}

function isScopedMark({ digest }: HistoryMark): boolean {
  return /^0+$/.test(digest);
}

function checkSameCluster(mark: HistoryMark, cluster: string): void {
  if (isOfCluster(mark, cluster)) return;
  throw historyMismatch(mark.offset, 'it belongs to another cluster, and a scoped caller has no digests to compare the two');
}

/**
 * Checks the mark with a separate call, for a node that does not send the entry. If the node no longer has the digest,
 * only the cluster id is compared. Rejects with OTHER_HISTORY, or if the node does not respond.
 */
export async function checkHistory(options: {
  readonly cluster: Cluster;
  readonly connection: NodeConnection;
  readonly partition: number;
  readonly mark: HistoryMark;
  readonly signal: AbortSignal;
}): Promise<void> {
  const { cluster, connection, partition, mark, signal } = options;
  const request = encodeDigestAtRequest({ hello: cluster.hello(), partition, index: mark.index });
  const { hello, digest } = decodeDigestAtResponse(await connection.unary('digestAt', request, { timeoutMs: ATTEMPT_MS, signal }));
  cluster.learnHello(connection, hello);
  if (isScopedMark(mark)) checkSameCluster(mark, cluster.id);
  else checkDigest(mark, digest, cluster.id);
}

/** `digest` is that of the entry at the index of the mark, if the node has it. Throws OTHER_HISTORY. */
export function checkDigest(mark: HistoryMark, digest: Uint8Array | undefined, cluster: string): void {
  if (digest === undefined ? isOfCluster(mark, cluster) : shortenedDigest(digest) === mark.digest) return;
  const why =
    digest === undefined ? 'it belongs to another cluster, and starts after that offset' : `its entry at index ${mark.index} differs`;
  throw historyMismatch(mark.offset, why);
}
