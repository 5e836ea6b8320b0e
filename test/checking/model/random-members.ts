// Runs real cores under a random schedule that the seed determines. Messages are lost, duplicated, reordered and
// truncated, disks and clocks are slow, nodes crash and lose entries, logs are compacted, snapshots are installed, and
// the membership changes. The model and history-checks.ts check every step. Finally the faults end, and the cluster
// must make progress.
import { ok, strictEqual } from 'node:assert/strict';
import type { Input, RaftConfig } from '../../../consensus/core/interface.ts';
import { comparePositions, START } from '../../../consensus/core/log-terms.ts';
import { nextRandom } from '../../../consensus/core/role-changes.ts';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { type Configuration, isJoint, participantsOf } from '../../../consensus/vocabulary/configuration.ts';
import type { LogPosition, NodeId } from '../../../consensus/vocabulary/types.ts';
import { Host, type Outcome, type Packet } from '../../golden/host.ts';
import { HistoryChecks } from './history-checks.ts';
import { Model } from './model.ts';
import { recording } from './scenes.ts';

const ELECTION_TICKS = 5;
const NETWORK_MAX = 200;
/** A healed cluster must converge within this many rounds. An election takes at most 2 * `ELECTION_TICKS` rounds. */
const HEAL_ROUNDS = 40 * ELECTION_TICKS;

type RoutineAction = 'deliver' | 'persist' | 'tick' | 'propose' | 'read' | 'change' | 'transfer' | 'snapshot' | 'compact' | 'install';
type FaultAction = 'crash' | 'isolate' | 'disconnect' | 'holdBack' | 'loseEntries' | 'lowerClaim';
type Action = RoutineAction | FaultAction;

export interface Scenario extends Pick<RaftConfig, 'acknowledge'> {
  readonly nodes: number;
  /** The first nodes are the initial voters. */
  readonly voters: number;
  /** The relative frequency of each action. `loseEntries` and `lowerClaim` require a fixed membership. */
  readonly weights: Readonly<Partial<Record<Action, number>>>;
  /** Lets the seed choose slow disks, a slow clock and ordered delivery, which all make elections rarer. */
  readonly hasVariedTiming: boolean;
}

/** The log ends that a node with a claim has collected from the others. */
interface Inquiry {
  readonly round: 1 | 2;
  readonly answered: ReadonlySet<Host>;
  readonly furthest: LogPosition;
}

export class RandomMembers {
  readonly checks: HistoryChecks;
  /** Event counts, which show that each case was exercised. */
  readonly happened = {
    joint: 0,
    left: 0,
    learners: 0,
    removedLeaders: 0,
    installed: 0,
    compacted: 0,
    claimed: 0,
    settled: 0,
    lowered: 0,
    truncated: 0,
  };
  readonly #ids: readonly NodeId[];
  readonly #hosts: readonly Host[];
  /** Each action occurs as often as its weight. */
  readonly #choices: readonly Action[];
  readonly #inquiries = new Map<Host, Inquiry>();
  readonly #network: Packet[] = [];
  #seed: number;
  #proposals = 0;
  #reads = 0;
  #isolated: NodeId | undefined;
  #lossPercent: number;
  readonly #duplicatePercent: number;
  readonly #isOrdered: boolean;
  /** One in this many `persist` actions completes writes. */
  readonly #diskSlowdown: number;
  /** This node's clock is slow, so it may keep leading long after the others have elected a new leader. */
  readonly #slowClock: NodeId | undefined;

  readonly #actions: Readonly<Record<Action, (host: Host) => void>> = {
    deliver: () => this.#deliverOne(),
    persist: (host) => this.#oneIn(this.#diskSlowdown) && this.#persist(host, 1 + this.#random(Math.max(1, host.underWay.length))),
    tick: (host) => (host.config.id !== this.#slowClock || this.#oneIn(8)) && this.#input(host, { kind: 'tick' }),
    propose: (host) => this.#propose(host),
    read: (host) => this.#read(host),
    change: (host) => this.#change(host),
    transfer: (host) => this.#input(host, { kind: 'transfer', to: this.#other(host) }),
    snapshot: (host) => this.#act(host, () => host.takeSnapshot()),
    compact: (host) => this.#compact(host),
    install: (host) => this.#installWithFaults(host),
    crash: (host) => this.#crash(host),
    isolate: (host) => this.#toggleIsolation(host),
    disconnect: (host) => this.#input(host, { kind: 'unreachable', node: this.#other(host) }),
    holdBack: (host) => this.#input(host, { kind: 'hold-back', isHeldBack: this.#oneIn(3) }),
    loseEntries: (host) => this.#loseEntries(host),
    lowerClaim: (host) => this.#lowerClaim(host),
  };

  constructor(seed: number, { nodes, voters, weights, hasVariedTiming, acknowledge }: Scenario) {
    this.#seed = seed;
    this.#ids = Array.from({ length: nodes }, (_, at) => `n${at + 1}` as NodeId);
    this.#choices = Object.entries(weights).flatMap(([action, weight]) => new Array<Action>(weight).fill(action as Action));
    const model = new Model();
    // The trace repeats a step that threw, as a failure. Replaying that would hide the violation.
    let isBroken = false;
    const trace = recording((records) => {
      if (isBroken) return;
      isBroken = true;
      model.replay(records);
      isBroken = false;
    });
    const window = { appendBytesMax: 30, windowBytesMax: 100, windowMessagesMax: 4 };
    const config = { voters: this.#ids.slice(0, voters), electionTicks: ELECTION_TICKS, heartbeatTicks: 2, ...window, acknowledge };
    this.#hosts = this.#ids.map((id) => new Host({ ...config, id, seed: this.#random(2 ** 32), invariants: 'all' }, undefined));
    for (const host of this.#hosts) host.trace = trace;
    this.checks = new HistoryChecks(this.#hosts);
    this.#lossPercent = this.#random(4) * 8;
    this.#duplicatePercent = this.#random(3) * 8;
    this.#isOrdered = hasVariedTiming && this.#oneIn(2);
    this.#diskSlowdown = hasVariedTiming ? 1 + this.#random(6) : 1;
    this.#slowClock = hasVariedTiming && this.#oneIn(2) ? this.#pick(this.#ids) : undefined;
  }

  /** Performs one random action. Throws if a check fails. */
  step(): void {
    const host = this.#pick(this.#hosts);
    if (!host.up && this.#oneIn(10)) this.#restart(host);
    this.#actions[this.#pick(this.#choices)](host);
    if (this.#oneIn(1000)) this.checks.checkAll();
  }

  /** Ends all faults. A leader must commit a new entry and leave any joint configuration. Its members must follow. */
  heal(): void {
    this.#isolated = undefined;
    this.#lossPercent = 0;
    for (const host of this.#hosts) {
      if (!host.up) this.#restart(host);
      this.#input(host, { kind: 'hold-back', isHeldBack: false });
    }
    const { committed } = this.checks;
    const before = committed.length;
    for (let round = 0; round < HEAL_ROUNDS; round++) {
      for (const host of this.#hosts) this.#input(host, { kind: 'tick' });
      this.#deliverAll();
      for (const host of this.#hosts) this.#install(host);
      for (const host of this.#hosts) this.#lowerClaim(host);
      const leader = this.#leader();
      if (leader === undefined || round % ELECTION_TICKS !== 0) continue;
      if (isJoint(leader.raft.status().configuration)) this.#change(leader);
      else this.#propose(leader);
      this.#deliverAll();
    }
    this.checks.checkAll();
    ok(committed.length > before, 'a healed cluster commits');
    const { configuration } = defined(this.#leader(), 'the leader of a healed cluster').raft.status();
    ok(!isJoint(configuration), 'a healed cluster leaves the joint configuration');
    for (const id of participantsOf(configuration))
      strictEqual(this.#host(id).applied.length, committed.length, `${id} applied all committed entries`);
  }

  /** Runs one step of a core, checks it, and sends its messages. */
  #act(host: Host, action: () => Outcome): void {
    if (!host.up) return;
    const { ready, leaving } = action();
    this.checks.checkStep(host, ready);
    if (ready.write?.reset !== undefined) this.happened.installed++;
    if (ready.events.some(({ kind }) => kind === 'claim-settled')) this.happened.settled++;
    if (ready.events.some((event) => event.kind === 'stepped-down' && event.reason === 'removed')) this.happened.removedLeaders++;
    for (const packet of leaving) {
      const { from, to } = packet.message;
      const isLost = from === this.#isolated || to === this.#isolated || this.#random(100) < this.#lossPercent;
      if (!isLost && this.#network.length < NETWORK_MAX) this.#network.push(packet);
    }
  }

  #input(host: Host, input: Input): void {
    this.#act(host, () => host.step(input));
  }

  #propose(host: Host): void {
    const values = Array.from({ length: 1 + this.#random(3) }, () => `proposal ${++this.#proposals}`);
    this.checks.recordProposal(values);
    this.#act(host, () => host.propose(values));
  }

  #read(host: Host): void {
    this.checks.recordRead(++this.#reads);
    this.#input(host, { kind: 'read', id: this.#reads });
  }

  #persist(host: Host, writes: number): void {
    const write = host.underWay[writes - 1];
    if (write !== undefined) this.#act(host, () => host.persist(write.sequence));
  }

  #change(host: Host): void {
    if (!host.up || host.raft.changeBlocker() !== undefined) return;
    const current = host.raft.status().configuration;
    const next = this.#nextConfiguration(current);
    if (isJoint(current)) this.happened.left++;
    else if (isJoint(next)) this.happened.joint++;
    else this.happened.learners++;
    this.#act(host, () => host.change(next));
  }

  #nextConfiguration(current: Configuration): Configuration {
    if (isJoint(current)) return { ...current, outgoing: [] };
    const learners = (voters: readonly NodeId[]) => this.#ids.filter((id) => !voters.includes(id) && this.#oneIn(3));
    if (this.#oneIn(3)) return { ...current, learners: learners(current.voters) };
    const chosen = this.#ids.filter(() => this.#oneIn(2));
    const voters = chosen.length === 0 ? [this.#pick(this.#ids)] : chosen;
    return { voters, outgoing: current.voters, learners: learners(voters) };
  }

  /** Compacts the log up to the snapshot, or to an earlier entry. */
  #compact(host: Host): void {
    const { snapshot, appliedIndex } = host.raft.status();
    const covered = Math.min(snapshot.index, appliedIndex);
    const { base } = host.memory;
    if (!host.up || covered <= base.index) return;
    this.happened.compacted++;
    this.#act(host, () => host.compact(this.#oneIn(2) ? covered : base.index + 1 + this.#random(covered - base.index)));
  }

  /** Fetches the snapshot that the core requested. Returns its position, if the sender still has it. */
  #fetch(host: Host): LogPosition | undefined {
    if (!host.up || host.install === undefined) return undefined;
    const sender = this.#host(host.install.from);
    return sender.up && host.maybeFetch(sender) ? host.install.position : undefined;
  }

  #install(host: Host): void {
    const position = this.#fetch(host);
    if (position !== undefined) this.#act(host, () => host.sayInstalled(position));
  }

  /** Reports a fetched snapshot late or twice, or crashes before the report. */
  #installWithFaults(host: Host): void {
    const requested = host.install;
    if (this.#fetch(host) === undefined) return;
    if (this.#oneIn(6)) this.#crash(host);
    if (this.#oneIn(3)) return;
    this.#install(host);
    if (this.#oneIn(4)) host.install ??= requested;
  }

  #crash(host: Host): void {
    host.crash();
    this.checks.recordCrash(host);
    this.#inquiries.delete(host);
  }

  /** A host traces its initial state with its first step. */
  #restart(host: Host): void {
    host.restart();
    this.#input(host, { kind: 'tick' });
  }

  /**
   * Crashes the node with an unclear last write, of which it knows only an upper bound. This happens to one node at a
   * time, because an entry that all copies lose is unrecoverable. The claim is exact, too high, or unbounded.
   */
  #loseEntries(host: Host): void {
    const { log, hardState, snapshots } = host.disk;
    if (this.#hosts.some(({ disk }) => disk.claim !== undefined) || log.entries.length === 0) return;
    this.#crash(host);
    const claims = [log.last, { ...log.last, index: log.last.index + 2 }, { index: Number.MAX_SAFE_INTEGER, term: hardState.term }];
    const from = log.lastIndex - this.#random(Math.min(log.entries.length, 6));
    // A compacted log without a matching snapshot is rejected at startup, which would remove the node from the test.
    const isStart = ({ index, term }: LogPosition) => index < from && log.termAt(index) === term;
    if (log.base.index > 0 && !snapshots.some(({ position }) => isStart(position))) return;
    this.happened.claimed++;
    host.loseEntries(from, this.#pick(claims));
  }

  /**
   * Queries one node that has not responded yet. Once all have responded and none leads, they are queried again, and
   * only that second round counts.
   */
  #lowerClaim(host: Host): void {
    if (!host.up || host.raft.status().claim === undefined) return;
    const inquiry = this.#inquiries.get(host) ?? { round: 1, answered: new Set(), furthest: START };
    const queried = this.#pick(this.#hosts.filter((other) => other !== host && !inquiry.answered.has(other)));
    if (!queried.up) return;
    this.#inquiries.delete(host);
    if (queried.raft.status().role === 'leader') return;
    const { last } = queried.disk.log;
    const furthest = comparePositions(last, inquiry.furthest) > 0 ? last : inquiry.furthest;
    const answered = new Set([...inquiry.answered, queried]);
    if (answered.size < this.#hosts.length - 1) this.#inquiries.set(host, { round: inquiry.round, answered, furthest });
    else if (inquiry.round === 1) this.#inquiries.set(host, { round: 2, answered: new Set(), furthest: START });
    else {
      this.happened.lowered++;
      this.#input(host, { kind: 'claim-lowered', furthest });
    }
  }

  /** Ends an isolation, or isolates this node or the leader. */
  #toggleIsolation(host: Host): void {
    const chosen = this.#oneIn(2) ? host : (this.#leader() ?? host);
    this.#isolated = this.#isolated === undefined ? chosen.config.id : undefined;
  }

  #deliverOne(): void {
    if (this.#network.length === 0) return;
    const at = this.#isOrdered ? 0 : this.#random(this.#network.length);
    const packet = defined(this.#network[at], 'a packet');
    if (this.#random(100) >= this.#duplicatePercent) this.#network.splice(at, 1);
    this.#deliver(packet);
  }

  /** Delivers all messages in flight and completes all writes, in order. */
  #deliverAll(): void {
    for (let round = 0; round < HEAL_ROUNDS; round++) {
      for (const packet of this.#network.splice(0)) this.#deliver(packet);
      for (const host of this.#hosts) this.#persist(host, host.underWay.length);
      if (this.#network.length === 0) return;
    }
    ok(false, 'a healed cluster becomes idle');
  }

  #deliver(packet: Packet): void {
    const host = this.#host(packet.message.to);
    this.#act(host, () => host.receive(this.#oneIn(4) ? this.#prefixOf(packet) : packet));
  }

  /** A driver may send only a prefix of an append. */
  #prefixOf({ message, entries }: Packet): Packet {
    if (message.kind !== 'append' || message.terms.length < 2) return { message, entries };
    const count = 1 + this.#random(message.terms.length - 1);
    this.happened.truncated++;
    const prefix = { ...message, terms: message.terms.slice(0, count), sizes: message.sizes.slice(0, count) };
    return { message: prefix, entries: entries.slice(0, count) };
  }

  #leader(): Host | undefined {
    const leaders = this.#hosts.filter(({ up, raft }) => up && raft.status().role === 'leader');
    return leaders.sort((one, other) => other.raft.status().term - one.raft.status().term)[0];
  }

  #host(id: NodeId): Host {
    return defined(this.#hosts[this.#ids.indexOf(id)], 'a host');
  }

  #other(host: Host): NodeId {
    return this.#pick(this.#ids.filter((id) => id !== host.config.id));
  }

  #oneIn(count: number): boolean {
    return this.#random(count) === 0;
  }

  #pick<T>(from: readonly T[]): T {
    return defined(from[this.#random(from.length)], 'one of them');
  }

  #random(limit: number): number {
    const { value, seed } = nextRandom(this.#seed, limit);
    this.#seed = seed;
    return value;
  }
}
