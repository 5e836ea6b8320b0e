// The routes that look up an idempotency key, a transaction, its inclusion proof, or the key-value state.
import type { StateEntry } from '@ledgerline/client';
import { boundToCluster, positionInCluster } from '@ledgerline/client/internal';
import { z } from 'zod';
import { bytesMember } from '../formats/bytes-text.ts';
import { GRANTED_READ, READER } from '../roles.ts';
import {
  base64,
  bytesField,
  integerParameter,
  keyParameters,
  keyQuery,
  pageParameters,
  partitionParameter as partition,
  partitionQuery,
  segmentOr,
} from './fields.ts';
import { KEY_HINTS } from './hints.ts';
import { keysOf, lookupKey } from './key-forms.ts';
import { parsePlace } from './log-range.ts';
import { Problem } from './problem.ts';
import { keyAnswerText, nameCursor, nameOfCursor, Page, transactionText } from './response-json.ts';
import * as schemas from './response-schemas.ts';
import { json, type Route, route } from './route.ts';

const READ = { method: 'GET', permission: READER } as const;

const StateQuery = z.strictObject({
  prefix: z.string().optional().describe('Selects the keys that start with this text. It excludes `from` and `to`.'),
  prefixBase64: base64.optional().describe('Instead of `prefix`, for bytes that are not UTF-8.'),
  from: z.string().optional().describe('The first key, inclusive.'),
  fromBase64: base64.optional().describe('Instead of `from`, for bytes that are not UTF-8.'),
  to: z.string().optional().describe('The end of the range, exclusive.'),
  toBase64: base64.optional().describe('Instead of `to`, for bytes that are not UTF-8.'),
  ...pageParameters,
  partition,
});

function entryText({ key, value, offset }: StateEntry): string {
  return JSON.stringify({ ...bytesMember('key', key), ...bytesMember('value', value), offset });
}

/** The part of the requested range that follows the cursor. */
function stateBounds(query: z.infer<typeof StateQuery>): { readonly from: Buffer; readonly to: string | Buffer | undefined } {
  const [prefix, from, to] = [bytesField(query, 'prefix'), bytesField(query, 'from'), bytesField(query, 'to')];
  if (prefix !== undefined && (from ?? to) !== undefined) throw new Problem('INVALID', 'a range has either `prefix`, or `from` and `to`');
  const first = Buffer.from(prefix ?? from ?? '');
  const resumed = query.cursor === undefined ? first : Buffer.concat([nameOfCursor(query.cursor), Buffer.of(0)]);
  return { from: resumed.compare(first) > 0 ? resumed : first, to: prefix === undefined ? to : endOfPrefix(first) };
}

/** The first key after all that start with `prefix`, if there is one. */
function endOfPrefix(prefix: Buffer): Buffer | undefined {
  const last = prefix.findLastIndex((byte) => byte !== 0xff);
  return last < 0 ? undefined : Buffer.concat([prefix.subarray(0, last), Buffer.of(prefix.readUInt8(last) + 1)]);
}

export const LOOKUP_ROUTES: readonly Route[] = [
  route({
    ...READ,
    permission: GRANTED_READ,
    path: '/v1/keys/{key}',
    tag: 'Keys',
    operationId: 'lookupKey',
    summary: 'Look up an idempotency key',
    description:
      'Reports whether the write with the key has taken effect. The read is linearizable. `getAccountTransaction` has its amounts.',
    params: z.object({ key: z.string().describe('The idempotency key.') }),
    query: keyQuery,
    responses: json(schemas.KeyLookup),
    hints: KEY_HINTS,
    handle: async (ledger, { params, query, options, request }) => {
      const answer = await lookupKey(ledger, keysOf(params.key, query, request.url), { ...options, partition: query.partition });
      return keyAnswerText(answer, query.partition);
    },
  }),
  route({
    ...READ,
    path: '/v1/transactions/{offset}',
    tag: 'Log',
    operationId: 'getTransaction',
    summary: 'Get a transaction',
    description: 'Returns the committed transaction at an offset.',
    params: z.object({ offset: integerParameter('The position of the transaction in its partition.', { min: 1 }) }),
    query: partitionQuery,
    responses: json(schemas.Transaction),
    handle: async (ledger, { params: { offset }, query: { partition = 1 }, options }) => {
      const transaction = await ledger.get(offset, { ...options, partition });
      if (transaction === undefined) throw new Problem('NOT_FOUND', `partition ${partition} has no transaction at offset ${offset} yet`);
      return transactionText(transaction);
    },
  }),
  route({
    ...READ,
    path: '/v1/receipts/{place}',
    tag: 'Log',
    operationId: 'getReceiptFile',
    summary: 'Download an inclusion proof',
    description: 'Returns a receipt file, which `ledgerline receipt verify` checks offline. It discloses the whole log entry.',
    params: z.object({ place: z.string().describe('The `place` of the transaction.') }),
    query: z.strictObject({ upTo: z.string().optional().describe('The chain digest or the `place` that the auditor trusts.'), partition }),
    responses: { 'text/plain': z.string() },
    hints: { INVALID: '`upTo` is a later `place` of the same partition, or a chain digest: `GET /v1/status` shows all digits of a digest' },
    handle: async (ledger, { params: { place }, query, options, reply }) => {
      const { partition, offset } = parsePlace(place, query.partition);
      const receipt = await ledger.receipt(place, { ...options, upTo: query.upTo });
      reply.type('text/plain; charset=utf-8').header('content-disposition', `attachment; filename="receipt-${partition}-${offset}.txt"`);
      return receipt;
    },
  }),
  route({
    ...READ,
    path: '/v1/state/{key}',
    tag: 'State',
    operationId: 'getState',
    summary: 'Get a value',
    description: 'The read is linearizable. For a missing key, the 404 problem has the `offset` to use as `seen`.',
    params: z.object({ key: z.string().describe('The state key: 1 to 256 bytes.') }),
    query: z.strictObject({ ...keyParameters, partition }),
    responses: json(schemas.StateEntry),
    handle: async (ledger, { params, query, options }) => {
      const key = Buffer.from(segmentOr(params.key, [bytesField(query, 'key')]));
      const state = ledger.state({ partition: query.partition });
      const { value, offset } = await state.get(key, options);
      if (value !== undefined) return entryText({ key, value, offset });
      const hint = 'to create the key only if it is still missing, submit a put with this `offset` as `seen`';
      throw new Problem('NOT_FOUND', `the state of partition ${state.partition} has no such key at offset ${offset}`, { offset, hint });
    },
  }),
  route({
    ...READ,
    path: '/v1/state',
    tag: 'State',
    operationId: 'listState',
    summary: 'List a range of keys',
    description: 'Lists keys and values in byte order. Entries form one snapshot only if their offsets are equal.',
    query: StateQuery,
    responses: json(schemas.StatePage),
    handle: async (ledger, { query, options, request }) => {
      const bounds = stateBounds({ ...query, cursor: positionInCluster(query.cursor, ledger.cluster) });
      const range = ledger.state({ partition: query.partition }).range({ ...options, ...bounds, limit: query.limit + 1 });
      const page = new Page(request, query.limit);
      const last = await page.fill(range, entryText);
      return page.text(last && boundToCluster(nameCursor(last.key), ledger.cluster));
    },
  }),
];
