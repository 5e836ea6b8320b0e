// The real .ci/run in a tiny project, whose tests fail, hang or skip on request.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, type TestContext, test } from 'node:test';
import { needs } from '../../support/prerequisites.ts';
import { until } from '../../support/processes.ts';

/** Only `nightly` is neither in the gate nor in the fixed list. The others run in this order, each in its phase. */
const TESTS = { gate: 'checking/a.gate', listed: 'processes/storage/damage', nightly: 'processes/mirror/a', chaos: 'chaos/run' };
const ALL = ['make test', 'gate full', 'listed quick', 'chaos quick'];

/**
 * Loads CI with a clock that a test can advance, by writing milliseconds to the file `skip`. That also fires the long
 * timers that have become due.
 */
const MAIN = `const fs = require('node:fs');
  const [now, timeout] = [performance.now.bind(performance), setTimeout];
  performance.now = () => now() + Number(fs.readFileSync('../skip', 'utf8'));
  globalThis.setTimeout = (run, ms, ...rest) => {
    if (!(ms >= 60_000)) return timeout(run, ms, ...rest);
    const dueMs = performance.now() + ms;
    const timer = setInterval(() => performance.now() >= dueMs && (clearInterval(timer), run()), 20);
    return timer;
  };
  import('${new URL('../../ci/main.js', import.meta.url)}');`;
const HUNG_MS = 61 * 60_000;

class Project {
  readonly #root = mkdtempSync(join(tmpdir(), 'ci-'));
  readonly #clone = join(this.#root, 'clone');

  constructor(context: TestContext) {
    context.after(() => rmSync(this.#root, { recursive: true, force: true }));
    this.write('.ci/run', readFileSync('.ci/run', 'utf8'));
    const link = `mkdir -p "$(dirname "$LEDGERLINE_NEWER_NODE")" && ln -sf '${process.execPath}' "$LEDGERLINE_NEWER_NODE"`;
    this.write('.ci/setup.sh', `printf 'installs %s;' "$@"; ${link}`);
    this.write('build/test/ci/main.js', MAIN);
    this.setMakeTest('true');
    for (const [name, path] of Object.entries(TESTS)) {
      this.write(`test/${path}.test.ts`, '');
      this.write(
        `build/test/${path}.test.js`,
        `const fs = require('node:fs');
        const fault = fs.readFileSync('../fault', 'utf8');
        require('node:test').test('skippable', { skip: fault === '${name} skips' && 'needs a program' }, () => {});
        require('node:test').test('${name}', async () => {
          fs.appendFileSync('../ran', '${name} ' + (process.env.LEDGERLINE_TEST_SIZE ?? 'full') + '\\n');
          if (fault === '${name} fails') throw new Error('planted');
          if (fault === '${name} is interrupted') await new Promise((resolve) => setTimeout(resolve, 120_000));
          if (fault === '${name} hangs') {
            let skipMs = 0;
            await new Promise(() => setInterval(() => fs.writeFileSync('../skip', String((skipMs += ${HUNG_MS}))), 500));
          }
        });`,
      );
    }
  }

  setMakeTest(recipe: string): void {
    this.write('Makefile', `.PHONY: build test\nbuild:\n\t@true\ntest:\n\t@echo make test >>../ran; ${recipe}\n`);
  }

  /** Bash counts its time from `SECONDS`. */
  async run(args: readonly string[], { fault = '', elapsedSeconds = 0 } = {}): Promise<{ code: unknown; ran: string[]; output: string }> {
    const log = join(this.#root, 'ran');
    const ran = (): string[] => (existsSync(log) ? readFileSync(log, 'utf8').trimEnd().split('\n') : []);
    rmSync(log, { force: true });
    this.write('../fault', fault);
    this.write('../skip', '0');
    const child = spawn('bash', ['.ci/run', ...args], {
      cwd: this.#clone,
      env: { PATH: process.env.PATH, SECONDS: String(elapsedSeconds) },
    });
    const ended = Promise.all([once(child, 'exit'), text(child.stdout), text(child.stderr)]);
    if (fault.endsWith(' is interrupted')) {
      await until('the test has started', () => fault === `${ran().at(-1)?.split(' ')[0]} is interrupted`);
      child.kill();
    }
    const [[code], ...output] = await ended;
    return { code, ran: ran(), output: output.join('') };
  }

  write(path: string, content: string): void {
    mkdirSync(dirname(join(this.#clone, path)), { recursive: true });
    writeFileSync(join(this.#clone, path), content);
  }
}

/** Returns the output. */
async function checkRun(run: ReturnType<Project['run']>, expected: { code: number; ran: string[] }): Promise<string> {
  const { output, ...actual } = await run;
  assert.deepEqual(actual, expected, `${JSON.stringify(actual)}\n${output}`);
  return output;
}

describe('.ci/run', { skip: needs('Bash') }, () => {
  test('runs the gate and the whole list however late it is, and prints the duration of each', async (context) => {
    const output = await checkRun(new Project(context).run([], { elapsedSeconds: 3600 }), { code: 0, ran: ALL });
    for (const name of ['make test', TESTS.gate, TESTS.listed, TESTS.chaos])
      assert.match(output, new RegExp(`^ +[\\d.]+ s .* CPU  ${name}`, 'm'));
  });

  test('runs only the files of a nightly job, at full size', async (context) => {
    const project = new Project(context);
    await checkRun(project.run(['feeds']), { code: 0, ran: ['nightly full'] });
    await checkRun(project.run(['recovery']), { code: 0, ran: ['listed full'] });
  });

  for (const [fault, report] of [
    ['fails', /listed: planted/],
    ['hangs', /the process: timed out after 1200 s/],
    ['skips', /unexpected skip: needs a program/],
  ] as const) {
    test(`fails if a test ${fault}, and still runs the others`, async (context) => {
      assert.match(await checkRun(new Project(context).run([], { fault: `listed ${fault}` }), { code: 1, ran: ALL }), report);
    });
  }

  test('fails if make fails or hangs, and still runs the files', async (context) => {
    const project = new Project(context);
    project.setMakeTest('test -z "$(STRICT)"');
    assert.match(await checkRun(project.run([]), { code: 1, ran: ALL }), /make test: exited with code 2/);
    project.setMakeTest(`echo ${HUNG_MS} >../skip; sleep 120`);
    assert.match(await checkRun(project.run([]), { code: 1, ran: ALL }), /make test: timed out after 1800 s/);
  });

  test('does not pass if it is interrupted', async (context) => {
    await checkRun(new Project(context).run([], { fault: 'listed is interrupted' }), { code: 143, ran: ALL.slice(0, -1) });
  });

  test('installs the programs that the files of its job name, and fails if it cannot', async (context) => {
    const project = new Project(context);
    project.write(`test/${TESTS.listed}.test.ts`, "import { skip } from './helper.ts';");
    project.write('test/processes/storage/helper.ts', "export const skip = needs('strace');");
    project.write(`test/${TESTS.nightly}.test.ts`, "needs('PostgreSQL');");
    assert.match(await checkRun(project.run([]), { code: 0, ran: ALL }), /^installs a newer Node.js;installs strace;==/m);
    project.write('.ci/setup.sh', 'exit 1');
    await checkRun(project.run([]), { code: 1, ran: [] });
  });

  test('refuses a test file that belongs to no suite', async (context) => {
    const project = new Project(context);
    project.write('test/other/a.test.ts', '');
    assert.match(await checkRun(project.run([]), { code: 1, ran: [] }), /test\/other\/a\.test\.ts belongs to no suite/);
  });

  test('refuses an option, or an unknown job', async (context) => {
    const project = new Project(context);
    assert.match(await checkRun(project.run(['--all']), { code: 2, ran: [] }), /^Usage: /);
    assert.match(await checkRun(project.run(['feed']), { code: 2, ran: [] }), /^There is no job feed\. .* feeds,/);
  });
});
