// `ledgerline import --accounts`: validates a file of accounts, then opens those that do not exist. It never changes an
// account.
import { type Account, LedgerlineError } from '@ledgerline/client';
import { ACCOUNT_METADATA_BYTES_MAX, ASSET_BYTES_MAX } from '#protocol';
import { ignoring } from '../../shared/assets.ts';
import { InFlight } from '../../shared/in-flight.ts';
import type { BadLine, ImportRecord } from '../formats/import-records.ts';
import type { ImportClient } from '../records/import-client.ts';
import { RERUN } from '../records/import-sending.ts';
import { type BudgetSettings, budgetSettingsOf, groupsFirst, hasBudgetSettings } from './account-budgets.ts';
import { checkProbe, EXPIRED, isScoped } from './grant-probe.ts';
import { checkedRows, checkRows, orBadLine, type ValidRow } from './row-check.ts';
import type { RowFile, RowSettings } from './row-file.ts';
import { checkSize, RowReader, type Tags } from './row-reader.ts';
import { type CheckedFile, type SenderOptions, type TransferTotals, withTotals } from './transfer-sending.ts';

/** Accounts per transaction. With ids, groups and metadata of the maximum size, it stays below 768 KiB. */
const ACCOUNTS_PER_OPEN = 256;
/** Pages that are read together, and then opened together. One such round is in flight. */
const PAGES_PER_ROUND = 16;
/** These fields identify an account that Ledgerline printed as JSON, with its limits in the smallest unit. */
const LISTED_FIELDS = ['heldDebits', 'heldCredits'];
const LIMIT_FIXES = { 'no-point': ' (limits are decimals, not the smallest unit: write the decimal point)' };

export interface AccountRow extends ValidRow {
  readonly account: BudgetSettings & { id: string; asset: string; min: bigint | null; max: bigint | null; metadata?: object | undefined };
  readonly tags: Tags | undefined;
}

type RowLists = Iterable<readonly AccountRow[]> | AsyncIterable<readonly AccountRow[]>;

interface Round {
  readonly pages: (readonly AccountRow[])[];
  readonly ids: Set<string>;
}

/** Throws a `CommandError` if the file cannot be imported. */
export async function checkAccounts(file: RowFile, settings: RowSettings, client: ImportClient): Promise<CheckedFile> {
  const groups = new Set<string>();
  const pass = settings.isDryRun ? accountsWithConflicts : accountsOf;
  const check = await checkRows(file, (view) => collectingGroups(pass(view), groups), client);
  if (await isScoped(file, client)) for await (const rows of checkedRows(file, accountsOf)) await probeAccounts(rows, file, client.signal);
  const send: CheckedFile['send'] = (onTotals) =>
    withTotals(file, { client, check, onTotals }, async (view, totals) => {
      const options = { client, totals, type: settings.type };
      // A group must exist before its members, wherever it is in the file.
      for (const rows of groupsFirst(await rowsWithIds(file, groups))) await openAccounts([rows], file, options);
      await openAccounts(withoutIds(checkedRows(view, accountsOf), groups), file, options);
    });
  return { check, send };
}

/** Passes the rows on, and adds the ids of their budget groups to `groups`. */
async function* collectingGroups(rows: AsyncIterable<readonly (AccountRow | BadLine)[]>, groups: Set<string>) {
  for await (const items of rows) {
    for (const item of items) if (item.kind === 'row') for (const id of item.account.budgetGroups ?? []) groups.add(id);
    yield items;
  }
}

async function rowsWithIds(file: RowFile, ids: ReadonlySet<string>): Promise<AccountRow[]> {
  const found: AccountRow[] = [];
  if (ids.size === 0) return found;
  for await (const rows of checkedRows(file, accountsOf)) for (const row of rows) if (ids.has(row.account.id)) found.push(row);
  return found;
}

async function* withoutIds(lists: AsyncIterable<readonly AccountRow[]>, ids: ReadonlySet<string>): AsyncGenerator<readonly AccountRow[]> {
  for await (const rows of lists) yield rows.filter(({ account }) => !ids.has(account.id));
}

async function* accountsOf(file: RowFile): AsyncGenerator<readonly (AccountRow | BadLine)[]> {
  const reader = new RowReader({ ...file, columns: new Map([...file.columns, ['id', file.keyFields[0]]]) });
  const zones = new Set<string>();
  for await (const items of file.records())
    yield items.map((item) => (item.kind === 'bad' ? item : orBadLine(item, (record) => accountOf(record, reader, zones))));
}

/** Only another asset predicts a decline: an account with other limits may have been opened like the row. */
async function* accountsWithConflicts(file: RowFile): AsyncGenerator<readonly (AccountRow | BadLine)[]> {
  for await (const items of accountsOf(file)) {
    await file.assets.load(items.flatMap((item) => (item.kind === 'row' ? item.account.id : [])));
    yield items.map((item) => {
      if (item.kind === 'bad') return item;
      const { id, asset } = item.account;
      const held = file.assets.of(id) ?? asset;
      return held === asset ? item : { ...item, mismatch: `the account '${id}' exists, and holds ${held}` };
    });
  }
}

function accountOf(record: ImportRecord, reader: RowReader, zones: Set<string>): AccountRow {
  const id = reader.account(record, 'id');
  const asset = checkSize(reader.text(record, 'asset').trim(), { what: "'asset'", bytesMax: ASSET_BYTES_MAX });
  const fields: Readonly<Record<string, unknown>> = Object(record.value);
  const isListed = LISTED_FIELDS.every((name) => name in fields);
  const limit = (name: string, absent: bigint | null): bigint | null => {
    if (reader.value(record, name) === null || reader.text(record, name).toLowerCase() === 'none') return null;
    const cell = reader.value(record, name);
    if (isListed && cell === fields[name] && typeof cell === 'string' && /^-?\d+$/.test(cell)) return BigInt(cell);
    const amount = reader.amount(record, name);
    return amount === undefined ? absent : reader.units(amount, asset, LIMIT_FIXES);
  };
  const [min, max] = [limit('min', 0n), limit('max', null)];
  if (min !== null && max !== null && max < min) throw new RangeError("'max' is below 'min'");
  const metadata = reader.object(record, 'metadata');
  if (metadata !== undefined) checkMetadata(metadata);
  const losses: string[] = [];
  if (fields.status === 'frozen' || fields.status === 'closed') losses.push('frozen and closed accounts are imported with the status open');
  if (isListed && fields.heldDebits !== '0') losses.push('holds are not imported, so the money that they reserve becomes available');
  if ('final' in fields && !('min' in fields)) losses.push('a list of past balances has no limits, so the accounts get the default ones');
  const account = { id, asset, min, max, ...budgetSettingsOf(record, reader, { id, asset, isListed, zones }), metadata };
  // Only the JSON of an account shows whether anything is used.
  if (isListed ? Object.values(fields.budgetUsed ?? {}).some((used) => used !== '0') : account.budget !== undefined)
    losses.push('what is used of a budget is not imported, so its current period starts at zero');
  return { kind: 'row', line: record.line, losses, account, tags: reader.tags([record]) };
}

function checkMetadata(metadata: object): void {
  const json = JSON.stringify(metadata, (_name, value: unknown) => {
    if (typeof value !== 'number' || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value;
    throw new RangeError("'metadata' has a number above 2^53, which would lose digits (write it as a string)");
  });
  checkSize(json, { what: "'metadata'", bytesMax: ACCOUNT_METADATA_BYTES_MAX });
}

/** Throws a `CommandError` if the caller's grant does not allow it to open the missing accounts. It opens none. */
export async function probeAccounts(rows: readonly AccountRow[], { name, accounts, assets }: RowFile, signal: AbortSignal): Promise<void> {
  await assets.load(rows.map(({ account }) => account.id));
  const missing = rows.map(({ account }) => account).filter(({ id }) => assets.statusOf(id) === undefined);
  for (let at = 0; at < missing.length; at += ACCOUNTS_PER_OPEN)
    await accounts
      .open(missing.slice(at, at + ACCOUNTS_PER_OPEN), { ...EXPIRED, signal })
      .catch((error: unknown) => checkProbe(error, name));
}

/** Opens the accounts that are missing, and adds every row to the totals. */
export async function openAccounts(lists: RowLists, file: RowFile, options: SenderOptions): Promise<void> {
  // A scoped caller may open accounts that it may not read. The receipt then reports which of them existed.
  const read = async (page: readonly AccountRow[]) =>
    (await file.accounts.get(idsOf(page), { signal: options.client.signal }).catch(ignoring('FORBIDDEN'))) ?? [];
  const opening = new InFlight();
  let openingIds = new Set<string>();
  try {
    // The next round is parsed and read while the previous one commits.
    for await (const { pages, ids } of roundsOf(lists)) {
      for (const id of ids) if (openingIds.has(id)) await opening.settle();
      const existing = await Promise.all(pages.map(read));
      await opening.settle();
      openingIds = ids;
      const batches = pages.flatMap((page, at) => batchesOf(page, existing[at] ?? [], options.totals));
      opening.start(allOf(batches.map((batch) => openBatch(batch, file, options))));
    }
  } finally {
    await opening.settle();
  }
}

/** Like `Promise.all`, but no work outlasts it. */
async function allOf(work: readonly Promise<void>[]): Promise<void> {
  for (const result of await Promise.allSettled(work)) if (result.status === 'rejected') throw result.reason;
}

function idsOf(rows: readonly AccountRow[]): string[] {
  return rows.map(({ account }) => account.id);
}

/** No id is on two pages of a round, because the second must be compared with the account that the first has opened. */
async function* roundsOf(lists: RowLists): AsyncGenerator<Round> {
  let round: Round = { pages: [], ids: new Set() };
  for await (const rows of lists)
    for (let at = 0; at < rows.length; at += ACCOUNTS_PER_OPEN) {
      const page = rows.slice(at, at + ACCOUNTS_PER_OPEN);
      const ids = idsOf(page);
      if (round.pages.length === PAGES_PER_ROUND || ids.some((id) => round.ids.has(id))) {
        yield round;
        round = { pages: [], ids: new Set() };
      }
      round.pages.push(page);
      for (const id of ids) round.ids.add(id);
    }
  if (round.pages.length > 0) yield round;
}

/** The transactions that a page needs. Counts its rows as submitted, and those that need none as duplicates. */
function batchesOf(page: readonly AccountRow[], existing: readonly (Account | undefined)[], totals: TransferTotals): AccountRow[][] {
  const batches = new Map<string | number, AccountRow[]>();
  const seen = new Set<string>();
  totals.submitted += page.length;
  for (const [position, row] of page.entries()) {
    const { account, tags } = row;
    const found = existing[position];
    const isSame =
      found?.asset === account.asset && found.min === account.min && found.max === account.max && hasBudgetSettings(found, account);
    // An account that differs now may have been opened like the row. It is sent alone, since a decline is atomic.
    const batch = found !== undefined ? position : tags === undefined ? '' : JSON.stringify(tags);
    if (isSame || seen.has(account.id)) totals.duplicates++;
    else if (batches.get(batch)?.push(row) === undefined) batches.set(batch, [row]);
    seen.add(account.id);
  }
  return [...batches.values()];
}

async function openBatch(rows: readonly AccountRow[], file: RowFile, options: SenderOptions): Promise<void> {
  const { client, totals, type } = options;
  const [first] = rows;
  client.writes.record(() => RERUN);
  try {
    const list = rows.map(({ account }) => account);
    const { created = list } = await file.accounts.open(list, { type, tags: first?.tags, signal: client.signal });
    totals.committed += created.length;
    if (created.length > 0) client.writes.markPartial();
    totals.duplicates += rows.length - created.length;
  } catch (error) {
    if (first === undefined || !LedgerlineError.is(error) || error.code !== 'DECLINED') throw error;
    if (rows.length === 1) totals.declined.push({ line: first.line, id: first.account.id, reason: error.reason, account: error.account });
    else if (rows.every(({ account }) => account.budgetGroups === undefined)) throw error;
    // One missing group declines the whole batch.
    else for (const row of rows) await openBatch([row], file, options);
  }
}
