// Compares the log of a replaced cluster with the restored ledger, and with `--apply` first
// puts back what it lacks. Only `resume` depends on what a run records.
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { ScratchStore } from '../../../log/level/scratch-map.ts';
import { EXIT, type ExitCode } from '../../shared/exit.ts';
import { asCommandError } from '../../shared/log-errors.ts';
import { withTemporaryDirectory } from '../../shared/temporary-directory.ts';
import { ReconciliationRecord } from '../reconciliation-record.ts';
import { applyPlan } from './apply.ts';
import type { ReconcileContext, ReconcileRequest } from './context.ts';
import { NO_EXCLUSIONS, parseExclusions } from './keys.ts';
import { exitCodeOf, nextStepOf } from './next-step.ts';
import type { Partition } from './partition.ts';
import { checkHasExclusions, confirm, plansOf } from './plan.ts';
import { Recorder } from './recorder.ts';
import { checkCanReplay } from './replay.ts';
import type { Applied } from './replay-sender.ts';
import { notPausedError, RestoredLog } from './restored-log.ts';
import { type Source, withSource } from './sources.ts';
import { type OnFindings, Summary } from './summary.ts';

interface Reconciled {
  readonly json: object;
  readonly lines: readonly string[];
  readonly exit: ExitCode;
}

/** `onFindings` receives the final result of every transaction of the source, in log order. */
export function reconcile(request: ReconcileRequest, client: ReconcileContext, onFindings: OnFindings): Promise<Reconciled> {
  const exclusions = parseExclusions(request.exclude, client.ledger.partitions);
  return withTemporaryDirectory(join(tmpdir(), 'ledgerline-reconcile-'), (directory) =>
    asCommandError(() =>
      withSource(request, client, async (source) => {
        await using store = new ScratchStore(join(directory, 'index'));
        const shared = { isParent: source.laterClusters.length === 0, blockedSteps: new Map<string, string>() };
        const partitions = source.partitions.map((partition, at): Partition => {
          const scratch = store.map(`${at} `);
          const restored = new RestoredLog(partition, scratch, client);
          const record = new ReconciliationRecord(partition.old.partition, client);
          return { ...partition, ...shared, scratch, restored, record, excluded: defined(exclusions[at], 'a partition') };
        });
        return await run(request, { source, partitions, onFindings }, client);
      }),
    ),
  );
}

async function run(
  request: ReconcileRequest,
  {
    source,
    partitions,
    onFindings,
  }: { readonly onFindings: OnFindings; readonly source: Source; readonly partitions: readonly Partition[] },
  client: ReconcileContext,
): Promise<Reconciled> {
  // Only the record relates the runs for several ancestors.
  const hasOtherAncestors = source.laterClusters.length + source.earlierClusters.length > 0;
  for (const partition of partitions) {
    await partition.restored.catchUp();
    if (request.apply && !partition.restored.isPaused) throw notPausedError(partition.old.partition);
    if (request.apply) await checkCanReplay(partition.old.partition, client);
    if (hasOtherAncestors) await partition.record.catchUp();
  }
  const isPlanned = ({ excluded }: Partition) => request.apply || excluded.size > 0 || partitions.length > 1;
  const plans = await plansOf(partitions.filter(isPlanned), client);
  const hasExclusions = plans.some((plan) => plan.hasExclusions);
  await using recorder = new Recorder(source, partitions, client);
  const applied: Applied[] = [];
  if (request.apply) {
    if (source.hasTarget && !request.exclude.includes(NO_EXCLUSIONS)) checkHasExclusions(plans);
    if (!request.isConfirmed) await confirm(plans, source, client);
    await recorder.begin(partitions);
    for (const plan of plans) applied.push(await applyPlan(plan, await recorder.admin(), client));
  }
  const summaries: Summary[] = [];
  for (const [at, partition] of partitions.entries())
    summaries.push(await Summary.of(partition, { onFindings, hasExclusions, applied: applied[at] }, client));
  await recorder.end(summaries);
  const next = recorder.corrected(nextStepOf(summaries, source, request.resumeCommand));
  const exit = exitCodeOf(summaries, source);
  return {
    json: { cluster: client.ledger.cluster, source: source.cluster, partitions: summaries, next },
    lines: [...summaries.flatMap((summary) => summary.lines()), `next step: ${next.text}`],
    exit: exit === EXIT.ok && recorder.isBlocked ? EXIT.inconclusive : exit,
  };
}
