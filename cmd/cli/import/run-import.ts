// `ledgerline import`: checks that the flags fit the kind of file, and loads only the importer of that kind.
import { type ExitCode, usageError } from '../../shared/exit.ts';
import { disablePretenuring } from '../../shared/gc-tuning.ts';
import type { ImportFlags } from '../client/client-commands.ts';
import type { Context } from '../common/context.ts';

const IMPORT_KINDS = ['transfers', 'postings', 'accounts'] as const;
/** The flags of `import` that apply only to some kinds of file. `records` is a file without any of `IMPORT_KINDS`. */
const FLAGS_BY_KINDS: readonly (readonly [kinds: readonly string[], flags: readonly string[]])[] = [
  [['records'], ['lock-field', 'deltas-field', 'header', 'summary-rows']],
  [IMPORT_KINDS, ['dry-run', 'decimal-separator', 'column', 'tag', 'force', 'time-zone', 'date-order']],
  [['transfers', 'postings'], ['key-prefix']],
  [['transfers'], ['signed']],
  [['postings'], ['open-accounts', 'real']],
];

export async function runImportOfKind(args: ImportFlags, context: Context): Promise<ExitCode> {
  const [kind, other] = IMPORT_KINDS.filter((name) => args[name]);
  if (other !== undefined) throw usageError(`--${kind} and --${other} are mutually exclusive`, 'import each file separately');
  checkImportFlags(args, kind ?? 'records');
  disablePretenuring();
  if (kind !== undefined) return (await import('./run-books.ts')).runBookImport({ ...args, kind }, context);
  return (await import('./run-records.ts')).runImport({ ...args, type: args.type ?? 'import' }, context);
}

function checkImportFlags(argv: Readonly<Record<string, unknown>>, kind: string): void {
  for (const [kinds, flags] of FLAGS_BY_KINDS) {
    const flag = kinds.includes(kind) ? undefined : flags.find((name) => [argv[name]].flat().some((value) => (value ?? false) !== false));
    if (flag === undefined) continue;
    if (kind === 'records') throw usageError(`--${flag} requires --${kinds.join(' or --')}`, `add --${kinds[0]}, or omit the flag`);
    throw usageError(`--${flag} does not apply to --${kind}`, flag === 'summary-rows' ? 'skip totals with --skip-bad' : 'omit the flag');
  }
}
