// `ledgerline snapshot`: takes snapshots, compares them across nodes, and has the nodes verify them.
import { setTimeout as delay } from 'node:timers/promises';
import type { NodeSnapshots, NodeVerdicts, Snapshot } from '@ledgerline/client';
import { CommandError, EXIT, type ExitCode } from '../../shared/exit.ts';
import { tableText } from '../../shared/table.ts';
import { abbreviated } from '../../shared/terminal-text.ts';
import { bytesAmount } from '../../shared/units.ts';
import { type ClientContext, type Context, withClient } from '../common/context.ts';
import { parsePartition } from '../common/flags.ts';
import type { SnapshotArguments, SnapshotVerifyArguments } from './storage-commands.ts';

/** The number of hex digits of a digest to display. */
const DIGEST_DIGITS = 16;
/** The polling interval for a requested snapshot. */
const POLL_MS = 200;
const NOT_COMPARED_NOTE = 'no states were compared: thin snapshots are not listed, and ledgerline snapshot now writes a complete one';

/** Takes a snapshot and waits, up to the timeout, until every reachable node with all keys has it. */
export async function runNow(args: SnapshotArguments, context: Context): Promise<ExitCode> {
  const partition = parsePartition(args.partition);
  return withClient(context, args, async (client) => {
    const index = await client.writes.send(
      () => `the nodes may still take the snapshot: check with \`ledgerline snapshot list --partition ${partition}\``,
      () => client.ledger.snapshots({ partition }).take({ signal: client.signal }),
    );
    client.writes.clear();
    const nodes = await waitFor(client, { partition, index });
    const document = { partition, index, nodes: nodes.map(({ node, snapshot }) => ({ node, snapshot: snapshotJson(snapshot) })) };
    client.render.document(document, () => snapshotTable(nodes.flatMap(({ node, snapshot }) => rowsOf(node, snapshot && [snapshot]))));
    const without = nodes.filter(isAwaited).map(({ node }) => node);
    const unreachable = nodes.filter(({ isUnreachable }) => isUnreachable).map(({ node }) => node);
    if (unreachable.length > 0)
      client.render.note(`${unreachable.join(', ')} did not respond: an unreachable node takes the snapshot when it has caught up`);
    for (const { node, snapshot, lacksKeys } of nodes)
      if (lacksKeys && snapshot === undefined) client.render.note(`${node} is fetching missing keys, so it takes no complete snapshot`);
    if (without.length === 0) return EXIT.ok;
    throw new CommandError(`the snapshot at index ${index} is not on ${without.join(', ')} yet`, {
      code: 'NOT_THERE_YET',
      hint: `wait, and check with ledgerline snapshot list --partition ${partition}. If a node was fetching missing keys, take another snapshot`,
    });
  });
}

interface NodeSnapshot {
  readonly node: string;
  readonly snapshot: Snapshot | undefined;
  /** True if the node did not respond. */
  readonly isUnreachable: boolean;
  readonly lacksKeys: boolean;
}

function isAwaited({ snapshot, isUnreachable, lacksKeys }: NodeSnapshot): boolean {
  return snapshot === undefined && !isUnreachable && !lacksKeys;
}

async function nodesLackingKeys({ ledger, signal }: ClientContext, partition: number): Promise<string[]> {
  const { progress = [] } = (await ledger.members({ signal })).partitions.find((one) => one.partition === partition) ?? {};
  return progress.filter(({ unfit }) => unfit?.missingKeys !== undefined).map(({ id }) => id);
}

async function waitFor(client: ClientContext, what: { readonly partition: number; readonly index: number }): Promise<NodeSnapshot[]> {
  const end = performance.now() + client.settings.timeoutMs;
  // A node with an archive may delete the snapshot before the slowest node has finished it.
  const seen = new Map<string, Snapshot>();
  const lacking = new Set<string>();
  for (;;) {
    const all = await client.ledger.snapshots({ partition: what.partition }).list({ signal: client.signal });
    for (const { node, snapshots } of all)
      for (const snapshot of snapshots ?? []) if (snapshot.index === what.index) seen.set(node, snapshot);
    const found = all.map(({ node, snapshots }) => ({
      node,
      snapshot: seen.get(node),
      isUnreachable: snapshots === undefined,
      lacksKeys: seen.size > 0 && lacking.has(node),
    }));
    if (!found.some(isAwaited) || performance.now() > end) return found;
    for (const node of await nodesLackingKeys(client, what.partition)) lacking.add(node);
    await delay(POLL_MS, undefined, { signal: client.signal });
  }
}

/** Exits with 6 if two nodes have different states at the same index. */
export async function runList(args: SnapshotArguments, context: Context): Promise<ExitCode> {
  const partition = parsePartition(args.partition);
  return withClient(context, args, async ({ ledger, render, signal }) => {
    const nodes = await ledger.snapshots({ partition }).list({ signal });
    const differing = differences(nodes);
    const listed = nodes.map(({ node, snapshots }) => ({ node, snapshots: snapshots?.map(snapshotJson) ?? null }));
    render.document({ partition, agree: differing.length === 0, nodes: listed }, () =>
      snapshotTable(nodes.flatMap(({ node, snapshots }) => rowsOf(node, snapshots))),
    );
    if (differing.length === 0) {
      if (sharedIndexes(nodes).length > 0) render.note(`all nodes agree at index ${sharedIndexes(nodes).join(', ')}`);
      else if (nodes.some(({ snapshots }) => snapshots?.length === 0)) render.note(NOT_COMPARED_NOTE);
      return EXIT.ok;
    }
    throw new CommandError(differing.join('; '), {
      exit: EXIT.damage,
      code: 'DIVERGED',
      hint: 'one of these nodes is wrong: stop the one that differs from the majority, keep its directory, and replace it with a node that has a new id (ledgerline members replace)',
    });
  });
}

/** One message for each index at which the states of two nodes differ. */
export function differences(nodes: readonly NodeSnapshots[]): string[] {
  const byIndex = new Map<number, Map<string, string[]>>();
  for (const { node, snapshots } of nodes) {
    for (const { index, stateDigest } of snapshots ?? []) {
      const digests = byIndex.get(index) ?? new Map<string, string[]>();
      byIndex.set(index, digests);
      const digest = Buffer.from(stateDigest).toString('hex');
      digests.set(digest, [...(digests.get(digest) ?? []), node]);
    }
  }
  return [...byIndex]
    .filter(([, digests]) => digests.size > 1)
    .map(([index, digests]) => {
      const groups = [...digests].map(([digest, group]) => `${group.join(', ')} have ${abbreviated(digest, DIGEST_DIGITS)}`);
      return `the states at index ${index} differ: ${groups.join('; ')}`;
    });
}

/** Indexes of snapshots that more than one node has. */
function sharedIndexes(nodes: readonly NodeSnapshots[]): number[] {
  const counts = new Map<number, number>();
  for (const { snapshots } of nodes) for (const { index } of snapshots ?? []) counts.set(index, (counts.get(index) ?? 0) + 1);
  return [...counts].filter(([, count]) => count > 1).map(([index]) => index);
}

/** Exits with 6 if a snapshot is corrupt, and prints which one. Exits with 3 if a node is unreachable. */
export async function runVerify(args: SnapshotVerifyArguments, context: Context): Promise<ExitCode> {
  const partition = parsePartition(args.partition);
  return withClient(context, args, async ({ ledger, render, signal }) => {
    const nodes = await ledger.snapshots({ partition }).verify({ node: args.node, signal });
    const verdicts = nodes.map(({ node, verdicts: found }) => ({
      node,
      snapshots: found?.map(({ index, error }) => ({ index, sound: error === undefined, error: error ?? null })) ?? null,
    }));
    render.document({ partition, nodes: verdicts }, () =>
      tableText({ columns: ['node', 'index', 'verdict'], rows: nodes.flatMap(verdictRows) }),
    );
    const damaged = nodes.flatMap(({ node, verdicts: found }) =>
      (found ?? []).filter(({ error }) => error !== undefined).map(({ index, error }) => `${node}: snapshot at index ${index}: ${error}`),
    );
    if (damaged.length > 0) {
      throw new CommandError(damaged.join('; '), {
        exit: EXIT.damage,
        code: 'DAMAGED',
        hint: `a damaged snapshot is quarantined and never used: ledgerline snapshot now --partition ${partition} takes another`,
      });
    }
    const unreachable = nodes.filter(({ verdicts: found }) => found === undefined).map(({ node }) => node);
    if (unreachable.length === 0) return EXIT.ok;
    throw new CommandError(`${unreachable.join(', ')} did not respond: their snapshots are not verified`, {
      exit: EXIT.unreachable,
      code: 'UNREACHABLE',
      hint: 'start them, or give them more time with --timeout',
    });
  });
}

function verdictRows({ node, verdicts }: NodeVerdicts): string[][] {
  if (verdicts === undefined) return [[node, '', 'did not respond']];
  if (verdicts.length === 0) return [[node, '', 'has no snapshot']];
  // A verdict has no kind, but a node reports a thin snapshot directly before the complete one of the same index.
  return verdicts.map(({ index, error }, at) => {
    const verdict = error ?? 'sound';
    if (verdicts[at + 1]?.index === index) return [node, `${index} (thin)`, verdict];
    if (verdicts[at - 1]?.index === index) return [node, `${index} (complete)`, verdict];
    return [node, String(index), verdict];
  });
}

function snapshotJson(snapshot: Snapshot | undefined): unknown {
  if (snapshot === undefined) return null;
  const { index, term, offset, timestamp, bytes, stateKeys, namedKeys, digest, stateDigest, fileDigest } = snapshot;
  const hex = (value: Uint8Array): string => Buffer.from(value).toString('hex');
  const digests = { digest: hex(digest), stateDigest: hex(stateDigest), fileDigest: hex(fileDigest) };
  return { index, term, offset, timestamp, bytes, stateKeys, namedKeys, ...digests };
}

function rowsOf(node: string, snapshots: readonly Snapshot[] | undefined): string[][] {
  if (snapshots === undefined) return [[node, 'did not respond, or does not have it yet', '', '', '', '']];
  if (snapshots.length === 0) return [[node, 'none', '', '', '', '']];
  return snapshots.map(({ index, offset, bytes, stateKeys, stateDigest }) => [
    node,
    String(index),
    String(offset),
    bytesAmount(bytes),
    String(stateKeys),
    abbreviated(Buffer.from(stateDigest).toString('hex'), DIGEST_DIGITS),
  ]);
}

function snapshotTable(rows: readonly (readonly string[])[]): string {
  return tableText({ columns: ['node', 'index', 'offset', 'size', 'keys', 'state digest'], rows });
}
