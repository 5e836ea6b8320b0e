// Writes a table as an Excel workbook. Its cells have types, so a spreadsheet neither converts nor evaluates text.

export const XLSX_TYPE = 'application/vnd.openxmlformats-officedocument.spreadsheetml.sheet';
export const TEXT_FORMAT = '@';
/** The significant digits that a spreadsheet keeps of a number. A longer amount is written as text. */
export const EXACT_DIGITS = 15;
/** The most decimals that a spreadsheet displays. */
const DECIMALS_MAX = 30;
const SHEET_ROWS_MAX = 1_048_576;
/** What the library leaves unescaped: characters that XML forbids, and text that resembles an escape (`_x0041_`). */
const UNESCAPED = /_(?=x[\da-f]{4})|[\ufffe\uffff]/gi;

export interface Cell {
  readonly value: string | number | Date;
  readonly style?: {
    readonly numFmt?: string;
    readonly font?: { readonly name: string; readonly size: number; readonly bold: boolean };
    readonly alignment?: { readonly horizontal: 'left' | 'right' };
  };
}

export interface Sheet<Item> {
  readonly name: string;
  /** The width of each column, in characters. */
  readonly widths: readonly number[];
  /** The rows above the items, which stay in view. */
  heading(first: Item | undefined): Cell[][];
  row(item: Item): Cell[];
}

/**
 * Yields the bytes of the file, in constant memory, and nothing until the first item has been read. A table that is too
 * long for one sheet continues on further sheets, each with the heading.
 */
export async function* workbookBytes<Item>(items: AsyncIterable<Item>, sheet: Sheet<Item>): AsyncGenerator<Uint8Array> {
  const { writeXlsxStream } = await import('./xlsx-writer.ts');
  const source = items[Symbol.asyncIterator]();
  const first = await source.next();
  const heading = sheet.heading(first.done ? undefined : first.value);
  const columns = sheet.widths.map((width) => ({ width, style: {} }));
  // The library styles only columns, but reads their styles for each row, before it requests the next one.
  const prepare = (cells: readonly Cell[]): Cell['value'][] => {
    for (const [at, column] of columns.entries()) column.style = cells[at]?.style ?? {};
    return cells.map(({ value }) => (typeof value === 'string' ? escaped(value) : value));
  };
  // Node's `CompressionStream` queues thousands of chunks, so the rows themselves wait for the consumer.
  let consumed = Promise.resolve();
  let resume = (): void => {};
  async function* rows(): AsyncGenerator<Cell['value'][]> {
    let item = first;
    do {
      for (const cells of heading) yield prepare(cells);
      for (let count = heading.length; !item.done && count < SHEET_ROWS_MAX; count++) {
        await consumed;
        yield prepare(sheet.row(item.value));
        item = await source.next();
      }
    } while (!item.done);
  }
  const layout = { name: sheet.name, columns, freezePane: { rows: heading.length }, maxRowsPerSheet: SHEET_ROWS_MAX, repeatHeaders: false };
  try {
    for await (const bytes of writeXlsxStream(rows(), layout)) {
      consumed = new Promise((resolve) => {
        resume = resolve;
      });
      try {
        yield bytes;
      } finally {
        resume();
      }
    }
  } finally {
    await source.return?.();
  }
}

/** Converts decimal text to a number, unless a spreadsheet would round it. */
export function exactValue(text: string): string | number {
  const [whole = '', fraction = ''] = text.split('.');
  const significant = (whole + fraction).replace(/^-?0*|0*$/g, '');
  return significant.length <= EXACT_DIGITS && fraction.length <= DECIMALS_MAX ? Number(text) : text;
}

export function decimalFormat(decimals: number): string {
  return decimals === 0 ? '0' : `0.${'0'.repeat(Math.min(decimals, DECIMALS_MAX))}`;
}

function escaped(text: string): string {
  return text.replace(UNESCAPED, (found) => `_x${found.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}_`);
}
