// The routes that write to the ledger. Each validates its whole request first, and then makes exactly one SDK call, so
// no error of the gateway's own can follow a commit.
import type {
  Accounts,
  AccountTransfer,
  AccountUpdate,
  AccountWrite,
  AnnotationOptions,
  DeltaInput,
  Ledgerline,
  Lock,
  OpenTransaction,
  TransactionInput,
} from '@ledgerline/client';
import { LedgerlineError } from '@ledgerline/client';
import { REPLACED_KEYS_MAX } from '@ledgerline/client/internal';
import { z } from 'zod';
import { DELTAS_MAX } from '#protocol';
import { messageOf } from '../../consensus/vocabulary/message-of.ts';
import { parseDeltas } from '../formats/delta-json.ts';
import { ADMIN, GRANTED_WRITE } from '../roles.ts';
import {
  accountId,
  base64,
  bytesField,
  checked,
  idParameter,
  instant,
  isTime,
  keyQuery,
  list,
  partitionField,
  partitionParameter,
  partitionQuery,
  segmentOr,
  tags,
  text,
  uint32,
} from './fields.ts';
import { KEY_HINTS } from './hints.ts';
import { headerForm } from './idempotency-key.ts';
import { keysOf, resolveKey } from './key-forms.ts';
import { commitOperations, operationList } from './operation-list.ts';
import { COUNT_MAX, checkTransfer, NewAccount, operationShape, TRANSFER_DOC, transferShape } from './operation-schemas.ts';
import { Problem } from './problem.ts';
import { keyAnswerText, receiptText } from './response-json.ts';
import { deltaShape, KeyResolution, LockMode, Receipt, TransferBatch } from './response-schemas.ts';
import { type Call, json, type Route, route } from './route.ts';
import { type BatchItem, isPlainTransfer, transferBatch } from './transfer-batch.ts';

/** Bounds the size of a response, and how much work counts as one request for the limits of a caller. */
const BATCH_TRANSFERS_MAX = 1_000;

const WRITE = { method: 'POST', permission: GRANTED_WRITE, query: partitionQuery, responses: json(Receipt) } as const;
export const PAYMENT = { ...WRITE, tag: 'Payments', needsKey: true } as const;

const keylessContent = {
  type: z.string().optional().describe('The type of the transaction, 1 to 64 bytes. Default: `ledgerline.account.` and the operation.'),
  data: text.optional().describe('Opaque content for readers of the log.'),
  dataBase64: base64.optional().describe('Instead of `data`, for bytes that are not UTF-8.'),
  partition: partitionField,
  tags: tags.optional(),
  commitBefore: z
    .custom<number | string>(
      (value) => Number.isSafeInteger(value) || isTime(value),
      'is neither milliseconds since 1970 nor an RFC 3339 time',
    )
    .transform((time) => (typeof time === 'string' ? new Date(time) : time))
    .optional()
    .meta({
      type: 'integer',
      format: 'int64',
      'x-ledgerline-type': 'time',
      description: 'Fails with TOO_LATE from this time on, in milliseconds since 1970. An RFC 3339 time is also accepted.',
    }),
};
/** The earlier attempt may have used the header or the SDK, which would read such a text as different keys. */
const replacedKey = text.refine((key) => headerForm(key) === key, 'has outer white space or quotes: list the key as the ledger reports it');
export const content = {
  ...keylessContent,
  replaces: list(replacedKey, REPLACED_KEYS_MAX)
    .optional()
    .describe('The keys of all earlier attempts in this partition. They are resolved first: if one has paid, the error is ALREADY_PAID.'),
};
const datedContent = {
  ...content,
  effectiveAt: instant.optional().describe("The value date, at most a minute after the cluster's time. Default: the timestamp."),
};

type Content = z.infer<z.ZodObject<typeof content>>;

const OpenRequest = z
  .union([
    z.strictObject({ ...NewAccount.shape, ...keylessContent }).meta({ id: 'OpenAccountRequest', description: 'One account.' }),
    z
      .strictObject({ accounts: list(NewAccount, COUNT_MAX), ...keylessContent })
      .meta({ id: 'OpenAccountsRequest', description: 'Several accounts.' }),
    list(NewAccount, COUNT_MAX),
  ])
  .meta({ id: 'OpenRequest', description: 'One account, an object with `accounts`, or a list.' });

const UpdateRequest = z
  .strictObject({ ...operationShape<AccountUpdate>('update'), ...content })
  .omit({ id: true })
  .meta({ id: 'UpdateRequest', description: 'An absent field stays unchanged. `metadata` replaces all existing metadata.' });

const TransferRequest = z.strictObject({ ...transferShape, ...datedContent }).meta({ id: 'TransferRequest', description: TRANSFER_DOC });
const BatchTransfer = z
  .strictObject({ key: text.describe('The idempotency key: 1 to 64 bytes, the same in every retry.'), ...TransferRequest.shape })
  .omit({ partition: true, replaces: true })
  .meta({ id: 'BatchTransfer', description: TRANSFER_DOC });

function batchOf<Item extends z.ZodType>(item: Item) {
  const receipts = z.boolean().optional().describe('If false, the results have no receipts, which is faster. Default: true.');
  return z.strictObject({ transfers: list(item, BATCH_TRANSFERS_MAX), partition: partitionField, receipts });
}

const bytes = text.optional();
const encoded = base64.optional();
const LockRequest = z
  .strictObject({ mode: LockMode, name: bytes, nameBase64: encoded })
  .meta({ id: 'LockRequest', description: 'A conflict key with a name of 1 to 256 bytes.' });
const DeltaRequest = z
  .strictObject(deltaShape(bytes, encoded))
  .meta({ id: 'DeltaRequest', description: 'Exactly one of `put` with `value`, `delete`, and `record`.' });
const TransactionRequest = z
  .strictObject({
    ...datedContent,
    type: z.string().describe('The type of the transaction, 1 to 64 bytes, such as `order.v1`.'),
    operations: operationList.optional(),
    deltas: list(DeltaRequest, DELTAS_MAX).optional().describe('Changes to the state, applied atomically and in order.'),
    locks: list(LockRequest, COUNT_MAX).optional().describe('Each key that a delta writes gets a write lock automatically.'),
    seen: z.int().min(0).optional().meta({ format: 'int64', description: 'Fails with CONFLICT if a lock was written after this offset.' }),
    header: uint32.optional().meta({ format: 'int64', description: "A number for the application's own use. Default: 0." }),
  })
  .meta({ id: 'TransactionRequest', description: 'A transaction with account `operations`, and either data or `deltas`.' });

interface Partitioned {
  readonly partition?: number | undefined;
}

/** A retry in another partition would pay again, so a contradiction is never resolved by precedence. */
function partitionOf(query: Partitioned, body: Partitioned): Partitioned {
  if (query.partition !== undefined && body.partition !== undefined && query.partition !== body.partition)
    throw new Problem('INVALID', `\`partition\` is ${query.partition} in the query, but ${body.partition} in the body`, {
      hint: 'give it once',
    });
  return { partition: body.partition ?? query.partition };
}

/** The handles of each client, by chosen partition or 0. Creating one costs as much as validating a transfer. */
const HANDLES = new WeakMap<Ledgerline, Accounts[]>();

export function accountsOf(ledger: Ledgerline, { query, body }: Call<unknown, Partitioned, Partitioned>): Accounts {
  const { partition } = partitionOf(query, body);
  const handles = HANDLES.get(ledger) ?? [];
  if (handles.length === 0) HANDLES.set(ledger, handles);
  const at = partition ?? 0;
  handles[at] ??= ledger.accounts({ partition });
  return handles[at];
}

/** Every field of the body is passed on, so none can be dropped silently: the SDK rejects one that it does not know. */
function fieldsOf<Body extends Content>(
  body: Body,
): Omit<Body, 'partition' | 'dataBase64' | 'data'> & { data?: string | Buffer | undefined } {
  if (body.partition === undefined && body.dataBase64 === undefined) return body;
  const { partition: _partition, dataBase64: _dataBase64, data: _data, ...fields } = body;
  return Object.assign(fields, { data: bytesField<'data'>(body, 'data') });
}

export function inputOf<Body extends Content>({ body, key }: Call<unknown, unknown, Body>) {
  return Object.assign(fieldsOf(body), { key });
}

/** Returns the input of `transferMany`, or the reason why the item is invalid. */
function batchItem(given: unknown): BatchItem | Problem {
  if (isPlainTransfer(given)) return given;
  try {
    const item = checked(BatchTransfer, given, 'item');
    checkTransfer(item);
    return fieldsOf(item) as BatchItem;
  } catch (error) {
    if (error instanceof Problem) return error;
    throw error;
  }
}

function lockOf(lock: z.infer<typeof LockRequest>): Lock {
  const name = bytesField(lock, 'name');
  if (name === undefined) throw new Problem('INVALID', 'a lock has no `name`');
  return { mode: lock.mode, name };
}

function deltasOf(deltas: unknown): DeltaInput[] {
  try {
    return parseDeltas(deltas);
  } catch (cause) {
    throw new Problem('INVALID', messageOf(cause));
  }
}

/** `submit` takes no operations, tags or value date. */
function begun(ledger: Ledgerline, { deltas = [], ...input }: TransactionInput & AnnotationOptions): OpenTransaction {
  const transaction = ledger.begin(input);
  for (const delta of deltas) {
    if ('put' in delta) transaction.put(delta.put, delta.value);
    else if ('delete' in delta) transaction.delete(delta.delete);
    else transaction.log(delta.record);
  }
  return transaction;
}

type SingleOperation = 'hold' | 'adjust' | 'capture' | 'release' | 'reverse' | 'closePeriod';

/** The parts of a route that commits one operation. `component` names its body in /openapi.json. */
function operationRoute(kind: SingleOperation, component: z.GlobalMeta, common = content) {
  return {
    ...PAYMENT,
    operationId: kind,
    body: z.strictObject({ ...operationShape<object>(kind), ...common }).meta(component),
    // The schema is derived from the same description as the argument of the method.
    handle: async (ledger: Ledgerline, call: Call<unknown, Partitioned, Content>) =>
      receiptText(await accountsOf(ledger, call)[kind](inputOf(call) as never, call.options)),
  };
}

export const WRITE_ROUTES: readonly Route[] = [
  route({
    ...WRITE,
    path: '/v1/accounts',
    tag: 'Accounts',
    operationId: 'openAccounts',
    summary: 'Open accounts',
    description: 'Opens accounts atomically. It needs no idempotency key: an account with the same asset and limits is left as it is.',
    body: OpenRequest,
    handle: async (ledger, { query, body: given, options }) => {
      const body = Array.isArray(given) ? { accounts: given } : given;
      if (!('accounts' in body)) {
        const input = fieldsOf(body);
        return receiptText(await ledger.accounts(partitionOf(query, body)).open(input, options));
      }
      const { accounts, ...fields } = fieldsOf(body);
      return receiptText(await ledger.accounts(partitionOf(query, body)).open(accounts, { ...options, ...fields }));
    },
  }),
  route({
    ...PAYMENT,
    method: 'PATCH',
    path: '/v1/accounts/{id}',
    tag: 'Accounts',
    operationId: 'updateAccount',
    summary: 'Update an account',
    description: 'Changes the limits, budget, status or metadata of an account.',
    params: z.object({ id: accountId }),
    query: z.strictObject({ id: idParameter, partition: partitionParameter }),
    body: UpdateRequest,
    handle: async (ledger, call) => {
      const input = { id: segmentOr(call.params.id, [call.query.id]), ...inputOf(call) };
      return receiptText(await accountsOf(ledger, call).update(input, call.options));
    },
  }),
  route({
    ...PAYMENT,
    path: '/v1/transfers',
    operationId: 'transfer',
    summary: 'Move money',
    description: 'Posts one or several legs atomically, or is declined with 422.',
    body: TransferRequest,
    handle: async (ledger, call) => {
      checkTransfer(call.body);
      const input = inputOf(call) as AccountWrite<AccountTransfer>;
      return receiptText(await accountsOf(ledger, call).transfer(input, call.options));
    },
  }),
  route({
    ...WRITE,
    path: '/v1/transfer-batches',
    tag: 'Payments',
    operationId: 'transferMany',
    summary: 'Make many transfers',
    description:
      'Commits transfers in order, each under its own `key`. It is not atomic, and the status is 200 even if some fail: check each result. If any has the outcome `unknown`, repeat the request with the same keys.',
    body: batchOf(z.unknown()),
    publishedBody: batchOf(BatchTransfer).meta({ id: 'TransferBatchRequest', description: 'Independent transfers in one partition.' }),
    responses: json(TransferBatch),
    handle: async (ledger, call) => transferBatch(accountsOf(ledger, call), call.body.transfers.map(batchItem), call),
  }),
  route({
    ...operationRoute('hold', { id: 'HoldRequest', description: 'An amount to reserve.' }),
    path: '/v1/holds',
    summary: 'Place a hold',
    description: 'Reserves an amount on both accounts until it is captured, is released or expires.',
  }),
  route({
    ...operationRoute('adjust', { id: 'AdjustmentRequest', description: 'A change to an open hold.' }),
    path: '/v1/adjustments',
    summary: 'Adjust a hold',
    description: 'Increases or reduces an open hold, or changes its expiry time. A decline leaves the hold unchanged.',
  }),
  route({
    ...operationRoute(
      'capture',
      { id: 'CaptureRequest', description: 'Without `amount`, the whole remaining amount is posted.' },
      datedContent,
    ),
    path: '/v1/captures',
    summary: 'Capture a hold',
    description:
      'Posts all or part of a held amount, and releases the remainder unless `keepRest` is true. With `excess`, it can post more.',
    hints: {
      COMPACTED:
        'check that the hold was not cleared, then use `POST /v1/transfers` with `force`, under the same key: a new key could pay twice',
    },
  }),
  route({
    ...operationRoute('release', { id: 'ReleaseRequest', description: 'A hold to release.' }),
    path: '/v1/releases',
    summary: 'Release a hold',
    description: 'Ends a hold and frees its remaining amount.',
  }),
  route({
    ...operationRoute(
      'reverse',
      { id: 'ReversalRequest', description: 'A refund. Without `amount`, `amounts` or `reinstate`, it returns all that is left.' },
      datedContent,
    ),
    path: '/v1/reversals',
    summary: 'Reverse a transaction',
    description: 'Returns all or part of an earlier transaction, or undoes a refund. No leg ever returns more than it moved.',
    hints: {
      COMPACTED:
        'check your records for earlier refunds, then post only what is due with `POST /v1/transfers`, under the same key: a new key could refund twice',
    },
  }),
  route({
    ...operationRoute('closePeriod', { id: 'PeriodCloseRequest', description: 'A period to close.' }),
    permission: ADMIN,
    path: '/v1/period-closes',
    tag: 'Accounts',
    summary: 'Close a period',
    description: 'Every later posting with a value date before `before` is declined with `PERIOD_CLOSED`. It cannot be undone.',
  }),
  route({
    ...PAYMENT,
    path: '/v1/transactions',
    tag: 'Log',
    operationId: 'submit',
    summary: 'Submit a transaction',
    description:
      'Commits account operations atomically with opaque data, or with deltas that change the key-value state. A scoped caller must send `operations`, and cannot use `deltas` or `locks`.',
    body: TransactionRequest,
    hints: {
      COMPACTED:
        'replace the `reverse` or the late `capture` with a `transfer`, less any earlier refunds, under the same key: a new key could pay twice',
    },
    handle: async (ledger, { query, body, key, options }) => {
      const { type, seen, header, tags, effectiveAt, commitBefore, replaces, operations } = body;
      const parts = { data: bytesField(body, 'data'), deltas: body.deltas && deltasOf(body.deltas), locks: body.locks?.map(lockOf) };
      const input = { type, seen, header, commitBefore, key, replaces, ...parts, ...partitionOf(query, body) };
      if ((operations ?? tags ?? effectiveAt) === undefined) return receiptText(await ledger.submit(input, options));
      return receiptText(await commitOperations(begun(ledger, { ...input, tags, effectiveAt }), operations ?? [], options));
    },
  }),
  route({
    ...WRITE,
    path: '/v1/keys/{key}/resolve',
    tag: 'Keys',
    operationId: 'resolveKey',
    summary: 'Resolve a write that is in doubt',
    description:
      'Returns the transaction that is committed under the key, or makes the key void so that nothing can commit under it. A declined payment is `void`, with `declined`.',
    params: z.object({ key: z.string().describe('The idempotency key.') }),
    query: keyQuery,
    body: z
      .strictObject({ partition: partitionField.describe('The partition. Default: the query parameter, or all partitions.') })
      .optional(),
    responses: json(KeyResolution),
    hints: KEY_HINTS,
    handle: async (ledger, { params, query, body = {}, options, request }) => {
      const { partition } = partitionOf(query, body);
      const answer = await resolveKey(ledger, keysOf(params.key, query, request.url), { ...options, partition }).catch((error: unknown) => {
        // The SDK's `unknown` describes the key. This request moved no money, and a 503 would invite endless retries.
        const isRefused = LedgerlineError.is(error) && error.code === 'FORBIDDEN';
        throw isRefused ? new LedgerlineError('FORBIDDEN', error.message, { cause: error }) : error;
      });
      return keyAnswerText(answer, partition);
    },
  }),
];
