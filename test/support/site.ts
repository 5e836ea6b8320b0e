// A directory with site.yaml, and simulated machines that install its bundles below a root of their own. Their systemd
// only records calls; `make systemd-test` runs the real one.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import type { Machine } from '../../cmd/install/bundles/installation.ts';
import { type CleanupScope, commandInProcess, temporaryDirectory } from './processes.ts';

export async function testSite(scope: CleanupScope) {
  const directory = await temporaryDirectory(scope);
  const path = (...parts: string[]): string => join(directory, ...parts);
  writeFileSync(path('s3.env'), "export AWS_ACCESS_KEY_ID=id # ours\r\nAWS_SECRET_ACCESS_KEY='a$b\"c#\\'\r\n");
  writeFileSync(path('books.url'), 'postgres://finance:pa$$@db/books?sslmode=verify-full\n');
  /** Runs `deploy init`, and returns its output. */
  const init = async (site: object | string, exit = 0): Promise<string> => {
    writeFileSync(path('site.yaml'), typeof site === 'string' ? site : stringify(site));
    const { code, out, err } = await commandInProcess(['deploy', 'init', path('site.yaml'), '--out', path('site')]);
    assert.equal(code, exit, err);
    return out + err;
  };
  return { path, init };
}

export class TestMachine implements Machine {
  readonly root: string;
  readonly active = new Set<string>();
  /** The restarts, and the commands other than `status` that query the cluster. */
  readonly calls: string[] = [];
  /** The result of those commands. */
  cluster = { isOk: true, output: '' };
  status = () => ({ isOk: true, output: '' });
  probe = async (_url: string) => ({ isOk: true, output: '' });
  /** How often systemd has restarted a unit. */
  restarts = (_unit: string) => 0;

  constructor(root: string) {
    this.root = root;
  }

  /** The check of the configuration would refuse a test's empty genesis beside restored data. */
  acceptAnyData(): void {
    const run = this.run.bind(this);
    this.run = async (words, env) => (words[1] === 'serve' ? { isOk: true, output: '' } : run(words, env));
  }

  async run([program, ...args]: readonly string[], env: Readonly<Record<string, string>> = {}) {
    const [action = '', unit = ''] = [args[0], args.at(-1)];
    if (action === 'serve') return commandInProcess(args, { env }).then(({ code, err }) => ({ isOk: code === 0, output: err }));
    if (action === 'status') return this.status();
    if (action === 'show') return { isOk: true, output: String(this.restarts(unit)) };
    if (program === 'ledgerline') {
      this.calls.push(action);
      return this.cluster;
    }
    if (action === 'stop' || action === 'disable') this.active.delete(unit);
    if (action === 'restart') {
      this.active.add(unit);
      this.calls.push(unit);
    }
    return { isOk: action !== 'is-active' || this.active.has(unit), output: program === 'id' ? String(process.getuid?.()) : '' };
  }

  async pause(): Promise<void> {}

  report(): void {}
}
