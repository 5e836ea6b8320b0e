// PostgreSQL in the transfer benchmark: a primary and two standbys, and one call of a stored function for each payment.
// The function does the same work as Ledgerline: it records the key, refuses an overdraft, and writes statement lines.
import type { Pool } from 'pg';
import { TestPostgres } from '../../support/postgres.ts';
import { type CleanupScope, until } from '../../support/processes.ts';
import { ACCOUNTS, FUNDS, type Leg, type PaymentSystem } from './workloads.ts';

const POOL = 16;

const SCHEMA = `
create table accounts (id int primary key, balance bigint not null check (balance >= 0)) with (fillfactor = 50);
create table payments (id bigint generated always as identity, key text primary key, paid boolean not null default true,
  at timestamptz not null default now());
create table entries (account int, payment bigint, leg smallint, amount bigint not null, balance bigint not null,
  primary key (account, payment, leg));
insert into accounts select id, ${FUNDS} from generate_series(0, ${ACCOUNTS - 1}) id;

create function transfer(k text, payer int, payee int, amount bigint) returns text language plpgsql as $$
declare p bigint; debited bigint; credited bigint;
begin
  insert into payments (key) values (k) on conflict do nothing returning id into p;
  if not found then return 'repeat'; end if;
  perform from accounts where id in (payer, payee) order by id for no key update;
  update accounts set balance = balance - amount where id = payer and balance >= amount returning balance into debited;
  if not found then update payments set paid = false where key = k; return 'declined'; end if;
  update accounts set balance = balance + amount where id = payee returning balance into credited;
  insert into entries values (payer, p, 1, -amount, debited), (payee, p, 1, amount, credited);
  return 'paid';
end $$;

create function checkout(k text, buyer int, seller int, carrier int, fees int, price bigint, shipping bigint, fee bigint)
returns text language plpgsql as $$
declare p bigint; b bigint; s bigint; c bigint; f bigint;
begin
  insert into payments (key) values (k) on conflict do nothing returning id into p;
  if not found then return 'repeat'; end if;
  perform from accounts where id in (buyer, seller, carrier, fees) order by id for no key update;
  update accounts set balance = balance - price - shipping where id = buyer and balance >= price + shipping returning balance into b;
  if not found then update payments set paid = false where key = k; return 'declined'; end if;
  update accounts set balance = balance + price - fee where id = seller returning balance into s;
  update accounts set balance = balance + shipping where id = carrier returning balance into c;
  update accounts set balance = balance + fee where id = fees returning balance into f;
  insert into entries values (buyer, p, 1, -price, b + shipping), (seller, p, 1, price, s + fee), (buyer, p, 2, -shipping, b),
    (carrier, p, 2, shipping, c), (seller, p, 3, -fee, s), (fees, p, 3, fee, f);
  return 'paid';
end $$;
analyze accounts;`;

export async function startPostgres(scope: CleanupScope): Promise<PaymentSystem & { readonly pool: Pool }> {
  const primary = await TestPostgres.startTuned(scope, ['shared_buffers = 256MB', 'max_wal_size = 4GB', 'synchronous_commit = on']);
  const servers = [primary, await primary.standby(), await primary.standby()];
  const pool = primary.pool({ max: POOL, idleTimeoutMillis: 0 });
  await pool.query("alter system set synchronous_standby_names = 'ANY 1 (*)'");
  await pool.query('select pg_reload_conf()');
  await until(
    'two synchronous standbys',
    async () => (await pool.query("select from pg_stat_replication where sync_state = 'quorum'")).rowCount === 2,
  );
  await pool.query(SCHEMA);
  const version = (await pool.query('show server_version')).rows[0].server_version;
  return {
    pool,
    name: 'PostgreSQL',
    description: `${version}; a primary and two standbys, of which one syncs before each commit; ${POOL} connections by Unix socket`,
    pids: servers.map(({ pid }) => pid),
    pay: async (key, legs) => (await pool.query(queryOf(key, legs))).rows[0].answer,
    balances: async () => (await pool.query('select balance from accounts order by id')).rows.map(({ balance }) => Number(balance)),
  };
}

function queryOf(key: string, legs: readonly Leg[]): { name: string; text: string; values: unknown[] } {
  if (legs.length === 1) return { name: 'transfer', text: 'select transfer($1, $2, $3, $4) as answer', values: [key, ...(legs[0] as Leg)] };
  const [buyer, seller, price, , carrier, shipping, , fees, fee] = legs.flat();
  const values = [key, buyer, seller, carrier, fees, price, shipping, fee];
  return { name: 'checkout', text: 'select checkout($1, $2, $3, $4, $5, $6, $7, $8) as answer', values };
}
