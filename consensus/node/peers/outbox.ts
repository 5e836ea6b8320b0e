// The outgoing messages of one partition. Most are sent immediately, and appends and heartbeats go through the senders
// of their follower. Votes, vote requests and acknowledgements are held until all writes issued before them are
// durable.
import type { AppendAccepted, InstallSnapshot, Message, PeerMessage } from '../../vocabulary/messages.ts';
import type { NodeId } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import type { ReplicaCore } from '../core/replica-core.ts';
import type { EntryReader } from '../log/entry-reader.ts';
import { AppendSender } from './append-sender.ts';
import { FastestQuorum } from './fastest-quorum.ts';
import { HeartbeatSender } from './heartbeat-sender.ts';

/** For this long after a client has read from a follower, the follower does not allow its appends to be delayed. */
const RECENT_READ_MS = 10_000;

/** A leader keeps probing a follower whose disk hangs. Further replies are dropped, like any lost message. */
const HELD_STEPS_MAX = 4096;

/** Replaces the core's snapshot offer with one that can be fetched. Returns `undefined` if there is none yet. */
type OfferFor = (offer: InstallSnapshot) => InstallSnapshot | undefined;

interface Senders {
  readonly appends: AppendSender;
  readonly heartbeats: HeartbeatSender;
}

export class Outbox {
  readonly #context: PartitionContext;
  readonly #core: ReplicaCore;
  readonly #reader: EntryReader;
  readonly #offerFor: OfferFor;
  readonly #senders = new Map<NodeId, Senders>();
  /** In sequence order. */
  #held: { readonly sequence: number; readonly messages: readonly Message[] }[] = [];
  /** Everything up to this sequence is durable. */
  #durableSequence = 0;
  #quorum: FastestQuorum | undefined;
  /** When a client last read from this replica, in monotonic milliseconds. */
  #readAt = Number.NEGATIVE_INFINITY;
  /** The last acknowledgement, if it was sent with `canWait`. */
  #sentCanWait: AppendAccepted | undefined;

  constructor(context: PartitionContext, core: ReplicaCore, reader: EntryReader, offerFor: OfferFor) {
    this.#offerFor = offerFor;
    this.#context = context;
    this.#core = core;
    this.#reader = reader;
  }

  /** Starts with the successor. Its appends are never delayed, so it should be in the fastest quorum if it can. */
  sendAll(messages: readonly Message[]): void {
    const first = this.#quorum?.successor;
    for (const message of messages) if (message.to === first) this.send(message);
    for (const message of messages) if (message.to !== first) this.send(message);
  }

  send(message: Message): void {
    const { partition, transport, timers } = this.#context;
    if (message.kind === 'append') {
      this.#sendersTo(message.to).appends.push(message, { canWait: this.#quorum?.canWait(message.to) === true });
      return;
    }
    if (message.kind === 'heartbeat') {
      this.#sendersTo(message.to).heartbeats.push(message, { canWait: this.#quorum?.confirmsWithout(message.to) === true });
      return;
    }
    if (message.kind === 'append-accepted' && timers.monotonic() - this.#readAt >= RECENT_READ_MS) {
      this.#sentCanWait = message;
      transport.send(message.to, { partition, message, canWait: true });
      return;
    }
    const sent = message.kind === 'install-snapshot' ? this.#offerFor(message) : message;
    if (sent !== undefined) transport.send(sent.to, { partition, message: sent });
  }

  /** The first read repeats the last acknowledgement without `canWait`, so that the leader sends what it delayed. */
  recordClientRead(): void {
    this.#readAt = this.#context.timers.monotonic();
    const acknowledgement = this.#sentCanWait;
    this.#sentCanWait = undefined;
    if (acknowledgement !== undefined && acknowledgement.term === this.#core.raft.status().term) this.send(acknowledgement);
  }

  /** Updates which followers can wait, from a message that this node received. */
  recordResponse({ message, canWait }: Exclude<PeerMessage, { readonly entries: unknown }>): void {
    // With `acknowledge: received`, acknowledged entries are only in memory, so every copy matters.
    if (this.#core.leadership !== 'ready' || this.#context.genesis.acknowledge === 'received') return;
    if (message.kind === 'append-rejected') this.resetQuorum();
    if (message.kind !== 'append-accepted' && message.kind !== 'heartbeat-reply') return;
    const { term, configuration } = this.#core.raft.status();
    if (message.term !== term) return;
    this.#quorum ??= new FastestQuorum(this.#context, configuration);
    if (message.kind === 'heartbeat-reply') {
      this.#quorum.recordRound(message.from, message.round);
      return;
    }
    this.#quorum.record(message.from, { matchIndex: message.matchIndex, canWait: canWait === true });
    const appends = this.#senders.get(message.from)?.appends;
    if (appends?.hasDelayedEntries === true && !this.#quorum.canWait(message.from)) appends.flush();
  }

  /** Sends all delayed messages, and delays no more until new responses show which followers are the fastest. */
  resetQuorum(): void {
    this.#quorum = undefined;
    for (const { appends, heartbeats } of this.#senders.values()) {
      if (appends.hasDelayedEntries) appends.flush();
      heartbeats.flush();
    }
  }

  /** Sends the messages once `sequence` is durable, or immediately if it already is. */
  hold(messages: readonly Message[], sequence: number): void {
    if (messages.length === 0) return;
    if (sequence <= this.#durableSequence) for (const message of messages) this.send(message);
    else if (this.#held.length < HELD_STEPS_MAX) this.#held.push({ sequence, messages });
  }

  durable(sequence: number): void {
    this.#durableSequence = sequence;
    let released = 0;
    for (const held of this.#held) {
      if (held.sequence > sequence) break;
      for (const message of held.messages) this.send(message);
      released++;
    }
    this.#held.splice(0, released);
  }

  /** Removes the senders of nodes that are no longer participants. Their pending messages are still sent. */
  keepOnly(participants: readonly NodeId[]): void {
    for (const [node, { appends, heartbeats }] of this.#senders) {
      if (participants.includes(node)) continue;
      appends.flush();
      heartbeats.flush();
      this.#senders.delete(node);
    }
  }

  /** Discards delayed messages. The next leader will send what the followers lack. */
  close(): void {
    for (const { appends, heartbeats } of this.#senders.values()) {
      appends.discard();
      heartbeats.discard();
    }
  }

  #sendersTo(node: NodeId): Senders {
    const known = this.#senders.get(node);
    if (known !== undefined) return known;
    const appends = new AppendSender(this.#context, { to: node, reader: this.#reader, bases: this.#core.bases });
    const senders = { appends, heartbeats: new HeartbeatSender(this.#context) };
    this.#senders.set(node, senders);
    return senders;
  }
}
