// The asset, limits, status and metadata of an account. The table, the log and snapshots all hold the same encoding
// (log/FORMAT.md, "Account effects"), so accounts with equal settings can share one string.
import { type ByteReader, byteString } from '#model/bytes.js';
import { ACCOUNT_STATUSES, type AccountStatus, type ByteString } from '../vocabulary/accounts.ts';
import { defined } from '../vocabulary/assert.ts';

export interface SettingsFields {
  readonly asset: ByteString;
  readonly status: AccountStatus;
  /** `null`: no limit. */
  readonly min: bigint | null;
  readonly max: bigint | null;
  /** The limits with which the account was opened. A repeated `open` is compared with them. */
  readonly minAtOpening: bigint | null;
  readonly maxAtOpening: bigint | null;
  /** JSON text. Empty: `{}`. */
  readonly metadata: ByteString;
}

export interface Settings extends SettingsFields {
  readonly encoded: ByteString;
  /** `min` and `max` as numbers, or infinite without a limit. Comparisons with safe integers remain exact. */
  readonly lowest: number;
  readonly highest: number;
}

export function settingsOf(fields: SettingsFields): Settings {
  const { asset, status, min, max, minAtOpening, maxAtOpening, metadata } = fields;
  let encoded = String.fromCharCode(ACCOUNT_STATUSES.indexOf(status));
  for (const value of [asset, min, max, minAtOpening, maxAtOpening]) {
    const text = `${value ?? ''}`;
    encoded += String.fromCharCode(text.length) + text;
  }
  return withEncoding(fields, encoded + metadata);
}

function withEncoding({ asset, status, min, max, minAtOpening, maxAtOpening, metadata }: SettingsFields, encoded: ByteString): Settings {
  const lowest = min === null ? Number.NEGATIVE_INFINITY : Number(min);
  const highest = max === null ? Number.POSITIVE_INFINITY : Number(max);
  return { asset, status, min, max, minAtOpening, maxAtOpening, metadata, encoded, lowest, highest };
}

const DIGIT_ZERO = 0x30;

/** Settings whose metadata is decoded on demand, so that a payment does not copy it. A spread omits the getters. */
export class LazySettings implements Settings {
  readonly asset: ByteString;
  readonly status: AccountStatus;
  readonly min: bigint | null;
  readonly max: bigint | null;
  readonly minAtOpening: bigint | null;
  readonly maxAtOpening: bigint | null;
  readonly lowest: number;
  readonly highest: number;
  readonly #bytes: Uint8Array;
  readonly #start: number;
  readonly #metadataAt: number;
  readonly #end: number;

  /** `record` has the encoded settings as a `text`. Its bytes must never change. */
  constructor(record: ByteReader) {
    const length = record.u16();
    this.#bytes = record.bytes;
    this.#start = record.at;
    this.#end = record.at + length;
    this.status = defined(ACCOUNT_STATUSES[record.u8()], 'the status of an account');
    this.asset = record.raw(record.u8());
    this.min = readLimit(record);
    this.max = readLimit(record);
    this.minAtOpening = readLimit(record);
    this.maxAtOpening = readLimit(record);
    this.lowest = Number(this.min ?? Number.NEGATIVE_INFINITY);
    this.highest = Number(this.max ?? Number.POSITIVE_INFINITY);
    this.#metadataAt = record.at;
  }

  get metadata(): ByteString {
    return byteString(this.#bytes, this.#metadataAt, this.#end);
  }

  get encoded(): ByteString {
    return byteString(this.#bytes, this.#start, this.#end);
  }
}

function readLimit(record: ByteReader): bigint | null {
  const length = record.u8();
  if (length === 0) return null;
  // The usual limit is 0, which needs no string.
  return length === 1 ? BigInt(record.u8() - DIGIT_ZERO) : BigInt(record.raw(length));
}

/** Like `assetOf`, for a record of `LazySettings`. */
export function assetIn(record: ByteReader): ByteString {
  record.u16();
  record.u8();
  return record.raw(record.u8());
}

export function assetOf(encoded: ByteString): ByteString {
  return encoded.slice(2, 2 + encoded.charCodeAt(1));
}

export function decodeSettings(encoded: ByteString): Settings {
  let at = 1;
  const text = (): ByteString => {
    const from = at + 1;
    at = from + encoded.charCodeAt(at);
    return encoded.slice(from, at);
  };
  const limit = (): bigint | null => {
    const digits = text();
    return digits === '' ? null : BigInt(digits);
  };
  const fields = {
    asset: text(),
    status: defined(ACCOUNT_STATUSES[encoded.charCodeAt(0)], 'the status of an account'),
    min: limit(),
    max: limit(),
    minAtOpening: limit(),
    maxAtOpening: limit(),
    metadata: encoded.slice(at),
  };
  return withEncoding(fields, encoded);
}
