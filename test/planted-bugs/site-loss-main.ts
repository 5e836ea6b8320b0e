// Part of `make archive-test`: runs the short form of site-loss.test.ts once for each bug that it must detect.
//   node build/test/planted-bugs/site-loss-main.js [--only NAME]...
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { has } from '../support/prerequisites.ts';
import { caughtBy } from './bank.ts';
import { withBuggyCommand } from './plant.ts';

const TEST_FILE = fileURLToPath(new URL('../processes/archive/site-loss.test.js', import.meta.url));
/** Only a hung run reaches this. Its nodes exit with it. */
const RUN_MS_MAX = 1_200_000;

const { values } = parseArgs({ options: { only: { type: 'string', multiple: true } } });
const bank = caughtBy('siteLoss');
const unknown = values.only?.find((name) => !bank.some((bug) => bug.name === name));
if (unknown !== undefined) {
  console.error(`unknown bug '${unknown}'; use one of ${bank.map(({ name }) => name).join(', ')}`);
  process.exit(2);
}

for (const bug of bank.filter(({ name }) => values.only?.includes(name) ?? true)) {
  if (!has('SeaweedFS')) {
    console.log(`${bug.name}: skipped: needs SeaweedFS`);
    continue;
  }
  const { test, message } = bug.siteLoss;
  const lines = await withBuggyCommand(bug, (program) => runTests(program, test));
  const found = lines.find((line) => line.includes(message));
  if (found === undefined) process.exitCode = 1;
  console.log(`${bug.name}: ${found?.trim() ?? `ESCAPED: expected '${message}'\n${lines.join('\n')}`}`);
}

/** Runs the test that writes the history, and the named one. Returns the lines of the report. */
async function runTests(program: string, name: string): Promise<string[]> {
  const { LEDGERLINE_ARCHIVE_SECONDS: _, ...env } = process.env;
  const child = spawn(process.execPath, ['--test-reporter=tap', `--test-name-pattern=^(keeps every log|${name})`, TEST_FILE], {
    env: { ...env, PLANTED_COMMAND: program },
    stdio: ['ignore', 'pipe', 'inherit'],
    timeout: RUN_MS_MAX,
  });
  const closed = once(child, 'close');
  const lines: string[] = [];
  for await (const line of createInterface({ input: child.stdout })) lines.push(line);
  await closed;
  return lines;
}
