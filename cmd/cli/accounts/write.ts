// Shared code of the account write commands: the connection, the printed receipt, and the command that retries a write
// whose outcome is unknown.
import type { AccountHoldChange, AccountReceipt, Accounts } from '@ledgerline/client';
import { escapedLine } from '../../../rpc/formats/printable.ts';
import { jsonText, keyJson } from '../../../rpc/formats/transaction-json.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { receiptText } from '../client/submit.ts';
import { type ClientContext, withClient } from '../common/context.ts';
import { type CommandHost, parsePartition, parseTags } from '../common/flags.ts';
import { repeatedCommand } from '../common/printed-commands.ts';
import { moneyText } from '../common/transaction-text.ts';
import { type AccountFlags, parseValueDate } from './arguments.ts';
import { Assets } from './assets.ts';
import { tableOf, timeText } from './listing.ts';

export interface WriteFlags extends AccountFlags {
  readonly key: string;
  readonly type?: string | undefined;
  readonly data?: string | undefined;
  readonly tag?: readonly string[] | undefined;
  readonly effectiveAt?: string | undefined;
}

export interface WriteContext extends ClientContext {
  readonly accounts: Accounts;
  readonly assets: Assets;
  /** Runs a write. An unknown outcome is reported with the command that retries it. */
  readonly send: (write: () => Promise<AccountReceipt>) => Promise<AccountReceipt>;
}

/** Connects and runs `body`. */
export async function withAccounts(
  flags: AccountFlags,
  host: CommandHost,
  body: (client: WriteContext) => Promise<void>,
): Promise<ExitCode> {
  const partition = parsePartition(flags.partition);
  await withClient(host.context, flags, async (client) => {
    const accounts = client.ledger.accounts({ partition });
    const retry = (): string =>
      `it may have committed, or may still commit; a retry applies it at most once: ${repeatedCommand(host.args, flags, client.env)}`;
    await body({ ...client, accounts, assets: new Assets(accounts, client.signal), send: (write) => client.writes.send(retry, write) });
  });
  return EXIT.ok;
}

/** The fields common to all writes with an idempotency key. */
type Common = Pick<WriteFlags, 'key' | 'type' | 'data'> & {
  readonly tags: Record<string, string> | undefined;
  readonly effectiveAt?: Date;
  readonly signal: AbortSignal;
};

/** Runs a write with a key, and prints its receipt. */
export function runWrite(
  flags: WriteFlags,
  host: CommandHost,
  write: (client: WriteContext, common: Common) => Promise<AccountReceipt>,
  moreLines: readonly string[] = [],
): Promise<ExitCode> {
  const dated = flags.effectiveAt === undefined ? {} : { effectiveAt: parseValueDate(flags.effectiveAt, '--effective-at') };
  const common = { key: flags.key, type: flags.type, data: flags.data, tags: parseTags(flags.tag), ...dated };
  return withAccounts(flags, host, async (client) => {
    const receipt = await client.send(() => write(client, { ...common, signal: client.signal }));
    const { render, assets } = client;
    // The write has committed, so a failed read must not fail the command. Amounts then appear in the smallest unit.
    if (render.format === 'table') await assets.load(Object.keys(receipt.balances ?? {})).catch(() => undefined);
    const text = () => [escapedLine(receiptText(receipt)), ...effectLines(receipt, assets), ...moreLines].join('\n');
    render.jsonDocument(receiptJson(receipt), text);
  });
}

export function receiptJson({ partition, offset, place, duplicate, durable, key, legs, balances, holds, created }: AccountReceipt): string {
  const changed = holds?.map((hold) => ({ ...hold, expiresAt: hold.expiresAt ?? null }));
  return jsonText({ partition, offset, place, duplicate, durable, key: keyJson(key), legs, balances, holds: changed, created });
}

function effectLines({ legs = [], holds = [], balances = {} }: AccountReceipt, assets: Assets): string[] {
  const money = (amount: bigint, account: string): string => moneyText(amount, assets.of(account));
  const changes = [
    ...legs.map(({ from, to, amount }) => `moved ${money(amount, from)} from ${from} to ${to}`),
    ...holds.map((hold) => holdText(hold, money(hold.amount, hold.from))),
  ].map(escapedLine);
  const rows = Object.entries(balances);
  if (rows.length === 0) return changes;
  const table = tableOf(rows, [
    { name: 'account', cell: ([id]) => id },
    { name: 'balance', isNumber: true, cell: ([id, balance]) => money(balance, id) },
  ]);
  return [...changes, table];
}

function holdText({ id, from, to, state, amount, expiresAt }: AccountHoldChange, money: string): string {
  if (state !== 'open') return `hold ${id} is ${state}${amount === 0n ? '' : `, ${money} freed`}`;
  return `hold ${id} reserves ${money} from ${from} to ${to}${expiresAt === undefined ? '' : ` until ${timeText(expiresAt)}`}`;
}
