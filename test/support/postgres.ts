// A PostgreSQL for a test: Debian's, as an unprivileged user, reached by a socket in a temporary folder and by no port.
// It ends with its test, or with the process of the test.
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { chown, mkdir, mkdtemp, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Pool, type PoolConfig } from 'pg';
import type { Ending } from './processes.ts';

const DEBIAN = '/usr/lib/postgresql';
/** PostgreSQL refuses to run as root. Everywhere this is the number of the user and the group without rights. */
const NOBODY = 65534;
const execute = promisify(execFile);

/** The folder of the newest version's programs. */
function programs(): string | undefined {
  const versions = existsSync(DEBIAN) ? readdirSync(DEBIAN).sort((left, right) => Number(right) - Number(left)) : [];
  return versions.map((version) => join(DEBIAN, version, 'bin')).find((folder) => existsSync(join(folder, 'postgres')));
}

/** For `{ skip: NO_POSTGRES }`: why tests cannot have one, or `false`. */
export const NO_POSTGRES: string | false = programs() === undefined ? `no PostgreSQL in ${DEBIAN}: install postgresql` : false;

/** The command that runs a program of PostgreSQL: not as root, and no longer than this process. */
function commandOf(program: string, args: readonly string[]): [string, string[]] {
  const user = process.getuid?.() === 0 ? [`--reuid=${NOBODY}`, `--regid=${NOBODY}`, '--clear-groups'] : [];
  return ['setpriv', [...user, '--pdeathsig=QUIT', join(programs() ?? '', program), ...args]];
}

/**
 * Makes an empty cluster of databases. That takes a second, so a copy is kept beside what is built, and the next test
 * begins with it.
 */
async function makeData(data: string): Promise<void> {
  const kept = join(process.cwd(), 'build', `postgres${(programs() ?? '').replaceAll('/', '-')}`);
  if (existsSync(kept)) return void (await execute('cp', ['-a', kept, data]));
  const options = ['--username=postgres', '--auth=trust', '--no-locale', '--encoding=UTF8', '--wal-segsize=1', '--no-sync'];
  await execute(...commandOf('initdb', ['-D', data, ...options]), { cwd: '/' });
  const copy = await mkdtemp(`${kept}-`);
  await execute('cp', ['-a', data, join(copy, 'data')]);
  // Another test may have been faster.
  await rename(join(copy, 'data'), kept).catch(() => undefined);
  await rm(copy, { recursive: true, force: true });
}

export class TestPostgres {
  readonly #folder: string;
  readonly #ending: Ending;
  #server: ChildProcess | undefined;

  private constructor(folder: string, ending: Ending) {
    this.#folder = folder;
    this.#ending = ending;
  }

  /** An empty server, with fsync as by default. One is enough for all tests of a file. */
  static start(ending: Ending): Promise<TestPostgres> {
    return TestPostgres.#start(ending, makeData);
  }

  /** Starts a streaming standby of this server. `SELECT pg_promote()` promotes it. */
  standby(): Promise<TestPostgres> {
    const options = ['--host', this.#folder, '--username=postgres', '--write-recovery-conf', '--checkpoint=fast', '--no-sync'];
    return TestPostgres.#start(this.#ending, (data) => execute(...commandOf('pg_basebackup', ['-D', data, ...options]), { cwd: '/' }));
  }

  static async #start(ending: Ending, make: (data: string) => Promise<unknown>): Promise<TestPostgres> {
    const folder = await mkdtemp(join(tmpdir(), 'ledgerline-postgres-'));
    if (process.getuid?.() === 0) await chown(folder, NOBODY, NOBODY);
    const postgres = new TestPostgres(folder, ending);
    ending.after(async () => {
      await postgres.crash();
      await rm(folder, { recursive: true, force: true });
    });
    await mkdir(join(process.cwd(), 'build'), { recursive: true });
    await make(join(folder, 'data'));
    await postgres.restart();
    return postgres;
  }

  /** Where its clients find it: the superuser `postgres` needs no password. */
  get address(): { readonly host: string; readonly user: string; readonly database: string } {
    return { host: this.#folder, user: 'postgres', database: 'postgres' };
  }

  /** Connections of one instance of a service. They end with the test. */
  pool(options: PoolConfig = {}): Pool {
    const pool = new Pool({ ...this.address, ...options });
    // A connection that breaks while nobody uses it is replaced.
    pool.on('error', () => undefined);
    this.#ending.after(async () => {
      if (!pool.ended) await pool.end();
    });
    return pool;
  }

  /** Ends the server in the midst of everything. It recovers when it is started again. */
  async crash(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    if (server === undefined || server.exitCode !== null || server.signalCode !== null) return;
    const ended = once(server, 'exit');
    server.kill('SIGQUIT');
    await ended;
  }

  /** Starts the server after `crash`, and resolves when it answers. */
  async restart(): Promise<void> {
    const args = ['-D', join(this.#folder, 'data'), '-k', this.#folder, '-c', 'listen_addresses='];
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
