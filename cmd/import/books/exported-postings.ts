// Reads what only the rows of `accounts export` have, and names what their import loses.
import { BASE_POSTING_COLUMNS } from '../../../rpc/formats/posting-export.ts';
import type { ImportRecord } from '../formats/import-records.ts';
import { trimmed } from '../records/import-key.ts';
import { reversalLink, UNLINKED_REVERSAL } from './reversal-link.ts';
import type { RowFile } from './row-file.ts';
import type { FileTransfer } from './transfer-rows.ts';

const REVERSAL_TYPE = 'ledgerline.account.reverse';

type Row = Readonly<Record<string, unknown>>;

/** `record` is the first row of a transaction of any file of postings. */
export function exportedFields(
  record: ImportRecord,
  originalIds: readonly string[],
  file: RowFile,
): Pick<FileTransfer, 'reverses' | 'losses'> {
  const row: Row = Object(record.value);
  if (file.origin === 'hledger') return String(row.description).startsWith(REVERSAL_TYPE) ? { losses: [UNLINKED_REVERSAL] } : {};
  const isExported = BASE_POSTING_COLUMNS.every((name) => name in row);
  if (!isExported && originalIds.length === 0) return {};
  const losses = isExported ? lossesOf(row, file) : [];
  const { reverses } = reversalLink(originalIds, record, file);
  if (reverses !== undefined) return { losses, reverses };
  // The exports of earlier releases show a reversal only by its type.
  if (originalIds.length > 0 || row.type === REVERSAL_TYPE) losses.push(UNLINKED_REVERSAL);
  return { losses };
}

function lossesOf(row: Row, file: RowFile): string[] {
  const losses = ['only postings are imported, without their types, and without holds, grants and the closed period'];
  const id = String(row.id);
  if (id !== trimmed(id) || /^(?:generated|base64|offset) \S+$/.test(id))
    losses.push('keys that are padded or are not text change, so a retry under the original key pays again');
  if (row.description && !file.columns.has('description')) losses.push('descriptions are dropped without --column description=description');
  return losses;
}
