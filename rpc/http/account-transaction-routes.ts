// The routes that return account transactions: the outcome of one key, and a search by tags.
import type { AccountTransaction } from '@ledgerline/client';
import { ON_SEARCH_END } from '@ledgerline/client/internal';
import { z } from 'zod';
import { accountTransactionFields, jsonText } from '../formats/transaction-json.ts';
import { GRANTED_READ } from '../roles.ts';
import {
  booleanParameter,
  keyQuery,
  numberOrTimeParameter,
  pageParameters,
  partitionParameter as partition,
  tagParameter,
  tagsOf,
} from './fields.ts';
import { keysOf, transactionOfKey } from './key-forms.ts';
import { partitionOfPlace } from './log-range.ts';
import { Problem } from './problem.ts';
import { Page } from './response-json.ts';
import * as schemas from './response-schemas.ts';
import { json, type Route, route, untilDisconnected } from './route.ts';

const READ = { method: 'GET', permission: GRANTED_READ, tag: 'Payments' } as const;
const NOT_FINAL =
  'this is not final: a write in flight can still commit. Check the partition, and repeat the write with the same Idempotency-Key, or call `POST /v1/keys/-/resolve?key=KEY`';

function accountTransactionText(transaction: AccountTransaction): string {
  return jsonText(accountTransactionFields(transaction));
}

export const ACCOUNT_TRANSACTION_ROUTES: readonly Route[] = [
  route({
    ...READ,
    path: '/v1/account-transactions/{key}',
    operationId: 'getAccountTransaction',
    summary: 'Get the outcome of a payment',
    description: 'The payment was made if `status` is `committed`. The read is linearizable. The 404 for an unused key is not final.',
    params: z.object({ key: z.string().describe('The idempotency key.') }),
    query: keyQuery,
    responses: json(schemas.AccountTransaction),
    hints: { COMPACTED: 'the key is used, but its transaction is no longer retained: `GET /v1/keys/-?key=KEY` has its outcome' },
    handle: async (ledger, { params, query, options, request }) => {
      const accounts = ledger.accounts({ partition: query.partition });
      const transaction = await transactionOfKey(accounts, keysOf(params.key, query, request.url), options);
      if (transaction !== undefined) return accountTransactionText(transaction);
      const where = query.partition === undefined ? 'the ledger' : `partition ${query.partition}`;
      throw new Problem('NOT_FOUND', `${where} has no transaction with this key so far`, { hint: NOT_FINAL });
    },
  }),
  route({
    ...READ,
    path: '/v1/account-transactions',
    operationId: 'listAccountTransactions',
    summary: 'Search by tags',
    description:
      'Lists the account transactions that have all the given tags, in log order. The read is linearizable. To poll, pass the `place` of a page as `cursor`, with the same filters.',
    query: z.strictObject({
      tag: tagParameter,
      since: numberOrTimeParameter('an offset', 'The start of the search in the log, inclusive.').optional(),
      until: numberOrTimeParameter('an offset', 'The end of the search in the log, exclusive.').optional(),
      newestFirst: booleanParameter('Reverses the order. Default: false.').optional(),
      declined: booleanParameter('Includes declines. Default: false.').optional(),
      ...pageParameters,
      partition,
      hold: z.string().optional().describe('Selects the committed transactions that placed or changed the hold with this id.'),
    }),
    responses: json(schemas.AccountTransactionPage),
    hints: { COMPACTED: 'the retained log begins at `offset`: pass it as `since`, or restore a backup to search the earlier history' },
    handle: async (ledger, call) => {
      const { tag, cursor, limit, partition = partitionOfPlace(cursor), ...range } = call.query;
      // A node reports no end that is only in the archive. The position is then that of the last item, or the start.
      let place = cursor;
      const onEnd = (end: string): void => {
        place = end;
      };
      const search = { ...untilDisconnected(call), ...range, tags: tagsOf(tag), after: cursor, limit: limit + 1, [ON_SEARCH_END]: onEnd };
      const page = new Page(call.request, limit);
      const last = await page.fill(ledger.accounts({ partition }).transactions(search), (transaction) => {
        place = transaction.cursor;
        return accountTransactionText(transaction);
      });
      return page.text(last?.cursor, { place: range.newestFirst ? undefined : place });
    },
  }),
];
