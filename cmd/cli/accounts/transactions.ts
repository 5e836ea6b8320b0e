// `ledgerline accounts transaction` and `ledgerline accounts transactions`.

import { type AccountHoldChange, type Accounts, type AccountTransaction, LedgerlineError } from '@ledgerline/client';
import { type TimeZone, timeText } from '../../../rpc/formats/time-zone.ts';
import { accountTransactionFields, dataText, jsonText, keyText } from '../../../rpc/formats/transaction-json.ts';
import { CommandError, EXIT, type ExitCode } from '../../shared/exit.ts';
import { fieldsText } from '../../shared/table.ts';
import { stdoutWidth, unfolded } from '../../shared/terminal-text.ts';
import { parseKey } from '../client/key-arguments.ts';
import type { CommandContext } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import { parseTags } from '../common/flags.ts';
import { maybeReadProgress } from '../common/progress.ts';
import { accountRows, annotationRows, HIDDEN, moneyText, reversibleRows, summaryPhrases } from '../common/transaction-text.ts';
import type { TRANSACTION, TRANSACTIONS } from './account-commands.ts';
import { parseRange } from './arguments.ts';
import { type AccountsContext, withAccounts } from './connection.ts';
import { printListing, type TableColumn } from './listing.ts';
import { searchProgressText } from './report.ts';

/** The status with which the write itself, or its retry, exits. */
const EXIT_OF_STATUS = { committed: EXIT.ok, declined: EXIT.declined, void: EXIT.conflict } as const;

function columnsIn(timeZone: TimeZone | undefined): TableColumn<AccountTransaction>[] {
  return [
    { name: 'offset', isNumber: true, cell: ({ offset }) => String(offset) },
    { name: 'timestamp', cell: ({ timestamp }) => timeText(timestamp, timeZone) },
    { name: 'key', cell: ({ key }) => keyText(key ?? HIDDEN) },
    { name: 'type', isOptional: true, cell: ({ type }) => type },
    { name: 'status', cell: ({ status }) => status },
    { name: 'cursor', isOptional: true, cell: ({ cursor }) => cursor },
  ];
}

/** A decline comes without assets. If its source account cannot be read, its amount stays in the smallest unit. */
async function withDeclinedAsset(transaction: AccountTransaction, { assets, render }: AccountsContext): Promise<AccountTransaction> {
  const from = transaction.declined?.from;
  if (from === undefined || render.format !== 'table' || stdoutWidth() === undefined) return transaction;
  const asset = await assets.find([from]).catch(() => undefined);
  return asset === undefined ? transaction : { ...transaction, assets: { [from]: asset } };
}

/** The present state of a hold. `undefined` if the caller may not read it. */
async function holdNow(
  accounts: Accounts,
  { id }: AccountHoldChange,
  { asset, signal }: { readonly asset: string | undefined; readonly signal: AbortSignal },
): Promise<string | undefined> {
  try {
    const hold = await accounts.getHold(id, { signal });
    if (hold === undefined) return undefined;
    const reserved = hold.state === 'open' ? [`${moneyText(hold.amount, asset)} reserved`] : [];
    const captured = hold.captured === undefined ? [] : [`${moneyText(hold.captured, asset)} captured`];
    return `${id} ${hold.state}: ${[...reserved, ...captured].join(', ')}`;
  } catch (error) {
    if (LedgerlineError.is(error) && error.code === 'COMPACTED') return `${id} has ended`;
    if (LedgerlineError.is(error) && error.code === 'FORBIDDEN') return undefined;
    throw error;
  }
}

/** A row for each hold that the transaction left open. JSON has only what the transaction did. */
async function presentHoldRows(found: AccountTransaction, { ledger, accounts, render, signal }: AccountsContext) {
  if (render.format !== 'table') return [];
  const reader = found.partition === undefined ? accounts : ledger.accounts({ partition: found.partition });
  const rows: (readonly [string, string])[] = [];
  for (const hold of new Map(found.holds.map((change) => [change.id, change])).values()) {
    if (hold.id === undefined || hold.state !== 'open') continue;
    const text = await holdNow(reader, hold, { asset: found.assets[hold.from], signal });
    if (text !== undefined) rows.push(['hold now', text]);
  }
  return rows;
}

export async function runTransaction(args: ArgumentsOf<typeof TRANSACTION>, context: CommandContext): Promise<ExitCode> {
  const key = parseKey(args.key, args);
  return withAccounts(args, context, async (client) => {
    const { ledger, accounts, render, signal, timeZone } = client;
    const isChosen = context.withoutPartition === undefined || ledger.partitions === 1;
    const found = await (isChosen ? accounts : ledger.accounts()).transaction(key, { signal });
    // Not EXIT.failed, which a script could not distinguish from a committed payment that is no longer retained.
    if (found === undefined)
      throw new CommandError(`no transaction${isChosen ? ` of partition ${accounts.partition}` : ''} has the key '${args.key}' so far`, {
        exit: EXIT.outcomeUnknown,
        code: 'NOT_FOUND',
        hint: 'a write in flight can still commit: retry it under the same key, or get the final outcome with `ledgerline resolve`',
      });
    const fields = columnsIn(timeZone).map(({ name, cell }) => [name, cell(found)] as const);
    const rows = [
      ...fields,
      ...(found.partition === undefined ? [] : [['partition', String(found.partition)] as const]),
      ['data', dataText(found.data)] as const,
      ...accountRows(await withDeclinedAsset(found, client), timeZone),
      ...(await presentHoldRows(found, client)),
      ...reversibleRows(found),
      ...annotationRows(found, timeZone),
    ];
    render.jsonDocument(jsonText({ ...accountTransactionFields(found), partition: found.partition }), () => fieldsText(rows));
    const isRefused = found.status === 'void' && found.type === 'transact.answer';
    return isRefused ? EXIT.declined : EXIT_OF_STATUS[found.status];
  });
}

export async function runTransactions(args: ArgumentsOf<typeof TRANSACTIONS>, context: CommandContext): Promise<ExitCode> {
  const search = { ...parseRange(args, context), tags: parseTags(args.tag), hold: args.hold, declined: args.declined };
  return withAccounts(args, context, async (client) => {
    const { accounts, render, signal, timeZone } = client;
    using progress = await maybeReadProgress(client);
    async function* rows() {
      for await (const row of accounts.transactions({ ...search, signal })) {
        progress.showText(() => searchProgressText(row, timeZone));
        yield await withDeclinedAsset(row, client);
      }
    }
    const phrases = (row: AccountTransaction) => summaryPhrases(row, dataText(row.data), timeZone);
    const summary: TableColumn<AccountTransaction> = { name: 'summary', cell: (row) => unfolded(phrases(row)), terminalCell: phrases };
    const listing = { columns: [...columnsIn(timeZone), summary], json: accountTransactionFields };
    await printListing(render, rows(), listing, context.isStdoutTerminal ? progress.clear : undefined);
  });
}
