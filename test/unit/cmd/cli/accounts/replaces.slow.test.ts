// The flag `--replaces` of the commands that write.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openBank } from './bank.ts';

const PAY = '--from bank --to shop --amount 1.00';

test('--replaces voids the earlier attempts, or reports the one that has paid', async (context) => {
  const { run, out } = await openBank(context);
  await out(`transfer --key b --replaces a ${PAY}`);
  assert.match((await run(`transfer --key a ${PAY}`)).err, /VOID.*--replaces/s);
  const list = '--key c --replaces a --replaces b';
  const lines = [
    `transfer ${list} ${PAY}`,
    `hold ${list} ${PAY} --require shop:status=open`,
    `submit ${list} x`,
    `grants revoke ${list} --partition 1 x`,
  ];
  for (const line of lines) {
    const { code, err } = await run(`${line} -o json`);
    assert.equal(code, 5, `${line}: ${err}`);
    assert.equal(JSON.parse(err).error.paidKey, 'b');
  }
  for (const line of ['submit x --replaces b', 'grants revoke x --replaces b', `transfer --key c --replaces ${PAY}`])
    assert.equal((await run(line)).code, 2, line);
});
