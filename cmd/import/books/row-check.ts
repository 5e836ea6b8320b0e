// Validates the whole file of `import --accounts`, `--transfers` or `--postings` before anything is sent.
import { BASE_POSTING_COLUMNS } from '../../../rpc/formats/posting-export.ts';
import { CommandError, usageError } from '../../shared/exit.ts';
import { type Field, fieldValueCount, positionsOf } from '../formats/field-path.ts';
import type { BadLine, ImportLine, ImportRecord } from '../formats/import-records.ts';
import { type ImportReporter, REPORTED_MAX } from '../records/import-client.ts';
import { isAssetField } from './declared-assets.ts';
import type { RowFile } from './row-file.ts';

/** Limits the memory for field names, which can differ in every line of JSON. */
const FIELD_NAMES_MAX = 1_000;
/** The flags whose fields affect no amount, limit, link or search. */
const FREE_TEXT_FLAGS = ['--column description', '--column metadata'];

export interface ValidRow {
  readonly kind: 'row';
  readonly line: number;
  /** Why the cluster would decline the row. */
  readonly mismatch?: string | undefined;
  /** Why the row, which would commit, may be a mistake. */
  readonly warning?: string | undefined;
  /** What the import does not preserve. Each text is reported once, with its first line. */
  readonly losses?: readonly string[];
}

/** Makes one pass over a file, in order. */
export type RowPass<Row extends ValidRow> = (file: RowFile) => AsyncIterable<readonly (Row | BadLine)[]>;

export interface FileCheck {
  readonly rows: number;
  /** Lines that `--skip-bad` skips. */
  readonly bad: number;
  /** Rows that the cluster would decline whatever the balances are. */
  readonly mismatched: number;
}

export function orBadLine<In extends { readonly line: number }, Out>(input: In, convert: (input: In) => Out): Out | BadLine {
  try {
    return convert(input);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { kind: 'bad', line: input.line, reason: error.message };
  }
}

/** Reports every problem as a note. Throws if a line is bad, unless bad lines are to be skipped. */
export async function checkRows(file: RowFile, pass: RowPass<ValidRow>, { note }: ImportReporter): Promise<FileCheck> {
  const found = { rows: 0, bad: 0, mismatched: 0 };
  let first: BadLine | undefined;
  let warnings = 0;
  const names = new Set<string>();
  const absent = new AbsentFields(file);
  const losses = new Map<string, number>();
  for await (const items of pass({ ...file, records: () => collectingNames(file.records(), names, absent) })) {
    for (const item of items) {
      if (item.kind === 'bad') {
        first ??= item;
        if (++found.bad <= REPORTED_MAX) note(`${file.skipBad ? 'skipped ' : ''}${file.name}: line ${item.line}: ${item.reason}`);
        continue;
      }
      found.rows++;
      for (const loss of item.losses ?? []) losses.set(loss, losses.get(loss) ?? item.line);
      if (item.mismatch !== undefined) found.mismatched++;
      const warning = item.mismatch ?? item.warning;
      if (warning !== undefined && ++warnings <= REPORTED_MAX) note(`warning: ${file.name}: line ${item.line}: ${warning}`);
    }
  }
  for (const [loss, line] of losses) note(`warning: ${file.name}: from line ${line}: ${loss}`);
  absent.checkCurrency([...names]);
  if ((first === undefined || file.skipBad) && found.rows > 0) absent.checkOnlyFreeText();
  if (found.rows + found.bad > 0) for (const warning of absent.warnings()) note(`warning: ${warning}`);
  else note(file.hasOmitted() ? `every row of ${file.name} is already imported` : `warning: ${file.name} has no rows`);
  const ignored = ignoredFields([...names], file);
  if (ignored.length > 0) note(`ignored ${file.isCsv ? 'columns' : 'fields'}: ${ignored.join(', ')}`);
  if (first === undefined || file.skipBad) return found;
  const more = found.bad === 1 ? '' : ` (${found.bad} bad lines in all)`;
  const hint = 'nothing was sent: correct the file and run the same command again, or skip such lines with --skip-bad';
  throw badLineError(file, { ...first, reason: first.reason + more }, hint);
}

/** The valid rows of a file that `checkRows` has accepted. */
export async function* checkedRows<Row extends ValidRow>(file: RowFile, pass: RowPass<Row>): AsyncGenerator<readonly Row[]> {
  for await (const items of pass(file)) {
    const bad = file.skipBad ? undefined : items.find((item) => item.kind === 'bad');
    if (bad !== undefined) throw badLineError(file, bad, 'the file changed after it was validated: run the same command again');
    yield items.filter((item): item is Row => item.kind === 'row');
  }
}

export function badLineError({ name }: RowFile, { line, reason }: Omit<BadLine, 'kind'>, hint: string): CommandError {
  return new CommandError(`${name}: line ${line}: ${reason}`, { code: 'BAD_LINE', hint });
}

/** Passes the records on, and notes their fields in `names` and `absent`. */
async function* collectingNames(
  records: AsyncIterable<readonly ImportLine[]>,
  names: Set<string>,
  absent: AbsentFields,
): AsyncGenerator<readonly ImportLine[]> {
  for await (const items of records) {
    for (const item of items) {
      if (item.kind === 'bad') continue;
      absent.add(item);
      for (const name of Object.keys(item.value ?? {})) if (names.size < FIELD_NAMES_MAX) names.add(name);
    }
    yield items;
  }
}

function ignoredFields(names: readonly string[], { keyFields, columns, tagColumns }: RowFile): string[] {
  const fields = [...keyFields, ...columns.values(), ...tagColumns.values()].filter((field) => field !== undefined);
  const positions = new Set(fields.flatMap(({ name, path }) => [name, path?.[0] ?? name]).flatMap((name) => positionsOf(names, name)));
  // `leg` is read only from an export, so it is not among the columns.
  if (columns.has('account') && BASE_POSTING_COLUMNS.every((name) => names.includes(name))) positions.add(names.indexOf('leg'));
  return names.filter((name, at) => !positions.has(at) && (columns.has('asset') || !isAssetField(name)));
}

/** Finds the fields that `--column` and `--tag` name, but that no record of a JSON file has, not even as `null`. */
class AbsentFields {
  readonly #file: RowFile;
  /** By the flag that names them. */
  readonly #absent: Map<string, Field>;

  constructor(file: RowFile) {
    this.#file = file;
    this.#absent = new Map(file.isCsv ? [] : file.fieldsByFlag);
  }

  add({ value }: ImportRecord): void {
    for (const [flag, field] of this.#absent) if (fieldValueCount(value, field) > 0) this.#absent.delete(flag);
  }

  /** `names` are the fields of all records. Throws a `CommandError` if their currency would go unchecked. */
  checkCurrency(names: readonly string[]): void {
    const currency = names.find(isAssetField);
    if (currency === undefined || !this.#absent.has('--column asset')) return;
    throw usageError(
      `${this.#textOf('--column asset')}, so '${currency}' would not be checked`,
      'nothing was sent: correct the name, or ignore the currency with --column asset=',
    );
  }

  /** Throws a `CommandError` if a misspelled name would commit something that no rerun can correct. */
  checkOnlyFreeText(): void {
    const flag = [...this.#absent.keys()].find((one) => !FREE_TEXT_FLAGS.includes(one));
    if (flag === undefined) return;
    const nextStep = flag.startsWith('--tag') ? `omit ${flag}` : `pass ${flag}=`;
    throw usageError(this.#textOf(flag), `nothing was sent: correct the name. If this file has no such values, ${nextStep}`);
  }

  warnings(): string[] {
    return [...this.#absent.keys()].map((flag) => this.#textOf(flag));
  }

  #textOf(flag: string): string {
    return `${this.#file.name}: no record has the field '${this.#absent.get(flag)?.name}' of ${flag}`;
  }
}
