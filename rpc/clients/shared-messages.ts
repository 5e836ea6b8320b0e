// The most recent tail messages of a node, for all partitions. Each is encoded once for all readers at the same
// position, such as the readers that have caught up.

import type { TailBatch } from '#protocol';
import type { PartitionStatus } from '../../consensus/ports/service.ts';
import { batchContent } from '../../consensus/vocabulary/batch.ts';
import { TAIL_SHARED_MESSAGES_MAX } from '../../consensus/vocabulary/limits.ts';
import type { Entry } from '../../consensus/vocabulary/types.ts';
import { encodeTailMessage } from '../protocol/tail-codec.ts';

export class SharedMessages {
  /** Keyed by the range of entries and the other fields of the message. Oldest first. */
  readonly #messages = new Map<string, Buffer>();

  /** Encodes a tail message. Identical requests return the same Buffer. `entries` must not be empty. */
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

/** Converts a whole entry, unfiltered, to a tail batch. */
export function tailBatchOf(entry: Entry): TailBatch {
  const { firstOffset, index, term, timestamp, count, digest, payload } = entry;
  const { transactions, outcomes } = batchContent(payload, count);
  return { firstOffset, index, term, timestamp, count, digest, selection: undefined, outcomes, transactions };
}
