// `ledgerline grants check`: explains whether a grant gives some rights, with the matching code of the nodes.
import type { AccountGrant } from '@ledgerline/client';
import { Grant } from '../../../consensus/accounts/grant.ts';
import { RIGHTS, type Right } from '../../../consensus/vocabulary/accounts.ts';
import { escapedLine } from '../../../rpc/formats/printable.ts';
import { EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import type { CommandContext } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import { connectionFlags } from '../common/printed-commands.ts';
import { withAccounts } from './connection.ts';
import type { CHECK } from './grant-commands.ts';
import { grantFlags } from './grants.ts';

interface Check {
  readonly right: Right | 'key';
  readonly id: string;
  /** The pattern or key prefix that allows it, or `null`. */
  readonly matched: string | null;
}

export function runCheck(args: ArgumentsOf<typeof CHECK>, context: CommandContext): Promise<ExitCode> {
  const { name } = args;
  const asked = ([...RIGHTS, 'key'] as const).flatMap((right) => (args[right] ?? []).map((id) => ({ right, id })));
  if (asked.length === 0)
    throw usageError('no right was given', 'give at least one of --debit, --credit, --read, --manage, --force and --key');
  return withAccounts(args, context, async ({ accounts, render, signal }) => {
    const { partition } = accounts;
    const grant = (await accounts.grants({ signal })).find((one) => one.name === name);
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
function matchOf(grant: AccountGrant, { right, id }: Omit<Check, 'matched'>): string | undefined {
  if (right === 'key') return new Grant(grant).owns(id) ? grant.keyPrefix : undefined;
  return grant[right].find((pattern) => new Grant({ ...grant, [right]: [pattern] }).allows(right, id));
}

function reasonOf({ right, matched }: Check, grant: AccountGrant): string {
  if (right === 'key') return `it ${matched === null ? 'must begin' : 'begins'} with the key prefix '${grant.keyPrefix}'`;
  if (matched !== null) return `it matches '${matched}'`;
  if (grant[right].length === 0) return `the grant has no ${right} patterns`;
  return `it matches none of ${grant[right].map((pattern) => `'${pattern}'`).join(', ')}`;
}

/** `grants set` replaces a grant, so the command repeats its rights. Another key prefix would disown its keys. */
function commandToAdd(checks: readonly Check[], grant: AccountGrant | undefined, args: ArgumentsOf<typeof CHECK>): string | null {
  const missing = checks.filter(({ right, matched }) => matched === null && (right !== 'key' || grant === undefined));
  if (missing.length === 0) return null;
  const { name, partition } = args;
  const wanted = { name, keyPrefix: 'PREFIX', debit: [], credit: [], read: [], manage: [], force: [], ...grant };
  for (const { right, id } of missing) if (right !== 'key') wanted[right] = [...wanted[right], id];
  const flags = [...grantFlags(wanted), ...(partition === '1' ? [] : ['--partition', partition]), ...connectionFlags(args)];
  return shellLine(['ledgerline', 'grants', 'set', ...(name.startsWith('-') ? [...flags, '--', name] : [name, ...flags])]);
}
