// Keeps `members remove` and `members replace` from losing history that only the departing node has.
import type { ClusterStatus } from '@ledgerline/client';
import { CommandError } from '../../shared/exit.ts';
import { removalRefusal, removalWarnings } from '../../shared/status/only-copies.ts';
import { compactedBefore } from '../client/tail-start.ts';
import type { ClientContext } from '../common/context.ts';

/** No transaction has it, so the node reads its log without sending any. */
const UNUSED_TYPE = 'members.scan';

/** Returns the warnings, or throws the refusal. A failure to get the status must not prevent the change. */
export async function checkHistory(
  client: ClientContext,
  { id, discardHistory }: { readonly id: string; readonly discardHistory: boolean },
): Promise<string[]> {
  const { ledger, signal } = client;
  let status = await ledger.status({ signal }).catch(() => undefined);
  if (status === undefined) return [];
  if (discardHistory) return removalWarnings(status, id);
  const partitions = onlyHeldBy(status, id);
  for (const partition of partitions) await scan(client, partition);
  if (partitions.length > 0) status = await ledger.status({ signal });
  const refusal = removalRefusal(status, id);
  if (refusal === undefined) return removalWarnings(status, id);
  throw new CommandError(refusal, {
    code: 'ONLY_COPY',
    hint: `nothing was changed. Give the cluster an archive, which keeps that history, and try again once it has caught up. To lose the history, add --discard-history, and keep the data directory of ${id}: docs/operating/maintenance.md#history-that-only-one-node-has`,
  });
}

function onlyHeldBy({ partitions }: ClusterStatus, id: string): number[] {
  const isOnlyCopy = ({ nodes }: ClusterStatus['partitions'][number]): boolean =>
    nodes.every((node) => node.id === id && node.storage?.archive === undefined && node.storage?.damage.length === 0);
  return partitions.filter(isOnlyCopy).map(({ partition }) => partition);
}

/** Makes a single node find its corrupt entries. It would otherwise find them while its successor copies the log. */
async function scan({ ledger, signal }: ClientContext, partition: number): Promise<void> {
  const to = await ledger.committedOffset({ partition, signal });
  for (let from = 1; from <= to; ) {
    try {
      for await (const _ of ledger.tail({ partition, from, to, types: [UNUSED_TYPE], signal }));
      return;
    } catch (error) {
      const next = compactedBefore(error);
      if (next === undefined || next <= from) throw error;
      from = next;
    }
  }
}
