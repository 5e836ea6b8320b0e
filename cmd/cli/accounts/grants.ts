// `ledgerline grants set`, `list` and `revoke`.

import { randomUUID } from 'node:crypto';
import type { AccountGrant, SubmitReceipt } from '@ledgerline/client';
import { COUNT_VALUE_MAX } from '#protocol';
import { type GrantFields, RIGHTS } from '../../../consensus/vocabulary/accounts.ts';
import { escapedLine } from '../../../rpc/formats/printable.ts';
import type { Column } from '../../../rpc/formats/statement-csv.ts';
import { CommandError, EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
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

/** An unavailable partition must not delay a revocation in another one for long. */
const OTHER_PARTITION_DEADLINE_MS = 3000;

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
    const { accounts, render, signal, send } = client;
    const grants = await accounts.grants({ signal });
    const receipt = await send(() =>
      grant ? accounts.grant({ ...common, ...grant, signal }) : accounts.revoke({ ...common, name, signal }),
    );
    // The duplicate may be this command's own first attempt, so only a new read shows the grant that is in force.
    const previous = (receipt.duplicate ? await accounts.grants({ signal }) : grants).find((one) => one.name === name);
    if (receipt.duplicate && grant === undefined && previous !== undefined)
      throw new CommandError(`this command changed nothing, and '${name}' still has its grant in partition ${accounts.partition}`, {
        exit: EXIT.conflict,
        code: 'KEY_REUSED',
        hint: 'the key belongs to an earlier revocation, and the grant was set again since: use a new key, or omit --key',
      });
    report(client, receipt, { name, previous, grant });
    if (grant !== undefined) for (const warning of warningsAbout(grant, grants)) render.note(`warning: ${warning}`);
    else if (!context.omitsPartitions) await warnOfOtherGrants(client, name);
  });
}

/** The revocation has committed, so a failed read is only a warning. */
async function warnOfOtherGrants({ ledger, accounts, render, signal }: AccountsContext, name: string): Promise<void> {
  const others = Array.from({ length: ledger.partitions }, (_, at) => at + 1).filter((partition) => partition !== accounts.partition);
  const options = { signal, deadlineMs: OTHER_PARTITION_DEADLINE_MS };
  const results = await Promise.allSettled(others.map((partition) => ledger.accounts({ partition }).grants(options)));
  for (const [at, result] of results.entries()) {
    if (result.status === 'rejected') render.note(`warning: partition ${others[at]} could not be checked for a grant of '${name}'`);
    else if (result.value.some((grant) => grant.name === name))
      render.note(`warning: '${name}' still has a grant in partition ${others[at]}: revoke it with --partition ${others[at]}`);
  }
}

interface Change {
  readonly name: string;
  readonly previous: AccountGrant | undefined;
  readonly grant: AccountGrant | undefined;
}

function report({ accounts, render }: AccountsContext, receipt: SubmitReceipt, { name, previous, grant }: Change): void {
  const [before, after] = [previous, grant].map((one) => one && shellLine(grantFlags(one)));
  const lines = [receiptText(receipt)];
  if (!receipt.duplicate && after !== undefined) lines.push(`granted ${name}: ${after}`);
  if (!receipt.duplicate && before !== undefined) lines.push(`${grant ? 'replaced' : 'revoked'} ${name}: ${before}`);
  render.jsonDocument(receiptJson(receipt, { previous: receipt.duplicate ? undefined : (previous ?? null) }), () =>
    lines.map(escapedLine).join('\n'),
  );
  if (receipt.duplicate && before !== after)
    render.note(
      `warning: this command changed nothing. Its key was used before, and the grant of '${name}' has changed since: use a new key`,
    );
  if (!receipt.duplicate && (before ?? after) === undefined)
    render.note(`warning: partition ${accounts.partition} has no grant '${name}', so nothing was revoked: see \`ledgerline grants list\``);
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
