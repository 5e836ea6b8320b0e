// Refuses a file whose rows were imported with other `--key-field` flags, or with the same in another order. Their keys
// differ, so they would commit again.

import { KEY_BYTES_MAX } from '../../../consensus/vocabulary/limits.ts';
import { ignoring } from '../../shared/assets.ts';
import { CommandError, EXIT } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import type { ImportRecord } from '../formats/import-records.ts';
import type { ImportClient } from './import-client.ts';
import { keyOf, keyParts } from './import-key.ts';
import type { ImportPlan } from './import-plan.ts';
import type { RowCounts } from './import-survey.ts';
import type { KeyChoice } from './key-choices.ts';
import type { KeySample } from './key-sample.ts';
import { lookupPages } from './lookup-pages.ts';

/** Such as the numbers of a batch and of its line, which a row of another file may have too. */
const COUNTER = /^\d{1,3}$/;

export interface KeyedFile extends Pick<ImportPlan, 'keyFields' | 'partition'> {
  /** For messages. */
  readonly name: string;
  /** Empty if there is none. */
  readonly keyPrefix: string;
  /** Ends the hint for other key fields: how to import rows that only resemble the earlier ones. */
  readonly wayOut: string;
  readonly counts: RowCounts;
  /** It is called only if the keys need a check. */
  readonly sample: () => KeySample | Promise<KeySample>;
}

interface Row {
  readonly record: ImportRecord;
  readonly key: string;
  readonly parts: readonly string[];
}

/** A row with an unused key, whose key from other fields is committed. */
export interface Match extends Row {
  readonly choice: KeyChoice;
  /** Otherwise the two keys may cover different values, so they show less about the rest of the row. */
  readonly isReordered: boolean;
  readonly other: Row;
  readonly offset: number;
}

/**
 * What the row and the committed transaction both contain, an empty text if they cannot be compared, or `undefined` if
 * they differ. A payment in the opposite direction has the same key values too.
 */
export type SharedContent = (match: Match) => Promise<string | undefined>;

/** Throws a `CommandError` that names the earlier key fields. `compare` is called only if there are matches. */
export async function checkKeyFields(
  file: KeyedFile,
  { ledger, signal }: ImportClient,
  compare: (matches: readonly Match[]) => Promise<SharedContent>,
): Promise<void> {
  const { partition } = file;
  const lookUp = (key: string) => ledger.lookup(key, { partition, signal, linearizable: true }).catch(ignoring('FORBIDDEN', 'INVALID'));
  // A prefix asks for new keys. A caller whose grant has a key prefix cannot have written a hashed key.
  if (file.keyPrefix !== '' || (await lookUp(keyOf([], 1))) === undefined) return;
  const sample = await file.sample();
  // The postings of a transaction share its key.
  const byKey = new Map(sample.records.flatMap((record) => rowOf(record, file.keyFields, file)).map((row) => [row.key, row]));
  const unused = await collect([...byKey.values()], async (row) => ((await lookUp(row.key))?.kind === 'not-yet' ? [row] : []));
  for (const { kind, choices, rowsMax } of sample.searches) {
    const rows = evenlySpaced(unused, rowsMax);
    const candidates = choices.flatMap((choice) => rows.map((row) => ({ ...row, choice, isReordered: kind === 'orders' })));
    const found = await collect(candidates, async (candidate): Promise<Match[]> => {
      const [other] = rowOf(candidate.record, candidate.choice, file);
      if (other === undefined || mayBeKeyOfAnotherRow({ ...candidate, other })) return [];
      const use = await lookUp(other.key);
      return use?.kind === 'committed' ? [{ ...candidate, other, offset: use.offset }] : [];
    });
    if (found.length === 0) continue;
    const sharedContent = await compare(found);
    for (const choice of choices) {
      const matches = found.filter((match) => match.choice === choice);
      const imported = await findImported(matches, sharedContent, (match) => matches.length < rows.length && restsOnCounters(match));
      if (imported !== undefined) throw refusal(imported, file);
    }
  }
}

function refusal({ record, offset, choice, isReordered }: Match, { name, wayOut }: KeyedFile): CommandError {
  const flags = shellLine(choice.flatMap((field) => ['--key-field', field.name]));
  const how = isReordered ? 'the key fields in another order' : 'other key fields';
  return new CommandError(`${name}: line ${record.line}: it was imported at offset ${offset}, with ${how}`, {
    exit: EXIT.conflict,
    code: 'KEY_REUSED',
    hint: isReordered
      ? `nothing was sent: this order would commit the imported rows again, so pass ${flags}`
      : `nothing was sent: these key fields would commit the imported rows again, so pass ${flags} instead, or remove those rows${wayOut}`,
  });
}

/** Matches that may be chance count only together: if each equals its transaction, and they are not all one payment. */
async function findImported(
  matches: readonly Match[],
  sharedContent: SharedContent,
  mayBeChance: (match: Match) => boolean,
): Promise<Match | undefined> {
  for (const match of matches.filter((one) => !mayBeChance(one))) {
    const content = await sharedContent(match);
    // Only an import makes a hashed key. Any writer may have chosen a single value as its key.
    if (content !== undefined && (content !== '' || match.choice.length > 1)) return match;
  }
  const doubtful = matches.filter(mayBeChance);
  const contents = new Set(await collect(doubtful, async (match) => [await sharedContent(match)]));
  contents.delete('');
  return contents.size > 1 && !contents.has(undefined) ? doubtful[0] : undefined;
}

/** A field is replaced by one with similar values: the value date of a row may be the booking date of an equal one. */
function mayBeKeyOfAnotherRow({ parts, other, isReordered }: Omit<Match, 'offset'>): boolean {
  if (isReordered || parts.length === 1 || parts.length !== other.parts.length) return false;
  return other.parts.every((part, at) => part === parts[at] || (/\d/.test(part) && /\d/.test(parts[at] ?? '')));
}

function restsOnCounters({ parts, other, isReordered }: Match): boolean {
  return other.parts.every((part, at) => COUNTER.test(part) || (isReordered && part === parts[at]));
}

/** Includes the first and the last row. */
function evenlySpaced(rows: readonly Row[], rowsMax: number): readonly Row[] {
  if (rows.length <= rowsMax) return rows;
  const kept = new Set(Array.from({ length: rowsMax }, (_, at) => Math.round((at * (rows.length - 1)) / (rowsMax - 1))));
  return rows.filter((_, at) => kept.has(at));
}

/** None if the fields give the record no valid key. */
function rowOf(record: ImportRecord, fields: KeyChoice, { counts }: KeyedFile): Row[] {
  try {
    const parts = keyParts(record, fields);
    const key = keyOf(parts, counts.of(record));
    return key === '' || Buffer.byteLength(key) > KEY_BYTES_MAX ? [] : [{ record, key, parts }];
  } catch (error) {
    if (error instanceof RangeError) return [];
    throw error;
  }
}

async function collect<In, Out>(items: readonly In[], read: (item: In) => Promise<Out[]>): Promise<Out[]> {
  const results: Out[] = [];
  for (const page of lookupPages(items)) results.push(...(await Promise.all(page.map(read))).flat());
  return results;
}
