// The files on which every case of the table runs: the old cluster's archive with the offsets 1 to 4, a backup of it,
// and an empty location for the new archive. They are built once, and copied to the same paths before each case.
import assert from 'node:assert/strict';
import { existsSync, statSync } from 'node:fs';
import { cp, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import type { TestContext } from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { Notices } from '../../../../log/archive/notices.ts';
import { openStore } from '../../../../log/archive/stores/open-store.ts';
import { saveBackup } from '../../../../log/backup/saving.ts';
import { nodeDisk } from '../../../../log/disk/node-disk.ts';
import { emptyBase } from '../../../../log/format/log-end.ts';
import { readOrigin } from '../../../../log/identity/backup-markers-file.ts';
import { commandInProcess, temporaryDirectory } from '../../../support/processes.ts';
import { regularArchive } from '../../log/archive/restore/saved-archive.ts';
import { CLUSTER, commit } from '../../log/backup/fake-cluster.ts';

/** The chart needs the name of a pod, and the other entry points accept it. */
export const NODE = 'next-0';
/** The data directory. It is where a bundle has it, on a machine whose root is `root`. */
export const DATA = 'root/var/lib/ledgerline';
/** Enough for one in each period of the longest wait. */
const PAYMENTS_MAX = 10;

export type World = Awaited<ReturnType<typeof buildWorld>>;

export async function buildWorld(scope: TestContext) {
  const saved = await regularArchive(scope, { entries: 2, isOriginal: true });
  const templates = await temporaryDirectory(scope);
  const path = (name: string) => join(saved.directory, name);
  const url = (name: string) => pathToFileURL(path(name)).href;
  const copy = (from: string, to: string) => cp(from, to, { recursive: true });
  const { data, partitions } = await saveBackup({
    disk: nodeDisk(),
    path: path('backup'),
    source: Object.assign(saved.cluster, { ownArchive: async () => ({ settings: { url: url('archive') }, earlier: [] }) }),
    newIncarnation: () => 'f'.repeat(32),
    now: () => saved.cluster.now,
    lock: async () => async () => undefined,
    pause: async () => undefined,
    onEvent: () => undefined,
  });
  const lastCommitTime = saved.cluster.log(1).at(-1)?.timestamp ?? assert.fail('no entry');
  await mkdir(path('next'));
  await writeFile(path('archive.key'), 'ab'.repeat(32));
  await copy(saved.directory, join(templates, 'start'));
  for (let payment = 1; payment <= PAYMENTS_MAX; payment++) {
    commit(saved.cluster, { count: 1, second: 2 + payment });
    await saved.save();
    await copy(path('archive'), join(templates, `payment-${payment}`));
  }
  const earlier = [{ url: url('archive'), cluster: CLUSTER, through: [emptyBase()], restoredOffsets: [4] }];
  const successor = await regularArchive(scope, { entries: 3, clusterId: 'e'.repeat(64), earlier });
  const noticesIn = async (name: string) =>
    (await Notices.open(await openStore({ url: url(name) }, { env: {}, isReadOnly: false }), [undefined])) ?? assert.fail('no archive');
  let payments = 0;
  return {
    ...{ path, url, lastCommitTime, flip: saved.flip },
    backupSegment: join(path('backup'), data, partitions[0]?.files[0]?.name ?? ''),
    async reset(): Promise<void> {
      payments = 0;
      await rm(saved.directory, { recursive: true });
      await copy(join(templates, 'start'), saved.directory);
    },
    /** The old cluster archives one more transaction. */
    pay: () => copy(join(templates, `payment-${++payments}`), path('archive')),
    copyArchive: (name: string) => copy(path('archive'), path(name)),
    /** Creates the archive of a cluster that was restored from the old one. It marks nothing. */
    addSuccessor: (name: string) => copy(fileURLToPath(successor.archive.url), path(name)),
    async write(name: string, text = ''): Promise<void> {
      await mkdir(dirname(path(name)), { recursive: true });
      await writeFile(path(name), text);
    },
    async setNotice(name: string, notice: { readonly replacedBy?: string | undefined; readonly movedTo?: string }): Promise<void> {
      await (await noticesIn(name)).update(() => notice);
    },
    /** For each marked archive, the name of the location that its mark names. */
    async marks(): Promise<Record<string, string>> {
      const marks: Record<string, string> = {};
      for (const name of await readdir(saved.directory)) {
        if (!existsSync(path(`${name}/archive.json`))) continue;
        // A notice that a case has made unreadable is no mark.
        const { replacedBy } = (await (await noticesIn(name)).read().catch(() => undefined)) ?? {};
        if (replacedBy !== undefined) marks[name] = replacedBy.replace(`${url('')}/`, '');
      }
      return marks;
    },
  };
}

/** The content of each file below a directory, and `undefined` for each other entry. */
export async function entriesOf(directory: string): Promise<Record<string, string | undefined>> {
  const entries: Record<string, string | undefined> = {};
  if (!statSync(directory, { throwIfNoEntry: false })?.isDirectory()) return entries;
  for (const entry of await readdir(directory, { recursive: true, withFileTypes: true })) {
    const file = join(entry.parentPath, entry.name);
    entries[relative(directory, file)] = entry.isFile() ? await readFile(file, 'latin1') : undefined;
  }
  return entries;
}

/** The content of each file in the data directory, except those that locking it creates. */
export async function dataFilesOf({ path }: World) {
  const entries = Object.entries(await entriesOf(path(DATA)));
  return Object.fromEntries(entries.filter(([name, content]) => content !== undefined && !name.startsWith('key-index/')));
}

/** Describes a data directory that a restore has changed, such as `offset 4, paused`. */
export async function describeData(world: World): Promise<string> {
  const data = world.path(DATA);
  const names = Object.keys(await dataFilesOf(world));
  if (names.length === 0) return 'emptied';
  const { restoredFrom } = await readOrigin(nodeDisk(), data, new Set(names));
  if (!restoredFrom?.isComplete) return 'incomplete';
  const { code, out, err } = await commandInProcess(['log', 'verify', data, '--output', 'json']);
  assert.equal(code, 0, out + err);
  return `offset ${JSON.parse(out).partitions[0].lastOffset}${restoredFrom.isPaused ? ', paused' : ''}${restoredFrom.isDrill ? ', drill' : ''}`;
}
