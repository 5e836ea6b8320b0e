// `make chaos-planted-bugs`: plants each bug that a chaos run must detect, and prints its anomaly and the time to the
// verdict.
//   node build/test/planted-bugs/chaos-main.js [--only NAME]... [--seed N] [--keep]
// The files of a run are kept if its bug escaped, or with --keep.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { caughtBy } from './bank.ts';
import { runChaosWith } from './chaos-run.ts';

/** A later verdict counts as an escape. */
const DETECTION_MS_MAX = 120_000;

const { values } = parseArgs({
  options: { only: { type: 'string', multiple: true }, seed: { type: 'string' }, keep: { type: 'boolean', default: false } },
});

const bank = caughtBy('chaos');
const unknown = values.only?.find((name) => !bank.some((bug) => bug.name === name));
if (unknown !== undefined) {
  console.error(`unknown bug '${unknown}'; use one of ${bank.map(({ name }) => name).join(', ')}`);
  process.exit(2);
}
const wanted = bank.filter(({ name }) => values.only?.includes(name) ?? true);
const nameWidth = Math.max(...bank.map(({ name }) => name.length));
let caught = 0;
for (const bug of wanted) {
  const directory = await mkdtemp(join(tmpdir(), `ledgerline-${bug.name}-`));
  const { anomaly, anomalies, summary, elapsedMs } = await runChaosWith(
    bug,
    directory,
    values.seed === undefined ? {} : { seed: values.seed },
  );
  const isCaught = anomaly !== undefined && elapsedMs <= DETECTION_MS_MAX;
  const others = anomalies.filter((other) => other !== anomaly);
  const columns = [bug.name.padEnd(nameWidth), (anomaly ?? 'none').padEnd(16), `${Math.round(elapsedMs / 1000)} s`.padStart(5)];
  console.log([...columns, ...(others.length === 0 ? [] : [`also ${others.join(', ')}`])].join('  '));
  if (isCaught) caught++;
  else console.log(`  ESCAPED: expected ${bug.chaos.anomalies.join(' or ')} within ${DETECTION_MS_MAX / 1000} s. ${summary}`);
  if (isCaught && !values.keep) await rm(directory, { recursive: true });
  else console.log(`  The files of the run are in ${directory}`);
}
console.log(`${caught} of ${wanted.length} planted bugs caught within ${DETECTION_MS_MAX / 1000} s each`);
if (caught < wanted.length) process.exitCode = 1;
