// The route that reports the movements of a period, by account or by group, as pages or as a file.

import type { AccountMovement, Ledgerline } from '@ledgerline/client';
import { z } from 'zod';
import { MOVEMENT_AMOUNTS } from '../formats/movement-columns.ts';
import { DEPTH_MAX, type GroupPosition, groupMovements, withoutPositions } from '../formats/movement-groups.ts';
import { UTC } from '../formats/time-zone.ts';
import { jsonText } from '../formats/transaction-json.ts';
import { XLSX_TYPE } from '../formats/workbook.ts';
import { listPage, PROGRESS, past, prefix, READ, type ReadAt } from './account-lists.ts';
import { booleanParameter, instant, integerParameter, pageParameters, partitionParameter, timeZoneParameter } from './fields.ts';
import { sendMovements } from './file-export.ts';
import { Problem } from './problem.ts';
import { type ReportOptions, reportHandler } from './report-progress.ts';
import { MovementPage } from './response-schemas.ts';
import { type Call, json, type Route, route } from './route.ts';

const Query = z.strictObject({
  since: instant.describe('The first value date of the period, inclusive.'),
  until: instant.describe('The end of the period, exclusive.'),
  prefix,
  asOf: past.asOf,
  format: z.enum(['json', 'csv', 'xlsx']).optional().describe('Default: `json`.'),
  ...pageParameters,
  partition: partitionParameter,
  depth: integerParameter('Sums by asset the accounts whose ids share this many levels. A colon or a slash ends a level.', {
    min: 1,
    max: DEPTH_MAX,
  }).optional(),
  omitEmpty: booleanParameter('Omits the accounts whose four amounts are all zero. Default: false.').optional(),
  timeZone: timeZoneParameter.optional().describe('The time zone in which a workbook names the period. Default: UTC.'),
});

type MovementsCall = Call<unknown, z.infer<typeof Query>>;

interface Listed {
  readonly row: AccountMovement;
  /** Continues the list after the row: the id of an account, or with `depth`, the depth and a position as JSON. */
  readonly name: string;
}

/** Yields the rows that follow the cursor. `limit` counts accounts. */
async function* readRows(ledger: Ledgerline, call: MovementsCall, running: ReportOptions, limit?: number): AsyncGenerator<Listed> {
  const { since, until, partition, depth, omitEmpty } = call.query;
  const { options } = listPage(call, ledger.cluster);
  const start = depth === undefined || options.after === undefined ? undefined : groupPosition(options.after, depth);
  const all = ledger
    .accounts({ partition })
    .movements({ ...running, ...options, after: start?.after ?? options.after, since, until, limit });
  // Empty accounts are omitted first, so that a group remains if the balances of its accounts cancel out.
  const rows = omitEmpty ? withoutEmpty(all) : all;
  if (depth === undefined) for await (const row of rows) yield { row, name: row.id };
  else for await (const { row, next } of groupMovements(rows, depth, start)) yield { row, name: JSON.stringify({ depth, ...next }) };
}

async function* withoutEmpty(rows: AsyncIterable<AccountMovement>): AsyncGenerator<AccountMovement> {
  for await (const row of rows) if (MOVEMENT_AMOUNTS.some((name) => row[name] !== 0n)) yield row;
}

/** A position from another depth could be among the accounts of a group, whose sums would then be incomplete. */
function groupPosition(name: string, depth: number): GroupPosition {
  try {
    return z.object({ depth: z.literal(depth), after: z.string(), asset: z.string().optional() }).parse(JSON.parse(name));
  } catch {
    throw new Problem('INVALID', 'the parameter `cursor` is not the `next` of a page with this `depth`', {
      hint: 'to change `depth`, start again without `cursor`',
    });
  }
}

/** Whether one page can read any number of accounts. */
function isScan({ query }: MovementsCall): boolean {
  return query.depth !== undefined || query.omitEmpty === true;
}

async function movementsPage(ledger: Ledgerline, call: MovementsCall, running: ReportOptions): Promise<string> {
  const { limit } = call.query;
  const { page, readAt, text } = listPage(call, ledger.cluster);
  // One row can take a long scan. The time limit of a page would discard that row, and the next page repeat the scan.
  const rows = isScan(call) ? await take(readRows(ledger, call, running), limit + 1) : readRows(ledger, call, running, limit + 1);
  let read: ReadAt | undefined;
  const last = await page.fill(rows, ({ row }) => {
    read = readAt(row);
    return jsonText({ ...row, ...read });
  });
  return text(last?.name, read);
}

async function take(rows: AsyncIterable<Listed>, count: number): Promise<Listed[]> {
  const taken: Listed[] = [];
  for await (const row of rows) if (taken.push(row) === count) break;
  return taken;
}

export const MOVEMENTS_ROUTE: Route = route({
  ...READ,
  path: '/v1/movements',
  operationId: 'listMovements',
  summary: 'Report a period',
  description: `Lists the opening balance, debits, credits and closing balance of each account or group, by value date. All pages have the same \`offset\`. With \`format=csv\` or \`format=xlsx\`, it streams all rows with decimal amounts, and ignores \`limit\`.${PROGRESS}`,
  query: Query,
  responses: { ...json(MovementPage), 'text/csv': z.string(), [XLSX_TYPE]: z.string().meta({ format: 'binary' }) },
  handle: (ledger, call) => {
    const { format = 'json', partition = 1, timeZone = UTC } = call.query;
    if (format === 'json') return reportHandler(movementsPage, { countsAsStream: isScan(call) })(ledger, call);
    const report = { ...call.query, partition, timeZone, isScoped: call.caller.role === 'scoped' };
    return call.stream((out) => {
      const rows = withoutPositions(readRows(ledger, call, { ...call.options, signal: out.signal }));
      return sendMovements(out, rows, { report, format, httpVersion: call.request.raw.httpVersion });
    });
  },
});
