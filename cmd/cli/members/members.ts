// `ledgerline members` and `upgrade`: list and change the cluster membership, and finalize an upgrade. By default, a
// change waits until all partitions have converged.

import type { IntendedSet, MembersChange, MembersChanged, UpgradeFinalized } from '@ledgerline/client';
import { CommandError, EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import { type ClientFlags, DEFAULT_TIMEOUT, DEFAULT_WAIT, parseDuration } from '../common/client-settings.ts';
import { type ClientContext, type Context, withClient } from '../common/context.ts';
import type { AddArguments, ChangeArguments, ReplaceArguments } from './members-commands.ts';
import { checkHistory } from './members-history.ts';
import {
  intendedText,
  membersJson,
  membersLackingKeys,
  membersText,
  notServingText,
  stragglersJson,
  stragglerText,
} from './members-text.ts';
import { type ConvergenceResult, waitForNewNode, waitForPartitions } from './members-wait.ts';

/** Exits with 4 if a partition has no leader. */
export async function runList(args: ClientFlags, context: Context): Promise<ExitCode> {
  return withClient(context, args, async ({ ledger, render, signal }) => {
    const members = await ledger.members({ signal });
    render.document(membersJson(members), () => membersText(members));
    return members.partitions.every(({ leader }) => leader !== '') ? EXIT.ok : EXIT.noQuorum;
  });
}

export async function runAdd(args: AddArguments, context: Context): Promise<ExitCode> {
  const { id, peer, client } = args;
  return runChange(args, context, { kind: 'add', id, peerAddress: peer, clientAddress: client });
}

export async function runUpdate(args: AddArguments, context: Context): Promise<ExitCode> {
  const { id, peer, client } = args;
  return runChange(args, context, { kind: 'update', id, peerAddress: peer, clientAddress: client });
}

export async function runPromote(args: ChangeArguments, context: Context): Promise<ExitCode> {
  return runChange(args, context, { kind: 'promote', id: args.id });
}

export async function runRemove(args: ChangeArguments & { readonly force: boolean }, context: Context): Promise<ExitCode> {
  return runChange(args, context, { kind: 'remove', id: args.id, force: args.force });
}

export async function runReplace(args: ReplaceArguments, context: Context): Promise<ExitCode> {
  const { id, by, peer, client } = args;
  if (by === id)
    throw usageError(`${id} cannot be replaced by itself`, 'an id is used once: give the new node an id that no node had before');
  return runChange(args, context, { kind: 'replace', id, by: { id: by, peerAddress: peer, clientAddress: client } });
}

/** The client context of a command, with its overall deadline. */
interface ChangeContext {
  readonly client: ClientContext;
  /** The deadline, on the `performance.now()` clock. */
  readonly end: number;
  readonly timeout: string;
}

/** `--timeout` applies to the whole wait. By default, a single call is limited to the default timeout. */
async function withWait<T>(context: Context, args: ClientFlags, body: (waiting: ChangeContext) => Promise<T>): Promise<T> {
  const timeout = args.timeout ?? DEFAULT_WAIT;
  const ms = parseDuration(timeout, '--timeout');
  const isShort = ms < parseDuration(DEFAULT_TIMEOUT, 'default');
  const flags: ClientFlags = { ...args, timeout: isShort ? args.timeout : undefined };
  return withClient(context, flags, (client) => body({ client, end: performance.now() + ms, timeout }));
}

async function runChange(
  args: ChangeArguments & { readonly discardHistory?: boolean },
  context: Context,
  change: MembersChange,
): Promise<ExitCode> {
  const { discardHistory = false } = args;
  return withWait(context, args, async (waiting) => {
    const { client } = waiting;
    if (change.kind === 'add') {
      const already = await existingIntendedSet(client, change);
      if (already !== undefined) return finish(waiting, { changed: false, intended: already }, { wait: args.wait });
    }
    const gone = args.wait ? await removedMember(client, change) : undefined;
    const warnings =
      change.kind === 'remove' || change.kind === 'replace' ? await checkHistory(client, { id: change.id, discardHistory }) : [];
    // Without `--timeout`, a mistyped address fails at once.
    const result = await waitForNewNode(client, args.timeout === undefined ? 0 : waiting.end, () =>
      client.writes.send(
        () => 'the change may have been accepted: check with `ledgerline members list`, or run the same command again',
        () => client.ledger.changeMembers(change, { signal: client.signal, deadlineMs: callDeadlineMs(waiting, args, change) }),
      ),
    );
    client.writes.clear();
    for (const warning of warnings) client.render.note(`warning: ${warning}`);
    return finish(waiting, result, { wait: args.wait, gone, incoming: incomingMember(change) });
  });
}

/**
 * The leader waits for a slow new or moved node for a part of the deadline, so an explicit `--timeout` extends that
 * wait. A late call still gets the usual time, because an interrupted change has an unknown outcome.
 */
function callDeadlineMs({ end }: ChangeContext, { timeout }: ClientFlags, { kind }: MembersChange): number | undefined {
  const remainingMs = Math.floor(end - performance.now());
  const isExtended = timeout !== undefined && kind !== 'promote' && kind !== 'remove';
  return isExtended && remainingMs > parseDuration(DEFAULT_TIMEOUT, 'default') ? remainingMs : undefined;
}

/** Returns the intended set if it already has this node, as a learner or a voter, with these addresses. */
async function existingIntendedSet(
  { ledger, signal }: ClientContext,
  add: MembersChange & { readonly kind: 'add' },
): Promise<IntendedSet | undefined> {
  const { intended, members } = await ledger.members({ signal });
  const isIntended = intended.voters.includes(add.id) || intended.learners.includes(add.id);
  const isSame = members.some(
    ({ id, peerAddress, clientAddress }) => id === add.id && peerAddress === add.peerAddress && clientAddress === add.clientAddress,
  );
  return isIntended && isSame ? intended : undefined;
}

/** The member that this change removes or replaces, if any. */
async function removedMember({ ledger, signal }: ClientContext, change: MembersChange) {
  if (change.kind !== 'remove' && change.kind !== 'replace') return undefined;
  const { members } = await ledger.members({ signal });
  return members.find(({ id }) => id === change.id);
}

/** The member that this change promotes, or that replaces another one. */
function incomingMember(change: MembersChange): string | undefined {
  if (change.kind === 'replace') return change.by.id;
  return change.kind === 'promote' ? change.id : undefined;
}

interface FinishOptions {
  readonly wait: boolean;
  readonly incoming?: string | undefined;
  readonly gone?: { readonly id: string; readonly incarnation: string } | undefined;
}

/** Waits for convergence if requested, and prints the result. On timeout, lists the stragglers and exits with 1. */
async function finish(
  waiting: ChangeContext,
  { changed, intended }: MembersChanged,
  { wait, gone, incoming }: FinishOptions,
): Promise<ExitCode> {
  const { client, end } = waiting;
  const waited = wait ? await waitForPartitions(client, { intended, gone, incoming, end }) : undefined;
  printResult(client, { changed, intended }, waited);
  if (waited !== undefined && !waited.isConverged) throw notConverged(waiting, waited, incoming);
  return EXIT.ok;
}

function printResult(
  { render, ledger }: ClientContext,
  { changed, intended }: MembersChanged,
  waited: ConvergenceResult | undefined,
): void {
  const converged = waited?.isConverged ?? null;
  const stragglers = waited?.isConverged === false ? stragglersJson(waited.members?.stragglers ?? []) : [];
  render.document({ changed, intended, converged, stragglers }, () => {
    const lines = [`${changed ? 'changed' : 'nothing to change'}: ${intendedText(intended)}`];
    if (converged)
      lines.push(ledger.partitions === 1 ? 'the partition has converged' : `all ${ledger.partitions} partitions have converged`);
    if (waited === undefined) lines.push('the partitions are converging: ledgerline members list shows their progress');
    return lines.join('\n');
  });
}

function notConverged({ timeout }: ChangeContext, { members }: ConvergenceResult, incoming: string | undefined): CommandError {
  const obstacle = members && notServingText(members, incoming);
  const reasons = members?.stragglers.map(stragglerText) ?? ['no node responds'];
  const why = reasons.join('; ') || obstacle || 'the leader of partition 1 has not seen the change yet, or still lists the removed member';
  let action = 'Start the nodes that are named';
  if (obstacle !== undefined) action = `Keep the other nodes running, and check the log and the free disk space of ${incoming}`;
  if (members?.partitions.some((partition) => membersLackingKeys(partition).length > 0))
    action = 'Keep all nodes running, including any that is leaving, until ledgerline status shows no missing keys';
  return new CommandError(`not converged within ${timeout}: ${why}`, {
    code: 'NOT_CONVERGED',
    hint: `the change is accepted. ${action}: the partitions then converge automatically. ledgerline members list shows their progress, and the same command waits for them again`,
  });
}

/**
 * `ledgerline upgrade finalize`: raises the cluster format. It does not prompt, so that scripts can run it. Exits with
 * 1 and `UPGRADE_BLOCKED` if a member runs an earlier version or is unreachable.
 */
export function runFinalize(args: ClientFlags, context: Context): Promise<ExitCode> {
  return withClient(context, args, async ({ ledger, render, signal, writes }) => {
    const finalized = await writes.send(
      () => 'the upgrade may have been finalized: run the same command again',
      () => ledger.finalizeUpgrade({ signal }),
    );
    render.document(finalized, () => finalizedText(finalized));
    return EXIT.ok;
  });
}

function finalizedText({ format, changed, pending }: UpgradeFinalized): string {
  const result = changed
    ? `upgrade finalized: the cluster has format ${format}; it can no longer be rolled back`
    : `nothing to do: the cluster already has format ${format}`;
  const lines = [result];
  if (pending.length > 0)
    lines.push(`not confirmed by ${pending.join(', ')}: a member adopts the format when it reconnects with this version`);
  return lines.join('\n');
}
