// `ledgerline accounts show`, `list` and `totals`.
import type { Account, AccountAssetTotals, AccountBalance, AccountHold, Accounts } from '@ledgerline/client';
import { decimalText } from '../../../rpc/formats/amounts.ts';
import { jsonText } from '../../../rpc/formats/transaction-json.ts';
import { CommandError, EXIT, type ExitCode } from '../../shared/exit.ts';
import { type ClientContext, type Context, withClient } from '../common/context.ts';
import { parsePartition } from '../common/flags.ts';
import { type AccountFlags, accountIds, type IdsFlags, parsePosition } from './arguments.ts';
import { type Column, printListing, tableOf, timeText } from './listing.ts';

export interface ShowArguments extends AccountFlags, IdsFlags {
  readonly asOf?: string | undefined;
}

export interface PrefixArguments extends AccountFlags {
  readonly prefix?: string | undefined;
}

/** A column of decimal amounts. `null` means no limit. */
function amountColumn<Row extends { readonly asset: string }>(name: string, amountOf: (row: Row) => bigint | null): Column<Row> {
  const cell = (row: Row): string => {
    const amount = amountOf(row);
    return amount === null ? 'none' : decimalText(amount, row.asset);
  };
  return { name, isNumber: true, cell };
}

const BALANCE_COLUMNS: readonly Column<AccountBalance>[] = [
  { name: 'id', cell: ({ id }) => id },
  { name: 'asset', cell: ({ asset }) => asset },
  amountColumn('balance', ({ balance }) => balance),
];
const ACCOUNT_COLUMNS: readonly Column<Account>[] = [
  ...BALANCE_COLUMNS,
  amountColumn('available', ({ available }) => available),
  amountColumn('min', ({ min }) => min),
  amountColumn('max', ({ max }) => max),
  { name: 'status', cell: ({ status }) => status },
];
const DETAIL_COLUMNS: readonly Column<Account>[] = [
  ...ACCOUNT_COLUMNS,
  amountColumn('debits', ({ debits }) => debits),
  amountColumn('credits', ({ credits }) => credits),
  { name: 'metadata', cell: ({ metadata }) => JSON.stringify(metadata) },
];
const HOLD_COLUMNS: readonly Column<AccountHold & { readonly asset: string }>[] = [
  { name: 'hold', cell: ({ id }) => id },
  { name: 'from', cell: ({ from }) => from },
  { name: 'to', cell: ({ to }) => to },
  amountColumn('amount', ({ amount }) => amount),
  { name: 'expires', cell: ({ expiresAt }) => (expiresAt === undefined ? 'never' : timeText(expiresAt)) },
];
const TOTALS_COLUMNS: readonly Column<AccountAssetTotals & { readonly asset: string }>[] = [
  { name: 'asset', cell: ({ asset }) => asset },
  amountColumn('debits', ({ debits }) => debits),
  amountColumn('credits', ({ credits }) => credits),
  amountColumn('balance', ({ balance }) => balance),
];

/** Prints the accounts that exist, and then fails if one does not. */
export async function runShow(args: ShowArguments, context: Context): Promise<ExitCode> {
  const ids = accountIds(args);
  const asOf = parsePosition(args.asOf, { name: '--as-of' });
  const partition = parsePartition(args.partition);
  return withClient(context, args, async (client) => {
    const accounts = client.ledger.accounts({ partition });
    const shown = asOf === undefined ? await showCurrent(client, accounts, ids) : await showPast(client, accounts, { ids, asOf });
    const found = new Set(shown.map(({ id }) => id));
    const missing = ids.filter((id) => !found.has(id));
    if (missing.length > 0) throw unknownAccounts(missing, { partition, asOf: asOf instanceof Date ? asOf.toISOString() : args.asOf });
    return EXIT.ok;
  });
}

async function showCurrent({ render, signal }: ClientContext, accounts: Accounts, ids: readonly string[]): Promise<readonly Account[]> {
  const rows: (Account & { readonly holds: readonly AccountHold[] })[] = [];
  for (const account of await accounts.get(ids, { signal })) {
    if (account === undefined) continue;
    const holds: AccountHold[] = [];
    for await (const hold of accounts.holds(account.id, { signal })) holds.push(hold);
    rows.push({ ...account, holds });
  }
  await printListing(render, rows, {
    columns: DETAIL_COLUMNS,
    json: (row) => ({ ...row, holds: row.holds.map(({ cursor: _, ...hold }) => ({ ...hold, expiresAt: hold.expiresAt ?? null })) }),
  });
  // A hold between two of the accounts is printed once.
  const holds = new Map(rows.flatMap(({ asset, holds }) => holds.map((hold) => [hold.id, { ...hold, asset }] as const)));
  if (render.format === 'table' && holds.size > 0) render.jsonDocument('', () => `\n${tableOf(holds.values(), HOLD_COLUMNS)}`);
  return rows;
}

async function showPast(
  { render, signal }: ClientContext,
  accounts: Accounts,
  { ids, asOf }: { readonly ids: readonly string[]; readonly asOf: number | Date },
): Promise<readonly AccountBalance[]> {
  const rows = (await accounts.get(ids, { asOf, signal })).filter((row) => row !== undefined);
  const offset: Column<AccountBalance> = { name: 'offset', isNumber: true, cell: (row) => String(row.offset) };
  // A date means the start of that day, and a time may be local or relative, so the output names the instant.
  const instant = typeof asOf === 'number' ? undefined : asOf.toISOString();
  const columns = [...BALANCE_COLUMNS, offset, ...(instant === undefined ? [] : [{ name: 'as of', cell: () => instant }])];
  await printListing(render, rows, { columns, json: (row) => ({ ...row, asOf: instant }) });
  return rows;
}

export async function runList(args: PrefixArguments, context: Context): Promise<ExitCode> {
  const partition = parsePartition(args.partition);
  return withClient(context, args, async ({ ledger, render, signal }) => {
    const rows = ledger.accounts({ partition }).list({ prefix: args.prefix, signal });
    await printListing(render, rows, { columns: ACCOUNT_COLUMNS, json: (row) => row });
    return EXIT.ok;
  });
}

export async function runTotals(args: PrefixArguments, context: Context): Promise<ExitCode> {
  const partition = parsePartition(args.partition);
  return withClient(context, args, async ({ ledger, render, signal }) => {
    const totals = await ledger.accounts({ partition }).totals({ prefix: args.prefix, signal });
    const rows = Object.entries(totals.assets).map(([asset, sums]) => ({ ...sums, asset }));
    rows.sort((left, right) => (left.asset < right.asset ? -1 : 1));
    render.jsonDocument(jsonText(totals), () => tableOf(rows, TOTALS_COLUMNS));
    return EXIT.ok;
  });
}

/** The error for a read of accounts that do not exist. */
export function unknownAccounts(ids: readonly string[], where: { partition: number; asOf?: string | undefined }): CommandError {
  const when = where.asOf === undefined ? '' : ` as of ${where.asOf}`;
  return new CommandError(`partition ${where.partition} has no account ${ids.map((id) => `'${id}'`).join(', ')}${when}`, {
    exit: EXIT.failed,
    code: 'UNKNOWN_ACCOUNT',
    hint: 'check the id and --partition; `ledgerline accounts list` prints the accounts',
  });
}
