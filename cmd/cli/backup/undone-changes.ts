// Finds the changes of grants that a restore to an earlier point undoes. A lost revocation gives a leaked credential
// its rights back, so the operator is warned unless the omitted log was read in full and has no such change.

import { textOf } from '#model/bytes.js';
import { batchRows } from '../../../consensus/vocabulary/batch.ts';
import { postedOf } from '../../../consensus/vocabulary/posted.ts';
import type { Entry } from '../../../consensus/vocabulary/types.ts';

/** Bounds the time that the search adds to a restore. An archive can have years of log after the target. */
const SEARCHED_BYTES_MAX = 256 * 1024 * 1024;

/** The part of a partition's log that a restore omits. */
export interface OmittedLog {
  readonly partition: number;
  /** The first omitted offset. */
  readonly from: number;
  /** Yields the entries to the end of the source. It starts at or before `from`, unless the source has a gap. */
  readonly entries: () => AsyncIterable<Entry>;
}

/** Returns the warning for one partition, if any. Never throws: damage after the target must not fail a restore. */
export async function undoneGrantsWarning(omitted: OmittedLog, signal: AbortSignal): Promise<string | undefined> {
  const last = new Map<string, 'revoked' | 'set'>();
  const isComplete = await search(omitted, last, signal).catch(() => false);
  if (isComplete && last.size === 0) return undefined;
  const { partition, from } = omitted;
  const found = [...last].map(([name, change]) => `'${name}' was ${change}`);
  if (!isComplete) found.push('not all of the later log was searched for them');
  return (
    `WARNING: revocations and changes of grants after offset ${from - 1} of partition ${partition} are undone: ${found.join(', ')}. ` +
    'Repeat them in the new cluster before you let callers reach it. The audit logs of the old nodes have each change'
  );
}

/** Records the last change of each grant. Returns whether it read the whole omitted log. */
async function search({ from, entries }: OmittedLog, last: Map<string, 'revoked' | 'set'>, signal: AbortSignal): Promise<boolean> {
  let bytes = 0;
  let next = from;
  for await (const { type, payload, count, firstOffset } of entries()) {
    if (firstOffset > next || bytes > SEARCHED_BYTES_MAX || signal.aborted) return false;
    bytes += payload.length;
    const rows = type === 'batch' ? batchRows(payload, count).slice(next - firstOffset) : [];
    next = Math.max(next, firstOffset + count);
    for (const mutation of rows.flatMap((row) => postedOf(row).mutations())) {
      if (mutation.kind === 'grant') last.set(textOf(mutation.grant.name), 'set');
      if (mutation.kind === 'revoke') last.set(textOf(mutation.name), 'revoked');
    }
  }
  return true;
}
