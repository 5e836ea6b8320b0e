// The shards of CI together run every test, and only the product's sources select one.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { itemsOfShard, SHARDS, shardOfSources } from '../../runner/shards.ts';
import { sourcesOfShard, testSources } from '../../runner/suites.ts';
import { isRotated, isSized, tierOf } from '../../runner/tiers.ts';

const numbersTo = (length: number): number[] => Array.from({ length }, (_, position) => position + 1);

/** The test files that import this module. */
function importersOf(module: string): string[] {
  const found = execFileSync('git', ['grep', '-l', `^import .*/${module}';`, '--', '*.test.ts'], { cwd: 'test', encoding: 'utf8' });
  return found.trimEnd().split('\n');
}

test('every item is in a shard, and no shard is empty', () => {
  for (const count of [1, SHARDS - 1, SHARDS, SHARDS + 1, 100]) {
    const shards = numbersTo(SHARDS).map((shard) => itemsOfShard(numbersTo(count), shard));
    assert.deepEqual(new Set(shards.flat()), new Set(numbersTo(count)));
    assert.equal(shards.flat().length, Math.max(count, SHARDS));
    assert.equal(shards.filter(({ length }) => length === 0).length, 0);
  }
});

test('a rotated file is in one shard, and any other file is in all', () => {
  const sources = testSources('test');
  const shards = numbersTo(SHARDS).map((shard) => new Set(sourcesOfShard(sources, shard)));
  for (const source of sources) assert.equal(shards.filter((shard) => shard.has(source)).length, isRotated(source) ? 1 : SHARDS, source);
});

test('a file that divides its cases among the shards is in all of them', () => {
  assert.deepEqual(importersOf('runner/shards.ts').filter(isRotated), []);
});

test('CI repeats each quick file that has a size at full size', () => {
  const omitted = importersOf('property-runs.ts').filter((source) => tierOf(source) === 'quick' && !isSized(source));
  assert.deepEqual(omitted, []);
});

test('the shard depends on the sources of the product, and not on pages or tests', (context) => {
  const root = mkdtempSync(join(tmpdir(), 'shards-'));
  context.after(() => rmSync(root, { recursive: true }));
  execFileSync('git', ['init', '--quiet'], { cwd: root });
  const shardsAfterEdits = (path: string): number[] =>
    numbersTo(4).map((edit) => {
      mkdirSync(dirname(join(root, path)), { recursive: true });
      writeFileSync(join(root, path), `edit ${edit}\n`);
      if (edit === 1) execFileSync('git', ['add', path], { cwd: root });
      return shardOfSources(root);
    });

  const shards = shardsAfterEdits('log/frame.ts');
  assert.notEqual(new Set(shards).size, 1);
  assert.deepEqual(new Set(['log/FORMAT.md', 'docs/page.md', 'test/a.test.ts'].flatMap(shardsAfterEdits)), new Set(shards.slice(-1)));
});
