// Prints any number of records in bounded memory: as JSON, or as a table with a header and right-aligned numbers.

import { escapedLine } from '../../../rpc/formats/printable.ts';
import type { Column } from '../../../rpc/formats/statement-csv.ts';
import { jsonText } from '../../../rpc/formats/transaction-json.ts';
import type { Renderer } from '../common/render.ts';

/** The number of rows that are buffered and aligned together. Columns never shrink from one page to the next. */
const PAGE_ROWS = 1_000;

export interface Listing<Row> {
  readonly columns: readonly Column<Row>[];
  readonly json: (row: Row) => unknown;
}

/**
 * If `rows` throws, a JSON array stays unclosed, so a truncated result cannot be parsed as a complete one.
 * `beforePage` is called before each page of a table is printed.
 */
export async function printListing<Row>(
  render: Renderer,
  rows: AsyncIterable<Row> | Iterable<Row>,
  listing: Listing<Row>,
  beforePage?: () => void,
): Promise<void> {
  const records = render.records();
  if (render.format !== 'table') {
    for await (const row of rows) records.record(jsonText(listing.json(row)), () => '');
    records.end();
    return;
  }
  const table = new Table(listing.columns);
  const printPage = (): void => {
    beforePage?.();
    records.record('', () => table.takeLines());
  };
  for await (const row of rows) if (table.add(row) >= PAGE_ROWS) printPage();
  printPage();
}

/** A whole table as text. */
export function tableOf<Row>(rows: Iterable<Row>, columns: readonly Column<Row>[]): string {
  const table = new Table(columns);
  for (const row of rows) table.add(row);
  return table.takeLines().join('\n');
}

class Table<Row> {
  readonly #columns: readonly Column<Row>[];
  readonly #widths: number[];
  readonly #rows: (readonly string[])[];

  constructor(columns: readonly Column<Row>[]) {
    this.#columns = columns;
    this.#widths = columns.map(({ name }) => name.length);
    this.#rows = [columns.map(({ name }) => name.toUpperCase())];
  }

  /** Returns the number of buffered rows. */
  add(row: Row): number {
    const cells = this.#columns.map(({ cell }) => escapedLine(cell(row)));
    for (const [at, cell] of cells.entries()) this.#widths[at] = Math.max(this.#widths[at] ?? 0, cell.length);
    return this.#rows.push(cells);
  }

  takeLines(): string[] {
    const padded = (cell: string, at: number): string =>
      this.#columns[at]?.isNumber ? cell.padStart(this.#widths[at] ?? 0) : cell.padEnd(this.#widths[at] ?? 0);
    return this.#rows.splice(0).map((cells) => cells.map(padded).join('  ').trimEnd());
  }
}
