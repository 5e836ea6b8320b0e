// Saves everything that a running cluster has acknowledged into a directory or an archive. Later runs are incremental,
// and an interrupted run can be resumed.

import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { createArchive, openArchive } from '../../../log/archive/archive.ts';
import { NO_ARCHIVE } from '../../../log/archive/archive-types.ts';
import { saveArchive } from '../../../log/archive/restore/archive-save.ts';
import { fallbackNote } from '../../../log/archive/restore/partition-plan.ts';
import { gapsBetween } from '../../../log/backup/generations.ts';
import { type BackupManifest, readManifest } from '../../../log/backup/manifest.ts';
import { type ClusterSource, type SaveEvent, saveBackup } from '../../../log/backup/saving.ts';
import { ancestryField } from '../../../log/format/ancestry.ts';
import { toHex } from '../../../log/format/bytes.ts';
import { restoreKindOf } from '../../../log/format/restore-kind.ts';
import { readOnlyDisk } from '../../../log/inspect/read-only-disk.ts';
import { DirectoryOwner } from '../../shared/directory-owner.ts';
import { CommandError } from '../../shared/exit.ts';
import { asCommandError } from '../../shared/log-errors.ts';
import type { Report, WorkContext } from '../../shared/progress.ts';
import { tableText } from '../../shared/table.ts';
import { type ArchiveAccess, withStore } from '../source/archive-access.ts';
import { generationsOf, historyGap } from '../source/backup-generations.ts';
import { lockDirectory, manifestJson, manifestText, RESUME_NOTE } from '../source/backup-open.ts';
import { archiveUrlOf, awaitsArchive, type ClusterContext, clusterSource } from './cluster-source.ts';

/** Delay before a retry when the responding node has not applied enough entries yet. */
const PAUSE_MS = 100;

/** `gap` is set if the save has completed a generation that is not contiguous with the earlier ones. */
export type SaveReport = Report & { readonly gap?: CommandError };

/** Saves into the directory with this absolute path, or into an archive. */
export function saveCluster(
  target: string | ArchiveAccess,
  options: { readonly takeSnapshots: boolean },
  client: ClusterContext,
): Promise<SaveReport> {
  const cluster = clusterSource(client, options);
  return asCommandError(() =>
    typeof target === 'string' ? saveAndReport(target, { cluster, verb: 'added' }, client) : saveToArchive(target, cluster, client),
  );
}

function saveToArchive(access: ArchiveAccess, cluster: ClusterSource, client: ClusterContext): Promise<Report> {
  const { signal } = client;
  return withStore(access, { ...client, isReadOnly: false }, async (store, key) => {
    const source = await withGoals(cluster);
    const status = (await openArchive(store, { key })) === undefined ? await client.ledger.status({ signal }) : undefined;
    if (status !== undefined && awaitsArchive(status, store.url)) {
      const message = `${store.url} is the cluster's archive.url, and only a node can create that archive with its links to earlier history`;
      const hint = 'nothing was saved; ledgerline status shows why the nodes cannot archive. Correct that, or save to another location';
      throw new CommandError(message, { code: 'STORE', hint });
    }
    const ownArchive = (status && archiveUrlOf(status)) ?? NO_ARCHIVE;
    const kind = restoreKindOf(source);
    const identity = { cluster: source.cluster, partitions: source.partitions, limits: source.limits, earlier: [], ownArchive, ...kind };
    const archive = await createArchive(store, { ...identity, ...ancestryField(await source.ancestry?.()) }, { key });
    const { result: saved, added } = await withReporter(source, client, (onEvent) =>
      saveArchive(archive, { source, pause: () => delay(PAUSE_MS, undefined, { signal }), onEvent }),
    );
    const partitions = saved.map(({ partition, last, snapshotIndex = null }) => {
      return { partition, lastOffset: last.nextOffset - 1, lastIndex: last.index, snapshotIndex, digest: toHex(last.digest) };
    });
    const columns = ['partition', 'last offset', 'last index', 'snapshot index', 'chain digest'];
    const rows = partitions.map((partition) => Object.values(partition).map((value) => String(value ?? 'none')));
    const text = `${tableText({ columns, rows })}\n${added} transactions added to ${archive.url}`;
    return { json: { archive: archive.url, added, cluster: source.cluster, partitions }, text };
  });
}

/** Saves everything that the source has. */
export async function saveAndReport(
  path: string,
  { cluster, verb }: { readonly cluster: ClusterSource; readonly verb: 'added' | 'saved' },
  saveContext: WorkContext,
): Promise<SaveReport> {
  const disk = readOnlyDisk();
  const previous = await readManifest(disk, path);
  const { result: manifest, added } = await saveWithProgress(path, cluster, saveContext);
  const { earlier, json, lines } = await generationsOf({ disk, path, manifest });
  const snapshots = verb === 'saved' ? manifest.partitions.filter(({ base }) => base.index > 0).length : 0;
  const count = snapshots === 0 ? added : `${snapshots} ${snapshots === 1 ? 'snapshot' : 'snapshots'} and ${added} further`;
  // Older gaps were reported by the save that completed the generation after them.
  const gaps = gapsBetween([...earlier.filter(({ data }) => data >= (previous?.data ?? '')), manifest]);
  return {
    json: { directory: path, added, ...manifestJson(manifest), ...json },
    text: [manifestText(manifest), ...lines, `${count} transactions ${verb} to ${path}`].join('\n'),
    ...(gaps.length > 0 && { gap: historyGap(gaps) }),
  };
}

async function saveWithProgress(path: string, cluster: ClusterSource, saveContext: WorkContext): Promise<Saved<BackupManifest>> {
  const startedAt = Date.now();
  const source = await withGoals(cluster);
  const owner = await DirectoryOwner.prepare(path, { inherits: false });
  try {
    return await withReporter(source, saveContext, (onEvent) =>
      saveBackup({
        disk: owner.disk(),
        path,
        source,
        newIncarnation: () => randomBytes(16).toString('hex'),
        now: () => startedAt,
        lock: async (dataPath) => (await owner.lock(() => lockDirectory(dataPath))).release,
        pause: () => delay(PAUSE_MS, undefined, { signal: saveContext.signal }),
        onEvent,
      }),
    );
  } finally {
    if (owner.warning !== undefined) saveContext.note(owner.warning);
  }
}

/** `added` counts the transactions that were not in the backup before. */
type Saved<T> = { readonly result: T; readonly added: number };

/** Runs a save, and turns its events into progress updates and notes for the user. */
async function withReporter<T>(
  { goals }: { readonly goals: readonly { readonly offset: number }[] },
  saveContext: WorkContext,
  run: (onEvent: (event: SaveEvent) => void) => Promise<T>,
): Promise<Saved<T>> {
  const total = goals.reduce((sum, { offset }) => sum + offset, 0);
  const progress = await saveContext.startProgress({ label: 'saving', total, unit: 'transactions' });
  const { note, signal } = saveContext;
  const coldSnapshots = new Set<string>();
  let added = 0;
  let done = 0;
  const advance = (transactions: number): void => {
    done += transactions;
    progress.update(Math.min(done, total));
  };
  const onEvent = (event: SaveEvent): void => {
    switch (event.kind) {
      case 'found':
        advance(event.transactions);
        break;
      case 'added':
        added += event.transactions;
        advance(event.transactions);
        break;
      case 'begins-with-snapshot':
        advance(event.offset);
        note(
          `partition ${event.partition}: the log has been compacted before offset ${event.offset + 1}: the backup begins with a snapshot there`,
        );
        break;
      case 'waiting-for-snapshot':
        note(`partition ${event.partition}: waiting for ${event.node} to write a complete snapshot, which can take minutes`);
        break;
      case 'begins-later':
        advance(event.offset);
        note(
          `WARNING: partition ${event.partition}: the archive starts at offset ${event.offset + 1}, and can be restored from its first snapshot on. It has no link to earlier history: keep any earlier archive or backup`,
        );
        break;
      case 'omitted':
        advance(event.toOffset + 1 - event.fromOffset);
        note(
          `WARNING: partition ${event.partition}: offsets ${event.fromOffset} to ${event.toOffset} are omitted, because the cluster has lost them`,
        );
        break;
      case 'new-generation':
        done = 0;
        note(`the cluster has compacted entries that the backup lacks: ${event.kept} is kept, and a new generation begins`);
        break;
      case 'unreadable-generation':
        note(`the earlier generation ${event.kept} is kept, but it is damaged and cannot be restored: ${event.why}`);
        break;
      case 'cold-snapshot':
        if (!coldSnapshots.has(event.problem)) note(fallbackNote(event.problem));
        coldSnapshots.add(event.problem);
        break;
      case 'states-differ':
        note(
          `partition ${event.partition}: NODES HAVE DIFFERENT STATES at index ${event.index}: see ledgerline snapshot list; the backup holds the log`,
        );
        break;
    }
  };
  try {
    return { result: await run(onEvent), added };
  } finally {
    progress.stop();
    if (signal.aborted) note(RESUME_NOTE);
  }
}

/** Fetches the target offsets in advance, so that the progress bar has a total. */
async function withGoals(source: ClusterSource): Promise<ClusterSource & { readonly goals: readonly { readonly offset: number }[] }> {
  const goals = await Promise.all(Array.from({ length: source.partitions }, (_, at) => source.goal(at + 1)));
  const goal = async (partition: number) => goals[partition - 1] ?? (await source.goal(partition));
  return { ...source, goal, goals };
}
