// Maps the pipelining ids of the transactions that this leader admitted to their offsets, so that a pipelined
// transaction can refer to its predecessor (docs/internals/accounts.md). The map is cleared when leadership is lost.
// Evicting an id is safe: at worst, a transaction that refers to it gets a conflict.

/** The capacity of each of the two generations. Filling one takes seconds, and an id is needed for milliseconds. */
const GENERATION_IDS = 16 * 1024;

export class PipelinedWrites {
  #current = new Map<string, number>();
  #previous = new Map<string, number>();

  add(id: string, offset: number): void {
    if (this.#current.size >= GENERATION_IDS) {
      this.#previous = this.#current;
      this.#current = new Map();
    }
    this.#current.set(id, offset);
  }

  offsetOf(id: string): number | undefined {
    return this.#current.get(id) ?? this.#previous.get(id);
  }

  clear(): void {
    this.#current.clear();
    this.#previous.clear();
  }
}
