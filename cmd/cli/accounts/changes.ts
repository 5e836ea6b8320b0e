// `ledgerline accounts open`, `update` and `close-period`.

import type { Budget } from '#model/budget.js';
import { hasKnownDecimals } from '../../../rpc/formats/amounts.ts';
import { formatBudget } from '../../../rpc/formats/budget-text.ts';
import { escapedLine } from '../../../rpc/formats/printable.ts';
import { timeText } from '../../../rpc/formats/time-zone.ts';
import { type ExitCode, usageError } from '../../shared/exit.ts';
import type { CommandContext } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import type { CLOSE_PERIOD, OPEN, UPDATE } from './account-commands.ts';
import { accountIds, either, parseFixedTime, parseLimit, parseMetadata, parseStatus, type TypedAmount } from './arguments.ts';
import { type BudgetFlag, incompleteBudgetError, parseBudgetFlag, parseGroupsFlag } from './budgets.ts';
import { type AccountsContext, withAccounts } from './connection.ts';
import { withoutUndefined } from './without-undefined.ts';
import { parseAnyWrite, receiptJson, runWrite } from './write.ts';

const STRAY = 'has control characters, or white space at an end';

/** Opens all of the accounts in one transaction. */
export async function runOpen(args: ArgumentsOf<typeof OPEN>, context: CommandContext): Promise<ExitCode> {
  const ids = accountIds(args);
  const { asset } = args;
  if (hasStrayCharacters(asset))
    throw usageError(`--asset '${escapedLine(asset)}' ${STRAY}`, 'remove them; a file from Windows ends each line with a carriage return');
  const min = limitIn(asset, parseLimit(args.min, { flag: '--min' }));
  const max = limitIn(asset, parseLimit(args.max, { flag: '--max' }));
  const budgetFlag = parseBudgetFlag(args.budget);
  const budget = budgetFlag === null ? null : budgetFlag?.inAsset(asset);
  const incomplete = budgetFlag && incompleteBudgetError(budgetFlag, context);
  if (incomplete) throw incomplete;
  const budgetGroups = parseGroupsFlag(args.budgetGroups);
  const metadata = parseMetadata(args.metadata);
  const common = parseAnyWrite(args, context);
  const opened = ids.map((id) => withoutUndefined({ id, asset, min, max, budget, budgetGroups, metadata }));
  return withAccounts(args, context, async ({ accounts, render, signal, send }) => {
    for (const id of ids.filter(hasStrayCharacters)) render.note(`warning: the id '${id}' ${STRAY}`);
    if (!hasKnownDecimals(asset))
      render.note(`warning: the suffix of '${asset}' is not a number of decimals, as in EUR/2: amounts must be given with --units`);
    const receipt = await send(() => accounts.open(opened, { ...common, signal }));
    const created = new Set(receipt.created);
    const line = (id: string): string => (created.has(id) ? `opened ${id} (${asset})` : `${id} already exists and was not changed`);
    render.jsonDocument(receiptJson(receipt), () => ids.map((id) => escapedLine(line(id))).join('\n'));
  });
}

export async function runUpdate(args: ArgumentsOf<typeof UPDATE>, context: CommandContext): Promise<ExitCode> {
  const id = either(args.account, args.id, { flag: '--id', what: 'the account id' });
  const min = parseLimit(args.min, { flag: '--min' });
  const max = parseLimit(args.max, { flag: '--max' });
  const budget = parseBudgetFlag(args.budget);
  const budgetGroups = parseGroupsFlag(args.budgetGroups);
  const metadata = parseMetadata(args.metadata);
  const status = parseStatus(args.status, '--status');
  if ([min, max, budget, budgetGroups, metadata, status].every((value) => value === undefined))
    throw usageError('no change was given', 'give at least one of --min, --max, --budget, --budget-groups, --status and --metadata');
  const hasDecimals = [min, max, budget?.inAsset].some((limit) => typeof limit === 'function');
  const limitsOf = async ({ assets }: AccountsContext) => {
    const asset = hasDecimals ? await assets.find([id]) : '';
    return { min: limitIn(asset, min), max: limitIn(asset, max), budget: budget === null ? null : budget?.inAsset(asset) };
  };
  const describeBudget = async (client: AccountsContext) =>
    budgetResult((await limitsOf(client)).budget ?? null, client.assets.of(id) ?? '');
  return runWrite(
    args,
    context,
    async (client) => {
      const limits = await limitsOf(client);
      if (budget) await checkWholeBudget(budget, { id, key: args.key }, client);
      return ['update', { id, ...limits, budgetGroups, status, metadata }];
    },
    budget === undefined ? undefined : describeBudget,
  );
}

/** A used key changes nothing, so a retry gets its first result whatever the budget has become. */
async function checkWholeBudget(
  budget: BudgetFlag,
  { id, key }: { readonly id: string; readonly key: string },
  { ledger, accounts, signal, timeZone }: AccountsContext,
): Promise<void> {
  const incomplete = incompleteBudgetError(budget, { account: await accounts.get(id, { signal }), timeZone });
  if (incomplete === undefined) return;
  const { kind } = await ledger.lookup(key, { partition: accounts.partition, signal, linearizable: true });
  if (kind === 'not-yet') throw incomplete;
}

function budgetResult(budget: Budget | null, asset: string) {
  return { json: { budget }, line: `budget ${budget === null ? 'none' : formatBudget(budget, asset)}` };
}

export async function runClosePeriod(args: ArgumentsOf<typeof CLOSE_PERIOD>, context: CommandContext): Promise<ExitCode> {
  const before = parseFixedTime(args.before, '--before', { timeZone: context.timeZone, key: args.dryRun ? undefined : args.key });
  if (args.dryRun) return withAccounts(args, context, (client) => previewClose(before.getTime(), client));
  const { key } = args;
  if (key === undefined) throw usageError('--key is missing', 'give an idempotency key, e.g. --key close-2026-01');
  const readBoundary = async ({ accounts, signal, timeZone }: AccountsContext) => {
    // The write has committed, so a failed read must not fail the command.
    const closedBefore = (await accounts.totals({ signal }).catch(() => undefined))?.closedBefore;
    const remark =
      closedBefore === undefined ? ' or later: the boundary in force could not be read' : laterRemark(closedBefore, before.getTime());
    return { json: { closedBefore }, line: `closed before ${timeText(closedBefore ?? before.getTime(), timeZone)}${remark}` };
  };
  return runWrite({ ...args, key }, context, async () => ['closePeriod', { before }], readBoundary);
}

async function previewClose(before: number, { accounts, render, signal, timeZone }: AccountsContext): Promise<undefined> {
  if (before > Date.now())
    throw usageError(`--before is ${timeText(before, timeZone)}, which is in the future`, 'close a period after it has ended');
  const current = (await accounts.totals({ signal })).closedBefore;
  const closedBefore = Math.max(before, current ?? before);
  render.document({ dryRun: true, closedBefore }, () =>
    [
      ...(current === undefined ? [] : [`now closed before ${timeText(current, timeZone)}`]),
      `would be closed before ${timeText(closedBefore, timeZone)}${laterRemark(closedBefore, before)}`,
      'dry run: nothing was sent',
    ].join('\n'),
  );
}

function laterRemark(closedBefore: number, requested: number): string {
  return closedBefore > requested ? ', which is later than --before: a closed period cannot be reopened' : '';
}

function hasStrayCharacters(text: string): boolean {
  return escapedLine(text).trim() !== text;
}

function limitIn(asset: string, limit: TypedAmount | null | undefined): bigint | null | undefined {
  return typeof limit === 'function' ? limit(asset) : limit;
}
