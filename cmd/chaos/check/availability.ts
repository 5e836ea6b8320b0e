// Measures the periods in which no write of the built-in workloads was acknowledged, and checks them against a limit.
import { type Call, isWrite, type WriteCall } from '../record/calls.ts';
import type { RunEvent } from '../record/run-record.ts';
import type { Evidence, History } from './evidence.ts';
import { type Findings, secondsText } from './findings.ts';

/** A period between two acknowledged writes, or between one and the start or end of the load. */
export interface Gap {
  readonly start: number;
  readonly end: number;
  /** Its length, minus the time during which a fault had removed the quorum. */
  readonly unavailableMs: number;
  /** The acknowledged writes that delimit it. */
  readonly before: Call | undefined;
  readonly after: Call | undefined;
}

/** The gaps of at least `minimumMs` between acknowledged writes in `history.ndjson`, in chronological order. */
export function writeGaps(calls: readonly Call[], events: readonly RunEvent[], minimumMs = 0, { countsRepeats = false } = {}): Gap[] {
  const load = events.filter((event) => event.kind === 'load');
  const started = load.find(({ state }) => state === 'started')?.time;
  if (started === undefined) return [];
  const stopped = load.findLast(({ state }) => state === 'stopped')?.time;
  const endOf = (call: Call): number => call.end ?? call.start;
  const receipts = calls
    .filter(isWrite)
    .filter((call) => call.outcome === 'ok' && endOf(call) >= started && endOf(call) <= (stopped ?? Infinity))
    .sort((left, right) => endOf(left) - endOf(right));
  const acknowledged = countsRepeats ? receipts : withoutRepeats(receipts);
  const excused = periodsWithoutQuorum(events);
  const gaps: Gap[] = [];
  let next = 0;
  for (let at = 0; at <= acknowledged.length; at++) {
    const [before, after] = [acknowledged[at - 1], acknowledged[at]];
    const start = before?.end ?? started;
    const end = after?.end ?? stopped ?? start;
    if (end - start < minimumMs) continue;
    while ((excused[next]?.end ?? Infinity) <= start) next++;
    let unavailableMs = end - start;
    for (let index = next, period = excused[index]; period !== undefined && period.start < end; period = excused[++index]) {
      unavailableMs -= Math.min(end, period.end) - Math.max(start, period.start);
    }
    gaps.push({ start, end, unavailableMs, before, after });
  }
  return gaps;
}

/** A leader that cannot commit still answers the retry of an old write, so such a receipt proves no availability. */
function withoutRepeats(receipts: readonly WriteCall[]): WriteCall[] {
  let highest = 0;
  return receipts.filter(({ duplicate, offset = 0 }) => {
    const isRepeat = duplicate === true && offset <= highest;
    highest = Math.max(highest, offset);
    return !isRepeat;
  });
}

/** The periods are disjoint and in chronological order. */
export function periodsWithoutQuorum(events: readonly RunEvent[]): { start: number; end: number }[] {
  const faults = events.filter((event) => event.kind === 'fault').filter(({ removesQuorum }) => removesQuorum);
  const periods: { start: number; end: number }[] = [];
  for (const { start, end } of faults.sort((left, right) => left.start - right.start)) {
    const last = periods.at(-1);
    if (last !== undefined && start <= last.end) last.end = Math.max(last.end, end);
    else periods.push({ start, end });
  }
  return periods;
}

/** Returns the longest unavailability in milliseconds. */
export function checkAvailability({ calls, events, run }: Evidence, history: History, findings: Findings): number {
  // The runs of earlier releases keep their verdicts.
  const gaps = writeGaps(calls, events, 0, { countsRepeats: run.hasReaders !== true });
  const longestMs = gaps.reduce((longest, gap) => Math.max(longest, gap.unavailableMs), 0);
  const bound = secondsText(run.maxUnavailableMs);
  // Without any acknowledged write, the cause is more likely the setup than the cluster.
  if (gaps.length <= 1) {
    findings.doubt('availability', 'No write of the built-in workloads was acknowledged during the load');
    return longestMs;
  }
  findings.examined('availability', gaps.length - 1);
  findings.describe('availability', `The longest time without an acknowledged write was ${secondsText(longestMs)}. The limit is ${bound}.`);
  const excessive = gaps.filter((gap) => gap.unavailableMs > run.maxUnavailableMs);
  for (const { start, end, unavailableMs, before, after } of excessive.sort((left, right) => right.unavailableMs - left.unavailableMs)) {
    const faults = events.flatMap((event) => (event.kind === 'fault' && event.start < end && event.end > start ? [event.name] : []));
    const during = faults.length === 0 ? '' : `, during ${[...new Set(faults)].join(' and ')}`;
    const since = secondsText(start - (gaps[0]?.start ?? start));
    const message = `No write was acknowledged for ${secondsText(unavailableMs)}, from ${since} into the load${during}. The limit is ${bound}.`;
    if (history.isComplete) findings.report({ anomaly: 'unavailable', message, calls: [before, after] });
    else findings.doubt('availability', `The records are incomplete, and show ${secondsText(longestMs)} without an acknowledged write`);
  }
  return longestMs;
}
