// `import --postings --open-accounts`: derives the accounts that a file needs, and their assets, from its rows.
import { ASSET_BYTES_MAX } from '#protocol';
import { assetCode } from '../../../rpc/formats/amounts.ts';
import { AssetCheck } from './declared-assets.ts';
import { exactDecimals } from './hledger-quotients.ts';
import type { AccountRow } from './import-accounts.ts';
import { type Posting, postingOf } from './posting-rows.ts';
import { badLineError, orBadLine } from './row-check.ts';
import type { RowFile } from './row-file.ts';
import { RowReader } from './row-reader.ts';

type Use = Pick<Posting, 'subaccount'> & { readonly line: number };

/** Returns the accounts to open. From then on, `file.assets` treats them as if they existed. */
export async function missingAccounts(file: RowFile): Promise<AccountRow[]> {
  const { uses, decimals } = await usesIn(file);
  const { assets } = file;
  const check = new AssetCheck();
  const holds = (id: string, commodity: string): boolean => check.denotes(commodity, assets.of(id) ?? '');
  const all = [...uses].flatMap(([id, own]) =>
    [...own].map(([commodity, { line, subaccount = id }]) => ({ id, commodity, line, subaccount })),
  );
  await assets.load(all.flatMap(({ id, subaccount }) => [id, subaccount, id.normalize()]));
  const chosen = new Map<string, string | undefined>();
  for (const { id, subaccount, commodity } of all)
    for (const account of [subaccount, id]) if (holds(account, commodity)) chosen.set(commodity, assets.of(account));
  return all.flatMap(({ id: named, commodity, line, subaccount }) => {
    const id = uses.get(named)?.size === 1 && assets.of(named) === undefined ? named : subaccount;
    // The postings of two accounts of the file must not end up in one.
    const isTaken = uses.has(subaccount);
    if (holds(named, commodity) || (holds(subaccount, commodity) && !isTaken)) return [];
    const refuse = (reason: string) => badLineError(file, { line, reason }, 'nothing was sent: rename it in the file');
    if (id !== named && isTaken) throw refuse(`the ${commodity} of '${named}' needs the account '${id}', which the file also uses`);
    if (assets.of(id) !== undefined || assets.isHidden(id)) return [];
    const composed = named.normalize();
    if (composed !== named && (uses.has(composed) || assets.of(composed) !== undefined))
      throw refuse(`'${named}' looks like another account, but is not in Unicode NFC`);
    const asset = chosen.get(commodity) ?? assetFor(commodity, decimals.get(commodity) ?? 0);
    if (Buffer.byteLength(asset) > ASSET_BYTES_MAX) throw refuse(`the asset '${asset}' is longer than ${ASSET_BYTES_MAX} bytes`);
    chosen.set(commodity, asset);
    assets.assume(id, asset);
    return [{ kind: 'row' as const, line, account: { id, asset, min: null, max: null }, tags: undefined }];
  });
}

/** The commodities of each account, and the most decimals of each commodity. Bad lines are reported later. */
async function usesIn(file: RowFile) {
  const reader = new RowReader(file);
  const uses = new Map<string, Map<string, Use>>();
  const decimals = new Map<string, number>();
  for await (const items of file.records()) {
    for (const item of items) {
      const posting = item.kind === 'bad' ? item : orBadLine(item, (record) => postingOf(record, reader, file));
      if ('kind' in posting || posting.terms.length === 0) continue;
      const { account, subaccount, commodity, terms } = posting;
      if (commodity === undefined) continue;
      uses.set(account, (uses.get(account) ?? new Map<string, Use>()).set(commodity, { subaccount, line: item.line }));
      decimals.set(commodity, Math.max(decimals.get(commodity) ?? 0, ...terms.map(exactDecimals)));
    }
  }
  return { uses, decimals };
}

/** A currency gets at least its usual decimals, because an asset cannot be changed when a later file needs them. */
function assetFor(commodity: string, decimalsInFile: number): string {
  if (assetCode(commodity) !== commodity) return commodity;
  const isCurrency = Intl.supportedValuesOf('currency').includes(commodity);
  const format = isCurrency ? new Intl.NumberFormat('en', { style: 'currency', currency: commodity }) : undefined;
  const decimals = Math.max(decimalsInFile, format?.resolvedOptions().maximumFractionDigits ?? 0);
  return decimals === 0 ? commodity : `${commodity}/${decimals}`;
}
