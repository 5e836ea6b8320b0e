// Compares the currency or asset that a row of an import declares with the asset of its accounts.
import { decimalsOf } from '../../../rpc/formats/amounts.ts';
import { CommandError } from '../../shared/exit.ts';
import { trimmed } from '../records/import-key.ts';
import { type Currencies, foldCase } from './currencies.ts';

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

/** What a shared symbol usually means. */
const USUAL_CODES: Readonly<Record<string, string>> = { $: 'USD', '£': 'GBP', '¥': 'JPY' };

interface AssetFile {
  /** True if each name is a commodity of its own, as in hledger, or may become the asset of a new account. */
  readonly definesCommodities: boolean;
  readonly name: string;
  readonly currencies: Currencies;
}

/** A currency, and what a line calls it. */
interface Naming {
  readonly line: number;
  readonly text: string;
  readonly code: string;
}

/** Checks the rows of one pass over a file. */
export class AssetCheck {
  readonly #file: AssetFile;
  readonly #firstByCode = new Map<string, Naming & { readonly isShared: boolean }>();
  readonly #firstBySharedSymbol = new Map<string, Naming>();
  readonly #firstByAsset = new Map<string, Naming>();

  constructor(file: AssetFile) {
    this.#file = file;
  }

  /** Throws a `RangeError` unless every declared asset denotes the asset of the account. `fix` is for the first. */
  check(declared: readonly DeclaredAsset[], { id, asset }: { readonly id: string; readonly asset: string }, fix = ''): void {
    const other = declared.find(({ text }) => !this.denotes(text, asset));
    if (other === undefined) return;
    throw new RangeError(`'${other.field}' is '${other.text}', but the account '${id}' holds ${asset}${other === declared[0] ? fix : ''}`);
  }

  /** `EUR/2`, `EUR`, `eur`, `Eur` and `€` denote `EUR/2`. `EUR/3` and `EUr` do not. */
  denotes(text: string, asset: string): boolean {
    if (text === asset) return true;
    if (SUFFIX.test(text) && decimalsOf(text) !== decimalsOf(asset)) return false;
    const code = codeOf(asset);
    return canonicalName(text.replace(SUFFIX, '')) === code || this.#file.currencies.codesOf(text).includes(code);
  }

  /**
   * Records that a row is posted in `asset`. A symbol such as `$` may stand for one currency, which the file must not
   * also call by another name, unless it is the usual one. Throws a `CommandError`,
   * because `--skip-bad` cannot know which line is the bad one.
   */
  checkUnambiguous(declared: readonly DeclaredAsset[], { line, asset }: { readonly line: number; readonly asset: string }): void {
    const { name, currencies, definesCommodities } = this.#file;
    const [text, code] = [declared[0]?.text, codeOf(asset)];
    if (text === undefined) return;
    const isShared = declared.every((each) => currencies.isSharedSymbol(each.text));
    const naming = { line, text, code, isShared };
    if (definesCommodities && canonicalName(text) === code) this.#checkCapitalization(naming, asset);
    const sameCode = this.#firstByCode.get(code) ?? naming;
    const sameSymbol = isShared ? (this.#firstBySharedSymbol.get(text) ?? naming) : naming;
    this.#firstByCode.set(code, sameCode);
    if (isShared) this.#firstBySharedSymbol.set(text, sameSymbol);
    const isUsual = !definesCommodities && USUAL_CODES[isShared ? text : sameCode.text] === code;
    const hasTwoNames = sameCode.isShared !== isShared && !isUsual && currencies.isCode(code);
    if (!hasTwoNames && sameSymbol.code === code) return;
    const other = hasTwoNames ? sameCode : sameSymbol;
    const symbol = isShared ? text : other.text;
    const reason = `'${symbol}' is ambiguous: this line would post '${text}' as ${code}, and line ${other.line} '${other.text}' as ${other.code}`;
    const hint = `nothing was sent: replace '${symbol}' with its currency code. If every row is in the asset of its account, ignore the currency column with --column asset=`;
    throw new CommandError(`${name}: line ${line}: ${reason}`, { code: 'BAD_LINE', hint });
  }

  /** `Gbp` and `GBP` both denote `GBP/2`, but are two commodities if one file defines both. */
  #checkCapitalization(naming: Naming, asset: string): void {
    const first = this.#firstByAsset.get(asset) ?? naming;
    this.#firstByAsset.set(asset, first);
    if (foldCase(first.text) === foldCase(naming.text)) return;
    const reason = `'${naming.text}' is ambiguous: it would be posted as ${asset}, like '${first.text}' in line ${first.line}`;
    const hint = 'nothing was sent: if they are one commodity, use one spelling. Otherwise rename one of them';
    throw new CommandError(`${this.#file.name}: line ${naming.line}: ${reason}`, { code: 'BAD_LINE', hint });
  }
}

/** Case is ignored in `eur` and `Points`, but not in `GBp`, `mBTC` or `Mb`. */
function canonicalName(name: string): string {
  return name === name.toLowerCase() || /^\p{Lu}\p{Ll}{2,}$/u.test(name) ? name.toUpperCase() : name;
}

function codeOf(asset: string): string {
  return canonicalName(asset.replace(/\/\d+\s*$/, ''));
}
