// `ledgerline mirror verify`: compares one snapshot of the tables with the ledger, and prints the differences.
import { postgresStore } from '@ledgerline/client/postgres';
import { EXIT, type ExitCode, usageError } from '../../shared/exit.ts';
import type { ClientContext, Context } from '../common/context.ts';
import type { ArgumentsOf } from '../common/declaration.ts';
import { withConnections } from './connections.ts';
import { type Difference, differencesOf } from './differences.ts';
import { checkHistory, withNextStep } from './history.ts';
import type { VERIFY } from './mirror-commands.ts';
import { allCheckpoints, checkPrivileges, type Database, readMirror } from './schema.ts';

/** The comparison stops after this many differences. */
const DIFFERENCES_MAX = 1_000;

interface Verdict {
  readonly partitions: readonly { readonly partition: number; readonly offset: number }[];
  readonly differences: readonly Difference[];
  readonly isTruncated: boolean;
}

export function runVerify(flags: ArgumentsOf<typeof VERIFY>, context: Context): Promise<ExitCode> {
  const { schema } = flags;
  return withConnections(context, { ...flags, isReadOnly: true }, async (client, pool) => {
    await checkPrivileges(pool, schema, 'read');
    if ((await readMirror(pool, schema)) === undefined)
      throw usageError(`the schema ${schema} has no mirror`, 'check --database and --schema, or create it with `ledgerline mirror run`');
    const verdict = await postgresStore({ pool })
      .read(schema, (db) => compare(db, schema, client))
      .catch((error: unknown) => {
        throw withNextStep(error, schema);
      });
    client.render.jsonDocument(JSON.stringify({ schema, ...verdict }), () => textOf(verdict));
    return verdict.differences.length === 0 ? EXIT.ok : EXIT.damage;
  });
}

async function compare(db: Database, schema: string, { ledger, settings, signal }: ClientContext): Promise<Verdict> {
  const stored = await readMirror(db, schema);
  await checkHistory(stored, { ledger, timeoutMs: settings.timeoutMs, signal, isFollowing: false });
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

function textOf({ partitions, differences, isTruncated }: Verdict): string {
  const lines = differences.map(({ partition, accounts, message }) => {
    const names = accounts.map((id) => `, account ${JSON.stringify(id)}`).join('');
    return `partition ${partition}${names}: ${message}`;
  });
  const offsets = partitions.map(({ partition, offset }) => `offset ${offset} of partition ${partition}`).join(', ');
  if (lines.length === 0) return `the mirror matches the ledger at ${offsets}`;
  const count = `${isTruncated ? 'more than ' : ''}${lines.length} ${lines.length === 1 ? 'difference' : 'differences'}`;
  return [...lines, `the mirror has ${count} from the ledger at ${offsets}: rebuild it (docs/mirror.md)`].join('\n');
}
