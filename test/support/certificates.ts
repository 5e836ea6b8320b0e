// A test CA that signs any subject, including those that `ledgerline certs` refuses. Its directory is removed when the
// test ends. pki.ts creates certificate chains with OpenSSL.
import { KeyObject, webcrypto } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { TlsOptions } from '@ledgerline/client';
import type { JsonGeneralName } from '@peculiar/x509';
import { BasicConstraintsExtension, SubjectAlternativeNameExtension, X509CertificateGenerator } from '../../cmd/shared/x509.ts';

export const DAY_MS = 86_400_000;
const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

export class Authority {
  readonly #directory: string;
  readonly #key: webcrypto.CryptoKey;
  #count = 0;

  private constructor(directory: string, key: webcrypto.CryptoKey) {
    this.#directory = directory;
    this.#key = key;
  }

  static async make(scope: { after(run: () => Promise<void>): void }): Promise<Authority> {
    const directory = await mkdtemp(join(tmpdir(), 'ledgerline-ca-'));
    scope.after(() => rm(directory, { recursive: true, force: true }));
    const keys = await newKeys();
    const extensions = [new BasicConstraintsExtension(true, undefined, true)];
    const certificate = await X509CertificateGenerator.createSelfSigned(
      { name: `CN=${basename(directory)}`, ...validity(2), signingAlgorithm: ALGORITHM, keys, extensions },
      webcrypto,
    );
    const authority = new Authority(directory, keys.privateKey);
    await writeFile(authority.ca, `${certificate.toString('pem')}\n`);
    return authority;
  }

  get ca(): string {
    return join(this.#directory, 'ca.crt');
  }

  /**
   * Issues a certificate and its key. `subject` has the form `/O=ledgerline-reader/CN=bob`. With -1 days, the
   * certificate is already expired.
   */
  async issue(subject: string, days = 1, altNames: readonly JsonGeneralName[] = []): Promise<TlsOptions> {
    const name = join(this.#directory, String(++this.#count));
    const { publicKey, privateKey } = await newKeys();
    const certificate = await X509CertificateGenerator.create(
      {
        subject: subject.slice(1).replaceAll('/', ', '),
        issuer: `CN=${basename(this.#directory)}`,
        ...validity(days),
        signingAlgorithm: ALGORITHM,
        publicKey,
        signingKey: this.#key,
        extensions: altNames.length === 0 ? [] : [new SubjectAlternativeNameExtension([...altNames])],
      },
      webcrypto,
    );
    const files = { ca: this.ca, certificate: `${name}.crt`, key: `${name}.key` };
    await writeFile(files.certificate, `${certificate.toString('pem')}\n`);
    await writeFile(files.key, KeyObject.from(privateKey).export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 });
    return files;
  }

  /** The PEM certificate chain and key of an HTTPS server on 127.0.0.1. */
  async issueForLoopback(): Promise<{ readonly cert: string; readonly key: string }> {
    const files = await this.issue('/CN=server', 1, [{ type: 'ip', value: '127.0.0.1' }]);
    const [leaf, ca, key] = await Promise.all([
      readFile(files.certificate, 'utf8'),
      readFile(files.ca, 'utf8'),
      readFile(files.key, 'utf8'),
    ]);
    return { cert: leaf + ca, key };
  }
}

function newKeys(): Promise<webcrypto.CryptoKeyPair> {
  return webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
}

function validity(days: number): { readonly notBefore: Date; readonly notAfter: Date } {
  const now = Date.now();
  const end = now + days * DAY_MS;
  return { notBefore: new Date(Math.min(now, end - DAY_MS)), notAfter: new Date(end) };
}
