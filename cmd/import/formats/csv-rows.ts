// Splits text into rows of cells, given the separator. Accepts the loose quoting of spreadsheets, banks and
// hand-written files, and CR LF, LF or CR line endings. csv-parse is not suitable: it either rejects a quote inside a
// cell or trims every cell. Tests compare the two parsers on all input that both accept.
import { lineEnds } from '../../shared/text-encoding.ts';

/** Maximum row length. No cluster accepts a larger transaction. */
const ROW_CHARACTERS_MAX = 4 * 1024 * 1024;

export interface CsvRow {
  readonly cells: readonly string[];
  /** The line on which the row starts. A quoted cell may span several lines. */
  readonly line: number;
}

/** An unrecoverable parse error: the start of the next row cannot be determined. */
export class BrokenRowError extends Error {
  override readonly name = 'BrokenRowError';
  readonly line: number;

  constructor(line: number, reason: string) {
    super(reason);
    this.line = line;
  }
}

interface Cell {
  readonly text: string;
  /** The position after the cell. */
  readonly end: number;
}

export class CsvRows {
  /** Matches up to the next separator or line ending. */
  readonly #plain: RegExp;
  readonly #opening: RegExp;
  /** A quote closes a cell only if a separator or a line ending follows. */
  readonly #closing: RegExp;
  readonly #separator: string;
  #text = '';
  #line: number;

  constructor(separator: string, firstLine = 1) {
    const escaped = separator.replace(/[\\\]^-]/g, '\\$&');
    const blank = separator === '\t' ? ' *' : '[ \\t]*';
    this.#separator = separator;
    this.#plain = new RegExp(`[^\\r\\n${escaped}]*`, 'y');
    this.#opening = new RegExp(`${blank}"`, 'y');
    this.#closing = new RegExp(`${blank}(?=[\\r\\n${escaped}]|$)`, 'y');
    this.#line = firstLine;
  }

  /**
   * Yields the rows that this text completes. The text must not be split between CR and LF. Throws a `BrokenRowError`
   * after yielding the rows before the error.
   */
  *push(text: string, { isEnd }: { readonly isEnd: boolean }): Generator<CsvRow> {
    this.#text += text;
    let at = 0;
    while (at < this.#text.length) {
      const row = this.#row(at, isEnd);
      if (row === undefined) break;
      yield { cells: row.cells, line: this.#line };
      this.#line += row.lines;
      at = row.end;
    }
    this.#text = this.#text.slice(at);
    if (this.#text.length > ROW_CHARACTERS_MAX) throw new BrokenRowError(this.#line, `a row of more than ${ROW_CHARACTERS_MAX} characters`);
  }

  /** Returns `undefined` if more input is needed. */
  #row(start: number, isEnd: boolean): { readonly cells: string[]; readonly lines: number; readonly end: number } | undefined {
    const text = this.#text;
    const cells: string[] = [];
    let lines = 1;
    // In concatenated files, the second file's byte-order mark appears at the start of a row.
    let at = text.startsWith('\ufeff', start) ? start + 1 : start;
    for (;;) {
      this.#opening.lastIndex = at;
      const isQuoted = this.#opening.test(text);
      const cell = isQuoted ? this.#quotedCell(this.#opening.lastIndex, isEnd) : this.#plainCell(at);
      if (cell === undefined || (!isEnd && cell.end === text.length)) return undefined;
      if (isQuoted) lines += lineEnds(cell.text);
      cells.push(cell.text);
      at = cell.end + 1;
      if (text[cell.end] === this.#separator) continue;
      if (text[cell.end] !== '\r') return { cells, lines, end: at };
      return { cells, lines, end: text[at] === '\n' ? at + 1 : at };
    }
  }

  #plainCell(at: number): Cell {
    this.#plain.lastIndex = at;
    const text = this.#plain.exec(this.#text)?.[0] ?? '';
    // Exports write `="0012"` so that a spreadsheet keeps the zeros.
    return { text: /^="([^"]*)"$/.exec(text)?.[1] ?? text, end: at + text.length };
  }

  #quotedCell(start: number, isEnd: boolean): Cell | undefined {
    const text = this.#text;
    let cell = '';
    let hasStrayQuote = false;
    for (let from = start; ; ) {
      const quote = text.indexOf('"', from);
      if (quote === -1) {
        if (isEnd) throw new BrokenRowError(this.#line, 'a quoted cell has no closing quote');
        return undefined;
      }
      if (!isEnd && quote + 1 === text.length) return undefined;
      const isDoubled = text[quote + 1] === '"';
      this.#closing.lastIndex = quote + 1;
      if (!isDoubled && this.#closing.test(text)) {
        if (!isEnd && this.#closing.lastIndex === text.length) return undefined;
        cell += text.slice(from, quote);
        // The cell may have swallowed further rows, and it is ambiguous which quote should have closed it.
        if (hasStrayQuote && /[\r\n]/.test(cell)) throw new BrokenRowError(this.#line, 'a cell has unbalanced quotes');
        return { text: cell, end: this.#closing.lastIndex };
      }
      cell += text.slice(from, quote + 1);
      hasStrayQuote ||= !isDoubled;
      from = quote + (isDoubled ? 2 : 1);
    }
  }
}
