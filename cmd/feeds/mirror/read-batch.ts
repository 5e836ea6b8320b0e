// Reads a range of one partition into a batch, for a comparison or a rewind. batch-reader.ts follows the log instead.
import { LedgerlineError } from '@ledgerline/client';
import { checkUnscoped, RAW_TRANSACTIONS, type RawTransaction } from '@ledgerline/client/internal';
import type { Batch } from './batch.ts';
import type { HistoryOptions } from './history.ts';

export interface OffsetRange {
  readonly partition: number;
  readonly from: number;
  readonly to: number;
}

/** Stops when the batch is full. If it rejects, the batch has everything before the failure. */
export async function readBatch(batch: Batch, range: OffsetRange, { ledger, timeoutMs, signal: stop }: HistoryOptions): Promise<void> {
  const silence = new AbortController();
  const timer = setTimeout(() => silence.abort(), timeoutMs);
  const signal = AbortSignal.any([stop, silence.signal]);
  const options = { ...range, assets: true, [RAW_TRANSACTIONS]: true, signal } as const;
  try {
    for await (const page of ledger.tail(options).pages()) {
      for (const transaction of checkUnscoped(page, 'mirror the log').transactions) {
        batch.add(transaction as typeof transaction & RawTransaction);
        if (batch.isFull) return;
      }
      timer.refresh();
    }
    signal.throwIfAborted();
  } catch (cause) {
    if (!silence.signal.aborted) throw cause;
    throw new LedgerlineError('DEADLINE', `partition ${range.partition} did not respond within ${timeoutMs} ms`, { cause });
  } finally {
    clearTimeout(timer);
  }
}
