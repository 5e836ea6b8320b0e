// No command passes control or direction characters from users' text to its output.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openBank } from './accounts/bank.ts';

const TEXT = 'x\u001b[2K\r\u007f\u009b\u061c\u202e\u2066\nforged';
const RAW = /(?!\n)[\p{Cc}\p{Bidi_Control}]|^ {0,3}forged/mu;

test('no output format has control or direction characters, or a line that begins with text of a user', async (context) => {
  const { accounts, testing, run, file } = await openBank(context);
  await accounts.open({ id: TEXT, asset: TEXT, min: null, metadata: { TEXT } });
  await accounts.open({ id: 'other', asset: TEXT });
  const { offset } = await accounts.transfer({
    key: TEXT,
    type: TEXT,
    data: JSON.stringify({ TEXT }),
    from: TEXT,
    to: 'other',
    amount: 1n,
  });
  await testing.ledger.submit({ type: 'state', partition: 1, deltas: [{ put: TEXT, value: TEXT }] });
  const rows = await file(JSON.stringify({ id: 'a', from: 'bank', to: `${TEXT}?`, units: 1, [TEXT]: 1 }), 'rows.ndjson');
  const lines = [
    ['tail'],
    [`get ${offset}`],
    ['state range'],
    ['accounts list'],
    ['accounts totals'],
    ['accounts tree'],
    ['accounts transactions'],
    ['accounts statement other'],
    ['accounts show', TEXT, `${TEXT}?`],
    ['transfer --key t --to other --units 1 --from', TEXT],
    ['import --transfers', rows],
    ['status', TEXT],
  ];
  for (const format of ['table', 'json', 'ndjson']) {
    for (const [line = '', ...more] of lines) {
      const { out, err } = await run(line, ...more, '-o', format);
      assert.match(out + err, /\\u202e/, `${line} -o ${format}`);
      assert.doesNotMatch(out + err, RAW, `${line} -o ${format}`);
    }
  }
});

test('escaped JSON keeps its value, and get adds the original bytes', async (context) => {
  const { json } = await openBank(context);
  const data = JSON.stringify({ TEXT });
  const { offset } = await json('submit', data);
  const transaction = await json(`get ${offset}`);
  assert.deepEqual([transaction.data, Buffer.from(transaction.dataBase64, 'base64').toString()], [{ TEXT }, data]);
});
