// Compares one snapshot of a mirror with the ledger, after checking that both have the same history.
import { postgresStore } from '@ledgerline/client/postgres';
import { usageError } from '../../shared/exit.ts';
import { type Difference, differencesOf } from './differences.ts';
import { checkHistory, withNextStep } from './history.ts';
import type { MirrorConnections } from './prepare-mirror.ts';
import { allCheckpoints, checkPrivileges, type Database, readMirror } from './schema.ts';

/** The comparison stops after this many differences. */
const DIFFERENCES_MAX = 1_000;

export interface Verdict {
  readonly partitions: readonly { readonly partition: number; readonly offset: number }[];
  readonly differences: readonly Difference[];
  readonly isTruncated: boolean;
}

export async function compareMirror(connections: MirrorConnections): Promise<Verdict> {
  const { pool, schema } = connections;
  await checkPrivileges(pool, schema, 'read');
  if ((await readMirror(pool, schema)) === undefined)
    throw usageError(`the schema ${schema} has no mirror`, 'check --database and --schema, or create it with `ledgerline mirror run`');
  return await postgresStore({ pool })
    .read(schema, (db) => compare(db, connections))
    .catch((error: unknown) => {
      throw withNextStep(error, schema);
    });
}

async function compare(db: Database, { ledger, schema, timeoutMs, signal }: MirrorConnections): Promise<Verdict> {
  const stored = await readMirror(db, schema);
  await checkHistory(stored, { ledger, timeoutMs, signal, isFollowing: false });
  const checkpoints = allCheckpoints(stored?.checkpoints ?? [], ledger.partitions);
  const partitions = checkpoints.map(({ partition, offset }) => ({ partition, offset }));
  const format = await ledger.clusterFormat({ signal });
  const differences: Difference[] = [];
  for await (const difference of differencesOf({ db, schema, ledger, format, checkpoints, signal })) {
    if (differences.length === DIFFERENCES_MAX) return { partitions, differences, isTruncated: true };
    differences.push(difference);
  }
  return { partitions, differences, isTruncated: false };
}
