// Derives the keys of the originals of a row with `reverses`, and words the warning for a row that is not linked.
import type { ImportRecord } from '../formats/import-records.ts';
import { trimmed } from '../records/import-key.ts';
import type { RowFile } from './row-file.ts';

export const REVERSAL_TYPE = 'ledgerline.account.reverse';
export const UNLINKED_REVERSAL = 'a reversal is posted as a plain transfer, so its original can be reversed again';

export function unlinkedWarning(cause = 'an earlier import has committed it'): string {
  return `${UNLINKED_REVERSAL} (${cause})`;
}

/** The keys that follow from the row alone, so that the row gives the same request in every file. */
export function reversalLink(
  ids: readonly string[],
  { value }: ImportRecord,
  file: RowFile,
): { readonly reverses?: string; readonly originalKeys?: string[] } {
  const [id, other] = ids;
  if (id === undefined) return {};
  const [key, second] = file.keyFields.map(({ name }) => name.toLowerCase());
  // Beside a key in another column, `reverses` may refer to the column `id`.
  const isKeyedById = second === undefined && (key === 'id' || !('id' in Object(value)));
  if (!isKeyedById) return {};
  const keyOf = (text: string): string => file.keyPrefix + trimmed(text);
  return { originalKeys: ids.map(keyOf), ...(other === undefined && { reverses: keyOf(id) }) };
}
