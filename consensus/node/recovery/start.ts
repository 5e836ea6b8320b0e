// Chooses where a partition starts: the newest valid snapshot within its log, plus the entries after it, or else the
// whole log. A thin snapshot is usable only if the key index holds its keys. Startup fails if the log lacks entries
// that were applied before. Stores that were derived from another history are rebuilt.

import { DamagedEntriesError } from '../../ports/errors.ts';
import type { Membership } from '../../ports/membership.ts';
import type { PartitionStorage } from '../../ports/partition-storage.ts';
import { allSnapshots, storeOf } from '../../ports/snapshot-store.ts';
import type { StateProgress } from '../../ports/state-store.ts';
import { assert } from '../../vocabulary/assert.ts';
import { READ_BYTES_MAX } from '../../vocabulary/limits.ts';
import { messageOf } from '../../vocabulary/message-of.ts';
import type { SnapshotInfo } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import { MissingKeysError, MissingSnapshotError } from '../background/events.ts';
import { isSnapshotInLog, type StartingLog } from '../log/starting-log.ts';
import type { StartingPoint } from '../log/starting-point.ts';
import { membershipsInLog } from '../membership/stored-memberships.ts';
import {
  clearKeyIndex,
  isAheadOfKeys,
  type LoadContext,
  loadSnapshot,
  progressOf,
  skipKeysTo,
  UnusableSnapshotError,
} from '../snapshots/snapshot-loading.ts';
import { type CheckedStores, checkSnapshots, checkStores } from '../state/derived-data.ts';
import type { KeyState } from './key-state.ts';
import { type IndexFacts, planIndex, planState } from './plan.ts';

export type StartContext = LoadContext & Pick<PartitionContext, 'initialMembership' | 'storage' | 'observe'>;

/**
 * Restores the newest usable snapshot. Rejects with `MissingSnapshotError`, `LostEntriesError`, store errors, or
 * `DamagedEntriesError` if a repair is required first.
 */
export async function restoreAtStart(context: StartContext, log: StartingLog, keys: KeyState): Promise<StartingPoint> {
  const { partition, genesis, initialMembership, storage, snapshots, keyIndex, stateStore, observe } = context;
  await checkSnapshots(context);
  for (const { index, why } of [...snapshots.thin.damaged(), ...snapshots.damaged()])
    observe({ kind: 'snapshot-damaged', partition, index, why });
  const { base, lastIndex } = log;
  const last = lastIndex === base.index ? undefined : (await storage.read({ from: lastIndex, to: lastIndex, bytesMax: 1 }))[0];
  const lastOffset = last === undefined ? base.nextOffset - 1 : last.firstOffset + last.count - 1;
  await finishInstallation(context, log);
  const checked = await checkStores(context, log, lastOffset);
  const committed = { index: await appliedIndex(storage, checked.applied), termMax: log.claim?.term ?? storage.hardState.term };
  // A peer may need these keys in order to complete the snapshot that this node lacks.
  if (checked.keys.kind === 'confirmed') keys.handleConfirmed();
  else if (checked.keys.kind === 'foreign') keys.handleRejected();
  else if (checked.keys.kind === 'unverifiable' && !keys.isTrusted) keys.handleDoubt();
  const keysWhy = await prepareIndex(context, log, checked, keys);
  const stateWhy = await prepareState(context, log, checked);
  if (keysWhy !== undefined) keys.handleRejected();
  await clearStores(context, { keysWhy, stateWhy });
  const restored = await restoreNewest(context, log);
  const snapshot = restored?.snapshot;
  if (snapshot === undefined && base.index > 0) throw missingSnapshot(context);
  const membership = { index: snapshot?.info.index ?? 0, membership: restored?.membership ?? initialMembership };
  const laterMemberships = await membershipsInLog(storage, {
    from: membership.index + 1,
    to: lastIndex,
    cluster: genesis.clusterId,
  });
  const progress = await stateStore.progress(partition);
  const indexedThrough = await keyIndex.appliedOffset(partition);
  const binding = await keyIndex.binding(partition);
  const bindingAhead = binding !== undefined && binding.index > lastIndex ? binding : undefined;
  keys.handleStarted();
  return { log, snapshot, committed, progress, indexedThrough, bindingAhead, membership, laterMemberships, last };
}

/** Handles the thin snapshots that were downloaded, and whose gap the key index has not recorded. */
async function finishInstallation(context: StartContext, log: StartingLog): Promise<void> {
  const { partition, storage, snapshots, keyIndex } = context;
  const transfer = keyIndex.transfer?.(partition);
  for (const info of snapshots.thin.list()) {
    if (transfer === undefined || progressOf(info).offset < transfer.appliedOffset) return;
    const isExpected = transfer.isExpected(info.digest);
    const isUnused = isExpected || info.index > Math.max(storage.lastIndex, storage.claim?.index ?? 0);
    // Even without a gap, this binds the index to the new log.
    if (isExpected && isSnapshotInLog(log, info)) await skipKeysTo(context, info);
    else if (isUnused && isAheadOfKeys(context, info)) await snapshots.thin.remove(info.index);
  }
}

/** Empties the stores that failed the check. They are then rebuilt as if they had been deleted. */
async function clearStores(
  context: StartContext,
  { keysWhy, stateWhy }: Record<'keysWhy' | 'stateWhy', string | undefined>,
): Promise<void> {
  const { partition, stateStore, observe } = context;
  if (keysWhy !== undefined) {
    observe({ kind: 'store-rebuilding', partition, store: 'key-index', why: keysWhy });
    await clearKeyIndex(context);
  }
  if (stateWhy !== undefined) {
    observe({ kind: 'store-rebuilding', partition, store: 'state', why: stateWhy });
    await stateStore.clear(partition);
  }
}

/**
 * Follows `planIndex`, and returns why the key index must be emptied, if it must. Without their keys, thin snapshots
 * can be used neither for startup nor to skip damaged entries. They are kept while the index cannot be rebuilt, because
 * the operator may still put it back.
 */
async function prepareIndex(
  context: StartContext,
  log: StartingLog,
  { applied, keys: verdict }: CheckedStores,
  keys: KeyState,
): Promise<string | undefined> {
  const { partition, snapshots, keyIndex } = context;
  const why = 'why' in verdict && !keys.isTrusted ? verdict.why : undefined;
  const facts: IndexFacts = {
    keys: keys.kind,
    isForeign: verdict.kind === 'foreign',
    isIncomplete: keyIndex.transfer?.(partition)?.isMissing === true,
    isBehindThin: snapshots.thin.list().some((info) => progressOf(info).offset > applied.indexedThrough),
  };
  let step = planIndex(facts);
  if (step === 'read-local-source') {
    // The log after the thin snapshot matters only if the index may have the last copy of its keys.
    const to =
      keys.kind === 'unserved' || keys.kind === 'unverifiable'
        ? log.lastIndex
        : Math.min(snapshots.thin.list()[0]?.index ?? 0, log.lastIndex);
    step = planIndex({ ...facts, hasLocalSource: await readLocalSource(context, log, to) });
  }
  if (step === 'ask-peers') {
    const fault = facts.isForeign ? 'belongs to another history' : 'cannot be verified';
    const problem = why === undefined ? 'lacks the keys of the thin snapshots' : `${fault} (${why})`;
    throw new MissingKeysError(
      `partition ${partition}: the key index ${problem}, and cannot be rebuilt from this node: ` +
        `the usable log begins after entry ${log.base.index}, and there is no complete snapshot at or after that entry`,
    );
  }
  if (step === 'catch-up-index' || step === 'rebuild-index') await snapshots.thin.removeBelow(Number.POSITIVE_INFINITY);
  return step === 'erase-index' || step === 'rebuild-index' ? (why ?? 'no peer supplies its missing keys') : undefined;
}

/** Follows `planState`, and returns why the state store must be emptied, if it must. */
async function prepareState(context: StartContext, log: StartingLog, { stateWhy }: CheckedStores): Promise<string | undefined> {
  const facts = { isRejected: stateWhy !== undefined };
  let step = planState(facts);
  if (step === 'verify-snapshot') step = planState({ ...facts, canReplay: await canReplay(context, log) });
  if (step === 'ask-peers') throw missingSnapshot(context);
  return step === 'erase-state' ? stateWhy : undefined;
}

/** Whether the keys up to the entry `to` can be rebuilt locally. Rejects with `DamagedEntriesError`. */
async function readLocalSource(context: StartContext, log: StartingLog, to: number): Promise<boolean> {
  const { storage, snapshots } = context;
  // The usable log may begin at a thin snapshot only to skip corruption. If an older complete one also covers that,
  // this start fails for lack of a snapshot, and the next one begins there.
  const skipped = storage.damage.filter(({ from }) => from <= log.base.index);
  const isUsable = (info: SnapshotInfo): boolean =>
    isSnapshotInLog(log, info) || (isSnapshotInLog(storage, info) && skipped.every(({ to }) => to <= info.index));
  const complete = await firstValid(context, snapshots.list().filter(isUsable));
  if (complete === undefined && log.base.index > 0) return false;
  // A thin snapshot may be the only cover of corruption that is not known yet. Reading the log reveals that first.
  for (let from = (complete?.index ?? 0) + 1; from <= to; )
    from = ((await storage.read({ from, to, bytesMax: READ_BYTES_MAX })).at(-1)?.index ?? to) + 1;
  return true;
}

/** Whether the log is whole, or continues from a valid snapshot. */
async function canReplay(context: StartContext, log: StartingLog): Promise<boolean> {
  const inLog = allSnapshots(context.snapshots).filter((info) => isSnapshotInLog(log, info));
  return log.base.index === 0 || (await firstValid(context, inLog)) !== undefined;
}

async function firstValid(context: StartContext, among: readonly SnapshotInfo[]): Promise<SnapshotInfo | undefined> {
  const { partition, snapshots, observe } = context;
  for (const info of among) {
    try {
      await storeOf(snapshots, info).verify(info.index);
      return info;
    } catch (error) {
      observe({ kind: 'snapshot-damaged', partition, index: info.index, why: messageOf(error) });
    }
  }
  return undefined;
}

/** The index of the last entry reflected in the state store or the key index, whichever is later. */
async function appliedIndex(
  storage: PartitionStorage,
  { indexedThrough, state }: { readonly indexedThrough: number; readonly state: StateProgress },
): Promise<number> {
  if (indexedThrough <= state.offset) return state.index;
  try {
    return Math.max(state.index, (await storage.indexOfOffset(indexedThrough)) ?? 0);
  } catch (error) {
    // The offset is within the corrupt range, so at least the first entry of that range is committed.
    if (error instanceof DamagedEntriesError) return Math.max(state.index, error.range.from);
    throw error;
  }
}

async function restoreNewest(
  context: StartContext,
  log: StartingLog,
): Promise<{ readonly snapshot: NonNullable<StartingPoint['snapshot']>; readonly membership: Membership | undefined } | undefined> {
  const { partition, snapshots, keyIndex, stateStore, observe } = context;
  for (const info of allSnapshots(snapshots)) {
    // Thin snapshots may be gone: they are deleted when a newer snapshot's keys are loaded, even if that load fails.
    if (!isSnapshotInLog(log, info) || !storeOf(snapshots, info).list().includes(info)) continue;
    const { index, offset } = progressOf(info);
    const state = (await stateStore.progress(partition)).index < index;
    // The node crashed right after resetting the log to this snapshot, so the key index still belongs to the old log,
    // regardless of its offset.
    const isResetIncomplete = !info.isThin && state && index === log.base.index;
    const wants = { keys: isResetIncomplete || (await keyIndex.appliedOffset(partition)) < offset, state };
    assert(!(info.isThin && wants.keys), 'the key index has reached every thin snapshot');
    try {
      const { tables, membership } = await loadSnapshot(context, info, wants);
      return { snapshot: { info, tables }, membership };
    } catch (error) {
      if (!(error instanceof UnusableSnapshotError)) throw error;
      observe({ kind: 'snapshot-damaged', partition, index, why: error.message });
    }
  }
  return undefined;
}

function missingSnapshot({ partition, storage, snapshots }: StartContext): MissingSnapshotError {
  const damaged = snapshots.damaged().map(({ index, why }) => `the snapshot at entry ${index} is corrupt: ${why}`);
  return new MissingSnapshotError(
    `partition ${partition}: the log begins after entry ${storage.base.index}, and this node has no valid snapshot at or after that entry` +
      `${damaged.length === 0 ? '' : ` (${damaged.join('; ')})`}: the earlier data is missing from this node`,
  );
}
