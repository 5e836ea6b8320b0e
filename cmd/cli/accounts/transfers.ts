// `ledgerline transfer` and `ledgerline reverse`.
import type { AccountLegInput } from '@ledgerline/client';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { parseWithNumbersAsText } from '../../../rpc/formats/amounts.ts';
import { type CommandError, type ExitCode, usageError } from '../../shared/exit.ts';
import type { CommandContext } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import type { REVERSE, TRANSFER } from './account-commands.ts';
import { either, inUnits, requiredAmount, type TypedAmount } from './arguments.ts';
import { runWrite } from './write.ts';

type TypedLeg = Omit<AccountLegInput, 'amount'> & { readonly amount: TypedAmount };

export async function runTransfer(args: ArgumentsOf<typeof TRANSFER>, context: CommandContext): Promise<ExitCode> {
  const typed = args.legs === undefined ? legsOfFlags(args) : legsOfJson(args.legs, args);
  return runWrite(args, context, async ({ assets }) => {
    const legs: AccountLegInput[] = [];
    for (const leg of typed) legs.push({ ...leg, amount: await inUnits(leg.amount, () => assets.find([leg.from, leg.to])) });
    return ['transfer', { legs, force: args.force }];
  });
}

export async function runReverse(args: ArgumentsOf<typeof REVERSE>, context: CommandContext): Promise<ExitCode> {
  const of = either(args.original, args.of, { flag: '--of', what: 'the key of the transaction to reverse' });
  return runWrite(args, context, async () => ['reverse', { of, force: args.force }]);
}

/** The nth `--from`, `--to` and amount form the nth leg. */
function legsOfFlags({ from = [], to = [], amount = [], units = [], upTo }: ArgumentsOf<typeof TRANSFER>): TypedLeg[] {
  if (from.length === 0 || to.length === 0)
    throw usageError(`${from.length === 0 ? '--from' : '--to'} is missing`, 'e.g. --from alice --to shop --amount 12.00');
  const amounts = Math.max(amount.length, units.length, 1);
  if (to.length !== from.length || amounts !== from.length) {
    throw usageError(
      `the legs are incomplete: ${from.length} --from, ${to.length} --to, ${amount.length} --amount and ${units.length} --units`,
      'give --from, --to and the amount once for each leg; use either --amount or --units for all legs',
    );
  }
  if (upTo && from.length > 1) throw usageError('--up-to applies to a single leg', 'use --legs, and set "upTo":true on the leg');
  return from.map((id, at) => ({ from: id, to: to[at] ?? '', amount: requiredAmount({ amount: amount[at], units: units[at] }), upTo }));
}

function legsOfJson(json: string, { from, to, amount, units, upTo }: ArgumentsOf<typeof TRANSFER>): TypedLeg[] {
  if (upTo || [from, to, amount, units].some((flag) => flag !== undefined))
    throw usageError('--legs excludes --from, --to, --amount, --units and --up-to', 'put every leg into the list');
  try {
    JSON.parse(json);
  } catch (cause) {
    throw badLegs(messageOf(cause));
  }
  const list = parseWithNumbersAsText(json);
  if (!Array.isArray(list) || list.length === 0) throw badLegs('expected a list of at least one leg');
  return list.map(legOfJson);
}

function legOfJson(leg: unknown, at: number): TypedLeg {
  if (typeof leg !== 'object' || leg === null) throw badLegs(`leg ${at} is not an object`);
  const { from, to, amount, units, upTo = false, force = false, ...others } = leg as Readonly<Record<string, unknown>>;
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw badLegs(`leg ${at} has the unknown field '${unknown}'`);
  if (typeof from !== 'string' || typeof to !== 'string') throw badLegs(`leg ${at} needs the account ids from and to`);
  if (typeof upTo !== 'boolean') throw badLegs(`upTo of leg ${at} is neither true nor false`);
  if (typeof force !== 'boolean') throw badLegs(`force of leg ${at} is neither true nor false`);
  if (typeof amount === 'string' && units === undefined) return { from, to, upTo, force, amount: requiredAmount({ amount }) };
  if (typeof units === 'string' && amount === undefined) return { from, to, upTo, force, amount: requiredAmount({ units }) };
  throw badLegs(`leg ${at} needs either amount or units`);
}

function badLegs(problem: string): CommandError {
  return usageError(`--legs: ${problem}`, `e.g. --legs '[{"from":"alice","to":"shop","amount":"12.00"}]'`);
}
