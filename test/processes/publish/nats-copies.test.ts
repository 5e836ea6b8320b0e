// The streams that copy a publisher's NATS stream: mirrors, sources and the targets of `republish`.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { startNats } from '../../support/brokers/nats.ts';
import { CURRENT_NATS, needs } from '../../support/prerequisites.ts';
import { until } from '../../support/processes.ts';
import { linkTo } from './nats-link.ts';
import { range, scopeOf } from './publishers.ts';

const REPUBLISH = { republish: { src: 'events.>', dest: 'copy.>' } };

for (const [program, skip] of [
  ['nats-server', needs('NATS')],
  [CURRENT_NATS, needs('a current NATS')],
] as const)
  describe(`a copy of a stream of ${program}`, { skip }, () => {
    test('gets every event as a mirror, also with a filter or a late start, and from a source', async (context) => {
      const scope = scopeOf(context);
      const broker = await startNats(scope, { program });
      await broker.create('events');
      const { send } = linkTo(scope, 'events', [new URL(broker.url).host]);
      for (const partition of [1, 2]) for (let count = 0; count < 5; ) count += await send(range(count + 1, 5), { partition });
      for (const [name, settings, count] of [
        ['whole', { mirror: { name: 'events' } }, 10],
        ['filtered', { mirror: { name: 'events', filter_subject: 'events.2' } }, 5],
        ['late', { mirror: { name: 'events', opt_start_seq: 3 } }, 8],
        ['sourced', { sources: [{ name: 'events' }] }, 10],
      ] as const) {
        const copy = await broker.create(name, { subjects: undefined, ...settings });
        await until(`${name} has its events`, async () => (await copy.count()) === count);
      }
    });

    test('is refused through republish, which is accepted for plain subscribers', async (context) => {
      const scope = scopeOf(context);
      const broker = await startNats(scope, { program });
      const events = await broker.create('events', REPUBLISH);
      const { send, check } = linkTo(scope, 'events', [new URL(broker.url).host]);
      await send([1]);
      await broker.create('copy');
      for (const call of [check, () => send([2])]) await assert.rejects(call(), /has republish into the stream copy/);
      assert.equal(await events.count(), 1);
      await broker.call('STREAM.DELETE.copy');
      assert.equal(await send([2]), 1);
    });

    test('is not looked for if the user may not list the streams', async (context) => {
      const scope = scopeOf(context);
      const users =
        '[{ user: reader, password: a }, { user: publisher, password: b, permissions: { publish: { deny: "$JS.API.STREAM.NAMES" } } }]';
      const configuration = `authorization { timeout: 30, users: ${users} }\nno_auth_user: publisher`;
      const broker = await startNats(scope, { program, authentication: { configuration, reader: { user: 'reader', pass: 'a' } } });
      await broker.create('events', REPUBLISH);
      assert.equal(await linkTo(scope, 'events', [new URL(broker.url).host]).send([1]), 1);
    });
  });
