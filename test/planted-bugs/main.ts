// `make planted-bugs`: plants each bug, searches the histories that it needs for one that detects it, and records that
// seed at once, so that an interrupted run loses nothing.
//   node build/test/planted-bugs/main.js [--search] [--seeds 300] [--jobs 2] [--only NAME]...
// Without --search, the recorded seed is tried first, and kept if it still detects the bug.
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { type Outcome, SeedProcess } from '../simulation/seed-process.ts';
import { meetsNeeds } from '../simulation/traits.ts';
import { caughtBy, needsOf, type PlantedBug, seedsFor } from './bank.ts';
import { isCaught, withBuggySimulator } from './plant.ts';
import { readSeeds, writeSeeds } from './seeds.ts';

const BUILD = fileURLToPath(new URL('../../', import.meta.url));
/** This many of the seeds that detect the most other bugs are tried before new ones. */
const PROVEN_SEEDS = 6;

const { values } = parseArgs({
  options: {
    search: { type: 'boolean', default: false },
    seeds: { type: 'string', default: '300' },
    only: { type: 'string', multiple: true },
    jobs: { type: 'string', default: '2' },
  },
});

const seeds = new Map(await readSeeds());
/** The outcome of each seed without a bug. */
const controls = new Map<number, Promise<Outcome>>();
const bank = caughtBy('simulator');
const wanted = bank.filter((bug) => values.only === undefined || values.only.includes(bug.name));
const queue = [...wanted];
await Promise.all(Array.from({ length: Number(values.jobs) }, work));
const caught = wanted.filter(({ name }) => seeds.has(name)).length;
console.log(`${caught} of ${wanted.length} planted bugs caught within ${values.seeds} seeds`);
if (caught < wanted.length) process.exitCode = 1;

async function work(): Promise<void> {
  const control = new SeedProcess({ root: BUILD, invariants: 'cheap', limits: 'usual' });
  try {
    for (let bug = queue.shift(); bug !== undefined; bug = queue.shift()) {
      const seed = await search(bug, control);
      if (seed === undefined) seeds.delete(bug.name);
      else seeds.set(bug.name, seed);
      writeSeeds(new Map(bank.map(({ name }) => [name, seeds.get(name)])));
    }
  } finally {
    control.close();
  }
}

function search(bug: PlantedBug<'simulator'>, control: SeedProcess): Promise<number | undefined> {
  return withBuggySimulator(bug, async (simulator) => {
    const others = new Set<string>();
    const tried = new Set<number>();
    for (const seed of candidatesFor(bug)) {
      if (tried.has(seed)) continue;
      tried.add(seed);
      const result = await simulator.run(seed);
      if (result.violation === undefined) continue;
      const found = `seed ${seed}: ${result.violation.kind}: ${result.violation.message.split('\n')[0]}`;
      if (isCaught(bug, result) && (await passesWithoutBug(seed, control))) {
        console.log(`${bug.name}: attempt ${tried.size}, ${found}`);
        return seed;
      }
      others.add(found);
    }
    console.log(`${bug.name}: NOT CAUGHT${others.size === 0 ? '' : `, but: ${[...others].slice(0, 5).join(' | ')}`}`);
    return undefined;
  });
}

function* candidatesFor(bug: PlantedBug): Generator<number> {
  const recorded = seeds.get(bug.name);
  if (recorded !== undefined && !values.search) yield recorded;
  const detections = new Map<number, number>();
  for (const [name, seed] of seeds) if (name !== bug.name) detections.set(seed, (detections.get(seed) ?? 0) + 1);
  const proven = [...detections].sort(([, left], [, right]) => right - left).map(([seed]) => seed);
  yield* proven.filter((seed) => meetsNeeds(seed, needsOf(bug))).slice(0, PROVEN_SEEDS);
  const others = seedsFor(bug);
  for (let count = 0; count < Number(values.seeds); count++) yield others.next().value;
}

async function passesWithoutBug(seed: number, control: SeedProcess): Promise<boolean> {
  const outcome = controls.get(seed) ?? control.run(seed);
  controls.set(seed, outcome);
  const { violation } = await outcome;
  if (violation === undefined) return true;
  console.log(`seed ${seed} FAILS WITHOUT A BUG: ${violation.kind}`);
  process.exitCode = 1;
  return false;
}
