// Finds a complete snapshot from which a backup can start. Nodes with an archive may have only thin snapshots, or
// complete ones that precede their logs. One node is then asked to complete its newest snapshot.

import type { SnapshotInfo } from '../../consensus/vocabulary/types.ts';

/** Pauses between two polls for a requested snapshot: half a second, because each poll queries every node. */
const POLL_PAUSES = 5;
/**
 * Refused requests after which the next node is asked. The count is never reset, so a completion that keeps failing
 * ends the wait. It exceeds 1 because a node also refuses an index whose snapshot it has just replaced.
 */
const REFUSALS_MAX = 10;
/** Failed downloads after which a node of a running cluster is no longer used. */
const DOWNLOAD_FAILURES_MAX = 2;

export interface SnapshotCopy {
  readonly node: string;
  readonly info: SnapshotInfo;
}

/** The newest snapshot of a node, complete or thin. */
export interface NewestSnapshot {
  readonly node: string;
  readonly index: number;
}

export interface LocalLogs {
  /** The first index from which the local logs of the reachable nodes hold every entry. */
  readonly firstIndex: number;
  /** The nodes that are able to complete a snapshot, in order of preference. */
  readonly newest: readonly NewestSnapshot[];
}

/** Completes thin snapshots on request. */
export interface SnapshotCompletion {
  localLogs(partition: number): Promise<LocalLogs>;
  /** Resolves if the node has the complete snapshot, or is completing this or another one. Otherwise rejects. */
  request(partition: number, wanted: NewestSnapshot): Promise<void>;
}

export interface SnapshotSource {
  /** The complete snapshots on all nodes, newest first. */
  snapshots(partition: number): Promise<readonly SnapshotCopy[]>;
  /** Only for a running cluster. */
  readonly completion?: SnapshotCompletion;
}

/** Reported once for a search, when the first node has accepted a request. */
export interface WaitingForSnapshot {
  readonly kind: 'waiting-for-snapshot';
  readonly partition: number;
  readonly node: string;
}

export interface SnapshotSearchOptions {
  readonly source: SnapshotSource;
  readonly pause: () => Promise<void>;
  readonly onEvent: (event: WaitingForSnapshot) => void;
}

/**
 * Calls `use` with copies of a suitable snapshot until it resolves. Waits only while a node is completing a snapshot.
 * Rejects with the last error of `use`, or else with the reason why no node provides a snapshot.
 */
export async function withStartingSnapshot<T>(
  options: SnapshotSearchOptions,
  partition: number,
  use: (copy: SnapshotCopy) => Promise<T>,
): Promise<T> {
  const { source } = options;
  if (source.completion !== undefined) return new SnapshotSearch(options, source.completion, partition).run(use);
  const copies = await source.snapshots(partition);
  let failure: unknown;
  for (const copy of copies.filter(({ info }) => info.index === copies[0]?.info.index)) {
    try {
      return await use(copy);
    } catch (error) {
      failure = error;
    }
  }
  throw failure ?? new Error(noSnapshotMessage(partition));
}

class SnapshotSearch {
  readonly #options: SnapshotSearchOptions;
  readonly #completion: SnapshotCompletion;
  readonly #partition: number;
  readonly #refusals = new Map<string, number>();
  readonly #downloadFailures = new Map<string, number>();
  #lastRefusal: unknown;
  #lastDownloadFailure: unknown;
  /** The node that was asked last. It is asked again while it is available, so that only one node does the work. */
  #asked: string | undefined;
  /** Snapshots from this index on were requested by this search, and have not failed. Initially unset. */
  #requestedIndex: number | undefined;

  constructor(options: SnapshotSearchOptions, completion: SnapshotCompletion, partition: number) {
    this.#options = options;
    this.#completion = completion;
    this.#partition = partition;
  }

  async run<T>(use: (copy: SnapshotCopy) => Promise<T>): Promise<T> {
    const { source, pause } = this.#options;
    for (;;) {
      const copies = await source.snapshots(this.#partition);
      const { firstIndex, newest } = await this.#completion.localLogs(this.#partition);
      // Under load, every completion may take so long that the logs are compacted past it. Requiring a local log would
      // then never end, so a requested snapshot is tried anyway: the archive has the entries after it.
      const indexMin = Math.min(firstIndex - 1, this.#requestedIndex ?? Number.POSITIVE_INFINITY);
      const suitable = copies.filter(({ node, info }) => info.index >= indexMin && this.#canDownloadFrom(node));
      // A download from a node with a hung disk fails only at its deadline.
      const isHealthy = ({ node }: SnapshotCopy) => !this.#downloadFailures.has(node) && newest.some((able) => able.node === node);
      const copy = suitable.find(isHealthy) ?? suitable[0];
      if (copy === undefined) await this.#request(newest.filter(({ index }) => index >= Math.max(1, firstIndex - 1)));
      else {
        try {
          return await use(copy);
        } catch (error) {
          this.#lastDownloadFailure = error;
          increment(this.#downloadFailures, copy.node);
          if (this.#requestedIndex !== undefined) this.#requestedIndex = Math.max(this.#requestedIndex, copy.info.index + 1);
        }
      }
      for (let count = 0; count < POLL_PAUSES; count++) await pause();
    }
  }

  /** A request is repeated at every poll, because the node may have restarted or been busy with another completion. */
  async #request(newest: readonly NewestSnapshot[]): Promise<void> {
    const partition = this.#partition;
    const candidates = newest.filter(({ node }) => this.#canDownloadFrom(node) && (this.#refusals.get(node) ?? 0) < REFUSALS_MAX);
    const wanted = candidates.find(({ node }) => node === this.#asked) ?? candidates[0];
    if (wanted === undefined) throw this.#lastDownloadFailure ?? this.#noSnapshotError();
    // This bounds the wait if the nodes crash in turn.
    if (this.#asked !== undefined && this.#asked !== wanted.node) increment(this.#refusals, this.#asked);
    this.#asked = wanted.node;
    try {
      await this.#completion.request(partition, wanted);
    } catch (error) {
      this.#lastRefusal = error;
      increment(this.#refusals, wanted.node);
      return;
    }
    if (this.#requestedIndex !== undefined) return;
    this.#requestedIndex = wanted.index;
    this.#options.onEvent({ kind: 'waiting-for-snapshot', partition, node: wanted.node });
  }

  #canDownloadFrom(node: string): boolean {
    return (this.#downloadFailures.get(node) ?? 0) < DOWNLOAD_FAILURES_MAX;
  }

  #noSnapshotError(): Error {
    const cause = this.#lastRefusal;
    const why = cause instanceof Error ? ` (${cause.message})` : '';
    const next = 'Check the free space and the missing keys with ledgerline status, and the node logs for snapshot-failed. Then save again';
    return new Error(`${noSnapshotMessage(this.#partition)} that the log continues, or can complete one${why}. ${next}`, { cause });
  }
}

function increment(counts: Map<string, number>, node: string): void {
  counts.set(node, (counts.get(node) ?? 0) + 1);
}

function noSnapshotMessage(partition: number): string {
  return `partition ${partition}: the beginning of the log was compacted, and no reachable node has a snapshot`;
}
