// The parameters of libpq that `pg` ignores are refused wherever that changes the connection.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkDatabaseUrl, readDatabaseUrl } from '../../../../cmd/feeds/database-url.ts';

const REMOTE = 'postgres://ann:hunter2@db/books?sslmode=';
const SOCKET = 'postgres://ann:hunter2@/books?host=/run/postgresql';
const READERS = [readDatabaseUrl, (url: string, env: NodeJS.ProcessEnv) => checkDatabaseUrl(url, { env, source: 'the Secret' })];

test('a parameter that would select another database or protect the connection is refused', () => {
  for (const [name, url, env = {}] of [
    ['dbname', `${REMOTE}verify-full&dbname=other`],
    ['dbname', 'postgres://ann:hunter2@localhost?dbname=books'],
    ['dbname', `${SOCKET}&dbname=0`],
    ['hostaddr', `${REMOTE}verify-full&hostaddr=192.0.2.1`],
    ['PGHOSTADDR', SOCKET, { PGHOSTADDR: '192.0.2.1' }],
    ['service', `${SOCKET}&service=books`],
    ['requiressl', 'postgres://ann:hunter2@localhost/books?requiressl=1'],
    ['channel_binding', `${REMOTE}no-verify&channel_binding=require`],
    ['PGGSSENCMODE', `${REMOTE}disable`, { PGGSSENCMODE: 'require' }],
    ['require_auth', 'postgres://ann:hunter2@db/books?require_auth=scram-sha-256', { PGSSLMODE: 'allow' }],
    ['requirepeer', `${SOCKET}&requirepeer=postgres`],
    ['sslcrl', `${REMOTE}verify-full&sslcrl=crl.pem`],
    ['sslcrldir', `${REMOTE}verify-full&sslcrldir=crls`],
  ] as const)
    for (const read of READERS)
      assert.throws(() => read(url, env), { message: new RegExp(`^(?!.*hunter2).*${name}\\b.*, which is not supported`) }, url);
});

test('a parameter that changes nothing is accepted', () => {
  for (const url of [
    `${REMOTE}verify-full&dbname=books&hostaddr=db&passfile=pgpass&requirepeer=postgres`,
    `${REMOTE}require&channel_binding=require&require_auth=scram-sha-256`,
    `${REMOTE}no-verify&requiressl=1&channel_binding=prefer`,
    `${REMOTE}disable&requiressl=0&gssencmode=disable&sslcrl=crl.pem`,
    `${SOCKET}&requiressl=1&require_auth=scram-sha-256`,
  ])
    for (const read of READERS) assert.doesNotThrow(() => read(url, {}), url);
});

test('an installer checks a URL whose TLS files it does not have', () => {
  const check = (parameter: string) => () =>
    checkDatabaseUrl(`${REMOTE}verify-ca&uselibpqcompat=true&sslrootcert=/absent&${parameter}`, { env: {}, source: 'the Secret' });
  assert.doesNotThrow(check('channel_binding=require'));
  assert.throws(check('dbname=other'), { message: /in the Secret has dbname/ });
});
