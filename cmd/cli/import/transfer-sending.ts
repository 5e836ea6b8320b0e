// Sends the transfers of a file in chunks. `transferMany` keeps the order within a chunk, and a chunk is sent only
// after every row of the previous one has a final result. Rows therefore commit in file order, even across failovers
// and reruns.
import type { AccountDeclineReason, Accounts, AccountTransferResult, LedgerlineError } from '@ledgerline/client';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { CommandError, describeError, EXIT } from '../../shared/exit.ts';
import type { ClientContext } from '../common/context.ts';
import { RERUN } from './import-sending.ts';
import { type FileTransfer, type TransferFile, transfersOf } from './transfer-file.ts';

/** The error codes for a row whose id was already used by another transaction, or was voided by `resolve`. */
const TAKEN_ID_CODES = ['KEY_REUSED', 'VOID'];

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
  readonly declined: DeclinedRow[];
}

export interface SenderOptions {
  readonly client: ClientContext;
  readonly accounts: Accounts;
  readonly totals: TransferTotals;
  readonly type: string | undefined;
  /** The maximum number of rows per chunk. */
  readonly window: number;
}

export class TransferSender {
  readonly #file: TransferFile;
  readonly #options: SenderOptions;
  /** New rows commit at ascending offsets, so a row at or below this offset is a duplicate. */
  #highestOffset = 0;

  constructor(file: TransferFile, options: SenderOptions) {
    this.#file = file;
    this.#options = options;
  }

  /** Throws a `CommandError` after the first chunk in which a row neither committed nor was declined. */
  async run(): Promise<void> {
    const { client, accounts } = this.#options;
    this.#highestOffset = await client.ledger.committedOffset({ partition: accounts.partition, signal: client.signal });
    let inFlight: Promise<unknown> = Promise.resolve();
    const awaitInFlight = async (): Promise<void> => {
      const failure = await inFlight;
      if (failure !== undefined) throw failure;
    };
    try {
      // The next chunk is parsed while the previous one is in flight.
      for await (const chunk of this.#chunks()) {
        await awaitInFlight();
        inFlight = this.#send(chunk).catch((error: unknown) => error);
      }
    } finally {
      // A failure of the last chunk takes precedence over a read error: its outcome may be unknown.
      await awaitInFlight();
    }
  }

  /** The first row is sent alone, so a file that reuses another file's ids fails before it commits anything. */
  async *#chunks(): AsyncGenerator<readonly FileTransfer[]> {
    const { totals } = this.#options;
    let chunk: FileTransfer[] = [];
    let size = 1;
    for await (const items of transfersOf(this.#file)) {
      for (const item of items) {
        if (item.kind === 'bad') {
          if (this.#file.skipBad) continue;
          const hint = 'the file changed after it was validated: run the same command again';
          throw new CommandError(`${this.#file.name}: line ${item.line}: ${item.reason}`, { exit: EXIT.failed, code: 'BAD_LINE', hint });
        }
        if (item.unknownAccount !== undefined) {
          // The cluster would decline the row in the same way, but that would consume its id.
          totals.submitted++;
          totals.declined.push({ line: item.line, id: item.key, reason: 'UNKNOWN_ACCOUNT', account: item.unknownAccount });
          continue;
        }
        if (chunk.push(item) < size) continue;
        yield chunk;
        chunk = [];
        size = this.#options.window;
      }
    }
    if (chunk.length > 0) yield chunk;
  }

  async #send(chunk: readonly FileTransfer[]): Promise<void> {
    const { client, accounts, totals, type } = this.#options;
    client.writes.record(() => RERUN);
    totals.submitted += chunk.length;
    const list = chunk.map(({ key, from, to, amount }) => ({ key, from, to, amount, type }));
    const results = await accounts.transferMany(list, { signal: client.signal });
    const failures = chunk.flatMap((row, at) => this.#count(row, defined(results[at], 'a result for each row')) ?? []);
    const failure = failures.find(({ error }) => error.outcome === 'unknown') ?? failures[0];
    if (failure !== undefined) throw this.#failure(failure.row, failure.error);
  }

  /** Adds the row's result to the totals. Returns the failure if it must stop the import. */
  #count(row: FileTransfer, result: AccountTransferResult): { readonly row: FileTransfer; readonly error: LedgerlineError } | undefined {
    const { totals, client } = this.#options;
    if (result.ok) {
      if (result.receipt.offset > this.#highestOffset) totals.committed++;
      else totals.duplicates++;
      this.#highestOffset = Math.max(this.#highestOffset, result.receipt.offset);
      return undefined;
    }
    const { error } = result;
    if (error.code === 'DECLINED') {
      totals.declined.push({ line: row.line, id: row.key, reason: error.reason, account: error.account });
      return undefined;
    }
    if (!this.#file.skipBad || !TAKEN_ID_CODES.includes(error.code)) return { row, error };
    totals.bad++;
    client.render.note(`skipped ${this.#file.name}: line ${row.line}: ${error.code}: ${error.message}`);
    return undefined;
  }

  #failure({ line }: FileTransfer, error: LedgerlineError): CommandError {
    const { code, message, hint, exit } = describeError(error);
    const rerun = 'run the same command again: it skips the committed rows, and continues in file order';
    const next = TAKEN_ID_CODES.includes(code)
      ? `${hint}. A row that was imported without --transfers has moved no money. Correct the row and run the same command again, or skip such rows with --skip-bad`
      : error.outcome === 'unknown' || ['DEADLINE', 'ABORTED'].includes(code)
        ? rerun
        : `${hint}. Then ${rerun}`;
    return new CommandError(`${this.#file.name}: line ${line}: ${message}`, { exit, code, hint: next, cause: error });
  }
}
