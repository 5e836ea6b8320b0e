// Injects the faults of availability-plan.ts. They last until all checks of availability are over.

import type { Random } from '../../cmd/shared/random.ts';
import { defined } from '../../consensus/vocabulary/assert.ts';
import { faultText, type PermanentFault, STORAGE_PARTS } from './availability-plan.ts';
import type { Lanes } from './lanes.ts';
import type { SimNode } from './sim-node.ts';
import type { World } from './world.ts';

const CLOCK_ERROR_MS = 40_000;
const COMPACTION_POLL_MS = 200;

export class PermanentFaults {
  readonly #world: World;
  readonly #random: Random;
  readonly #lanes: Lanes;
  readonly #injected = new Map<SimNode, readonly PermanentFault[]>();

  constructor(world: World, random: Random) {
    this.#world = world;
    this.#random = random;
    this.#lanes = defined(world.cluster.network.lanes, 'the lanes of a history with permanent faults');
  }

  /** Empty for a healthy node. */
  of(node: SimNode): readonly PermanentFault[] {
    return this.#injected.get(node) ?? [];
  }

  inject(node: SimNode, fault: PermanentFault): void {
    const { trace, scheduler } = this.#world;
    const storage = defined(node.storageFaults, 'the storage faults of a node');
    trace.add(scheduler.now, node.id, 'gets the fault', faultText(fault));
    this.#injected.set(node, [...this.of(node), fault]);
    switch (fault.kind) {
      case 'hung':
      case 'slow':
        storage.add({ delayMs: Number.POSITIVE_INFINITY, ...fault, work: STORAGE_PARTS[fault.part] });
        break;
      case 'lost':
        this.#loseLinks(node, fault);
        break;
      case 'slow-links':
        this.#lanes.largeEntryMs = fault.delayMs;
        break;
      case 'full-disk':
        node.freeBytes = 0;
        break;
      case 'loading-keys':
        storage.isLoadingKeys = true;
        if (this.maybeKill(node)) node.start();
        break;
      case 'loading-snapshot':
        storage.add({ work: ['snapshot-load'], delayMs: Number.POSITIVE_INFINITY });
        if (this.maybeKill(node)) this.#startAfterCompaction(node);
        break;
      case 'wrong-clock':
        node.setClockError(this.#random.pick([CLOCK_ERROR_MS, -CLOCK_ERROR_MS]));
        break;
      case 'unreachable-address':
        node.isAddressBlocked = true;
        break;
      case 'dead':
        this.maybeKill(node);
        break;
      case 'frozen':
        node.pause();
        break;
    }
  }

  /** Leaves it to the nemesis to start and resume the nodes. */
  heal(): void {
    this.#lanes.heal();
    for (const node of this.#injected.keys()) {
      node.storageFaults?.heal();
      node.freeBytes = Number.MAX_SAFE_INTEGER;
      node.setClockError(0);
      node.isAddressBlocked = false;
    }
    this.#injected.clear();
  }

  /** Kills a running node. Its peers notice that at once in half of the cases. */
  maybeKill(node: SimNode): boolean {
    if (!node.isUp) return false;
    node.kill();
    if (this.#random.chance(0.5)) this.#world.cluster.disconnect(node.id);
    return true;
  }

  #loseLinks({ id }: SimNode, { what, direction, peers }: PermanentFault & { readonly kind: 'lost' }): void {
    const others = this.#world.cluster.all.filter((other) => other.id !== id);
    for (const other of this.#random.shuffle(others).slice(0, peers)) {
      if (direction !== 'incoming') this.#lanes.lose(what, id, other.id);
      if (direction !== 'outgoing') this.#lanes.lose(what, other.id, id);
    }
  }

  /** Keeps the node down until it needs a snapshot from a leader. */
  #startAfterCompaction(node: SimNode): void {
    const { partitions, cluster, scheduler } = this.#world;
    if (node.isUp || this.of(node).length === 0) return;
    const isCompacted = partitions.some(({ number, checker }) =>
      cluster.nodes.some((other) => other.leads(number) && checker.baseIndex(other.id) > checker.durableIndex(node.id)),
    );
    if (isCompacted) node.start();
    else scheduler.after(COMPACTION_POLL_MS, () => this.#startAfterCompaction(node));
  }
}
