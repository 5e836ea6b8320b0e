// Lets the runner restrict a test file to some of its planted bugs.

/** The comma-separated names of the bugs. Without this variable, a file plants all of its bugs. */
export const BUGS_VARIABLE = 'LEDGERLINE_TEST_BUGS';

/** The bugs that this test process plants. */
export function selectedBugs<Bug extends { readonly name: string }>(bugs: readonly Bug[]): readonly Bug[] {
  const names = process.env[BUGS_VARIABLE]?.split(',');
  return bugs.filter(({ name }) => names?.includes(name) ?? true);
}
