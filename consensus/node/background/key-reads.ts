// Looks up ids in the key index, and reports the progress to the fitness rule.
import type { LookupPurpose } from '../../ports/key-index.ts';
import type { NamedKeyRecord, Refusal } from '../../vocabulary/types.ts';
import type { PartitionContext } from './context.ts';

/** Beyond the memory budget, each id costs disk reads. One long lookup would count as a hung disk. */
const SLICE_IDS = 64;

export const MISSING_KEYS: Refusal = {
  kind: 'refused',
  code: 'OVERLOADED',
  outcome: 'none',
  detail: 'the node is fetching missing idempotency keys from its peers: see `ledgerline status`',
};

/** Like `KeyStore.getMany`. All lookups start synchronously. */
export function readKeys(
  { keyIndex, partition, fitness }: PartitionContext,
  ids: readonly Uint8Array[],
  purpose?: LookupPurpose,
): Promise<(NamedKeyRecord | undefined)[]> {
  const read = (slice: number) =>
    fitness.trackKeyRead(keyIndex.getMany(partition, ids.slice(slice * SLICE_IDS, (slice + 1) * SLICE_IDS), purpose));
  if (ids.length <= SLICE_IDS) return read(0);
  return Promise.all(Array.from({ length: Math.ceil(ids.length / SLICE_IDS) }, (_, slice) => read(slice))).then((slices) => slices.flat());
}
