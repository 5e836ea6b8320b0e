// Interprets a golden scenario: commands for a few real cores, one per line, followed by `----` and their output.
// README.md describes the language.

import type { RaftConfig } from '../../consensus/core/interface.ts';
import { START } from '../../consensus/core/log-terms.ts';
import type { Trace } from '../../consensus/core/trace.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import type { Configuration } from '../../consensus/vocabulary/configuration.ts';
import type { Message } from '../../consensus/vocabulary/messages.ts';
import type { LogPosition, NodeId, Role } from '../../consensus/vocabulary/types.ts';
import { describeBlocker, describeHost, describeMessage, describeReady, describeSent } from './describe.ts';
import { Host, type Outcome, type Packet } from './host.ts';
import { type StoredEntry, StoredLog } from './stored-log.ts';

const ELECTION_TICKS = 10;
const HEARTBEAT_TICKS = 2;
/** More rounds than any scenario needs to become idle. */
const SETTLE_ROUNDS_MAX = 200;

const PRE_VOTES: ReadonlySet<string> = new Set(['pre-vote-request', 'pre-vote-reply']);
const VOTES: ReadonlySet<string> = new Set([...PRE_VOTES, 'vote-request', 'vote-reply']);

const EVERYTHING = () => true;
/** Keywords that select which messages on a link a command takes. The default is all. */
const SELECTIONS = ['oldest', 'newest', 'copy', 'first'] as const;

/** The term of a message, relative to that of its recipient. */
export type TermRelation = 'older' | 'equal' | 'later';

/** A message that was delivered to a running node. */
export interface Delivery {
  readonly kind: Message['kind'];
  readonly role: Role;
  readonly relation: TermRelation;
  /** Whether an explicit command delivered it, so that the output shows the message and its effect. */
  readonly isShown: boolean;
}

type Command = (args: readonly string[]) => string[];

export class Interpreter {
  /** All deliveries so far. */
  readonly deliveries: Delivery[] = [];
  private readonly hosts = new Map<string, Host>();
  /** The messages in flight, oldest first. */
  private network: Packet[] = [];
  private readonly isolated = new Set<string>();
  /** The failed links, such as `n1->n2`. */
  private readonly cutLinks = new Set<string>();
  private readonly stuckDisks = new Set<string>();
  private proposals = 0;
  private isHidden = false;
  private trace: Trace | undefined;
  /** Whether this scene is a valid history, whose steps could have followed from its initial state. */
  private isHistory = true;
  private readonly onScene: (() => Trace) | undefined;
  private readonly commands: Readonly<Record<string, Command>> = {
    cluster: (ids) => this.cluster(ids),
    newcomer: (ids) => this.newcomer(ids),
    node: (args) => this.node(args),
    tick: ([id, count]) => this.tick(this.host(id), count === undefined ? 1 : integer(count)),
    timeout: ([id]) => this.timeout(this.host(id)),
    propose: ([id, count]) => this.propose(this.host(id), count === undefined ? 1 : integer(count)),
    change: ([id, ...members]) => this.change(this.host(id), parseMembers(members)),
    read: ([id, read]) => this.act(this.host(id), (host) => host.step({ kind: 'read', id: integer(read) })),
    unreachable: ([id, node]) => this.act(this.host(id), (host) => host.step({ kind: 'unreachable', node: this.host(node).config.id })),
    persist: ([id, sequence]) => this.persist(this.host(id), sequence),
    disk: ([id, how]) => this.disk(this.host(id), how),
    deliver: (args) => this.deliver(args),
    drop: (args) => this.take(args).map((packet) => `lost: ${describeMessage(packet.message)}`),
    settle: (ids) => this.settle(ids.length === 0 ? [...this.hosts.values()] : ids.map((id) => this.host(id))),
    elect: ([id, ...others]) =>
      this.elect(
        this.host(id),
        others.map((other) => this.host(other)),
      ),
    stand: ([id, ...others]) =>
      this.stand(
        this.host(id),
        others.map((other) => this.host(other)),
      ),
    transfer: ([id, node]) => this.act(this.host(id), (host) => host.step({ kind: 'transfer', to: this.host(node).config.id })),
    snapshot: ([id]) => this.act(this.host(id), (host) => host.takeSnapshot()),
    compact: ([id, index]) => this.compact(this.host(id), integer(index)),
    fetch: ([id]) => this.fetch(this.host(id)),
    installed: ([id, place]) => this.act(this.host(id), (host) => host.sayInstalled(parseCursor(place))),
    resign: ([id]) => this.act(this.host(id), (host) => host.step({ kind: 'step-down' })),
    hold: ([id]) => this.act(this.host(id), (host) => host.step({ kind: 'hold-back', isHeldBack: true })),
    release: ([id]) => this.act(this.host(id), (host) => host.step({ kind: 'hold-back', isHeldBack: false })),
    lower: ([id, place]) => this.act(this.host(id), (host) => host.step({ kind: 'claim-lowered', furthest: parseCursor(place) })),
    crash: ([id]) => this.crash(this.host(id)),
    restart: ([id]) => this.restart(this.host(id)),
    isolate: (ids) => this.isolate(ids),
    cut: (ways) => this.cut(ways),
    heal: () => this.heal(),
    show: (ids) => (ids.length === 0 ? [...this.hosts.keys()] : ids).map((id) => describeHost(this.host(id))),
    quietly: (args) => this.run(args.join(' '), true).filter((line) => line.startsWith('error: ')),
    network: () => this.network.map((packet) => describeMessage(packet.message)),
  };

  /** `onScene` is called at the start of each scene, and returns the trace that receives the steps of its cores. */
  constructor(onScene?: () => Trace) {
    this.onScene = onScene;
  }

  /**
   * Runs one line, and returns its output, including errors and broken invariants. `isHidden`: the output is discarded.
   */
  run(line: string, isHidden = false): string[] {
    this.isHidden = isHidden;
    const [name = '', ...args] = line.trim().split(/\s+/);
    const command = this.commands[name];
    try {
      return command === undefined ? [`error: unknown command: ${line}`] : command(args);
    } catch (error) {
      return [`error: ${error instanceof Error ? error.message : String(error)}`];
    }
  }

  private host(id: string | undefined): Host {
    return defined(this.hosts.get(id ?? ''), `node ${id}`);
  }

  /** `cluster n1 n2 n3 received` creates a cluster with `acknowledge: received`. */
  private cluster(args: readonly string[]): string[] {
    const acknowledge = args.at(-1) === 'received' ? ('received' as const) : undefined;
    const ids = acknowledge === undefined ? args : args.slice(0, -1);
    this.forget();
    this.beginTrace();
    const voters = ids.map((id) => id as NodeId);
    voters.forEach((id, position) => {
      const config: RaftConfig = {
        id,
        voters,
        electionTicks: ELECTION_TICKS,
        heartbeatTicks: HEARTBEAT_TICKS,
        seed: position + 1,
        appendBytesMax: 64,
        windowBytesMax: 256,
        windowMessagesMax: 16,
        acknowledge,
        invariants: 'all',
      };
      this.addHost(new Host(config, undefined));
    });
    return [];
  }

  /** `newcomer n4 n5` creates nodes that know the genesis, but are not members of it. */
  private newcomer(ids: readonly string[]): string[] {
    const [first] = this.hosts.values();
    const { config } = defined(first, 'a cluster to join');
    for (const id of ids) this.addHost(new Host({ ...config, id: id as NodeId, seed: this.hosts.size + 1 }, undefined));
    return [];
  }

  private beginTrace(): void {
    const trace = this.onScene?.();
    this.isHistory = true;
    if (trace !== undefined) this.trace = (step) => this.isHistory && trace(step);
  }

  private addHost(host: Host): void {
    host.trace = this.trace;
    this.hosts.set(host.config.id, host);
  }

  /** Discards the previous scene. */
  private forget(): void {
    this.hosts.clear();
    this.network = [];
    this.isolated.clear();
    this.cutLinks.clear();
    this.stuckDisks.clear();
  }

  /** `node n1 term 3 vote n2 base 1^1 log 2^3 claim 4^3` starts a node with this disk, and a snapshot of the base. */
  private node([id, ...args]: readonly string[]): string[] {
    const old = this.host(id);
    const after = (word: string) => (args.includes(word) ? args[args.indexOf(word) + 1] : undefined);
    const base = after('base') === undefined ? START : parseCursor(after('base'));
    const from = args.includes('log') ? args.indexOf('log') + 1 : args.length;
    const to = args.includes('claim') ? args.indexOf('claim') : args.length;
    const log = new StoredLog(base, parseEntries(args.slice(from, to), base.index + 1));
    const votedFor = after('vote') === undefined ? undefined : this.host(after('vote')).config.id;
    const state = Array.from({ length: base.index }, (): StoredEntry => ({ term: base.term, value: 'compacted' }));
    const host = new Host(old.config, {
      hardState: { term: integer(after('term')), votedFor },
      log,
      snapshots: base === START ? [] : [{ position: base, state }],
      claim: after('claim') === undefined ? undefined : parseCursor(after('claim')),
    });
    // Replacing the disk of a node that has already run is not a valid history.
    if (old.hasStepped) this.isHistory = false;
    this.addHost(host);
    return [describeHost(host)];
  }

  private act(host: Host, action: (host: Host) => Outcome, brief = false): string[] {
    const outcome = action(host);
    const { ready, leaving } = outcome;
    const lines = describeReady(host, outcome, { brief, isLost: (message) => this.isCut(message) });
    const own = new Set<object>([...ready.messages, ...ready.replies]);
    for (const packet of leaving) {
      if (!brief && !own.has(packet.message)) lines.push(describeSent(packet.message, (message) => this.isCut(message)));
      if (!this.isCut(packet.message)) this.network.push(packet);
    }
    return lines;
  }

  private isCut(message: Message): boolean {
    return this.isolated.has(message.from) || this.isolated.has(message.to) || this.cutLinks.has(`${message.from}->${message.to}`);
  }

  private tick(host: Host, count: number): string[] {
    const lines: string[] = [];
    for (let tick = 0; tick < count; tick++) lines.push(...this.act(host, () => host.step({ kind: 'tick' })));
    return lines;
  }

  /** Ticks until the election timeout expires. */
  private timeout(host: Host, brief = false): string[] {
    for (let tick = 1; tick <= 2 * ELECTION_TICKS; tick++) {
      const lines = this.act(host, () => host.step({ kind: 'tick' }), brief);
      if (lines.length > 0) return lines;
    }
    throw new Error(`${host.config.id} does not time out`);
  }

  private propose(host: Host, count: number): string[] {
    const values = Array.from({ length: count }, () => `proposal ${++this.proposals}`);
    return this.act(host, () => host.propose(values));
  }

  private change(host: Host, configuration: Configuration): string[] {
    const blocker = host.raft.changeBlocker();
    const lines = this.act(host, () => host.change(configuration));
    return blocker === undefined ? lines : lines.map((line) => `${line}: ${describeBlocker(blocker)}`);
  }

  private persist(host: Host, sequence: string | undefined, brief = false): string[] {
    const last = host.underWay.at(-1)?.sequence ?? host.persistedSequence;
    const upTo = sequence === undefined ? last : integer(sequence);
    const lines = brief ? [] : [`${host.config.id} has #${upTo} on disk`];
    return [...lines, ...this.act(host, () => host.persist(upTo), brief)];
  }

  private compact(host: Host, index: number): string[] {
    return [...this.act(host, () => host.compact(index)), describeHost(host)];
  }

  /** Stores the snapshot that the node needs durably, without notifying the core. */
  private fetch(host: Host): string[] {
    const { from, position } = defined(host.install, 'a snapshot to fetch');
    const place = `${position.index}^${position.term}`;
    return [
      host.maybeFetch(this.host(from))
        ? `${host.config.id} has the snapshot of ${place} on disk`
        : `${from} has no snapshot of ${place} any more`,
    ];
  }

  private disk(host: Host, how: string | undefined): string[] {
    if (how === 'stuck') this.stuckDisks.add(host.config.id);
    else this.stuckDisks.delete(host.config.id);
    return [];
  }

  /** Removes the messages that match `[oldest|newest|copy|first] FROM->TO [KIND]` from the network. `*` is any node. */
  private take(args: readonly string[]): Packet[] {
    const which = SELECTIONS.find((selection) => selection === args[0]) ?? 'all';
    const [link, kind] = which === 'all' ? args : args.slice(1);
    const [from, to] = (link ?? '*->*').split('->');
    let taken = this.network.filter(
      ({ message }) =>
        (from === '*' || from === message.from) && (to === '*' || to === message.to) && (kind === undefined || kind === message.kind),
    );
    if (which === 'oldest' || which === 'first') taken = taken.slice(0, 1);
    if (which === 'newest') taken = taken.slice(-1);
    if (which !== 'copy') this.network = this.network.filter((packet) => !taken.includes(packet));
    if (taken.length === 0) throw new Error(`no such message is in flight: ${args.join(' ')}`);
    return taken;
  }

  private deliver(args: readonly string[]): string[] {
    return this.take(args).flatMap((packet) => this.deliverOne(args[0] === 'first' ? firstEntryOf(packet) : packet));
  }

  private deliverOne(packet: Packet, brief = false): string[] {
    const host = this.host(packet.message.to);
    if (!host.up) return brief ? [] : [`lost, ${packet.message.to} is down: ${describeMessage(packet.message)}`];
    this.deliveries.push(deliveryOf(packet.message, host, !brief && !this.isHidden));
    const effects = this.act(host, () => host.receive(packet), brief);
    if (brief) return effects;
    const lines = effects.length === 0 ? ['  nothing happens'] : effects.map((line) => `  ${line}`);
    return [describeMessage(packet.message), ...lines];
  }

  /**
   * Completes writes, delivers messages and fetches snapshots until nothing is in flight. Prints only role changes,
   * applied entries and responses.
   */
  private settle(hosts: readonly Host[]): string[] {
    if (hosts.length === this.hosts.size) return this.runUntilIdle(hosts, EVERYTHING);
    const ids = new Set<string>(hosts.map(({ config }) => config.id));
    return this.runUntilIdle(hosts, ({ from, to }) => ids.has(from) && ids.has(to));
  }

  /**
   * `elect n1 n2 n3`: n1's election timeout expires, and n2 and n3 respond. The new leader's messages stay in flight.
   */
  private elect(host: Host, others: readonly Host[]): string[] {
    return this.requestVotes(VOTES, host, others);
  }

  /**
   * `stand n1 n2 n3`: n1's election timeout expires, and n2 and n3 respond to the pre-vote. Its vote requests stay in
   * flight.
   */
  private stand(host: Host, others: readonly Host[]): string[] {
    return this.requestVotes(PRE_VOTES, host, others);
  }

  private requestVotes(kinds: ReadonlySet<string>, host: Host, others: readonly Host[]): string[] {
    const hosts = [host, ...others];
    const ids = new Set<string>(hosts.map(({ config }) => config.id));
    const isAsked = ({ kind, from, to }: Message) => kinds.has(kind) && ids.has(from) && ids.has(to);
    return [...this.timeout(host, true), ...this.runUntilIdle(hosts, isAsked)];
  }

  private runUntilIdle(hosts: readonly Host[], arrives: (message: Message) => boolean): string[] {
    const lines: string[] = [];
    for (let round = 0; round < SETTLE_ROUNDS_MAX; round++) {
      const writing = hosts.filter(({ up, underWay, config }) => up && underWay.length > 0 && !this.stuckDisks.has(config.id));
      for (const host of writing) lines.push(...this.persist(host, undefined, true));
      const arriving = this.network.filter(({ message }) => arrives(message));
      this.network = this.network.filter(({ message }) => !arrives(message));
      for (const packet of arriving) lines.push(...this.deliverOne(packet, true));
      const installing = hosts.filter((host) => arrives === EVERYTHING && host.up && host.install !== undefined);
      for (const host of installing) lines.push(...this.install(host));
      if (arriving.length + writing.length + installing.length === 0) return lines;
    }
    throw new Error('the cluster does not become idle');
  }

  private install(host: Host): string[] {
    const { from, position } = defined(host.install, 'a snapshot to fetch');
    const isCutOff = this.isolated.has(host.config.id) || this.isolated.has(from) || !this.host(from).up;
    const isHere = !isCutOff && host.maybeFetch(this.host(from));
    host.install = undefined;
    return isHere ? this.act(host, () => host.sayInstalled(position), true) : [];
  }

  private crash(host: Host): string[] {
    host.crash();
    return [describeHost(host)];
  }

  private restart(host: Host): string[] {
    host.restart();
    return [describeHost(host)];
  }

  /** Isolates these nodes, and drops their messages in flight. */
  private isolate(ids: readonly string[]): string[] {
    for (const id of ids) this.isolated.add(this.host(id).config.id);
    this.network = this.network.filter((packet) => !this.isCut(packet.message));
    return [];
  }

  /** `cut n1->n2 n1<->n3` fails these links, and drops their messages in flight. */
  private cut(ways: readonly string[]): string[] {
    for (const way of ways) {
      const [from, to] = way.split(/<?->/).map((id) => this.host(id).config.id);
      this.cutLinks.add(`${from}->${to}`);
      if (way.includes('<->')) this.cutLinks.add(`${to}->${from}`);
    }
    this.network = this.network.filter((packet) => !this.isCut(packet.message));
    return [];
  }

  private heal(): string[] {
    this.isolated.clear();
    this.cutLinks.clear();
    return [];
  }
}

/** Truncates an append to its first entry, as a driver may. */
function firstEntryOf({ message, entries }: Packet): Packet {
  if (message.kind !== 'append') return { message, entries };
  return { message: { ...message, terms: message.terms.slice(0, 1), sizes: message.sizes.slice(0, 1) }, entries: entries.slice(0, 1) };
}

function deliveryOf({ kind, term }: Message, { raft }: Host, isShown: boolean): Delivery {
  const status = raft.status();
  const relation = term < status.term ? 'older' : term === status.term ? 'equal' : 'later';
  return { kind, role: status.role, relation, isShown };
}

function integer(text: string | undefined): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value)) throw new Error(`not a number: ${text}`);
  return value;
}

/** Parses `5^2`. In `?^2`, the index is higher than any real one. */
function parseCursor(text: string | undefined): LogPosition {
  const [index, term] = (text ?? '').split('^');
  return { index: index === '?' ? Number.MAX_SAFE_INTEGER : integer(index), term: integer(term) };
}

/** Parses `n1 n2 n4 joint n1 n2 n3 learner n5`: the voters, the outgoing voters, and the learners. */
function parseMembers(words: readonly string[]): Configuration {
  const members = { voters: [] as NodeId[], outgoing: [] as NodeId[], learners: [] as NodeId[] };
  let list = members.voters;
  for (const word of words) {
    if (word === 'joint') list = members.outgoing;
    else if (word === 'learner' || word === 'learners') list = members.learners;
    else list.push(word as NodeId);
  }
  return members;
}

function parseEntries(texts: readonly string[], firstIndex: number): StoredEntry[] {
  return texts.map((text, position) => {
    const { index, term } = parseCursor(text);
    if (index !== firstIndex + position) throw new Error(`entry ${text} is at index ${firstIndex + position}`);
    return { term, value: text };
  });
}
