// Connects to the cluster that the environment names. The SDK itself does not read environment variables.
import { Ledgerline } from '@ledgerline/client';

export function connect(): Promise<Ledgerline> {
  const { LEDGERLINE_URL = 'ledgerline://127.0.0.1:7401,127.0.0.1:7402', LEDGERLINE_TLS_PASSPHRASE_FILE: passphraseFile } = process.env;
  const { LEDGERLINE_TLS_CA: ca, LEDGERLINE_TLS_CERTIFICATE: certificate = '', LEDGERLINE_TLS_KEY: key = '' } = process.env;
  const tls = ca === undefined ? undefined : { ca, certificate, key, passphraseFile };
  return Ledgerline.connect(LEDGERLINE_URL, { tls });
}
