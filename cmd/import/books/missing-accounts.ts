// `import --postings --open-accounts`: derives the accounts that a file needs, and their assets, from its rows.
import { ASSET_BYTES_MAX } from '#protocol';
import { assetCode } from '../../../rpc/formats/amounts.ts';
import { BASE_POSTING_COLUMNS } from '../../../rpc/formats/posting-export.ts';
import { ignoring } from '../../shared/assets.ts';
import { CommandError, EXIT } from '../../shared/exit.ts';
import type { Currencies } from './currencies.ts';
import { AssetCheck } from './declared-assets.ts';
import type { PageCheck } from './deferred-check.ts';
import { exactDecimals } from './hledger-quotients.ts';
import type { AccountRow } from './import-accounts.ts';
import { type Posting, postingOf, subaccountOf } from './posting-rows.ts';
import { badLineError, orBadLine } from './row-check.ts';
import type { RowFile } from './row-file.ts';
import { type Amount, RowReader } from './row-reader.ts';
import { type FileTransfer, legsText } from './transfer-rows.ts';

const READS_IN_FLIGHT_MAX = 64;
const ASSET_HINT = 'nothing was sent: write the asset with its decimals, such as EUR/2, or open the accounts with --accounts';

/** `eur` and `EUR` are one commodity. */
interface Commodity {
  /** As it is written, and in upper case if the file has both spellings. */
  name: string;
  /** `accounts export` writes the asset itself, so its `HUF` has no decimals. */
  readonly isExported: boolean;
  readonly amounts: NewAsset;
}

type Use = Pick<Posting, 'candidates'> & { readonly line: number };

/** Returns the accounts to open. From then on, `file.assets` treats them as if they existed. */
export async function missingAccounts(file: RowFile): Promise<AccountRow[]> {
  const uses = await usesIn(file);
  const { assets } = file;
  const check = new AssetCheck(file);
  const all = [...uses].flatMap(([id, own]) => [...own].map(([commodity, use]) => ({ id, commodity, ...use })));
  const holderOf = ({ candidates, commodity }: (typeof all)[number]): string | undefined =>
    candidates.find((id) => check.denotes(commodity.name, assets.of(id) ?? ''));
  await assets.load(all.flatMap(({ id, candidates }) => [...candidates, id.normalize()]));
  const chosen = new Map<Commodity, string | undefined>();
  for (const use of all) {
    const holder = holderOf(use);
    if (holder !== undefined) chosen.set(use.commodity, assets.of(holder));
  }
  return all.flatMap((use) => {
    const { id: named, commodity, line } = use;
    const isOnlyUse = uses.get(named)?.size === 1 && assets.of(named) === undefined;
    const holder = holderOf(use);
    // The postings of two accounts of the file must not end up in one.
    if (holder === named || (holder !== undefined && !uses.has(holder))) return [];
    const id = isOnlyUse ? named : (holder ?? subaccountOf(named, commodity.name) ?? named);
    const refuse = (reason: string) => badLineError(file, { line, reason }, 'nothing was sent: rename it in the file');
    if (id !== named && uses.has(id))
      throw refuse(`the ${commodity.name} of '${named}' needs the account '${id}', which the file also uses`);
    if (assets.of(id) !== undefined || assets.isHidden(id)) return [];
    const composed = named.normalize();
    if (composed !== named && (uses.has(composed) || assets.of(composed) !== undefined))
      throw refuse(`'${named}' looks like another account, but is not in Unicode NFC`);
    const { name, isExported, amounts } = commodity;
    const asset = chosen.get(commodity) ?? (isExported ? name : orBadLine(use, () => amounts.assetFor(name, file.currencies)));
    if (typeof asset !== 'string') throw badLineError(file, asset, ASSET_HINT);
    if (Buffer.byteLength(asset) > ASSET_BYTES_MAX) throw refuse(`the asset '${asset}' is longer than ${ASSET_BYTES_MAX} bytes`);
    chosen.set(commodity, asset);
    assets.assume(id, asset);
    return [{ kind: 'row' as const, line, account: { id, asset, min: 0n, max: null }, tags: undefined }];
  });
}

/** Removes the lower limit of each account that some leg of the file takes below zero. */
export async function withNeededOverdrafts(
  missing: readonly AccountRow[],
  transfers: AsyncIterable<readonly FileTransfer[]>,
): Promise<readonly AccountRow[]> {
  if (missing.length === 0) return missing;
  /** An account leaves the map when it is overdrawn. */
  const balances = new Map(missing.map(({ account }) => [account.id, 0n]));
  const add = (id: string, amount: bigint): void => {
    const balance = balances.get(id);
    if (balance !== undefined && balance + amount >= 0n) balances.set(id, balance + amount);
    else balances.delete(id);
  };
  for await (const items of transfers)
    for (const { from, to, amount } of items.flatMap(({ legs }) => legs)) {
      add(from, -amount);
      add(to, amount);
    }
  return missing.map((row) => (balances.has(row.account.id) ? row : { ...row, account: { ...row.account, min: null } }));
}

/** Fails if the id of the first transaction of a missing account is committed. An account cannot be deleted. */
export function firstUsesCheck(missing: readonly AccountRow[], file: RowFile, signal: AbortSignal): PageCheck {
  const unchecked = new Set(missing.map(({ account }) => account.id));
  const read = ({ key }: FileTransfer) => file.accounts.transaction(key, { signal }).catch(ignoring('COMPACTED', 'FORBIDDEN', 'INVALID'));
  return async (items) => {
    if (unchecked.size === 0) return;
    const rows = items.filter(({ legs }) => legs.flatMap(({ from, to }) => [unchecked.delete(from), unchecked.delete(to)]).includes(true));
    while (rows.length > 0) {
      const page = rows.splice(0, READS_IN_FLIGHT_MAX);
      const found = await Promise.all(page.map(read));
      // A concurrent run of the same file may have opened the accounts and committed the row.
      const row = page.find(({ legs }, at) => found[at]?.status === 'committed' && legsText(found[at].legs) !== legsText(legs));
      if (row === undefined) continue;
      throw new CommandError(`${file.name}: line ${row.line}: '${row.key}' is already committed with other accounts`, {
        exit: EXIT.conflict,
        code: 'KEY_REUSED',
        hint: 'nothing was sent: compare it with `ledgerline accounts transaction`, or skip it with --skip-bad. Another --key-prefix posts every row again, so pass it only if the ids are those of another file',
      });
    }
  };
}

/** The commodities of each account. Bad lines are reported later. */
async function usesIn(file: RowFile): Promise<Map<string, Map<Commodity, Use>>> {
  const reader = new RowReader(file);
  const uses = new Map<string, Map<Commodity, Use>>();
  const commodities = new Map<string, Commodity>();
  for await (const items of file.records()) {
    for (const item of items) {
      const posting = item.kind === 'bad' ? item : orBadLine(item, (record) => postingOf(record, reader, file));
      if ('kind' in posting || posting.terms.length === 0 || posting.commodity === undefined) continue;
      const { record, account, candidates, commodity: name, terms } = posting;
      const isExported = BASE_POSTING_COLUMNS.every((column) => Object.hasOwn(Object(record.value), column));
      const key = file.currencies.isCode(name) && !isExported ? name.toUpperCase() : name;
      const commodity = commodities.get(key) ?? { name, isExported, amounts: new NewAsset() };
      commodities.set(key, commodity);
      if (name === key) commodity.name = name;
      for (const term of terms) commodity.amounts.add(term);
      const own = uses.get(account) ?? new Map<Commodity, Use>();
      if (!own.has(commodity)) uses.set(account, own.set(commodity, { candidates, line: item.line }));
    }
  }
  return uses;
}

/**
 * Collects the amounts of one commodity, and chooses the asset of its new accounts. An asset cannot be changed, so the
 * file is refused if it leaves the number of decimals in doubt.
 */
class NewAsset {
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
