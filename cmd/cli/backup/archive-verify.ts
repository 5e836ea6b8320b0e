// `ledgerline backup verify` for an archive: reads every object, then tests the restore of its newest state.
import type { Archive } from '../../../log/archive/archive-types.ts';
import { checkPartition, type PartitionCheck } from '../../../log/archive/restore/archive-check.ts';
import type { ArchiveUrl } from '../../../log/archive/stores/open-store.ts';
import { historyDigest } from '../../../log/backup/manifest.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { bytesAmount } from '../../shared/units.ts';
import { maybeProgress } from '../common/progress.ts';
import { type ArchiveFlags, accessOf, withArchive } from './archive-access.ts';
import { archiveTargetsOf, historyJson, historyText, planHistory } from './archive-plan.ts';
import { gapText } from './backup-generations.ts';
import type { OutputContext } from './backup-open.ts';
import { isSound, trialRestore, verdictLines } from './trial-restore.ts';

export function verifyArchive(
  url: ArchiveUrl,
  args: ArchiveFlags & { readonly scratch?: string | undefined },
  output: OutputContext,
): Promise<ExitCode> {
  const { context, render } = output;
  return withArchive(accessOf(url, args), context, async (archive) => {
    const checks = await checkObjects(archive, output);
    const checked = checks.map(({ partition, chunks, snapshots, bytes }) => ({ partition, chunks, snapshots, bytes }));
    const findings = checks
      .flatMap((check) => check.findings)
      .map(({ object, what }) => ({ file: object, position: null, index: null, what }));
    const { cluster, partitions, earlier } = archive.identity;
    const gaps = checks.flatMap(({ gap }) => gap ?? []);
    for (const gap of gaps) render.note(`WARNING: ${gapText(gap)} lie between the earlier archive and this one, and cannot be read`);
    const json = { cluster, archive: archive.url, checked, gaps, earlierArchives: earlier.map((source) => source.url) };
    if (findings.length > 0) {
      render.document({ sound: false, findings, ...json }, () => findings.map(({ what }) => `damage: ${what}`).join('\n'));
      return EXIT.damage;
    }
    const history = await planHistory(archive, archiveTargetsOf({}, partitions), {
      damaged: new Set(),
      onNote: (text) => render.note(text),
    });
    const trial = {
      history,
      marks: history.partitions.map(({ info }) => info),
      bytes: checks.reduce((sum, check) => sum + check.restoreBytes, 0),
    };
    const verdicts = await trialRestore(trial, { ...output, parent: args.scratch });
    render.document({ sound: isSound(verdicts), findings, verdicts, ...json, ...historyJson(history) }, () =>
      [
        historyText(history),
        ...checked.map(
          ({ partition, chunks, snapshots, bytes }) =>
            `partition ${partition}: checked ${chunks} chunks and ${snapshots} snapshots, ${bytesAmount(bytes)}`,
        ),
        ...earlier.map((source) => `not checked: the earlier history in ${source.url}`),
        ...verdictLines(verdicts, historyDigest(history)),
      ].join('\n'),
    );
    return isSound(verdicts) ? EXIT.ok : EXIT.damage;
  });
}

async function checkObjects(archive: Archive, { context, render }: OutputContext): Promise<PartitionCheck[]> {
  const total = archive.identity.partitions;
  const progress = await maybeProgress({ ...context, render }, { label: 'checking', total, unit: 'partitions' });
  const checks: PartitionCheck[] = [];
  let done = 0;
  const onProgress = (bytes: number): void => {
    context.signal.throwIfAborted();
    done += bytes;
    progress.update(checks.length, bytesAmount(done));
  };
  try {
    for (let partition = 1; partition <= total; partition++) checks.push(await checkPartition(archive, partition, onProgress));
  } finally {
    progress.stop();
  }
  return checks;
}
