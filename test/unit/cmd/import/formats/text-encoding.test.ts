// The decoding of an import, in UTF-8 or in the encoding that the user names.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import iconv from 'iconv-lite';
import { decoded, encodingNamed } from '../../../../../cmd/import/formats/text-encoding.ts';
import { imported } from '../imported.ts';

test('decoding is independent of chunk boundaries, and never splits CR from LF', async () => {
  const bytes = iconv.encode('a\r\nü€\r\n', 'utf-16le', { addBOM: true });
  const parts: string[] = [];
  const cut = async function* () {
    for (const byte of bytes) yield Buffer.of(byte);
  };
  for await (const part of decoded(cut(), { name: 'utf-16le', label: '' })) parts.push(part);
  assert.equal(parts.join(''), 'a\r\nü€\r\n');
  assert.ok(parts.every((part) => !part.endsWith('\r')));
});

test('a file that is not in the named encoding is refused in every format, even when bad lines are skipped', async () => {
  for (const text of ['id,t\n1,ü\n', '{"id":1}\n{"id":"ü"}\n', '[{"id":1},\n{"id":"ü"}]'])
    for (const flags of [{}, { encoding: 'utf-8' }, { encoding: 'ascii' }])
      await assert.rejects(imported(iconv.encode(text, 'windows-1252'), { ...flags, skipBad: true }), /line 2 is not (UTF-8|ascii)/);
  await assert.rejects(imported(Buffer.from('id\n1\n', 'utf16le'), { encoding: 'ansi' }), /line 1 is not Windows-1252 .*zero byte/);
});

test('a replacement character that is valid UTF-8 is kept in JSON, and is a bad line in CSV', async () => {
  assert.deepEqual((await imported('{"id":1,"t":"\ufffd"}')).lines, ['1 {"id":1,"t":"\ufffd"}']);
  assert.match((await imported('id\n\ufffd\n', { skipBad: true })).lines.join(), /^2! a cell has U\+FFFD/);
});

test('an encoding is recognised by its common names, and unknown names are not', () => {
  for (const name of ['latin1', 'ISO-8859-1', 'cp1252', 'ANSI']) assert.equal(encodingNamed(name)?.name, 'windows-1252');
  assert.equal(encodingNamed('UTF8')?.label, 'UTF-8');
  assert.equal(encodingNamed('cp850')?.name, 'cp850');
  for (const name of ['base64', 'hex', 'klingon', '']) assert.equal(encodingNamed(name), undefined, name);
});
