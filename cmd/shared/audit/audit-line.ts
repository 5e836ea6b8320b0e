// The audit log's line format: a JSON object whose last two fields are the previous line's digest and its own. The
// digest covers the raw bytes up to `,"digest"`, so it detects any changed byte and needs no canonical JSON.
import { createHash } from 'node:crypto';
import { jsonLine } from '../../../rpc/formats/printable.ts';

const FORMAT = 1;
/** `previous` of the first line. */
const NO_DIGEST = '0'.repeat(64);
/** Strings are truncated to this many characters, because a reason may contain client input. */
const STRING_LENGTH_MAX = 300;

/** The content of a line, without its number and digests. */
export interface AuditRecord {
  readonly event: string;
  readonly [field: string]: string | number | boolean | undefined;
}

/** The position of a line in the hash chain. */
export interface AuditPosition {
  /** Starts at 1 and has no gaps. */
  readonly number: number;
  readonly digest: string;
}

/** The position before the first line. */
export const CHAIN_START: AuditPosition = { number: 0, digest: NO_DIGEST };

/** A parsed line. */
export interface AuditLine extends AuditPosition {
  readonly previous: string;
  /** True if the line matches its digest. */
  readonly isValid: boolean;
  /** Empty if the line does not match its digest. */
  readonly record: Readonly<Record<string, unknown>>;
}

export function digestOf(bytes: Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex');
}

/** Encodes the line that follows `last`, including its newline. */
export function lineAfter(last: AuditPosition, record: AuditRecord): AuditPosition & { readonly bytes: Buffer } {
  const number = last.number + 1;
  const truncate = (_: string, value: unknown): unknown => (typeof value === 'string' ? value.slice(0, STRING_LENGTH_MAX) : value);
  const text = jsonLine(JSON.stringify({ audit: FORMAT, number, ...record, previous: last.digest }, truncate)).slice(0, -1);
  const digest = digestOf(Buffer.from(text));
  return { number, digest, bytes: Buffer.from(`${text},"digest":"${digest}"}\n`) };
}

const LINE = /^(\{"audit":1,"number":([1-9]\d{0,14}),.*,"previous":"([0-9a-f]{64})"),"digest":"([0-9a-f]{64})"\}$/s;

/** Parses a line without its newline. Returns `undefined` if it is not in the audit format. */
export function readLine(bytes: Buffer): AuditLine | undefined {
  const [, body = '', number, previous = '', digest = ''] = LINE.exec(bytes.toString('latin1')) ?? [];
  if (number === undefined) return undefined;
  const isValid = digestOf(bytes.subarray(0, body.length)) === digest;
  return { number: Number(number), previous, digest, isValid, record: isValid ? JSON.parse(bytes.toString()) : {} };
}
