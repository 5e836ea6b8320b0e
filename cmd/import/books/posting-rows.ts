// Turns the rows of one id in `import --postings` into a transaction: finds the account of each row, and pairs debits
// with credits.
import { ACCOUNT_ID_BYTES_MAX } from '#protocol';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { assetCode, decimalText } from '../../../rpc/formats/amounts.ts';
import type { BadLine, ImportRecord } from '../formats/import-records.ts';
import { untrimmedKeyParts, withoutPadding } from '../records/import-key.ts';
import { exportedFields, hasLegNumber, isExportedRow, refundLinks } from './exported-postings.ts';
import { withQuotientsAdded } from './hledger-quotients.ts';
import type { GroupPass, PostingGroup } from './posting-groups.ts';
import { orBadLine } from './row-check.ts';
import type { RowFile } from './row-file.ts';
import { type Amount, isZero, RowReader } from './row-reader.ts';
import { type FileTransfer, type Leg, unknownAccountWarning, unreadableText } from './transfer-rows.ts';

const VIRTUAL_POSTINGS = 'virtual postings move real money between the accounts in their brackets (pass --real to omit them)';
/** `DBIT` and `CRDT` are the codes of ISO 20022. */
const DEBIT = /^(?:debit|dbit|dr\.?|d|-)$/i;
const CREDIT = /^(?:credit|crdt|cr\.?|c|\+)$/i;

/** A row without any amount but zero has no `terms`. */
export type Posting = ReturnType<typeof postingOf>;

interface Entry {
  readonly account: string;
  readonly asset: string;
  /** The signed amount that is not paired yet. */
  units: bigint;
}

/** One pass over the file, in order. A transaction whose rows move nothing has no legs. */
export async function* postedTransfers(file: RowFile, groups: GroupPass): AsyncGenerator<readonly (FileTransfer | BadLine)[]> {
  const reading = { file, reader: new RowReader(file) };
  for await (const items of groups(file)) {
    const read = items.map((item) => (item.kind === 'bad' ? item : postingsOf(item, reading)));
    const postings = read.flatMap((item) => ('postings' in item ? item.postings : []));
    await file.assets.load(postings.flatMap(({ candidates }) => candidates));
    yield read.map((item) => ('postings' in item ? orBadLine(item, (group) => transferOf(group, reading)) : item));
  }
}

/** The row is posted to the first of its `candidates` that holds its asset. Throws a `RangeError`. */
export function postingOf(record: ImportRecord, reader: RowReader, file: RowFile) {
  const { origin, currencies } = file;
  const written = reader.account(record, 'account');
  // hledger puts the account of a virtual posting in brackets.
  const account = origin === 'hledger' ? written.replace(/^\[(.+)\]$|^\((.+)\)$/, '$1$2') : written;
  const isVirtual = account !== written;
  const terms = isVirtual && file.omitsVirtual ? [] : termsOf(record, reader, file);
  const declared = reader.assets(record, terms);
  const commodity = declared[0]?.text;
  const code = assetCode(commodity ?? '');
  const spellings = currencies.isCode(code) ? new Set([code, code.toUpperCase(), code.toLowerCase()]) : [code];
  const candidates = [account, ...[...spellings].flatMap((spelling) => subaccountOf(account, spelling) ?? [])];
  return { record, account, isVirtual, candidates, commodity, declared, date: reader.date(record), terms };
}

/** `broker:USD`, or `undefined` if there is no commodity or the id would be too long. */
export function subaccountOf(account: string, commodity = ''): string | undefined {
  const id = `${account}:${assetCode(commodity)}`;
  return commodity === '' || Buffer.byteLength(id) > ACCOUNT_ID_BYTES_MAX ? undefined : id;
}

interface Reading {
  readonly file: RowFile;
  readonly reader: RowReader;
}

interface ReadGroup extends Pick<PostingGroup, 'key' | 'line'> {
  readonly postings: readonly Posting[];
  readonly warning: string | undefined;
}

/** One bad row makes the whole transaction bad. */
function postingsOf({ key, line, runs }: PostingGroup, { file, reader }: Reading): ReadGroup | BadLine {
  const records: ImportRecord[] = [];
  const contents = new Set<string>();
  for (const run of runs) {
    // Overlapping exports contain a transaction twice. Merged, the copies would balance, and move twice the money.
    if (runs.length > 1 && run.records.length > 1 && file.equalRows !== 'count') {
      const content = run.records.map(({ data }) => withoutPadding(data)).join();
      const reason = `it repeats earlier rows of '${key}' (pass --equal-rows once to ignore the copy, or count to add it)`;
      if (contents.has(content) && file.equalRows === 'once') continue;
      if (contents.has(content)) return { kind: 'bad', line: run.line, reason };
      contents.add(content);
    }
    for (const record of run.records) records.push(record);
  }
  const once = file.equalRows === 'count' ? records : firstCopy(records);
  const copies = records.length / once.length;
  const occurs = `the rows of '${key}' occur ${copies} times`;
  const numbered = records.filter(hasLegNumber).length;
  if (numbered > 0 && records.some((record) => isExportedRow(record) && !hasLegNumber(record)))
    return { kind: 'bad', line, reason: `the rows of '${key}' are from two exports, of which only one has 'leg' (import them separately)` };
  if (copies > 1 && file.equalRows === undefined) {
    const choice = numbered > 0 ? '' : ', or count to post them as equal legs';
    return { kind: 'bad', line, reason: `${occurs}, as in overlapping exports (pass --equal-rows once to ignore the copies${choice})` };
  }
  const postings: Posting[] = [];
  for (const record of file.equalRows === 'once' ? once : records) {
    const posting = orBadLine(record, () => postingOf(record, reader, file));
    if ('kind' in posting) return posting;
    postings.push(posting);
  }
  const mayBeLegs = copies > 1 && numbered === 0 && records.every(isExportedRow);
  const warning = mayBeLegs
    ? `${occurs}: they may be equal legs, and only one is posted (import each export separately, with --equal-rows count)`
    : undefined;
  return { key, line, warning, postings: file.origin === 'hledger' ? withQuotientsAdded(postings) : postings };
}

/** If the records are several copies of the same rows, in any order, returns one copy. Otherwise returns all. */
function firstCopy(records: readonly ImportRecord[]): readonly ImportRecord[] {
  // A copy that balances has at least two rows.
  if (records.length < 4) return records;
  const counts = new Map<string, number>();
  const rows = records.map((record) => {
    const content = withoutPadding(record.data);
    const nth = (counts.get(content) ?? 0) + 1;
    counts.set(content, nth);
    return { record, content, nth };
  });
  const gcd = (left: number, right: number): number => (right === 0 ? left : gcd(right, left % right));
  const copies = [...counts.values()].reduce(gcd);
  return rows.filter(({ content, nth }) => nth * copies <= (counts.get(content) ?? 0)).map(({ record }) => record);
}

function transferOf({ key, line, postings, warning }: ReadGroup, reading: Reading): FileTransfer {
  const [effectiveAt, other] = new Set(postings.flatMap(({ date }) => date ?? []));
  if (effectiveAt === undefined) throw new RangeError("'date' is missing");
  if (other !== undefined) throw new RangeError(`the rows of '${key}' have different dates`);
  const records = postings.map(({ record }) => record);
  const moving = postings.filter(({ terms }) => terms.length > 0);
  const originalIds = reading.reader.reversedIds(records);
  const debits = moving.filter(({ terms }) => terms[0]?.sign === -1n).map(({ record }) => record);
  const links = refundLinks(debits, reading.reader, reading.file);
  const exported = exportedFields(defined(records[0], 'a row with a date'), originalIds, reading.file);
  const losses = [...(exported.losses ?? []), ...(moving.some(({ isVirtual }) => isVirtual) ? [VIRTUAL_POSTINGS] : [])];
  const [tags, data] = [reading.reader.tags(records), reading.reader.description(records)];
  const head = { kind: 'row', line, key, warning, effectiveAt, tags, data, originalIds, links, ...exported, losses } as const;
  const { assets } = reading.file;
  const readable = moving.map((posting) => entryOf(posting, reading));
  const found = moving.map((posting, at) => readable[at] ?? hiddenEntryOf(posting, readable, reading) ?? posting.account);
  const entries = found.filter((entry) => typeof entry !== 'string');
  const unknownAccount = found.find((entry) => typeof entry === 'string');
  if (unknownAccount === undefined) {
    checkNotMerged(moving, entries, reading.file);
    const legs = pair(entries, key, reading.file);
    if (links?.needsLinks && legs.length !== debits.length)
      throw new RangeError(`the rows of the refund '${key}' are not in the order of the export`);
    // The leader confirms the assumed asset of a hidden account only in a leg with a readable one.
    const unconfirmed = legs.find(({ from, to }) => assets.isHidden(from) && assets.isHidden(to));
    if (unconfirmed !== undefined) throw new RangeError(unreadableText([unconfirmed.from, unconfirmed.to]));
    return { ...head, legs, unknownAccount };
  }
  // These legs are never sent. They show which accounts miss a credit or a debit.
  const legs = entries.map(({ account, units }) =>
    units > 0n ? { from: unknownAccount, to: account, amount: units } : { from: account, to: unknownAccount, amount: -units },
  );
  if (entries.length > 0) return { ...head, legs, unknownAccount, mismatch: unknownAccountWarning(unknownAccount) };
  const { partition } = reading.file.accounts;
  const hasAssets = moving.every(({ commodity }) => commodity !== undefined);
  const fix = hasAssets
    ? 'open them, or pass --open-accounts'
    : 'open them: --open-accounts needs the asset of each row, from --column asset=HEADER';
  throw new RangeError(`partition ${partition} has no account of '${key}', such as '${unknownAccount}' (${fix})`);
}

/** Ids are trimmed. If the rows of one way to write an id balance without the others, they are another transaction. */
function checkNotMerged(postings: readonly Posting[], entries: readonly Entry[], { keyFields }: RowFile): void {
  // Two transactions have at least four rows.
  if (postings.length < 4) return;
  const ids = postings.map(({ record }) => JSON.stringify(untrimmedKeyParts(record, keyFields)).slice(1, -1));
  const sums = new Map<string | undefined, bigint>();
  for (const [at, { units }] of entries.entries()) sums.set(ids[at], (sums.get(ids[at]) ?? 0n) + units);
  if (sums.size === 1 || ![...sums.values()].includes(0n)) return;
  const fix = 'rename one, or name another column with --column id=HEADER';
  throw new RangeError(`the ids ${[...sums.keys()].join(' and ')} differ only in white space, and would become one transaction (${fix})`);
}

/** Assumes that an account which a scoped caller may not read has the asset of another row. */
function hiddenEntryOf(posting: Posting, others: readonly (Entry | undefined)[], { file, reader }: Reading): Entry | undefined {
  const { account, declared } = posting;
  if (!file.assets.isHidden(account)) return undefined;
  const asset = others.find((other) => other && declared.every(({ text }) => reader.assetCheck.denotes(text, other.asset)))?.asset;
  if (asset === undefined) throw new RangeError(unreadableText([account]));
  return entryIn({ account, asset }, posting, reader);
}

/** `undefined` if the account does not exist, or is hidden. */
function entryOf(posting: Posting, { file, reader }: Reading): Entry | undefined {
  const { account: id, candidates, commodity, declared } = posting;
  const { assetCheck } = reader;
  for (const account of candidates) {
    const asset = file.assets.of(account);
    if (asset !== undefined && declared.every(({ text }) => assetCheck.denotes(text, asset)))
      return entryIn({ account, asset }, posting, reader);
  }
  const asset = file.assets.of(id);
  if (asset !== undefined)
    assetCheck.check(declared, { id, asset }, ` (an account has one asset: open '${subaccountOf(id, commodity)}' for the other)`);
  return undefined;
}

function entryIn({ account, asset }: Omit<Entry, 'units'>, { record, declared, terms }: Posting, reader: RowReader): Entry {
  reader.assetCheck.checkUnambiguous(declared, { line: record.line, asset });
  return { account, asset, units: terms.reduce((sum, term) => sum + reader.units(term, asset), 0n) };
}

/** Pairs each row with the earliest rows of the opposite sign. A pair within one account is dropped. */
function pair(entries: readonly Entry[], key: string, { origin }: RowFile): Leg[] {
  const isUnsigned = entries.length > 1 && entries.every(({ units }) => units > 0n);
  const signFix = isUnsigned ? ' (if another column has the sign, pass --column direction=HEADER)' : '';
  const legs: Leg[] = [];
  const unpaired = new Map<string, Entry[]>();
  for (const entry of entries) {
    const queue = unpaired.get(entry.asset) ?? [];
    unpaired.set(entry.asset, queue);
    for (let first = queue[0]; first !== undefined && first.units * entry.units < 0n; first = queue[0]) {
      const [debit, credit] = entry.units < 0n ? [entry, first] : [first, entry];
      const amount = credit.units + debit.units < 0n ? credit.units : -debit.units;
      if (debit.account !== credit.account) legs.push({ from: debit.account, to: credit.account, amount });
      debit.units += amount;
      credit.units -= amount;
      if (first.units === 0n) queue.shift();
    }
    if (entry.units !== 0n) queue.push(entry);
  }
  for (const [asset, queue] of unpaired) {
    const rest = queue.reduce((sum, { units }) => sum + units, 0n);
    const fix = origin === 'hledger' ? ' (print the journal with --infer-equity and --real)' : signFix;
    if (rest !== 0n) throw new RangeError(`the rows of '${key}' sum to ${decimalText(rest, asset)} ${asset}, not to zero${fix}`);
  }
  return legs;
}

/**
 * The amounts other than zero that the row adds to its account, from `amount` or `units`, with or without `direction`,
 * or from `credit` and `debit`. Throws a `RangeError`.
 */
function termsOf(record: ImportRecord, reader: RowReader, { columns }: RowFile): Amount[] {
  const amount = reader.amount(record, 'amount') ?? reader.amount(record, 'units');
  if (amount === undefined) {
    const [credit, debit] = ['credit', 'debit'].map((name) => reader.amount(record, name));
    const fix = columns.has('amount') && columns.has('debit') ? '' : ' (if it is in another column, also name that one with --column)';
    if (credit === undefined && debit === undefined) throw new RangeError(`the amount is missing${fix}`);
    return [credit ?? [], debit === undefined ? [] : { ...debit, sign: -debit.sign }].flat().filter(({ value }) => !isZero(value));
  }
  checkAgreement(amount, record, reader);
  if (isZero(amount.value)) return [];
  if (columns.get('direction') === undefined) return [amount];
  const direction = reader.text(record, 'direction').trim();
  if (!DEBIT.test(direction) && !CREDIT.test(direction)) throw new RangeError(`the direction '${direction}' is neither debit nor credit`);
  // A negative debit could be a debit or its reversal.
  if (amount.sign < 0n) throw new RangeError(`${amount.what} has both a sign and a direction (to use the sign, omit --column direction)`);
  return [{ ...amount, sign: DEBIT.test(direction) ? -1n : 1n }];
}

/**
 * A decimal in `debit` or `credit` may repeat the amount, as in a file from hledger. Only significant digits are
 * compared, because sign conventions and number formats differ.
 */
function checkAgreement({ what, value }: Amount, record: ImportRecord, reader: RowReader): void {
  const cells = ['debit', 'credit'].map((name) => String(reader.value(record, name) ?? ''));
  const [cell, other] = cells.filter((text) => /\d[.,]\d/.test(text) && /[1-9]/.test(text));
  if (cell === undefined || other !== undefined) return;
  const digitsOf = (text: string): string => text.replace(/\D/g, '').replace(/^0+|0+$/g, '');
  if (digitsOf(cell) === digitsOf(typeof value === 'bigint' ? String(value) : value.whole + (value.fraction ?? ''))) return;
  throw new RangeError(`${what} differs from the debit or credit '${cell}' (pass either --column amount=HEADER or --column debit=HEADER)`);
}
