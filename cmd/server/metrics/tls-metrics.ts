// The TLS metrics: the expiry of this node's chain and of its clients' chains, refusals, and the state of the CRLs.
import type { Registry } from 'prom-client';
import type { ClientCertificate } from '../../../rpc/tls/client-certificates.ts';
import { metricFactory } from './metric-tables.ts';

export interface TlsMetricSource {
  /** True if the ports require a certificate or are unreachable from other machines. */
  readonly isProtected: boolean;
  /** The earliest expiry in this node's chain, as Unix time in milliseconds. `undefined` without TLS. */
  readonly certificateExpiry: () => number | undefined;
  /** A certificate of this node's chain is due for renewal. */
  readonly expiresSoon: () => boolean;
  readonly clientCertificates?: () => readonly ClientCertificate[];
  /** The number of connections that were refused because of their certificate. */
  readonly certificateRefusals?: () => number;
  /** The CRL file, or a CRL in it, cannot be used. */
  readonly hasCrlFault?: () => boolean;
}

/** Registers the metrics, and returns the function that updates them. */
export function tlsMetrics(registry: Registry): (protection: TlsMetricSource) => void {
  const { gauge, counter } = metricFactory(registry);
  const unprotected = gauge('ledgerline_unprotected', '1 if other machines need no certificate to read and write on this node, else 0.');
  const expires = gauge(
    'ledgerline_certificate_expires_timestamp_seconds',
    'The earliest expiry in the certificate chain of this node; 0 without TLS.',
  );
  const expiresSoonGauge = gauge(
    'ledgerline_certificate_ends_soon',
    '1 if a certificate in the chain of this node has less than a fifth of its lifetime and less than 30 days left, else 0.',
  );
  const clientExpires = gauge(
    'ledgerline_client_certificate_expires_timestamp_seconds',
    'The earliest expiry in the certificate chain of each client that was connected in the last 25 hours.',
    'client',
  );
  const clientExpiresSoonGauge = gauge(
    'ledgerline_client_cert_ends_soon',
    '1 if the chain of this client is due for renewal, else 0.',
    'client',
  );
  const crlUnusable = gauge('ledgerline_crl_unusable', '1 if the CRL file, or a CRL in it, cannot be used, else 0.');
  const refusals = counter(
    'ledgerline_certificate_refusals_total',
    'Connections that this node refused because the certificate was missing, expired, revoked or untrusted, or had no role.',
  );
  return (protection) => {
    unprotected.set(Number(!protection.isProtected));
    expires.set((protection.certificateExpiry() ?? 0) / 1000);
    expiresSoonGauge.set(Number(protection.expiresSoon()));
    crlUnusable.set(Number(protection.hasCrlFault?.() ?? false));
    for (const metric of [refusals, clientExpires, clientExpiresSoonGauge]) metric.reset();
    refusals.inc(protection.certificateRefusals?.() ?? 0);
    for (const { name: client, expiresAt, expiresSoon } of protection.clientCertificates?.() ?? []) {
      clientExpires.set({ client }, expiresAt / 1000);
      clientExpiresSoonGauge.set({ client }, Number(expiresSoon));
    }
  };
}
