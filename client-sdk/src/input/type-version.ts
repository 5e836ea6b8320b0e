// Versions of a transaction type. Types that differ only in a final `.vN` are one operation, so a retry is recognized
// while a service is being upgraded.

const SUFFIX = /\.v(\d+)$/;

/** The type without its final `.vN`. */
export function operationOf(type: string): string {
  return type.replace(SUFFIX, '');
}

/** The digits of the final `.vN`, if there is one. */
export function versionOf(type: string): string | undefined {
  return SUFFIX.exec(type)?.[1];
}
