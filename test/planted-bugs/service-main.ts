// `make chaos-service`: runs the Python service, without a bug and with each planted one, through the default chaos run
// for five seeds. It exits with 1 unless the correct service always passes, and every bug is always caught.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { isCaught, runPythonService, SERVICE_BUGS } from './service-bugs.ts';

const SEEDS = 5;
const { values } = parseArgs({ options: { only: { type: 'string' }, rate: { type: 'string' }, first: { type: 'string', default: '1' } } });
const bugs = [undefined, ...SERVICE_BUGS].filter((bug) => values.only?.split(',').includes(bug?.name ?? 'none') ?? true);
if (bugs.length === 0) throw new Error(`BUG must be none, or one of ${SERVICE_BUGS.map(({ name }) => name).join(', ')}`);

for (let seed = Number(values.first); seed < Number(values.first) + SEEDS; seed++) {
  for (const bug of bugs) {
    const directory = await mkdtemp(join(tmpdir(), 'ledgerline-service-'));
    const result = await runPythonService(directory, bug, { seed, rate: values.rate === undefined ? undefined : Number(values.rate) });
    const isExpected = bug === undefined ? result.verdict === 'PASS' : isCaught(bug, result);
    console.log(
      `${bug?.name ?? 'no bug'}, seed ${seed}: ${result.verdict}, ${isExpected ? 'as expected' : `UNEXPECTED: see ${result.report}`}`,
    );
    if (isExpected) await rm(directory, { recursive: true });
    else process.exitCode = 1;
  }
}
