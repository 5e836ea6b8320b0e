// The metrics of the archive. Every node reports what it has verified itself, so followers trail the leader.
import type { Registry } from 'prom-client';
import type { ArchiveStatus } from '../../../consensus/ports/archive.ts';
import { metricFactory } from './metric-tables.ts';

export interface ArchiveMetrics {
  /** Removes all series. */
  reset(): void;
  /** Adds the series of a partition. Call it at most once after each `reset`. */
  record(partition: number, status: ArchiveStatus): void;
}

/** Registers the metrics. A node without an archive has no series. */
export function archiveMetrics(registry: Registry): ArchiveMetrics {
  const { gauge, counter } = metricFactory(registry);
  const lag = gauge(
    'ledgerline_archive_lag_seconds',
    'How long the oldest transaction that this node does not know to be archived has waited; 0 if there is none. ' +
      'Like all archive metrics, it is absent without an archive.',
    'partition',
  );
  const offset = gauge(
    'ledgerline_archive_offset',
    'Last offset that this node knows to be archived; 0 until the store has responded.',
    'partition',
  );
  const failing = gauge(
    'ledgerline_archive_failing',
    '1 from a failed attempt to archive until an attempt succeeds, else 0. Meanwhile, the log grows on disk.',
    'partition',
  );
  const failures = counter('ledgerline_archive_failures_total', 'Failed attempts to archive. The node retries automatically.', 'partition');
  const uploaded = counter('ledgerline_archive_uploaded_bytes_total', 'Bytes that this node uploaded to the archive.', 'partition');
  return {
    reset() {
      for (const metric of [lag, offset, failing, failures, uploaded]) metric.reset();
    },
    record(partition, status) {
      lag.set({ partition }, status.lagMs / 1000);
      offset.set({ partition }, status.offset ?? 0);
      failing.set({ partition }, Number(status.failure !== undefined));
      failures.inc({ partition }, status.failures);
      uploaded.inc({ partition }, status.uploadedBytes);
    },
  };
}
