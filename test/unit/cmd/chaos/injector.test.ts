// The injector with scripted faults: the events that it records, and how it stops after an error or an abort.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { type Fault, type FaultContext, RecoveryError } from '../../../../cmd/chaos/faults/fault.ts';
import { type InjectorOptions, runSchedule } from '../../../../cmd/chaos/faults/injector.ts';
import { ignored } from '../../../../cmd/chaos/faults/node-steps.ts';
import type { RunEvent, Step } from '../../../../cmd/chaos/record/run-record.ts';

const PROVEN = { tookEffect: true, evidence: 'observed' };
/** A step that was due a minute before the schedule started. */
const LATE_MS = -60_000;

const stepOf = (names: readonly string[], atMs = 0): Step => ({ atMs, faults: names.map((name) => ({ name, seed: 1, holdMs: 0 })) });

async function brief({ begin }: FaultContext) {
  begin({ victims: ['n1'], description: 'brief' });
  return PROVEN;
}

async function untilAborted({ begin, signal }: FaultContext): Promise<never> {
  begin({ victims: ['n2'], description: 'endless' });
  await once(signal, 'abort');
  throw signal.reason;
}

function summaryOf(event: RunEvent): string {
  if (event.kind === 'fault') return `step ${event.step}: ${event.name} on ${event.victims.join()}: ${event.evidence}`;
  if (event.kind === 'check') return `${event.name} ${event.passed ? 'passed' : 'failed'}: ${event.detail}`;
  if (event.kind === 'error') return `error: ${event.message}`;
  return 'step' in event ? `step ${event.step}: ${event.kind}` : event.kind;
}

/** Runs the schedule, and returns its events and its calls of `heal` in order. */
async function run(
  schedule: readonly Step[],
  scripts: Readonly<Record<string, Fault['inject']>>,
  { recovered = async () => {}, ...overrides }: Partial<InjectorOptions> & { recovered?: () => Promise<void> } = {},
): Promise<string[]> {
  const trace: string[] = [];
  const faults = Object.entries(scripts).map(([name, inject]) => ({ name, inject }) as Fault);
  await runSchedule(schedule, {
    target: { heal: async () => void trace.push('healed') },
    monitor: { recovered },
    signal: new AbortController().signal,
    record: (event) => void trace.push(summaryOf(event)),
    subscribe: () => () => {},
    onActive: () => {},
    faults,
    ...overrides,
  } as InjectorOptions);
  return trace;
}

test('each step records its faults, and then the recovery', async () => {
  assert.deepEqual(await run([stepOf(['brief']), stepOf(['brief'])], { brief }), [
    'step 0: brief on n1: observed',
    'step 0: recovered',
    'step 1: brief on n1: observed',
    'step 1: recovered',
  ]);
});

test('the faults of a step overlap, and each starts once the previous one has begun', async () => {
  const active: string[] = [];
  const second = new EventTarget();
  const first = async ({ begin }: FaultContext) => {
    await new Promise(setImmediate);
    begin({ victims: [], description: 'first' });
    await once(second, 'ended');
    return PROVEN;
  };
  const onActive = (descriptions: readonly string[]): void => {
    active.push(descriptions.join());
    if (active.length === 3) second.dispatchEvent(new Event('ended'));
  };
  await run([stepOf(['first', 'brief'])], { first, brief }, { onActive });
  assert.deepEqual(active, ['first', 'first,brief', 'first', '']);
});

test('a fault can report that it removed the quorum when it begins, or when it returns', async () => {
  const early = async ({ begin }: FaultContext) => {
    begin({ victims: [], description: 'early', removesQuorum: true });
    return { ...PROVEN, removesQuorum: false };
  };
  const late = async (context: FaultContext) => ({ ...(await brief(context)), removesQuorum: true });
  const recorded: boolean[] = [];
  const record = (event: RunEvent): void => void (event.kind === 'fault' && recorded.push(event.removesQuorum));
  await run([stepOf(['early']), stepOf(['late']), stepOf(['brief'])], { early, late, brief }, { record });
  assert.deepEqual(recorded, [true, true, false]);
});

test('a fault receives calls only until it returns', async () => {
  const trace: string[] = [];
  const subscribe = () => {
    trace.push('subscribed');
    return () => void trace.push('unsubscribed');
  };
  const listening = (context: FaultContext) => {
    context.onCall(() => {});
    return brief(context);
  };
  await run([stepOf(['listening'])], { listening }, { subscribe });
  assert.deepEqual(trace, ['subscribed', 'unsubscribed']);
});

test('a fault that throws aborts the rest of its step, heals the target and ends the schedule', async () => {
  const broken = () => Promise.reject(new Error('no such process'));
  assert.deepEqual(await run([stepOf(['untilAborted', 'broken']), stepOf(['brief'])], { untilAborted, broken, brief }), [
    'step 0: untilAborted on n2: the fault was interrupted',
    'error: untilAborted and broken failed: no such process',
    'healed',
  ]);
});

test('a cluster that does not recover fails the recovery check and ends the schedule', async () => {
  const recovered = () => Promise.reject(new RecoveryError('n3 is behind'));
  assert.deepEqual(await run([stepOf(['brief']), stepOf(['brief'])], { brief }, { recovered }), [
    'step 0: brief on n1: observed',
    'recovery failed: After brief, n3 is behind.',
    'healed',
  ]);
});

test('an abort interrupts the fault and heals the target', async () => {
  const stopping = new AbortController();
  const onActive = (): void => void setImmediate(() => stopping.abort());
  assert.deepEqual(
    await run([stepOf(['untilAborted']), stepOf(['brief'])], { untilAborted, brief }, { signal: stopping.signal, onActive }),
    ['step 0: untilAborted on n2: the fault was interrupted', 'healed'],
  );
});

test('a step that is far behind its schedule is skipped, unless it has a fault that has not occurred yet', async () => {
  const schedule = [stepOf(['brief'], LATE_MS), stepOf(['brief'], LATE_MS), stepOf(['other'], LATE_MS)];
  assert.deepEqual(await run(schedule, { brief, other: brief }), [
    'step 0: brief on n1: observed',
    'step 0: recovered',
    'step 1: skipped',
    'step 2: other on n1: observed',
    'step 2: recovered',
  ]);
});

test('a schedule that names an unknown fault is an error', async () => {
  assert.deepEqual(await run([stepOf(['meteor'])], {}), [
    'error: meteor failed: this version has no such fault; `ledgerline chaos faults` lists them',
    'healed',
  ]);
});

test('a fault that does not apply yet is tried again after the last step', async () => {
  let attempts = 0;
  const later = async (context: FaultContext) => (attempts++ === 0 ? undefined : brief(context));
  const trace = await run([stepOf(['later', 'never'])], { later, never: async () => undefined });
  assert.deepEqual(trace, ['step 0: recovered', 'step 1: later on n1: observed', 'step 1: recovered', 'inapplicable', 'step 2: recovered']);
});

test('a fault is repeated once after the last step if a skipped part of it applies by then', async () => {
  const faultWith = (applies: boolean) => async (context: FaultContext) => ({ ...(await brief(context)), shouldRepeat: () => applies });
  const trace = await run([stepOf(['complete']), stepOf(['partial'])], { complete: faultWith(false), partial: faultWith(true) });
  assert.deepEqual(trace.slice(3), ['step 1: recovered', 'step 2: partial on n1: observed', 'step 2: recovered']);
});

test('a fault without a proven effect is repeated once, alone, after the last step', async () => {
  const masked = async (context: FaultContext) => ({ ...(await brief(context)), tookEffect: false, evidence: 'unproven' });
  const trace = await run([stepOf(['masked', 'brief'])], { masked, brief });
  assert.deepEqual(trace.slice(2), ['step 0: recovered', 'step 1: masked on n1: unproven', 'step 1: recovered']);
});

test('damage that the cluster ignored is not repeated', async () => {
  const undetected = async (context: FaultContext) => ({ ...(await brief(context)), ...ignored('no repair') });
  assert.deepEqual(await run([stepOf(['undetected'])], { undetected }), ['step 0: undetected on n1: no repair', 'step 0: recovered']);
});

test('a later occurrence of a fault does not cancel the repetition of one without a proven effect', async () => {
  let attempts = 0;
  const masked = async (context: FaultContext) => ({ ...(await brief(context)), tookEffect: attempts++ > 0, shouldRepeat: () => false });
  await run([stepOf(['masked']), stepOf(['masked'])], { masked });
  assert.equal(attempts, 3);
});
