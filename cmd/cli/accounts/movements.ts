// `ledgerline accounts movements`: the figures of a period for each account, or for each group of accounts.
import type { AccountMovement } from '@ledgerline/client';
import { MOVEMENT_AMOUNTS, MOVEMENT_COLUMNS } from '../../../rpc/formats/movement-columns.ts';
import { type ExitCode, usageError } from '../../shared/exit.ts';
import { parseInteger } from '../common/client-settings.ts';
import type { CommandContext } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import type { MOVEMENTS } from './account-commands.ts';
import { parsePosition, parseValueDate } from './arguments.ts';
import { FINAL_COLUMN, OFFSET_COLUMN } from './reads.ts';
import { withReport } from './report.ts';

/** An id has at most this many bytes, and so no more levels. */
const DEPTH_MAX = 256;

export async function runMovements(args: ArgumentsOf<typeof MOVEMENTS>, context: CommandContext): Promise<ExitCode> {
  const since = parseValueDate(args.since, '--since', context);
  const until = parseValueDate(args.until, '--until', context);
  if (since > until) throw usageError('--since is later than --until', 'swap them');
  const asOf = parsePosition(args.asOf, { name: '--as-of', timeZone: context.timeZone });
  const depth = args.depth === undefined ? undefined : parseInteger(args.depth, { name: '--depth', min: 1, max: DEPTH_MAX });
  const columns = args.output === 'csv' ? MOVEMENT_COLUMNS : [...MOVEMENT_COLUMNS, OFFSET_COLUMN, FINAL_COLUMN];
  return withReport(args, context, async ({ accounts, print, progress: { onProgress }, signal }) => {
    const rows = accounts.movements({ prefix: args.prefix, since, until, asOf, onProgress, signal });
    await print(depth === undefined ? rows : grouped(rows, depth), { columns, json: (row) => row });
  });
}

/** Yields one row for each group and asset. The rows are ordered by id, so those of a group are adjacent. */
async function* grouped(rows: AsyncIterable<AccountMovement>, depth: number): AsyncGenerator<AccountMovement> {
  const levels = new RegExp(`^(?:[^:/]*[:/]){${depth}}`);
  const byAsset = new Map<string, AccountMovement>();
  const sums = () => [...byAsset.values()].sort((left, right) => (left.asset < right.asset ? -1 : 1));
  let group: string | undefined;
  for await (const row of rows) {
    const id = levels.exec(row.id)?.[0] ?? row.id;
    if (id !== group) {
      yield* sums();
      byAsset.clear();
      group = id;
    }
    const sum = { ...row, id };
    for (const name of MOVEMENT_AMOUNTS) sum[name] += byAsset.get(row.asset)?.[name] ?? 0n;
    byAsset.set(row.asset, sum);
  }
  yield* sums();
}
