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

  /** Every read of the state goes through this, because later writes raise the sequence and hide a loss. */
  async forgetLost(readState: () => Promise<StreamState>): Promise<StreamState> {
    // The state may be older than an entry that is set during the read.
    const earlier = new Set(this.#entries.values());
    const state = await readState();
    for (const [partition, entry] of this.#entries) if (earlier.has(entry) && !isKept(entry, state)) this.#entries.delete(partition);
    return state;
  }
}

function isKept(entry: Entry, state: StreamState): boolean {
  return entry.created === state.created && entry.sequence <= state.sequence;
}
