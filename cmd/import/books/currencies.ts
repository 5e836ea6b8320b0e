// Currency codes, minor units and symbols. `Intl` supplies the symbols, but not the minor units of current currencies:
// it has the decimals that are customarily displayed, such as none for HUF.
import * as iso4217 from 'dinero.js/currencies';
import { assetCode } from '../../../rpc/formats/amounts.ts';

/** Converts a name that is all in lower case to upper case. Mixed case is significant: `GBp` is pence. */
export function foldCase(name: string): string {
  return name === name.toLowerCase() ? name.toUpperCase() : name;
}

export class Currencies {
  /** All instances share this table, which depends only on the runtime and takes about 600 formatters to build. */
  static #codesBySymbol: ReadonlyMap<string, readonly string[]> | undefined;
  /** The package counts MGA and MRU in fifths, for which ISO 4217 has 2 decimals. */
  readonly #minorUnits = new Map<string, number>(
    Object.values(iso4217).map(({ code, base, exponent }) => [code, base === 10 ? exponent : 2]),
  );
  /** `Intl` adds some withdrawn currencies. */
  readonly #codes = new Set([...this.#minorUnits.keys(), ...Intl.supportedValuesOf('currency')]);

  isCode(name: string): boolean {
    return this.#codes.has(foldCase(name));
  }

  /** The decimals of a currency code, or `undefined` if they are unknown. */
  minorUnit(name: string): number | undefined {
    if (!this.isCode(name)) return undefined;
    // A withdrawn currency that is displayed without decimals may have had some.
    return this.#minorUnits.get(foldCase(name)) ?? (formatOf(name).resolvedOptions().maximumFractionDigits || undefined);
  }

  /** The currencies that have this symbol. */
  codesOf(symbol: string): readonly string[] {
    // Most files have only codes, and the table is slow to build.
    if (this.isCode(assetCode(symbol))) return [];
    Currencies.#codesBySymbol ??= codesBySymbol(this.#codes);
    return Currencies.#codesBySymbol.get(symbol) ?? [];
  }

  /** True for `$` and `kr`, which several current currencies use. False for `CA$` and `€`. */
  isSharedSymbol(name: string): boolean {
    return this.codesOf(name).filter((code) => this.#minorUnits.has(code)).length > 1;
  }
}

function codesBySymbol(codes: Iterable<string>): Map<string, string[]> {
  const found = new Map<string, string[]>();
  for (const code of codes) {
    const parts = [formatOf(code), formatOf(code, 'narrowSymbol')].flatMap((format) => format.formatToParts(0));
    const symbols = new Set(parts.filter(({ type }) => type === 'currency').map(({ value }) => value));
    for (const symbol of symbols) found.set(symbol, [...(found.get(symbol) ?? []), code]);
  }
  return found;
}

/** International English has `US$` in addition to the narrow `$`. */
function formatOf(currency: string, currencyDisplay: 'symbol' | 'narrowSymbol' = 'symbol'): Intl.NumberFormat {
  return new Intl.NumberFormat('en-001', { style: 'currency', currency, currencyDisplay });
}
