// Classifies failed S3 requests: whether to retry, and what the operator should do.
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { StoreError } from './object-store.ts';
import type { S3Settings } from './s3-settings.ts';

/** It has no `cause`, because the SDK's errors contain the signed request, including the session token. */
export class S3Error extends StoreError {
  readonly code: string;
  readonly status: number | undefined;

  constructor(what: string, { failure, next }: { readonly failure: Failure; readonly next: string }) {
    super(what, { next });
    this.code = failure.code;
    this.status = failure.status;
  }
}

export interface Failure {
  /** The S3 error code, or that of the network error. */
  readonly code: string;
  /** `undefined` unless the store responded with an error. */
  readonly status: number | undefined;
  readonly detail: string;
}

export const NEEDS_CONDITIONAL_WRITES = 'Use a store that supports If-None-Match on uploads, or upgrade this one';

export const COLD_OBJECT = 'InvalidObjectState';

const TLS_CODES = /CERT|SELF_SIGNED|UNABLE_TO_VERIFY/;
/** 400 and 403 errors that another attempt can resolve. The SDK corrects its clock after `RequestTimeTooSkewed`. */
const TRANSIENT_CODES = /^(RequestTimeout|IncompleteBody|BadDigest|RequestTimeTooSkewed|ExpiredToken|SlowDown|Throttling\w*)$/;

/** Each pattern is matched against the status and the code. The first match applies. */
const NEXT_STEPS: readonly (readonly [RegExp, string])[] = [
  [/NoSuchBucket/, 'Create the bucket, or correct the URL'],
  [/^30\d|AuthorizationHeaderMalformed|IllegalLocationConstraint/, "Set the bucket's region or endpoint; redirects are not followed"],
  [/InvalidAccessKeyId|SignatureDoesNotMatch|Token/, 'Check that the credentials are correct and have not expired'],
  [/RequestTimeTooSkewed/, "Synchronize this machine's clock"],
  [/InvalidObjectState/, 'Restore the object from its archival storage class, and remove the lifecycle rule that moved it'],
  [/KMS/, 'Check the KMS key, and allow kms:GenerateDataKey and kms:Decrypt on it'],
  [
    /^40[13]/,
    'Check the credentials, allow s3:ListBucket on the bucket and s3:GetObject and s3:PutObject on the prefix, and set the ' +
      'server-side encryption that the bucket policy requires',
  ],
  [/^501/, NEEDS_CONDITIONAL_WRITES],
  [/^412/, 'The object was replaced during the read: check what else writes to the archive'],
  [/^(429|5\d\d)/, 'The store is overloaded or failing: check its health'],
  [TLS_CODES, "Check the endpoint's certificate, and set AWS_CA_BUNDLE if a private CA issued it"],
  [/ENOTFOUND/, "Check the endpoint's host name, and set pathStyle if the store has no DNS name for each bucket"],
];

export function failureOf(error: unknown): Failure {
  const { name, code, $metadata, $response } = error as {
    name?: string;
    code?: unknown;
    $metadata?: { httpStatusCode?: number };
    $response?: { headers?: Record<string, string> };
  };
  const status = $metadata?.httpStatusCode;
  const region = status === 301 || status === 400 ? $response?.headers?.['x-amz-bucket-region'] : undefined;
  return {
    code: typeof code === 'string' ? code : (name ?? 'Error'),
    // A response whose body breaks off has a successful status.
    status: status !== undefined && status >= 300 ? status : undefined,
    detail: `${messageOf(error).split('\n', 1)[0]}${region === undefined ? '' : ` (the bucket is in ${region})`}`,
  };
}

/** The SDK reports a 200 response with an error in its body as 503. A 409 is a conflict with a concurrent write. */
export function isTransient({ code, status }: Failure): boolean {
  if (code === COLD_OBJECT) return false;
  if (status === undefined) return !TLS_CODES.test(code);
  return (status >= 500 && status !== 501) || [408, 409, 429].includes(status) || TRANSIENT_CODES.test(code);
}

/** Whether a transient failure may end without an operator, however long it has lasted. */
export function isOutage({ code }: Failure): boolean {
  return code !== 'ExpiredToken' && code !== 'RequestTimeTooSkewed';
}

export function nextStepOf(
  { code, status }: Pick<Failure, 'code' | 'status'>,
  route?: Pick<S3Settings, 'proxy' | 'hasAmbientProxy'>,
): string {
  const isUnreachable = status === 407 || (status === undefined && !TLS_CODES.test(code));
  if (isUnreachable && route?.proxy !== undefined)
    return 'Check that the proxy is running, accepts the credentials, and allows the endpoint';
  if (isUnreachable && route?.hasAmbientProxy)
    return 'Check that the endpoint is reachable, or set NODE_USE_ENV_PROXY=1 to use the proxy in HTTPS_PROXY or HTTP_PROXY';
  return (
    NEXT_STEPS.find(([pattern]) => pattern.test(`${status} ${code}`))?.[1] ?? 'Check that the endpoint is reachable and is an S3 service'
  );
}
