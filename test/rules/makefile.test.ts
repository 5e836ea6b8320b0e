// `make help` lists every target, and the targets of the hosted workflows do their job.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT, read, temporaryDirectory } from './repository.ts';

/** Without the flags and variables of the make that runs the tests. */
const env = { PATH: process.env.PATH };

const make = (args: readonly string[], cwd = ROOT): string => execFileSync('make', args, { cwd, env, encoding: 'utf8' });
const commandsOf = (...args: string[]): string => make(['--dry-run', ...args]);

/** The targets of a Makefile that its help does not list under a heading. */
function omittedFromHelp(makefile: string): string[] {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, 'Makefile'), makefile);
  const groups = make(['help'], directory).match(/^\S.*:\n(?: {2}.*\n)+/gm) ?? [];
  const listed = groups.flatMap((group) => group.match(/(?<=^ {2})[\w-]+(?= +\S)/gm) ?? []);
  return (makefile.match(/^[a-z][\w-]*(?=:)/gm) ?? []).filter((target) => !listed.includes(target));
}

test('make help lists every target in a group, and starts with the first steps', () => {
  assert.deepEqual(omittedFromHelp(read('Makefile')), []);
  assert.deepEqual(omittedFromHelp(`${read('Makefile')}\nplanted: build\n`), ['planted']);
  assert.match(make(['help']), /^First steps:\n {2}build /);
  assert.doesNotMatch(make(['help']), /^.{121}/m);
});

test('make without a target builds', () => {
  assert.equal(commandsOf(), commandsOf('build'));
  assert.match(commandsOf(), /deploy\/build\.mjs --all/);
});

test('make sim-daily continues after the seeds of the day before, and stays within 32 bits', () => {
  const firstSeed = (day: number): number => Number(/--seeds 15000 --first (\d+)/.exec(commandsOf('sim-daily', `DAY=${day}`))?.[1]);
  assert.deepEqual([0, 1, 286_330, 286_331].map(firstSeed), [1, 15_001, 4_294_950_001, 1]);
  assert.ok(firstSeed(286_330) + 15_000 <= 2 ** 32);
  assert.match(commandsOf('sim-daily'), /--seeds 15000 --first \d+\n/);
});

test('make pack refuses a tag that differs from the version', () => {
  const { status, stderr } = spawnSync('make', ['pack', '--old-file=node_modules/.installed'], {
    env: { ...env, RELEASE_TAG: 'v0.0.1' },
    encoding: 'utf8',
  });
  assert.equal(status, 2);
  assert.match(stderr, /^the tag v0\.0\.1 does not match package\.json: use v\d+\.\d+\.\d+/);
});
