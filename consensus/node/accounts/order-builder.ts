// Builds the ordered index of account ids in the background after a snapshot was loaded. A scan that needs the index
// sooner runs the same steps itself (scan-steps.ts).
import type { Ledger } from '../../ledger/ledger.ts';
import type { ClosableTimers } from '../background/closable-timers.ts';

/** The pause after each step. It is longer than most steps, so transfers keep most of the event loop. */
const PAUSE_MS = 3;
/** A node without a leader is idle, and only has to serve the timers and the messages of the election. */
const LEADERLESS_PAUSE_MS = 1;
/** The pause while the node is catching up, which means more unapplied entries than this. */
const CATCHING_UP_PAUSE_MS = 25;
const CATCHING_UP_ENTRIES = 64;

interface Replica {
  readonly ledger: Pick<Ledger, 'accounts'>;
  readonly appliedIndex: number;
  status(): { readonly leader?: string | undefined; readonly commitIndex: number };
}

/** Resolves when the index is complete, another snapshot has replaced the accounts, or the partition closes. */
export async function buildIdOrder(closableTimers: Pick<ClosableTimers, 'isClosed' | 'wait'>, replica: Replica): Promise<void> {
  const book = replica.ledger.accounts;
  while (replica.ledger.accounts === book && !closableTimers.isClosed) {
    book.table.order.buildStep();
    if (book.table.order.isComplete) return;
    const { leader, commitIndex } = replica.status();
    if (commitIndex - replica.appliedIndex > CATCHING_UP_ENTRIES) await closableTimers.wait(CATCHING_UP_PAUSE_MS);
    else await closableTimers.wait(leader === undefined ? LEADERLESS_PAUSE_MS : PAUSE_MS);
  }
}
