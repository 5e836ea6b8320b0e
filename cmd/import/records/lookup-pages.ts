// Bounds the lookups that an import sends at once.

export const LOOKUPS_IN_FLIGHT_MAX = 64;

/** Divides items into pages whose lookups may all be in flight together. */
export function* lookupPages<T>(items: readonly T[]): Generator<T[]> {
  for (let at = 0; at < items.length; at += LOOKUPS_IN_FLIGHT_MAX) yield items.slice(at, at + LOOKUPS_IN_FLIGHT_MAX);
}
