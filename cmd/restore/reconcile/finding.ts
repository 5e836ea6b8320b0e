// What a comparison reports for one transaction of the source. docs/reference/restore.md defines the results.
import type { Change, LoggedTransaction } from '../source/logged-changes.ts';

export type Verdict =
  | { readonly result: 'same' | 'excluded'; readonly action?: undefined; readonly newOffset?: number }
  | { readonly result: 'differs'; readonly action?: undefined; readonly newOffset: number; readonly difference: string }
  | ({
      readonly result: 'missing';
      readonly newOffset?: undefined;
    } /** A generated key can be voided only in log order, above its creation offset. */ & (
      | { readonly action: 'void'; readonly isInOrder?: true }
      /** It may rest on the lost transaction `dependsOn`, or the account rules may refuse it with `wouldDecline`. */
      | { readonly action: 'resubmit'; readonly dependsOn?: string; readonly wouldDecline?: string }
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

/** Why the operator must exclude the transaction, unless its service decides it again. */
export function blockerOf(verdict: Verdict): string | undefined {
  if (verdict.action !== 'resubmit') return undefined;
  if (verdict.wouldDecline !== undefined) return `would be declined (${verdict.wouldDecline})`;
  return verdict.dependsOn && `depends on ${verdict.dependsOn}, which is excluded, differs or would be declined`;
}

/** Whether `--apply` must not go past this finding. A later revocation or close could block its correction. */
export function isObstacle({ verdict }: Finding): boolean {
  return verdict.action === 'resubmit' || verdict.result === 'differs';
}
