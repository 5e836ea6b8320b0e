// The receiver of a webhook: checks its URL, and makes one attempt to deliver an event. The consumer does the retries.
// No message has the credentials, path or query of the URL, any of which may be a secret.
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { VERSION } from '../../../rpc/version.ts';
import { isLoopback, parseAuthority } from '../../gateway/hosts.ts';
import { usageError } from '../../shared/exit.ts';
import { signedHeaders } from './secrets.ts';

/** The lowest timeout that Standard Webhooks recommends. */
const RESPONSE_MS = 15_000;
/** After a stop, a request in flight may still succeed for this long, which avoids its repetition. */
const STOPPING_MS = 3_000;
/** Reading a response to its end keeps the connection reusable. A longer one is cancelled. */
const RESPONSE_BYTES_MAX = 64 * 1024;
/** A mistaken `Retry-After`, such as one in milliseconds, must not pause deliveries for days. */
const RETRY_AFTER_MS_MAX = 3_600_000;
const HEADERS = { 'content-type': 'application/json', 'user-agent': `ledgerline/${VERSION}` };

/** The receiver has responded with 410, which asks the sender to stop. */
export class Gone extends Error {}

/** Parses `--to`. Throws a usage error. */
export async function parseDestination(text: string, { allowHttp }: { readonly allowHttp: boolean }): Promise<URL> {
  if (!/^https?:\/\//i.test(text) || !URL.canParse(text)) throw usageError('--to is not an HTTP URL', 'write --to https://HOST/PATH');
  const url = new URL(text);
  if (url.username !== '' || url.password !== '')
    throw usageError('--to has a user name or password', 'remove them: the receiver authenticates a request by its signature');
  if (url.protocol === 'http:' && !allowHttp && !isLoopback(parseAuthority(url.host)?.host ?? ''))
    throw usageError('--to has no TLS, so transactions would cross the network unencrypted', 'use https://, or add --allow-http');
  if (await isBlockedPort(url))
    throw usageError(`--to has the port ${url.port}, which the Fetch standard blocks`, 'move the receiver to another port');
  return url;
}

/** `fetch` checks the port before it calls the dispatcher, and this dispatcher sends nothing. */
async function isBlockedPort(url: URL): Promise<boolean> {
  const dispatch = (): never => {
    throw new Error('the port is allowed');
  };
  return (await fetch(url, { dispatcher: { dispatch } as never }).catch(reasonOf)) === 'bad port';
}

export class Destination {
  readonly #url: URL;
  readonly #keys: readonly Buffer[];
  /** No request starts before this `performance.now()`. */
  #pausedUntil = 0;

  constructor(url: URL, keys: readonly Buffer[]) {
    this.#url = url;
    this.#keys = keys;
  }

  /** Resolves only after a 2xx. Rejects with `Gone`, or with an error that names the status or the network failure. */
  async deliver(event: { readonly id: string; readonly body: string }, signal: AbortSignal): Promise<void> {
    while (performance.now() < this.#pausedUntil) await sleep(Math.ceil(this.#pausedUntil - performance.now()), undefined, { signal });
    signal.throwIfAborted();
    // Not `AbortSignal.any`: in Node.js 20, each call of it leaks memory for as long as `signal` lives.
    const request = new AbortController();
    const abortAfter = (ms: number, why: string) => setTimeout(() => request.abort(new Error(why)), ms);
    const timers = [abortAfter(RESPONSE_MS, `no response within ${RESPONSE_MS} ms`)];
    const onStop = (): void => void timers.push(abortAfter(STOPPING_MS, 'the webhook is stopping'));
    signal.addEventListener('abort', onStop);
    try {
      const headers = { ...HEADERS, ...signedHeaders(this.#keys, event) };
      const options = { method: 'POST', headers, body: event.body, redirect: 'manual', signal: request.signal } as const;
      const response = await fetch(this.#url, options).catch((cause: unknown) => {
        throw new Error(reasonOf(cause), { cause });
      });
      const failure = response.ok ? undefined : this.#handleFailure(response);
      await discardBody(response);
      if (failure !== undefined) throw failure;
    } finally {
      for (const timer of timers) clearTimeout(timer);
      signal.removeEventListener('abort', onStop);
    }
  }

  #handleFailure({ status, headers }: Response): Error {
    const message = `the receiver responded with ${status}`;
    if (status === 410) return new Gone(message);
    const pauseMs = retryAfterMs(headers.get('retry-after') ?? '', Date.now());
    this.#pausedUntil = Math.max(this.#pausedUntil, performance.now() + pauseMs);
    const redirect = status >= 300 && status < 400 ? ', and redirects are not followed' : '';
    return new Error(`${message}${redirect}${pauseMs > 0 ? `; pausing for ${Math.ceil(pauseMs / 1000)} s, as Retry-After asks` : ''}`);
  }
}

/** Parses seconds or an HTTP date (RFC 9110 §10.2.3). Returns 0 for anything else. */
export function retryAfterMs(value: string, now: number): number {
  if (/^\d+(?:\.\d+)?$/.test(value)) return Math.min(Number(value) * 1000, RETRY_AFTER_MS_MAX);
  // Every form of the date starts with the weekday and is in GMT, but that of `asctime` omits the zone.
  const date = /^[A-Z][a-z]{2}/.test(value) ? Date.parse(value.replace(/(?<=:\d\d \d{4})$/, ' GMT')) : Number.NaN;
  return date > now ? Math.min(date - now, RETRY_AFTER_MS_MAX) : 0;
}

/** The status has already decided the outcome, so a failure to read changes nothing. */
async function discardBody({ body }: Response): Promise<void> {
  let bytes = 0;
  try {
    for await (const chunk of body ?? []) {
      bytes += chunk.length;
      if (bytes > RESPONSE_BYTES_MAX) return;
    }
  } catch {
    // The connection is closed.
  }
}

/** `fetch` reports every network failure as `fetch failed`, with the reason in `cause`. */
function reasonOf(error: unknown): string {
  const cause = (error instanceof Error && error.cause) || error;
  // A host with several addresses fails with one error for each.
  return messageOf(cause instanceof AggregateError ? cause.errors[0] : cause).trim() || messageOf(error);
}
