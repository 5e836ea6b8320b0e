// Parses `--require ACCOUNT:CONDITION,...`. An id may contain colons, so it ends at the last one.
import type { AccountOperations } from '@ledgerline/client';
import type { Assets } from '../../shared/assets.ts';
import { usageError } from '../../shared/exit.ts';
import { inUnits, parseSigned, parseStatus } from './arguments.ts';

const CONDITION = /^\s*(?:status=(\w+)|(balance|available|heldDebits|heldCredits)(=|>=|<=)(\S+))\s*$/;
const HINT =
  "write e.g. --require 'alice:status=open,balance>=5.00', in quotes; balance, available, heldDebits and heldCredits take =, >= or <=";

/** Returns the argument of `require`. It reads the account's asset if the condition has a decimal amount. */
type Condition = (assets: Assets) => Promise<Parameters<AccountOperations['require']>[0]>;

/** Each condition becomes one operation, so the `leg` of a decline is the position of the one that failed. */
export function parseConditions(values: readonly string[] = []): Condition[] {
  return values.flatMap((value) => {
    const [, account = '', conditions = ''] = /^(.+):(.*)$/s.exec(value) ?? [];
    return conditions.split(',').map((condition): Condition => {
      const [match, state, field = '', comparison, amount = ''] = CONDITION.exec(condition) ?? [];
      if (match === undefined) throw usageError(`--require '${value}' is not an account and its conditions`, HINT);
      const status = parseStatus(state, '--require status');
      if (status !== undefined) return async () => ({ account, status });
      const typed = parseSigned(amount, { flag: `--require ${field}`, noun: 'amount' });
      const bound = comparison === '=' ? 'eq' : comparison === '>=' ? 'gte' : 'lte';
      return async (assets) => ({ account, [field]: { [bound]: await inUnits(typed, () => assets.find([account])) } });
    });
  });
}
