// The gateway command with the issuers file of the manual.
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { memoryLedger } from '../../../cmd/testkit/index.ts';
import { startGateway } from '../../support/gateway.ts';
import { HttpClient } from '../../support/http-client.ts';
import { startIssuer } from '../../support/issuer.ts';
import { yamlIn } from '../../support/page.ts';
import { temporaryDirectory } from '../../support/processes.ts';

test('the command needs its issuers file, serves a JWT, and stops cleanly', async (t) => {
  await using memory = await memoryLedger();
  const issuer = await startIssuer(t);
  const file = join(await temporaryDirectory(t), 'issuers.yaml');
  const start = () => startGateway(t, memory.url, { args: ['--issuers', file] });
  await assert.rejects(start(), /issuers.yaml: cannot be read/);
  await writeFile(file, JSON.stringify({ staff: { ...yamlIn('docs/operating/sign-in.md').staff, issuer: issuer.url } }));
  const gateway = await start();
  const http = new HttpClient(gateway.http, { token: await issuer.token('fay', { claims: { groups: ['finance'] } }) });
  assert.equal((await http.get('/v1/totals')).status, 200);
  assert.match(String((await http.get('/v1/totals?asOf=0001-01-01T00:00:00Z')).json.detail), /unset time/);
  assert.equal(await gateway.stop(), 0);
});
