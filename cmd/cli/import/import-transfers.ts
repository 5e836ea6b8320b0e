// `ledgerline import --transfers`: validates a file of transfers, then commits each row once and in file order. The id
// of a row is its idempotency key.

import { EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import { Assets } from '../accounts/assets.ts';
import { tableOf } from '../accounts/listing.ts';
import { type ClientContext, type Context, withClient } from '../common/context.ts';
import { maybeProgress } from '../common/progress.ts';
import { positionsOf } from './field-path.ts';
import { checkImport, withProgress } from './import.ts';
import type { FileFormat } from './import-format.ts';
import { columnField, type ImportArguments, oneOf, parseFormatOptions, parseImport } from './import-plan.ts';
import { importRecords } from './import-records.ts';
import { type ImportSource, openImport } from './import-source.ts';
import { checkTransfers, type FileCheck, type TransferFile } from './transfer-file.ts';
import { type SenderOptions, TransferSender, type TransferTotals } from './transfer-sending.ts';

export interface TransferImportArguments extends Omit<ImportArguments, 'type'> {
  /** Default: the type that `transfer` uses. */
  readonly type?: string | undefined;
  readonly decimalSeparator?: string | undefined;
  readonly dryRun?: boolean | undefined;
}

export async function runTransferImport(args: TransferImportArguments, context: Context): Promise<ExitCode> {
  checkFlags(args);
  // Summary row detection is off: a total has no accounts, so it is reported as a bad line.
  const common = { ...args, type: args.type ?? 'import', summaryRows: 'keep' };
  const required = {
    otherFields: ['from', 'to'],
    columnHint: "name the columns of the accounts 'from' and 'to' in the header of the file",
  };
  const requested = { plan: parseImport(common), options: { ...parseFormatOptions(common), ...required } };
  const separator = args.decimalSeparator === '.' ? 'point' : args.decimalSeparator === ',' ? 'comma' : args.decimalSeparator;
  const decimalSeparator = separator === undefined ? undefined : oneOf(separator, ['point', 'comma'] as const, '--decimal-separator');
  await using source = await openImport(args.file, context.signal);
  const { plan, fileFormat, counts } = await checkImport(source, { ...requested, output: args.output, context });
  checkAmountColumn(fileFormat, source.name);
  return await withClient(context, args, async (client) => {
    const accounts = client.ledger.accounts({ partition: plan.partition });
    const file: TransferFile = {
      ...plan,
      name: source.name,
      counts,
      decimalSeparator,
      isCsv: fileFormat.format === 'csv',
      column: (field) => columnField(fileFormat, field),
      assets: new Assets(accounts, client.signal),
      records: () => importRecords(source.read(), fileFormat),
    };
    const check = await checkTransfers(file, client);
    if (args.dryRun) return reportDryRun(check, client);
    const totals: TransferTotals = { submitted: 0, committed: 0, duplicates: 0, bad: check.bad, declined: [] };
    await send({ file, source, fileFormat }, { client, accounts, totals, type: args.type, window: plan.window });
    return totals.declined.length > 0 ? EXIT.declined : EXIT.ok;
  });
}

function checkFlags({ lockField, deltasField, header, summaryRows }: TransferImportArguments): void {
  const flags = { '--lock-field': lockField[0], '--deltas-field': deltasField, '--header': header, '--summary-rows': summaryRows };
  const [given] = Object.entries(flags).find(([, value]) => value !== undefined) ?? [];
  if (given === undefined) return;
  throw usageError(`${given} does not apply to --transfers`, given === '--summary-rows' ? 'skip totals with --skip-bad' : 'omit the flag');
}

/** Throws if a CSV file has no amount column, or an ambiguous one. */
function checkAmountColumn(fileFormat: FileFormat, file: string): void {
  if (fileFormat.format !== 'csv') return;
  const { header, headerLine } = fileFormat.layout;
  const [amount = [], units = []] = ['amount', 'units'].map((name) => positionsOf(header, name));
  if (amount.length > 1 || units.length > 1 || amount.length + units.length === 0) {
    throw usageError(
      `${file}: line ${headerLine} needs one column 'amount' or 'units'; it has ${header.join(', ')}`,
      "name the column 'amount' if it holds decimals such as 12.00, or 'units' if it holds the smallest unit",
    );
  }
}

function reportDryRun({ rows, bad, mismatched }: FileCheck, { render }: ClientContext): ExitCode {
  render.document({ rows, bad, mismatched }, () => {
    const skipped = bad === 0 ? '' : `, ${bad} bad lines skipped`;
    return `checked ${rows} rows, sent nothing: ${mismatched} with an unknown account or different assets${skipped}`;
  });
  return mismatched === 0 ? EXIT.ok : EXIT.failed;
}

/** Prints the totals even if the import fails. */
async function send(
  { file, source, fileFormat }: { readonly file: TransferFile; readonly source: ImportSource; readonly fileFormat: FileFormat },
  options: SenderOptions,
): Promise<void> {
  const { client, totals } = options;
  const started = performance.now();
  const progress = await maybeProgress(client, { label: 'import', total: source.bytes, unit: 'bytes' });
  try {
    await new TransferSender({ ...file, records: () => importRecords(withProgress(source, progress).read(), fileFormat) }, options).run();
  } finally {
    progress.stop();
    totals.declined.sort((left, right) => left.line - right.line);
    const seconds = Math.round(performance.now() - started) / 1000;
    client.render.jsonDocument(JSON.stringify({ ...totals, seconds }), () => totalsText(totals, seconds));
  }
}

function totalsText({ submitted, committed, duplicates, bad, declined }: TransferTotals, seconds: number): string {
  const skipped = bad === 0 ? '' : `, ${bad} bad lines skipped`;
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
