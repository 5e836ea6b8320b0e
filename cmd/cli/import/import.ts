// `ledgerline import`: submits a file of transactions. Each has a named idempotency key, so it commits once however
// often the command runs. They are blind writes, submitted in file order with a bounded number in flight. The whole
// file is checked before anything is sent.

import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { type ClientContext, type Context, rendererOf, withClient } from '../common/context.ts';
import { maybeProgress, type Progress } from '../common/progress.ts';
import { detectFormat, type FileFormat, type FormatOptions, formatDescription } from './import-format.ts';
import { type ImportArguments, type ImportPlan, parseFormatOptions, parseImport, planFor } from './import-plan.ts';
import { importRecords } from './import-records.ts';
import { Importer, type ImportTotals } from './import-sending.ts';
import { type ImportSource, openImport } from './import-source.ts';
import { RowCounts, surveyImport } from './import-survey.ts';
import { confirmPlainImport } from './plain-transfers.ts';

/** The result of checking a file, before anything is sent. */
export interface PreparedImport {
  readonly plan: ImportPlan;
  readonly fileFormat: FileFormat;
  readonly counts: RowCounts;
}

export async function runImport(args: ImportArguments, context: Context): Promise<ExitCode> {
  const plan = parseImport(args);
  const options = parseFormatOptions(args);
  await using source = await openImport(args.file, context.signal);
  const prepared = await checkImport(source, { plan, options, output: args.output, context });
  return await withClient(context, args, (client) => send(source, prepared, { args, client }));
}

interface CheckOptions {
  readonly plan: ImportPlan;
  readonly options: FormatOptions;
  readonly hasUniqueKeys?: boolean;
  readonly output: string | undefined;
  readonly context: Context;
}

/** Runs `prepareImport` with a progress bar, and reports the detected format. */
export async function checkImport(
  source: ImportSource,
  { plan, options, hasUniqueKeys, output, context }: CheckOptions,
): Promise<PreparedImport> {
  const render = rendererOf({ output }, context);
  const progress = await maybeProgress({ ...context, render }, { label: 'check', total: source.bytes, unit: 'bytes' });
  const prepared = await prepareImport(withProgress(source, progress), plan, { ...options, hasUniqueKeys }).finally(progress.stop);
  render.note(`read as ${formatDescription(prepared.fileFormat)}`);
  return prepared;
}

/** Detects the file's format and checks all of it. Throws a `CommandError` if the file cannot be imported. */
export async function prepareImport(
  source: Pick<ImportSource, 'name' | 'read'>,
  requested: ImportPlan,
  options: FormatOptions & { readonly hasUniqueKeys?: boolean | undefined },
): Promise<PreparedImport> {
  const fileFormat = await detectFormat(source, options);
  const plan = planFor(fileFormat, requested);
  if (options.hasUniqueKeys === false) return { plan, fileFormat, counts: new RowCounts() };
  const counts = await surveyImport(() => importRecords(source.read(), fileFormat), { ...plan, file: source.name });
  return { plan, fileFormat, counts };
}

/** Wraps the source so that each pass updates the progress bar. */
export function withProgress(source: ImportSource, progress: Progress): Pick<ImportSource, 'name' | 'read'> {
  return {
    name: source.name,
    async *read() {
      for await (const chunk of source.read()) {
        progress.update(source.position);
        yield chunk;
      }
    },
  };
}

async function send(
  source: ImportSource,
  { plan, fileFormat, counts }: PreparedImport,
  { args, client }: { readonly args: ImportArguments; readonly client: ClientContext },
): Promise<ExitCode> {
  if (args.transfers === undefined && plan.deltasField === undefined)
    await confirmPlainImport({ name: source.name, partition: plan.partition, records: importRecords(source.read(), fileFormat) }, client);
  const started = performance.now();
  const totals: ImportTotals = { submitted: 0, committed: 0, duplicates: 0, notDurable: 0, bad: 0, summaries: 0 };
  const progress = await maybeProgress(client, { label: 'import', total: source.bytes, unit: 'bytes' });
  let failure: unknown;
  try {
    const committedBefore = await client.ledger.committedOffset({ partition: plan.partition, signal: client.signal });
    const records = importRecords(withProgress(source, progress).read(), fileFormat);
    await new Importer(plan, { client, totals, file: source.name, counts, committedBefore }).run(records);
  } catch (error) {
    failure = error;
  } finally {
    progress.stop();
  }
  const seconds = Math.round(performance.now() - started) / 1000;
  const { submitted, committed, duplicates, notDurable, bad, summaries } = totals;
  const exceptions = {
    ...(notDurable > 0 ? { notDurable } : {}),
    ...(plan.skipBad ? { bad } : {}),
    ...(summaries > 0 ? { summaries } : {}),
  };
  client.render.document({ submitted, committed, duplicates, seconds, ...exceptions }, () => {
    const skipped = bad === 0 || !plan.skipBad ? '' : `, ${bad} bad lines skipped`;
    const omitted = summaries === 0 ? '' : `, ${summaries} summary rows skipped`;
    const early = notDurable === 0 ? '' : `, ${notDurable} of them ACCEPTED and NOT DURABLE yet when they were acknowledged`;
    return `submitted ${submitted}: ${committed} committed, ${duplicates} duplicates${early}${skipped}${omitted}, ${seconds} s`;
  });
  if (committed > 0) client.writes.markPartial();
  if (failure !== undefined) throw failure;
  return EXIT.ok;
}
