// Selects the newest of one peer's fitness reports, which can arrive in any order
// (docs/internals/key-index.md#the-order-of-reports). peer-reports.ts decides whether it is still recent.
import type { FitnessReport } from '../../vocabulary/fitness.ts';

export class NewestReport {
  /** `undefined` until the first report arrives. */
  report: FitnessReport | undefined;
  readonly #expiryMs: number;
  /** The run that may not clear the missing keys of `report` yet, and when its first and latest reports arrived. */
  #otherRun: { readonly run: number | undefined; readonly since: number; readonly lastAt: number } | undefined;
  /** Two runs have reported missing keys, and either may be the current one. */
  #isContested = false;

  constructor(expiryMs: number) {
    this.#expiryMs = expiryMs;
  }

  record(report: FitnessReport | undefined, nowMs: number): void {
    const known = this.report;
    const run = report?.order?.run;
    const isSameRun = run === known?.order?.run;
    if (isSameRun && (report?.order?.sequence ?? 0) < (known?.order?.sequence ?? 0)) return;
    if (known?.keys?.isMissing && (!isSameRun || this.#isContested)) {
      // Runs have no order, but only the current one keeps reporting.
      const other = this.#otherRun;
      const since = other !== undefined && other.run === run && nowMs - other.lastAt <= this.#expiryMs ? other.since : nowMs;
      this.#otherRun = { run, since, lastAt: nowMs };
      if (report?.keys?.isMissing) {
        this.report = report;
        this.#isContested = true;
      }
      if (nowMs - since <= this.#expiryMs) return;
    }
    this.report = report;
    this.#otherRun = undefined;
    this.#isContested = false;
  }
}
