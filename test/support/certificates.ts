// A test CA, created with openssl as in docs/operating/tls.md. Its directory is removed when the test ends.
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import type { TlsOptions } from '@ledgerline/client';

const run = promisify(execFile);
const NEW_KEY = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes'];

export class Authority {
  readonly #directory: string;
  #count = 0;

  private constructor(directory: string) {
    this.#directory = directory;
  }

  static async make(scope: { after(run: () => Promise<void>): void }): Promise<Authority> {
    const directory = await mkdtemp(join(tmpdir(), 'ledgerline-ca-'));
    scope.after(() => rm(directory, { recursive: true, force: true }));
    const [key, certificate] = [join(directory, 'ca.key'), join(directory, 'ca.crt')];
    await run('openssl', [
      'req',
      '-x509',
      ...NEW_KEY,
      '-days',
      '2',
      '-subj',
      `/CN=${basename(directory)}`,
      '-keyout',
      key,
      '-out',
      certificate,
    ]);
    return new Authority(directory);
  }

  get ca(): string {
    return join(this.#directory, 'ca.crt');
  }

  /**
   * Issues a certificate and its key. `subject` has the form `/O=ledgerline-reader/CN=bob`. With -1 days, the
   * certificate is already expired.
   */
  async issue(subject: string, days = 1): Promise<TlsOptions> {
    const name = join(this.#directory, String(++this.#count));
    const [key, request, certificate] = [`${name}.key`, `${name}.csr`, `${name}.crt`];
    await run('openssl', ['req', ...NEW_KEY, '-subj', subject, '-keyout', key, '-out', request]);
    const by = ['-CA', this.ca, '-CAkey', join(this.#directory, 'ca.key'), '-set_serial', String(this.#count)];
    await run('openssl', ['x509', '-req', '-in', request, ...by, '-days', String(days), '-out', certificate]);
    return { ca: this.ca, certificate, key };
  }
}
