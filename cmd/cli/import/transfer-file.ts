// Reads the file of `import --transfers` as transfers, and validates all of it before anything is sent.

import { CommandError, EXIT } from '../../shared/exit.ts';
import type { Assets } from '../accounts/assets.ts';
import type { ClientContext } from '../common/context.ts';
import { AssetCheck, isAssetField } from './declared-assets.ts';
import { positionsOf } from './field-path.ts';
import type { BadLine, ImportLine } from './import-records.ts';
import { type RowOptions, TRANSFER_COLUMNS, type TransferRow, TransferRows } from './transfer-rows.ts';

/** Bad lines and unknown accounts beyond this many are only counted. */
const REPORTED_MAX = 20;
/** Limits the memory for field names, which can differ in every line of JSON. */
const FIELD_NAMES_MAX = 1_000;

export interface FileTransfer extends Omit<TransferRow, 'amount' | 'declaredAssets'> {
  readonly kind: 'transfer';
  readonly amount: bigint;
  /** The account of the row that does not exist, if any. Such a row is not sent, so its id stays unused. */
  readonly unknownAccount: string | undefined;
}

export interface TransferFile extends RowOptions {
  /** For messages. */
  readonly name: string;
  readonly partition: number;
  readonly skipBad: boolean;
  readonly assets: Assets;
  /** Starts a new pass. */
  readonly records: () => AsyncIterable<readonly ImportLine[]>;
}

/** One pass over the file, in order. */
export async function* transfersOf(file: TransferFile): AsyncGenerator<readonly (FileTransfer | BadLine)[]> {
  const { assets } = file;
  const reader = new TransferRows(file);
  const assetCheck = new AssetCheck();
  const transferOf = (row: TransferRow): FileTransfer => {
    const { line, key, from, to } = row;
    const asset = assets.of(from) ?? assets.of(to);
    // Do not send it: a declined transfer consumes its id. The likely cause is a wrong partition or unopened accounts.
    if (asset === undefined) throw new RangeError(`partition ${file.partition} has neither account '${from}' nor '${to}'`);
    let unknownAccount: string | undefined;
    for (const id of [from, to]) {
      const held = assets.of(id);
      if (held === undefined) unknownAccount = id;
      else assetCheck.check(row.declaredAssets, { id, asset: held });
    }
    return { kind: 'transfer', line, key, from, to, amount: reader.unitsOf(row, asset), unknownAccount };
  };
  for await (const items of file.records()) {
    const rows = items.map((item) => (item.kind === 'bad' ? item : orBadLine(item, (record) => reader.rowOf(record))));
    await assets.load(rows.flatMap((row) => ('key' in row ? [row.from, row.to] : [])));
    yield rows.map((row) => ('key' in row ? orBadLine(row, transferOf) : row));
  }
}

function orBadLine<In extends { readonly line: number }, Out>(input: In, convert: (input: In) => Out): Out | BadLine {
  try {
    return convert(input);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { kind: 'bad', line: input.line, reason: error.message };
  }
}

export interface FileCheck {
  readonly rows: number;
  /** Lines that `--skip-bad` skips. */
  readonly bad: number;
  /** Rows that the cluster would decline because an account does not exist or the assets differ. */
  readonly mismatched: number;
}

/** Reports every problem on standard error. Throws if a line is bad, unless bad lines are to be skipped. */
export async function checkTransfers(file: TransferFile, { render }: Pick<ClientContext, 'render'>): Promise<FileCheck> {
  const found = { rows: 0, bad: 0, mismatched: 0 };
  let first: BadLine | undefined;
  const names = new Set<string>();
  for await (const items of transfersOf({ ...file, records: () => collectingNames(file.records(), names) })) {
    for (const item of items) {
      if (item.kind === 'bad') {
        first ??= item;
        if (++found.bad <= REPORTED_MAX) render.note(`${file.skipBad ? 'skipped ' : ''}${file.name}: line ${item.line}: ${item.reason}`);
        continue;
      }
      found.rows++;
      const mismatch = mismatchOf(item, file.assets);
      if (mismatch !== undefined && ++found.mismatched <= REPORTED_MAX)
        render.note(`warning: ${file.name}: line ${item.line}: ${mismatch}`);
    }
  }
  const ignored = ignoredFields([...names], file);
  if (ignored.length > 0) render.note(`ignored ${file.isCsv ? 'columns' : 'fields'}: ${ignored.join(', ')}`);
  if (first === undefined || file.skipBad) return found;
  const more = found.bad === 1 ? '' : ` (${found.bad} bad lines in all)`;
  throw new CommandError(`${file.name}: line ${first.line}: ${first.reason}${more}`, {
    exit: EXIT.failed,
    code: 'BAD_LINE',
    hint: 'nothing was sent: correct the file and run the same command again, or skip such lines with --skip-bad',
  });
}

/** Passes the records on, and adds the names of their fields to `names`. */
async function* collectingNames(records: AsyncIterable<readonly ImportLine[]>, names: Set<string>): AsyncGenerator<readonly ImportLine[]> {
  for await (const items of records) {
    for (const item of items) {
      if (item.kind === 'bad') continue;
      for (const name of Object.keys(item.value ?? {})) if (names.size < FIELD_NAMES_MAX) names.add(name);
    }
    yield items;
  }
}

function ignoredFields(names: readonly string[], { keyFields }: TransferFile): string[] {
  const used = [...TRANSFER_COLUMNS, ...keyFields.flatMap(({ name, path }) => [name, path?.[0] ?? name])];
  const positions = new Set(used.flatMap((name) => positionsOf(names, name)));
  return names.filter((name, at) => !positions.has(at) && !isAssetField(name));
}

function mismatchOf({ from, to, unknownAccount }: FileTransfer, assets: Assets): string | undefined {
  if (unknownAccount !== undefined) {
    // Opening the account would create a second one whose id looks the same.
    const isDecomposed = unknownAccount !== unknownAccount.normalize('NFC');
    const fix = isDecomposed ? 'its id is not in Unicode NFC, and ids are compared byte for byte: convert the file' : 'open it';
    return `the account '${unknownAccount}' does not exist, so the row is not sent; ${fix}, and import the row under the same id`;
  }
  const [debited, credited] = [assets.of(from), assets.of(to)];
  if (debited === credited) return undefined;
  return `'${from}' holds ${debited}, and '${to}' holds ${credited}`;
}
