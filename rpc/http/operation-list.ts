// The `operations` of `POST /v1/transactions`. Each element is one call on the SDK's transaction builder.
import { type AccountOperations, type CallOptions, LedgerlineError, type OpenTransaction, type SubmitReceipt } from '@ledgerline/client';
import { refusalOf } from '@ledgerline/client/internal';
import { z } from 'zod';
import { ACCOUNT_OPERATIONS_MAX, OPERATIONS, type OperationKind } from '#protocol';
import { list } from './fields.ts';
import { invalidHint } from './hints.ts';
import { checkTransfer, NewAccount, operationShape, TRANSFER_DOC, transferShape } from './operation-schemas.ts';
import { OPERATION_INDEX, Problem } from './problem.ts';

function operationSchema(kind: OperationKind, id: string, overrides: z.ZodRawShape = {}) {
  const { doc, httpDoc = doc } = OPERATIONS[kind];
  return z.strictObject({ ...operationShape<object>(kind), ...overrides }).meta({ id, description: httpDoc });
}

const MEMBERS = {
  open: NewAccount,
  update: operationSchema('update', 'UpdateOperation'),
  transfer: z.strictObject(transferShape).meta({ id: 'TransferOperation', description: TRANSFER_DOC }),
  hold: operationSchema('hold', 'HoldOperation', { id: z.string().describe('The id of the hold, 1 to 256 bytes. It cannot be reused.') }),
  adjust: operationSchema('adjust', 'AdjustOperation'),
  capture: operationSchema('capture', 'CaptureOperation'),
  release: operationSchema('release', 'ReleaseOperation'),
  reverse: operationSchema('reverse', 'ReverseOperation'),
  require: operationSchema('require', 'RequireOperation'),
} satisfies Record<keyof AccountOperations, z.ZodType>;

/** Optional members rather than a union, which code generators translate poorly. */
const Operation = z
  .strictObject(MEMBERS)
  .partial()
  .refine((members) => Object.keys(members).length === 1, `must have exactly one of ${Object.keys(MEMBERS).join(', ')}`)
  .meta({ id: 'Operation', description: 'An account operation. It has exactly one member.' });

type Operation = z.infer<typeof Operation>;

export const operationList = list(Operation, ACCOUNT_OPERATIONS_MAX).describe('Account operations, applied atomically and in order.');

function add(transaction: AccountOperations, operation: Operation, at: number): void {
  try {
    if (operation.transfer !== undefined) checkTransfer(operation.transfer);
    // Each schema is derived from the same description as the argument of its method.
    for (const [name, input] of Object.entries(operation)) transaction[name as keyof Operation](input as never);
  } catch (error) {
    if (!(error instanceof Problem) && !LedgerlineError.is(error)) throw error;
    const refusal = error instanceof Problem ? error.refusal : refusalOf(error);
    const hint = error instanceof Problem ? error.hint : invalidHint(error);
    throw new Problem('INVALID', `\`operations[${at}]\`: ${error.message}`, { hint, refusal });
  }
}

/**
 * The element that was declined. The cluster counts each leg of a transfer as an operation. Before format 3 it records
 * only `leg`, which also counts each leg of a reversal, and their number is unknown here.
 */
function declinedIndex({ operation, leg = 0 }: LedgerlineError, operations: readonly Operation[]): number | undefined {
  let position = operation ?? leg;
  for (const [at, { transfer, reverse }] of operations.entries()) {
    if (reverse !== undefined && operation === undefined) break;
    position -= transfer?.legs?.length ?? 1;
    if (position < 0) return at;
  }
  return undefined;
}

export async function commitOperations(
  transaction: OpenTransaction,
  operations: readonly Operation[],
  options: CallOptions,
): Promise<SubmitReceipt> {
  for (const [at, operation] of operations.entries()) add(transaction, operation, at);
  try {
    return await transaction.commit(options);
  } catch (error) {
    if (!LedgerlineError.is(error) || error.code !== 'DECLINED') throw error;
    throw Object.assign(error, { [OPERATION_INDEX]: declinedIndex(error, operations) });
  }
}
