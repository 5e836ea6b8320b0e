// A log as plain data for the exhaustive search. An entry is one number that encodes its term and the node that created
// it. That identifies the entry at its index, because a node leads each term at most once.

import type { ConfigurationChange } from '../../../consensus/core/interface.ts';
import { LogTerms } from '../../../consensus/core/log-terms.ts';
import { assert } from '../../../consensus/vocabulary/assert.ts';
import type { LogPosition, TermRun } from '../../../consensus/vocabulary/types.ts';
import { configurationOf, isElectorOf, type Members } from './members.ts';

/**
 * Entries after `base`, each `256 * members + 4 * term + node`; members is 0 unless it is a membership entry. Terms
 * are below 64.
 */
export interface Log {
  readonly base: LogPosition;
  readonly entries: readonly number[];
}

export function termOf(entry: number): number {
  return (entry >> 2) & 63;
}

/** The configuration in this entry, or 0 if it is not a membership entry. */
export function membersIn(entry: number): Members {
  return entry >> 8;
}

export function entryOf(entry: { readonly term: number; readonly node: number; readonly members?: Members }): number {
  return 256 * (entry.members ?? 0) + 4 * entry.term + entry.node;
}

/** The configuration in effect at `index`. `before` is the one at the base. */
export function membersAt(log: Log, index: number, before: Members): Members {
  for (let at = index; at > log.base.index; at--) {
    const members = membersIn(log.entries[at - log.base.index - 1] ?? 0);
    if (members !== 0) return members;
  }
  return before;
}

/** The membership entries after `index`. */
export function changesAfter(log: Log, index: number): ConfigurationChange[] {
  return log.entries.flatMap((entry, position) => {
    const at = log.base.index + 1 + position;
    return membersIn(entry) === 0 || at <= index ? [] : [{ index: at, configuration: configurationOf(membersIn(entry)) }];
  });
}

export function logEnd(log: Log): number {
  return log.base.index + log.entries.length;
}

/** The entry at `index`; `undefined` up to the base and beyond the end. */
export function entryAt(log: Log, index: number): number | undefined {
  return index <= log.base.index ? undefined : log.entries[index - log.base.index - 1];
}

export function termAt(log: Log, index: number): number | undefined {
  if (index === log.base.index) return log.base.term;
  const entry = entryAt(log, index);
  return entry === undefined ? undefined : termOf(entry);
}

export function lastPosition(log: Log): LogPosition {
  const last = log.entries.at(-1);
  return { index: logEnd(log), term: last === undefined ? log.base.term : termOf(last) };
}

/** The least that a node with this log requires of a candidate: the last entry before which, or at which, it voted. */
export function requiredPosition(log: Log, { node, before }: { readonly node: number; readonly before: Members }): LogPosition {
  const isElectorAt = (index: number) => isElectorOf(membersAt(log, index, before), node);
  let index = logEnd(log);
  while (index > log.base.index && !isElectorAt(index) && !isElectorAt(index - 1)) index--;
  return { index, term: termAt(log, index) ?? 0 };
}

export function runsOf(log: Log): readonly TermRun[] {
  const terms = new LogTerms([], log.base.index, log.base);
  terms.append(log.entries.map(termOf));
  return terms.termRuns;
}

/** Replaces the entries from `fromIndex` on with `entries`. */
export function overwrite(log: Log, fromIndex: number, entries: readonly number[]): Log {
  assert(fromIndex > log.base.index && fromIndex <= logEnd(log) + 1, 'a log has no gaps');
  return { base: log.base, entries: [...log.entries.slice(0, fromIndex - log.base.index - 1), ...entries] };
}

/**
 * Log matching (Raft §5.3): two logs that hold the same entry agree on the base, and on all earlier entries that both
 * still hold.
 */
export function isMatching(one: Log, other: Log): boolean {
  const from = Math.max(one.base.index, other.base.index) + 1;
  let isSame = termAt(one, from - 1) === termAt(other, from - 1);
  for (let index = from; index <= Math.min(logEnd(one), logEnd(other)); index++) {
    const [mine, theirs] = [entryAt(one, index), entryAt(other, index)];
    if (mine === undefined || theirs === undefined) return false;
    if (termOf(mine) === termOf(theirs) && (mine !== theirs || !isSame)) return false;
    isSame &&= mine === theirs;
  }
  return true;
}
