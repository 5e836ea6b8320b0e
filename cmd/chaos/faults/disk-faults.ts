// Faults that corrupt, destroy and fill the disk of one node of a local cluster.
import { existsSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type ErrorCode, LedgerlineError, type MembersChange } from '@ledgerline/client';
import { KEY_INDEX_DIRECTORY } from '../../../log/level/directories.ts';
import { now } from '../record/calls.ts';
import { sampleKeys } from '../workloads/key-sample.ts';
import { padLog } from './archive-steps.ts';
import { type Fault, type FaultContext, RecoveryError } from './fault.ts';
import {
  chooseVictim,
  control,
  firstIndexes,
  holdFor,
  ignored,
  listed,
  noEffect,
  observe,
  PROBE_MS,
  PROOF_MS,
  responding,
} from './node-steps.ts';
import { entriesVerifiedAtStartup, flip } from './segment-damage.ts';

/** The maximum number of entries that bit-rot corrupts. */
const CORRUPT_ENTRIES_MAX = 3;
/** A new segment has nothing to corrupt, and compaction can delete the corruption. The node is then killed again. */
const CORRUPTION_ATTEMPTS_MAX = 8;
/** Covers the restart, the scrub and the repair, on an overloaded machine. */
const REPAIR_MS = 120_000;
/** Before each attempt, bit-rot waits at most this long for the load to add this many entries. */
const FRESH_ENTRIES = { count: 5, limitMs: 3_000 };
/** An operator retries a replacement after these errors. Most mean that the new node is still starting. */
const TRANSIENT: readonly ErrorCode[] = [
  'MEMBER_UNREACHABLE',
  'CHANGE_UNDER_WAY',
  'QUORUM_AT_RISK',
  'NO_QUORUM',
  'UNREACHABLE',
  'OVERLOADED',
  'DEADLINE',
];
const REPLACEMENT_RETRY_MS = 100;
/** Late in a long run, a node needs a snapshot with hundreds of thousands of keys. */
const REPLACEMENT_MS = 180_000;

/** Waits for the node to apply a few more entries. Returns its applied index, up to which all entries are committed. */
async function appliedUnderLoad(context: FaultContext, node: string): Promise<number> {
  const applied = () => context.monitor.nodes().find(({ id }) => id === node)?.applied ?? 0;
  const goal = applied() + FRESH_ENTRIES.count;
  await observe(context, FRESH_ENTRIES.limitMs, () => applied() >= goal || undefined);
  return applied();
}

/** Flips bits in committed entries that the peers still have: one of a sealed segment, or a few of the newest. */
async function corrupt(context: FaultContext, node: string, committed: number): Promise<{ indexes: number[]; where: string }> {
  const { random } = context;
  const directory = control(context, 'disks').dataDirectory(node);
  const range = { from: Math.max(...firstIndexes(context)), to: committed };
  const sealed = random.chance(0.5) ? await entriesVerifiedAtStartup(directory, { segments: 'sealed', ...range }) : [];
  // The scrubber could find a second entry long after the first, when the next fault has begun.
  const entries = sealed.length > 0 ? [random.pick(sealed)] : await entriesVerifiedAtStartup(directory, { segments: 'newest', ...range });
  const chosen = random.shuffle(entries).slice(0, random.integer(1, CORRUPT_ENTRIES_MAX));
  for (const { file, position, bytes } of chosen) await flip(file, [position + random.integer(0, bytes - 1)]);
  const indexes = chosen.map(({ index }) => index).sort((left, right) => left - right);
  return { indexes, where: sealed.length > 0 ? 'a sealed segment' : 'its newest segment' };
}

/** Waits until the node has repaired its log, or has compacted the corrupt entries instead. */
function awaitRepair(context: FaultContext, node: string, indexes: readonly number[]): Promise<'repaired' | 'compacted' | undefined> {
  return observe(context, REPAIR_MS, async () => {
    const { damage = [], repairedRanges = 0, firstIndex = 0 } = (await context.monitor.probe(node, PROBE_MS)).storage ?? {};
    if (repairedRanges > 0) return 'repaired';
    // The peers have compacted the entries meanwhile, so the corruption remains until this node does too.
    if (context.target.controls.archive !== undefined && damage.some(({ lost }) => lost !== undefined)) await padLog(context);
    return indexes.every((index) => index < firstIndex) ? 'compacted' : undefined;
  });
}

const BIT_ROT: Fault = {
  name: 'bit-rot',
  summary: 'Kills a node, flips bits in old or recent committed entries of its log, and restarts it.',
  proof: 'The node reports that it has repaired corrupt entries from its peers.',
  needs: ['processes', 'disks'],
  holdMs: [200, 3_000],
  overheadMs: 2_000,
  async inject(context) {
    const { monitor, signal } = context;
    const processes = control(context, 'processes');
    const { victim, title } = await chooseVictim(context);
    for (let attempt = 1; attempt <= CORRUPTION_ATTEMPTS_MAX; attempt++) {
      const committed = await appliedUnderLoad(context, victim);
      if (attempt === 1) context.begin({ victims: [victim], description: `flipped bits in the log of ${title}` });
      await processes.kill(victim);
      const since = now();
      if ((await responding(context, [victim])).length > 0) return noEffect(`${victim} still responded after the kill`);
      const { indexes, where } = await corrupt(context, victim, committed);
      await holdFor(context, { ms: context.holdMs, since });
      await processes.start(victim);
      const [result] = await Promise.all([awaitRepair(context, victim, indexes), monitor.recovered(signal)]);
      if (indexes.length === 0 || result === 'compacted') continue;
      const corrupted = `${indexes.length === 1 ? 'entry' : 'entries'} ${listed(indexes.map(String))} in ${where}`;
      if (result === undefined) return ignored(`${victim} reported no repair of the corrupt ${corrupted}`);
      return { tookEffect: true, evidence: `${victim} detected the corrupt ${corrupted}, and repaired its log from its peers` };
    }
    return noEffect(`${victim} had no committed entry to corrupt, or compacted it before a repair`);
  },
};

/** Commits the change, and waits until every partition has converged on it, as `ledgerline members replace` does. */
async function changeMembers(context: FaultContext, change: Extract<MembersChange, { kind: 'replace' }>): Promise<void> {
  const { ledger, signal } = context;
  let obstacle = '';
  let isCommitted = false;
  const isConverged = await observe(context, REPLACEMENT_MS, async () => {
    try {
      if (!isCommitted) await ledger.changeMembers(change, { signal });
      isCommitted = true;
      const { intended, stragglers } = await ledger.members({ signal });
      if (intended.voters.includes(change.by.id) && stragglers.length === 0) return true;
      obstacle = 'it did not become a voter in every partition';
    } catch (error) {
      if (!LedgerlineError.is(error) || !TRANSIENT.includes(error.code)) throw error;
      obstacle = error.message;
    }
    await holdFor(context, { ms: REPLACEMENT_RETRY_MS, since: now() });
    return undefined;
  });
  if (!isConverged) throw new RecoveryError(`${change.by.id} did not replace ${change.id} within ${REPLACEMENT_MS / 1000} s: ${obstacle}`);
}

const LOST_DISK: Fault = {
  name: 'lost-disk',
  summary: 'Kills a node, deletes its data, and replaces it with a new, empty node.',
  proof: 'The node stops responding, and the new node becomes a voter and catches up.',
  needs: ['processes', 'disks'],
  holdMs: [200, 3_000],
  overheadMs: 3_000,
  async inject(context) {
    const { monitor, signal } = context;
    const disks = control(context, 'disks');
    const { victim, title } = await chooseVictim(context);
    context.begin({ victims: [victim], description: `deleted the data of ${title}, and replaced the node` });
    await control(context, 'processes').kill(victim);
    const since = now();
    if ((await responding(context, [victim])).length > 0) return noEffect(`${victim} still responded after the kill`);
    await holdFor(context, { ms: context.holdMs, since });
    // From here on the replacement completes even after an abort: healing cannot restart a node that has no data.
    const finishing = { ...context, signal: new AbortController().signal };
    const directory = disks.dataDirectory(victim);
    for (const name of await readdir(directory)) await rm(join(directory, name), { recursive: true });
    const { id, peer, client } = await disks.startReplacement(victim);
    try {
      await changeMembers(finishing, { kind: 'replace', id: victim, by: { id, peerAddress: peer, clientAddress: client } });
    } finally {
      disks.forget(victim);
    }
    await monitor.recovered(signal);
    const { applied } = await monitor.probe(id, PROBE_MS);
    return {
      tookEffect: true,
      evidence: `${victim} was removed, and the new voter ${id} caught up from an empty disk to index ${applied}`,
    };
  },
};

const LOST_KEY_INDEX: Fault = {
  name: 'lost-key-index',
  summary: 'Kills a node, deletes its index of idempotency keys, restarts it, and makes it the leader.',
  proof: 'The node rebuilds the index, and as the leader finds a sample of the earlier keys.',
  needs: ['processes', 'disks'],
  holdMs: [200, 3_000],
  overheadMs: 2_500,
  async inject(context) {
    const { ledger, monitor, signal } = context;
    const processes = control(context, 'processes');
    const { victim, title } = await chooseVictim(context);
    context.begin({ victims: [victim], description: `deleted the key index of ${title}` });
    await processes.kill(victim);
    const since = now();
    if ((await responding(context, [victim])).length > 0) return noEffect(`${victim} still responded after the kill`);
    const directory = join(control(context, 'disks').dataDirectory(victim), KEY_INDEX_DIRECTORY);
    await rm(directory, { recursive: true });
    await holdFor(context, { ms: context.holdMs, since });
    await processes.start(victim);
    await monitor.recovered(signal);
    // Only the leader's index detects a retry.
    const leads = await observe(context, REPLACEMENT_MS, async () => {
      await ledger.transferLeadership({ partition: 1, to: victim, signal }).catch(() => undefined);
      return (await monitor.probe(victim, PROBE_MS)).role === 'leader' || undefined;
    });
    if (!leads || !existsSync(directory)) return ignored(`${victim} did not become the leader with a new key index`);
    const { found, forgotten } = await sampleKeys(ledger, { partition: 1, signal });
    if (forgotten.length > 0) throw new RecoveryError(`${victim} has forgotten the keys of the offsets ${forgotten.join(', ')}`);
    return { tookEffect: true, evidence: `${victim} rebuilt its key index, became the leader, and found all ${found} sampled keys` };
  },
};

const FULL_DISK: Fault = {
  name: 'full-disk',
  summary: "Fills the file system of a node's data directory, and then frees the space.",
  proof: 'The node reports that its disk is full.',
  needs: ['volumes'],
  holdMs: [1_500, 8_000],
  overheadMs: 800,
  async inject(context) {
    const volumes = control(context, 'volumes');
    const { victim, title } = await chooseVictim(context);
    context.begin({ victims: [victim], description: `filled the disk of ${title}` });
    await volumes.fill(victim);
    const since = now();
    const isFull = await observe(
      context,
      PROOF_MS,
      () => context.monitor.nodes().find(({ id }) => id === victim)?.storage?.isFull || undefined,
    );
    await holdFor(context, { ms: context.holdMs, since });
    await volumes.free(victim);
    return isFull ? { tookEffect: true, evidence: `${victim} reported a full disk` } : ignored(`${victim} never reported a full disk`);
  },
};

export const DISK_FAULTS: readonly Fault[] = [BIT_ROT, LOST_DISK, LOST_KEY_INDEX, FULL_DISK];
