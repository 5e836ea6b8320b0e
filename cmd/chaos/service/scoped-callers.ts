// The scoped callers of `--grant`: issues a certificate for each, and sets its grant in every partition.
import { join } from 'node:path';
import type { AccountGrantInput, Ledgerline } from '@ledgerline/client';
import { tlsFilesOf } from '../../testkit/dev-tls.ts';
import type { RunFiles } from '../record/run-files.ts';
import { CERTIFICATE_DAYS } from './limits.ts';

export interface ScopedCaller {
  /** The name of its grant and its certificate. */
  readonly name: string;
  /** The environment variables with its credentials, which replace those of the operator. */
  readonly variables: NodeJS.ProcessEnv;
}

export interface ScopedCallerOptions {
  /** An admin's client of a local cluster with TLS. */
  readonly ledger: Ledgerline;
  readonly files: RunFiles;
  /** The bearer tokens by name, if the run has gateways. */
  readonly tokens: ReadonlyMap<string, string> | undefined;
}

export async function createScopedCallers(grants: readonly AccountGrantInput[], options: ScopedCallerOptions): Promise<ScopedCaller[]> {
  const { ledger, files, tokens } = options;
  const callers: ScopedCaller[] = [];
  for (const grant of grants) {
    const { name } = grant;
    const { issue } = await import('../../shared/authority.ts');
    await issue(join(files.cluster, 'certs'), { name, role: 'scoped', days: CERTIFICATE_DAYS }, { isNew: true });
    for (let partition = 1; partition <= ledger.partitions; partition++)
      await ledger.accounts({ partition }).grant({ ...grant, key: `chaos/grant/${callers.length + 1}` });
    const { certificate, key } = tlsFilesOf(name, files.cluster);
    const token = tokens && { LEDGERLINE_TOKEN: tokens.get(name) };
    callers.push({ name, variables: { LEDGERLINE_TLS_CERTIFICATE: String(certificate), LEDGERLINE_TLS_KEY: String(key), ...token } });
  }
  return callers;
}
