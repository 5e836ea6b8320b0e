// What `publish run` accepts before it connects: the broker's URL, the destination, credentials and certificates.
import assert from 'node:assert/strict';
import { createPrivateKey } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { readAuthorities, readCredentials, readIdentity } from '../../../../../cmd/feeds/publish/broker-credentials.ts';
import { type Broker, checkRuntime, parseTarget, type TargetFlags } from '../../../../../cmd/feeds/publish/broker-target.ts';
import { describeError } from '../../../../../cmd/shared/exit.ts';
import { Authority } from '../../../../support/certificates.ts';
import { temporaryDirectory } from '../../../../support/processes.ts';

/** Validates a usage error that does not reveal the text `planted`. */
function usage(message: RegExp): (error: unknown) => boolean {
  return (error) => {
    const report = describeError(error);
    assert.equal(report.code, 'USAGE');
    assert.match(report.message, message);
    assert.doesNotMatch(JSON.stringify(report), /planted/);
    return true;
  };
}

async function fileWith(context: TestContext, content: string | Buffer): Promise<string> {
  const file = join(await temporaryDirectory(context), 'file');
  await writeFile(file, content);
  return file;
}

test('a URL has several hosts, default ports and an escaped virtual host', () => {
  assert.deepEqual(parseTarget({ to: 'kafka://a,[::1]:9093', topic: 'ledger', keyTag: 'merchant' }), {
    ...{ broker: 'kafka', topic: 'ledger', keyTag: 'merchant', usesTls: true, allowsPlaintext: false },
    addresses: [
      { host: 'a', port: 9092 },
      { host: '::1', port: 9093 },
    ],
  });
  const vhosts = ['', '/', '/%2F', '/pay%20ments'].map((path) =>
    Reflect.get(parseTarget({ to: `amqps://mq${path}`, exchange: 'x' }), 'vhost'),
  );
  assert.deepEqual(vhosts, ['/', '/', '/', 'pay ments']);
});

test('TLS is omitted only on loopback or by request, and never with a flag of TLS', () => {
  const cases: readonly [string, Partial<TargetFlags>, boolean][] = [
    ['nats://localhost,127.0.0.2', {}, false],
    ['nats://localhost,a', {}, true],
    ['nats://127.0.0.1.example.com', {}, true],
    ['nats://a', { allowPlaintext: true }, false],
    ['nats://localhost', { brokerCa: 'ca.pem' }, true],
    ['nats://a', { brokerCa: 'ca.pem', allowPlaintext: true }, true],
    ['nats://localhost', { brokerCertificate: 'a.pem', brokerKey: 'a.pem', allowPlaintext: true }, true],
    ['nats://localhost', { tlsFirst: true, allowPlaintext: true }, true],
    ['amqp://localhost', {}, false],
    ['amqp://a', { allowPlaintext: true }, false],
    ['amqps://localhost', { allowPlaintext: true }, true],
  ];
  for (const [to, flags, usesTls] of cases)
    assert.equal(parseTarget({ to, ...(to.startsWith('nats') ? { stream: 'S' } : { exchange: 'x' }), ...flags }).usesTls, usesTls, to);
});

test('a mistaken target is refused without quoting its URL', () => {
  const cases: readonly [TargetFlags, RegExp][] = [
    [{ to: 'https://planted' }, /not the URL of a broker/],
    [{ to: 'amqps://user:planted@mq', exchange: 'x' }, /user name or password/],
    [{ to: 'amqps://user:plan/ted@mq', exchange: 'x' }, /user name or password/],
    [{ to: 'amqps://mq/?password=planted', exchange: 'x' }, /path or query/],
    [{ to: 'amqps://mq/%zz', exchange: 'x' }, /invalid escape/],
    [{ to: 'amqp://mq', exchange: 'x' }, /has no TLS/],
    [{ to: 'amqp://localhost', exchange: 'x', brokerCa: 'ca.pem' }, /--broker-ca needs TLS/],
    [{ to: 'amqp://localhost', exchange: 'x', brokerCertificate: 'a.pem', brokerKey: 'a.pem' }, /--broker-certificate needs TLS/],
    [{ to: 'kafka://a', topic: 't', brokerCertificate: 'a.pem' }, /needs both/],
    [{ to: 'kafka://a', topic: 't', brokerKey: 'planted' }, /needs both/],
    [{ to: 'kafka://a', topic: 't', tlsFirst: true }, /--tls-first does not apply to Kafka/],
    [{ to: 'amqps://mq', exchange: '' }, /--exchange '' is invalid/],
    [{ to: 'nats://a:1,nats://b:1' }, /repeats the scheme/],
    [{ to: 'kafka://a/topic' }, /path or query/],
    [{ to: 'kafka://a,', topic: 't' }, /invalid host or port/],
    [{ to: 'kafka://a:0', topic: 't' }, /invalid host or port/],
    [{ to: 'kafka://a' }, /Kafka needs --topic/],
    [{ to: 'kafka://a', topic: 't', subject: 's' }, /--subject does not apply to Kafka/],
    [{ to: 'kafka://a', topic: 't', keyTag: 'merchant=7' }, /--key-tag .* is invalid/],
    [{ to: 'nats://a', stream: 'a.b' }, /--stream .* is invalid/],
    [{ to: 'nats://a', stream: 'S', subject: 'ledger.>' }, /--subject .* is invalid/],
  ];
  for (const [flags, message] of cases) assert.throws(() => parseTarget(flags), usage(message), flags.to);
});

test('only Kafka needs a newer Node.js', () => {
  for (const version of ['22.22.0', '24.6.0', '26.0.0']) checkRuntime({ broker: 'kafka' }, version);
  for (const version of ['20.19.0', '22.21.1', '23.11.0', '24.5.0']) {
    assert.throws(() => checkRuntime({ broker: 'kafka' }, version), usage(/does not support Node.js/));
    for (const broker of ['nats', 'rabbitmq'] as const) checkRuntime({ broker }, version);
  }
});

test('credentials are UTF-8, with or without a byte-order mark', async (context) => {
  const text = '{\r\n  "username": "ledger",\r\n  "password": " p#ä:ss "\r\n}\r\n';
  for (const encoding of ['utf16le', 'latin1'] as const)
    await assert.rejects(readCredentials(await fileWith(context, Buffer.from(text, encoding)), 'kafka'), /save the file as UTF-8/);
  for (const content of [text, `\ufeff${text}`])
    assert.deepEqual(await readCredentials(await fileWith(context, content), 'kafka'), {
      ...{ kind: 'password', username: 'ledger', password: ' p#ä:ss ', mechanism: 'SCRAM-SHA-512' },
    });
});

test('mistaken credentials are refused without quoting them', async (context) => {
  const cases: readonly [string, Broker, RegExp][] = [
    ['user:planted', 'nats', /not a JSON object/],
    ['["planted"]', 'nats', /not a JSON object/],
    ['{"user":"a","planted":"b"}', 'nats', /a key that NATS does not take/],
    ['{"token":"planted"}', 'rabbitmq', /a key that RabbitMQ does not take/],
    ['{"token":"planted","username":"a"}', 'nats', /either a token or a password/],
    ['{"username":"planted","password":1234}', 'rabbitmq', /as strings/],
    ['{"username":"a","password":"planted","mechanism":"GSSAPI"}', 'kafka', /unknown mechanism/],
  ];
  for (const [content, broker, message] of cases)
    await assert.rejects(readCredentials(await fileWith(context, content), broker), usage(message));
  await assert.rejects(readCredentials('{"password":"planted"}', 'nats'), usage(/cannot read the file of --credentials-file \(ENOENT/));
  await assert.rejects(readAuthorities(await fileWith(context, 'planted')), usage(/has no PEM certificate/));
  await assert.rejects(readAuthorities(await fileWith(context, '-----BEGIN CERTIFICATE-----\nplanted')), usage(/damaged/));
});

test('a client certificate and its key may share a file, in any order', async (context) => {
  const files = await (await Authority.make(context)).issue('/CN=publisher');
  const [ca, cert, key] = await Promise.all([files.ca, files.certificate, files.key].map((file) => readFile(file, 'utf8')));
  const file = await fileWith(context, `\ufeff${key}${ca}${cert}`.replaceAll('\n', '\r\n'));
  assert.deepEqual(await readIdentity({ certificate: file, key: file }), { cert: `${cert}${ca}`, key });
});

test('a mistaken client certificate is refused without quoting its key', async (context) => {
  const authority = await Authority.make(context);
  const [own, other] = [await authority.issue('/CN=publisher'), await authority.issue('/CN=other')];
  const encoding = { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'planted' } as const;
  const encrypted = await fileWith(context, createPrivateKey(await readFile(own.key)).export(encoding));
  await assert.rejects(readIdentity({ ...own, key: other.key }), usage(/is not the key of/));
  await assert.rejects(readIdentity({ certificate: own.key, key: own.certificate }), usage(/it is a private key/));
  await assert.rejects(readIdentity({ ...own, key: encrypted }), usage(/is encrypted: decrypt it/));
  await assert.rejects(readIdentity({ ...own, key: 'planted' }), usage(/cannot read the file of --broker-key \(ENOENT/));
});
