// A seeded history with rolled-back disks: nodes restart from an older copy of their whole disk. Only then may
// acknowledged entries be lost (docs/guarantees.md). Three properties must still hold. Every response of a node agrees
// with its own log. All nodes with the same history have the same state. A node that detects a contradiction exits with
// an error that explains it.

import { Random } from '../../cmd/shared/random.ts';
import type { SubmitResult } from '../../consensus/vocabulary/types.ts';
import type { Door } from './client-link.ts';
import { saysWhoForgot } from './failures.ts';
import { OwnLog } from './own-log.ts';
import { makePlan, type Plan } from './plan.ts';
import type { SimNode } from './sim-node.ts';
import type { SimulationOptions, SimulationResult } from './simulation.ts';
import { Workload } from './workload.ts';
import { World } from './world.ts';

const FIRST_LEADER_MS = 1500;
/** Within this time after the last rollback, every node that can recover has recovered. */
const SETTLING_MS = 4000;
const CHECKING_MS = 8000;
/** The mean intervals between two transactions, and between two reads of the whole state. */
const SUBMIT_MS = 25;
const READ_MS = 500;
const ANSWER_MS = 300;
const ROUNDS_MAX = 2;
/** The maximum duration of a graceful shutdown, unless the node is still starting. */
const STOPPING_MS = 3000;
const PAIRS_MAX = 10_000;

/** A payment that was acknowledged. */
interface Paid {
  readonly key: string;
  readonly offset: number;
  readonly at: number;
}

/** Runs the history of this seed. */
export function rollBackDisks(seed: number, options: Pick<SimulationOptions, 'print' | 'invariants'> = {}): Promise<SimulationResult> {
  return new OldCopies(seed, options).run();
}

class OldCopies {
  readonly #seed: number;
  readonly #random: Random;
  readonly #plan: Plan;
  readonly #world: World;
  readonly #workload: Workload;
  readonly #ownLog: OwnLog;
  readonly #paid = new Map<number, Paid>();
  /** The period whose writes may be lost: from the creation of the oldest restored copy until the last restore. */
  #forgottenFrom = Number.POSITIVE_INFINITY;
  #forgottenTo = 0;
  /** Nodes that exited with an explanatory error. They are not restarted. */
  readonly #ended = new Set<SimNode>();
  #payments = 0;
  #acknowledged = 0;
  #isOver = false;

  constructor(seed: number, { print, invariants = 'all' }: Pick<SimulationOptions, 'print' | 'invariants'>) {
    this.#seed = seed;
    this.#random = new Random(seed).fork('old copies');
    this.#plan = planOf(this.#random.fork('plan'));
    this.#world = new World({
      plan: this.#plan,
      random: this.#random,
      print,
      invariants,
      beyond: true,
      isUnjudged: true,
      onEnded: (id, error) => this.#handleEnd(id, error),
    });
    this.#workload = new Workload(this.#plan, this.#random.fork('workload'));
    this.#ownLog = new OwnLog({ scheduler: this.#world.scheduler, report: this.#world.judge });
  }

  async run(): Promise<SimulationResult> {
    const world = this.#world;
    const cpuBefore = process.cpuUsage();
    await world.form();
    this.#repeat(SUBMIT_MS, () => this.#pay());
    this.#repeat(READ_MS, () => void this.#readState(this.#random.pick(world.cluster.nodes)));
    await world.advance(FIRST_LEADER_MS);
    for (let round = this.#random.integer(1, ROUNDS_MAX); round > 0; round--) await this.#rollBack();
    for (const node of world.cluster.nodes) this.#start(node);
    await this.#rollBackOverRestarts();
    await world.advance(SETTLING_MS);
    this.#isOver = true;
    await this.#checkAll();
    return this.#result(process.cpuUsage(cpuBefore));
  }

  /**
   * Restores old disk copies on some nodes. These first run with the nodes that were down, and then the others return.
   * Some steps are skipped at random.
   */
  async #rollBack(): Promise<void> {
    const { cluster } = this.#world;
    const random = this.#random;
    const nodes = random.shuffle(cluster.nodes.filter((node) => !this.#ended.has(node)));
    const rolledBack = nodes.slice(0, random.chance(0.8) ? 1 : 2);
    const rest = nodes.slice(rolledBack.length);
    const absent = rest.slice(0, Math.max(0, nodes.length - Math.floor(cluster.nodes.length / 2) - 1));
    const copiedAt = this.#world.scheduler.now;
    const copies = rolledBack.map((node) => node.copy());
    if (random.chance(0.3)) await this.#pass();
    if (random.chance(0.8)) for (const node of absent) this.#crash(node);
    await this.#pass();
    const staying = random.chance(0.4);
    for (const node of staying ? rolledBack : nodes) this.#crash(node);
    for (const restore of copies) restore();
    this.#world.coverage.hit(staying ? 'old copies: while other nodes run' : 'old copies: while all nodes are down');
    this.#forgottenFrom = Math.min(this.#forgottenFrom, copiedAt);
    this.#forgottenTo = this.#world.scheduler.now;
    for (const node of [...rolledBack, ...absent]) this.#start(node);
    await this.#pass();
    for (const node of random.shuffle(rest)) {
      if (!node.isUp && random.chance(0.15)) node.wipe(random.pick(['key-index', 'state'] as const));
      this.#start(node);
    }
    await this.#pass();
  }

  /**
   * Stops all nodes gracefully, and restarts one of them from an old copy. The leader must still remember what that
   * node had acknowledged.
   */
  async #rollBackOverRestarts(): Promise<void> {
    const { cluster, scheduler, coverage, judge } = this.#world;
    const random = this.#random.fork('restarts');
    await this.#world.advance(FIRST_LEADER_MS);
    const rolledBack = random.pick(cluster.nodes);
    const copiedAt = scheduler.now;
    const restore = rolledBack.copy();
    await this.#world.advance(random.integer(100, 1600));
    const leader = cluster.nodes.find((node) => node.leads(1));
    if (leader?.node === undefined || leader === rolledBack || !rolledBack.isUp) return;
    const remembered = leader.node.checkPeerLogs(rolledBack, { run: 'f'.repeat(16), indexes: [0] })?.acknowledgedIndex ?? 0;
    for (const node of cluster.nodes) node.shutDown(() => undefined);
    const isDown = () => cluster.nodes.every((node) => !node.isUp);
    await this.#world.until(scheduler.now + STOPPING_MS, isDown, () => undefined);
    if (!isDown()) return;
    restore();
    this.#forgottenFrom = Math.min(this.#forgottenFrom, copiedAt);
    this.#forgottenTo = scheduler.now;
    for (const node of random.shuffle(cluster.nodes)) this.#start(node);
    await this.#world.advance(SETTLING_MS);
    // As in rpc, each node dials all others, even if it has no message for them.
    rolledBack.reportedLogEnds.isHeardBy(leader.node);
    await this.#world.advance(ANSWER_MS);
    const end = rolledBack.reportedLogEnds.ends?.indexes[0] ?? 0;
    if (end >= remembered || !leader.isUp) return;
    coverage.hit('old copies: detected after all nodes restarted');
    if (!this.#ended.has(rolledBack))
      judge(
        'durability',
        `${rolledBack.id} restarted with a log that ends at ${end}, and was not rejected although ${leader.id} had recorded ${remembered}`,
      );
  }

  /** Usually long enough for an election and some payments. */
  #pass(): Promise<void> {
    return this.#world.advance(this.#random.pick([100, 800, 1600, 2500]));
  }

  #crash(node: SimNode): void {
    if (!node.isUp) return;
    if (this.#random.chance(0.5)) node.kill();
    else node.cutPower('all');
  }

  #start(node: SimNode): void {
    if (!this.#ended.has(node)) node.start();
  }

  #handleEnd(id: string, error: unknown): void {
    const { cluster, coverage, judge } = this.#world;
    const node = cluster.nodes.find((one) => one.id === id);
    if (node !== undefined) this.#ended.add(node);
    if (saysWhoForgot(error)) coverage.hit(`old copies: a node exits with ${(error as Error).name}`);
    else judge('node-failed', `${id} exits without an operator-facing error: ${error instanceof Error ? error.stack : String(error)}`);
  }

  #repeat(everyMs: number, act: () => void): void {
    this.#world.scheduler.after(this.#random.exponential(everyMs), () => {
      if (this.#isOver) return;
      act();
      this.#repeat(everyMs, act);
    });
  }

  /** Submits a new payment, or retries an old one. */
  #pay(): void {
    const { cluster } = this.#world;
    const isOld = this.#payments > 0 && this.#random.chance(0.4);
    const number = isOld ? this.#random.integer(1, this.#payments) : ++this.#payments;
    const node = cluster.nodes.find((one) => one.leads(1)) ?? this.#random.pick(cluster.nodes);
    const door = node.door(1);
    if (door === undefined) return;
    const { submission, key } = this.#payment(number);
    door.process.deliver(() => {
      const stream = door.service.openSubmitStream();
      stream.submit([submission], (_, result) => this.#answered(node, door, { number, key, result }));
    });
  }

  #payment(number: number) {
    const name = Buffer.from(`payment-${number}`);
    return this.#workload.prepare({
      type: 'pay.v1',
      header: 0,
      locks: [{ mode: 'write', name }],
      key: { kind: 'named', bytes: name },
      seen: undefined,
      data: new Uint8Array(0),
      deltas: [{ kind: 'put', key: name, value: Buffer.from('paid') }],
    });
  }

  #answered(node: SimNode, door: Door, answer: { readonly number: number; readonly key: string; readonly result: SubmitResult }): void {
    const { number, key, result } = answer;
    if (result.kind !== 'committed') return;
    this.#acknowledged++;
    if (!result.duplicate || !this.#paid.has(number)) this.#paid.set(number, { key, offset: result.offset, at: this.#world.scheduler.now });
    void this.#ownLog.checkKey(node.id, door, { key, offset: result.offset, by: result.duplicate ? 'a duplicate' : 'a commit' });
  }

  async #readState(node: SimNode): Promise<boolean> {
    const door = node.door(1);
    if (door === undefined) return false;
    const query = { kind: 'range', from: new Uint8Array(0), to: undefined, limit: PAIRS_MAX } as const;
    const answer = await door.service.readState(query, { kind: 'local' }, ANSWER_MS);
    return answer.kind !== 'refused' && this.#ownLog.checkState(node.id, door, answer);
  }

  /**
   * Checks every running node: its whole state, every key that was ever acknowledged, and whether it agrees with its
   * leader.
   */
  async #checkAll(): Promise<void> {
    const { cluster, scheduler, coverage } = this.#world;
    let waiting = 0;
    for (const node of cluster.nodes) {
      waiting++;
      void this.#checkNode(node).then(() => {
        waiting--;
      });
    }
    await this.#world.until(
      scheduler.now + CHECKING_MS,
      () => waiting === 0,
      () => coverage.hit('old copies: a node exits while it is checked'),
    );
  }

  async #checkNode(node: SimNode): Promise<void> {
    const door = node.door(1);
    if (door === undefined) return;
    if (await this.#readState(node)) this.#world.coverage.hit('old copies: the state of a node is checked');
    const { leader } = door.service.status();
    for (const [number, paid] of this.#paid) {
      const found = await door.service.lookup(this.#payment(number).submission.key);
      if (found.kind === 'committed') await this.#ownLog.checkKey(node.id, door, { key: paid.key, offset: found.offset, by: 'a lookup' });
      else if (found.kind === 'not-yet' && leader === node.id) this.#checkLoss(node, paid);
    }
    if (leader !== undefined) await this.#compare(node, leader);
  }

  /** A payment may be lost only if it was acknowledged within the rolled-back period. */
  #checkLoss(node: SimNode, { key, offset, at }: Paid): void {
    this.#world.coverage.hit('old copies: an acknowledged payment is lost');
    if (at >= this.#forgottenFrom && at <= this.#forgottenTo) return;
    this.#world.judge('durability', `${node.id} leads without ${key}, which was acknowledged at ${offset} outside the rolled-back period`);
  }

  /** Checks that a follower has the same history as its leader. */
  async #compare(node: SimNode, leader: string): Promise<void> {
    const other = this.#world.cluster.nodes.find(({ id }) => id === leader)?.door(1);
    const own = node.door(1);
    if (other === undefined || own === undefined || other.service.status().leader !== leader) return;
    const index = Math.min(own.service.status().appliedIndex, other.service.status().appliedIndex);
    const [one, two] = [await own.service.digestAt(index), await other.service.digestAt(index)];
    if (one === undefined || two === undefined) return;
    if (Buffer.compare(one, two) !== 0)
      this.#world.judge('state-machine-safety', `${node.id} follows ${leader}, but their histories differ at entry ${index}`);
  }

  #result(cpu: NodeJS.CpuUsage): SimulationResult {
    const { trace, violation, scheduler, coverage } = this.#world;
    return {
      seed: this.#seed,
      violation,
      digest: trace.digest(),
      events: trace.count,
      lastEvents: trace.tail(),
      plan: this.#plan,
      beyond: true,
      hasOldCopies: true,
      actions: [],
      faultsMs: this.#forgottenTo,
      simulatedMs: scheduler.now,
      cpuMs: (cpu.user + cpu.system) / 1000,
      committed: this.#paid.size,
      acknowledged: this.#acknowledged,
      counts: coverage.counts(),
    };
  }
}

/** A plan without other faults or membership changes. */
function planOf(random: Random): Plan {
  return {
    ...makePlan(random),
    nodes: random.chance(0.8) ? 3 : 5,
    partitions: 1,
    membership: undefined,
    faults: new Set(),
    keyReadMs: 0.3,
    keyWriteMs: 2,
  };
}
