// The trace file: synchronous writes, consecutive runs, and write failures.
import assert from 'node:assert/strict';
import { appendFile, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { TraceFile } from '../../../../cmd/server/trace-file.ts';
import { needs } from '../../../support/prerequisites.ts';

const FULL = '/dev/full';
const STEP = [{ number: 1 }, { number: 2 }];

function unexpected(error: unknown): void {
  assert.fail(String(error));
}

async function temporaryFile(context: TestContext): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'ledgerline-trace-'));
  context.after(() => rm(folder, { recursive: true, force: true }));
  return join(folder, 'trace.ndjson');
}

async function linesOf(path: string): Promise<string[]> {
  return (await readFile(path, 'utf8')).split('\n');
}

test('a step is in the file when the call returns, one record per line', async (context) => {
  const path = await temporaryFile(context);
  const file = new TraceFile({ path, onFailure: unexpected });
  file.write(STEP);
  file.write([{ number: 3 }]);
  assert.deepEqual(await linesOf(path), ['{"number":1}', '{"number":2}', '{"number":3}', '']);
  file.close();
  file.close();
  file.write(STEP);
  assert.equal((await linesOf(path)).length, 4, 'what is closed writes nothing');
});

test('the next run starts on a new line, even after a line that a kill truncated', async (context) => {
  const path = await temporaryFile(context);
  new TraceFile({ path, onFailure: unexpected }).close();
  await appendFile(path, '{"num');
  const file = new TraceFile({ path, onFailure: unexpected });
  file.write(STEP);
  file.close();
  assert.deepEqual(await linesOf(path), ['{"num', '{"number":1}', '{"number":2}', '']);
});

test('the next run has a higher number than the last one in the file, regardless of the clock', async (context) => {
  const path = await temporaryFile(context);
  const first = new TraceFile({ path, onFailure: unexpected });
  assert.equal(first.lastRun, 0);
  for (const run of [5, 1_700_000_000_000]) first.write([{ run, number: 1 }]);
  first.close();
  await appendFile(path, '{"num');
  const second = new TraceFile({ path, onFailure: unexpected });
  assert.equal(second.lastRun, 1_700_000_000_000);
  second.close();
});

test('a write failure is reported once, and does not throw', { skip: needs('/dev/full') }, () => {
  const failures: unknown[] = [];
  const file = new TraceFile({ path: FULL, onFailure: (error) => failures.push(error) });
  for (let count = 0; count < 3; count++) file.write(STEP);
  assert.equal(failures.length, 1);
  assert.match(String(failures[0]), /ENOSPC/);
});

test('a file that cannot be opened is refused with a next step', () => {
  assert.throws(() => new TraceFile({ path: '/no-such-folder/trace', onFailure: unexpected }), /the trace cannot be written.*ENOENT/);
});
