// The simulator's command: runs many seeds in worker processes or one seed with its trace, or shrinks a failing seed
// to a script. Exits with 1 if one fails. `--with` selects the seeds that have all of these traits (traits.ts).
//
//   node build/test/simulation/main.js [--seeds 200] [--first 1] [--jobs 2] [--coverage] [--beyond | --old-copies]
//   node build/test/simulation/main.js --with archive,packs,no-accounts [--seeds 200] [--first 1]
//   node build/test/simulation/main.js --seed N [--beyond | --old-copies] [--trace]
//   node build/test/simulation/main.js --shrink N [--beyond] [--bug NAME] [--out FILE]
import { parseArgs } from 'node:util';
import { FEATURE_EVENTS, MUST_HAPPEN, missingOf, SELDOM } from './coverage.ts';
import { describeResult } from './describe.ts';
import { runSeeds } from './seeds.ts';
import { shrinkSeed } from './shrink-command.ts';
import { Tally } from './tally.ts';
import { type Need, seedsWith, take } from './traits.ts';

/** The number of mixed histories within which every required event must occur. */
const SEEDS_FOR_ALL = 1000;
/** The same for the events of one feature, if all histories have it. */
const SEEDS_FOR_FEATURE = 400;

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '200' },
    first: { type: 'string', default: '1' },
    jobs: { type: 'string', default: '2' },
    with: { type: 'string' },
    seed: { type: 'string' },
    trace: { type: 'boolean', default: false },
    coverage: { type: 'boolean', default: false },
    beyond: { type: 'boolean', default: false },
    'old-copies': { type: 'boolean', default: false },
    shrink: { type: 'string' },
    bug: { type: 'string' },
    out: { type: 'string' },
  },
});

if (values.shrink !== undefined) {
  const path = await shrinkSeed({ seed: Number(values.shrink), beyond: values.beyond, bug: values.bug, out: values.out });
  if (path === undefined) console.log(`seed ${values.shrink} does not fail`);
} else if (values.seed !== undefined) {
  await runSeeds(
    { seeds: [Number(values.seed)], jobs: 1, trace: values.trace, beyond: values.beyond, oldCopies: values['old-copies'] },
    (result) => {
      console.log(describeResult(result));
      if (result.violation !== undefined) process.exitCode = 1;
    },
  );
} else {
  await runMany({
    first: Number(values.first),
    count: Number(values.seeds),
    needs: (values.with?.split(',') ?? []) as Need[],
    jobs: Number(values.jobs),
    beyond: values.beyond,
    oldCopies: values['old-copies'],
  });
}

async function runMany(options: {
  readonly first: number;
  readonly count: number;
  readonly needs: readonly Need[];
  readonly jobs: number;
  readonly beyond: boolean;
  readonly oldCopies: boolean;
}): Promise<void> {
  const startedAt = performance.now();
  const tally = new Tally();
  const { failed, counts: total } = tally;
  let events = 0;
  const ofThree = { simulatedMs: 0, cpuMs: 0 };
  await runSeeds({ ...options, seeds: take(seedsWith(options.needs, options.first), options.count) }, (result) => {
    tally.add(result);
    events += result.events;
    if (result.plan.nodes === 3) {
      ofThree.simulatedMs += result.simulatedMs;
      ofThree.cpuMs += result.cpuMs;
    }
    if (result.violation !== undefined) console.log(describeResult(result));
    const done = tally.histories;
    if (done % 50 === 0) console.error(`${done} of ${options.count} seeds, ${failed.length} failed, ${rate(done, startedAt)} seeds/s`);
  });
  // The required events do not apply to runs beyond the fault model or with rolled-back disks.
  const missing = options.beyond || options.oldCopies ? [] : missingOf(total, eventsRequiredWith(options.needs));
  const isEnough = options.count >= (options.needs.length === 0 ? SEEDS_FOR_ALL : SEEDS_FOR_FEATURE);
  if (missing.length > 0 && (isEnough || values.coverage)) console.log(`never occurred, and so are not tested:\n  ${missing.join('\n  ')}`);
  if (missing.length > 0 && isEnough) process.exitCode = 1;
  if (values.coverage) {
    for (const what of SELDOM.keys()) if (!total.has(what)) console.log(`     never: ${what}`);
    for (const [what, { hits, runs }] of [...total].sort())
      console.log(`${String(hits).padStart(10)} in ${String(runs).padStart(6)} seeds: ${what}`);
  }
  const { histories: done, committed } = tally;
  const seconds = ((performance.now() - startedAt) / 1000).toFixed(1);
  console.log(
    `${done} seeds from ${options.first} on, ${failed.length} failed, ${committed} transactions, ${events} events, ${seconds} s, ${rate(done, startedAt)} seeds/s`,
  );
  if (ofThree.cpuMs > 0) console.log(`3 nodes: ${(ofThree.simulatedMs / ofThree.cpuMs).toFixed(0)} simulated seconds per CPU second`);
  if (failed.length > 0) {
    console.log(`failed: ${failed.map(({ seed }) => seed).join(' ')}`);
    process.exitCode = 1;
  }
}

/** A filter for more than one trait may rule out any event, so it requires none. */
function eventsRequiredWith(needs: readonly Need[]): readonly string[] {
  const events = [...FEATURE_EVENTS].flatMap(([feature, listed]) => (needs.every((need) => need === feature) ? listed : []));
  return [...new Set(needs.length === 0 ? [...MUST_HAPPEN, ...events] : events)];
}

function rate(done: number, startedAt: number): string {
  return (done / ((performance.now() - startedAt) / 1000)).toFixed(1);
}
