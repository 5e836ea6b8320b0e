// Authorizes and reports the privileged account operations of one submit stream: opening an account that may go below
// zero, setting a limit or a status, forced postings, closing a period, and changing a grant. They can create money or
// stop payments, so each is recorded in the audit log.
import { byteStringOf, decodeAccountOutcome, textOfBytes, type WireRefusal, type WireResult } from '#protocol';
import {
  type AccountOperation,
  type AccountRequest,
  isForced,
  needsAdmin,
  READ_LISTS,
  RIGHTS,
  setsLimits,
} from '../../consensus/vocabulary/accounts.ts';
import type { Submission } from '../../consensus/vocabulary/types.ts';
import type { ActionDetails, ClientAction, LogRpc } from '../events.ts';
import { ADMIN } from '../roles.ts';
import type { CallRights } from './call-rights.ts';

/** The values of `accounts.limitsRole`: the minimum role for privileged operations. */
export const LIMITS_ROLES = ['admin', 'writer'] as const;
export type LimitsRole = (typeof LIMITS_ROLES)[number];

const ACTS = {
  open: 'open-account',
  update: 'update-account',
  leg: 'force-transfer',
  capture: 'force-capture',
  reverse: 'force-reversal',
  closePeriod: 'close-period',
  grant: 'set-grant',
  revoke: 'revoke-grant',
} as const;

export type PrivilegedOperation = Extract<AccountOperation, { readonly kind: keyof typeof ACTS }>;

export interface AccountGuardOptions {
  readonly rights: CallRights;
  readonly limitsRole: LimitsRole;
  readonly log: LogRpc;
}

type Outcome = ActionDetails & Pick<ClientAction, 'outcome' | 'reason'>;

/** Returns the privileged operations of a transaction, or `undefined` if it has none. */
export function privilegedOperationsOf({ accounts }: Submission): readonly PrivilegedOperation[] | undefined {
  if (accounts === undefined || accounts.transfer !== undefined) return undefined;
  return accounts.operations.some(isPrivileged) ? accounts.operations.filter(isPrivileged) : undefined;
}

function isPrivileged(operation: AccountOperation): operation is PrivilegedOperation {
  return needsAdmin(operation) || isForced(operation) || setsLimits(operation);
}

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
      const refusal = rights.refusal(actionOf(operation), needsAdmin(operation) ? ADMIN : { role: limitsRole, scoped: 'granted' });
      if (refusal === undefined) continue;
      this.#log(operation, { partition, outcome: 'forbidden' });
      const advice = needsAdmin(operation) ? '' : '. To allow it for writers, set accounts.limitsRole to writer on every node';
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
      const isUnchanged = operation.kind === 'open' && created?.has(textOfBytes(operation.id)) === false;
      this.#log(operation, { partition, ...outcome, ...(isUnchanged ? { outcome: 'unchanged' } : {}) });
    }
  }

  #log(operation: PrivilegedOperation, outcome: Outcome): void {
    const { rights, log } = this.#options;
    log({ kind: 'client-acted', act: ACTS[operation.kind], ...rights.caller, ...valuesOf(operation), ...outcome });
  }
}

/** Only a writer can submit and still have an insufficient role. */
function needsAdminText(operation: PrivilegedOperation, { who, onBehalfOf, role }: CallRights['caller']): string {
  const proxy = who === undefined ? '' : ` through the proxy '${who}'`;
  return onBehalfOf === undefined
    ? `${actionOf(operation)} needs a certificate with O=ledgerline-admin; the certificate of '${who}' has the role ${role}`
    : `${actionOf(operation)} needs the role admin; '${onBehalfOf}' has the role ${role}${proxy}`;
}

function actionOf(operation: PrivilegedOperation): string {
  if (operation.kind === 'closePeriod') return 'closing a period';
  if (operation.kind === 'grant' || operation.kind === 'revoke') return 'changing a grant';
  if (operation.kind === 'capture') return "a capture with `excess: 'forced'`";
  if (operation.kind === 'leg' || operation.kind === 'reverse') return 'a posting with `force`';
  const account = JSON.stringify(textOfBytes(operation.id));
  return operation.kind === 'open'
    ? `opening account ${account} with a \`min\` below zero`
    : `changing a limit or the status of account ${account}`;
}

/** Metadata, keys and hold ids are the application's data, and are omitted. */
function valuesOf(operation: PrivilegedOperation): ActionDetails {
  if (operation.kind === 'reverse') return {};
  if (operation.kind === 'revoke') return { grant: textOfBytes(operation.name) };
  if (operation.kind === 'grant') {
    const { name, keyPrefix, holdsMax } = operation;
    const lists = [...RIGHTS, ...READ_LISTS.filter((list) => operation[list].length > 0)];
    const rights = Object.fromEntries(lists.map((list) => [list, operation[list].map(textOfBytes)]));
    return { grant: textOfBytes(name), keyPrefix: textOfBytes(keyPrefix), rights, ...(holdsMax !== undefined && { holdsMax }) };
  }
  if (operation.kind === 'capture') return operation.amount === undefined ? {} : { amount: String(operation.amount) };
  if (operation.kind === 'closePeriod') return { before: new Date(operation.before).toISOString() };
  if (operation.kind === 'leg')
    return { account: textOfBytes(operation.from), to: textOfBytes(operation.to), amount: String(operation.amount) };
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
