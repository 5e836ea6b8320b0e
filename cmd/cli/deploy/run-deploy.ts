// The commands that a bundle's scripts run: their flags and their output. Tests pass a simulated machine.

import { RESTORE_PAGE } from '../../install/bundles/bundle.ts';
import { Installation, type Machine } from '../../install/bundles/installation.ts';
import { abandonOnNode, install, restoreNode, salvageInto } from '../../install/bundles/scripts.ts';
import { thisMachine } from '../../install/bundles/this-machine.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { pathOf } from '../../shared/paths.ts';
import { type Context, rendererOf, workContextOf } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import type { ABANDON_RESTORE, INSTALL, RESTORE, SALVAGE } from './deploy-commands.ts';

const PAUSED_TEXT = `The cluster stays paused until restore.reconciled is true. When its nodes are ready (${RESTORE_PAGE}):
  1. Put back what it lacks, from the old data directories, backup or archive: sudo sh HOST/reconcile.sh SOURCE --apply
  2. Set restore.reconciled: true, and install all bundles, which resumes the cluster.
  3. Restart the services.`;

export async function runInstall(args: ArgumentsOf<typeof INSTALL>, context: Context, machine?: Machine): Promise<ExitCode> {
  await install(await open(args, context, machine));
  return EXIT.ok;
}

export async function runSalvage(args: ArgumentsOf<typeof SALVAGE>, context: Context, machine?: Machine): Promise<ExitCode> {
  const work = scriptContextOf(context);
  work.print(await salvageInto(await open(args, context, machine), args, work));
  return EXIT.ok;
}

export async function runRestore(args: ArgumentsOf<typeof RESTORE>, context: Context, machine?: Machine): Promise<ExitCode> {
  const [installation, work] = [await open(args, context, machine), scriptContextOf(context)];
  const restored = await restoreNode(installation, args, work);
  const { restoredReport, fenceText } = await import('../backup/run-restore.ts');
  work.print(restoredReport(restored, { startsNode: true }));
  if (restored.fence !== undefined) installation.machine.report(fenceText(restored.fence));
  installation.machine.report(PAUSED_TEXT);
  return runInstall(args, context, machine).catch(async (error: unknown) => {
    if (restored.fence === undefined) throw error;
    const [{ warnMarksStay }, { HOW_TO_ABANDON }] = await Promise.all([
      import('../../restore/request.ts'),
      import('../../install/bundles/bundle-host.ts'),
    ]);
    warnMarksStay([...restored.fence.marked, 'the bootstrap record'], { ...work, howToAbandon: HOW_TO_ABANDON });
    throw error;
  });
}

export async function runAbandonRestore(args: ArgumentsOf<typeof ABANDON_RESTORE>, context: Context, machine?: Machine): Promise<ExitCode> {
  await abandonOnNode(await open(args, context, machine), args, scriptContextOf(context));
  return runInstall(args, context, machine);
}

function open({ bundle }: { readonly bundle: string }, context: Context, machine: Machine | undefined): Promise<Installation> {
  const note = (line: string) => context.streams.out(`${line}\n`);
  const earlyRefusal: Machine['earlyRefusal'] = async (cluster) =>
    (await import('../common/early-refusal.ts')).earlyRefusal(cluster, { signal: context.signal, note });
  const filterRefusal: Machine['filterRefusal'] = async (feed) =>
    (await import('../delivery/filter-refusal.ts')).filterRefusal(feed, { signal: context.signal, note });
  return Installation.open(pathOf(bundle), machine ?? { ...thisMachine(context, note), earlyRefusal, filterRefusal });
}

/** The scripts print text, whatever the operator's variables select. */
function scriptContextOf(context: Context) {
  return workContextOf(context, rendererOf({ output: 'table' }, context));
}
