// Runs Debian's PostgreSQL for a test, as an unprivileged user. It listens only on a Unix socket in a temporary
// directory, and stops when the test or the test process ends.
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { appendFile, chown, mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Pool, type PoolConfig } from 'pg';
import { has, postgresDirectory } from './prerequisites.ts';
import type { CleanupScope } from './processes.ts';

/** The uid and gid of `nobody`. PostgreSQL refuses to run as root. */
const NOBODY = 65534;
const execute = promisify(execFile);

/** The options of `setpriv` that drop root privileges. */
function unprivileged(): string[] {
  return has('root') ? [`--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'] : [];
}

/** The command line that runs a PostgreSQL program without root privileges, and stops it when this process exits. */
function commandOf(program: string, args: readonly string[]): [string, string[]] {
  return ['setpriv', [...unprivileged(), '--pdeathsig=QUIT', join(postgresDirectory() ?? '', program), ...args]];
}

/** Runs PgBouncer in transaction mode in front of a server. Resolves with the directory of its Unix socket. */
export async function startPgBouncer(scope: CleanupScope, { host, user }: TestPostgres['address']): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'ledgerline-pgbouncer-'));
  if (has('root')) await chown(folder, NOBODY, NOBODY);
  // Consecutive transactions of a client get different connections, whose session state is discarded.
  const pooling = 'pool_mode = transaction\nserver_round_robin = 1\nserver_reset_query_always = 1';
  const listening = `unix_socket_dir = ${folder}\nlisten_port = 5432\nauth_type = any`;
  await writeFile(join(folder, 'pgbouncer.ini'), `[databases]\n* = host=${host} user=${user}\n[pgbouncer]\n${listening}\n${pooling}\n`);
  const args = [...unprivileged(), '--pdeathsig=KILL', 'pgbouncer', 'pgbouncer.ini'];
  const server = spawn('setpriv', args, { cwd: folder, stdio: ['ignore', 'ignore', 'pipe'] });
  const exited = once(server, 'close');
  scope.after(async () => {
    server.kill('SIGKILL');
    await exited;
    await rm(folder, { recursive: true, force: true });
  });
  let log = '';
  await new Promise<void>((resolve, reject) => {
    server.once('exit', () => reject(new Error(`PgBouncer ended: ${log}`)));
    server.stderr.setEncoding('utf8').on('data', (text: string) => {
      log = (log + text).slice(-4000);
      if (log.includes('process up')) resolve();
    });
  });
  return folder;
}

/** Creates an empty database cluster. `initdb` takes a second, so its result is cached under build/. */
async function makeData(data: string): Promise<void> {
  const kept = join(process.cwd(), 'build', `postgres${(postgresDirectory() ?? '').replaceAll('/', '-')}`);
  if (existsSync(kept)) return void (await execute('cp', ['-a', kept, data]));
  const options = ['--username=postgres', '--auth=trust', '--no-locale', '--encoding=UTF8', '--wal-segsize=1', '--no-sync'];
  await execute(...commandOf('initdb', ['-D', data, ...options]), { cwd: '/' });
  const copy = await mkdtemp(`${kept}-`);
  await execute('cp', ['-a', data, join(copy, 'data')]);
  // A concurrent test may have filled the cache first.
  await rename(join(copy, 'data'), kept).catch(() => undefined);
  await rm(copy, { recursive: true, force: true });
}

export class TestPostgres {
  readonly #folder: string;
  readonly #scope: CleanupScope;
  #server: ChildProcess | undefined;

  private constructor(folder: string, scope: CleanupScope) {
    this.#folder = folder;
    this.#scope = scope;
  }

  /** Starts an empty server with fsync enabled. All tests of a file can share one. */
  static start(scope: CleanupScope): Promise<TestPostgres> {
    return TestPostgres.#start(scope, makeData);
  }

  /** For benchmarks: a server with the default WAL segment size, and these lines in its configuration. */
  static startTuned(scope: CleanupScope, settings: readonly string[]): Promise<TestPostgres> {
    return TestPostgres.#start(scope, async (data) => {
      await execute(...commandOf('initdb', ['-D', data, '--username=postgres', '--auth=trust', '--no-locale', '--no-sync']), { cwd: '/' });
      await appendFile(join(data, 'postgresql.conf'), `${settings.join('\n')}\n`);
    });
  }

  /** Starts a streaming standby of this server. `SELECT pg_promote()` promotes it. */
  standby(): Promise<TestPostgres> {
    const options = ['--host', this.#folder, '--username=postgres', '--write-recovery-conf', '--checkpoint=fast', '--no-sync'];
    return TestPostgres.#start(this.#scope, (data) => execute(...commandOf('pg_basebackup', ['-D', data, ...options]), { cwd: '/' }));
  }

  static async #start(scope: CleanupScope, make: (data: string) => Promise<unknown>): Promise<TestPostgres> {
    const folder = await mkdtemp(join(tmpdir(), 'ledgerline-postgres-'));
    if (has('root')) await chown(folder, NOBODY, NOBODY);
    const postgres = new TestPostgres(folder, scope);
    scope.after(async () => {
      await postgres.crash();
      await rm(folder, { recursive: true, force: true });
    });
    await mkdir(join(process.cwd(), 'build'), { recursive: true });
    await make(join(folder, 'data'));
    await postgres.restart();
    return postgres;
  }

  /** The connection settings. The superuser `postgres` needs no password. */
  get address(): { readonly host: string; readonly user: string; readonly database: string } {
    return { host: this.#folder, user: 'postgres', database: 'postgres' };
  }

  /** The process id of the running server. Its backends are its children. */
  get pid(): number {
    if (this.#server?.pid === undefined) throw new Error('PostgreSQL is not running');
    return this.#server.pid;
  }

  /** The connection pool of one service instance. It is closed when the test ends. */
  pool(options: PoolConfig = {}): Pool {
    const pool = new Pool({ ...this.address, ...options });
    // The pool replaces an idle connection that breaks.
    pool.on('error', () => undefined);
    this.#scope.after(async () => {
      if (!pool.ended) await pool.end();
    });
    return pool;
  }

  /** Stops the server immediately, without a checkpoint. It runs crash recovery at its next start. */
  async crash(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    if (server === undefined || server.exitCode !== null || server.signalCode !== null) return;
    const ended = once(server, 'exit');
    server.kill('SIGQUIT');
    await ended;
  }

  /** Starts the server after `crash`, and resolves when it accepts connections. */
  async restart(listenAddress = ''): Promise<void> {
    const args = ['-D', join(this.#folder, 'data'), '-k', this.#folder, '-c', `listen_addresses=${listenAddress}`];
    const server = spawn(...commandOf('postgres', args), { cwd: '/', stdio: ['ignore', 'ignore', 'pipe'] });
    this.#server = server;
    let log = '';
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.once('exit', () => reject(new Error(`PostgreSQL ended: ${log}`)));
      server.stderr.setEncoding('utf8').on('data', (text: string) => {
        if (log.includes('ready to accept')) return;
        log += text;
        if (log.includes('ready to accept')) resolve();
      });
    });
  }
}
