// Faults that make the whole store of the archive unavailable or slow, without changing its objects.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { IDENTITY_NAME } from '../../../log/archive/identity-object.ts';
import { now } from '../record/calls.ts';
import { SLOW_STORE_MS } from '../targets/local-archive.ts';
import type { StoreState } from '../targets/target.ts';
import { ARCHIVE_MS, archiveHealthy, reportedFailure } from './archive-steps.ts';
import { type Fault, type FaultContext, type FaultOutcome, RecoveryError } from './fault.ts';
import { chooseVictim, control, holdFor, ignored, observe, PROBE_MS } from './node-steps.ts';

/** Twice the interval at which a leader uploads. */
const SLOW_LAG_MS = 4_000;

interface StoreChange {
  readonly state: StoreState;
  readonly description: string;
  readonly victims?: readonly string[];
}

/** Keeps the store in a state for `holdMs`, and until `prove` has returned its evidence or given up. */
async function changeStore(context: FaultContext, change: StoreChange, prove: () => Promise<string | undefined>): Promise<FaultOutcome> {
  const { state, description, victims = [] } = change;
  const archive = control(context, 'archive');
  await archiveHealthy(context);
  context.begin({ victims, description });
  archive.setState(state);
  const since = now();
  const evidence = await prove();
  await holdFor(context, { ms: context.holdMs, since });
  archive.setState('healthy');
  context.end();
  await archiveHealthy(context);
  return evidence === undefined ? ignored(`no node reported that the store was ${state}`) : { tookEffect: true, evidence };
}

async function reportedLag(context: FaultContext): Promise<string | undefined> {
  // An earlier lag may be that of the previous fault.
  await holdFor(context, { ms: SLOW_STORE_MS, since: now() });
  return observe(context, ARCHIVE_MS, () => {
    const leader = context.monitor.nodes().find(({ role }) => role === 'leader');
    const lagMs = leader?.storage?.archive?.lagMs ?? 0;
    return lagMs > SLOW_LAG_MS ? `the leader ${leader?.id} reported an archive lag of ${lagMs} ms` : undefined;
  });
}

const DOWN: Fault = {
  name: 'archive-down',
  summary: "Makes every request to the archive's store fail.",
  proof: 'A node reports a failure of the archive.',
  needs: ['archive'],
  holdMs: [2_000, 15_000],
  overheadMs: 1_000,
  inject: (context) =>
    changeStore(context, { state: 'down', description: "took the archive's store down" }, () => reportedFailure(context)),
};

const SLOW: Fault = {
  name: 'archive-slow',
  summary: `Delays every request to the archive's store by ${SLOW_STORE_MS / 1000} seconds.`,
  proof: `The leader reports that the archive lags by more than ${SLOW_LAG_MS / 1000} seconds.`,
  needs: ['archive'],
  holdMs: [3_000, 15_000],
  overheadMs: 1_000,
  inject: (context) => changeStore(context, { state: 'slow', description: "slowed the archive's store" }, () => reportedLag(context)),
};

const UNMOUNTED: Fault = {
  name: 'archive-unmounted',
  summary: 'Replaces the archive with an empty mount point, and restarts a node meanwhile.',
  proof: 'The restarted node reports a failure of the archive, instead of creating a new one.',
  needs: ['archive', 'processes'],
  holdMs: [2_000, 10_000],
  overheadMs: 2_000,
  async inject(context) {
    const processes = control(context, 'processes');
    const { victim, title } = await chooseVictim(context);
    const description = `unmounted the archive, and restarted ${title}`;
    const outcome = await changeStore(context, { state: 'unmounted', description, victims: [victim] }, async () => {
      // A running node notices that the directory has changed. One that starts must rely on its record.
      await processes.kill(victim);
      await context.monitor.probe(victim, PROBE_MS);
      await processes.start(victim);
      return reportedFailure(context, [victim]);
    });
    if (existsSync(join(control(context, 'archive').mountPoint, IDENTITY_NAME)))
      throw new RecoveryError('a node had created a new archive in the empty mount point');
    return outcome;
  },
};

export const STORE_FAULTS: readonly Fault[] = [DOWN, SLOW, UNMOUNTED];
