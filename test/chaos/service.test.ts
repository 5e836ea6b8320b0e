// Chaos runs with a user's service: the example payment service, the tutorial of docs/chaos-service.md, and `runChaos`.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import { Ledgerline } from '@ledgerline/client';
import { type ChaosOptions, type ChaosResult, runChaos } from '@ledgerline/client/testing';
import { FAULTS } from '../../cmd/chaos/faults/catalog.ts';
import { shellLine } from '../../cmd/shared/shell.ts';
import { SERVICE_DIRECTORY, serviceWithNewKeys } from '../support/payment-service.ts';
import { type CleanupScope, isAlive, temporaryDirectory } from '../support/processes.ts';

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

/** Saves the files of the tutorial, and returns the options of its command. */
async function tutorial(scope: CleanupScope, change = (code: string) => code): Promise<ChaosOptions> {
  const cwd = await temporaryDirectory(scope);
  symlinkSync(join(process.cwd(), 'node_modules'), join(cwd, 'node_modules'));
  writeFileSync(join(cwd, 'package.json'), '{"type":"module"}\n');
  for (const [, name = '', code = ''] of PAGE.matchAll(/Save it as `(.*?)`:\n\n```js(?:on)?\n(.*?)```/gs))
    writeFileSync(join(cwd, name), change(code));
  const grants = [JSON.parse(readFileSync(join(cwd, 'grant.json'), 'utf8'))];
  return { ...SHORT, ...COMMANDS, uniqueTags: ['order'], tls: true, grants, cwd };
}

/** The callers that the log of a run records for the transactions with the tag `order`. */
function payersOf({ directory }: ChaosResult): unknown[] {
  const lines = readFileSync(join(directory, 'logs/n1.1.ndjson'), 'utf8').trim().split('\n');
  const payments = lines.map((line) => JSON.parse(line)).filter(({ tags }) => tags?.order?.startsWith('order-'));
  return [...new Set(payments.map(({ caller }) => caller))];
}

test("the tutorial's service passes under its grant, which also applies to a write that the proxy delivers late", async (context) => {
  const result = await runChaos({ ...(await tutorial(context)), faults: ['unknown-committed', 'late-commit', 'kill-service'] });
  assert.deepEqual([result.verdict, failuresOf(result), payersOf(result)], ['PASS', [], ['shop']]);
});

test('the instances take the grants in turn, in every partition, and the check remains an admin', async (context) => {
  const cwd = await temporaryDirectory(context);
  const service = shellLine([process.execPath, join(import.meta.dirname, 'identity-service.js')]);
  const grants = ['books', 'games'].map((name) => ({ name, keyPrefix: `${name}:`, read: [name] }));
  const check: ChaosOptions['check'] = async ({ url, connectOptions, instanceUrls }) => {
    const identityOf = (name: string) => ({ readable: [name], gatewayCaller: { name, role: 'scoped' } });
    await using ledger = await Ledgerline.connect(url, connectOptions);
    await ledger.accounts({ partition: 2 }).open(grants.map(({ name }) => ({ id: name, asset: 'EUR/2' })));
    const found = await Promise.all(instanceUrls.map(async (instance) => (await fetch(instance)).json()));
    assert.deepEqual(found, ['books', 'games', 'books'].map(identityOf));
  };
  const cluster = { tls: true, gateway: true, partitions: 2, faults: [], durationMs: 5_000 };
  const result = await runChaos({ ...SHORT, ...cluster, service, instances: 3, grants, check, cwd });
  assert.deepEqual([checkOf(result, 'invariant')?.status, failuresOf(result)], ['passed', []]);
});

test("the tutorial's service with a new key on each retry fails its own check, its history and its unique tag", async (context) => {
  const [, correct = '', planted = ''] = /change\s+`(.*?)`\s+to\s+`(.*?)`/.exec(PAGE) ?? assert.fail('the page names no change');
  const options = await tutorial(context, (code) => code.replace(correct, planted));
  const result = await runChaos({ ...options, faults: ['unknown-committed'] });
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
  await assert.rejects(runChaos({ grants: { name: 'shop' } as never }), { code: 'INVALID', message: /`grants` must be a list/ });
  await assert.rejects(runChaos({ cwd: 'no-such-directory' }), { code: 'INVALID', message: /cannot be started in no-such-directory/ });
  await assert.rejects(runChaos({ signal: AbortSignal.abort() }), { code: 'ABORTED' });
});

test('the manual lists every fault', () => {
  const pages = ['chaos', 'reference/chaos'].map((name) => readFileSync(`docs/${name}.md`, 'utf8'));
  const section = pages.map((page) => /^## Faults(?: of a service)?\n(.*?)^## /ms.exec(page)?.[1]).join('');
  const entries = section.match(/^\| `[\w-]+`|(?<=^- \*\*.*:\*\* )`[^.]*/gm)?.join() ?? '';
  const listed = [...entries.matchAll(/`([\w-]+)`/g)].map(([, name]) => name);
  assert.deepEqual(listed.sort(), FAULTS.map(({ name }) => name).sort());
});
