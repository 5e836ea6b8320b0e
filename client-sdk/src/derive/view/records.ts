// The records of a view, as JSON. Instances of several releases share them; `v` is the format version.
//
// In the space `ledgerline`:
//   view/NAME         the serving build, the running build, and the highest build number so far
// In the space NAME_N of build N, next to the tables:
//   progress          the checkpoint of each partition, and the cluster that it refers to
//   failure           why the build cannot continue from exactly that checkpoint
//   aside/P/OFFSET    a dead letter of partition P
//
// Every write to a build first reads `progress`, which locks it, and writes nothing if another instance has changed it.
// This fences a stale lease holder.
import type { CommittedTransaction, ErrorCode } from '../../api/api.ts';
import type { SetAside } from '../../api/api-derive.ts';
import type { Records } from '../../api/api-store.ts';
import { invalid, LedgerlineError } from '../../api/errors.ts';
import { recordedMessageOf, StoppedError } from '../../api/stopped-error.ts';

const VERSION = 1;
const PROGRESS = 'progress';
const FAILURE = 'failure';
const ASIDE = 'aside/';
/** Offsets are padded so that their keys sort numerically. */
const OFFSET_DIGITS = 16;

/** Transaction types in ascending order; `undefined`: all. */
export type Types = readonly string[] | undefined;

/** Every instance that wrote to `build` while the record's `last` was at most this one applied at least `types`. */
export interface Coverage {
  readonly build: number;
  readonly last: number;
  readonly types?: Types;
  /** An earlier release began a rebuild without recording the previous types, so the build may have had fewer. */
  readonly isAssumed?: boolean | undefined;
}

export interface ViewRecord {
  readonly serving?: number | undefined;
  readonly building?: number | undefined;
  /** Numbers are never reused: an instance that was paused may still write to its old build. */
  readonly last: number;
  /** The types of the newest build. */
  readonly types?: Types;
  /** Of the serving build; see coverage.ts. */
  readonly coverage?: Coverage | undefined;
}

export type PartitionProgress =
  /** Everything up to `offset` is in the tables, and nothing else. */
  | { readonly kind: 'log'; readonly offset: number; readonly place?: string | undefined }
  /** Being read from the state: the next key, in hexadecimal, and the offsets of the first page and the last one. */
  | { readonly kind: 'state'; readonly from: string; readonly first?: number | undefined; readonly last?: number | undefined }
  /** The state is loaded. The changes from `next` to `last` are applied to it, which makes the tables exact. */
  | { readonly kind: 'changes'; readonly next: number; readonly last: number };

export interface Progress {
  /** Id of the cluster whose log this follows. A restored cluster has another id, and perhaps another history. */
  readonly cluster: string;
  readonly partitions: Readonly<Record<number, PartitionProgress>>;
  /** Everything after these offsets (default 0) was applied with exactly these types; see coverage.ts. */
  readonly writer?: { readonly types?: Types; readonly after: Readonly<Record<number, number>> } | undefined;
}

/** The offset that the tables must have of each of these partitions. */
export type Wanted = ReadonlyMap<number, number>;

/** The records of a build in one snapshot. */
export interface BuildMoment {
  readonly progress: Progress | undefined;
  /** Why the build cannot continue. */
  readonly failure: Error | undefined;
}

export const NOTHING_APPLIED: PartitionProgress = { kind: 'log', offset: 0 };

export function encode(record: object): string {
  return JSON.stringify({ v: VERSION, ...record });
}

/** Throws INVALID if a later version wrote it. */
export function decode<T extends object>(text: string | undefined): T | undefined {
  if (text === undefined) return undefined;
  const { v, ...record } = JSON.parse(text) as { v: number };
  if (v !== VERSION) throw invalid('a later version of this client wrote the records of this view: update this service');
  return record as T;
}

export async function progressText(records: Records): Promise<string | undefined> {
  return records.get(PROGRESS);
}

export async function setProgress(records: Records, text: string): Promise<void> {
  await records.set(PROGRESS, text);
}

interface Failure {
  /** The progress at which the build failed. The failure is void with any other. */
  readonly at: string;
  readonly message: string;
  readonly code?: ErrorCode | undefined;
  readonly partition?: number | undefined;
  readonly offset?: number | undefined;
  readonly type?: string | undefined;
}

/** For the readers in other instances. `at`: the text of the progress, if there is any. */
export async function setFailure(records: Records, at: string | undefined, error: unknown): Promise<void> {
  const failure: Failure = { at: at ?? '', ...failureOf(error) };
  await records.set(FAILURE, encode(failure));
}

export async function clearFailure(records: Records): Promise<void> {
  await records.set(FAILURE, undefined);
}

function failureOf(error: unknown): Omit<Failure, 'at'> {
  if (StoppedError.is(error)) {
    const { partition, offset, type, cause } = error;
    return { message: recordedMessageOf(cause), partition, offset, type };
  }
  return LedgerlineError.is(error)
    ? { message: error.message, code: error.code, offset: error.offset }
    : { message: recordedMessageOf(error) };
}

/** `who`: such as `the view balances`. */
export async function momentOf(records: Records, who: string): Promise<BuildMoment> {
  const text = await records.get(PROGRESS);
  const failure = decode<Failure>(await records.get(FAILURE));
  const progress = decode<Progress>(text);
  if (failure === undefined || failure.at !== (text ?? '')) return { progress, failure: undefined };
  const { code, message, offset } = failure;
  const error = code === undefined ? new StoppedError(who, failure, message) : new LedgerlineError(code, message, { offset });
  return { progress, failure: error };
}

export async function setAside(records: Records, transaction: CommittedTransaction, error: unknown): Promise<void> {
  const { partition, offset, type } = transaction;
  await records.set(
    `${ASIDE}${partition}/${String(offset).padStart(OFFSET_DIGITS, '0')}`,
    encode({ type, error: recordedMessageOf(error) }),
  );
}

export async function countAside(records: Records): Promise<number> {
  return (await records.list(ASIDE)).size;
}

export async function listAside(records: Records): Promise<SetAside[]> {
  return [...(await records.list(ASIDE))].map(([key, text]) => {
    const [, partition, offset] = key.split('/');
    const { type, error } = decode<Pick<SetAside, 'type' | 'error'>>(text) ?? { type: '', error: '' };
    return { partition: Number(partition), offset: Number(offset), type, error };
  });
}

/** Whether these tables show `wanted` of this cluster. */
export function hasAll(progress: Progress, cluster: string, wanted: Wanted): boolean {
  if (wanted.size === 0) return true;
  return progress.cluster === cluster && [...wanted].every(([partition, offset]) => offsetIn(progress, partition) >= offset);
}

/** Up to which offset the tables are exact; -1 if they are not. */
export function offsetIn(progress: Progress, partition: number): number {
  const found = progress.partitions[partition] ?? NOTHING_APPLIED;
  return found.kind === 'log' ? found.offset : -1;
}
