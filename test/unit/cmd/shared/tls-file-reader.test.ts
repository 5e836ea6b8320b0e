// A renewed certificate is found although the reads of its volume stall.
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { TlsFileReader } from '../../../../cmd/shared/tls-file-reader.ts';

test('a file whose last content is reused is read in the background', async (t) => {
  const directory = await mkdtemp(join(tmpdir(), 'ledgerline-tls-'));
  const [ca, certificate] = [join(directory, 'ca'), join(directory, 'certificate')];
  const reader = new TlsFileReader();
  t.after(() => reader.close());
  t.after(() => rm(directory, { recursive: true }));
  for (const path of [ca, certificate]) await writeFile(path, 'old').then(() => reader.readOrReuse(path));
  await writeFile(certificate, 'new');

  t.mock.timers.enable({ apis: ['setTimeout'] });
  const reloadSlowly = async (): Promise<string> => {
    const stalled = reader.readOrReuse(ca);
    t.mock.timers.tick(5_000);
    const [content] = await Promise.all([reader.readOrReuse(certificate), stalled]);
    // Reads run in order, so the background read ends before this one.
    await reader.read(ca, () => undefined);
    return String(content);
  };
  assert.deepEqual([await reloadSlowly(), await reloadSlowly()], ['old', 'new']);
});
