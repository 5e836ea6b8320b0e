// The site of a release fixture: its site.yaml, the directory of `deploy init`, and a machine with an installed bundle.
// The fixture has no keys, certificates or secrets, and a placeholder for the directory in which it was written.
import { cp, mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { stringify } from 'yaml';
import type { runInstall, runRestore } from '../../cmd/cli/deploy/run-deploy.ts';
import type { runInit } from '../../cmd/cli/deploy/run-init.ts';
import { BOOTSTRAP_RECORD } from '../../cmd/install/bundles/bundle.ts';
import { TestMachine } from './site.ts';

const PLACEHOLDER = '/FIXTURE';
export const KEY_MATERIAL = /(?:\.(?:key|crt|pem)|secret)$/;
/** The state of the CA is useless without its key, and no command reads the files for Prometheus. */
const UNUSED = /^site\/(?:certs|monitoring)\//;
const RECORDS = /\/(?:installed\.json|revocations\.json|paused-restore)$/;
/** The key of the archive that has the fencing mark. */
export const ARCHIVE_KEY = '07'.repeat(32);

/** The commands of a release or of this build. */
export interface Deploy {
  readonly runInit: typeof runInit;
  readonly runInstall: typeof runInstall;
  readonly runRestore: typeof runRestore;
}

export class FixtureSite {
  readonly machine: TestMachine;
  readonly #directory: string;
  readonly #context = {
    env: {},
    signal: new AbortController().signal,
    isTerminal: false,
    async sleep() {},
    streams: { out() {}, err() {} },
  };

  constructor(directory: string) {
    this.#directory = directory;
    this.machine = new TestMachine(this.path('root'));
  }

  path(name: string): string {
    return join(this.#directory, name);
  }

  /** Creates a site with every kind of service, and installs its bundle. */
  async create(deploy: Deploy): Promise<void> {
    const site = {
      hosts: ['n1'],
      archive: { url: `file://${this.path('archive')}` },
      config: { cluster: { partitions: 2 } },
      clients: { payments: { role: 'scoped' } },
      gateway: { args: ['--max-rate=500'] },
      mirrors: { books: { databaseFile: 'books.url' } },
      webhooks: { orders: { to: 'https://orders.example.com/ledger', from: 'beginning', databaseFile: 'books.url' } },
    };
    await mkdir(this.path('archive'));
    await this.#write('books.url', 'postgres://finance@db/books?sslmode=verify-full\n');
    await this.#write('site.yaml', stringify(site));
    await this.init(deploy);
    await this.install(deploy);
  }

  /** Restores an archive on a machine that has a copy of this bootstrap record. Returns the path of that copy. */
  async restore(deploy: Deploy, { archive, keyFile, record }: Readonly<Record<'archive' | 'keyFile' | 'record', string>>): Promise<string> {
    const site = {
      hosts: ['n1'],
      archive: { url: `file://${this.path('archive')}`, keyFile },
      restore: { from: `file://${archive}`, fenced: true },
    };
    const copy = join(this.machine.root, BOOTSTRAP_RECORD);
    await cp(record, copy);
    await mkdir(this.path('archive'));
    await this.#write('site.yaml', stringify(site));
    await this.init(deploy);
    await deploy.runRestore({ bundle: this.path('site/n1') }, this.#context, this.machine);
    return copy;
  }

  /** Restores a backup with the pause, on a site with a gateway and a publisher. */
  async restorePaused(deploy: Deploy, backup: string): Promise<void> {
    const events = { to: 'nats://127.0.0.1:4222', stream: 'ledger', subject: 'ledger', from: 'beginning', databaseFile: 'books.url' };
    const restore = { from: backup, fenced: true, paused: true };
    await this.#write('books.url', 'postgres://finance@db/books?sslmode=verify-full\n');
    await this.#write('site.yaml', stringify({ hosts: ['n1'], archive: { enabled: false }, gateway: {}, publishers: { events }, restore }));
    await this.init(deploy);
    await deploy.runRestore({ bundle: this.path('site/n1') }, this.#context, this.machine);
  }

  async init({ runInit }: Deploy): Promise<void> {
    await runInit({ file: this.path('site.yaml'), out: this.path('site'), output: 'json' }, this.#context);
  }

  /** Returns the calls that the installation made. */
  async install({ runInstall }: Deploy): Promise<string[]> {
    await runInstall({ bundle: this.path('site/n1') }, this.#context, this.machine);
    return this.machine.calls.splice(0);
  }

  /** Adds the `sslmode` that the database URLs of earlier releases lack. */
  async addSslMode(): Promise<void> {
    for (const [name, text] of await this.files())
      if (/(?:books\.url|environment)$/.test(name)) await this.#write(name, text.replace(/@db\/books(?!\?)/, '$&?sslmode=verify-full'));
  }

  /** The name and the text of each file. */
  async files(): Promise<(readonly [string, string])[]> {
    const files: [string, string][] = [];
    for (const name of (await readdir(this.#directory, { recursive: true })).sort())
      if ((await stat(this.path(name))).isFile()) files.push([name, await readFile(this.path(name), 'utf8')]);
    return files;
  }

  /** Of the machine, only the records are kept, because its other files are copies from the bundle. */
  async save(fixture: string): Promise<void> {
    for (const [name, text] of await this.files()) {
      if (KEY_MATERIAL.test(name) || UNUSED.test(name) || (name.startsWith('root/') && !RECORDS.test(name))) continue;
      await new FixtureSite(fixture).#write(name, text.replaceAll(this.#directory, PLACEHOLDER));
    }
  }

  /** Overwrites the files of this site with those of a fixture. */
  async load(fixture: string): Promise<void> {
    for (const [name, text] of await new FixtureSite(fixture).files())
      await this.#write(name, text.replaceAll(PLACEHOLDER, this.#directory));
  }

  async #write(name: string, text: string): Promise<void> {
    await mkdir(dirname(this.path(name)), { recursive: true });
    await writeFile(this.path(name), text);
  }
}
