// Resolves a generated key that the cluster no longer remembers. Nothing can commit under it any longer, so a search of
// the log is conclusive (promise P5 in docs/guarantees.md).

import { creationOffsetOf } from '../../protocol/generated-key.ts';
import type { CommittedTransaction } from '../api/api.ts';

export interface KeySearchOptions {
  readonly partition: number;
  /** 16 bytes. */
  readonly key: Uint8Array;
  readonly deadlineMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Whether a caller is still waiting for the result. */
  readonly isWanted?: () => boolean;
}

/** `nowhere`: the key is not in the log, and never will be, because it has expired. */
export type KeySearchResult = { readonly kind: 'found'; readonly transaction: CommittedTransaction } | { readonly kind: 'nowhere' };

/**
 * Searches the log for a key. Resolves with `undefined` if no caller is waiting any longer. Rejects with
 * LedgerlineError, including COMPACTED.
 */
export type KeySearch = (options: KeySearchOptions) => Promise<KeySearchResult | undefined>;

/** Reads a range of the log. */
export type ReadRange = (range: { readonly from: number; readonly to: number }) => AsyncIterable<readonly CommittedTransaction[]>;

/**
 * Searches from the key's creation offset up to `committedOffset`, which must have been read after a leader rejected
 * the key as expired. Nothing can commit under the key from then on, so if it is not in this range, it never will be.
 */
export async function searchKey(options: KeySearchOptions, committedOffset: number, read: ReadRange): Promise<KeySearchResult | undefined> {
  const from = (creationOffsetOf(options.key) ?? 0) + 1;
  for await (const batch of read({ from, to: committedOffset })) {
    if (options.isWanted?.() === false) return undefined;
    for (const transaction of batch) {
      const { key } = transaction;
      if ('generated' in key && Buffer.compare(key.generated, options.key) === 0) return { kind: 'found', transaction };
    }
  }
  return { kind: 'nowhere' };
}
