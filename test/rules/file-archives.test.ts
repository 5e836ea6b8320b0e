// A configuration that readers copy must not let an unmounted volume pass for an unused archive.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { files, read } from './repository.ts';

/** The indented lines after `archive:`, which may be commented out. */
const SECTION = /^(?:# )?( *)archive:.*\n(?:(?:# )?\1 +\S.*\n)*/gm;

function sectionsWithFileUrl(text: string): string[] {
  return [...text.matchAll(SECTION)].map(([section]) => section).filter((section) => section.includes('file://'));
}

test('every page and shipped file that configures a file:// archive sets mustExist', () => {
  const sections = files('*.md', 'deploy/*.yaml').flatMap((file) => sectionsWithFileUrl(read(file)).map((section) => ({ file, section })));
  assert.match(sections.map(({ file }) => file).join(), /deploy\/node\.yaml/);
  for (const { file, section } of sections) assert.match(section, /mustExist: true/, file);
});

test('a setting outside the section does not count', () => {
  const section = 'archive:\n  url: file:///mnt/archive\n';
  assert.deepEqual(sectionsWithFileUrl(`${section}other:\n  mustExist: true\n`), [section]);
});
