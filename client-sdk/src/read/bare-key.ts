// `lookup` and `resolve` for a bare key, one that names no partition, in a cluster with several partitions. The calls
// to a single partition are in key-calls.ts.

import type { KeyInput, KeyVoid, LookupAnswer, ResolveAnswer } from '../api/api.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';

const UNRESOLVED_HINT = 'the transaction may be in the log of any partition: call `resolve(error.key)` until it returns';
const SCOPED_HINT =
  'without `partition`, the key needs a grant in every partition: pass `partition`, or ask a client with the role writer. The transaction may be in the log, so do not use a new key';

/** The calls for one key, all within the deadline of the caller. */
export interface BareKeyCalls {
  readonly key: KeyInput;
  readonly partitions: number;
  /** Whether this client has a call under the key in doubt, in any partition. */
  isInDoubt(): boolean;
  isScoped(): boolean;
  lookup(partition: number): Promise<LookupAnswer>;
  resolve(partition: number): Promise<ResolveAnswer>;
  /** A generated key contains an offset that was committed in its partition, which rules out any shorter log. */
  mayBelongTo(partition: number): Promise<boolean>;
}

interface Commit {
  readonly partition: number;
  readonly offset: number;
}

/**
 * A commit in partition 1 takes precedence, and needs no call to the others. Otherwise a single commit elsewhere is
 * returned, and several are INVALID. A void is reported only if it is in partition 1: `resolveEverywhere` writes that
 * one last, so an interrupted `resolve` never appears complete. A decline or a refusal in any partition is reported if
 * no partition has a commit.
 */
export async function lookupEverywhere(calls: BareKeyCalls): Promise<LookupAnswer> {
  try {
    return await findEverywhere(calls);
  } catch (error) {
    throw withBareKey(error, calls.key, calls.isInDoubt() ? 'unknown' : undefined);
  }
}

async function findEverywhere(calls: BareKeyCalls): Promise<LookupAnswer> {
  // The creation offset of a recent generated key from another partition can fall in the compacted part of partition 1.
  const first = await calls.lookup(1).catch((error: unknown) => {
    if (!LedgerlineError.is(error) || error.code !== 'KEY_EXPIRED') throw error;
    return { kind: 'expired', error } as const;
  });
  if (first.kind === 'committed') return first;
  const rejections: (LookupAnswer | undefined)[] = first.kind === 'void' && isRejection(first) ? [first] : [];
  const commit = await commitInOtherPartitions(calls, async (partition) => {
    const answer = await calls.lookup(partition);
    if (answer.kind === 'void' && isRejection(answer)) rejections[partition] = { ...answer, partition };
    return answer.kind === 'committed' ? answer.offset : undefined;
  });
  if (commit !== undefined) return { kind: 'committed', isVoid: false, ...commit };
  const rejection = rejections.find((answer) => answer !== undefined);
  if (rejection !== undefined) return rejection;
  if (first.kind === 'expired') throw first.error;
  return first;
}

/** Whether a write has used the key, and not `resolve`. */
function isRejection({ declined, isRefused }: KeyVoid): boolean {
  return declined !== undefined || isRefused === true;
}

/** Returns `void` only after every partition has confirmed it. Writes nothing if the key is already committed. */
export async function resolveEverywhere(calls: BareKeyCalls): Promise<ResolveAnswer> {
  try {
    const found = await findEverywhere(calls);
    if (found.kind === 'committed') {
      const { isVoid: _, ...answer } = found;
      // `readKeys` allows the lookup of another caller's key. Only the node knows whether this caller may resolve it.
      if (calls.isScoped()) await calls.resolve(answer.partition ?? 1);
      return answer;
    }
    return await voidEverywhere(calls);
  } catch (error) {
    // A partition that did not respond may hold the transaction, so no failure may report that nothing was written.
    throw withBareKey(error, calls.key, 'unknown');
  }
}

async function voidEverywhere(calls: BareKeyCalls): Promise<ResolveAnswer> {
  /** By partition. */
  const voids: (KeyVoid | undefined)[] = [];
  const committedAt = async (partition: number): Promise<number | undefined> => {
    if (!(await calls.mayBelongTo(partition))) return undefined;
    const answer = await calls.resolve(partition);
    if (answer.kind === 'committed') return answer.offset;
    voids[partition] = answer;
    return undefined;
  };
  const commit = await commitInOtherPartitions(calls, committedAt);
  if (commit !== undefined) return { kind: 'committed', ...commit };
  const offset = await committedAt(1);
  if (offset !== undefined) return { kind: 'committed', offset };
  if (voids.length === 0)
    throw invalid('the key was generated for a longer log than any partition has: check that it belongs to this cluster');
  return voids.find((answer) => answer !== undefined && isRejection(answer)) ?? { kind: 'void' };
}

/** Queries partitions 2 and up concurrently. Returns `undefined` only if all of them responded without a commit. */
async function commitInOtherPartitions(
  { key, partitions }: BareKeyCalls,
  committedAt: (partition: number) => Promise<number | undefined>,
): Promise<Commit | undefined> {
  const others = Array.from({ length: partitions - 1 }, (_, index) => index + 2);
  const results = await Promise.allSettled(others.map(async (partition) => ({ partition, offset: await committedAt(partition) })));
  const commits = results
    .flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []))
    .filter((found): found is Commit => found.offset !== undefined);
  if (commits.length > 1) {
    const locations = commits.map(({ partition, offset }) => `partition ${partition} at offset ${offset}`).join(', ');
    const hint = 'specify the partition. Do not submit the transaction again under another key';
    throw new LedgerlineError('INVALID', `the key is committed in several partitions: ${locations}`, { key, hint });
  }
  const failure = results.find((result) => result.status === 'rejected');
  if (commits.length === 0 && failure !== undefined) throw failure.reason;
  return commits[0];
}

/** The error carries the bare key, so that `resolve(error.key)` covers every partition again. */
function withBareKey(error: unknown, key: KeyInput, outcome?: 'unknown'): unknown {
  if (!LedgerlineError.is(error) || (error.code === 'INVALID' && error.outcome === 'none')) return error;
  const { code, message, attempts, offset, hint, denial, cause } = error;
  const hints =
    denial === 'scope'
      ? { hint: SCOPED_HINT, unknownHint: SCOPED_HINT }
      : { hint, unknownHint: denial === undefined ? UNRESOLVED_HINT : undefined };
  const details = { outcome: outcome ?? error.outcome, key, attempts, offset, ...hints, denial, cause };
  return new LedgerlineError(code, message, details);
}
