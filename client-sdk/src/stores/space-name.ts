// Validates space names, which stores use as schema names, file names and keys.

/** An internal option of `sqliteStore`: the name of its only space, which is then stored in `file` itself. */
export const ONLY_SPACE = Symbol.for('ledgerline.onlySpace');

export function isSpace(name: string): boolean {
  return /^[a-z0-9_]{1,63}$/.test(name);
}

/** The SDK generates the names, so an invalid one is a programming error. */
export function checkSpace(name: string): void {
  if (!isSpace(name)) throw new TypeError(`invalid space name: ${JSON.stringify(name)}`);
}
