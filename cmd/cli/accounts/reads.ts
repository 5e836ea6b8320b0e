// `ledgerline accounts show`, `hold`, `list`, `totals` and `tree`.

import type {
  Account,
  AccountAssetTotals,
  AccountBalance,
  AccountHold,
  AccountTotals,
  AccountTree,
  AccountTreeChild,
} from '@ledgerline/client';
import { ACCOUNT_SCANS_MAX } from '../../../consensus/vocabulary/limits.ts';
import { decimalText } from '../../../rpc/formats/amounts.ts';
import type { Column } from '../../../rpc/formats/statement-csv.ts';
import { type TimeZone, timeText } from '../../../rpc/formats/time-zone.ts';
import { jsonText } from '../../../rpc/formats/transaction-json.ts';
import { CommandError, type ExitCode } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { stdoutWidth } from '../../shared/terminal-text.ts';
import type { CommandContext } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import { maybeReadProgress } from '../common/progress.ts';
import { HIDDEN } from '../common/transaction-text.ts';
import type { LIST, SHOW, SHOW_HOLD, TOTALS, TREE } from './account-commands.ts';
import { accountIds, parsePosition, parseValueDate } from './arguments.ts';
import { BUDGET_COLUMNS, budgetTables } from './budgets.ts';
import { type AccountsContext, withAccounts } from './connection.ts';
import { type Listing, printListing, type TableColumn, tableOf } from './listing.ts';
import { withReport } from './report.ts';

/** The largest page that the SDK allows. */
const TREE_CHILDREN_MAX = 1_000;
/** The reads of holds in flight. Each is a scan, and most of a node's scans are left to other clients. */
const HOLD_READS_MAX = ACCOUNT_SCANS_MAX / 4;

interface Past {
  readonly asOf: number | Date | undefined;
  readonly effectiveBefore: Date | undefined;
}

function parsePast(
  { asOf, effectiveBefore }: Pick<ArgumentsOf<typeof LIST>, 'asOf' | 'effectiveBefore'>,
  { timeZone }: CommandContext,
): Past | undefined {
  if (asOf === undefined && effectiveBefore === undefined) return undefined;
  return {
    asOf: parsePosition(asOf, { name: '--as-of', timeZone }),
    effectiveBefore: effectiveBefore === undefined ? undefined : parseValueDate(effectiveBefore, '--effective-before', { timeZone }),
  };
}

/** A date means the start of that day, and a time may be local or relative, so the output names the instants. */
function instantsOf(past: Past | undefined, timeZone?: TimeZone) {
  const textOf = (bound: Past['asOf']) => (bound instanceof Date ? timeText(bound.getTime(), timeZone) : undefined);
  return { asOf: textOf(past?.asOf), effectiveBefore: textOf(past?.effectiveBefore) };
}

type ReadAt = Pick<AccountTotals, 'offset'> & { readonly final?: boolean | undefined };

export const OFFSET_COLUMN: Column<ReadAt> = { name: 'offset', isNumber: true, cell: ({ offset }) => String(offset) };
export const FINAL_COLUMN: Column<ReadAt> = { name: 'final', cell: ({ final }) => (final ? 'yes' : 'no') };

function pastColumns(past: Past | undefined, { timeZone }: AccountsContext): Column<ReadAt>[] {
  if (past === undefined) return [];
  const { asOf, effectiveBefore } = instantsOf(past, timeZone);
  return [
    OFFSET_COLUMN,
    ...(asOf === undefined ? [] : [{ name: 'as of', cell: () => asOf }]),
    ...(effectiveBefore === undefined ? [] : [{ name: 'effective before', cell: () => effectiveBefore }]),
    FINAL_COLUMN,
  ];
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
const DETAIL_COLUMNS: readonly TableColumn<Account>[] = [
  ...ACCOUNT_COLUMNS,
  amountColumn('debits', ({ debits }) => debits),
  amountColumn('credits', ({ credits }) => credits),
  {
    name: 'metadata',
    cell: ({ metadata }) => JSON.stringify(metadata),
    terminalCell: ({ metadata }) => (Object.keys(metadata).length === 0 ? '' : JSON.stringify(metadata)),
  },
];
const holdColumns = (timeZone: TimeZone | undefined): Column<Omit<AccountHold, 'cursor'> & { readonly asset: string }>[] => [
  { name: 'hold', cell: ({ id = HIDDEN }) => id },
  { name: 'from', cell: ({ from }) => from },
  { name: 'to', cell: ({ to }) => to },
  amountColumn('amount', ({ amount }) => amount),
  { name: 'expires', cell: ({ expiresAt }) => (expiresAt === undefined ? 'never' : timeText(expiresAt, timeZone)) },
];
const TOTALS_COLUMNS: readonly Column<AccountAssetTotals & { readonly asset: string }>[] = [
  { name: 'asset', cell: ({ asset }) => asset },
  amountColumn('debits', ({ debits }) => debits),
  amountColumn('credits', ({ credits }) => credits),
  amountColumn('balance', ({ balance }) => balance),
];

/** Prints the accounts that exist, and then fails if one does not. */
export async function runShow(args: ArgumentsOf<typeof SHOW>, context: CommandContext): Promise<ExitCode> {
  const ids = accountIds(args);
  const past = parsePast(args, context);
  return withAccounts(args, context, async (client) => {
    const shown = past === undefined ? await showCurrent(client, ids) : await showPast(client, ids, past);
    const found = new Set(shown.map(({ id }) => id));
    const missing = ids.filter((id) => !found.has(id));
    if (missing.length > 0)
      throw unknownAccounts(missing, { partition: client.accounts.partition, asOf: instantsOf(past, context.timeZone).asOf ?? args.asOf });
  });
}

async function showCurrent({ accounts, render, signal, timeZone }: AccountsContext, ids: readonly string[]): Promise<readonly Account[]> {
  const rows: (Account & { readonly holds: readonly AccountHold[] })[] = [];
  // An account that holds nothing can still have a hold of zero.
  const withHolds = async (account: Account) => {
    const holds: AccountHold[] = [];
    for await (const hold of accounts.holds(account.id, { signal })) holds.push(hold);
    return { ...account, holds };
  };
  const found = (await accounts.get(ids, { signal })).filter((account) => account !== undefined);
  while (found.length > 0) rows.push(...(await Promise.all(found.splice(0, HOLD_READS_MAX).map(withHolds))));
  await printListing(render, rows, {
    columns: DETAIL_COLUMNS,
    json: (row) => ({ ...row, holds: row.holds.map(({ cursor: _, ...hold }) => ({ ...hold, expiresAt: hold.expiresAt ?? null })) }),
  });
  // A hold between two of the accounts is printed once.
  const holds = rows.flatMap(({ id, asset, holds }) =>
    holds.filter(({ from }) => from === id || !ids.includes(from)).map((hold) => ({ ...hold, asset })),
  );
  if (render.format !== 'table') return rows;
  for (const table of budgetTables(rows)) render.jsonDocument('', () => `\n${table}`);
  if (holds.length > 0) render.jsonDocument('', () => `\n${tableOf(holds, holdColumns(timeZone))}`);
  return rows;
}

async function showPast(client: AccountsContext, ids: readonly string[], past: Past): Promise<AccountBalance[]> {
  const { accounts, render, signal } = client;
  const rows = (await accounts.get(ids, { ...past, signal })).filter((row) => row !== undefined);
  await printListing(render, rows, pastBalances(past, client));
  return rows;
}

function pastBalances(past: Past, client: AccountsContext): Listing<AccountBalance> {
  return { columns: [...BALANCE_COLUMNS, ...pastColumns(past, client)], json: (row) => ({ ...row, ...instantsOf(past) }) };
}

export async function runShowHold(args: ArgumentsOf<typeof SHOW_HOLD>, context: CommandContext): Promise<ExitCode> {
  return withAccounts(args, context, async ({ accounts, assets, render, signal }) => {
    const hold = await accounts.getHold(args.holdId, { signal });
    if (hold === undefined)
      throw new CommandError(`partition ${accounts.partition} has no hold '${args.holdId}'`, {
        code: 'UNKNOWN_HOLD',
        hint: 'check the id and --partition; the id defaults to the key of the `hold` command',
      });
    const { state, captured, expiresAt, offset } = hold;
    await assets.load([hold.from]);
    if (assets.isHidden(hold.from)) await assets.load([hold.to]);
    // Without a readable account, the amounts are in the smallest unit.
    const asset = assets.of(hold.from) ?? assets.of(hold.to) ?? 'units';
    const table = tableOf(
      [{ ...hold, asset }],
      [
        ...holdColumns(context.timeZone),
        { name: 'state', cell: () => state },
        { name: 'captured', isNumber: true, cell: () => (captured === undefined ? 'unknown' : decimalText(captured, asset)) },
        { name: 'asset', cell: () => asset },
        { name: 'offset', isNumber: true, cell: () => String(offset) },
      ],
    );
    render.jsonDocument(jsonText({ ...hold, captured: captured ?? null, expiresAt: expiresAt ?? null }), () => table);
  });
}

export async function runList(args: ArgumentsOf<typeof LIST>, context: CommandContext): Promise<ExitCode> {
  const past = parsePast(args, context);
  return withReport(args, context, async (client) => {
    const { accounts, print, progress, signal } = client;
    const options = { prefix: args.prefix, onProgress: progress.onProgress, signal };
    // A terminal omits empty columns. In a piped table, they would change the fields that scripts count.
    const columns = args.output === 'csv' || stdoutWidth() !== undefined ? [...ACCOUNT_COLUMNS, ...BUDGET_COLUMNS] : ACCOUNT_COLUMNS;
    if (past === undefined) await print(accounts.list(options), { columns, json: (row) => row });
    else await print(accounts.list({ ...options, ...past }), pastBalances(past, client));
  });
}

export async function runTotals(args: ArgumentsOf<typeof TOTALS>, context: CommandContext): Promise<ExitCode> {
  const past = parsePast(args, context);
  return withAccounts(args, context, async (client) => {
    const { accounts, render, signal } = client;
    using progress = await maybeReadProgress(client);
    const totals = await accounts.totals({ prefix: args.prefix, ...past, onProgress: progress.onProgress, signal });
    progress.clear();
    const table = () => tableOf(rowsByAsset(totals), [...TOTALS_COLUMNS, ...pastColumns(past, client)]);
    render.jsonDocument(jsonText({ ...totals, ...instantsOf(past) }), table);
  });
}

/** All totals are from one offset. A table or JSON has one page, and CSV has all of them. */
export async function runTree(args: ArgumentsOf<typeof TREE>, context: CommandContext): Promise<ExitCode> {
  const past = parsePast(args, context);
  return withReport(args, context, async (client) => {
    const { accounts, render, print, progress, signal } = client;
    const options = { prefix: args.prefix, after: args.after, limit: TREE_CHILDREN_MAX, ...past, onProgress: progress.onProgress, signal };
    const tree = await accounts.tree(options);
    progress.clear();
    const rowsOf = ({ children }: AccountTree) => children.flatMap((child) => rowsByAsset({ ...tree, ...child }));
    const lastOf = ({ children }: AccountTree) => children[TREE_CHILDREN_MAX - 1]?.name;
    async function* allRows() {
      for (let page = tree; ; page = await accounts.tree({ ...options, after: lastOf(page), asOf: tree.offset })) {
        yield* rowsOf(page);
        if (lastOf(page) === undefined) return;
      }
    }
    const columns = [{ name: 'name', cell: ({ name }: AccountTreeChild) => name }, ...TOTALS_COLUMNS, ...pastColumns(past, client)];
    if (args.output === 'csv') return print(allRows(), { columns, json: (row) => row });
    render.jsonDocument(jsonText({ ...tree, ...instantsOf(past) }), () => tableOf(rowsOf(tree), columns));
    const last = lastOf(tree);
    if (last !== undefined) render.note(`-- there may be more: continue with ${shellLine([`--after=${last}`])} --`);
  });
}

function rowsByAsset<Totals extends AccountTotals>(totals: Totals) {
  const rows = Object.entries(totals.assets).map(([asset, sums]) => ({ ...totals, ...sums, asset }));
  return rows.sort((left, right) => (left.asset < right.asset ? -1 : 1));
}

/** The error for a read of accounts that do not exist. */
export function unknownAccounts(ids: readonly string[], where: { partition: number; asOf?: string | undefined }): CommandError {
  const when = where.asOf === undefined ? '' : ` as of ${where.asOf}`;
  return new CommandError(`partition ${where.partition} has no account ${ids.map((id) => `'${id}'`).join(', ')}${when}`, {
    code: 'UNKNOWN_ACCOUNT',
    hint: 'check the id and --partition; `ledgerline accounts list` prints the accounts',
  });
}
