// Runs a read that can take long: shows its progress, and prints its rows in any output format, including CSV.
import type { AccountTransaction } from '@ledgerline/client';
import { escapedLine } from '../../../rpc/formats/printable.ts';
import { csvLines, textCell } from '../../../rpc/formats/statement-csv.ts';
import { type TimeZone, timeText } from '../../../rpc/formats/time-zone.ts';
import type { ExitCode } from '../../shared/exit.ts';
import type { CommandContext } from '../common/context.ts';
import { maybeReadProgress, type ReadProgress } from '../common/progress.ts';
import type { AccountFlags } from './account-commands.ts';
import { type AccountsContext, withAccounts } from './connection.ts';
import { type Listing, printListing } from './listing.ts';

export interface ReportContext extends AccountsContext {
  readonly progress: ReadProgress;
  readonly print: <Row>(rows: AsyncIterable<Row> | Iterable<Row>, listing: Listing<Row>) => Promise<void>;
}

export function withReport(
  flags: AccountFlags,
  context: CommandContext,
  body: (client: ReportContext) => Promise<void>,
): Promise<ExitCode> {
  const isCsv = flags.output === 'csv';
  const { streams, isStdoutTerminal } = context;
  const quote = (text: string): string => textCell(isStdoutTerminal ? escapedLine(text) : text);
  return withAccounts(isCsv ? { ...flags, output: 'table' } : flags, context, async (client) => {
    using progress = await maybeReadProgress(client);
    const beforeOutput = isStdoutTerminal ? progress.clear : undefined;
    const print: ReportContext['print'] = async (rows, listing) => {
      if (!isCsv) return printListing(client.render, rows, listing, beforeOutput);
      for await (const text of csvLines(rows, listing.columns, quote)) {
        beforeOutput?.();
        streams.out(text);
      }
    };
    await body({ ...client, progress, print });
    return undefined;
  });
}

/** The progress of a search that has reached this transaction. */
export function searchProgressText({ offset, timestamp }: AccountTransaction, timeZone: TimeZone | undefined): string {
  return `reading: offset ${offset}, committed at ${timeText(timestamp, timeZone)}`;
}
