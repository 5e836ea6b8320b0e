// Scales the most expensive property tests. Their default counts fit into `make test-all`. PROPERTY_RUNS=10 runs ten
// times as many cases.

/** `count` is the number of runs in `make test-all`. */
export function runsOf(count: number): number {
  return count * Number(process.env.PROPERTY_RUNS ?? 1);
}
