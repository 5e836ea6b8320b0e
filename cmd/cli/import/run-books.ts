// `ledgerline import --accounts`, `--transfers` and `--postings`: checks the file, sends it, and prints the result.

import { checkAccounts } from '../../import/books/import-accounts.ts';
import { checkTransfers } from '../../import/books/import-transfers.ts';
import type { FileCheck } from '../../import/books/row-check.ts';
import { prepareRowFile } from '../../import/books/row-file.ts';
import type { TransferTotals } from '../../import/books/transfer-sending.ts';
import { openImport } from '../../import/formats/import-source.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { tableOf } from '../accounts/listing.ts';
import { type Context, rendererOf } from '../common/context.ts';
import type { Renderer } from '../common/render.ts';
import { parseRowSettings, type RowArguments } from './book-flags.ts';
import { reporterOf, withImportClient } from './connection.ts';

export async function runBookImport(args: RowArguments, context: Context): Promise<ExitCode> {
  const settings = parseRowSettings(args, context.timeZone);
  await using source = await openImport(args.file, context.signal);
  const fileFor = await prepareRowFile(source, settings, reporterOf(rendererOf(args, context), context));
  const checkFile = args.kind === 'accounts' ? checkAccounts : checkTransfers;
  return await withImportClient(context, args, async (client, render) => {
    const { check, send } = await checkFile(fileFor(client), settings, client);
    if (settings.isDryRun) return reportDryRun(check, render, args.kind === 'postings' ? 'transactions' : 'rows');
    const { declined } = await send((totals) => render.jsonDocument(JSON.stringify(totals), () => totalsText(totals, totals.seconds)));
    return declined.length > 0 ? EXIT.declined : EXIT.ok;
  });
}

function reportDryRun({ rows, bad, mismatched }: FileCheck, render: Renderer, unit: string): ExitCode {
  render.document({ rows, bad, mismatched }, () => {
    const skipped = bad === 0 ? '' : `, ${bad} bad lines skipped`;
    return `checked ${rows} ${unit}, sent nothing: ${mismatched} would be declined${skipped}`;
  });
  return mismatched === 0 ? EXIT.ok : EXIT.failed;
}

function totalsText({ submitted, committed, duplicates, bad, empty, declined }: TransferTotals, seconds: number): string {
  const skipped = (bad === 0 ? '' : `, ${bad} bad lines skipped`) + (empty === undefined ? '' : `, ${empty} empty transactions skipped`);
  const summary = `submitted ${submitted}: ${committed} committed, ${duplicates} duplicates, ${declined.length} declined${skipped}, ${seconds} s`;
  if (declined.length === 0) return summary;
  const table = tableOf(declined, [
    { name: 'line', isNumber: true, cell: ({ line }) => String(line) },
    { name: 'id', cell: ({ id }) => id },
    { name: 'declined', cell: ({ reason }) => reason ?? '' },
    { name: 'account', cell: ({ account }) => account ?? '' },
  ]);
  return `${table}\n${summary}`;
}
