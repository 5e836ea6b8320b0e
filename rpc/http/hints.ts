// Rewords the hints of SDK errors for HTTP callers, who have routes and headers instead of methods and options.
import type { ErrorCode, LedgerlineError } from '@ledgerline/client';

export const RETRY_WRITE =
  'the write may have committed: wait for `Retry-After`, then repeat the same request with the same Idempotency-Key, through any gateway. Do not use a new key';
export const CORRECT_REQUEST = 'correct the request: /openapi.json describes it';
export const RETRY_READ = 'wait for `Retry-After`, then repeat the request';

/** The hints of these codes are replaced. */
const BY_CODE: Partial<Record<ErrorCode, string>> = {
  FORBIDDEN: 'use a token or a certificate with the role admin, or ask the operator to check the permissions of writers and of the gateway',
  TOO_LATE: 'the time limit has passed: repeat the request with a later `commitBefore`',
  NO_QUORUM: `${RETRY_READ}. A majority of the nodes must be up: see \`GET /v1/status\``,
  UNREACHABLE: `${RETRY_READ}. If this persists, check that the nodes are running and that the gateway can reach them`,
  WRONG_CLUSTER: 'the cluster was restored or replaced: restart the gateway, and check which recent transactions the new log has',
  VERSION_SKEW: 'upgrade the older of the gateway and the nodes',
  PROTOCOL: 'a node sent an invalid response: report this, and compare the digests in `GET /v1/status`',
  DEADLINE: RETRY_READ,
  OVERLOADED: RETRY_READ,
  ABORTED: RETRY_READ,
  CLOSED: RETRY_READ,
};

/** In the other hints, these references to the SDK are replaced. */
const PHRASES: readonly (readonly [RegExp, string])[] = [
  [/`update\(\{ status: 'open' \}\)`/g, '`PATCH /v1/accounts/{id}` and {"status": "open"}'],
  [/^correct the arguments$/g, CORRECT_REQUEST],
  [/`update`/g, '`PATCH /v1/accounts/{id}`'],
  [/`(?:ledger\.)?accounts\(\{ partition[^`]*`/g, '`partition`'],
  [/`get\((\d+)\)`/g, '`GET /v1/transactions/$1`'],
  [/`get\((\d+), \{ partition: (\d+) \}\)`/g, '`GET /v1/transactions/$1?partition=$2`'],
  [/`state\(\{ partition: (\d+) \}\)[^`]*`/g, '`GET /v1/state?partition=$1`'],
  [/`state\([^`]*`/g, '`GET /v1/state`'],
  [/`status\(\)`|`ledgerline status -o json`/g, '`GET /v1/status`'],
  [/`transfer`/g, '`POST /v1/transfers`'],
  [/`reverse` the capture/g, 'reverse the capture with `POST /v1/reversals`,'],
  [/the `hold` call/g, 'the request that placed it'],
  [/`transact`/g, 'other transaction'],
];

/** These codes describe the key itself. Any other refusal describes only one attempt. */
const KEY_CODES: readonly ErrorCode[] = ['DECLINED', 'VOID', 'KEY_REUSED', 'KEY_EXPIRED'];
const EARLIER_ATTEMPT =
  'An earlier attempt with this Idempotency-Key may still commit: keep the key, or call `POST /v1/keys/{key}/resolve` before you give up or use another';

export function httpHint({ code, hint, outcome }: LedgerlineError, { isWrite }: { readonly isWrite: boolean }): string {
  if (outcome === 'unknown') return `a write under this key is in doubt: ${RETRY_READ}`;
  const reworded = BY_CODE[code] ?? PHRASES.reduce((text, [phrase, replacement]) => text.replace(phrase, replacement), hint);
  return isWrite && !KEY_CODES.includes(code) ? `${reworded}. ${EARLIER_ATTEMPT}` : reworded;
}
