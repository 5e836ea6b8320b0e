// Binds the cursor of a statement line to its history, and checks that binding (docs/internals/accounts.md).
import type { WireStatementLine } from '../../protocol/codec-account-reads.ts';
import type { ByteString } from '../../protocol/messages-accounts.ts';
import { LedgerlineError } from '../api/errors.ts';
import { type ClientContext, withScope } from '../cluster/call-scope.ts';
import { type NodeConnection, TransportError } from '../cluster/connection.ts';
import { boundToCluster, isOfCluster, type ParsedCursor, shortenedDigest } from '../input/cursor.ts';
import { type ClusterOffset, divergedAt, forkOf, isInLineage } from '../read/ancestry.ts';
import { checkHistory } from '../read/history-mark.ts';
import { type AccountReadOptions, checkCursorHistory, queryAccounts } from './account-read-calls.ts';

const BOUND_LINE = /^[sd]1-(\d+)-(\d+)-[^~]+~([0-9a-f]{16})-(\d+)(?:-([0-9a-f]{32}))?$/;

/** A scoped caller receives no digests, so its cursors identify a transaction by its timestamp. */
export type LineMark = ParsedCursor | (ClusterOffset & { readonly timestamp: number });

export function boundToLine(position: string, { entry, timestamp }: WireStatementLine, cluster: string): string {
  const history = entry?.digest?.some((byte) => byte !== 0) ? `${entry.index}-${shortenedDigest(entry.digest)}` : timestamp;
  return `${boundToCluster(position, cluster)}-${history}`;
}

/** Takes a valid cursor. Returns `undefined` for one from before version 0.4.0, which is only a position. */
export function markOfLine(cursor: string | undefined): LineMark | undefined {
  const [, partition, offset, cluster, number, digest] = BOUND_LINE.exec(cursor?.trim() ?? '') ?? [];
  if (cluster === undefined) return undefined;
  const where = { cluster, partition: Number(partition), offset: Number(offset) };
  return digest === undefined ? { ...where, timestamp: Number(number) } : { ...where, index: Number(number), digest };
}

/** Rejects with OTHER_HISTORY if the cursor is from another cluster, unless this one was restored with its line. */
export async function checkRestored(context: ClientContext, mark: LineMark, account: ByteString, call: AccountReadOptions): Promise<void> {
  if (isOfCluster(mark, context.cluster.id)) return;
  if ('digest' in mark) return checkCursorHistory(context, mark, call);
  const { cluster } = context;
  await cluster.findAncestry();
  if (isInLineage(mark, cluster)) return;
  if (forkOf(mark, cluster) !== undefined) throw divergedAt(mark, cluster);
  const since = { kind: 'offset', offset: mark.offset } as const;
  const until = { kind: 'offset', offset: mark.offset + 1 } as const;
  const query = { kind: 'statement', account, since, until, after: undefined, limit: 1, newestFirst: false } as const;
  const page = await queryAccounts(context, { query, kind: 'statement' }, call).catch((error: unknown) => {
    if (LedgerlineError.is(error) && (error.code === 'INVALID' || error.code === 'COMPACTED')) return undefined;
    throw error;
  });
  if (page?.answer.lines[0]?.timestamp !== mark.timestamp) throw divergedAt(mark, cluster, 'it does not contain the line of the cursor');
}

/**
 * A cluster whose volumes were all rolled back keeps its id. Rejects with OTHER_HISTORY if the node that served the
 * first page has another digest. If it cannot read the digest, for example from the archive, the equal id suffices.
 */
export async function checkRolledBack(
  context: ClientContext,
  mark: LineMark,
  connection: NodeConnection,
  call: AccountReadOptions,
): Promise<void> {
  const { cluster } = context;
  if (!('digest' in mark) || !isOfCluster(mark, cluster.id)) return;
  await withScope(context, call, async (scope) => {
    try {
      await checkHistory({ cluster, connection, mark, signal: scope.signal });
    } catch (error) {
      scope.check();
      if (!(error instanceof TransportError)) throw error;
    }
  });
}
