// `ledgerline reverse`. The request depends only on the arguments and on the posted legs of the original, never on what
// is left of it, so a retry is identical.
import type { AccountReverse } from '@ledgerline/client';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { CommandError, describeError, EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import type { CommandContext } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import type { REVERSE } from './account-commands.ts';
import { either, inUnits, maybeAmount, parseUnsigned, type TypedAmount } from './arguments.ts';
import type { AccountsContext } from './connection.ts';
import { runWrite } from './write.ts';

const LEG_HINT = 'write e.g. --leg 0=2.00; `ledgerline accounts transaction KEY` lists the legs, which are numbered from 0';

export async function runReverse(args: ArgumentsOf<typeof REVERSE>, context: CommandContext): Promise<ExitCode> {
  const { force, reinstate } = args;
  const of = either(args.original, args.of, { flag: '--of', what: 'the key of the transaction to reverse' });
  const typed = maybeAmount(args);
  const byLeg = args.leg === undefined ? undefined : parseLegs(args.leg);
  if ([typed !== undefined, byLeg !== undefined, reinstate].filter(Boolean).length > 1)
    throw usageError('--amount, --units, --leg and --reinstate are mutually exclusive', 'give one of them, or none to return the rest');
  const partOf = async (client: AccountsContext): Promise<Omit<AccountReverse, 'of'>> => {
    if (byLeg !== undefined) return { amounts: await amountsOf(byLeg, await assetsOfLegs(client, of)) };
    if (typed === undefined) return { reinstate };
    return { amount: await inUnits(typed, async () => defined((await assetsOfLegs(client, of))[0], 'the first leg')) };
  };
  return runWrite(args, context, async (client) => ['reverse', { of, force, ...(await partOf(client)) }]);
}

function parseLegs(values: readonly string[]): Map<number, TypedAmount> {
  const byLeg = new Map<number, TypedAmount>();
  for (const value of values) {
    const [, digits, amount = ''] = /^(\d+)=(.+)$/.exec(value) ?? [];
    if (digits === undefined) throw usageError(`--leg '${value}' is not the number of a leg and an amount`, LEG_HINT);
    const leg = Number(digits);
    if (byLeg.has(leg)) throw usageError(`--leg names leg ${leg} twice`, 'give it once');
    byLeg.set(leg, parseUnsigned(amount, { flag: `--leg ${leg}:`, noun: 'refund' }));
  }
  return byLeg;
}

function amountsOf(byLeg: ReadonlyMap<number, TypedAmount>, assets: readonly string[]): Promise<bigint[]> {
  const missing = [...byLeg.keys()].find((leg) => leg >= assets.length);
  if (missing !== undefined) throw usageError(`the original has no leg ${missing}: its last leg is ${assets.length - 1}`, LEG_HINT);
  return Promise.all(assets.map((asset, leg) => inUnits(byLeg.get(leg) ?? 0n, async () => asset)));
}

/** Reads the original instead of its accounts, which a caller with only `reverseKeys` may not read. */
async function assetsOfLegs({ accounts, assets, signal }: AccountsContext, of: string): Promise<string[]> {
  const original = await accounts.transaction(of, { signal }).catch((cause: unknown) => {
    const { code, message } = describeError(cause);
    if (code !== 'COMPACTED' && code !== 'FORBIDDEN') throw cause;
    throw new CommandError(`the legs of '${of}' cannot be read: ${message}`, {
      code,
      cause,
      hint: 'nothing was sent, but an earlier attempt may have committed: keep the --key of this refund, and check it with `ledgerline lookup KEY`',
    });
  });
  if (original === undefined || original.legs.length === 0)
    throw new CommandError(`partition ${accounts.partition} has no legs under the key '${of}', so the decimals of the amount are unknown`, {
      exit: EXIT.usage,
      code: 'UNKNOWN_TRANSFER',
      hint: 'nothing was sent: check --partition, and give the key of a committed transfer or capture',
    });
  for (const [id, asset] of Object.entries(original.assets)) assets.assume(id, asset);
  return original.legs.map(({ from }) => defined(assets.of(from), 'the asset of a posted leg'));
}
