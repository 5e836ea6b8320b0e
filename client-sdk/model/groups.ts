// Large tables are read in groups (docs/internals/accounts.md). A short loop loads the memory that a group needs,
// so that the CPU overlaps its cache misses. The decisions that follow then find that memory in the cache.

/** The maximum number of transfers or keys in a group. Their cache lines fit into the CPU's private cache. */
export const GROUP_MAX = 128;

const sink = new Float64Array(1);

/** Takes a value that depends on the loads of a preloading loop, which the compiler would otherwise remove. */
export function keepLoads(value: number): void {
  sink[0] = value;
}
