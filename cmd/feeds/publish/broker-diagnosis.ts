// Chooses the hint for a failed connection to a broker. A frozen server and a mismatch of TLS can cause the same error,
// so a hint names a security setting only on evidence: an error code, or a greeting.
import { isLoopback } from '../../../consensus/vocabulary/loopback.ts';
import { type Address, innermostCause, reasonOf, type Security } from './broker.ts';
import { type Greeting, readGreeting, type Transport } from './broker-greeting.ts';
import { BROKER_NAMES, type Target } from './broker-target.ts';

export const GENERAL_HINT = 'check the broker and its log';
const NOT_RUNNING = 'check that the broker runs, and its address';
const NO_ROUTE = 'check the address of the broker, that its host runs, and that no firewall blocks its port';
const NO_NAME = 'check that the name of the broker resolves on this host';

const NETWORK_HINTS: ReadonlyMap<string, string> = new Map([
  ['ECONNREFUSED', NOT_RUNNING],
  ['EHOSTUNREACH', NO_ROUTE],
  ['ENETUNREACH', NO_ROUTE],
  ['ENOTFOUND', NO_NAME],
  ['EAI_AGAIN', NO_NAME],
]);

/** The alerts with which a server rejects a client certificate, or its absence. */
const CERTIFICATE_ALERT = /alert (unknown ca|(bad|unsupported) certificate|certificate (required|unknown|expired|revoked))/;

export interface FailedConnection extends Security {
  readonly target: Target;
  readonly address: Address;
  readonly cause: unknown;
}

interface Client {
  readonly hasCertificate: boolean;
}

export type Diagnose = (failure: FailedConnection) => Promise<string>;

/** Never rejects. It may connect to the address again, twice at most. */
export async function diagnose(failure: FailedConnection): Promise<string> {
  const { target, address, tls, cause } = failure;
  const evident = evidentHint(cause, clientOf(failure));
  if (evident !== undefined) return evident;
  const greet = (transport: Transport) => readGreeting({ broker: target.broker, address, transport, tls });
  const configured = transportOf(target);
  const greeting = await greet(configured);
  const hint = hintFromGreeting(greeting, failure);
  if (hint !== undefined) return hint;
  // A server that has greeted or completed a handshake has the configured transport.
  if (!greeting.isSecured && greeting.upgrade === 'none') {
    const mismatch = configured === 'tls' ? plaintextHint(await greet('plaintext'), failure) : tlsHint(await greet('tls'), target);
    if (mismatch !== undefined) return mismatch;
  }
  if (greeting.outcome === 'silent') return 'the broker accepts connections but does not respond: check whether it is frozen or overloaded';
  if (greeting.outcome === 'foreign') return `the server at this address is not ${BROKER_NAMES[target.broker]}: check the port in --to`;
  return `${GENERAL_HINT}, and any proxy before it`;
}

/** The hint for an error that identifies its cause by itself. */
export function evidentHint(cause: unknown, client: Client): string | undefined {
  const reason = reasonOf(cause);
  if (CERTIFICATE_ALERT.test(reason)) return clientCertificateHint(client);
  if (/altnames/.test(reason)) return "connect to a name or address that the broker's certificate has, or issue one that has this one";
  if (/certificate (has expired|is not yet valid)/.test(reason)) return "renew the broker's certificate, or correct the clock";
  if (isUntrusted(cause)) return "give --broker-ca the authority of the broker's certificate";
  return NETWORK_HINTS.get(codeOf(cause));
}

/** No server was reached. */
export function isUnreachable(cause: unknown): boolean {
  return NETWORK_HINTS.has(codeOf(cause));
}

function codeOf(cause: unknown): string {
  const inner = innermostCause(cause);
  return inner instanceof Error && 'code' in inner ? String(inner.code) : '';
}

function isUntrusted(cause: unknown): boolean {
  return /CERT|UNABLE_TO_VERIFY/.test(codeOf(cause));
}

function transportOf(target: Target): Transport {
  if (!target.usesTls) return 'plaintext';
  return target.broker === 'nats' && !target.isTlsFirst ? 'upgrade' : 'tls';
}

/** Interprets a greeting over the configured transport. */
function hintFromGreeting(greeting: Greeting, failure: FailedConnection): string | undefined {
  const { target, credentials } = failure;
  const { outcome, error } = greeting;
  if (outcome === 'unconnected') return NO_ROUTE;
  if (outcome === 'no-tls') return withoutTlsHint(failure);
  if (outcome === 'greeted') {
    if (greeting.upgrade === 'required' && !target.usesTls) return 'the server requires TLS: add --broker-ca';
    // Kafka closes the connection at the first other request of a client that has not authenticated.
    const mayNeedSasl = target.broker === 'kafka' && credentials === undefined && /closed/i.test(reasonOf(failure.cause));
    return mayNeedSasl ? `${GENERAL_HINT}. If it requires SASL, add --credentials-file` : GENERAL_HINT;
  }
  if (outcome !== 'failed') return undefined;
  // Some servers close the connection without an alert.
  if (greeting.isCertificateRequested) return clientCertificateHint(clientOf(failure));
  // TLS 1.2 has no alert for a missing certificate.
  if (/alert handshake failure/.test(reasonOf(error)))
    return 'the broker refused the TLS handshake: check whether it requires --broker-certificate, and its cipher suites';
  return evidentHint(error, clientOf(failure));
}

function clientOf({ tls }: Security): Client {
  return { hasCertificate: tls?.cert !== undefined };
}

function clientCertificateHint({ hasCertificate }: Client): string {
  return !hasCertificate
    ? 'the broker requests a client certificate: add --broker-certificate and --broker-key'
    : 'check that --broker-certificate has not expired, and that the broker trusts its authority';
}

/** Interprets a greeting in plaintext, after one that began with TLS has failed. */
function plaintextHint({ outcome, upgrade }: Greeting, failure: FailedConnection): string | undefined {
  if (outcome !== 'greeted') return undefined;
  return upgrade !== 'none' ? 'the server sends its greeting before the TLS handshake: remove --tls-first' : withoutTlsHint(failure);
}

/** Interprets a greeting that began with TLS, after one that began in plaintext has failed. */
function tlsHint({ isSecured, error }: Greeting, { broker, usesTls }: Target): string | undefined {
  if (!isSecured && !isUntrusted(error) && !/ alert /.test(reasonOf(error))) return undefined;
  if (broker === 'nats') return `the server expects TLS before its greeting: add --tls-first${usesTls ? '' : ' and --broker-ca'}`;
  return `the broker requires TLS: ${broker === 'rabbitmq' ? 'use amqps://' : 'add --broker-ca'}`;
}

function withoutTlsHint({ target, tls }: FailedConnection): string {
  const steps = [
    target.broker === 'rabbitmq' && 'use amqp://',
    target.broker === 'nats' && target.isTlsFirst && 'remove --tls-first',
    tls?.ca !== undefined && 'remove --broker-ca',
    tls?.cert !== undefined && 'remove --broker-certificate with --broker-key',
    !target.allowsPlaintext && !target.addresses.every(({ host }) => isLoopback(host)) && 'add --allow-plaintext',
  ];
  return `this port of the broker responds in plaintext: use a port with TLS, or ${steps.filter(Boolean).join(' and ')}`;
}
