// Runs a schedule: injects the faults of each step, records them, and waits for the cluster to recover in between.
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { Random } from '../../shared/random.ts';
import { type Call, now } from '../record/calls.ts';
import type { RecordEvent, Step } from '../record/run-record.ts';
import { FAULTS } from './catalog.ts';
import { type Fault, type FaultContext, type FaultOutcome, RecoveryError } from './fault.ts';
import { LOSE_SITE } from './site-fault.ts';

/** A step this far behind schedule is skipped to bound the drift, unless one of its faults has not occurred yet. */
const LATENESS_MS_MAX = 5_000;

export interface InjectorOptions
  extends Pick<
    FaultContext,
    'target' | 'monitor' | 'ledger' | 'services' | 'traffic' | 'gateways' | 'siteClients' | 'viewsDirectory' | 'maxUnavailableMs' | 'signal'
  > {
  readonly record: RecordEvent;
  /** Subscribes to the finished calls of the built-in workloads. Returns a function that unsubscribes. */
  readonly subscribe: (listener: (call: Call) => void) => () => void;
  /** Receives the descriptions of the faults that are in effect, whenever they change. */
  readonly onActive: (descriptions: readonly string[]) => void;
  /** Waits until clients can write again, so that the outages of two steps do not merge. */
  readonly writesResumed?: () => Promise<void>;
  /** The faults that the schedule can name. Default: the whole catalog. */
  readonly faults?: readonly Fault[];
}

/**
 * Resolves after the last step. If a fault throws, the cluster does not recover or `signal` is aborted, it heals the
 * target and resolves early. Problems are recorded as events, except for the abort.
 */
export async function runSchedule(schedule: readonly Step[], options: InjectorOptions): Promise<void> {
  const { target, monitor, record, signal } = options;
  const startedAt = now();
  const occurred = new Set<string>();
  /** Each is injected again after the last step, alone. By then, the service may have the traffic that it needs. */
  const postponed = new Map<string, PostponedFault>();
  const postpone = (fault: PostponedFault): void => void postponed.set(fault.name, fault);
  /** Faults without a proven effect are also injected again, whatever the outcome of a later occurrence. */
  const unproven = new Map<string, PostponedFault>();
  const onUnproven = (fault: PostponedFault): void => void unproven.set(fault.name, fault);
  let names: string[] = [];
  const runAndRecover = async (step: number, faults: Step['faults'], handlers: StepHandlers): Promise<void> => {
    names = faults.map(({ name }) => name);
    await runStep(step, faults, { ...options, ...handlers });
    for (const name of names) occurred.add(name);
    await monitor.recovered(signal);
    await options.writesResumed?.();
    signal.throwIfAborted();
    record({ kind: 'recovered', time: now(), step });
  };
  // It ends the built-in load, which the repeated faults still need.
  const last = schedule.find(({ faults }) => faults.some(({ name }) => name === LOSE_SITE.name));
  try {
    for (const [step, { atMs, faults }] of schedule.entries()) {
      if (schedule[step] === last) continue;
      const latenessMs = now() - startedAt - atMs;
      if (latenessMs > LATENESS_MS_MAX && faults.every(({ name }) => occurred.has(name))) {
        record({ kind: 'skipped', time: now(), step });
        continue;
      }
      await sleep(Math.max(0, -latenessMs), undefined, { signal });
      await runAndRecover(step, faults, { onInapplicable: postpone, onIncomplete: postpone, onUnproven });
    }
    const onInapplicable = ({ name }: PostponedFault): void => record({ kind: 'inapplicable', time: now(), name });
    const repeated = [...new Map([...postponed, ...unproven]).values()].filter(({ shouldRepeat }) => shouldRepeat?.() ?? true);
    for (const [at, fault] of repeated.entries()) await runAndRecover(schedule.length + at, [fault], { onInapplicable });
    if (last === undefined) return;
    await sleep(Math.max(0, startedAt + last.atMs - now()), undefined, { signal });
    names = [LOSE_SITE.name];
    await runStep(schedule.indexOf(last), last.faults, { ...options, onInapplicable });
  } catch (error) {
    if (!signal.aborted) recordFailure(error, names.join(' and '), record);
    await target.heal().catch((cause: unknown) => recordFailure(cause, 'healing the cluster', record));
  }
}

function recordFailure(error: unknown, activity: string, record: RecordEvent): void {
  const message = messageOf(error);
  if (error instanceof RecoveryError) {
    const title = 'The cluster recovered from every fault';
    record({ kind: 'check', time: now(), name: 'recovery', title, passed: false, detail: `After ${activity}, ${message}.` });
  } else record({ kind: 'error', time: now(), message: `${activity} failed: ${message}` });
}

type PostponedFault = Step['faults'][number] & Pick<FaultOutcome, 'shouldRepeat'>;

interface StepHandlers {
  onInapplicable(fault: PostponedFault): void;
  /** The fault had no proven effect. A slow machine or another fault of the step can be the cause. */
  onUnproven?(fault: PostponedFault): void;
  /** The fault may have skipped a part. */
  onIncomplete?(fault: PostponedFault): void;
}

type StepOptions = InjectorOptions & StepHandlers;

/** Starts each fault once the previous one has begun. If one throws, the others are aborted and awaited. */
async function runStep(step: number, faults: Step['faults'], options: StepOptions): Promise<void> {
  const stopping = new AbortController();
  const { signal } = stopping;
  const abort = (): void => stopping.abort(options.signal.reason);
  options.signal.addEventListener('abort', abort);
  const active = new Map<string, string>();
  const running: Promise<void>[] = [];
  for (const planned of faults) {
    if (signal.aborted) break;
    await new Promise<void>((begun) => {
      const setActive = (description: string | undefined): void => {
        if (description === undefined) active.delete(planned.name);
        else active.set(planned.name, description);
        options.onActive([...active.values()]);
        if (description !== undefined) begun();
      };
      const injected = inject({ ...planned, step, setActive }, { ...options, signal });
      running.push(injected.catch((error: unknown) => stopping.abort(error)).finally(begun));
    });
  }
  await Promise.all(running);
  options.signal.removeEventListener('abort', abort);
  signal.throwIfAborted();
}

interface Injection extends Readonly<Step['faults'][number]> {
  readonly step: number;
  readonly setActive: (description: string | undefined) => void;
}

/** Records the fault even if it throws after it has begun, because the history shows its effects. */
async function inject({ name, seed, holdMs, step, setActive }: Injection, options: StepOptions): Promise<void> {
  const fault = (options.faults ?? FAULTS).find((candidate) => candidate.name === name);
  if (fault === undefined) throw new Error('this version has no such fault; `ledgerline chaos faults` lists them');
  const subscriptions: (() => void)[] = [];
  let begun: (Parameters<FaultContext['begin']>[0] & { readonly start: number }) | undefined;
  let endedAt: number | undefined;
  let outcome: FaultOutcome | undefined;
  const begin: FaultContext['begin'] = (details) => {
    begun = { ...details, start: now() };
    setActive(details.description);
  };
  const end = (): void => {
    endedAt ??= now();
    setActive(undefined);
  };
  const onCall: FaultContext['onCall'] = (listener) => void subscriptions.push(options.subscribe(listener));
  try {
    outcome = await fault.inject({ ...options, random: new Random(seed), holdMs, begin, end, onCall });
    if (outcome === undefined) options.onInapplicable({ name, seed, holdMs });
    else if (!outcome.tookEffect && outcome.wasIgnored !== true) options.onUnproven?.({ name, seed, holdMs });
    else if (outcome.shouldRepeat !== undefined) options.onIncomplete?.({ name, seed, holdMs, shouldRepeat: outcome.shouldRepeat });
  } finally {
    for (const unsubscribe of subscriptions) unsubscribe();
    end();
    if (begun !== undefined || outcome !== undefined) {
      const time = endedAt ?? now();
      const { start = time, victims = [], description = `did not inject ${name}`, removesQuorum = false } = begun ?? {};
      const { tookEffect, evidence } = outcome ?? { tookEffect: false, evidence: 'the fault was interrupted' };
      options.record({
        kind: 'fault',
        name,
        step,
        start,
        end: time,
        victims: [...victims],
        description,
        removesQuorum: removesQuorum || outcome?.removesQuorum === true,
        tookEffect,
        evidence,
      });
    }
  }
}
