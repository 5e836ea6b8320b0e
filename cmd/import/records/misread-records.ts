// Omits the records that were imported while their file was read as Windows-1252, as releases up to 0.8.0 guessed it.
// Their true encoding, or a conversion to UTF-8, gives them other keys, under which they would commit again. So
// does `--encoding` for a file in UTF-8, if a script passes it for all of its files.

import iconv from 'iconv-lite';
import { KEY_BYTES_MAX } from '../../../consensus/vocabulary/limits.ts';
import { ignoring } from '../../shared/assets.ts';
import type { ImportLine, ImportRecord } from '../formats/import-records.ts';
import { type TextEncoding, UTF_8, WINDOWS_1252 } from '../formats/text-encoding.ts';
import { type ImportClient, REPORTED_MAX } from './import-client.ts';
import { keyOf, trimmed, untrimmedKeyParts } from './import-key.ts';
import type { ImportPlan } from './import-plan.ts';
import type { RowCounts } from './import-survey.ts';
import { lookupPages } from './lookup-pages.ts';

/** The encodings whose words could pass for Windows-1252. A file in Unicode may be in one, or converted from one. */
const MISREAD_ENCODINGS = ['utf-8', 'windows-1250', 'windows-1254', 'windows-1257', 'iso-8859-2'];
const NON_ASCII = /[^ -~]/;

export interface MisreadOptions extends Pick<ImportPlan, 'keyFields' | 'partition'> {
  /** For messages. */
  readonly name: string;
  readonly encoding: TextEncoding;
  readonly counts: RowCounts;
  readonly keyPrefix: string;
  readonly client: ImportClient;
}

type Use = 'committed' | 'void' | 'not-yet';

/** The key of a record if its file is read in another encoding. */
interface Reading {
  readonly key: string;
  readonly encoding: TextEncoding;
}

export class MisreadRecords {
  readonly #options: MisreadOptions;
  /** By misread key. It is read once, so that every pass over the file has the same records. */
  readonly #uses = new Map<string, Promise<Use>>();
  #reported = 0;

  constructor(options: MisreadOptions) {
    this.#options = options;
  }

  /** Whether a pass has omitted a record. */
  get hasOmitted(): boolean {
    return this.#reported > 0;
  }

  /** One pass over the file, without those records. */
  async *without(records: AsyncIterable<readonly ImportLine[]>): AsyncGenerator<readonly ImportLine[]> {
    for await (const items of records) {
      if (!items.some((item) => item.kind === 'record' && NON_ASCII.test(item.data))) {
        yield items;
        continue;
      }
      const kept: ImportLine[] = [];
      for (const page of lookupPages(items)) {
        const checked = await Promise.all(page.map((item) => (item.kind === 'record' ? this.#checked(item) : item)));
        kept.push(...checked.filter((item) => item !== undefined));
      }
      yield kept;
    }
  }

  /** `undefined` if the record was imported. One that paid nothing is a bad line, or the import would succeed. */
  async #checked(record: ImportRecord): Promise<ImportLine | undefined> {
    for (const reading of this.#otherReadings(record)) {
      const { key, encoding } = reading;
      const use = this.#uses.get(key) ?? this.#lookUp(reading, record);
      this.#uses.set(key, use);
      const kind = await use;
      if (kind === 'committed') return undefined;
      const reason = `its key in ${encoding.label}, '${key}', was declined or voided (remove the row, or give it a new id if it is still unpaid)`;
      if (kind === 'void') return { kind: 'bad', line: record.line, reason };
    }
    return record;
  }

  async #lookUp({ key, encoding }: Reading, { line }: ImportRecord): Promise<Use> {
    const { client, partition, name } = this.#options;
    // A caller cannot have written a key that its grant excludes.
    const found = await client.ledger.lookup(key, { partition, signal: client.signal, linearizable: true }).catch(ignoring('FORBIDDEN'));
    if (found?.kind !== 'committed') return found?.kind ?? 'not-yet';
    if (++this.#reported <= REPORTED_MAX)
      client.note(`${name}: line ${line}: it is not sent, because it was imported as ${encoding.label}, under the key '${key}'`);
    if (this.#reported === REPORTED_MAX) client.note('further such rows are not listed');
    return 'committed';
  }

  /** None if every reading gives the same key, or if the record has no valid one. */
  #otherReadings(record: ImportRecord): Reading[] {
    const { keyFields, encoding, counts, keyPrefix } = this.#options;
    try {
      const parts = untrimmedKeyParts(record, keyFields);
      if (!NON_ASCII.test(parts.join())) return [];
      const reread = (written: string, read: string) => parts.map((part) => iconv.decode(iconv.encode(part, written), read));
      const keyFor = (texts: readonly string[]) => keyPrefix + keyOf(texts.map(trimmed), counts.of(record));
      const isUnicode = /^(?:utf|ucs)/.test(encoding.name);
      const names = isUnicode ? MISREAD_ENCODINGS.filter((name) => reread(name, name).join() === parts.join()) : [encoding.name];
      const readings = names.map((name): Reading => ({ key: keyFor(reread(name, WINDOWS_1252.name)), encoding: WINDOWS_1252 }));
      const inUtf8 = isUnicode ? parts : reread(encoding.name, UTF_8.name);
      if (!inUtf8.join().includes('\ufffd')) readings.push({ key: keyFor(inUtf8), encoding: UTF_8 });
      return readings.filter(({ key }) => key !== keyFor(parts) && key !== '' && Buffer.byteLength(key) <= KEY_BYTES_MAX);
    } catch (error) {
      if (error instanceof RangeError) return [];
      throw error;
    }
  }
}
