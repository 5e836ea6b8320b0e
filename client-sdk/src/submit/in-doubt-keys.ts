// The idempotency keys of this client's in-doubt transactions. If a later call with such a key also fails without a
// response, its error must have the outcome `unknown`.

import { createHash } from 'node:crypto';
import type { Outcome } from '../../protocol/types/common.ts';
import type { KeyInput } from '../api/api.ts';

/** Beyond this number, the oldest key moves to the filter. It exceeds the number of calls that can be in flight. */
const KEYS_MAX = 40_000;
/** With a million keys, this filter of 4 MiB takes about one in 6,000 other keys for one of them. */
const FILTER_BITS = 2 ** 25;
/** The time limit of a key that is not in doubt. */
const SETTLED = Number.NEGATIVE_INFINITY;

export class InDoubtKeys {
  /** For each key, the latest `commitBefore` of its calls. `SETTLED` overrides the filter. */
  readonly #limits = new Map<string, number>();
  /** A Bloom filter of the evicted keys. A false positive is in doubt until it commits or is resolved. */
  #filter: Uint8Array | undefined;

  /** `undefined` stands for a newly generated key, which is never in doubt. */
  has(key: KeyInput | undefined): boolean {
    return this.mayCommitAt(key, SETTLED);
  }

  /** Whether a call under the key is in doubt, and could still commit once the cluster's time has reached `time`. */
  mayCommitAt(key: KeyInput | undefined, time: number): boolean {
    return !this.#isEmpty && key !== undefined && this.#limitOf(nameOf(key)) > time;
  }

  /** Records the combined outcome of all calls under this key so far, and the time limit of the last one. */
  note(key: KeyInput | undefined, outcome: Outcome | 'committed', commitBefore = Number.POSITIVE_INFINITY): void {
    if (key === undefined || (outcome !== 'unknown' && this.#isEmpty)) return;
    const name = nameOf(key);
    const limit = outcome === 'unknown' ? Math.max(this.#limitOf(name), commitBefore) : SETTLED;
    this.#limits.delete(name);
    if (limit !== SETTLED || this.#mayBeEvicted(name)) this.#limits.set(name, limit);
    if (this.#limits.size > KEYS_MAX) this.#evictOldest();
  }

  get #isEmpty(): boolean {
    return this.#limits.size === 0 && this.#filter === undefined;
  }

  #limitOf(name: string): number {
    return this.#limits.get(name) ?? (this.#mayBeEvicted(name) ? Number.POSITIVE_INFINITY : SETTLED);
  }

  #mayBeEvicted(name: string): boolean {
    const filter = this.#filter;
    return filter !== undefined && bitsOf(name).every((bit) => ((filter[bit >>> 3] ?? 0) & (1 << (bit & 7))) !== 0);
  }

  #evictOldest(): void {
    const [oldest = ''] = this.#limits.keys();
    this.#limits.delete(oldest);
    this.#filter ??= new Uint8Array(FILTER_BITS / 8);
    for (const bit of bitsOf(oldest)) this.#filter[bit >>> 3] = (this.#filter[bit >>> 3] ?? 0) | (1 << (bit & 7));
  }
}

function bitsOf(name: string): number[] {
  const digest = createHash('sha256').update(name, 'latin1').digest();
  return [0, 4, 8, 12].map((at) => digest.readUInt32LE(at) % FILTER_BITS);
}

function nameOf(key: KeyInput): string {
  const isNamed = 'named' in key;
  return (isNamed ? 'n' : 'g') + Buffer.from(isNamed ? key.named : key.generated).toString('latin1');
}
