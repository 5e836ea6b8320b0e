// Validates integers from the wire. protobufjs decodes a uint64 as a Long if that library is installed, and
// otherwise as a number. It silently encodes a bigint as 0. Every integer therefore goes through these checks.

/** A peer sent bytes that violate the protocol. The message names the rule. */
export class ProtocolError extends Error {
  override readonly name = 'ProtocolError';
}

/** Converts a decoded uint64 to a safe integer of at least `min`. Throws `ProtocolError`. */
export function readInteger(value: unknown, min: number, what: string): number {
  const number = typeof value === 'number' ? value : longToNumber(value);
  if (!Number.isSafeInteger(number) || number < min)
    throw new ProtocolError(`${what} is ${number}, not an integer from ${min} to 2^53 - 1`);
  return number;
}

function longToNumber(value: unknown): number {
  if (typeof value !== 'object' || value === null || !('low' in value) || !('high' in value)) return Number.NaN;
  const { low, high } = value;
  return typeof low === 'number' && typeof high === 'number' ? (high >>> 0) * 2 ** 32 + (low >>> 0) : Number.NaN;
}
