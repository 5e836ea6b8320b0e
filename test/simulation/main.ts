// The simulator's command: runs many seeds in worker processes or one seed with its trace, or shrinks a failing seed
// to a script. Exits with 1 if one fails. plan.ts has the ranges of seeds with accounts, archives, grants and cards.
//   node build/test/simulation/main.js [--seeds 200] [--first 1] [--jobs 2] [--coverage] [--beyond | --old-copies]
//   node build/test/simulation/main.js --seed N [--beyond | --old-copies] [--trace]
//   node build/test/simulation/main.js --shrink N [--beyond] [--bug NAME] [--out FILE]
import { parseArgs } from 'node:util';
import {
  addCounts,
  MUST_HAPPEN_TO_ACCOUNTS,
  MUST_HAPPEN_TO_ARCHIVES,
  MUST_HAPPEN_TO_CARDS,
  MUST_HAPPEN_TO_GRANTS,
  MUST_HAPPEN_TO_KEY_TRANSFERS,
  MUST_HAPPEN_TO_PACKS,
  MUST_HAPPEN_TO_REFUNDS,
  MUST_HAPPEN_TO_SCOPED_TAILS,
  MUST_HAPPEN_TO_SICK_NODES,
  missingOf,
  SELDOM,
} from './coverage.ts';
import { describeResult } from './describe.ts';
import {
  FIRST_ACCOUNTS_SEED,
  FIRST_ARCHIVE_SEED,
  FIRST_AVAILABILITY_SEED,
  FIRST_CARDS_SEED,
  FIRST_GRANTS_SEED,
  FIRST_KEY_LEVELS_SEED,
  FIRST_PACKS_SEED,
  FIRST_REFUNDS_SEED,
  FIRST_SCOPED_TAILS_SEED,
} from './plan.ts';
import { runSeeds } from './seeds.ts';
import { shrinkSeed } from './shrink-command.ts';
import type { SimulationResult } from './simulation.ts';

/** The number of seeds within which every required event must occur. */
const SEEDS_FOR_ALL = 400;
/** By the first seed of a range, in ascending order. Lower seeds have the default of `missingOf`. */
const REQUIRED_EVENTS = [
  [FIRST_ACCOUNTS_SEED, MUST_HAPPEN_TO_ACCOUNTS],
  [FIRST_ARCHIVE_SEED, MUST_HAPPEN_TO_ARCHIVES],
  [FIRST_GRANTS_SEED, MUST_HAPPEN_TO_GRANTS],
  [FIRST_CARDS_SEED, MUST_HAPPEN_TO_CARDS],
  [FIRST_SCOPED_TAILS_SEED, MUST_HAPPEN_TO_SCOPED_TAILS],
  [FIRST_PACKS_SEED, MUST_HAPPEN_TO_PACKS],
  [FIRST_AVAILABILITY_SEED, MUST_HAPPEN_TO_SICK_NODES],
  [FIRST_REFUNDS_SEED, MUST_HAPPEN_TO_REFUNDS],
  [FIRST_KEY_LEVELS_SEED, MUST_HAPPEN_TO_KEY_TRANSFERS],
] as const;

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '200' },
    first: { type: 'string', default: '1' },
    jobs: { type: 'string', default: '2' },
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
    { first: Number(values.seed), count: 1, jobs: 1, trace: values.trace, beyond: values.beyond, oldCopies: values['old-copies'] },
    (result) => {
      console.log(describeResult(result));
      if (result.violation !== undefined) process.exitCode = 1;
    },
  );
} else {
  await runMany({
    first: Number(values.first),
    count: Number(values.seeds),
    jobs: Number(values.jobs),
    beyond: values.beyond,
    oldCopies: values['old-copies'],
  });
}

async function runMany(options: {
  readonly first: number;
  readonly count: number;
  readonly jobs: number;
  readonly beyond: boolean;
  readonly oldCopies: boolean;
}): Promise<void> {
  const startedAt = performance.now();
  const failed: SimulationResult[] = [];
  let done = 0;
  let committed = 0;
  let events = 0;
  const ofThree = { simulatedMs: 0, cpuMs: 0 };
  const total = new Map<string, { hits: number; runs: number }>();
  await runSeeds(options, (result) => {
    done++;
    committed += result.committed;
    events += result.events;
    if (result.plan.nodes === 3) {
      ofThree.simulatedMs += result.simulatedMs;
      ofThree.cpuMs += result.cpuMs;
    }
    addCounts(total, result.counts);
    if (result.violation !== undefined) {
      failed.push(result);
      console.log(describeResult(result));
    }
    if (done % 50 === 0) console.error(`${done} of ${options.count} seeds, ${failed.length} failed, ${rate(done, startedAt)} seeds/s`);
  });
  // The required events do not apply to runs beyond the fault model or with rolled-back disks.
  const wanted = REQUIRED_EVENTS.findLast(([first]) => options.first >= first)?.[1];
  const missing = options.beyond || options.oldCopies ? [] : missingOf(total, wanted);
  const isEnough = options.count >= SEEDS_FOR_ALL;
  if (missing.length > 0 && (isEnough || values.coverage)) console.log(`never occurred, and so are not tested:\n  ${missing.join('\n  ')}`);
  if (missing.length > 0 && isEnough) process.exitCode = 1;
  if (values.coverage) {
    for (const what of SELDOM.keys()) if (!total.has(what)) console.log(`     never: ${what}`);
    for (const [what, { hits, runs }] of [...total].sort())
      console.log(`${String(hits).padStart(10)} in ${String(runs).padStart(6)} seeds: ${what}`);
  }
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

function rate(done: number, startedAt: number): string {
  return (done / ((performance.now() - startedAt) / 1000)).toFixed(1);
}
