// The idempotency keys of this client's in-doubt transactions. If a later call with such a key also fails without a
// response, its error must have the outcome `unknown`.

import type { Outcome } from '../../protocol/types/common.ts';
import type { KeyInput } from '../api/api.ts';

/** Beyond this number, the oldest key is evicted. It exceeds the number of calls that can be in flight. */
const KEYS_MAX = 40_000;

export class InDoubtKeys {
  /** For each key, the latest `commitBefore` of its calls. */
  readonly #limits = new Map<string, number>();

  /** `undefined` stands for a newly generated key, which is never in doubt. */
  has(key: KeyInput | undefined): boolean {
    return this.#limits.size > 0 && key !== undefined && this.#limits.has(nameOf(key));
  }

  /** Whether a call under the key is in doubt, and could still commit once the cluster's time has reached `time`. */
  mayCommitAt(key: KeyInput | undefined, time: number): boolean {
    return this.#limits.size > 0 && key !== undefined && (this.#limits.get(nameOf(key)) ?? 0) > time;
  }

  /** Records the combined outcome of all calls under this key so far, and the time limit of the last one. */
  note(key: KeyInput | undefined, outcome: Outcome | 'committed', commitBefore = Number.POSITIVE_INFINITY): void {
    if (key === undefined || (outcome !== 'unknown' && this.#limits.size === 0)) return;
    const name = nameOf(key);
    const limit = Math.max(this.#limits.get(name) ?? 0, commitBefore);
    this.#limits.delete(name);
    if (outcome !== 'unknown') return;
    this.#limits.set(name, limit);
    const [oldest] = this.#limits.keys();
    if (this.#limits.size > KEYS_MAX && oldest !== undefined) this.#limits.delete(oldest);
  }
}

function nameOf(key: KeyInput): string {
  const isNamed = 'named' in key;
  return (isNamed ? 'n' : 'g') + Buffer.from(isNamed ? key.named : key.generated).toString('latin1');
}
