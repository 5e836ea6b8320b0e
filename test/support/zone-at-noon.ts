// For tests of budgets in real time, which must not meet a midnight.

/** A time zone in which it is now between 12:00 and 13:00. As in POSIX, west is positive in its name. */
export function zoneAtNoon(): string {
  const hoursWest = new Date().getUTCHours() - 12;
  return `Etc/GMT${hoursWest < 0 ? '' : '+'}${hoursWest}`;
}
