// Finds import cycles between files or between folders. Type imports count, because the rule is about which code a
// reader must understand first. Dynamic imports count only between files: they are how commands are dispatched.
import { posix } from 'node:path';
import type { SourceFile } from './house-rules.ts';

const { dirname, join } = posix;

/** A relative path after `from`, in an import without names, or in `import()`. */
const IMPORT = /(?:^(?:import\b.*|export\b.*|\}) from |^import |\bimport\()'(\.[^']+)'/gm;

/** The files that a file imports by a relative path. */
export function importedPaths({ path, text }: SourceFile): string[] {
  return [...text.matchAll(IMPORT)].map(([, to = '']) => join(dirname(path), to));
}

/** The imports that form cycles or connect them, as `from/a.ts imports to/b.ts`. Empty if there is no cycle. */
export function importsInCycles(files: readonly SourceFile[], between: 'files' | 'folders'): string[] {
  const unitOf = between === 'files' ? (path: string) => path : dirname;
  let left = files
    .flatMap(({ path, text }) =>
      [...text.matchAll(IMPORT)]
        .filter(([form]) => between === 'files' || !form.startsWith('import('))
        .map(([, to = '']) => ({ from: path, to: join(dirname(path), to) })),
    )
    .filter(({ from, to }) => unitOf(from) !== unitOf(to));
  for (;;) {
    // A unit with no remaining imports, or no remaining importers, is in no cycle.
    const importing = new Set(left.map(({ from }) => unitOf(from)));
    const imported = new Set(left.map(({ to }) => unitOf(to)));
    const next = left.filter(({ from, to }) => importing.has(unitOf(to)) && imported.has(unitOf(from)));
    if (next.length === left.length) return left.map(({ from, to }) => `${from} imports ${to}`);
    left = next;
  }
}
