// Refuses new transfers whose file has dates that no flag reads. They would be booked today, and no rerun could
// correct that. Reading the column by default would change the requests of files that were imported without it.

import { usageError } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { DATE_ORDERS, parseDate } from '../../shared/written-dates.ts';
import { positionsOf } from '../formats/field-path.ts';
import type { ImportClient } from '../records/import-client.ts';
import { lookupPages } from '../records/lookup-pages.ts';
import type { PageCheck } from './deferred-check.ts';
import { isUnused } from './predicted-declines.ts';
import type { RowFile } from './row-file.ts';

/** A column without a date in this many rows does not hold dates. */
const SEARCHED_ROWS_MAX = 1_000;
/** In lower case, with only letters. A due date or a date of birth is not a value date. */
const DATE_NAMES = [
  /^(?:book|booking|entry|payment|post|posting|settlement|trade|transaction|transfer|txn|value)?(?:date|datetime|day|time|timestamp)(?:utc)?$/,
  /^(?:date)?(?:booked|completed|created|effective|paid|posted|settled)(?:at|on|date)?(?:utc)?$/,
  /^(?:(?:buchungs|valuta)?datum|buchungstag|valuta|wertstellung|fecha)$/,
];

/** Fails with a usage error at the first row with an unused key. `name` comes from `unmappedDateColumn`. */
export function undatedRowsCheck(name: string, file: RowFile, client: ImportClient): PageCheck {
  return async (rows) => {
    for (const page of lookupPages(rows)) {
      const row = page[(await Promise.all(page.map(({ key }) => isUnused(key, file, client)))).indexOf(true)];
      if (row === undefined) continue;
      throw usageError(
        `${file.name}: '${name}' has dates, but no flag reads it, so line ${row.line} would be booked today`,
        `nothing was sent: pass ${shellLine(['--column', `date=${name}`])} to book each row on its date. Pass --column date= to ignore the dates, as you must if some of these rows were imported without them`,
      );
    }
  };
}

/** The column that seems to have the value dates, unless the user has mapped one or turned them off. */
export async function unmappedDateColumn(file: RowFile): Promise<string | undefined> {
  if (file.columns.has('date')) return undefined;
  const used = [...file.columns.values(), ...file.tagColumns.values(), ...file.keyFields].flatMap((field) => field?.name ?? []);
  let searched = 0;
  for await (const items of file.records())
    for (const item of items) {
      if (item.kind === 'bad') continue;
      if (searched++ === SEARCHED_ROWS_MAX) return undefined;
      for (const [name, value] of Object.entries(Object(item.value))) {
        const letters = name.toLowerCase().replace(/[^a-z]/g, '');
        const isNamed = DATE_NAMES.some((form) => form.test(letters));
        if (isNamed && positionsOf(used, name).length === 0 && isDate(value, file)) return name;
      }
    }
  return undefined;
}

function isDate(value: unknown, { dates: { timeZone } }: RowFile): boolean {
  if (typeof value !== 'string' && typeof value !== 'number') return false;
  return DATE_ORDERS.some((order) => {
    try {
      parseDate(String(value).trim(), { timeZone, order });
      return true;
    } catch (error) {
      if (error instanceof RangeError) return false;
      throw error;
    }
  });
}
