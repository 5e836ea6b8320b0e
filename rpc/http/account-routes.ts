// The routes that read accounts: balances, lists, open holds, statements and totals.

import type { Account, AccountStatementLine, Accounts, CallOptions } from '@ledgerline/client';
import { z } from 'zod';
import { ACCOUNT_TREE_CHILDREN_MAX } from '#protocol';
import { XLSX_TYPE } from '../formats/statement-xlsx.ts';
import { jsonText, keyJson } from '../formats/transaction-json.ts';
import {
  accountId,
  booleanParameter,
  idParameter,
  numberOrTimeParameter,
  pageParameters,
  partitionParameter as partition,
  segmentOr,
  shown,
} from './fields.ts';
import { Problem } from './problem.ts';
import { nameCursor, nameOfCursor, Page } from './response-json.ts';
import * as schemas from './response-schemas.ts';
import { json, type Route, route } from './route.ts';
import { sendStatement } from './statement-export.ts';

const COMPACTED = 'the retained log begins at `offset`: pass a later `since` or `asOf`, or restore a backup to read the earlier history';
const READ = { method: 'GET', role: 'reader', tag: 'Accounts', hints: { COMPACTED } } as const;
const ONE_ACCOUNT = { ...READ, params: z.object({ id: accountId }) } as const;
const prefix = z.string().optional().describe('Selects the accounts whose ids start with this text. Default: all accounts.');

function notFound(id: string, { partition }: Accounts, verb = 'has'): Problem {
  return new Problem('NOT_FOUND', `partition ${partition} ${verb} no account ${shown(id)}`);
}

async function existingAccount(accounts: Accounts, id: string, { deadlineMs, signal }: CallOptions): Promise<Account> {
  const account = await accounts.get(id, { deadlineMs, signal });
  if (account === undefined) throw notFound(id, accounts);
  return account;
}

function lineText(line: AccountStatementLine): string {
  return jsonText({ ...line, key: typeof line.key === 'string' ? line.key : keyJson(line.key) });
}

export const ACCOUNT_ROUTES: readonly Route[] = [
  route({
    ...ONE_ACCOUNT,
    path: '/v1/accounts/{id}',
    operationId: 'getAccount',
    summary: 'Get an account',
    description: 'Returns the account, or with `asOf` its past balance. The read is linearizable.',
    query: z.strictObject({
      asOf: numberOrTimeParameter('an offset', 'Reads a past balance, inclusive.').optional(),
      id: idParameter,
      partition,
    }),
    responses: json(schemas.Account),
    handle: async (ledger, { params, query, options }) => {
      const id = segmentOr(params.id, [query.id]);
      const accounts = ledger.accounts({ partition: query.partition });
      const account = await accounts.get(id, { ...options, asOf: query.asOf });
      if (account === undefined) throw notFound(id, accounts, query.asOf === undefined ? 'has' : 'then had');
      return jsonText(account);
    },
  }),
  route({
    ...READ,
    path: '/v1/accounts',
    operationId: 'listAccounts',
    summary: 'List accounts',
    description: 'Lists accounts, ordered by the UTF-8 bytes of their ids.',
    query: z.strictObject({ prefix, ...pageParameters, partition }),
    responses: json(schemas.AccountPage),
    handle: async (ledger, { query: { prefix, cursor, limit, partition }, options, request }) => {
      const after = cursor === undefined ? undefined : nameOfCursor(cursor).toString();
      const page = new Page(request, limit);
      const last = await page.fill(ledger.accounts({ partition }).list({ ...options, prefix, after, limit: limit + 1 }), jsonText);
      return page.text(last && nameCursor(last.id));
    },
  }),
  route({
    ...ONE_ACCOUNT,
    path: '/v1/accounts/{id}/holds',
    operationId: 'listHolds',
    summary: 'List open holds',
    description: 'Lists the open holds from or to the account, oldest first.',
    query: z.strictObject({ ...pageParameters, id: idParameter, partition }),
    responses: json(schemas.HoldPage),
    handle: async (ledger, { params, query, options, request }) => {
      const id = segmentOr(params.id, [query.id]);
      const accounts = ledger.accounts({ partition: query.partition });
      const page = new Page(request, query.limit);
      const last = await page.fill(accounts.holds(id, { ...options, after: query.cursor, limit: query.limit + 1 }), jsonText);
      if (page.isEmpty) await existingAccount(accounts, id, options);
      return page.text(last?.cursor);
    },
  }),
  route({
    ...ONE_ACCOUNT,
    path: '/v1/accounts/{id}/statement',
    operationId: 'getStatement',
    summary: 'Get a statement',
    description:
      'Lists the posted legs of the account. With `format=csv` or `format=xlsx`, it streams the whole statement with decimal amounts, ignores `limit`, and aborts the connection if it cannot finish.',
    query: z.strictObject({
      since: numberOrTimeParameter('an offset', 'The start of the statement, inclusive.').optional(),
      until: numberOrTimeParameter('an offset', 'The end of the statement, exclusive.').optional(),
      newestFirst: booleanParameter('Reverses the order. Default: false.').optional(),
      format: z.enum(['json', 'csv', 'xlsx']).optional().describe('Default: `json`.'),
      ...pageParameters,
      id: idParameter,
      partition,
    }),
    responses: { ...json(schemas.StatementPage), 'text/csv': z.string(), [XLSX_TYPE]: z.string().meta({ format: 'binary' }) },
    handle: async (ledger, { params, query, options, request, stream }) => {
      const id = segmentOr(params.id, [query.id]);
      const accounts = ledger.accounts({ partition: query.partition });
      const range = { ...options, since: query.since, until: query.until, newestFirst: query.newestFirst, after: query.cursor };
      const { format = 'json' } = query;
      if (format !== 'json') {
        return stream(async (out) => {
          const call = { ...range, signal: out.signal };
          const account = await existingAccount(accounts, id, call);
          const { httpVersion } = request.raw;
          await sendStatement(out, { account, format, httpVersion, read: (end) => accounts.statement(id, { ...call, ...end }) });
        });
      }
      const page = new Page(request, query.limit);
      const last = await page.fill(accounts.statement(id, { ...range, limit: query.limit + 1 }), lineText);
      if (page.isEmpty) await existingAccount(accounts, id, options);
      return page.text(last?.cursor);
    },
  }),
  route({
    ...READ,
    path: '/v1/totals',
    operationId: 'getTotals',
    summary: 'Sum accounts by asset',
    description: 'Without a prefix this is the trial balance, in which every `balance` is zero.',
    query: z.strictObject({ prefix, partition }),
    responses: json(schemas.Totals),
    handle: async (ledger, { query: { prefix, partition }, options }) =>
      jsonText(await ledger.accounts({ partition }).totals({ ...options, prefix })),
  }),
  route({
    ...READ,
    path: '/v1/account-tree',
    operationId: 'getAccountTree',
    summary: 'Browse accounts by prefix',
    description: 'Groups the accounts under `prefix` by the next delimiter in their ids, and sums each group.',
    query: z.strictObject({
      prefix,
      delimiters: z.string().optional().describe('The characters that end a group. Default: `:/`.'),
      ...pageParameters,
      partition,
    }),
    responses: json(schemas.TreePage),
    handle: async (ledger, { query: { prefix, delimiters, cursor, limit, partition }, options, request }) => {
      const after = cursor === undefined ? undefined : nameOfCursor(cursor).toString();
      // An extra child shows whether more follow. The largest page has no room for one, and may precede an empty page.
      const asked = Math.min(limit + 1, ACCOUNT_TREE_CHILDREN_MAX);
      const { offset, children } = await ledger.accounts({ partition }).tree({ ...options, prefix, delimiters, after, limit: asked });
      const page = new Page(request, limit);
      const last = (await page.fill(children, jsonText)) ?? children[asked - 1];
      return page.text(last && nameCursor(last.name), { offset });
    },
  }),
];
