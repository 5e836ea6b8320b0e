// The Prometheus metrics of a node. Gauges are read from the node's status at scrape time, and events are counted when
// they are logged. Only fsync and submit latencies are measured on the hot path.

import { type EventLoopUtilization, performance } from 'node:perf_hooks';
import { collectDefaultMetrics, Registry } from 'prom-client';
import type { NodeEvent, Outage } from '../../../consensus/node/background/events.ts';
import type { Disk } from '../../../consensus/ports/disk.ts';
import type { NodeService } from '../../../consensus/ports/service.ts';
import { DECLINE_REASONS } from '../../../consensus/vocabulary/accounts.ts';
import type { KeyIndexStats } from '../../../log/keys/node-key-index.ts';
import type { KeyIndexEvent } from '../../../log/keys/run-directory.ts';
import type { ClientMeter, RpcEvent } from '../../../rpc/events.ts';
import { partitionsWithoutLeader, whyNotCaughtUp } from '../../../rpc/health/health.ts';
import { VERSION } from '../../../rpc/version.ts';
import { EVENT_COUNTERS, metricFactory, PARTITION_GAUGES, type PartitionReading } from './metric-tables.ts';
import { timedDisk } from './timed-disk.ts';
import { type TlsMetricSource, tlsMetrics } from './tls-metrics.ts';

/** The sampling interval for event-loop delay. Each sample wakes an idle node. */
const EVENT_LOOP_SAMPLE_MS = 50;

/** The sources that are read at each scrape. */
export interface MetricSources {
  readonly node: NodeService;
  readonly keyIndexStats?: () => KeyIndexStats;
  /** The RPC name of each open client stream. */
  readonly openStreams: () => readonly string[];
  /** The numbers of queued and of dropped audit log lines. */
  readonly audit?: { readonly waiting: number; readonly missing: number };
  /** The version of each connected peer. */
  readonly peerVersions?: () => readonly (string | undefined)[];
}

export class NodeMetrics {
  /** The node's own metrics, from which docs/reference/metrics.md is generated. */
  readonly registry = new Registry();
  /** The standard Node.js process metrics. */
  readonly #processRegistry = new Registry();
  readonly #create = metricFactory(this.registry);
  readonly #partitions = PARTITION_GAUGES.map(({ read, name, help }) => ({ read, gauge: this.#create.gauge(name, help, 'partition') }));
  readonly #events = EVENT_COUNTERS.map(({ kind, name, help }) => ({ kind, counter: this.#create.counter(name, help, 'partition') }));
  readonly #ready = this.#create.gauge('ledgerline_ready', '1 if this node knows the leader of every partition, else 0.');
  readonly #outage = this.#create.gauge(
    'ledgerline_outage',
    '1 while this node sees the partition unable to commit; absent otherwise. ' +
      '`why` is no-leader, or not-acknowledged: this node is the leader, and too few voters complete their writes.',
    'partition',
    'why',
  );
  readonly #lag = this.#create.gauge(
    'ledgerline_follower_lag_entries',
    'Entries that are not yet durable on a follower. Reported by the leader.',
    'partition',
    'follower',
  );
  readonly #active = this.#create.gauge(
    'ledgerline_follower_active',
    '1 if a follower responded within the last election timeout, else 0. Reported by the leader.',
    'partition',
    'follower',
  );
  readonly #linkStalled = this.#create.gauge(
    'ledgerline_follower_link_stalled',
    '1 if the network loses some of the traffic with a follower, such as all large packets, else 0. Reported by the leader.',
    'partition',
    'follower',
  );
  readonly #unfit = this.#create.gauge(
    'ledgerline_unfit_seconds',
    'How long this node has been unfit without interruption; absent while it is fit. `reason` is the current reason.',
    'partition',
    'reason',
  );
  readonly #keyFetchStalled = this.#create.gauge(
    'ledgerline_key_fetch_stalled_seconds',
    'Time since the fetch of missing keys last made progress; absent while this node has all keys.',
    'partition',
  );
  readonly #freeBytes = this.#create.gauge('ledgerline_disk_free_bytes', 'Free space of the file system with the data directory.');
  readonly #full = this.#create.gauge(
    'ledgerline_disk_full',
    '1 if less than storage.spaceReserve is free, else 0. A node with a full disk refuses transactions.',
  );
  readonly #clock = this.#create.gauge(
    'ledgerline_clock_difference_seconds',
    'Clock skew of the node `about`: positive if ahead, negative if behind. Present only for skewed clocks. ' +
      '`than` is the reference: the majority, or another node if there is no majority.',
    'about',
    'than',
  );
  readonly #ahead = this.#create.gauge(
    'ledgerline_time_ahead_seconds',
    'How far the timestamp of the last transaction is in the future. Absent if it is not.',
    'partition',
  );
  readonly #streams = this.#create.gauge(
    'ledgerline_client_streams',
    'Open client streams. `call` is submit, tail, or a backup read.',
    'call',
  );
  readonly #refusals = this.#create.counter(
    'ledgerline_refusals_total',
    'Transactions that this node refused, by error code.',
    'partition',
    'code',
  );
  readonly #submits = this.#create.histogram(
    'ledgerline_submit_duration_seconds',
    'Submit latency on the leader, from arrival to the response after commit.',
    'partition',
  );
  readonly #syncs = this.#create.histogram('ledgerline_sync_duration_seconds', 'Latency of fsync calls and synchronous writes.');
  readonly #busy = this.#create.counter(
    'ledgerline_event_loop_busy_seconds_total',
    'Time that the event loop was busy. A rate of 1 means saturation.',
  );
  readonly #auditWaiting = this.#create.gauge(
    'ledgerline_audit_lines_waiting',
    'Audit log lines buffered in memory. A persistent backlog means that the disk is full or too slow.',
  );
  readonly #auditMissing = this.#create.counter(
    'ledgerline_audit_lines_missing_total',
    'Audit log lines dropped because the buffer was full.',
  );
  readonly #otherVersions = this.#create.gauge('ledgerline_nodes_of_other_versions', 'Connected peers that run a different version.');
  readonly #rolledBack = this.#create.counter(
    'ledgerline_rolled_back_nodes_total',
    'Times that this node refused a peer that had lost acknowledged entries.',
  );
  readonly #readTls = tlsMetrics(this.registry);
  readonly #readAccounts = accountMetrics(this.registry);
  readonly #readArchive = archiveMetrics(this.registry);
  readonly #readKeyIndex = keyIndexMetrics(this.registry);
  readonly #loopAtStart: EventLoopUtilization = performance.eventLoopUtilization();
  /** The partitions that cannot commit, with the reason. */
  readonly #outages = new Map<number, Outage['why']>();
  #sources: MetricSources | undefined;
  #waitingFor = (): string => '';
  #tlsSource: TlsMetricSource = { isProtected: true, certificateExpiry: () => undefined, expiresSoon: () => false };

  /** Records the latency and the refusals of client submits. */
  readonly meter: ClientMeter = {
    received: (partition) => this.#submits.startTimer({ partition }),
    refused: (partition, code) => this.#refusals.inc({ partition, code }),
  };

  /** `node` is this node's id, which labels every metric. */
  constructor(node: string) {
    for (const registry of [this.registry, this.#processRegistry]) registry.setDefaultLabels({ node });
    this.#create.gauge('ledgerline_build_info', 'Always 1. `version` is the Ledgerline version.', 'version').set({ version: VERSION }, 1);
    collectDefaultMetrics({ register: this.#processRegistry, eventLoopMonitoringPrecision: EVENT_LOOP_SAMPLE_MS });
  }

  /** Sets the source of the TLS metrics. */
  protect(protection: TlsMetricSource): void {
    this.#tlsSource = protection;
  }

  /** Sets the source of what bootstrap is waiting for, which is empty afterwards. */
  forming(waitingFor: () => string): void {
    this.#waitingFor = waitingFor;
  }

  /** Starts reading from the node, once it is serving. */
  serve(sources: MetricSources): void {
    this.#sources = sources;
    // Initialize the counters to 0, because Prometheus misses the first increase of a new series.
    for (let partition = 1; partition <= sources.node.genesis.partitions; partition++)
      for (const { counter } of this.#events) counter.inc({ partition }, 0);
  }

  /** Stops reading from the node, which is shutting down. */
  stopping(): void {
    this.#sources = undefined;
  }

  handleNodeEvent(event: NodeEvent | KeyIndexEvent): void {
    const kind = event.kind === 'core' ? event.event.kind : event.kind;
    if (event.kind === 'outage') for (const partition of event.partitions) this.#outages.set(partition, event.why);
    if (event.kind === 'outage-over') for (const partition of event.partitions) this.#outages.delete(partition);
    if (!('partition' in event)) return;
    for (const one of this.#events) if (one.kind === kind) one.counter.inc({ partition: event.partition });
  }

  handleRpcEvent(event: RpcEvent): void {
    if (event.kind === 'peer-refused' && event.refusal.code === 'ROLLED_BACK') this.#rolledBack.inc();
  }

  /** Wraps the disk to measure its fsync latency. */
  timed(disk: Disk): Disk {
    return timedDisk(disk, (seconds) => this.#syncs.observe(seconds));
  }

  /** The reason why this node is not ready, or `undefined` if it is. */
  whyNotReady(): string | undefined {
    if (this.#sources === undefined) {
      const waits = this.#waitingFor();
      return `this node does not serve clients: it is starting or stopping${waits === '' ? '' : `. It is waiting for ${waits}`}`;
    }
    const partitions = partitionsWithoutLeader(this.#sources.node);
    return partitions.length === 0 ? undefined : `this node has no known leader for partition ${partitions.join(', ')}`;
  }

  /** The reason why this node is not caught up, or `undefined` if it is. */
  async whyNotCaughtUp(): Promise<string | undefined> {
    return this.whyNotReady() ?? whyNotCaughtUp(this.#sources?.node);
  }

  /** All metrics in the Prometheus text format. */
  async text(): Promise<string> {
    this.#read();
    // prom-client has three gauges named `_total`, which Prometheus reserves for counters. Declaring them untyped keeps
    // their names.
    const processMetrics = (await this.#processRegistry.metrics()).replace(/^(# TYPE \w+_total) gauge$/gm, '$1 untyped');
    return `${await this.registry.metrics()}\n${processMetrics}`;
  }

  #read(): void {
    this.#busy.reset();
    this.#busy.inc(performance.eventLoopUtilization(this.#loopAtStart).active / 1000);
    this.#ready.set(Number(this.whyNotReady() === undefined));
    this.#readTls(this.#tlsSource);
    this.#readAccounts(this.#sources?.node);
    this.#readKeyIndex(this.#sources?.keyIndexStats?.());
    this.#keyFetchStalled.reset();
    for (const gauge of [this.#outage, this.#lag, this.#active, this.#linkStalled, this.#unfit, this.#clock, this.#ahead, this.#streams])
      gauge.reset();
    for (const { gauge } of this.#partitions) gauge.reset();
    const readings = readingsOf(this.#sources?.node);
    this.#readArchive(readings);
    if (this.#sources === undefined) return;
    const { node, openStreams, audit, peerVersions } = this.#sources;
    this.#otherVersions.set((peerVersions?.() ?? []).filter((version) => version !== VERSION).length);
    this.#auditWaiting.set(audit?.waiting ?? 0);
    this.#auditMissing.reset();
    this.#auditMissing.inc(audit?.missing ?? 0);
    for (const reading of readings) this.#readPartition(reading);
    for (const [partition, why] of this.#outages) this.#outage.set({ partition, why }, 1);
    const { differences, ahead } = node.clocks();
    for (const { node: about, than = 'majority', aheadMs } of differences) this.#clock.set({ about, than }, aheadMs / 1000);
    for (const { partition, aheadMs } of ahead) this.#ahead.set({ partition }, aheadMs / 1000);
    for (const call of ['submit', 'tail']) this.#streams.set({ call }, 0);
    for (const call of openStreams()) this.#streams.inc({ call });
  }

  #readPartition(reading: PartitionReading): void {
    const { status, storage } = reading;
    const { partition, followers, lastIndex, unfit } = status;
    if (unfit !== undefined) this.#unfit.set({ partition, reason: unfit.reason }, unfit.forMs / 1000);
    if (unfit?.missingKeys !== undefined) this.#keyFetchStalled.set({ partition }, unfit.missingKeys.stalledMs / 1000);
    for (const { read, gauge } of this.#partitions) gauge.set({ partition }, read(reading));
    for (const { id: follower, matchIndex, isActive, isLinkStalled = false } of followers) {
      this.#lag.set({ partition, follower }, lastIndex - matchIndex);
      this.#active.set({ partition, follower }, Number(isActive));
      this.#linkStalled.set({ partition, follower }, Number(isLinkStalled));
    }
    // All partitions are on one disk.
    this.#freeBytes.set(storage.freeBytes);
    this.#full.set(Number(storage.isFull));
  }
}

function readingsOf(node: NodeService | undefined): PartitionReading[] {
  if (node === undefined) return [];
  const services = Array.from({ length: node.genesis.partitions }, (_, at) => node.partition(at + 1) ?? []).flat();
  return services.map((service) => ({ id: node.id, status: service.status(), storage: service.storageStatus() }));
}

/**
 * Registers the key index metrics, which are totals over all partitions, and returns the function that updates them.
 * There are no series until the node is serving.
 */
function keyIndexMetrics(registry: Registry): (stats: KeyIndexStats | undefined) => void {
  const create = metricFactory(registry);
  const gauge = (field: keyof KeyIndexStats, name: string, help: string) => ({ field, metric: create.gauge(name, help) });
  const gauges = [
    gauge('keys', 'ledgerline_key_index_keys', 'Named keys and derived account records in the sorted runs of the key index.'),
    gauge('runs', 'ledgerline_key_index_runs', 'Sorted runs of the key index. The number keeps growing if merges lack disk space.'),
    gauge('waitingMerges', 'ledgerline_key_index_waiting_merges', 'Merges of the key index that are waiting for disk space.'),
    gauge('diskBytes', 'ledgerline_key_index_disk_bytes', 'Size of the sorted runs on disk.'),
    gauge('memoryBytes', 'ledgerline_key_index_memory_bytes', 'Memory of the filters and block indexes of the sorted runs.'),
    gauge('memoryLimitBytes', 'ledgerline_key_index_memory_limit_bytes', 'The setting storage.keyMemory, or its default.'),
    gauge(
      'memoryNeededBytes',
      'ledgerline_key_index_memory_needed_bytes',
      'Memory that all filters and block indexes would take. While it exceeds the memory in use, new keys cost disk reads.',
    ),
    gauge('levelKeys', 'ledgerline_key_index_level_keys', 'Keys in the index of cluster format 1; 0 once they have migrated to runs.'),
  ];
  return (stats) => {
    for (const { field, metric } of gauges) {
      if (stats === undefined) metric.remove();
      else metric.set(stats[field]);
    }
  };
}

/**
 * Registers the metrics of accounts, and returns the function that updates them. There are no series until the node is
 * serving. Every node counts what it has applied, so the nodes of a cluster report the same transfers.
 */
function accountMetrics(registry: Registry): (node: NodeService | undefined) => void {
  const { gauge, counter } = metricFactory(registry);
  const accounts = gauge('ledgerline_accounts', 'Accounts, including frozen and closed ones.', 'partition');
  const holds = gauge('ledgerline_account_open_holds', 'Holds that are not yet captured, released or expired.', 'partition');
  const memory = gauge('ledgerline_account_memory_bytes', 'Estimated memory of the accounts and open holds.', 'partition');
  const limit = gauge(
    'ledgerline_account_memory_limit_bytes',
    'The limit for the account memory of all partitions: accounts.memory, or less if the node lacks the memory.',
  );
  const transfers = counter(
    'ledgerline_account_transfers_total',
    'Applied transactions with at least one posted leg. Every node counts them, including during log replay at startup.',
    'partition',
  );
  const legs = counter('ledgerline_account_legs_total', 'Posted legs of the applied transactions.', 'partition');
  const forced = counter('ledgerline_account_forced_legs_total', 'Posted legs that were forced, and so ignored limits.', 'partition');
  const declines = counter('ledgerline_account_declines_total', 'Applied declines. Retries are not counted.', 'partition', 'reason');
  return (node) => {
    for (const metric of [accounts, holds, memory, transfers, legs, forced, declines]) metric.reset();
    limit.remove();
    for (let partition = 1; node !== undefined && partition <= node.genesis.partitions; partition++) {
      const stats = node.partition(partition)?.accountStats();
      if (stats === undefined) continue;
      accounts.set({ partition }, stats.accounts);
      holds.set({ partition }, stats.openHolds);
      memory.set({ partition }, stats.memoryBytes);
      limit.set(stats.memoryBytesMax);
      transfers.inc({ partition }, stats.transfers);
      legs.inc({ partition }, stats.legs);
      forced.inc({ partition }, stats.forcedLegs);
      // Initialize every series to 0, because Prometheus misses the first increase of a new series.
      for (const reason of DECLINE_REASONS) if (reason !== undefined) declines.inc({ partition, reason }, stats.declines.get(reason) ?? 0);
    }
  };
}

/**
 * Registers the metrics of the archive. A node without an archive has no series. Every node reports what it knows,
 * so followers trail the leader.
 */
function archiveMetrics(registry: Registry): (readings: readonly PartitionReading[]) => void {
  const { gauge, counter } = metricFactory(registry);
  const lag = gauge(
    'ledgerline_archive_lag_seconds',
    'How long the oldest transaction that this node does not know to be archived has waited; 0 if there is none. ' +
      'Like all archive metrics, it is absent without an archive, unless the source of a restore is unavailable.',
    'partition',
  );
  const offset = gauge(
    'ledgerline_archive_offset',
    'Last offset that this node knows to be archived; 0 until the store has responded.',
    'partition',
  );
  const restorable = gauge(
    'ledgerline_archive_restorable_offset',
    'Last offset that a restore from the archive would reach; absent while this node does not know it. The leader is the best informed.',
    'partition',
  );
  const failing = gauge(
    'ledgerline_archive_failing',
    '1 while this node cannot archive, or finds that the archive cannot restore all history, else 0.',
    'partition',
  );
  const failures = counter('ledgerline_archive_failures_total', 'Failed attempts to archive. The node retries automatically.', 'partition');
  const packing = counter('ledgerline_archive_packing_failures_total', 'Failed attempts to write packs or stored balances.', 'partition');
  const uploaded = counter('ledgerline_archive_uploaded_bytes_total', 'Bytes that this node uploaded to the archive.', 'partition');
  return (readings) => {
    for (const metric of [lag, offset, restorable, failing, failures, packing, uploaded]) metric.reset();
    for (const reading of readings) {
      const [{ partition }, status] = [reading.status, reading.storage.archive];
      if (status === undefined) continue;
      lag.set({ partition }, status.lagMs / 1000);
      offset.set({ partition }, status.offset ?? 0);
      if (status.restorableOffset !== undefined) restorable.set({ partition }, status.restorableOffset);
      failing.set({ partition }, Number(status.failure !== undefined));
      failures.inc({ partition }, status.failures);
      packing.inc({ partition }, status.packingFailures ?? 0);
      uploaded.inc({ partition }, status.uploadedBytes);
    }
  };
}
