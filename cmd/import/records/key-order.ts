// Refuses a file whose rows were imported with the same `--key-field` flags in another order. The order is part of the
// key, so they would commit again.
import { ignoring } from '../../shared/assets.ts';
import { CommandError, EXIT } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import type { ImportLine, ImportRecord } from '../formats/import-records.ts';
import type { ImportClient } from './import-client.ts';
import { keyOf, keyParts } from './import-key.ts';
import type { ImportPlan } from './import-plan.ts';
import type { RowCounts } from './import-survey.ts';

/** Bounds the delay of an import to seconds. Of a file that needs more, evenly spaced rows are checked. */
const LOOKUPS_MAX = 10_000;
const LOOKUPS_IN_FLIGHT_MAX = 64;
/** All orders of six fields. */
const ORDERS_MAX = 720;
/** Such as the numbers of a batch and of its line, which another row may have the other way round. */
const COUNTER = /^\d{1,3}$/;

export interface KeyedFile extends Pick<ImportPlan, 'keyFields' | 'partition'> {
  /** For messages. */
  readonly name: string;
  readonly counts: RowCounts;
  readonly records: () => AsyncIterable<readonly ImportLine[]>;
}

interface Row {
  readonly line: number;
  readonly key: string;
  readonly parts: readonly string[];
  readonly count: number;
}

/** A row with an unused key, whose key in another order is committed. */
export interface Match extends Row {
  readonly otherKey: string;
  readonly offset: number;
}

/**
 * What the row and the committed transaction both contain, an empty text if they cannot be compared, or `undefined` if
 * they differ. A payment in the opposite direction has the same key values too.
 */
export type SharedContent = (match: Match) => Promise<string | undefined>;

/** The positions of the key fields. */
type Order = readonly number[];

/** Throws a `CommandError` that names the earlier order. `compare` is called only if there are matches. */
export async function checkKeyOrder(
  file: KeyedFile,
  { ledger, signal }: ImportClient,
  compare: (matches: readonly Match[]) => Promise<SharedContent>,
): Promise<void> {
  const { keyFields, partition } = file;
  if (keyFields.length < 2) return;
  const lookUp = (key: string) => ledger.lookup(key, { partition, signal, linearizable: true }).catch(ignoring('FORBIDDEN'));
  const orders = otherOrders(keyFields.length);
  const sample = await sampleOf(file, Math.floor(LOOKUPS_MAX / (orders.length + 1)));
  const unused = await collect(sample, async (row) => ((await lookUp(row.key))?.kind === 'not-yet' ? [row] : []));
  const candidates = orders.flatMap((order) => unused.map((row) => ({ order, row })));
  const found = await collect(candidates, async ({ order, row }) => {
    const otherKey = keyOf(reordered(row.parts, order), row.count);
    const use = await lookUp(otherKey);
    return use?.kind === 'committed' ? [{ ...row, order, otherKey, offset: use.offset }] : [];
  });
  if (found.length === 0) return;
  const sharedContent = await compare(found);
  for (const order of orders) {
    const matches = found.filter((match) => match.order === order);
    const isWholeFile = matches.length === unused.length;
    const imported = await findImported(matches, sharedContent, (parts) => !isWholeFile && movesOnlyCounters(order, parts));
    if (imported === undefined) continue;
    const { line, offset } = imported;
    const flags = shellLine(reordered(keyFields, order).flatMap(({ name }) => ['--key-field', name]));
    throw new CommandError(`${file.name}: line ${line}: it was imported at offset ${offset}, with the key fields in another order`, {
      exit: EXIT.conflict,
      code: 'KEY_REUSED',
      hint: `nothing was sent: this order would commit the imported rows again, so pass ${flags}`,
    });
  }
}

/** Matches that may be chance count only together: if each equals its transaction, and they are not all one payment. */
async function findImported(
  matches: readonly Match[],
  sharedContent: SharedContent,
  mayBeChance: (parts: readonly string[]) => boolean,
): Promise<Match | undefined> {
  for (const match of matches) if (!mayBeChance(match.parts) && (await sharedContent(match)) !== undefined) return match;
  const doubtful = matches.filter(({ parts }) => mayBeChance(parts));
  const contents = new Set(await collect(doubtful, async (match) => [await sharedContent(match)]));
  contents.delete('');
  return contents.size > 1 && !contents.has(undefined) ? doubtful[0] : undefined;
}

function movesOnlyCounters(order: Order, parts: readonly string[]): boolean {
  return parts.every((part, at) => order[at] === at || COUNTER.test(part));
}

function reordered<T>(items: readonly T[], order: Order): T[] {
  return order.flatMap((at) => items.slice(at, at + 1));
}

/** The orders that move the fewest fields come first. */
function otherOrders(length: number): Order[] {
  const own = Array.from({ length }, (_, at) => at);
  const orders = new Map([[own.join(), own]]);
  for (const order of orders.values())
    for (const moved of own)
      for (const to of own) {
        const next = order.filter((at) => at !== moved);
        next.splice(to, 0, moved);
        if (orders.size < ORDERS_MAX) orders.set(next.join(), next);
      }
  return [...orders.values()].slice(1);
}

/** Includes the first and the last row, where exports overlap. */
async function sampleOf(file: KeyedFile, rowsMax: number): Promise<Row[]> {
  let sample: ImportRecord[] = [];
  let last: ImportRecord[] = [];
  let [seen, step] = [0, 1];
  for await (const items of file.records())
    for (const item of items) {
      if (item.kind === 'bad') continue;
      last = [item];
      if (seen++ % step !== 0 || sample.push(item) < rowsMax) continue;
      sample = sample.filter((_, at) => at % 2 === 0);
      step *= 2;
    }
  const rows = [...new Set([...sample, ...last])].flatMap((record) => rowOf(record, file));
  // The postings of a transaction share its key.
  return [...new Map(rows.map((row) => [row.key, row])).values()];
}

/** None if the record has no valid key, which makes it a bad line later. */
function rowOf(record: ImportRecord, { keyFields, counts }: KeyedFile): Row[] {
  try {
    const [parts, count] = [keyParts(record, keyFields), counts.of(record)];
    return [{ line: record.line, key: keyOf(parts, count), parts, count }];
  } catch (error) {
    if (error instanceof RangeError) return [];
    throw error;
  }
}

async function collect<In, Out>(items: readonly In[], read: (item: In) => Promise<Out[]>): Promise<Out[]> {
  const results: Out[] = [];
  for (let at = 0; at < items.length; at += LOOKUPS_IN_FLIGHT_MAX)
    results.push(...(await Promise.all(items.slice(at, at + LOOKUPS_IN_FLIGHT_MAX).map(read))).flat());
  return results;
}
