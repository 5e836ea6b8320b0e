// Runs one scenario with its own accounts, proxy and client.
import assert from 'node:assert/strict';
import { copyFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type CleanupScope, SETTLE_MS, until } from '../../support/processes.ts';
import { checkAttempts, checkPostings, checkResult, checkRetries, type Report, reportsOf } from './checks.ts';
import type { Driver, Result } from './driver.ts';
import { type Attempt, startProxy } from './proxy.ts';
import type { Scenario, Step, TlsFiles } from './scenarios/scenario.ts';
import type { Site } from './site.ts';

const SETTINGS = { urls: '<proxies>', token: '<admin token>', deadlineMs: 120_000 };
const ACCOUNTS = [
  { id: '@bank', asset: 'EUR/2', min: null },
  { id: '@shop', asset: 'EUR/2' },
  { id: '@empty', asset: 'EUR/2' },
];

/** The client broke a rule. Any other error is a failure of the suite or of the driver. */
export class Violation extends Error {}

function substituted(value: unknown, prefix: string, values: ReadonlyMap<string, unknown>): unknown {
  if (typeof value === 'string') return values.get(value) ?? value.replaceAll('@', prefix);
  if (typeof value !== 'object' || value === null || value instanceof RegExp) return value;
  if (Array.isArray(value)) return value.map((item) => substituted(item, prefix, values));
  return Object.fromEntries(substituted(Object.entries(value), prefix, values) as [string, unknown][]);
}

function traceOf({ method }: Step, attempts: readonly Attempt[], results: readonly Result[]): string {
  const lines = attempts.slice(0, 10).map((sent) => `  gateway ${sent.gateway}: ${sent.method} ${sent.url} (${sent.fault.kind})`);
  return [`${method} returned ${JSON.stringify(results).slice(0, 600)}`, ...lines].join('\n');
}

export async function runScenario(scope: CleanupScope, site: Site, driver: Driver, scenario: Scenario): Promise<void> {
  const client = site.nextPrefix();
  const tokenFile = join(site.directory, `${client}token`);
  await writeFile(tokenFile, 'expired\n');
  const proxy = await startProxy(scope, site, tokenFile);
  const values = new Map<string, unknown>(
    Object.entries({
      ...site.values,
      '<proxies>': proxy.urls,
      '<proxy>': proxy.urls[0],
      '<other proxy>': proxy.urls[1],
      '<token file>': tokenFile,
      ...Object.fromEntries(['ca', 'certificate', 'key'].map((name) => [`<${name} file>`, join(site.directory, client + name)])),
    }),
  );
  const fill = <Value>(value: Value) => substituted(value, client, values) as Value;
  const replace = async (files: TlsFiles = {}): Promise<void> => {
    for (const [name, source] of Object.entries(fill(files)))
      await (source ? copyFile(source, fill(`<${name} file>`)) : rm(fill(`<${name} file>`)));
  };
  await replace(scenario.files);
  const partitions = new Set([1, ...scenario.steps.map(({ partition = 1 }) => partition)]);
  for (const partition of partitions) await site.ledger.accounts({ partition }).open(fill(ACCOUNTS));
  if (scenario.grant !== undefined) await site.ledger.accounts().grant(fill({ key: '@grant', name: 'shop', ...scenario.grant }));

  const call = ({ method, key, args = {}, partition, cancelAfterMs, withinMs = SETTLE_MS }: Step) =>
    driver({ client, method, key, args, partition, cancelAfterMs }, withinMs);
  const { error } = await call({ method: 'connect', args: fill({ ...SETTINGS, ...scenario.settings }) });
  assert.ifError(error);
  const reports: Report[] = [];
  let trace = '';
  try {
    for (const template of scenario.steps) {
      const step = fill(template);
      await replace(template.files);
      const attempts = proxy.begin(step);
      const copies =
        step.copies === undefined ? [step] : Array.from({ length: step.copies }, (_, at) => ({ ...step, key: `${step.key}${at}` }));
      const results = await Promise.all(copies.map(call));
      trace = traceOf(step, attempts, results);
      for (const [at, result] of results.entries()) {
        checkResult(step, result);
        reports.push(...reportsOf(copies[at] ?? step, result));
        if (result.error) values.set('<last error>', Object(result.error).serialized);
        values.set('<last place>', Object(result.value).place);
      }
      checkAttempts(step, attempts);
      if (step.cancelAfterMs !== undefined)
        await until('the cancelled calls have closed their connections', () => proxy.pendingCount() === 0);
      if (scenario.settings === undefined && step.copies === undefined && step.method !== 'tail') checkRetries(attempts);
    }
    let postings = 0;
    for (const partition of partitions) postings += await checkPostings(site.ledger, fill('@shop'), partition, reports);
    if (scenario.postings !== undefined) assert.equal(postings, scenario.postings, `${postings} transactions moved money`);
  } catch (cause) {
    throw cause instanceof assert.AssertionError ? new Violation(`${cause.message}\n${trace}`) : cause;
  }
  assert.ifError((await call({ method: 'close' })).error);
}
