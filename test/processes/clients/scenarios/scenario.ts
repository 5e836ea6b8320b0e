// The format of a scenario, and the parts that scenarios share.
// In every string, `@` stands for a prefix that is unique to the run. A string such as `<ca>` is a placeholder.
// The accounts `@bank` (without a minimum), `@shop` and `@empty` exist. Every payment must involve `@shop`.

type Fields = Readonly<Record<string, unknown>>;

/** What the proxy does with one attempt. */
export type Fault =
  /** Forwards it, with `limit` as the page size. */
  | { readonly kind: 'pass'; readonly limit?: number }
  /** Writes a valid token to `<token file>`, and applies `failure` or forwards the attempt unchanged. */
  | { readonly kind: 'rotate-token'; readonly failure?: Failure }
  /** Forwards it twice, and returns the second response. The other gateway gets `token`. */
  | { readonly kind: 'hidden-retry'; readonly token: string }
  /** Overwrites fields of the gateway's response, or of some results of a batch. */
  | { readonly kind: 'patch'; readonly fields: Fields; readonly item?: number | readonly number[] }
  /** Inserts a page without items into a list. */
  | { readonly kind: 'empty-page' }
  /** Forwards `count` events, and the next one without its last `missingBytes`. */
  | { readonly kind: 'events'; readonly count: number; readonly missingBytes: number; readonly ending: 'reset' | 'end' | 'silence' }
  | Failure;

/** A fault that replaces the response. With `isAfterCommit`, the gateway handles the request first. */
export type Failure = { readonly isAfterCommit?: boolean } & (
  | { readonly kind: 'reset' | 'silence' | 'cut-body' | 'stalled-body' | 'endless-body' }
  | { readonly kind: 'respond'; readonly status: number; readonly headers: Readonly<Record<string, string>>; readonly body: string }
);

/** The files to copy to `<ca file>`, `<certificate file>` and `<key file>`. Null deletes one. */
export type TlsFiles = Readonly<Partial<Record<'ca' | 'certificate' | 'key', string | null>>>;

export interface Step {
  /** Replaced before the call. */
  readonly files?: TlsFiles;
  readonly method: string;
  readonly key?: string;
  readonly args?: Fields;
  readonly partition?: number;
  readonly cancelAfterMs?: number;
  /** Makes this many calls at once, with numbered keys. */
  readonly copies?: number;
  /** The faults of the first attempts. All must occur. */
  readonly faults?: readonly Fault[];
  /** The fault of all later attempts. By default they pass, so a wrong retry changes the result. */
  readonly otherwise?: Fault;
  /** The gateway that must get all attempts. */
  readonly gateway?: number;
  /** The keys in each attempt of `transferMany`. By default, a batch must be repeated unchanged. */
  readonly sentKeys?: readonly (readonly string[])[];
  readonly attemptsMax?: number;
  readonly withinMs?: number;
  /** The expected fields of the result. A regular expression matches a field's text. */
  readonly value?: unknown;
  /** The expected fields of the error, and `text`, which is its message and hint. Without it, the call must succeed. */
  readonly error?: Fields;
}

export interface Scenario {
  readonly name: string;
  /** Overrides the arguments of `connect`: the proxy's URLs, an admin's token and a long deadline. */
  readonly settings?: Fields;
  /** The grant of `<scoped token>`. Only one scenario can have it. */
  readonly grant?: { readonly keyPrefix: string; readonly debit: string[]; readonly credit: string[]; readonly read: string[] };
  readonly files?: TlsFiles;
  readonly steps: readonly Step[];
  /** The number of transactions that moved money, if the results do not imply it. */
  readonly postings?: number;
}

export const LEG = { from: '@bank', to: '@shop', amount: '1200' };
export const PAY = { method: 'transfer', key: '@pay', args: LEG };
export const UNFUNDED = { ...LEG, from: '@empty' };
/** The `kind` of an error that does not settle a write. */
export const FAILED = /^(Error|Unsettled)$/;
export const POSITIVE = /^[1-9]\d*$/;
export const RESET_AFTER_COMMIT: Failure = { kind: 'reset', isAfterCommit: true };
/** The path to which the proxy redirects. */
export const LOGIN_PATH = '/login';

/** Payments of 1, 2, 3 and so on, with the keys `@1`, `@2`, `@3`. */
export function payments(count: number, fields: Fields = {}): Step[] {
  return Array.from({ length: count }, (_, at) => ({ ...PAY, key: `@${at + 1}`, args: { ...LEG, amount: `${at + 1}`, ...fields } }));
}

export function respond(status: number, body: unknown, headers: Readonly<Record<string, string>> = {}): Failure {
  const [type, text] = typeof body === 'string' ? ['text/html', body] : ['application/json', JSON.stringify(body)];
  return { kind: 'respond', status, headers: { 'content-type': type, ...headers }, body: text };
}

export function problemDocument(status: number, code: string): Fields {
  const outcome = status >= 500 ? 'unknown' : 'none';
  return { type: `urn:ledgerline:error:${code}`, title: code, status, detail: 'scripted', code, outcome, reason: null, hint: 'the hint' };
}

export function problem(status: number, code: string, headers: Readonly<Record<string, string>> = {}, fields: Fields = {}): Failure {
  return respond(status, { ...problemDocument(status, code), ...fields }, { 'content-type': 'application/problem+json', ...headers });
}

export function redirect(status: number): Failure {
  return respond(status, '', { location: LOGIN_PATH });
}
