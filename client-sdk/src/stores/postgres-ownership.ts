// Lets several logins share the store. If a login may create schemas only through a group role, that role becomes the
// owner of each space and its objects, so that other members can use them and the login can be dropped. SET ROLE would
// be simpler, but would take the login's own privileges away from the service's statements.
// A schema that an administrator prepared for another role is left as it is.
import { stateOf } from './postgres-errors.ts';
import { PREPARED_COMMENT, recordsTableOf } from './postgres-records-table.ts';
import type { Session } from './postgres-session.ts';

/** The role that gives the login CREATE on the database. Prefers the login itself, then the database owner. */
const GRANTEE = `SELECT CASE WHEN rolname <> current_user THEN quote_ident(rolname) END AS role
  FROM pg_database, aclexplode(coalesce(datacl, acldefault('d', datdba))) acl JOIN pg_roles ON pg_roles.oid = acl.grantee
  WHERE datname = current_database() AND privilege_type = 'CREATE' AND pg_has_role(acl.grantee, 'USAGE')
    AND NOT (SELECT rolsuper FROM pg_roles WHERE rolname = current_user)
  ORDER BY rolname = current_user DESC, acl.grantee = datdba DESC, rolname LIMIT 1`;

/** The schema comes first, because a new owner needs CREATE on it. Sequences come last: they follow their tables. */
const OWNED = `SELECT format('ALTER %s %s', replace(type, 'composite ', ''), identity) AS statement
  FROM pg_shdepend, pg_identify_object(classid, objid, objsubid) object
  WHERE deptype = 'o' AND dbid = (SELECT oid FROM pg_database WHERE datname = current_database())
    AND refobjid = (SELECT oid FROM pg_roles WHERE rolname = current_user)
    AND quote_ident($1) = CASE type WHEN 'schema' THEN identity ELSE object.schema END
    AND type IN ('schema', 'table', 'view', 'materialized view', 'sequence', 'type', 'composite type', 'function', 'procedure')
  ORDER BY type <> 'schema', type = 'sequence'`;

/** Has a row if the schema must not pass to the role $1. Earlier releases did not mark a mirror's prepared schema. */
function keepsOwner(space: string): string {
  const records = recordsTableOf(space);
  return `SELECT FROM pg_namespace WHERE nspname = '${space}' AND nspowner <> $1::regrole
    AND (obj_description('${records}'::regclass, 'pg_class') = '${PREPARED_COMMENT}' OR EXISTS (SELECT FROM ${records} WHERE key = 'mirror'))`;
}

export const INSUFFICIENT_PRIVILEGE = '42501';
const PRIVILEGE_HINT =
  'The login needs CREATE on the database and must own the schemas of the store, directly or through a group role. ' +
  'If another login owns them, run REASSIGN OWNED BY that_login TO group_role';

export class Ownership {
  /** The quoted name of the group role, or `null` if the login keeps its objects. `undefined`: not yet queried. */
  #group: string | null | undefined;
  /** The spaces that this store has already checked for objects from an earlier run. */
  readonly #checked = new Set<string>();

  /** Call at the end of a write. `mayHaveCreated`: the transaction may have created objects. */
  async transfer(session: Session, space: string, { mayHaveCreated }: { readonly mayHaveCreated: boolean }): Promise<void> {
    if (this.#checked.has(space) && !mayHaveCreated) return;
    if (this.#group === undefined) this.#group = (await session.query<{ role: string | null }>(GRANTEE))[0]?.role ?? null;
    const owned = this.#group === null ? [] : await session.query<{ statement: string }>(OWNED, [space]);
    this.#checked.add(space);
    if (owned.length === 0 || (await session.query(keepsOwner(space), [this.#group])).length > 0) return;
    // A table that is in use cannot change its owner. That must not fail the write, so a later one tries again.
    const statements = owned.map(({ statement }) => `${statement} OWNER TO ${this.#group}`).join('; ');
    await session.query(`SAVEPOINT ledgerline; SET LOCAL lock_timeout = 50; ${statements}; RELEASE ledgerline`).catch(async (error) => {
      if (stateOf(error) === '55P03') this.#checked.delete(space);
      await session.query('ROLLBACK TO ledgerline');
    });
  }
}

/** Appends advice on the required privileges to a permission error from one of the store's own statements. */
export function withPrivilegeHint(error: unknown): unknown {
  if (stateOf(error) === INSUFFICIENT_PRIVILEGE && error instanceof Error) error.message += `. ${PRIVILEGE_HINT}`;
  return error;
}
