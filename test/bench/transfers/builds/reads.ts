// The reads in the comparison between two builds. Each call reads another part of the ledger, and checks its result.
import assert from 'node:assert/strict';
import type { Ledgerline } from '@ledgerline/client';
import { idOf } from '../ledgerline.ts';
import { picker } from '../workloads.ts';

const STATEMENT_LINES = 100;
const TAIL_TRANSFERS = 20_000;

/** The offsets of the transfers: those after `from`, up to and including `to`. */
interface Transfers {
  readonly from: number;
  readonly to: number;
}

/** Each call reads the first lines of a random customer, and resolves to their number. */
export function statementCall(ledger: Ledgerline, { from }: Transfers): () => Promise<number> {
  const accounts = ledger.accounts();
  const pick = picker(0);
  return async () => {
    let lines = 0;
    let previous: bigint | undefined;
    for await (const { amount, balance } of accounts.statement(idOf(pick()), { since: from + 1, limit: STATEMENT_LINES })) {
      assert(previous === undefined || balance === previous + amount, 'a line must continue the running balance');
      previous = balance;
      lines++;
    }
    return lines;
  };
}

/** Each call tails the next range of transfers, and resolves to their number. */
export function tailCall(ledger: Ledgerline, transfers: Transfers): () => Promise<number> {
  let next = transfers.from;
  return async () => {
    const from = next;
    const to = Math.min(from + TAIL_TRANSFERS, transfers.to);
    next = to === transfers.to ? transfers.from : to;
    let legs = 0;
    // The legs are read, so that an SDK cannot gain by deferring their decoding.
    for await (const batch of ledger.tail({ from: from + 1, to }).batches())
      for (const transaction of batch) legs += transaction.legs?.length ?? 0;
    assert.equal(legs, to - from, 'the tail must deliver the leg of every transfer');
    return legs;
  };
}
