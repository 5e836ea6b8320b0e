// `ledgerline accounts show`, `hold`, `list`, `totals` and `tree`.
import type { Account, AccountAssetTotals, AccountBalance, AccountHold, AccountTotals } from '@ledgerline/client';
import { decimalText } from '../../../rpc/formats/amounts.ts';
import { jsonText } from '../../../rpc/formats/transaction-json.ts';
import { CommandError, type ExitCode } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import type { CommandContext } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import { parseTime } from '../common/parse-time.ts';
import { HIDDEN } from '../common/transaction-text.ts';
import type { LIST, SHOW, SHOW_HOLD, TREE } from './account-commands.ts';
import { accountIds, parsePosition } from './arguments.ts';
import { type AccountsContext, withAccounts } from './connection.ts';
import { type Column, type Listing, printListing, tableOf, timeText } from './listing.ts';

/** The largest page that the SDK allows. */
const TREE_CHILDREN_MAX = 1_000;

interface Past {
  readonly asOf: number | Date | undefined;
  readonly effectiveBefore: Date | undefined;
}

function parsePast({ asOf, effectiveBefore }: ArgumentsOf<typeof LIST>): Past | undefined {
  if (asOf === undefined && effectiveBefore === undefined) return undefined;
  const options = { name: '--effective-before', now: Date.now(), mayBeFuture: true, isUtc: true };
  return {
    asOf: parsePosition(asOf, { name: '--as-of' }),
    effectiveBefore: effectiveBefore === undefined ? undefined : new Date(parseTime(effectiveBefore, options)),
  };
}

/** A date means the start of that day, and a time may be local or relative, so the output names the instants. */
function instantsOf(past: Past | undefined) {
  return { asOf: past?.asOf instanceof Date ? past.asOf.toISOString() : undefined, effectiveBefore: past?.effectiveBefore?.toISOString() };
}

function pastColumns(past: Past | undefined): Column<{ readonly offset: number; readonly final?: boolean | undefined }>[] {
  if (past === undefined) return [];
  const { asOf, effectiveBefore } = instantsOf(past);
  return [
    { name: 'offset', isNumber: true, cell: ({ offset }) => String(offset) },
    ...(asOf === undefined ? [] : [{ name: 'as of', cell: () => asOf }]),
    ...(effectiveBefore === undefined ? [] : [{ name: 'effective before', cell: () => effectiveBefore }]),
    { name: 'final', cell: ({ final }) => (final ? 'yes' : 'no') },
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
const DETAIL_COLUMNS: readonly Column<Account>[] = [
  ...ACCOUNT_COLUMNS,
  amountColumn('debits', ({ debits }) => debits),
  amountColumn('credits', ({ credits }) => credits),
  { name: 'metadata', cell: ({ metadata }) => JSON.stringify(metadata) },
];
const HOLD_COLUMNS: readonly Column<Omit<AccountHold, 'cursor'> & { readonly asset: string }>[] = [
  { name: 'hold', cell: ({ id = HIDDEN }) => id },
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
export async function runShow(args: ArgumentsOf<typeof SHOW>, context: CommandContext): Promise<ExitCode> {
  const ids = accountIds(args);
  const past = parsePast(args);
  return withAccounts(args, context, async (client) => {
    const shown = past === undefined ? await showCurrent(client, ids) : await showPast(client, ids, past);
    const found = new Set(shown.map(({ id }) => id));
    const missing = ids.filter((id) => !found.has(id));
    if (missing.length > 0)
      throw unknownAccounts(missing, { partition: client.accounts.partition, asOf: instantsOf(past).asOf ?? args.asOf });
  });
}

async function showCurrent({ accounts, render, signal }: AccountsContext, ids: readonly string[]): Promise<readonly Account[]> {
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
  const holds = rows.flatMap(({ id, asset, holds }) =>
    holds.filter(({ from }) => from === id || !ids.includes(from)).map((hold) => ({ ...hold, asset })),
  );
  if (render.format === 'table' && holds.length > 0) render.jsonDocument('', () => `\n${tableOf(holds, HOLD_COLUMNS)}`);
  return rows;
}

async function showPast({ accounts, render, signal }: AccountsContext, ids: readonly string[], past: Past): Promise<AccountBalance[]> {
  const rows = (await accounts.get(ids, { ...past, signal })).filter((row) => row !== undefined);
  await printListing(render, rows, pastBalances(past));
  return rows;
}

function pastBalances(past: Past): Listing<AccountBalance> {
  return { columns: [...BALANCE_COLUMNS, ...pastColumns(past)], json: (row) => ({ ...row, ...instantsOf(past) }) };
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
        ...HOLD_COLUMNS,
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
  const past = parsePast(args);
  return withAccounts(args, context, async ({ accounts, render, signal }) => {
    const options = { prefix: args.prefix, signal };
    if (past === undefined) await printListing(render, accounts.list(options), { columns: ACCOUNT_COLUMNS, json: (row) => row });
    else await printListing(render, accounts.list({ ...options, ...past }), pastBalances(past));
  });
}

export async function runTotals(args: ArgumentsOf<typeof LIST>, context: CommandContext): Promise<ExitCode> {
  const past = parsePast(args);
  return withAccounts(args, context, async ({ accounts, render, signal }) => {
    const totals = await accounts.totals({ prefix: args.prefix, ...past, signal });
    const table = () => tableOf(rowsByAsset(totals), [...TOTALS_COLUMNS, ...pastColumns(past)]);
    render.jsonDocument(jsonText({ ...totals, ...instantsOf(past) }), table);
  });
}

/** Prints one page, so that all totals are from one offset. */
export async function runTree(args: ArgumentsOf<typeof TREE>, context: CommandContext): Promise<ExitCode> {
  const past = parsePast(args);
  return withAccounts(args, context, async ({ accounts, render, signal }) => {
    const page = { prefix: args.prefix, after: args.after, limit: TREE_CHILDREN_MAX };
    const tree = await accounts.tree({ ...page, ...past, signal });
    const rows = tree.children.flatMap((child) => rowsByAsset({ ...tree, ...child }));
    const table = () => tableOf(rows, [{ name: 'name', cell: ({ name }) => name }, ...TOTALS_COLUMNS, ...pastColumns(past)]);
    render.jsonDocument(jsonText({ ...tree, ...instantsOf(past) }), table);
    const last = tree.children[TREE_CHILDREN_MAX - 1];
    if (last !== undefined) render.note(`-- there may be more: continue with ${shellLine([`--after=${last.name}`])} --`);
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
