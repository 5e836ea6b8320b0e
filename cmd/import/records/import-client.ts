// What an import needs from its caller: a connection to the cluster, and callbacks for its notes and its progress.
import type { Ledgerline } from '@ledgerline/client';
import type { StartProgress } from '../../shared/progress.ts';

/** The rows that get a note of one kind. Further ones are only counted. */
export const REPORTED_MAX = 20;

export interface ImportReporter {
  /** Receives one line for the user, such as a warning or a skipped row. */
  readonly note: (text: string) => void;
  readonly startProgress: StartProgress;
}

export interface ImportClient extends ImportReporter {
  /** Connected with `REPEATS_KEYS`: see absent-ids.ts. */
  readonly ledger: Ledgerline;
  readonly signal: AbortSignal;
  /** Lets the caller report the outcome of an import that fails or is interrupted. */
  readonly writes: {
    /** Called before each write, with the hint for an unknown outcome. */
    record(nextStep: () => string): void;
    /** Called when a write is known to have committed. */
    markPartial(): void;
  };
  /** Prompts the user, and returns the answer. Absent if the import runs unattended. */
  readonly ask?: ((question: string) => Promise<string>) | undefined;
}

/** Receives the totals when the sending has ended, even if it has failed. */
export type OnTotals<Totals> = (totals: Totals & { readonly seconds: number }) => void;
