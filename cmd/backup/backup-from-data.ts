// `ledgerline backup save --from-data`: saves what the data directories of stopped nodes have left, when no majority
// is. Before it writes anything, it says what is proven to be committed and whether acknowledged transactions may be
// missing.

import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { electorsOf, isJoint } from '../../consensus/vocabulary/configuration.ts';
import { KeptDirectory } from '../../log/backup/kept-directory.ts';
import { type KeptHistory, type Survey, surveyDirectories } from '../../log/backup/kept-source.ts';
import { readManifest } from '../../log/backup/manifest.ts';
import { LogError } from '../../log/format/errors.ts';
import { takeInventory } from '../../log/inspect/inventory.ts';
import { readOnlyDisk } from '../../log/inspect/read-only-disk.ts';
import { STATE_DIRECTORY } from '../../log/level/directories.ts';
import { readStateProgress } from '../../log/level/state-progress.ts';
import { checkFree } from '../log/log-open.ts';
import { outputFormat } from '../shared/client-settings.ts';
import type { Context } from '../shared/context.ts';
import { CommandError, EXIT, type ExitCode, usageError } from '../shared/exit.ts';
import { asCommandError } from '../shared/log-errors.ts';
import { pathOf } from '../shared/paths.ts';
import { maybeProgress } from '../shared/progress.ts';
import { Renderer } from '../shared/render.ts';
import { withTemporaryDirectory } from '../shared/temporary-directory.ts';
import { type BackupSaveArguments, saveAndReport, type Watched } from './backup-save.ts';

const HINT_IN_USE =
  'nothing was saved; stop the node first. Where the system cannot tell, name a copy of the directory without the file key-index/LOCK';

export async function runBackupSaveFromData(
  args: BackupSaveArguments & { readonly fromData: readonly string[] },
  context: Context,
): Promise<ExitCode> {
  const watched = { ...context, render: new Renderer(outputFormat(args.output, context.env), context.streams) };
  if (args.url !== undefined || args.snapshot) {
    const flag = args.snapshot ? '--snapshot' : '--url';
    throw usageError(`${flag} is for a running cluster, and --from-data for stopped nodes`, 'give only one of them');
  }
  const path = pathOf(args.dir);
  const paths = [...new Set(args.fromData.map((directory) => pathOf(directory)))];
  return asCommandError(async () => {
    await checkTarget(path, paths);
    for (const directory of paths) await checkFree(directory, HINT_IN_USE);
    const directories: KeptDirectory[] = [];
    try {
      for (const directory of paths) directories.push(await KeptDirectory.open(readOnlyDisk(), directory));
      return await saveFrom(directories, { path, watched });
    } finally {
      for (const directory of directories) await directory.close();
    }
  });
}

/** The backup is a new one, and outside of what it is made of. */
async function checkTarget(path: string, paths: readonly string[]): Promise<void> {
  const around = paths.find((directory) => path === directory || path.startsWith(`${directory}/`));
  if (around !== undefined) throw usageError(`${path} is inside of ${around}, where nothing is changed`, 'save into another directory');
  if ((await readManifest(readOnlyDisk(), path)) === undefined) return;
  throw new CommandError(`${path} is a complete backup`, {
    exit: EXIT.failed,
    code: 'NOT_EMPTY',
    hint: 'nothing was changed; save into a new directory, and name this one with --from-data, too: it may have more than the nodes',
  });
}

async function saveFrom(
  directories: readonly KeptDirectory[],
  { path, watched }: { readonly path: string; readonly watched: Watched },
): Promise<ExitCode> {
  const { render } = watched;
  const checkAllFree = async (): Promise<void> => {
    for (const { dataPath } of directories) await checkFree(dataPath, HINT_IN_USE);
  };
  await checkAllFree();
  const found = await survey(directories, watched);
  for (const line of found.histories.flatMap((history) => historyLines(history, found))) render.note(line);
  const { source } = found;
  const settle: typeof source.settle = async (partition) => {
    // A node that was started meanwhile may have changed what was read.
    await checkAllFree();
    return source.settle(partition);
  };
  return saveAndReport(path, { cluster: { ...source, settle }, verb: 'saved' }, watched);
}

async function survey(directories: readonly KeptDirectory[], watched: Watched): Promise<Survey> {
  const { render, signal } = watched;
  const total = (await Promise.all(directories.map(bytesIn))).reduce((sum, bytes) => sum + bytes, 0);
  const progress = await maybeProgress(watched, { label: 'reading', total, unit: 'bytes' });
  let done = 0;
  try {
    return await withTemporaryDirectory(join(tmpdir(), 'ledgerline-state-'), (scratch) =>
      surveyDirectories(directories, {
        onRead(bytes) {
          signal.throwIfAborted();
          done += bytes;
          progress.update(Math.min(done, total));
        },
        async applied(directory) {
          try {
            return await readStateProgress(join(directory.path, STATE_DIRECTORY), join(scratch, String(directories.indexOf(directory))));
          } catch (error) {
            if (!(error instanceof LogError)) throw error;
            render.note(`${directory.path}: its state cannot be read, so it proves less to be committed: ${error.what}`);
            return new Map();
          }
        },
      }),
    );
  } finally {
    progress.stop();
  }
}

async function bytesIn({ dataPath }: KeptDirectory): Promise<number> {
  const { partitions } = await takeInventory(readOnlyDisk(), dataPath);
  const files = partitions.flatMap(({ segments, snapshots }) => [...segments.filter(({ state }) => state === 'live'), ...snapshots]);
  return files.reduce((sum, { bytes }) => sum + bytes, 0);
}

function historyLines(kept: KeptHistory, { isAcknowledgedEarly }: Survey): string[] {
  const { partition, history, unusable, provenOffset } = kept;
  const last = history.end.nextOffset - 1;
  const lines = unusable.map(({ path, why }) => `the log in ${path} cannot be used: ${why}`);
  for (const { from, to, through } of history.lost) {
    lines.push(`no good copy of entries ${from} to ${to} is left: these and all that followed, up to entry ${through}, are left out`);
  }
  if (provenOffset > 0) lines.push(`everything up to offset ${provenOffset} is proven to be committed`);
  if (last > provenOffset) lines.push(`offsets ${provenOffset + 1} to ${last} are taken, too: they may or may not have been acknowledged`);
  lines.push(missingLine(kept, isAcknowledgedEarly));
  return lines.map((line) => `partition ${partition}: ${line}`);
}

function missingLine({ provenOffset, missing, membership, whole }: KeptHistory, isAcknowledgedEarly: boolean): string {
  if (missing === 'certainly') return `ACKNOWLEDGED TRANSACTIONS AFTER OFFSET ${provenOffset} ARE MISSING: what was committed goes further`;
  const voters = membership === undefined ? [] : electorsOf(membership);
  const of = membership !== undefined && isJoint(membership) ? 'of the coming and of the outgoing voters' : 'of the voters';
  const here = `${whole.length === 0 ? 'none' : whole.join(', ')} ${of} ${voters.join(', ')}`;
  if (missing === 'nothing') return `nothing that was acknowledged is missing: a majority is here, ${here}`;
  const noMajority = membership === undefined ? 'there is no directory of a voter' : `no majority is here, only ${here}`;
  const why = isAcknowledgedEarly ? 'this cluster acknowledged them before they were on a disk' : noMajority;
  return `ACKNOWLEDGED TRANSACTIONS AFTER OFFSET ${provenOffset} MAY BE MISSING: ${why}`;
}
