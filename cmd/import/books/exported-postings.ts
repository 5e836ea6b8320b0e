// Reads what only the rows of `accounts export` have, and names what their import loses.
import { LINKS } from '#model/outcome.js';
import { BASE_POSTING_COLUMNS, REFUND_MARKER } from '../../../rpc/formats/posting-export.ts';
import type { ImportRecord } from '../formats/import-records.ts';
import { trimmed } from '../records/import-key.ts';
import { REVERSAL_TYPE, reversalLink, UNLINKED_REVERSAL } from './reversal-link.ts';
import type { RowFile } from './row-file.ts';
import type { RowReader } from './row-reader.ts';
import type { FileTransfer, RefundedLeg, RefundLinks } from './transfer-rows.ts';

type Row = Readonly<Record<string, unknown>>;

export function isExportedRow({ value }: ImportRecord): boolean {
  return BASE_POSTING_COLUMNS.every((name) => name in Object(value));
}

/** The exports of earlier releases do not number their legs, so equal legs look like copies there. */
export function hasLegNumber(record: ImportRecord): boolean {
  return (Object(record.value).leg ?? '') !== '' && isExportedRow(record);
}

/** `record` is the first row of a transaction of any file of postings. */
export function exportedFields(
  record: ImportRecord,
  originalIds: readonly string[],
  file: RowFile,
): Pick<FileTransfer, 'reverses' | 'originalKeys' | 'losses' | 'heading'> {
  const row: Row = Object(record.value);
  if (file.origin === 'hledger') {
    const heading = { code: String(row.code ?? ''), description: String(row.description ?? '') };
    return { heading, losses: heading.description.startsWith(REVERSAL_TYPE) ? [UNLINKED_REVERSAL] : [] };
  }
  const isExported = isExportedRow(record);
  if (!isExported && originalIds.length === 0) return {};
  const losses = isExported ? lossesOf(row, file) : [];
  if (originalIds.length > 0) return { losses, ...reversalLink(originalIds, record, file) };
  // The exports of earlier releases show a reversal only by its type.
  if (row.type === REVERSAL_TYPE || String(row.partlyReverses ?? '') || String(row.reinstates ?? '')) losses.push(UNLINKED_REVERSAL);
  return { losses };
}

/** `debits` are the rows of a transaction that begin its legs. Throws a `RangeError`. */
export function refundLinks(debits: readonly ImportRecord[], reader: RowReader, file: RowFile): RefundLinks | undefined {
  const [first] = debits;
  if (first === undefined || file.columns.get('refundedLeg') === undefined) return undefined;
  const exported = debits.filter((record) => reader.hasRefundColumns(record));
  const [reverses = [], partlyReverses = [], reinstates = []] = LINKS.map((link) => reader.linkedIds(exported, link));
  const originalIds = [...reverses, ...partlyReverses];
  const refundedLegs = debits.map((record) => refundedLegOf(reader.object(record, 'refundedLeg'), originalIds));
  const needsLinks = partlyReverses.length + reinstates.length > 0 || refundedLegs.some((leg) => leg !== undefined);
  // A scoped caller exports a foreign transaction without its key and its refunded legs.
  const isForeign = /^offset \d+$/.test(String(Object(first.value).id));
  const isUnmapped = !isForeign && partlyReverses.some((id) => !refundedLegs.some((leg) => leg?.id === id));
  if (isUnmapped || (!needsLinks && REFUND_MARKER in (reader.object(first, 'tags') ?? {})))
    throw new RangeError(
      "this refund needs the exported 'partlyReverses', 'reinstates' and 'refundedLeg' (to post it as a plain transfer, pass --column refundedLeg=)",
    );
  if (!needsLinks && reverses.length === 0) return undefined;
  return { reverses, partlyReverses, reinstates, refundedLegs, needsLinks };
}

function refundedLegOf(cell: object | undefined, originalIds: readonly string[]): RefundedLeg | undefined {
  if (cell === undefined) return undefined;
  const { id, leg } = cell as RefundedLeg;
  if (originalIds.includes(id) && Number.isInteger(leg) && leg >= 0) return { id, leg };
  throw new RangeError("'refundedLeg' needs an 'id' that is in 'reverses' or 'partlyReverses', and a 'leg' from 0");
}

function lossesOf(row: Row, file: RowFile): string[] {
  const losses = [
    'only postings are imported, without their types, and without holds, grants and the closed period',
    'hold ids and void keys become unused, so a service that relies on them can pay or refund again: recreate them first, or restore a backup instead',
  ];
  const id = String(row.id);
  if (id !== trimmed(id) || /^(?:generated|base64|offset) \S+$/.test(id))
    losses.push('keys that are padded or are not text change, so a retry under the original key pays again');
  if (row.description && !file.columns.has('description')) losses.push('descriptions are dropped without --column description=description');
  return losses;
}
