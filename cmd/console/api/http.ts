// Sends requests to the gateway. Paths are relative (`v1/status`), so the console also works under a path prefix.
import { concurrencyLimit } from './concurrency-limit.ts';
import { storedToken } from './session.ts';

/** Dispatched on `window` when a request is refused, which may mean that the session has ended. */
export const REFUSED_EVENT = 'ledgerline:refused';

/** How long an aborted request may still wait for its response. oauth2-proxy allows a refresh the same time. */
export const ABORT_GRACE_MS = 2_000;

/**
 * A browser opens six connections to a host, and two are left for the polls and the live log. Further requests wait
 * here, because in the browser's queue an aborted one would use up its grace, and could still be sent.
 */
const inTurn = concurrencyLimit(4);

/** The fields of a problem document that the console uses. */
export interface ProblemDocument {
  /** The HTTP status, or 0 if there was no response. */
  readonly status: number;
  readonly code: string;
  readonly detail: string;
  readonly hint?: string | undefined;
  /** With COMPACTED, the first offset that is retained. */
  readonly offset?: number | undefined;
}

/** A request that failed. */
export class ApiError extends Error {
  override readonly name = 'ApiError';
  readonly problem: ProblemDocument;

  constructor(problem: ProblemDocument, options?: ErrorOptions) {
    super(problem.detail, options);
    this.problem = problem;
  }
}

export type Parameters = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>;

/** Appends a query string. An array repeats its parameter, and `undefined` and `''` are omitted. */
export function withQuery(path: string, parameters: Parameters): string {
  const query = new URLSearchParams();
  for (const [name, values] of Object.entries(parameters))
    for (const value of [values ?? ''].flat()) if (value !== '') query.append(name, String(value));
  return query.size === 0 ? path : `${path}?${query}`;
}

/** The problem to display for any error. */
export function problemOf(error: unknown): ProblemDocument {
  if (error instanceof ApiError) return error.problem;
  return {
    status: 0,
    code: 'NO_RESPONSE',
    detail: 'The gateway did not respond',
    hint: 'Check your network, and that the gateway is running',
  };
}

/** Whether the same request may succeed later. After a 401, either a proxy renews the token or the view is closed. */
export function isTransient({ status }: ProblemDocument): boolean {
  return status === 0 || status === 401 || status === 429 || status >= 500;
}

/** Resolves with any response. A redirect is not followed, because it leads to the sign-in page of another origin. */
export async function send(path: string, signal?: AbortSignal, headers: Readonly<Record<string, string>> = {}): Promise<Response> {
  const token = storedToken();
  const authorization = token === null ? {} : { Authorization: `Bearer ${token}` };
  // With this type, oauth2-proxy responds with 401 instead of starting a sign-in, which would break one in another tab.
  const all = { Accept: 'application/json, */*', ...headers, ...authorization };
  const options = { cache: 'no-store', redirect: 'manual', headers: all } as const;
  return signal === undefined ? fetch(path, options) : fetchWithGrace(path, options, signal);
}

/**
 * Delays an abort until the response starts. A sign-on proxy may be redeeming a single-use refresh token for this
 * request. If the connection closed, the proxy would lose the new token, and with it the session.
 */
async function fetchWithGrace(path: string, options: RequestInit, signal: AbortSignal): Promise<Response> {
  signal.throwIfAborted();
  const connection = new AbortController();
  const abortLater = () => setTimeout(() => connection.abort(), ABORT_GRACE_MS);
  signal.addEventListener('abort', abortLater);
  const response = await fetch(path, { ...options, signal: connection.signal }).finally(() =>
    signal.removeEventListener('abort', abortLater),
  );
  if (signal.aborted) connection.abort();
  signal.throwIfAborted();
  return response.body === null ? response : new Response(response.body.pipeThrough(new TransformStream(), { signal }), response);
}

/** The problem of an unsuccessful response. A proxy may respond with HTML, or redirect after a session has ended. */
export async function readProblem(response: Response): Promise<ProblemDocument> {
  const status = response.type === 'opaqueredirect' ? 401 : response.status;
  const body: Partial<ProblemDocument> | null = await response.json().catch(() => null);
  return { ...body, status, code: body?.code ?? `HTTP_${status}`, detail: body?.detail ?? `The request failed with status ${status}` };
}

export function isRefusal({ status }: ProblemDocument): boolean {
  return status === 401 || status === 403;
}

/** Resolves with a successful response. Rejects with an `ApiError` for any other. */
export async function request(path: string, signal?: AbortSignal, headers: Readonly<Record<string, string>> = {}): Promise<Response> {
  return successful(await inTurn(signal ?? new AbortController().signal, () => send(path, signal, headers)));
}

/** Like `getJson`, but does not wait behind the requests of views, so that slow reads cannot hide an outage. */
export async function pollJson<T>(path: string, signal: AbortSignal): Promise<T> {
  return (await successful(await send(path, signal))).json();
}

async function successful(response: Response): Promise<Response> {
  if (response.ok) return response;
  const problem = await readProblem(response);
  if (isRefusal(problem)) dispatchEvent(new Event(REFUSED_EVENT));
  throw new ApiError(problem);
}

/** For `catch`: resolves with `undefined` after a problem with one of these codes, and rethrows any other. */
export function ignoring(...codes: readonly string[]): (error: unknown) => undefined {
  return (error) => {
    if (!codes.includes(problemOf(error).code)) throw error;
  };
}

export async function getJson<T>(path: string, signal?: AbortSignal): Promise<T> {
  return (await request(path, signal)).json();
}
