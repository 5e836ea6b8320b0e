// The garbage collector options are internal to V8. A later version may drop them, and would then warn on stderr.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { gcOptions } from '../../../../cmd/shared/gc-tuning.ts';

const GROWTH = '--heap-growing-percent=300';
const BUFFERS = '--external-memory-accounted-in-global-limit';

test('V8 accepts the options that make garbage collection less frequent', () => {
  const file = new URL('../../../../cmd/shared/gc-tuning.js', import.meta.url).href;
  const program = `import { tuneGc } from '${file}'; tuneGc();`;
  const { status, stderr, stdout } = spawnSync(process.execPath, ['--input-type=module', '--eval', program], { encoding: 'utf8' });
  assert.deepEqual({ status, stderr, stdout }, { status: 0, stderr: '', stdout: '' });
});

test('the option for buffers is passed only to versions of V8 that support it', () => {
  for (const version of ['13.6.233.17-node.49', '14.1.146.11-node.14', '14.6.202.34-node.34', '14.7.1'])
    assert.deepEqual(gcOptions(version), [GROWTH, BUFFERS], version);
  for (const version of ['11.3.244.8-node.38', '12.4.254.21-node.33', '13.5.1', '14.8.1', '14.10.1', '15.0.1'])
    assert.deepEqual(gcOptions(version), [GROWTH], version);
});

test('a large heap gets a smaller growth factor', () => {
  const options = [100, 256, 1024, 4096].flatMap((mebibytes) =>
    gcOptions('15.0.1', { heapBytes: mebibytes * 1024 * 1024, bufferBytes: 0 }),
  );
  assert.deepEqual(
    options,
    [300, 200, 50, 25].map((percent) => `--heap-growing-percent=${percent}`),
  );
});

test('large buffers get a smaller growth factor, with an option that V8 accepts', () => {
  const memory = { heapBytes: 0, bufferBytes: 1024 ** 3 };
  assert.deepEqual(gcOptions('14.6.202.34', memory), [GROWTH, BUFFERS, '--external-memory-max-growing-factor=1.1']);
  assert.deepEqual(gcOptions('13.6.233.17', memory), [GROWTH, '--no-external-memory-accounted-in-global-limit']);
  const { status, stderr } = spawnSync(process.execPath, [...gcOptions(process.versions.v8, memory), '--eval', ''], {
    encoding: 'utf8',
  });
  assert.deepEqual({ status, stderr }, { status: 0, stderr: '' });
});

test('the heap grows less under a memory limit', () => {
  const usage = { heapBytes: 256 * 1024 ** 2, bufferBytes: 0 };
  assert.deepEqual(gcOptions('15.0.1', usage, 4 * 1024 ** 3), ['--heap-growing-percent=200']);
  assert.deepEqual(gcOptions('15.0.1', usage, 1024 ** 3), ['--heap-growing-percent=50']);
});

test('dead buffers are limited once buffers take a quarter of the memory limit', () => {
  const isLimited = (bufferBytes: number) =>
    gcOptions('14.6.1', { heapBytes: 0, bufferBytes }, 2 ** 30).some((one) => one.endsWith('=1.1'));
  assert.deepEqual([2 ** 28 - 1, 2 ** 28].map(isLimited), [false, true]);
});

test('buffers stop counting against the limit of the old generation at half of it', () => {
  const isCounted = (bufferBytes: number) =>
    !gcOptions('14.6.1', { heapBytes: 0, bufferBytes, heapLimitBytes: 192 * 2 ** 20 + 200 }).some((one) => one.startsWith('--no-'));
  assert.deepEqual([99, 100].map(isCounted), [true, false]);
});
