// Tracks the highest committed index that each peer has acknowledged as durable. Committed entries are never truncated,
// so a peer that returns with a shorter log has lost data (docs/internals/consensus.md). This module does no
// I/O; acknowledgement-store.ts persists its records.
import { type LogEnds, type Rollback, rollbackIn } from '../../ports/log-ends.ts';

/**
 * The number of run ids (one per start of the process) that are remembered for each peer. It is large enough for all
 * runs that may still have an open stream.
 */
const RUNS_MAX = 16;
/** One stored line: the incarnation, the run ids, and the index for each partition. */
const LINE = /^([0-9a-f]{32}) ((?:[0-9a-f]{16},?)*) ([0-9]+(?:,[0-9]+)*)$/;

interface PeerRecord {
  /** The acknowledged index for each partition, starting with partition 1. */
  readonly acknowledged: number[];
  /** The runs whose logs passed the check when their first stream was accepted, oldest first. */
  runs: string[];
}

/** Nodes are keyed by incarnation, because an id whose join failed may return with a different data directory. */
export class AcknowledgedLogs {
  readonly #partitions: number;
  readonly #nodes = new Map<string, PeerRecord>();
  /** Incremented by every change that should be persisted. */
  changes = 0;

  constructor(partitions: number) {
    this.#partitions = partitions;
  }

  /** Records, on the leader, that a peer has durably stored all entries up to the committed `index`. */
  record(incarnation: string, partition: number, index: number): void {
    const { acknowledged } = this.#recordOf(incarnation);
    if (index <= (acknowledged[partition - 1] ?? 0)) return;
    acknowledged[partition - 1] = index;
    this.changes++;
  }

  /**
   * Returns the rollback if the peer has lost acknowledged entries. Each run of the peer's process is checked only
   * once, on its first accepted stream, when all recorded acknowledgements come from earlier runs. The log ends in a
   * later hello could predate an acknowledgement that arrived on another stream.
   */
  checkRollback(incarnation: string, { run, indexes }: LogEnds): Rollback | undefined {
    const remembered = this.#recordOf(incarnation);
    if (remembered.runs.includes(run)) return undefined;
    const rollback = rollbackIn(remembered.acknowledged, indexes);
    if (rollback === undefined) remembered.runs = [...remembered.runs.slice(1 - RUNS_MAX), run];
    return rollback;
  }

  /**
   * Serializes the records of these nodes (log/FORMAT.md, "State"). The run ids are included because a hello may be in
   * flight while this node restarts, and may be older than the stored indexes.
   */
  serialize(incarnations: readonly string[]): string {
    const lines = incarnations.flatMap((incarnation) => {
      const remembered = this.#nodes.get(incarnation);
      return remembered === undefined ? [] : [`${incarnation} ${remembered.runs.join()} ${remembered.acknowledged.join()}\n`];
    });
    return lines.join('');
  }

  /** Loads the records that an earlier run wrote. Lines that this version cannot parse are ignored. */
  load(text: string): void {
    for (const line of text.split('\n')) {
      const [, incarnation, runs, indexes] = LINE.exec(line) ?? [];
      const acknowledged = indexes?.split(',').map(Number) ?? [];
      if (incarnation === undefined || runs === undefined) continue;
      if (acknowledged.length !== this.#partitions || !acknowledged.every(Number.isSafeInteger)) continue;
      this.#nodes.set(incarnation, { acknowledged, runs: runs.split(',').filter((run) => run !== '') });
    }
  }

  #recordOf(incarnation: string): PeerRecord {
    const known = this.#nodes.get(incarnation);
    if (known !== undefined) return known;
    const fresh: PeerRecord = { acknowledged: new Array<number>(this.#partitions).fill(0), runs: [] };
    this.#nodes.set(incarnation, fresh);
    return fresh;
  }
}
