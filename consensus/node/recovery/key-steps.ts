// The facts and steps of `planKeys`, from the moment at which keys are missing until all have arrived. The key index
// decides which ranges it needs.

import { KeysUnavailableError } from '../../ports/errors.ts';
import type { KeyPage, KeyRange, KeyTransfer } from '../../ports/key-transfer.ts';
import type { KeyFetchProgress } from '../../vocabulary/fitness.ts';
import type { PartitionContext } from '../background/context.ts';
import { isSnapshotInLog } from '../log/starting-log.ts';
import { KeptKeys } from './kept-keys.ts';
import type { KeyExchange } from './key-exchange.ts';
import type { KeyState } from './key-state.ts';
import type { KeyFacts, KeyStep } from './plan.ts';

/** A shorter stall is normal while a peer restarts. */
const STALL_REPORT_MS = 10_000;
/** How long a leader waits for keys that no running peer has. A rebuild takes much longer than a peer's restart. */
const REBUILD_DELAY_MS = 60_000;

export type KeyStepsContext = Pick<
  PartitionContext,
  'partition' | 'storage' | 'snapshots' | 'archive' | 'peers' | 'fitness' | 'timers' | 'replica' | 'observe'
>;

export interface KeyStepsHost {
  /** Restarts the replica, so that startup rebuilds the index. */
  requestRestart(): void;
  /** See `LeadershipTransferer.transferToNextVoter`. */
  transferToNextVoter(): void;
}

interface Parts {
  readonly transfer: KeyTransfer;
  readonly exchange: KeyExchange;
  readonly keys: KeyState;
}

export class KeySteps {
  readonly #context: KeyStepsContext;
  readonly #parts: Parts;
  readonly #host: KeyStepsHost;
  readonly #kept: KeptKeys;
  #bytes = 0;
  /** The monotonic time of the last progress. */
  #progressAt: number;
  /** Whether the last fetch failed on this node. A page then is no progress, because a full disk discards it again. */
  #isBlocked = false;
  #isStalled = false;
  #failure = '';
  #reportedFailure = '';
  /** The last range that the index needed, and that no peer supplied. */
  #failedRange: KeyRange | undefined;
  /** The monotonic time since which this node leads, and all peers fail. */
  #unservedSince: number | undefined;

  constructor(context: KeyStepsContext, parts: Parts, host: KeyStepsHost) {
    this.#context = context;
    this.#parts = parts;
    this.#host = host;
    this.#kept = new KeptKeys(context.partition, parts.transfer);
    this.#progressAt = context.timers.monotonic();
  }

  get progress(): KeyFetchProgress {
    return { fetchedBytes: this.#bytes, stalledMs: Math.round(this.#context.timers.monotonic() - this.#progressAt) };
  }

  facts(): KeyFacts {
    const { storage, snapshots, archive, peers, timers, replica } = this.#context;
    const { isMissing, corruption } = this.#parts.transfer;
    return {
      missing: corruption !== undefined ? 'run' : isMissing ? 'gap' : 'nothing',
      isAlone: replica() !== undefined && peers.all().length === 0,
      isStalled: this.#isStalled,
      isUnserved: this.#unservedSince !== undefined && timers.monotonic() - this.#unservedSince >= REBUILD_DELAY_MS,
      canRebuild: archive !== undefined || storage.base.index === 0 || snapshots.list().some((info) => isSnapshotInLog(storage, info)),
    };
  }

  async perform(step: KeyStep): Promise<'continue' | 'wait' | 'done'> {
    switch (step) {
      case 'finish':
        return 'done';
      case 'exit':
        throw this.#parts.transfer.corruption;
      case 'fetch-keys':
        this.#record(await this.#fetch());
        return 'continue';
      case 'restart':
        this.#parts.keys.handleSourceLost(this.#failedRange);
        this.#host.requestRestart();
        return this.#endRound();
      case 'transfer-leadership':
        this.#unservedSince = undefined;
        this.#host.transferToNextVoter();
        return this.#endRound();
      case 'wait':
        return this.#endRound();
    }
  }

  async #fetch(): Promise<'progress' | 'no-source' | 'blocked'> {
    const { transfer } = this.#parts;
    try {
      const isUnreadable = !(await this.#compareKept());
      if (await transfer.fetchMissing((range) => this.#fetchPage(range))) return 'progress';
      // The repair may need a peer that waits for the keys of the gap.
      if (isUnreadable) this.#kept.waive();
      return 'no-source';
    } catch (error) {
      if (!(error instanceof KeysUnavailableError)) throw error;
      this.#failure = error.message;
      return 'blocked';
    }
  }

  /** `false` if a corrupt block prevents it. */
  async #compareKept(): Promise<boolean> {
    try {
      await this.#kept.compare((key) => this.#request(key));
      return true;
    } catch (error) {
      if (error instanceof KeysUnavailableError && this.#parts.transfer.corruption !== undefined) return false;
      throw error;
    }
  }

  async #request(range: KeyRange): Promise<KeyPage | undefined> {
    const page = await this.#parts.exchange.fetchPage(range);
    if ('rows' in page) return page;
    this.#failure = page.why;
    this.#failedRange = range;
    return undefined;
  }

  async #fetchPage(range: KeyRange): Promise<KeyPage | undefined> {
    const page = this.#kept.mayFetch(range) ? await this.#request(range) : undefined;
    if (page === undefined) return undefined;
    this.#bytes += page.rows.length;
    if (!this.#isBlocked) this.#progressAt = this.#context.timers.monotonic();
    return page;
  }

  /** A leader without keys shows that a majority is running, and that none of it can accept transactions. */
  #record(result: 'progress' | 'no-source' | 'blocked'): void {
    const { fitness, timers, replica } = this.#context;
    const isPeerLoading = fitness.reports.senders.some((peer) => fitness.reasonOf(peer) === 'loading');
    const isUnserved = result === 'no-source' && replica()?.status().role === 'leader' && !isPeerLoading;
    this.#unservedSince = isUnserved ? (this.#unservedSince ?? timers.monotonic()) : undefined;
    this.#isStalled = result !== 'progress';
    this.#isBlocked = result === 'blocked';
    if (result === 'progress') this.#progressAt = timers.monotonic();
  }

  #endRound(): 'wait' {
    const { partition, observe } = this.#context;
    this.#isStalled = false;
    if (this.progress.stalledMs >= STALL_REPORT_MS && this.#reportedFailure !== this.#failure) {
      this.#reportedFailure = this.#failure;
      observe({ kind: 'key-fetch-stalled', partition, why: this.#failure });
    }
    return 'wait';
  }
}
