// The actions that a release requires are only on its page in docs/upgrades, so an operator who reads it misses none.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VERSION } from '../../rpc/version.ts';
import { files, read } from './repository.ts';

type Pages = Readonly<Record<string, string>>;

const CHANGELOG = 'CHANGELOG.md';
const PROCEDURE = 'docs/operating/upgrade.md';
const SECTIONS = ['Safety fixes', 'Added', 'Changed', 'Fixed', 'Deprecated'];
const VERBS =
  'add|change|check|compare|declare|do not|finalize|give|match|never|raise|rebuild|remove|replace|run|set|update|upgrade|use|verify';
/** A heuristic: bold text, a condition or duty of the reader, or a clause that starts with a common imperative. */
const INSTRUCTION = new RegExp(`\\*\\*|\\b(?:(?:if|before|after) you|you must)\\b|(?:^|[.:] |, so )(?:first )?(?:${VERBS}) `, 'i');
/** A release number, except in an address or in the name of a package or image. */
const RELEASE_NUMBER = /(?<![\w.:-])0\.[1-9]\d*\.\d+\b/;

const PAGES: Pages = Object.fromEntries(
  files(CHANGELOG, 'docs/upgrades/*.md', 'docs/operating/*.md', 'deploy/README.md').map((path) => [path, read(path)]),
);

function* releaseProblems(pages: Pages, version: string, notes: string): Generator<string> {
  const page = `upgrades/${version}.md`;
  if (!pages[`docs/${page}`]?.startsWith(`# Upgrading to ${version}\n`)) yield `${version} has no upgrade page`;
  if (!pages[PROCEDURE]?.includes(`](../${page})`)) yield `the procedure does not link to ${page}`;
  const [introduction = '', ...sections] = notes.split(/^### /m);
  const link = `Before you upgrade, read [Upgrading to ${version}](docs/${page}).`;
  if (introduction.trim() !== link) yield `the introduction of ${version} must be: ${link}`;
  for (const section of sections) {
    const [title = '', ...items] = section.split(/^- /m).map((text) => text.replace(/\s+/g, ' ').trim());
    if (!SECTIONS.includes(title)) yield `${version} has an unknown section: ${title}`;
    for (const item of items) if (INSTRUCTION.test(item)) yield `move this instruction to docs/${page}: ${item}`;
  }
}

function* problems(pages: Pages): Generator<string> {
  const releases = [...(pages[CHANGELOG] ?? '').matchAll(/^## (\d\S+).*\n((?:(?!## ).*\n)*)/gm)];
  if (releases[0]?.[1] !== VERSION) yield `the changelog does not start with ${VERSION}`;
  for (const [, version = '', notes = ''] of releases) yield* releaseProblems(pages, version, notes);
  for (const [path, text] of Object.entries(pages)) {
    if (path === CHANGELOG || path.startsWith('docs/upgrades/')) continue;
    const number = RELEASE_NUMBER.exec(text.replace(/\[[^\]]*\]\([^)]*upgrades\/[^)]*\)/g, ''));
    if (number !== null) yield `${path} has a note on release ${number[0]}: move it to docs/upgrades`;
  }
}

test('the changelog and the procedure link to the upgrade page of each release, and have no actions of their own', () => {
  assert.deepEqual([...problems(PAGES)], []);
});

test('a planted action outside its page is found, and so is a missing page or link', () => {
  const fixed = '### Fixed\n\n';
  const planted: readonly (readonly [path: string, from: string, to: string, expected: RegExp])[] = [
    [CHANGELOG, fixed, '### Upgrade actions\n\n', /unknown section/],
    [CHANGELOG, fixed, `${fixed}- If you copied the receiver, replace it.\n`, /move this instruction/],
    [CHANGELOG, fixed, `${fixed}- The policy is narrower.\n  Change its prefix.\n`, /move this instruction/],
    [CHANGELOG, 'upgrades/0.5.0.md).', 'upgrades/0.5.0.md). Gateways go first.', /introduction of 0.5.0/],
    [CHANGELOG, 'upgrades/0.5.0.md', 'upgrades/0.4.0.md', /introduction of 0.5.0/],
    [CHANGELOG, `## ${VERSION}`, '## Next', /does not start/],
    ['docs/upgrades/0.5.0.md', '# Upgrading to 0.5.0', '', /no upgrade page/],
    [PROCEDURE, 'upgrades/0.5.0.md', 'upgrades/0.4.0.md', /procedure does not link/],
    ['docs/operating/tls.md', '\n', '\nAfter 0.4.0, renew every certificate.\n', /note on release 0.4.0/],
  ];
  for (const [path, from, to, expected] of planted)
    assert.match([...problems({ ...PAGES, [path]: read(path).replace(from, to) })].join('\n'), expected);
});
