// Replicated PostgreSQL in the rows of reads and `transact`. Reads are prepared statements on the primary, which does
// not confirm that it still is the primary. The equivalent of `transact` is an interactive SERIALIZABLE transaction.
import { DatabaseError, type Pool } from 'pg';
import type { CleanupScope } from '../../support/processes.ts';
import { startPostgres } from '../transfers/postgres.ts';
import { ACCOUNTS, type Answer, CUSTOMERS, FUNDS, type Leg, MERCHANT } from '../transfers/workloads.ts';
import { orderCount, type Reads, readJobs, transactJobs } from './calls.ts';
import { type Jobs, type Sizes, settle } from './job.ts';

/** A serialization failure and a deadlock. */
const RETRIED = ['40001', '40P01'];

/** Adds the orders of `orderLeg` to the tables of the transfer benchmark, and the tables of `transact`. */
function fillSql(orders: number): string {
  return `
alter table payments add payer int, add payee int, add amount bigint, add tag text;
insert into payments (key, payer, payee, amount, tag)
  select 'order-' || n, n % ${CUSTOMERS}, ${MERCHANT}, n + 1, n from generate_series(0, ${orders - 1}) n;
insert into entries select account, id, 1, amount, ${FUNDS} + sum(amount) over (partition by account order by id)
  from (select payer account, id, -amount amount from payments union all select payee, id, amount from payments) legs order by id;
update accounts set balance = balance + total from (select account, sum(amount) total from entries group by 1) sums where id = account;
create unique index on payments (id);
create index on payments (tag) where tag is not null;
create table requests (key text primary key);
create table state (id int primary key, balance bigint not null) with (fillfactor = 50);
insert into state select id, ${FUNDS} from generate_series(0, ${ACCOUNTS - 1}) id;`;
}

/** PostgreSQL would plan each call again if the limit were a parameter. */
const STATEMENT = `select key, at, payer, payee, tag, -e.amount as amount, balance from entries e join payments p on p.id = payment
  where account = $1 order by payment desc limit`;

export async function postgresCalls(scope: CleanupScope, sizes: Sizes): Promise<Jobs> {
  const { pool, ...system } = await startPostgres(scope);
  await pool.query(fillSql(orderCount(sizes)));
  await pool.query('vacuum analyze');
  await settle(system.pids);
  const amounts = async (name: string, text: string, values: unknown[] = []) =>
    (await pool.query({ name, text, values })).rows.map(({ amount }) => Number(amount));
  const reads: Reads = {
    balance: async (customer) => Number((await amounts('balance', 'select balance as amount from accounts where id = $1', [customer]))[0]),
    byKey: async (order) => Number((await amounts('key', 'select * from payments where key = $1', [`order-${order}`]))[0]),
    byTag: (order) => amounts('tag', 'select * from payments where tag = $1', [order]),
    statement: (customer, lines) => amounts('statement', `${STATEMENT} ${lines}`, [customer]),
  };
  const balances = () => amounts('state', 'select balance as amount from state order by id');
  const pay = (key: string, legs: readonly Leg[]) => transact(pool, key, legs[0] as Leg);
  return { ...readJobs(reads, sizes), ...transactJobs({ ...system, pay, balances }, sizes) };
}

async function transact(pool: Pool, key: string, [from, to, amount]: Leg): Promise<Answer> {
  const client = await pool.connect();
  const read = async (id: number) =>
    Number((await client.query({ name: 'read', text: 'select balance from state where id = $1', values: [id] })).rows[0].balance);
  const write = (values: number[]) => client.query({ name: 'write', text: 'update state set balance = $2 where id = $1', values });
  const attempt = async (): Promise<Answer> => {
    await client.query('begin isolation level serializable');
    await client.query({ name: 'request', text: 'insert into requests values ($1)', values: [key] });
    const [payer, payee] = [await read(from), await read(to)];
    if (payer >= amount) {
      await write([from, payer - amount]);
      await write([to, payee + amount]);
    }
    await client.query('commit');
    return payer >= amount ? 'paid' : 'declined';
  };
  try {
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        if (!(error instanceof DatabaseError && RETRIED.includes(error.code ?? ''))) throw error;
        await client.query('rollback');
      }
    }
  } finally {
    client.release();
  }
}
