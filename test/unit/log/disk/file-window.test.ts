// Reading a file forward in chunks, also if it is shorter than expected.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DiskFile } from '../../../../consensus/ports/disk.ts';
import { FileWindow } from '../../../../log/disk/file-window.ts';

function fileOf(bytes: Uint8Array): DiskFile {
  const done = () => Promise.resolve();
  return {
    size: () => Promise.resolve(bytes.length),
    read: (position, length) => Promise.resolve(bytes.subarray(position, position + length)),
    write: done,
    sync: done,
    close: done,
  };
}

test('bytes after the end of the file read as zeros', async () => {
  const window = new FileWindow(fileOf(Uint8Array.of(1, 2, 3)), 3, 2);
  assert.deepEqual([...(await window.bytes(1, 4))], [2, 3, 0, 0]);
  assert.equal(window.size, 3);
});

// Otherwise the frame walk would request the same bytes forever.
test('a file that is truncated after its size was read ends at its new size', async () => {
  const window = new FileWindow(fileOf(Uint8Array.of(1, 2, 3)), 8, 4);
  assert.deepEqual([...(await window.bytes(2, 4))], [3, 0, 0, 0]);
  assert.equal(window.size, 3);
});
