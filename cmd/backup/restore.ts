// `ledgerline restore`: the data directory of one node from a backup. The nodes of a configuration that were all
// restored from the same backup form a new cluster with its history.

import { randomBytes } from 'node:crypto';
import { readdir, stat } from 'node:fs/promises';
import type { KeyIndex } from '../../consensus/ports/key-index.ts';
import { historyDigest } from '../../log/backup/manifest.ts';
import type { BackupSource } from '../../log/backup/reading.ts';
import { restoreBackup } from '../../log/backup/restoring.ts';
import { hasCode } from '../../log/format/errors.ts';
import { RESTORED_FROM_FILE } from '../../log/identity/backup-markers-file.ts';
import { KEY_INDEX_DIRECTORY } from '../../log/level/directories.ts';
import { type FormingCluster, loadConfig, type ServerConfig } from '../serve/server-config.ts';
import { outputFormat } from '../shared/client-settings.ts';
import type { Context } from '../shared/context.ts';
import { DirectoryOwner } from '../shared/directory-owner.ts';
import { CommandError, EXIT, type ExitCode } from '../shared/exit.ts';
import { asCommandError } from '../shared/log-errors.ts';
import { maybeProgress } from '../shared/progress.ts';
import { Renderer } from '../shared/render.ts';
import { shellLine } from '../shared/shell.ts';
import { cutBackup, endText } from './backup-cut.ts';
import { unevenPartitionsWarning } from './backup-generations.ts';
import { bytesOf, GOES_ON, lockDirectory, manifestJson, manifestText, openBackup } from './backup-open.ts';

export interface RestoreArguments {
  readonly dir: string;
  /** Of the node whose data directory is made. */
  readonly config: string;
  readonly output?: string | undefined;
  /** The last offset to restore, as `OFFSET` or `PARTITION:OFFSET`. */
  readonly to?: readonly string[] | undefined;
  /** In place of `to`: what was committed at this time, or later, is left out. */
  readonly until?: string | undefined;
}

export async function runRestore(args: RestoreArguments, context: Context): Promise<ExitCode> {
  const render = new Renderer(outputFormat(args.output, context.env), context.streams);
  const whole = await openBackup(args.dir);
  const config = await loadConfig(args.config, context.env);
  const cluster = newClusterOf(config);
  checkFits(whole, { file: config.file, cluster });
  const { id, data } = config.node;
  await checkEmpty(data);
  const { source, ends } = await cutBackup(whole, args);
  const uneven = ends.length === 0 ? await unevenPartitionsWarning(whole) : undefined;
  if (uneven !== undefined) render.note(uneven);
  const progress = await maybeProgress({ ...context, render }, { label: 'restoring', total: bytesOf(source.manifest), unit: 'bytes' });
  let done = 0;
  const onProgress = (bytes: number): void => {
    context.signal.throwIfAborted();
    done += bytes;
    progress.update(done);
  };
  try {
    const warning = (await restoreInto(source, { id, data, onProgress })) ?? (await rootWarning(data));
    progress.stop();
    if (warning !== undefined) render.note(warning);
  } finally {
    progress.stop();
    if (context.signal.aborted) render.note(GOES_ON);
  }
  const { manifest } = source;
  const others = cluster.initialMembers.filter((member) => member.id !== id).map((member) => member.id);
  render.document({ node: id, data, ...manifestJson(manifest), ...(ends.length === 0 ? {} : { ends }) }, () => {
    // A time that was typed may mean another moment on the next node. Offsets mean the same everywhere.
    const flags = ends.flatMap(({ partition, lastOffset }) => ['--to', `${partition}:${lastOffset}`]);
    const same = flags.length === 0 ? '' : `, up to the same offsets: ${shellLine(flags)}`;
    const alike =
      others.length === 0
        ? ''
        : `Restore ${others.join(', ')}, too, each with its own configuration and from this same backup (${historyDigest(manifest)})${same}\n`;
    const start = shellLine(['ledgerline', 'serve', '--config', config.file]);
    return (
      `${[manifestText(manifest), ...ends.map(endText)].join('\n')}\n${data} is restored for node ${id}.\n${alike}Then start ${others.length === 0 ? 'it' : 'them all'}: ${start}\n` +
      `They form a new cluster${others.length === 0 ? '' : '. If one of them was not restored from this backup, the cluster does not form, and their logs name that node'}.`
    );
  });
  return EXIT.ok;
}

/** Fills the data directory of a node, under its lock. Returns a warning if its owner cannot read the files. */
export async function restoreInto(
  source: BackupSource,
  target: {
    readonly id: ServerConfig['node']['id'];
    readonly data: string;
    readonly onProgress: (bytes: number) => void;
    readonly onEntry?: Parameters<typeof restoreBackup>[2]['onEntry'];
  },
): Promise<string | undefined> {
  const { id, data, onProgress, onEntry } = target;
  const owner = await DirectoryOwner.prepare(data, { inherits: true });
  await asCommandError(async () => {
    const { store: keyIndex, release } = await owner.lock(() => lockDirectory(data));
    try {
      await checkFresh(source, { keyIndex, data });
      const newIncarnation = (): string => randomBytes(16).toString('hex');
      const observer = { onProgress, ...(onEntry === undefined ? {} : { onEntry }) };
      await restoreBackup(source, { disk: owner.disk(), path: data, nodeId: id, newIncarnation }, observer);
    } finally {
      await release();
    }
  });
  return owner.warning;
}

/** Nothing says as which user the node runs if its directory belongs to root. */
async function rootWarning(data: string): Promise<string | undefined> {
  if (process.geteuid?.() !== 0 || (await stat(data)).uid !== 0) return undefined;
  return `${data} belongs to root. If the node runs as another user, run: ${shellLine(['chown', '-R', 'USER:', data])}`;
}

/** The lock may be older than the restore. Then its key index is of another history, and the node would believe it. */
async function checkFresh(
  { manifest }: BackupSource,
  { keyIndex, data }: { readonly keyIndex: KeyIndex; readonly data: string },
): Promise<void> {
  for (const { partition } of manifest.partitions) {
    if ((await keyIndex.appliedOffset(partition)) > 0) throw notEmpty(data, 'the data of a node');
  }
}

/** A backup can only begin a new cluster. */
function newClusterOf({ file, cluster }: ServerConfig): FormingCluster {
  if (cluster.kind === 'form') return cluster;
  throw new CommandError(`${file}: cluster.join is given: a backup is restored into the nodes of a new cluster`, {
    exit: EXIT.usage,
    code: 'CONFIG',
    hint: 'name them in cluster.initialMembers; a node that joins gets the log from the others and needs no backup',
  });
}

/** These limits decide which transactions are admitted. The saved log was written under them, so they must stay. */
function checkFits({ manifest, path }: BackupSource, config: { readonly file: string; readonly cluster: FormingCluster }): void {
  const { partitions, limits } = config.cluster;
  const wanted: Readonly<Record<string, number>> = { partitions: manifest.partitions.length, ...limitsByKey(manifest.limits) };
  const found: Readonly<Record<string, number>> = { partitions, ...limitsByKey(limits) };
  const different = Object.keys(wanted).filter((key) => wanted[key] !== found[key]);
  if (different.length === 0) return;
  const list = different.map((key) => `cluster.${key} is ${found[key]}, and ${wanted[key]} in the backup`).join('; ');
  throw new CommandError(`${config.file} does not fit to ${path}: ${list}`, {
    exit: EXIT.usage,
    code: 'CONFIG',
    hint: 'give every node of the new cluster the values of the backup',
  });
}

function limitsByKey(limits: FormingCluster['limits']): Record<string, number> {
  return Object.fromEntries(Object.entries(limits).map(([key, value]) => [`limits.${key}`, value]));
}

/**
 * Checked before the lock is made in the directory. It must be missing, empty, or hold an earlier restore that was
 * interrupted.
 */
async function checkEmpty(data: string): Promise<void> {
  let names: string[];
  try {
    names = await readdir(data);
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return;
    throw error;
  }
  if (names.includes(RESTORED_FROM_FILE)) return;
  const foreign = names.find((name) => name !== 'lost+found' && name !== KEY_INDEX_DIRECTORY);
  if (foreign !== undefined) throw notEmpty(data, foreign);
}

function notEmpty(data: string, name: string): CommandError {
  return new CommandError(`${data} is not empty: it holds ${name}`, {
    exit: EXIT.failed,
    code: 'NOT_EMPTY',
    hint: 'nothing was changed; restore into a directory that is absent or empty',
  });
}
