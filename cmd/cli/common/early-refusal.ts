// Detects a missing or unfinished reconciliation before `restore.reconciled` removes what an operator needs for it: the
// reconcile gateway, and the pods that export old claims. `resume` checks it again, with its other guards.
import { Ledgerline, LedgerlineError, type TlsOptions } from '@ledgerline/client';
import { reconciliationRefusal } from '../../restore/resume.ts';
import type { CommandError } from '../../shared/exit.ts';
import type { WorkContext } from '../../shared/progress.ts';

const CALL_MS = 5_000;

/** Returns the error of `resume`, if any. An unreachable cluster has none, because the installation may repair it. */
export async function earlyRefusal(
  { url, tls }: { readonly url: string; readonly tls: TlsOptions },
  { signal, note }: Pick<WorkContext, 'signal' | 'note'>,
): Promise<CommandError | undefined> {
  try {
    await using ledger = await Ledgerline.connect(url, { tls, signal, deadlineMs: CALL_MS, defaultDeadlineMs: CALL_MS });
    return await reconciliationRefusal({ ledger, signal, timeoutMs: CALL_MS, note });
  } catch (error) {
    if (signal.aborted || !LedgerlineError.is(error)) throw error;
    note(`cannot check the reconciliation yet: ${error.message}`);
    return undefined;
  }
}
