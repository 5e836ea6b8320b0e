// `ledgerline chaos` as a user runs it: a 30-second run with TLS and all workloads, its report in Chromium, `check` on
// the kept files, `replay`, and Ctrl-C. `make chaos-run` is the long form.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { appendFile, cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { readRun } from '../../cmd/chaos/record/read-run.ts';
import type { RunResult } from '../../cmd/chaos/record/result.ts';
import { accessibilityViolations, openBrowser } from '../support/browser.ts';
import { needs } from '../support/prerequisites.ts';
import { Cleanups, commandInProcess, exitOf, startCommand, temporaryDirectory } from '../support/processes.ts';

/** The machine may be overloaded, so these runs do not judge how fast the cluster recovers. */
const SETTINGS = ['--rate', '60', '--max-unavailable', '2m', '-o', 'json'];
const RUN_MS = 480_000;
const MARKUP = '</script><img src=x onerror="document.title=1">';

type Output = RunResult & { readonly report: string; readonly command: string };

const cleanups = new Cleanups();
let root = '';
let passed: Awaited<ReturnType<typeof chaos>>;

/** `onProgress` receives all of stderr so far. */
async function chaos(args: readonly string[], onProgress?: (err: string, interrupt: () => void) => void) {
  const child = startCommand(['chaos', ...args], { isTerminal: true });
  let [out, err] = ['', ''];
  child.stdout?.setEncoding('utf8').on('data', (text: string) => {
    out += text;
  });
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    err += text;
    onProgress?.(err, () => child.killed || child.kill('SIGINT'));
  });
  const [code] = await exitOf(child, RUN_MS);
  assert.notEqual(out, '', err.slice(-2000));
  return { code, err, result: JSON.parse(out) as Output };
}

/** Copies the run, and adds a service's history with an acknowledged payment that is in no log. */
async function withLostPayment(name: string): Promise<string> {
  const directory = join(root, name);
  await cp(join(root, 'run'), directory, { recursive: true });
  const { calls } = await readRun(directory);
  const paid = calls.find(({ op, outcome }) => op === 'transfer' && outcome === 'ok');
  await appendFile(join(directory, 'histories', 'shop.ndjson'), `${JSON.stringify({ ...paid, client: MARKUP, key: MARKUP })}\n`);
  return directory;
}

before(async () => {
  root = await temporaryDirectory(cleanups);
  const scope = ['--duration', '30s', '--seed', '1', '--tls', '--workload', 'bank,list-append,log'];
  passed = await chaos(['run', ...scope, '--out', join(root, 'run'), ...SETTINGS]);
});
after(() => cleanups.run());

test('a 30-second run passes every check, and shows a live status line', async () => {
  const { code, err, result } = passed;
  assert.deepEqual([result.verdict, code], ['PASS', 0], result.summary);
  const statusOf = (name: string) => result.checks.find((check) => check.name === name)?.status;
  for (const name of ['durability', 'serializability', 'conservation', 'tails', 'progress', 'replicas', 'faults'])
    assert.equal(statusOf(name), 'passed', name);
  assert.ok(result.counts.faults >= 5, `${result.counts.faults} faults`);
  assert.match(err, /\d\d:\d\d\/00:30 {2}\[[Lfcl.]+\] {2}[\d,]+ acknowledged/);
  assert.match(result.command, /^ledgerline chaos run --seed 1 --duration 30s .*--tls$/);
  assert.equal(JSON.parse(await readFile(join(root, 'run', 'result.json'), 'utf8')).verdict, 'PASS');
});

test('check gives the same result from the kept files, and exits with 1 once they show a lost payment', async () => {
  const again = await commandInProcess(['chaos', 'check', join(root, 'run'), '-o', 'json']);
  assert.deepEqual([JSON.parse(again.out), again.code], [passed.result, 0]);
  const failed = await commandInProcess(['chaos', 'check', await withLostPayment('lost')]);
  assert.equal(failed.code, 1);
  assert.match(failed.out, /lost-write: .*\n +call: \{.*VERDICT FAIL/s);
});

test('the report works offline, and keeps the text of a history as text', { skip: needs('Chromium') }, async (context) => {
  const { page, problems } = await openBrowser(context);
  await page.goto(pathToFileURL(passed.result.report).href);
  assert.match((await page.textContent('h1')) ?? '', /^Passed/);
  assert.deepEqual((await page.locator('.lane-name').allTextContents()).slice(0, 4), ['Faults', 'n1', 'n2', 'n3']);
  assert.equal(await page.locator('canvas').count(), 2);
  assert.equal(await page.locator('.fault-name').count(), passed.result.counts.faults);
  assert.equal(await page.locator('[aria-label="Every fault"] tbody tr').count(), passed.result.counts.faults);
  assert.ok((await page.locator('.track .leader').count()) > 0);
  assert.equal(await page.locator('pre').last().textContent(), passed.result.command);
  assert.deepEqual(await accessibilityViolations(page), []);

  // Zooming a chart into the start of the run also zooms the lanes.
  const chart = page.locator('.u-over').first();
  await chart.dragTo(chart, { sourcePosition: { x: 1, y: 50 }, targetPosition: { x: 120, y: 50 }, steps: 4 });
  await page
    .locator('.fault-name')
    .nth(passed.result.counts.faults - 1)
    .waitFor({ state: 'detached' });

  const directory = await withLostPayment('hostile');
  await commandInProcess(['chaos', 'check', directory]);
  await page.emulateMedia({ colorScheme: 'dark' });
  await page.goto(pathToFileURL(join(directory, 'report.html')).href);
  assert.match((await page.textContent('h1')) ?? '', /^Failed/);
  assert.ok((await page.textContent('details[open]'))?.includes(MARKUP));
  assert.equal(await page.locator('img').count(), 0);
  assert.deepEqual(await accessibilityViolations(page), []);
  assert.deepEqual(problems, []);
});

test('replay has the same schedule, and Ctrl-C ends it as inconclusive with a report', async () => {
  const directory = join(root, 'replay');
  const { code, result } = await chaos(['replay', join(root, 'run'), '--out', directory, '-o', 'json'], (err, interrupt) => {
    if (err.includes('took effect')) interrupt();
  });
  assert.deepEqual([result.verdict, code], ['INCONCLUSIVE', 9], result.summary);
  assert.match(result.summary, /held\. The run was interrupted/);
  const kinds = (await readRun(directory)).events.map(({ kind }) => kind);
  assert.ok(kinds.indexOf('error') < kinds.lastIndexOf('load'), 'the interruption precedes any error in collecting the evidence');
  assert.deepEqual((await readRun(directory)).run, (await readRun(join(root, 'run'))).run);
  assert.ok(existsSync(result.report));
});
