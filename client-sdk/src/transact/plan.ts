// The options of a call of `transact`, validated and copied before the first read, because the caller may change them.

import type { KeyInput } from '../api/api.ts';
import type { TransactOptions } from '../api/api-transact.ts';
import { invalid } from '../api/errors.ts';
import { checkDeadline } from '../cluster/call-scope.ts';
import { checkOptions, checkTransactionRecord, shown } from '../input/arguments.ts';
import { isOfEarlierCall, submittedKey } from '../input/keys.ts';
import { partitionOf } from '../input/route.ts';
import { checkPartition, checkType } from '../input/transaction-input.ts';
import { canonicalRequest } from './first-answer.ts';
import { type DecisionRows, hasRows, ROWS } from './rows.ts';

/** A decision would lose them. */
const FIELDS_OF_SUBMIT = ['deltas', 'data', 'locks', 'seen'];

export interface TransactPlan {
  readonly type: string;
  readonly header: number | undefined;
  readonly partition: number;
  readonly key: Extract<KeyInput, { readonly named: unknown }> | undefined;
  /** The key is of an error or a receipt: something may be committed under it. */
  readonly isRepeat: boolean;
  /** As canonical JSON. */
  readonly request: string | undefined;
  readonly deadlineMs: number;
  readonly signal: AbortSignal | undefined;
  /** `undefined`: it reads the state. */
  readonly rows: DecisionRows<unknown> | undefined;
}

/** Throws INVALID. */
export function planOf(options: TransactOptions, client: { readonly partitions: number; readonly deadlineMs: number }): TransactPlan {
  const { type, header, key, request, deadlineMs, signal } = checkOptions(checkTransactionRecord(options));
  for (const field of FIELDS_OF_SUBMIT) {
    if (Reflect.get(options, field) !== undefined)
      throw invalid(`\`${field}\` is a field of \`submit\`: a decision reads and writes by what it is handed`);
  }
  if (Reflect.get(options, 'commitBefore') !== undefined)
    throw invalid('`commitBefore` is not an option of `transact`: call `decision.commitBefore(time)` in the function');
  const partition = routed(options, client.partitions);
  const placed = submittedKey({ key, partition }, client.partitions);
  return {
    type: checkType(type),
    header,
    partition: placed?.partition ?? checkPartition(partition, client.partitions),
    key: placed === undefined ? undefined : namedOf(placed.handle),
    isRepeat: isOfEarlierCall(key),
    request: canonicalRequest(request),
    deadlineMs: checkDeadline(deadlineMs ?? client.deadlineMs),
    signal,
    rows: rowsOf(options),
  };
}

/** `request` without `key` looks idempotent, but is not. Released programs do this, so it is not an error. */
export function warnOfMissingKey(type: string): void {
  const message = `transact (type ${type}) has a \`request\` but no \`key\`, so every retry runs again and may pay twice. Pass an idempotency key as \`key\`.`;
  process.emitWarning(message, { type: 'LedgerlineWarning', code: 'LEDGERLINE_REQUEST_WITHOUT_KEY' });
}

function rowsOf(options: TransactOptions): TransactPlan['rows'] {
  const view: unknown = Reflect.get(options, 'view');
  if (view === undefined) return undefined;
  if (!hasRows(view)) throw invalid(`view: expected what \`ledger.view()\` returns, found ${shown(view)}`);
  return view[ROWS];
}

/** Where the route leads, if there is one. */
function routed({ partition, route }: TransactOptions, partitions: number): number | undefined {
  if (route === undefined) return partition;
  const found = partitionOf(route, partitions);
  if (partition !== undefined && partition !== found)
    throw invalid(`the route leads to partition ${found}, and partition ${shown(partition)} was asked for: leave one of them out`);
  return found;
}

function namedOf(key: KeyInput): TransactPlan['key'] {
  if (!('named' in key))
    throw invalid(
      'the key is of a decision that had none of its own, so its answer was not kept: `resolve(key)` says whether it is committed',
    );
  return key;
}
