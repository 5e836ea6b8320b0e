// Declares `ledgerline gateway` and its `token` commands.
import { CALLER_ROLES } from '../../../rpc/roles.ts';
import { DEFAULT_LIMITS } from '../../gateway/settings.ts';
import { command } from '../common/declaration.ts';
import { CONSOLE_TIME_ZONE, OUTPUT, SHARED, TIME_ZONE, text, texts } from '../common/flags.ts';

const TOKENS = text('File of token hashes (LEDGERLINE_GATEWAY_TOKENS)');
const NAME = { type: 'string', demandOption: true, describe: 'Name of the caller, as the audit log shows it' } as const;

export const GATEWAY = command('gateway', 'Serve the HTTP API and the console', {
  listen: text('Address to listen on, as HOST:PORT; port 0 selects a free one (default 127.0.0.1:7400)'),
  'https-certificate': text('Server certificate and its intermediates, a PEM file'),
  'https-key': text('Private key of the server certificate'),
  'https-client-ca': text('Accept client certificates from the CAs in this file'),
  'https-revoked': text('Revocation lists of those CAs (default: crl.pem beside the client CA, if it exists)'),
  tokens: text('Accept the bearer tokens of this file'),
  issuers: text('Accept JWTs from the issuers in this YAML file'),
  'sign-out-url': text('Where the console sends a user who signs out, such as /oauth2/sign_out'),
  'audit-file': text('Record refusals and writes of shared names in this audit log; SIGHUP then reopens it'),
  'behind-tls-proxy': { type: 'boolean', describe: 'A proxy terminates TLS; authentication is still required' },
  'allow-host': texts('Another name to accept in the Host header, or *; repeatable'),
  'time-zone': CONSOLE_TIME_ZONE,
  'max-body': text(`Size of a request body (default ${DEFAULT_LIMITS.bodyBytesMax / 1024 ** 2}MiB)`),
  'max-rate': text(`Requests per second of one caller (default ${DEFAULT_LIMITS.requestsPerSecondMax})`),
  'max-in-flight': text(`Requests in flight of one caller (default ${DEFAULT_LIMITS.requestsMax})`),
  'max-streams': text(`Open event streams and exports of one caller (default ${DEFAULT_LIMITS.streamsMax})`),
  'max-failed-auth': text(`Failed authentications per minute from one address (default ${DEFAULT_LIMITS.failuresPerMinuteMax})`),
  'max-callers': text(`Callers with requests in flight (default ${DEFAULT_LIMITS.callersMax})`),
  'max-connections': text(`Open connections (default ${DEFAULT_LIMITS.connectionsMax})`),
  'header-timeout': text(`Time for the TLS handshake, and for the headers (default ${DEFAULT_LIMITS.headerTimeoutMs / 1000}s)`),
  'request-timeout': text(`Time to send a whole request (default ${DEFAULT_LIMITS.requestTimeoutMs / 1000}s)`),
  ...SHARED,
})
  .example('$0 gateway', 'on loopback, without authentication')
  .example('$0 gateway --listen 0.0.0.0:7400 --behind-tls-proxy --tokens tokens.txt', 'behind a load balancer');

export const CREATE_TOKEN = command('create <name>', 'Create a token and print it; the file keeps only its hash', {
  name: NAME,
  role: {
    choices: CALLER_ROLES,
    requiresArg: true,
    demandOption: true,
    describe: 'The role of the caller; a scoped one has only the rights of its grant',
  },
  tokens: TOKENS,
  output: OUTPUT,
}).example('$0 gateway token create shop --role scoped --tokens tokens.txt', 'for a payment service');

export const LIST_TOKENS = command('list', 'List the names and roles of the tokens', { tokens: TOKENS, output: OUTPUT, ...TIME_ZONE });

export const REVOKE_TOKEN = command('revoke <name>', 'Revoke a token; gateways that read the file reject it within a second', {
  name: NAME,
  tokens: TOKENS,
  output: OUTPUT,
});
