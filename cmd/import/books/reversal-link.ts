// Decides whether a row with `reverses` can be sent as a reversal, which keeps its original from being refunded again.
import type { ImportRecord } from '../formats/import-records.ts';
import { trimmed } from '../records/import-key.ts';
import type { RowFile } from './row-file.ts';

export const REVERSAL_TYPE = 'ledgerline.account.reverse';
export const UNLINKED_REVERSAL = 'a reversal is posted as a plain transfer, so its original can be reversed again';

/** The link must follow from the row alone, so that the row gives the same request in every file. */
export function reversalLink(
  [id, other]: readonly string[],
  { value }: ImportRecord,
  file: RowFile,
): { readonly reverses?: string; readonly losses?: string[] } {
  if (id === undefined) return {};
  const [key, second] = file.keyFields.map(({ name }) => name.toLowerCase());
  // Beside a key in another column, `reverses` may refer to the column `id`.
  const isKeyedById = second === undefined && (key === 'id' || !('id' in Object(value)));
  return other === undefined && isKeyedById ? { reverses: file.keyPrefix + trimmed(id) } : { losses: [UNLINKED_REVERSAL] };
}
