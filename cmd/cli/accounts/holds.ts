// `ledgerline hold`, `ledgerline capture` and `ledgerline release`.
import { LedgerlineError } from '@ledgerline/client';
import { decimalsOf, hasKnownDecimals } from '../../../rpc/formats/amounts.ts';
import { type ExitCode, usageError } from '../../shared/exit.ts';
import { parseMilliseconds } from '../../shared/units.ts';
import type { CommandHost } from '../common/flags.ts';
import { type AmountFlags, either, inUnits, maybeAmount, maybeEither, requiredAmount } from './arguments.ts';
import { runWrite, type WriteContext, type WriteFlags } from './write.ts';

/** `capture --amount` searches at most this many accounts for a hold, which takes a fraction of a second. */
const SEARCHED_ACCOUNTS_MAX = 10_000;

export interface HoldArguments extends WriteFlags, AmountFlags {
  readonly holdId?: string | undefined;
  readonly id?: string | undefined;
  readonly from: string;
  readonly to: string;
  readonly expiresIn?: string | undefined;
}

export interface ReleaseArguments extends WriteFlags {
  readonly holdId?: string | undefined;
  readonly hold?: string | undefined;
}

export interface CaptureArguments extends ReleaseArguments, AmountFlags {
  readonly keepRest: boolean;
}

export async function runHold(args: HoldArguments, host: CommandHost): Promise<ExitCode> {
  const { from, to } = args;
  const id = maybeEither(args.holdId, args.id, { flag: '--id' });
  const typed = requiredAmount(args);
  const expiresInMs = args.expiresIn === undefined ? undefined : parseExpiry(args.expiresIn);
  return runWrite(args, host, async ({ accounts, assets }, common) => {
    const amount = await inUnits(typed, () => assets.find([from, to]));
    return accounts.hold({ ...common, id, from, to, amount, expiresInMs });
  });
}

export async function runCapture(args: CaptureArguments, host: CommandHost): Promise<ExitCode> {
  const hold = holdIdOf(args);
  const typed = maybeAmount(args);
  return runWrite(args, host, async (client, common) => {
    const amount = typed === undefined ? undefined : await inUnits(typed, () => assetOfHold(client, { hold, key: args.key }));
    return client.accounts.capture({ ...common, hold, amount, keepRest: args.keepRest });
  });
}

export async function runRelease(args: ReleaseArguments, host: CommandHost): Promise<ExitCode> {
  const hold = holdIdOf(args);
  return runWrite(args, host, ({ accounts }, common) => accounts.release({ ...common, hold }));
}

function holdIdOf({ holdId, hold }: ReleaseArguments): string {
  return either(holdId, hold, { flag: '--hold', what: 'the hold id' });
}

function parseExpiry(text: string): number {
  const ms = /\d$/.test(text) ? undefined : parseMilliseconds(text);
  if (ms === undefined || ms < 1)
    throw usageError(`--expires-in '${text}' is not a duration`, 'write a unit, e.g. 500ms, 30s, 15m, 12h or 7d');
  return ms;
}

interface HoldAndKey {
  readonly hold: string;
  readonly key: string;
}

/**
 * A hold cannot be read by its id. To find its accounts, this looks up the transaction that placed it (whose key is the
 * hold id by default), then an earlier attempt of this capture. If neither is found, it searches the open holds.
 */
async function assetOfHold(client: WriteContext, { hold, key }: HoldAndKey): Promise<string> {
  const account = (await debitedAccount(client, { hold, key: hold })) ?? (await debitedAccount(client, { hold, key }));
  const asset = account === undefined ? await searchOpenHolds(client, hold) : await client.assets.find([account]);
  if (asset !== undefined) return asset;
  throw usageError(
    `the asset of hold '${hold}' was not found, so the decimals of --amount are unknown`,
    'nothing was sent: check the hold id and --partition, or give the amount in the smallest unit with --units',
  );
}

/** The account that the hold debits, if the transaction with this key changed the hold and is still retained. */
async function debitedAccount({ ledger, accounts, signal }: WriteContext, { hold, key }: HoldAndKey): Promise<string | undefined> {
  const options = { partition: accounts.partition, signal };
  try {
    const answer = await ledger.lookup(key, options);
    if (answer.kind !== 'committed') return undefined;
    return (await ledger.get(answer.offset, options))?.holds?.find(({ id }) => id === hold)?.from;
  } catch (error) {
    // INVALID: a hold id may be longer than a key.
    if (LedgerlineError.is(error) && (error.code === 'COMPACTED' || error.code === 'INVALID')) return undefined;
    throw error;
  }
}

/** If the hold is not open, but all assets have the same number of decimals, returns any one of those assets. */
async function searchOpenHolds({ accounts, signal }: WriteContext, hold: string): Promise<string | undefined> {
  const assetByDecimals = new Map<number | undefined, string>();
  let searched = 0;
  for await (const { id, asset, heldDebits } of accounts.list({ signal })) {
    if (++searched > SEARCHED_ACCOUNTS_MAX) return undefined;
    assetByDecimals.set(hasKnownDecimals(asset) ? decimalsOf(asset) : undefined, asset);
    if (heldDebits === 0n) continue;
    for await (const open of accounts.holds(id, { signal })) if (open.id === hold) return asset;
  }
  return assetByDecimals.size === 1 ? [...assetByDecimals.values()][0] : undefined;
}
