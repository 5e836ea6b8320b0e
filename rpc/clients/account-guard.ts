// Authorizes and reports the privileged account operations of one submit stream: opening an account that may go below
// zero, and setting a limit or a status. They can create money, so each is recorded in the audit log.
import { decodeAccountOutcome, textOfBytes, type WireRefusal, type WireResult } from '#protocol';
import type { AccountOperation } from '../../consensus/vocabulary/accounts.ts';
import type { Submission } from '../../consensus/vocabulary/types.ts';
import type { ActionDetails, ClientAction, LogRpc } from '../events.ts';
import { hasRole, organizationOf } from '../roles.ts';
import type { ClientIdentity } from './caller.ts';

/** The values of `accounts.limitsRole`: the minimum role for privileged operations. */
export const LIMITS_ROLES = ['admin', 'writer'] as const;
export type LimitsRole = (typeof LIMITS_ROLES)[number];

export type PrivilegedOperation = Extract<AccountOperation, { readonly kind: 'open' | 'update' }>;

export interface AccountGuardOptions {
  readonly caller: ClientIdentity;
  readonly limitsRole: LimitsRole;
  readonly log: LogRpc;
}

type Outcome = ActionDetails & Pick<ClientAction, 'outcome' | 'reason'>;

/** Returns the privileged operations of a transaction, or `undefined` if it has none. */
export function privilegedOperationsOf({ accounts }: Submission): readonly PrivilegedOperation[] | undefined {
  if (accounts === undefined || accounts.packed !== undefined) return undefined;
  return accounts.operations.some(isPrivileged) ? accounts.operations.filter(isPrivileged) : undefined;
}

function isPrivileged(operation: AccountOperation): operation is PrivilegedOperation {
  if (operation.kind === 'open') return operation.min === null || operation.min < 0n;
  return operation.kind === 'update' && (operation.min !== undefined || operation.max !== undefined || operation.status !== undefined);
}

export class AccountGuard {
  readonly #options: AccountGuardOptions;

  constructor(options: AccountGuardOptions) {
    this.#options = options;
  }

  /** Returns and logs a refusal if the caller's role is insufficient. Without TLS, only a declared role applies. */
  refusal(partition: number, [first]: readonly PrivilegedOperation[]): WireRefusal | undefined {
    const { caller, limitsRole } = this.#options;
    const { who, onBehalfOf, role } = caller;
    if (first === undefined || role === 'unprotected') return undefined;
    if (role !== undefined && hasRole(role, limitsRole)) return undefined;
    this.#log(first, { partition, outcome: 'forbidden' });
    const account = JSON.stringify(textOfBytes(first.id));
    const action =
      first.kind === 'open'
        ? `opening account ${account} with a \`min\` below zero`
        : `changing a limit or the status of account ${account}`;
    const proxy = who === undefined ? '' : ` through the proxy '${who}'`;
    const needs =
      onBehalfOf === undefined
        ? `a certificate with O=${organizationOf(limitsRole)}; the certificate of '${who}' has the role ${role}`
        : `the role ${limitsRole}; '${onBehalfOf}' has the role ${role}${proxy}`;
    const detail = `${action} needs ${needs}. To allow it for writers, set accounts.limitsRole to writer on every node`;
    return { kind: 'refused', code: 'FORBIDDEN', outcome: 'none', detail };
  }

  /** Reports each operation with the result of its transaction. */
  report(partition: number, operations: readonly PrivilegedOperation[], result: WireResult): void {
    const outcome = outcomeOf(result);
    if (outcome === undefined) return;
    const created = createdBy(result);
    for (const operation of operations) {
      const isUnchanged = operation.kind === 'open' && created?.has(textOfBytes(operation.id)) === false;
      this.#log(operation, { partition, ...outcome, ...(isUnchanged ? { outcome: 'unchanged' } : {}) });
    }
  }

  #log(operation: PrivilegedOperation, outcome: Outcome): void {
    const { caller, log } = this.#options;
    log({ kind: 'client-acted', act: `${operation.kind}-account`, ...caller, ...valuesOf(operation), ...outcome });
  }
}

/** Metadata is the application's data, and is omitted. */
function valuesOf(operation: PrivilegedOperation): ActionDetails {
  const { id, min, max } = operation;
  return {
    account: textOfBytes(id),
    ...(operation.kind === 'open' ? { asset: textOfBytes(operation.asset) } : {}),
    ...(min === undefined ? {} : { min: String(min ?? 'none') }),
    ...(max === undefined ? {} : { max: String(max ?? 'none') }),
    ...(operation.kind === 'update' && operation.status !== undefined ? { status: operation.status } : {}),
  };
}

/** The outcome to audit, or `undefined` if nothing was written and the client retries on another node. */
function outcomeOf(result: WireResult): Outcome | undefined {
  const duplicate = result.duplicate === true ? { duplicate: true } : {};
  if (result.kind !== 'refused') return { outcome: 'done', offset: result.offset, ...duplicate };
  const { code, outcome, offset, decline } = result;
  if (outcome === 'unknown') return { outcome, reason: code };
  if (code === 'NOT_LEADER' || code === 'SHUTTING_DOWN') return undefined;
  if (code !== 'DECLINED') return { outcome: 'refused', reason: code };
  return { outcome: 'declined', reason: decline?.reason ?? code, ...(offset === undefined ? {} : { offset }), ...duplicate };
}

/** The ids of the accounts that the transaction created, or `undefined` if the result has no account outcome. */
function createdBy(result: WireResult): ReadonlySet<string> | undefined {
  if (result.kind !== 'committed' || result.accountOutcome === undefined) return undefined;
  const outcome = decodeAccountOutcome(result.accountOutcome);
  return 'created' in outcome ? new Set(outcome.created) : undefined;
}
