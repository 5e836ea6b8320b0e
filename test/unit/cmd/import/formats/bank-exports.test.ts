// Exports in the formats of banks, payment providers and spreadsheets, with synthetic content: how each is parsed, and
// the resulting transactions.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import iconv from 'iconv-lite';
import { type ImportFlags, imported } from '../imported.ts';

interface Export {
  readonly of: string;
  readonly encoding?: string;
  readonly lines: readonly string[];
  readonly lineEnd?: string;
  readonly flags: ImportFlags;
  readonly read: string;
  /** Data of the last payment. */
  readonly last: Readonly<Record<string, string>>;
}

const EXPORTS: readonly Export[] = [
  {
    of: 'a German savings bank',
    encoding: 'windows-1252',
    lines: ['"Buchungstag";"Verwendungszweck";"Betrag";"Waehrung"', '"28.03.24";"Miete März";"-850,00";"EUR"'],
    flags: { keyField: ['Buchungstag', 'Verwendungszweck', 'Betrag'] },
    read: 'CSV, semicolons, Windows-1252, header in line 1',
    last: { Buchungstag: '28.03.24', Verwendungszweck: 'Miete März', Betrag: '-850,00', Waehrung: 'EUR' },
  },
  {
    of: 'a German direct bank, with title rows and a duplicate column',
    encoding: 'windows-1252',
    lines: [
      'Umsatzanzeige;Datei erstellt am: 31.03.2024',
      '',
      'Kunde;Jörg Müßig',
      'Saldo;1.585,65;EUR',
      '',
      'Buchung;Empfänger;Saldo;Währung;Betrag;Währung',
      '28.03.2024;Café Crème;1.585,65;EUR;-4,90;EUR',
    ],
    flags: { keyField: ['buchung', 'saldo', 'betrag'] },
    read: 'CSV, semicolons, Windows-1252, header in line 6',
    last: { Buchung: '28.03.2024', Empfänger: 'Café Crème', Saldo: '1.585,65', Währung: 'EUR', Betrag: '-4,90', 'Währung 2': 'EUR' },
  },
  {
    of: 'a cooperative bank, with the sign of the amount in an unnamed column',
    lines: ['Buchungstag;Umsatz; ', '28.03.2024;4,90;S', '29.03.2024;2.840,55;H', ';;'],
    flags: { keyField: ['Buchungstag', 'Umsatz'] },
    read: 'CSV, semicolons, UTF-8, header in line 1',
    last: { Buchungstag: '29.03.2024', Umsatz: '2.840,55', 'column 3': 'H' },
  },
  {
    of: 'a Swiss bank, with trailing separators and the id repeated in the description',
    lines: [
      'Kontonummer:;0234 5678;',
      'Von:;2024-03-01;',
      '',
      'Buchungsdatum;Belastung;Transaktions-Nr.;Beschreibung;',
      '2024-03-28;-12.50;9930811TN1;"Coop; Transaktions-Nr. 9930811TN1";',
    ],
    flags: { keyField: ['transaktions-nr'] },
    read: 'CSV, semicolons, UTF-8, header in line 4',
    last: {
      Buchungsdatum: '2024-03-28',
      Belastung: '-12.50',
      'Transaktions-Nr.': '9930811TN1',
      Beschreibung: 'Coop; Transaktions-Nr. 9930811TN1',
    },
  },
  {
    of: 'a French bank, with line breaks inside cells',
    encoding: 'windows-1252',
    lines: [
      'Téléchargement du 31/03/2024;',
      '',
      'Solde 1 585,65 €',
      'Date;Libellé;Débit euros;',
      '28/03/2024;"PAIEMENT\nCAFÉ DE L’ÉTÉ";4,90;',
    ],
    flags: { keyField: ['Date', 'Libelle', 'Débit euros'].map((name) => name.replace('Libelle', 'libellé')) },
    read: 'CSV, semicolons, Windows-1252, header in line 4',
    last: { Date: '28/03/2024', Libellé: 'PAIEMENT\nCAFÉ DE L’ÉTÉ', 'Débit euros': '4,90' },
  },
  {
    of: 'a Danish bank',
    encoding: 'windows-1252',
    lines: ['"Dato";"Tekst";"Beløb"', '"28.03.2024";"Købmand Æbleø";"-4,90"'],
    flags: { keyField: ['Dato', 'Tekst', 'Beløb'] },
    read: 'CSV, semicolons, Windows-1252, header in line 1',
    last: { Dato: '28.03.2024', Tekst: 'Købmand Æbleø', Beløb: '-4,90' },
  },
  {
    of: 'a Swedish bank, with a title that has commas',
    encoding: 'windows-1252',
    lines: ['* Transaktioner, Period 2024-03-01 – 2024-03-31', 'Radnummer,Bokföringsdag,Belopp', '1,2024-03-28,-49.00'],
    flags: { keyField: ['Bokföringsdag', 'Belopp'] },
    read: 'CSV, commas, Windows-1252, header in line 2',
    last: { Radnummer: '1', Bokföringsdag: '2024-03-28', Belopp: '-49.00' },
  },
  {
    of: 'a British bank without a header',
    lines: ['28/03/2024,CAFE LONDON,-4.90', '27/03/2024,SALARY,"2,840.55"'],
    flags: { keyField: ['column 1', 'column 2', 'column 3'], headerLine: '0' },
    read: 'CSV, commas, UTF-8, no header',
    last: { 'column 1': '27/03/2024', 'column 2': 'SALARY', 'column 3': '2,840.55' },
  },
  {
    of: 'a payment provider, with spaces before the column names',
    lines: ['\ufeff"Date", Name, Transaction ID, Gross', '"05/03/2024","Zoë","8GM74196CK917543A","-2.00"'],
    flags: { keyField: ['Transaction ID'] },
    read: 'CSV, commas, UTF-8, header in line 1',
    last: { Date: '05/03/2024', Name: 'Zoë', 'Transaction ID': '8GM74196CK917543A', Gross: '-2.00' },
  },
  {
    of: 'a spreadsheet on a Mac',
    encoding: 'macintosh',
    lineEnd: '\r',
    lines: ['id;Empfänger', '1;Müller'],
    flags: { encoding: 'macintosh' },
    read: 'CSV, semicolons, macintosh, header in line 1',
    last: { id: '1', Empfänger: 'Müller' },
  },
  {
    of: 'a spreadsheet that declares its separator',
    encoding: 'utf-16',
    lineEnd: '\r\n',
    lines: ['sep=|', 'id|a;b', '1|2,5'],
    flags: {},
    read: 'CSV, pipes, utf-16, header in line 2',
    last: { id: '1', 'a;b': '2,5' },
  },
];

for (const { of, encoding = 'utf-8', lines, lineEnd = '\n', flags, read, last } of EXPORTS) {
  test(`the export of ${of} is read`, async () => {
    const found = await imported(iconv.encode(`${lines.join(lineEnd)}${lineEnd}`, encoding), {
      ...flags,
      ...(encoding !== 'utf-8' && { encoding }),
    });
    assert.equal(found.read, read);
    assert.equal(found.lines.at(-1)?.replace(/^[^{]*/, ''), JSON.stringify(last));
    assert.deepEqual(
      found.lines.filter((line) => /^\d+! /.test(line)),
      [],
    );
  });
}

const PLAIN = 'Titel;id\nid;n,m;x\n1;2,3;4\n';

test('explicit flags override format detection', async () => {
  assert.equal(
    (await imported('id,a;id\n1,2;3\n', { delimiter: 'semicolon', keyField: ['id,a'] })).read,
    'CSV, semicolons, UTF-8, header in line 1',
  );
  assert.equal((await imported(PLAIN, { headerLine: '2' })).read, 'CSV, semicolons, UTF-8, header in line 2');
  assert.equal((await imported('id\n{"id":1}\n', { format: 'ndjson' })).read, 'NDJSON, UTF-8');
  assert.deepEqual((await imported(Buffer.from('id,n\n1,\xa4\n', 'latin1'), { encoding: 'iso-8859-15' })).lines, ['1 {"id":"1","n":"€"}']);
});

test('invalid format flags are rejected', async () => {
  await assert.rejects(imported(PLAIN, { delimiter: 'ab' }), { code: 'USAGE', message: /--delimiter 'ab'/ });
  await assert.rejects(imported(PLAIN, { encoding: 'klingon' }), { code: 'USAGE', message: /--encoding 'klingon'/ });
  await assert.rejects(imported(PLAIN, { format: 'xml' }), { code: 'USAGE', message: /--format 'xml'/ });
  await assert.rejects(imported(PLAIN, { headerLine: 'x' }), { code: 'USAGE', message: /--header-line 'x'/ });
  await assert.rejects(imported(PLAIN, { equalRows: 'twice' }), { code: 'USAGE', message: /--equal-rows 'twice'/ });
});

test('the error for a missing key column lists the columns and suggests flags', async () => {
  await assert.rejects(imported('Konto 5\n\nBuchungstag;Betrag\n1.3.;5\n'), {
    message: "export: no line has the column 'id'; line 3 has Buchungstag, Betrag",
    hint: /--key-field Buchungstag --key-field Betrag$/,
  });
  await assert.rejects(
    imported('Date,Amount\n1.3.,5\n', { keyField: ['Date', 'Amount', 'Text'] }),
    /no line has the column 'Text'; line 1/,
  );
  await assert.rejects(imported('id,n\n1,2\n', { lockField: ['account'] }), /line 1 has no column 'account'; it has id, n/);
  await assert.rejects(imported('No.,no\n1,2\n', { keyField: ['NO'] }), /'NO' may mean 'No\.' and 'no'/);
});

test('the suggested key fields include the amount', async () => {
  const cases = [
    ['Date,From,To,Text,Amount,Balance\n', /Date --key-field From --key-field To --key-field Amount$/],
    ['Dag;Van;Naar;Munt;Som;Saldo\n05.01.2020;a;b;EUR;-1,50;9,00\n', /Dag --key-field Van --key-field Naar --key-field Som$/],
  ] as const;
  for (const [content, hint] of cases) await assert.rejects(imported(content), { hint });
});
