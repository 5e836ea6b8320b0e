// The records of a view, as JSON. Instances of several releases share them; `v` is the format version.
//
// In the space `ledgerline`:
//   view/NAME         the serving build, the build in progress, and the highest build number so far
// In the space NAME_N of build N, next to the tables:
//   progress          the checkpoint of each partition, and the cluster that it refers to
//   failure           why the build cannot continue from exactly that checkpoint
//   aside/P/OFFSET    a dead letter of partition P
//   caller/P          see caller-records.ts
//
// Every write to a build first reads `progress`, which locks it, and writes nothing if another instance has changed it.
// This fences a stale lease holder.
import type { CommittedTransaction, ErrorCode } from '../../api/api.ts';
import type { DeadLetter } from '../../api/api-derive.ts';
import type { Records } from '../../api/api-store.ts';
import { invalid, LedgerlineError } from '../../api/errors.ts';
import { recordedMessageOf, StoppedError } from '../../api/stopped-error.ts';
import { type CallerRecords, listCallers } from '../caller-records.ts';

const VERSION = 1;
const PROGRESS = 'progress';
const FAILURE = 'failure';
const DEAD_LETTER = 'aside/';
/** Offsets are padded so that their keys sort numerically. */
const OFFSET_DIGITS = 16;

/** Transaction types in ascending order; `undefined`: all. stored-filter.ts encodes other conditions in this list. */
export type Types = readonly string[] | undefined;

/** `build` contains at least the transactions of `types`. Valid until `ViewRecord.last` exceeds this `last`. */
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
  /** The highest build number so far. Numbers are never reused: a paused instance may still write to its old build. */
  readonly last: number;
  /** The numbers up to `last` that were never builds, because their space belonged to something else. */
  readonly skipped?: readonly number[] | undefined;
  /** The types of the newest build. */
  readonly types?: Types;
  /** The coverage of the serving build; see coverage.ts. */
  readonly coverage?: Coverage | undefined;
  /** The caller `name` has requested `build`, to replace the builds of another caller. */
  readonly accepted?: { readonly name: string; readonly build: number } | undefined;
}

export type PartitionProgress =
  /** The tables reflect exactly the log up to `offset`. */
  | { readonly kind: 'log'; readonly offset: number; readonly place?: string | undefined }
  /** The key-value state is being loaded: the next key, in hexadecimal, and the offsets of the first and last pages. */
  | { readonly kind: 'state'; readonly from: string; readonly first?: number | undefined; readonly last?: number | undefined }
  /** The state is loaded. Replaying the changes from `next` to `last` makes the tables consistent. */
  | { readonly kind: 'changes'; readonly next: number; readonly last: number };

export interface Progress {
  /** The id of the cluster whose log was applied. A restored cluster has another id, and possibly another history. */
  readonly cluster: string;
  readonly partitions: Readonly<Record<number, PartitionProgress>>;
  /** Everything after these offsets (default 0) was applied with exactly these types; see coverage.ts. */
  readonly writer?: { readonly types?: Types; readonly after: Readonly<Record<number, number>> } | undefined;
}

/** By partition, the offset that the tables must include. */
export type RequiredOffsets = ReadonlyMap<number, number>;

/** The records of a build in one snapshot. */
export interface BuildStatus {
  readonly progress: Progress | undefined;
  /** Why the build cannot continue. */
  readonly failure: Error | undefined;
  readonly callers?: CallerRecords;
}

export const NOTHING_APPLIED: PartitionProgress = { kind: 'log', offset: 0 };

export function encode(record: object): string {
  return JSON.stringify({ v: VERSION, ...record });
}

/** Throws INVALID if a later version of the client wrote the record. */
export function decode<T extends object>(text: string | undefined): T | undefined {
  if (text === undefined) return undefined;
  const { v, ...record } = JSON.parse(text) as { v: number };
  if (v !== VERSION) throw invalid('a later version of this client wrote the records of this view: update this service');
  return record as T;
}

/**
 * In every release, the first write to a build stores a checkpoint or a failure. An earlier release could also write
 * them into the schema of a mirror.
 */
export async function isBuild(records: Records): Promise<boolean> {
  const text = (await records.get(PROGRESS)) ?? (await records.get(FAILURE));
  return text?.startsWith('{"v":') === true && !(await isMirror(records));
}

export async function isMirror(records: Records): Promise<boolean> {
  return (await records.list('mirror')).size > 0;
}

export async function progressText(records: Records): Promise<string | undefined> {
  return records.get(PROGRESS);
}

export async function setProgress(records: Records, text: string): Promise<void> {
  await records.set(PROGRESS, text);
}

interface Failure {
  /** The checkpoint at which the build failed. The failure does not apply to any other. */
  readonly at: string;
  readonly message: string;
  readonly code?: ErrorCode | undefined;
  readonly restoredOffset?: number | undefined;
  readonly partition?: number | undefined;
  readonly offset?: number | undefined;
  readonly type?: string | undefined;
}

/** Stores a failure for the readers in other instances. `at` is the encoded checkpoint, if there is one. */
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
    ? { message: error.message, code: error.code, offset: error.offset, restoredOffset: error.restoredOffset }
    : { message: recordedMessageOf(error) };
}

/** Reads the checkpoint and failure of a build. `label` is the name for messages, such as `the view balances`. */
export async function readBuildStatus(records: Records, label: string): Promise<BuildStatus> {
  const text = await records.get(PROGRESS);
  const failure = decode<Failure>(await records.get(FAILURE));
  const progress = decode<Progress>(text);
  const callers = await listCallers(records);
  if (failure === undefined || failure.at !== (text ?? '')) return { progress, failure: undefined, callers };
  const { code, message, offset, restoredOffset } = failure;
  const error =
    code === undefined ? new StoppedError(label, failure, message) : new LedgerlineError(code, message, { offset, restoredOffset });
  return { progress, failure: error, callers };
}

export async function addDeadLetter(records: Records, transaction: CommittedTransaction, error: unknown): Promise<void> {
  const { partition, offset, type } = transaction;
  await records.set(
    `${DEAD_LETTER}${partition}/${String(offset).padStart(OFFSET_DIGITS, '0')}`,
    encode({ type, error: recordedMessageOf(error) }),
  );
}

export async function countDeadLetters(records: Records): Promise<number> {
  return (await records.list(DEAD_LETTER)).size;
}

export async function listDeadLetters(records: Records): Promise<DeadLetter[]> {
  return [...(await records.list(DEAD_LETTER))].map(([key, text]) => {
    const [, partition, offset] = key.split('/');
    const { type, error } = decode<Pick<DeadLetter, 'type' | 'error'>>(text) ?? { type: '', error: '' };
    return { partition: Number(partition), offset: Number(offset), type, error };
  });
}

/** Whether the tables include the `wanted` offsets of this cluster. */
export function hasAll(progress: Progress, cluster: string, wanted: RequiredOffsets): boolean {
  if (wanted.size === 0) return true;
  return progress.cluster === cluster && [...wanted].every(([partition, offset]) => offsetIn(progress, partition) >= offset);
}

/** The offset that the tables reflect, or -1 while they are being initialized from the key-value state. */
export function offsetIn(progress: Progress, partition: number): number {
  const found = progress.partitions[partition] ?? NOTHING_APPLIED;
  return found.kind === 'log' ? found.offset : -1;
}
