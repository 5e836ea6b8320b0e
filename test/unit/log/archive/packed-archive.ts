// Packs a sample archive with the real writer, and reads it as a node does.
import assert from 'node:assert/strict';
import type { Entry } from '../../../../consensus/vocabulary/types.ts';
import type { Archive } from '../../../../log/archive/archive-types.ts';
import { objectName, PACKS } from '../../../../log/archive/numbered-objects.ts';
import { type JobContext, PACK_LIMITS, type PackedService, type PackerEvent } from '../../../../log/archive/pack/pack-job.ts';
import { PackWriter } from '../../../../log/archive/pack/pack-writer.ts';
import { ArchiveHistory, type ArchiveHistoryOptions } from '../../../../log/archive/read/archive-history.ts';
import { ChunkCache } from '../../../../log/archive/read/chunk-cache.ts';
import { emptyBase } from '../../../../log/format/log-end.ts';
import { CLUSTER } from './sample-archive.ts';

/** A pack has ten chunks, and a block has four entries. */
export const LIMITS = { ...PACK_LIMITS, chunksMax: 10, chunksMin: 3, blockEntries: 4 };

export function packName(number: number): string {
  return objectName(PACKS, { partition: 1, number });
}

/** A history with empty caches. `skipped` has the messages of the derived objects that it could not use. */
export function readerOf(archive: Archive, options: Partial<ArchiveHistoryOptions> = {}) {
  const clock = { ms: 0 };
  const skipped: string[] = [];
  const history = new ArchiveHistory({
    partition: 1,
    cluster: CLUSTER,
    cache: new ChunkCache({ bytesMax: 128 << 20, now: () => clock.ms }),
    openOwn: async () => archive,
    earlier: [],
    openEarlier: () => assert.fail('there is no earlier archive'),
    onSkipped: (_, { message }) => skipped.push(message),
    balancesTransactionsMin: 5,
    ...options,
  });
  const readAll = async (to: number): Promise<Entry[]> => {
    const entries: Entry[] = [];
    while (entries.length < to) entries.push(...(await history.read({ from: entries.length + 1, to, bytesMax: 1000 })));
    return entries;
  };
  return { history, clock, skipped, readAll };
}

/** Writes all packs that are due on a node whose log is compacted up to `baseIndex`. Returns the chunks of each. */
export async function pack(
  archive: Archive,
  { baseIndex = Number.POSITIVE_INFINITY, nextOffset = 1, limits = LIMITS, lostThrough = 0 } = {},
): Promise<number[]> {
  const partition = archive.partition(1);
  const events: PackerEvent[] = [];
  const context: JobContext = {
    limits,
    lostThrough,
    archive: partition,
    history: readerOf(archive).history,
    service: { logBase: () => ({ ...emptyBase(), index: baseIndex, nextOffset }) } as PackedService,
    checkIdentity: () => archive.checkIdentity(),
    pause: async () => undefined,
    observe: (event) => events.push(event),
  };
  const end = { number: await partition.lastChunkNumber(), last: emptyBase() };
  const writer = new PackWriter();
  while (await writer.maybeWrite(context, end));
  return events.flatMap((event) => (event.kind === 'pack-uploaded' ? event.chunks : []));
}
