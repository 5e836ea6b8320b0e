// Computes what an import would send for a file, to test every stage from bytes to transactions.

import { type ImportArguments, parseFormatOptions, parseImport } from '../../../../cmd/cli/import/import-flags.ts';
import { formatDescription } from '../../../../cmd/import/formats/import-format.ts';
import { type ImportLine, importRecords } from '../../../../cmd/import/formats/import-records.ts';
import { prepareImport } from '../../../../cmd/import/records/import.ts';
import { type ImportPlan, transactionOf } from '../../../../cmd/import/records/import-plan.ts';
import type { RowCounts } from '../../../../cmd/import/records/import-survey.ts';

export interface Imported {
  /** The detected format of the file. */
  readonly read: string;
  /** `KEY DATA` of each transaction, `LINE! REASON` of each bad line. */
  readonly lines: readonly string[];
}

export type ImportFlags = Partial<Omit<ImportArguments, 'file'>> & { readonly name?: string; readonly chunkBytes?: number };

export async function imported(
  content: string | Uint8Array,
  { name = 'export', chunkBytes = 7, ...flags }: ImportFlags = {},
): Promise<Imported> {
  const bytes = Buffer.from(content);
  const defaults = { keyField: ['id'], lockField: [], type: 'import', skipBad: false, window: '1024', partition: '1' };
  const source = {
    name,
    // Uses small chunks, because no result may depend on chunk boundaries.
    async *read() {
      for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
    },
  };
  const args = { ...defaults, ...flags, file: name };
  const { plan, fileFormat, counts } = await prepareImport(source, parseImport(args), parseFormatOptions(args));
  const lines: string[] = [];
  for await (const items of importRecords(source.read(), fileFormat)) {
    for (const item of items) lines.push(lineOf(item, plan, counts));
  }
  return { read: formatDescription(fileFormat), lines };
}

function lineOf(item: ImportLine, plan: ImportPlan, counts: RowCounts): string {
  if (item.kind === 'bad') return `${item.line}! ${item.reason}`;
  try {
    const { key, data } = transactionOf(item, plan, counts.of(item));
    return `${key} ${data}`;
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return `${item.line}! ${error.message}`;
  }
}
