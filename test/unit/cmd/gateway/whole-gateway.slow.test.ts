// A gateway in this process: new tokens, refused mistakes, and line separators in its output.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pino } from 'pino';
import { gatewaySettings } from '../../../../cmd/cli/gateway/gateway-flags.ts';
import { startGateway } from '../../../../cmd/gateway/gateway.ts';
import { createToken } from '../../../../cmd/gateway/token-edits.ts';
import { hashOf, newToken } from '../../../../cmd/gateway/token-file.ts';
import { CHAIN_START, lineAfter, readLine } from '../../../../cmd/shared/audit/audit-line.ts';
import { memoryLedger } from '../../../../cmd/testkit/index.ts';
import { temporaryDirectory } from '../../../support/processes.ts';

const PAY = { from: 'bank', to: 'shop', amount: '1' };
const UNSET = '0001-01-01T00:00:00Z';
const MISTAKES = [
  ['transfers', 'fee:undefined', PAY, /may already have paid, so first call `POST \/v1\/keys\/-\/resolve/],
  ['transactions', 'undefined', { type: 'a', data: '' }, /may already have paid/],
  ['transfers', `${{}}`, PAY, /may already have paid/],
  ['transfers', 'a', { ...PAY, effectiveAt: '0001-01-01T01:00:00.000000+01:00' }, /`effectiveAt`.*unset/],
  ['holds', 'b', { ...PAY, expiresAt: UNSET }, /`expiresAt`.*unset/],
  ['transactions', 'c', { type: 'a', operations: [{ hold: { ...PAY, id: 'c', expiresAt: UNSET } }] }, /`expiresAt`.*unset/],
  ['period-closes', 'd', { before: UNSET }, /`before`.*unset/],
  ...[
    'totals?asOf',
    'accounts?effectiveBefore',
    'accounts/shop?effectiveBefore',
    'account-tree?asOf',
    'accounts/shop/statement?until',
    'account-transactions?until',
    'movements?since=2020-01-01T00:00:00Z&until',
  ].map((path) => [`${path}=${UNSET}`, '', undefined, /unset time/] as const),
] as const;

async function serve(t: TestContext, flags: Readonly<Record<string, unknown>>) {
  const memory = await memoryLedger();
  await memory.ledger.accounts().open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  const lines: string[] = [];
  const settings = gatewaySettings(flags, {}, { url: memory.url, deadlineMs: 60_000 });
  const log = pino({ level: 'warn' }, { write: (line: string) => void lines.push(line) });
  const gateway = await startGateway({ ...settings, listen: { host: '127.0.0.1', port: 0 } }, log);
  t.after(() => gateway.close(0).then(() => memory.close()));
  const get = (path: string, headers = {}) => fetch(`${gateway.url}/v1/${path}`, { headers });
  const send = async (path: string, key: string, body: unknown, more = {}) => {
    const headers = { 'content-type': 'application/json', 'idempotency-key': key, ...more };
    const post = { method: 'POST', headers, body: JSON.stringify(body) };
    const response = await fetch(`${gateway.url}/v1/${path}`, body === undefined ? {} : post);
    return { status: response.status, text: await response.text() };
  };
  const statusWith = async (token: string) => (await get('caller', { authorization: `Bearer ${token}` })).status;
  return { url: gateway.url, ledger: memory.ledger, lines, get, send, statusWith };
}

test('a token is accepted as soon as it is created, even while unknown tokens cause reloads', async (t) => {
  const tokens = join(await temporaryDirectory(t), 'tokens');
  await createToken(tokens, { name: 'first', role: 'reader' });
  const { statusWith } = await serve(t, { tokens });
  for (const name of ['a', 'b', 'c']) {
    const unknown = statusWith(newToken());
    assert.deepEqual([await statusWith(await createToken(tokens, { name, role: 'reader' })), await unknown], [200, 401]);
  }
});

test('each request of a connection is authenticated by its own token, which can be revoked', async (t) => {
  const tokens = join(await temporaryDirectory(t), 'tokens');
  const ann = await createToken(tokens, { name: 'ann', role: 'reader' });
  const bob = await createToken(tokens, { name: 'bob', role: 'reader' });
  const { url, statusWith } = await serve(t, { tokens });
  const socket = connect(Number(new URL(url).port), '127.0.0.1');
  t.after(() => socket.destroy());
  const who = async (token: string): Promise<unknown> => {
    socket.write(`GET /v1/caller HTTP/1.1\r\nHost: localhost\r\n${token && `Authorization: Bearer ${token}\r\n`}\r\n`);
    let response = '';
    while (!response.endsWith('}')) response += await once(socket, 'data');
    const { name, status } = JSON.parse(response.slice(response.indexOf('{')));
    return name ?? status;
  };
  for (const other of [bob, '', ann.slice(0, -1), `${ann}0`, `${ann.slice(0, -1)}x`, `x${ann.slice(1)}`])
    assert.deepEqual([await who(ann), await who(other), await who(ann)], ['ann', other === bob ? 'bob' : 401, 'ann']);
  await writeFile(tokens, `bob reader sha256:${hashOf(bob)}\n`);
  // An unknown token makes the gateway reload the file.
  await statusWith(newToken());
  assert.equal(await who(ann), 401);
});

test('absent key parts and unset times are refused', async (t) => {
  const { send } = await serve(t, {});
  for (const [path, key, body, pattern] of MISTAKES) {
    const { status, text } = await send(path, key, body);
    assert.equal(status, 400, path);
    assert.match(text, pattern);
    assert.equal(JSON.parse(text).outcome, key === '' ? 'none' : 'unknown', path);
  }
  // As the start of a range, an unset time selects what omitting it would.
  for (const path of ['account-transactions', 'log']) assert.equal((await send(`${path}?since=${UNSET}`, '', undefined)).status, 200);
  const transfers = [{ key: 'a:undefined' }, { key: 'b' }, { key: 'c', effectiveAt: UNSET }].map((item) => ({ ...PAY, ...item }));
  const { results } = JSON.parse((await send('transfer-batches', '', { transfers })).text);
  assert.deepEqual([results[0].error.code, results[1].receipt.offset, results[2].error.code], ['INVALID', 2, 'INVALID']);
  assert.equal(JSON.parse((await send('keys/-/resolve?key=fee:undefined', '', {})).text).kind, 'void');
  assert.deepEqual([results[0].error.status, results[0].error.outcome], [400, 'unknown']);
});

test('a gateway without authentication refuses a token or a forwarded request, except for its probes', async (t) => {
  const { url, ledger, get, send } = await serve(t, {});
  const before = await ledger.committedOffset();
  const tokens = [`Bearer ${newToken()}`, 'Bearer a.b.c', 'Basic YTpi'].map((authorization) => ({ authorization }));
  const forwarded = ['Forwarded', 'X-Forwarded-For', 'X-Forwarded-Proto', 'X-Real-IP', 'Via'].map((name) => ({ [name]: 'a' }));
  for (const headers of [...tokens, ...forwarded]) {
    const { status, outcome, hint } = JSON.parse((await send('transfers', 'k', PAY, headers)).text);
    assert.deepEqual([status, outcome, (await get('accounts', headers)).status], [403, 'unknown', 403]);
    assert.match(hint, /--tokens.*keep the key/);
    assert.equal((await fetch(`${url}/livez`, { headers })).status, 200);
  }
  assert.equal(await ledger.committedOffset(), before);
  assert.equal((await send('transfers', 'k', PAY, { authorization: '', 'x-request-id': 'a' })).status, 200);
});

test('a later request under a suspicious key reports that the key has paid, also in a batch', async (t) => {
  const { send } = await serve(t, {});
  for (const key of ['fee-None', 'fee:<nil>', 'null-1', 'NaN', 'fee-%!d(MISSING)']) {
    const { offset } = JSON.parse((await send('transfers', key, PAY)).text);
    const single = JSON.parse((await send('transfers', key, PAY)).text);
    const [{ error: item }] = JSON.parse((await send('transfer-batches', '', { transfers: [{ ...PAY, key }] })).text).results;
    for (const problem of [single, item]) {
      assert.deepEqual([problem.status, problem.code, problem.offset, problem.duplicate], [409, 'KEY_REUSED', offset, true], key);
      assert.match(problem.hint, /^(?!.*replaces).*has paid.*an earlier attempt of this request/);
    }
  }
});

test('a tag with an integer value is refused with the outcome none', async (t) => {
  const { send } = await serve(t, {});
  const { status, outcome } = JSON.parse((await send('transfers', 'k', { ...PAY, tags: { order: 17 } })).text);
  assert.deepEqual([status, outcome], [400, 'none']);
});

test('events and audit records escape the characters at which Python splits lines', async (t) => {
  const { send, get } = await serve(t, {});
  const id = 'a\u0085\u2028\u2029b';
  await send('accounts', '', { id, asset: 'X', data: JSON.stringify({ id }) });
  const { bytes } = lineAfter(CHAIN_START, { event: 'refused', who: id } as Parameters<typeof lineAfter>[1]);
  assert.equal(readLine(bytes.subarray(0, -1))?.record.who, id);
  const outputs = [bytes.toString()];
  for (const path of ['log/events?from=2', 'accounts']) {
    let text = '';
    for await (const part of (await get(path, { accept: 'text/event-stream' })).body ?? []) {
      text += Buffer.from(part);
      if (/data: .*\n\n/s.test(text)) break;
    }
    outputs.push(text);
  }
  for (const text of outputs) {
    assert.doesNotMatch(text, /[\u0085\u2028\u2029]/);
    assert.match(text, /a\\u0085\\u2028\\u2029b/);
  }
});
