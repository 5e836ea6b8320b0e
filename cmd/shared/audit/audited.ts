// Maps the log events of a node or gateway to audit records. Except for successful changes and logged account
// operations, events can repeat without limit and are therefore aggregated.
import type { AuditRecord } from './audit-line.ts';

type Fields = Readonly<Record<string, unknown>>;

/** Groups are aggregated separately, so an unauthenticated flood cannot hide the denied requests of known clients. */
export type Group = 'acts' | 'accounts' | 'reads' | 'refusals' | 'scoped' | 'unauthenticated';

export interface Audited {
  readonly record: AuditRecord;
  /** True if a single transaction can produce thousands of such lines. */
  readonly isBulk?: boolean;
  /** Set if the record is aggregated. Records with the same `cause` count as repeats. */
  readonly counted?: { readonly group: Group; readonly cause: string };
}

/** Returns `undefined` if the event is not audited. */
export function auditedOf(event: string, fields: Fields): Audited | undefined {
  switch (event) {
    case 'starting':
      return { record: { event: 'start', ...picked(fields, 'version') } };
    case 'failed':
      return { record: { event: 'failed', ...picked(fields, 'code') } };
    case 'certificates-renewed':
      return { record: { event: 'certificates', ...picked(fields, 'fingerprint', 'until') } };
    case 'client-acted':
      return auditedAction(fields);
    case 'client-refused':
      return fields.code === 'FORBIDDEN' ? refusalOf({ ...fields, reason: fields.detail }) : undefined;
    case 'request-refused':
      return refusalOf({ ...fields, reason: fields.detail });
    case 'subject-wrote':
      return { record: { event: 'write', ...(fields as Omit<AuditRecord, 'event'>) }, isBulk: true };
    case 'peer-refused': {
      const { code, detail } = fields.refusal as { readonly code: string; readonly detail: string };
      return refusalOf({ ...fields, call: 'peer', claims: fields.about, reason: `${code}: ${detail}` });
    }
    default:
      return undefined;
  }
}

const CHANGES: readonly unknown[] = ['resume', 'change-members', 'transfer-leadership', 'take-snapshot', 'finalize-upgrade'];
const ACCOUNT_ACTS: readonly unknown[] = [
  'open-account',
  'update-account',
  'force-transfer',
  'force-capture',
  'force-reversal',
  'close-period',
  'set-grant',
  'revoke-grant',
];
/** With these outcomes an account operation has, or may have, an offset in the log. They are never aggregated. */
const LOGGED_OUTCOMES: readonly unknown[] = ['done', 'declined', 'unknown'];

function auditedAction({ act, ...fields }: Fields): Audited {
  const record = { event: String(act), ...(fields as Omit<AuditRecord, 'event'>) };
  if (fields.outcome === 'done' && CHANGES.includes(act)) return { record };
  if (act === 'read-log' || act === 'read-state' || act === 'read-accounts')
    return { record, counted: { group: 'reads', cause: causeOf([act], fields) } };
  if (ACCOUNT_ACTS.includes(act)) {
    if (LOGGED_OUTCOMES.includes(fields.outcome)) return { record, isBulk: true };
    // A service may reopen its accounts at every startup. That must not crowd out the records of forbidden attempts.
    if (fields.outcome === 'unchanged') return { record, counted: { group: 'acts', cause: causeOf([act, fields.outcome], fields) } };
    // The patterns of a grant that was not set would add up to 8 KiB to each line.
    const cause = causeOf([act, fields.account ?? fields.grant, fields.outcome], fields);
    const { rights: _, ...others }: AuditRecord = record;
    return { record: others, counted: { group: 'accounts', cause } };
  }
  const cause = causeOf([act, fields.change, fields.member, fields.outcome], fields);
  return { record, counted: { group: 'acts', cause } };
}

function refusalOf(fields: Fields): Audited {
  const record = { event: 'refused', ...picked(fields, 'who', 'onBehalfOf', 'role', 'subject', 'remote', 'call', 'claims', 'reason') };
  // The reason names the right that a scoped caller lacked, and so distinguishes its attempts.
  if (fields.role === 'scoped') return { record, counted: { group: 'scoped', cause: causeOf([fields.call, fields.reason], fields) } };
  const group = fields.who === undefined ? 'unauthenticated' : 'refusals';
  return { record, counted: { group, cause: causeOf([fields.call], fields) } };
}

/** The aggregation key: `parts` and the caller. It omits the remote port, which differs for each connection. */
function causeOf(parts: readonly unknown[], { who, onBehalfOf, remote }: Fields): string {
  return JSON.stringify([...parts, who, onBehalfOf, String(remote).replace(/:\d+$/, '')]);
}

function picked(fields: Fields, ...names: readonly string[]): Omit<AuditRecord, 'event'> {
  return Object.fromEntries(names.filter((name) => fields[name] !== undefined).map((name) => [name, String(fields[name])]));
}
