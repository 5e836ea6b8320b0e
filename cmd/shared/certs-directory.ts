// Names that `ledgerline certs` and the node must agree on.

/** The prefix of the common name (CN) of a CA that `ledgerline certs` creates. */
export const AUTHORITY_NAME = 'ledgerline authority';
/** The CRL beside `ca.crt`. Nodes read it unless `tls.revoked` names another file. */
export const REVOKED_FILE = 'crl.pem';

/** The name of a certificate is also the base name of its files. */
export function isCertificateName(name: string): boolean {
  return /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/.test(name) && name !== 'ca';
}
