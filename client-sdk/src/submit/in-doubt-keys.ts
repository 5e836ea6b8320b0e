// The idempotency keys of this client's in-doubt transactions. If a later call with such a key also fails without a
// response, its error must have the outcome `unknown`.

import type { Outcome } from '../../protocol/types/common.ts';
import type { KeyInput } from '../api/api.ts';

/** Beyond this number, the oldest key is evicted. */
const KEYS_MAX = 10_000;

export class InDoubtKeys {
  readonly #names = new Set<string>();

  /** `undefined` stands for a newly generated key, which is never in doubt. */
  has(key: KeyInput | undefined): boolean {
    return this.#names.size > 0 && key !== undefined && this.#names.has(nameOf(key));
  }

  /** Records the combined outcome of all calls under this key so far. */
  note(key: KeyInput | undefined, outcome: Outcome | 'committed'): void {
    if (key === undefined || (outcome !== 'unknown' && this.#names.size === 0)) return;
    const name = nameOf(key);
    this.#names.delete(name);
    if (outcome !== 'unknown') return;
    this.#names.add(name);
    const [oldest] = this.#names;
    if (this.#names.size > KEYS_MAX && oldest !== undefined) this.#names.delete(oldest);
  }
}

function nameOf(key: KeyInput): string {
  const isNamed = 'named' in key;
  return (isNamed ? 'n' : 'g') + Buffer.from(isNamed ? key.named : key.generated).toString('latin1');
}
