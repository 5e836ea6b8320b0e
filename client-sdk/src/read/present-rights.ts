// Asks a node for the caller's present read rights, for a reader that has no page to take them from.
import { LedgerlineError } from '../api/errors.ts';
import type { LedgerReader } from './ledger-reader.ts';
import { ON_RIGHTS, type ReadRights } from './read-rights.ts';

/**
 * `undefined` if the node does not report rights, or the partition is empty. It retries like a tail, until the signal
 * is aborted. Rejects with LedgerlineError: FORBIDDEN if a scoped caller has no grant.
 */
export async function presentRights(
  ledger: Pick<LedgerReader, 'tail' | 'committedOffset'>,
  { partition, signal }: { readonly partition: number; readonly signal: AbortSignal },
): Promise<ReadRights | undefined> {
  const offset = await ledger.committedOffset({ partition, signal });
  if (offset === 0) return undefined;
  let present: ReadRights | undefined;
  const onRights = (rights: ReadRights): void => {
    present = rights;
    tail.close();
  };
  // A node that reports rights does so before it reads. The range only ends the tail on the other nodes.
  const options = { partition, signal, from: offset, to: offset, data: false, [ON_RIGHTS]: onRights };
  const tail = ledger.tail(options);
  try {
    await tail.pages().next();
  } catch (error) {
    if (!LedgerlineError.is(error) || error.code !== 'COMPACTED') throw error;
  }
  return present;
}
