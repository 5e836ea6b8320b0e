// Chaos runs with the faults of a sick node, and with the rollback of a view. The planted bug `always-fit` proves that
// the former can fail.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runChaos } from '@ledgerline/client/testing';
import { shellLine } from '../../cmd/shared/shell.ts';
import { temporaryDirectory } from '../support/processes.ts';

/** The machine may be overloaded, so these runs allow long pauses. The faults last until the pauses end. */
const SHORT = { seed: 1, durationMs: 1_000, rate: 20, maxUnavailableMs: 60_000 };

/** Counts the calls of `apply` for each offset, both in the view's table and, wrongly, in a file. */
const SERVICE = `
  import { appendFileSync } from 'node:fs';
  import { createServer } from 'node:http';
  import { Ledgerline } from '${import.meta.resolve('@ledgerline/client')}';
  import { memoryStore } from '${import.meta.resolve('@ledgerline/client/memory')}';
  const ledger = await Ledgerline.connect(process.env.LEDGERLINE_URL, { deadlineMs: 60_000 });
  for (const name of ['first', 'second']) {
    const apply = ({ offset }, db) => {
      db.set(String(offset), (db.get(String(offset)) ?? 0) + 1);
      appendFileSync(name, offset + ' ' + db.get(String(offset)) + '\\n');
    };
    ledger.view({ name, store: memoryStore(), clear() {}, apply });
  }
  createServer().listen(process.env.PORT, '127.0.0.1');`;

test('writers and readers outlast a hung disk, a slow disk and the loss of large packets, with TLS', async (context) => {
  const faults = ['hung-disk', 'slow-disk', 'large-packet-loss'];
  const { verdict, summary, omitted } = await runChaos({ ...SHORT, faults, tls: true, out: await temporaryDirectory(context) });
  assert.equal(verdict, 'PASS', summary);
  assert.deepEqual([faults.filter((name) => omitted?.faults.includes(name)), omitted?.checks], [[], []]);
});

test('roll-back-view makes each view apply a transaction again, on tables that lack the first attempt', async (context) => {
  const cwd = await temporaryDirectory(context);
  writeFileSync(join(cwd, 'service.mjs'), SERVICE);
  const service = shellLine([process.execPath, 'service.mjs']);
  const { verdict, summary } = await runChaos({ ...SHORT, faults: ['roll-back-view'], service, instances: 1, cwd });
  assert.equal(verdict, 'PASS', summary);
  for (const name of ['first', 'second']) {
    const lines = readFileSync(join(cwd, name), 'utf8').trim().split('\n');
    assert.ok(new Set(lines).size < lines.length, `${name} repeated no transaction`);
    assert.deepEqual(
      lines.filter((line) => !line.endsWith(' 1')),
      [],
    );
  }
});
