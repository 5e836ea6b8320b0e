// What the webhook commands accept before they connect: secrets, the receiver's URL, the database and `Retry-After`.
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Webhook } from 'standardwebhooks';
import { locateDatabase } from '../../../../../cmd/feeds/delivery/delivery-database.ts';
import { WEBHOOK } from '../../../../../cmd/feeds/delivery/delivery-kind.ts';
import { parseDestination, retryAfterMs } from '../../../../../cmd/feeds/webhook/destination.ts';
import { readSecrets, signedHeaders } from '../../../../../cmd/feeds/webhook/secrets.ts';
import { describeError } from '../../../../../cmd/shared/exit.ts';
import { commandInProcess, temporaryDirectory } from '../../../../support/processes.ts';

const secretOf = (key: Buffer): string => `whsec_${key.toString('base64')}`;
const [OLD, NEW] = [Buffer.alloc(32, 0xfb), Buffer.alloc(24, 'new')];
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

async function keysIn(context: TestContext, content: string | Buffer): Promise<readonly Buffer[]> {
  const file = join(await temporaryDirectory(context), 'orders.secret');
  await writeFile(file, content);
  return readSecrets(file);
}

/** Validates a usage error that does not reveal the text `planted`. */
function usage(message: RegExp): (error: unknown) => boolean {
  return (error) => {
    const report = describeError(error);
    assert.equal(report.exit, 2);
    assert.match(report.message, message);
    assert.doesNotMatch(JSON.stringify(report), /planted/);
    return true;
  };
}

test('`webhook secret` prints a new secret, with which the reference library verifies a signature', async (context) => {
  const [first, second] = [await commandInProcess(['webhook', 'secret']), await commandInProcess(['webhook', 'secret'])];
  assert.match(first.out, /^whsec_[A-Za-z0-9+/]{43}=\n$/);
  assert.notEqual(first.out, second.out);
  const body = '{"name":"Zoë 💶"}';
  const headers = signedHeaders(await keysIn(context, first.out + second.out), { id: 'one', body });
  for (const { out } of [first, second]) assert.deepEqual(new Webhook(out.trim()).verify(body, headers), { name: 'Zoë 💶' });
  assert.throws(() => new Webhook(secretOf(OLD)).verify(body, headers), /No matching signature/);
});

test('a secret file is read as editors and shells write it', async (context) => {
  const [old, next] = [secretOf(OLD), secretOf(NEW)];
  for (const content of [`${old}\n${next}\n`, `\ufeff${old}\r\n\r\n  ${next}\t`, `${old}${next}\n`])
    assert.deepEqual(await keysIn(context, content), [OLD, NEW]);
  for (const content of [
    utf16(`\ufeff${old}\r\n${next}\r\n`),
    utf16(`\ufeff${old}\r\n${next}\r\n`).swap16(),
    Buffer.concat([Buffer.from(`${old}\n`), utf16(`${next}\r\n`)]),
  ])
    await assert.rejects(keysIn(context, content), usage(/save the file as UTF-8/));
  assert.deepEqual(await keysIn(context, secretOf(Buffer.alloc(64))), [Buffer.alloc(64)]);
});

test('an invalid secret file is refused without being quoted', async (context) => {
  const old = secretOf(OLD);
  for (const [content, message] of [
    ['', /has no secret/],
    ['\ufeff\r\n', /has no secret/],
    [`${old}\nplanted\n`, /line 2 of .* is not whsec_/],
    [old.slice('whsec_'.length), /line 1 of .* is not whsec_/],
    [old.slice(0, -2), /padded base64/],
    [old.replace('+', '-'), /padded base64/],
    [`"${old}"`, /is not whsec_/],
    [secretOf(Buffer.alloc(23)), /23 bytes, not 24 to 64/],
    [secretOf(Buffer.alloc(65)), /65 bytes/],
    [`${old}\n`.repeat(3), /has 3 secrets/],
  ] as const)
    await assert.rejects(keysIn(context, content), usage(message));
  await assert.rejects(readSecrets(`whsec_${'planted0'.repeat(4)}`), usage(/cannot read the secret file \(ENOENT/));
});

test('the receiver needs HTTPS, except on loopback or with --allow-http', () => {
  for (const url of ['https://example.invalid/a?b', 'http://localhost:8080/', 'http://127.0.0.2/', 'http://[::1]:8080/'])
    assert.equal(parseDestination(url, { allowHttp: false }).href, url);
  for (const host of ['example.invalid', '127.0.0.1.example.invalid', 'localhost.example.invalid']) {
    assert.throws(() => parseDestination(`http://${host}/planted`, { allowHttp: false }), usage(/has no TLS/));
    assert.equal(parseDestination(`http://${host}/`, { allowHttp: true }).host, host);
  }
});

test('a URL that is invalid or has credentials is refused without being quoted', () => {
  for (const [url, message] of [
    ['example.invalid/planted', /not an HTTP URL/],
    ['localhost:8080/planted', /not an HTTP URL/],
    ['https://[planted', /not an HTTP URL/],
    ['https://ann:planted@example.invalid/', /user name or password/],
    ['https://example.invalid:0/planted', /port 0/],
  ] as const)
    assert.throws(() => parseDestination(url, { allowHttp: true }), usage(message));
});

test('the database is the flag, then the variable, then a file with the name of the webhook', () => {
  const env = { LEDGERLINE_DATABASE: 'postgresql:///books' };
  assert.deepEqual(locateDatabase(WEBHOOK, { name: 'orders' }, {}), { file: resolve('orders.webhook.db') });
  assert.deepEqual(locateDatabase(WEBHOOK, { name: 'orders' }, env), { url: 'postgresql:///books' });
  for (const database of ['postgres.db', 'state', './a:b@c.db'])
    assert.deepEqual(locateDatabase(WEBHOOK, { name: 'orders', database }, env), { file: resolve(database) });
});

test('a mistyped database URL never becomes a file', () => {
  for (const database of [
    ...['postgres:/planted/books', 'postgres//planted/books', 'postgre://planted/books', 'jdbc:postgresql://planted/books'],
    ...['ann@planted', 'planted:5432', 'host=planted dbname=books', 'sqlite:///planted.db', ':memory:', '$DATABASE_URL'],
    ' postgres://planted/books',
  ])
    assert.throws(() => locateDatabase(WEBHOOK, { name: 'orders', database }, {}), usage(/^--database is neither/), database);
  assert.throws(() => locateDatabase(WEBHOOK, { name: 'orders' }, { LEDGERLINE_DATABASE: 'a:planted' }), usage(/^LEDGERLINE_DATABASE is/));
  assert.throws(() => locateDatabase(WEBHOOK, { name: 'orders', database: 'absent/books' }, {}), usage(/does not exist/));
  assert.throws(() => locateDatabase(WEBHOOK, { name: 'orders', database: '.' }, {}), usage(/is a directory/));
  for (const name of ['../orders', 'Orders', 'a'.repeat(41)]) assert.throws(() => locateDatabase(WEBHOOK, { name }, {}), usage(/^NAME/));
});

test('Retry-After is seconds or an HTTP date, and at most an hour', () => {
  const now = Date.UTC(2026, 10, 6, 8, 49, 7);
  const cases = {
    '120': 120_000,
    '0.5': 500,
    '3601': 3_600_000,
    'Fri, 06 Nov 2026 08:49:37 GMT': 30_000,
    'Friday, 06-Nov-26 08:49:37 GMT': 30_000,
    'Fri Nov  6 08:49:37 2026': 30_000,
    'Fri, 06 Nov 2026 08:49:06 GMT': 0,
    'Sat, 06 Nov 2027 08:49:37 GMT': 3_600_000,
    '-2030': 0,
    Soon: 0,
    '': 0,
  };
  for (const [value, ms] of Object.entries(cases)) assert.equal(retryAfterMs(value, now), ms, value);
});

test('`webhook run` needs a valid --from and --concurrency', async () => {
  for (const [flags, message] of [
    ['', /Missing required argument: from/],
    ...['1200', '2h', 'today', '14:03Z', '2027-01-05', '2027-01-05T09:30'].map(
      (from) => [`--from ${from}`, /neither beginning nor a date/] as const,
    ),
    ['--from 2027-02-30T09:30Z', /is not a time/],
    ['--from now --concurrency 0', /from 1 to 1000/],
    ['--from now --concurrency 1001', /from 1 to 1000/],
  ] as const) {
    const { code, err } = await commandInProcess(`webhook run orders --to invalid --secret-file absent ${flags}`.trim().split(' '));
    assert.equal(code, 2);
    assert.match(err, message);
  }
});
