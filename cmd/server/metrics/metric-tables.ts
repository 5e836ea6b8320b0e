// Creates metrics in a registry, and lists those that have one value per partition, with their help texts and sources.

import { Counter, Gauge, Histogram, type Registry } from 'prom-client';
import type { NodeEvent } from '../../../consensus/node/background/events.ts';
import type { PartitionStatus, StorageStatus } from '../../../consensus/ports/service.ts';
import { consequencesOf } from '../../../consensus/vocabulary/fitness.ts';
import type { NodeId } from '../../../consensus/vocabulary/types.ts';
import type { KeyIndexEvent } from '../../../log/keys/run-directory.ts';

/** The status of one partition on this node. */
export interface PartitionReading {
  readonly id: NodeId;
  readonly status: PartitionStatus;
  readonly storage: StorageStatus;
}

export interface PartitionGauge {
  readonly name: string;
  readonly help: string;
  readonly read: (reading: PartitionReading) => number;
}

/** Read at each scrape. */
export const PARTITION_GAUGES: readonly PartitionGauge[] = [
  {
    name: 'ledgerline_has_leader',
    help: '1 if this node knows the leader of the partition, else 0.',
    read: ({ status }) => Number(status.leader !== undefined),
  },
  {
    name: 'ledgerline_is_leader',
    help: '1 if this node leads the partition, else 0.',
    read: ({ status }) => Number(status.role === 'leader'),
  },
  {
    name: 'ledgerline_is_voter',
    help: '1 if this node is a voter of the partition, else 0.',
    read: ({ id, status }) => Number(status.membership.voters.includes(id)),
  },
  {
    name: 'ledgerline_can_serve',
    help: '0 if this node is unfit for a reason that keeps it from serving current data, else 1.',
    read: ({ status }) => Number(consequencesOf(status.unfit?.reason).canServe),
  },
  {
    name: 'ledgerline_paused',
    help: '1 while the partition is paused after a restore, as far as this node has applied the log.',
    read: ({ status }) => Number(status.pause === 'paused'),
  },
  { name: 'ledgerline_term', help: 'Current Raft term on this node.', read: ({ status }) => status.term },
  {
    name: 'ledgerline_applied_offset',
    help: 'Offset of the last committed transaction that this node has applied.',
    read: ({ status }) => status.appliedOffset,
  },
  { name: 'ledgerline_applied_index', help: 'Index of the last applied entry.', read: ({ status }) => status.appliedIndex },
  {
    name: 'ledgerline_committed_index',
    help: 'Index of the last entry that this node knows to be committed.',
    read: ({ status }) => status.commitIndex,
  },
  { name: 'ledgerline_last_index', help: 'Index of the last entry in the log of this node.', read: ({ status }) => status.lastIndex },
  {
    name: 'ledgerline_first_index',
    help: 'Index of the first entry that has not been compacted.',
    read: ({ storage }) => storage.firstIndex,
  },
  {
    name: 'ledgerline_snapshot_index',
    help: 'Index of the newest snapshot; 0 if there is none.',
    read: ({ storage }) => storage.snapshotIndex,
  },
  { name: 'ledgerline_log_bytes', help: 'Size of the log on disk.', read: ({ storage }) => storage.logBytes },
  {
    name: 'ledgerline_damaged_ranges',
    help: 'Ranges of corrupt entries awaiting repair. While there are any, this node cannot be leader.',
    read: ({ storage }) => storage.damage.length,
  },
  {
    name: 'ledgerline_lost_ranges',
    help: 'Ranges of corrupt entries of which no node has an intact copy. They need operator action.',
    read: ({ storage }) => storage.lost.length,
  },
  {
    name: 'ledgerline_unclear_end',
    help: '1 if the log tail is in doubt after a crash and the voters have not yet resolved it, else 0.',
    read: ({ storage }) => Number(storage.claim !== undefined),
  },
  {
    name: 'ledgerline_diverged_nodes',
    help: 'Nodes whose state differed from that of this node at a common snapshot.',
    read: ({ storage }) => storage.diverged.length,
  },
  {
    name: 'ledgerline_voters',
    help: 'Voters in the configuration of the partition on this node.',
    read: ({ status }) => status.membership.voters.length,
  },
  {
    name: 'ledgerline_last_scrub_timestamp_seconds',
    help: 'Time of the last complete scrub of the log for corruption; 0 before the first.',
    read: ({ storage }) => storage.scrubbedAt / 1000,
  },
];

type CoreKind = Extract<NodeEvent, { kind: 'core' }>['event']['kind'];

export interface EventCounter {
  readonly name: string;
  readonly help: string;
  /** The kind of partition event to count. */
  readonly kind: CoreKind | Exclude<NodeEvent['kind'], 'core'> | KeyIndexEvent['kind'];
}

/** Counted when they are logged. */
export const EVENT_COUNTERS: readonly EventCounter[] = [
  { name: 'ledgerline_elections_total', help: 'Elections in which this node was a candidate.', kind: 'became-candidate' },
  { name: 'ledgerline_elections_won_total', help: 'Times that this node became leader.', kind: 'became-leader' },
  {
    name: 'ledgerline_damage_found_total',
    help: 'Ranges of corrupt entries that this node found in its log.',
    kind: 'damage-found',
  },
  {
    name: 'ledgerline_damage_repaired_total',
    help: 'Ranges of corrupt entries repaired from other nodes. An increase can indicate a failing disk.',
    kind: 'repaired',
  },
  {
    name: 'ledgerline_key_blocks_repaired_total',
    help: 'Ranges of corrupt blocks of the key index repaired from other nodes. An increase can indicate a failing disk.',
    kind: 'key-blocks-repaired',
  },
  {
    name: 'ledgerline_snapshots_failed_total',
    help: 'Failed attempts to take a snapshot. The node retries automatically.',
    kind: 'snapshot-failed',
  },
  {
    name: 'ledgerline_write_queue_full_total',
    help: 'Times that the write queue was full and applied backpressure, because the disk was too slow.',
    kind: 'write-queue-full',
  },
];

/** In seconds. The range covers everything from a battery-backed write cache to a hung disk. */
const DURATION_BUCKETS = [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** Functions that create a metric in `registry` from its name, its help text and the names of its labels. */
export function metricFactory(registry: Registry) {
  const registers = [registry];
  return {
    gauge: <Label extends string>(name: string, help: string, ...labelNames: Label[]) => new Gauge({ name, help, labelNames, registers }),
    counter: <Label extends string>(name: string, help: string, ...labelNames: Label[]) =>
      new Counter({ name, help, labelNames, registers }),
    histogram: <Label extends string>(name: string, help: string, ...labelNames: Label[]) =>
      new Histogram({ name, help, labelNames, buckets: DURATION_BUCKETS, registers }),
  };
}
