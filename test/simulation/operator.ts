// Simulates the cluster's operator, who starts and adds spare nodes; promotes, removes and replaces members; replaces
// nodes whose disks are lost; and sometimes requests an invalid change. The operator makes one change at a time. It
// calls the presumed leader of partition 1, and retries until it gets a definite result. So it always knows the
// intended set, which the checkers use.

import type { Random } from '../../cmd/shared/random.ts';
import type { IntendedSet } from '../../consensus/ports/membership.ts';
import type { MembersChange, MembersRefusal, MembersResult } from '../../consensus/ports/service.ts';
import type { NodeId, Refusal } from '../../consensus/vocabulary/types.ts';
import type { LinkConditions } from './client-link.ts';
import type { Cluster } from './cluster.ts';
import type { Half } from './configurations.ts';
import type { Coverage } from './coverage.ts';
import { addressesOf, OF_ANOTHER_CLUSTER } from './joiner.ts';
import type { SimProcess } from './process.ts';
import type { Scheduler } from './scheduler.ts';
import type { SimNode } from './sim-node.ts';
import type { Trace } from './trace.ts';
import type { Report } from './violation.ts';

const ATTEMPT_MS = 1500;
const PAUSE_MS = 60;
/** The retry limit for refusals that may be transient. */
const ATTEMPTS_MAX = 25;
/** The delay before a killed spare node is restarted. */
const RESTART_MS = 300;
const SPARE_DIES_SHARE = 0.2;
/** The operator adds no members beyond this number. */
const MEMBERS_WANTED = 7;
const IMPOSSIBLE_SHARE = 0.15;

export interface OperatorOptions {
  readonly cluster: Cluster;
  readonly scheduler: Scheduler;
  readonly trace: Trace;
  readonly coverage: Coverage;
  readonly report: Report;
  readonly random: Random;
  readonly links: LinkConditions;
  /** Whether removals are unsafe now, because an entry has too few valid copies. */
  readonly mustKeepAll: () => boolean;
  /** The voter sets of every configuration in effect on any node, in any partition. */
  readonly halves: () => readonly Half[];
}

type Answer = MembersResult | MembersRefusal | Refusal | 'no-answer' | 'unreachable';

/** A call that a node may still execute. */
interface Call {
  readonly process: SimProcess | undefined;
  isOver: boolean;
}

export class Operator {
  readonly #options: OperatorOptions;
  #intended: IntendedSet;
  /** The intended set if the pending call succeeds. */
  #pending: IntendedSet | undefined;
  readonly #spares: NodeId[];
  #leader: NodeId | undefined;
  #calls: Call[] = [];
  #isBusy = false;
  #isFinishing = false;

  constructor(options: OperatorOptions) {
    this.#options = options;
    const { cluster } = options;
    this.#intended = { voters: [...cluster.ids].sort(), learners: [], retired: [] };
    this.#spares = cluster.all.filter((node) => !cluster.nodes.includes(node)).map(({ id }) => id);
  }

  /** The intended set according to the last response. */
  get intended(): IntendedSet {
    return this.#intended;
  }

  /** The intended set, and the one that would result from a pending call. */
  get targets(): readonly IntendedSet[] {
    return this.#pending === undefined ? [this.#intended] : [this.#intended, this.#pending];
  }

  /** Whether there is a spare node to replace another one. */
  get hasSpare(): boolean {
    return this.#spares.length > 0;
  }

  get isDone(): boolean {
    return !this.#isBusy && (!this.#isFinishing || this.#lost() === undefined);
  }

  /** Whether no member has been removed or lost, and no removal is pending. */
  get hasEverybody(): boolean {
    return this.#options.cluster.all.every(({ id, standing }) => standing === 'unformed' || (standing === 'member' && this.stays(id)));
  }

  /** Whether the node remains a member, regardless of the outcome of the pending call. */
  stays(node: NodeId): boolean {
    return this.targets.every(({ voters, learners }) => voters.includes(node) || learners.includes(node));
  }

  /** Whether all nodes with lost disks have been removed from every partition. */
  isRid(): boolean {
    return (
      this.#lost() === undefined && !this.#halves().some((half) => half.some((id) => this.#options.cluster.node(id)?.standing === 'lost'))
    );
  }

  /** Whether every current or possible configuration has a majority without this node. */
  canLose(node: NodeId): boolean {
    return this.isMinority(new Set([node]));
  }

  /** Like `canLose`, for a set of nodes. Removed and lost nodes do not count toward the majority. */
  isMinority(nodes: ReadonlySet<NodeId>): boolean {
    const isAway = (id: NodeId) => nodes.has(id) || this.#options.cluster.node(id)?.standing !== 'member';
    return this.#halves().every((half) => half.filter((id) => !isAway(id) || this.#isComing(id)).length * 2 > half.length);
  }

  /**
   * Whether manual intervention is needed (docs/internals/storage.md, "Cases that need an operator"). Both
   * cases involve a node with a claim: it needs a response from another voter whose disk is lost, or it is the only
   * voter and a learner has more entries.
   */
  mustDecide(claimants: ReadonlySet<NodeId>): boolean {
    const isLost = (id: NodeId) => this.#options.cluster.node(id)?.standing === 'lost';
    return this.#options.halves().some((half) => half.some((id) => claimants.has(id)) && (half.length === 1 || half.some(isLost)));
  }

  /** Whether the node has yet to join. Nothing depends on it until then. */
  #isComing(id: NodeId): boolean {
    return this.#options.cluster.node(id)?.standing === 'unformed';
  }

  #halves(): readonly Half[] {
    return [...this.#options.halves(), ...this.targets.map(({ voters }) => voters)];
  }

  /**
   * Chooses a minimal set of members that is a quorum of every configuration. Prefers nodes at the start of the list.
   */
  quorumOf(nodes: readonly SimNode[]): readonly SimNode[] {
    const halves = this.#halves();
    const isEnough = (chosen: readonly SimNode[]) => {
      const ids = new Set(chosen.map(({ id }) => id));
      return halves.every((half) => half.filter((id) => ids.has(id) || this.#isComing(id)).length * 2 > half.length);
    };
    let chosen = nodes;
    for (const node of nodes.toReversed()) {
      const fewer = chosen.filter((one) => one !== node);
      if (isEnough(fewer)) chosen = fewer;
    }
    return chosen;
  }

  /** Whether the node is a voter in every current or possible configuration, so that its valid entries are safe. */
  isVoter(node: NodeId): boolean {
    return this.stays(node) && this.#halves().every((half) => half.includes(node));
  }

  /** Starts a change, unless one is in progress. */
  act(random: Random): void {
    if (this.#isBusy || this.#isFinishing) return;
    const impossible = random.chance(IMPOSSIBLE_SHARE);
    const change = impossible ? this.#impossible(random) : this.#choose(random);
    if (change !== undefined) void this.#complete(change, impossible ? 'impossible' : 'possible');
  }

  /** Starts to replace this member with a spare node. No other change may be in progress. */
  replace(id: NodeId, random: Random): void {
    void this.#complete(this.#replacement(id, random), 'possible');
  }

  /** Starts to remove a voter other than this one, if it is idle and no fault forbids a removal. */
  maybeRemoveOther(kept: NodeId, random: Random): boolean {
    const { voters } = this.#intended;
    if (this.#isBusy || voters.length < 3 || !this.isVoter(kept)) return false;
    if (this.#lost() !== undefined || this.#options.mustKeepAll()) return false;
    void this.#complete({ kind: 'remove', id: random.pick(voters.filter((id) => id !== kept)), force: random.chance(0.3) }, 'possible');
    return true;
  }

  /** Completes the change in progress. Then replaces or removes every member whose disk was lost. */
  finish(): void {
    this.#isFinishing = true;
    void this.#replaceLost();
  }

  async #replaceLost(): Promise<void> {
    while (this.#isBusy) await this.#sleep(PAUSE_MS);
    for (let lost = this.#lost(); lost !== undefined; lost = this.#lost()) {
      await this.#complete(this.#replacement(lost, this.#options.random), 'possible');
    }
  }

  /** A member whose disk is lost. */
  #lost(): NodeId | undefined {
    const { voters, learners } = this.#intended;
    return [...voters, ...learners].find((id) => this.#options.cluster.node(id)?.standing === 'lost');
  }

  #replacement(id: NodeId, random: Random): MembersChange {
    const by = this.#takeSpare(random);
    return by === undefined ? { kind: 'remove', id, force: true } : { kind: 'replace', id, by: { id: by, ...addressesOf(by) } };
  }

  #choose(random: Random): MembersChange | undefined {
    const { voters, learners } = this.#intended;
    const lost = this.#lost();
    if (lost !== undefined) return random.chance(0.7) ? this.#replacement(lost, random) : undefined;
    const choice = random.integer(1, 100);
    const learner = learners.length === 0 ? undefined : random.pick(learners);
    if (choice <= 40 && learner !== undefined) return { kind: 'promote', id: learner };
    if (choice <= 55 && voters.length + learners.length < MEMBERS_WANTED) {
      const id = this.#takeSpare(random);
      return id === undefined ? undefined : { kind: 'add', id, ...addressesOf(id) };
    }
    if (this.#options.mustKeepAll()) return undefined;
    const id = this.#pickRemoval(random);
    if (choice <= 75 && this.hasSpare) return this.#replacement(id, random);
    if (voters.includes(id) && (voters.length === 1 || (voters.length === 2 && random.chance(0.7)))) return undefined;
    return { kind: 'remove', id, force: random.chance(0.15) };
  }

  /** Chooses a member to remove, often the leader of a partition. */
  #pickRemoval(random: Random): NodeId {
    const { voters, learners } = this.#intended;
    const leaders = voters.filter((id) => this.#leads(this.#options.cluster.node(id)));
    if (leaders.length > 0 && random.chance(0.4)) return random.pick(leaders);
    return random.pick([...voters, ...learners]);
  }

  #leads(node: SimNode | undefined): boolean {
    return (
      node?.service?.service.genesis !== undefined &&
      [...Array(node.service.service.genesis.partitions).keys()].some((at) => node.leads(at + 1))
    );
  }

  /** A change that the cluster must refuse, or that changes nothing. */
  #impossible(random: Random): MembersChange {
    const { voters, learners } = this.#intended;
    const member = random.pick([...voters, ...learners]);
    const elsewhere = { peerAddress: 'n99:1', clientAddress: 'n99:2' };
    const unknownId = 'n99' as NodeId;
    const gone = this.#options.cluster.all.find(
      ({ standing, id }) => standing === 'removed' && !this.targets.some((set) => set.voters.includes(id)),
    )?.id;
    const choices: MembersChange[] = [
      { kind: 'promote', id: unknownId },
      { kind: 'add', id: unknownId, ...elsewhere },
      { kind: 'add', id: OF_ANOTHER_CLUSTER, ...addressesOf(OF_ANOTHER_CLUSTER) },
      { kind: 'add', id: member, ...elsewhere },
      { kind: 'replace', id: member, by: { id: random.pick(voters), ...elsewhere } },
      { kind: 'promote', id: random.pick(voters) },
      { kind: 'remove', id: unknownId, force: false },
      { kind: 'add', id: gone ?? unknownId, ...(gone === undefined ? elsewhere : addressesOf(gone)) },
    ];
    const [only] = voters;
    if (voters.length === 1 && only !== undefined && random.chance(0.5)) return { kind: 'remove', id: only, force: false };
    if (voters.length + learners.length >= MEMBERS_WANTED && random.chance(0.5)) return { kind: 'add', id: unknownId, ...elsewhere };
    return random.pick(choices);
  }

  #takeSpare(random: Random): NodeId | undefined {
    const id = this.#spares.shift();
    const node = id === undefined ? undefined : this.#options.cluster.node(id);
    if (node === undefined) return undefined;
    node.start();
    void this.#keepUp(node);
    if (random.chance(SPARE_DIES_SHARE)) {
      this.#options.scheduler.after(random.exponential(RESTART_MS), () => {
        if (node.standing !== 'unformed' || !node.isUp) return;
        this.#options.coverage.hit('members: a new node dies before it has joined');
        node.kill();
      });
    }
    return id;
  }

  /** Restarts the new node until it is a member. From then on, the nemesis restarts it. */
  async #keepUp(node: SimNode): Promise<void> {
    while (node.standing === 'unformed') {
      node.start();
      await this.#sleep(RESTART_MS);
    }
  }

  /** `impossible`: the change can never succeed. */
  async #complete(change: MembersChange, expectation: 'possible' | 'impossible'): Promise<void> {
    const { trace, scheduler, coverage } = this.#options;
    this.#isBusy = true;
    const wanted = applied(change, this.#intended);
    this.#pending = wanted;
    trace.add(scheduler.now, 'operator', change.kind, change.id);
    coverage.hit(`members: ${change.kind}`);
    let isUnknown = false;
    for (let attempt = 1; ; attempt++) {
      const answer = await this.#call(change);
      if (answer !== 'unreachable') trace.add(scheduler.now, 'operator', 'hears', answer === 'no-answer' ? answer : answer.kind);
      if (typeof answer === 'object' && answer.kind === 'members-changed') {
        this.#checkResult(change, wanted, answer);
        break;
      }
      if (answer === 'no-answer' || (typeof answer === 'object' && answer.kind === 'refused' && answer.outcome === 'unknown')) {
        isUnknown = true;
        coverage.hit('members: outcome unknown');
      }
      if (typeof answer === 'object' && answer.kind === 'members-refused') {
        coverage.hit(`members: refused ${answer.code}`);
        if (expectation === 'impossible') break;
        const mayPass = answer.code === 'CHANGE_UNDER_WAY' || answer.code === 'NO_QUORUM' || answer.code === 'UNREACHABLE';
        if (!isUnknown && !this.#isOpen() && (!mayPass || attempt >= ATTEMPTS_MAX) && !this.#isFinishing) break;
        // All faults are healed, so the responding node knows the current members. Its refusal means that the change
        // was never made.
        if (this.#isFinishing && !this.#isOpen() && !mayPass) break;
      }
      await this.#sleep(PAUSE_MS);
    }
    this.#pending = undefined;
    this.#isBusy = false;
  }

  #checkResult(change: MembersChange, wanted: IntendedSet, { intended, changed }: MembersResult): void {
    this.#options.coverage.hit(changed ? `members: ${change.kind} done` : `members: ${change.kind} was a no-op`);
    if (setText(intended) !== setText(wanted)) {
      this.#options.report('answer', `${change.kind} ${change.id} returns ${setText(intended)}, but ${setText(wanted)} was expected`);
    }
    this.#intended = wanted;
  }

  /** Whether a slow or paused node may still execute an earlier call. */
  #isOpen(): boolean {
    this.#calls = this.#calls.filter(({ process, isOver }) => !isOver && process?.alive !== false);
    return this.#calls.length > 0;
  }

  async #call(change: MembersChange): Promise<Answer> {
    const { cluster, random, scheduler } = this.#options;
    const members = [...this.#intended.voters, ...(this.#pending?.voters ?? [])];
    const to = this.#leader ?? random.pick(members);
    this.#leader = undefined;
    const answer = await new Promise<Answer>((resolve) => {
      scheduler.after(ATTEMPT_MS, () => resolve('no-answer'));
      if (this.#isLost()) return;
      scheduler.after(this.#delay(), () => {
        const door = cluster.node(to)?.service;
        if (door === undefined) return resolve('unreachable');
        const call: Call = { process: door.process, isOver: false };
        this.#calls.push(call);
        door.process.deliver(() => {
          door.service.changeMembers(change).then(
            (result) => {
              call.isOver = true;
              if (!this.#isLost()) scheduler.after(this.#delay(), () => resolve(result));
            },
            (error: unknown) => {
              if (door.process.alive)
                this.#options.report(
                  'node-failed',
                  `changeMembers on ${to} fails: ${error instanceof Error ? error.stack : String(error)}`,
                );
            },
          );
        });
      });
    });
    if (typeof answer === 'object') this.#leader = answer.kind === 'refused' ? answer.leader : to;
    return answer;
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.#options.scheduler.after(ms, resolve));
  }

  #isLost(): boolean {
    const { lossShare } = this.#options.links;
    return lossShare > 0 && this.#options.random.chance(lossShare);
  }

  #delay(): number {
    return this.#options.random.exponential(this.#options.links.delayMs);
  }
}

/** The intended set after the change. */
function applied(change: MembersChange, intended: IntendedSet): IntendedSet {
  const { voters, learners, retired } = intended;
  const { id } = change;
  const isMember = voters.includes(id) || learners.includes(id);
  switch (change.kind) {
    case 'add':
      return isMember ? intended : { ...intended, learners: [...learners, id] };
    case 'update':
      return intended;
    case 'promote':
      return learners.includes(id) ? { ...intended, voters: [...voters, id], learners: learners.filter((one) => one !== id) } : intended;
    case 'remove': {
      const isLeft = (one: NodeId) => one !== id;
      return { voters: voters.filter(isLeft), learners: learners.filter(isLeft), retired: isMember ? [...retired, id] : retired };
    }
    case 'replace': {
      const instead = (one: NodeId) => (one === id ? change.by.id : one);
      return { voters: voters.map(instead), learners: learners.map(instead), retired: isMember ? [...retired, id] : retired };
    }
  }
}

export function setText({ voters, learners }: IntendedSet): string {
  return `${[...voters].sort().join('+')}${learners.length === 0 ? '' : `, learning ${[...learners].sort().join('+')}`}`;
}
