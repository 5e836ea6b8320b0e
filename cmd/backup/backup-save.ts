// `ledgerline backup save`: saves everything that a running cluster has acknowledged into a directory. A second run
// adds what is new. After an interruption it continues.

import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { gapsBetween } from '../../log/backup/generations.ts';
import { type BackupManifest, readManifest } from '../../log/backup/manifest.ts';
import { type ClusterSource, type SaveEvent, saveBackup } from '../../log/backup/saving.ts';
import { readOnlyDisk } from '../../log/inspect/read-only-disk.ts';
import type { ClientFlags } from '../shared/client-settings.ts';
import { type ClientContext, type Context, withClient } from '../shared/context.ts';
import { DirectoryOwner } from '../shared/directory-owner.ts';
import { CommandError, describeError, EXIT, type ExitCode } from '../shared/exit.ts';
import { asCommandError } from '../shared/log-errors.ts';
import { pathOf } from '../shared/paths.ts';
import { maybeProgress, type Progress } from '../shared/progress.ts';
import { shellLine } from '../shared/shell.ts';
import { generationsOf, historyGap } from './backup-generations.ts';
import { GOES_ON, lockDirectory, manifestJson, manifestText } from './backup-open.ts';
import { clusterSource } from './backup-source.ts';

/** Milliseconds to wait when the node that answered has not applied enough yet. */
const PAUSE_MS = 100;

export interface BackupSaveArguments extends ClientFlags {
  readonly dir: string;
  /** Take a snapshot of every partition first. */
  readonly snapshot: boolean;
}

/** What a save needs of the process and of the one who watches it. */
export type Watched = Pick<ClientContext, 'render' | 'signal' | 'isTerminal'>;

export async function runBackupSave(args: BackupSaveArguments, context: Context): Promise<ExitCode> {
  const path = pathOf(args.dir);
  try {
    return await withClient(context, args, (client) => asCommandError(() => save(path, { client, takeSnapshots: args.snapshot })));
  } catch (error) {
    throw withWayBack(error, path);
  }
}

async function save(path: string, options: { readonly client: ClientContext; readonly takeSnapshots: boolean }): Promise<ExitCode> {
  const { client } = options;
  return saveAndReport(path, { cluster: clusterSource(client, options), verb: 'added' }, client);
}

/** Saves everything that the source has and prints the result. Throws `HISTORY_GAP` if this save left a gap. */
export async function saveAndReport(
  path: string,
  { cluster, verb }: { readonly cluster: ClusterSource; readonly verb: 'added' | 'saved' },
  watched: Watched,
): Promise<ExitCode> {
  const disk = readOnlyDisk();
  const previous = await readManifest(disk, path);
  const { manifest, added } = await fillBackup(path, cluster, watched);
  const { earlier, json, lines } = await generationsOf({ disk, path, manifest });
  watched.render.document({ directory: path, added, ...manifestJson(manifest), ...json }, () =>
    [manifestText(manifest), ...lines, `${added} transactions ${verb} to ${path}`].join('\n'),
  );
  // Older gaps were reported by the save that completed the generation after them.
  const gaps = gapsBetween([...earlier.filter(({ data }) => data >= (previous?.data ?? '')), manifest]);
  if (gaps.length > 0) throw historyGap(gaps);
  return EXIT.ok;
}

/** Saves with a progress bar. `added` counts the transactions that this call wrote. */
async function fillBackup(
  path: string,
  cluster: ClusterSource,
  watched: Watched,
): Promise<{ readonly manifest: BackupManifest; readonly added: number }> {
  const begunAt = Date.now();
  const source = await withGoals(cluster);
  const owner = await DirectoryOwner.prepare(path, { inherits: false });
  const total = source.goals.reduce((sum, { offset }) => sum + offset, 0);
  const progress = await maybeProgress(watched, { label: 'saving', total, unit: 'transactions' });
  const watch = new SaveWatch(watched, { progress, total });
  try {
    const manifest = await saveBackup({
      disk: owner.disk(),
      path,
      source,
      newIncarnation: () => randomBytes(16).toString('hex'),
      now: () => begunAt,
      lock: async (dataPath) => (await owner.lock(() => lockDirectory(dataPath))).release,
      pause: () => delay(PAUSE_MS, undefined, { signal: watched.signal }),
      onEvent: (event) => watch.take(event),
    });
    return { manifest, added: watch.added };
  } finally {
    progress.stop();
    if (owner.warning !== undefined) watched.render.note(owner.warning);
    if (watched.signal.aborted) watched.render.note(GOES_ON);
  }
}

/**
 * Without a quorum nothing can be saved from the cluster. If it will never have one again, its disks are what is left.
 */
function withWayBack(error: unknown, directory: string): unknown {
  const { code, exit, message, hint } = describeError(error);
  if (exit !== EXIT.noQuorum && exit !== EXIT.unreachable) return error;
  const command = shellLine(['ledgerline', 'backup', 'save', `${directory}-left`, '--from-data', 'DIR']);
  const wayBack = `if the disks of a majority are lost, save from the data directories that are left: ${command}`;
  return new CommandError(message, { exit, code, hint: hint === '' ? wayBack : `${hint}; ${wayBack}`, cause: error });
}

/** The goals are asked for once, before anything else, so that the progress bar knows its total. */
async function withGoals(source: ClusterSource): Promise<ClusterSource & { readonly goals: readonly { readonly offset: number }[] }> {
  const goals = await Promise.all(Array.from({ length: source.partitions }, (_, at) => source.goal(at + 1)));
  const goal = async (partition: number) => goals[partition - 1] ?? (await source.goal(partition));
  return { ...source, goal, goals };
}

/** Counts what arrives and says what a human should know. */
class SaveWatch {
  /** Transactions that were not in the backup before. */
  added = 0;
  #done = 0;
  readonly #client: Watched;
  readonly #bar: { readonly progress: Progress; readonly total: number };

  constructor(client: Watched, bar: { readonly progress: Progress; readonly total: number }) {
    this.#client = client;
    this.#bar = bar;
  }

  take(event: SaveEvent): void {
    const { render } = this.#client;
    switch (event.kind) {
      case 'found':
        this.#move(event.transactions);
        break;
      case 'added':
        this.added += event.transactions;
        this.#move(event.transactions);
        break;
      case 'begins-with-snapshot':
        this.#move(event.offset);
        render.note(
          `partition ${event.partition}: the log has no longer what came before offset ${event.offset + 1}: the backup begins with a snapshot there`,
        );
        break;
      case 'new-generation':
        this.#done = 0;
        render.note(`the cluster has compacted entries that the backup lacks: ${event.kept} is kept, and a new generation begins`);
        break;
      case 'unreadable-generation':
        render.note(`the earlier generation ${event.kept} is kept, but it is damaged and cannot be restored: ${event.why}`);
        break;
      case 'states-differ':
        render.note(
          `partition ${event.partition}: NODES HAVE DIFFERENT STATES at index ${event.index}: see ledgerline snapshot list; the backup holds the log`,
        );
        break;
    }
  }

  #move(transactions: number): void {
    this.#done += transactions;
    this.#bar.progress.update(Math.min(this.#done, this.#bar.total));
  }
}
