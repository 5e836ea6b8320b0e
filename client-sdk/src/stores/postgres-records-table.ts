// The table in which the PostgreSQL store keeps the records of a space. Its presence marks a schema as a space.

export const RECORDS_TABLE = 'ledgerline_records';

/** The qualified name of the table. `space` must be a valid space name. */
export function recordsTableOf(space: string): string {
  return `"${space}".${RECORDS_TABLE}`;
}

/** The statement that makes an existing schema a space. */
export function createRecordsTable(space: string): string {
  return `CREATE TABLE ${recordsTableOf(space)} (key text COLLATE "C" PRIMARY KEY, value text)`;
}
