// `ledgerline status`: one table for each partition, and in words what an operator should look after.
import type { ClusterStatus, NodeStatus } from '@ledgerline/client';
import { type ClientFlags, parseWhole } from '../shared/client-settings.ts';
import { type Context, withClient } from '../shared/context.ts';
import { EXIT, type ExitCode } from '../shared/exit.ts';
import { tableText } from '../shared/table.ts';
import { bytesAmount } from '../shared/units.ts';
import { clockAttention } from './clock-text.ts';
import { lostEntries, withoutQuorum } from './lost-entries.ts';

/** Digits of a digest that a human compares. */
const DIGEST_DIGITS = 16;
/** Its nodes do not say their version. */
const FIRST_RELEASE = 'of the first release';

export interface StatusArguments extends ClientFlags {
  readonly check?: boolean;
  readonly maxLag?: string | undefined;
  readonly maxRepaired?: string | undefined;
}

/** With `check`: exit 1 if an operator should look after something. With a maximum: exit 1 if a node is above it. */
export async function runStatus(args: StatusArguments, context: Context): Promise<ExitCode> {
  const maxima = { lag: maximumOf(args.maxLag, '--max-lag'), repaired: maximumOf(args.maxRepaired, '--max-repaired') };
  return withClient(context, args, async ({ ledger, render, signal }) => {
    const status = await ledger.status({ signal });
    render.document(statusJson(status), () => statusText(status));
    const above = aboveMaxima(status, maxima);
    for (const words of above) render.note(words);
    const without = status.partitions.filter((partition) => partition.committed === undefined);
    if (without.length === 0) return above.length > 0 || (args.check === true && attention(status).length > 0) ? EXIT.failed : EXIT.ok;
    render.note(withoutQuorum(without));
    return EXIT.noQuorum;
  });
}

function maximumOf(text: string | undefined, name: string): number {
  return text === undefined ? Number.POSITIVE_INFINITY : parseWhole(text, { name, min: 0, max: Number.MAX_SAFE_INTEGER });
}

/** What each node that answers has above these. */
export function aboveMaxima(status: ClusterStatus, maxima: { readonly lag: number; readonly repaired: number }): string[] {
  return status.partitions.flatMap(({ partition, nodes }) =>
    nodes.flatMap((node) => {
      const lag = lagOf(node, nodes);
      const repaired = node.storage?.repairedRanges ?? 0;
      const name = `${node.id}, partition ${partition}`;
      return [
        ...(lag !== null && lag > maxima.lag ? [`${name}: lacks ${lag} entries`] : []),
        ...(repaired > maxima.repaired ? [`${name}: repaired ${repaired} damaged ranges since it started: its disk may be dying`] : []),
      ];
    }),
  );
}

/** How many entries the node has yet to apply that another one has applied; `null` if it does not answer. */
function lagOf({ applied, storage }: NodeStatus, nodes: readonly NodeStatus[]): number | null {
  return storage === undefined ? null : Math.max(...nodes.map((node) => node.applied)) - applied;
}

/**
 * `{cluster, acknowledge, partitions: [{partition, leader, term, committed, digestIndex, joint, nodes}], attention}`;
 * `null` for what is not known or not there. `clocks`, `blocked` and `isCutOff` are there only if they apply.
 */
export function statusJson(status: ClusterStatus): unknown {
  return {
    cluster: status.cluster,
    acknowledge: status.acknowledge,
    partitions: status.partitions.map(({ partition, leader, term, committed, blocked, digestIndex, joint, nodes }) => ({
      partition,
      leader: leader === '' ? null : leader,
      term,
      committed: committed ?? null,
      ...(blocked === undefined ? {} : { blocked }),
      digestIndex,
      joint: joint ?? null,
      nodes: nodes.map((node) => nodeJson(node, nodes)),
    })),
    ...(status.clocks === undefined ? {} : { clocks: status.clocks }),
    attention: attention(status),
  };
}

function nodeJson(node: NodeStatus, nodes: readonly NodeStatus[]): unknown {
  const { id, version, isProtected, role, last, applied, digest, storage, isCutOff } = node;
  const lag = lagOf(node, nodes);
  const disk = storage === undefined ? null : { ...storage, claim: storage.claim ?? null };
  const contact = isCutOff ? { isCutOff } : {};
  return { id, version: version ?? null, isProtected: isProtected ?? null, role, last, applied, lag, digest, storage: disk, ...contact };
}

export function statusText(status: ClusterStatus): string {
  const lines = [`cluster ${status.cluster}${versionText(status)}`, ...unprotectedText(status)];
  for (const { partition, leader, term, committed, blocked, digestIndex, joint, nodes } of status.partitions) {
    const known = committed === undefined ? 'unknown, no quorum' : String(committed);
    lines.push('', `partition ${partition}   leader ${leader === '' ? 'none' : leader}   term ${term}   committed offset ${known}`);
    if (blocked !== undefined) lines.push(`NOTHING COMMITS: ${BLOCKED[blocked]}`);
    if (joint !== undefined) lines.push(`joint membership: from ${joint.outgoing.join(', ')} to ${joint.voters.join(', ')}`);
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
  }
  const words = attention(status);
  if (words.length > 0) lines.push('', ...words.map((word) => `! ${word}`));
  return lines.join('\n');
}

/** Of all nodes that answered: one version, or that of each node while they differ. */
function versionText({ partitions }: ClusterStatus): string {
  const nodes = partitions[0]?.nodes.filter(({ role }) => role !== 'unreachable') ?? [];
  const versions = nodes.map(({ version }) => version ?? FIRST_RELEASE);
  if (new Set(versions).size <= 1)
    return versions
      .slice(0, 1)
      .map((version) => `   version ${version}`)
      .join('');
  return `   versions: ${nodes.map(({ id }, at) => `${id} ${versions[at]}`).join(', ')}`;
}

/** No `attention`: many clusters are meant to be so, and scripts go by the exit status of `--check`. */
function unprotectedText({ partitions }: ClusterStatus): string[] {
  const open = (partitions[0]?.nodes ?? []).filter(({ isProtected }) => isProtected === false).map(({ id }) => id);
  return open.length === 0 ? [] : [`UNPROTECTED: other machines need no certificate to read and write at ${open.join(', ')}`];
}

function nodeRow({ id, role, last, applied, digest, storage }: NodeStatus): string[] {
  if (storage === undefined) return [id, role, '', '', '', '', '', ''];
  const disk = [bytesAmount(storage.logBytes), snapshotText(storage.snapshotIndex), bytesAmount(storage.freeBytes)];
  return [id, role === 'leader' ? 'LEADER' : role, String(last), String(applied), ...disk, digest.slice(0, DIGEST_DIGITS)];
}

function snapshotText(index: number): string {
  return index === 0 ? 'none' : String(index);
}

/** What a concern is about: `ledgerline doctor` knows what each of them means. */
type Topic =
  | 'acknowledge'
  | 'entries-lost'
  | 'unreachable'
  | 'cut-off'
  | 'blocked'
  | 'damage'
  | 'unclear-end'
  | 'disk-full'
  | 'states-differ'
  | 'histories-differ'
  | 'clock';

/** Something that an operator should look after. */
export interface Concern {
  readonly topic: Topic;
  readonly words: string;
}

/** One sentence for each thing that an operator should look after. Empty if all is well. */
export function attention(status: ClusterStatus): string[] {
  return [...new Set(concernsOf(status).map(({ words }) => words))];
}

export function concernsOf(status: ClusterStatus): Concern[] {
  const found: Concern[] = [];
  const say = (topic: Topic, ...sentences: readonly string[]) => void found.push(...sentences.map((words) => ({ topic, words })));
  if (status.acknowledge === 'received')
    say(
      'acknowledge',
      'ACKNOWLEDGE: RECEIVED: transactions are acknowledged before the disks have them; a crash or power cut can lose them',
    );
  for (const each of status.partitions) {
    const { partition, nodes, digestIndex } = each;
    const where = status.partitions.length > 1 ? `, partition ${partition}` : '';
    say('entries-lost', ...lostEntries(each));
    // Full disks are reported with their nodes.
    if (each.blocked === 'not-acknowledged') say('blocked', `partition ${partition} commits nothing: ${BLOCKED[each.blocked]}`);
    for (const node of nodes) found.push(...nodeConcerns(node, { name: `${node.id}${where}`, leader: each.leader }));
    const digests = new Set(nodes.map(({ digest }) => digest).filter((digest) => digest !== ''));
    if (digests.size > 1)
      say(
        'histories-differ',
        `partition ${partition}: the nodes' histories differ at index ${digestIndex}: stop writing and keep all disks`,
      );
  }
  if (status.clocks !== undefined) say('clock', ...clockAttention(status.clocks));
  return found;
}

/** Why a partition with a leader commits nothing. */
export const BLOCKED = {
  'no-space': 'too few voters have free disk space',
  'not-acknowledged': 'the disks of a majority do not acknowledge writes',
} as const;

function nodeConcerns(node: NodeStatus, { name, leader }: { readonly name: string; readonly leader: string }): Concern[] {
  const { id, storage, refusal } = node;
  if (storage === undefined) {
    if (refusal !== undefined) return [{ topic: 'unreachable', words: `${id}: cannot be asked: ${refusal}` }];
    return [{ topic: 'unreachable', words: id === leader ? `${name}: leads, but cannot be reached from here` : `${id}: unreachable` }];
  }
  const found: Concern[] = [];
  if (node.isCutOff) found.push({ topic: 'cut-off', words: `${name}: cut off from the leader, so it does not count towards the quorum` });
  const lost = storage.damage.filter((range) => range.lost !== undefined).length;
  const first = storage.damage.find((range) => range.lost === undefined);
  if (first !== undefined) {
    const ranges = storage.damagedRanges - lost === 1 ? '1 range' : `${storage.damagedRanges - lost} ranges`;
    const where = `entries ${first.from} to ${first.to}, ${first.file} at byte ${first.position}: ${first.why}`;
    found.push({ topic: 'damage', words: `${name}: log damaged, repairing ${ranges} (first: ${where})` });
  }
  // Not said of a log with lost entries: their own sentence says enough.
  if (storage.claim !== undefined && lost === 0) {
    const { index, term } = storage.claim;
    const words = `${name}: the end of its log is unclear up to index ${index}, term ${term}: it cannot become leader until the other voters have settled that: start all of them`;
    found.push({ topic: 'unclear-end', words });
  }
  if (storage.isFull)
    found.push({ topic: 'disk-full', words: `${node.id}: disk full, read-only (${bytesAmount(storage.freeBytes)} free)` });
  if (storage.diverged.length > 0) {
    const words = `${name}: its state differs from that of ${storage.diverged.join(', ')}: see ledgerline snapshot list`;
    found.push({ topic: 'states-differ', words });
  }
  return found;
}
