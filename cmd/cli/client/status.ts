// `ledgerline status`: prints a table for each partition, followed by the problems that need an operator's attention.

import type { ArchiveStatus, ClusterStatus, NodeStatus } from '@ledgerline/client';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { parseInteger } from '../../shared/parse-integer.ts';
import { accountMemoryWarnings } from '../../shared/status/account-memory.ts';
import { archiveProgressOf, archiveProgressText } from '../../shared/status/archive-status.ts';
import { DAMAGED_SNAPSHOT_REMEDY, damagedSnapshotWarnings, lagOf, warningsOf } from '../../shared/status/concerns.ts';
import { blockedText, isBlocked } from '../../shared/status/fitness.ts';
import { isReplaying, keyFetchText, votersWithAllKeys } from '../../shared/status/key-copies.ts';
import { withoutQuorum } from '../../shared/status/lost-entries.ts';
import { PAUSE_REMEDY, pauseText } from '../../shared/status/pause.ts';
import { pendingFeatures } from '../../shared/status/pending-upgrade.ts';
import { tableText } from '../../shared/table.ts';
import { abbreviated } from '../../shared/terminal-text.ts';
import { bytesAmount, plural } from '../../shared/units.ts';
import { statusWithExpiry } from '../common/cluster-certificates.ts';
import { type Context, withClient } from '../common/context.ts';
import type { StatusArguments } from './client-commands.ts';

/** The number of hex digits of a digest to display. */
const DIGEST_DIGITS = 16;

/** Exits with 1 if `check` is set and something needs attention, or if a node exceeds a given maximum. */
export async function runStatus(args: StatusArguments, context: Context): Promise<ExitCode> {
  const maxima = { lag: maximumOf(args.maxLag, '--max-lag'), repaired: maximumOf(args.maxRepaired, '--max-repaired') };
  return withClient(context, args, async (client) => {
    const { render } = client;
    const { status, urgent, due } = await statusWithExpiry(client);
    const warnings = [...warningsOf(status), ...urgent];
    render.document(statusJson(status, warnings), () => statusText(status, warnings));
    for (const message of due) render.note(`warning: ${message}`);
    const above = exceededThresholds(status, maxima);
    for (const message of above) render.note(message);
    const without = status.partitions.filter((partition) => partition.committed === undefined);
    const needsAttention = warnings.length > 0 || pauseText(status) !== undefined;
    if (without.length === 0) return above.length > 0 || (args.check === true && needsAttention) ? EXIT.failed : EXIT.ok;
    render.note(withoutQuorum(without));
    return EXIT.noQuorum;
  });
}

function maximumOf(text: string | undefined, name: string): number {
  return text === undefined ? Number.POSITIVE_INFINITY : parseInteger(text, { name, min: 0, max: Number.MAX_SAFE_INTEGER });
}

/** Describes each reachable node that exceeds a maximum. */
export function exceededThresholds(status: ClusterStatus, maxima: { readonly lag: number; readonly repaired: number }): string[] {
  return status.partitions.flatMap(({ partition, nodes }) =>
    nodes.flatMap((node) => {
      const lag = lagOf(node, nodes);
      const repaired = node.storage?.repairedRanges ?? 0;
      const name = `${node.id}, partition ${partition}`;
      return [
        ...(lag !== null && lag > maxima.lag ? [`${name}: lacks ${lag} entries`] : []),
        ...(repaired > maxima.repaired
          ? [`${name}: repaired ${plural(repaired, 'damaged range')} since it started: its disk may be failing`]
          : []),
      ];
    }),
  );
}

/**
 * `{cluster, acknowledge, partitions, attention}`, where a partition is
 * `{partition, leader, term, committed, digestIndex, joint, keyCopies, nodes}`.
 * Unknown or absent values are `null`. `archive`, `clocks`, `blocked`, `isCutOff`, `isLinkStalled`, `unfit`,
 * `brokenLinks`, `restoredOffset`, `paused`, `isUpgradePending` and `clusterFormat` are present only when they apply.
 */
export function statusJson(status: ClusterStatus, warnings = warningsOf(status)): unknown {
  return {
    cluster: status.cluster,
    acknowledge: status.acknowledge,
    partitions: status.partitions.map(
      ({ partition, leader, term, committed, restoredOffset, paused, blocked, digestIndex, joint, nodes }) => ({
        partition,
        leader: leader === '' ? null : leader,
        term,
        committed: committed ?? null,
        ...(restoredOffset === undefined ? {} : { restoredOffset }),
        ...(paused && { paused }),
        ...(blocked === undefined ? {} : { blocked }),
        digestIndex,
        joint: joint ?? null,
        keyCopies: votersWithAllKeys({ leader, nodes }).length,
        ...partitionArchiveJson(nodes),
        nodes: nodes.map((node) => nodeJson(node, nodes)),
      }),
    ),
    ...(status.clocks === undefined ? {} : { clocks: status.clocks }),
    ...(status.isUpgradePending ? { isUpgradePending: true, clusterFormat: status.clusterFormat } : {}),
    attention: warnings,
  };
}

function partitionArchiveJson(nodes: readonly NodeStatus[]): object {
  const archive = archiveProgressOf(nodes);
  if (archive === undefined) return {};
  const { url, offset = null, restorableOffset = null, lagMs } = archive;
  return { archive: { url, offset, restorableOffset, lagMs } };
}

function nodeArchiveJson(archive: ArchiveStatus | undefined): object {
  if (archive === undefined) return {};
  const { offset = null, restorableOffset = null, snapshotOffset = null, failure = null } = archive;
  return { archive: { ...archive, offset, restorableOffset, snapshotOffset, failure } };
}

function nodeJson(node: NodeStatus, nodes: readonly NodeStatus[]): unknown {
  const { id, version, isProtected, role, last, applied, digest, storage, isCutOff, isLinkStalled, brokenLinks, unfit } = node;
  const lag = lagOf(node, nodes);
  const disk = storage === undefined ? null : { ...storage, claim: storage.claim ?? null, ...nodeArchiveJson(storage.archive) };
  const faults = {
    ...(isCutOff && { isCutOff }),
    ...(isLinkStalled && { isLinkStalled }),
    ...(brokenLinks && { brokenLinks }),
    ...(unfit && { unfit }),
  };
  return { id, version: version ?? null, isProtected: isProtected ?? null, role, last, applied, lag, digest, storage: disk, ...faults };
}

export function statusText(status: ClusterStatus, warnings = warningsOf(status)): string {
  const lines = [`cluster ${status.cluster}${versionText(status)}`, ...unprotectedText(status)];
  const pause = pauseText(status);
  if (pause !== undefined) lines.push(`PAUSED: ${pause}: ${PAUSE_REMEDY}`);
  // Not part of `warningsOf`, because a rolling restart waits for `--check` to pass.
  if (status.isUpgradePending)
    lines.push(`upgrade not finalized: rollback is possible, and ${pendingFeatures(status)} need \`ledgerline upgrade finalize\``);
  lines.push(...accountMemoryWarnings(status).map(({ message }) => `warning: ${message}`));
  lines.push(...damagedSnapshotWarnings(status).map((message) => `warning: ${message}: ${DAMAGED_SNAPSHOT_REMEDY}`));
  for (const each of status.partitions) {
    const { partition, leader, term, committed, digestIndex, joint, nodes } = each;
    const known = committed === undefined ? 'unknown, no quorum' : String(committed);
    lines.push('', `partition ${partition}   leader ${leader === '' ? 'none' : leader}   term ${term}   committed offset ${known}`);
    if (isBlocked(each)) lines.push(`NOTHING COMMITS: ${blockedText(each)}`);
    if (each.restoredOffset !== undefined) lines.push(`restored up to offset ${each.restoredOffset}`);
    if (joint !== undefined) lines.push(`joint membership: from ${joint.outgoing.join(', ')} to ${joint.voters.join(', ')}`);
    const archive = archiveProgressOf(nodes);
    if (archive !== undefined) lines.push(`archive ${archiveProgressText(archive)}`);
    lines.push(
      tableText({
        columns: [
          'node',
          'role',
          'last entry',
          'applied entry',
          'log',
          'snapshot at entry',
          'free',
          `chain digest at entry ${digestIndex}`,
        ],
        rows: nodes.map(nodeRow),
      }),
    );
    lines.push(...keyCopiesText(each));
    const unfit = nodes.flatMap(({ id, unfit }) => (unfit === undefined ? [] : `${id} (${unfit.reason})`));
    if (unfit.length > 0) lines.push(`unfit: ${unfit.join(', ')}`);
  }
  if (warnings.length > 0) lines.push('', ...warnings.map((warning) => `! ${warning}`));
  return lines.join('\n');
}

function keyCopiesText(partition: ClusterStatus['partitions'][number]): string[] {
  const voters = votersWithAllKeys(partition);
  return [
    `voters with all keys: ${voters.length === 0 ? 'none that responds' : `${voters.length} (${voters.join(', ')})`}`,
    ...partition.nodes.flatMap(({ id, unfit, applied, last }) => {
      if (unfit?.missingKeys === undefined) return [];
      return `missing keys on ${id}: ${isReplaying(unfit) ? `it has applied ${applied} of ${last} entries` : keyFetchText(unfit.missingKeys)}`;
    }),
  ];
}

/** The common version of the reachable nodes, or each node's version if they differ. */
function versionText({ partitions }: ClusterStatus): string {
  const nodes = partitions[0]?.nodes.filter(({ role }) => role !== 'unreachable') ?? [];
  const [first] = nodes;
  if (first === undefined) return '';
  if (nodes.every(({ version }) => version === first.version)) return `   version ${first.version}`;
  return `   versions: ${nodes.map(({ id, version }) => `${id} ${version}`).join(', ')}`;
}

/**
 * Not part of `warningsOf`: many clusters run without TLS on purpose, and scripts rely on the exit code of `--check`.
 */
function unprotectedText({ partitions }: ClusterStatus): string[] {
  const open = (partitions[0]?.nodes ?? []).filter(({ isProtected }) => isProtected === false).map(({ id }) => id);
  return open.length === 0 ? [] : [`UNPROTECTED: other machines need no certificate to read and write at ${open.join(', ')}`];
}

function nodeRow({ id, role, last, applied, digest, storage }: NodeStatus): string[] {
  if (storage === undefined) return [id, role, '', '', '', '', '', ''];
  const disk = [bytesAmount(storage.logBytes), snapshotText(storage.snapshotIndex), bytesAmount(storage.freeBytes)];
  return [id, role === 'leader' ? 'LEADER' : role, String(last), String(applied), ...disk, abbreviated(digest, DIGEST_DIGITS)];
}

function snapshotText(index: number): string {
  return index === 0 ? 'none' : String(index);
}
