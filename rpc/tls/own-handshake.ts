// Predicts how other nodes will treat this node's certificate. They trust the same CAs, so an in-memory handshake of
// the node with itself gets the same verdict from OpenSSL.
import { once } from 'node:events';
import { duplexPair } from 'node:stream';
import { connect, createServer, type SecureContextOptions, type TLSSocket } from 'node:tls';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { certificateFault } from './certificate-fault.ts';
import { authorityFault, type IsRevoked, ownPath, revocationFault } from './chain.ts';

/** Why a node with the same files would refuse this certificate, on either side of a connection. Never rejects. */
export async function ownFault(options: SecureContextOptions, isRevoked: IsRevoked = () => false): Promise<string | undefined> {
  const server = createServer({ ...options, requestCert: true, rejectUnauthorized: false });
  const [near, far] = duplexPair();
  const accepting = once(server, 'secureConnection') as Promise<[TLSSocket]>;
  server.on('tlsClientError', (cause) => server.emit('error', cause));
  server.emit('connection', far);
  const dialed = connect({ ...options, socket: near, rejectUnauthorized: false, checkServerIdentity: () => undefined });
  try {
    const [[accepted]] = await Promise.all([accepting, once(dialed, 'secureConnect')]);
    const path = ownPath(options);
    const fault =
      certificateFault(dialed, dialed.getPeerCertificate(), 'server') ??
      certificateFault(accepted, accepted.getPeerCertificate(), 'client') ??
      authorityFault(path, Date.now()) ??
      revocationFault(path, isRevoked);
    return fault === undefined ? undefined : `the certificate ${fault}`;
  } catch (cause) {
    return messageOf(cause);
  } finally {
    near.destroy();
    far.destroy();
  }
}
