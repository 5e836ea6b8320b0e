// `make planted-bugs`: plants each bug, searches 300 seeds for one that detects it, and records that seed.
//   node build/test/planted-bugs/main.js [--search] [--only NAME]...
// Without --search, the recorded seed is tried first, and kept if it still detects the bug.
import { parseArgs } from 'node:util';
import { caughtBy, firstSeedOf, type PlantedBug } from './bank.ts';
import { isCaught, withBuggySimulator } from './plant.ts';
import { readSeeds, writeSeeds } from './seeds.ts';

const SEEDS_MAX = 300;
/**
 * After the first new seed that detects a bug, this many more are tried. The one with the shortest history is recorded,
 * because `make test-all` runs it every time.
 */
const SEEDS_MORE = 30;

const { values } = parseArgs({
  options: {
    search: { type: 'boolean', default: false },
    only: { type: 'string', multiple: true },
    jobs: { type: 'string', default: '2' },
  },
});

const seeds = new Map(await readSeeds());
const bank = caughtBy('simulator');
const wanted = bank.filter((bug) => values.only === undefined || values.only.includes(bug.name));
const queue = [...wanted];
let missed = 0;
await Promise.all(Array.from({ length: Number(values.jobs) }, work));
const known = bank.flatMap((bug): [string, number][] => {
  const seed = seeds.get(bug.name);
  return seed === undefined ? [] : [[bug.name, seed]];
});
await writeSeeds(new Map(known));
console.log(`${wanted.length - missed} of ${wanted.length} planted bugs caught within ${SEEDS_MAX} seeds`);
if (missed > 0) process.exitCode = 1;

async function work(): Promise<void> {
  for (let bug = queue.shift(); bug !== undefined; bug = queue.shift()) await search(bug);
}

async function search(bug: PlantedBug<'simulator'>): Promise<void> {
  const recorded = seeds.get(bug.name);
  const others = new Set<string>();
  const candidates = Array.from({ length: SEEDS_MAX }, (_, position) => firstSeedOf(bug) + position);
  if (recorded !== undefined && !values.search) candidates.unshift(recorded);
  await withBuggySimulator(bug, async (simulator) => {
    let best: { readonly seed: number; readonly endsAtMs: number; readonly found: string } | undefined;
    let last = Number.POSITIVE_INFINITY;
    for (const seed of candidates) {
      if (seed > last) break;
      const result = await simulator.run(seed);
      const found = `${result.violation?.kind}: ${result.violation?.message.split('\n')[0]}`;
      if (isCaught(bug, result)) {
        const { simulatedMs: endsAtMs = Number.POSITIVE_INFINITY } = result;
        if (best === undefined || endsAtMs < best.endsAtMs) best = { seed, endsAtMs, found };
        if (seed === candidates[0] && !values.search) break;
        last = Math.min(last, seed + SEEDS_MORE);
      } else if (result.violation !== undefined) others.add(found);
    }
    if (best !== undefined) {
      seeds.set(bug.name, best.seed);
      console.log(`${bug.name}: seed ${best.seed}: ${best.found}`);
      return;
    }
    missed++;
    seeds.delete(bug.name);
    console.log(`${bug.name}: NOT CAUGHT${others.size === 0 ? '' : `, but: ${[...others].slice(0, 5).join(' | ')}`}`);
  });
}
