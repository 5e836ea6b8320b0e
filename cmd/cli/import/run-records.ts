// `ledgerline import` of plain records: checks the file, connects, sends it, and prints the totals.

import { importRecords } from '../../import/formats/import-records.ts';
import { openImport } from '../../import/formats/import-source.ts';
import { checkImport, sendRecords } from '../../import/records/import.ts';
import type { ImportPlan } from '../../import/records/import-plan.ts';
import type { ImportTotals } from '../../import/records/import-sending.ts';
import { confirmPlainImport } from '../../import/records/plain-transfers.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { type Context, rendererOf } from '../common/context.ts';
import type { Renderer } from '../common/render.ts';
import { reporterOf, withImportClient } from './connection.ts';
import { type ImportArguments, parseFormatOptions, parseImport } from './import-flags.ts';

export async function runImport(args: ImportArguments, context: Context): Promise<ExitCode> {
  const settings = { plan: parseImport(args), options: parseFormatOptions(args) };
  await using source = await openImport(args.file, context.signal);
  const prepared = await checkImport(source, settings, reporterOf(rendererOf(args, context), context));
  const { plan, fileFormat } = prepared;
  return await withImportClient(context, args, async (client, render) => {
    if (args.transfers === undefined && plan.deltasField === undefined)
      await confirmPlainImport({ name: source.name, partition: plan.partition, records: importRecords(source.read(), fileFormat) }, client);
    await sendRecords(source, prepared, { client, onTotals: (totals) => printTotals(totals, plan, render) });
    return EXIT.ok;
  });
}

function printTotals(totals: ImportTotals & { readonly seconds: number }, plan: ImportPlan, render: Renderer): void {
  const { submitted, committed, duplicates, notDurable, bad, summaries, seconds } = totals;
  const exceptions = {
    ...(notDurable > 0 ? { notDurable } : {}),
    ...(plan.skipBad ? { bad } : {}),
    ...(summaries > 0 ? { summaries } : {}),
  };
  render.document({ submitted, committed, duplicates, seconds, ...exceptions }, () => {
    const skipped = bad === 0 || !plan.skipBad ? '' : `, ${bad} bad lines skipped`;
    const omitted = summaries === 0 ? '' : `, ${summaries} summary rows skipped`;
    const early = notDurable === 0 ? '' : `, ${notDurable} of them ACCEPTED and NOT DURABLE yet when they were acknowledged`;
    return `submitted ${submitted}: ${committed} committed, ${duplicates} duplicates${early}${skipped}${omitted}, ${seconds} s`;
  });
}
