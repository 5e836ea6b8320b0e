// The payment service of the examples, with two instances, while nodes and instances are killed: no money is made or
// lost, no account goes below zero, each request has one answer, the statements say what was paid, and each transfer is
// told to others under a key of its own.
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { type DevCluster, memoryLedger, startDevCluster } from '@ledgerline/client/testing';
import { seeded } from '../../support/log-fixture.ts';
import { NO_POSTGRES, TestPostgres } from '../../support/postgres.ts';
import { Endings, until } from '../../support/processes.ts';

const SERVICE = join(process.cwd(), 'build/client-sdk/examples/payment-service/service.js');
const ACCOUNTS = ['alice', 'bob', 'carol', 'dave'];
const OPENED = 100;
const CLIENTS = 4;
/** Each kills a node or an instance. */
const KILLS = 6;
const ATTEMPT_MS = 3_000;
/** A client rests between two payments: what is tested is what the kills do, and not how much one machine can take. */
const REST_MS = 50;

interface Answer {
  readonly status: number;
  readonly body: unknown;
}

interface Request {
  readonly path: string;
  readonly key: string;
  readonly body: { readonly from?: string; readonly to: string; readonly cents: number };
}

/** One of the instances: killed and started again, on another port each time. */
class Instance {
  readonly #environment: NodeJS.ProcessEnv;
  #child: ChildProcess | undefined;
  #url = '';

  constructor(environment: NodeJS.ProcessEnv) {
    this.#environment = environment;
  }

  async start(): Promise<void> {
    const child = spawn(process.execPath, [SERVICE], { env: this.#environment, stdio: ['ignore', 'pipe', 'inherit'] });
    this.#child = child;
    let text = '';
    for await (const chunk of child.stdout) {
      text += chunk;
      const port = /port: (\d+)/.exec(text)?.[1];
      if (port === undefined) continue;
      this.#url = `http://127.0.0.1:${port}`;
      return;
    }
    assert.fail(`the service ended: ${text}`);
  }

  async kill(): Promise<void> {
    const child = this.#child;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, 'exit');
    child.kill('SIGKILL');
    await ended;
  }

  /** `undefined`: nobody knows what became of it. */
  async ask(path: string, init: RequestInit = {}): Promise<Answer | undefined> {
    try {
      const response = await fetch(`${this.#url}${path}`, { ...init, signal: AbortSignal.timeout(ATTEMPT_MS) });
      return response.status >= 500 ? undefined : { status: response.status, body: await response.json() };
    } catch {
      return undefined;
    }
  }
}

describe('the payment service', { skip: NO_POSTGRES }, () => {
  const endings = new Endings();
  after(() => endings.end());

  test('keeps the money right while nodes and instances are killed', async () => {
    const random = seeded(15);
    const pick = <T>(list: readonly T[]): T => list[Math.floor(random() * list.length)] ?? assert.fail('an empty list');
    const [cluster, postgres] = await Promise.all([startDevCluster(), TestPostgres.start(endings)]);
    endings.after(() => cluster.close());
    const told = new Map<string, string>();
    const receiver = createServer(async (request, response) => {
      const body = Buffer.concat(await request.toArray()).toString();
      const key = String(request.headers['idempotency-key']);
      assert.equal(told.get(key) ?? body, body);
      told.set(key, body);
      response.writeHead(random() < 0.1 ? 503 : 204).end();
    });
    await new Promise<void>((resolve) => receiver.listen(0, '127.0.0.1', resolve));
    endings.after(async () => void receiver.close());
    const { host, user, database } = postgres.address;
    const instances = [0, 1].map(
      () =>
        new Instance({
          ...process.env,
          ...{ PGHOST: host, PGUSER: user, PGDATABASE: database, PORT: '0', LEDGERLINE_URL: cluster.url },
          WEBHOOK_URL: `http://127.0.0.1:${(receiver.address() as AddressInfo).port}/transfers`,
        }),
    );
    for (const instance of instances) endings.after(() => instance.kill());
    await Promise.all(instances.map((instance) => instance.start()));

    /** Asks until there is an answer, any instance. */
    const ask = async (path: string, init?: RequestInit): Promise<Answer> => {
      for (;;) {
        const answer = await pick(instances).ask(path, init);
        if (answer !== undefined) return answer;
        await sleep(50);
      }
    };
    const answered = ({ path, key, body }: Request): Promise<Answer> =>
      ask(path, { method: 'POST', headers: { 'idempotency-key': key }, body: JSON.stringify(body) });
    for (const to of ACCOUNTS)
      assert.equal((await answered({ path: '/deposits', key: `open ${to}`, body: { to, cents: OPENED } })).body, 'paid');

    const answers: { readonly request: Request; readonly answer: Answer }[] = [];
    let isOver = false;
    const pay = async (client: number): Promise<void> => {
      for (let count = 0; !isOver; count++) {
        const from = pick(ACCOUNTS);
        const to = pick(ACCOUNTS.filter((name) => name !== from));
        const request = { path: '/transfers', key: `${client} ${count}`, body: { from, to, cents: 1 + Math.floor(random() * 90) } };
        answers.push({ request, answer: await answered(request) });
        await sleep(REST_MS);
      }
    };
    const paying = Array.from({ length: CLIENTS }, (_, client) => pay(client));
    for (let kill = 0; kill < KILLS; kill++) {
      await (kill % 2 === 0 ? killNode(cluster, pick(cluster.nodes)) : killInstance(pick(instances)));
    }
    isOver = true;
    await Promise.all(paying);

    const paid = answers.filter(({ answer }) => answer.body === 'paid');
    assert.ok(paid.length > 10 && paid.length < answers.length, `${paid.length} of ${answers.length} were paid`);
    for (const { request, answer } of answers.slice(-20)) assert.deepEqual(await answered(request), answer);
    const balances = new Map(ACCOUNTS.map((name) => [name, OPENED]));
    for (const { request } of paid) {
      const { from = '', to, cents } = request.body;
      balances.set(from, (balances.get(from) ?? 0) - cents);
      balances.set(to, (balances.get(to) ?? 0) + cents);
    }
    for (const [name, balance] of balances) {
      assert.equal(Buffer.from((await cluster.ledger.state().get(name)).value ?? '').toString(), `${balance}`);
      const { body } = await ask(`/accounts/${name}`);
      const movements = (body as { readonly cents: string }[]).map(({ cents }) => Number(cents));
      let left = 0;
      for (const cents of movements) {
        left += cents;
        assert.ok(left >= 0, `${name} was below zero: ${movements}`);
      }
      assert.equal(left, balance);
    }
    await until('every transfer is told', () => told.size >= paid.length);
    const bodies = paid.map(({ request: { body } }) => JSON.stringify({ ...body, cents: `${body.cents}` }));
    assert.deepEqual([...told.values()].sort(), bodies.sort());
  });

  test('answers bad requests with a 4xx, and takes payments while PostgreSQL is down', async () => {
    const [testing, postgres] = await Promise.all([memoryLedger(), TestPostgres.start(endings)]);
    endings.after(() => testing.close());
    const { host, user, database } = postgres.address;
    const service = new Instance({
      ...process.env,
      PGHOST: host,
      PGUSER: user,
      PGDATABASE: database,
      PORT: '0',
      LEDGERLINE_URL: testing.url,
    });
    endings.after(() => service.kill());
    await service.start();
    const post = async (key: string, body: unknown, path = '/deposits') =>
      (await service.ask(path, { method: 'POST', headers: { 'idempotency-key': key }, body: JSON.stringify(body) }))?.status;
    const hasLines = (count: number) => async () =>
      ((await service.ask('/accounts/carol'))?.body as unknown[] | undefined)?.length === count;
    const deposit = { to: 'carol', cents: 500 };

    assert.equal(await post('d1', deposit), 200);
    await testing.ledger.resolve('cancelled');
    const statuses = [
      await post('d1', { ...deposit, cents: 501 }),
      await post('cancelled', deposit),
      await post('k'.repeat(65), deposit),
      await post('d2', { ...deposit, cents: -1 }),
      await post('d2', { ...deposit, note: 'x'.repeat(5000) }),
      await post('d2', deposit, '/refunds'),
      (await service.ask('/accounts/%00'))?.status,
    ];
    assert.deepEqual(statuses, [422, 410, 400, 400, 413, 404, 400]);
    await until('the statement has the deposit', hasLines(1));

    await postgres.crash();
    assert.equal(await post('d2', deposit), 200);
    await postgres.restart();
    await until('the statement has both deposits', hasLines(2));
  });
});

/** The others go on alone for a while. */
async function killNode(cluster: DevCluster, node: string): Promise<void> {
  await cluster.kill(node);
  await sleep(500);
  await cluster.restart(node);
}

async function killInstance(instance: Instance): Promise<void> {
  await instance.kill();
  await sleep(500);
  await instance.start();
}
