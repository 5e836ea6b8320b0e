// Scans a whole import before anything is sent, to check that it can be parsed to the end and that each payment has a
// unique idempotency key. Without a unique id, two equal rows may be two payments, and the second would be silently
// dropped as a duplicate.
import { CommandError } from '../../shared/exit.ts';
import type { Field } from '../formats/field-path.ts';
import type { BadLine, ImportLine, ImportRecord } from '../formats/import-records.ts';
import { type Fingerprint, Fingerprints } from './fingerprints.ts';
import { keyOf, keyParts, TruncatedIdError, untrimmedKeyParts, withoutPadding } from './import-key.ts';

/**
 * How to treat equal rows with equal keys: as one payment (`once`), or as separate payments whose keys include a
 * sequence number (`count`).
 */
export const EQUAL_ROWS = ['once', 'count'] as const;
export type EqualRows = (typeof EQUAL_ROWS)[number];

type Position = Pick<ImportRecord, 'line' | 'nth'>;

/** The sequence number of each record among equal ones, starting at 1. */
export class RowCounts {
  readonly #byRecord = new Map<string, number>();
  readonly #byLine = new Map<number, number>();
  #repeats = 0;

  /** How many records repeat an earlier one. */
  get size(): number {
    return this.#repeats;
  }

  /** `exactCount` is the sequence number among the records whose padding is also equal. */
  set({ line, nth = 0 }: Position, { count, exactCount }: { readonly count: number; readonly exactCount: number }): void {
    this.#byRecord.set(`${line}:${nth}`, count);
    if (count > 1) this.#repeats++;
    if (exactCount > 1) this.#byLine.set(line, exactCount);
  }

  /** Whether the file has another record that is equal to this one. */
  isRepeated({ line, nth = 0 }: Position): boolean {
    return this.#byRecord.has(`${line}:${nth}`);
  }

  of({ line, nth = 0 }: Position): number {
    return this.#repeats === 0 ? 1 : (this.#byRecord.get(`${line}:${nth}`) ?? 1);
  }

  /** The sequence number that version 0.1 assigned to every record on this line. */
  ofLine(line: number): number {
    return this.#byLine.get(line) ?? 1;
  }
}

export interface SurveyOptions {
  /** For messages. */
  readonly file: string;
  readonly keyFields: readonly Field[];
  readonly equalRows: EqualRows | undefined;
  readonly skipBad: boolean;
  /** Whether equal rows whose ids differ in padding may be two payments, which `equalRows` must then settle. */
  readonly comparesIdPadding?: boolean;
}

/** Maximum number of repeated rows in one file, which bounds memory use. */
const COUNTED_ROWS_MAX = 1_000_000;

/**
 * Field names that denote a unique payment id. A repeat of such an id with equal content is the same payment, exported
 * twice.
 */
const UNIQUE_ID =
  /^(?:balance|bank|booking|entry|event|idempotency|payment|record|row|transaction|transfer|trx|txn?|unique)*(?:id|guid|key|uid|uuid)$/;
/** A number with only zeros after its 15th digit, which is the precision of a spreadsheet. */
const ROUNDED = /^\d{15}0+$/;

/** Two lines with the same key. */
interface Pair {
  readonly first: Position;
  readonly second: number;
  readonly isEqual: boolean;
}

/** Throws a `CommandError` that names the lines that prevent the import. `records` starts a new pass each time. */
export async function surveyImport(records: () => AsyncIterable<readonly ImportLine[]>, options: SurveyOptions): Promise<RowCounts> {
  await using fingerprints = new Fingerprints();
  const truncated = new TruncatedIds(options);
  const mayRepeat = repeatRule(options);
  for await (const items of records()) {
    for (const item of items) {
      if (item.kind === 'bad') {
        if (item.isLast) throw unreadable(item, options);
        continue;
      }
      try {
        const key = keyOf(keyParts(item, options.keyFields), 1);
        const exact = exactTextOf(item, key, options);
        const content = withoutPadding(item.data);
        fingerprints.add({ key, content, exact, line: item.line, nth: item.nth ?? 0, mayRepeat: mayRepeat(key) });
      } catch (error) {
        // The sender reports other bad lines later.
        if (!(error instanceof RangeError)) throw error;
        if (error instanceof TruncatedIdError && !options.skipBad) truncated.add(error.id, item.line);
      }
    }
  }
  truncated.check();
  const { counts, pair } = compare(fingerprints, options);
  if (pair === undefined) return counts;
  throw equalKeys(pair, { key: await keyAt(records(), pair.first, options), ...options });
}

/** What distinguishes records that are equal without their padding, if anything does. */
function exactTextOf(record: ImportRecord, key: string, { equalRows, comparesIdPadding, keyFields }: SurveyOptions): string | undefined {
  if (equalRows === 'count') return record.data;
  const written = equalRows === undefined && comparesIdPadding ? untrimmedKeyParts(record, keyFields).join() : key;
  return written === key ? undefined : written;
}

/** Returns a function that decides whether equal rows with a key are one payment. */
function repeatRule({ equalRows, keyFields }: SurveyOptions): (key: string) => boolean {
  if (equalRows !== undefined) return () => equalRows === 'once';
  const hasUniqueId = keyFields.length === 1 && keyFields.every(isUniqueId);
  return (key) => hasUniqueId && !ROUNDED.test(key);
}

/** Whether the name of the field denotes a unique payment id. */
export function isUniqueId({ name }: Field): boolean {
  return UNIQUE_ID.test(name.toLowerCase().replace(/[^a-z]/g, ''));
}

/** Returns the first row with a disallowed duplicate key, and the sequence numbers of the allowed repeats. */
function compare(fingerprints: Fingerprints, options: SurveyOptions): { readonly counts: RowCounts; readonly pair: Pair | undefined } {
  const counts = new RowCounts();
  let pair: Pair | undefined;
  for (const rows of fingerprints.buckets()) {
    const seen = new Map<string, EqualRecords>();
    for (const row of rows) {
      const before = seen.get(row.key);
      if (before === undefined) {
        seen.set(row.key, { row, count: 1 });
        continue;
      }
      const isEqual = row.content === before.row.content;
      if (isEqual && options.equalRows === 'count') countRepeat(row, before, counts);
      // The cluster rejects a reused key with different content, so this is handled like a bad line.
      else if (
        (isEqual ? !row.mayRepeat || row.exact !== before.row.exact : !options.skipBad) &&
        (pair === undefined || row.line < pair.second)
      )
        pair = { first: before.row, second: row.line, isEqual };
    }
    if (counts.size > COUNTED_ROWS_MAX)
      throw refusal(`${options.file}: more than ${COUNTED_ROWS_MAX} rows are repeated`, 'import it in parts');
  }
  return { counts, pair };
}

interface EqualRecords {
  /** The first of them. */
  readonly row: Fingerprint;
  count: number;
  /** The number of records for each variant of the content, where variants differ only in padding. */
  exactCounts?: Map<Fingerprint['exact'], number>;
}

function countRepeat(row: Fingerprint, equal: EqualRecords, counts: RowCounts): void {
  if (equal.count === 1) counts.set(equal.row, { count: 1, exactCount: 1 });
  equal.exactCounts ??= new Map([[equal.row.exact, 1]]);
  const exactCount = (equal.exactCounts.get(row.exact) ?? 0) + 1;
  equal.exactCounts.set(row.exact, exactCount);
  counts.set(row, { count: ++equal.count, exactCount });
}

async function keyAt(
  records: AsyncIterable<readonly ImportLine[]>,
  { line, nth }: Position,
  { keyFields }: SurveyOptions,
): Promise<readonly string[]> {
  for await (const items of records) {
    const found = items.find((item) => item.kind === 'record' && item.line === line && (item.nth ?? 0) === nth);
    if (found?.kind === 'record') return keyParts(found, keyFields);
  }
  return [];
}

function equalKeys({ first, second, isEqual }: Pair, { file, key }: SurveyOptions & { readonly key: readonly string[] }): CommandError {
  const message = `${file}: lines ${first.line} and ${second} have the same key '${key.join(' ')}'${isEqual ? '' : ', and differ'}`;
  if (key.some((part) => ROUNDED.test(part))) {
    return refusal(
      `${message}: a spreadsheet keeps only 15 digits of a number`,
      'export the file again, and import it without opening and saving it',
    );
  }
  return isEqual
    ? refusal(message, 'choose how to treat equal rows: --equal-rows count for separate payments, --equal-rows once for duplicates')
    : refusal(
        message,
        'name more columns that distinguish the payments, with one --key-field each; or correct the lines, or skip the second with --skip-bad',
      );
}

/** Reports truncated ids, if possible with two lines that collide, which illustrates the problem best. */
class TruncatedIds {
  readonly #file: string;
  #first: { readonly id: string; readonly line: number } | undefined;

  constructor({ file }: SurveyOptions) {
    this.#file = file;
  }

  add(id: string, line: number): void {
    if (this.#first?.id === id) throw this.#refusal(id, `lines ${this.#first.line} and ${line}`);
    this.#first ??= { id, line };
  }

  check(): void {
    if (this.#first !== undefined) throw this.#refusal(this.#first.id, `line ${this.#first.line}`);
  }

  #refusal(id: string, lines: string): CommandError {
    return refusal(
      `${this.#file}: ${lines}: the spreadsheet truncated the ids: ${id}`,
      'export the file again, and import it without opening and saving it; or name other columns with --key-field',
    );
  }
}

function unreadable({ line, reason }: BadLine, { file }: SurveyOptions): CommandError {
  return refusal(`${file}: line ${line}: ${reason}`, 'correct the line and run the same command again: nothing after it could be read');
}

function refusal(message: string, hint: string): CommandError {
  return new CommandError(message, { code: 'BAD_LINE', hint });
}
