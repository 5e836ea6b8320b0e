// Encoding detection: by byte-order mark, by validating all bytes, and by whether the result is plausible text.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import iconv from 'iconv-lite';
import { encodingNamed } from '../../../../cmd/import/formats/encoding-names.ts';
import { decoded, decodeText, detectEncoding } from '../../../../cmd/shared/text-encoding.ts';

async function settled(bytes: Buffer): Promise<string> {
  const results = new Set<string>();
  for (const size of [1, 3, 1 << 20]) {
    const found = await detectEncoding(async function* () {
      for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
    });
    results.add('word' in found ? `line ${found.line}: ${found.word}` : found.label);
  }
  assert.equal(results.size, 1, [...results].join(' | '));
  return [...results].join();
}

test('a byte-order mark determines the encoding, and zero bytes identify UTF-16 without one', async () => {
  const text = 'id;Währung\r\n1;€\r\n';
  assert.equal(await settled(Buffer.from(`\ufeff${text}`)), 'UTF-8');
  for (const name of ['utf-16le', 'utf-16be']) {
    assert.equal(await settled(iconv.encode(text, name, { addBOM: true })), 'UTF-16');
    assert.equal(await settled(iconv.encode(text, name)), 'UTF-16');
  }
  assert.equal(await settled(iconv.encode(text, 'utf-32le', { addBOM: true })), 'UTF-32');
});

test('fully valid UTF-8 is UTF-8, and one invalid byte makes it Windows-1252 if that is plausible', async () => {
  const long = 'plain text\n'.repeat(500);
  assert.equal(await settled(Buffer.from(`${long}Café`)), 'UTF-8');
  assert.equal(await settled(Buffer.concat([Buffer.from(long), iconv.encode('Café', 'windows-1252')])), 'Windows-1252');
  assert.equal(await settled(Buffer.alloc(0)), 'UTF-8');
});

test('Western European text is detected as Windows-1252', async () => {
  const texts = [
    'Müller & Söhne, Größe 5, ÜBERWEISUNG Straße, „Haus“, 12 €',
    'L’été à Besançon : œuvre n° 5 – Noël, CRÉDIT AGRICOLE, 5 m²',
    'España: niño, ¿Cuánto?, Muñoz Ibáñez, lingüística',
    'São João, ações, Conceição; Købmand Æbleø, Åhléns Örebro, Grød',
    'Perché più caffè; Tomáš Dušan; café «Zoë»',
    'äöüÄÖÜß æøå éèà Sînö',
  ];
  for (const text of texts) assert.equal(await settled(iconv.encode(text, 'windows-1252')), 'Windows-1252', text);
});

test('text in other encodings is not mistaken for Windows-1252, and the error names the line and the word', async () => {
  const cases: readonly (readonly [encoding: string, text: string, word: string])[] = [
    ['macintosh', 'Name\nMüller', 'line 2: MŸller'],
    ['cp850', 'Name\r\nFrau Müller', 'line 2: M\ufffdller'],
    ['windows-1250', 'Opis\rWpłata', 'line 2: Wp³ata'],
    ['windows-1250', 'Datum\nna účet', 'line 2: úèet'],
    ['windows-1250', 'előző', 'line 1: elõzõ'],
    ['windows-1250', 'cumpărare', 'line 1: cumpãrare'],
    ['windows-1251', 'a b\n\n\nОплата', 'line 4: Îïëàòà'],
    ['windows-1254', 'Alışveriş', 'line 1: Alýþveriþ'],
    ['shift_jis', 'カード', 'line 1: ƒJ'],
  ];
  for (const [encoding, text, expected] of cases) assert.ok((await settled(iconv.encode(text, encoding))).startsWith(expected), text);
  // One line has a different encoding from the rest.
  assert.equal(await settled(Buffer.concat([Buffer.from('Müller\n'), iconv.encode('Müller', 'windows-1252')])), 'line 1: MÃ¼ller');
});

test('one unusual name among many words does not affect detection', async () => {
  const text = `${'Café Müller\n'.repeat(60)}žšž\n`;
  assert.equal(await settled(iconv.encode(text, 'windows-1252')), 'Windows-1252');
});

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

test('a small file is decoded, or refused with the line', async () => {
  assert.equal(await decodeText(iconv.encode('é ’ €', 'windows-1252')), 'é ’ €');
  await assert.rejects(decodeText(iconv.encode('a: 1\nb: Müller', 'macintosh')), /line 2 is not UTF-8.*save the file as UTF-8/);
});

test('an encoding is recognised by its common names, and unknown names are not', () => {
  for (const name of ['latin1', 'ISO-8859-1', 'cp1252', 'ANSI']) assert.equal(encodingNamed(name)?.name, 'windows-1252');
  assert.equal(encodingNamed('UTF8')?.label, 'UTF-8');
  assert.equal(encodingNamed('cp850')?.name, 'cp850');
  for (const name of ['base64', 'hex', 'klingon', '']) assert.equal(encodingNamed(name), undefined, name);
});
