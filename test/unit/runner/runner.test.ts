// The test runner reports every way in which a test file can fail, and in CI a skip that is not expected.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { runPhases } from '../../runner/schedule.ts';
import { CHAOS, jobsOf, PHASES, PROCESSES, SIMULATIONS, testSources } from '../../runner/suites.ts';
import { summarize, timeLines } from '../../runner/summary.ts';
import { type JobOutcome, runJob, type Schedule } from '../../runner/test-process.ts';
import { needs } from '../../support/prerequisites.ts';
import { until } from '../../support/processes.ts';

/** Runs the given bodies as a.test.ts and b.test.ts, in one process. */
async function outcomeOf(bodies: readonly string[], timeoutMs = 120_000, scheduleOf?: (folder: string) => Schedule): Promise<JobOutcome> {
  const folder = mkdtempSync(join(tmpdir(), 'runner-'));
  try {
    for (const [at, body] of bodies.entries())
      writeFileSync(join(folder, `${'ab'[at]}.test.js`), `const { describe, test } = require('node:test');\n${body}\n`);
    const sources = bodies.length === 1 ? (['a.test.ts'] as const) : (['a.test.ts', 'b.test.ts'] as const);
    const job = { sources, isSeeded: false, tracksPromises: false, isBackground: false, timeoutMs, coverage: undefined };
    return await runJob(job, { compiled: folder, logs: folder }, scheduleOf?.(folder));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

describe('the test runner', { concurrency: true }, () => {
  test('attributes passes, failures and skips to their files, and counts no suite as a test', async () => {
    const { results, durationsMs } = await outcomeOf([
      "describe('suite', () => { test('passes', () => {}); test('fails', () => { throw new Error('first\\nsecond'); }); });",
      "describe('suite', { skip: 'needs x' }, () => {}); test('skips', (t) => t.skip());",
    ]);
    assert.deepEqual(results, [
      { kind: 'passed', source: 'a.test.ts', name: 'passes', detail: '' },
      { kind: 'failed', source: 'a.test.ts', name: 'fails', detail: 'first' },
      { kind: 'skipped', source: 'b.test.ts', name: 'suite', detail: 'needs x' },
      { kind: 'skipped', source: 'b.test.ts', name: 'skips', detail: 'no reason given' },
    ]);
    assert.deepEqual([...durationsMs.keys()], ['a.test.ts', 'b.test.ts']);
  });

  test('charges a file for the CPU time of its loading, its tests and their child processes', { skip: needs('Linux') }, async () => {
    const compute =
      '{ const start = process.cpuUsage(); for (let used = {}; !(used.user + used.system > 100_000); ) used = process.cpuUsage(start); }';
    const outcome = await outcomeOf([
      "test('a', () => {});",
      `${compute} test('b', () => { ${compute} require('node:child_process').execFileSync(process.execPath, ['-e', '${compute}']); });`,
    ]);
    assert.ok((outcome.cpuMs.get('b.test.ts') ?? 0) >= 280, String([...outcome.cpuMs]));
    assert.match(timeLines([outcome]).join('\n'), /^ +[\d.]+ s +[\d.]+ s CPU {2}b\.test\.ts$/m);
  });

  test('lets no timer of an earlier test affect the mocked timers of a later one', async () => {
    const enable = "t.mock.timers.enable({ apis: ['setTimeout'] });";
    const { results } = await outcomeOf([
      `test('a', (t) => { globalThis.real = setTimeout(() => {}, 60_000).unref(); ${enable} globalThis.mocked = setTimeout(() => {}, 1); });`,
      `test('b', (t) => {
        ${enable}
        const own = t.mock.fn();
        setTimeout(own, 1);
        for (const timer of [mocked, real]) clearTimeout(timer);
        t.mock.timers.tick(1);
        require('node:assert').deepStrictEqual([own.mock.callCount(), real._destroyed], [1, true]);
      });`,
    ]);
    assert.deepEqual(
      results.map(({ kind }) => kind),
      ['passed', 'passed'],
    );
  });

  const failures = {
    'throws while it loads': "throw new Error('no');",
    'declares no test': '',
    'exits with 0 during a test': "test('a', () => {}); test('b', () => process.exit(0));",
    'is killed': "test('a', () => process.kill(process.pid, 'SIGKILL'));",
    'has a test that times out': "test('a', { timeout: 1 }, () => new Promise((resolve) => setTimeout(resolve, 50)));",
    'throws after its last test': "test('a', () => { setTimeout(() => { throw new Error('late'); }, 20); });",
    'has an uncaught error during a test':
      "test('a', () => new Promise((resolve) => setTimeout(() => { resolve(); throw new Error('no'); })));",
    'has an unhandled rejection during a test':
      "test('a', () => new Promise((resolve) => { Promise.reject(new Error('no')); setTimeout(resolve); }));",
    'has a failing hook': "describe('suite', () => { test.after(() => { throw new Error('no'); }); test('a', () => {}); });",
    'fails and then skips': "test('a', (t) => { t.skip('needs x'); throw new Error('no'); });",
  };
  for (const [what, body] of Object.entries(failures)) {
    test(`fails a file that ${what}`, async () => {
      const { text, hasPassed } = summarize([await outcomeOf([body])], 0);
      assert.equal(hasPassed, false, text);
    });
  }

  test('does not track the promises of a unit test', async () => {
    const { results } = await outcomeOf([
      `const { executionAsyncId } = require('node:async_hooks');
      test('a', async () => require('node:assert').equal(await Promise.resolve().then(executionAsyncId), 0));`,
    ]);
    assert.deepEqual(results, [{ kind: 'passed', source: 'a.test.ts', name: 'a', detail: '' }]);
  });

  test('kills and fails a file that hangs', async () => {
    const { results } = await outcomeOf(['setInterval(() => {}, 1000);'], 100);
    assert.deepEqual(results, [{ kind: 'failed', source: 'a.test.ts', name: 'the process', detail: 'timed out after 0.1 s' }]);
  });

  test('applies a deferred timeout only from its start', async () => {
    const early = await outcomeOf(["test('a', () => {});"], 1, () => ({ timeoutStart: new Promise(() => undefined) }));
    assert.deepEqual(early.results, [{ kind: 'passed', source: 'a.test.ts', name: 'a', detail: '' }]);
    const hung = await outcomeOf(['setInterval(() => {}, 1000);'], 100, () => ({ timeoutStart: sleep(50) }));
    assert.equal(hung.results[0]?.detail, 'timed out after 0.1 s');
  });

  test('lets a file prepare early, and continue only at its turn', async () => {
    const body = `const fs = require('node:fs');
      test('a', async () => {
        const turn = (await import('${new URL('../../runner/turn.js', import.meta.url)}')).awaitTurn();
        fs.writeFileSync(__dirname + '/prepared', '');
        await turn;
        fs.readFileSync(__dirname + '/turn');
      });`;
    const turnOf = async (folder: string) => {
      await until('the file has prepared', () => existsSync(join(folder, 'prepared')));
      writeFileSync(join(folder, 'turn'), '');
    };
    const { results } = await outcomeOf([body], 120_000, (folder) => ({ turn: turnOf(folder) }));
    assert.deepEqual(results, [{ kind: 'passed', source: 'a.test.ts', name: 'a', detail: '' }]);
  });

  test('lists a skip, and in CI fails unless its file and reason are expected', async () => {
    const outcomes = [await outcomeOf(["test('a', () => {}); test('b', { skip: 'needs x' }, () => {});"])];
    const local = summarize(outcomes, 61_000);
    assert.equal(local.hasPassed, true);
    assert.match(
      local.text,
      /Skipped:\n {2}a.test.ts: needs x \(1 test\)\n\nFinished in 1 min 1 s, with \d+ s of CPU time\n1 passed, 0 failed, 1 skipped$/,
    );
    assert.equal(summarize(outcomes, 0, { expectedSkips: [{ source: 'a.test.ts', reason: 'needs x' }] }).hasPassed, true);
    const strict = summarize(outcomes, 0, {
      expectedSkips: [
        { source: 'a.test.ts', reason: 'needs y' },
        { source: 'b.test.ts', reason: 'needs x' },
      ],
    });
    assert.equal(strict.hasPassed, false);
    assert.match(strict.text, /Failed:\n {2}a.test.ts: b: unexpected skip: needs x\n/);
  });

  test('stops a file and its server on request, and keeps only the earlier failures', async () => {
    const body = `test('a', () => { throw new Error('no'); });
      test('b', () => new Promise(() => {
        require('node:child_process').spawn('sh', ['-c', 'trap "" TERM; echo $$ >server; exec sleep 120'], { cwd: __dirname });
      }));`;
    const controller = new AbortController();
    let server = '';
    const stopIn = async (folder: string) => {
      const read = (name: string): string => (existsSync(join(folder, name)) ? readFileSync(join(folder, name), 'utf8') : '');
      await until('the server runs', () => read('server') !== '' && read('a.ndjson') !== '');
      server = read('server').trim();
      controller.abort();
    };
    const { results, isStopped } = await outcomeOf([body], 120_000, (folder) => ({
      stop: controller.signal,
      timeoutStart: stopIn(folder),
    }));
    assert.deepEqual(
      { results, isStopped },
      { results: [{ kind: 'failed', source: 'a.test.ts', name: 'a', detail: 'no' }], isStopped: true },
    );
    await until('the server has exited', () => /^(Z|$)/.test(spawnSync('ps', ['-o', 'stat=', '-p', server], { encoding: 'utf8' }).stdout));
  });

  test('runs every phase, and starts no cluster before the simulations have ended', async () => {
    const ended: unknown[] = [];
    await runPhases(async (phase) => {
      if (phase === SIMULATIONS) await sleep(1);
      if (phase === PROCESSES || phase === CHAOS) assert.ok(ended.includes(SIMULATIONS));
      ended.push(phase);
    });
    assert.deepEqual(new Set(ended), new Set(PHASES));
  });

  test('schedules every test file exactly once', () => {
    const sources = testSources('test');
    const jobs = PHASES.flatMap((phase) => jobsOf(phase, sources, 'coverage'));
    assert.deepEqual(jobs.flatMap((job) => job.sources).sort(), sources);
  });
});
