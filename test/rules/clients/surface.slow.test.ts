// Programs written against a release of the Python, Go or Java client keep working: its public API still exists.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { needs } from '../../support/prerequisites.ts';
import { temporaryDirectory } from '../../support/processes.ts';
import { releasesFrom } from '../../support/released.ts';
import { clientSurfaceOf, fixtureOf } from './surface.ts';

const CLIENTS = [
  {
    client: 'python',
    skip: needs('httpx'),
    removal: { file: 'src/ledgerline_client/_client.py', correct: 'token_file: FilePath | None = None,', planted: '' },
    missing: 'Ledgerline.__init__(token_file=)',
  },
  {
    client: 'go',
    skip: needs('Go'),
    removal: { file: 'errors.go', correct: '\tHint ', planted: '\thint ' },
    missing: 'ledgerline field Error.Hint string',
  },
  {
    client: 'java',
    skip: needs('Java', 'Jackson'),
    removal: { file: 'src/main/java/ledgerline/DeclinedException.java', correct: 'public String reason', planted: 'String reason' },
    missing: 'ledgerline.DeclinedException String reason()',
  },
] as const;

for (const { client, skip, removal, missing } of CLIENTS) {
  test(`the ${client} client has the API of every release, and a planted removal is detected`, { skip }, async (context) => {
    const released = new Set(
      releasesFrom('e106efe').flatMap((commit) => readFileSync(fixtureOf(client, commit), 'utf8').trimEnd().split('\n')),
    );
    const source = await temporaryDirectory(context);
    const findMissing = async (): Promise<string[]> => {
      const surface = await clientSurfaceOf(client, source);
      return [...released].filter((line) => !surface.includes(line));
    };
    await cp(join('client-sdk', client), source, { recursive: true });
    assert.deepEqual(await findMissing(), []);

    const file = join(source, removal.file);
    await writeFile(file, readFileSync(file, 'utf8').replace(removal.correct, removal.planted));
    assert.deepEqual(await findMissing(), [missing]);
  });
}
