// What an import would send of a file, for the tests of everything between its bytes and the transactions.

import { settleImport } from '../../../../cmd/import/import.ts';
import { type ImportArguments, type ImportPlan, parseImport, parseReading, transactionOf } from '../../../../cmd/import/import-plan.ts';
import { readingText } from '../../../../cmd/import/import-reading.ts';
import { type ImportLine, importRecords } from '../../../../cmd/import/import-records.ts';
import type { RowCounts } from '../../../../cmd/import/import-survey.ts';

export interface Imported {
  /** How the file was read. */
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
    // Small chunks: no result may depend on where a file is cut.
    async *read() {
      for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
    },
  };
  const args = { ...defaults, ...flags, file: name };
  const { plan, reading, counts } = await settleImport(source, parseImport(args), parseReading(args));
  const lines: string[] = [];
  for await (const items of importRecords(source.read(), reading)) {
    for (const item of items) lines.push(lineOf(item, plan, counts));
  }
  return { read: readingText(reading), lines };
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
