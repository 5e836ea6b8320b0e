// `make bench-aged`: builds ledgers that took 10 payments per second and archived one chunk every 2 s, and measures the
// reads of that history from SeaweedFS behind a proxy that adds latency. A wrong result makes it exit with 1. A missed
// goal does not, because machines differ.
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { cp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { Cleanups } from '../../support/processes.ts';
import { whole } from '../measure.ts';
import { machineText } from '../server-usage.ts';
import { type BuiltHistory, CHUNK_PAYMENTS } from './history.ts';
import { LATENCY_MS } from './latency-proxy.ts';
import { settle, writers } from './packing.ts';
import { READS } from './reads.ts';
import { type Row, tableOf } from './results.ts';
import { buildLedger } from './setup.ts';
import { Site } from './site.ts';

const CHUNKS = { min: 20, max: 1_000_000 };
const STEPS = [...Object.keys(READS), 'writers'];
/** Written last, so that it marks a kept ledger as complete. */
const DESCRIPTION_FILE = 'ledger.json';

const { values } = parseArgs({
  options: {
    chunks: { type: 'string', default: '10000,100000' },
    entry: { type: 'string', default: '1' },
    only: { type: 'string', default: STEPS.join() },
    keep: { type: 'string' },
    against: { type: 'string', default: '.' },
    'without-packs': { type: 'boolean', default: false },
  },
});
const [sizes, entryPayments, only] = [values.chunks.split(',').map(Number), Number(values.entry), values.only.split(',')];
const hasPacks = !values['without-packs'];
const program = resolve(values.against, 'build/bin/ledgerline.js');
const isSize = (size: number): boolean => Number.isInteger(size) && size >= CHUNKS.min && size <= CHUNKS.max;
assert.ok(sizes.every(isSize), `CHUNKS is a list of numbers from ${CHUNKS.min} to ${CHUNKS.max}`);
assert.ok([1, 2, 4, 5, 10, 20].includes(entryPayments), `ENTRY is a divisor of ${CHUNK_PAYMENTS}`);
assert.ok(
  only.every((step) => STEPS.includes(step)),
  `ONLY is a list of ${STEPS.join(', ')}`,
);
assert.ok(existsSync(program), 'AGAINST is the path of a built checkout');

interface Description {
  readonly history: BuiltHistory;
  readonly packing: string;
}

/** The benchmark runs on a copy of a kept ledger, which therefore never changes. */
async function openLedger(chunks: number, directory: string): Promise<Description & { site: Site }> {
  const kept = values.keep && join(values.keep, `chunks-${chunks}-entry-${entryPayments}${hasPacks ? '' : '-without-packs'}`);
  const copy = (from: string, to: string) => cp(from, to, { recursive: true, filter: (path) => !path.endsWith('.sock') });
  if (kept && existsSync(join(kept, DESCRIPTION_FILE))) {
    await copy(kept, directory);
    const description = JSON.parse(await readFile(join(kept, DESCRIPTION_FILE), 'utf8')) as Description;
    return { ...description, site: await Site.open(cleanups, directory, program) };
  }
  assert.ok(!kept || !existsSync(kept), `${kept} is incomplete: delete it`);
  const site = await Site.open(cleanups, directory, program);
  const history = await buildLedger(site, { payments: chunks * CHUNK_PAYMENTS, entryPayments });
  console.error(hasPacks ? '  waiting for the packs' : '  waiting for the upload of the snapshot');
  const description = { history, packing: await settle(site, history, hasPacks) };
  if (!kept) return { ...description, site };
  await site.stop();
  await cleanups.run();
  await copy(directory, kept);
  await writeFile(join(kept, DESCRIPTION_FILE), JSON.stringify(description));
  return { ...description, site: await Site.open(cleanups, directory, program) };
}

async function run(chunks: number, directory: string): Promise<void> {
  console.error(`preparing ${whole(chunks)} chunks`);
  const { site, history, packing } = await openLedger(chunks, directory);
  const rows: Row[] = [];
  try {
    for (const [name, read] of Object.entries(READS).filter(([name]) => only.includes(name))) {
      console.error(`  measuring ${name}`);
      rows.push(...(await read(site, history, hasPacks)));
    }
  } finally {
    if (rows.length > 0) console.log(`\n${tableOf(chunks, rows)}\n`);
    if (packing !== '') console.log(packing);
  }
  if (only.includes('writers')) console.log(await writers(site, history, hasPacks));
}

const cleanups = new Cleanups();
const root = mkdtempSync(join(tmpdir(), 'ledgerline-aged-'));
process.once('exit', () => rmSync(root, { recursive: true, force: true, maxRetries: 10 }));
let interruption: Promise<void> | undefined;
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.on(signal, () => {
    interruption ??= cleanups.run().finally(() => process.exit(1));
  });
console.log(`${machineText()}; ${LATENCY_MS} ms added to each request; payments in each log entry: ${entryPayments}`);
for (const chunks of sizes) {
  const directory = join(root, String(chunks));
  await run(chunks, directory).finally(() => interruption ?? cleanups.run());
  await rm(directory, { recursive: true });
}
console.log('\nEvery result matched the payments.');
