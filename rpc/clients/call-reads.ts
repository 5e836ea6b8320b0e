// Schedules the reads of each call in the budget of their kind. A read leaves its queue when its call ends, and a
// report also when it can no longer finish in time.
import type { EventEmitter } from 'node:events';
import type { NodeService, ReadScheduler } from '../../consensus/ports/service.ts';
import { STATE_READ_VALUES_BYTES_MAX } from '../../consensus/vocabulary/limits.ts';
import type { Rates } from '../limits/client-usage.ts';
import { ReadBudget, type WatchWaiting } from '../limits/read-budget.ts';
import { StalledReads } from '../limits/stalled-reads.ts';
import { CallFailure } from './call-failure.ts';

/** Replies below this size are sent immediately, so they are not tracked as unsent. Tracking one costs a timer. */
const LARGE_REPLY_BYTES = 16 * 1024;
/**
 * A report is not started with less time than this left, or half of its time if that is less. In a long queue, every
 * read would otherwise start just before its client stops waiting, and none would be of use.
 */
const REPORT_MS = 1_000;
/** A call with a later deadline waits without a timer. */
const WATCHED_MS_MAX = 3_600_000;

/**
 * Each kind has its own budget, so that it does not delay the others. `report`: a statement, a search, past balances or
 * a scan. `lookup`: an idempotency key. `large`: a multi-step `multiGet`. `short`: tails and all others.
 */
export type ReadKind = 'short' | 'large' | 'report' | 'lookup';

/** Returns the scheduler for the reads of one call in a partition. By default, their size determines their kind. */
export type SchedulerOf = (partition: number, kind?: ReadKind) => ReadScheduler;

/** grpc-js emits `cancelled` whenever a call ends, even after a reply. */
export interface ReadingCall extends EventEmitter {
  readonly cancelled: boolean;
  getDeadline(): Date | number;
}

export interface CallReads {
  /** Its reads reject with the `CallFailure` OVERLOADED if they are not started. */
  readonly schedulerOf: SchedulerOf;
  readonly isCancelled: () => boolean;
  /** Counts the reply of a unary call as unsent until the call ends. */
  holdReply(reply: Uint8Array): void;
}

export class ReadBudgets {
  readonly #budgets = { short: new ReadBudget(), large: new ReadBudget(), report: new ReadBudget(), lookup: new ReadBudget() };
  readonly #stalled = new StalledReads();

  /** See `StalledReads.update`. */
  update(node: NodeService): void {
    this.#stalled.update(node);
  }

  of(call: ReadingCall, client: Rates): CallReads {
    let budget = this.#budgets.short;
    return {
      schedulerOf: (partition, kind) => (bytes, read) => {
        budget = this.#budgets[kind ?? (bytes > STATE_READ_VALUES_BYTES_MAX ? 'large' : 'short')];
        if (call.cancelled) return Promise.reject(cancelled());
        return this.#stalled.schedulerOf(partition, budget, client, watchOf(call, kind))(bytes, read);
      },
      isCancelled: () => call.cancelled,
      holdReply: ({ length }) => {
        if (length >= LARGE_REPLY_BYTES && !call.cancelled) call.once('cancelled', budget.holdReply(client, length));
      },
    };
  }
}

function watchOf(call: ReadingCall, kind: ReadKind | undefined): WatchWaiting {
  return (withdraw) => {
    const onCancelled = (): void => withdraw(cancelled());
    const onLate = (): void =>
      withdraw(new CallFailure('OVERLOADED', 'too many statements, searches and reports are waiting on this node'));
    const leftMs = kind === 'report' ? Math.max(0, Number(call.getDeadline()) - Date.now()) : Number.POSITIVE_INFINITY;
    const timer = leftMs > WATCHED_MS_MAX ? undefined : setTimeout(onLate, Math.max(leftMs / 2, leftMs - REPORT_MS)).unref();
    call.once('cancelled', onCancelled);
    return () => {
      clearTimeout(timer);
      call.off('cancelled', onCancelled);
    };
  };
}

function cancelled(): CallFailure {
  return new CallFailure('OVERLOADED', 'cancelled');
}
