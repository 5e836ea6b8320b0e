// The input sources of an import: files, pipes, compressed data, and files that are not text.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFile, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { type ImportSource, openImport } from '../../../../../cmd/import/formats/import-source.ts';

const { signal } = new AbortController();
let directory = '';
before(async () => {
  directory = await mkdtemp(join(tmpdir(), 'import-source-'));
});
after(() => rm(directory, { recursive: true }));

async function written(name: string, content: string | Uint8Array): Promise<string> {
  const path = join(directory, name);
  await writeFile(path, content);
  return path;
}

async function textOf(source: ImportSource): Promise<string> {
  const parts: Buffer[] = [];
  for await (const part of source.read()) parts.push(part);
  return Buffer.concat(parts).toString();
}

test('a file can be reread, up to its size when it was opened', async () => {
  const path = await written('a.csv', 'id\n1\n');
  await using source = await openImport(path, signal);
  await appendFile(path, '2\n');
  assert.equal(await textOf(source), 'id\n1\n');
  assert.equal(await textOf(source), 'id\n1\n');
  assert.deepEqual([source.bytes, source.position], [5, 5]);
});

test('a pass continues after another has read the whole file', async () => {
  const text = Array.from({ length: 30_000 }, (_, at) => `${at}\n`).join('');
  await using source = await openImport(await written('long.csv', text), signal);
  const parts: Buffer[] = [];
  for await (const part of source.read()) if (parts.push(part) === 1) assert.equal(await textOf(source), text);
  assert.equal(Buffer.concat(parts).toString(), text);
});

test('gzip data is decompressed whatever the file name, and truncated data is rejected', async () => {
  const text = 'id,n\n'.repeat(50_000);
  await using source = await openImport(await written('packed', gzipSync(text)), signal);
  assert.equal(await textOf(source), text);
  assert.equal(await textOf(source), text);
  const cut = gzipSync(text);
  await using damaged = await openImport(await written('cut.gz', cut.subarray(0, cut.length - 9)), signal);
  await assert.rejects(textOf(damaged), { code: 'USAGE', message: /cut\.gz: cannot be decompressed/ });
});

test('a pipe can be read twice, and its temporary file has no name', async (context) => {
  const { TMPDIR } = process.env;
  context.after(() => {
    if (TMPDIR === undefined) delete process.env.TMPDIR;
    else process.env.TMPDIR = TMPDIR;
  });
  // Uses a private directory, because concurrent import tests briefly create temporary files.
  process.env.TMPDIR = directory;
  const pipe = join(directory, 'pipe');
  execFileSync('mkfifo', [pipe]);
  const left = async (): Promise<string[]> => (await readdir(tmpdir())).filter((name) => name.startsWith('ledgerline-import-'));
  const before = await left();
  const [source] = await Promise.all([openImport(pipe, signal), writeFile(pipe, 'id\n1\n')]);
  assert.deepEqual(await left(), before);
  assert.equal(await textOf(source), 'id\n1\n');
  assert.equal(await textOf(source), 'id\n1\n');
  await source[Symbol.asyncDispose]();
});

test('a binary format is identified in the error, with the next step', async () => {
  const zip = (entry: string): string => `PK\x03\x04${'\0'.repeat(26)}${entry}`;
  const cases: readonly (readonly [name: string, content: string, what: RegExp, nextStep: RegExp])[] = [
    ['a.csv', zip('[Content_Types].xml'), /an Excel workbook \(\.xlsx\)/, /CSV UTF-8/],
    ['a.xlsx', zip('other'), /an Excel workbook \(\.xlsx\)/, /CSV UTF-8/],
    ['b', zip('mimetypeapplication/vnd.oasis.opendocument.spreadsheet'), /an OpenDocument spreadsheet/, /CSV UTF-8/],
    ['c.zip', zip('export.csv'), /a ZIP archive/, /unpack it/],
    ['d.xls', '\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1', /an old Excel workbook/, /CSV UTF-8/],
    ['e.csv', '%PDF-1.7\n', /a PDF/, /CSV or JSON export/],
    ['f.xls', '<html><table>', /a web page/, /CSV UTF-8/],
    ['g.xml', '<?xml version="1.0"?><Document>', /XML/, /CSV or JSON export/],
  ];
  for (const [name, content, message, hint] of cases) {
    await assert.rejects(openImport(await written(name, Buffer.from(content, 'latin1')), signal), { code: 'USAGE', message, hint }, name);
  }
  await using source = await openImport(await written('h.csv', '<DATE>,id\n'), signal);
  assert.equal(await textOf(source), '<DATE>,id\n');
});

test('an unreadable input is a usage error', async () => {
  await assert.rejects(openImport(join(directory, 'absent'), signal), { code: 'USAGE', message: /absent: cannot be read: ENOENT/ });
  await assert.rejects(openImport(directory, signal), { code: 'USAGE', message: /it is a directory/ });
  await assert.rejects(openImport('', signal), { code: 'USAGE', message: /its name is empty/ });
});

test('an interrupted read stops', async () => {
  const interrupted = new AbortController();
  await using source = await openImport(await written('b.csv', 'id\n'), interrupted.signal);
  interrupted.abort();
  await assert.rejects(textOf(source), { name: 'AbortError' });
});
