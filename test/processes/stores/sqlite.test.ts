// The SQLite store with killed processes, and with `node:sqlite`, which only newer versions of Node.js have.
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { NEWER_NODE, needs } from '../../support/prerequisites.ts';
import { temporaryDirectory } from '../../support/processes.ts';
import { checkKilledWriters } from './kill-writers.ts';

test('killed writers leave no partial transaction in SQLite and lose no commit', { skip: needs('SQLite') }, async (context) => {
  await checkKilledWriters({ file: join(await temporaryDirectory(context), 'views.db') });
});

test('the stores pass their suite in a newer Node.js, with node:sqlite', { skip: needs('a newer Node.js') }, async () => {
  const suite = join(process.cwd(), 'build/test/conformance/store.test.js');
  const env: NodeJS.ProcessEnv = { ...process.env };
  // This variable would make the child report to the parent test runner.
  delete env.NODE_TEST_CONTEXT;
  await promisify(execFile)(NEWER_NODE, ['--test', suite], { env });
});
