// Decides whether a replica is cut off from its archive. It probes the store only after a sign of trouble, because
// requests cost money. A failed read alone proves nothing: one object may be large or corrupt.

import type { PartitionArchive } from '../../ports/archive.ts';

const PROBE_INTERVAL_MS = 2_000;
/** With the interval, it is below the delay of a transfer, so followers with the same fault report it in time. */
const PROBE_TIMEOUT_MS = 5_000;
/** Twice the time within which a transaction is normally archived. A hung upload may not fail for a minute. */
const LAG_MS_MAX = 10_000;

export class ArchiveWatch {
  isUnreachable = false;
  readonly #archive: Pick<PartitionArchive, 'probe' | 'progress'> | undefined;
  /** The pending reads, oldest first, each with the round in which it began. */
  readonly #reads = new Map<Promise<unknown>, number>();
  #hasReadFailed = false;
  #isProbing = false;
  #round = 0;
  #roundMs = 0;

  constructor(archive: Pick<PartitionArchive, 'probe' | 'progress'> | undefined) {
    this.#archive = archive;
  }

  trackRead<T>(read: Promise<T>): Promise<T> {
    this.#reads.set(read, this.#round);
    read.then(
      () => this.#reads.delete(read),
      () => {
        this.#reads.delete(read);
        this.#hasReadFailed = true;
      },
    );
    return read;
  }

  /** An idle follower makes no requests, so it also probes while `isLeaderCutOff`. */
  check(elapsedMs: number, isLeaderCutOff: () => boolean): void {
    const archive = this.#archive;
    if (archive?.probe === undefined) return;
    this.#roundMs += elapsedMs;
    if (this.#isProbing && this.#roundMs >= PROBE_TIMEOUT_MS) this.isUnreachable = true;
    if (this.#isProbing || this.#roundMs < PROBE_INTERVAL_MS) return;
    const [oldestRead = this.#round] = this.#reads.values();
    const { failure, lagMs = 0 } = archive.progress?.status() ?? {};
    const hasTrouble = this.#hasReadFailed || oldestRead < this.#round || failure?.code === 'STORE' || lagMs > LAG_MS_MAX;
    this.#round++;
    this.#roundMs = 0;
    this.#hasReadFailed = false;
    if (!hasTrouble && !this.isUnreachable && !isLeaderCutOff()) return;
    this.#isProbing = true;
    const settle = (isUnreachable: boolean): void => {
      this.#isProbing = false;
      this.isUnreachable = isUnreachable;
    };
    archive.probe().then(
      () => settle(this.#roundMs >= PROBE_TIMEOUT_MS),
      () => settle(true),
    );
  }
}
