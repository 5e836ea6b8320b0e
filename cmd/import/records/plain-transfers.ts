// Guards against a forgotten `--transfers`. Without that flag, a file of transfers moves no money, but uses up its ids.
import { LedgerlineError } from '@ledgerline/client';
import { Assets } from '../../shared/assets.ts';
import { usageError } from '../../shared/exit.ts';
import { fieldValues, parseField } from '../formats/field-path.ts';
import type { ImportLine } from '../formats/import-records.ts';
import type { ImportClient } from './import-client.ts';
import { trimmed } from './import-key.ts';

/** The number of leading records that are examined. */
const SAMPLE_RECORDS = 100;
/** The cluster has no accounts, or the text cannot be an account id. */
const NO_ACCOUNT_CODES = ['NOT_FINALIZED', 'VERSION_SKEW', 'INVALID'];

interface PlainImport {
  readonly name: string;
  readonly partition: number;
  readonly records: AsyncIterable<readonly ImportLine[]>;
}

/** Warns if the records look like transfers. On a terminal, it asks instead if one of their accounts exists. */
export async function confirmPlainImport({ name, partition, records }: PlainImport, client: ImportClient): Promise<void> {
  const ids = await accountIdsIn(records);
  if (ids.length === 0) return;
  const warning = `${name} looks like a file of transfers: without --transfers, no money moves, and its ids are used up`;
  const hint = 'pass --transfers to move the money, or --no-transfers to commit plain records';
  if (client.ask === undefined || !(await hasAnyAccount(ids, partition, client))) return client.note(`warning: ${warning}; ${hint}`);
  const answer = await client.ask(`Warning: ${warning}.\nCommit the rows as plain records? [y/N] `);
  if (!/^y(?:es)?$/i.test(answer.trim())) throw usageError('the import was not confirmed, and nothing was sent', hint);
}

/** The accounts that the first records name, as far as those have the fields of a transfer. */
async function accountIdsIn(records: PlainImport['records']): Promise<string[]> {
  const ids: string[] = [];
  let sampled = 0;
  for await (const items of records) {
    for (const item of items) {
      if (item.kind === 'bad') continue;
      if (++sampled > SAMPLE_RECORDS) return ids;
      const [from, to, amount, units] = ['from', 'to', 'amount', 'units'].map((name) => fieldValues(item.value, parseField(name))[0]);
      const accounts = [from, to].filter((id) => typeof id === 'string' || typeof id === 'number').map((id) => trimmed(String(id)));
      if (accounts.length === 2 && !accounts.includes('') && (amount ?? units) !== undefined) ids.push(...accounts);
    }
  }
  return ids;
}

async function hasAnyAccount(ids: readonly string[], partition: number, { ledger, signal }: ImportClient): Promise<boolean> {
  const assets = new Assets(ledger.accounts({ partition }), signal);
  try {
    await assets.load(ids);
  } catch (error) {
    if (!LedgerlineError.is(error) || !NO_ACCOUNT_CODES.includes(error.code)) throw error;
  }
  return ids.some((id) => assets.of(id) !== undefined);
}
