// The LevelDB keys of the state store: partition, a marker byte, then the state key. LevelDB's byte order therefore
// matches the key order within each partition.
import { PARTITION_BYTES, partitionKey, putPartition, storeBytes } from './level-store.ts';

/**
 * Separates the partition from the state key, so that a pair with an empty key does not collide with the partition's
 * progress key.
 */
const PAIR_MARK = 1;
const PREFIX_BYTES = PARTITION_BYTES + 1;

/** The key of a partition's binding. It precedes the range of the pairs, so earlier versions never read it. */
export function bindingKey(partition: number): Uint8Array {
  return Uint8Array.of(...partitionKey(partition), 0);
}

export function pairKey(partition: number, key: Uint8Array): Uint8Array {
  const bytes = storeBytes(PREFIX_BYTES + key.length);
  putPartition(bytes, partition);
  bytes[PARTITION_BYTES] = PAIR_MARK;
  bytes.set(key, PREFIX_BYTES);
  return bytes;
}

/** Strips the partition and the marker, without copying. */
export function keyOfPair(stored: Uint8Array): Uint8Array {
  return new Uint8Array(stored.buffer, stored.byteOffset + PREFIX_BYTES, stored.length - PREFIX_BYTES);
}

/** The range of a partition's pairs with `from` <= key < `to`. There is no upper bound if `to` is `undefined`. */
export function pairRange(
  partition: number,
  { from, to }: { readonly from: Uint8Array; readonly to: Uint8Array | undefined } = { from: new Uint8Array(0), to: undefined },
): { gte: Uint8Array; lt: Uint8Array } {
  return { gte: pairKey(partition, from), lt: to === undefined ? partitionKey(partition + 1) : pairKey(partition, to) };
}
