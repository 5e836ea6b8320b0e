// The core of one replica, as its parts use it: takes one input after the other, proposes, and knows what this node
// can do as the leader. What arises while a step is being carried out waits until all of it is. A failure anywhere
// halts the replica. replica.ts carries out what a step asks for.
import type { Input, Ready } from '../../core/interface.ts';
import { Raft } from '../../core/raft.ts';
import { configurationOf } from '../../ports/membership.ts';
import { assert } from '../../vocabulary/assert.ts';
import type { Configuration } from '../../vocabulary/configuration.ts';
import {
  APPEND_BYTES_MAX,
  APPEND_WINDOW_BYTES_MAX,
  APPEND_WINDOW_MESSAGES_MAX,
  ELECTION_TICKS,
  ENTRY_OVERHEAD_BYTES,
  HEARTBEAT_TICKS,
} from '../../vocabulary/limits.ts';
import type { EntryType, LogPosition, NodeId } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import type { Ticking } from '../background/ticker.ts';
import { type Material, NO_MATERIAL } from '../log/entry-composer.ts';
import { LogBeginning } from '../log/log-beginning.ts';
import { LogTip } from '../log/log-tip.ts';
import type { StartingPoint } from '../log/starting-point.ts';
import { stepsOf } from './traced-steps.ts';

/**
 * `starting`: leader, but its own no-op is not applied yet, so it can admit nothing. `handing-over`: another node is to
 * take over, and submitted transactions wait for the result.
 */
export type Leadership = 'none' | 'starting' | 'ready' | 'handing-over';

/** An entry to be: term and place are set when it is composed. */
export interface Proposal {
  /** From `nextTimestamp`, in the same synchronous step. Absent: the time at which the entry is composed. */
  readonly timestamp?: number;
  readonly type: EntryType;
  readonly count: number;
  readonly payload: Uint8Array;
}

const START_POSITION: LogPosition = { index: 0, term: 0 };

export class ReplicaCore {
  readonly raft: Raft;
  /** The end of the log, written or not: what is proposed next comes right after it. */
  readonly tip: LogTip;
  readonly beginning: LogBeginning;
  leadership: Leadership = 'none';
  /** Bytes of the leader's own entries that are not applied yet. */
  appendedBytes = 0;
  readonly #fatal: (error: unknown) => void;
  readonly #time: PartitionContext['time'];
  readonly #ticking: Ticking;
  readonly #stepRaft: (input: Input) => Ready;
  readonly #carryOut: (ready: Ready, material: Material) => void;
  readonly #inputs: { readonly input: Input; readonly material: Material }[] = [];
  /** A step is being carried out. */
  #isStepping = false;
  #isHalted = false;

  constructor(context: PartitionContext, start: StartingPoint, carryOut: (ready: Ready, material: Material) => void) {
    this.raft = raftOf(context, start);
    this.tip = new LogTip(context.chainDigest);
    if (start.last !== undefined) this.tip.moveTo(start.last);
    else this.tip.moveToBase(start.log.base, start.snapshot?.info.timestamp ?? 0);
    this.beginning = new LogBeginning({
      readers: context.storage.base,
      core: start.log.base,
      onMoved: (base) => this.input({ kind: 'compacted', base }),
    });
    this.#fatal = context.fatal;
    this.#time = context.time;
    this.#stepRaft = stepsOf(this.raft, { ...context, start });
    this.#carryOut = carryOut;
    this.#ticking = context.ticker.add({
      tick: (beginsPeriod) => this.input(beginsPeriod ? { kind: 'tick', beginsPeriod } : { kind: 'tick' }),
      ticksToDue: () => this.raft.ticksToDue(),
    });
  }

  /** It is closed or failed: nothing is promised or read any more. */
  get isHalted(): boolean {
    return this.#isHalted;
  }

  /** The timestamp that this node, as the leader, would give an entry now. */
  nextTimestamp(): number {
    return Math.max(this.#time.next(this.tip.timestamp), this.tip.timestamp);
  }

  leaderHint(): { readonly leader?: NodeId } {
    const { leader } = this.raft.status();
    return leader === undefined ? {} : { leader };
  }

  /** As `step`, from outside of any `guard`. */
  input(input: Input): void {
    this.guard(() => this.step(input));
  }

  /**
   * Gives the input to the core and carries out what it asks for, unless that has to wait. `material` is what the
   * entries of a proposal or a received append are made of.
   */
  step(input: Input, material: Material = NO_MATERIAL): void {
    const ticks = this.#ticking.takePassed();
    this.#inputs.push({ input: ticks === 0 ? input : { ...input, ticks }, material });
    if (!this.#isStepping) this.#stepAll();
    this.#ticking.look();
  }

  #stepAll(): void {
    this.#isStepping = true;
    try {
      for (let next = this.#inputs.shift(); next !== undefined; next = this.#inputs.shift()) {
        this.#carryOut(this.#stepRaft(next.input), next.material);
      }
    } finally {
      this.#isStepping = false;
    }
  }

  /**
   * Appends these, now: this node leads, so it cannot be refused. `configuration`: the one proposal is a membership
   * that says so.
   */
  propose(proposals: readonly Proposal[], configuration?: Configuration): void {
    assert(!this.#isStepping, 'a proposal is a step of its own');
    for (const { payload } of proposals) this.appendedBytes += payload.length;
    const sizes = proposals.map(({ payload }) => payload.length + ENTRY_OVERHEAD_BYTES);
    const bodies = proposals.map((proposal) => ({ term: 0, timestamp: 0, firstOffset: 0, ...proposal }));
    this.step({ kind: 'propose', sizes, ...(configuration === undefined ? {} : { configuration }) }, { ...NO_MATERIAL, bodies });
  }

  /** Runs `work`, unless halted; a broken assertion in it ends the node. */
  guard(work: () => void): void {
    if (this.#isHalted) return;
    try {
      work();
    } catch (error) {
      this.fail(error);
    }
  }

  /** Halts, and ends the node. */
  fail(error: unknown): void {
    if (this.#isHalted) return;
    this.#isHalted = true;
    this.#ticking.end();
    this.#fatal(error);
  }

  /** Takes no more inputs. */
  close(): void {
    this.#isHalted = true;
    this.leadership = 'none';
    this.#ticking.end();
  }
}

function raftOf(context: PartitionContext, start: StartingPoint): Raft {
  const { id, initialMembership, seed, invariants, partition, storage, genesis } = context;
  const { base, termRuns, lastIndex, claim } = start.log;
  const snapshot = start.snapshot?.info ?? START_POSITION;
  return new Raft(
    {
      id,
      voters: initialMembership.voters,
      electionTicks: ELECTION_TICKS,
      heartbeatTicks: HEARTBEAT_TICKS,
      seed,
      succession: partition,
      appendBytesMax: APPEND_BYTES_MAX,
      windowBytesMax: APPEND_WINDOW_BYTES_MAX,
      windowMessagesMax: APPEND_WINDOW_MESSAGES_MAX,
      invariants,
      acknowledge: genesis.acknowledge,
    },
    {
      hardState: storage.hardState,
      base,
      termRuns,
      lastIndex,
      snapshot,
      claim,
      configuration: configurationOf(start.membership.membership),
      changes: start.laterMemberships.map(({ index, membership }) => ({ index, configuration: configurationOf(membership) })),
    },
  );
}
