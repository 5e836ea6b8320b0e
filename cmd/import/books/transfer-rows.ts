// Reads the file of `import --transfers`, in which each row is a transaction with one leg.
import type { Link } from '#model/outcome.js';
import type { Assets } from '../../shared/assets.ts';
import type { BadLine, ImportRecord } from '../formats/import-records.ts';
import { reversalLink } from './reversal-link.ts';
import { orBadLine, type ValidRow } from './row-check.ts';
import type { RowFile } from './row-file.ts';
import { RowReader, type Tags } from './row-reader.ts';

export interface Leg {
  readonly from: string;
  readonly to: string;
  readonly amount: bigint;
}

/** A leg of the transaction `id`. `leg` counts from 0, and skips legs of zero. */
export interface RefundedLeg {
  readonly id: string;
  readonly leg: number;
}

/** The ids that an exported transaction refers to. */
export interface RefundLinks extends Readonly<Record<Link, readonly string[]>> {
  /** One for each leg of the transaction. */
  readonly refundedLegs: readonly (RefundedLeg | undefined)[];
  /** It has a partial refund or a reinstatement. */
  readonly needsLinks: boolean;
}

export interface FileTransfer extends ValidRow {
  readonly key: string;
  readonly legs: readonly Leg[];
  readonly effectiveAt: number | undefined;
  readonly tags: Tags | undefined;
  readonly data: string | undefined;
  /** The key of the transaction that the row reverses. */
  readonly reverses?: string;
  /** The ids that a reversal lists as its originals, even if it cannot be linked to them by `reverses`. */
  readonly originalIds?: readonly string[];
  /** One for each of those ids. Absent if the keys come from another column than `id`. */
  readonly originalKeys?: readonly string[];
  readonly links?: RefundLinks | undefined;
  /** The first line of an entry of hledger. */
  readonly heading?: { readonly code: string; readonly description: string };
  /** An account that does not exist, if any. Such a transfer is not sent, so its id stays unused. */
  readonly unknownAccount: string | undefined;
}

/** Consecutive rows of a file. */
export type Page = readonly (FileTransfer | BadLine)[];

export interface RequestOptions {
  readonly type: string | undefined;
  readonly force?: boolean | undefined;
}

export function requestOf({ key, legs, effectiveAt, tags, data }: FileTransfer, { type, force }: RequestOptions) {
  return { key, legs, type, tags, data, force, effectiveAt: effectiveAt === undefined ? undefined : new Date(effectiveAt) };
}

/** One pass over the file, in order. */
export async function* transfersOf(file: RowFile): AsyncGenerator<readonly (FileTransfer | BadLine)[]> {
  const { assets } = file;
  const reader = new RowReader(file);
  const { assetCheck } = reader;
  const transferOf = ({ record, line, key, from, to, amount }: ReturnType<typeof rowOf>): FileTransfer => {
    const declared = reader.assets(record, [amount]);
    const isHidden = assets.isHidden(from) && assets.isHidden(to);
    if (isHidden && (typeof amount.value !== 'bigint' || declared.length > 0))
      throw new RangeError(`${unreadableText([from, to])} (give the amount in the column 'units', without a currency)`);
    const asset = isHidden ? '' : (assets.of(from) ?? assets.of(to));
    // Do not send it: a declined transfer consumes its id. The likely cause is a wrong partition or unopened accounts.
    if (asset === undefined) throw new RangeError(`partition ${file.accounts.partition} has neither account '${from}' nor '${to}'`);
    let unknownAccount: string | undefined;
    for (const id of [from, to]) {
      const held = assets.of(id);
      if (held !== undefined) assetCheck.check(declared, { id, asset: held });
      else if (!assets.isHidden(id)) unknownAccount = id;
    }
    assetCheck.checkUnambiguous(declared, { line, asset });
    const effectiveAt = reader.date(record);
    if (effectiveAt === undefined && file.columns.get('date') !== undefined) throw new RangeError("'date' is missing");
    const legs = [{ from, to, amount: reader.units(amount, asset) }];
    const mismatch = unknownAccount === undefined ? differentAssets({ from, to }, assets) : unknownAccountWarning(unknownAccount);
    const originalIds = reader.reversedIds([record]);
    return {
      kind: 'row',
      line,
      key,
      legs,
      effectiveAt,
      tags: reader.tags([record]),
      data: reader.description([record]),
      originalIds,
      ...reversalLink(originalIds, record, file),
      unknownAccount,
      mismatch,
    };
  };
  for await (const items of file.records()) {
    const rows = items.map((item) => (item.kind === 'bad' ? item : orBadLine(item, (record) => rowOf(record, reader))));
    await assets.load(rows.flatMap((row) => ('key' in row ? [row.from, row.to] : [])));
    yield rows.map((row) => ('key' in row ? orBadLine(row, transferOf) : row));
  }
}

/** The values that do not depend on the assets of the accounts. */
function rowOf(record: ImportRecord, reader: RowReader) {
  const key = reader.key(record);
  const from = reader.account(record, 'from');
  const to = reader.account(record, 'to');
  if (from === to) throw new RangeError(`from and to are the same account '${from}'`);
  const [amount, other] = ['amount', 'units'].flatMap((name) => reader.amount(record, name) ?? []);
  if (amount === undefined) throw new RangeError("neither 'amount' nor 'units' has a value");
  if (other !== undefined) throw new RangeError("both 'amount' and 'units' have a value");
  const direction = amount.sign < 0n ? { from: to, to: from } : { from, to };
  return { record, line: record.line, key, ...direction, amount: { ...amount, sign: 1n } };
}

export function unreadableText(ids: readonly string[]): string {
  return `this caller lacks the right \`read\` on ${ids.map((id) => `'${id}'`).join(' and ')}, so the asset is unknown`;
}

export function unknownAccountWarning(id: string): string {
  // Opening the account would create a second one whose id looks the same.
  const isDecomposed = id !== id.normalize('NFC');
  const fix = isDecomposed ? 'its id is not in Unicode NFC, and ids are compared byte for byte: convert the file' : 'open it';
  return `the account '${id}' does not exist, so the row is not sent; ${fix}, and import the row under the same id`;
}

function differentAssets({ from, to }: Omit<Leg, 'amount'>, assets: Assets): string | undefined {
  const [debited, credited] = [assets.of(from) ?? assets.of(to), assets.of(to) ?? assets.of(from)];
  return debited === credited ? undefined : `'${from}' holds ${debited}, and '${to}' holds ${credited}`;
}

/** For comparing legs. */
export function legsText(legs: readonly Leg[]): string {
  return JSON.stringify(legs.map(({ from, to, amount }) => [from, to, String(amount)]));
}
