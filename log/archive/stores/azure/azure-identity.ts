// The access tokens of a managed identity or a workload identity. This module is loaded only if the configuration
// selects one. The library reads the address of a managed identity's service from `process.env`, once per process:
// `AZURE_POD_IDENTITY_AUTHORITY_HOST`, `IDENTITY_ENDPOINT` or `MSI_ENDPOINT`, and otherwise the metadata service.

import type { Agent } from 'node:http';
import { type AccessToken, ClientAssertionCredential, ManagedIdentityCredential, type TokenCredential } from '@azure/identity';
import { messageOf } from '../../../../consensus/vocabulary/message-of.ts';
import { readTextFile } from '../../../disk/text-file.ts';
import { agentsOf } from '../http-agents.ts';
import { TokenCache, type TokenPolicy } from '../token-cache.ts';
import { pipelineOptionsFor } from './azure-pipeline.ts';
import type { Identity } from './azure-settings.ts';

const SCOPE = 'https://storage.azure.com/.default';
/** Two attempts fit in the time that the connection waits for credentials. */
const REQUEST_TIMEOUT_MS = 6000;
/** The library returns the token from its cache until this long before the expiry. */
const RENEWAL_MS = 5 * 60_000;
/** The pause between renewals while a token is still usable. The metadata service throttles its callers. */
const RENEWAL_PAUSE_MS = 20_000;

export const AZURE_TOKEN_POLICY: TokenPolicy = {
  usableMsMin: 30_000,
  renewAtMs: ({ expiresAtMs, refreshAtMs = expiresAtMs }, nowMs) =>
    Math.max(Math.min(refreshAtMs, expiresAtMs - RENEWAL_MS), nowMs + RENEWAL_PAUSE_MS),
  failurePauseMs: RENEWAL_PAUSE_MS,
  // Each request has its own timeout.
  attemptMs: undefined,
  attemptsMax: 2,
  backoffMs: 0,
  // The connection retries a failure to obtain credentials only under a retry policy.
  isRetryable: () => true,
};

export interface TokenCredentials {
  readonly kind: 'token';
  readonly token: string;
}

/** Makes no request. */
export function tokensOf(identity: Identity): TokenCache<TokenCredentials> {
  return new TokenCache<TokenCredentials>(
    {
      async fetchToken() {
        const { token, expiresOnTimestamp, refreshAfterTimestamp } = await requestToken(identity);
        return { value: { kind: 'token', token }, expiresAtMs: expiresOnTimestamp, refreshAtMs: refreshAfterTimestamp };
      },
    },
    AZURE_TOKEN_POLICY,
  );
}

async function requestToken(identity: Identity): Promise<AccessToken> {
  if (identity.kind === 'managed') {
    const { clientId } = identity;
    // The service is on the machine, so no proxy applies. The library keeps its first agent for the whole process.
    const options = pipelineOptionsFor(withTimeout(agentsOf(undefined, {}).httpAgent));
    return tokenOf(new ManagedIdentityCredential({ ...options, ...(clientId !== undefined && { clientId }) }), 'the metadata service');
  }
  const { tenantId, clientId, tokenFile, authorityHost, proxy } = identity;
  // Kubernetes rotates the file.
  const assertion = await readTextFile(tokenFile).then(
    (text) => text.trim(),
    (error: unknown) => Promise.reject(new Error(`cannot read AZURE_FEDERATED_TOKEN_FILE: ${messageOf(error)}`)),
  );
  if (assertion === '') throw new Error('the file in AZURE_FEDERATED_TOKEN_FILE is empty');
  const agent = withTimeout(agentsOf(proxy, {}).httpsAgent);
  // Instance discovery would contact the public cloud's authority, even if another is configured.
  const options = { ...pipelineOptionsFor(agent), authorityHost, disableInstanceDiscovery: true };
  const credential = new ClientAssertionCredential(tenantId, clientId, async () => assertion, options);
  return tokenOf(credential, `the tenant ${tenantId} at ${authorityHost}`).catch((error: unknown) => {
    throw new Error(messageOf(error).replaceAll(assertion, '[redacted]'));
  });
}

async function tokenOf(credential: TokenCredential, service: string): Promise<AccessToken> {
  const token = await credential.getToken(SCOPE).catch((error: unknown) => {
    // The library replaces the cause of these errors with a link.
    const isUnanswered = /network_error|endpoints_resolution_error/.test(messageOf(error));
    throw isUnanswered ? new Error(`${service} is unreachable, or its response is late or invalid`) : error;
  });
  if (token === null) throw new Error(`${service} returned no token`);
  return token;
}

/** The library cannot abort the request for a managed identity's token. Each request has a connection of its own. */
function withTimeout(agent: Agent): Agent {
  const connect = agent.createConnection.bind(agent);
  agent.createConnection = (options, done) => connect({ ...options, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) }, done);
  return agent;
}
