// The faults that cause and interrupt key transfers. Random faults would seldom hit a transfer, so an interruption
// waits until a node reaches the chosen step.
import type { Random } from '../../cmd/shared/random.ts';
import type { FaultsOptions } from './faults.ts';
import { TRANSFER_STEPS, type TransferStep } from './observed-keys.ts';
import type { SimNode } from './sim-node.ts';

/** A late follower restarts after this time, even if the others have not compacted their logs. */
const LATE_MS_MAX = 8000;
const POLL_MS = 200;
/** Pages are this slow while a gap must outlast an election. */
const SLOW_PAGE_MS = 1500;
const ELECTION_MS = 3000;
/** The fraction of interruptions that also prepare the removal of a voter, if the members change. */
const REMOVAL_SHARE = 0.6;
/** The approximate number of disk calls in each step. */
const DISK_CALLS: Readonly<Record<TransferStep, number>> = {
  'records the digest': 7,
  'downloads the snapshot': 14,
  'resets its log': 16,
  'adds a gap': 14,
  'writes a page': 16,
  'rewrites a block': 6,
};

/** The parts of `Faults` that these faults build on. */
export interface BasicFaults {
  isActive(): boolean;
  start(node: SimNode): void;
  /** The node restarts later. */
  cutPower(node: SimNode, random: Random): void;
}

export class KeyFaults {
  readonly #options: FaultsOptions;
  readonly #faults: BasicFaults;
  readonly #interruptions: { readonly step: TransferStep; readonly inject: (node: SimNode) => void }[] = [];
  /** Set while the removal of a voter waits for a transfer of another voter. */
  #removal: Random | undefined;

  constructor(options: FaultsOptions, faults: BasicFaults) {
    this.#options = options;
    this.#faults = faults;
    for (const node of options.cluster.all) if (node.keys !== undefined) node.keys.onStep = (step) => this.#handleStep(node, step);
  }

  /** Stops a follower until the leader has compacted the entries that it needs, if the others are a quorum. */
  makeLate(node: SimNode): void {
    const { cluster, operator, scheduler, coverage } = this.#options;
    const status = node.door(1)?.service.status();
    const down = new Set(cluster.nodes.filter((other) => other === node || !other.isUp).map(({ id }) => id));
    if (status?.role !== 'follower' || !(operator?.isMinority(down) ?? down.size * 2 < cluster.nodes.length)) return;
    coverage.hit('fault: late-follower');
    node.kill();
    const deadline = scheduler.now + LATE_MS_MAX;
    const hasCompacted = (other: SimNode) => other.leads(1) && (other.partitions()[0]?.firstIndex ?? 0) > status.lastIndex + 1;
    const poll = () => {
      if (scheduler.now >= deadline || cluster.nodes.some(hasCompacted)) this.#faults.start(node);
      else this.#after(POLL_MS, poll);
    };
    poll();
  }

  /** Prepares a fault for a later transfer of any node. */
  interrupt(random: Random): void {
    const choice = random.integer(1, 100);
    const step = choice <= 60 ? random.pick(TRANSFER_STEPS) : 'writes a page';
    const inject = (node: SimNode) => {
      if (choice <= 60) this.#cutPower(node, step, random);
      else if (choice <= 80) this.#loseDonor(node, random);
      else this.#forceElection(node);
    };
    this.#interruptions.push({ step, inject });
    if (this.#options.operator !== undefined && random.chance(REMOVAL_SHARE)) this.#removal = random.fork('removal');
  }

  #handleStep(node: SimNode, step: TransferStep): void {
    if (!this.#faults.isActive()) return;
    this.#removeOther(node);
    const at = this.#interruptions.findIndex((interruption) => interruption.step === step);
    if (at >= 0) this.#interruptions.splice(at, 1)[0]?.inject(node);
  }

  #cutPower(node: SimNode, step: TransferStep, random: Random): void {
    let calls = random.integer(1, DISK_CALLS[step]);
    node.disk.onCall = (durationMs) => {
      if (--calls > 0) return;
      node.disk.onCall = undefined;
      this.#after(durationMs * random.fraction(), () => {
        this.#options.coverage.hit(`keys: a power cut while a node ${step}`);
        this.#faults.cutPower(node, random);
      });
    };
  }

  #removeOther(node: SimNode): void {
    const { operator, coverage } = this.#options;
    if (this.#removal === undefined || this.#removal.chance(0.7) || !operator?.maybeRemoveOther(node.id, this.#removal)) return;
    this.#removal = undefined;
    coverage.hit('keys: a removal is requested during a transfer');
  }

  #loseDonor(node: SimNode, random: Random): void {
    const donor = this.#options.cluster.nodes.find(({ id }) => id === node.keys?.donor);
    if (donor !== undefined) this.#after(0, () => this.#stopFor(donor, random.between(POLL_MS, ELECTION_MS)));
  }

  /** Stops the other followers briefly, and then the leader, so that this node has the only current log. */
  #forceElection(node: SimNode): void {
    const { cluster, scheduler, plan } = this.#options;
    const { keys } = node;
    if (keys === undefined) return;
    keys.pageMs = SLOW_PAGE_MS;
    scheduler.after(ELECTION_MS, () => {
      keys.pageMs = plan.keyPageMs ?? 0;
    });
    for (const other of cluster.nodes.filter((each) => each !== node)) {
      if (other.leads(1)) this.#after(2 * POLL_MS, () => this.#stopFor(other, ELECTION_MS));
      else this.#after(0, () => this.#stopFor(other, 2 * POLL_MS));
    }
  }

  #stopFor(node: SimNode, ms: number): void {
    if (!node.isUp) return;
    node.kill();
    this.#options.cluster.disconnect(node.id);
    this.#after(ms, () => this.#faults.start(node));
  }

  /** Does nothing once the faults have ended. The nemesis then starts the nodes. */
  #after(ms: number, act: () => void): void {
    this.#options.scheduler.after(ms, () => {
      if (this.#faults.isActive()) act();
    });
  }
}
