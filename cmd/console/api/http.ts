// Sends requests to the gateway. Paths are relative (`v1/status`), so the console also works under a path prefix.
import { storedToken, UNAUTHENTICATED_EVENT } from './session.ts';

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

/** Whether the same request may succeed later. */
export function isTransient({ status }: ProblemDocument): boolean {
  return status === 0 || status === 429 || status >= 500;
}

/** Resolves with a successful response. Rejects with an `ApiError` for any other. */
export async function request(path: string, signal?: AbortSignal, headers: Readonly<Record<string, string>> = {}): Promise<Response> {
  const token = storedToken();
  const authorization = token === null ? {} : { Authorization: `Bearer ${token}` };
  const response = await fetch(path, { signal: signal ?? null, cache: 'no-store', headers: { ...headers, ...authorization } });
  if (response.ok) return response;
  const { status } = response;
  if (status === 401 && token === storedToken()) dispatchEvent(new Event(UNAUTHENTICATED_EVENT));
  // A proxy in front of the gateway may respond with HTML.
  const body: Partial<ProblemDocument> | null = await response.json().catch(() => null);
  throw new ApiError({
    status,
    code: body?.code ?? `HTTP_${status}`,
    detail: body?.detail ?? `The request failed with status ${status}`,
    hint: body?.hint,
    offset: body?.offset,
  });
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
