// Authorizes the privileged account operations of one submit stream, and records them in the audit log.

import { PAUSED_DETAIL } from '#model/pause.js';
import { byteStringOf, decodeAccountOutcome, type WireRefusal, type WireResult } from '#protocol';
import type { AccountRequest } from '../../consensus/vocabulary/accounts.ts';
import type { ActionDetails, ClientAction, LogRpc } from '../events.ts';
import { ADMIN } from '../roles.ts';
import type { CallRights } from './call-rights.ts';
import type { PrivilegedOperation } from './privileged-operations.ts';

/** The values of `accounts.limitsRole`: the minimum role for privileged operations. */
export const LIMITS_ROLES = ['admin', 'writer'] as const;
export type LimitsRole = (typeof LIMITS_ROLES)[number];

export interface AccountGuardOptions {
  readonly rights: CallRights;
  readonly limitsRole: LimitsRole;
  readonly log: LogRpc;
}

type Outcome = ActionDetails & Pick<ClientAction, 'outcome' | 'reason'>;

export class AccountGuard {
  /** The names that the log records with each account transaction of the stream. */
  readonly loggedCaller: AccountRequest['caller'];
  readonly #options: AccountGuardOptions;

  constructor(options: AccountGuardOptions) {
    this.#options = options;
    const { who = '', onBehalfOf } = options.rights.caller;
    const [name, via] = onBehalfOf === undefined ? [who, ''] : [onBehalfOf, who];
    this.loggedCaller = name === '' ? undefined : { name: byteStringOf(name), via: byteStringOf(via) };
  }

  /** Returns and logs a refusal if the caller's role is insufficient. Without TLS, only a declared role applies. */
  refusal(partition: number, operations: readonly PrivilegedOperation[]): WireRefusal | undefined {
    const { rights, limitsRole } = this.#options;
    for (const operation of operations) {
      const refusal = rights.refusal(operation.action, operation.role === 'admin' ? ADMIN : { role: limitsRole, scoped: 'granted' });
      if (refusal === undefined) continue;
      this.#log(operation, { partition, outcome: 'forbidden' });
      const advice = operation.role === 'admin' ? '' : '. To allow it for writers, set accounts.limitsRole to writer on every node';
      const detail = refusal.denial === 'role' ? needsAdminText(operation, rights.caller) : refusal.detail;
      return { ...refusal, detail: `${detail}${advice}` };
    }
    return undefined;
  }

  /** Reports each operation with the result of its transaction. */
  report(partition: number, operations: readonly PrivilegedOperation[], result: WireResult): void {
    const outcome = outcomeOf(result);
    if (outcome === undefined) return;
    const created = createdBy(result);
    for (const operation of operations) {
      const isUnchanged = operation.act === 'open-account' && created?.has(operation.values.account ?? '') === false;
      this.#log(operation, { partition, ...outcome, ...(isUnchanged ? { outcome: 'unchanged' } : {}) });
    }
  }

  #log(operation: PrivilegedOperation, outcome: Outcome): void {
    const { rights, log } = this.#options;
    log({ kind: 'client-acted', act: operation.act, ...rights.caller, ...operation.values, ...outcome });
  }
}

/** Only a writer can submit and still have an insufficient role. */
function needsAdminText(operation: PrivilegedOperation, { who, onBehalfOf, role }: CallRights['caller']): string {
  const proxy = who === undefined ? '' : ` through the proxy '${who}'`;
  return onBehalfOf === undefined
    ? `${operation.action} needs a certificate with O=ledgerline-admin; the certificate of '${who}' has the role ${role}`
    : `${operation.action} needs the role admin; '${onBehalfOf}' has the role ${role}${proxy}`;
}

/** The outcome to audit, or `undefined` if nothing was written and the client retries by itself. */
function outcomeOf(result: WireResult): Outcome | undefined {
  const duplicate = result.duplicate === true ? { duplicate: true } : {};
  if (result.kind !== 'refused') return { outcome: 'done', offset: result.offset, ...duplicate };
  const { code, outcome, offset, decline } = result;
  if (outcome === 'unknown') return { outcome, reason: code };
  if (code === 'NOT_LEADER' || code === 'SHUTTING_DOWN' || result.detail === PAUSED_DETAIL) return undefined;
  if (code === 'FORBIDDEN') return { outcome: 'forbidden' };
  if (code !== 'DECLINED') return { outcome: 'refused', reason: code };
  return { outcome: 'declined', reason: decline?.reason ?? code, ...(offset === undefined ? {} : { offset }), ...duplicate };
}

/** The ids of the accounts that the transaction created, or `undefined` if the result has no account outcome. */
function createdBy(result: WireResult): ReadonlySet<string> | undefined {
  if (result.kind !== 'committed' || result.accountOutcome === undefined) return undefined;
  const outcome = decodeAccountOutcome(result.accountOutcome);
  return 'created' in outcome ? new Set(outcome.created) : undefined;
}
