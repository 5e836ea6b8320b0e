// Builds an argument of the SDK from optional flags. The SDK reports a limit that is present but undefined.

export function withoutUndefined<T extends object>(fields: T): T {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as T;
}
