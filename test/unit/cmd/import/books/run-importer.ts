// Runs the importer of accounts, transfers and postings on text in memory, without yargs, a file or a new connection.
import assert from 'node:assert/strict';
import { parseArgs } from 'node:util';
import type { Ledgerline } from '@ledgerline/client';
import { IMPORT } from '../../../../../cmd/cli/client/client-commands.ts';
import type { Declaration } from '../../../../../cmd/cli/common/declaration.ts';
import { parseTimeZone } from '../../../../../cmd/cli/common/flags.ts';
import { parseRowSettings, type RowArguments } from '../../../../../cmd/cli/import/book-flags.ts';
import { checkAccounts } from '../../../../../cmd/import/books/import-accounts.ts';
import { checkTransfers } from '../../../../../cmd/import/books/import-transfers.ts';
import { prepareRowFile, type RowSettings } from '../../../../../cmd/import/books/row-file.ts';
import { noTotals } from '../../../../../cmd/import/books/transfer-sending.ts';
import type { ImportClient } from '../../../../../cmd/import/records/import-client.ts';

const CHUNK_BYTES = 65_536;
const ignore = (): void => {};

/** Tests write settings as the flags that the messages name. */
function settingsOf(flags: string): RowSettings {
  const declared = Object.entries((IMPORT as Declaration).flags);
  const options = declared.map(([name, { type, array = false }]) => [name, { type, multiple: array }]);
  const { values } = parseArgs({ args: flags.split(' '), options: Object.fromEntries(options) });
  const camelCase = (name: string): string => name.replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
  const args = Object.fromEntries(declared.map(([name, flag]) => [camelCase(name), Reflect.get(values, name) ?? flag.default]));
  const kind = ['accounts', 'transfers', 'postings'].find((name) => args[name]) ?? assert.fail(`no kind of file: ${flags}`);
  return parseRowSettings({ ...args, kind } as RowArguments, parseTimeZone(args.timeZone, {}));
}

/** Returns the totals, the result of the check, the notes, one in each line, and the passes of the check. */
export async function runImporter(ledger: Ledgerline, flags: string, content: string | Uint8Array) {
  const settings = settingsOf(flags);
  const bytes = Buffer.from(content);
  let passes = 0;
  const source = {
    name: 'export',
    bytes: bytes.length,
    position: 0,
    async *read() {
      passes++;
      for (let at = 0; at < bytes.length; at += CHUNK_BYTES) yield bytes.subarray(at, at + CHUNK_BYTES);
    },
  };
  const notes: string[] = [];
  const client: ImportClient = {
    ledger,
    signal: new AbortController().signal,
    writes: { record: ignore, markPartial: ignore },
    note: (text) => notes.push(text),
    startProgress: async () => ({ update: ignore, stop: ignore, [Symbol.dispose]: ignore }),
  };
  const fileFor = await prepareRowFile(source, settings, client);
  passes = 0;
  const { check, send } = await (settings.kind === 'accounts' ? checkAccounts : checkTransfers)(fileFor(client), settings, client);
  const checkPasses = passes;
  const totals = settings.isDryRun ? noTotals() : await send(ignore);
  return { ...totals, check, checkPasses, notes: notes.join('\n') };
}
