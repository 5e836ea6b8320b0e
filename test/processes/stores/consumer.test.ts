// A consumer process with a real database. The lease holder is killed repeatedly, right after the receiver gets its
// request or responds.
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { memoryLedger } from '@ledgerline/client/testing';
import { HandlerLog } from '../../support/handler-log.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { until } from '../../support/until.ts';

const PARTITIONS = 2;
const TRANSACTIONS = 60;
const INSTANCES = 2;
/** Posts between two kills. */
const LIFE_POSTS = 40;

test('a consumer that is killed repeatedly handles every transaction in order', { skip: needs('PostgreSQL') }, async (context) => {
  const postgres = await TestPostgres.start(context);
  const testing = await memoryLedger({ partitions: PARTITIONS });
  context.after(() => testing.close());
  const submits = Array.from({ length: PARTITIONS * TRANSACTIONS }, (_, at) =>
    testing.ledger.submit({ type: 'paid', partition: (at % PARTITIONS) + 1, data: String(at) }),
  );
  await Promise.all(submits);

  const handled = new HandlerLog({ partitions: PARTITIONS, transactions: TRANSACTIONS });
  let kills = 0;
  const receiver = createServer((request, response) => {
    const [partition = 0, offset = 0, pid = 0] = (request.url ?? '').split('/').slice(1).map(Number);
    handled.add(partition, offset);
    const isFatal = handled.count % LIFE_POSTS === 0;
    const kill = (): unknown => isFatal && process.kill(pid, 'SIGKILL');
    if (isFatal && ++kills % 2 === 0) kill();
    else response.writeHead(204).end(kill);
  });
  await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve));
  context.after(async () => {
    receiver.closeAllConnections();
    receiver.close();
  });

  const living = new Set<ChildProcess>();
  const address = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
  const program = join(import.meta.dirname, 'consuming.js');
  const instance = async (): Promise<void> => {
    while (!handled.isOver) {
      const service = spawn(process.execPath, [program, testing.url, address, JSON.stringify(postgres.address)], { stdio: 'inherit' });
      living.add(service);
      await once(service, 'exit');
      living.delete(service);
    }
  };
  const instances = Array.from({ length: INSTANCES }, instance);
  await until(() => handled.isOver);
  for (const service of living) service.kill('SIGKILL');
  await Promise.all(instances);
  handled.check();
  assert.ok(kills >= (PARTITIONS * TRANSACTIONS) / LIFE_POSTS, `${kills} kills`);
});
