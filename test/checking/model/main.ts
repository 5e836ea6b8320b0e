// The model's command. Prints progress to stderr and the result to stdout. Exits with 1 if a rule is broken.
//   node build/test/checking/model/main.js --seeds 200 [--first 1] [--jobs 2]   traces of simulated histories
//   node build/test/checking/model/main.js FILE...                              traces of `ledgerline serve --trace`
//   node build/test/checking/model/main.js --bugs                               every planted bug, its seed and rule
import { parseArgs } from 'node:util';
import { caughtBy } from '../../planted-bugs/bank.ts';
import { replayFiles } from './files.ts';
import { BrokenRule } from './rules.ts';
import { replaySeeds, withBugInTraces } from './seeds.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string', default: '200' },
    first: { type: 'string', default: '1' },
    jobs: { type: 'string', default: '2' },
    bugs: { type: 'boolean', default: false },
  },
});
/** The number of seeds to try before a bug counts as missed. */
const SEEDS_FOR_A_BUG = 600;

if (values.bugs) await findBugs();
else if (positionals.length > 0) await checkFiles(positionals);
else await checkSeeds({ first: Number(values.first), count: Number(values.seeds), jobs: Number(values.jobs) });

async function checkSeeds(range: { readonly first: number; readonly count: number; readonly jobs: number }): Promise<void> {
  const startedAt = performance.now();
  const failed: number[] = [];
  let done = 0;
  let records = 0;
  await replaySeeds(range, (result) => {
    done++;
    records += result.records;
    if (result.broken !== undefined) {
      failed.push(result.seed);
      console.log(`seed ${result.seed}: ${result.broken.message}`);
    }
    if (done % 20 === 0) console.error(`${done} of ${range.count} seeds, ${failed.length} broke a rule`);
  });
  const seconds = ((performance.now() - startedAt) / 1000).toFixed(1);
  console.log(`${done} seeds from ${range.first} on, ${records} records, ${failed.length} broke a rule, ${seconds} s`);
  if (failed.length > 0) process.exitCode = 1;
}

async function checkFiles(files: readonly string[]): Promise<void> {
  try {
    const records = await replayFiles(files);
    console.log(`${files.length} files, ${records} records, no rule is broken`);
  } catch (error) {
    if (!(error instanceof BrokenRule)) throw error;
    console.log(error.message);
    process.exitCode = 1;
  }
}

async function findBugs(): Promise<void> {
  for (const bug of caughtBy('model')) {
    await withBugInTraces(bug, async (replay) => {
      let found = 'MISSED';
      for (let seed = 1; seed <= SEEDS_FOR_A_BUG && found === 'MISSED'; seed++) {
        const broken = await replay(seed);
        if (broken === undefined) continue;
        if (bug.model.rules.includes(broken.rule)) found = `seed ${seed}, ${broken.rule}`;
        else console.error(`${bug.name}: seed ${seed} breaks ${broken.message}`);
      }
      console.log(`${bug.name}: ${found}`);
      if (found === 'MISSED') process.exitCode = 1;
    });
  }
}
