// The record of who has advanced the checkpoint of a partition, as JSON under `caller/PARTITION`: after a consumer's
// prefix, or in the space of a view's build. Earlier releases ignore and preserve it. caller-check.ts has the rules.
import type { FollowStatus } from '../api/api-derive.ts';
import type { Records } from '../api/api-store.ts';
import { invalid } from '../api/errors.ts';
import type { ReadRights } from '../read/read-rights.ts';
import type { Conditions } from './follow-options.ts';

const VERSION = 1;

/** The name, rights and filter of the latest lease holder. */
export interface CallerRecord extends ReadRights {
  readonly filter: Conditions & { readonly declined?: boolean | undefined };
  /** The first offset that was read after a change of rights, which no move or rebuild has accepted yet. */
  readonly changedAt?: number | undefined;
}

/** By partition. */
export type CallerRecords = ReadonlyMap<number, CallerRecord>;

export function callerKey(partition: number | ''): string {
  return `caller/${partition}`;
}

export async function listCallers(records: Records, prefix = ''): Promise<CallerRecords> {
  const start = prefix + callerKey('');
  return new Map([...(await records.list(start))].map(([key, text]) => [Number(key.slice(start.length)), decode(text)]));
}

/** Locks the record, and stores the result of `change` if it differs. */
export async function changeCaller(records: Records, key: string, change: (stored?: CallerRecord) => CallerRecord): Promise<void> {
  const stored = await records.get(key);
  const next = JSON.stringify({ v: VERSION, ...change(stored === undefined ? undefined : decode(stored)) });
  if (next !== stored) await records.set(key, next);
}

function decode(text: string): CallerRecord {
  const { v, ...record } = JSON.parse(text) as CallerRecord & { readonly v: number };
  if (v !== VERSION) throw invalid('a later version of this client recorded the caller of this checkpoint: update this service');
  return record;
}

export function withRightsChanges(status: Omit<FollowStatus, 'state'>, callers: CallerRecords | undefined): Omit<FollowStatus, 'state'> {
  const partitions = status.partitions.map((one) => {
    const rightsChangedAt = callers?.get(one.partition)?.changedAt;
    return rightsChangedAt === undefined ? one : { ...one, rightsChangedAt };
  });
  return { ...status, partitions };
}
