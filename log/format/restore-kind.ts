// What backups and archives record of the restore that created their cluster. Its genesis is not among their files.
import type { Genesis } from '../../consensus/vocabulary/types.ts';

export interface RestoreKind {
  /** The cluster began with a pause, so it has served only if its log has the resume key. */
  readonly wasPaused?: true;
  /** The cluster is a drill, so no recovery may continue its history. */
  readonly isDrill?: true;
}

/** Combines the records of one cluster. An earlier release has written some without these fields. */
export function restoreKindOf(...records: readonly { readonly [Field in keyof RestoreKind]?: boolean | undefined }[]): RestoreKind {
  return {
    ...(records.some(({ wasPaused }) => wasPaused) && { wasPaused: true }),
    ...(records.some(({ isDrill }) => isDrill) && { isDrill: true }),
  };
}

export function restoreKindIn({ paused, drill }: Genesis): RestoreKind {
  return restoreKindOf({ wasPaused: paused, isDrill: drill });
}
