// Reads the fields of the JSON files that the storage layer writes. Every function throws `TypeError` for an invalid
// value, which the caller reports as corruption of its file.
import { createHash } from 'node:crypto';
import type { ClusterLimits, LogBase } from '../../consensus/vocabulary/types.ts';
import { fromHex, toHex } from './bytes.ts';

export const HEX_64 = /^[0-9a-f]{64}$/;

export function baseJson({ index, term, nextOffset, digest }: LogBase): Record<string, unknown> {
  return { index, term, offset: nextOffset - 1, digest: toHex(digest) };
}

export function logBaseOf(value: unknown): LogBase {
  const record = recordOf(value);
  return {
    index: integerAt(record, 'index'),
    term: integerAt(record, 'term'),
    nextOffset: integerAt(record, 'offset') + 1,
    digest: fromHex(stringAt(record, 'digest', HEX_64)),
  };
}

export function recordOf(value: unknown): Record<string, unknown> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw new TypeError('expected a JSON object');
  return value as Record<string, unknown>;
}

export function listOf(value: unknown): readonly unknown[] {
  if (!Array.isArray(value)) throw new TypeError('expected a JSON array');
  return value;
}

export function integerAt(record: Record<string, unknown>, key: string): number {
  const value = record[key];
  if (typeof value !== 'number' || !Number.isSafeInteger(value) || value < 0) throw new TypeError(`${key} is not a whole number`);
  return value;
}

export function integersAt(record: Record<string, unknown>, key: string): number[] {
  return listOf(record[key]).map((value) => integerAt({ [key]: value }, key));
}

export function stringAt(record: Record<string, unknown>, key: string, pattern: RegExp): string {
  const value = record[key];
  if (typeof value !== 'string' || !pattern.test(value)) throw new TypeError(`${key} is invalid`);
  return value;
}

export function limitsJson({ transactionBytesMax, locksMax, lockRows, recentKeys }: ClusterLimits): ClusterLimits {
  return { transactionBytesMax, locksMax, lockRows, recentKeys };
}

export function limitsOf(value: unknown): ClusterLimits {
  const limits = recordOf(value);
  return {
    transactionBytesMax: integerAt(limits, 'transactionBytesMax'),
    locksMax: integerAt(limits, 'locksMax'),
    lockRows: integerAt(limits, 'lockRows'),
    recentKeys: integerAt(limits, 'recentKeys'),
  };
}

/** The checksum of a JSON text, as 64 hexadecimal digits. */
export function sha256(text: string | Uint8Array): string {
  return createHash('sha256').update(text).digest('hex');
}
