// The life cycle of the commands of `--service`, `--load` and `--check`, and the service faults, with real processes
// but without a cluster.
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import type { ChaosOptions } from '@ledgerline/client/testing';
import type { FaultContext } from '../../cmd/chaos/faults/fault.ts';
import { SERVICE_FAULTS } from '../../cmd/chaos/faults/service-faults.ts';
import { runFiles } from '../../cmd/chaos/record/run-files.ts';
import type { RunEvent } from '../../cmd/chaos/record/run-record.ts';
import { LIMITS, type Limits } from '../../cmd/chaos/service/limits.ts';
import { UserApplication } from '../../cmd/chaos/service/user-application.ts';
import { Random } from '../../cmd/shared/random.ts';
import { shellLine } from '../../cmd/shared/shell.ts';
import { commandOf, serveFunctions } from '../../cmd/testkit/chaos-functions.ts';
import { has } from '../support/prerequisites.ts';
import { temporaryDirectory, until } from '../support/processes.ts';

const WAIT_MS = 60_000;
const NODE = shellLine([process.execPath]);
/** Logs the path of each request before it responds. */
const SERVER = `require('node:http').createServer((request, response) => {
  require('node:fs').appendFileSync('handled', request.url + '\\n');
  response.end();
}).listen(process.env.PORT);`;
/** Sends one request after another, and retries each until it has a response. */
const CLIENT = `(async () => {
  for (let order = 1; ; await new Promise((resolve) => setTimeout(resolve, 20))) {
    if (await fetch(process.env.CHAOS_SERVICE_URL + '/' + order).then(() => true, () => false)) order++;
  }
})();`;
/** Has no port, and a child process. */
const WORKER = 'sleep 600 & echo $$ $! >>pids; wait';
const NO_PORT = { firstListenMs: 100 };

interface Setup {
  readonly service?: string;
  readonly load?: string | undefined;
  readonly check?: string | undefined;
  readonly instances?: number;
  readonly limits?: Partial<Limits>;
  readonly signal?: AbortSignal;
  readonly environment?: Readonly<Record<string, string>>;
}

async function prepare(context: TestContext, { limits, environment, signal = new AbortController().signal, ...commands }: Setup) {
  // Hooks run in the order in which they were added, and the processes must stop before their directory is removed.
  context.after(() => application.close());
  const directory = await temporaryDirectory(context);
  writeFileSync(join(directory, 'server.cjs'), SERVER);
  writeFileSync(join(directory, 'client.cjs'), CLIENT);
  const events: RunEvent[] = [];
  const application = new UserApplication({
    settings: { directory, instances: 1, ...commands },
    target: { clientEnvironment: { LEDGERLINE_URL: 'ledgerline://127.0.0.1:1', ...environment } },
    files: runFiles(directory),
    prefix: 'run/',
    record: (event) => void ((event.kind === 'check' || event.kind === 'error') && events.push(event)),
    limits: { ...LIMITS, firstListenMs: WAIT_MS, ...limits },
    signal,
  });
  const linesOf = (file: string): string[] =>
    existsSync(join(directory, file)) ? readFileSync(join(directory, file), 'utf8').split('\n').slice(0, -1) : [];
  return {
    application,
    directory,
    linesOf,
    waitForLines: (file: string, count = 1) => until(`${file} has ${count} lines`, () => linesOf(file).length >= count, WAIT_MS),
    results: () =>
      events.map((event) =>
        event.kind === 'check' ? `${event.name} ${event.passed}: ${event.detail}` : `error: ${'message' in event && event.message}`,
      ),
    inject(name: string) {
      const parts = {
        services: application.instances,
        traffic: application.endpoints.traffic,
        random: new Random(1),
        holdMs: 100,
        signal,
        begin: () => {},
      };
      return SERVICE_FAULTS.find((fault) => fault.name === name)?.inject(parts as Partial<FaultContext> as FaultContext);
    },
  };
}

/** An orphan may remain as a zombie, because a container often has no process that reaps it. */
function untilExited(lines: readonly string[]): Promise<void> {
  const pids = lines.flatMap((line) => line.split(' '));
  assert.ok(pids.length > 0);
  const stateOf = (pid: string): string => {
    if (!has('Linux')) return spawnSync('ps', ['-o', 'state=', '-p', pid], { encoding: 'utf8' }).stdout.trim();
    try {
      return /^State:\s+(\w)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? '';
    } catch {
      return '';
    }
  };
  return until('all processes have exited', () => pids.every((pid) => /^(Z|$)/.test(stateOf(pid))), WAIT_MS);
}

describe('the service', { concurrency: 4 }, () => {
  test('keeps its port and gets a new history file at each start, and the check gets its URL', async (context) => {
    const { application, directory, linesOf, results } = await prepare(context, {
      service: `echo "$CHAOS_INSTANCE $PORT $CHAOS_PREFIX $LEDGERLINE_URL"; touch "$CHAOS_HISTORY"; ${NODE} server.cjs`,
      check: 'echo "$CHAOS_INSTANCE_URLS $CHAOS_DIRECTORY"',
    });
    await application.start();
    assert.equal(await application.instances?.instance('service-1').kill(), true);
    assert.equal(await application.instances?.instance('service-1').kill(), false);
    await application.stopLoad();
    await application.check();
    const output = linesOf('output/service-1.log');
    const port = output[0]?.split(' ')[1];
    assert.deepEqual(output, Array(2).fill(`1 ${port} run/ ledgerline://127.0.0.1:1`));
    assert.deepEqual(readdirSync(join(directory, 'histories')), ['service-1.1.ndjson', 'service-1.2.ndjson']);
    assert.deepEqual(results(), [
      'service true: Instances: 1. Requests through the load balancer: 0.',
      `invariant true: http://127.0.0.1:${port} ${directory}`,
    ]);
  });

  test('that exits at its first start is reported with its output', async (context) => {
    const { application, results } = await prepare(context, { service: 'echo no database >&2; exit 3', load: 'true', check: 'false' });
    await assert.rejects(application.start(), /service-1 exited with status 3 before it was ready. Its last output:\nno database$/);
    await application.stopLoad();
    await application.check();
    assert.deepEqual(results(), []);
  });

  test('that crashes is restarted, and fails the run', async (context) => {
    const crashOnRequest = "require('node:http').createServer(() => { console.log('bug'); process.exit(4); }).listen(process.env.PORT)";
    const { application, results, waitForLines } = await prepare(context, {
      service: `[ -e crashed ] && exec ${NODE} server.cjs; touch crashed; ${NODE} -e "${crashOnRequest}"`,
      load: `${NODE} client.cjs`,
    });
    await application.start();
    await waitForLines('handled');
    await application.stopLoad();
    assert.deepEqual(results(), ['service false: service-1 exited with status 4. Its last output:\nbug']);
  });

  test('may exit during a restart, but must start within the limit', async (context) => {
    const service = `echo >>starts; [ $(wc -l <starts) -eq 2 ] && exit 1; ${NODE} server.cjs`;
    for (const restartMs of [WAIT_MS, 0]) {
      const { application, results } = await prepare(context, { service, limits: { restartMs } });
      await application.start();
      await application.instances?.instance('service-1').kill();
      await application.instances?.instance('service-1').ensureRunning();
      assert.match(results().join(), restartMs === 0 ? /^error: The service did not start again: service-1 / : /^$/);
    }
  });

  test('that ignores PORT is reported when the load cannot reach it', async (context) => {
    const { application, results } = await prepare(context, {
      service: 'sleep 600',
      load: `${NODE} client.cjs`,
      limits: NO_PORT,
    });
    await application.start();
    await until('the run has an error', () => results().length > 0, WAIT_MS);
    assert.match(results().join(), /^error: The load cannot reach the service, because no instance listens on PORT/);
  });

  test('loses a response in kill-service, so the load retries a request that was handled', async (context) => {
    const { application, inject, linesOf, results } = await prepare(context, {
      service: `${NODE} server.cjs`,
      load: `${NODE} client.cjs`,
      instances: 2,
    });
    await application.start();
    await until('the load is running', () => linesOf('handled').length > 0, WAIT_MS);
    const killed = await inject('kill-service');
    assert.match(
      `${killed?.tookEffect} ${killed?.evidence}`,
      /^true service-\d exited on SIGKILL with 1 request in flight, and a response/,
    );
    await until('a request is handled twice', () => new Set(linesOf('handled')).size < linesOf('handled').length, WAIT_MS);
    const paused = await inject('pause-service');
    assert.match(`${paused?.tookEffect} ${paused?.evidence}`, /^true service-\d was in the stopped state/);
    await application.stopLoad();
    assert.match(results().join(), /^service true[^,]*$/);
  });

  test('without a port is killed with its children, also while it is paused', async (context) => {
    const { application, inject, linesOf, waitForLines } = await prepare(context, {
      service: `trap '' TERM; ${WORKER}`,
      limits: { ...NO_PORT, serviceStopMs: 50 },
    });
    await application.start();
    await waitForLines('pids');
    assert.equal((await inject('kill-service'))?.tookEffect, true);
    await untilExited(linesOf('pids').slice(0, 1));
    assert.equal(await application.instances?.instance('service-1').pause(), true);
    await application.close();
    await untilExited(linesOf('pids'));
    assert.equal(await application.instances?.instance('service-1').pause(), false);
  });

  test('does not survive a run that is killed', async (context) => {
    const { directory, linesOf, waitForLines } = await prepare(context, {});
    const script = `const { ShellProcess } = await import('${new URL('../../cmd/chaos/service/shell-process.js', import.meta.url)}');
      const worker = new ShellProcess({ command: '${WORKER}', directory: '.', environment: process.env, outputFile: 'output' });
      process.stdin.on('data', () => { worker.signal('SIGSTOP'); process.kill(process.pid, 'SIGKILL'); });`;
    const run = spawn(process.execPath, ['--input-type=module', '-e', script], { cwd: directory });
    context.after(() => void run.kill('SIGKILL'));
    await waitForLines('pids');
    run.stdin.write('\n');
    await untilExited(linesOf('pids'));
  });
});

describe('the load', { concurrency: true }, () => {
  test('runs again after it exits with 0', async (context) => {
    const { application, linesOf, results, waitForLines } = await prepare(context, { load: 'echo $CHAOS_ROUND' });
    await application.start();
    await waitForLines('output/load.log', 2);
    await application.stopLoad();
    assert.deepEqual([linesOf('output/load.log').slice(0, 2), results()], [['1', '2'], []]);
  });

  test('that fails is an error of the run, and the check is skipped', async (context) => {
    const { application, results } = await prepare(context, { load: 'echo refused; exit 7', check: 'false' });
    await application.start();
    await until('the load has failed', () => results().length > 0, WAIT_MS);
    await application.check();
    assert.match(results().join(), /^error: The load exited with status 7\. .*\nrefused$/);
  });

  test('may finish its work after SIGTERM, even if its shell exits at once', async (context) => {
    const { application, linesOf, results, waitForLines } = await prepare(context, {
      load: `sh -c 'trap "sleep 0.2; echo finished >>steps; exit" TERM; echo started >>steps; while :; do sleep 0.1; done'; true`,
    });
    await application.start();
    await waitForLines('steps');
    await application.stopLoad();
    assert.deepEqual([linesOf('steps'), results()], [['started', 'finished'], []]);
  });

  test('that ignores SIGTERM is killed, which is an error of the run', async (context) => {
    const { application, linesOf, results, waitForLines } = await prepare(context, {
      load: `trap '' TERM; ${WORKER}`,
      limits: { loadStopMs: 50 },
    });
    await application.start();
    await waitForLines('pids');
    await application.stopLoad();
    assert.deepEqual(results(), ['error: The load did not exit within 50 ms after SIGTERM. It printed nothing.']);
    await untilExited(linesOf('pids'));
  });
});

describe('the check', { concurrency: true }, () => {
  const cases: readonly (readonly [string, Setup, RegExp])[] = [
    ['passes with status 0', { check: 'true' }, /^invariant true: The check exited with status 0\.$/],
    ['fails with another status, and its output is the detail', { check: 'echo paid twice; exit 2' }, /^invariant false: paid twice$/],
    ['that does not exist is an error of the run', { check: './missing' }, /^error: The check could not be run \(status 127\).*missing/s],
    ['that is not executable is an error of the run', { check: './server.cjs' }, /^error: The check could not be run \(status 126\)/],
    ['that is killed is an error of the run', { check: 'kill -s KILL $$' }, /^error: The check was terminated by SIGKILL/],
    ['that hangs is an error of the run', { check: 'sleep 600', limits: { checkMs: 50 } }, /^error: The check did not finish within 50 ms/],
  ];
  for (const [title, setup, expected] of cases) {
    test(title, async (context) => {
      const { application, results } = await prepare(context, setup);
      await application.start();
      await application.check();
      assert.match(results().join(), expected);
    });
  }

  test('is killed when the run is interrupted, and has no result', async (context) => {
    const interrupt = new AbortController();
    const { application, linesOf, results, waitForLines } = await prepare(context, { check: WORKER, signal: interrupt.signal });
    await application.start();
    const checking = application.check();
    await waitForLines('pids');
    interrupt.abort();
    await checking;
    assert.deepEqual(results(), []);
    await untilExited(linesOf('pids'));
  });
});

describe('a function of runChaos', { concurrency: true }, () => {
  async function withFunctions(context: TestContext, options: Pick<ChaosOptions, 'load' | 'check'>) {
    const { environment, close } = await serveFunctions(options);
    context.after(close);
    return prepare(context, { environment, load: commandOf('load', options.load), check: commandOf('check', options.check) });
  }

  test('is called again as the load, until its signal is aborted', async (context) => {
    const calls: string[] = [];
    const { application, results } = await withFunctions(context, {
      async load({ round, url, prefix, signal }) {
        calls.push(`${round} ${url} ${prefix}`);
        if (round > 1) await once(signal, 'abort');
        signal.throwIfAborted();
      },
    });
    await application.start();
    await until('the second round has begun', () => calls.length === 2, WAIT_MS);
    await application.stopLoad();
    assert.deepEqual([calls, results()], [['1 ledgerline://127.0.0.1:1 run/', '2 ledgerline://127.0.0.1:1 run/'], []]);
  });

  test('fails as the check if it throws or returns false', async (context) => {
    const outcomes = [() => Promise.reject(new Error('paid twice')), () => false, () => undefined];
    const { application, results } = await withFunctions(context, { check: () => outcomes.shift()?.() });
    await application.start();
    for (const _ of [...outcomes]) await application.check();
    assert.deepEqual(results(), [
      'invariant false: paid twice',
      'invariant false: The check function returned false.',
      'invariant true: The check exited with status 0.',
    ]);
  });

  test('cannot be run by a replay', async (context) => {
    const { application, results } = await prepare(context, { check: commandOf('check', () => true) });
    await application.start();
    await application.check();
    assert.match(results().join(), /^error: The check could not be run/);
  });
});
