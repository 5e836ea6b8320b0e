// A data directory on the real file system, as a node with an archive leaves it: a compacted log, two thin snapshots,
// a key index, and no complete snapshot.
import { createHash } from 'node:crypto';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PacedWriter } from '../../../../consensus/node/snapshots/paced-writer.ts';
import type { KeyIndex, KeyStore } from '../../../../consensus/ports/key-index.ts';
import { stateRecords } from '../../../../consensus/ports/snapshot-records.ts';
import type { SnapshotStores } from '../../../../consensus/ports/snapshot-store.ts';
import type { StatePair } from '../../../../consensus/ports/state-store.ts';
import { defined } from '../../../../consensus/vocabulary/assert.ts';
import { encodeBatch } from '../../../../consensus/vocabulary/batch.ts';
import type { Entry, NodeId } from '../../../../consensus/vocabulary/types.ts';
import { openDataDirectory } from '../../../../log/data-directory.ts';
import { nodeDisk } from '../../../../log/disk/node-disk.ts';
import { NodeKeyIndex } from '../../../../log/keys/node-key-index.ts';
import { openLevelKeyIndex } from '../../../../log/level/level-key-index.ts';
import { snapshotName } from '../../../../log/snapshots/snapshot-format.ts';
import { openSnapshotStore } from '../../../../log/snapshots/snapshot-store.ts';
import { packKeys } from '../../../support/key-rows.ts';
import { hashedKeys, runOptions } from '../../../support/key-runs.ts';
import { baseAt, entryAfter, SIZES } from '../../../support/log-fixture.ts';
import { partitionContext } from '../../../support/partition-context.ts';
import { idOf, submission } from '../../../support/submissions.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';
import { GENESIS, type Id, incarnationOf, SmallRaft } from './lost-cluster.ts';

/** The indexes of the two thin snapshots, and of the last entry. */
export const [OLDER, NEWER, LAST] = [20, 30, 40];
/** Enough for several records of keys, and several blocks in each run. */
const KEYS_PER_OFFSET = 300;

/** After the leader's no-op, each entry has 3,000 bytes and one transaction, with the last key of its offset. */
export const LOG: readonly Entry[] = (() => {
  const { log } = new SmallRaft().nodes.n1;
  for (let offset = 1; offset < LAST; offset++) {
    const { id } = defined(hashedKeys(offset * KEYS_PER_OFFSET, offset * KEYS_PER_OFFSET)[0], 'a key');
    const payload = encodeBatch([submission({ key: { kind: 'named', id }, bytes: Buffer.alloc(2956, offset) })]);
    log.push(entryAfter(log.at(-1), { term: 1, payload }));
  }
  return log;
})();

function entryAt(index: number): Entry {
  return defined(LOG[index - 1], 'an entry');
}

export function offsetAt(index: number): number {
  return index === 0 ? 0 : baseAt(entryAt(index)).nextOffset - 1;
}

const KEYS = hashedKeys(1, offsetAt(LAST) * KEYS_PER_OFFSET).map(({ id, record }) => ({
  id,
  record: { ...record, offset: Math.ceil(record.offset / KEYS_PER_OFFSET) },
}));

/** Flushes the keys of the entries after `after`, up to `through`. */
function putKeys(index: KeyStore, { after, through }: { readonly after: number; readonly through: number }): Promise<void> {
  return index.put(1, packKeys(KEYS.slice(offsetAt(after) * KEYS_PER_OFFSET, offsetAt(through) * KEYS_PER_OFFSET)), offsetAt(through));
}

/**
 * Writes the key index of a data directory. LevelDB gets the keys up to entry `inLevel`, and each element of `flushes`
 * ends one run. The disk appears to be too full for a merge or a migration, so the files stay as they are written.
 */
export async function writeKeyIndex(
  data: string,
  { inLevel = 0, flushes }: { inLevel?: number; flushes: readonly number[] },
): Promise<void> {
  const level = await openLevelKeyIndex(join(data, 'key-index'));
  if (inLevel > 0) await putKeys(level, { after: 0, through: inLevel });
  await level.raiseFormat(2);
  await level.close();
  if (flushes.length === 0) return;
  const index = await openKeyIndex(data);
  for (const [at, through] of flushes.entries()) await putKeys(index, { after: flushes[at - 1] ?? inLevel, through });
  await index.close();
}

/** Writes the key index of a history that has other keys after entry `sharedThrough`. */
export async function writeForeignKeyIndex(data: string, sharedThrough: number): Promise<void> {
  await writeKeyIndex(data, { flushes: [sharedThrough] });
  const index = await openKeyIndex(data);
  await index.put(
    1,
    packKeys([{ id: idOf(1), record: { offset: offsetAt(sharedThrough + 1), content: idOf(0), isVoid: false } }]),
    offsetAt(LAST),
  );
  await index.close();
}

export function openKeyIndex(data: string): Promise<NodeKeyIndex> {
  const options = runOptions(nodeDisk(), { path: join(data, 'key-index'), freeBytes: async () => 0 });
  return NodeKeyIndex.open({ ...options, onMigrated: () => undefined });
}

interface SurvivorOptions {
  readonly id?: Id;
  readonly lastIndex?: number;
  readonly thin?: readonly number[];
  readonly compactTo?: number;
}

/** Writes the log and the thin snapshots, but no key index. */
export async function writeSurvivor(path: string, options: SurvivorOptions = {}): Promise<void> {
  const { id = 'n1', lastIndex = LAST, thin = [OLDER, NEWER], compactTo = OLDER } = options;
  const newIncarnation = (): string => incarnationOf(id);
  const directory = await openDataDirectory({ disk: nodeDisk(), path, nodeId: id as NodeId, newIncarnation, ...SIZES });
  await directory.saveGenesis(GENESIS);
  await directory.raiseFormat(2);
  const storage = await directory.openPartition(1);
  await storage.saveHardState({ term: 1, votedFor: undefined });
  for (let at = 0; at < lastIndex; at += 2) await storage.append(LOG.slice(at, at + 2));
  const snapshots = await directory.openSnapshots(1);
  for (const index of thin) await takeSnapshot(index, snapshots);
  if (compactTo > 0) await storage.compact(compactTo);
  await directory.close();
}

/** The file that a node writes for a complete snapshot of this entry. `scratch` must not exist. */
export async function completeSnapshotOfNode(index: number, scratch: string): Promise<Buffer> {
  await mkdir(scratch);
  await writeKeyIndex(scratch, { flushes: [index] });
  const keyIndex = await openKeyIndex(scratch);
  await takeSnapshot(index, await openSnapshotStore({ disk: nodeDisk(), directory: scratch, partition: 1 }), keyIndex);
  await keyIndex.close();
  return readFile(join(scratch, snapshotName(index)));
}

/** Uses the node's writer. The snapshot is thin unless there is a key index. */
async function takeSnapshot(index: number, snapshots: SnapshotStores, keyIndex?: KeyIndex): Promise<void> {
  // Time advances faster than the rate limit needs, so the writer never pauses.
  let now = 0;
  const timers = Object.assign(new VirtualTime(), { monotonic: () => (now += 1000) });
  const context = partitionContext({ snapshots, timers, ...(keyIndex && { keyIndex }) });
  const header = { ...baseAt(entryAt(index)), partition: 1, timestamp: entryAt(index).timestamp };
  const allocation = defined(context.space.setAside(0, 'snapshot'), 'an allocation');
  const writer = await PacedWriter.create(context, {
    header: keyIndex === undefined ? { ...header, isThin: true } : header,
    allocation,
    check: () => undefined,
  });
  await writer.add('tables', Buffer.from(`tables at ${index}`));
  if (keyIndex !== undefined) await writer.addNamedKeys();
  // The older snapshot has an empty state, so its keys are its last section.
  for await (const record of stateRecords(pairs(index - OLDER))) await writer.add('state', record);
  await writer.finish();
}

async function* pairs(count: number): AsyncGenerator<StatePair> {
  for (let at = 0; at < count; at++) yield { key: Uint8Array.of(at), value: Buffer.alloc(120_000, at) };
}

/** Flips one bit. A negative position counts from the end of the file. */
export async function flipBit(path: string, position: number): Promise<void> {
  const bytes = await readFile(path);
  const at = position < 0 ? bytes.length + position : position;
  bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
  await writeFile(path, bytes);
}

/** A digest of the names and contents of all files under a directory. */
export async function digestOfTree(directory: string): Promise<string> {
  const hash = createHash('sha256');
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  for (const path of files.sort()) hash.update(path).update(await readFile(path));
  return hash.digest('hex');
}
