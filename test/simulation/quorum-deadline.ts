// How long the liveness check waits for a healthy quorum to make progress.

/** The time within which a healthy quorum elects a leader that commits, and clients find it. */
export const QUORUM_MS = 10_000;
/** A quorum gets up to twice that time, while it receives a page of keys at least this often. */
const PAGE_WAIT_MS = 5_000;

/** Extends the usual deadline for a quorum that fills a gap, which can take dozens of tiny and slow simulated pages. */
export function extendedDeadline(deadline: number, lastPageTimes: readonly number[]): number {
  const fetchingUntil = Math.max(...lastPageTimes) + PAGE_WAIT_MS;
  return Math.min(Math.max(deadline, fetchingUntil), deadline + QUORUM_MS);
}
