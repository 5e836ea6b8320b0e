// `ledgerline dev --memory`, as the TestLedger of each client uses it.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { type CleanupScope, exitOf } from '../../support/processes.ts';

const COMMAND = ['build/bin/ledgerline.js', 'dev', '--memory', '-o', 'json'];

async function start(scope: CleanupScope, args: readonly string[]) {
  const child = spawn(process.execPath, args);
  scope.after(async () => void child.kill('SIGKILL'));
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const reply = async () => JSON.parse((await lines.next()).value);
  const { http } = await reply();
  const control = (line: string) => {
    child.stdin.write(`${line}\n`);
    return reply();
  };
  const call = async (path: string, body?: object) => {
    const headers = { 'content-type': 'application/json', 'idempotency-key': 'order-17' };
    const response = await fetch(`${http}/v1/${path}`, body && { method: 'POST', headers, body: JSON.stringify(body) });
    return JSON.parse(await response.text());
  };
  return { child, lines, control, call };
}

test('it drops the response to one write, advances its clock, and exits when its input ends', async (t) => {
  const { child, control, call } = await start(t, [...COMMAND, '--partitions', '2']);
  const errors = text(child.stderr);
  await call(
    'accounts?partition=2',
    ['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: 'none' })),
  );
  const available = async () => (await call('accounts/bank?partition=2')).available;
  const hold = () => call('holds?partition=2', { from: 'bank', to: 'shop', amount: '5', expiresInMs: 3_600_000 });

  const before = await control('drop-next-response');
  assert.equal(await available(), '0');
  await assert.rejects(hold(), /fetch failed/);
  assert.equal((await hold()).duplicate, true);

  for (const line of ['', 'advance', 'advance -1', 'advance 1.5', `advance ${'9'.repeat(30)}`, 'drop'])
    assert.match((await control(line)).error, /milliseconds/, line);
  assert.equal(await available(), '-5');
  assert.ok((await control('advance 3600000\r')).now >= before.now + 3_600_000);
  assert.equal(await available(), '0');

  child.stdin.end();
  assert.deepEqual([(await exitOf(child))[0], await errors], [0, '']);
});

test('without an input, it serves until its parent is killed', async (t) => {
  const parent = `child_process.spawn(process.execPath, ${JSON.stringify(COMMAND)}, { stdio: ['ignore', 1, 2] })`;
  const { child, lines, call } = await start(t, ['--eval', parent]);
  assert.deepEqual((await call('accounts')).items, []);
  child.kill('SIGKILL');
  assert.equal((await lines.next()).done, true);
  await assert.rejects(call('accounts'), /fetch failed/);
});

test('it exits on SIGTERM while its input is open', async (t) => {
  const { child } = await start(t, COMMAND);
  child.kill('SIGTERM');
  assert.equal((await exitOf(child))[0], 0);
});

test('it rejects a flag that it could not honour', async () => {
  for (const flag of ['--tls', '--base-port=7500']) {
    const child = spawn(process.execPath, [...COMMAND, flag]);
    child.stdin.end();
    const [[status], ...output] = await Promise.all([exitOf(child), text(child.stdout), text(child.stderr)]);
    assert.match(output.join(''), /cannot be combined with --memory/);
    assert.equal(status, 2);
  }
});
