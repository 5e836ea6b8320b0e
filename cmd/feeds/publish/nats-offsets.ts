// Remembers the last offset of each partition that a NATS stream has stored, because a work queue deletes the messages
// that would show it. It outlives the leases and the connections.
import type { MessageBatch } from './broker.ts';

export interface StreamState {
  /** The time of its creation, which distinguishes it from an earlier stream of the same name. */
  readonly created: string;
  /** Its last sequence. Deleting messages does not lower it. */
  readonly sequence: number;
}

type Source = Pick<MessageBatch, 'partition' | 'generation'>;

interface Entry extends StreamState {
  readonly generation: string;
  readonly offset: number;
}

export class StoredOffsets {
  readonly #entries = new Map<number, Entry>();

  /** Records that the stream had stored `offset` when it was in this state. */
  set({ partition, generation }: Source, offset: number, { created, sequence }: StreamState): void {
    this.#entries.set(partition, { generation, offset, created, sequence });
  }

  /** Returns a lower bound, because another instance may have stored more. */
  get({ partition, generation }: Source, state: StreamState): number {
    const entry = this.#entries.get(partition);
    return entry?.generation === generation && isKept(entry, state) ? entry.offset : 0;
  }

  /** Takes each state that is read, before the writes of other partitions raise the sequence and hide a loss. */
  forgetLost(state: StreamState): void {
    for (const [partition, entry] of this.#entries) if (!isKept(entry, state)) this.#entries.delete(partition);
  }
}

function isKept(entry: Entry, state: StreamState): boolean {
  return entry.created === state.created && entry.sequence <= state.sequence;
}
