// Reads one page of a list that can be read in both directions from any of its items.
import type { List } from './ledger.ts';

/** Marks a position whose page ends before the cursor. Any other page starts after it. */
const BEFORE = '<';

/** `next` and `previous` are positions. */
export interface Page<Item> extends List<Item> {
  readonly previous?: string | undefined;
}

/** Without a position, it reads the first page. */
export async function readPage<Item extends { readonly cursor: string }, Read extends List<Item>>(
  position: string | null,
  read: (start: { readonly cursor: string | undefined; readonly isReversed: boolean }) => Promise<Read & List<Item>>,
): Promise<Read & Page<Item>> {
  const isReversed = position?.startsWith(BEFORE) === true;
  const cursor = position?.slice(isReversed ? BEFORE.length : 0);
  const list = await read({ cursor, isReversed });
  // The first page has all that is left in that direction, and is full.
  if (isReversed && list.next === null) return readPage(null, read);
  const items = isReversed ? list.items.toReversed() : list.items;
  const next = list.next === null ? null : (items.at(-1)?.cursor ?? null);
  return { ...list, items, next, previous: cursor && BEFORE + (items[0]?.cursor ?? cursor) };
}
