// Submits the records of an import in file order, with a bounded number in flight. Stops at the first failure, and
// waits for all transactions in flight.
import { type CommittedTransaction, LedgerlineError, type SubmitReceipt, type TransactionInput } from '@ledgerline/client';
import { CommandError, describeError, EXIT } from '../../shared/exit.ts';
import type { BadLine, ImportLine, ImportRecord } from '../formats/import-records.ts';
import { AbsentIds } from './absent-ids.ts';
import { earlierKeys, KeyClaims } from './earlier-keys.ts';
import type { ImportClient } from './import-client.ts';
import { withoutPadding } from './import-key.ts';
import { type ImportPlan, transactionOf } from './import-plan.ts';
import type { RowCounts } from './import-survey.ts';
import { reusedKeyHint } from './reused-key.ts';

/**
 * A record that exceeds this fraction of a cluster limit is sent with nothing else in flight, so that no later record
 * commits if it is rejected.
 */
const SEND_ALONE_FRACTION = 1 / 16;
/** With `--skip-bad`, the maximum number of bad lines to report individually. */
const REPORTED_BAD_LINES_MAX = 20;
const SAME_KIND = 'If the file was imported with --transfers or --postings, pass that flag again';
export const RERUN = 'run the same command again: committed records are recognized by their keys and are not duplicated';

export interface ImportTotals {
  submitted: number;
  committed: number;
  duplicates: number;
  /** The committed and duplicate transactions that were acknowledged before they were durable. */
  notDurable: number;
  bad: number;
  /** Totals and balances, which are not committed. With `--skip-bad` they count as `bad` instead. */
  summaries: number;
}

interface ImporterContext {
  readonly client: ImportClient;
  readonly totals: ImportTotals;
  /** For messages. */
  readonly file: string;
  /** The sequence numbers of repeated rows. */
  readonly counts: RowCounts;
  /** The committed offset of the partition when the import began. */
  readonly committedBefore: number;
}

/** One pass over the file. */
export class Importer {
  readonly #plan: ImportPlan;
  readonly #context: ImporterContext;
  readonly #claims: KeyClaims;
  readonly #absentIds: AbsentIds;
  readonly #inFlight = new Set<Promise<void>>();
  readonly #keysInFlight = new Set<string>();
  /**
   * The failure to report. Responses arrive in any order, so this is the earliest line with an unknown outcome, which a
   * script must not miss, or else the earliest failed line.
   */
  #failure: { readonly line: number; readonly error: CommandError } | undefined;
  #firstSummary: string | undefined;

  constructor(plan: ImportPlan, context: ImporterContext) {
    this.#plan = plan;
    this.#context = context;
    this.#claims = new KeyClaims(plan, context.counts);
    this.#absentIds = new AbsentIds(context.client, plan.partition);
  }

  async run(records: AsyncIterable<readonly ImportLine[]>): Promise<void> {
    const { client, counts, committedBefore } = this.#context;
    const { ledger, signal } = client;
    try {
      for await (const items of records) {
        const earlier = await earlierKeys(items, { ledger, signal, plan: this.#plan, counts, committedBefore });
        for (const item of items) {
          if (this.#failure !== undefined) break;
          signal.throwIfAborted();
          if (item.kind === 'record') await this.#handleRecord(item, earlier.get(item));
          else if (item.isSummary && !this.#plan.skipBad) this.#handleSummary(item);
          else this.#handleBad(item.line, item);
        }
        if (this.#failure !== undefined) break;
      }
    } finally {
      // Wait for everything in flight, even after a read error, so that the totals are complete.
      while (this.#inFlight.size > 0) await Promise.all(this.#inFlight);
    }
    if (this.#failure !== undefined) throw this.#failure.error;
    if (this.#firstSummary !== undefined && !this.#plan.skipSummaries) {
      const hint =
        'all other rows are committed. Confirm with --summary-rows skip, or import such rows as payments with --summary-rows keep';
      throw new CommandError(this.#firstSummary, { code: 'BAD_LINE', hint });
    }
  }

  #handleSummary({ line, reason }: BadLine): void {
    const { totals, client, file } = this.#context;
    const message = `${file}: line ${line}: ${reason}`;
    this.#firstSummary ??= message;
    totals.summaries++;
    if (totals.summaries <= REPORTED_BAD_LINES_MAX) client.note(`skipped ${message}`);
    if (totals.summaries === REPORTED_BAD_LINES_MAX) client.note('further summary rows are only counted');
  }

  /** `earlierKey` is the key under which an earlier import committed the record. */
  async #handleRecord(item: ImportRecord, earlierKey: string | undefined): Promise<void> {
    let input: TransactionInput;
    try {
      input = transactionOf(item, this.#plan, this.#context.counts.of(item));
      input = { ...input, key: this.#claims.claim(item, { own: String(input.key), earlier: earlierKey }) };
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      this.#handleBad(item.line, { reason: error.message });
      return;
    }
    const key = String(input.key);
    const reason = this.#absentIds.concerns(key) ? await this.#absentIds.reasonOf(key) : undefined;
    if (reason !== undefined) return this.#handleBad(item.line, { reason });
    const { transactionBytesMax, locksMax } = this.#context.client.ledger.limits;
    const isNearLimits =
      item.data.length > transactionBytesMax * SEND_ALONE_FRACTION || (input.locks?.length ?? 0) > locksMax * SEND_ALONE_FRACTION;
    const alone = isNearLimits || this.#keysInFlight.has(key);
    while (this.#inFlight.size >= (alone ? 1 : this.#plan.window)) await Promise.race(this.#inFlight);
    if (this.#failure !== undefined) return;
    this.#keysInFlight.add(key);
    const sent: Promise<void> = this.#send(item.line, input).finally(() => {
      this.#inFlight.delete(sent);
      this.#keysInFlight.delete(key);
    });
    this.#inFlight.add(sent);
    if (alone) await sent;
  }

  /** Never rejects. A failure is stored for `run` to throw. */
  async #send(line: number, input: TransactionInput): Promise<void> {
    const { totals, client } = this.#context;
    client.writes.record(() => RERUN);
    totals.submitted++;
    try {
      const receipt = await this.#submit(input);
      // The SDK resends a transaction if its response is lost, so it counts as a duplicate only if it committed before
      // this import.
      if (receipt.duplicate && receipt.offset <= this.#context.committedBefore) totals.duplicates++;
      else totals.committed++;
      if (!receipt.durable) totals.notDurable++;
    } catch (error) {
      this.#handleRefusal(line, error);
    }
  }

  /** A transaction that differs from the committed one only in white space around its values is a duplicate. */
  async #submit(input: TransactionInput): Promise<Pick<SubmitReceipt, 'offset' | 'duplicate' | 'durable'>> {
    const { ledger, signal } = this.#context.client;
    try {
      return await ledger.submit(input, { signal });
    } catch (error) {
      if (!LedgerlineError.is(error) || error.code !== 'KEY_REUSED' || error.offset === undefined) throw error;
      // If the committed transaction cannot be read or is not JSON, report the original conflict.
      const isSame = await ledger
        .get(error.offset, { partition: this.#plan.partition, signal })
        .then((first) => first !== undefined && differsOnlyInPadding(input, first))
        .catch(() => false);
      if (!isSame) throw error;
      return { offset: error.offset, duplicate: true, durable: true };
    }
  }

  #handleRefusal(line: number, error: unknown): void {
    const report = describeError(error);
    const isBadLine = ['TOO_LARGE', 'TOO_MANY_LOCKS', 'KEY_REUSED', 'VOID', 'INVALID'].includes(report.code);
    if (isBadLine) {
      // It may be the same payment in a different format. Under a new key it would be committed twice.
      const advice = report.code === 'KEY_REUSED' ? ` (${reusedKeyHint(error, this.#plan.partition) ?? report.hint}. ${SAME_KIND})` : '';
      this.#handleBad(line, { reason: `${report.code}: ${report.message}${advice}` });
      return;
    }
    this.#fail(
      line,
      new CommandError(`line ${line}: ${report.message}`, {
        exit: report.exit,
        code: report.code,
        hint: RERUN,
        cause: error,
      }),
    );
  }

  #handleBad(line: number, { reason, isLast }: { readonly reason: string; readonly isLast?: true }): void {
    const { totals, client } = this.#context;
    totals.bad++;
    const message = `${this.#context.file}: line ${line}: ${reason}`;
    if (this.#plan.skipBad && isLast === undefined) {
      if (totals.bad <= REPORTED_BAD_LINES_MAX) client.note(`skipped ${message}`);
      if (totals.bad === REPORTED_BAD_LINES_MAX) client.note('further bad lines are only counted');
      return;
    }
    const hint =
      isLast === undefined
        ? 'correct the line and run the same command again, or skip such lines with --skip-bad'
        : 'correct the line and run the same command again: nothing after it could be read';
    this.#fail(line, new CommandError(message, { code: 'BAD_LINE', hint }));
  }

  #fail(line: number, error: CommandError): void {
    const before = this.#failure;
    const isUnknown = error.exit === EXIT.outcomeUnknown;
    const isFirst = before === undefined || (isUnknown === (before.error.exit === EXIT.outcomeUnknown) ? line < before.line : isUnknown);
    if (isFirst) this.#failure = { line, error };
  }
}

function differsOnlyInPadding({ type, header, data }: TransactionInput, first: CommittedTransaction): boolean {
  if (typeof data !== 'string' || type !== first.type || header !== first.header) return false;
  const committed = Buffer.from(first.data).toString();
  // If the data is identical, the conflict is due to another difference, such as the locks.
  return committed !== data && withoutPadding(committed) === withoutPadding(data);
}
