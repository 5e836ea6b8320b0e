// The last durable indexes of the logs of a node. A node reports them when it opens a stream, which lets peers detect a
// rolled-back disk (docs/internals/consensus.md). node/repair/acknowledged-logs.ts records what each peer
// acknowledged, and rpc compares the two. This file does no I/O.
import { assert } from '../vocabulary/assert.ts';

/** The log ends that a node reports. */
export interface LogEnds {
  /** 16 hexadecimal digits that change with each start of the process. */
  readonly run: string;
  /**
   * For each partition, starting with partition 1: the index of the last durable entry, or of the claim if that is
   * higher. `Number.MAX_SAFE_INTEGER` if the extent of the claim is unknown.
   */
  readonly indexes: readonly number[];
}

/** A log that ends before a committed entry that its node acknowledged. */
export interface Rollback {
  readonly partition: number;
  readonly lastIndex: number;
  readonly acknowledgedIndex: number;
}

export function isRun(text: string): boolean {
  return /^[0-9a-f]{16}$/.test(text);
}

/**
 * Finds the first log that ends before its acknowledged index. `acknowledged` is ordered like `indexes`, with 0 where
 * no acknowledgement is recorded.
 */
export function rollbackIn(acknowledged: readonly number[], indexes: readonly number[]): Rollback | undefined {
  assert(acknowledged.length === indexes.length, 'every node hosts every partition');
  for (const [at, lastIndex] of indexes.entries()) {
    const acknowledgedIndex = acknowledged[at] ?? 0;
    if (lastIndex < acknowledgedIndex) return { partition: at + 1, lastIndex, acknowledgedIndex };
  }
  return undefined;
}
