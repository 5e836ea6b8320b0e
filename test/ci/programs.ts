// Finds the optional programs that tests need, from their text and that of the helpers that they import.
import { existsSync, readFileSync } from 'node:fs';
import { importedPaths } from '../rules/import-cycles.ts';
import { PREREQUISITES } from '../support/prerequisites.ts';

/** These name prerequisites without using them. */
const IGNORED = /^test\/(bench\/|ci\/|unit\/ci\/|rules\/ci\.|(support|rules)\/prerequisites\.)/;

/** This can name too many. If it names too few, a test is skipped, which fails CI. */
export function prerequisitesOf(sources: readonly string[]): string[] {
  const paths = new Set(sources.map((source) => `test/${source}`));
  const names = new Set<string>();
  for (const path of paths) {
    if (!/^test\/.*\.ts$/.test(path) || IGNORED.test(path) || !existsSync(path)) continue;
    const text = readFileSync(path, 'utf8');
    for (const imported of importedPaths({ path, text })) paths.add(imported);
    for (const quoted of text.match(/(?<=')[\w ./-]+(?=')/g) ?? []) names.add(quoted);
    if (/\bcontainerEngine\(/.test(text)) names.add('a container engine');
  }
  return [...PREREQUISITES, 'a container engine'].filter((name) => names.has(name));
}
