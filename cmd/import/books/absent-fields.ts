// Finds the fields that `--column` and `--tag` name, but that no record of a JSON file has. Unlike a column of CSV, an
// optional field may rightly be missing from a whole file, so that is an error only if it disables a check.
import { usageError } from '../../shared/exit.ts';
import { type Field, fieldValueCount } from '../formats/field-path.ts';
import type { ImportRecord } from '../formats/import-records.ts';
import { isAssetField } from './declared-assets.ts';
import type { RowFile } from './row-file.ts';

export class AbsentFields {
  readonly #file: RowFile;
  /** By the flag that names them. */
  readonly #absent: Map<string, Field>;

  constructor(file: RowFile) {
    this.#file = file;
    this.#absent = new Map(file.isCsv ? [] : file.fieldsByFlag);
  }

  add({ value }: ImportRecord): void {
    for (const [flag, field] of this.#absent) if (fieldValueCount(value, field) > 0) this.#absent.delete(flag);
  }

  /** `names` are the fields of all records. Throws a `CommandError` if their currency would go unchecked. */
  warnings(names: readonly string[]): string[] {
    const { name: file } = this.#file;
    const textOf = ([flag, { name }]: readonly [string, Field]): string => `${file}: no record has the field '${name}' of ${flag}`;
    const asset = [...this.#absent].find(([flag]) => flag === '--column asset');
    const currency = names.find(isAssetField);
    if (asset === undefined || currency === undefined) return [...this.#absent].map(textOf);
    throw usageError(
      `${textOf(asset)}, so '${currency}' would not be checked`,
      'nothing was sent: correct the name, or ignore the currency with --column asset=',
    );
  }
}
