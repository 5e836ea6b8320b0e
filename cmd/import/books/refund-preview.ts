// For `--dry-run`: reports the refunds that would not be sent, or are plain transfers. It assumes that every other row
// commits.
import { LINKS } from '#model/outcome.js';
import type { ImportClient } from '../records/import-client.ts';
import { isUnused, type PredictedDeclines } from './predicted-declines.ts';
import { type Original, type Reversal, refundedOffsets } from './refund-plan.ts';
import { type ReadOriginal, RefundPlanner, readTransaction } from './refund-planner.ts';
import { unlinkedWarning } from './reversal-link.ts';
import type { ReversedRows } from './reversed-rows.ts';
import type { RowFile } from './row-file.ts';
import type { FileTransfer } from './transfer-rows.ts';

interface PreviewOptions {
  readonly file: RowFile;
  readonly reversed: ReversedRows;
  readonly predicted: PredictedDeclines;
  readonly client: ImportClient;
}

/** Returns the number of refunds that would be declined, besides those that `predicted` has reported. */
export async function previewRefunds(
  transfers: AsyncIterable<readonly FileTransfer[]>,
  { file, reversed, predicted, client }: PreviewOptions,
): Promise<number> {
  const originals = new ExpectedOriginals((key) => readTransaction(key, file, client));
  const planner = new RefundPlanner(file, reversed, client, (key) => originals.read(key));
  const unpaid = new Set<string>();
  let declined = 0;
  const preview = async (row: FileTransfer): Promise<string | undefined> => {
    const isRefund = Boolean(row.originalIds?.length);
    if (row.legs.length === 0 || originals.has(row.key) || !(isRefund || reversed.isOriginal(row))) return undefined;
    if (!(await isUnused(row.key, file, client))) {
      const found = isRefund ? await readTransaction(row.key, file, client) : undefined;
      const isPlain = found?.status === 'committed' && !LINKS.some((link) => found[link]?.length);
      return isPlain ? unlinkedWarning() : undefined;
    }
    if (isRefund && predicted.isMismatched(row)) {
      unpaid.add(row.key);
      return undefined;
    }
    const lacksOriginal = planner.originalKeys(row).some(([, key]) => unpaid.has(key) && !originals.has(key));
    const plan = isRefund ? await planner.plan(row) : undefined;
    const reversals = plan?.requests[0]?.filter((operation) => 'original' in operation) ?? [];
    const decline = lacksOriginal
      ? 'it is not sent, because it reverses a row that is not paid'
      : (plan?.withheld?.text ?? repeatedReversal(reversals));
    if (decline !== undefined) {
      declined++;
      unpaid.add(row.key);
      return decline;
    }
    originals.add(row, reversals);
    return plan?.unlinked && unlinkedWarning(plan.unlinked);
  };
  for await (const rows of reversed.ordered(transfers))
    for (const row of rows) {
      const warning = await preview(row);
      if (warning !== undefined) client.note(`warning: ${file.name}: line ${row.line}: ${warning}`);
    }
  return declined;
}

/** The import sends a whole reversal of an original that has nothing left, and the cluster declines it. */
function repeatedReversal(reversals: readonly Reversal[]): string | undefined {
  if (reversals.some(({ reinstate }) => reinstate)) return undefined;
  const isSpent = ({ original: { status, reversible } }: Reversal) => status === 'committed' && reversible?.every((amount) => amount <= 0n);
  return reversals.some(isSpent) ? "its original is already reversed, and a decline uses up the row's id" : undefined;
}

/** The originals as the earlier rows would leave them. A row that is not committed has its negative line as offset. */
class ExpectedOriginals {
  readonly #readCommitted: ReadOriginal;
  readonly #rows = new Map<string, Original & { readonly reversals: readonly Reversal[] }>();
  /** By offset: what the rows would return of each leg. */
  readonly #returned = new Map<number, readonly bigint[]>();
  /** The offsets of originals that would regain an unknown amount. No excess is predicted for them. */
  readonly #restored = new Set<number>();

  constructor(readCommitted: ReadOriginal) {
    this.#readCommitted = readCommitted;
  }

  async read(key: string): ReturnType<ReadOriginal> {
    const found = this.#rows.get(key) ?? (await this.#readCommitted(key));
    if (found === undefined) return undefined;
    const { offset, legs, reversible } = found;
    const left = legs.map(({ amount }, at) =>
      this.#restored.has(offset) ? amount : (reversible?.[at] ?? amount) - (this.#returned.get(offset)?.[at] ?? 0n),
    );
    return { ...found, reversible: left };
  }

  has(key: string): boolean {
    return this.#rows.has(key);
  }

  add({ key, line, legs }: FileTransfer, reversals: readonly Reversal[]): void {
    const reverses = reversals.flatMap(({ original, reinstate }) => (reinstate ? [] : { offset: original.offset }));
    const reinstates = reversals.flatMap(({ original, reinstate }) => (reinstate ? { offset: original.offset } : []));
    this.#rows.set(key, { key, status: 'committed', offset: -line, legs, reverses, reinstates, reversals });
    for (const reversal of reversals) {
      this.#count(reversal, 1n);
      if (!reversal.reinstate) continue;
      const undone = this.#rows.get(reversal.original.key)?.reversals;
      if (undone === undefined) for (const offset of refundedOffsets(reversal.original)) this.#restored.add(offset);
      else for (const refund of undone) this.#count(refund, -1n);
    }
  }

  #count({ original: { offset, legs }, amounts }: Reversal, sign: bigint): void {
    const returned = legs.map(({ amount }, at) => (this.#returned.get(offset)?.[at] ?? 0n) + sign * (amounts?.[at] ?? amount));
    this.#returned.set(offset, returned);
  }
}
