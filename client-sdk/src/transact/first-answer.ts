// The stored result ("answer") of a request with an idempotency key. It is committed as the last record of the
// transaction, so every retry returns it, on any instance and regardless of the current state. client.proto ("Answers")
// defines the format.
import { hash } from 'node:crypto';
import { encodeAnnotations, type WireAnnotations } from '../../protocol/account-tags.ts';
import { ANSWER_TYPE } from '../../protocol/transaction.ts';
import type { CommittedTransaction } from '../api/api.ts';
import { operationOf, versionOf } from '../input/type-version.ts';
import { canonicalJson, decodeJson, encodeJson } from '../payload/json.ts';

const MARK = '{"answer":1,';
const REQUEST_DIGITS = 32;
/** If an answer has no stored type, versions within this distance of 0 or of the caller's version are tried. */
const VERSION_DISTANCE_MAX = 1_000;
/** For large requests, that search stops after hashing this many characters, but tries at least `VERSIONS_MIN`. */
const SEARCH_CHARACTERS_MAX = 32 * 1024 * 1024;
const VERSIONS_MIN = 32;

export interface FirstAnswer {
  /** The digest of the type and the request. */
  readonly request: string;
  /** The type that was requested, if the transaction has `ANSWER_TYPE`. Earlier clients did not store it. */
  readonly type?: string | undefined;
  readonly value: unknown;
}

/** `value` after a round trip through JSON, so that the first caller gets the same as a retry. Throws INVALID. */
export function answerOf(value: unknown): unknown {
  return value === undefined || typeof value === 'string' ? value : decodeJson(encodeJson(value, 'the answer'));
}

export function recordOf({ request, type, value }: FirstAnswer): string {
  const text = value === undefined ? '' : `,"value":${encodeJson(value)}`;
  const requested = type === undefined ? '' : `,"type":${JSON.stringify(type)}`;
  return `${MARK}"request":${JSON.stringify(request)}${text}${requested}}`;
}

/** Returns `undefined` unless `transact` committed the transaction with a key. */
export function maybeAnswerIn({ deltas }: Pick<CommittedTransaction, 'deltas'>): FirstAnswer | undefined {
  const last = deltas.at(-1);
  if (last?.kind !== 'record') return undefined;
  const text = Buffer.from(last.data).toString();
  if (!text.startsWith(MARK)) return undefined;
  try {
    const { request, type, value } = decodeJson(text) as FirstAnswer;
    return { request, type: typeof type === 'string' ? type : undefined, value };
  } catch {
    return undefined;
  }
}

/** The request as JSON with sorted fields, or `undefined` if there is none. Throws INVALID. */
export function canonicalRequest(request: unknown): string | undefined {
  return request === undefined ? undefined : canonicalJson(request, 'the request');
}

/** The type and request of a `transact` call. */
export interface TransactRequest {
  readonly type: string;
  /** From `canonicalRequest`. */
  readonly request: string | undefined;
  readonly annotations?: WireAnnotations | undefined;
}

/** The digest covers the type with its version, because earlier clients need it to recognize their retries. */
export function digestOf({ type, request, annotations }: TransactRequest): string {
  const json = `[${JSON.stringify(type)}${request === undefined ? '' : `,${request}`}]`;
  const content =
    annotations === undefined ? json : Buffer.concat([Buffer.from(json), Buffer.from(encodeAnnotations(annotations), 'latin1')]);
  return hash('sha256', content).slice(0, REQUEST_DIGITS);
}

/** Whether `answer`, stored in a transaction of `storedType`, is for the same request to any version of the type. */
export function isAnswerTo(call: TransactRequest, answer: FirstAnswer, storedType: string): boolean {
  const { request, annotations } = call;
  const matches = (type: string): boolean =>
    operationOf(type) === operationOf(call.type) && digestOf({ type, request, annotations }) === answer.request;
  if (matches(call.type)) return true;
  const known = storedType === ANSWER_TYPE ? answer.type : storedType;
  if (known !== undefined) return matches(known);
  const count = Math.max(VERSIONS_MIN, SEARCH_CHARACTERS_MAX / (request?.length ?? 1));
  return nearbyVersions(call.type).slice(0, count).some(matches);
}

/** Other versions of a type, the most likely first. */
function nearbyVersions(type: string): string[] {
  const operation = operationOf(type);
  const digits = versionOf(type) ?? '0';
  const types = new Set([operation]);
  for (let distance = 0; distance <= VERSION_DISTANCE_MAX; distance++) {
    for (const version of [Number(digits) - distance, Number(digits) + distance, distance]) {
      if (version < 0) continue;
      types.add(`${operation}.v${version}`);
      if (digits.startsWith('0')) types.add(`${operation}.v${String(version).padStart(digits.length, '0')}`);
    }
  }
  return [...types];
}
