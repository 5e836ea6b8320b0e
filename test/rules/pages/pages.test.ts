// The generated pages match the code, and the generators detect planted changes.
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { PAGES, withSection } from './pages.ts';
import { sdkReference } from './sdk.ts';

/** For each page, a fact that comes from the code. */
const FACTS: Readonly<Record<string, string>> = {
  'docs/reference/audit-log.md': '**`force-capture`**',
  'docs/reference/log-events.md': '**`outage`** (error)',
  'docs/reference/metrics.md': '**`ledgerline_has_leader',
  'docs/reference/chaos.md': '**`lost-write`** (`durability`)',
  'docs/reference/cli.md': '**`--skip-bad`**',
  'docs/reference/configuration.md': 'Default: `256MiB`',
  'docs/reference/errors.md': '**Retryable:** no. **Exit code:** 8',
  'docs/reference/http.md': '`POST /v1/transfers`',
  'docs/reference/mirror.md': '**`refunded_legs`** (`jsonb`)',
  'docs/reference/sdk.md': '**`onFailure`**',
};

for (const [path, generate] of Object.entries(PAGES)) {
  test(`${path} is up to date with the code`, () => {
    const page = readFileSync(path, 'utf8');
    const section = generate();
    assert.ok(page === withSection(page, section), `${path} is out of date: run make pages`);
    const edited = page.replace(FACTS[path] ?? assert.fail(`add a fact of ${path}`), 'planted');
    assert.notEqual(edited, withSection(edited, section), 'a planted edit of the page is detected');
  });
}

test('the SDK reference follows a changed default, and rejects an option without a comment', (context) => {
  const copy = mkdtempSync(join(tmpdir(), 'pages-'));
  context.after(() => rmSync(copy, { recursive: true }));
  cpSync('client-sdk/package.json', join(copy, 'package.json'));
  cpSync('client-sdk/dist', join(copy, 'dist'), { recursive: true, filter: (path) => !/\.js$|commonjs$/.test(path) });
  const file = join(copy, 'dist/src/stores/postgres.d.ts');
  const original = readFileSync(file, 'utf8');

  writeFileSync(file, original.replace('Default: 5,000', 'Default: 4,711'));
  assert.match(sdkReference(copy), /Default:\s+4,711/);

  writeFileSync(file, original.replace('readonly pool: Pool;', 'readonly pool: Pool;\nreadonly planted?: number;'));
  assert.throws(() => sdkReference(copy), /add a doc comment to planted\?: number/);
});
