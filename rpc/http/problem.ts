// The errors of the HTTP API, and their RFC 9457 problem documents. This file decides the status and the `outcome` that
// a caller sees: a 4xx never hides a write that may have committed, and a 5xx never claims that a write did not. A 4xx
// has an unknown outcome only for WOULD_DECLINE, and for a refused write that another gateway may have committed.

import { type ErrorCode, LedgerlineError } from '@ledgerline/client';
import { refusalOf } from '@ledgerline/client/internal';
import type { z } from 'zod';
import { withoutLongValues } from '#model/long-values.js';
import { bytesMember } from '../formats/bytes-text.ts';
import {
  CORRECT_REQUEST,
  type FailedRequest,
  gatewayHint,
  type HttpRefusal,
  httpHint,
  RETRY_READ,
  RETRY_WRITE,
  refusalHint,
} from './hints.ts';
import { declineFields, type ProblemDocument } from './response-schemas.ts';

export const PROBLEM_TYPE = 'application/problem+json';
/** The property of a decline that has the index of the failing element of `operations`. */
export const OPERATION_INDEX = Symbol('operation index');
const RETRY_AFTER_SECONDS = '1';

/** The status and the default hint of each code that the gateway itself reports. */
export const GATEWAY_CODES = {
  INVALID: [400, CORRECT_REQUEST],
  UNAUTHENTICATED: [401, 'send `Authorization: Bearer TOKEN`, or a client certificate'],
  FORBIDDEN: [403, 'use a token or a certificate with a higher role'],
  WRONG_ORIGIN: [403, 'call the gateway from a server, or from a page that the gateway serves'],
  NOT_FOUND: [404, 'check the id and the partition'],
  METHOD_NOT_ALLOWED: [405, 'use one of the methods in the header `Allow`'],
  REQUEST_TIMEOUT: [408, 'send the whole request without pausing'],
  TOO_LARGE: [413, 'split the request, or keep large data elsewhere and submit its digest'],
  URL_TOO_LONG: [414, 'an id has at most 256 bytes, and an idempotency key at most 64'],
  UNSUPPORTED_MEDIA_TYPE: [415, "add the header `Content-Type: application/json`; with curl, -H 'Content-Type: application/json'"],
  WRONG_HOST: [421, 'use a host name that the gateway is configured to serve'],
  RATE_LIMITED: [429, 'wait for `Retry-After`, then repeat the request with the same Idempotency-Key, if it has one'],
  TOO_MANY_STREAMS: [429, 'close another event stream or export, or poll `GET /v1/log`'],
  HEADERS_TOO_LARGE: [431, 'send a shorter URL or fewer headers'],
  INTERNAL: [500, 'repeat the request. If it fails again, report the error in the log of the gateway'],
  SHUTTING_DOWN: [503, 'repeat the request, which another gateway can serve'],
  UNAVAILABLE: [503, RETRY_READ],
} as const satisfies Record<string, readonly [number, string]>;

export type ProblemCode = keyof typeof GATEWAY_CODES;

/** The status of an SDK error whose outcome is `none`. Any other code gives 503. */
const SDK_STATUSES: Partial<Record<ErrorCode, number>> = {
  INVALID: 400,
  TOO_MANY_LOCKS: 400,
  UNKNOWN_PARTITION: 400,
  FORBIDDEN: 403,
  CONFLICT: 409,
  STALE: 409,
  SEEN_AHEAD: 409,
  VOID: 409,
  KEY_REUSED: 409,
  ALREADY_PAID: 409,
  KEY_EXPIRED: 409,
  TOO_LATE: 409,
  WOULD_DECLINE: 409,
  NOT_FINALIZED: 409,
  ACCOUNTS_FULL: 409,
  OTHER_HISTORY: 409,
  COMPACTED: 410,
  TOO_LARGE: 413,
  DECLINED: 422,
};

interface ProblemDetails {
  readonly hint?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
  readonly offset?: number | undefined;
  /** Set instead of `hint` if an earlier release, or a gateway with other settings, would commit the write. */
  readonly refusal?: HttpRefusal | undefined;
}

/** An error of the gateway. On a write, throw one with a 4xx code only before anything is sent to the cluster. */
export class Problem extends Error {
  override readonly name = 'Problem';
  readonly code: ProblemCode;
  readonly status: number;
  readonly hint: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly offset: number | undefined;
  readonly refusal: HttpRefusal | undefined;

  constructor(code: ProblemCode, detail: string, { refusal, hint = refusal?.advice, headers = {}, offset }: ProblemDetails = {}) {
    super(withoutLongValues(detail));
    this.code = code;
    this.status = GATEWAY_CODES[code][0];
    this.hint = hint ?? GATEWAY_CODES[code][1];
    this.headers = headers;
    this.offset = offset;
    this.refusal = refusal;
  }
}

export interface ProblemResponse {
  readonly headers: Readonly<Record<string, string>>;
  readonly document: z.infer<typeof ProblemDocument>;
}

/** Converts any thrown value. The message of an unexpected exception is not disclosed. */
export function problemResponse(thrown: unknown, request: FailedRequest): ProblemResponse {
  const { isWrite } = request;
  const error = reportable(thrown);
  const { code, message, offset } = error;
  const status = error instanceof Problem ? error.status : sdkStatus(error);
  const isRetriedWrite = isWrite && status >= 500;
  const refusal = error instanceof Problem ? (request.hasKey ? error.refusal : undefined) : refusalOf(error);
  const isUnknown = isRetriedWrite || refusal !== undefined || (!(error instanceof Problem) && error.outcome === 'unknown');
  const ownHint = error instanceof Problem ? gatewayHint(error, request) : httpHint(error, request);
  const hint = refusal === undefined ? ownHint : refusalHint(refusal, request, error instanceof Problem ? undefined : error.key);
  const document = {
    type: `urn:ledgerline:error:${code}`,
    title: code.charAt(0) + code.slice(1).toLowerCase().replaceAll('_', ' '),
    status,
    detail: message,
    code,
    outcome: isUnknown ? 'unknown' : 'none',
    reason: null,
    hint: isRetriedWrite ? RETRY_WRITE : hint,
    offset,
    ...(error instanceof Problem ? {} : sdkMembers(error)),
  } as const;
  const headers = {
    ...(status >= 500 || status === 429 ? { 'retry-after': RETRY_AFTER_SECONDS } : {}),
    ...(status === 401 ? { 'www-authenticate': 'Bearer' } : {}),
    ...(error instanceof Problem ? error.headers : {}),
  };
  return { headers, document };
}

function reportable(thrown: unknown): Problem | LedgerlineError {
  if (thrown instanceof Problem) return thrown;
  if (!LedgerlineError.is(thrown)) return new Problem('INTERNAL', 'the gateway failed unexpectedly');
  if (thrown.denial === 'caller-certificate' && thrown.outcome === 'none')
    return new Problem('UNAUTHENTICATED', thrown.message, { hint: 'use a new certificate, such as one from `ledgerline certs renew`' });
  if (thrown.denial !== 'certificate') return thrown;
  return new Problem('UNAVAILABLE', `the cluster refuses the certificate of the gateway: ${thrown.message}`);
}

function sdkStatus(error: LedgerlineError): number {
  const { code, outcome } = error;
  if (refusalOf(error) !== undefined) return 400;
  if (code === 'DEADLINE') return 504;
  // A retry of WOULD_DECLINE cannot end the doubt, and would keep the caller from resubmitting what is missing.
  return outcome === 'unknown' && code !== 'WOULD_DECLINE' ? 503 : (SDK_STATUSES[code] ?? 503);
}

function sdkMembers(error: LedgerlineError & { readonly [OPERATION_INDEX]?: number }) {
  const { reason, leg, [OPERATION_INDEX]: operation, account, lock, duplicate, declined } = error;
  // A request can list only keys that are text.
  const paidKey = error.paidKey?.toString();
  const lockMember = lock === undefined ? {} : bytesMember('lock', lock);
  return {
    reason: reason ?? null,
    leg,
    operation,
    account,
    ...lockMember,
    duplicate,
    declined: declined && declineFields(declined),
    paidKey,
    restoredOffset: error.restoredOffset,
  };
}
