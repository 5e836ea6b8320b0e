// Decides how a row that names its originals is sent: as refunds, as a plain transfer, or not at all. The import
// (refund-sending.ts) and its dry run (refund-preview.ts) differ only in where they read the originals.
import type { AccountDeclineReason, AccountTransaction } from '@ledgerline/client';
import { ignoring } from '../../shared/assets.ts';
import type { ImportClient } from '../records/import-client.ts';
import { isUnused } from './predicted-declines.ts';
import { hasParallelLegs, isMirror, matchRefund, mirrored } from './refund-matching.ts';
import { type Operation, type Original, planRefund, refundedOffsets } from './refund-plan.ts';
import type { ReversedRows } from './reversed-rows.ts';
import type { RowFile } from './row-file.ts';
import type { FileTransfer, RefundLinks } from './transfer-rows.ts';

const UNREADABLE = 'its original cannot be found or read';
const MISMATCH = 'it does not match the legs of its original';

export interface RefundPlan {
  /** The first is the row's request. The others are what an earlier run may have sent under its id. */
  readonly requests: readonly (readonly Operation[])[];
  /** Why some or all of the legs are plain. */
  readonly unlinked?: string | undefined;
  /** Why the row is not sent. Its id is unused. */
  readonly withheld?: { readonly reason: AccountDeclineReason; readonly text: string };
  /** Whether every run that finds the originals makes this request, whatever is left of them. */
  readonly isRepeatable?: boolean;
}

export type ReadOriginal = (key: string) => Promise<Omit<Original, 'key'> | undefined>;

export function readTransaction(key: string, { accounts }: RowFile, { signal }: ImportClient): Promise<AccountTransaction | undefined> {
  return accounts.transaction(key, { signal }).catch(ignoring('COMPACTED', 'FORBIDDEN', 'INVALID'));
}

export class RefundPlanner {
  readonly #file: RowFile;
  readonly #reversed: ReversedRows;
  readonly #client: ImportClient;
  readonly #read: ReadOriginal;

  constructor(file: RowFile, reversed: ReversedRows, client: ImportClient, read: ReadOriginal) {
    this.#file = file;
    this.#reversed = reversed;
    this.#client = client;
    this.#read = read;
  }

  async plan(row: FileTransfer): Promise<RefundPlan> {
    const originals = new Map<string, Original>();
    for (const [id, key] of this.originalKeys(row)) {
      const found = await this.#read(key);
      if (found !== undefined) originals.set(id, { ...found, key });
    }
    // As a plain transfer, the row would leave its original refundable.
    const absent = row.originalIds?.find((id) => !originals.has(id));
    if (absent !== undefined && (await isUnused(row.key, this.#file, this.#client))) {
      const text = `it is not sent, because its original '${absent}' cannot be found or read. Import that first, or remove the row's link to post a plain transfer`;
      return { requests: [], withheld: { reason: 'UNKNOWN_TRANSFER', text } };
    }
    const plan = (row.links && planExported(row, row.links, originals)) ?? this.#planNamed(row, [...originals.values()]);
    const [operations] = plan.requests;
    const reason = operations === undefined ? 'UNKNOWN_TRANSFER' : excessOf(operations, row);
    if (reason === undefined || !(await isUnused(row.key, this.#file, this.#client))) return plan;
    const text =
      operations === undefined
        ? `it is not sent, because ${plan.unlinked ?? MISMATCH}. Correct that and import it under the same id, or remove the row's link to post a plain transfer`
        : 'it is not sent, because it exceeds what is left of its original in the ledger. Correct that, and import it under the same id';
    return { requests: [], withheld: { reason, text } };
  }

  /** By id, for the originals whose keys follow from the row or the file. */
  originalKeys({ originalIds = [], originalKeys }: FileTransfer): [id: string, key: string][] {
    return originalIds.flatMap((id, at): [string, string][] => {
      const key = originalKeys?.[at] ?? this.#reversed.keyOf(id);
      return key === undefined ? [] : [[id, key]];
    });
  }

  /** For a row that does not state which legs it refunds. */
  #planNamed(row: FileTransfer, found: readonly Original[]): RefundPlan {
    const [original] = found;
    if (original === undefined || found.length !== row.originalIds?.length) return this.#planUnread(row);
    // A transfer would refund an unpaid original, whereas the reversal is declined.
    const isWhole = row.reverses !== undefined && (original.status !== 'committed' || isMirror(row.legs, original));
    const whole = isWhole ? [[{ original }]] : [];
    if (isWhole && refundedOffsets(original).length === 0) return { requests: whole, isRepeatable: true };
    // Ids that differ in padding name one original.
    const originals = [...new Map(found.map((one) => [one.key, one])).values()];
    const matched = matchRefund(row.legs, originals);
    if (matched === undefined) return { requests: whole, unlinked: isWhole ? undefined : MISMATCH };
    return { requests: [matched, ...whole], isRepeatable: !hasParallelLegs(originals) };
  }

  /** A used id may belong to a refund whose original has been compacted since. A wrong guess cannot move money. */
  #planUnread(row: FileTransfer): RefundPlan {
    const originals = this.originalKeys(row).map(
      ([, key]): Original => ({
        key,
        status: 'committed',
        offset: 0,
        reverses: [],
        legs: this.#reversed.paidLegsOf(key) ?? mirrored(row.legs),
      }),
    );
    const whole = originals.map((original) => ({ original }));
    const reinstated = originals.map((original) => ({ original, reinstate: true as const }));
    return { requests: [whole, matchRefund(row.legs, originals) ?? [], reinstated] };
  }
}

/** `undefined` if the row is to be treated like one of any other file. */
function planExported(
  { legs, originalIds = [] }: FileTransfer,
  links: RefundLinks,
  found: ReadonlyMap<string, Original>,
): RefundPlan | undefined {
  const originals = new Map([...found].filter(([, original]) => original.legs.some(({ amount }) => amount > 0n)));
  const operations = planRefund({ legs, links, originals });
  if (!links.needsLinks && (originals.size === 0 || operations === undefined)) return undefined;
  if (operations === undefined) return { requests: [], unlinked: MISMATCH };
  // The export of a scoped caller lacks the refunded legs of a foreign transaction.
  const isMapped = links.partlyReverses.every((id) => links.refundedLegs.some((leg) => leg?.id === id));
  return { requests: [operations], unlinked: isMapped && originals.size === originalIds.length ? undefined : UNREADABLE };
}

/**
 * A whole reversal of a partly refunded original would post less than the row. Any other excess would be declined, and
 * use up the id of a row that only lacks an earlier reinstatement.
 */
function excessOf(operations: readonly Operation[], { links }: FileTransfer): AccountDeclineReason | undefined {
  const reversals = operations.filter((operation) => 'original' in operation);
  const restored = new Set(reversals.flatMap(({ original, reinstate }) => (reinstate ? refundedOffsets(original) : [])));
  const remaining = new Map<number, readonly bigint[]>();
  for (const { original, amounts } of reversals) {
    const { offset, legs, reversible = [] } = original;
    const left = (remaining.get(offset) ?? reversible).map((amount, at) => amount - (amounts?.[at] ?? legs[at]?.amount ?? 0n));
    remaining.set(offset, left);
    if (restored.has(offset) || left.every((amount) => amount >= 0n)) continue;
    if (reversible.some((amount) => amount > 0n)) return 'EXCEEDS_ORIGINAL';
    if (links !== undefined || amounts !== undefined) return 'ALREADY_REVERSED';
  }
  return undefined;
}
