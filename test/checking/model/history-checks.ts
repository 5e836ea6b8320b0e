// The checks of a random history that the model cannot make. The model knows entries only by their terms, and trusts
// the trace. These checks compare the values of the entries, on the disks and in the state machines of the hosts.
import { ok, strictEqual } from 'node:assert/strict';
import type { Ready } from '../../../consensus/core/interface.ts';
import { comparePositions } from '../../../consensus/core/log-terms.ts';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import type { Host } from '../../golden/host.ts';
import { isSame, type StoredEntry } from '../../golden/stored-log.ts';
import { hasQuorum } from './members.ts';

export class HistoryChecks {
  /** The entry committed at each index, as observed on any node. */
  readonly committed: StoredEntry[] = [];
  /** The number of accepted entries that had to commit, because no node crashed in between. */
  acceptancesKept = 0;
  readonly #hosts: readonly Host[];
  /** The commit index up to which each node has been checked since it started. */
  readonly #checkedTo = new Map<Host, number>();
  /** The commit index at the arrival of each unanswered read, by read id. */
  readonly #waitingReads = new Map<number, number>();
  /** The entry that a leader last accepted at each index. Used only with `acknowledge: received`. */
  readonly #accepted: StoredEntry[] = [];
  readonly #proposedSinceCrash = new Set<string>();

  constructor(hosts: readonly Host[]) {
    this.#hosts = hosts;
  }

  recordRead(id: number): void {
    this.#waitingReads.set(id, this.committed.length);
  }

  recordProposal(values: readonly string[]): void {
    for (const value of values) this.#proposedSinceCrash.add(value);
  }

  recordCrash(host: Host): void {
    this.#proposedSinceCrash.clear();
    this.#checkedTo.delete(host);
  }

  /** Checks a host after one of its steps. */
  checkStep(host: Host, ready: Ready): void {
    if (ready.accepted !== undefined) this.#recordAccepted(host, ready.accepted.to);
    for (const { id, index } of ready.reads) ok(index >= this.#answerRead(id), 'a read sees everything committed before it arrived');
    for (const id of ready.rejectedReads) this.#answerRead(id);
    const { lastIndex, commitIndex } = host.raft.status();
    strictEqual(lastIndex, host.memory.lastIndex);
    for (let index = (this.#checkedTo.get(host) ?? 0) + 1; index <= commitIndex; index++) this.#checkCommitted(host, index);
    this.#checkedTo.set(host, commitIndex);
    this.#checkApplied(host, host.applied.length);
  }

  /** Compares whole logs and state machines, which is too slow for every step. */
  checkAll(): void {
    for (const host of this.#hosts) {
      for (let index = 1; index <= host.applied.length; index++) this.#checkApplied(host, index);
      for (const other of this.#hosts) checkLogsMatch(host, other);
    }
  }

  /** Returns the commit index at the arrival of the read. */
  #answerRead(id: number): number {
    const commitIndex = this.#waitingReads.get(id);
    ok(commitIndex !== undefined, 'a read is answered once');
    this.#waitingReads.delete(id);
    return commitIndex;
  }

  #recordAccepted({ memory }: Host, to: number): void {
    for (let index = to; index > memory.base.index; index--) {
      const entry = defined(memory.at(index), 'an accepted entry');
      if (isSame(this.#accepted[index], entry)) return;
      this.#accepted[index] = entry;
    }
  }

  #checkCommitted({ memory, raft }: Host, index: number): void {
    const known = this.committed[index - 1];
    if (index <= memory.base.index) {
      ok(known !== undefined && (index < memory.base.index || known.term === memory.base.term), 'a log begins after a committed entry');
      return;
    }
    const entry = defined(memory.at(index), 'a committed entry');
    if (known !== undefined) {
      ok(isSame(known, entry), `one entry is committed at ${index} (state machine safety)`);
      return;
    }
    const holders = this.#hosts.filter((host) => holds(host, index, entry)).map(({ config }) => config.id);
    const isOnQuorum = hasQuorum(raft.status().configuration, (voter) => holders.includes(voter));
    ok(isOnQuorum, `the entry committed at ${index} is on a majority of disks`);
    this.committed.push(entry);
    this.#checkAccepted(index, entry);
  }

  /**
   * Elections consider all received entries. An accepted entry therefore commits at its index, unless a node that may
   * have received it crashed.
   */
  #checkAccepted(index: number, committed: StoredEntry): void {
    const accepted = this.#accepted[index];
    if (accepted === undefined || !this.#proposedSinceCrash.has(accepted.value)) return;
    this.acceptancesKept++;
    ok(isSame(accepted, committed), `the entry accepted at ${index} is lost only if a node crashed`);
  }

  /** An applied entry equals the committed one, whether it arrived by replication or in a snapshot. */
  #checkApplied({ applied, config }: Host, index: number): void {
    const entry = applied[index - 1];
    if (entry === undefined) return;
    ok(isSame(this.committed[index - 1], entry), `${config.id} applied the entry committed at ${index} (state machine safety)`);
  }
}

/** Logs with the same entry at an index are equal up to it (log matching). */
function checkLogsMatch({ memory: one }: Host, { memory: other }: Host): void {
  const first = Math.max(one.base.index, other.base.index);
  let agree = one.termAt(first) === other.termAt(first);
  for (let index = first + 1; index <= one.lastIndex; index++) {
    const entry = defined(one.at(index), 'an entry of the log');
    const there = other.at(index);
    if (there?.term !== entry.term) agree = false;
    else ok(agree && isSame(there, entry), `equal terms at ${index} mean equal logs up to there (log matching)`);
  }
}

/** Whether the node has the entry on disk, in its log or in a snapshot, or has a claim that covers it. */
function holds({ disk }: Host, index: number, entry: StoredEntry): boolean {
  const isClaimed = disk.claim !== undefined && comparePositions({ index, term: entry.term }, disk.claim) <= 0;
  return isSame(disk.log.at(index), entry) || isSame(disk.snapshots[0]?.state[index - 1], entry) || isClaimed;
}
