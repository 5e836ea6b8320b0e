// Shared code of the account write commands: their common flags, their conditions and the printed receipt.

import type { AccountClosePeriod, AccountHoldChange, AccountOperations, SubmitReceipt } from '@ledgerline/client';
import { escapedLine } from '../../../rpc/formats/printable.ts';
import { type TimeZone, timeText } from '../../../rpc/formats/time-zone.ts';
import { jsonText, keyJson } from '../../../rpc/formats/transaction-json.ts';
import type { ExitCode } from '../../shared/exit.ts';
import { receiptText } from '../client/submit.ts';
import type { CommandContext } from '../common/context.ts';
import { parseTags } from '../common/flags.ts';
import { moneyText } from '../common/transaction-text.ts';
import type { AnyWriteFlags, WriteFlags } from './account-commands.ts';
import { parseFixedTime } from './arguments.ts';
import { parseConditions } from './conditions.ts';
import { type AccountsContext, withAccounts } from './connection.ts';
import { tableOf } from './listing.ts';
import { withoutUndefined } from './without-undefined.ts';

/** Parses the flags that every write takes, including `accounts open`. */
export function parseAnyWrite(
  { tag, commitBefore, key }: AnyWriteFlags & { readonly key?: string | undefined },
  { timeZone }: CommandContext,
) {
  return { tags: parseTags(tag), commitBefore: parseFixedTime(commitBefore, '--commit-before', { timeZone, key }) };
}

/** The kinds of write that can be combined with conditions. */
type Kind = 'update' | 'transfer' | 'hold' | 'adjust' | 'capture' | 'release' | 'reverse';
type Operation =
  | { [Name in Kind]: [kind: Name, input: Parameters<AccountOperations[Name]>[0]] }[Kind]
  | [kind: 'closePeriod', input: AccountClosePeriod];

/** Runs a write with a key, and prints its receipt. Any conditions precede the operation in its transaction. */
export function runWrite(
  flags: WriteFlags,
  context: CommandContext,
  operation: (client: AccountsContext) => Promise<Operation>,
  readMore?: (client: AccountsContext) => Promise<{ readonly json: object; readonly line: string }>,
): Promise<ExitCode> {
  const { key, replaces, type, data } = flags;
  const common = {
    key,
    replaces,
    type,
    data,
    effectiveAt: parseFixedTime(flags.effectiveAt, '--effective-at', { timeZone: context.timeZone, key }),
    ...parseAnyWrite(flags, context),
  };
  const conditions = parseConditions(flags.require);
  const write = async (client: AccountsContext): Promise<SubmitReceipt> => {
    const { ledger, accounts, assets, signal } = client;
    const [kind, fields] = await operation(client);
    const input = withoutUndefined(fields);
    // The compiler does not correlate `kind` with `input`.
    if (conditions.length === 0 || kind === 'closePeriod') return accounts[kind]({ ...common, ...input, signal } as never);
    const transaction = ledger.begin({ ...common, type: type ?? `ledgerline.account.${kind}`, partition: accounts.partition });
    for (const condition of conditions) transaction.require(await condition(assets));
    return transaction[kind](input as never).commit({ signal });
  };
  return withAccounts(flags, context, async (client) => {
    const receipt = await client.send(() => write(client));
    const { render, assets } = client;
    // The write has committed, so a failed read must not fail the command. Amounts then appear in the smallest unit.
    if (render.format === 'table') await assets.load(Object.keys(receipt.balances ?? {})).catch(() => undefined);
    const more = await readMore?.(client);
    const text = () => [escapedLine(receiptText(receipt)), ...effectLines(receipt, client), ...(more ? [more.line] : [])].join('\n');
    render.jsonDocument(receiptJson(receipt, more?.json), text);
  });
}

export function receiptJson(receipt: SubmitReceipt, more: object = {}): string {
  const { partition, offset, place, duplicate, durable, key, legs, balances, holds, created } = receipt;
  const changed = holds?.map((hold) => ({ ...hold, expiresAt: hold.expiresAt ?? null }));
  return jsonText({ partition, offset, place, duplicate, durable, key: keyJson(key), legs, balances, holds: changed, created, ...more });
}

function effectLines({ legs = [], holds = [], balances = {} }: SubmitReceipt, { assets, timeZone }: AccountsContext): string[] {
  // A scoped caller may be able to read only one account of a leg.
  const money = (amount: bigint, id: string, other = id): string => moneyText(amount, assets.of(id) ?? assets.of(other));
  const changes = [
    ...legs.map(({ from, to, amount }) => `moved ${money(amount, from, to)} from ${from} to ${to}`),
    ...holds.map((hold) => holdText(hold, money(hold.amount, hold.from, hold.to), timeZone)),
  ].map(escapedLine);
  const rows = Object.entries(balances);
  if (rows.length === 0) return changes;
  const table = tableOf(rows, [
    { name: 'account', cell: ([id]) => id },
    { name: 'balance', isNumber: true, cell: ([id, balance]) => money(balance, id) },
  ]);
  return [...changes, table];
}

function holdText({ id, from, to, state, amount, expiresAt }: AccountHoldChange, money: string, timeZone: TimeZone | undefined): string {
  if (state !== 'open') return `hold ${id} is ${state}${amount === 0n ? '' : `, ${money} freed`}`;
  return `hold ${id} reserves ${money} from ${from} to ${to}${expiresAt === undefined ? '' : ` until ${timeText(expiresAt, timeZone)}`}`;
}
