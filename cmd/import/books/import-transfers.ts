// `ledgerline import --transfers` and `--postings`: validates a file, then commits each transaction once and in file
// order. Its id is its idempotency key.

import { type AccountTransaction, LedgerlineError } from '@ledgerline/client';
import { CommandError, EXIT } from '../../shared/exit.ts';
import { AbsentIds } from '../records/absent-ids.ts';
import { checkKeyFields, type Match, type SharedContent } from '../records/changed-key-fields.ts';
import type { ImportClient } from '../records/import-client.ts';
import { KeySample } from '../records/key-sample.ts';
import { DeferredCheck, type PageCheck } from './deferred-check.ts';
import { repeatsExported } from './exported-journal.ts';
import { isScoped } from './grant-probe.ts';
import { openAccounts, probeAccounts } from './import-accounts.ts';
import { firstUsesCheck, missingAccounts, withNeededOverdrafts } from './missing-accounts.ts';
import { surveyPostings } from './posting-groups.ts';
import { postedTransfers } from './posting-rows.ts';
import { PredictedDeclines } from './predicted-declines.ts';
import { readTransaction } from './refund-planner.ts';
import { previewRefunds } from './refund-preview.ts';
import { ReversedRows } from './reversed-rows.ts';
import { checkedRows, checkRows } from './row-check.ts';
import type { RowFile, RowSettings } from './row-file.ts';
import { SplitAmounts } from './split-amounts.ts';
import { type FileTransfer, type Leg, legsText, type Page, transfersOf } from './transfer-rows.ts';
import { type CheckedFile, noTotals, probeTransfers, TransferSender, withTotals } from './transfer-sending.ts';
import { undatedRowsCheck, unmappedDateColumn } from './unmapped-dates.ts';
import { previewUsedIds } from './used-id-preview.ts';

/** The number of reads in flight. */
const READS_MAX = 64;
const POSITION_HINT =
  'nothing was sent: move new entries to the end of the journal, and correct an imported entry with a new one. A rerun needs the same --time-zone or LEDGERLINE_TIME_ZONE. Pass another --key-prefix only for another journal, because it posts every entry again';
const OTHER_PAYMENTS = '. If they are other payments, give them an id column, and pass a --key-prefix';
const EXPORTED_HINT = 'nothing was sent: remove the entries that came from `accounts export`, because importing them would post them again';

/** Throws a `CommandError` if the file cannot be imported. */
export async function checkTransfers(file: RowFile, settings: RowSettings, client: ImportClient): Promise<CheckedFile> {
  const reversed = new ReversedRows();
  const groups = settings.kind === 'postings' ? await surveyPostings(file) : undefined;
  const dateColumn = settings.kind === 'transfers' ? await unmappedDateColumn(file) : undefined;
  const split = new SplitAmounts(file, client);
  const pass = (view: RowFile) =>
    withoutAbsentIds(
      split.without(groups === undefined ? transfersOf(view) : postedTransfers(view, groups)),
      new AbsentIds(client, file.accounts.partition),
    );
  const unopened = settings.opensAccounts ? await missingAccounts(file) : [];
  const options = { client, type: settings.type, force: settings.force };
  const predicted = new PredictedDeclines(file, options);
  const sample = new KeySample(file.keyFields);
  const hasPositions = file.origin === 'hledger' && file.keyFields[0]?.name === 'txnidx';
  const undated = new DeferredCheck(dateColumn === undefined ? undefined : undatedRowsCheck(dateColumn, file, client));
  const positions = new DeferredCheck(hasPositions ? positionsCheck(file, client) : undefined);
  const firstUses = new DeferredCheck(file.skipBad ? undefined : firstUsesCheck(unopened, file, client.signal));
  // One pass serves every check that sends no request and needs no later row.
  const check = await checkRows(
    { ...file, records: () => sample.survey(split.survey(reversed.survey(file))) },
    (view) => firstUses.survey(positions.survey(undated.survey(predicted.check(pass(view))))),
    client,
  );
  await checkKeyFields({ ...file, partition: file.accounts.partition, wayOut: OTHER_PAYMENTS, sample: () => sample }, client, (matches) =>
    sharedMoney(matches, checkedRows(file, pass), { file, client }),
  );
  undated.report();
  await reversed.findOriginals(file);
  const missing = await withNeededOverdrafts(unopened, reversed.ordered(checkedRows(file, pass)));
  if (settings.isDryRun && reversed.hasReversals)
    client.note('a reversal may be withheld: it is not sent if its original is skipped or declined, which a dry run does not predict');
  if (await isScoped(file, client)) {
    await probeAccounts(missing, file, client.signal);
    await probeTransfers(checkedRows(file, pass), file, options);
  }
  positions.report();
  firstUses.report();
  const used = settings.isDryRun
    ? await previewUsedIds(checkedRows(file, pass), { ...options, file, predicted })
    : { skipped: 0, declined: 0 };
  const declinedRefunds =
    settings.isDryRun && reversed.hasReversals ? await previewRefunds(checkedRows(file, pass), { file, reversed, predicted, client }) : 0;
  const assets = [...new Set(missing.map(({ account }) => account.asset))].join(', ');
  const overdrawn = missing.filter(({ account }) => account.min === null).length;
  if (missing.length > 0)
    client.note(
      `${settings.isDryRun ? 'would open' : 'opening'} ${missing.length} accounts in ${assets}, ${overdrawn} without a lower limit`,
    );
  const send: CheckedFile['send'] = async (onTotals) => {
    return await withTotals(file, { client, check, onTotals }, async (view, totals) => {
      await openAccounts([missing], file, { client, totals: { ...noTotals(), declined: totals.declined }, type: undefined });
      if (totals.declined.length > 0) return;
      await new TransferSender(file, { predicted, reversed }, { ...options, totals }).run(checkedRows(view, pass));
    });
  };
  const mismatched = check.mismatched + declinedRefunds + used.declined;
  return { check: { rows: check.rows - used.skipped, bad: check.bad + used.skipped, mismatched }, send };
}

/** Compares the legs of a row with those of a transaction, unless that cannot be read. */
async function sharedMoney(
  matches: readonly Match[],
  rows: AsyncIterable<readonly FileTransfer[]>,
  { file, client }: { readonly file: RowFile; readonly client: ImportClient },
): Promise<SharedContent> {
  const byKey = new Map<string, FileTransfer | undefined>(matches.map(({ key }) => [key, undefined]));
  for await (const items of rows) for (const row of items) if (byKey.has(row.key)) byKey.set(row.key, row);
  return async ({ key, other, isReordered }) => {
    const [row, found] = [byKey.get(key), await readTransaction(other.key, file, client)];
    if (found?.status !== 'committed') return '';
    if (row === undefined || (!isReordered && hasOtherDetails(row, found))) return undefined;
    return netText(found.legs) === netText(row.legs) ? netText(row.legs) : undefined;
  };
}

/** Whether both have a value date or a description, and these differ. Without a date, the timestamp is reported. */
function hasOtherDetails({ effectiveAt, data }: FileTransfer, found: AccountTransaction): boolean {
  const description = Buffer.from(found.data ?? []).toString();
  const areDated = effectiveAt !== undefined && (found.effectiveAt ?? found.timestamp) !== found.timestamp;
  return (areDated && found.effectiveAt !== effectiveAt) || (data !== undefined && description !== '' && description !== data);
}

/** What each account gains, because a refund may have divided or reordered the legs of its row. */
function netText(legs: readonly Leg[]): string {
  const sums = new Map<string, bigint>();
  for (const { from, to, amount } of legs) sums.set(from, (sums.get(from) ?? 0n) - amount).set(to, (sums.get(to) ?? 0n) + amount);
  return [...sums].map(String).sort().join();
}

async function* withoutAbsentIds(pages: AsyncIterable<Page>, ids: AbsentIds): AsyncGenerator<Page> {
  for await (const page of pages) {
    const items = [...page];
    for (const [at, item] of page.entries()) {
      const reason = item.kind === 'row' && ids.concerns(item.key) ? await ids.reasonOf(item.key) : undefined;
      if (reason !== undefined) items[at] = { kind: 'bad', line: item.line, reason };
    }
    yield items;
  }
}

/**
 * Fails with a `CommandError` if the id of an entry is committed with other legs or another date. The id of an hledger
 * entry is its position in the journal. An inserted entry gives the last one an unused id, under which it would be
 * posted again, so the used ids are compared with the log before anything is sent. Also fails at an entry
 * that the ledger has under its code.
 */
function positionsCheck(file: RowFile, client: ImportClient): PageCheck {
  return async (items) => {
    for (let at = 0; at < items.length; at += READS_MAX) {
      const page = items.slice(at, at + READS_MAX);
      const repeats = await Promise.all(page.map((entry) => repeatsExported(entry, file, client)));
      const repeated = page[repeats.indexOf(true)];
      if (repeated !== undefined) {
        const message = `${file.name}: line ${repeated.line}: the ledger already has this entry, as '${repeated.heading?.code}'`;
        throw new CommandError(message, { exit: EXIT.conflict, code: 'KEY_REUSED', hint: EXPORTED_HINT });
      }
      const conflicts = await Promise.all(page.map((entry) => isConflict(entry, file, client.signal)));
      const entry = page[conflicts.indexOf(true)];
      if (entry === undefined) continue;
      const message = `${file.name}: line ${entry.line}: another entry was imported as '${entry.key}'`;
      throw new CommandError(message, { exit: EXIT.conflict, code: 'KEY_REUSED', hint: POSITION_HINT });
    }
  };
}

async function isConflict({ key, legs, effectiveAt }: FileTransfer, { accounts }: RowFile, signal: AbortSignal): Promise<boolean> {
  try {
    const found = await accounts.transaction(key, { signal });
    return found?.status === 'committed' && (found.effectiveAt !== effectiveAt || legsText(found.legs) !== legsText(legs));
  } catch (error) {
    // The leader still compares the request when it is sent.
    if (LedgerlineError.is(error) && error.code === 'COMPACTED') return false;
    throw error;
  }
}
