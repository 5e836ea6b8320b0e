// Selects the records that changed-key-fields.ts looks up, during a pass over the file that may have another purpose.

import type { ImportLine, ImportRecord } from '../formats/import-records.ts';
import { type KeyChoice, type KeyChoices, otherKeyChoices } from './key-choices.ts';

/** Bounds the delay of an import to seconds. Of a file that needs more, evenly spaced rows are checked. */
const LOOKUPS_MAX: Readonly<Record<keyof KeyChoices, number>> = { orders: 6_000, near: 2_000, far: 2_000 };

type Records = AsyncIterable<readonly ImportLine[]>;

/** Other key fields of one kind, and the number of rows to look up under each. */
interface Search {
  readonly kind: keyof KeyChoices;
  readonly choices: readonly KeyChoice[];
  readonly rowsMax: number;
}

export class KeySample {
  readonly #keyFields: KeyChoice;
  #searches: readonly Search[] | undefined;
  #spaced: ImportRecord[] = [];
  #last: ImportRecord | undefined;

  constructor(keyFields: KeyChoice) {
    this.#keyFields = keyFields;
  }

  /** Makes a pass of its own. */
  static async of(records: Records, keyFields: KeyChoice): Promise<KeySample> {
    const sample = new KeySample(keyFields);
    for await (const _ of sample.survey(records)) if (sample.#searches?.length === 0) break;
    return sample;
  }

  /** They follow from the members of the first record. */
  get searches(): readonly Search[] {
    return this.#searches ?? [];
  }

  /** Includes the first and the last record, where exports overlap. Empty if there are no searches. */
  get records(): ImportRecord[] {
    return this.#last === undefined ? [] : [...new Set([...this.#spaced, this.#last])];
  }

  /** Passes the records on. Call it once. */
  async *survey(records: Records): AsyncGenerator<readonly ImportLine[]> {
    let [seen, step] = [0, 1];
    let rowsMax: number | undefined;
    for await (const items of records) {
      for (const item of items) {
        if (item.kind === 'bad') continue;
        this.#searches ??= searchesOf(this.#keyFields, item);
        if (this.#searches.length === 0) break;
        rowsMax ??= Math.max(...this.#searches.map((search) => search.rowsMax));
        this.#last = item;
        if (seen++ % step !== 0 || this.#spaced.push(item) < rowsMax) continue;
        this.#spaced = this.#spaced.filter((_, at) => at % 2 === 0);
        step *= 2;
      }
      yield items;
    }
  }
}

function searchesOf(keyFields: KeyChoice, first: ImportRecord): Search[] {
  const all = otherKeyChoices(keyFields, Object.keys(Object(first.value)));
  return (['orders', 'near', 'far'] as const)
    .filter((kind) => all[kind].length > 0)
    .map((kind) => ({ kind, choices: all[kind], rowsMax: Math.floor(LOOKUPS_MAX[kind] / (all[kind].length + 1)) }));
}
