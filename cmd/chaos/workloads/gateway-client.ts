// The HTTP client of a chaos run. It shares no code with the gateway, never retries by itself, and is the only place
// that maps HTTP responses to outcomes.
import { Agent as HttpAgent, request as httpRequest, type IncomingMessage } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { text } from 'node:stream/consumers';
import { createSecureContext } from 'node:tls';
import { z } from 'zod';
import type { Call } from '../record/calls.ts';
import { parseJson } from '../record/read-run.ts';

/** The pause before a retry if there is no `Retry-After`, as after a connection failure. */
export const BACKOFF_MS = 100;

export interface GatewayAddress {
  /** The load balancer in front of the gateways. */
  readonly url: string;
  /** Set for HTTPS: the certificate of the CA, and a bearer token. */
  readonly credentials?: { readonly ca: string; readonly token: string };
}

export interface GatewayRequest {
  readonly method: 'GET' | 'POST';
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: object;
}

/** The fields of a line of the history that every response determines. */
type Result = Pick<Call, 'outcome' | 'status' | 'error'>;

export interface Attempt<Fields> {
  readonly result: Result | (Result & Fields);
  /** Set if the client should send the request again. */
  readonly retryAfterMs?: number;
}

const problemSchema = z.object({
  code: z.string(),
  outcome: z.enum(['none', 'unknown']),
  reason: z.string().nullish(),
  offset: z.int().positive().optional(),
  duplicate: z.boolean().optional(),
});

export class GatewayClient {
  readonly #address: GatewayAddress;
  /** Idle connections do not keep the process alive. Using them in turn spreads the requests over the gateways. */
  readonly #agent: HttpAgent;

  constructor(address: GatewayAddress) {
    this.#address = address;
    const options = { keepAlive: true, scheduling: 'fifo' } as const;
    const secureContext = address.credentials && createSecureContext({ ca: address.credentials.ca });
    this.#agent = secureContext === undefined ? new HttpAgent(options) : new HttpsAgent({ ...options, secureContext });
  }

  /** Resolves when the headers of the response have arrived. `signal` also interrupts its body. */
  open({ method, path, headers, body }: GatewayRequest, signal: AbortSignal): Promise<IncomingMessage> {
    const { url, credentials } = this.#address;
    const all = {
      ...headers,
      ...(body !== undefined && { 'content-type': 'application/json' }),
      ...(credentials !== undefined && { authorization: `Bearer ${credentials.token}` }),
    };
    return new Promise((resolve, reject) => {
      httpRequest(`${url}${path}`, { method, headers: all, agent: this.#agent, signal }, resolve)
        .on('error', reject)
        .end(body && JSON.stringify(body));
    });
  }

  /** Sends the request once. `schema` turns the body of a 200 response into the fields of the history. */
  async attempt<Fields>(request: GatewayRequest, schema: z.ZodType<Fields>, signal: AbortSignal): Promise<Attempt<Fields>> {
    let response: IncomingMessage;
    let body: string;
    try {
      response = await this.open(request, signal);
      body = await text(response);
    } catch (error) {
      return { result: unansweredResult(error, signal), retryAfterMs: BACKOFF_MS };
    }
    const { statusCode: status = 0, headers } = response;
    if (status === 200) {
      const parsed = parseJson(body, schema);
      return { result: 'value' in parsed ? { outcome: 'ok', status, ...parsed.value } : invalidResult(status) };
    }
    const result = problemResult(status, body);
    if (status !== 429 && status < 500) return { result };
    // A gateway cannot know about attempts through other gateways, so it must never deny the effect of such a write.
    if (status >= 500 && request.method === 'POST' && result.outcome !== 'unknown') return { result: invalidResult(status) };
    return { result, retryAfterMs: Number(headers['retry-after']) * 1000 || BACKOFF_MS };
  }
}

export function unansweredResult(error: unknown, signal: AbortSignal): Result {
  return { outcome: 'unknown', status: 0, error: signal.aborted ? 'ABORTED' : ((error as NodeJS.ErrnoException).code ?? 'ECONNRESET') };
}

/** Records the `outcome` that the problem document states, so that the checker judges that claim. */
export function problemResult(status: number, body: string): Result {
  const parsed = parseJson(body, problemSchema);
  if (!('value' in parsed)) return invalidResult(status);
  const { code: error, outcome, reason, offset, duplicate } = parsed.value;
  if (outcome === 'unknown') return { outcome: 'unknown', status, error };
  if (error !== 'DECLINED') return { outcome: 'refused', status, error };
  if (typeof reason !== 'string') return invalidResult(status);
  const decline = { reason, offset, ...(duplicate === true && { duplicate }) };
  return { outcome: 'declined', status, error, ...decline };
}

/** A response that violates the API. The error code fails the run. */
export function invalidResult(status: number): Result {
  return { outcome: 'unknown', status, error: 'PROTOCOL' };
}
