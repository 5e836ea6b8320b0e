// Replies that the leader owes: for transactions it appended, and for answers that depend on a pending transaction. All
// belong to one (term, leader): when that is lost they are answered at once, never later with what another leader did.

import type { CommittedReply, SubmitReply } from '../../ports/service.ts';
import { assert } from '../../vocabulary/assert.ts';
import type { Committed, Entry, EntryPlace, NodeId, Refusal, Submission, SubmitResult } from '../../vocabulary/types.ts';
import type { LogTip } from '../log/log-tip.ts';
import { AppendedOffsets } from './appended-offsets.ts';

/** Where an answer goes: the client's callbacks and the position in its message. */
export interface ReplyTo {
  readonly reply: SubmitReply;
  /** See `SubmitStream`. */
  readonly committed?: CommittedReply | undefined;
  readonly position: number;
  /** Whether the submission is a void. */
  readonly isVoid: boolean;
}

/** Appended transactions that follow each other in a message and in the log, without those that were applied. */
interface AppendedRun extends ReplyTo {
  position: number;
  offset: number;
  count: number;
}

interface Dependent {
  readonly to: ReplyTo;
  readonly result: SubmitResult;
  /** Whether the transaction that `result` names as committed is a void. */
  readonly isVoid: boolean;
  readonly ifLost: Refusal;
}

/** Answered runs before they are dropped, if they are half of all. */
const ANSWERED_RUNS_MAX = 1024;

const TOO_LATE: Refusal = { kind: 'refused', code: 'TOO_LATE', outcome: 'none' };

export class ClientReplies {
  /** From `#head` on, in offset order, dense. Most messages are appended whole, and have one. */
  #appended: (AppendedRun | undefined)[] = [];
  #head = 0;
  readonly #dependents = new Map<number, Dependent[]>();
  /** Transactions that missed their `commitBefore`, by ascending index of the entry that makes the refusal final. */
  readonly #late: { readonly index: number; readonly to: ReplyTo }[] = [];
  /** Of the batches of this leadership, if the cluster acknowledges what is received. */
  readonly #offsets = new AppendedOffsets();
  /**
   * A quorum has received everything of this leadership up to here, and all of it but voids is answered. Only if the
   * cluster acknowledges that.
   */
  #acceptedOffset = 0;

  addAppended(offset: number, to: ReplyTo): void {
    assert(offset > this.#acceptedOffset, 'what is appended was not accepted before');
    const last = this.#appended.at(-1);
    if (last !== undefined) {
      assert(offset === last.offset + last.count, 'offsets are appended densely');
      const { reply, position, isVoid } = to;
      if (reply === last.reply && position === last.position + last.count && !isVoid && !last.isVoid) {
        last.count++;
        return;
      }
    }
    this.#dropAnswered();
    const { reply, committed, position, isVoid } = to;
    this.#appended.push({ reply, committed, position, isVoid, offset, count: 1 });
  }

  /**
   * Under a load that never pauses the list is never empty: without this its answered runs would pile up until the
   * process dies.
   */
  #dropAnswered(): void {
    if (this.#head < ANSWERED_RUNS_MAX || this.#head * 2 < this.#appended.length) return;
    this.#appended = this.#appended.slice(this.#head);
    this.#head = 0;
  }

  /** `result` may leave once `offset` is applied; if leadership is lost first, `ifLost` does. */
  addDependent(offset: number, dependent: Dependent): void {
    if (offset <= this.#acceptedOffset && isAcceptable(dependent)) {
      answerAccepted(dependent.to, { offset, duplicate: true });
      return;
    }
    const list = this.#dependents.get(offset);
    if (list === undefined) this.#dependents.set(offset, [dependent]);
    else list.push(dependent);
  }

  /** Refuses with TOO_LATE once the entry at `index`, whose timestamp is past the limit, is applied. */
  addLate(index: number, to: ReplyTo): void {
    this.#late.push({ index, to });
  }

  get lateCount(): number {
    return this.#late.length;
  }

  /** These batches are about to be appended after this end of the log, and count once a quorum has received them. */
  addBatches(tip: LogTip, batches: readonly (readonly Submission[])[]): void {
    this.#offsets.addBatches(tip, batches);
  }

  /** A quorum has received the entries up to `index`. */
  acceptedEntries(index: number): void {
    const offset = this.#offsets.take(index);
    if (offset !== undefined) this.accepted(offset);
  }

  /**
   * A quorum has received everything up to `offset`. Answers the transactions themselves and their repeats, for good:
   * what becomes of them says nothing more. A void, and whoever asks for one, waits for the commit, since only that
   * settles a key; and so do refusals, which would hold for ever.
   */
  accepted(offset: number): void {
    const from = this.#acceptedOffset + 1;
    if (offset < from) return;
    this.#acceptedOffset = offset;
    for (const run of this.#appended.slice(this.#head)) {
      if (run === undefined || run.offset > offset) break;
      if (run.isVoid) continue;
      const { reply, position, offset: first, count } = run;
      for (let accepted = Math.max(first, from); accepted <= Math.min(offset, first + count - 1); accepted++) {
        reply(position + accepted - first, { kind: 'accepted', offset: accepted, duplicate: false }, false);
        this.#answerRepeats(accepted);
      }
    }
  }

  #answerRepeats(offset: number): void {
    const list = this.#dependents.get(offset);
    if (list === undefined) return;
    const others = list.filter((dependent) => !isAcceptable(dependent));
    if (others.length === 0) this.#dependents.delete(offset);
    else this.#dependents.set(offset, others);
    for (const dependent of list) if (isAcceptable(dependent)) answerAccepted(dependent.to, { offset, duplicate: true });
  }

  /** These entries are committed and applied. */
  appliedEntries(entries: readonly Entry[]): void {
    for (const { index, digest, firstOffset, count } of entries) {
      if (count > 0) this.applied(firstOffset + count - 1, { index, digest });
    }
    const appliedIndex = entries.at(-1)?.index ?? 0;
    this.#offsets.take(appliedIndex);
    if (this.#late.length === 0) return;
    const final = this.#late.splice(0, this.#late.findLastIndex(({ index }) => index <= appliedIndex) + 1);
    for (const { to } of final) to.reply(to.position, TOO_LATE, false);
  }

  /** Everything up to `offset`, the last one of `entry`, is committed and applied. */
  applied(offset: number, entry?: EntryPlace): void {
    for (let run = this.#appended[this.#head]; run !== undefined && run.offset <= offset; run = this.#appended[this.#head]) {
      const first = run.offset;
      const last = Math.min(offset, first + run.count - 1);
      this.#answerCommitted(this.#takeFrom(run, last), entry);
      if (this.#dependents.size > 0) for (let committed = first; committed <= last; committed++) this.#answerDependents(committed, entry);
    }
  }

  /** What of the first run nobody has answered, up to the offset `last`. The rest of it stays. */
  #takeFrom(run: AppendedRun, last: number): AppendedRun {
    const { position, offset, count } = run;
    const taken = last - offset + 1;
    const answered = run.isVoid ? 0 : Math.min(taken, Math.max(0, this.#acceptedOffset - offset + 1));
    run.position += taken;
    run.offset += taken;
    run.count -= taken;
    if (taken === count) this.#appended[this.#head++] = undefined;
    return { ...run, position: position + answered, offset: offset + answered, count: taken - answered };
  }

  #answerCommitted({ reply, committed, position, isVoid, offset, count }: AppendedRun, entry: EntryPlace | undefined): void {
    if (count > 0 && committed !== undefined && !isVoid) {
      committed(position, committedIn(entry, offset, false), count);
      return;
    }
    for (let at = 0; at < count; at++) reply(position + at, committedIn(entry, offset + at, false), isVoid);
  }

  #answerDependents(offset: number, entry: EntryPlace | undefined): void {
    if (this.#dependents.size === 0) return;
    const list = this.#dependents.get(offset);
    if (list === undefined) return;
    this.#dependents.delete(offset);
    for (const { to, result, isVoid } of list)
      to.reply(to.position, result.kind === 'committed' ? committedIn(entry, result.offset, true) : result, isVoid);
  }

  /** This leadership is over. What was appended may yet commit: unknown. */
  lost(options: { readonly leader: NodeId | undefined; readonly code: 'LEADERSHIP_LOST' | 'SHUTTING_DOWN' }): void {
    this.#offsets.clear();
    const hint = options.leader === undefined ? {} : { leader: options.leader };
    const appended: AppendedRun[] = [];
    for (let run = this.#appended[this.#head]; run !== undefined; run = this.#appended[this.#head]) {
      appended.push(this.#takeFrom(run, run.offset + run.count - 1));
    }
    const dependents = [...this.#dependents.values()].flat();
    this.#appended = [];
    this.#head = 0;
    this.#acceptedOffset = 0;
    this.#dependents.clear();
    for (const { reply, position, count } of appended) {
      for (let at = 0; at < count; at++) reply(position + at, { kind: 'refused', code: options.code, outcome: 'unknown', ...hint }, false);
    }
    for (const { to, ifLost } of dependents) to.reply(to.position, { ...ifLost, ...hint }, false);
    // The next leader decides: it may have committed an earlier attempt in time.
    for (const { to } of this.#late.splice(0))
      to.reply(to.position, { kind: 'refused', code: 'NOT_LEADER', outcome: 'none', ...hint }, false);
  }
}

/** The answer for what is committed, with the entry that holds it, if that is known. */
export function committedIn(entry: EntryPlace | undefined, offset: number, duplicate: boolean): Committed {
  return entry === undefined ? { kind: 'committed', offset, duplicate } : { kind: 'committed', offset, duplicate, entry };
}

/** Whether it repeats a pending transaction that may be called accepted. */
function isAcceptable({ to, result }: Dependent): boolean {
  return result.kind === 'committed' && !to.isVoid;
}

function answerAccepted(to: ReplyTo, { offset, duplicate }: { readonly offset: number; readonly duplicate: boolean }): void {
  to.reply(to.position, { kind: 'accepted', offset, duplicate }, false);
}
