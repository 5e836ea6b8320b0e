// Submits the records of a file as transactions. Each has a named idempotency key, so it commits once however
// often the command runs. They are blind writes, submitted in file order with a bounded number in flight. The whole
// file is checked before anything is sent.

import { parseWithNumbersAsText } from '../../../rpc/formats/amounts.ts';
import { isJson } from '../../../rpc/formats/transaction-json.ts';
import { ignoring } from '../../shared/assets.ts';
import type { Progress } from '../../shared/progress.ts';
import { detectFormat, type FormatOptions, formatDescription } from '../formats/import-format.ts';
import { type FileFormat, importRecords } from '../formats/import-records.ts';
import type { ImportInput } from '../formats/import-source.ts';
import { checkKeyFields, type Match } from './changed-key-fields.ts';
import type { ImportClient, ImportReporter, OnTotals } from './import-client.ts';
import { keyParts, withoutPadding } from './import-key.ts';
import { type ImportPlan, planFor } from './import-plan.ts';
import { Importer, type ImportTotals } from './import-sending.ts';
import { RowCounts, surveyImport } from './import-survey.ts';
import { KeySample } from './key-sample.ts';
import { MisreadRecords } from './misread-records.ts';

/** The result of checking a file, before anything is sent. */
export interface PreparedImport {
  readonly plan: ImportPlan;
  readonly fileFormat: FileFormat;
  readonly counts: RowCounts;
}

interface CheckOptions {
  readonly plan: ImportPlan;
  readonly options: FormatOptions;
  readonly hasUniqueKeys?: boolean;
}

/** Runs `prepareImport` with a progress bar, and reports the detected format. */
export async function checkImport(
  source: ImportInput,
  { plan, options, hasUniqueKeys }: CheckOptions,
  reporter: ImportReporter,
): Promise<PreparedImport> {
  const progress = await reporter.startProgress({ label: 'check', total: source.bytes, unit: 'bytes' });
  const prepared = await prepareImport(withProgress(source, progress), plan, { ...options, hasUniqueKeys }).finally(progress.stop);
  reporter.note(`read as ${formatDescription(prepared.fileFormat)}`);
  return prepared;
}

/** Detects the file's format and checks all of it. Throws a `CommandError` if the file cannot be imported. */
export async function prepareImport(
  source: Pick<ImportInput, 'name' | 'read'>,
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
export function withProgress(source: ImportInput, progress: Progress): Pick<ImportInput, 'name' | 'read'> {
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

/** Submits the records of a checked file. */
export async function sendRecords(
  source: ImportInput,
  { plan, fileFormat, counts }: PreparedImport,
  { client, onTotals }: { readonly client: ImportClient; readonly onTotals: OnTotals<ImportTotals> },
): Promise<void> {
  const file = { ...plan, name: source.name, keyPrefix: '', counts };
  const sample = () => KeySample.of(importRecords(source.read(), fileFormat), plan.keyFields);
  await checkKeyFields({ ...file, sample, wayOut: '' }, client, async () => (match) => sharedFields(match, plan, client));
  const started = performance.now();
  const totals: ImportTotals = { submitted: 0, committed: 0, duplicates: 0, notDurable: 0, bad: 0, summaries: 0 };
  const progress = await client.startProgress({ label: 'import', total: source.bytes, unit: 'bytes' });
  try {
    const committedBefore = await client.ledger.committedOffset({ partition: plan.partition, signal: client.signal });
    const misread = new MisreadRecords({ ...file, encoding: fileFormat.encoding, client });
    const records = misread.without(importRecords(withProgress(source, progress).read(), fileFormat));
    await new Importer(plan, { client, totals, file: source.name, counts, committedBefore }).run(records);
  } finally {
    progress.stop();
    onTotals({ ...totals, seconds: Math.round(performance.now() - started) / 1000 });
    if (totals.committed > 0) client.writes.markPartial();
  }
}

/** See `SharedContent`. The committed transaction may not show its fields. */
async function sharedFields(
  { offset, parts, record, isReordered }: Match,
  plan: ImportPlan,
  { ledger, signal }: ImportClient,
): Promise<string | undefined> {
  const found = await ledger.get(offset, { partition: plan.partition, signal }).catch(ignoring('COMPACTED', 'FORBIDDEN'));
  const data = Buffer.from(found?.data ?? []).toString();
  if (!isJson(data)) return '';
  if (!isReordered) {
    // A later export may have more columns, or fewer.
    const [ours, theirs] = [membersOf(record.data), membersOf(data)];
    const shared = [...ours].filter((member) => theirs.has(member));
    return shared.length > 0 && shared.length === Math.min(ours.size, theirs.size) ? shared.join() : undefined;
  }
  try {
    const committed = keyParts({ ...record, data, value: JSON.parse(data) }, plan.keyFields);
    return committed.every((part, at) => part === parts[at]) ? JSON.stringify(parts) : undefined;
  } catch (error) {
    if (error instanceof RangeError) return '';
    throw error;
  }
}

function membersOf(json: string): Set<string> {
  return new Set(Object.entries(Object(parseWithNumbersAsText(withoutPadding(json)))).map((member) => JSON.stringify(member)));
}
