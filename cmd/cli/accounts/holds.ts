// `ledgerline hold`, `adjust`, `capture` and `release`.
import { decimalsOf, hasKnownDecimals } from '../../../rpc/formats/amounts.ts';
import { ignoring } from '../../shared/assets.ts';
import { type ExitCode, usageError } from '../../shared/exit.ts';
import { parseMilliseconds } from '../../shared/units.ts';
import type { CommandContext } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import type { ADJUST, CAPTURE, HOLD, RELEASE } from './account-commands.ts';
import { either, inUnits, maybeAmount, maybeEither, parseFixedTime, parseSigned, requiredAmount, type TypedAmount } from './arguments.ts';
import type { AccountsContext } from './connection.ts';
import { runWrite } from './write.ts';

/** Without `getHold`, `capture --amount` searches at most this many accounts for a hold. */
const SEARCHED_ACCOUNTS_MAX = 10_000;

export async function runHold(args: ArgumentsOf<typeof HOLD>, context: CommandContext): Promise<ExitCode> {
  const { from, to, upTo } = args;
  const id = maybeEither(args.holdId, args.id, { flag: '--id' }) ?? args.key;
  const typed = requiredAmount(args);
  const expiresInMs = args.expiresIn === undefined ? undefined : parseExpiry(args.expiresIn);
  const expiresAt = parseFixedTime(args.expiresAt, '--expires-at', { timeZone: context.timeZone, key: args.key });
  const least = args.atLeast === undefined ? undefined : parseSigned(args.atLeast, { flag: '--at-least', noun: 'amount' });
  if (expiresAt !== undefined && expiresInMs !== undefined)
    throw usageError('--expires-in and --expires-at are mutually exclusive', 'give one of them');
  if (least !== undefined && !upTo) throw usageError('--at-least needs --up-to', 'add --up-to, or omit --at-least');
  return runWrite(args, context, async ({ assets }) => {
    const findAsset = () => assets.find([from, to]);
    const amount = await inUnits(typed, findAsset);
    const atLeast = least && (await inUnits(least, findAsset));
    return ['hold', { id, from, to, amount, upTo, atLeast, expiresInMs, expiresAt }];
  });
}

export async function runAdjust(args: ArgumentsOf<typeof ADJUST>, context: CommandContext): Promise<ExitCode> {
  const hold = holdIdOf(args);
  const typed = parseDifference(args);
  const expiresAt = parseFixedTime(args.expiresAt, '--expires-at', { timeZone: context.timeZone, key: args.key });
  return runWrite(args, context, async (client) => {
    const by = await inUnits(typed, () => assetOfHold(client, { hold, key: args.key }));
    return ['adjust', { hold, by, expiresAt }];
  });
}

export async function runCapture(args: ArgumentsOf<typeof CAPTURE>, context: CommandContext): Promise<ExitCode> {
  const hold = holdIdOf(args);
  const typed = maybeAmount(args);
  return runWrite(args, context, async (client) => {
    const amount = typed === undefined ? undefined : await inUnits(typed, () => assetOfHold(client, { hold, key: args.key }));
    return ['capture', { hold, amount, keepRest: args.keepRest, excess: args.excess }];
  });
}

export async function runRelease(args: ArgumentsOf<typeof RELEASE>, context: CommandContext): Promise<ExitCode> {
  const hold = holdIdOf(args);
  return runWrite(args, context, async () => ['release', { hold }]);
}

function holdIdOf({ holdId, hold }: ArgumentsOf<typeof RELEASE>): string {
  return either(holdId, hold, { flag: '--hold', what: 'the hold id' });
}

function parseDifference({ by, units, expiresAt }: ArgumentsOf<typeof ADJUST>): TypedAmount {
  if (by !== undefined && units !== undefined) throw usageError('--by and --units are mutually exclusive', 'give one of them');
  if ((by ?? units ?? expiresAt) === undefined) throw usageError('no change was given', 'give --by 5.00, --units 500 or --expires-at');
  if (units === undefined) return parseSigned(by ?? '0', { flag: '--by', noun: 'difference' });
  if (/^[+-]?\d+$/.test(units)) return BigInt(units);
  throw usageError(`--units '${units}' is not a whole number`, '--units takes the smallest unit, such as -500; --by takes a decimal');
}

function parseExpiry(text: string): number {
  const ms = /\d$/.test(text) ? undefined : parseMilliseconds(text);
  if (ms === 0 || text === '0')
    throw usageError(`--expires-in '${text}' would expire the hold at once`, 'omit --expires-in for a hold that never expires');
  if (ms === undefined || ms < 1)
    throw usageError(`--expires-in '${text}' is not a duration`, 'write a unit, e.g. 500ms, 30s, 15m, 12h or 7d');
  return ms;
}

interface HoldAndKey {
  readonly hold: string;
  readonly key: string;
}

/**
 * `getHold` needs cluster format 3, and the history of an ended hold. Without them, this looks up the transaction that
 * placed the hold (whose key is the hold id by default), then an earlier attempt of this write, then the open holds.
 */
async function assetOfHold(client: AccountsContext, { hold, key }: HoldAndKey): Promise<string> {
  const found = await client.accounts.getHold(hold, { signal: client.signal }).catch(ignoring('NOT_FINALIZED', 'COMPACTED'));
  if (found !== undefined) return client.assets.find([found.from, found.to]);
  const account = (await debitedAccount(client, { hold, key: hold })) ?? (await debitedAccount(client, { hold, key }));
  const asset = account === undefined ? await searchOpenHolds(client, hold) : await client.assets.find([account]);
  if (asset !== undefined) return asset;
  throw usageError(
    `the asset of hold '${hold}' was not found, so the decimals of the amount are unknown`,
    'nothing was sent: check the hold id and --partition, or give the amount in the smallest unit with --units',
  );
}

/** The account that the hold debits, if the transaction with this key changed the hold and is still retained. */
async function debitedAccount({ ledger, accounts, signal }: AccountsContext, { hold, key }: HoldAndKey): Promise<string | undefined> {
  const options = { partition: accounts.partition, signal };
  // INVALID: a hold id may be longer than a key.
  const answer = await ledger.lookup(key, options).catch(ignoring('COMPACTED', 'INVALID'));
  if (answer?.kind !== 'committed') return undefined;
  return (await ledger.get(answer.offset, options).catch(ignoring('COMPACTED')))?.holds?.find(({ id }) => id === hold)?.from;
}

/** If the hold is not open, but all assets have the same number of decimals, returns any one of those assets. */
async function searchOpenHolds({ accounts, signal }: AccountsContext, hold: string): Promise<string | undefined> {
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
