// Reads the signed amount of a posting from its columns: `amount` or `units`, with or without `direction`, or `credit`
// and `debit`.
import type { ImportRecord } from '../formats/import-records.ts';
import type { RowFile } from './row-file.ts';
import { type Amount, isZero, type RowReader } from './row-reader.ts';

/** `DBIT` and `CRDT` are the codes of ISO 20022. */
const DEBIT = /^(?:debit|dbit|dr\.?|d|-)$/i;
const CREDIT = /^(?:credit|crdt|cr\.?|c|\+)$/i;

/** The amounts other than zero that the row adds to its account. Throws a `RangeError`. */
export function termsOf(record: ImportRecord, reader: RowReader, { columns }: RowFile): Amount[] {
  const amount = reader.amount(record, 'amount') ?? reader.amount(record, 'units');
  if (amount === undefined) {
    const [credit, debit] = ['credit', 'debit'].map((name) => reader.amount(record, name));
    const fix = columns.has('amount') && columns.has('debit') ? '' : ' (if it is in another column, also name that one with --column)';
    if (credit === undefined && debit === undefined) throw new RangeError(`the amount is missing${fix}`);
    return [credit ?? [], debit === undefined ? [] : { ...debit, sign: -debit.sign }].flat().filter(({ value }) => !isZero(value));
  }
  checkAgreement(amount, record, reader);
  if (isZero(amount.value)) return [];
  if (columns.get('direction') === undefined) return [amount];
  const direction = reader.text(record, 'direction').trim();
  if (!DEBIT.test(direction) && !CREDIT.test(direction)) throw new RangeError(`the direction '${direction}' is neither debit nor credit`);
  // A negative debit could be a debit or its reversal.
  if (amount.sign < 0n) throw new RangeError(`${amount.what} has both a sign and a direction (to use the sign, omit --column direction)`);
  return [{ ...amount, sign: DEBIT.test(direction) ? -1n : 1n }];
}

/**
 * A decimal in `debit` or `credit` may repeat the amount, as in a file from hledger. Only significant digits are
 * compared, because sign conventions and number formats differ.
 */
function checkAgreement({ what, value }: Amount, record: ImportRecord, reader: RowReader): void {
  const cells = ['debit', 'credit'].map((name) => String(reader.value(record, name) ?? ''));
  const [cell, other] = cells.filter((text) => /\d[.,]\d/.test(text) && /[1-9]/.test(text));
  if (cell === undefined || other !== undefined) return;
  const digitsOf = (text: string): string => text.replace(/\D/g, '').replace(/^0+|0+$/g, '');
  if (digitsOf(cell) === digitsOf(typeof value === 'bigint' ? String(value) : value.whole + (value.fraction ?? ''))) return;
  throw new RangeError(`${what} differs from the debit or credit '${cell}' (pass either --column amount=HEADER or --column debit=HEADER)`);
}
