// Programs written against a release keep working: every public name of each release still exists, and its types fit.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runCommandLine } from '../../cmd/cli/command-line.ts';
import { needs } from '../support/prerequisites.ts';
import { ALL_RELEASES, releasedVersion } from '../support/released.ts';
import { surfaceOf } from './public-surface.ts';
import { typeBreaksSince } from './released-types.ts';

test('every command, flag, configuration key, protocol field, route, metric and event of the releases still exists', async () => {
  const help = async (words: readonly string[]): Promise<string> => {
    let text = '';
    const streams = { out: (part: string) => (text += part), err: () => undefined };
    await runCommandLine([...words, '--help'], { env: {}, streams, signal: new AbortController().signal, isTerminal: false });
    return text;
  };
  const missingIn = (surface: readonly string[]): string[] =>
    ALL_RELEASES.flatMap((commit) => readFileSync(`test/fixtures/public-surface/${commit}.txt`, 'utf8').trimEnd().split('\n')).filter(
      (line) => !surface.includes(line),
    );
  const root = process.cwd();
  assert.deepEqual(missingIn(await surfaceOf({ root, help })), []);

  const renamed = async (words: readonly string[]): Promise<string> => (await help(words)).replace('--skip-bad ', '--ignore-bad ');
  assert.deepEqual([...new Set(missingIn(await surfaceOf({ root, help: renamed })))], ['command ledgerline import --skip-bad']);
});

for (const commit of ALL_RELEASES) {
  test(`the client's exports, arguments and results fit the declarations of ${commit}`, {
    skip: needs('the release history'),
  }, async () => {
    const released = await releasedVersion(commit);
    assert.deepEqual(await typeBreaksSince(join(released.directory, 'source')), []);
  });
}

test('a result that loses a field is detected', { skip: needs('the release history') }, async () => {
  const released = await releasedVersion('5da6cc2');
  const breaks = await typeBreaksSince(join(released.directory, 'source'), (text) =>
    text.replace('readonly duplicate:', 'readonly repeated:'),
  );
  assert.match(breaks.join('\n'), /'duplicate' is missing/);
});
