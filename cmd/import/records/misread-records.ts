// Omits the records that were imported while their file was read as Windows-1252, as releases up to 0.8.0 guessed it.
// Their true encoding gives them other keys, under which they would commit again.
import iconv from 'iconv-lite';
import { KEY_BYTES_MAX } from '../../../consensus/vocabulary/limits.ts';
import { ignoring } from '../../shared/assets.ts';
import { type TextEncoding, WINDOWS_1252 } from '../../shared/text-encoding.ts';
import type { ImportLine, ImportRecord } from '../formats/import-records.ts';
import type { ImportClient } from './import-client.ts';
import { keyOf, trimmed, untrimmedKeyParts } from './import-key.ts';
import type { ImportPlan } from './import-plan.ts';
import type { RowCounts } from './import-survey.ts';

const LOOKUPS_IN_FLIGHT_MAX = 64;
/** Further records are omitted without a note. */
const REPORTED_MAX = 20;

export interface MisreadOptions extends Pick<ImportPlan, 'keyFields' | 'partition'> {
  /** For messages. */
  readonly name: string;
  readonly encoding: TextEncoding;
  readonly counts: RowCounts;
  readonly keyPrefix: string;
  readonly client: ImportClient;
}

type Use = 'committed' | 'void' | 'not-yet';

export class MisreadRecords {
  readonly #options: MisreadOptions;
  /** By misread key. It is read once, so that every pass over the file has the same records. */
  readonly #uses = new Map<string, Promise<Use>>();
  #reported = 0;

  constructor(options: MisreadOptions) {
    this.#options = options;
  }

  /** One pass over the file, without those records. */
  without(records: AsyncIterable<readonly ImportLine[]>): AsyncIterable<readonly ImportLine[]> {
    const { encoding } = this.#options;
    return encoding === WINDOWS_1252 || /^(?:utf|ucs)/.test(encoding.name) ? records : this.#filter(records);
  }

  async *#filter(records: AsyncIterable<readonly ImportLine[]>): AsyncGenerator<readonly ImportLine[]> {
    for await (const items of records) {
      const kept: ImportLine[] = [];
      for (let at = 0; at < items.length; at += LOOKUPS_IN_FLIGHT_MAX) {
        const page = items.slice(at, at + LOOKUPS_IN_FLIGHT_MAX);
        const checked = await Promise.all(page.map((item) => (item.kind === 'record' ? this.#checked(item) : item)));
        kept.push(...checked.filter((item) => item !== undefined));
      }
      yield kept;
    }
  }

  /** `undefined` if the record was imported. One that paid nothing is a bad line, or the import would succeed. */
  async #checked(record: ImportRecord): Promise<ImportLine | undefined> {
    const key = this.#misreadKey(record);
    if (key === undefined) return record;
    const use = this.#uses.get(key) ?? this.#lookUp(key, record);
    this.#uses.set(key, use);
    const kind = await use;
    if (kind !== 'void') return kind === 'committed' ? undefined : record;
    const reason = `its key in Windows-1252, '${key}', was declined or voided (remove the row, or give it a new id if it is still unpaid)`;
    return { kind: 'bad', line: record.line, reason };
  }

  async #lookUp(key: string, { line }: ImportRecord): Promise<Use> {
    const { client, partition, name } = this.#options;
    // A caller cannot have written a key that its grant excludes.
    const found = await client.ledger.lookup(key, { partition, signal: client.signal, linearizable: true }).catch(ignoring('FORBIDDEN'));
    if (found?.kind !== 'committed') return found?.kind ?? 'not-yet';
    if (++this.#reported <= REPORTED_MAX)
      client.note(`${name}: line ${line}: it is not sent, because it was imported as Windows-1252, under the key '${key}'`);
    if (this.#reported === REPORTED_MAX) client.note('further such rows are not listed');
    return 'committed';
  }

  /** `undefined` if both readings give the same key, or if the record has no valid one. */
  #misreadKey(record: ImportRecord): string | undefined {
    const { keyFields, encoding, counts, keyPrefix } = this.#options;
    try {
      const parts = untrimmedKeyParts(record, keyFields);
      const misread = parts.map((part) => iconv.decode(iconv.encode(part, encoding.name), WINDOWS_1252.name));
      const [own, key = ''] = [parts, misread].map((texts) => keyPrefix + keyOf(texts.map(trimmed), counts.of(record)));
      return key === own || key === '' || Buffer.byteLength(key) > KEY_BYTES_MAX ? undefined : key;
    } catch (error) {
      if (error instanceof RangeError) return undefined;
      throw error;
    }
  }
}
