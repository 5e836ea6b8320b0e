// A user with only the write permission, on the versions of RabbitMQ that refuse its check of an exchange. A proxy gets
// that refusal from any version, by making the passive declaration an active one.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import type { TestRabbitMq } from '../../support/brokers/rabbitmq.ts';
import type { CleanupScope } from '../../support/processes.ts';
import { type Rig, type Shop, shopOf } from './publishers.ts';

/** The type, channel and size of a frame. */
const HEADER_BYTES = 7;
/** The class and method of `exchange.declare`. */
const DECLARE = Buffer.from([0, 40, 0, 10]);
/** The entry `version` of the server's properties. */
const VERSION = /(?<=\cGversionS\0{3}.)[\d.]+/s;

/** A declaration ends with the exchange's type, its flags, an empty table, and the end of the frame. */
function activeOf(passive: Buffer): Buffer {
  const active = Buffer.concat([passive.subarray(0, -7), Buffer.from('\x05topic\0'), passive.subarray(-5)]);
  active.writeUInt32BE(active.length - HEADER_BYTES - 1, 3);
  return active;
}

/** Returns the flags with which the publisher logs in as `user`, at a broker that claims to have this version. */
export async function strictFlags(shop: Shop, broker: TestRabbitMq, { user, version }: { user: string; version: string }) {
  const proxy = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: '127.0.0.1', port: Number(new URL(broker.url).port), noDelay: true });
    client.on('error', () => {}).on('close', () => server.destroy());
    server.on('error', () => {}).on('close', () => client.destroy());
    server.once('data', (greeting: Buffer) => {
      const text = greeting.toString('latin1').replace(VERSION, (actual) => version.padEnd(actual.length));
      client.write(text, 'latin1');
      server.pipe(client);
    });
    // The client awaits each step of its setup, so a declaration arrives alone.
    client.on('data', (chunk: Buffer) => server.write(chunk.subarray(HEADER_BYTES).indexOf(DECLARE) === 0 ? activeOf(chunk) : chunk));
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  shop.scope.after(async () => void proxy.close());
  const file = join(shop.directory, 'credentials');
  await writeFile(file, JSON.stringify({ username: user, password: user }), { mode: 0o600 });
  return `--to amqp://127.0.0.1:${(proxy.address() as AddressInfo).port} --credentials-file ${file}`;
}

/** A refused read is not a missing write permission, so the publisher continues. */
export async function writeOnlyUser(context: CleanupScope, rig: Rig<TestRabbitMq>): Promise<void> {
  const shop = await shopOf(context, rig, { name: 'writer' });
  await rig.broker.setWriter('writer', { exchange: 'writer' });
  await shop.payments.pay(5);
  const instance = shop.start(await strictFlags(shop, rig.broker, { user: 'writer', version: '4.2.6' }));
  await shop.waitFor('it fails or ends', async () => instance.err.includes('refused access') || shop.isCaughtUp());
  assert.doesNotMatch(instance.err, /refused access/, 'the write-only user was refused');
  await shop.checkComplete({ isCalm: true });
}
