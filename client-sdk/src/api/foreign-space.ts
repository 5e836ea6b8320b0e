// The error of a store whose space is taken by a schema or file of something else.

const CODE = 'LEDGERLINE_FOREIGN_SPACE';

/** Whether the name has the form of a build. A build is eventually dropped, so it never adopts an existing schema. */
export function isBuildName(space: string): boolean {
  return /_\d+$/.test(space);
}

export function foreignSpaceError(message: string): Error {
  return Object.assign(new Error(message), { code: CODE });
}

export function isForeignSpace(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === CODE;
}
