// Everything that a node tells Prometheus. What the node's status says is read when somebody asks. Events are counted
// where they are logged. Only the times of syncs and submits are taken while they happen.

import { type EventLoopUtilization, performance } from 'node:perf_hooks';
import { Counter, collectDefaultMetrics, Gauge, Histogram, Registry } from 'prom-client';
import type { NodeEvent, Outage } from '../../consensus/node/background/events.ts';
import type { Disk } from '../../consensus/ports/disk.ts';
import type { NodeService } from '../../consensus/ports/service.ts';
import type { ClientMeter, RpcEvent } from '../../rpc/events.ts';
import { isCaughtUp, partitionsWithoutLeader } from '../../rpc/health/health.ts';
import { VERSION } from '../../rpc/version.ts';
import { EVENT_COUNTERS, PARTITION_GAUGES, type PartitionReading } from './tables.ts';
import { timedDisk } from './timed-disk.ts';
import { type Protection, tlsMetrics } from './tls-metrics.ts';

/** Seconds: from a disk with a cache that survives a power cut to one that hangs. */
const DURATION_BUCKETS = [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
/** Milliseconds between two looks at the event loop. Each look wakes an idle node up. */
const EVENT_LOOP_LOOK_MS = 50;

/** What is read at each scrape. */
export interface Measured {
  readonly node: NodeService;
  /** The name of the call of each open stream of a client. */
  readonly openStreams: () => readonly string[];
  /** Lines that are not in the audit log yet, and those that never will be. */
  readonly audit?: { readonly waiting: number; readonly missing: number };
  /** The version of each connected node; nodes of the first release do not say theirs. */
  readonly peerVersions?: () => readonly (string | undefined)[];
}

export class NodeMetrics {
  /** All metrics of the node itself: docs/operating/metrics.md is made from them. */
  readonly registry = new Registry();
  /** Of the process: what every program on Node.js has. */
  readonly #processRegistry = new Registry();
  readonly #partitions = PARTITION_GAUGES.map(({ read, ...names }) => ({ read, gauge: this.#gauge(names, 'partition') }));
  readonly #events = EVENT_COUNTERS.map(({ kind, ...names }) => ({ kind, counter: this.#counter(names, 'partition') }));
  readonly #ready = this.#gauge({ name: 'ledgerline_ready', help: '1 if this node knows the leader of every partition, else 0.' });
  readonly #outage = this.#gauge(
    {
      name: 'ledgerline_outage',
      help:
        '1 while nothing commits, as far as this node can see. Only then is it there. ' +
        '`why` is no-leader, or not-acknowledged: this node leads, and too few disks answer.',
    },
    'partition',
    'why',
  );
  readonly #lag = this.#gauge(
    { name: 'ledgerline_follower_lag_entries', help: 'Entries that a follower does not have on its disk yet. Only the leader has it.' },
    'partition',
    'follower',
  );
  readonly #active = this.#gauge(
    {
      name: 'ledgerline_follower_active',
      help: '1 if a follower answered within the last election timeout, else 0. Only the leader has it.',
    },
    'partition',
    'follower',
  );
  readonly #freeBytes = this.#gauge({
    name: 'ledgerline_disk_free_bytes',
    help: 'Free space of the file system with the data directory.',
  });
  readonly #full = this.#gauge({
    name: 'ledgerline_disk_full',
    help: '1 if less than storage.spaceReserve is free, else 0. Such a node takes no transactions.',
  });
  readonly #clock = this.#gauge(
    {
      name: 'ledgerline_clock_difference_seconds',
      help:
        'How far the clock of a node is ahead, below 0: late. Only wrong clocks have it. ' +
        '`than` is the majority, or a node, if nobody can say which of the two is right.',
    },
    'about',
    'than',
  );
  readonly #ahead = this.#gauge(
    {
      name: 'ledgerline_time_ahead_seconds',
      help: 'How long new transactions will get the time of the last one, which is in the future. Only then is it there.',
    },
    'partition',
  );
  readonly #streams = this.#gauge(
    { name: 'ledgerline_client_streams', help: 'Open streams of clients. `call` is submit, tail, or one that reads for a backup.' },
    'call',
  );
  readonly #refusals = this.#counter(
    { name: 'ledgerline_refusals_total', help: 'Transactions that this node refused. `code` says why.' },
    'partition',
    'code',
  );
  readonly #submits = this.#histogram(
    {
      name: 'ledgerline_submit_duration_seconds',
      help: 'From the arrival of transactions at the leader until they are committed and answered.',
    },
    'partition',
  );
  readonly #syncs = this.#histogram({
    name: 'ledgerline_sync_duration_seconds',
    help: 'How long the disk takes for a synced write or a sync.',
  });
  readonly #busy = this.#counter({
    name: 'ledgerline_event_loop_busy_seconds_total',
    help: 'Time in which the event loop had work. At one second a second the node can do no more.',
  });
  readonly #auditWaiting = this.#gauge({
    name: 'ledgerline_audit_lines_waiting',
    help: 'Lines that are not in the audit log yet. If they stay, its disk is full or too slow.',
  });
  readonly #auditMissing = this.#counter({
    name: 'ledgerline_audit_lines_missing_total',
    help: 'Lines that will never be in the audit log, since too many waited for its disk.',
  });
  readonly #otherVersions = this.#gauge({
    name: 'ledgerline_nodes_of_other_versions',
    help: 'Nodes that are connected to this one and run another version.',
  });
  readonly #rolledBack = this.#counter({
    name: 'ledgerline_rolled_back_nodes_total',
    help: 'Times that this node refused another one because that one has forgotten what it acknowledged.',
  });
  readonly #readTls = tlsMetrics(this.registry);
  readonly #loopAtStart: EventLoopUtilization = performance.eventLoopUtilization();
  /** Partitions that stand still, and why. */
  readonly #standing = new Map<number, Outage['why']>();
  #measured: Measured | undefined;
  #protection: Protection = { isProtected: true, certificateEnd: () => undefined, endsSoon: () => false };

  /** Takes what clients are answered. */
  readonly meter: ClientMeter = {
    received: (partition) => this.#submits.startTimer({ partition }),
    refused: (partition, code) => this.#refusals.inc({ partition, code }),
  };

  /** `node`: the id of this node, which every metric has as a label. */
  constructor(node: string) {
    for (const registry of [this.registry, this.#processRegistry]) registry.setDefaultLabels({ node });
    this.#gauge({ name: 'ledgerline_build_info', help: 'Always 1. `version` is that of the program.' }, 'version').set(
      { version: VERSION },
      1,
    );
    collectDefaultMetrics({ register: this.#processRegistry, eventLoopMonitoringPrecision: EVENT_LOOP_LOOK_MS });
  }

  /** How the ports of the node are protected. */
  protect(protection: Protection): void {
    this.#protection = protection;
  }

  /** From now on there is a node to read from. */
  serve(measured: Measured): void {
    this.#measured = measured;
    // Prometheus sees no increase in a counter that is there only after its first event.
    for (let partition = 1; partition <= measured.node.genesis.partitions; partition++)
      for (const { counter } of this.#events) counter.inc({ partition }, 0);
  }

  /** The node closes: nothing is read from it any more. */
  stopping(): void {
    this.#measured = undefined;
  }

  handleNodeEvent(event: NodeEvent): void {
    const kind = event.kind === 'core' ? event.event.kind : event.kind;
    if (event.kind === 'outage') for (const partition of event.partitions) this.#standing.set(partition, event.why);
    if (event.kind === 'outage-over') for (const partition of event.partitions) this.#standing.delete(partition);
    if (!('partition' in event)) return;
    for (const one of this.#events) if (one.kind === kind) one.counter.inc({ partition: event.partition });
  }

  handleRpcEvent(event: RpcEvent): void {
    if (event.kind === 'peer-refused' && event.refusal.code === 'ROLLED_BACK') this.#rolledBack.inc();
  }

  /** The same disk, whose syncs are measured. */
  timed(disk: Disk): Disk {
    return timedDisk(disk, (seconds) => this.#syncs.observe(seconds));
  }

  /** Why this node is not ready; `undefined`: it is. */
  whyNotReady(): string | undefined {
    if (this.#measured === undefined) return 'this node does not serve clients: it is starting, or it stops';
    const partitions = partitionsWithoutLeader(this.#measured.node);
    return partitions.length === 0 ? undefined : `this node knows no leader of partition ${partitions.join(', ')}`;
  }

  /** Why another node must not be stopped in reliance on this one; `undefined`: it may be. */
  async whyNotCaughtUp(): Promise<string | undefined> {
    const why = this.whyNotReady();
    if (why !== undefined || (await isCaughtUp(this.#measured?.node))) return why;
    return 'this node lacks something that is committed, or room on its disk';
  }

  /** All metrics as Prometheus reads them. */
  async text(): Promise<string> {
    this.#read();
    // prom-client has three gauges named `_total`, which Prometheus reserves for counters. Untyped, they keep the name.
    const ofProcess = (await this.#processRegistry.metrics()).replace(/^(# TYPE \w+_total) gauge$/gm, '$1 untyped');
    return `${await this.registry.metrics()}\n${ofProcess}`;
  }

  #read(): void {
    this.#busy.reset();
    this.#busy.inc(performance.eventLoopUtilization(this.#loopAtStart).active / 1000);
    this.#ready.set(Number(this.whyNotReady() === undefined));
    this.#readTls(this.#protection);
    for (const gauge of [this.#outage, this.#lag, this.#active, this.#clock, this.#ahead, this.#streams]) gauge.reset();
    for (const { gauge } of this.#partitions) gauge.reset();
    if (this.#measured === undefined) return;
    const { node, openStreams, audit, peerVersions } = this.#measured;
    this.#otherVersions.set((peerVersions?.() ?? []).filter((version) => version !== VERSION).length);
    this.#auditWaiting.set(audit?.waiting ?? 0);
    this.#auditMissing.reset();
    this.#auditMissing.inc(audit?.missing ?? 0);
    for (let partition = 1; partition <= node.genesis.partitions; partition++) {
      const service = node.partition(partition);
      if (service !== undefined) this.#readPartition({ status: service.status(), storage: service.storageStatus() });
    }
    for (const [partition, why] of this.#standing) this.#outage.set({ partition, why }, 1);
    const { differences, ahead } = node.clocks();
    for (const { node: about, than = 'majority', aheadMs } of differences) this.#clock.set({ about, than }, aheadMs / 1000);
    for (const { partition, aheadMs } of ahead) this.#ahead.set({ partition }, aheadMs / 1000);
    for (const call of ['submit', 'tail']) this.#streams.set({ call }, 0);
    for (const call of openStreams()) this.#streams.inc({ call });
  }

  #readPartition(reading: PartitionReading): void {
    const { status, storage } = reading;
    const { partition, followers, lastIndex } = status;
    for (const { read, gauge } of this.#partitions) gauge.set({ partition }, read(reading));
    for (const { id: follower, matchIndex, isActive } of followers) {
      this.#lag.set({ partition, follower }, lastIndex - matchIndex);
      this.#active.set({ partition, follower }, Number(isActive));
    }
    // All partitions are on one disk.
    this.#freeBytes.set(storage.freeBytes);
    this.#full.set(Number(storage.isFull));
  }

  #gauge<Label extends string>(names: Names, ...labelNames: Label[]): Gauge<Label> {
    return new Gauge({ ...names, labelNames, registers: [this.registry] });
  }

  #counter<Label extends string>(names: Names, ...labelNames: Label[]): Counter<Label> {
    return new Counter({ ...names, labelNames, registers: [this.registry] });
  }

  #histogram<Label extends string>(names: Names, ...labelNames: Label[]): Histogram<Label> {
    return new Histogram({ ...names, labelNames, buckets: DURATION_BUCKETS, registers: [this.registry] });
  }
}

interface Names {
  readonly name: string;
  readonly help: string;
}
