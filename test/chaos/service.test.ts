// Chaos runs with a user's service: the example payment service, the tutorial of docs/chaos-service.md, and `runChaos`.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { type ChaosOptions, type ChaosResult, runChaos } from '@ledgerline/client/testing';
import { FAULTS } from '../../cmd/chaos/faults/catalog.ts';
import { shellLine } from '../../cmd/shared/shell.ts';
import { SERVICE_DIRECTORY, serviceWithNewKeys } from '../support/payment-service.ts';
import { isAlive, temporaryDirectory } from '../support/processes.ts';

const PAGE = readFileSync('docs/chaos-service.md', 'utf8');
const NODE = shellLine([process.execPath]);
const SHORT: ChaosOptions = { seed: 1, durationMs: 3_000, rate: 10, maxUnavailableMs: 120_000 };
const COMMANDS = { service: `${NODE} service.js`, load: `${NODE} load.js`, check: `${NODE} check.js` };

const checkOf = ({ checks }: ChaosResult, name: string) => checks.find((check) => check.name === name);
const failuresOf = ({ checks }: ChaosResult) => checks.filter(({ status }) => status === 'failed' || status === 'inconclusive');

test('the example payment service passes with TLS', async (context) => {
  const faults = ['kill-leader', 'kill-service', 'pause-service', 'interrupt-service', 'late-commit'];
  const result = await runChaos({
    ...SHORT,
    ...COMMANDS,
    faults,
    tls: true,
    cwd: SERVICE_DIRECTORY,
    out: await temporaryDirectory(context),
  });
  assert.deepEqual([result.verdict, failuresOf(result)], ['PASS', []]);
  assert.match(checkOf(result, 'invariant')?.detail ?? '', /^\d+ orders were each paid once$/);
  assert.ok(result.counts.faults >= faults.length);
  assert.ok(existsSync(result.report));
});

test('the example payment service fails if it makes a new key on each retry', async (context) => {
  const result = await runChaos({ ...SHORT, ...COMMANDS, faults: ['kill-service'], cwd: await serviceWithNewKeys(context) });
  assert.deepEqual([result.verdict, failuresOf(result).map(({ name }) => name)], ['FAIL', ['service-outcomes', 'invariant']]);
  assert.match(checkOf(result, 'invariant')?.detail ?? '', /^order \d+ was paid \d+ times, at offsets \d+ and \d+/);
});

test("the tutorial's service with a new key on each retry fails its own check, its history and its unique tag", async (context) => {
  const cwd = await temporaryDirectory(context);
  symlinkSync(join(process.cwd(), 'node_modules'), join(cwd, 'node_modules'));
  writeFileSync(join(cwd, 'package.json'), '{"type":"module"}\n');
  const [, correct = '', planted = ''] = /change\s+`(.*?)`\s+to\s+`(.*?)`/.exec(PAGE) ?? assert.fail('the page names no change');
  for (const [, name = '', code = ''] of PAGE.matchAll(/Save it as `(.*?)`:\n\n```js\n(.*?)```/gs))
    writeFileSync(join(cwd, name), code.replace(correct, planted));
  const result = await runChaos({ ...SHORT, ...COMMANDS, faults: ['unknown-committed'], uniqueTags: ['order'], cwd });
  const anomalies = failuresOf(result).flatMap(({ name, violations }) =>
    name === 'invariant' ? [] : violations.map(({ anomaly }) => anomaly),
  );
  assert.deepEqual(
    [result.verdict, checkOf(result, 'invariant')?.status, [...new Set(anomalies)]],
    ['FAIL', 'failed', ['duplicate-intent', 'duplicate-payment']],
  );
  assert.match(checkOf(result, 'invariant')?.detail ?? '', /^\d+ orders were confirmed/);
});

test('an aborted run stops the service and the load function, and rejects', async (context) => {
  const cwd = await temporaryDirectory(context);
  const interrupt = new AbortController();
  let loadSignal: AbortSignal | undefined;
  const service = `echo $$ >pid; exec ${NODE} -e "require('node:net').createServer().listen(process.env.PORT)"`;
  const load: ChaosOptions['load'] = ({ signal }) => {
    loadSignal = signal;
    interrupt.abort();
    return new Promise(() => {});
  };
  const options = { ...SHORT, durationMs: 600_000, faults: [], service, instances: 1, load, cwd, signal: interrupt.signal };
  await assert.rejects(runChaos(options), { code: 'ABORTED' });
  assert.equal(isAlive(Number(readFileSync(join(cwd, 'pid'), 'utf8'))), false);
  assert.equal(loadSignal?.aborted, true);
});

test('runChaos rejects invalid options, also in CommonJS', async () => {
  const required = createRequire(import.meta.url)('@ledgerline/client/testing') as { runChaos: typeof runChaos };
  await assert.rejects(required.runChaos({ faults: ['meteor'] }), { code: 'INVALID', message: "unknown fault 'meteor'" });
  await assert.rejects(runChaos({ duration: 1 } as ChaosOptions), { code: 'INVALID', message: "runChaos has no option 'duration'" });
  await assert.rejects(runChaos({ cwd: 'no-such-directory' }), { code: 'INVALID', message: /cannot be started in no-such-directory/ });
  await assert.rejects(runChaos({ signal: AbortSignal.abort() }), { code: 'ABORTED' });
});

test('the manual lists every fault', () => {
  const pages = ['chaos', 'chaos-service'].map((name) => readFileSync(`docs/${name}.md`, 'utf8'));
  const section = pages.map((page) => /^## Faults\n(.*?)^## /ms.exec(page)?.[1]).join('');
  const entries = section.match(/^\| `[\w-]+`|(?<=^- \*\*.*:\*\* )`[^.]*/gm)?.join() ?? '';
  const listed = [...entries.matchAll(/`([\w-]+)`/g)].map(([, name]) => name);
  assert.deepEqual(listed.sort(), FAULTS.map(({ name }) => name).sort());
});
