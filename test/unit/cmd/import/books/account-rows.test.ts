// The rules for the rows of a file of accounts.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stubBooks } from './stub-books.ts';

const HEADER = 'id,asset,min,max,metadata\n';
const BAD_ROWS = [
  ['b,,,,', /'asset' is missing/],
  ['b,EUR/2,-100,,', /needs a decimal point/],
  ['b,EUR/2,1.00,0.50,', /'max' is below 'min'/],
  ['b,EUR/2,,,owner', /not a JSON object/],
  ['b,EUR/2,,,{"n":12345678901234567890}', /would lose digits/],
  [`b,EUR/2,,,{"n":"${'x'.repeat(1024)}"}`, /longer than 1024 bytes/],
  ['a,USD/2,,,', /same key 'a', and differ/],
] as const;

for (const [row, message] of BAD_ROWS)
  test(`a bad last line stops an import of accounts before anything is sent: ${message.source}`, async () => {
    assert.match(await stubBooks().refuses('--accounts', `${HEADER}a,EUR/2,,,\n${row}\n`, message), /line 3|lines 2 and 3/);
  });
