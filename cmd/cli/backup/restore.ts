// `ledgerline restore`: creates one node's data directory from a backup or an archive. When all initial members are
// restored to the same history, they bootstrap a new cluster with it.

import { restoreArchive } from '../../../log/archive/restore/restore-archive.ts';
import { backupHistory } from '../../../log/backup/history-source.ts';
import { historyDigest } from '../../../log/backup/manifest.ts';
import { restoreBackup } from '../../../log/backup/restoring.ts';
import { loadConfig } from '../../server/server-config.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { shellLine } from '../../shared/shell.ts';
import { outputFormat } from '../common/client-settings.ts';
import type { Context } from '../common/context.ts';
import { maybeProgress } from '../common/progress.ts';
import { Renderer } from '../common/render.ts';
import { type ArchiveFlags, locationToRead } from './archive-access.ts';
import { restoreFromArchive, warnAboutArchiveSettings } from './archive-restore.ts';
import { cutBackup, endText } from './backup-cut.ts';
import { unevenPartitionsWarning } from './backup-generations.ts';
import { bytesOf, manifestJson, manifestText, openBackup, RESUME_NOTE } from './backup-open.ts';
import { checkTarget, nextStepsText, restoreInto, rootWarning } from './restore-target.ts';

export interface RestoreArguments extends ArchiveFlags {
  readonly dir: string;
  /** The configuration file of the node to restore. */
  readonly config: string;
  readonly output?: string | undefined;
  /** The last offset to restore, as `OFFSET` or `PARTITION:OFFSET`. */
  readonly to?: readonly string[] | undefined;
  /** Alternative to `to`: omit everything that committed at or after this time. */
  readonly until?: string | undefined;
}

export async function runRestore(args: RestoreArguments, context: Context): Promise<ExitCode> {
  const render = new Renderer(outputFormat(args.output, context.env), context.streams);
  const location = locationToRead(args);
  if (location.kind === 'archive') return restoreFromArchive(location.url, args, { context, render });
  const backup = await openBackup(location.directory);
  const config = await loadConfig(args.config, context.env);
  const partitions = backup.manifest.partitions.length;
  const others = await checkTarget(config, { location: backup.path, partitions, limits: backup.manifest.limits });
  const { id, data } = config.node;
  const { source, ends } = await cutBackup(backup, args);
  const uneven = ends.length === 0 ? await unevenPartitionsWarning(backup) : undefined;
  if (uneven !== undefined) render.note(uneven);
  const progress = await maybeProgress({ ...context, render }, { label: 'restoring', total: bytesOf(source.manifest), unit: 'bytes' });
  const { archive } = source.manifest;
  const history = backupHistory(source);
  let done = 0;
  const onProgress = (bytes: number): void => {
    context.signal.throwIfAborted();
    done += bytes;
    progress.update(done);
  };
  try {
    const ownerWarning = await restoreInto({ id, data, partitions, segmentBytes: config.segmentBytes }, (target) =>
      archive === undefined
        ? restoreBackup(history, target, { onProgress })
        : restoreArchive({ ...archive, history }, target, { onProgress }),
    );
    const warning = ownerWarning ?? (await rootWarning(data));
    progress.stop();
    if (warning !== undefined) render.note(warning);
  } finally {
    progress.stop();
    if (context.signal.aborted) render.note(RESUME_NOTE);
  }
  if (archive !== undefined) warnAboutArchiveSettings(archive.settings.url, config, { context, render });
  const { manifest } = source;
  render.document({ node: id, data, ...manifestJson(manifest), ...(ends.length === 0 ? {} : { ends }) }, () => {
    // A time argument can resolve differently on the next node, so suggest offsets instead.
    const flags = shellLine(ends.flatMap(({ partition, lastOffset }) => ['--to', `${partition}:${lastOffset}`]));
    return [manifestText(manifest), ...ends.map(endText), nextStepsText(config, { others, digest: historyDigest(manifest), flags })].join(
      '\n',
    );
  });
  return EXIT.ok;
}
