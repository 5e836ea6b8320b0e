// Chooses the next step of a recovery (docs/internals/recovery.md#the-plan). These are pure functions. A fact that
// costs a request is `undefined` until a step of the current round has established it.
import type { KeyStateKind } from './key-state.ts';

/** `later`: a peer is silent or is completing a snapshot, or a download has failed. */
export type Search = 'stored' | 'later' | 'unavailable';

// ---- Starting from local data ----

export interface IndexFacts {
  readonly keys: KeyStateKind;
  readonly isForeign: boolean;
  /** Whether it has a gap, or a run that awaits a repair. */
  readonly isIncomplete: boolean;
  /** Whether a thin snapshot relies on later keys than it has. */
  readonly isBehindThin: boolean;
  /** Whether the node has read a complete snapshot and the log after it, or else the whole log. */
  readonly hasLocalSource?: boolean | undefined;
}

export type IndexStep = 'keep-index' | 'erase-index' | 'read-local-source' | 'catch-up-index' | 'rebuild-index' | 'ask-peers';

export function planIndex(facts: IndexFacts): IndexStep {
  const isReplaced = facts.keys === 'unverifiable' || (facts.keys === 'unserved' && facts.isIncomplete);
  if (!isReplaced && !facts.isBehindThin) return facts.isForeign ? 'erase-index' : 'keep-index';
  if (facts.hasLocalSource === undefined) return 'read-local-source';
  if (!facts.hasLocalSource) return 'ask-peers';
  return isReplaced || facts.isForeign ? 'rebuild-index' : 'catch-up-index';
}

export interface StateFacts {
  /** Whether the state store belongs to another history, or cannot be verified. */
  readonly isRejected: boolean;
  /** Whether the log is whole, or continues a snapshot that the node has verified. */
  readonly canReplay?: boolean | undefined;
}

export type StateStep = 'keep-state' | 'verify-snapshot' | 'erase-state' | 'ask-peers';

/** The state may be the last intact copy, so it stays until its replacement has been verified. */
export function planState(facts: StateFacts): StateStep {
  if (!facts.isRejected) return 'keep-state';
  if (facts.canReplay === undefined) return 'verify-snapshot';
  return facts.canReplay ? 'erase-state' : 'ask-peers';
}

// ---- While the partition cannot start ----

/** What the node knows without a request. */
export interface LocalFacts {
  /** Why the last attempt to start has failed. */
  readonly lacks: 'entries' | 'snapshot' | 'keys';
  /** The corrupt ranges whose repair may allow the start. `futile` if there are none, or no peer has them. */
  readonly repair: 'changed' | 'pending' | 'no-space' | 'futile';
  /** Whether some corrupt entries are on no peer, and in no local snapshot. */
  readonly hasLostEntries: boolean;
  /** Whether the repair of any range lacks disk space. */
  readonly lacksSpace: boolean;
  readonly keys: KeyStateKind;
  /** Whether the key index supports gaps. */
  readonly canTransfer: boolean;
  /** Whether the log continues the newest thin snapshot. */
  readonly hasThin: boolean;
  readonly hasArchive: boolean;
  /** Whether the cheaper steps have had their time. */
  readonly isOverdue: boolean;
}

export interface Findings {
  /**
   * Whether the archive confirms the binding of the key index, which precedes the log. `later`: the store has failed,
   * or the disk has no room for the renewed binding.
   */
  binding?: 'renewed' | 'later' | 'unconfirmed' | undefined;
  /** Whether a peer serves the keys that the index lacks. */
  hasKeySource?: boolean | undefined;
  /**
   * The best thin snapshot of the peers. `unreplicated`: it is beyond the log, and a majority may not have flushed its
   * keys. `later`: no peer has responded.
   */
  thin?: 'in-log' | 'ahead' | 'unreplicated' | 'later' | 'none' | undefined;
  isThinStored?: boolean | undefined;
  /** A complete snapshot of an entry in the log, and one beyond its end. */
  inLog?: Search | undefined;
  ahead?: Search | undefined;
  /** Whether the archive has reached the end of the log. */
  isLogArchived?: boolean | undefined;
  /** Whether a peer has the unarchived part of the log, or the node need not keep history. */
  isLogRedundant?: boolean | undefined;
  /** Whether the archive, an older snapshot or a newly discovered node may still help. */
  hasOtherSource?: boolean | undefined;
  /** Where a replay of the archive can continue. From a `new` start, it replaces the key index. */
  replay?: 'new' | 'current' | 'none' | undefined;
  /** Whether everything from a new start to the thin snapshot has been read. */
  isReplayIntact?: boolean | undefined;
}

export type StartupFacts = LocalFacts & Readonly<Findings>;

export type StartupStep =
  | 'start'
  | 'fetch-cover'
  | 'compare-binding'
  | 'ask-for-keys'
  | 'resume-index'
  | 'add-gap'
  | 'replace-index-by-gap'
  | 'list-thin'
  | 'fetch-thin'
  | 'fetch-in-log'
  | 'find-log-in-archive'
  | 'find-log-on-peers'
  | 'fetch-ahead'
  | 'reset-log'
  | 'find-other-source'
  | 'exit'
  | 'find-replay-start'
  | 'read-archive'
  | 'begin-replay'
  | 'replay'
  | 'wait';

/**
 * Whether a failed start leads to `planStartup`, and not to an immediate exit. This must not depend on the state of the
 * key index, because a restart after a step that has erased the index must reach the same source again.
 */
export function mayHaveSource(facts: Pick<LocalFacts, 'lacks' | 'hasArchive'> & { readonly hasPeers: boolean }): boolean {
  return facts.hasPeers || (facts.lacks === 'keys' && facts.hasArchive);
}

/** The cheapest way comes first. Each returns `undefined` if it cannot help in this round. */
export function planStartup(facts: StartupFacts): StartupStep {
  if (facts.repair === 'changed') return 'start';
  if (facts.lacks === 'entries') return byThinSnapshot(facts) ?? 'fetch-cover';
  const cheapStep = byBinding(facts) ?? byGap(facts) ?? byThinSnapshot(facts);
  return cheapStep ?? byCompleteSnapshot(facts) ?? ifFutile(facts) ?? byArchive(facts) ?? 'wait';
}

function byBinding(facts: StartupFacts): StartupStep | undefined {
  if (facts.lacks !== 'keys' || facts.keys !== 'unverifiable' || !facts.hasArchive) return undefined;
  if (facts.binding === undefined) return 'compare-binding';
  if (facts.binding === 'renewed') return 'start';
  // The index is probably intact, and every other way replaces all of its keys.
  return facts.binding === 'later' && !facts.isOverdue ? 'wait' : undefined;
}

function byGap(facts: StartupFacts): StartupStep | undefined {
  if (facts.lacks !== 'keys' || !facts.canTransfer || !(facts.hasThin || facts.keys === 'unserved')) return undefined;
  if (facts.hasKeySource === undefined) return 'ask-for-keys';
  if (!facts.hasKeySource) return undefined;
  if (facts.keys === 'unserved') return 'resume-index';
  return facts.keys === 'verified' ? 'add-gap' : 'replace-index-by-gap';
}

function byThinSnapshot(facts: StartupFacts): StartupStep | undefined {
  if (facts.thin === 'in-log' && facts.isThinStored) return 'start';
  const isNeeded = facts.lacks === 'entries' ? facts.hasLostEntries : !facts.hasThin;
  if (!facts.canTransfer || !isNeeded || facts.thin === 'none') return undefined;
  if (facts.thin === undefined) return 'list-thin';
  if (facts.thin === 'later') return 'wait';
  if (facts.thin !== 'in-log') {
    // After a reset, the log can no longer confirm the index.
    if (facts.lacks !== 'snapshot' || facts.keys !== 'verified') return undefined;
    const mayReset = isLogUnusable(facts) || hasLogCopy(facts, { mayRelyOnPeers: hasRepairFailed(facts) });
    if (mayReset !== true) return mayReset || undefined;
    if (facts.thin === 'unreplicated') return facts.isOverdue ? undefined : 'wait';
  }
  if (facts.isThinStored === undefined) return 'fetch-thin';
  return facts.isThinStored ? 'reset-log' : 'wait';
}

function byCompleteSnapshot(facts: StartupFacts): StartupStep | undefined {
  if (facts.inLog === undefined) return 'fetch-in-log';
  if (facts.inLog === 'stored') return 'start';
  // This node may be needed for a quorum, so it waits for a silent peer only if its own log is irreplaceable.
  const mayRelyOnPeers = facts.isOverdue && (facts.lacksSpace || hasRepairFailed(facts));
  const isReplaceable = isLogUnusable(facts) || hasLogCopy(facts, { mayRelyOnPeers });
  if (isReplaceable !== true) return isReplaceable || undefined;
  if (facts.ahead === undefined) return 'fetch-ahead';
  return facts.ahead === 'stored' ? 'reset-log' : undefined;
}

function ifFutile(facts: StartupFacts): StartupStep | undefined {
  if (!isLogUnusable(facts) || facts.ahead !== 'unavailable') return undefined;
  if (facts.hasOtherSource === undefined) return 'find-other-source';
  return !facts.hasOtherSource && facts.repair === 'futile' ? 'exit' : undefined;
}

function byArchive(facts: StartupFacts): StartupStep | undefined {
  if (facts.lacks !== 'keys' || !facts.hasArchive || !facts.hasThin || !facts.isOverdue) return undefined;
  if (facts.replay === undefined) return 'find-replay-start';
  if (facts.replay !== 'new') return facts.replay === 'current' ? 'replay' : undefined;
  // Any other index may have the last copy of some keys.
  if (facts.keys === 'unverified' || facts.isReplayIntact) return 'begin-replay';
  return facts.isReplayIntact === undefined ? 'read-archive' : undefined;
}

/** Elapsed time alone does not show that a repair has failed: it may be slow, or a peer may be restarting. */
function hasRepairFailed(facts: StartupFacts): boolean {
  return facts.repair === 'futile' || (facts.repair === 'no-space' && facts.isOverdue);
}

/** Whether all peers have responded, and none can make this log usable. */
function isLogUnusable(facts: StartupFacts): boolean {
  return facts.inLog === 'unavailable' && hasRepairFailed(facts);
}

/** Whether the history in the log survives a reset, or else the step that finds out. */
function hasLogCopy(facts: StartupFacts, { mayRelyOnPeers }: { readonly mayRelyOnPeers: boolean }): boolean | StartupStep {
  if (facts.isLogArchived !== false) return facts.isLogArchived ?? 'find-log-in-archive';
  return mayRelyOnPeers && (facts.isLogRedundant ?? 'find-log-on-peers');
}

// ---- While keys are missing ----

export interface KeyFacts {
  /** `run`: a run is corrupt, truncated or deleted. */
  readonly missing: 'nothing' | 'gap' | 'run';
  /** Whether the replica runs, and has no peers. */
  readonly isAlone: boolean;
  /** Whether the last fetch stored nothing. */
  readonly isStalled: boolean;
  /** Whether this node has led for a long time, while no peer supplied the keys. */
  readonly isUnserved: boolean;
  /** Whether the node has an archive, a complete snapshot within its log, or the whole log. */
  readonly canRebuild: boolean;
}

export type KeyStep = 'finish' | 'exit' | 'fetch-keys' | 'restart' | 'transfer-leadership' | 'wait';

export function planKeys(facts: KeyFacts): KeyStep {
  if (facts.missing === 'nothing') return 'finish';
  if (facts.missing === 'run' && facts.isAlone) return 'exit';
  if (!facts.isStalled) return 'fetch-keys';
  if (!facts.isUnserved) return 'wait';
  // Another voter may have a complete snapshot.
  return facts.canRebuild ? 'restart' : 'transfer-leadership';
}
