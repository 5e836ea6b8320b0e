// The properties of fault schedules, over seeds, durations and selections from the real catalog.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { FAULTS } from '../../../../cmd/chaos/faults/catalog.ts';
import { planSchedule } from '../../../../cmd/chaos/faults/schedule.ts';
import type { Step } from '../../../../cmd/chaos/record/run-record.ts';
import { runsOf } from '../../../support/property-runs.ts';

const DEFAULTS = FAULTS.filter(({ needs }) => !needs.some((need) => ['volumes', 'site', 'service', 'gateway', 'archive'].includes(need)));
const OF_SERVICE = FAULTS.filter(({ needs }) => needs.includes('service')).map(({ name }) => name);
const REQUIRED = [...OF_SERVICE, ...FAULTS.map(({ name }) => name).filter((name) => name.startsWith('archive-'))];
/** The faults that leave every node in service. */
const MILD = ['delay', 'throttle', 'reset', 'clock-skew', ...OF_SERVICE, 'kill-gateway', 'pause-gateway', 'restart-gateway'];

// Some properties hold only with overwhelming probability, so the cases are the same in every run.
function checkProperty<T>(property: fc.IProperty<T>, parameters: fc.Parameters<T> = {}): void {
  fc.assert(property, { ...parameters, seed: 1 });
}

const seeds = fc.integer({ min: 0, max: 2 ** 32 - 1 });
const settings = fc.record({
  faults: fc.shuffledSubarray([...FAULTS], { minLength: 1 }),
  seed: seeds,
  durationMs: fc.oneof(fc.integer({ min: 1, max: 90_000 }), fc.integer({ min: 90_000, max: 900_000 })),
  isEachRequired: fc.boolean(),
});

const faultNamed = (name: string) => FAULTS.find((fault) => fault.name === name) ?? assert.fail(name);
const namesIn = (schedule: readonly Step[]) => new Set(schedule.flatMap(({ faults }) => faults.map(({ name }) => name)));
const endOf = ({ atMs, faults }: Step) => atMs + Math.max(...faults.map(({ name, holdMs }) => holdMs + faultNamed(name).overheadMs));
const planDefault = (seed: number, durationMs: number) => planSchedule({ faults: DEFAULTS, seed, durationMs, isEachRequired: true });

test('a schedule depends on its seed, but not on the order in which the faults are listed', () => {
  checkProperty(
    fc.property(settings, (options) => {
      assert.deepEqual(planSchedule({ ...options, faults: options.faults.toReversed() }), planSchedule(options));
    }),
  );
  assert.notDeepEqual(planDefault(1, 60_000), planDefault(2, 60_000));
});

test('steps follow a warm-up, do not overlap, and hold only selected faults, within their ranges', () => {
  checkProperty(
    fc.property(settings, (options) => {
      let earliestMs = 1_000;
      for (const step of planSchedule(options)) {
        assert.ok(step.atMs >= earliestMs);
        earliestMs = endOf(step);
        for (const { name, holdMs } of step.faults) {
          const [from, to] = (options.faults.find((fault) => fault.name === name) ?? assert.fail(name)).holdMs;
          assert.ok(holdMs >= from && holdMs <= to, name);
        }
      }
    }),
  );
});

test('a step has at most one fault that takes nodes out of service, one service fault and one gateway fault, and no fault twice', () => {
  checkProperty(
    fc.property(settings, (options) => {
      for (const { faults } of planSchedule(options)) {
        const names = faults.map(({ name }) => name);
        assert.ok(names.length === 1 || !names.some((name) => faultNamed(name).awaitsFailover), names.join());
        assert.equal(new Set(names).size, names.length);
        assert.ok(names.filter((name) => !MILD.includes(name)).length <= 1, names.join());
        assert.ok(names.filter((name) => OF_SERVICE.includes(name)).length <= 1, names.join());
        assert.ok(names.filter((name) => name.includes('-gateway')).length <= 1, names.join());
      }
    }),
  );
});

test('required faults all occur, whatever the duration', () => {
  checkProperty(
    fc.property(settings, (options) => {
      assert.equal(namesIn(planSchedule({ ...options, isEachRequired: true })).size, options.faults.length);
    }),
  );
});

test('without required faults, only a single step can exceed the duration', () => {
  checkProperty(
    fc.property(settings, (options) => {
      const faults = options.faults.filter(({ name }) => !REQUIRED.includes(name));
      fc.pre(faults.length > 0);
      const schedule = planSchedule({ ...options, faults, isEachRequired: false });
      assert.ok(schedule.length === 1 || endOf(schedule.at(-1) ?? assert.fail('no step')) <= options.durationMs);
    }),
  );
});

test('a default run of 60 s has every default fault, some alone and some combined, until nearly its end', () => {
  checkProperty(
    fc.property(seeds, (seed) => {
      const schedule = planDefault(seed, 60_000);
      assert.equal(namesIn(schedule).size, DEFAULTS.length);
      assert.ok(schedule.some(({ faults }) => faults.length === 1));
      assert.ok(schedule.some(({ faults }) => faults.length > 1));
      assert.ok(endOf(schedule.at(-1) ?? assert.fail('no step')) > 55_000);
      assert.ok(endOf(schedule.at(-1) ?? assert.fail('no step')) < 72_000);
    }),
    { numRuns: runsOf(500) },
  );
});

test('a long run holds faults longer, and combines more of them', () => {
  const profile = (durationMs: number) => {
    const steps = Array.from({ length: 20 }, (_, seed) => planDefault(seed, durationMs)).flat();
    const holds = steps.flatMap(({ faults }) => faults.map(({ holdMs }) => holdMs));
    return { holdMs: holds.reduce((sum, holdMs) => sum + holdMs) / holds.length, faultsPerStep: holds.length / steps.length };
  };
  const [short, long] = [profile(60_000), profile(900_000)];
  assert.ok(long.holdMs > 1.5 * short.holdMs);
  assert.ok(long.faultsPerStep > short.faultsPerStep);
});

test('a run without faults has no steps', () => {
  assert.deepEqual(planSchedule({ faults: [], seed: 1, durationMs: 60_000, isEachRequired: true }), []);
});

test('even the shortest run has every fault of the service and of the archive', () => {
  for (let seed = 0; seed < 50; seed++) {
    const steps = planSchedule({ faults: FAULTS, seed, durationMs: 1_000, isEachRequired: false });
    const names = steps.flatMap(({ faults }) => faults.map(({ name }) => name));
    assert.deepEqual(
      REQUIRED.filter((name) => !names.includes(name)),
      [],
    );
  }
});
