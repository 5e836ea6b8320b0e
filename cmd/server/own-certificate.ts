// Checks this node's TLS files. `checkOwnTls` finds errors that prevent startup. `inspectOwnTls`, for `serve
// --check-config` and `doctor`, also finds those for which peers would reject the node.
import { X509Certificate } from 'node:crypto';
import { dirname, join } from 'node:path';
import type { SecureContextOptions } from 'node:tls';
import { commonNameOf, loadTls, wrongNode } from '@ledgerline/client/internal';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { nameOf, ownPath } from '../../rpc/tls/chain.ts';
import { identifies } from '../../rpc/tls/node-name.ts';
import { ownFault } from '../../rpc/tls/own-handshake.ts';
import { AUTHORITY_NAME, REVOKED_FILE } from '../shared/certs-directory.ts';
import { CommandError, EXIT } from '../shared/exit.ts';
import { crlSigners, RevokedList, type RevokedOptions } from '../shared/revoked-list.ts';
import type { ServerConfig } from './server-config.ts';

type TlsSection = NonNullable<ServerConfig['tls']>;

const CERTIFICATE_HINT =
  'a node needs O=ledgerline-node, its id as CN or DNS name, and a valid chain to tls.ca: see docs/operating/tls.md; LEDGERLINE_TLS_CERTIFICATE overrides the configuration';
const CRL_HINT = 'use the current CRL of each CA, and add the CA of a CRL to tls.ca if it is missing: see docs/operating/tls.md';

export interface OwnTls {
  readonly options: SecureContextOptions;
  readonly revoked: RevokedList;
  /** Why a CRL cannot be used. This does not prevent startup. */
  readonly crlFault: string | undefined;
}

/** Throws a `CommandError` if the files cannot be loaded or belong to another node. */
export async function checkOwnTls(tls: TlsSection, node: ServerConfig['node']): Promise<OwnTls> {
  const inline = (['ca', 'certificate', 'key'] as const).find((name) => tls[name].includes('/-----BEGIN '));
  if (inline !== undefined) throw tlsError(`tls.${inline}: a node needs the path of a file, found PEM text`);
  const options = await loadTls(tls).catch((cause: unknown) => {
    throw tlsError(messageOf(cause));
  });
  const wrong = wrongOwner(options, node);
  if (wrong !== undefined) throw tlsError(`${tls.certificate}: ${wrong}`);
  const faults: string[] = [];
  const revoked = await openRevoked(tls, options, { changed: () => undefined, failed: (reason) => faults.push(reason) });
  return { options, revoked, crlFault: faults[0] };
}

/** As `checkOwnTls`, but also throws if others would refuse this node or if a configured CRL is unusable. */
export async function inspectOwnTls(
  tls: TlsSection,
  node: ServerConfig['node'],
  now: number,
): Promise<OwnTls & { readonly warnings: string[] }> {
  const own = await checkOwnTls(tls, node);
  const { options, revoked, crlFault } = own;
  const fault = await ownFault(options, (certificate, issuer) => revoked.has(certificate, issuer));
  if (fault !== undefined) throw tlsError(`other nodes will refuse this one: ${fault}`);
  if (crlFault !== undefined && tls.revoked !== undefined) throw tlsError(`tls.revoked: ${crlFault}`, CRL_HINT);
  const warnings = [...(crlFault === undefined ? [] : [crlFault]), ...revoked.warnings(now)];
  if (revoked.isEmpty && ownPath(options).some((certificate) => nameOf(certificate).startsWith(AUTHORITY_NAME)))
    warnings.push(`this node has no CRL, so \`ledgerline certs revoke\` has no effect: copy ${REVOKED_FILE} to ${revoked.file}`);
  return { ...own, warnings };
}

/** Opens `tls.revoked`, by default the CRL beside `tls.ca`. Throws a `CommandError` if a configured one is unusable. */
export function openRevoked(
  tls: TlsSection,
  options: SecureContextOptions,
  events: Pick<RevokedOptions, 'changed' | 'failed' | 'read'>,
): Promise<RevokedList> {
  const file = tls.revoked ?? join(dirname(tls.ca), REVOKED_FILE);
  return RevokedList.open(file, { ca: crlSigners(options), isOptional: tls.revoked === undefined, ...events }).catch((cause: unknown) => {
    throw tlsError(`tls.revoked: ${messageOf(cause)}`, CRL_HINT);
  });
}

/** Returns the reason why the certificate is not this node's, or `undefined` if it is. */
export function wrongOwner({ cert }: SecureContextOptions, { id }: ServerConfig['node']): string | undefined {
  const certificate = new X509Certificate(String(cert)).toLegacyObject();
  const other = `the certificate belongs to '${commonNameOf(certificate)}', and this is ${id}`;
  return wrongNode(certificate) ?? (identifies(certificate, id) ? undefined : other);
}

function tlsError(message: string, hint = CERTIFICATE_HINT): CommandError {
  return new CommandError(message, { exit: EXIT.usage, code: 'TLS', hint });
}
