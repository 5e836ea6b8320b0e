// An HTTP client for tests of the gateway's guards. Unlike `fetch`, it can set `Host` and `Origin`, present a client
// certificate, and report whether a connection was reused. It never retries.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import http, { type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import https from 'node:https';
import { buffer } from 'node:stream/consumers';

export interface HttpCredentials {
  /** The paths of PEM files. */
  readonly ca?: string;
  readonly certificate?: string;
  readonly key?: string;
  readonly token?: string;
}

/** Idle connections close before the gateway's 72 s, so that no request races with that close. */
const KEEP_ALIVE = { keepAlive: true, timeout: 60_000 };

type Headers = Readonly<Record<string, string>>;

export interface HttpResult {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: Buffer;
  /** Empty unless the response is JSON. */
  readonly json: Readonly<Record<string, unknown>>;
  readonly isReused: boolean;
}

export class HttpClient {
  readonly #base: string;
  readonly #agent: http.Agent;
  readonly #headers: Headers;

  constructor(base: string, { ca, certificate, key, token }: HttpCredentials = {}) {
    const read = (path: string | undefined) => (path === undefined ? undefined : readFileSync(path));
    const tls = { ca: read(ca), cert: read(certificate), key: read(key), servername: 'localhost' };
    this.#base = base;
    this.#agent = base.startsWith('https:') ? new https.Agent({ ...KEEP_ALIVE, ...tls }) : new http.Agent(KEEP_ALIVE);
    this.#headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  }

  get(path: string, headers: Headers = {}): Promise<HttpResult> {
    return this.send('GET', path, { headers });
  }

  post(path: string, body: unknown, headers: Headers = {}): Promise<HttpResult> {
    return this.send('POST', path, { body: JSON.stringify(body), headers: { 'content-type': 'application/json', ...headers } });
  }

  async send(method: string, path: string, options: { readonly body?: string; readonly headers: Headers }): Promise<HttpResult> {
    const { response, isReused } = await this.#request(method, path, options);
    const { statusCode: status = 0, headers } = response;
    const bytes = await buffer(response);
    const isJson = method !== 'HEAD' && headers['content-type']?.includes('json');
    return { status, headers, bytes, json: isJson ? JSON.parse(String(bytes)) : {}, isReused };
  }

  /** Opens a stream. `ended` resolves with its text when it ends or its connection closes. */
  async open(path: string): Promise<{ readonly response: IncomingMessage; readonly ended: Promise<string> }> {
    const { response } = await this.#request('GET', path, { headers: {} });
    let text = '';
    response.setEncoding('utf8').on('data', (chunk: string) => {
      text += chunk;
    });
    return { response, ended: new Promise((resolve) => response.once('close', () => resolve(text))) };
  }

  async #request(method: string, path: string, { body, headers }: { readonly body?: string; readonly headers: Headers }) {
    const options = { method, agent: this.#agent, headers: { ...this.#headers, ...headers } };
    const request = (this.#base.startsWith('https:') ? https : http).request(`${this.#base}${path}`, options).end(body);
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    // A later reset of the connection ends the response.
    request.on('error', () => undefined);
    return { response, isReused: request.reusedSocket };
  }
}
