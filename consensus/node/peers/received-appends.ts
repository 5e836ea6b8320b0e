// Appends that other nodes send, before the core sees them: their bytes are checked against the log in front of them,
// which may have to be read for it. Drops what cannot be right and what there is no room for, as if it were lost on the
// way: the leader sends it again.

import { DamagedEntriesError } from '../../ports/errors.ts';
import type { LogBase, NodeId } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import type { ReplicaCore } from '../core/replica-core.ts';
import type { EntryReader } from '../log/entry-reader.ts';
import { baseAfter, checkReceivedAppend, type ReceivedAppend } from '../log/log-checks.ts';
import type { LogWriter } from '../log/log-writer.ts';
import type { ReplicaMembership } from '../membership/replica-membership.ts';
import type { KnownCommitted } from './known-committed.ts';

/** The log that appends are compared with, and where they go. */
export interface ReceivedAppendsParts {
  readonly core: ReplicaCore;
  readonly reader: EntryReader;
  readonly writer: LogWriter;
  readonly membership: ReplicaMembership;
  readonly known: KnownCommitted;
}

export class ReceivedAppends {
  readonly #context: PartitionContext;
  readonly #parts: ReceivedAppendsParts;

  constructor(context: PartitionContext, parts: ReceivedAppendsParts) {
    this.#context = context;
    this.#parts = parts;
  }

  /** From a peer whose identity was checked. */
  receive(from: NodeId, append: ReceivedAppend): void {
    const { partition, space, budget, observe } = this.#context;
    const { queuedBytes } = this.#parts.writer;
    if (!budget.writeQueueBytes.hasRoom(partition, { more: 0 })) {
      observe({ kind: 'write-queue-full', partition, bytes: queuedBytes });
      return;
    }
    // What holds no transactions is small, and the reserve is for it: a leader could not begin, nor members change.
    if (space.isFull && append.entries.some(({ count }) => count > 0)) return;
    this.#compare(from, append, this.#afterHeld(append));
  }

  /**
   * The same append without the entries that this log already holds by index and term, as the core will see it. Those
   * must be the very same entries. They are if the digest after them is equal. A leader that has forgotten that it led
   * its term before may send others.
   */
  #afterHeld(append: ReceivedAppend): ReceivedAppend {
    const { message, entries } = append;
    let { previousIndex, previousTerm } = message;
    let { digestBefore } = append;
    const { core } = this.#parts;
    if (previousIndex < core.beginning.core.index || !core.raft.holds({ index: previousIndex, term: previousTerm })) return append;
    for (const entry of entries) {
      if (!core.raft.holds({ index: previousIndex + 1, term: entry.term })) break;
      digestBefore = this.#context.chainDigest(digestBefore, ++previousIndex, entry);
      previousTerm = entry.term;
    }
    const held = previousIndex - message.previousIndex;
    if (held === 0) return append;
    return { ...append, message: { ...message, previousIndex, previousTerm }, entries: entries.slice(held), digestBefore };
  }

  /** `compared`: what of the append is compared with this log, at the entry before it. */
  #compare(from: NodeId, append: ReceivedAppend, compared: ReceivedAppend): void {
    const { core, reader } = this.#parts;
    const { previousIndex } = compared.message;
    const known = this.#knownAt(previousIndex);
    if (known !== undefined || previousIndex < core.beginning.core.index || previousIndex > core.tip.index) {
      this.#accept(from, append, { compared, previous: known });
      return;
    }
    const handleDamage = () => (compared === append ? this.#acceptAfterDamage(from, append) : this.#compare(from, append, append));
    reader.read({ from: previousIndex, to: previousIndex, bytesMax: 1 }).then(
      // The log may have been overwritten during the read: what is in memory now is newer.
      ([read]) =>
        core.guard(() => this.#accept(from, append, { compared, previous: this.#knownAt(previousIndex) ?? (read && baseAfter(read)) })),
      (error) => (error instanceof DamagedEntriesError ? core.guard(handleDamage) : core.fail(error)),
    );
  }

  /**
   * What stands at `previousIndex` is damaged. If it is of the leader's term it is the leader's entry, and being
   * repaired: the append is dropped, and comes again. If not, nobody may have it, so that it is never repaired: the
   * core rejects, which needs no bytes, and what the leader has there takes its place.
   */
  #acceptAfterDamage(from: NodeId, append: ReceivedAppend): void {
    const { previousIndex: index, previousTerm: term } = append.message;
    if (!this.#parts.core.raft.holds({ index, term })) this.#accept(from, append, { compared: append, previous: undefined });
  }

  /** The entry at `index`, or the beginning of the log, if memory has it. */
  #knownAt(index: number): LogBase | undefined {
    const base = this.#parts.core.beginning.core;
    if (index === base.index) return base;
    const entry = this.#parts.reader.cached(index, index)?.[0];
    return entry === undefined ? undefined : baseAfter(entry);
  }

  /** `previous`: what this log holds before `compared`, if anything. */
  #accept(
    from: NodeId,
    append: ReceivedAppend,
    { compared, previous }: { readonly compared: ReceivedAppend; readonly previous: LogBase | undefined },
  ): void {
    const { partition, observe } = this.#context;
    const { core, known, membership } = this.#parts;
    const { message, entries, digestBefore } = append;
    const reason = checkReceivedAppend({ partition, from, append: compared, previous });
    known.check(message);
    if (reason !== undefined) {
      observe({ kind: 'append-dropped', partition, from, reason });
      return;
    }
    const changes = membership.changesOf(entries, message.previousIndex + 1);
    core.step({ kind: 'receive', message, changes }, { bodies: entries, digestBefore });
  }
}
