// Compares the currency or asset that a row of an import declares with the asset of its accounts.
import { decimalsOf } from '../../../rpc/formats/amounts.ts';
import { trimmed } from './import-key.ts';

/** Matches `currency`, `Currency Code`, `asset` or `ccy`, for example, but not `original currency`. */
const ASSET_FIELD = /^[\W_]*(?:currency|asset|ccy)[\W_]*(?:code[\W_]*)?$/i;
const SUFFIX = /\/\d{1,2}$/;

export interface DeclaredAsset {
  readonly field: string;
  readonly text: string;
}

export function isAssetField(name: string): boolean {
  return ASSET_FIELD.test(name);
}

/** The currency and asset fields of a record that have a value. */
export function declaredAssets(record: unknown): DeclaredAsset[] {
  return Object.entries(record ?? {}).flatMap(([field, value]) => {
    if (value === null || !isAssetField(field)) return [];
    const text = typeof value === 'string' ? trimmed(value) : JSON.stringify(value);
    return text === '' ? [] : [{ field, text }];
  });
}

export class AssetCheck {
  /** Looking up a symbol is too slow to repeat for every row. */
  readonly #symbolsByCode = new Map<string, readonly (string | undefined)[]>();

  /** Throws a `RangeError` unless every declared asset denotes the asset of the account. */
  check(declared: readonly DeclaredAsset[], { id, asset }: { readonly id: string; readonly asset: string }, fix = ''): void {
    const other = declared.find(({ text }) => !this.denotes(text, asset));
    if (other !== undefined) throw new RangeError(`'${other.field}' is '${other.text}', but the account '${id}' holds ${asset}${fix}`);
  }

  /** `EUR/2`, `EUR`, `eur` and `€` denote `EUR/2`. `EUR/3` does not. */
  denotes(text: string, asset: string): boolean {
    if (text === asset) return true;
    if (SUFFIX.test(text) && decimalsOf(text) !== decimalsOf(asset)) return false;
    const code = asset.replace(/\/\d+\s*$/, '').toUpperCase();
    if (text.replace(SUFFIX, '').toUpperCase() === code) return true;
    const symbols = this.#symbolsByCode.get(code) ?? symbolsOf(code);
    this.#symbolsByCode.set(code, symbols);
    return symbols.includes(text);
  }
}

/** `CA$` and `$` for `CAD`. */
function symbolsOf(code: string): (string | undefined)[] {
  if (!/^[A-Z]{3}$/.test(code)) return [];
  return (['symbol', 'narrowSymbol'] as const).map((currencyDisplay) => {
    const parts = new Intl.NumberFormat('en', { style: 'currency', currency: code, currencyDisplay }).formatToParts(0);
    return parts.find(({ type }) => type === 'currency')?.value;
  });
}
