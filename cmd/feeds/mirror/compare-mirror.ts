// Compares one snapshot of a mirror with the ledger, after checking that both have the same history.
import { LedgerlineError } from '@ledgerline/client';
import { postgresStore } from '@ledgerline/client/postgres';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import { CommandError, EXIT, usageError } from '../../shared/exit.ts';
import { type Difference, differencesOf } from './differences.ts';
import { checkHistory, withNextStep } from './history.ts';
import { LogComparison } from './log-comparison.ts';
import type { MirrorConnections } from './prepare-mirror.ts';
import { BACKFILLED_COLUMNS, needsBackfill } from './refund-backfill.ts';
import { allCheckpoints, checkPrivileges, type Database, readMirror } from './schema.ts';

/** The comparison stops after this many differences. */
const DIFFERENCES_MAX = 1_000;
const KEEP_HINT = 'keep these tables, and correct the rows or restore a backup of the database. The log cannot refill them';
const BACKFILL_HINT =
  'an earlier release wrote these rows: upgrade all instances of `ledgerline mirror run`, which fills the refund columns';
const NEEDS_FULL = 'dates, postings that cancel each other, holds, account settings and the contents of transactions (use --full)';

export interface Verdict {
  readonly partitions: readonly { readonly partition: number; readonly offset: number }[];
  readonly differences: readonly Difference[];
  readonly isTruncated: boolean;
  /** What was not compared. */
  readonly omitted: readonly string[];
  /** The next step, if there are differences. */
  readonly hint: string | undefined;
}

/** With `isFull`, it also reads the log. */
export async function compareMirror(connections: MirrorConnections, options: { readonly isFull: boolean }): Promise<Verdict> {
  const { pool, schema } = connections;
  const store = postgresStore({ pool });
  try {
    await checkPrivileges(pool, schema, 'read');
    if ((await readMirror(pool, schema)) === undefined)
      throw usageError(`the schema ${schema} has no mirror`, 'check --database and --schema, or create it with `ledgerline mirror run`');
    const verdict = await store.read(schema, (db) => compare(db, connections, options));
    if (verdict.differences.length === 0) return { ...verdict, hint: undefined };
    const isInRefunds = verdict.differences.every(({ message }) => BACKFILLED_COLUMNS.some((name) => message.endsWith(name)));
    if (isInRefunds && (await store.read(schema, (_, records) => needsBackfill(records, verdict.partitions))))
      return { ...verdict, hint: BACKFILL_HINT };
    return { ...verdict, hint: options.isFull && verdict.omitted.length > 0 ? KEEP_HINT : await repairHint(connections) };
  } catch (cause) {
    if (!store.isTransient(cause)) throw withNextStep(cause, schema);
    const hint = 'check the database and its timeouts, and retry';
    throw new CommandError(`cannot read from PostgreSQL: ${messageOf(cause)}`, {
      exit: EXIT.unreachable,
      code: 'UNREACHABLE',
      hint,
      cause,
    });
  }
}

async function compare(
  db: Database,
  connections: MirrorConnections,
  { isFull }: { readonly isFull: boolean },
): Promise<Omit<Verdict, 'hint'>> {
  const { ledger, schema } = connections;
  const stored = await readMirror(db, schema);
  await checkHistory(stored, { ...connections, isFollowing: false });
  const checkpoints = allCheckpoints(stored?.checkpoints ?? [], ledger.partitions);
  const partitions = checkpoints.map(({ partition, offset }) => ({ partition, offset }));
  const comparison = { ...connections, db, checkpoints };
  const logs = isFull ? checkpoints.map((checkpoint) => new LogComparison(comparison, checkpoint)) : [];
  const omitted = (): string[] => (isFull ? logs.flatMap((log) => log.omitted) : [NEEDS_FULL]);
  const differences: Difference[] = [];
  for (const source of [differencesOf(comparison), ...logs.map((log) => log.differences())]) {
    for await (const difference of source) {
      if (differences.length === DIFFERENCES_MAX) return { partitions, differences, isTruncated: true, omitted: omitted() };
      differences.push(difference);
    }
  }
  return { partitions, differences, isTruncated: false, omitted: omitted() };
}

/** Advises a rebuild only if a new mirror could start, and names a schema that does not exist. */
async function repairHint(connections: MirrorConnections): Promise<string> {
  const { pool, schema } = connections;
  try {
    await checkHistory(undefined, { ...connections, isFollowing: true });
  } catch (error) {
    if (!LedgerlineError.is(error)) throw error;
    return `${KEEP_HINT}: ${error.message}`;
  }
  const taken = new Set((await pool.query('SELECT nspname FROM pg_namespace')).rows.map(({ nspname }) => nspname));
  for (let version = 2; ; version++) {
    // A name has at most 63 characters.
    const name = `${schema.slice(0, 56)}_v${version}`;
    if (!taken.has(name))
      return `rebuild it in a new schema with \`ledgerline mirror run --once --schema ${name}\` (docs/mirror.md#rebuilding)`;
  }
}
