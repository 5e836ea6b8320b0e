// Finds the publications that a rebuild leaves behind. PostgreSQL ties them to the old tables, whatever their name, so
// swapping the schemas ends logical replication without an error. lost-rows.ts has the warnings of a rewind.
import type { Ledgerline } from '@ledgerline/client';
import { ancestryOf, RECORDS_TABLE } from '@ledgerline/client/internal';
import { messageOf } from '../../../consensus/vocabulary/message-of.ts';
import type { DatabasePool } from '../database-pool.ts';
import { MARKER } from './schema.ts';
import { LOST_TABLES, TABLES } from './tables.ts';

type Queries = Pick<DatabasePool, 'query'>;

/** What one publication has of one schema. Names are quoted for SQL where they need it. */
interface Coverage {
  readonly publication: string;
  readonly schema: string;
  /** The schema has the tables of a mirror. */
  readonly isMirror: boolean;
  /** The schema is the one that is about to be written. */
  readonly isOwn: boolean;
  /** The publication is `FOR TABLES IN SCHEMA`. */
  readonly isWhole: boolean;
  /** The tables of a mirror that it lists. */
  readonly tables: readonly string[];
  /** One of them has a column list or a row filter. */
  readonly isRestricted: boolean;
}

const TABLE_NAMES = [...Object.keys(TABLES), RECORDS_TABLE];
/** A lock on another schema must not delay this mirror for long. */
const LOCK_MS = 1_000;
const SECTION = 'docs/mirror.md#logical-replication';

/** Describes each publication that covers another mirror of this ledger, but not `schema`. Never rejects. */
export async function unpublishedWarnings(db: Queries, ledger: Ledgerline, schema: string): Promise<string[]> {
  try {
    const { name, coverages } = await readCoverages(db, schema);
    const warnings: string[] = [];
    const verdicts = new Map<string, boolean>();
    for (const old of coverages.filter(({ isMirror, isOwn }) => isMirror && !isOwn)) {
      const own = coverages.find(({ publication, isOwn }) => isOwn && publication === old.publication);
      const missing = TABLE_NAMES.filter((table) => (old.isWhole || old.tables.includes(table)) && !own?.tables.includes(table));
      if (own?.isWhole || missing.length === 0) continue;
      verdicts.set(old.schema, verdicts.get(old.schema) ?? (await mayMirror(db, ledger, old.schema)));
      if (verdicts.get(old.schema)) warnings.push(warningOf(old, name, missing));
    }
    return warnings;
  } catch (error) {
    return [`could not check the publications (${messageOf(error)}): if this schema replaces a published one, follow ${SECTION}`];
  }
}

/**
 * Reads the catalogs, which need no privilege and lock no table. Unlike `pg_publication_tables`, they show how a table
 * is included. A publication of all tables has no rows there, and covers every schema. `name` is the quoted `schema`.
 */
async function readCoverages(db: Queries, schema: string): Promise<{ readonly name: string; readonly coverages: readonly Coverage[] }> {
  // Publications of schemas, column lists and row filters exist since PostgreSQL 15.
  const probe = `SELECT quote_ident($1) AS name, to_regclass('pg_catalog.pg_publication_namespace') IS NOT NULL AS "isRecent"`;
  const { name, isRecent } = (await db.query(probe, [schema])).rows[0];
  const { rows } = await db.query(
    `SELECT quote_ident(pubname) AS publication, quote_ident(nspname) AS schema, nspname = $1 AS "isOwn",
       (SELECT count(*) FROM pg_class WHERE relnamespace = pg_namespace.oid AND relname IN ($2, 'progress', 'postings')) = 3 AS "isMirror",
       bool_or(member IS NULL) AS "isWhole", array_remove(array_agg(member ORDER BY member), NULL) AS tables,
       bool_or(is_restricted) AS "isRestricted"
     FROM (
       SELECT prpubid, relnamespace, relname::text, ${isRecent ? 'prattrs IS NOT NULL OR prqual IS NOT NULL' : 'false'}
       FROM pg_publication_rel JOIN pg_class ON pg_class.oid = prrelid WHERE relname = ANY ($3)
       ${isRecent ? 'UNION ALL SELECT pnpubid, pnnspid, NULL, false FROM pg_publication_namespace' : ''}
     ) AS members (publication_id, schema_id, member, is_restricted)
     JOIN pg_publication ON pg_publication.oid = publication_id JOIN pg_namespace ON pg_namespace.oid = schema_id
     GROUP BY pubname, nspname, pg_namespace.oid ORDER BY pubname, nspname`,
    [schema, RECORDS_TABLE, [...TABLE_NAMES, ...Object.keys(LOST_TABLES)]],
  );
  return { name, coverages: rows };
}

/** Whether the schema follows this cluster, or one that it was restored from. Returns true if that is unknown. */
async function mayMirror(db: Queries, ledger: Ledgerline, quotedSchema: string): Promise<boolean> {
  try {
    // Both statements are one transaction, so the setting does not outlast them on a pooled connection.
    const text = `SET LOCAL lock_timeout = ${LOCK_MS}; SELECT value FROM ${quotedSchema}.${RECORDS_TABLE} WHERE key = '${MARKER}'`;
    const [marker] = [await db.query(text)].flat().at(-1)?.rows ?? [];
    if (marker === undefined) return true;
    const { cluster } = JSON.parse(marker.value);
    return cluster === ledger.cluster || (await ancestryOf(ledger)).some((ancestor) => ancestor.cluster === cluster);
  } catch {
    return true;
  }
}

function warningOf(
  { publication, schema: old, isWhole, tables, isRestricted }: Coverage,
  schema: string,
  missing: readonly string[],
): string {
  const list = (of: string, names: readonly string[]): string => `TABLE ${names.map((name) => `${of}.${name}`).join(', ')}`;
  const changes = [
    ...(tables.length > 0 ? [`DROP ${list(old, tables)}`] : []),
    ...(isWhole ? [`DROP TABLES IN SCHEMA ${old}`, `ADD TABLES IN SCHEMA ${schema}`] : [`ADD ${list(schema, missing)}`]),
  ];
  // A statement without the restrictions would publish what the owner has left out.
  const step = isRestricted
    ? `replace its tables with those of ${schema}, with the same column lists and row filters,`
    : `run \`${changes.map((change) => `ALTER PUBLICATION ${publication} ${change}`).join('; ')}\``;
  return (
    `the publication ${publication} covers the mirror ${old} but not ${schema}, and renaming the schemas does not change that. ` +
    `If ${schema} replaces ${old}, ${step} just before the renames and in their transaction, or now if they are done. ` +
    `Then copy the tables again on its subscribers (${SECTION})`
  );
}
