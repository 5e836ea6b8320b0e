// Sends the transfers of a file in chunks. `transferMany` keeps the order within a chunk, and a chunk is sent only
// after every row of the previous one has a final result. Rows therefore commit in file order, even across failovers
// and reruns, except that a reversal follows its originals. Also reports the totals.
import type { AccountDeclineReason, LedgerlineError } from '@ledgerline/client';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { ignoring } from '../../shared/assets.ts';
import { CommandError, describeError } from '../../shared/exit.ts';
import { InFlight } from '../../shared/in-flight.ts';
import type { ImportClient, OnTotals } from '../records/import-client.ts';
import { RERUN } from '../records/import-sending.ts';
import { reusedKeyHint } from '../records/reused-key.ts';
import { DependentRows } from './dependent-rows.ts';
import { checkProbe, EXPIRED } from './grant-probe.ts';
import { isUnused, type PredictedDecline, type PredictedDeclines } from './predicted-declines.ts';
import { RefundSender, type RowResult } from './refund-sending.ts';
import type { ReversedRows } from './reversed-rows.ts';
import type { FileCheck } from './row-check.ts';
import type { RowFile } from './row-file.ts';
import { type FileTransfer, type RequestOptions, requestOf } from './transfer-rows.ts';

/** The error codes for a row whose id was already used by another transaction, or was voided by `resolve`. */
export const TAKEN_ID_CODES = ['KEY_REUSED', 'VOID'];

export interface DeclinedRow {
  readonly line: number;
  readonly id: string;
  readonly reason: AccountDeclineReason | undefined;
  readonly account: string | undefined;
}

export interface TransferTotals {
  submitted: number;
  committed: number;
  /** Rows that an earlier run or an identical earlier row committed. */
  duplicates: number;
  /** Lines that `--skip-bad` skipped. */
  bad: number;
  /** Transactions of `--postings` that move nothing, and are not sent. */
  empty?: number;
  readonly declined: DeclinedRow[];
}

/** A file that has passed every check. Nothing is committed until `send` is called. */
export interface CheckedFile {
  readonly check: FileCheck;
  readonly send: (onTotals: OnTotals<TransferTotals>) => Promise<TransferTotals>;
}

export interface SenderOptions extends RequestOptions {
  readonly client: ImportClient;
  readonly totals: TransferTotals;
}

export function noTotals(): TransferTotals {
  return { submitted: 0, committed: 0, duplicates: 0, bad: 0, declined: [] };
}

/** Runs `send` with a progress bar, and reports the totals even if it fails. */
export async function withTotals(
  file: RowFile,
  { client, check, onTotals }: { readonly client: ImportClient; readonly check: FileCheck; readonly onTotals: OnTotals<TransferTotals> },
  send: (file: RowFile, totals: TransferTotals) => Promise<void>,
): Promise<TransferTotals> {
  const totals = { ...noTotals(), bad: check.bad };
  const started = performance.now();
  try {
    await file.withProgress((view) => send(view, totals));
    return totals;
  } finally {
    if (totals.committed > 0) client.writes.markPartial();
    totals.declined.sort((left, right) => left.line - right.line);
    const seconds = Math.round(performance.now() - started) / 1000;
    onTotals({ ...totals, seconds });
  }
}

/** Throws a `CommandError` for the first row that the caller's grant does not allow. It commits nothing. */
export async function probeTransfers(
  transfers: AsyncIterable<readonly FileTransfer[]>,
  file: RowFile,
  options: Omit<SenderOptions, 'totals'>,
): Promise<void> {
  for await (const items of transfers) {
    const rows = items.filter(({ legs, unknownAccount }) => legs.length > 0 && unknownAccount === undefined);
    const list = rows.map((row) => ({ ...requestOf(row, options), ...EXPIRED }));
    const results = await file.accounts.transferMany(list, { signal: options.client.signal });
    for (const [at, result] of results.entries()) if (!result.ok) checkProbe(result.error, `${file.name}: line ${rows[at]?.line}`);
  }
}

export class TransferSender {
  readonly #file: RowFile;
  readonly #options: SenderOptions;
  readonly #predicted: PredictedDeclines;
  readonly #reversed: ReversedRows;
  readonly #refunds: RefundSender;
  readonly #dependents: DependentRows;
  /** New rows commit at ascending offsets, so a row at or below this offset is a duplicate. */
  #highestOffset = 0;
  #unsent = 0;
  readonly #unsentReasons = new Set<string>();

  constructor(
    file: RowFile,
    { predicted, reversed }: { readonly predicted: PredictedDeclines; readonly reversed: ReversedRows },
    options: SenderOptions,
  ) {
    this.#reversed = reversed;
    this.#refunds = new RefundSender(file, reversed, options);
    this.#predicted = predicted;
    this.#dependents = new DependentRows(file, { signal: options.client.signal, force: options.force });
    this.#file = file;
    this.#options = options;
  }

  /** Throws a `CommandError` after the first chunk in which a row neither committed nor was declined. */
  async run(transfers: AsyncIterable<readonly FileTransfer[]>): Promise<void> {
    const { client } = this.#options;
    this.#highestOffset = await client.ledger.committedOffset({ partition: this.#file.accounts.partition, signal: client.signal });
    const inFlight = new InFlight();
    try {
      // The next chunk is parsed while the previous one is in flight.
      for await (const chunk of this.#chunks(this.#reversed.ordered(transfers))) {
        await inFlight.settle();
        inFlight.start(this.#handleChunk(chunk));
      }
    } finally {
      // A failure of the last chunk takes precedence over a read error: its outcome may be unknown.
      await inFlight.settle();
    }
    if (this.#unsent > 0)
      client.note(
        `warning: ${this.#unsent} of the declined rows were not sent. Correct and retry those with ${[...this.#unsentReasons].join(', ')} under the same ids: a new id pays twice if a later run commits the original row`,
      );
  }

  /** The first row is sent alone, so a file that reuses another file's ids fails before it commits anything. */
  async *#chunks(transfers: AsyncIterable<readonly FileTransfer[]>): AsyncGenerator<readonly FileTransfer[]> {
    const { totals } = this.#options;
    let chunk: FileTransfer[] = [];
    let size = 1;
    for await (const items of transfers) {
      for (const item of items) {
        if (item.legs.length === 0) {
          totals.empty = (totals.empty ?? 0) + 1;
          this.#reversed.addPaid(item);
          continue;
        }
        if (chunk.push(item) < size) continue;
        yield chunk;
        chunk = [];
        if (this.#predicted.of(item) === undefined) size = this.#file.window;
      }
    }
    if (chunk.length > 0) yield chunk;
  }

  /** Sends the rows, except those whose decline is predicted, and those that cannot commit without them. */
  async #handleChunk(chunk: readonly FileTransfer[]): Promise<void> {
    const { client, totals } = this.#options;
    const queued: FileTransfer[] = [];
    for (const row of chunk) {
      let cause = this.#predicted.of(row);
      if (cause === undefined && this.#dependents.mayDepend(row) && (await this.#dependents.causeOf(row, queued))) {
        await this.#send(queued.splice(0));
        if (await isUnused(row.key, this.#file, client)) cause = await this.#dependents.causeOf(row, []);
        if (cause !== undefined)
          client.note(`warning: ${this.#file.name}: line ${row.line}: it is not sent, because it needs an earlier row that was not sent`);
      }
      if (cause === undefined && this.#reversed.unpaidOriginalOf(row) !== undefined) {
        // The original may be among the queued rows.
        await this.#send(queued.splice(0));
        cause = await this.#unpaidOriginalCause(row);
      }
      if (cause === undefined && row.originalIds?.length) cause = await this.#absentOriginalCause(row);
      if (cause === undefined && row.originalIds?.length) {
        await this.#send(queued.splice(0));
        cause = await this.#sendRefund(row);
      } else if (cause === undefined) queued.push(row);
      if (cause === undefined) continue;
      this.#dependents.addUnsent(row, cause);
      this.#unsent++;
      this.#unsentReasons.add(cause.reason);
      totals.submitted++;
      totals.declined.push({ line: row.line, id: row.key, ...cause });
    }
    await this.#send(queued);
  }

  async #unpaidOriginalCause(row: FileTransfer): Promise<PredictedDecline | undefined> {
    const original = this.#reversed.unpaidOriginalOf(row);
    const advice = 'correct that line if it was not sent, or repeat the flags of the import that paid it';
    return original && (await this.#withhold(row, `line ${original.line}, which this import has not paid (${advice})`));
  }

  /** Looks up the originals that the file lacks. The planner of refunds withholds a row whose original is nowhere. */
  async #absentOriginalCause(row: FileTransfer): Promise<PredictedDecline | undefined> {
    const { ledger, signal } = this.#options.client;
    const { keyPrefix, accounts } = this.#file;
    const { unreadableLine } = this.#reversed;
    for (const id of this.#reversed.absentOriginalsOf(row)) {
      const options = { partition: accounts.partition, signal, linearizable: true };
      const found = await ledger.lookup(keyPrefix + id, options).catch(ignoring('FORBIDDEN', 'INVALID'));
      if (found?.kind === 'committed') continue;
      if (found?.kind === 'void') return this.#withhold(row, `'${id}', which was declined or voided`);
      if (unreadableLine !== undefined) return this.#withhold(row, `'${id}', which may be the skipped line ${unreadableLine}`);
    }
    return undefined;
  }

  /** `undefined` if the row's key is used: it cannot move money, and a rerun gets its first result. */
  async #withhold(row: FileTransfer, original: string): Promise<PredictedDecline | undefined> {
    const { client } = this.#options;
    if (!(await isUnused(row.key, this.#file, client))) return undefined;
    client.note(`warning: ${this.#file.name}: line ${row.line}: it is not sent, because it reverses ${original}`);
    return { reason: 'UNKNOWN_TRANSFER', account: undefined };
  }

  async #send(chunk: readonly FileTransfer[]): Promise<void> {
    if (chunk.length === 0) return;
    const { client, totals } = this.#options;
    client.writes.record(() => RERUN);
    totals.submitted += chunk.length;
    const list = chunk.map((row) => requestOf(row, this.#options));
    this.#handleResults(chunk, await this.#file.accounts.transferMany(list, { signal: client.signal }));
  }

  /** Returns the cause if the row is not sent. */
  async #sendRefund(row: FileTransfer): Promise<PredictedDecline | undefined> {
    const { client, totals } = this.#options;
    client.writes.record(() => RERUN);
    const result = await this.#refunds.send(row);
    if ('reason' in result) return result;
    totals.submitted++;
    this.#handleResults([row], [result]);
    return undefined;
  }

  #handleResults(chunk: readonly FileTransfer[], results: readonly RowResult[]): void {
    this.#dependents.invalidate();
    const failures = chunk.flatMap((row, at) => this.#count(row, defined(results[at], 'a result for each row')) ?? []);
    const failure = failures.find(({ error }) => error.outcome === 'unknown') ?? failures[0];
    if (failure !== undefined) throw rowFailure(failure.row, failure.error, this.#file);
  }

  /** Adds the row's result to the totals. Returns the failure if it must stop the import. */
  #count(row: FileTransfer, result: RowResult): { readonly row: FileTransfer; readonly error: LedgerlineError } | undefined {
    const { totals, client } = this.#options;
    if (result.ok) {
      this.#reversed.addPaid(row);
      if (result.receipt.offset > this.#highestOffset) totals.committed++;
      else totals.duplicates++;
      this.#highestOffset = Math.max(this.#highestOffset, result.receipt.offset);
      return undefined;
    }
    if ('declined' in result || result.error.code === 'DECLINED') {
      const { reason, account } = 'declined' in result ? result.declined : result.error;
      totals.declined.push({ line: row.line, id: row.key, reason, account });
      return undefined;
    }
    const { error } = result;
    if (!this.#file.skipBad || !TAKEN_ID_CODES.includes(error.code)) return { row, error };
    totals.bad++;
    client.note(`skipped ${this.#file.name}: line ${row.line}: ${error.code}: ${error.message}`);
    return undefined;
  }
}

/** The error with which a row stops the import. */
export function rowFailure({ line }: FileTransfer, error: LedgerlineError, { name, accounts }: RowFile): CommandError {
  const { code, message, hint, exit } = describeError(error);
  const rerun = 'run the same command again: it skips the committed rows, and continues in file order';
  const next = TAKEN_ID_CODES.includes(code)
    ? `${reusedKeyHint(error, accounts.partition) ?? hint}. A rerun also needs the same --force, --tag and date flags, and the same --column description. Date flags include --time-zone and LEDGERLINE_TIME_ZONE. A row that was imported without --transfers has moved no money. Correct the row and run the same command again, or skip such rows with --skip-bad. Another --key-prefix posts every row again, so pass it only if the ids are those of another file`
    : error.outcome === 'unknown' || ['DEADLINE', 'ABORTED'].includes(code)
      ? rerun
      : `${hint}. Then ${rerun}`;
  return new CommandError(`${name}: line ${line}: ${message}`, { exit, code, hint: next, cause: error });
}
