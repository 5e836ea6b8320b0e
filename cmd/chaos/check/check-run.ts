// The checker: derives the verdict of a run from its records alone. It trusts neither the SDK nor the nodes, and shares
// no transaction logic with them. docs/reference/chaos.md describes the checks.
import { CommandError } from '../../shared/exit.ts';
import { isWrite } from '../record/calls.ts';
import { readLines, readRun } from '../record/read-run.ts';
import type { CheckResult, RunResult, Verdict } from '../record/result.ts';
import { runFiles } from '../record/run-files.ts';
import type { SiteLoss } from '../record/run-record.ts';
import { asResubmitted, withoutLostResult } from '../record/site-loss.ts';
import { checkAvailability } from './availability.ts';
import { addTo, type Evidence, History } from './evidence.ts';
import { ANOMALIES, type Anomaly, counted, Findings, type LogPosition, secondsText } from './findings.ts';
import { offsetOf } from './log-lines.ts';
import { checkPartitions } from './partitions.ts';
import { checkProgress } from './progress.ts';
import { checkEvents, liveChecks } from './run-events.ts';
import { abandonedWarning, checkServiceOutcomes } from './service-outcomes.ts';
import { checkReplay, withReplayedDate } from './site-replay.ts';

/** Checks the run in a directory. Files that are missing or malformed make the result inconclusive. */
export async function checkRun(directory: string): Promise<RunResult> {
  const files = runFiles(directory);
  function* log(node: string, partition: number): Generator<string> {
    for (const { text } of readLines(files.log(node, partition))) if (text !== '') yield text;
  }
  let data: Omit<Evidence, 'log'>;
  try {
    data = await readRun(directory);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    const run = { prefix: '', workloads: [], maxUnavailableMs: 0, schedule: [] };
    data = { run, events: [], calls: [], isHistoryCut: false, serviceCalls: [], replicas: [], problems: [error.message] };
  }
  return checkEvidence({ ...data, log });
}

export function checkEvidence(evidence: Evidence): RunResult {
  const findings = new Findings();
  const history = new History(evidence);
  checkEvents(evidence, history, findings);
  const longestUnavailableMs = Math.round(checkAvailability(evidence, history, findings));
  checkProgress(evidence, history, findings);
  const loss = evidence.events.find((event) => event.kind === 'site-loss');
  const unresolved = checkPartitions(evidence, loss === undefined ? history : historyAfter(loss, evidence, findings), findings);
  const service = checkServiceOutcomes(evidence.events, findings);
  const checks = [...findings.results(loadTransactions(findings.positions(), evidence)), ...liveChecks(evidence.events, history)];
  const counts = countsOf(evidence, history, unresolved);
  const has = (status: CheckResult['status']): boolean => checks.some((check) => check.status === status);
  const verdict: Verdict = has('failed') ? 'FAIL' : has('inconclusive') ? 'INCONCLUSIVE' : 'PASS';
  const result = { checks, counts, longestUnavailableMs, ...httpStatusesOf(evidence), ...service };
  const omitted = omissionsOf(evidence, checks);
  const omissions = Object.entries(omitted).map(([kind, names]) => (names.length === 0 ? '' : ` Omitted ${kind}: ${names.join(', ')}.`));
  const summary =
    summaryOf({ verdict, ...result }, loss && lossText(evidence.run)) + omissions.join('') + abandonedWarning(evidence.events);
  return { verdict, summary, ...result, omitted };
}

function historyAfter(loss: SiteLoss, evidence: Evidence, findings: Findings): History {
  const dates = checkReplay(loss, evidence, findings);
  const calls = evidence.calls.map((call) => asResubmitted(withReplayedDate(call, dates), loss));
  const serviceCalls = evidence.serviceCalls.map((file) => file.map((call) => withoutLostResult(call, loss)));
  return new History({ ...evidence, calls, serviceCalls });
}

function omissionsOf({ run, events }: Evidence, checks: readonly CheckResult[]): NonNullable<RunResult['omitted']> {
  const faults = new Set([...(run.omittedFaults ?? []), ...run.schedule.flatMap((step) => step.faults.map(({ name }) => name))]);
  for (const event of events) if (event.kind === 'fault') faults.delete(event.name);
  const ofService = run.application?.service === undefined ? [] : ['unique-tags', 'service-outcomes', 'invariant'];
  const names = new Set([...checks.map(({ name }) => name), 'progress', ...ofService]);
  for (const { name, status } of checks) if (status !== 'skipped') names.delete(name);
  return { faults: [...faults], checks: [...names] };
}

function countsOf({ events }: Evidence, { calls }: History, unresolved: number): RunResult['counts'] {
  const keys = new Map<number, string[]>();
  const outcomes = { ok: 0, declined: 0, refused: 0, unknown: 0 };
  for (const call of calls) {
    if (!isWrite(call)) continue;
    outcomes[call.outcome]++;
    if (call.outcome === 'ok') addTo(keys, call.partition ?? 1, call.key);
  }
  const acknowledged = [...keys.values()].reduce((sum, list) => sum + new Set(list).size, 0);
  const { declined, refused, unknown } = outcomes;
  const faults = events.filter(({ kind }) => kind === 'fault').length;
  return { calls: calls.length, acknowledged, declined, refused, unknown, unresolved, faults };
}

function httpStatusesOf({ calls }: Evidence): Pick<RunResult, 'httpStatuses'> {
  const httpStatuses: Record<string, number> = {};
  for (const { status } of calls) if (status !== undefined) httpStatuses[status] = (httpStatuses[status] ?? 0) + 1;
  return Object.keys(httpStatuses).length === 0 ? {} : { httpStatuses };
}

/** Reads the transactions that the violations cite, in one pass over each log that has any. */
function loadTransactions(positions: readonly LogPosition[], evidence: Evidence): (position: LogPosition) => unknown[] {
  const found = new Map<string, unknown[]>();
  const logs = new Map(positions.map((position) => [`${position.node} ${position.partition}`, position]));
  for (const [name, { node, partition }] of logs) {
    const wanted = new Set(positions.filter((at) => at.node === node && at.partition === partition).map(({ offset }) => offset));
    try {
      for (const line of evidence.log(node, partition)) {
        const offset = offsetOf(line);
        if (offset !== undefined && wanted.delete(offset)) addTo(found, `${name} ${offset}`, JSON.parse(line));
        if (wanted.size === 0) break;
      }
    } catch {
      // The comparison of the replicas has already reported the unreadable part of this log.
    }
  }
  return ({ node, partition, offset }) => found.get(`${node} ${partition} ${offset}`) ?? [];
}

function lossText({ survivors }: Evidence['run']): string {
  return survivors === 'majority' || survivors === 'nodes'
    ? 'nothing was lost or applied twice, although the site was replaced'
    : 'nothing was applied twice, and only the last seconds of the site were lost';
}

const CAUSES_SHOWN_MAX = 3;

function summaryOf({ verdict, checks, counts, longestUnavailableMs, service }: Omit<RunResult, 'summary'>, loss?: string): string {
  const scope = `${counted(counts.acknowledged, 'acknowledged write')} and ${counted(counts.faults, 'injected fault')}`;
  if (verdict === 'PASS' && loss !== undefined) return `Every tested guarantee held across ${scope}: ${loss}.`;
  if (verdict === 'PASS') {
    const pause = `The longest interruption of writes was ${secondsText(longestUnavailableMs)}`;
    const isUntested = service !== undefined && !checks.some(({ name }) => name === 'service-outcomes');
    const caveat = isUntested ? ' The run saw no write of the service, and forced no unknown outcome on it.' : '';
    return `Every tested guarantee held across ${scope}: nothing was lost or applied twice. ${pause}.${caveat}`;
  }
  if (verdict === 'INCONCLUSIVE') {
    const open = checks.filter(({ status }) => status === 'inconclusive');
    const cause = open.find(({ name }) => name === 'evidence') ?? open.find(({ name }) => name === 'replicas') ?? open[0];
    return `No violation was found, but the run does not prove that the guarantees held. ${cause?.detail}`;
  }
  const causes = checks.flatMap(({ title, violations }) =>
    violations.map(({ anomaly }) => (Object.hasOwn(ANOMALIES, anomaly) ? ANOMALIES[anomaly as Anomaly][1] : `the check "${title}" failed`)),
  );
  const distinct = [...new Set(causes)];
  const more = distinct.length > CAUSES_SHOWN_MAX ? `; and ${counted(distinct.length - CAUSES_SHOWN_MAX, 'other problem')}` : '';
  return `The run failed: ${distinct.slice(0, CAUSES_SHOWN_MAX).join('; ')}${more}. It covered ${scope}.`;
}
