// The `PeerTransport` port on a simulated network. Messages are copied, delayed, lost, duplicated and reordered. Links
// fail in one or both directions. Unlike with TCP, a message may arrive after its sender has died, or at a later
// process of its receiver.

import type { Random } from '../../cmd/shared/random.ts';
import type { PeerTransport } from '../../consensus/ports/peer-requests.ts';
import type { PeerMessage } from '../../consensus/vocabulary/messages.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import type { Lanes } from './lanes.ts';
import type { Scheduler } from './scheduler.ts';

/** The behaviour of the links. The nemesis changes it during a run. */
export interface NetworkConditions {
  /** Mean of the exponential delay, in ms, on top of `delayMinMs`. */
  delayMs: number;
  delayMinMs: number;
  lossShare: number;
  duplicateShare: number;
  /** The fraction of messages that are delayed by up to `straggleMs`, and so arrive long after later ones. */
  straggleShare: number;
  straggleMs: number;
}

/** Creates the receiver's copy of a message. */
export type Carry = (message: PeerMessage) => PeerMessage;

export class SimNetwork {
  readonly conditions: NetworkConditions;
  /** Only in a history with permanent faults. */
  readonly lanes: Lanes | undefined;
  readonly #scheduler: Scheduler;
  readonly #random: Random;
  readonly #carry: Carry;
  readonly #cut = new Set<string>();
  readonly #receivers = new Map<NodeId, (message: PeerMessage) => void>();

  constructor(options: { scheduler: Scheduler; random: Random; conditions: NetworkConditions; carry?: Carry; lanes?: Lanes | undefined }) {
    this.lanes = options.lanes;
    this.#scheduler = options.scheduler;
    this.#random = options.random;
    this.conditions = options.conditions;
    this.#carry = options.carry ?? copy;
  }

  /** Messages to `node` go to `receiver` from now on. */
  attach(node: NodeId, receiver: (message: PeerMessage) => void): void {
    this.#receivers.set(node, receiver);
  }

  transport(from: NodeId): PeerTransport {
    return { send: (to, message) => this.#send(from, to, message) };
  }

  /**
   * Sends a request from `from` to `to`. The request and its response may be lost or delayed like any message. `ask`
   * runs on `to`, and may never respond. `done` gets `undefined` after `timeoutMs`.
   */
  ask<T>(options: {
    readonly from: NodeId;
    readonly to: NodeId;
    readonly timeoutMs: number;
    readonly ask: (answer: (value: T) => void) => void;
    readonly done: (value: T | undefined) => void;
  }): void {
    const { from, to, timeoutMs, ask, done } = options;
    let isDone = false;
    const end = (value: T | undefined): void => {
      if (isDone) return;
      isDone = true;
      done(value);
    };
    this.#scheduler.after(timeoutMs, () => end(undefined));
    this.#pass(from, to, () => ask((value) => this.#pass(to, from, () => end(value))));
  }

  #pass(from: NodeId, to: NodeId, arrive: () => void): void {
    if (this.#random.chance(this.conditions.lossShare)) return;
    this.#scheduler.after(this.#delay(), () => {
      if (!this.#cut.has(`${from}>${to}`)) arrive();
    });
  }

  /** Drops all messages from `from` to `to`, including those in flight. */
  cut(from: NodeId, to: NodeId): void {
    this.#cut.add(`${from}>${to}`);
  }

  mend(): void {
    this.#cut.clear();
  }

  #send(from: NodeId, to: NodeId, message: PeerMessage): void {
    if (from === to) throw new Error(`${from} sends to itself`);
    const { lossShare, duplicateShare } = this.conditions;
    if (this.#random.chance(lossShare)) return;
    this.#carryTo(from, to, this.#carry(message));
    if (duplicateShare > 0 && this.#random.chance(duplicateShare)) this.#carryTo(from, to, this.#carry(message));
  }

  #carryTo(from: NodeId, to: NodeId, message: PeerMessage): void {
    const arrive = () => {
      if (this.#cut.size > 0 && this.#cut.has(`${from}>${to}`)) return;
      this.#receivers.get(to)?.(message);
    };
    if (this.lanes === undefined) this.#scheduler.after(this.#delay(), arrive);
    else this.lanes.carry(message, this.#delay(), arrive);
  }

  #delay(): number {
    const { delayMs, delayMinMs, straggleShare, straggleMs } = this.conditions;
    if (straggleShare > 0 && this.#random.chance(straggleShare)) return this.#random.between(delayMinMs, straggleMs);
    return delayMinMs + this.#random.exponential(delayMs);
  }
}

/** A deep copy of plain data: objects, arrays, byte arrays and primitives. */
export function copy<T>(value: T): T {
  return copyValue(value) as T;
}

function copyValue(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof Uint8Array) return value.slice();
  if (Array.isArray(value)) return value.map(copyValue);
  const copied: Record<string, unknown> = {};
  for (const key in value) copied[key] = copyValue((value as Record<string, unknown>)[key]);
  return copied;
}
