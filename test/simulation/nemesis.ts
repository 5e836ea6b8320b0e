// Injects the faults that were planned for the run or listed in a script. Then it leaves only one quorum healthy, and
// finally heals everything.

import { Random } from '../../cmd/shared/random.ts';
import type { Action, PlannedAction } from './actions.ts';
import type { LinkConditions } from './client-link.ts';
import { Faults, type FaultsOptions } from './faults.ts';
import { cutBetween } from './links.ts';
import type { NetworkConditions } from './network.ts';
import type { FaultKind } from './plan.ts';
import type { SimNode } from './sim-node.ts';

export interface NemesisOptions extends FaultsOptions {
  readonly network: NetworkConditions;
  readonly clientLinks: LinkConditions;
  readonly random: Random;
  readonly actions: readonly PlannedAction[];
}

/**
 * The ways in which a node stays unavailable. A `deaf` node receives nothing, and a `mute` node's messages are lost.
 */
const WAYS = ['down', 'paused', 'cut off', 'deaf', 'mute'] as const;

export class Nemesis {
  readonly #options: NemesisOptions;
  readonly #faults: Faults;
  readonly #calm: NetworkConditions;
  readonly #calmLinks: LinkConditions;
  readonly #done: Action[] = [];
  #active = true;

  constructor(options: NemesisOptions) {
    this.#options = options;
    this.#faults = new Faults(options);
    this.#calm = { ...options.network };
    this.#calmLinks = { ...options.clientLinks };
    for (const node of options.cluster.all) {
      const random = options.random.fork(`failures of ${node.id}`);
      node.onExpectedFailure = () => this.#faults.failsWithDisk(node, random);
    }
  }

  /** The actions executed so far, for writing a script. */
  get done(): readonly Action[] {
    return this.#done;
  }

  start(): void {
    this.#worsenNetwork();
    const { scheduler, actions } = this.#options;
    const startedAt = scheduler.now;
    for (const action of actions) {
      scheduler.at(startedAt + action.at, () => {
        if (this.#active) this.#complete(action);
      });
    }
  }

  /**
   * Stops the faults, and leaves one quorum of healthy, connected nodes. All other nodes stay down, paused or
   * partitioned. Prefers nodes without known corruption. Returns the nodes of the quorum.
   */
  leaveQuorum(): readonly SimNode[] {
    const { cluster, coverage, trace, scheduler } = this.#options;
    const random = this.#options.random.fork('quorum');
    const shuffled = random.shuffle(cluster.nodes);
    const ranked = [...shuffled.filter(isValid), ...shuffled.filter((node) => !isValid(node))];
    const quorum = this.#options.operator?.quorumOf(ranked) ?? ranked.slice(0, Math.floor(ranked.length / 2) + 1);
    const away = ranked.filter((node) => !quorum.includes(node));
    this.#end(away);
    for (const node of quorum) this.#faults.mend(node);
    for (const node of away) {
      const way = random.pick(WAYS);
      coverage.hit(`quorum phase: a node is ${way}`);
      trace.add(scheduler.now, node.id, 'stays', way);
      this.#keepAway(node, way);
    }
    return quorum;
  }

  /** Stops the faults, heals all links and disks, and starts every stopped node. */
  heal(): void {
    const { cluster, trace, scheduler } = this.#options;
    trace.add(scheduler.now, 'healed');
    this.#end([]);
    for (const node of cluster.nodes) this.#faults.mend(node);
  }

  #end(away: readonly SimNode[]): void {
    this.#active = false;
    this.#faults.end(away);
    const { cluster, network, clientLinks } = this.#options;
    Object.assign(network, this.#calm);
    Object.assign(clientLinks, this.#calmLinks);
    cluster.network.mend();
  }

  #keepAway(node: SimNode, way: (typeof WAYS)[number]): void {
    const { cluster } = this.#options;
    if (way === 'down') {
      if (node.isUp) node.kill();
      return;
    }
    if (way === 'paused') {
      if (node.isUp && !node.isPaused) node.pause();
      return;
    }
    if (!node.isUp) node.start();
    node.resume();
    const ids = cluster.nodes.map(({ id }) => id);
    const ways = { outwards: way !== 'deaf', inwards: way !== 'mute' };
    for (const [from, to] of cutBetween([node.id], ids, ways)) cluster.network.cut(from, to);
  }

  #complete(action: PlannedAction): void {
    const { cluster } = this.#options;
    const random = new Random(action.seed);
    const node = action.node === undefined ? this.#victim(random.fork('victim')) : cluster.node(action.node);
    if (node === undefined) return;
    if (node.standing !== 'member') return;
    this.#done.push({ ...action, node: node.id });
    this.#faults.strike(action.fault, node, random.fork(action.fault));
  }

  #victim(random: Random): SimNode {
    const { cluster, plan } = this.#options;
    const leaders = cluster.nodes.filter((node) => node.leads(1));
    return leaders.length > 0 && random.chance(plan.leaderShare) ? random.pick(leaders) : random.pick(cluster.nodes);
  }

  #worsenNetwork(): void {
    const { network, clientLinks } = this.#options;
    this.#worsen('loss', (random) => {
      network.lossShare = random.between(0.01, 0.3);
    });
    this.#worsen('duplication', (random) => {
      network.duplicateShare = random.between(0.01, 0.4);
    });
    this.#worsen('straggling', (random) => {
      network.straggleShare = random.between(0.01, 0.15);
      network.straggleMs = random.pick([50, 500, 3000]);
    });
    this.#worsen('slow-network', (random) => {
      network.delayMs = random.pick([10, 40]);
    });
    this.#worsen('client-loss', (random) => {
      clientLinks.lossShare = random.between(0.02, 0.3);
    });
    this.#worsen('clocks', () => undefined);
  }

  #worsen(fault: FaultKind, how: (random: Random) => void): void {
    const { plan, random, coverage } = this.#options;
    if (!plan.faults.has(fault)) return;
    coverage.hit(`fault: ${fault}`);
    how(random.fork(fault));
  }
}

/** Whether the node is running with its keys, and without known corruption or a claim. */
function isValid(node: SimNode): boolean {
  return node.isUp && !node.lacksKeys && node.partitions().every(({ damage, claim }) => damage.length === 0 && claim === undefined);
}
