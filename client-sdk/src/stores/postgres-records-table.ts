// The table in which the PostgreSQL store keeps the records of a space. Its presence marks a schema as a space.

export const RECORDS_TABLE = 'ledgerline_records';

/** The qualified name of the table. `space` must be a valid space name. */
export function recordsTableOf(space: string): string {
  return `"${space}".${RECORDS_TABLE}`;
}

/** The comment on the table in a schema that an administrator created. Such a schema keeps its owner. */
export const PREPARED_COMMENT = 'Ledgerline records in a prepared schema';

/** The statements that create a space. */
export function createSpace(space: string): string {
  return `CREATE SCHEMA "${space}"; ${createRecordsTable(space)}`;
}

/** The statements that make an existing schema a space. */
export function adoptAsSpace(space: string): string {
  return `${createRecordsTable(space)}; COMMENT ON TABLE ${recordsTableOf(space)} IS '${PREPARED_COMMENT}'`;
}

function createRecordsTable(space: string): string {
  return `CREATE TABLE ${recordsTableOf(space)} (key text COLLATE "C" PRIMARY KEY, value text)`;
}
