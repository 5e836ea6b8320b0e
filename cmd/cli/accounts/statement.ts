// `ledgerline accounts statement`: the posted legs of one account as a table, as JSON or as CSV.
import type { AccountStatementLine } from '@ledgerline/client';
import { escapedLine } from '../../../rpc/formats/printable.ts';
import { csvHeader, csvRow, type StatementColumn, statementColumns, textCell } from '../../../rpc/formats/statement-csv.ts';
import { keyJson } from '../../../rpc/formats/transaction-json.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { parseInteger } from '../common/client-settings.ts';
import { type Context, withClient } from '../common/context.ts';
import { parsePartition } from '../common/flags.ts';
import { type AccountFlags, either, parsePosition } from './arguments.ts';
import { printListing } from './listing.ts';
import { unknownAccounts } from './reads.ts';

export interface StatementArguments extends AccountFlags {
  readonly account?: string | undefined;
  readonly id?: string | undefined;
  readonly since?: string | undefined;
  readonly until?: string | undefined;
  readonly after?: string | undefined;
  readonly limit?: string | undefined;
  readonly newestFirst: boolean;
}

export async function runStatement(args: StatementArguments, context: Context): Promise<ExitCode> {
  const id = either(args.account, args.id, { flag: '--id', what: 'the account id' });
  const partition = parsePartition(args.partition);
  const range = {
    since: parsePosition(args.since, { name: '--since' }),
    // The statement of the current month ends on the first of the next one.
    until: parsePosition(args.until, { name: '--until', mayBeFuture: true }),
    after: args.after,
    limit: args.limit === undefined ? undefined : parseInteger(args.limit, { name: '--limit', min: 1, max: Number.MAX_SAFE_INTEGER }),
    newestFirst: args.newestFirst,
  };
  const isCsv = args.output === 'csv';
  return withClient(context, isCsv ? { ...args, output: 'table' } : args, async ({ ledger, render, signal }) => {
    const accounts = ledger.accounts({ partition });
    const account = await accounts.get(id, { signal });
    if (account === undefined) throw unknownAccounts([id], { partition });
    const lines = accounts.statement(id, { ...range, signal });
    const columns = statementColumns(account.asset);
    if (isCsv) await printCsv(context, lines, columns);
    else
      await printListing(render, lines, {
        columns,
        json: (line) => ({ ...line, key: typeof line.key === 'string' ? line.key : keyJson(line.key) }),
      });
    return EXIT.ok;
  });
}

/** Defers the header until the first row, so that a failed request does not look like an empty statement. */
async function printCsv(
  { streams, isStdoutTerminal }: Context,
  rows: AsyncIterable<AccountStatementLine>,
  columns: readonly StatementColumn[],
): Promise<void> {
  const quoted = (text: string): string => textCell(isStdoutTerminal ? escapedLine(text) : text);
  let header = csvHeader(columns);
  for await (const row of rows) {
    streams.out(header + csvRow(row, columns, quoted));
    header = '';
  }
  if (header !== '') streams.out(header);
}
