// Fetches a snapshot from the peers when the log is compacted and it cannot be replayed from any valid local snapshot.
// This happens before the partition participates, so it neither votes nor leads in the meantime. start.ts then restores
// the snapshot.

import { REPAIR_RETRY_MS } from '../../vocabulary/limits.ts';
import type { SnapshotInfo } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import { MissingKeysError, type MissingSnapshotError } from '../background/events.ts';
import { ArchiveFetches } from '../log/archive-fetches.ts';
import type { CoveringSnapshot } from './covering-snapshot.ts';
import { KeyRecovery } from './key-recovery.ts';

/** How long a node that lacks only its keys waits for a snapshot, which is faster, before it replays the archive. */
const KEY_RECOVERY_DELAY_MS = 15_000;

export class SnapshotRecovery {
  readonly #context: PartitionContext;
  readonly #cover: CoveringSnapshot;
  readonly #fetches: ArchiveFetches;
  #hasReported = false;

  constructor(context: PartitionContext, cover: CoveringSnapshot) {
    this.#context = context;
    this.#cover = cover;
    this.#fetches = new ArchiveFetches(context);
  }

  /**
   * Resolves when the log can be replayed from a local snapshot. Rejects with `error` once all peers have responded and
   * none has one, and with `ClosedError` if the partition closes.
   */
  async get(error: MissingSnapshotError): Promise<void> {
    const { partition, archive, timers, closableTimers, peers, observe } = this.#context;
    const canReplay = error instanceof MissingKeysError && archive !== undefined;
    const keys = canReplay ? new KeyRecovery(this.#context, archive.history, this.#cover, this.#fetches) : undefined;
    const replayAt = timers.monotonic() + KEY_RECOVERY_DELAY_MS;
    if (!this.#hasReported) observe({ kind: 'waiting-for-snapshot', partition, why: error.message });
    this.#hasReported = true;
    for (;;) {
      closableTimers.check();
      const inLog = await this.#cover.findInLog();
      if (typeof inLog !== 'string') return;
      // This node may be needed for a quorum, so it waits for a silent peer only if its own log is irreplaceable.
      const found = inLog === 'unavailable' || (await this.#isLogArchived()) ? await this.#cover.findAhead() : inLog;
      const ahead = found === 'unavailable' ? inLog : found;
      closableTimers.check();
      if (typeof ahead !== 'string') {
        await this.#resetLogTo(ahead);
        return;
      }
      if (ahead === 'unavailable' && !(await peers.discover())) throw error;
      // An unresponsive peer may have been removed. Discovery runs in the background and never rejects.
      if (ahead === 'later') void peers.discover();
      if (timers.monotonic() >= replayAt && (await keys?.step()) === true) return;
      await closableTimers.wait(REPAIR_RETRY_MS);
    }
  }

  /** Whether the archive has reached the end of this log. */
  async #isLogArchived(): Promise<boolean> {
    const { archive, storage } = this.#context;
    if (archive?.progress === undefined) return false;
    const { lastIndex } = storage;
    const read = () => archive.history.read({ from: lastIndex, to: lastIndex, bytesMax: 1 });
    return this.#fetches.run(`${lastIndex}`, read, { ms: REPAIR_RETRY_MS }).then(
      () => true,
      () => false,
    );
  }

  /**
   * Resets the log to a snapshot beyond its end, as an installation does. The snapshot covers committed entries up to
   * an index beyond the end of the log, so it includes every acknowledged entry of this log that committed. Entries
   * from a later term than the snapshot's may still commit, so a claim continues to cover them.
   */
  #resetLogTo({ index, term, nextOffset, digest }: SnapshotInfo): Promise<void> {
    const { storage, lock } = this.#context;
    return lock.run(async () => {
      const { hardState, lastIndex, termRuns, base } = storage;
      if (term > hardState.term) await storage.saveHardState({ term, votedFor: undefined });
      await storage.raiseClaim({ index: lastIndex, term: termRuns.at(-1)?.term ?? base.term });
      await storage.reset({ index, term, nextOffset, digest });
    });
  }
}
