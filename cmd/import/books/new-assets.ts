// Chooses the asset in which `--open-accounts` opens the accounts of a commodity. An asset cannot be changed, so the
// file is refused if it leaves the number of decimals in doubt.
import { assetCode } from '../../../rpc/formats/amounts.ts';
import type { Currencies } from './currencies.ts';
import { exactDecimals } from './hledger-quotients.ts';
import type { Amount } from './row-reader.ts';

/** Collects the amounts of one commodity. */
export class NewAsset {
  /** The most decimals of an amount whose point or comma is certainly decimal. */
  #decimals = 0;
  #maybeThousands: Amount | undefined;
  #hasUnits = false;

  add(amount: Amount): void {
    if (typeof amount.value === 'bigint') this.#hasUnits = true;
    else if (amount.mayBeThousands) this.#maybeThousands ??= amount;
    else this.#decimals = Math.max(this.#decimals, exactDecimals(amount));
  }

  /** A currency gets at least its minor unit, which a later file may need. Throws a `RangeError`. */
  assetFor(commodity: string, currencies: Currencies): string {
    if (assetCode(commodity) !== commodity) return commodity;
    const minorUnit = currencies.minorUnit(commodity);
    if (this.#maybeThousands !== undefined && this.#decimals === 0 && minorUnit !== 3) {
      const fix = `pass --decimal-separator comma if it does, or else --decimal-separator point, which opens ${commodity}/${Math.max(3, minorUnit ?? 0)}`;
      throw new RangeError(`${this.#maybeThousands.what} in ${commodity} may have a thousands separator (${fix})`);
    }
    const inFile = Math.max(this.#decimals, this.#maybeThousands === undefined ? 0 : 3);
    const codes = currencies.codesOf(commodity);
    const ofSymbol = inFile > 0 && /\p{Sc}/u.test(commodity) ? codes.map((code) => currencies.minorUnit(code) ?? 0) : [];
    const decimals = Math.max(inFile, minorUnit ?? 0, ...ofSymbol);
    const isCurrency = currencies.isCode(commodity) || codes.length > 0;
    if (this.#hasUnits && decimals !== (isCurrency ? minorUnit : 0))
      throw new RangeError(`the smallest unit of '${commodity}' is unknown, so the column 'units' cannot be read`);
    return decimals === 0 ? commodity : `${commodity}/${decimals}`;
  }
}
