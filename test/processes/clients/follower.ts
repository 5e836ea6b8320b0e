// Runs two replicas of a client's follower example, kills them, and compares PostgreSQL with the payments.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { HttpClient } from '../../support/http-client.ts';
import { TestPostgres } from '../../support/postgres.ts';
import { type CleanupScope, Cleanups, SETTLE_MS, until } from '../../support/processes.ts';
import type { Command, Language } from './language.ts';
import { startBenchmarkLedger } from './measure.ts';
import { startProgram } from './run.ts';

const PAYMENTS_PER_ROUND = 20;
/** The replicas that each round kills. */
const VICTIMS = [[0], [1], [0, 1], []];

function exampleIn(page: string): string {
  const example = /# Following the log.*?```\w+\n(.*?)```/s.exec(readFileSync(page, 'utf8'))?.[1];
  assert.ok(example, page);
  return example;
}

export function checkFollowerExcerpt({ name, follower }: Language): void {
  const program = readFileSync(join('client-sdk', name, follower.file), 'utf8').replace(/\s/g, '');
  for (const part of exampleIn(join('client-sdk', name, 'README.md')).split('\n\n'))
    assert.ok(program.includes(part.replace(/\s/g, '')), part);
}

/** JDBC cannot use a Unix socket. */
async function startDatabase(scope: CleanupScope) {
  const postgres = await TestPostgres.start(scope);
  const [port] = await freePorts(1);
  await postgres.pool().query(`ALTER SYSTEM SET port = ${port}`);
  await postgres.crash();
  await postgres.restart('127.0.0.1');
  return { pool: postgres.pool({ port }), url: `postgresql://127.0.0.1:${port}/postgres?user=postgres&sslmode=disable` };
}

export async function checkFollower(scope: CleanupScope, command: Command): Promise<void> {
  const [http, { pool, url }] = await Promise.all([startBenchmarkLedger(scope), startDatabase(scope)]);
  await pool.query(exampleIn('docs/http-api.md'));
  const countOf = async (rows: string) => Number((await pool.query(`SELECT count(*) FROM ${rows}`)).rows[0].count);
  const start = (): Cleanups => {
    const replica = new Cleanups();
    scope.after(() => replica.run());
    startProgram(replica, ['env', `LEDGERLINE_HTTP=${http}`, `DATABASE_URL=${url}`, `JDBC_DATABASE_URL=jdbc:${url}`, ...command]);
    return replica;
  };
  const replicas = [start(), start()];
  const amounts: string[] = [];
  const nextLeg = () => ({ from: 'cards', to: 'shop', amount: `${amounts.push(`${amounts.length + 1}`)}` });
  const restart = async (positions: readonly number[]): Promise<void> => {
    for (const position of positions) {
      await replicas[position]?.run();
      replicas[position] = start();
    }
  };
  const runRound = async (payments: number, victims: readonly number[]): Promise<void> => {
    // One replica stops between its checkpoint and its rows, and the other waits for the checkpoint.
    const blocker = await pool.connect();
    try {
      await blocker.query('BEGIN; LOCK TABLE legs');
      const transfers = Array.from({ length: payments }, () => ({
        key: `order-${amounts.length}`,
        legs: [nextLeg(), nextLeg()],
      }));
      assert.equal((await new HttpClient(http).post('/v1/transfer-batches', { transfers })).status, 200);
      await until('both replicas wait for a lock', async () => (await countOf('pg_locks WHERE NOT granted')) === 2, SETTLE_MS);
      await restart(victims);
    } finally {
      blocker.release(true);
    }
    await until('the last leg is stored', async () => (await countOf(`legs WHERE amount = ${amounts.length}`)) > 0, SETTLE_MS);
    // Waits for the open transaction of the other replica.
    await pool.query('BEGIN; LOCK TABLE follower; COMMIT');
    const { rows } = await pool.query('SELECT amount FROM legs ORDER BY log_offset, amount');
    assert.deepEqual(
      rows.map(({ amount }) => amount),
      amounts,
      'each leg must be stored once',
    );
  };
  for (const victims of VICTIMS) await runRound(PAYMENTS_PER_ROUND, victims);
  // So far, one replica may always have been ahead. With one checkpoint and one payment, both try to store that offset.
  await restart([0, 1]);
  await runRound(1, []);
  for (const replica of replicas) await replica.run();
}
