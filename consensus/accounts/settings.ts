// The asset, limits, status, budgets and metadata of an account. The table, the log and snapshots all hold the same
// encoding (log/FORMAT.md, "Account effects"), so accounts with equal settings can share one string.
import { ByteReader, byteString, bytesOf } from '#model/bytes.js';
import { ACCOUNT_STATUSES, type AccountStatus, type ByteString } from '../vocabulary/accounts.ts';
import { defined } from '../vocabulary/assert.ts';
import { type Budgets, type Count, encodeBudgets, NO_BUDGETS, readBudgets, seekCountsInSection } from './budgets.ts';

/** Set in the status byte if the settings have a section for budgets. */
const HAS_BUDGETS = 0x80;
/** The asset and the four limits, which precede that section. */
const STRINGS = 5;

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
  /** Default: none. */
  readonly budgets?: Budgets;
}

export interface Settings extends SettingsFields {
  readonly budgets: Budgets;
  readonly encoded: ByteString;
  /** `min` and `max` as numbers, or infinite without a limit. Comparisons with safe integers remain exact. */
  readonly lowest: number;
  readonly highest: number;
}

export function settingsOf(fields: SettingsFields): Settings {
  const { asset, status, min, max, minAtOpening, maxAtOpening, metadata, budgets = NO_BUDGETS } = fields;
  const section = encodeBudgets(budgets);
  let encoded = String.fromCharCode(ACCOUNT_STATUSES.indexOf(status) | (section === '' ? 0 : HAS_BUDGETS));
  for (const value of [asset, min, max, minAtOpening, maxAtOpening]) {
    const text = `${value ?? ''}`;
    encoded += String.fromCharCode(text.length) + text;
  }
  return withEncoding(fields, budgets, encoded + section + metadata);
}

export function hasBudgets(encoded: ByteString): boolean {
  return (encoded.charCodeAt(0) & HAS_BUDGETS) !== 0;
}

/** Moves a record of `LazySettings` to its counts, and returns their length. It is 0 without a budget. */
export function seekCounts(record: ByteReader): number {
  record.u16();
  if ((record.u8() & HAS_BUDGETS) === 0) return 0;
  for (let skipped = 0; skipped < STRINGS; skipped++) record.advance(record.u8());
  return seekCountsInSection(record);
}

function withEncoding(fields: SettingsFields, budgets: Budgets, encoded: ByteString): Settings {
  const { asset, status, min, max, minAtOpening, maxAtOpening, metadata } = fields;
  return {
    asset,
    status,
    min,
    max,
    minAtOpening,
    maxAtOpening,
    metadata,
    budgets,
    encoded,
    lowest: lowestOf(min),
    highest: highestOf(max),
  };
}

function lowestOf(min: bigint | null): number {
  return min === null ? Number.NEGATIVE_INFINITY : Number(min);
}

function highestOf(max: bigint | null): number {
  return max === null ? Number.POSITIVE_INFINITY : Number(max);
}

const DIGIT_ZERO = 0x30;

/** The bytes from `start` up to, but not including, `end`. */
interface ByteRange {
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly end: number;
}

/** Settings whose metadata is decoded on demand, so that a payment does not copy it. A spread omits the getters. */
export class LazySettings implements Settings {
  readonly asset: ByteString;
  readonly status: AccountStatus;
  readonly min: bigint | null;
  readonly max: bigint | null;
  readonly minAtOpening: bigint | null;
  readonly maxAtOpening: bigint | null;
  readonly budgets: Budgets;
  readonly lowest: number;
  readonly highest: number;
  readonly #metadata: ByteString | ByteRange;

  private constructor(fields: Omit<SettingsFields, 'metadata' | 'budgets'>, budgets: Budgets, metadata: ByteString | ByteRange) {
    this.asset = fields.asset;
    this.status = fields.status;
    this.min = fields.min;
    this.max = fields.max;
    this.minAtOpening = fields.minAtOpening;
    this.maxAtOpening = fields.maxAtOpening;
    this.budgets = budgets;
    this.lowest = lowestOf(this.min);
    this.highest = highestOf(this.max);
    this.#metadata = metadata;
  }

  /** `record` has the encoded settings as a `text`. Its metadata is read later, and must not change. */
  static read(record: ByteReader): Settings {
    const length = record.u16();
    const end = record.at + length;
    const flags = record.u8();
    const fields = {
      status: defined(ACCOUNT_STATUSES[flags & ~HAS_BUDGETS], 'the status of an account'),
      asset: record.raw(record.u8()),
      min: readLimit(record),
      max: readLimit(record),
      minAtOpening: readLimit(record),
      maxAtOpening: readLimit(record),
    };
    const budgets = (flags & HAS_BUDGETS) === 0 ? NO_BUDGETS : readBudgets(record);
    return new LazySettings(fields, budgets, record.at === end ? '' : { bytes: record.bytes, start: record.at, end });
  }

  /** The settings with other counts for the same budget. */
  static withCounts(settings: Settings, counts: readonly Count[]): Settings {
    const { budget, groups, budgetAtOpening, groupsAtOpening } = settings.budgets;
    const metadata = settings instanceof LazySettings ? settings.#metadata : settings.metadata;
    return new LazySettings(settings, { budget, counts, groups, budgetAtOpening, groupsAtOpening }, metadata);
  }

  get metadata(): ByteString {
    const metadata = this.#metadata;
    return typeof metadata === 'string' ? metadata : byteString(metadata.bytes, metadata.start, metadata.end);
  }

  get encoded(): ByteString {
    return settingsOf(this).encoded;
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
    status: defined(ACCOUNT_STATUSES[encoded.charCodeAt(0) & ~HAS_BUDGETS], 'the status of an account'),
    min: limit(),
    max: limit(),
    minAtOpening: limit(),
    maxAtOpening: limit(),
    metadata: encoded.slice(at),
  };
  if (!hasBudgets(encoded)) return withEncoding(fields, NO_BUDGETS, encoded);
  const end = at + 2 + encoded.charCodeAt(at) + 256 * encoded.charCodeAt(at + 1);
  return withEncoding({ ...fields, metadata: encoded.slice(end) }, readBudgets(new ByteReader(bytesOf(encoded.slice(at, end)))), encoded);
}
