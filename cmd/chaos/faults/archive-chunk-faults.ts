// Faults that delete or corrupt one chunk of partition 1 in the archive. The nodes must upload it again if they have
// its entries, and otherwise report the loss. A chunk that they do not repair is put back, so no history is destroyed.
import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { openArchive } from '../../../log/archive/archive.ts';
import { ignoreDamage } from '../../../log/archive/archive-errors.ts';
import type { ArchivedPartition, Chunk } from '../../../log/archive/archive-types.ts';
import { CHUNKS, objectName } from '../../../log/archive/numbered-objects.ts';
import { FileStore } from '../../../log/archive/stores/file-store.ts';
import { now } from '../record/calls.ts';
import { ARCHIVE_MS, archiveHealthy, padLog, reportedFailure } from './archive-steps.ts';
import { type Fault, type FaultContext, type FaultOutcome, RecoveryError } from './fault.ts';
import { control, firstIndexes, holdFor, ignored, noEffect, observe } from './node-steps.ts';
import { flip } from './segment-damage.ts';

/** A chunk that a node had verified just before its loss proves nothing, so the fault takes another one. */
const ATTEMPTS_MAX = 4;

/** Opens the archive once it is healthy. */
async function openChunks(context: FaultContext): Promise<ArchivedPartition> {
  await archiveHealthy(context);
  const path = control(context, 'archive').volume;
  return defined(await openArchive(await FileStore.open({ url: path, path }, { isReadOnly: true })), 'the archive').partition(1);
}

/** Like `observe`, but also grows the log, so that the nodes compact it soon at any rate of the load. */
function observeCompacting<T>(context: FaultContext, find: () => Promise<T | undefined>): Promise<T | undefined> {
  return observe(context, ARCHIVE_MS, async () => {
    await padLog(context);
    return find();
  });
}

/** Deletes or corrupts a chunk. Disposing of the result puts it back, unless a node has repaired it. */
async function damage(context: FaultContext, chunks: ArchivedPartition, { number }: Chunk, how: 'deleted' | 'corrupted') {
  const { volume } = control(context, 'archive');
  const file = join(volume, objectName(CHUNKS, { partition: 1, number }));
  const original = await readFile(file);
  await (how === 'deleted' ? rm(file) : flip(file, [context.random.integer(0, original.length - 1)]));
  const isRepaired = async (): Promise<boolean> => (await chunks.chunk(number).catch(ignoreDamage)) !== undefined;
  return {
    isRepaired,
    async [Symbol.asyncDispose]() {
      if (await isRepaired()) return;
      await writeFile(`${volume}.chunk`, original);
      await rename(`${volume}.chunk`, file);
    },
  };
}

async function damageRecentChunk(context: FaultContext, how: 'deleted' | 'corrupted'): Promise<FaultOutcome> {
  const chunks = await openChunks(context);
  const isInAllLogs = ({ base }: Chunk): boolean => firstIndexes(context).every((first) => first > 0 && first <= base.index + 1);
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
    const chunk = await observe(context, ARCHIVE_MS, async () => {
      // The newest chunk could not be put back, because a node may upload a longer one under its number.
      const number = (await chunks.lastChunkNumber()) - 1;
      const found = number > 0 ? await chunks.chunk(number) : undefined;
      return found !== undefined && isInAllLogs(found) ? found : undefined;
    });
    if (chunk === undefined) break;
    if (attempt === 1) context.begin({ victims: [], description: `${how} a recent chunk of the archive` });
    await using damaged = await damage(context, chunks, chunk, how);
    await holdFor(context, { ms: context.holdMs, since: now() });
    if (!isInAllLogs(chunk) && !(await damaged.isRepaired())) continue;
    const isCompacted = (): boolean => Math.min(...firstIndexes(context)) > chunk.base.index + 1;
    await observeCompacting(context, async () => isCompacted() || (await damaged.isRepaired()) || undefined);
    const name = `the ${how} chunk ${chunk.number}`;
    if (await damaged.isRepaired()) return { tookEffect: true, evidence: `a node uploaded ${name} again` };
    if (isCompacted()) throw new RecoveryError(`all nodes compacted entries of ${name} without repairing it`);
    return ignored(`the nodes neither repaired ${name} nor compacted its entries`);
  }
  return noEffect('no chunk of the archive stayed in the logs of all nodes');
}

const LOST_CHUNK: Fault = {
  name: 'archive-lost-chunk',
  summary: 'Deletes a chunk of the archive whose entries the nodes still have, and grows the log.',
  proof: 'A node uploads the chunk again, before compaction deletes the last copy.',
  needs: ['archive'],
  holdMs: [1_000, 3_000],
  overheadMs: 2_500,
  inject: (context) => damageRecentChunk(context, 'deleted'),
};

const CORRUPT_CHUNK: Fault = {
  ...LOST_CHUNK,
  name: 'archive-corrupt-chunk',
  summary: 'Flips a bit in a chunk of the archive whose entries the nodes still have, and grows the log.',
  inject: (context) => damageRecentChunk(context, 'corrupted'),
};

/** The newest chunk that no log overlaps, except for the last one. An audit finds its loss soonest. */
async function compactedChunk(context: FaultContext, chunks: ArchivedPartition): Promise<Chunk | undefined> {
  const firstIndex = Math.min(...firstIndexes(context));
  for (let next = await chunks.lastChunkNumber(); next > 1 && firstIndex > 1; next--) {
    const head = await chunks.chunkHead(next);
    if (head !== undefined && head.base.index < firstIndex) return chunks.chunk(next - 1);
  }
  return undefined;
}

const LOST_HISTORY: Fault = {
  name: 'archive-lost-history',
  summary: 'Deletes a chunk of the archive whose entries all nodes have compacted, and later puts it back.',
  proof: 'A node reports a failure of the archive, until the chunk is back.',
  needs: ['archive'],
  holdMs: [1_000, 8_000],
  overheadMs: 6_000,
  async inject(context) {
    const chunks = await openChunks(context);
    const chunk = await observeCompacting(context, () => compactedChunk(context, chunks));
    if (chunk === undefined) return noEffect('the nodes did not compact their logs');
    context.begin({ victims: [], description: 'deleted the only copy of a chunk of the archive' });
    let failure: string | undefined;
    {
      await using _damaged = await damage(context, chunks, chunk, 'deleted');
      failure = await reportedFailure(context);
      if (failure === undefined) throw new RecoveryError(`no node reported the loss of chunk ${chunk.number}`);
      await holdFor(context, { ms: context.holdMs, since: now() });
    }
    context.end();
    await archiveHealthy(context);
    return { tookEffect: true, evidence: `${failure}, until chunk ${chunk.number} was back` };
  },
};

export const CHUNK_FAULTS: readonly Fault[] = [LOST_CHUNK, CORRUPT_CHUNK, LOST_HISTORY];
