// Sends S3 requests with timeouts and retries. The SDK's own retries are off, because they cover neither a response
// body that breaks off nor a streamed request body.
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { S3Client, type S3ClientConfig } from '@aws-sdk/client-s3';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { type Agents, agentsOf } from './http-agents.ts';
import { type RetryPolicy, StoreError } from './object-store.ts';
import { type Failure, failureOf, isOutage, isTransient, nextStepOf, S3Error } from './s3-failures.ts';
import { SILENT_LOGGER } from './s3-logger.ts';
import type { Credentials, S3Settings } from './s3-settings.ts';

/** An attempt is abandoned after this long without progress, so that a retry meets the recovery point objective. */
const IDLE_MS = 2500;
/** The timeout doubles after each timeout, and adapts to a slow store, but never exceeds this. */
const IDLE_MS_MAX = 120_000;
/** The time that a store may take to make an upload durable, in addition to the usual timeout. */
const STORE_MS_PER_BYTE = 250 / 2 ** 20;
/** The duration of a smaller upload reflects latency, not bandwidth. */
const MEASURED_BYTES_MIN = 128 << 10;
const ATTEMPTS_MAX = 5;
const TIMEOUTS_MAX = 3;
/** The longest delay before the first retry. It doubles with each attempt. */
const BACKOFF_MS = 100;
const BACKOFF_MS_MAX = 10_000;
const CREDENTIALS_TIMEOUT_MS = 15_000;
const SOCKETS_MAX = 64;
const DETAIL_LENGTH_MAX = 300;
const TIMED_OUT = 'Timeout';

export interface Attempt {
  readonly client: S3Client;
  /** The second argument of `client.send`. */
  readonly options: { readonly abortSignal: AbortSignal };
  /** Restarts the timeout. Call it whenever bytes are sent or received. */
  progress(): void;
}

export interface RequestOptions {
  /** For error messages, such as "read s3://bucket/archive.json". */
  readonly action: string;
  /** Added to the timeout of a request that takes the store longer. */
  readonly extraMs?: number;
  /** The size of an upload, which extends its timeout. */
  readonly bodyBytes?: number;
  /** Also overrides the retry policy. */
  readonly attemptsMax?: number;
  /** Disables the retry after a 409. */
  readonly isConflictFinal?: boolean;
}

/** Settles like `work`, or rejects as soon as the signal is aborted. */
function orAbort<T>(work: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
    work.then(resolve, reject);
  });
}

/** On Node.js 20, the first client prints a deprecation warning unless this variable is set. */
function quietClient(config: S3ClientConfig): S3Client {
  const variable = 'AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED';
  const before = process.env[variable];
  process.env[variable] = 'true';
  try {
    return new S3Client(config);
  } finally {
    if (before === undefined) delete process.env[variable];
    else process.env[variable] = before;
  }
}

export class S3Connection {
  readonly #settings: S3Settings;
  readonly #client: S3Client;
  readonly #agents: Agents;
  readonly #closed = new AbortController();
  readonly #retry: RetryPolicy | undefined;
  #hasResponded = false;
  #credentials: Credentials | undefined;
  /** The longest wait in recent successful requests. It decays with each one. */
  #slowestMs = 0;
  /** The pace of the last large upload. Socket buffers can take a whole body at once, which hides its progress. */
  #uploadMsPerByte = 0;

  constructor(settings: S3Settings, retry: RetryPolicy | undefined) {
    this.#retry = retry;
    this.#settings = settings;
    setMaxListeners(0, this.#closed.signal);
    this.#agents = agentsOf(settings.proxy, { keepAlive: true, maxSockets: SOCKETS_MAX, ca: settings.ca }, this.#closed.signal);
    // The SDK reads every option that is omitted here from `process.env` or the shared config file.
    this.#client = quietClient({
      ...(settings.endpoint === undefined ? {} : { endpoint: settings.endpoint }),
      ignoreConfiguredEndpointUrls: true,
      region: settings.region,
      forcePathStyle: settings.isPathStyle,
      // The SDK does not cache credentials that are about to expire.
      credentials: async () => ({ ...defined(this.#credentials, 'the credentials'), expiration: new Date(Date.now() + 60_000) }),
      authSchemePreference: ['sigv4'],
      // The mode `auto` would query the instance metadata service.
      defaultsMode: 'standard',
      followRegionRedirects: false,
      useArnRegion: false,
      useDualstackEndpoint: false,
      useFipsEndpoint: false,
      disableS3ExpressSessionAuth: true,
      retryMode: 'standard',
      maxAttempts: 1,
      // Uploads carry Content-MD5 instead. Many compatible stores reject the default, a CRC in an aws-chunked trailer.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      expectContinueHeader: false,
      logger: SILENT_LOGGER,
      requestHandler: { ...this.#agents, logger: SILENT_LOGGER },
    });
  }

  /** Runs `send` until it succeeds, fails permanently or runs out of attempts. Rejects with `StoreError`. */
  async request<T>(request: RequestOptions, send: (attempt: Attempt) => Promise<T>): Promise<T> {
    const { action, bodyBytes = 0, attemptsMax = ATTEMPTS_MAX } = request;
    const extraMs = (request.extraMs ?? 0) + bodyBytes * Math.max(STORE_MS_PER_BYTE, 2 * this.#uploadMsPerByte);
    const retry = request.attemptsMax === undefined ? this.#retry : undefined;
    const retryUntil = performance.now() + (retry?.timeoutMs ?? 0);
    let timeouts = 0;
    for (let attempts = 1; ; attempts += 1) {
      await this.#refreshCredentials(action);
      const idleMs = Math.min(IDLE_MS_MAX, Math.max(IDLE_MS + extraMs, 2 * this.#slowestMs) * 2 ** timeouts);
      const startedAt = performance.now();
      const measure = (): void => {
        if (bodyBytes >= MEASURED_BYTES_MIN) this.#uploadMsPerByte = (performance.now() - startedAt) / bodyBytes;
      };
      try {
        const { result, waitedMs } = await this.#attempt(idleMs, send);
        this.#hasResponded = true;
        measure();
        this.#slowestMs = Math.max(waitedMs - extraMs, this.#slowestMs / 2);
        return result;
      } catch (error) {
        this.#checkOpen(action);
        const failure = failureOf(error);
        this.#hasResponded ||= failure.status !== undefined;
        if (failure.code === TIMED_OUT) {
          timeouts += 1;
          measure();
        }
        const isFinal = !isTransient(failure) || (failure.status === 409 && request.isConflictFinal === true);
        const isExhausted = attempts >= attemptsMax || timeouts >= TIMEOUTS_MAX;
        const isExtended = this.#hasResponded && isOutage(failure) && performance.now() < retryUntil;
        if (isFinal || (isExhausted && !isExtended)) throw this.#errorOf(action, failure);
        if (isExhausted) retry?.onRetry(this.#errorOf(action, failure));
      }
      const delayMs = Math.min(BACKOFF_MS_MAX, BACKOFF_MS * 2 ** (attempts - 1)) * (0.5 + Math.random() / 2);
      await sleep(delayMs, undefined, { signal: this.#closed.signal }).catch(() => undefined);
    }
  }

  close(): void {
    this.#closed.abort();
    this.#agents.httpAgent.destroy();
    this.#agents.httpsAgent.destroy();
  }

  #checkOpen(action: string): void {
    if (this.#closed.signal.aborted) throw new StoreError(`cannot ${action}: the store is closed`);
  }

  async #refreshCredentials(action: string): Promise<void> {
    this.#checkOpen(action);
    try {
      const { result } = await this.#attempt(CREDENTIALS_TIMEOUT_MS, () => this.#settings.credentials());
      this.#credentials = result;
    } catch (error) {
      this.#checkOpen(action);
      // A parser's message quotes its input, which here is a document with secrets.
      const detail = /JSON/.test(String(error)) ? 'the response is malformed' : this.#redact(failureOf(error).detail);
      throw new StoreError(`cannot ${action}: cannot obtain credentials: ${detail}`, {
        next: 'Check archive.credentials and the attached role',
      });
    }
    this.#checkOpen(action);
  }

  /** One timer covers DNS, connecting, TLS, sending, the first byte and the response body. */
  async #attempt<T>(idleMs: number, send: (attempt: Attempt) => Promise<T>): Promise<{ result: T; waitedMs: number }> {
    const controller = new AbortController();
    const abort = (): void => controller.abort();
    const timedOut = (): Error => Object.assign(new Error(`no response for ${Math.round(idleMs)} ms`), { code: TIMED_OUT });
    let timer: NodeJS.Timeout | undefined = setTimeout(() => controller.abort(timedOut()), idleMs);
    let progressAt = performance.now();
    let waitedMs = 0;
    const progress = (): void => {
      waitedMs = Math.max(waitedMs, performance.now() - progressAt);
      progressAt = performance.now();
      timer?.refresh();
    };
    this.#closed.signal.addEventListener('abort', abort);
    try {
      const result = await orAbort(
        send({ client: this.#client, options: { abortSignal: controller.signal }, progress }),
        controller.signal,
      );
      progress();
      return { result, waitedMs };
    } catch (error) {
      // Closes the connection if the store responded before it had read the whole request.
      abort();
      throw error;
    } finally {
      clearTimeout(timer);
      timer = undefined;
      this.#closed.signal.removeEventListener('abort', abort);
    }
  }

  #errorOf(action: string, failure: Failure): S3Error {
    const { code, status, detail } = failure;
    const { endpoint, region, proxy } = this.#settings;
    const where = `${endpoint ?? `S3 in ${region}`}${proxy === undefined ? '' : ` through the proxy ${proxy.origin}`}`;
    const what = status === undefined ? `the request to ${where} failed (${code})` : `${where} returned ${status} ${code}`;
    return new S3Error(`cannot ${action}: ${this.#redact(`${what}: ${detail}`)}`, { failure, next: nextStepOf(failure, this.#settings) });
  }

  /** A store's error message may quote the request. */
  #redact(text: string): string {
    const { accessKeyId, secretAccessKey, sessionToken } = this.#credentials ?? {};
    let redacted = text;
    for (const secret of [sessionToken, secretAccessKey, accessKeyId]) if (secret) redacted = redacted.replaceAll(secret, '[redacted]');
    return redacted
      .replace(/\p{Cc}/gu, ' ')
      .slice(0, DETAIL_LENGTH_MAX)
      .replace(/[.:\s]+$/, '');
  }
}
