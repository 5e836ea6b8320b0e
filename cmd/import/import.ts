// `ledgerline import`: submits a file of transactions. Each commits once, however often the command runs. They have
// named keys and no `seen`, a limited number is under way, and they are submitted in the order of the file. Before
// anything is sent, the whole file is checked.

import { outputFormat } from '../shared/client-settings.ts';
import { type Context, withClient } from '../shared/context.ts';
import { EXIT, type ExitCode } from '../shared/exit.ts';
import { maybeProgress, type Progress } from '../shared/progress.ts';
import { Renderer } from '../shared/render.ts';
import { type ImportArguments, type ImportPlan, parseImport, parseReading, planFor } from './import-plan.ts';
import { type Reading, type ReadingOptions, readingText, settleReading } from './import-reading.ts';
import { importRecords } from './import-records.ts';
import { Importer, type ImportTotals } from './import-sending.ts';
import { type ImportSource, openImport } from './import-source.ts';
import { type RowCounts, surveyImport } from './import-survey.ts';

/** The result of an import that sent nothing. */
export interface SettledImport {
  readonly plan: ImportPlan;
  readonly reading: Reading;
  readonly counts: RowCounts;
}

export async function runImport(args: ImportArguments, context: Context): Promise<ExitCode> {
  const plan = parseImport(args);
  const options = parseReading(args);
  await using source = await openImport(args.file, context.signal);
  const render = new Renderer(outputFormat(args.output, context.env), context.streams);
  const progress = await maybeProgress({ ...context, render }, { label: 'check', total: source.bytes, unit: 'bytes' });
  let settled: SettledImport;
  try {
    settled = await settleImport(watched(source, progress), plan, options);
  } finally {
    progress.stop();
  }
  render.note(`read as ${readingText(settled.reading)}`);
  return await send(source, settled, { args, context });
}

/** Finds out how to read a file, and checks all of it. Throws a `CommandError` that names what prevents the import. */
export async function settleImport(
  source: Pick<ImportSource, 'name' | 'read'>,
  asked: ImportPlan,
  options: ReadingOptions,
): Promise<SettledImport> {
  const reading = await settleReading(source, options);
  const plan = planFor(reading, asked);
  const counts = await surveyImport(() => importRecords(source.read(), reading), { ...plan, file: source.name });
  return { plan, reading, counts };
}

/** The source with a bar that moves in each pass. */
function watched(source: ImportSource, progress: Progress): Pick<ImportSource, 'name' | 'read'> {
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
  { plan, reading, counts }: SettledImport,
  { args, context }: { readonly args: ImportArguments; readonly context: Context },
): Promise<ExitCode> {
  return withClient(context, args, async (client) => {
    const started = performance.now();
    const totals: ImportTotals = { submitted: 0, committed: 0, duplicates: 0, notDurable: 0, bad: 0, summaries: 0 };
    const progress = await maybeProgress(client, { label: 'import', total: source.bytes, unit: 'bytes' });
    let failure: unknown;
    try {
      const committedBefore = await client.ledger.committedOffset({ partition: plan.partition, signal: client.signal });
      const records = importRecords(watched(source, progress).read(), reading);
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
    if (failure !== undefined) throw failure;
    return EXIT.ok;
  });
}
