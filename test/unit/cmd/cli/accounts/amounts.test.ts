// Decimal amounts as they are typed and printed, and text cells of CSV.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decimalText, parseDecimal, parseUnits, parseWithNumbersAsText, unitsOf } from '../../../../../rpc/formats/amounts.ts';
import { textCell } from '../../../../../rpc/formats/statement-csv.ts';

const MAX = 2n ** 128n - 1n;

test('an amount is printed with all decimals of its asset, and parses back to itself', () => {
  const cases = [
    [0n, 'EUR/2', '0.00'],
    [5n, 'EUR/2', '0.05'],
    [1200n, 'JPY', '1200'],
    [1200n, 'JPY/0', '1200'],
    [7n, 'BTC/USD', '7'],
    [MAX, 'ETH/18', '340282366920938463463.374607431768211455'],
  ] as const;
  for (const [units, asset, text] of cases)
    assert.deepEqual([decimalText(units, asset), unitsOf(parseDecimal(text), asset)], [text, units]);
  assert.equal(decimalText(-5n, 'EUR/2'), '-0.05');
  assert.equal(unitsOf(parseDecimal('12.5'), 'EUR/2'), 1250n);
});

test('an amount that is ambiguous, too fine, too large or malformed is refused', () => {
  const refused = (text: string, asset: string, problem: string) =>
    assert.throws(() => unitsOf(parseDecimal(text), asset), { problem }, text);
  refused('12', 'EUR/2', 'no-point');
  refused('12.001', 'EUR/2', 'too-fine');
  refused('12.000', 'EUR/2', 'too-fine');
  refused('12.0', 'JPY', 'too-fine');
  refused(String(MAX + 1n), 'JPY', 'too-large');
  for (const text of ['', '.', '12.', '-1.00', '+1.00', '1e3', '0x10', '1,00', '1,000.00', ' 1.00', '1.00\n', '１.００'])
    refused(text, 'EUR/2', 'syntax');
  for (const text of ['', '12.00', '-1', '1e3', '0x10']) assert.throws(() => parseUnits(text), { problem: 'syntax' }, text);
});

test('JSON numbers keep their digits', () => {
  assert.deepEqual(parseWithNumbersAsText(`{"a":12.50,"b":[${MAX},-1e3],"c":"x\\" 1","d":true}`), {
    a: '12.50',
    b: [String(MAX), '-1e3'],
    c: 'x" 1',
    d: true,
  });
});

test('no text cell can start a formula, whichever list separator the spreadsheet uses', () => {
  const cases = [
    ['alice', 'alice'],
    ['a-b@c=d', 'a-b@c=d'],
    ['=1+1', "'=1+1"],
    ['+1', "'+1"],
    ['-1', "'-1"],
    ['@SUM(A1)', "'@SUM(A1)"],
    ['＝1', "'＝1"],
    [' =1', "' =1"],
    ['\tx', `"'\tx"`],
    ['a;=1', `"a;'=1"`],
    ['a\n=1', `"a\n'=1"`],
    ['say "hi", twice', '"say ""hi"", twice"'],
  ] as const;
  for (const [text, cell] of cases) assert.equal(textCell(text), cell);
});
