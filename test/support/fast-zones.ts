// Fictional time zones for the simulator, whose histories last seconds. Their days pass just as quickly.

/** The simulator's `EPOCH_MS`. Clocks that are far from it stand in the first or last fast day. */
const START = 1_700_000_000_000;
const SPAN_MS = 3_600_000;
const DAY_MS = 86_400_000;
const FAST_DAY_MS = 1_500;

/** The offset in milliseconds at an instant, by zone. The last one is two days behind for one second in five. */
export const FAST_ZONES: ReadonlyMap<string, (instant: number) => number> = new Map([
  ['Fast/East', gainedMs],
  ['Fast/West', (instant) => gainedMs(instant) - (DAY_MS * 3) / 4],
  ['Fast/Unsteady', (instant) => gainedMs(instant) - (instant % 5_000 < 1_000 ? 2 * DAY_MS : 0)],
]);

function gainedMs(instant: number): number {
  return Math.min(Math.max(instant - START, 0), SPAN_MS) * (DAY_MS / FAST_DAY_MS);
}
