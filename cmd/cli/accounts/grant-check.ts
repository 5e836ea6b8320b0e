// `ledgerline grants check`: explains whether a grant gives some rights, with the matching code of the nodes.
import { Grant } from '../../../consensus/accounts/grant.ts';
import { type GrantFields, RIGHTS } from '../../../consensus/vocabulary/accounts.ts';
import { escapedLine } from '../../../rpc/formats/printable.ts';
import { EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import type { CommandContext } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import { connectionFlags } from '../common/printed-commands.ts';
import { withAccounts } from './connection.ts';
import type { CHECK } from './grant-commands.ts';
import { grantFlags } from './grants.ts';

/** The list of a grant that each flag tests. */
const LISTS = { 'read-tag': 'readTags', 'read-key': 'readKeys', 'reverse-keys': 'reverseKeys' } as const;
const FLAGS = [...RIGHTS, 'key', 'read-tag', 'read-key', 'reverse-keys'] as const;

interface Check {
  readonly right: (typeof FLAGS)[number];
  readonly id: string;
  /** The pattern, key prefix or tag name that allows it, or `null`. */
  readonly matched: string | null;
}

export function runCheck(args: ArgumentsOf<typeof CHECK>, context: CommandContext): Promise<ExitCode> {
  const { name } = args;
  const given = { ...args, 'read-tag': args.readTag, 'read-key': args.readKey, 'reverse-keys': args.reverseKeys };
  const asked = FLAGS.flatMap((right) => (given[right] ?? []).map((id) => ({ right, id })));
  if (asked.length === 0)
    throw usageError(
      'no right was given',
      'give at least one of --debit, --credit, --read, --manage, --force, --key, --read-tag, --read-key and --reverse-keys',
    );
  return withAccounts(args, context, async ({ accounts, render, signal }) => {
    const { partition } = accounts;
    const listed = (await accounts.grants({ signal })).find((one) => one.name === name);
    const grant = listed && { readTags: [], readKeys: [], reverseKeys: [], ...listed };
    const checks = asked.map((check) => ({ ...check, matched: (grant && matchOf(grant, check)) ?? null }));
    const allowed = checks.every(({ matched }) => matched !== null);
    const command = commandToAdd(checks, grant, args);
    const reason = (check: Check): string => (grant ? reasonOf(check, grant) : `partition ${partition} has no grant '${name}'`);
    const lines = checks.map((check) => `${check.matched === null ? 'denied' : 'allowed'}: ${check.right} ${check.id}: ${reason(check)}`);
    if (command !== null) lines.push(`to add what is missing: ${command}`);
    render.jsonDocument(JSON.stringify({ name, partition, allowed, checks, command }), () => lines.map(escapedLine).join('\n'));
    return allowed ? EXIT.ok : EXIT.failed;
  });
}

/** A prefix of a text is also a prefix of its UTF-8, so the strings need no conversion. */
function matchOf(grant: GrantFields, { right, id }: Omit<Check, 'matched'>): string | undefined {
  if (right === 'key') return new Grant(grant).owns(id) ? grant.keyPrefix : undefined;
  if (right === 'read-tag') return new Grant(grant).readsTag(id) ? id : undefined;
  if (right === 'read-key') return [grant.keyPrefix, ...grant.readKeys].find((keyPrefix) => new Grant({ ...grant, keyPrefix }).owns(id));
  if (right === 'reverse-keys') return grant.reverseKeys.find((prefix) => id.startsWith(prefix));
  return grant[right].find((pattern) => new Grant({ ...grant, [right]: [pattern] }).allows(right, id));
}

function reasonOf({ right, matched }: Check, grant: GrantFields): string {
  if (right === 'key' && grant.keyPrefix === '') return 'the grant has no key prefix';
  if (right === 'key') return `it ${matched === null ? 'must begin' : 'begins'} with the key prefix '${grant.keyPrefix}'`;
  if (matched !== null) return `it matches '${matched}'`;
  const list = grant[listOf(right)];
  if (list.length === 0) return `the grant has no ${right in LISTS ? listOf(right) : `${right} patterns`}`;
  return `it matches none of ${list.map((pattern) => `'${pattern}'`).join(', ')}`;
}

function listOf(right: Exclude<Check['right'], 'key'>) {
  return right === 'read-tag' || right === 'read-key' || right === 'reverse-keys' ? LISTS[right] : right;
}

/** `grants set` replaces a grant, so the command repeats its rights. Another key prefix would disown its keys. */
function commandToAdd(checks: readonly Check[], grant: GrantFields | undefined, args: ArgumentsOf<typeof CHECK>): string | null {
  const missing = checks.filter(({ right, matched }) => matched === null && (right !== 'key' || !grant?.keyPrefix));
  if (missing.length === 0) return null;
  const { name, partition } = args;
  const isReadOnly = grant !== undefined && missing.every(({ right }) => right.startsWith('read'));
  const keyPrefix = grant?.keyPrefix || (isReadOnly ? '' : 'PREFIX');
  const wanted = {
    name,
    debit: [],
    credit: [],
    read: [],
    manage: [],
    force: [],
    readTags: [],
    readKeys: [],
    reverseKeys: [],
    ...grant,
    keyPrefix,
  };
  for (const { right, id } of missing) if (right !== 'key') wanted[listOf(right)] = [...wanted[listOf(right)], id];
  const flags = [...grantFlags(wanted), ...(partition === '1' ? [] : ['--partition', partition]), ...connectionFlags(args)];
  return shellLine(['ledgerline', 'grants', 'set', ...(name.startsWith('-') ? [...flags, '--', name] : [name, ...flags])]);
}
