// Interns node states, messages and histories as numbers, and memoizes each node transition, which the real core
// computes once. A global step is then a few lookups, which makes millions of states feasible.

import type { RaftConfig } from '../../../consensus/core/interface.ts';
import { assert, defined } from '../../../consensus/vocabulary/assert.ts';
import type { Configuration } from '../../../consensus/vocabulary/configuration.ts';
import type { NodeId } from '../../../consensus/vocabulary/types.ts';
import { Dumps } from './dumps.ts';
import { advance, checkAll, type History, historyOf, type Seen, Violation, withRead } from './history.ts';
import { type Action, act, type Local, type Note, type Packet, partsOf, startedFrom, startingSnapshot } from './local.ts';
import { entryOf, logEnd, membersAt, requiredPosition } from './log.ts';
import { configurationOf, jointOf, type Members, maybeLeft, membersOf, votersOf } from './members.ts';
import type { Scope, Start } from './scopes.ts';
import { type Hashes, hashesOf, leastSum, renamedHistory, renamedLocal, renamedPacket } from './symmetry.ts';

const NODES = ['n1', 'n2', 'n3', 'n4'].map((id) => id as NodeId);
/** The voters of the genesis. */
const VOTERS = NODES.slice(0, 3);
const GENESIS = membersOf({ voters: VOTERS, outgoing: [], learners: [] });
const ELECTION_TICKS = 2;
/** An upper bound on action numbers. An action is a kind with a small argument, or a message. */
const ACTIONS = 2 ** 26;
const KINDS = [
  'persist',
  'timeout',
  'heartbeat',
  'step-down',
  'propose',
  'read',
  'transfer',
  'give-up',
  'crash',
  'compact',
  'installed',
  'change',
] as const;
const ARGUMENTS = 16;
/** Log view numbers below this can be packed into one key. */
const VIEWS_MAX = 2 ** 13;

/**
 * Messages that get a response even if their term is stale. All other stale messages are ignored, as
 * test/golden/message-*.txt shows.
 */
const REQUEST_KINDS: ReadonlySet<string> = new Set(['pre-vote-request', 'vote-request', 'append', 'heartbeat']);

/** A global state, as interned numbers. */
export interface World {
  /** The state of each node. */
  readonly locals: readonly number[];
  /** The sent messages that can still have an effect, in ascending order. */
  readonly network: readonly number[];
  /** The remaining budget, in the order of `BUDGET_NAMES`. */
  readonly budget: readonly number[];
  readonly history: number;
}

/** The result of an action on a node state, as interned numbers. */
export interface Transition {
  readonly to: number;
  readonly sent: readonly number[];
  readonly notes: readonly Note[];
  /** Set if the core threw. */
  readonly error?: Error;
}

/** The properties of a node state that determine which actions are enabled. */
export interface Info extends Seen {
  readonly role: 'follower' | 'pre-candidate' | 'candidate' | 'leader';
  readonly isTransferring: boolean;
  readonly writes: number;
  readonly parts: number;
  readonly appliedIndex: number;
  readonly durableTerm: number;
  /** The interned pair of in-memory and on-disk logs. */
  readonly view: number;
}

/** Interns values: equal values get equal numbers, starting at 0. */
class Numbers<T> {
  readonly all: T[] = [];
  readonly #known = new Map<string, number>();

  of(value: T, text = JSON.stringify(value)): number {
    const known = this.#known.get(text);
    if (known !== undefined) return known;
    this.#known.set(text, this.all.length);
    return this.all.push(value) - 1;
  }

  at(number: number): T {
    return defined(this.all[number], 'an interned value');
  }
}

export class Model {
  readonly #configs: readonly RaftConfig[];
  readonly #dumps: Dumps;
  readonly #locals = new Numbers<Local>();
  readonly #infos: Info[] = [];
  readonly #views = new Numbers<readonly unknown[]>();
  readonly #packets = new Numbers<Packet>();
  readonly #addresses: { readonly to: number; readonly answeredTerm: number }[] = [];
  readonly #histories = new Numbers<History>();
  readonly #committed = new Numbers<readonly unknown[]>();
  readonly #committedOf: number[] = [];
  readonly #hashes: {
    readonly locals: Hashes[];
    readonly packets: Hashes[];
    readonly histories: Hashes[];
    readonly budgets: Map<string, Hashes>;
  } = {
    locals: [],
    packets: [],
    histories: [],
    budgets: new Map(),
  };
  readonly #transitions = new Map<number, Transition>();
  /** The combinations of logs already checked, by committed prefix. */
  readonly #checked = new Map<number, Set<number>>();
  readonly #targets: readonly number[];

  constructor(scope: Scope) {
    this.#targets = scope.targets ?? [];
    this.#configs = NODES.slice(0, scope.start.length).map((id) => ({
      id,
      voters: VOTERS,
      electionTicks: ELECTION_TICKS,
      heartbeatTicks: 1,
      seed: 1,
      appendBytesMax: scope.appends === 'single' ? 1 : 100,
      windowBytesMax: 1_000,
      windowMessagesMax: 16,
      invariants: 'all',
    }));
    this.#dumps = new Dumps(this.#config(0));
  }

  /** The numbers of distinct node states, messages and memoized transitions so far. */
  get sizes(): { readonly locals: number; readonly packets: number; readonly transitions: number } {
    return { locals: this.#locals.all.length, packets: this.#packets.all.length, transitions: this.#transitions.size };
  }

  /** The kinds of messages and actions that have occurred so far. */
  get kinds(): ReadonlySet<string> {
    const kinds = new Set<string>(this.#packets.all.map(({ message }) => message.kind));
    for (const key of this.#transitions.keys()) kinds.add(KINDS[Math.floor((key % ACTIONS) / ARGUMENTS)] ?? 'deliver');
    return kinds;
  }

  start(scope: Scope): { readonly locals: readonly number[]; readonly history: number } {
    const locals = scope.start.map(({ term, votedFor, entries }, node) => {
      const log = { base: { index: 0, term: 0 }, entries: entries.map(startEntry) };
      const hardState = { term, votedFor: votedFor === undefined ? null : defined(NODES[votedFor], 'a node') };
      return this.#localOf(startedFrom(this.#config(node), node, { hardState, log, snapshots: [] }));
    });
    const longest = [...scope.start].sort((one, other) => other.entries.length - one.entries.length)[0];
    const committed = (longest?.entries ?? []).slice(0, scope.committed).map(startEntry);
    return { locals, history: this.#historyOf(historyOf(locals.length, committed, GENESIS)) };
  }

  /**
   * The configurations that may be proposed to a leader with these members, by number. 0 leaves a joint configuration,
   * and the others enter one for a target.
   */
  changesFrom(members: Members): Map<number, Members> {
    const left = maybeLeft(members);
    if (left !== undefined) return new Map([[0, left]]);
    const joints = this.#targets.map((voters, position) => [position + 1, jointOf(members, voters)] as const);
    return new Map(joints.filter((_, position) => this.#targets[position] !== votersOf(members)));
  }

  /** Describes the change with this number. */
  describeChange(number: number): string {
    if (number === 0) return 'out of the joint configuration';
    const { voters } = configurationOf(defined(this.#targets[number - 1], 'a target'));
    return `jointly to ${voters.join(' ')}`;
  }

  local(number: number): Local {
    return this.#locals.at(number);
  }

  info(number: number): Info {
    return defined(this.#infos[number], 'a state of a node');
  }

  packet(number: number): Packet {
    return this.#packets.at(number);
  }

  /** The recipient of a message. */
  addressee(number: number): number {
    return defined(this.#addresses[number], 'a message').to;
  }

  /** Whether the message can have no further effect, because its term is older than the recipient's durable term. */
  isOver(packet: number, locals: readonly number[]): boolean {
    const { to, answeredTerm } = defined(this.#addresses[packet], 'a message');
    return answeredTerm < this.info(defined(locals[to], 'the addressee')).durableTerm;
  }

  nodeOf(id: string): number {
    return id.charCodeAt(1) - 49;
  }

  deliver(local: number, packet: number): Transition {
    const key = local * ACTIONS + KINDS.length * ARGUMENTS + packet;
    return this.#transitions.get(key) ?? this.#compute(key, local, { kind: 'deliver', packet: this.#packets.at(packet) });
  }

  /**
   * `argument` is the number in `changesFrom` for `change`, the number of writes for `persist`, the number of parts for
   * `crash`, the id for `read`, and the target node for `transfer`.
   */
  act(local: number, kind: (typeof KINDS)[number], argument = 0): Transition {
    assert(argument < ARGUMENTS, 'an argument is small');
    const key = local * ACTIONS + KINDS.indexOf(kind) * ARGUMENTS + argument;
    return this.#transitions.get(key) ?? this.#compute(key, local, this.#actionOf(kind, argument, local));
  }

  /** Returns the history after a node has reached this state. Throws a `Violation`. */
  advance(history: number, local: number, notes: readonly Note[]): number {
    const before = this.#histories.at(history);
    const after = advance(before, this.info(local), notes, this.nodeOf);
    return after === before ? history : this.#historyOf(after);
  }

  withRead(history: number, read: { readonly id: number; readonly node: number }): number {
    return this.#historyOf(withRead(this.#histories.at(history), read));
  }

  /** Throws a `Violation` if these node states together break an invariant. */
  check(history: number, locals: readonly number[]): void {
    const committed = defined(this.#committedOf[history], 'a committed prefix');
    const checked = this.#checked.get(committed) ?? new Set();
    this.#checked.set(committed, checked);
    let key = 0;
    for (const local of locals) key = key * VIEWS_MAX + this.info(local).view;
    if (checked.has(key)) return;
    checkAll(
      this.#histories.at(history),
      locals.map((local) => this.info(local)),
    );
    checked.add(key);
  }

  #actionOf(kind: (typeof KINDS)[number], argument: number, local: number): Action {
    if (kind !== 'change') return actionOf(kind, argument);
    return { kind, members: defined(this.changesFrom(this.info(local).members).get(argument), 'a change') };
  }

  /** A 64-bit hash that is equal for states that differ only in the names of the nodes. */
  hashOf({ locals, network, history, budget }: World): readonly [number, number] {
    const { histories } = this.#hashes;
    const parts = [defined(histories[history], 'a history'), this.#budgetHashes(budget)];
    for (const local of locals) parts.push(defined(this.#hashes.locals[local], 'a state of a node'));
    for (const packet of network) parts.push(defined(this.#hashes.packets[packet], 'a message'));
    return leastSum(parts);
  }

  #budgetHashes(budget: readonly number[]): Hashes {
    const text = budget.join(' ');
    const known = this.#hashes.budgets.get(text);
    if (known !== undefined) return known;
    const hashes = hashesOf(budget, (same) => same);
    this.#hashes.budgets.set(text, hashes);
    return hashes;
  }

  #config(node: number): RaftConfig {
    return defined(this.#configs[node], 'a node');
  }

  #compute(key: number, local: number, action: Action): Transition {
    const before = this.#locals.at(local);
    const transition = this.#transitionOf(before, local, action);
    this.#transitions.set(key, transition);
    return transition;
  }

  #transitionOf(before: Local, number: number, action: Action): Transition {
    try {
      const { local: after, sent, notes } = act(this.#config(before.node), before, action);
      return { to: this.#localOf(after), sent: sent.map((packet) => this.#packetOf(packet)), notes };
    } catch (error) {
      assert(error instanceof Error, 'the core throws errors');
      return { to: number, sent: [], notes: [], error };
    }
  }

  #packetOf(packet: Packet): number {
    const number = this.#packets.of(packet);
    const { kind, to, term } = packet.message;
    if (number === this.#addresses.length) {
      this.#hashes.packets.push(hashesOf(packet, renamedPacket));
      this.#addresses.push({ to: this.nodeOf(to), answeredTerm: REQUEST_KINDS.has(kind) ? Number.POSITIVE_INFINITY : term });
    }
    return number;
  }

  /** Normalises and interns a node state, so that states with the same future behaviour are equal. */
  #localOf({ dump: given, ...rest }: Local): number {
    const dump = this.#dumps.of(given);
    const local = { ...rest, dump: dump.text };
    const number = this.#locals.of(local, `${dump.number} ${JSON.stringify(rest)}`);
    // An invalid state gets no info, so it is checked again each time.
    if (this.#infos[number] === undefined) {
      this.#infos[number] = this.#infoOf(local);
      this.#hashes.locals[number] = hashesOf(rest, (same, renaming, position) => [dump.renamed[position], renamedLocal(same, renaming)]);
    }
    return number;
  }

  #infoOf(local: Local): Info {
    const { node, memory, disk, underWay, appliedIndex } = local;
    const state = JSON.parse(local.dump) as {
      role: { kind: Info['role']; transfer?: unknown };
      term: number;
      commitIndex: number;
      configurations: { changes: { configuration: Configuration }[] };
    };
    const atBase = disk.snapshots.find(({ index }) => index === memory.base.index)?.members ?? 0;
    const members = membersAt(memory, logEnd(memory), atBase) || GENESIS;
    if (members !== membersOf(defined(state.configurations.changes.at(-1), 'a configuration').configuration)) {
      throw new Violation('in-force', `n${node + 1} uses a different configuration than the one in its log`);
    }
    const diskMembers = membersAt(disk.log, logEnd(disk.log), startingSnapshot(disk).members) || GENESIS;
    const atDiskBase = disk.snapshots.find(({ index }) => index === disk.log.base.index)?.members ?? 0;
    const required = requiredPosition(disk.log, { node, before: atDiskBase || GENESIS });
    const view = this.#views.of([memory, disk.log, members, diskMembers, required]);
    assert(view < VIEWS_MAX, 'the number of distinct logs is below VIEWS_MAX');
    return {
      node,
      role: state.role.kind,
      isTransferring: (state.role.transfer ?? null) !== null,
      term: state.term,
      commitIndex: state.commitIndex,
      writes: underWay.length,
      parts: partsOf(local),
      appliedIndex,
      durableTerm: disk.hardState.term,
      memory,
      disk: disk.log,
      members,
      diskMembers,
      required,
      view,
    };
  }

  #historyOf(history: History): number {
    const number = this.#histories.of(history);
    if (number === this.#committedOf.length) {
      this.#committedOf.push(this.#committed.of([history.committed, history.committedUnder]));
      this.#hashes.histories.push(hashesOf(history, renamedHistory));
    }
    return number;
  }
}

function startEntry([term, node, members = 0]: Start['entries'][number]): number {
  return entryOf({ term, node, members });
}

function actionOf(kind: Exclude<(typeof KINDS)[number], 'change'>, argument: number): Action {
  switch (kind) {
    case 'persist':
      return { kind, count: argument };
    case 'crash':
      return { kind, parts: argument };
    case 'read':
      return { kind, id: argument };
    case 'transfer':
      return { kind, to: defined(NODES[argument], 'a node') };
    default:
      return { kind };
  }
}
