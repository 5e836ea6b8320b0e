// Finds the rows whose id is the text of an absent value, such as `undefined`. The importer's client accepts every key,
// so that a rerun gets duplicates, and this check takes the place of the SDK's. A used key is always sent again.
import { isSuspiciousKey, maybeKeyRefusal } from '@ledgerline/client/internal';
import type { ImportClient } from './import-client.ts';

/** One pass over a file. */
export class AbsentIds {
  readonly #client: ImportClient;
  readonly #partition: number | undefined;
  /** The suspicious keys so far, such as `null`, which is valid for one row. */
  readonly #seen = new Set<string>();

  constructor(client: ImportClient, partition: number | undefined) {
    this.#client = client;
    this.#partition = partition;
  }

  /** Whether `reasonOf` is needed. */
  concerns(key: string): boolean {
    return isSuspiciousKey(key) || maybeKeyRefusal(key) !== undefined;
  }

  /** Why the row with this key is a bad line, if it is one. */
  async reasonOf(key: string): Promise<string | undefined> {
    const repeated = this.#seen.has(key) ? `an earlier row also has the id '${key}', which may stand for a missing one` : undefined;
    this.#seen.add(key);
    const reason = maybeKeyRefusal(key)?.message ?? repeated;
    if (reason === undefined) return undefined;
    const { ledger, signal } = this.#client;
    const { kind } = await ledger.lookup(key, { partition: this.#partition, signal, linearizable: true });
    return kind === 'not-yet' ? reason : undefined;
  }
}
