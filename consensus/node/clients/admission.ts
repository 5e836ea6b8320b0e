// From clients' messages to entries: waits for the end of the turn, looks unknown named keys up in the index, then
// admits everything that is ready and proposes it in one synchronous step, in the order of each stream. Refuses before
// anything is appended.

import type { Ledger, NamedKeyLookup } from '../../ledger/ledger.ts';
import type { CommittedReply, SubmitReply, SubmitStream } from '../../ports/service.ts';
import { assert } from '../../vocabulary/assert.ts';
import { batchBytesOf, encodeBatch } from '../../vocabulary/batch.ts';
import {
  BATCH_BYTES_MAX,
  BATCH_TRANSACTIONS_MAX,
  FEW_TRANSACTIONS,
  FEW_TRANSACTIONS_BYTES_MAX,
  TURN_BYTES_MAX,
  TURN_TRANSACTIONS_MAX,
} from '../../vocabulary/limits.ts';
import type { Submission, SubmitResult } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import type { Proposal, ReplicaCore } from '../core/replica-core.ts';
import type { Room } from '../leadership/room.ts';
import type { EntryReader } from '../log/entry-reader.ts';
import { type ClientReplies, committedIn } from './client-replies.ts';

interface Message {
  readonly submissions: readonly Submission[];
  readonly reply: SubmitReply;
  readonly committed: CommittedReply | undefined;
}

interface WaitingMessage extends Message {
  bytes: number;
  /** The next one to admit. */
  next: number;
  lookup: 'none' | 'running' | ReadonlyMap<Submission, NamedKeyLookup>;
}

interface Stream {
  messages: WaitingMessage[];
  closed: boolean;
}

/** What is admitted into, and who answers. */
export interface AdmissionParts {
  readonly core: ReplicaCore;
  readonly ledger: Ledger;
  readonly reader: EntryReader;
  readonly replies: ClientReplies;
  readonly room: Pick<Room, 'refusal'>;
}

export class Admission {
  readonly #context: PartitionContext;
  readonly #parts: AdmissionParts;
  readonly #streams = new Set<Stream>();
  #waitingTransactions = 0;
  #waitingBytes = 0;
  #flushing = false;

  constructor(context: PartitionContext, parts: AdmissionParts) {
    this.#context = context;
    this.#parts = parts;
    const { partition, budget } = context;
    const { core, ledger, replies } = parts;
    budget.pendingTransactions.track(partition, () => this.#waitingTransactions + ledger.pendingCount + replies.lateCount);
    budget.pendingBytes.track(partition, () => this.#waitingBytes + (core.leadership === 'none' ? 0 : core.appendedBytes));
  }

  openStream(): SubmitStream {
    const stream: Stream = { messages: [], closed: false };
    this.#streams.add(stream);
    return {
      submit: (submissions, reply, committed) => this.#submit(stream, { submissions, reply, committed }),
      close: () => this.#closeStream(stream),
    };
  }

  /** Admits what waits, at the end of this turn. */
  schedule(): void {
    if (this.#flushing) return;
    this.#flushing = true;
    this.#context.timers.endOfTurn(() => {
      this.#flushing = false;
      this.#parts.core.guard(() => this.#flush());
    });
  }

  /** Leadership is lost or the node closes: nothing that waits was appended. */
  refuseWaiting(code: 'NOT_LEADER' | 'SHUTTING_DOWN'): void {
    this.#refuseAll(this.#refusal(code));
  }

  #refuseAll(result: SubmitResult): void {
    for (const stream of this.#streams) {
      const messages = stream.messages;
      stream.messages = [];
      for (const message of messages) {
        const first = message.next;
        this.#forget(message);
        for (let at = first; at < message.submissions.length; at++) message.reply(at, result, false);
      }
    }
  }

  #submit(stream: Stream, { submissions, reply, committed }: Message): void {
    let bytes = 0;
    for (const submission of submissions) bytes += submission.bytes.length;
    const refused = this.#refuseAtOnce(submissions.length, bytes);
    if (refused !== undefined) {
      for (let at = 0; at < submissions.length; at++) reply(at, refused, false);
      return;
    }
    // They hold nothing but what they call: the answer comes long after the message could be forgotten.
    const whileOpen: SubmitReply = (position, result, isVoid) => {
      if (!stream.closed) reply(position, result, isVoid);
    };
    const committedWhileOpen: CommittedReply = (position, first, count) => {
      if (!stream.closed) committed?.(position, first, count);
    };
    stream.messages.push({
      submissions,
      reply: whileOpen,
      committed: committed === undefined ? undefined : committedWhileOpen,
      bytes,
      next: 0,
      lookup: 'none',
    });
    this.#waitingTransactions += submissions.length;
    this.#waitingBytes += bytes;
    this.schedule();
  }

  #refuseAtOnce(count: number, bytes: number): SubmitResult | undefined {
    if (this.#parts.core.leadership === 'none') return this.#refusal('NOT_LEADER');
    const noRoom = this.#parts.room.refusal();
    if (noRoom !== undefined) return noRoom;
    const { partition, budget } = this.#context;
    const { pendingTransactions, pendingBytes } = budget;
    if (pendingTransactions.hasRoom(partition, { more: count }) && pendingBytes.hasRoom(partition, { more: bytes })) return undefined;
    return { kind: 'refused', code: 'OVERLOADED', outcome: 'none' };
  }

  #refusal(code: 'NOT_LEADER' | 'SHUTTING_DOWN'): SubmitResult {
    return { kind: 'refused', code, outcome: 'none', ...this.#parts.core.leaderHint() };
  }

  /** The client is gone. What it sent and was not admitted is dropped: it gets no answer, hence stays unknown to it. */
  #closeStream(stream: Stream): void {
    stream.closed = true;
    for (const message of stream.messages) this.#forget(message);
    stream.messages = [];
    this.#streams.delete(stream);
  }

  /** The message waits no longer; what of it was not admitted never will be. */
  #forget(message: WaitingMessage): void {
    this.#waitingTransactions -= message.submissions.length - message.next;
    this.#waitingBytes -= message.bytes;
    message.next = message.submissions.length;
    message.bytes = 0;
  }

  #flush(): void {
    const { core, room } = this.#parts;
    if (core.leadership !== 'ready') return;
    // The disks may have become full while these waited, or nobody took over.
    const noRoom = room.refusal();
    if (noRoom !== undefined) this.#refuseAll(noRoom);
    if (core.leadership !== 'ready') return;
    const batches = new BatchBuilder();
    const lookups: { stream: Stream; message: WaitingMessage }[] = [];
    for (const stream of this.#streams) {
      for (let message = stream.messages[0]; message !== undefined && !batches.isTurnFull; message = stream.messages[0]) {
        if (!this.#admitMessage(message, batches)) {
          if (message.lookup !== 'running' && !batches.isTurnFull) lookups.push({ stream, message });
          break;
        }
        this.#forget(message);
        stream.messages.shift();
      }
      if (!batches.isTurnFull) continue;
      // The rest comes in the next turn, and this stream after the others.
      if (this.#streams.delete(stream)) this.#streams.add(stream);
      this.schedule();
      break;
    }
    if (batches.batches.length > 0 || batches.hasLate) this.#propose(batches);
    if (lookups.length > 0) this.#lookUp(lookups.map(({ message }) => message));
  }

  #propose({ batches, timestamp = 0 }: BatchBuilder): void {
    const { core, ledger, replies } = this.#parts;
    const proposals: Proposal[] = batches.map((batch) => ({ type: 'batch', count: batch.length, payload: encodeBatch(batch), timestamp }));
    // Late transactions are refused when an entry with this timestamp is committed, so there must be one.
    if (proposals.length === 0) proposals.push({ type: 'no-op', count: 0, payload: new Uint8Array(0), timestamp });
    // Before the step, in which a cluster of one accepts them.
    if (this.#context.genesis.acknowledge === 'received') replies.addBatches(core.tip, batches);
    core.propose(proposals);
    assert(core.tip.nextOffset === ledger.lastOffset + 1, 'log and overlay agree on the next offset');
  }

  /**
   * Whether all of the message is admitted; if not, the rest needs a lookup in the index first, or the turn has no room
   * for it.
   */
  #admitMessage(message: WaitingMessage, batches: BatchBuilder): boolean {
    if (message.lookup === 'running') return false;
    for (;;) {
      const submission = message.submissions[message.next];
      if (submission === undefined) return true;
      if (batches.isTurnFull) return false;
      const lookup = message.lookup === 'none' ? undefined : message.lookup.get(submission);
      if (submission.commitBefore !== undefined) batches.timestamp ??= this.#parts.core.nextTimestamp();
      const admission = this.#parts.ledger.admit(submission, lookup, batches.timestamp);
      if (admission.kind === 'lookup-needed') return false;
      // Counted before the reply, which may close the stream.
      const position = message.next++;
      batches.count(submission);
      this.#waitingTransactions--;
      const to = { reply: message.reply, committed: message.committed, position, isVoid: submission.isVoid };
      if (admission.kind === 'admitted') {
        this.#parts.replies.addAppended(admission.offset, to);
        batches.add(submission);
      } else if (admission.kind === 'answered') {
        message.reply(position, this.#placed(admission.result), admission.isVoid);
      } else if (admission.kind === 'late') {
        this.#parts.replies.addLate(this.#parts.core.tip.index + 1, to);
        batches.hasLate = true;
      } else {
        const { result, isVoid, ifLost } = admission;
        this.#parts.replies.addDependent(admission.offset, { to, result, isVoid, ifLost });
      }
    }
  }

  /** The answer to a repeat, with the entry of the first attempt. */
  #placed(result: SubmitResult): SubmitResult {
    if (result.kind !== 'committed') return result;
    return committedIn(this.#parts.reader.cachedAt(result.offset), result.offset, result.duplicate);
  }

  /** One `getMany` for all named keys that neither memory nor the overlay knows, of all messages that wait for one. */
  #lookUp(messages: readonly WaitingMessage[]): void {
    const { keyIndex, partition } = this.#context;
    const { ledger } = this.#parts;
    const wanted: Submission[] = [];
    for (const message of messages) {
      message.lookup = 'running';
      for (let at = message.next; at < message.submissions.length; at++) {
        const submission = message.submissions[at];
        if (submission !== undefined && ledger.needsLookup(submission)) wanted.push(submission);
      }
    }
    const appliedOffset = ledger.appliedOffset;
    const done = keyIndex.getMany(
      partition,
      wanted.map((submission) => submission.key.id),
    );
    done.then((records) => {
      const found = new Map<Submission, NamedKeyLookup>();
      for (const [at, submission] of wanted.entries()) found.set(submission, { record: records[at], appliedOffset });
      for (const message of messages) message.lookup = found;
      this.schedule();
    }, this.#context.fatal);
  }
}

/** Cuts what was admitted into batches of bounded size, in order, and says when it is enough for one turn. */
export class BatchBuilder {
  #turnTransactions = 0;
  #turnBytes = 0;
  readonly batches: Submission[][] = [];
  /** The timestamp of all entries of this turn. It is fixed as soon as a transaction is checked against it. */
  timestamp: number | undefined;
  /** A transaction of this turn has missed its `commitBefore`. */
  hasLate = false;
  #current: Submission[] = [];
  #bytes = 0;

  get isTurnFull(): boolean {
    return this.#turnTransactions >= TURN_TRANSACTIONS_MAX || this.#turnBytes >= TURN_BYTES_MAX;
  }

  /** This one was looked at, whatever became of it. */
  count(submission: Submission): void {
    this.#turnTransactions++;
    this.#turnBytes += submission.bytes.length;
  }

  add(submission: Submission): void {
    const bytes = batchBytesOf(submission);
    const count = this.#current.length;
    const bytesMax = count < FEW_TRANSACTIONS ? FEW_TRANSACTIONS_BYTES_MAX : BATCH_BYTES_MAX;
    if (count === 0 || count === BATCH_TRANSACTIONS_MAX || this.#bytes + bytes > bytesMax) {
      this.#current = [];
      this.batches.push(this.#current);
      this.#bytes = 0;
    }
    this.#current.push(submission);
    this.#bytes += bytes;
  }
}
