// The options of a call of `transact`, validated and copied before the first read, because the caller may change them.

import type { WireAnnotations } from '../../protocol/account-tags.ts';
import type { KeyInput } from '../api/api.ts';
import type { TransactOptions } from '../api/api-transact.ts';
import { invalid } from '../api/errors.ts';
import { type ClientContext, checkDeadline } from '../cluster/call-scope.ts';
import { checkAnnotations } from '../input/annotations.ts';
import { checkOptions, checkTransactionRecord, shown } from '../input/arguments.ts';
import { isKeyHandle, submittedKey } from '../input/keys.ts';
import { keylessError } from '../input/refused-write.ts';
import { checkReplaces, type Replacement } from '../input/replaced-keys.ts';
import { routed } from '../input/route.ts';
import { checkPartition, checkType } from '../input/transaction-input.ts';
import { checkOptionNames } from '../input/unknown-options.ts';
import type { FirstUse } from '../submit/first-use.ts';
import type { Submits } from '../submit/submits.ts';
import { canonicalRequest } from './first-answer.ts';
import { type DecisionRows, hasRows, ROWS } from './rows.ts';

/** `transact` would silently ignore these fields. */
const FIELDS_OF_SUBMIT = ['deltas', 'data', 'locks', 'seen'];

export interface TransactPlan {
  readonly type: string;
  readonly header: number | undefined;
  readonly partition: number;
  readonly key: Extract<KeyInput, { readonly named: unknown }> | undefined;
  /** The key comes from an error or a receipt, so a transaction may be committed under it. */
  readonly isRetry: boolean;
  /** Set if the key is suspicious. */
  readonly firstUse: FirstUse | undefined;
  readonly replacement: Replacement | undefined;
  /** As canonical JSON. */
  readonly request: string | undefined;
  readonly annotations: WireAnnotations | undefined;
  readonly deadlineMs: number;
  readonly signal: AbortSignal | undefined;
  /** `undefined` if the function reads the state instead of a view. */
  readonly rows: DecisionRows<unknown> | undefined;
}

/** Throws INVALID. */
export function planOf(
  options: TransactOptions,
  { cluster, defaultDeadlineMs }: ClientContext,
  submits: Pick<Submits, 'checkKey'>,
): TransactPlan {
  const { type, header, key, replaces, request, deadlineMs, signal } = checkOptions(checkTransactionRecord(options));
  for (const field of FIELDS_OF_SUBMIT) {
    if (Reflect.get(options, field) !== undefined)
      throw invalid(`\`${field}\` is a field of \`submit\`: a transaction function reads and writes through its \`decision\` argument`);
  }
  if (Reflect.get(options, 'commitBefore') !== undefined)
    throw invalid('`commitBefore` is not an option of `transact`: call `decision.commitBefore(time)` in the function');
  checkOptionNames('transact', options);
  if (request !== undefined && key === undefined) throw keylessError(`transact (type ${checkType(type)}) has a \`request\``);
  const partition = routed(options, cluster.partitions);
  const firstUse = submits.checkKey({ key, partition });
  const submitted = submittedKey({ key, partition }, cluster.partitions);
  return {
    type: checkType(type),
    header,
    partition: submitted?.partition ?? checkPartition(partition, cluster.partitions),
    key: submitted === undefined ? undefined : namedOf(submitted.handle),
    isRetry: isKeyHandle(key),
    firstUse,
    replacement: replaces === undefined ? undefined : checkReplaces(replaces, submitted),
    request: canonicalRequest(request),
    annotations: checkAnnotations(options, 'transact'),
    deadlineMs: checkDeadline(deadlineMs ?? defaultDeadlineMs),
    signal,
    rows: rowsOf(options),
  };
}

function rowsOf(options: TransactOptions): TransactPlan['rows'] {
  const view: unknown = Reflect.get(options, 'view');
  if (view === undefined) return undefined;
  if (!hasRows(view)) throw invalid(`view: expected what \`ledger.view()\` returns, found ${shown(view)}`);
  return view[ROWS];
}

function namedOf(key: KeyInput): TransactPlan['key'] {
  if (!('named' in key))
    throw invalid(
      'the key was generated for a call without `key`, so its result was not stored: `resolve(key)` reports whether it is committed',
    );
  return key;
}
