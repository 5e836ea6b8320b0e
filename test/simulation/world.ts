// The environment of a history: a simulated cluster with its clients, checkers, trace and scheduler. The caller decides
// which faults occur.

import type { Random } from '../../cmd/shared/random.ts';
import type { TraceRecord } from '../../consensus/core/trace.ts';
import { Ledger } from '../../consensus/ledger/ledger.ts';
import { genesisMembership } from '../../consensus/ports/membership.ts';
import type { Genesis, NodeId } from '../../consensus/vocabulary/types.ts';
import type { HistorySource } from '../../log/backup/history-source.ts';
import { decodeFrame } from '../../rpc/peers/peer-codec.ts';
import { encodeFrame } from '../support/encode-frame.ts';
import { logInFormat2 } from '../support/format-2-writer.ts';
import { SCOPED_CALLERS } from '../support/grant-requests.ts';
import { AccountChecker } from './account-checker.ts';
import { AccountReader } from './account-reader.ts';
import { AccountWorkload } from './account-workload.ts';
import { ArchiveChecker } from './archive-checker.ts';
import { ArchiveStore } from './archive-store.ts';
import { PartitionChecker } from './checkers.ts';
import { Client } from './client.ts';
import { ClientLink, type LinkConditions } from './client-link.ts';
import { TimeChecker } from './clocks.ts';
import { Cluster, firstMembers } from './cluster.ts';
import { ClusterUpgrade } from './cluster-upgrade.ts';
import { CommittedLog } from './committed-log.ts';
import { CommittedMemberships } from './configurations.ts';
import { Coverage } from './coverage.ts';
import { Lanes } from './lanes.ts';
import { type Carry, type NetworkConditions, SimNetwork } from './network.ts';
import { Oracle } from './oracle.ts';
import type { Plan } from './plan.ts';
import { Scheduler } from './scheduler.ts';
import { ScopedReader } from './scoped-reader.ts';
import { ScopedTail } from './scoped-tail.ts';
import { SnapshotChecker } from './snapshot-checker.ts';
import { EPOCH_MS } from './timers.ts';
import { Trace } from './trace.ts';
import type { Report, Violation, ViolationKind } from './violation.ts';
import { Workload } from './workload.ts';

const FORMING_MS = 10_000;
const READ_MS = 120;
/** Short enough that reads often race with changes of a grant. */
const SCOPED_READ_MS = 40;
/** The allowance of a paced history grows in steps of this length, so that clients still race at full speed. */
const PACE_SECONDS = 4;
/** The polling interval of `until`. */
const STEP_MS = 100;

/** One partition of the cluster, with its clients and checkers. */
export interface SimPartition {
  readonly number: number;
  readonly checker: PartitionChecker;
  readonly oracle: Oracle;
  readonly workload: Workload;
  readonly clients: readonly Client[];
  readonly links: readonly ClientLink[];
}

export interface WorldOptions {
  readonly plan: Plan;
  readonly random: Random;
  readonly print?: ((line: string) => void) | undefined;
  readonly invariants: 'all' | 'cheap';
  readonly beyond: boolean;
  /** Gets the records of every step of every node, in the order in which they happen. */
  readonly onStep?: ((records: readonly TraceRecord[]) => void) | undefined;
  /** Disables the simulator's own checkers, because an external checker validates the history. */
  readonly isUnjudged?: boolean;
  /** See `SimNodeOptions.onEnded`. */
  readonly onEnded?: ((node: NodeId, error: unknown) => void) | undefined;
  /** The scheduler of another world, if both share their time. */
  readonly scheduler?: Scheduler;
}

export class World {
  readonly plan: Plan;
  readonly scheduler: Scheduler;
  readonly trace: Trace;
  readonly coverage = new Coverage();
  readonly cluster: Cluster;
  readonly checkers = new Map<number, PartitionChecker>();
  readonly #snapshotCheckers = new Map<number, SnapshotChecker>();
  readonly #timeCheckers: TimeChecker[] = [];
  readonly partitions: readonly SimPartition[];
  /** The behaviour of the links. It may be changed at any time. */
  readonly network: NetworkConditions;
  readonly clientLinks: LinkConditions;
  readonly #upgrade: ClusterUpgrade;
  readonly #isUnjudged: boolean;
  #violation: Violation | undefined;

  constructor({ plan, random, print, invariants, beyond, onStep, onEnded, isUnjudged = false, scheduler = new Scheduler() }: WorldOptions) {
    this.plan = plan;
    this.scheduler = scheduler;
    this.#isUnjudged = isUnjudged;
    this.trace = new Trace(print);
    const upgrade = new ClusterUpgrade(plan.format);
    this.#upgrade = upgrade;
    const idsFrom = (first: number, count: number) => Array.from({ length: count }, (_, position) => `n${first + position}` as NodeId);
    const ids = idsFrom(1, plan.nodes);
    const spares = idsFrom(plan.nodes + 1, plan.membership?.spares ?? 0);
    this.network = { delayMs: plan.delayMs, delayMinMs: 0.1, lossShare: 0, duplicateShare: 0, straggleShare: 0, straggleMs: 0 };
    this.clientLinks = { delayMs: plan.delayMs, lossShare: 0 };
    const { trace, coverage, checkers } = this;
    const snapshotCheckers = this.#snapshotCheckers;
    const archiveCheckers = new Map<number, ArchiveChecker>();
    for (let partition = 1; partition <= plan.partitions; partition++) {
      const initial = genesisMembership({ members: firstMembers(ids) }, partition);
      const memberships = new CommittedMemberships({ partition, initial, report: this.report });
      const time = new TimeChecker({ scheduler, report: this.report });
      this.#timeCheckers.push(time);
      const accounts = new AccountChecker({
        report: this.report,
        coverage,
        clock: () => Math.floor(EPOCH_MS + scheduler.now),
        format: (entry) => (entry === undefined ? upgrade.format : upgrade.formatOf(partition, entry)),
      });
      const committed = new CommittedLog(plan.limits, memberships, this.report, accounts, time);
      checkers.set(partition, new PartitionChecker({ nodes: [...ids, ...spares], committed, report: this.report }));
      snapshotCheckers.set(partition, new SnapshotChecker({ committed, report: this.report }));
      archiveCheckers.set(partition, new ArchiveChecker({ committed, scheduler, report: this.report, coverage }));
    }
    const archive =
      plan.archive &&
      new ArchiveStore({
        checkers: archiveCheckers,
        random: random.fork('archive-store'),
        plan: plan.archive,
        coverage,
      });
    const lanes = plan.availability && this.#makeLanes(random.fork('lanes'));
    const network = new SimNetwork({ scheduler, random: random.fork('network'), conditions: this.network, carry: carrier(), lanes });
    this.cluster = new Cluster({
      plan,
      clusterFormat: () => upgrade.format,
      ids,
      spares,
      scheduler,
      random: random.fork('cluster'),
      network,
      checkers,
      snapshotCheckers,
      archive,
      beyond,
      trace,
      report: this.report,
      invariants,
      coverage,
      onStep,
      onEnded,
    });
    this.partitions = [...checkers].map(([number, checker]) => this.#makePartition(number, checker, random.fork(`partition ${number}`)));
  }

  /** The first violation, which stops the simulation. */
  get violation(): Violation | undefined {
    return this.#violation;
  }

  readonly report: Report = (kind: ViolationKind, message: string): void => {
    if (!this.#isUnjudged) this.judge(kind, message);
  };

  /** Like `report`, but also effective with `isUnjudged`. For external checkers. */
  readonly judge: Report = (kind, message) => {
    if (this.#violation !== undefined) return;
    this.#violation = { kind, message };
    this.trace.add(this.scheduler.now, 'VIOLATION', kind);
    this.scheduler.stop();
  };

  /** Bootstraps the cluster, and starts its nodes. `onFormed` is called in between. */
  async form(restore?: { readonly backup: HistorySource; readonly onFormed: (genesis: Genesis) => void }): Promise<void> {
    let formed = false;
    void this.cluster.form(restore?.backup).then(
      (genesis) => {
        formed = true;
        restore?.onFormed(genesis);
        this.scheduler.stop();
      },
      (error: unknown) => this.report('start-failed', `forming: ${error instanceof Error ? error.stack : String(error)}`),
    );
    await this.advance(FORMING_MS);
    if (!formed) this.report('start-failed', 'the cluster did not bootstrap');
    for (const node of this.cluster.nodes) node.start();
    if (this.plan.finalizesAtMs !== undefined) this.scheduler.after(this.plan.finalizesAtMs, () => this.#finalize());
  }

  #finalize(): void {
    this.trace.add(this.scheduler.now, 'cluster', 'finalizes');
    for (const [number, { ledTerms }] of this.checkers) {
      const statuses = this.cluster.all.flatMap((node) => node.door(number)?.service.status() ?? []);
      this.#upgrade.finalize(number, { ledTerms, leaders: statuses.filter(({ role }) => role === 'leader') });
    }
  }

  startClients(): void {
    for (const { clients } of this.partitions) for (const client of clients) client.run();
  }

  stopClients(): void {
    for (const { clients } of this.partitions) for (const client of clients) client.stop();
  }

  /** Advances simulated time by `ms`, unless a violation has occurred. */
  async advance(ms: number): Promise<void> {
    if (this.#violation !== undefined) return;
    const restore = this.plan.format === 2 ? logInFormat2(Ledger.prototype, () => this.#upgrade.format === 2) : undefined;
    try {
      await this.scheduler.run(this.scheduler.now + ms, () => undefined);
    } finally {
      restore?.();
    }
  }

  /** Waits until `condition` holds or a violation occurs. At the deadline, calls `otherwise` once. */
  async until(deadline: number, condition: () => boolean, otherwise: () => void): Promise<void> {
    while (this.#violation === undefined && !condition()) {
      if (this.scheduler.now >= deadline) return otherwise();
      await this.advance(STEP_MS);
    }
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.scheduler.after(ms, resolve));
  }

  /** Whether the timestamps of the last transactions lag behind real time. */
  get isLate(): boolean {
    return this.#timeCheckers.some((checker) => checker.isLate);
  }

  checkTimes(): void {
    for (const checker of this.#timeCheckers) checker.finish();
  }

  /** Called when the checkers know the whole committed log. */
  checkSnapshots(): void {
    for (const checker of this.#snapshotCheckers.values()) checker.finish();
  }

  /** Describes the status of each partition on each node. */
  describe(): string {
    const texts = this.partitions.flatMap(({ number, checker }) => [
      `partition ${number} committed ${checker.committed.lastIndex}`,
      ...this.cluster.nodes.map((node) => {
        const service = node.door(number)?.service;
        if (service === undefined) return `${node.id} down`;
        const { role, term, lastIndex, appliedIndex, unfit } = service.status();
        const { firstIndex, damage, claim, snapshotIndex } = service.storageStatus();
        const damaged = damage.map(({ from, to }) => `${from}..${to}`).join(' ');
        const claimed = claim === undefined ? '' : ` claims ${claim.index}^${claim.term}`;
        return `${node.id} ${role} ${term} log ${firstIndex}..${lastIndex} applied ${appliedIndex} snapshot ${snapshotIndex} damage [${damaged}]${claimed}${unfit === undefined ? '' : ` ${unfit.reason}`}`;
      }),
    ]);
    return texts.join('; ');
  }

  #makeLanes(random: Random): Lanes {
    return new Lanes({
      scheduler: this.scheduler,
      random,
      isRunning: (id) => this.cluster.node(id)?.service?.process.paused === false,
      reportUnreachable: (from, to) => this.cluster.node(from)?.losesConnection(to),
    });
  }

  #makePartition(number: number, checker: PartitionChecker, random: Random): SimPartition {
    const { plan, report, scheduler, coverage } = this;
    const crashes = () => this.cluster.all.reduce((sum, node) => sum + node.crashes, 0);
    const oracle = new Oracle({ checker, report, coverage, crashes });
    const accounts = plan.hasAccounts ? new AccountWorkload(checker.committed, random.fork('accounts'), plan) : undefined;
    const workload = new Workload(plan, random.fork('workload'), accounts);
    const { pacePerSecond = Number.POSITIVE_INFINITY } = plan;
    const { committed } = checker;
    const isAheadOfPace = () =>
      committed.lastOffset - committed.restoredOffset > pacePerSecond * PACE_SECONDS * Math.ceil(scheduler.now / 1000 / PACE_SECONDS);
    const links: ClientLink[] = [];
    const clients = Array.from({ length: plan.clientsPerPartition }, (_, position) => {
      const name = `c${number}.${position + 1}`;
      const forked = random.fork(name);
      const link = new ClientLink({
        scheduler,
        random: forked.fork('link'),
        conditions: this.clientLinks,
        oracle,
        report,
        coverage,
        workload,
        door: (id) => this.cluster.node(id)?.door(number),
        isReconciling: plan.restore !== undefined && position === plan.clientsPerPartition - 1,
        pause: () => committed.pause,
      });
      links.push(link);
      const { thinkMs } = plan;
      const caller = plan.hasGrants ? SCOPED_CALLERS[position] : undefined;
      const readMs = caller === undefined ? READ_MS : SCOPED_READ_MS;
      const accountReader = () => {
        const options = { checker, random: forked.fork('accounts'), report, coverage, hasCards: plan.hasCards === true };
        return caller === undefined
          ? new AccountReader(options)
          : new ScopedReader(caller, { ...options, searchesTags: plan.hasScopedTails === true });
      };
      const tailOptions = { checker, link, nodes: () => this.cluster.ids, report, coverage };
      const tail =
        caller !== undefined && plan.hasScopedTails ? new ScopedTail(caller, { ...tailOptions, random: forked.fork('tail') }) : undefined;
      return new Client({
        name,
        nodes: () => this.cluster.ids,
        link,
        random: forked,
        workload,
        accountReader: plan.hasAccounts ? accountReader() : undefined,
        caller,
        tail,
        checker,
        oracle,
        report,
        thinkMs,
        readMs: plan.availability === undefined ? readMs : thinkMs,
        isAheadOfPace,
        hasArchive: plan.archive !== undefined,
        repeatsOldKeys: plan.keyLimits !== undefined,
      });
    });
    return { number, checker, oracle, workload, clients, links };
  }
}

/**
 * One in this many messages goes through the codec of the real transport. Heartbeats and their replies are sampled
 * less, because they are two thirds of all messages and vary little.
 */
const CARRIED = 4;
const HEARTBEATS_CARRIED = 16;

function carrier(): Carry {
  let heartbeats = 0;
  let others = 0;
  return (message) => {
    const { kind } = message.message;
    const isHeartbeat = kind === 'heartbeat' || kind === 'heartbeat-reply';
    if (isHeartbeat ? heartbeats++ % HEARTBEATS_CARRIED !== 0 : others++ % CARRIED !== 0) return message;
    const [carried] = decodeFrame(encodeFrame([message]));
    if (carried === undefined) throw new Error('a frame lost its message');
    return carried;
  };
}
