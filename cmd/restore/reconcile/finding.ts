// What a comparison reports for one transaction of the source. docs/reference/reconcile.md defines the results.
import type { Change, LoggedTransaction } from '../source/logged-changes.ts';

export type Verdict =
  | { readonly result: 'same' | 'excluded'; readonly action?: undefined; readonly newOffset?: number }
  | { readonly result: 'differs'; readonly action?: undefined; readonly newOffset: number; readonly difference: string }
  | ({
      readonly result: 'missing';
      readonly newOffset?: undefined;
    } /** A generated key can be voided only in log order, above its creation offset. */ & (
      | { readonly action: 'void'; readonly isInOrder?: true }
      /** `dependsOn` names the excluded or different transaction that keeps it from being replayed. */
      | { readonly action: 'resubmit'; readonly dependsOn?: string }
      | { readonly action: 'replay'; readonly changes: readonly Change[] }
    ));

export interface Finding {
  readonly transaction: LoggedTransaction;
  readonly verdict: Verdict;
  /** `--exclude` names it. */
  readonly isExcluded: boolean;
  /** The subject of a newer change in the restored ledger, which repeating this transaction could undo. */
  readonly overwrites: string | undefined;
  readonly warning: string | undefined;
}

export const RESUBMIT = { result: 'missing', action: 'resubmit' } as const;
export const SAME = { result: 'same' } as const;

/** Whether `--apply` must not go past this finding. A later revocation or close could block its correction. */
export function isObstacle({ verdict }: Finding): boolean {
  return verdict.action === 'resubmit' || verdict.result === 'differs';
}
