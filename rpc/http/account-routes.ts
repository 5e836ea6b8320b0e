// The routes that read accounts: balances, lists, holds, statements and reports.

import type { Account, Accounts, CallOptions } from '@ledgerline/client';
import { boundToCluster, positionInCluster, STATEMENT_OFFSET } from '@ledgerline/client/internal';
import { z } from 'zod';
import { ACCOUNT_TREE_CHILDREN_MAX } from '#protocol';
import { jsonText, statementLineFields } from '../formats/transaction-json.ts';
import { XLSX_TYPE } from '../formats/workbook.ts';
import { ListQuery, listPage, PROGRESS, past, prefix, READ, type ReadAt } from './account-lists.ts';
import {
  accountId,
  booleanParameter,
  idParameter,
  numberOrTimeParameter,
  pageParameters,
  partitionParameter as partition,
  segmentOr,
  shown,
  timeZoneParameter,
} from './fields.ts';
import { sendStatement } from './file-export.ts';
import { MOVEMENTS_ROUTE } from './movement-routes.ts';
import { Problem } from './problem.ts';
import { reportHandler } from './report-progress.ts';
import { Page } from './response-json.ts';
import * as schemas from './response-schemas.ts';
import { json, type Route, route } from './route.ts';

const ONE_ACCOUNT = { ...READ, params: z.object({ id: accountId }) } as const;
/** The position in a statement by value date: the cursor of a line, and the offset of the first page. */
const DATED_POSITION = /^(d1-.*)~(\d{1,15})$/;

function notFound(id: string, { partition }: Accounts, verb = 'has'): Problem {
  return new Problem('NOT_FOUND', `partition ${partition} ${verb} no account ${shown(id)}`);
}

async function existingAccount(accounts: Accounts, id: string, { deadlineMs, signal }: CallOptions): Promise<Account> {
  const account = await accounts.get(id, { deadlineMs, signal });
  if (account === undefined) throw notFound(id, accounts);
  return account;
}

export const ACCOUNT_ROUTES: readonly Route[] = [
  route({
    ...ONE_ACCOUNT,
    path: '/v1/accounts/{id}',
    operationId: 'getAccount',
    summary: 'Get an account',
    description: 'Returns the account, or with `asOf` or `effectiveBefore` its past balance. The read is linearizable.',
    query: z.strictObject({ asOf: past.asOf, id: idParameter, partition, effectiveBefore: past.effectiveBefore }),
    responses: json(schemas.Account),
    handle: async (ledger, { params, query, options }) => {
      const id = segmentOr(params.id, [query.id]);
      const accounts = ledger.accounts({ partition: query.partition });
      const account = await accounts.get(id, { ...options, asOf: query.asOf, effectiveBefore: query.effectiveBefore });
      if (account === undefined) throw notFound(id, accounts, query.asOf === undefined ? 'has' : 'then had');
      return jsonText(account);
    },
  }),
  route({
    ...READ,
    path: '/v1/accounts',
    operationId: 'listAccounts',
    summary: 'List accounts',
    description: `Lists accounts, ordered by the UTF-8 bytes of their ids. All pages of a past list have the same \`offset\`.${PROGRESS}`,
    query: ListQuery,
    responses: json(schemas.AccountPage),
    handle: reportHandler(async (ledger, call, running) => {
      const { limit, partition } = call.query;
      const { page, options, readAt, text } = listPage(call, ledger.cluster);
      let read: ReadAt | undefined;
      const last = await page.fill(ledger.accounts({ partition }).list({ ...running, ...options, limit: limit + 1 }), (account) => {
        if ('final' in account) read = readAt(account);
        return jsonText({ ...account, ...read });
      });
      return text(last?.id, read);
    }),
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
    ...READ,
    path: '/v1/holds/{id}',
    tag: 'Payments',
    operationId: 'getHold',
    summary: 'Get a hold',
    description: 'Returns the hold, even if it has ended. The read is linearizable.',
    params: z.object({ id: z.string().describe('The id of the hold.') }),
    query: z.strictObject({ id: idParameter, partition }),
    responses: json(schemas.HoldDetails),
    hints: { COMPACTED: 'the hold has ended, and its history is no longer retained: restore a backup to read it' },
    handle: async (ledger, { params, query, options }) => {
      const id = segmentOr(params.id, [query.id]);
      const accounts = ledger.accounts({ partition: query.partition });
      const hold = await accounts.getHold(id, options);
      if (hold === undefined) throw new Problem('NOT_FOUND', `partition ${accounts.partition} has no hold ${shown(id)} so far`);
      return jsonText(hold);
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
      by: z.enum(['effectiveAt']).optional().describe('Orders by value date, which `since` and `until` then refer to. Default: log order.'),
      timeZone: timeZoneParameter.optional().describe('The time zone of the times in a file, such as `Europe/Berlin`. Default: UTC.'),
      withData: booleanParameter('Adds the `data` of the transaction to each line, or as a column of a file. Default: false.').optional(),
    }),
    responses: { ...json(schemas.StatementPage), 'text/csv': z.string(), [XLSX_TYPE]: z.string().meta({ format: 'binary' }) },
    handle: async (ledger, { params, query, options, request, stream }) => {
      const id = segmentOr(params.id, [query.id]);
      const accounts = ledger.accounts({ partition: query.partition });
      const { by, since, until, newestFirst, withData, format = 'json' } = query;
      const [, after = query.cursor, pinned] = DATED_POSITION.exec(positionInCluster(query.cursor, ledger.cluster) ?? '') ?? [];
      // A backdated posting changes the running balances, so all pages are read at the offset of the first.
      const offset = by && Number(pinned ?? (await existingAccount(accounts, id, options)).offset);
      const range = { ...options, by, since, until, newestFirst, withData, after, [STATEMENT_OFFSET]: offset };
      if (format !== 'json') {
        return stream(async (out) => {
          const call = { ...range, signal: out.signal };
          const account = await existingAccount(accounts, id, call);
          const layout = { asset: account.asset, timeZone: query.timeZone, withData };
          const file = { account, format, layout, httpVersion: request.raw.httpVersion, isRepeatable: by === undefined };
          await sendStatement(out, { ...file, read: (end) => accounts.statement(id, { ...call, ...end }) });
        });
      }
      const page = new Page(request, query.limit);
      const last = await page.fill(accounts.statement(id, { ...range, limit: query.limit + 1 }), (line) =>
        jsonText(statementLineFields(line)),
      );
      if (page.isEmpty) await existingAccount(accounts, id, options);
      return page.text(last && (offset === undefined ? last.cursor : boundToCluster(`${last.cursor}~${offset}`, ledger.cluster)));
    },
  }),
  route({
    ...READ,
    path: '/v1/totals',
    operationId: 'getTotals',
    summary: 'Sum accounts by asset',
    description: `Without a prefix this is the trial balance, in which every \`balance\` is zero.${PROGRESS}`,
    query: z.strictObject({ prefix, partition, ...past }),
    responses: json(schemas.Totals),
    handle: reportHandler(async (ledger, call, running) => {
      const { partition, ...selection } = call.query;
      return jsonText(await ledger.accounts({ partition }).totals({ ...running, ...selection }));
    }),
  }),
  route({
    ...READ,
    path: '/v1/account-tree',
    operationId: 'getAccountTree',
    summary: 'Browse accounts by prefix',
    description: `Groups the accounts under \`prefix\` by the next delimiter in their ids, and sums each group.${PROGRESS}`,
    query: z.strictObject({
      prefix,
      delimiters: z.string().optional().describe('The characters that end a group. Default: `:/`.'),
      ...pageParameters,
      partition,
      ...past,
    }),
    responses: json(schemas.TreePage),
    handle: reportHandler(async (ledger, call, running) => {
      const { delimiters, limit, partition } = call.query;
      const { page, options, readAt, text } = listPage(call, ledger.cluster);
      // An extra child shows whether more follow. The largest page has no room for one, and may precede an empty page.
      const asked = Math.min(limit + 1, ACCOUNT_TREE_CHILDREN_MAX);
      const tree = await ledger.accounts({ partition }).tree({ ...running, ...options, delimiters, limit: asked });
      const last = (await page.fill(tree.children, jsonText)) ?? tree.children[asked - 1];
      return text(last?.name, readAt(tree));
    }),
  }),
  MOVEMENTS_ROUTE,
];
