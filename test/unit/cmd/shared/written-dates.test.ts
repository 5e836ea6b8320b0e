// Value dates in files: their forms, their time zones, and the dates that have two meanings.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseTimeZone } from '../../../../cmd/cli/common/flags.ts';
import { parseDate } from '../../../../cmd/shared/written-dates.ts';
import { UTC } from '../../../../rpc/formats/time-zone.ts';

function read(text: string, { zone, order }: { zone?: string; order?: 'dmy' | 'mdy' | 'ymd' } = {}): string {
  return new Date(parseDate(text, { timeZone: parseTimeZone(zone, {}) ?? UTC, order })).toISOString();
}

test('a date without a zone is in UTC, however it is written', () => {
  const days = ['2026-01-30', '2026/1/30', '20260130', '30.01.2026', '1/30/2026', '30-Jan-2026', 'January 30, 2026', '1769731200'];
  for (const text of [...days, '1/30/2026 12:00 AM']) assert.equal(read(text), '2026-01-30T00:00:00.000Z', text);
  for (const text of ['2026-01-30T14:03:05.120999Z', '2026-01-30 15:03:05.12+01', '1/30/2026 2:03:05.12 pm'])
    assert.equal(read(text), '2026-01-30T14:03:05.120Z', text);
  assert.equal(read('1887-12-31'), '1887-12-31T00:00:00.000Z');
});

test('a date whose day and month could be swapped needs their order', () => {
  assert.throws(() => read('01/02/2026'), /ambiguous.*--date-order/);
  assert.equal(read('01/02/2026', { order: 'dmy' }), '2026-02-01T00:00:00.000Z');
  assert.equal(read('01/02/2026', { order: 'mdy' }), '2026-01-02T00:00:00.000Z');
  assert.equal(read('02/02/2026'), '2026-02-02T00:00:00.000Z');
  assert.throws(() => read('13/02/2026', { order: 'mdy' }), /does not exist/);
});

test('a date with a two-digit year needs the order of its parts', () => {
  const written = { dmy: ['04.03.26', '4/3/26', '04-Mar-26'], mdy: ['03/04/26', 'Mar 4, 26'], ymd: ['26-03-04', '26/3/4'] };
  for (const order of ['dmy', 'mdy', 'ymd'] as const)
    for (const text of written[order]) {
      assert.equal(read(text, { order }), '2026-03-04T00:00:00.000Z', text);
      assert.equal(read(`${text} 14:03`, { order }), '2026-03-04T14:03:00.000Z', text);
      assert.throws(() => read(text), new RegExp(`two-digit year.*--date-order.*${order}`), text);
    }
  assert.equal(read('01.01.69', { order: 'dmy' }), '2069-01-01T00:00:00.000Z');
  assert.equal(read('01.01.70', { order: 'dmy' }), '1970-01-01T00:00:00.000Z');
  assert.throws(() => read('04-Mar-26', { order: 'mdy' }), /--date-order dmy/);
  assert.throws(() => read('04.03.2026', { order: 'ymd' }), /does not start with its year/);
});

test('text that is not a date is refused', () => {
  for (const text of ['2026-02-29', '2026-13-01', '2026-01-30 24:00', '0026-01-30', '30/01/26', '46052', '30 Foo 2026', 'today', '14:03'])
    assert.throws(() => read(text), RangeError, text);
  assert.throws(() => parseTimeZone('Europe/Berln', {}), /--time-zone 'Europe\/Berln'/);
});

test('a time zone applies only to dates that have none', () => {
  assert.equal(read('2026-07-01', { zone: 'Europe/Berlin' }), '2026-06-30T22:00:00.000Z');
  assert.equal(read('2026-07-01', { zone: '-03:30' }), '2026-07-01T03:30:00.000Z');
  assert.equal(read('1880-01-01', { zone: 'Europe/Berlin' }), '1879-12-31T23:06:32.000Z');
  assert.equal(read('2026-07-01T00:00Z', { zone: 'Europe/Berlin' }), '2026-07-01T00:00:00.000Z');
});

test('a time that daylight saving skips or repeats is refused, and a day begins at its first instant', () => {
  assert.throws(() => read('2026-03-29 02:30', { zone: 'Europe/Berlin' }), /skipped.*--time-zone/);
  assert.throws(() => read('2026-10-25 02:30', { zone: 'Europe/Berlin' }), /repeated.*--time-zone/);
  assert.equal(read('2018-11-04', { zone: 'America/Sao_Paulo' }), '2018-11-04T03:00:00.000Z');
  assert.equal(read('2023-11-05', { zone: 'America/Havana' }), '2023-11-05T04:00:00.000Z');
});
