// A corporate PKI, created with `openssl ca`: roots, intermediates, leaves and CRLs with any key type and hash.
// `openssl verify` is the test oracle. The files are removed when the test ends.
import { execFileSync, spawnSync } from 'node:child_process';
import { appendFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TlsOptions } from '@ledgerline/client';
import { DAY_MS } from './certificates.ts';
import { temporaryDirectory } from './processes.ts';

export const KEY_TYPES = {
  p256: '-algorithm EC -pkeyopt ec_paramgen_curve:P-256',
  p384: '-algorithm EC -pkeyopt ec_paramgen_curve:P-384',
  p521: '-algorithm EC -pkeyopt ec_paramgen_curve:P-521',
  rsa: '-algorithm RSA',
  'rsa-pss': '-algorithm RSA-PSS',
  ed25519: '-algorithm ED25519',
  ed448: '-algorithm ED448',
} as const;

export interface Profile {
  /** The issuing CA. Without it the certificate is a root. */
  readonly by?: string;
  /** Without a role the certificate is a CA. */
  readonly role?: string;
  readonly cn?: string;
  readonly key?: keyof typeof KEY_TYPES;
  /** Reuses the key of this certificate. */
  readonly keyOf?: string;
  /** For a CA: the options with which it signs, such as `-md sha384`. */
  readonly signing?: string;
  /** The start of the validity period, in days from now. Default -400. */
  readonly from?: number;
  /** Days until it expires. */
  readonly days?: number;
  /** Further lines of the OpenSSL extension file. */
  readonly extensions?: string;
}

export class Pki {
  readonly #directory: string;
  readonly #signing = new Map<string, string>();

  private constructor(directory: string) {
    this.#directory = directory;
  }

  static async make(scope: Parameters<typeof temporaryDirectory>[0]): Promise<Pki> {
    return new Pki(await temporaryDirectory(scope));
  }

  at(file: string): string {
    return join(this.#directory, file);
  }

  read(file: string): string {
    return readFileSync(this.at(file), 'utf8');
  }

  /** Replaces the file atomically, and returns its path. */
  write(file: string, content: string | Buffer): string {
    writeFileSync(this.at(`${file}.new`), content, { mode: 0o600 });
    renameSync(this.at(`${file}.new`), this.at(file));
    return this.at(file);
  }

  /** Runs openssl in the directory, with the words of `line` as arguments. */
  openssl(line: string): Buffer {
    return execFileSync('openssl', line.split(' ').filter(Boolean), { cwd: this.#directory, stdio: 'pipe' });
  }

  /** Writes NAME.crt and NAME.key. */
  issue(name: string, profile: Profile = {}): void {
    const { by, role, cn = name, key = 'p256', keyOf, signing = '', from = -400, days = 300, extensions = '' } = profile;
    if (keyOf === undefined) this.openssl(`genpkey ${KEY_TYPES[key]} -out ${name}.key`);
    else this.write(`${name}.key`, this.read(`${keyOf}.key`));
    this.openssl(`req -new -key ${name}.key -subj /O=Example${role === undefined ? '' : `/O=ledgerline-${role}`}/CN=${cn} -out request`);
    if (role === undefined) {
      this.#signing.set(name, signing);
      this.write(`${name}.index`, '');
      const files = `database=${name}.index\ncertificate=${name}.crt\nprivate_key=${name}.key\nserial=serial\nnew_certs_dir=.`;
      const policy = 'rand_serial=yes\ndefault_md=default\ndefault_crl_days=30\nunique_subject=no\npolicy=p\n[p]\ncommonName=optional';
      this.write(`${name}.cnf`, `[ca]\ndefault_ca=c\n[c]\n${files}\n${policy}\n`);
    }
    const usage = role === undefined ? 'basicConstraints=critical,CA:true\nkeyUsage=keyCertSign,cRLSign' : 'keyUsage=digitalSignature';
    this.write('extensions', `${usage}\n${extensions}`);
    const validity = `-startdate ${stamp(from)} -enddate ${stamp(days)}`;
    const output = `-batch -notext -preserveDN -in request -extfile extensions -out ${name}.crt`;
    this.#ca(by ?? name, `${by === undefined ? '-selfsign' : ''} ${validity} ${output}`);
  }

  revoke(name: string, { by }: { readonly by: string }): void {
    this.#ca(by, `-revoke ${name}.crt -crl_reason keyCompromise`);
  }

  /** Numbers the further CRLs of this CA from 1, and adds `sections` to its configuration, for `-crlexts`. */
  numberCrls(authority: string, sections: string): void {
    this.write(`${authority}.number`, '01\n');
    this.write(`${authority}.cnf`, this.read(`${authority}.cnf`).replace('[c]\n', `[c]\ncrlnumber=${authority}.number\n`) + sections);
  }

  /** The CRL of this CA as PEM, with `others` further entries. */
  crl(authority: string, { others = 0, options = '' } = {}): string {
    const serials = Array.from({ length: others }, (_, at) => `7A${at.toString(16).toUpperCase().padStart(30, '0')}`);
    const rows = serials.map((serial) => `R\t491231000000Z\t240101000000Z,keyCompromise\t${serial}\tunknown\t/CN=${serial}\n`);
    appendFileSync(this.at(`${authority}.index`), rows.join(''));
    this.#ca(authority, `-gencrl -out ${authority}.crl ${options}`);
    return this.read(`${authority}.crl`);
  }

  /** The path of a file with these certificates. */
  bundle(names: readonly string[]): string {
    return this.write(`${names.join('+')}.pem`, names.map((name) => this.read(`${name}.crt`)).join(''));
  }

  /** The settings of `name`, whose certificate file also contains `chain`. */
  files(name: string, { ca, chain = [] }: { readonly ca: readonly string[]; readonly chain?: readonly string[] }): TlsOptions {
    return { ca: this.bundle(ca), certificate: this.bundle([name, ...chain]), key: this.at(`${name}.key`) };
  }

  /** Whether `openssl verify` accepts the first certificate of the file. */
  verifies({ ca, certificate }: TlsOptions, options: readonly string[]): boolean {
    const { status, stderr } = spawnSync('openssl', ['verify', '-trusted', ca, '-untrusted', certificate, ...options, certificate]);
    if (status !== 0 && !stderr.includes('verification failed')) throw new Error(`openssl verify could not run: ${stderr}`);
    return status === 0;
  }

  #ca(authority: string, options: string): void {
    this.openssl(`ca -config ${authority}.cnf ${this.#signing.get(authority) ?? ''} ${options}`);
  }
}

/** The time `days` days from now, in the format of `openssl ca`. */
export function stamp(days: number): string {
  return `${new Date(Date.now() + days * DAY_MS).toISOString().replace(/\D/g, '').slice(0, 14)}Z`;
}
