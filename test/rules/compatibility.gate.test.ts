// Programs written against a release keep working: every public name of each release still exists.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { runCommandLine } from '../../cmd/cli/command-line.ts';
import { ALL_RELEASES } from '../support/released.ts';
import { surfaceOf } from './public-surface.ts';

test('every command, flag, configuration key, chart value, protocol field, route, metric and event of the releases still exists', async () => {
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
  const edit = (text: string): string =>
    text
      .replace(/"(verifySchedule|scrubRate)"/g, '"renamed"')
      .replace(' secretFile: line.optional(),', '')
      .replace(/`(tokens-loaded|feed-state)`/g, '`renamed`')
      .replace(' caFile: Text,', '');
  assert.deepEqual([...new Set(missingIn(await surfaceOf({ root, help: renamed, edit })))].sort(), [
    'chart value archive.verifySchedule',
    'chart value config.storage.scrubRate',
    'command ledgerline import --skip-bad',
    'feed log event feed-state',
    'gateway log event tokens-loaded',
    'issuer keys.caFile',
    'site webhooks.*.secretFile',
  ]);
});
