// The scratch maps of a command keep their pairs apart and intact when they spill to disk.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ScratchStore } from '../../../../log/level/scratch-map.ts';
import { temporaryDirectory } from '../../../support/processes.ts';

test('only a full buffer spills, and values, counters and binary keys survive it', async (context) => {
  const path = join(await temporaryDirectory(context), 'index');
  await using store = new ScratchStore(path);
  const [one, other] = [store.map('1 '), store.map('2 ')];
  one.set('\xff\0', 'é');
  one.increment('count');
  await one.spill();
  assert.equal(existsSync(path), false);
  for (let at = 0; at < 20_000; at++) other.set(String(at), 'x');
  await other.spill();
  assert.equal(existsSync(path), true);
  const found = () => [one.get('\xff\0'), one.get('\xfe\0'), one.increment('count'), one.get('7'), other.get('7')];
  assert.deepEqual(found(), ['é', undefined, 2, undefined, 'x']);
  // After two further spills, only the disk has the first pairs and the newer count.
  for (const value of ['y', 'z']) {
    for (let at = 0; at < 20_000; at++) other.set(String(at), value);
    await other.spill();
  }
  assert.deepEqual(found(), ['é', undefined, 3, undefined, 'z']);
});
