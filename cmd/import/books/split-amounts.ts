// Finds the rows in which an unquoted comma may have split the amount, as in `12,500`, although they have the right
// number of cells, because they omit the last one. The other rows show whether the next column holds numbers.
import type { BadLine, ImportLine, ImportRecord } from '../formats/import-records.ts';
import type { ImportClient } from '../records/import-client.ts';
import { isUnused } from './predicted-declines.ts';
import { orBadLine } from './row-check.ts';
import type { RowFile } from './row-file.ts';
import { RowReader } from './row-reader.ts';
import type { Page } from './transfer-rows.ts';

const AMOUNT_COLUMNS = ['amount', 'units', 'debit', 'credit'];
/** Up to three digits, after any sign and currency. */
const FIRST_HALF = /^[^\d.,"]{0,8}\d{1,3}$/;
/** A group of thousands, before any sign and currency. */
const SECOND_HALF = /^\d{3}(?:\.\d+)?[-)]?(?: ?(?:\p{Sc}|[A-Z]{3}))?\s*$/u;
const DECIMALS = /^\d{1,2}\s*$/;
/** A currency code, or the mark of a missing number. */
const LETTERS_OF_NUMBERS = /^[A-Z]{3} (?=-?\d)|(?<=\d) [A-Z]{3}$|^(?:n\/a|N\/A|NaN|null|NULL|None)$/;
const TEXT_NAME = /desc|memo|note|comment|narrat|text|detail|purpose|remark|message|payee/i;

/** An amount column, and the one after it. */
interface Pair {
  readonly amount: string;
  readonly next: string;
}

export class SplitAmounts {
  readonly #file: RowFile;
  readonly #client: ImportClient;
  /** `undefined` until the file is judged. */
  #byKey: ReadonlyMap<string, BadLine> | undefined;

  constructor(file: RowFile, client: ImportClient) {
    this.#file = file;
    this.#client = client;
  }

  /** Passes the records on. Before the first one that may be split, it judges the whole file. */
  async *survey(records: AsyncIterable<readonly ImportLine[]>): AsyncGenerator<readonly ImportLine[]> {
    const pairs = pairsOf(this.#file);
    const isSuspect = (item: ImportLine): boolean => item.kind === 'record' && pairs.some((pair) => maySplit(item, pair, this.#file));
    // A row is skipped together with any earlier row that has its key, and the check must report both.
    if (this.#file.skipBad) this.#byKey = await splitAmounts(this.#file);
    for await (const items of records) {
      if (this.#byKey === undefined && pairs.length > 0 && items.some(isSuspect)) this.#byKey = await splitAmounts(this.#file);
      yield items;
    }
  }

  /** The rows must have passed `survey`. One whose key is used cannot move money again, so it gets only a warning. */
  async *without(pages: AsyncIterable<Page>): AsyncGenerator<Page> {
    for await (const page of pages) {
      const items = [...page];
      for (const [at, item] of page.entries()) {
        const bad = item.kind === 'row' ? this.#byKey?.get(item.key) : undefined;
        if (item.kind === 'bad' || bad === undefined) continue;
        const warning = `${bad.reason}. It is already imported, so post any difference as a new transfer`;
        items[at] = (await isUnused(item.key, this.#file, this.#client)) ? bad : { ...item, warning };
      }
      yield items;
    }
  }
}

/** Makes up to two passes for each amount column. Returns the bad lines by the key of their transaction. */
async function splitAmounts(file: RowFile): Promise<ReadonlyMap<string, BadLine>> {
  const found = new Map<string, BadLine>();
  const reader = new RowReader(file);
  for (const pair of pairsOf(file)) {
    if (!(await isDoubtful(pair, file))) continue;
    for await (const items of file.records())
      for (const item of items) {
        if (item.kind === 'bad' || !maySplit(item, pair, file)) continue;
        const key = orBadLine(item, (record) => reader.key(record));
        if (typeof key === 'string' && !found.has(key)) found.set(key, { kind: 'bad', line: item.line, reason: reasonOf(item, pair) });
      }
  }
  return found;
}

/** An id, an account or another amount in the next column has checks of its own. */
function pairsOf({ commaColumns, columns, keyFields }: RowFile): Pair[] {
  const checked = [...columns].flatMap(([name, field]) => (name === 'description' ? [] : (field?.name ?? [])));
  if (keyFields.length === 1) checked.push(...keyFields.map(({ name }) => name));
  return commaColumns.flatMap((amount, at) => {
    const next = commaColumns[at + 1];
    const isAmount = AMOUNT_COLUMNS.some((name) => columns.get(name)?.name === amount);
    return isAmount && next !== undefined && !checked.includes(next) ? [{ amount, next }] : [];
  });
}

/** Whether a row may be split, and the next column is not one of numbers. */
async function isDoubtful(pair: Pair, file: RowFile): Promise<boolean> {
  let [suspects, numbers, texts] = [0, 0, 0];
  for await (const items of file.records())
    for (const item of items) {
      if (item.kind === 'bad') continue;
      const cell = cellOf(item, pair.next);
      if (maySplit(item, pair, file)) suspects++;
      else if (/\p{L}/u.test(cell.replace(LETTERS_OF_NUMBERS, ''))) texts++;
      // Quoting one doubtful row must not settle the others.
      else if (/\d/.test(cell) && !areHalves(cellOf(item, pair.amount), cell, file)) numbers++;
    }
  if (suspects === 0) return false;
  const isForText = TEXT_NAME.test(pair.next) || file.columns.get('description')?.name === pair.next;
  return isForText ? texts > 0 || numbers === 0 : texts > 0 && texts >= numbers;
}

function maySplit(record: ImportRecord, { amount, next }: Pair, file: RowFile): boolean {
  const [first, second] = [cellOf(record, amount), cellOf(record, next)];
  return areHalves(first, second, file) && `,${record.raw?.replace(/[\r\n]+$/, '')},`.includes(`,${first},${second},`);
}

function areHalves(first: string, second: string, { decimalSeparator }: RowFile): boolean {
  return FIRST_HALF.test(first) && (SECOND_HALF.test(second) || (decimalSeparator === 'comma' && DECIMALS.test(second)));
}

function cellOf({ value }: ImportRecord, name: string): string {
  return String(Reflect.get(Object(value), name) ?? '');
}

function reasonOf(record: ImportRecord, { amount, next }: Pair): string {
  const [first, second] = [cellOf(record, amount), cellOf(record, next)];
  const fix = `quote the cell: "${first},${second}" and an empty last cell if that is the amount, or "${second}" if it is the ${next}`;
  return `an unquoted comma may have split the amount ${first},${second} (${fix})`;
}
