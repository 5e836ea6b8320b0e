// `ledgerline transfer`: parses the legs, from flags or from JSON, and converts their decimals.
import type { AccountLegInput, AccountSourcedLeg } from '@ledgerline/client';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { parseWithNumbersAsText } from '../../../rpc/formats/amounts.ts';
import type { Assets } from '../../shared/assets.ts';
import { type CommandError, type ExitCode, usageError } from '../../shared/exit.ts';
import type { CommandContext } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import type { TRANSFER } from './account-commands.ts';
import { inUnits, parseSigned, parseUnsigned, requiredAmount, type TypedAmount } from './arguments.ts';
import { withoutUndefined } from './without-undefined.ts';
import { runWrite } from './write.ts';

type Flags = ArgumentsOf<typeof TRANSFER>;

interface TypedSource {
  readonly account: string;
  readonly atMost: TypedAmount | undefined;
  readonly keep: TypedAmount | undefined;
}

interface TypedLeg extends Pick<AccountLegInput, 'to' | 'upTo' | 'force'> {
  readonly from: string | readonly TypedSource[];
  readonly amount: TypedAmount;
  readonly atLeast: TypedAmount | undefined;
}

export async function runTransfer(args: Flags, context: CommandContext): Promise<ExitCode> {
  const typed = args.legs === undefined ? legsOfFlags(args) : legsOfJson(args.legs, args);
  return runWrite(args, context, async ({ assets }) => {
    const legs = [];
    for (const leg of typed) legs.push(await legInUnits({ ...leg, force: leg.force || args.force }, assets));
    return ['transfer', { legs }];
  });
}

async function legInUnits({ from, amount, atLeast, ...others }: TypedLeg, assets: Assets): Promise<AccountLegInput | AccountSourcedLeg> {
  const debited = typeof from === 'string' ? [from] : from.map(({ account }) => account);
  const findAsset = () => assets.find([...debited, others.to]);
  const optional = (bound: TypedAmount | undefined) => (bound === undefined ? undefined : inUnits(bound, findAsset));
  const leg = withoutUndefined({ ...others, amount: await inUnits(amount, findAsset), atLeast: await optional(atLeast) });
  if (typeof from === 'string') return { ...leg, from };
  const sources = [];
  for (const { account, atMost, keep } of from)
    sources.push(withoutUndefined({ account, atMost: await optional(atMost), keep: await optional(keep) }));
  return { ...leg, sources };
}

/** The nth `--from`, `--to` and amount form the nth leg. All `--source` flags belong to one leg. */
function legsOfFlags(args: Flags): TypedLeg[] {
  const { to = [], amount = [], units = [], upTo } = args;
  const sources = sourcesOfFlags(args);
  const amounts = Math.max(amount.length, units.length, 1);
  if (sources.length > 0 && (args.from !== undefined || to.length > 1 || amounts > 1))
    throw usageError('--source replaces --from, and applies to a single leg', 'for several legs, use --legs, and set "sources" on a leg');
  const from = sources.length > 0 ? [sources] : (args.from ?? []);
  if (from.length === 0 || to.length === 0)
    throw usageError(`${from.length === 0 ? '--from' : '--to'} is missing`, 'e.g. --from alice --to shop --amount 12.00');
  if (to.length !== from.length || amounts !== from.length) {
    throw usageError(
      `the legs are incomplete: ${from.length} --from, ${to.length} --to, ${amount.length} --amount and ${units.length} --units`,
      'give --from, --to and the amount once for each leg; use either --amount or --units for all legs',
    );
  }
  if (upTo && from.length > 1) throw usageError('--up-to applies to a single leg', 'use --legs, and set "upTo":true on the leg');
  if (args.atLeast !== undefined && !upTo) throw usageError('--at-least needs --up-to', 'add --up-to, or omit --at-least');
  const atLeast = parseBound(args.atLeast, '--at-least');
  return from.map((one, at) => ({
    from: one,
    to: to[at] ?? '',
    amount: requiredAmount({ amount: amount[at], units: units[at] }),
    upTo,
    atLeast,
  }));
}

/** An id can contain any character, so `--source` has no syntax, and the id in a limit ends at the last `=`. */
function sourcesOfFlags({ source = [], atMost = [], keep = [], units }: Flags): TypedSource[] {
  const bySource = (values: readonly string[], flag: string): Map<string, string> => {
    const amounts = new Map<string, string>();
    for (const value of values) {
      const [, account = '', amount = ''] = /^(.+)=(.*)$/s.exec(value) ?? [];
      if (!source.includes(account)) throw usageError(`${flag} '${value}' names no --source`, `write --source ID ${flag} ID=5.00`);
      if (amounts.has(account)) throw usageError(`${flag} names '${account}' twice`, 'give it once');
      if (units !== undefined && /^-?[1-9]\d*$/.test(amount))
        throw usageError(
          `${flag} '${value}' could be in units, but is always a decimal`,
          'write its decimals, or use --amount instead of --units',
        );
      amounts.set(account, amount);
    }
    return amounts;
  };
  const [maximums, kept] = [bySource(atMost, '--at-most'), bySource(keep, '--keep')];
  return source.map((account) => ({
    account,
    atMost: parseBound(maximums.get(account), '--at-most'),
    keep: parseBound(kept.get(account), '--keep', parseSigned),
  }));
}

function parseBound(value: unknown, flag: string, parse = parseUnsigned): TypedAmount | undefined {
  return value === undefined ? undefined : parse(typeof value === 'string' ? value : JSON.stringify(value), { flag, noun: 'amount' });
}

function legsOfJson(json: string, { from, source, atMost, keep, to, amount, units, upTo, atLeast }: Flags): TypedLeg[] {
  if (upTo || [from, source, atMost, keep, to, amount, units, atLeast].some((flag) => flag !== undefined))
    throw usageError(
      '--legs excludes --from, --source, --at-most, --keep, --to, --amount, --units, --up-to and --at-least',
      'put every leg into the list',
    );
  try {
    JSON.parse(json);
  } catch (cause) {
    throw badLegs(messageOf(cause));
  }
  const list = parseWithNumbersAsText(json);
  if (!Array.isArray(list) || list.length === 0) throw badLegs('expected a list of at least one leg');
  return list.map((leg, at) => legOfJson(leg, `leg ${at}`));
}

function legOfJson(json: unknown, what: string): TypedLeg {
  const fields = fieldsOf(json, what, ['from', 'sources', 'to', 'amount', 'units', 'upTo', 'atLeast', 'force']);
  const { to, amount, units, upTo = false, force = false } = fields;
  if (typeof to !== 'string') throw badLegs(`${what} needs the account id to`);
  if (typeof upTo !== 'boolean') throw badLegs(`upTo of ${what} is neither true nor false`);
  if (typeof force !== 'boolean') throw badLegs(`force of ${what} is neither true nor false`);
  const leg = { from: debitedOfJson(fields, what), to, upTo, force, atLeast: parseBound(fields.atLeast, `--legs: ${what}: atLeast`) };
  if (typeof amount === 'string' && units === undefined) return { ...leg, amount: requiredAmount({ amount }) };
  if (typeof units === 'string' && amount === undefined) return { ...leg, amount: requiredAmount({ units }) };
  throw badLegs(`${what} needs either amount or units`);
}

function debitedOfJson({ from, sources }: Readonly<Record<string, unknown>>, leg: string): TypedLeg['from'] {
  if (typeof from === 'string' && sources === undefined) return from;
  if (from !== undefined || !Array.isArray(sources)) throw badLegs(`${leg} needs either the account id from, or a list of sources`);
  return sources.map((source, at) => {
    const what = `source ${at} of ${leg}`;
    const { account, atMost, keep } = fieldsOf(source, what, ['account', 'atMost', 'keep']);
    if (typeof account !== 'string') throw badLegs(`${what} needs an account`);
    return { account, atMost: parseBound(atMost, `--legs: ${what}: atMost`), keep: parseBound(keep, `--legs: ${what}: keep`, parseSigned) };
  });
}

function fieldsOf(json: unknown, what: string, names: readonly string[]): Readonly<Record<string, unknown>> {
  if (typeof json !== 'object' || json === null) throw badLegs(`${what} is not an object`);
  const unknown = Object.keys(json).find((name) => !names.includes(name));
  if (unknown !== undefined) throw badLegs(`${what} has the unknown field '${unknown}'`);
  return json as Readonly<Record<string, unknown>>;
}

function badLegs(problem: string): CommandError {
  return usageError(`--legs: ${problem}`, `e.g. --legs '[{"from":"alice","to":"shop","amount":"12.00"}]'`);
}
