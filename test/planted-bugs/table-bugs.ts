// Bugs in the tables that commands print to a pipe or a terminal.
import type { Bug } from './bug.ts';

const LAYOUT = 'cmd/shared/table-layout.js';
const TABLE = 'cmd/shared/table.js';
const TESTS = 'unit/cmd/shared/table';
const ANY_WIDTH = `${TESTS}: at any width, every value is whole, and a line that is too wide has nothing but one value or name`;

export const TABLE_BUGS = {
  'pipe-gets-the-terminal-layout': {
    story: 'A script that parses a table finds its columns moved.',
    file: TABLE,
    find: 'return this.#pipedLines(columns, rows);',
    replace: 'return fittedTable(columns, rows, { spacing: this.#spacing, width: 80 }).lines;',
    unit: `${TESTS}: a pipe gets the released formats, with their empty columns`,
  },
  'terminal-shows-empty-columns': {
    story: 'A statement has headers above nothing.',
    file: LAYOUT,
    find: 'column.width > 0',
    replace: 'true',
    unit: `${TESTS}: a terminal gets no empty columns, readable headers, and a mark on an abbreviation`,
  },
  'table-exceeds-the-terminal': {
    story: 'No column moves below its row, so the terminal wraps the table.',
    file: LAYOUT,
    find: 'kept.length > 0 &&',
    replace: 'false &&',
    unit: ANY_WIDTH,
  },
  'moved-column-is-lost': {
    story: 'An amount that does not fit beside its row is not printed.',
    file: LAYOUT,
    find: '[...ownLine, ...main, ...rest]',
    replace: '[...ownLine, ...main]',
    unit: ANY_WIDTH,
  },
  'changed-columns-keep-their-header': {
    story: 'A later page of a statement has its amounts below the wrong header.',
    file: TABLE,
    find: "header.join('\\n') === this.#printedHeader",
    replace: 'this.#printedHeader !== undefined',
    unit: `${TESTS}: a streamed table repeats its header only when the columns change`,
  },
} as const satisfies Readonly<Record<string, Bug>>;
