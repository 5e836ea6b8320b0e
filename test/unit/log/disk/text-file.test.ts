// The text files that an operator writes are UTF-8, and any other encoding is refused by line.
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { decodeText, readTextFile } from '../../../../log/disk/text-file.ts';

test('a file reads the same with and without a byte-order mark', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-text-'));
  t.after(() => rm(directory, { recursive: true }));
  const path = join(directory, 'secret');
  for (const mark of ['', '\ufeff']) {
    await writeFile(path, `${mark}grün\r\n`);
    assert.equal(await readTextFile(path), 'grün\r\n');
  }
});

test('another encoding is refused with the number of the line, and without its content', () => {
  const refusal = (line: number) => new RangeError(`line ${line} is not UTF-8: save the file as UTF-8`);
  for (const end of ['\n', '\r\n', '\r']) assert.throws(() => decodeText(Buffer.from(`a${end}b${end}grün`, 'latin1')), refusal(3));
  for (const mark of ['', '\ufeff']) assert.throws(() => decodeText(Buffer.from(`${mark}secret`, 'utf16le')), refusal(1));
});
