// What a reconciliation is asked to do, and what it uses from its caller.
import type { Ledgerline } from '@ledgerline/client';
import type { SentWrites } from '../../shared/sent-writes.ts';
import type { ClusterContext } from '../backup/cluster-source.ts';
import type { ArchiveOptions } from '../source/archive-access.ts';

export interface ReconcileRequest {
  /** Data directories of stopped nodes, backups, and at most one archive. */
  readonly sources: readonly string[];
  readonly options: ArchiveOptions;
  readonly apply: boolean;
  /** As `PARTITION:KEY`, or only `none`. */
  readonly exclude: readonly string[];
  /** The plan needs no confirmation. */
  readonly isConfirmed: boolean;
  /** The command that resumes this cluster, for the next step. */
  readonly resumeCommand: string;
}

export interface ReconcileContext extends ClusterContext {
  /** Opens another connection to the same URL, which may write during the pause. */
  readonly connect: () => Promise<Ledgerline>;
  readonly writes: SentWrites;
  /** Prompts the operator, if there is one. */
  readonly ask?: ((question: string) => Promise<string>) | undefined;
}
