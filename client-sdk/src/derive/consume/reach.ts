// How far the handlers of a scoped consumer may have come in a partition. After a crash that is beyond the stored
// checkpoint, so the checkpoint alone does not show whether a restore has lost a handled payment (changing-ids.ts).
// The record is JSON, and earlier releases neither read nor update it.
const VERSION = 1;

export interface Reach {
  /** The cluster that the latest run has read. */
  readonly cluster: string;
  /** Identifies that run, so that an earlier lease holder cannot end it. */
  readonly run: string;
  /** No handler was called beyond this offset. Absent while the run lasts, and so after a crash. */
  readonly through?: number | undefined;
}

export function encodeReach(reach: Reach): string {
  return JSON.stringify({ v: VERSION, ...reach });
}

/** A record of another version counts as absent. */
export function decodeReach(text: string | undefined): Reach | undefined {
  const { v, ...reach }: Reach & { readonly v: number } = JSON.parse(text ?? '{}');
  return v === VERSION ? reach : undefined;
}

/** The highest offset at which a handler may have been called. */
export function lastOffsetOf(reach: Reach): number {
  return reach.through ?? Number.POSITIVE_INFINITY;
}
