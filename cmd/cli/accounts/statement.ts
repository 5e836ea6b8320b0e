// `ledgerline accounts statement`: the posted legs of one account as a table, as JSON, as CSV or as a workbook.

import type { AccountStatementLine } from '@ledgerline/client';
import { type StatementColumn, statementColumns } from '../../../rpc/formats/statement-csv.ts';
import { statementXlsx } from '../../../rpc/formats/statement-xlsx.ts';
import { timeText } from '../../../rpc/formats/time-zone.ts';
import { dataText, statementLineFields } from '../../../rpc/formats/transaction-json.ts';
import { type ExitCode, usageError } from '../../shared/exit.ts';
import type { CommandContext } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import type { STATEMENT } from './account-commands.ts';
import { either, parseRange } from './arguments.ts';
import type { TableColumn } from './listing.ts';
import { unknownAccounts } from './reads.ts';
import { withReport } from './report.ts';

const OPTIONAL_COLUMNS = ['offset', 'type', 'cursor'];

/** A terminal shows a value date only if it differs from the timestamp, and only the size of binary data. */
function tableColumn(column: StatementColumn): TableColumn<AccountStatementLine> {
  if (OPTIONAL_COLUMNS.includes(column.name)) return { ...column, isOptional: true };
  if (column.name === 'data') return { ...column, terminalCell: ({ data }) => dataText(data) };
  if (column.name !== 'effectiveAt') return column;
  return { ...column, terminalCell: (line) => (line.effectiveAt === line.timestamp ? '' : column.cell(line)) };
}

export async function runStatement(args: ArgumentsOf<typeof STATEMENT>, context: CommandContext): Promise<ExitCode> {
  const id = either(args.account, args.id, { flag: '--id', what: 'the account id' });
  if (args.by !== undefined && args.by !== 'effective-at' && args.by !== 'effectiveAt')
    throw usageError(`--by '${args.by}' is not recognized`, 'write --by effective-at, or omit it for log order');
  const by = args.by === undefined ? undefined : ('effectiveAt' as const);
  const { isStdoutTerminal, writeBytes, timeZone } = context;
  const range = { ...parseRange(args, { isUtc: by !== undefined, timeZone }), by };
  const { output, withData } = args;
  if (output === 'xlsx' && (isStdoutTerminal || writeBytes === undefined))
    throw usageError('-o xlsx writes a binary file, which a terminal cannot show', 'redirect the output: add > statement.xlsx');
  return withReport(output === 'xlsx' ? { ...args, output: 'table' } : args, context, async ({ accounts, print, progress, signal }) => {
    const account = await accounts.get(id, { signal });
    if (account === undefined) throw unknownAccounts([id], accounts);
    const layout = { asset: account.asset, timeZone, withData };
    async function* lines() {
      let count = 0;
      for await (const line of accounts.statement(id, { ...range, withData, signal })) {
        count++;
        progress.showText(() => `reading: ${count} lines, at ${timeText(line[by ?? 'timestamp'], timeZone)}`);
        yield line;
      }
    }
    if (output === 'xlsx') for await (const bytes of statementXlsx(lines(), layout)) await writeBytes?.(bytes);
    else await print(lines(), { columns: statementColumns(layout).map(tableColumn), json: statementLineFields });
  });
}
