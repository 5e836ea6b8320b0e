// Validates idempotency keys, and determines the partition of each. In any other partition a key appears to be unused,
// so it must not be looked up there. Failures throw LedgerlineError before anything is sent.

import { GENERATED_KEY_BYTES } from '../../protocol/codec-parts.ts';
import { creationOffsetOf } from '../../protocol/generated-key.ts';
import type { WireKey } from '../../protocol/messages.ts';
import type { WritableKey } from '../../protocol/transaction.ts';
import type { KeyInput, RetryInput, TransactionInput } from '../api/api.ts';
import { invalid } from '../api/errors.ts';
import { shown } from './arguments.ts';
import { copyBytes } from './copy-input.ts';
import { keyFromJson, withText } from './key-forms.ts';
import { partitionOf } from './route.ts';
import { checkPartition, namedKey, writableKey } from './transaction-input.ts';

/** An idempotency key with its partition. */
export interface PartitionedKey {
  readonly wire: WireKey;
  readonly partition: number;
  /** The key in the form that receipts and errors carry. */
  readonly handle: KeyInput;
}

export interface SubmittedKey extends Omit<PartitionedKey, 'wire'> {
  readonly wire: WritableKey;
}

/** Validates the key of a `lookup` or `resolve`. A string is a named key. `partition` comes from the options. */
export function partitionedKey(key: string | KeyInput, partition: number | undefined, partitions: number): PartitionedKey {
  const given = typeof key === 'string' ? { named: key } : keyFromJson(checkHandle(key));
  const wire = 'named' in given ? namedKey(given.named) : generatedKey(given.generated);
  const chosen = checkPartition(choosePartition(given.partition, partition, partitions), partitions);
  return { wire, partition: chosen, handle: copyKey(given, chosen) };
}

/** A key that shares no buffer with `key`. */
export function copyKey(key: KeyInput, partition = key.partition): KeyInput {
  return withText('named' in key ? { named: copyBytes(key.named), partition } : { generated: copyBytes(key.generated), partition });
}

/** Returns the key as a `KeyInput` if neither it nor the options name a partition. Throws INVALID. */
export function maybeBareKey(key: string | KeyInput, partition: number | undefined): KeyInput | undefined {
  if (partition !== undefined || (typeof key !== 'string' && checkHandle(key).partition !== undefined)) return undefined;
  const { partition: _, ...bare } = partitionedKey(key, 1, 1).handle;
  return withText(bare);
}

/** Whether the key comes from a receipt or an error, in which case an earlier call may have written under it. */
export function isKeyHandle(key: string | Uint8Array | KeyInput | undefined): key is KeyInput {
  return typeof key === 'object' && key !== null && !(key instanceof Uint8Array);
}

/**
 * Validates the key of a transaction. Returns `undefined` if the SDK must generate one. A byte array is treated as a
 * named key, and the default partition is 1.
 */
export function submittedKey(
  { key, partition }: Pick<TransactionInput | RetryInput, 'key' | 'partition'>,
  partitions: number,
): SubmittedKey | undefined {
  if (key === undefined) return undefined;
  if (isKeyHandle(key)) return partitionedKey(key, partition, partitions);
  const chosen = checkPartition(partition, partitions);
  return { wire: writableKey(key), partition: chosen, handle: withText({ named: copyBytes(key), partition: chosen }) };
}

/**
 * The key of a call that was rejected before it was sent. `undefined` if the key is missing or is itself invalid. Only
 * `transact` is routed: in any other call, a `route` has never selected the partition.
 */
export function keyOfFailed(
  call: Pick<TransactionInput | RetryInput, 'key' | 'partition'> & { readonly route?: string | Uint8Array | undefined },
  partitions: number,
  { isRouted = false } = {},
): SubmittedKey | undefined {
  try {
    const { key, partition } = call;
    const route = isRouted ? call.route : undefined;
    return submittedKey({ key, partition: route === undefined ? partition : partitionOf(route, partitions) }, partitions);
  } catch {
    return undefined;
  }
}

function checkHandle(key: KeyInput): KeyInput {
  // Bare bytes are rejected because they could be a named or a generated key. A wrong guess would never find the key.
  const isHandle = typeof key === 'object' && key !== null && ('named' in key || 'generated' in key);
  if (!isHandle) {
    throw invalid(`the key: expected a string, { named }, or the \`key\` of a receipt, an error or a transaction; found ${shown(key)}`);
  }
  return key;
}

function generatedKey(bytes: Uint8Array): WireKey {
  if (!(bytes instanceof Uint8Array) || creationOffsetOf(bytes) === undefined)
    throw invalid(`a generated key has ${GENERATED_KEY_BYTES} bytes: take it from a receipt or an error`);
  return { kind: 'generated', bytes: copyBytes(bytes) };
}

function choosePartition(own: number | undefined, requested: number | undefined, partitions: number): number | undefined {
  if (own !== undefined && requested !== undefined && own !== requested) {
    throw invalid(
      `the key belongs to partition ${shown(own)}, but partition ${shown(requested)} was requested: omit \`partition\`, or pass only the name of the key`,
    );
  }
  const partition = own ?? requested;
  if (partition === undefined && partitions > 1) {
    throw invalid(
      `the cluster has ${partitions} partitions, and a key is scoped to one of them: pass the \`key\` of the receipt, error or transaction as it is, ` +
        'or name the `partition` that the key was submitted to',
    );
  }
  return partition;
}
