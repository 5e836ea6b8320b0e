// Which lines of a node's log are acts for its audit log, and what is written there. Everything but a successful change
// may come again and again, and is counted.
import type { AuditRecord } from './audit-line.ts';

type Fields = Readonly<Record<string, unknown>>;

/** Each is counted by itself: many strangers who are refused hide no refusal of a known client. */
export type Group = 'acts' | 'reads' | 'refusals' | 'strangers';

export interface Audited {
  readonly record: AuditRecord;
  /** Only of what is counted. `cause`: what makes two of them equal. */
  readonly counted?: { readonly group: Group; readonly cause: string };
}

/** `undefined`: nobody has to answer for this event. */
export function auditedOf(event: string, fields: Fields): Audited | undefined {
  switch (event) {
    case 'starting':
      return { record: { event: 'start', ...picked(fields, 'version') } };
    case 'failed':
      return { record: { event: 'failed', ...picked(fields, 'code') } };
    case 'certificates-renewed':
      return { record: { event: 'certificates', ...picked(fields, 'fingerprint', 'until') } };
    case 'client-acted':
      return actOf(fields);
    case 'client-refused':
      return fields.code === 'FORBIDDEN' ? refusalOf({ ...fields, reason: fields.detail }) : undefined;
    case 'peer-refused': {
      const { code, detail } = fields.refusal as { readonly code: string; readonly detail: string };
      return refusalOf({ ...fields, call: 'peer', claims: fields.about, reason: `${code}: ${detail}` });
    }
    default:
      return undefined;
  }
}

const CHANGES: readonly unknown[] = ['change-members', 'transfer-leadership', 'take-snapshot'];

function actOf({ act, ...fields }: Fields): Audited {
  const record = { event: String(act), ...(fields as Omit<AuditRecord, 'event'>) };
  if (fields.outcome === 'done' && CHANGES.includes(act)) return { record };
  if (act === 'read-log' || act === 'read-state') return { record, counted: { group: 'reads', cause: causeOf([act, fields.who], fields) } };
  const cause = causeOf([act, fields.who, fields.change, fields.member, fields.outcome], fields);
  return { record, counted: { group: 'acts', cause } };
}

function refusalOf(fields: Fields): Audited {
  const record = { event: 'refused', ...picked(fields, 'who', 'role', 'remote', 'call', 'claims', 'reason') };
  const group = fields.who === undefined ? 'strangers' : 'refusals';
  return { record, counted: { group, cause: causeOf([fields.who, fields.call], fields) } };
}

/** A client has another port each time. */
function causeOf(parts: readonly unknown[], { remote }: Fields): string {
  return JSON.stringify([...parts, String(remote).replace(/:\d+$/, '')]);
}

function picked(fields: Fields, ...names: readonly string[]): Omit<AuditRecord, 'event'> {
  return Object.fromEntries(names.filter((name) => fields[name] !== undefined).map((name) => [name, String(fields[name])]));
}
