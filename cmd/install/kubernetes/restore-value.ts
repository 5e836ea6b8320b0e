// The chart's `restore` value, and the names that the commands of a restore derive from a release.
import * as z from 'zod';
import { MEMBERS_MAX } from '../../../consensus/vocabulary/limits.ts';
import type { BootstrapRecord } from '../../server/record-state.ts';
import { ABANDON_PAGE } from '../../server/replacement-guard.ts';
import { usageError } from '../../shared/exit.ts';

export const RESTORE_PAGE = 'docs/operating/restore.md';
export const RECORD_SUFFIX = '-bootstrap';

const offset = z.union([z.string(), z.int()]).transform(String);

/** Absent unless it is set, as in the requests that earlier releases have recorded. */
const option = z.literal(true).optional().catch(undefined);

/** The source, the target and the kind of restore, without the operator's confirmations. */
const requestSchema = z.object({
  release: z.string().optional(),
  from: z.string().optional(),
  fromClaims: z.array(z.string()).optional(),
  to: z.union([z.array(offset), offset.transform((one) => [one])]).default([]),
  // A relative time would select another point on each pod.
  until: z
    .string()
    .regex(/^\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d)$/, 'expected a time with its date and zone, e.g. 2026-12-23T14:03:00Z')
    .optional(),
  // The hook sets it, whatever the values are.
  paused: option,
  drill: option,
});

export type RestoreRequest = z.infer<typeof requestSchema>;

export function parseRequest(json: string): RestoreRequest {
  const { data, error } = requestSchema.safeParse(JSON.parse(json));
  if (data !== undefined) return data;
  throw usageError(error.issues.map(({ path, message }) => `restore.${path.join('.')}: ${message}`).join('; '), `see ${RESTORE_PAGE}`);
}

export function requestOf(record: BootstrapRecord | undefined): RestoreRequest | undefined {
  return record?.request === undefined ? undefined : parseRequest(record.request);
}

export function howToDiscard(urls: readonly string[]): string {
  return `set restore.discard to ${JSON.stringify(urls)}`;
}

export function hasTarget({ to, until }: RestoreRequest): boolean {
  return to.length > 0 || until !== undefined;
}

export function abandonHint(release: string): string {
  return `abandon it: uninstall ${release}, delete its own claims and ConfigMap ${release}${RECORD_SUFFIX}, and see ${ABANDON_PAGE}`;
}

/** Every pod that the StatefulSet of a release can have. */
export function podsOf(release: string): string[] {
  return Array.from({ length: MEMBERS_MAX }, (_, ordinal) => `${release}-${ordinal}`);
}
