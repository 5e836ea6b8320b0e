// `ledgerline backup verify`: checks every file of a backup against the manifest, then restores the backup into a
// temporary directory and starts a real node on it. The node's history and state must match the source cluster's. The
// backup is not modified.
import { backupHistory } from '../../../log/backup/history-source.ts';
import { type BackedUpPartition, historyDigest } from '../../../log/backup/manifest.ts';
import { type BackupSource, checkBackupFile, readBackupEntries } from '../../../log/backup/reading.ts';
import { LogError } from '../../../log/format/errors.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { outputFormat } from '../common/client-settings.ts';
import type { Context } from '../common/context.ts';
import { maybeProgress } from '../common/progress.ts';
import { Renderer } from '../common/render.ts';
import { type ArchiveFlags, locationToRead } from './archive-access.ts';
import { verifyArchive } from './archive-verify.ts';
import { generationsOf } from './backup-generations.ts';
import { bytesOf, manifestJson, manifestText, type OutputContext, openBackup } from './backup-open.ts';
import { isSound, trialRestore, verdictLines } from './trial-restore.ts';

export interface BackupVerifyArguments extends ArchiveFlags {
  readonly dir: string;
  readonly output?: string | undefined;
  /** The parent of the scratch directory. Defaults to the system's temporary directory. */
  readonly scratch?: string | undefined;
}

/** A corruption finding, in its output format. */
interface BackupFinding {
  readonly file: string;
  readonly position: number | null;
  readonly index: number | null;
  readonly what: string;
}

export async function runBackupVerify(args: BackupVerifyArguments, context: Context): Promise<ExitCode> {
  const render = new Renderer(outputFormat(args.output, context.env), context.streams);
  const location = locationToRead(args);
  if (location.kind === 'archive') return verifyArchive(location.url, args, { context, render });
  const source = await openBackup(location.directory);
  const { earlier, json, lines: generations } = await generationsOf(source);
  const findings: BackupFinding[] = [];
  for (const manifest of [...earlier, source.manifest]) findings.push(...(await checkFiles({ ...source, manifest }, { context, render })));
  if (findings.length > 0) {
    render.document({ sound: false, findings, ...manifestJson(source.manifest), ...json }, () => findings.map(findingText).join('\n'));
    return EXIT.damage;
  }
  const { manifest } = source;
  const trial = { history: backupHistory(source), marks: manifest.partitions.map(({ state }) => state), bytes: bytesOf(manifest) };
  const verdicts = await trialRestore(trial, { parent: args.scratch, context, render });
  render.document({ sound: isSound(verdicts), findings: [], verdicts, ...manifestJson(manifest), ...json }, () =>
    [manifestText(manifest), ...generations, ...verdictLines(verdicts, historyDigest(manifest))].join('\n'),
  );
  return isSound(verdicts) ? EXIT.ok : EXIT.damage;
}

/** Checks every file against its digest. On a mismatch, reads the partition's entries to locate the corruption. */
async function checkFiles(source: BackupSource, { context, render }: OutputContext): Promise<BackupFinding[]> {
  const { manifest } = source;
  const progress = await maybeProgress({ ...context, render }, { label: 'checking', total: bytesOf(manifest), unit: 'bytes' });
  const findings: BackupFinding[] = [];
  let done = 0;
  try {
    for (const partition of manifest.partitions) {
      let isDamaged = false;
      for (const file of partition.files) {
        context.signal.throwIfAborted();
        const found = await damageIn(() => checkBackupFile(source, file));
        if (found !== undefined) findings.push(found);
        isDamaged ||= found !== undefined;
        done += file.bytes;
        progress.update(done);
      }
      const located = isDamaged ? await damageIn(() => readAll(source, partition)) : undefined;
      if (located !== undefined) findings.push(located);
    }
  } finally {
    progress.stop();
  }
  return findings;
}

async function readAll(source: BackupSource, partition: BackedUpPartition): Promise<void> {
  for await (const _ of readBackupEntries(source, partition, partition.base.index + 1));
}

async function damageIn(check: () => Promise<void>): Promise<BackupFinding | undefined> {
  try {
    await check();
    return undefined;
  } catch (error) {
    if (!(error instanceof LogError) || (error.code !== 'CORRUPT' && error.code !== 'VERSION')) throw error;
    return { file: error.file, position: error.position ?? null, index: error.index ?? null, what: error.what };
  }
}

function findingText({ file, position, index, what }: BackupFinding): string {
  return `damage: ${what} (${file}${position === null ? '' : `, byte ${position}`}${index === null ? '' : `, entry ${index}`})`;
}
