// Creates the certificates of a development cluster, and keeps the TLS variables of a client out of the environment of
// its nodes.
import { join } from 'node:path';
import type { TlsOptions } from '@ledgerline/client';

/** Longer than any development directory is used. */
const DAYS = 3_650;
/** In a terminal these name the files of a client. A node would take them before those of its configuration. */
const CLIENT_VARIABLES = ['LEDGERLINE_TLS_CA', 'LEDGERLINE_TLS_CERTIFICATE', 'LEDGERLINE_TLS_KEY', 'LEDGERLINE_TLS_PASSPHRASE_FILE'];

/** The files of a node, or of `operator`. `directory` is that of the cluster. */
export function tlsFilesOf(name: string, directory: string): TlsOptions {
  const at = (file: string): string => join(directory, 'certs', file);
  return { ca: at('ca.crt'), certificate: at(`${name}.crt`), key: at(`${name}.key`) };
}

/** Makes the certificates of a node and of its operator if they are not there. Answers the files of the node. */
export async function certifyNode(id: string, directory: string): Promise<TlsOptions> {
  const { certify } = await import('../certs/authority.ts');
  await certify(join(directory, 'certs'), { nodes: [id], days: DAYS, hostsOf: () => ['localhost', '127.0.0.1'] });
  return tlsFilesOf(id, directory);
}

/** The environment of this process, for a node. */
export function nodeEnvironment(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !CLIENT_VARIABLES.includes(name)));
}

/** The words before a command that starts a node by hand, in a terminal that may have a client's variables. */
export const IN_NODE_ENVIRONMENT: readonly string[] = ['env', ...CLIENT_VARIABLES.flatMap((name) => ['-u', name])];
