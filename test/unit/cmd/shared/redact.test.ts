// Which secrets are redacted from text, and what is left unchanged.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redacted, redactedUrl } from '../../../../cmd/shared/redact.ts';

const KEY = '-----BEGIN EC PRIVATE KEY-----\nMHcCAQEEIplanted\nAwEHoUQ=\n-----END EC PRIVATE KEY-----';

test('private keys are redacted, even in JSON or when truncated', () => {
  assert.equal(redacted(`a ${KEY}\nb`), 'a (left out)\nb');
  assert.deepEqual(JSON.parse(redacted(JSON.stringify({ key: KEY, next: 1 }))), { key: '(left out)', next: 1 });
  assert.deepEqual(JSON.parse(redacted(JSON.stringify({ key: KEY.slice(0, 45), next: 1 }))), { key: '(left out)', next: 1 });
  assert.equal(redacted(KEY.slice(0, 45)), '(left out)');
  assert.equal(redacted(`found "MIGHAgEA${'x'.repeat(40)}…"`), 'found "(left out)…"');
});

test('a webhook secret is redacted, but not the name of its prefix', () => {
  assert.equal(redacted("open '/a/whsec_cGxhbnRlZA+/cGxhbnRlZA=='"), "open '/a/(left out)'");
  assert.equal(redacted('whsec_ followed by base64'), 'whsec_ followed by base64');
});

test('passwords in URLs and settings are redacted, even in nested JSON', () => {
  assert.equal(redacted('at postgres://ann:planted@db:5432/x?y=1'), 'at postgres://(left out)@db:5432/x?y=1');
  assert.equal(redacted('password=planted&user=ann'), 'password=(left out)&user=ann');
  const inner = JSON.stringify({ Password: 'planted', n: 1 });
  assert.deepEqual(JSON.parse(redacted(inner)), { Password: '(left out)', n: 1 });
  assert.deepEqual(JSON.parse(JSON.parse(redacted(JSON.stringify(JSON.stringify({ inner }))))), {
    inner: '{"Password":"(left out)","n":1}',
  });
});

test('certificates, addresses and prose are unchanged', () => {
  for (const text of [
    '-----BEGIN CERTIFICATE-----\nMII\n-----END CERTIFICATE-----',
    'ledgerline://n1:7401,n2:7401',
    'ask ann@example.org for the password',
    '{"path":"/etc/n1.key"}',
  ])
    assert.equal(redacted(text), text);
});

test('credentials in queries, headers and unescaped passwords are redacted, and JSON stays valid', () => {
  for (const text of [
    'https://collector/v1/traces?api_key=planted',
    'https://collector/v1/traces?a=1&anything=planted#planted',
    'https://ann:planted@collector/v1/traces?x=planted',
    'postgres://ann:p@planted/planted@db/x',
    'collector:4318/v1/traces?dd-key=planted',
    'Authorization: Basic planted==',
    'authorization=Bearer%20planted,x-api-key=planted',
    'rejected Bearer planted',
  ]) {
    const { text: shown, next } = JSON.parse(redacted(JSON.stringify({ text, next: 1 })));
    assert.doesNotMatch(shown, /planted/);
    assert.deepEqual([next, redacted(shown)], [1, shown]);
  }
});

test('a collector URL keeps only its address and the standard path', () => {
  for (const [url, shown] of [
    ['http://collector:4318/v1/traces', 'http://collector:4318/v1/traces'],
    ['https://ann:planted@collector/planted/v1/traces?planted', 'https://(left out)@collector/(left out)?(left out)'],
    ['https://ann:123/planted@collector', 'https://(left out)'],
    ['planted', '(left out)'],
  ] as const) {
    assert.equal(redacted(redactedUrl(url)), shown);
  }
});
