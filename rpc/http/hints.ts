// The hints of SDK errors for HTTP callers, who have routes and headers instead of methods and options. A hint follows
// from the code and the fields of the error. The SDK's own hint is used where it names nothing of the SDK.
import type { AccountDeclineReason, ErrorCode, KeyInput, LedgerlineError } from '@ledgerline/client';
import {
  CHOOSE_PARTITION,
  COMPACTED_ATTEMPT_HINT,
  EARLIER_ATTEMPT,
  isDrillError,
  isInvalidRefund,
  isPauseError,
  keyReusedHint,
  NEW_ATTEMPT,
  type Refusal,
  refusedWriteHint,
  specificRefundHint,
} from '@ledgerline/client/internal';
import type { Role } from '../roles.ts';

export const RETRY_WRITE =
  'the write may have committed: wait for `Retry-After`, then repeat the same request with the same Idempotency-Key, through any gateway. Do not use a new key';
export const CORRECT_REQUEST = 'correct the request: /openapi.json describes it';
export const RETRY_READ = 'wait for `Retry-After`, then repeat the request';

/** A route's own hints, for the codes that have a specific cause there. `undefined` selects the general hint. */
export type RouteHints = Partial<Record<ErrorCode, string | ((error: LedgerlineError) => string | undefined)>>;

export interface FailedRequest {
  readonly isWrite: boolean;
  /** Whether it is a write with one or more idempotency keys. */
  readonly hasKey?: boolean;
  /** The partition that the request names. The key of an error takes precedence. */
  readonly partition?: number | undefined;
  readonly hints?: RouteHints | undefined;
  readonly caller?: { readonly name: string | undefined; readonly role: Role } | null;
}

/** For the routes that take a key. An error has the key only if its partition is ambiguous or wrong. */
export const KEY_HINTS: RouteHints = {
  INVALID: ({ key }) => key && 'specify the partition. Do not submit the transaction again under another key',
};

const CORRECT_REFUND =
  'send one of `amount`, `amounts` with an entry for each posted leg of the original, and `reinstate`, or none to return the rest';
const UPDATE = '`PATCH /v1/accounts/{id}`';
const TRANSFER = '`POST /v1/transfers`';
const AFTER_HOLD = `place a new hold, use ${TRANSFER}, or capture a late clearing with {"excess": "forced"}`;

function declineAdvice(reason: AccountDeclineReason | undefined, partition: number): string | undefined {
  switch (reason) {
    case 'PERIOD_CLOSED':
      return 'a closed period cannot be reopened: post with a later `effectiveAt`, or without one';
    case 'UNKNOWN_ACCOUNT':
      return `partition ${partition} has no such account: open it there, or select its partition with \`partition\``;
    case 'ACCOUNT_CLOSED':
      return `reopen the account with ${UPDATE} and {"status": "open"}, or use another`;
    case 'ACCOUNT_FROZEN':
      return `unfreeze the account with ${UPDATE} and {"status": "open"}`;
    case 'ACCOUNT_EXISTS':
      return `open it with its asset and its current limits, and change limits with ${UPDATE}`;
    case 'BUDGET_EXCEEDED':
      return `\`GET /v1/accounts/{id}\` shows \`budgetUsed\`: use a smaller amount, wait for the next period, or raise the \`budget\` with ${UPDATE}`;
    case 'UNKNOWN_HOLD':
      return `partition ${partition} has no such hold: pass its \`id\`, which defaults to the key of the request that placed it`;
    case 'CONDITION_FAILED':
      return 'compare `GET /v1/accounts/{id}` with the `require` at the index in `operation`';
    case 'HOLD_CAPTURED':
      return 'to return all or part of the money, reverse the capture with `POST /v1/reversals`';
    case 'HOLD_RELEASED':
      return AFTER_HOLD;
    case 'HOLD_EXPIRED':
      return `its funds are freed automatically: ${AFTER_HOLD}`;
    case 'UNKNOWN_TRANSFER':
      return `\`of\` must be the key of a transfer, capture or other transaction that posted legs in partition ${partition}. Send \`"reinstate": true\` if, and only if, it is a refund`;
    case 'ALREADY_REVERSED':
      return 'nothing of it is left to return: its `reversedBy` names the transaction that reversed it';
    case 'EXCEEDS_ORIGINAL':
      return '`reversible` in `GET /v1/account-transactions/{key}` shows what is left: lower `amount` or `amounts`, or omit them to return the rest';
    default:
      return undefined;
  }
}

function withPartitionParameter(hint: string): string {
  return hint.replace(CHOOSE_PARTITION, 'choose a partition with the parameter `partition`, or with `partition(n)` of a client');
}

export function invalidHint(error: LedgerlineError): string {
  if (error.hint.startsWith(CHOOSE_PARTITION)) return withPartitionParameter(error.hint);
  return specificRefundHint(error) ?? (isInvalidRefund(error) ? CORRECT_REFUND : CORRECT_REQUEST);
}

function generalHint(error: LedgerlineError, partition: number): string | undefined {
  const { code, reason, declined, offset } = error;
  const query = partition === 1 ? '' : `?partition=${partition}`;
  switch (code) {
    case 'DECLINED': {
      const advice = declineAdvice(reason, partition);
      return advice && `${advice}. No money moved. Every retry under this key is declined again, so ${NEW_ATTEMPT}`;
    }
    case 'KEY_REUSED':
      if (declined !== undefined || offset === undefined) return undefined;
      return keyReusedHint(`\`GET /v1/transactions/${offset}${query}\``);
    case 'COMPACTED':
      return `the log begins at \`offset\` on this node: start from the state, \`GET /v1/state${query}\`, and read the log after it`;
    case 'INVALID':
      return invalidHint(error);
    case 'FORBIDDEN':
      return 'use a token or a certificate with the role admin, or ask the operator to check the permissions of writers and of the gateway';
    case 'TOO_LATE':
      return 'the time limit has passed, so the terms of the request may be out of date: decide again from current data, and do not just raise `commitBefore`';
    case 'NO_QUORUM':
      return `${RETRY_READ}. A majority of the nodes must be up: see \`GET /v1/status\``;
    case 'UNREACHABLE':
      return `${RETRY_READ}. If this persists, check that the nodes are running and that the gateway can reach them`;
    case 'WRONG_CLUSTER':
      if (isDrillError(error)) return "correct the gateway's --url: it needs ?drill=true for a drill, and for no other cluster";
      return 'the cluster was restored or replaced: restart the gateway, and check which recent transactions the new log has';
    case 'VERSION_SKEW':
      return 'upgrade the older of the gateway and the nodes';
    case 'PROTOCOL':
      return 'a node sent an invalid response: report this, and compare the digests in `GET /v1/status`';
    case 'WOULD_DECLINE':
      // For a key in doubt, the SDK advises only a retry.
      return error.outcome === 'unknown' ? 'resubmit the transactions that preceded this one, then repeat it' : undefined;
    case 'DEADLINE':
    case 'OVERLOADED':
    case 'ABORTED':
    case 'CLOSED':
      return isPauseError(error) ? undefined : RETRY_READ;
    default:
      return undefined;
  }
}

/** Replaces the general hints that name a route or a role which a scoped caller cannot have. */
function scopedHint({ code, declined }: LedgerlineError, partition: number): string | undefined {
  if (code === 'FORBIDDEN')
    return 'a scoped caller has only its grant in each partition, within the role of the gateway: correct the request, name its `partition`, or ask an admin for the right that `detail` names (`PUT /v1/grants/{name}`)';
  if (code === 'COMPACTED')
    return 'the log begins at `offset` on this node: start from the balances, `GET /v1/accounts`, and read the log after them';
  if (code !== 'KEY_REUSED' || declined !== undefined) return undefined;
  return keyReusedHint(`\`GET /v1/account-transactions/-?key=KEY&partition=${partition}\``);
}

/** The gateway cannot tell the resend of a client or proxy from a new call. */
const RESENT = 'Clients and proxies resend automatically, so an earlier attempt of this request may be what has paid';

/** These codes describe the key itself. Any other refusal describes only one attempt. */
const KEY_CODES: readonly ErrorCode[] = ['DECLINED', 'VOID', 'KEY_REUSED', 'KEY_EXPIRED', 'ALREADY_PAID'];

/** A scoped caller cannot resolve a key beyond its grant, and without `partition` it needs a grant in all of them. */
function resolveRoute(partition: number, isScoped: boolean): string {
  return `\`POST /v1/keys/-/resolve?key=KEY${isScoped ? `&partition=${partition}` : ''}\``;
}

function earlierAttemptHint(partition: number, isScoped: boolean): string {
  const resolve = resolveRoute(partition, isScoped);
  const otherwise = isScoped ? '. If that is forbidden, have a writer call it' : '';
  return `An earlier attempt with this Idempotency-Key may have committed, or may still commit: keep the key, or call ${resolve} before you give up or use another${otherwise}`;
}

/** Without authentication, the nodes see only the role of the gateway. */
function gatewayRoleHint({ denial }: LedgerlineError, caller: FailedRequest['caller']): string | undefined {
  const isGatewayRole = denial === 'proxy' || denial === 'scoped-proxy' || (denial === 'role' && caller && caller.name === undefined);
  return isGatewayRole
    ? 'ask the operator to give the gateway a certificate with the role that `detail` names. Do not change the role of the caller'
    : undefined;
}

/** For the gateway's own errors. Credentials can be revoked, and limits reached, between two attempts of a write. */
export function gatewayHint({ status, hint }: { readonly status: number; readonly hint: string }, { isWrite }: FailedRequest): string {
  return isWrite && [401, 403, 413, 429].includes(status) ? hint + EARLIER_ATTEMPT : hint;
}

export interface HttpRefusal extends Refusal {
  /** The key to resolve, if the caller does not know it. */
  readonly key?: string;
}

/** For a write that is refused before it is sent, but may have committed earlier. */
export function refusalHint(refusal: HttpRefusal, { partition, caller }: FailedRequest, key?: KeyInput): string {
  const route = resolveRoute(key?.partition ?? partition ?? 1, caller?.role === 'scoped');
  const call = refusal.key === undefined ? route : route.replace('KEY', encodeURIComponent(refusal.key));
  return withPartitionParameter(refusedWriteHint(refusal, `call ${call}`));
}

export function httpHint(error: LedgerlineError, { isWrite, partition = 1, hints, caller }: FailedRequest): string {
  if (error.outcome === 'unknown' && error.code !== 'WOULD_DECLINE') return `a write under this key is in doubt: ${RETRY_READ}`;
  if (error.hint === COMPACTED_ATTEMPT_HINT) return error.hint;
  if (error.code === 'KEY_REUSED' && error.duplicate) return `${error.hint}. ${RESENT}`;
  const own = hints?.[error.code];
  const where = error.key?.partition ?? partition;
  const isScoped = caller?.role === 'scoped';
  const general = gatewayRoleHint(error, caller) ?? (isScoped ? scopedHint(error, where) : undefined) ?? generalHint(error, where);
  const hint = (typeof own === 'function' ? own(error) : own) ?? general ?? error.hint.replace(EARLIER_ATTEMPT, '');
  return isWrite && !KEY_CODES.includes(error.code) ? `${hint}. ${earlierAttemptHint(where, isScoped)}` : hint;
}
