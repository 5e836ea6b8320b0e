// Runs a gateway behind nginx, with the configuration of docs/operating/gateway.md.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { join } from 'node:path';
import { test } from 'node:test';
import { createToken } from '../../../cmd/gateway/token-edits.ts';
import { startGateway } from '../../support/gateway.ts';
import { HttpClient } from '../../support/http-client.ts';
import { startNginx } from '../../support/nginx.ts';
import { blockIn } from '../../support/page.ts';
import { needs } from '../../support/prerequisites.ts';
import { READY_MS, startCluster, temporaryDirectory } from '../../support/processes.ts';

const NAMES = ['a/b', 'a//b', 'a/b/', 'x/../a', 'a', 'a%2Fb', 'a b+c?d#e&f', 'größe'];

test('behind the documented nginx configuration, ids and keys arrive unaltered', { skip: needs('nginx') }, async (context) => {
  const cluster = await startCluster(context, { nodes: 1 });
  const tokens = join(await temporaryDirectory(context), 'tokens.txt');
  const token = await createToken(tokens, { name: 'shop', role: 'admin' });
  const args = ['--behind-tls-proxy', '--tokens', tokens, '--allow-host', 'pay.example', '--timeout', `${READY_MS}ms`];
  const gateway = await startGateway(context, cluster, { args });
  const documented = blockIn('docs/operating/gateway.md', 'nginx');
  const decoding = `location /decoding/ { proxy_pass ${gateway.http}/; }`;
  const proxy = new HttpClient(await startNginx(context, documented.replace('http://127.0.0.1:7400', gateway.http) + decoding), { token });
  const pay = (key: string, body: object) => proxy.post('/ledger/v1/transfers', body, { 'idempotency-key': key });

  const bank = { id: 'bank', asset: 'X', min: 'none' };
  assert.equal((await proxy.post('/ledger/v1/accounts', [{ ...bank, min: null }])).status, 400);
  assert.equal((await proxy.post('/ledger/v1/accounts', [bank, ...NAMES.map((id) => ({ id, asset: 'X' }))])).status, 200);
  for (const name of NAMES) {
    const key = name.replace('öß', 'oess');
    const commit = { kind: 'committed', partition: 1, offset: (await pay(key, { from: 'bank', to: name, amount: '1' })).json.offset };
    for (const path of [`ledger/v1/keys/${encodeURIComponent(key)}/resolve`, `decoding/v1/keys/-/resolve?key=${encodeURIComponent(key)}`])
      assert.deepEqual((await proxy.post(`/${path}`, {})).json, commit, path);
    for (const path of [`ledger/v1/accounts/${encodeURIComponent(name)}`, `decoding/v1/accounts/-?id=${encodeURIComponent(name)}`])
      assert.equal((await proxy.get(`/${path}`)).json.id, name, path);
  }
  assert.equal((await proxy.get('/decoding/v1/accounts/x%2F..%2Fa')).json.id, 'a', 'the configuration that the page warns of');

  const browser = { host: 'pay.example:8443', origin: 'https://pay.example:8443' };
  for (const path of ['/ledger/', '/ledger/v1/caller']) assert.equal((await proxy.get(path, browser)).status, 200, path);
  const large = await proxy.post('/ledger/v1/accounts', { padding: 'x'.repeat(2 ** 21) });
  assert.equal(large.json.code, 'INVALID', 'the gateway receives a body above the default limit of nginx');
  const { response } = await proxy.open('/ledger/v1/log/events');
  await once(response, 'data');
  response.destroy();
});
