// `ledgerline accounts statement`: the posted legs of one account as a table, as JSON, as CSV or as a workbook.
import { escapedLine } from '../../../rpc/formats/printable.ts';
import { statementColumns, statementCsv, textCell } from '../../../rpc/formats/statement-csv.ts';
import { statementXlsx } from '../../../rpc/formats/statement-xlsx.ts';
import { statementLineFields } from '../../../rpc/formats/transaction-json.ts';
import { type ExitCode, usageError } from '../../shared/exit.ts';
import type { CommandContext } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import type { STATEMENT } from './account-commands.ts';
import { either, parseRange } from './arguments.ts';
import { withAccounts } from './connection.ts';
import { printListing } from './listing.ts';
import { unknownAccounts } from './reads.ts';

export async function runStatement(args: ArgumentsOf<typeof STATEMENT>, context: CommandContext): Promise<ExitCode> {
  const id = either(args.account, args.id, { flag: '--id', what: 'the account id' });
  if (args.by !== undefined && args.by !== 'effective-at' && args.by !== 'effectiveAt')
    throw usageError(`--by '${args.by}' is not recognized`, 'write --by effective-at, or omit it for log order');
  const by = args.by === undefined ? undefined : ('effectiveAt' as const);
  const range = { ...parseRange(args, { isUtc: by !== undefined }), by };
  const { output } = args;
  const { streams, isStdoutTerminal, writeBytes } = context;
  if (output === 'xlsx' && (isStdoutTerminal || writeBytes === undefined))
    throw usageError('-o xlsx writes a binary file, which a terminal cannot show', 'redirect the output: add > statement.xlsx');
  const quoted = (text: string): string => textCell(isStdoutTerminal ? escapedLine(text) : text);
  const flags = output === 'csv' || output === 'xlsx' ? { ...args, output: 'table' } : args;
  return withAccounts(flags, context, async ({ accounts, render, signal }) => {
    const account = await accounts.get(id, { signal });
    if (account === undefined) throw unknownAccounts([id], accounts);
    const lines = accounts.statement(id, { ...range, signal });
    if (output === 'csv') for await (const text of statementCsv(lines, account.asset, quoted)) streams.out(text);
    else if (output === 'xlsx') for await (const bytes of statementXlsx(lines, account.asset)) await writeBytes?.(bytes);
    else await printListing(render, lines, { columns: statementColumns(account.asset), json: statementLineFields });
  });
}
