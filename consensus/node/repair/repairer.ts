// Repairs damaged entries of one log with those of other nodes. Needs neither a leader nor trust: what a peer sends
// must lead from the digest before the damage to the digest at its end. Asks until nothing is damaged any more, and
// reports each range once that nobody can repair.

import { NoSpaceError } from '../../ports/errors.ts';
import type { LostEntries } from '../../ports/service.ts';
import {
  ENTRY_OVERHEAD_BYTES,
  REPAIR_BYTES_MAX,
  REPAIR_FUTILE_ATTEMPTS,
  REPAIR_IDLE_ATTEMPTS,
  REPAIR_IDLE_RETRY_MS,
  REPAIR_RETRY_MS,
  REPAIR_SMALL_BYTES,
  REPAIR_SPACE_RETRY_MS,
} from '../../vocabulary/limits.ts';
import { messageOf } from '../../vocabulary/message-of.ts';
import type { DamagedRange, Entry, EntryBody, NodeId } from '../../vocabulary/types.ts';
import type { KnownDamage, PartitionContext } from '../background/context.ts';
import { DamagedCopies } from './damaged-copies.ts';
import { lostEntriesIn } from './lost-entries.ts';

/** Bytes of entries that one request asks for: below what one message between nodes may hold. */
const REQUEST_BYTES = 4 * 1024 * 1024;

/** Whoever is told how repairing goes. */
export interface RepairListener {
  /** It became known that nobody has what is damaged: perhaps it is not needed any more. */
  handleHelpless(): void;
  /** Each damaged range was tried once more; `hasRepaired`: some of them are whole again. */
  handleAttempt(hasRepaired: boolean): void;
}

/** Where entries of a damaged range may come from: another node, or what looks sound in the range itself. */
type Source = NodeId | 'own';

const NOBODY = 'there is no other node';

/**
 * `no-space`: the entries are there, and the disk has no space for them. `not-asked`: it is full, and nobody was asked.
 */
type Outcome = 'repaired' | 'not-now' | 'no-space' | 'not-asked';

/** `haveAllAnswered`: no other node was away. */
type Fetched = { readonly entries: readonly Entry[] } | { readonly why: string; readonly haveAllAnswered: boolean };

/**
 * `bodies`: one for each entry of the range, unchecked; or nobody has one of them; or together they pass
 * `REPAIR_BYTES_MAX`.
 */
interface Gathered {
  readonly bodies: readonly EntryBody[] | 'lacking' | 'too-large';
  readonly why: string;
  readonly haveAllAnswered: boolean;
}

export class Repairer implements KnownDamage {
  readonly #context: PartitionContext;
  readonly #listener: RepairListener;
  readonly #copies: DamagedCopies;
  #running: Promise<void> | undefined;
  /** Set while the current repair holds the node's permit for a large one. */
  #releasePermit: (() => void) | undefined;
  /** Ranges that were told of, by their first and last index. */
  readonly #found = new Set<string>();
  /** What was said to be waited for. */
  readonly #waiting = new Map<string, 'peers' | 'space'>();
  /** Of those that every other node answered for, and none could help with: in how many attempts in a row. */
  readonly #helpless = new Map<string, number>();
  /** What is known of them. */
  readonly #lost = new Map<string, LostEntries>();
  /** Did not answer when they were asked last. */
  readonly #silent = new Set<NodeId>();
  /** Attempts in a row in which nobody had anything, and nobody waited for it. */
  #idleAttempts = 0;
  /** Ranges repaired since the start. */
  repairedRanges = 0;
  /**
   * How often the others were asked for all that is damaged; not while the disk is full, since nobody is asked then.
   */
  attempts = 0;

  constructor(context: PartitionContext, listener: RepairListener) {
    this.#context = context;
    this.#listener = listener;
    this.#copies = new DamagedCopies(context);
  }

  /**
   * Every other node has answered, several times, and none has these entries as they were here: they are compacted or
   * damaged everywhere, or never were committed. Waiting alone does not bring them back. Once is not enough: nodes that
   * start together may be about to repair the same entries from each other.
   */
  doesNobodyHave(range: DamagedRange): boolean {
    return (this.#helpless.get(nameOf(range)) ?? 0) >= REPAIR_FUTILE_ATTEMPTS;
  }

  /** Of what is damaged: what nobody has. */
  get lost(): readonly LostEntries[] {
    return this.#context.storage.damage.flatMap((range) => (this.doesNobodyHave(range) ? (this.#lost.get(nameOf(range)) ?? []) : []));
  }

  /** Whether this node did not answer when it was asked last. */
  isSilent(node: NodeId): boolean {
    return this.#silent.has(node);
  }

  /**
   * Somebody waits for what is damaged. Resolves when nothing is damaged any more, or the partition closes. Begins to
   * repair if need be.
   */
  repair(): Promise<void> {
    this.#idleAttempts = 0;
    return this.notice();
  }

  /** There may be more damage than was known, and nobody waits for it; otherwise as `repair`. */
  notice(): Promise<void> {
    if (this.#context.pauses.isClosed) return this.#running ?? Promise.resolve();
    if (this.#running !== undefined) {
      this.#look();
      return this.#running;
    }
    // Not before it is known to run: without damage it is over at once.
    const running = this.#repairAll().finally(() => {
      this.#running = undefined;
    });
    this.#context.background(() => running);
    this.#running = running;
    return running;
  }

  /**
   * Splits damaged ranges at the snapshots, so that each part is repaired by itself. The other nodes may have compacted
   * one part and still have the other. This is right even if the damage hides whether the log leads on from the
   * snapshot. The snapshot is of a committed entry, so no other entries in that place can count.
   */
  splitAtSnapshots(): void {
    const { storage, snapshots } = this.#context;
    if (storage.damage.length === 0) return;
    for (const info of snapshots.list()) storage.splitDamage(info);
  }

  async #repairAll(): Promise<void> {
    const { storage, pauses } = this.#context;
    if (storage.damage.length === 0) return;
    while (!pauses.isClosed && storage.damage.length > 0) {
      this.#look();
      const outcomes = new Set<Outcome>();
      for (const range of [...storage.damage]) {
        if (!pauses.isClosed) outcomes.add(await this.#repairOne(range).finally(() => this.#returnPermit()));
      }
      if (!outcomes.has('not-asked')) this.attempts++;
      if (this.attempts % REPAIR_IDLE_ATTEMPTS === 0) this.#copies.forget();
      if (!pauses.isClosed) this.#listener.handleAttempt(outcomes.has('repaired'));
      this.#idleAttempts = storage.damage.every((range) => this.doesNobodyHave(range)) ? this.#idleAttempts + 1 : 0;
      if (outcomes.has('no-space')) await pauses.wait(REPAIR_SPACE_RETRY_MS);
      else if (!outcomes.has('repaired')) await this.#pause();
    }
    this.#forgetFormer();
    if (!pauses.isClosed) this.#holdBack(false);
  }

  #returnPermit(): void {
    this.#releasePermit?.();
    this.#releasePermit = undefined;
  }

  async #pause(): Promise<void> {
    const { pauses } = this.#context;
    let waited = 0;
    do {
      await pauses.wait(REPAIR_RETRY_MS);
      waited += REPAIR_RETRY_MS;
    } while (this.#idleAttempts >= REPAIR_IDLE_ATTEMPTS && waited < REPAIR_IDLE_RETRY_MS && !pauses.isClosed);
  }

  /** Tells of damage that was not known before. */
  #look(): void {
    const { storage, partition, observe } = this.#context;
    this.splitAtSnapshots();
    this.#forgetFormer();
    for (const range of storage.damage) {
      if (this.#found.has(nameOf(range))) continue;
      this.#found.add(nameOf(range));
      this.#idleAttempts = 0;
      this.#holdBack(true);
      observe({ kind: 'damage-found', partition, range });
    }
  }

  /** More damage was found, or all of it is repaired: until then this node must not lead. */
  #holdBack(isHeldBack: boolean): void {
    this.#context.replica()?.input({ kind: 'hold-back', isHeldBack });
  }

  /** Of what was repaired, overwritten or compacted: damage in its place is found anew. */
  #forgetFormer(): void {
    const names = new Set(this.#context.storage.damage.map(nameOf));
    for (const known of [this.#found, this.#waiting, this.#helpless, this.#lost]) {
      for (const name of known.keys()) if (!names.has(name)) known.delete(name);
    }
  }

  async #repairOne(range: DamagedRange): Promise<Outcome> {
    const { partition, pauses, space, peers, observe } = this.#context;
    if (space.isFull) {
      this.#sayWaiting(range, { for: 'space', why: 'the disk is full, and to repair it a segment is written anew' });
      return 'not-asked';
    }
    const fetched = await this.#fetch(range);
    const haveAllAnswered = 'why' in fetched && fetched.haveAllAnswered && !(await peers.lookFurther());
    // Whoever was away may be gone for good. That does not delay the next attempt: nothing waits for it, and it never
    // rejects.
    if ('why' in fetched && !fetched.haveAllAnswered) void peers.lookFurther();
    if (pauses.isClosed) return 'not-now';
    const attempts = (this.#helpless.get(nameOf(range)) ?? 0) + 1;
    this.#helpless.delete(nameOf(range));
    if ('why' in fetched) {
      if (haveAllAnswered) this.#helpless.set(nameOf(range), attempts);
      if (haveAllAnswered && attempts === REPAIR_FUTILE_ATTEMPTS) await this.#handleHelpless(range);
      this.#sayWaiting(range, { for: 'peers', why: fetched.why });
      return 'not-now';
    }
    const outcome = await this.#putBack(range, fetched.entries);
    if (outcome !== 'repaired') return outcome;
    this.repairedRanges++;
    this.#forgetFormer();
    observe({ kind: 'repaired', partition, from: range.from, to: range.to });
    return outcome;
  }

  async #handleHelpless(range: DamagedRange): Promise<void> {
    const { storage, partition, peers, observe } = this.#context;
    const isNews = !this.#lost.has(nameOf(range));
    const lost = await lostEntriesIn(storage, range);
    this.#lost.set(nameOf(range), lost);
    if (isNews) observe({ kind: 'entries-lost', partition, ...lost, nodes: peers.all() });
    this.#listener.handleHelpless();
  }

  #sayWaiting(range: DamagedRange, waiting: { readonly for: 'peers' | 'space'; readonly why: string }): void {
    const { partition, observe } = this.#context;
    if (this.#waiting.get(nameOf(range)) === waiting.for) return;
    this.#waiting.set(nameOf(range), waiting.for);
    observe({ kind: 'waiting-for-repair', partition, from: range.from, to: range.to, why: waiting.why });
  }

  /** `not-now` if the range is gone: overwritten, compacted or reset meanwhile. */
  async #putBack(range: DamagedRange, entries: readonly Entry[]): Promise<Outcome> {
    const { storage, lock } = this.#context;
    try {
      return await lock.run(async () => {
        if (!storage.damage.some((other) => nameOf(other) === nameOf(range))) return 'not-now';
        await storage.repair(entries);
        return 'repaired';
      });
    } catch (error) {
      if (!(error instanceof NoSpaceError)) throw error;
      this.#sayWaiting(range, { for: 'space', why: error.message });
      return 'no-space';
    }
  }

  /**
   * The entries of the range, checked, from one peer or put together from several; otherwise the reason why not. A peer
   * may hold other entries in that place, from a leader that was never elected on them. It cannot know that, and only
   * the digest of the whole range shows it. So each peer is asked first once. A wrong peer then cannot hide one that
   * has everything, nor spoil what several have together.
   */
  async #fetch(range: DamagedRange): Promise<Fetched> {
    const peers = this.#sources();
    let why = NOBODY;
    let haveAllAnswered = true;
    for (let first = 0; first < peers.length; first++) {
      // If this node has nothing at the start of the range, the next source would be first anyway: that is the next
      // turn.
      if (peers[first] === 'own' && (await this.#ownFrom(range)).length === 0) continue;
      const gathered = await this.#gather(range, [...peers.slice(first), ...peers.slice(0, first)]);
      const { bodies } = gathered;
      if (bodies === 'lacking') return gathered;
      const entries = bodies === 'too-large' ? undefined : this.#compose(range, bodies);
      if (entries !== undefined) return { entries };
      haveAllAnswered &&= gathered.haveAllAnswered;
      why = `${gathered.why}; but these ${bodies === 'too-large' ? 'are too large to be repaired at once' : 'are not the entries that were here'}`;
    }
    return { why, haveAllAnswered };
  }

  /**
   * In which order the copies are asked for. This node comes after the peers that answer, since an entry that looks
   * sound within its damage may be wrong. Peers that did not answer last time come last: each costs the time of a
   * request, and the others may have everything.
   */
  #sources(): readonly Source[] {
    const peers = this.#context.peers.all();
    return [...peers.filter((peer) => !this.#silent.has(peer)), 'own', ...peers.filter((peer) => this.#silent.has(peer))];
  }

  /** Something for each entry of the range, each from the first of `order` that has it. */
  async #gather(range: DamagedRange, order: readonly Source[]): Promise<Gathered> {
    const bodies: EntryBody[] = [];
    const reasons = new Map<Source, string>();
    const away = new Set<Source>();
    const result = () => ({
      why: [...reasons].map(([peer, what]) => `${peer} ${what}`).join('; ') || NOBODY,
      haveAllAnswered: away.size === 0,
    });
    let bytes = 0;
    for (let at = 0; range.from + bodies.length <= range.to; ) {
      if (bytes > REPAIR_SMALL_BYTES) this.#releasePermit ??= await this.#context.budget.largeRepair.acquire();
      const peer = order[at++];
      if (peer === undefined) {
        const asked = order.filter((one): one is NodeId => one !== 'own' && !away.has(one));
        const found = await this.#copies.putTogether(range, bodies, asked);
        for (const [silent, error] of found.away) {
          away.add(silent);
          reasons.set(silent, `does not answer: ${messageOf(error)}`);
        }
        if (found.body === undefined) return { ...result(), bodies: 'lacking' };
        reasons.set('own', `put entry ${range.from + bodies.length} together from damaged copies`);
        bodies.push(found.body);
        bytes += found.body.payload.length + ENTRY_OVERHEAD_BYTES;
        at = 0;
        continue;
      }
      if (away.has(peer)) continue;
      const from = range.from + bodies.length;
      const answer = await this.#ask(peer, { from, to: range.to });
      if (this.#context.pauses.isClosed) return { why: 'the partition closes', haveAllAnswered: false, bodies: 'lacking' };
      if ('failure' in answer) {
        away.add(peer);
        reasons.set(peer, `does not answer: ${answer.failure}`);
      } else if (answer.bodies.length === 0) {
        if (peer !== 'own') reasons.set(peer, `has no entry ${from} either`);
      } else {
        for (const body of answer.bodies) bytes += body.payload.length + ENTRY_OVERHEAD_BYTES;
        bodies.push(...answer.bodies);
        reasons.set(peer, `gave entries up to ${range.from + bodies.length - 1}`);
        if (bytes > REPAIR_BYTES_MAX) return { ...result(), bodies: 'too-large' };
        // Who lacked the beginning may have the rest.
        at = 0;
      }
    }
    return { ...result(), bodies };
  }

  /** The entries in their place, if they lead to the digest at the end of the range. */
  #compose(range: DamagedRange, bodies: readonly EntryBody[]): Entry[] | undefined {
    const entries: Entry[] = [];
    let previousDigest = range.digestBefore;
    for (const [at, body] of bodies.entries()) {
      const index = range.from + at;
      const digest = this.#context.chainDigest(previousDigest, index, body);
      entries.push({ ...body, index, previousDigest, digest });
      previousDigest = digest;
    }
    return previousDigest.every((byte, at) => byte === range.digest[at]) ? entries : undefined;
  }

  /** What looks sound in the damage itself. */
  #ownFrom({ from, to }: { readonly from: number; readonly to: number }): Promise<readonly EntryBody[]> {
    return this.#context.storage.readUnproven({ from, to, bytesMax: REQUEST_BYTES });
  }

  /** What the peer has of these entries from the first on, as much as one answer holds; none if it lacks the first. */
  async #ask(
    peer: Source,
    { from, to }: { readonly from: number; readonly to: number },
  ): Promise<{ readonly bodies: readonly EntryBody[] } | { readonly failure: string }> {
    const { peerRequests, partition } = this.#context;
    if (peer === 'own') return { bodies: await this.#ownFrom({ from, to }) };
    try {
      const more = await peerRequests.entries(peer, { partition, from, to, bytesMax: REQUEST_BYTES });
      this.#silent.delete(peer);
      return { bodies: more.slice(0, to - from + 1) };
    } catch (error) {
      this.#silent.add(peer);
      return { failure: messageOf(error) };
    }
  }
}

function nameOf({ from, to }: DamagedRange): string {
  return `${from}..${to}`;
}
