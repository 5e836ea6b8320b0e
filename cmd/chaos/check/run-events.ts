// The checks that are derived from the events of a run: its faults, its errors, and the checks of the live cluster.
import type { CheckResult } from '../record/result.ts';
import type { RunEvent } from '../record/run-record.ts';
import { addTo, type Evidence, type History } from './evidence.ts';
import { counted, type Findings } from './findings.ts';

/** A run records these only when they fail. */
const IMPLIED_CHECKS = [
  { name: 'node-exits', title: 'No node exited unexpectedly', detail: 'No unexpected exit was recorded.' },
  { name: 'recovery', title: 'The cluster recovered from every fault', detail: 'All nodes caught up after each fault.' },
];
const FAILURES_SHOWN_MAX = 3;

export function checkEvents({ run, events, problems }: Evidence, history: History, findings: Findings): void {
  for (const event of events) if (event.kind === 'error') findings.doubt('evidence', event.message);
  for (const problem of problems) findings.doubt('evidence', problem);
  if (events.findLast((event) => event.kind === 'load')?.state !== 'stopped') findings.doubt('evidence', 'The load did not run to its end');
  if (history.truncation !== undefined) findings.doubt('evidence', history.truncation);
  findings.examined('evidence', history.calls.length);

  const faults = events.filter((event) => event.kind === 'fault');
  findings.examined('faults', faults.length);
  const unproven = faults.filter(({ tookEffect }) => !tookEffect);
  for (const { name, step, evidence } of unproven) {
    // After the schedule, a run repeats each fault that had no proven effect. That makes up for one occurrence.
    const isProvenLater = faults.some((other) => other.name === name && other.tookEffect && other.step >= run.schedule.length);
    if (isProvenLater && unproven.filter((other) => other.name === name).length === 1) continue;
    findings.doubt('faults', `The fault ${name} of step ${step + 1} had no proven effect: ${evidence}`);
  }
  const missing = new Set(run.schedule.flatMap((step) => step.faults.map(({ name }) => name)));
  for (const event of events) if (event.kind === 'fault' || event.kind === 'inapplicable') missing.delete(event.name);
  if (missing.size > 0) findings.doubt('faults', `Scheduled faults were never injected: ${[...missing].join(', ')}`);
}

/** One result for each name among the `check` events. */
export function liveChecks(events: readonly RunEvent[], history: History): CheckResult[] {
  const byName = new Map<string, Extract<RunEvent, { kind: 'check' }>[]>();
  for (const event of events) if (event.kind === 'check') addTo(byName, event.name, event);
  const recorded = [...byName].map(([name, all]): CheckResult => {
    const failures = all.filter(({ passed }) => !passed);
    const { title = name, detail = '' } = failures[0] ?? all.at(-1) ?? {};
    return {
      name,
      title,
      status: failures.length > 0 ? 'failed' : 'passed',
      detail: failures.length > 1 ? `${counted(failures.length, 'violation')}. ${detail}` : detail,
      violationCount: failures.length,
      violations: failures
        .slice(0, FAILURES_SHOWN_MAX)
        .map((failure) => ({ anomaly: name, message: failure.detail, calls: [], transactions: [] })),
    };
  });
  const unfinished = { status: 'skipped', detail: 'No failure was recorded, but the records are incomplete.' } as const;
  const implied = IMPLIED_CHECKS.filter(({ name }) => !byName.has(name)).map(
    (check): CheckResult => ({ ...check, status: 'passed', ...(history.isComplete ? {} : unfinished), violationCount: 0, violations: [] }),
  );
  return [...implied, ...recorded];
}
