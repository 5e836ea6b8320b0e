// Times one election among Raft cores on simulated time, with the default timeouts. Each node has its own fsync time.
// It models only what an election needs, so thousands run in a second.
import { Random } from '../../cmd/shared/random.ts';
import type { Input, Ready } from '../../consensus/core/interface.ts';
import { Raft } from '../../consensus/core/raft.ts';
import { TICK_MS } from '../../consensus/vocabulary/limits.ts';
import type { Message } from '../../consensus/vocabulary/messages.ts';
import { DEFAULT_RAFT_TIMING } from '../../consensus/vocabulary/raft-timing.ts';
import type { NodeId } from '../../consensus/vocabulary/types.ts';
import { Scheduler } from '../simulation/scheduler.ts';
import { CONFIG, restoredFrom } from './core-steps.ts';

const RACE_MS_MAX = 60_000;
const JITTER_SHARE = 0.2;
/** The hard state has two copies. */
const HARD_STATE_FSYNCS = 2;
const LOST_LEADER = 'n0' as NodeId;

export interface Racer {
  /** Infinite if the disk hangs. */
  readonly fsyncMs: number;
  /** Its log has an entry that the others lack. */
  readonly isAhead?: boolean;
}

/** `crash`: the followers lose their connection to the leader. `silence`: they time out. `start`: all nodes start. */
export type Onset = 'crash' | 'silence' | 'start';

export interface Race {
  /** The running voters. Unless they start, one more voter was their leader. */
  readonly racers: readonly Racer[];
  readonly onset: Onset;
  readonly seed: number;
}

/** The time until a new leader has committed an entry, or `Infinity` if that takes over a minute. */
export async function electionMs({ racers, onset, seed }: Race): Promise<number> {
  const scheduler = new Scheduler();
  const random = new Random(seed);
  const ids = racers.map((_, at) => `n${at + 1}` as NodeId);
  const voters = onset === 'start' ? ids : [LOST_LEADER, ...ids];
  const nodes = new Map<NodeId, RacingNode>();
  const send = (message: Message) =>
    scheduler.after(random.between(0.2, 2), () => nodes.get(message.to)?.step({ kind: 'receive', message }));
  for (const [at, racer] of racers.entries()) {
    const id = ids[at] as NodeId;
    const config = { ...CONFIG, ...DEFAULT_RAFT_TIMING, id, voters, seed: random.next(), succession: seed, invariants: 'cheap' } as const;
    const raft = new Raft(config, restoredFrom({ term: 1, log: racer.isAhead ? [1, 1] : [1] }));
    const fsyncMs = () => racer.fsyncMs * random.between(1 - JITTER_SHARE, 1 + JITTER_SHARE);
    const node = new RacingNode(raft, { scheduler, send, fsyncMs });
    nodes.set(id, node);
    if (onset !== 'start')
      node.step({ kind: 'receive', message: { kind: 'heartbeat', from: LOST_LEADER, to: id, term: 1, commit: 0, round: 1 } });
    if (onset === 'crash') node.step({ kind: 'unreachable', node: LOST_LEADER });
    scheduler.after(random.between(0, TICK_MS), () => node.tick());
  }
  const hasCommitted = () => [...nodes.values()].some((node) => node.hasCommitted);
  await scheduler.run(RACE_MS_MAX, () => hasCommitted() && scheduler.stop());
  return hasCommitted() ? scheduler.now : Number.POSITIVE_INFINITY;
}

interface Surroundings {
  readonly scheduler: Scheduler;
  readonly send: (message: Message) => void;
  readonly fsyncMs: () => number;
}

/** A driver with group commit, which holds replies until their writes are durable. */
class RacingNode {
  hasCommitted = false;
  readonly #raft: Raft;
  readonly #surroundings: Surroundings;
  #queued: NonNullable<Ready['write']>[] = [];
  #held: Ready[] = [];
  #durableSequence = 0;
  #isWriting = false;

  constructor(raft: Raft, surroundings: Surroundings) {
    this.#raft = raft;
    this.#surroundings = surroundings;
  }

  tick(): void {
    this.step({ kind: 'tick' });
    this.#surroundings.scheduler.after(TICK_MS, () => this.tick());
  }

  step(input: Input): void {
    const { send } = this.#surroundings;
    const ready = this.#raft.step(input);
    this.hasCommitted ||= ready.commit !== undefined;
    if (ready.write !== undefined) this.#queued.push(ready.write);
    if (ready.replies.length > 0) this.#held.push(ready);
    for (const { replies, replySequence } of this.#held) if (replySequence <= this.#durableSequence) replies.forEach(send);
    this.#held = this.#held.filter(({ replySequence }) => replySequence > this.#durableSequence);
    ready.messages.forEach(send);
    this.#maybeWrite();
  }

  #maybeWrite(): void {
    const { scheduler, fsyncMs } = this.#surroundings;
    const writes = this.#queued;
    const last = writes.at(-1);
    if (last === undefined || this.#isWriting) return;
    this.#queued = [];
    this.#isWriting = true;
    const fsyncs = (writes.some(({ hardState }) => hardState) ? HARD_STATE_FSYNCS : 0) + (writes.some(({ append }) => append) ? 1 : 0);
    scheduler.after(fsyncs * fsyncMs(), () => {
      this.#isWriting = false;
      this.#durableSequence = last.sequence;
      this.step({ kind: 'persisted', sequence: last.sequence });
    });
  }
}
