// Finds out for a dry run what the rows with used ids would get. Such a row cannot commit again, so the leader compares
// it, as it does in the real run.

import { defined } from '../../../consensus/vocabulary/assert.ts';
import { type ImportClient, REPORTED_MAX } from '../records/import-client.ts';
import { lookupPages } from '../records/lookup-pages.ts';
import { EXPIRED } from './grant-probe.ts';
import { isUnused, type PredictedDeclines } from './predicted-declines.ts';
import type { RowFile } from './row-file.ts';
import { type FileTransfer, type RequestOptions, requestOf } from './transfer-rows.ts';
import { rowFailure, TAKEN_ID_CODES } from './transfer-sending.ts';

interface PreviewOptions extends RequestOptions {
  readonly file: RowFile;
  readonly predicted: PredictedDeclines;
  readonly client: ImportClient;
}

/** Throws the `CommandError` of the real run at a conflict, unless `--skip-bad` would skip it. */
export async function previewUsedIds(
  transfers: AsyncIterable<readonly FileTransfer[]>,
  options: PreviewOptions,
): Promise<{ readonly skipped: number; readonly declined: number }> {
  const { file, predicted, client } = options;
  const found = { skipped: 0, declined: 0 };
  for await (const items of transfers) {
    // A refund has several possible requests.
    const rows = items.filter((row) => row.legs.length > 0 && !row.originalIds?.length && !predicted.isMismatched(row));
    for (const page of lookupPages(rows)) {
      const unused = await Promise.all(page.map(({ key }) => isUnused(key, file, client)));
      const used = page.filter((_, position) => !unused[position]);
      if (used.length === 0) continue;
      const requests = used.map((row) => ({ ...requestOf(row, options), ...EXPIRED }));
      for (const [position, result] of (await file.accounts.transferMany(requests, { signal: client.signal })).entries()) {
        if (result.ok) continue;
        const { error } = result;
        const row = defined(used[position], 'a row for each result');
        const isTaken = TAKEN_ID_CODES.includes(error.code);
        if (isTaken && !file.skipBad) throw rowFailure(row, error, file);
        // A caller may check a file that it may not send.
        if (error.code === 'FORBIDDEN') continue;
        if (!isTaken && error.code !== 'DECLINED') throw error;
        found[isTaken ? 'skipped' : 'declined']++;
        if (found.skipped + found.declined <= REPORTED_MAX)
          client.note(`${isTaken ? 'skipped' : 'warning:'} ${file.name}: line ${row.line}: ${error.code}: ${error.message}`);
      }
    }
  }
  return found;
}
