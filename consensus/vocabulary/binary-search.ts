// Binary search in sorted data.

/** The number of leading positions below `length` that satisfy `isBefore`. No later position may satisfy it. */
export function countLeading(length: number, isBefore: (at: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (isBefore(middle)) low = middle + 1;
    else high = middle;
  }
  return low;
}
