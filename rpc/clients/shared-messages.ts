// The most recent tail messages of a node, for all partitions. Each is encoded once for all readers at the same
// position, which includes all that have caught up.
import { encodeTailMessage, type TailBatch } from '@ledgerline/client/internal';
import type { PartitionStatus } from '../../consensus/ports/service.ts';
import { batchTransactions } from '../../consensus/vocabulary/batch.ts';
import { TAIL_SHARED_MESSAGES_MAX } from '../../consensus/vocabulary/limits.ts';
import type { Entry } from '../../consensus/vocabulary/types.ts';

export class SharedMessages {
  /** By first and last index, and by what else the message says. The oldest first. */
  readonly #messages = new Map<string, Buffer>();

  /** One message with these batches. All readers that ask for the same get the same Buffer. `entries` is not empty. */
  encode(entries: readonly Entry[], status: PartitionStatus): Buffer {
    const key = `${status.partition} ${entries[0]?.index} ${entries.length} ${status.appliedOffset} ${status.leader ?? ''}`;
    const known = this.#messages.get(key);
    if (known !== undefined) return known;
    const { partition, appliedOffset, leader } = status;
    const message = encodeTailMessage({ hello: undefined, partition, appliedOffset, leader, batches: entries.map(tailBatchOf) });
    for (const oldest of this.#messages.keys()) {
      if (this.#messages.size < TAIL_SHARED_MESSAGES_MAX) break;
      this.#messages.delete(oldest);
    }
    this.#messages.set(key, message);
    return message;
  }
}

/** The whole entry. */
export function tailBatchOf(entry: Entry): TailBatch {
  const { firstOffset, index, term, timestamp, count, digest, payload } = entry;
  return { firstOffset, index, term, timestamp, count, digest, selection: undefined, transactions: batchTransactions(payload) };
}
