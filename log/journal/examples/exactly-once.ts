// Example: totals to which every committed deposit is added exactly once, even across crashes.
// `node exactly-once.js alice=5 bob=7` commits two deposits, and updates totals.json in the current directory.
import { existsSync } from 'node:fs';
import { open, readFile, rename, writeFile } from 'node:fs/promises';
// Outside this repository, import from 'ledgerline/journal'.
import { openJournal } from '../index.ts';

const saved = existsSync('totals.json') ? JSON.parse(await readFile('totals.json', 'utf8')) : { offset: 0, totals: [] };
const totals = new Map<string | undefined, string>(saved.totals);
const amountOf = (bytes: Uint8Array): bigint => BigInt(Buffer.from(bytes).toString());
await using directory = await open('.');

await using journal = await openJournal({
  directories: [`${process.cwd()}/journal`],
  applyPolicy: 'every-transaction',
  appliedOffset: saved.offset,
  applier: {
    apply: async ({ offset, objects }) => {
      for (const { key, bytes } of objects) totals.set(key, `${BigInt(totals.get(key) ?? 0) + amountOf(bytes)}`);
      await writeFile('totals.new', JSON.stringify({ offset, totals: [...totals] }), { flush: true });
      await rename('totals.new', 'totals.json'); // replaces the offset and the totals atomically
    },
    sync: () => directory.sync(),
  },
});

async function deposit(account: string, amount: bigint): Promise<number> {
  const id = journal.begin();
  journal.log(id, Buffer.from(`${amount}`), { key: account });
  return await journal.commit(id); // all objects of the transaction commit atomically and durably
}

const deposits = process.argv.slice(2).map((argument) => argument.split('='));
await Promise.all(deposits.map(async ([account = '', amount = '']) => console.log(`done ${await deposit(account, BigInt(amount))}`)));
