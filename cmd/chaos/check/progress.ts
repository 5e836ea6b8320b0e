// Checks the bounds of guarantee P10 for tails, linearizable reads and a slow disk. availability.ts checks the writes.
import { countLeading } from '../../../consensus/vocabulary/binary-search.ts';
import { BATCH_MS, type Call, isWrite, PINNED_MARK, STREAM_READER, type WriteCall } from '../record/calls.ts';
import type { FaultEvent } from '../record/run-record.ts';
import { periodsWithoutQuorum } from './availability.ts';
import { addTo, type Evidence, type History } from './evidence.ts';
import { type Findings, secondsText } from './findings.ts';

type Tail = Extract<Call, { op: 'tail' }>;

/** The delay of the fault `slow-disk`, and how long payments may suffer from it. */
export const SLOW_DISK = { delayMs: 300, limitMs: 60_000 } as const;
const GUARANTEED_CALL_MS = 5_000;
/** On a busy machine, a few reads in a row can miss their short deadline by chance. */
const FAILED_READS_MIN = 7;
const LATENCY_SAMPLES = 21;
/** The faults that leave a majority, and the clients' connections to it, healthy. */
const SICK_NODE_FAULTS = ['hung-disk', 'slow-disk', 'full-disk', 'large-packet-loss'];

/** The guaranteed bounds, which grow with `--max-unavailable`. That of an event stream includes its reconnection. */
export function progressLimits(maxUnavailableMs: number): Readonly<Record<'callMs' | 'tailMs' | 'streamMs', number>> {
  const callMs = Math.max(GUARANTEED_CALL_MS, maxUnavailableMs);
  return { callMs, tailMs: 2 * callMs, streamMs: 4 * callMs };
}

/** Whether the call is a periodic line of a built-in reader that is free to change its node. */
export function isTailBatch(call: Call): call is Tail {
  return call.op === 'tail' && call.outcome === 'ok' && call.status === undefined && !call.reader.includes(PINNED_MARK);
}

/** Whether most of the latest writes took as long as the slow disk. `undefined` if there are too few. */
export function isSlow(writes: readonly Call[]): boolean | undefined {
  if (writes.length < LATENCY_SAMPLES) return undefined;
  return writes.slice(-LATENCY_SAMPLES).filter((call) => endOf(call) - call.start >= SLOW_DISK.delayMs).length > LATENCY_SAMPLES / 2;
}

export function checkProgress(evidence: Evidence, history: History, findings: Findings): void {
  // A missing line would look like a stall. Incomplete records already make the run inconclusive.
  if (evidence.run.hasReaders !== true || !history.isComplete) return;
  const writes = evidence.calls
    .filter(isWrite)
    .filter(({ outcome, duplicate }) => outcome === 'ok' && !duplicate)
    .sort((left, right) => endOf(left) - endOf(right));
  checkReaders(evidence, writes, findings);
  for (const fault of evidence.events) {
    if (fault.kind !== 'fault' || !SICK_NODE_FAULTS.includes(fault.name)) continue;
    checkReads(fault, evidence, findings);
    if (fault.name === 'slow-disk') checkLatency(fault, { ...evidence, calls: writes }, findings);
  }
}

function endOf({ start, end }: Call): number {
  return end ?? start;
}

function checkReaders({ calls, events, run }: Evidence, writes: readonly WriteCall[], findings: Findings): void {
  const readers = new Map<string, Tail[]>();
  for (const call of calls) if (isTailBatch(call)) addTo(readers, call.reader, call);
  if (readers.size === 0) findings.doubt('progress', 'No reader followed the log');
  // The writes that raised the highest acknowledged offset are in order of both time and offset.
  const frontier: WriteCall[] = [];
  for (const write of writes) if ((write.offset ?? 0) > (frontier.at(-1)?.offset ?? 0)) frontier.push(write);
  const excused = periodsWithoutQuorum(events);
  const { tailMs, streamMs } = progressLimits(run.maxUnavailableMs);
  let longestMs = 0;
  for (const [reader, batches] of readers) {
    findings.examined('progress', batches.length);
    const { lagMs, write, batch } = longestLag(batches, { frontier, excused });
    const limitMs = reader === STREAM_READER ? streamMs : tailMs;
    longestMs = Math.max(longestMs, lagMs);
    if (lagMs <= limitMs) continue;
    const lag = `The reader ${reader} still lacked offset ${write?.offset} ${secondsText(lagMs)} after its acknowledgement.`;
    findings.report({ anomaly: 'stalled-reader', message: `${lag} The limit is ${secondsText(limitMs)}.`, calls: [write, batch] });
  }
  const limits = secondsText(tailMs) + (readers.has(STREAM_READER) ? `, or ${secondsText(streamMs)} through a gateway` : '');
  findings.describe('progress', `The longest lag of a reader was ${secondsText(longestMs)}. The limit is ${limits}.`);
}

interface Lag {
  readonly lagMs: number;
  /** The oldest acknowledged write that the reader lacked after `batch`. */
  readonly write?: WriteCall;
  readonly batch?: Tail;
}

/**
 * Counts the lag in batches instead of elapsed time. A batch takes longer than `BATCH_MS` only if the reader's own
 * process was stalled, which is not a failure of the cluster. Batches without a quorum do not count.
 */
function longestLag(
  batches: readonly Tail[],
  { frontier, excused }: { readonly frontier: readonly WriteCall[]; readonly excused: ReturnType<typeof periodsWithoutQuorum> },
): Lag {
  const starts: number[] = [];
  let longest: Lag = { lagMs: 0 };
  let last = 0;
  for (const batch of batches) {
    if (!excused.some(({ start, end }) => start < endOf(batch) && end > batch.start)) starts.push(batch.start);
    last = Math.max(last, batch.received.at(-1)?.offset ?? batch.from - 1);
    const write = frontier[countLeading(frontier.length, (at) => (frontier[at]?.offset ?? 0) <= last)];
    if (write === undefined) break;
    const lagMs = BATCH_MS * (starts.length - countLeading(starts.length, (at) => (starts[at] ?? 0) < endOf(write)));
    if (lagMs > longest.lagMs) longest = { lagMs, write, batch };
  }
  return longest;
}

/** Measures from one failed read to another, because at a low rate a client may simply not have tried. */
function checkReads(fault: FaultEvent, { calls, run }: Evidence, findings: Findings): void {
  const { callMs } = progressLimits(run.maxUnavailableMs);
  const failures = new Map<string, Call[]>();
  // A gateway responds with 429 because of its rate limit, whatever the state of the nodes.
  const reads = calls.filter(
    ({ op, start, status }) => op === 'read-balances' && status !== 429 && start >= fault.start && start <= fault.end,
  );
  for (const read of reads.sort((left, right) => left.start - right.start)) {
    if (read.outcome === 'ok') failures.delete(read.client);
    else addTo(failures, read.client, read);
    const streak = failures.get(read.client) ?? [];
    const [first = read] = streak;
    if (streak.length < FAILED_READS_MIN || read.start - first.start <= callMs) continue;
    const message = `Every read of ${read.client} failed for more than ${secondsText(callMs)}, during ${fault.name}.`;
    findings.report({ anomaly: 'unavailable-reads', message, calls: [first, read] });
    return;
  }
}

/** Slow writes alone prove nothing on a busy machine, so the victim must also have remained the leader. */
function checkLatency({ start, end, victims }: FaultEvent, { calls, events }: Evidence, findings: Findings): void {
  const elected = events.findLast((event) => event.kind === 'node' && event.role === 'leader' && event.time <= end);
  if (end - start <= SLOW_DISK.limitMs || elected?.kind !== 'node' || !victims.includes(elected.node)) return;
  const writes = calls.filter((call) => call.start >= start && endOf(call) <= end);
  if (isSlow(writes) !== true) return;
  const message = `${elected.node} was still the leader ${secondsText(end - start)} after its disk became slow, and writes waited for it.`;
  findings.report({ anomaly: 'slow-leader', message, calls: [writes.at(-1)] });
}
