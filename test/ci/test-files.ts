// Finds out what a test file depends on, from its text and that of the helpers that it imports.
import { existsSync, readFileSync } from 'node:fs';
import { importedPaths } from '../rules/import-cycles.ts';
import { PREREQUISITES } from '../support/prerequisites.ts';

/** These name prerequisites and tests without using them. */
const IGNORED = /^test\/(ci\/|unit\/ci\/|(support|rules)\/prerequisites\.)/;
const ENGINE = 'a container engine';

export class TestFiles {
  readonly #direct = new Map<string, readonly string[]>();
  readonly #indirect = new Map<string, ReadonlySet<string>>();

  /** The files that the test imports, and the paths and names that it quotes, also through its helpers. */
  dependenciesOf(source: string): ReadonlySet<string> {
    const known = this.#indirect.get(source);
    if (known !== undefined) return known;
    const found = new Set([`test/${source}`]);
    for (const path of found) {
      if (/^test\/.*\.ts$/.test(path) && !IGNORED.test(path)) for (const other of this.directDependenciesOf(path)) found.add(other);
    }
    this.#indirect.set(source, found);
    return found;
  }

  directDependenciesOf(path: string): readonly string[] {
    const found = this.#direct.get(path) ?? readDependencies(path);
    this.#direct.set(path, found);
    return found;
  }

  /** Whether the quick size may omit cases of the file. */
  isSized(source: string): boolean {
    return ['test/support/property-runs.ts', 'fast-check'].some((module) => this.dependenciesOf(source).has(module));
  }

  /** This can name too many. If it names too few, a test is skipped, which fails CI. */
  prerequisitesOf(sources: readonly string[]): string[] {
    return [...PREREQUISITES, ENGINE].filter((name) => sources.some((source) => this.dependenciesOf(source).has(name)));
  }
}

function readDependencies(path: string): string[] {
  const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
  const quoted = text.match(/(?<=')[\w ./-]+(?=['#])/g) ?? [];
  return [...new Set([...importedPaths({ path, text }), ...quoted, ...(/\bcontainerEngine\(/.test(text) ? [ENGINE] : [])])];
}
