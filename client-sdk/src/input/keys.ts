// Keys as programs hand them in, each with the partition that knows it. In any other partition a key seems never to
// have been used, so it must not be looked up there. Everything here throws LedgerlineError before anything is sent.
import type { KeyInput, RepeatInput, TransactionInput } from '../api/api.ts';
import { invalid } from '../api/errors.ts';
import { GENERATED_KEY_BYTES } from '../codec/codec-parts.ts';
import { birthOf } from '../codec/generated-key.ts';
import type { WireKey } from '../codec/messages.ts';
import { shown } from './arguments.ts';
import { copyBytes } from './copy-input.ts';
import { partitionOf } from './route.ts';
import { checkPartition, namedKey } from './transaction-input.ts';

/** A key with the partition that knows it. */
export interface PlacedKey {
  readonly wire: WireKey;
  readonly partition: number;
  /** What errors give back. */
  readonly handle: KeyInput;
}

/** The key of a lookup or resolve. A text is a named key. `partition`: from the options. */
export function placedKey(key: string | KeyInput, partition: number | undefined, partitions: number): PlacedKey {
  const given = typeof key === 'string' ? { named: key } : checkHandle(key);
  const wire = 'named' in given ? namedKey(given.named) : generatedKey(given.generated);
  const chosen = checkPartition(choosePartition(given.partition, partition, partitions), partitions);
  return { wire, partition: chosen, handle: copyKey(given, chosen) };
}

/** A key that shares no buffer with `key`. */
export function copyKey(key: KeyInput, partition = key.partition): KeyInput {
  return 'named' in key ? { named: copyBytes(key.named), partition } : { generated: copyBytes(key.generated), partition };
}

/** Returns the key as a handle if neither it nor the options name a partition. Throws INVALID. */
export function maybeBareKey(key: string | KeyInput, partition: number | undefined): KeyInput | undefined {
  if (partition !== undefined || (typeof key !== 'string' && checkHandle(key).partition !== undefined)) return undefined;
  const { partition: _, ...bare } = placedKey(key, 1, 1).handle;
  return bare;
}

/** Whether the key comes from a receipt or an error. Then an earlier call may have written something under it. */
export function isOfEarlierCall(key: string | Uint8Array | KeyInput | undefined): key is KeyInput {
  return typeof key === 'object' && key !== null && !(key instanceof Uint8Array);
}

/**
 * The key that a transaction brings. `undefined`: the SDK generates one. Bytes are a named key, and the default
 * partition is 1.
 */
export function submittedKey(
  { key, partition }: Pick<TransactionInput | RepeatInput, 'key' | 'partition'>,
  partitions: number,
): PlacedKey | undefined {
  if (key === undefined) return undefined;
  if (isOfEarlierCall(key)) return placedKey(key, partition, partitions);
  const chosen = checkPartition(partition, partitions);
  return { wire: namedKey(key), partition: chosen, handle: { named: copyBytes(key), partition: chosen } };
}

/** The key of a call that was refused before it was sent. `undefined`: it has none, or that is what is wrong. */
export function keyOfFailed(
  call: Pick<TransactionInput | RepeatInput, 'key' | 'partition'> & { readonly route?: string | Uint8Array | undefined },
  partitions: number,
): PlacedKey | undefined {
  try {
    const { key, partition, route } = call;
    return submittedKey({ key, partition: route === undefined ? partition : partitionOf(route, partitions) }, partitions);
  } catch {
    return undefined;
  }
}

function checkHandle(key: KeyInput): KeyInput {
  // Bytes are refused: they could be a named key or a generated one. If the SDK guessed wrong, it would never find the
  // key.
  const isHandle = typeof key === 'object' && key !== null && ('named' in key || 'generated' in key);
  if (!isHandle) {
    throw invalid(`the key: expected a text, { named }, or the \`key\` of a receipt, an error or a transaction; found ${shown(key)}`);
  }
  return key;
}

function generatedKey(bytes: Uint8Array): WireKey {
  if (!(bytes instanceof Uint8Array) || birthOf(bytes) === undefined)
    throw invalid(`a generated key has ${GENERATED_KEY_BYTES} bytes, as receipts and errors give it`);
  return { kind: 'generated', bytes: copyBytes(bytes) };
}

function choosePartition(own: number | undefined, asked: number | undefined, partitions: number): number | undefined {
  if (own !== undefined && asked !== undefined && own !== asked) {
    throw invalid(
      `the key is of partition ${shown(own)}, and partition ${shown(asked)} was asked for: leave that out, or give the name of the key alone`,
    );
  }
  const partition = own ?? asked;
  if (partition === undefined && partitions > 1) {
    throw invalid(
      `the cluster has ${partitions} partitions, and only one of them knows the key: pass the \`key\` of the receipt, error or transaction as it is, ` +
        'or name the `partition` that the key was submitted to',
    );
  }
  return partition;
}
