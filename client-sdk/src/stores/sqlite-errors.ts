// Classifies the failures of the service's SQLite statements by result code: https://www.sqlite.org/rescode.html.

/** `node:sqlite` reports result codes by number, and `better-sqlite3` by name. */
const BUSY = { number: 5, name: 'SQLITE_BUSY' };
const TRANSIENT = [
  BUSY,
  { number: 6, name: 'SQLITE_LOCKED' },
  { number: 7, name: 'SQLITE_NOMEM' },
  { number: 10, name: 'SQLITE_IOERR' },
  { number: 13, name: 'SQLITE_FULL' },
  { number: 15, name: 'SQLITE_PROTOCOL' },
];

/** An extended result code has its primary code in the lowest byte, and as the prefix of its name. */
function isOf(error: unknown, result: { readonly number: number; readonly name: string }): boolean {
  if (!(error instanceof Error)) return false;
  const { code, errcode } = error as { code?: unknown; errcode?: unknown };
  if (typeof errcode === 'number') return code === 'ERR_SQLITE_ERROR' && (errcode & 0xff) === result.number;
  return typeof code === 'string' && (code === result.name || code.startsWith(`${result.name}_`));
}

/** Another connection holds a lock. */
export function isBusy(error: unknown): boolean {
  return isOf(error, BUSY);
}

export function isTransientError(error: unknown): boolean {
  return TRANSIENT.some((result) => isOf(error, result));
}
