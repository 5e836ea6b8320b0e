// The file that binds a key index to its history. One that cannot be trusted counts as absent.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Disk } from '../../../../consensus/ports/disk.ts';
import { readSmallFile, writeSmallFile } from '../../../../log/disk/small-file.ts';
import { bindingName } from '../../../../log/keys/run-directory.ts';
import { RunKeyIndex } from '../../../../log/keys/run-key-index.ts';
import { RUNS_PATH, runOptions } from '../../../support/key-runs.ts';
import { MemoryDisk } from '../../../support/memory-disk.ts';

const BINDING = { cluster: 'c1'.repeat(32), index: 7, offset: 20, digest: new Uint8Array(32).fill(9) };
const NAME = bindingName(1);

/** A bound index. Opening its binding file fails while `fault.code` is set. */
async function boundIndex() {
  const mounted = new MemoryDisk().mount();
  const fault: { code?: string } = {};
  const open: Disk['open'] = async (path, options) => {
    if (fault.code !== undefined && path.includes(NAME)) throw Object.assign(new Error(fault.code), fault);
    return mounted.open(path, options);
  };
  const index = await RunKeyIndex.open(runOptions({ ...mounted, open }));
  await index.bind(1, BINDING);
  return { index, disk: mounted, fault };
}

test('a binding is read back until it is deleted', async () => {
  const { index } = await boundIndex();
  assert.deepEqual(await index.binding(1), BINDING);
  await index.bind(1, undefined);
  assert.equal(await index.binding(1), undefined);
  await index.close();
});

test('a truncated, corrupt or unreadable binding counts as absent', async () => {
  const { index, disk, fault } = await boundIndex();
  fault.code = 'EIO';
  assert.equal(await index.binding(1), undefined);
  delete fault.code;
  const bytes = await readSmallFile(disk, `${RUNS_PATH}/${NAME}`, 1024);
  for (const damaged of [bytes.subarray(1), bytes.with(0, 8)]) {
    await writeSmallFile(disk, { directory: RUNS_PATH, name: NAME }, damaged);
    assert.equal(await index.binding(1), undefined);
  }
  await index.close();
});

test('a full disk keeps the previous binding', async () => {
  const { index, fault } = await boundIndex();
  fault.code = 'ENOSPC';
  await index.bind(1, { ...BINDING, index: 8 });
  delete fault.code;
  assert.deepEqual(await index.binding(1), BINDING);
  await index.close();
});

test('other failures of the disk are reported', async () => {
  for (const call of [(index: RunKeyIndex) => index.binding(1), (index: RunKeyIndex) => index.bind(1, BINDING)]) {
    const { index, fault } = await boundIndex();
    fault.code = 'EACCES';
    await assert.rejects(call(index), /EACCES/);
    await index.close();
  }
});
