// Reads what only the rows of `accounts export` have, and names what their import loses.
import { BASE_POSTING_COLUMNS } from '../../../rpc/formats/posting-export.ts';
import { isJson } from '../../../rpc/formats/transaction-json.ts';
import { trimmed } from './import-key.ts';
import type { ImportRecord } from './import-records.ts';
import type { RowFile } from './row-file.ts';
import type { FileTransfer } from './transfer-rows.ts';

const REVERSAL_TYPE = 'ledgerline.account.reverse';
export const UNLINKED_REVERSAL = 'a reversal is posted as a plain transfer, so its original can be reversed again';

/** `record` is the first row of a transaction of any file of postings. */
export function exportedFields(record: ImportRecord, file: RowFile): Pick<FileTransfer, 'reverses' | 'losses'> {
  const row: Readonly<Record<string, unknown>> = Object(record.value);
  if (file.origin === 'hledger') return String(row.description).startsWith(REVERSAL_TYPE) ? { losses: [UNLINKED_REVERSAL] } : {};
  if (!BASE_POSTING_COLUMNS.every((name) => name in row)) return {};
  const losses = ['only postings are imported, without their types, and without holds, grants and the closed period'];
  const id = String(row.id);
  if (id !== trimmed(id) || /^(?:generated|base64|offset) \S+$/.test(id))
    losses.push('keys that are padded or are not text change, so a retry under the original key pays again');
  if (row.description && !file.columns.has('description')) losses.push('descriptions are dropped without --column description=description');
  const cell: unknown = typeof row.reverses === 'string' && isJson(row.reverses) ? JSON.parse(row.reverses) : row.reverses;
  const originals: readonly unknown[] = Array.isArray(cell) ? cell : [];
  const isKeyedById = file.keyFields.map(({ name }) => name).join() === 'id';
  if (originals.length === 1 && isKeyedById) return { losses, reverses: file.keyPrefix + trimmed(String(originals[0])) };
  // The exports of earlier releases show a reversal only by its type.
  if (originals.length > 0 || row.type === REVERSAL_TYPE) losses.push(UNLINKED_REVERSAL);
  return { losses };
}
