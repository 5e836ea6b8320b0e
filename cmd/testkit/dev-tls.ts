// Creates the certificates of a development cluster, and keeps the TLS variables of a client out of the environment of
// its nodes.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { TlsOptions } from '@ledgerline/client';

/** The validity period of the certificates: longer than any development cluster is kept. */
const DAYS = 3_650;
const HOSTS = ['localhost', '127.0.0.1'];
/** In a shell, these name a client's files. In a node, they would override its configuration file. */
const CLIENT_VARIABLES = ['LEDGERLINE_TLS_CA', 'LEDGERLINE_TLS_CERTIFICATE', 'LEDGERLINE_TLS_KEY', 'LEDGERLINE_TLS_PASSPHRASE_FILE'];

/** The TLS files of a node or of `operator`, under the cluster's `directory`. */
export function tlsFilesOf(name: string, directory: string): TlsOptions {
  const at = (file: string): string => join(directory, 'certs', file);
  return { ca: at('ca.crt'), certificate: at(`${name}.crt`), key: at(`${name}.key`) };
}

/** Creates the node's and the operator's certificates if they are missing. Returns the node's files. */
export async function ensureNodeCertificate(id: string, directory: string): Promise<TlsOptions> {
  const { ensureCertificates } = await import('../shared/authority.ts');
  await ensureCertificates(join(directory, 'certs'), { nodes: [id], days: DAYS, hostsOf: () => HOSTS });
  return tlsFilesOf(id, directory);
}

/** Creates the gateway's certificate if it is missing. It is both a client of the nodes and an HTTPS server. */
export async function ensureGatewayCertificate(directory: string): Promise<TlsOptions> {
  const files = tlsFilesOf('gateway', directory);
  if (existsSync(files.certificate)) return files;
  const { issue } = await import('../shared/authority.ts');
  await issue(join(directory, 'certs'), { name: 'gateway', role: 'admin', days: DAYS, hosts: HOSTS }, { isNew: false });
  return files;
}

/** This process's environment without the client's TLS variables, or the bootstrap record of a real node. */
export function nodeEnvironment(): NodeJS.ProcessEnv {
  const omitted = [...CLIENT_VARIABLES, 'LEDGERLINE_BOOTSTRAP_RECORD'];
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !omitted.includes(name)));
}

/** A command prefix that unsets the client's TLS variables, for starting a node manually. */
export const IN_NODE_ENVIRONMENT: readonly string[] = ['env', ...CLIENT_VARIABLES.flatMap((name) => ['-u', name])];
