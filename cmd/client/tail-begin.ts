// Where `ledgerline tail` begins if it is told a time, or a number of transactions.
import type { ClientContext } from '../shared/context.ts';

/** What `--last` looks through at first when only some types count; then twice as much each time. */
const LOOK_BACK = 1_000;

/** The first offset that is left, if the error says that earlier ones were compacted. */
export function compactedBefore(error: unknown): number | undefined {
  const isCompacted = error instanceof Error && 'code' in error && error.code === 'COMPACTED' && 'offset' in error;
  return isCompacted && typeof error.offset === 'number' ? error.offset : undefined;
}

/** The partition of a tail may come from a place instead of a flag, so it is named here. */
export function stateCommand(partition: number): string {
  return `ledgerline state range${partition === 1 ? '' : ` --partition ${partition}`}`;
}

export function noteBegins({ render }: ClientContext, offset: number, partition: number): void {
  render.note(`-- the log begins at offset ${offset}; what came before is only in the state: ${stateCommand(partition)} --`);
}

/** The first offset of that time or later. If the log may have lost some of that time, it is where the log begins. */
export async function offsetSince(
  client: ClientContext,
  time: number,
  { partition, node }: { readonly partition: number; readonly node: string | undefined },
): Promise<number> {
  const { ledger, signal } = client;
  try {
    return await ledger.offsetAt(time, { partition, node, signal });
  } catch (error) {
    const begins = compactedBefore(error);
    if (begins === undefined) throw error;
    noteBegins(client, begins, partition);
    return begins;
  }
}

/** Up to offset `end`, `count` transactions; `read` gives those that count in a range. */
export interface LastWanted {
  readonly partition: number;
  readonly count: number;
  readonly end: number;
  readonly read: (range: { readonly from: number; readonly to: number }) => AsyncIterable<{ readonly offset: number }>;
}

/** The offset of the first of the last `count` transactions that are wanted, or of the first that is left. */
export async function offsetOfLast(client: ClientContext, { partition, count, end, read }: LastWanted): Promise<number> {
  let found: number[] = [];
  let size = Math.max(LOOK_BACK, count);
  let first = 1;
  for (let to = end; to >= first && found.length < count; ) {
    const from = Math.max(first, to - size + 1);
    const offsets: number[] = [];
    try {
      for await (const { offset } of read({ from, to })) offsets.push(offset);
    } catch (error) {
      const begins = compactedBefore(error);
      if (begins === undefined || begins <= from) throw error;
      noteBegins(client, begins, partition);
      first = begins;
      continue;
    }
    found = [...offsets, ...found];
    to = from - 1;
    size *= 2;
  }
  return found.at(-count) ?? found[0] ?? end + 1;
}
