// A view in a real database, whose instances are killed while they apply, rebuild, and switch to the new build. `make
// views` performs more kills.
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { memoryLedger } from '@ledgerline/client/testing';
import { Random } from '../../../cmd/shared/random.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { needs } from '../../support/prerequisites.ts';
import { type CleanupScope, Cleanups, firstLine, temporaryDirectory } from '../../support/processes.ts';
import { type Added, openSums, PATIENT, type ServiceTarget, type Sums } from './view-service.ts';

const KILLS = Number(process.env.LEDGERLINE_VIEW_KILLS ?? 3);
const INSTANCES = 2;
const ACCOUNTS = ['a', 'b', 'c', 'd'];
/** The lease takeover delay of this process in milliseconds, long enough that it only reads. */
const NEVER = 3_600_000;
/** Delay between transactions. It limits the length of the log, which every rebuild reads in full. */
const REST_MS = 10;

async function startService(target: ServiceTarget): Promise<ChildProcess> {
  const service = spawn(process.execPath, [join(import.meta.dirname, 'view-service.js'), JSON.stringify(target)], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  assert.equal(await firstLine(service), 'works');
  return service;
}

async function kill(service: ChildProcess): Promise<void> {
  if (service.exitCode !== null || service.signalCode !== null) return;
  service.kill('SIGKILL');
  await once(service, 'exit');
}

const DATABASES: readonly (readonly [string, string | false, (scope: CleanupScope) => Promise<ServiceTarget['database']>])[] = [
  ['PostgreSQL', needs('PostgreSQL'), async (scope) => ({ host: (await TestPostgres.start(scope)).address.host })],
  ['SQLite', needs('SQLite'), async (scope) => ({ file: join(await temporaryDirectory(scope), 'views.db') })],
];

for (const [name, skip, start] of DATABASES) {
  test(`a view in ${name} whose instances are killed is a replay of the log at every read`, { skip }, async (context) => {
    // Cleanup runs in reverse order, so the database stops after its writers.
    const cleanups = new Cleanups();
    context.after(() => cleanups.run());
    const { transactions, sums } = await killInstances(cleanups, await start(cleanups));
    context.diagnostic(`${transactions} transactions, ${KILLS} kills, at the end ${JSON.stringify(sums)}`);
  });
}

test('the PostgreSQL example of views.md counts each payment once, although it is killed', {
  skip: needs('PostgreSQL'),
}, async (context) => {
  const { host } = (await TestPostgres.start(context)).address;
  await using testing = await memoryLedger();
  const accounts = testing.ledger.accounts();
  await accounts.open(['bank', 'shop'].map((id) => ({ id, asset: 'EUR/2', min: null })));
  const example = /```ts\n(import \{ postgresStore .*?)```/s.exec(readFileSync('docs/views.md', 'utf8'))?.[1];
  // The process kills itself just before or just after it first commits a row.
  const program = `
    import { Ledgerline } from '@ledgerline/client';
    import { Client } from 'pg';
    const [, url, when] = process.argv;
    const { query } = Client.prototype;
    Client.prototype.query = function (...args) {
      const text = args[0].text ?? args[0];
      this.hasApplied ||= text.startsWith('INSERT INTO credits');
      const kill = (now) => this.hasApplied && text.includes('COMMIT') && when === now && process.kill(process.pid, 'SIGKILL');
      kill('before');
      const result = query.apply(this, args);
      return result?.finally?.(() => kill('after')) ?? result;
    };
    const ledger = await Ledgerline.connect(url);
    ${example}
    console.log((await credits.read((db) => db.query('SELECT sum(cents) FROM credits'), { deadlineMs: 60_000 })).rows[0].sum);`;
  const env = { ...process.env, DATABASE_URL: `postgres://postgres@/postgres?host=${host}` };
  for (const when of ['before', 'after', 'never']) {
    await accounts.transferMany([1n, 10n].map((amount) => ({ key: `${when}-${amount}`, from: 'bank', to: 'shop', amount })));
    const service = spawn(process.execPath, ['--input-type=module', '-e', program, testing.url, when], {
      env,
      stdio: ['ignore', 'pipe', 'inherit'],
      timeout: 60_000,
    });
    if (when === 'never') assert.equal(await firstLine(service).finally(() => kill(service)), '33');
    else assert.deepEqual(await once(service, 'exit'), [null, 'SIGKILL']);
  }
});

async function killInstances(scope: CleanupScope, database: ServiceTarget['database']) {
  const random = new Random(1);
  await using testing = await memoryLedger();
  const { ledger, url } = testing;
  const target = { url, database };
  const services = await Promise.all(Array.from({ length: INSTANCES }, () => startService(target)));
  scope.after(async () => void (await Promise.all(services.map(kill))));
  const replay: Sums[] = [{}];
  const submit = async (): Promise<string | undefined> => {
    const added: Added = Object.fromEntries(ACCOUNTS.filter(() => random.chance(0.5)).map((account) => [account, random.integer(1, 99)]));
    const next = { ...replay.at(-1), offset: replay.length } as Record<string, number>;
    for (const [account, amount] of Object.entries(added)) next[account] = (next[account] ?? 0) + amount;
    replay.push(next);
    return (await ledger.submit({ type: 'add', data: JSON.stringify(added) })).place;
  };
  await using view = openSums(ledger, target, NEVER);

  let isOver = false;
  const working = (async () => {
    while (!isOver) {
      const wanted = replay.length;
      const sums = await view.read({ after: await submit(), ...PATIENT });
      assert.deepEqual(sums, replay[sums.offset ?? 0]);
      assert.ok((sums.offset ?? 0) >= wanted);
      await sleep(REST_MS);
    }
  })();
  const killing = (async () => {
    for (let kills = 0; kills < KILLS; kills++) {
      await sleep(random.integer(50, 400));
      const [service] = services.splice(random.integer(0, services.length - 1), 1);
      if (service !== undefined) await kill(service);
      services.push(await startService(target));
    }
    isOver = true;
  })();
  await Promise.all([working, killing]);
  const sums = await view.read(PATIENT);
  assert.deepEqual(sums, replay.at(-1));
  return { transactions: replay.length - 1, sums };
}
