// `ledgerline grants set`, `list` and `revoke`.

import { randomUUID } from 'node:crypto';
import type { AccountGrant, Accounts, SubmitReceipt } from '@ledgerline/client';
import { COUNT_VALUE_MAX } from '#protocol';
import { type GrantFields, RIGHTS } from '../../../consensus/vocabulary/accounts.ts';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { escapedLine } from '../../../rpc/formats/printable.ts';
import type { Column } from '../../../rpc/formats/statement-csv.ts';
import { CommandError, describeError, EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import { parseInteger } from '../../shared/parse-integer.ts';
import { shellLine } from '../../shared/shell.ts';
import { receiptText } from '../client/submit.ts';
import type { CommandContext } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import type { AccountFlags } from './account-commands.ts';
import { type AccountsContext, withAccounts } from './connection.ts';
import type { REVOKE, SET } from './grant-commands.ts';
import { printListing, type TableColumn } from './listing.ts';
import { parseAnyWrite, receiptJson } from './write.ts';

const COLUMNS: readonly TableColumn<AccountGrant>[] = [
  { name: 'name', cell: ({ name }) => name },
  { name: 'key prefix', cell: ({ keyPrefix }) => keyPrefix || '-', terminalCell: ({ keyPrefix }) => keyPrefix },
  ...RIGHTS.map((right) => ({
    name: right,
    cell: (grant: AccountGrant) => grant[right].join(' ') || '-',
    terminalCell: (grant: AccountGrant) => grant[right].join(' '),
  })),
];
/** Each is printed only if a grant has a value in it. */
const OPTIONAL_COLUMNS: readonly Column<AccountGrant>[] = [
  { name: 'read tags', cell: ({ readTags }) => readTags?.join(' ') ?? '-' },
  { name: 'read keys', cell: ({ readKeys }) => readKeys?.join(' ') ?? '-' },
  { name: 'reverse keys', cell: ({ reverseKeys }) => reverseKeys?.join(' ') ?? '-' },
  { name: 'holds max', cell: ({ holdsMax }) => String(holdsMax ?? '-') },
];

export function runList(args: AccountFlags, context: CommandContext): Promise<ExitCode> {
  return withAccounts(args, context, async ({ accounts, render, signal }) => {
    const grants = await accounts.grants({ signal });
    const columns = [...COLUMNS, ...OPTIONAL_COLUMNS.filter(({ cell }) => grants.some((grant) => cell(grant) !== '-'))];
    await printListing(render, grants, { columns, json: (grant) => grant });
  });
}

export function runSet(args: ArgumentsOf<typeof SET>, context: CommandContext): Promise<ExitCode> {
  const { name, keyPrefix = '', debit = [], credit = [], read = [], manage = [], force = [] } = args;
  const { readTag: readTags = [], readKey: readKeys = [], reverseKeys = [] } = args;
  const limit =
    args.holdsMax === undefined ? {} : { holdsMax: parseInteger(args.holdsMax, { name: '--holds-max', min: 0, max: COUNT_VALUE_MAX }) };
  const grant = { name, keyPrefix, debit, credit, read, manage, force, readTags, readKeys, reverseKeys, ...limit };
  if (args.keyPrefix === undefined && grantFlags(grant).length === 0)
    throw usageError('no right was given', 'give --key-prefix and the rights of the caller, or use `ledgerline grants revoke`');
  if (keyPrefix === '' && [debit, credit, manage, force, reverseKeys].flat().length > 0)
    throw usageError(
      '--debit, --credit, --manage, --force and --reverse-keys need --key-prefix',
      'give the prefix of the idempotency keys of the caller',
    );
  return change(args, context, grant);
}

export function runRevoke(args: ArgumentsOf<typeof REVOKE>, context: CommandContext): Promise<ExitCode> {
  return change(args, context, undefined);
}

/** Sets `grant`, or revokes the grant without one. The previous grant is read first, because a receipt lacks it. */
function change(args: ArgumentsOf<typeof REVOKE>, context: CommandContext, grant: AccountGrant | undefined): Promise<ExitCode> {
  if (args.replaces !== undefined && args.key === undefined) throw usageError('--replaces needs --key', 'give the key of this attempt');
  const { name, type, data, replaces, key = `grants-${randomUUID()}` } = args;
  const common = { key, replaces, type, data, ...parseAnyWrite(args, context) };
  // The command that retries an unknown outcome must have the same key.
  const { words } = context;
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const keyed = args.key === undefined ? [...words.slice(0, end), '--key', key, ...words.slice(end)] : words;
  return withAccounts(args, { ...context, words: keyed }, async (client) => {
    const { ledger, render, signal, writes } = client;
    const coversAll = grant === undefined && context.withoutPartition !== undefined;
    const partitions = coversAll ? Array.from({ length: ledger.partitions }, (_, at) => at + 1) : [client.accounts.partition];
    const write = (accounts: Accounts) =>
      grant ? accounts.grant({ ...common, ...grant, signal }) : accounts.revoke({ ...common, name, signal });
    // A partition that fails must not keep the others from revoking.
    const results = await Promise.allSettled(
      partitions.map((partition) => changeIn({ ...client, accounts: ledger.accounts({ partition }) }, { name, grant }, write)),
    );
    const changes = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
    const failure = results.find((result) => result.status === 'rejected');
    if (failure !== undefined) {
      if (changes.length === 0) throw failure.reason;
      writes.markPartial();
      const { code, message, exit } = describeError(failure.reason);
      const failed = partitions.filter((_, at) => results[at]?.status === 'rejected').join(', ');
      const hint = 'it is revoked in the other partitions: correct the cause, and use a new key, or omit --key';
      throw new CommandError(`'${name}' may still have a grant in partition ${failed}: ${message}`, {
        exit,
        code,
        hint,
        cause: failure.reason,
      });
    }
    // Partitions without the grant would only lengthen the output.
    const affected = changes.filter(({ previous }) => previous !== undefined);
    const isWholeLedger = partitions.length === ledger.partitions;
    // A misspelled name leaves the caller's rights in force. After a restore, the replay may have revoked them.
    if (grant === undefined && isWholeLedger && !args.reconcile && changes.every(hasFoundNothing))
      throw new CommandError(`'${name}' has no grant, so nothing was revoked`, {
        code: 'NOT_FOUND',
        hint: 'check the name with `ledgerline grants list`, and use a new key. A grant limits only a caller with the role scoped',
      });
    report(client, affected.length > 0 ? affected : changes, { name, grant });
    for (const { grants } of changes)
      if (grant !== undefined) for (const warning of warningsAbout(grant, grants)) render.note(`warning: ${warning}`);
  });
}

interface Request {
  readonly name: string;
  /** `undefined` revokes the grant. */
  readonly grant: AccountGrant | undefined;
}

/** The result in one partition. */
interface Change {
  readonly receipt: SubmitReceipt;
  /** All grants before the write. */
  readonly grants: readonly AccountGrant[];
  readonly previous: AccountGrant | undefined;
}

function hasFoundNothing({ receipt, previous }: Change): boolean {
  return !receipt.duplicate && previous === undefined;
}

async function changeIn(
  { accounts, signal, send }: AccountsContext,
  { name, grant }: Request,
  write: (accounts: Accounts) => Promise<SubmitReceipt>,
): Promise<Change> {
  const grants = await accounts.grants({ signal });
  const receipt = await send(() => write(accounts));
  // The duplicate may be this command's own first attempt, so only a new read shows the grant that is in force.
  const previous = (receipt.duplicate ? await accounts.grants({ signal }) : grants).find((one) => one.name === name);
  if (receipt.duplicate && grant === undefined && previous !== undefined)
    throw new CommandError(`this command changed nothing, and '${name}' still has its grant in partition ${accounts.partition}`, {
      exit: EXIT.conflict,
      code: 'KEY_REUSED',
      hint: 'the key belongs to an earlier revocation, and the grant was set again since: use a new key, or omit --key',
    });
  return { receipt, grants, previous };
}

/** JSON has only the first change. */
function report({ render }: AccountsContext, changes: readonly Change[], { name, grant }: Request): void {
  const textOf = (one: AccountGrant | undefined) => one && shellLine(grantFlags(one));
  const after = textOf(grant);
  const lines = changes.flatMap(({ receipt, previous }) => [
    receiptText(receipt),
    ...(receipt.duplicate || after === undefined ? [] : [`granted ${name}: ${after}`]),
    ...(receipt.duplicate || previous === undefined ? [] : [`${grant ? 'replaced' : 'revoked'} ${name}: ${textOf(previous)}`]),
  ]);
  const { receipt, previous } = defined(changes[0], 'a partition');
  render.jsonDocument(receiptJson(receipt, { previous: receipt.duplicate ? undefined : (previous ?? null) }), () =>
    lines.map(escapedLine).join('\n'),
  );
  if (receipt.duplicate && textOf(previous) !== after)
    render.note(
      `warning: this command changed nothing. Its key was used before, and the grant of '${name}' has changed since: use a new key`,
    );
  const where = changes.length === 1 ? `partition ${receipt.partition} has no` : 'no partition has a';
  if (!receipt.duplicate && (previous ?? grant) === undefined)
    render.note(`warning: ${where} grant '${name}', so nothing was revoked: see \`ledgerline grants list\``);
}

function warningsAbout(grant: AccountGrant, grants: readonly AccountGrant[]): string[] {
  const { name, keyPrefix } = grant;
  const covers = (prefix: string, other: string): boolean => prefix !== '' && other.startsWith(prefix);
  const overlapping = grants.filter(
    (other) => other.name !== name && (covers(keyPrefix, other.keyPrefix) || covers(other.keyPrefix, keyPrefix)),
  );
  const replaced = grants.filter((other) => other.name === name && other.keyPrefix !== '' && !covers(keyPrefix, other.keyPrefix));
  return [
    ...replaced.map(
      (other) =>
        `'${name}' loses its keys and holds that begin with '${other.keyPrefix}'${keyPrefix && ` but not '${keyPrefix}'`}: a retry under a new key pays twice, so resolve its unfinished payments as a writer`,
    ),
    ...overlapping.map(
      (other) =>
        `the key prefix '${keyPrefix}' overlaps '${other.keyPrefix}' of '${other.name}', so both callers can use, read and void the keys that match both`,
    ),
  ];
}

/** The flags of `grants set` that produce this grant. */
export function grantFlags(grant: AccountGrant | GrantFields): string[] {
  const { keyPrefix, readTags = [], readKeys = [], reverseKeys = [], holdsMax } = grant;
  const flag = (name: string, value: string): string[] => (value.startsWith('-') ? [`--${name}=${value}`] : [`--${name}`, value]);
  return [
    ...(keyPrefix === '' ? [] : flag('key-prefix', keyPrefix)),
    ...RIGHTS.flatMap((right) => grant[right].flatMap((pattern) => flag(right, pattern))),
    ...readTags.flatMap((name) => flag('read-tag', name)),
    ...readKeys.flatMap((prefix) => flag('read-key', prefix)),
    ...reverseKeys.flatMap((prefix) => flag('reverse-keys', prefix)),
    ...(holdsMax === undefined ? [] : flag('holds-max', String(holdsMax))),
  ];
}
