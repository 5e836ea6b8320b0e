// The Prometheus metrics of a feed (docs/reference/metrics.md).
import type { FollowState, PartitionLag } from '@ledgerline/client';
import { Counter, Gauge, Registry } from 'prom-client';

type PartitionGauge = readonly [name: string, help: string, read: (lag: PartitionLag) => number | undefined];

const PARTITION_GAUGES: readonly PartitionGauge[] = [
  ['ledgerline_feed_offset', 'The stored checkpoint.', ({ checkpoint }) => checkpoint],
  ['ledgerline_feed_lag_transactions', 'Committed transactions after the checkpoint, including those filtered out.', ({ lag }) => lag],
  ['ledgerline_feed_lag_seconds', 'Age of the first transaction after the checkpoint.', ({ lagMs }) => lagMs && lagMs / 1000],
];

export class FeedMetrics {
  readonly registry = new Registry();
  readonly #active: Gauge;
  readonly #failures: Counter;
  readonly #partitions: readonly (readonly [Gauge, PartitionGauge[2]])[];

  constructor(feed: string) {
    const registers = [this.registry];
    this.registry.setDefaultLabels({ feed });
    this.#active = new Gauge({
      name: 'ledgerline_feed_active',
      help: '1 if this instance holds the lease and is not retrying.',
      registers,
    });
    this.#failures = new Counter({ name: 'ledgerline_feed_failures_total', help: 'Failures that were retried.', registers });
    this.#partitions = PARTITION_GAUGES.map(([name, help, read]) => [
      new Gauge({ name, help, labelNames: ['partition'], registers }),
      read,
    ]);
  }

  noteState({ kind }: FollowState): void {
    this.#active.set(Number(kind === 'catching-up' || kind === 'live'));
    if (kind === 'retrying') this.#failures.inc();
  }

  /** A value that is unknown has no sample. */
  text(partitions: readonly PartitionLag[]): Promise<string> {
    for (const [gauge, read] of this.#partitions) {
      gauge.reset();
      for (const lag of partitions) {
        const value = read(lag);
        if (value !== undefined) gauge.set({ partition: lag.partition }, value);
      }
    }
    return this.registry.metrics();
  }
}
