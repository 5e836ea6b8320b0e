// Sends the records of an import in the order of the file, with a limited number under way. Stops at the first failure,
// and waits for everything that was sent.
import { type CommittedTransaction, LedgerlineError, type SubmitReceipt, type TransactionInput } from '@ledgerline/client';
import type { ClientContext } from '../shared/context.ts';
import { CommandError, describeError, EXIT } from '../shared/exit.ts';
import { earlierKeys, KeyClaims } from './earlier-keys.ts';
import { withoutPadding } from './import-key.ts';
import { type ImportPlan, transactionOf } from './import-plan.ts';
import type { BadLine, ImportLine, ImportRecord } from './import-records.ts';
import type { RowCounts } from './import-survey.ts';

/**
 * If the size of a line comes this close to the limits of the cluster, the line is sent alone. If it is refused,
 * nothing after it was sent.
 */
const ALONE_SHARE = 1 / 16;
/** With `--skip-bad` at most so many bad lines are named one by one. */
const NAMED_BAD_LINES_MAX = 20;

export interface ImportTotals {
  submitted: number;
  committed: number;
  duplicates: number;
  /** How many of the two above were not durable yet when they were acknowledged. */
  notDurable: number;
  bad: number;
  /** Totals and balances, which are not committed. With `--skip-bad` they count as `bad` instead. */
  summaries: number;
}

interface ImporterWorld {
  readonly client: ClientContext;
  readonly totals: ImportTotals;
  /** For messages. */
  readonly file: string;
  /** Of rows that come again. */
  readonly counts: RowCounts;
  /** The committed offset of the partition when the import began. */
  readonly committedBefore: number;
}

/** One run over the file: sends in order, stops at the first failure, and waits for all that was sent. */
export class Importer {
  readonly #plan: ImportPlan;
  readonly #world: ImporterWorld;
  readonly #claims: KeyClaims;
  readonly #underWay = new Set<Promise<void>>();
  readonly #keysUnderWay = new Set<string>();
  /**
   * Replies come in any order. The failure that counts is that of the lowest line with an unknown outcome, since a
   * script must not miss it. If there is none: that of the lowest line.
   */
  #failure: { readonly line: number; readonly error: CommandError } | undefined;
  #firstSummary: string | undefined;

  constructor(plan: ImportPlan, world: ImporterWorld) {
    this.#plan = plan;
    this.#world = world;
    this.#claims = new KeyClaims(plan, world.counts);
  }

  async run(records: AsyncIterable<readonly ImportLine[]>): Promise<void> {
    try {
      for await (const items of records) {
        const { client, counts, committedBefore } = this.#world;
        const earlier = await earlierKeys(items, {
          ledger: client.ledger,
          signal: client.signal,
          plan: this.#plan,
          counts,
          committedBefore,
        });
        for (const item of items) {
          if (this.#failure !== undefined) break;
          this.#world.client.signal.throwIfAborted();
          if (item.kind === 'record') await this.#handleRecord(item, earlier.get(item));
          else if (item.isSummary && !this.#plan.skipBad) this.#handleSummary(item);
          else this.#handleBad(item.line, item);
        }
        if (this.#failure !== undefined) break;
      }
    } finally {
      // Even if the rest of the file could not be read, everything that was sent is counted.
      while (this.#underWay.size > 0) await Promise.all(this.#underWay);
    }
    if (this.#failure !== undefined) throw this.#failure.error;
    if (this.#firstSummary !== undefined && !this.#plan.skipSummaries) {
      const hint =
        'all other rows are committed. Confirm with --summary-rows skip, or import such rows as payments with --summary-rows keep';
      throw new CommandError(this.#firstSummary, { exit: EXIT.failed, code: 'BAD_LINE', hint });
    }
  }

  #handleSummary({ line, reason }: BadLine): void {
    const { totals, client, file } = this.#world;
    const message = `${file}: line ${line}: ${reason}`;
    this.#firstSummary ??= message;
    totals.summaries++;
    if (totals.summaries <= NAMED_BAD_LINES_MAX) client.render.note(`skipped ${message}`);
    if (totals.summaries === NAMED_BAD_LINES_MAX) client.render.note('further summary rows are only counted');
  }

  /** `earlierKey`: an earlier import committed the record under this key. */
  async #handleRecord(item: ImportRecord, earlierKey: string | undefined): Promise<void> {
    let input: TransactionInput;
    try {
      input = transactionOf(item, this.#plan, this.#world.counts.of(item));
      input = { ...input, key: this.#claims.claim(item, { own: String(input.key), earlier: earlierKey }) };
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      this.#handleBad(item.line, { reason: error.message });
      return;
    }
    const key = String(input.key);
    const { transactionBytesMax, locksMax } = this.#world.client.ledger.limits;
    const isNearLimits = item.data.length > transactionBytesMax * ALONE_SHARE || (input.locks?.length ?? 0) > locksMax * ALONE_SHARE;
    const alone = isNearLimits || this.#keysUnderWay.has(key);
    while (this.#underWay.size >= (alone ? 1 : this.#plan.window)) await Promise.race(this.#underWay);
    if (this.#failure !== undefined) return;
    this.#keysUnderWay.add(key);
    const sent: Promise<void> = this.#send(item.line, input).finally(() => {
      this.#underWay.delete(sent);
      this.#keysUnderWay.delete(key);
    });
    this.#underWay.add(sent);
    if (alone) await sent;
  }

  /** Never rejects: a failure is kept for `run`. */
  async #send(line: number, input: TransactionInput): Promise<void> {
    const { totals } = this.#world;
    totals.submitted++;
    try {
      const receipt = await this.#submit(input);
      // If an answer is lost, the same transaction is sent again. So a repeat counts as a duplicate only if it was
      // committed before this import.
      if (receipt.duplicate && receipt.offset <= this.#world.committedBefore) totals.duplicates++;
      else totals.committed++;
      if (!receipt.durable) totals.notDurable++;
    } catch (error) {
      this.#handleRefusal(line, error);
    }
  }

  /** A transaction that differs from the committed one only in white space around its values is a duplicate. */
  async #submit(input: TransactionInput): Promise<Pick<SubmitReceipt, 'offset' | 'duplicate' | 'durable'>> {
    const { ledger, signal } = this.#world.client;
    try {
      return await ledger.submit(input, { signal });
    } catch (error) {
      if (!LedgerlineError.is(error) || error.code !== 'KEY_REUSED' || error.offset === undefined) throw error;
      // If the committed transaction cannot be read or is not JSON, the conflict stands.
      const isSame = await ledger
        .get(error.offset, { partition: this.#plan.partition, signal })
        .then((first) => first !== undefined && isSameButPadding(input, first))
        .catch(() => false);
      if (!isSame) throw error;
      return { offset: error.offset, duplicate: true, durable: true };
    }
  }

  #handleRefusal(line: number, error: unknown): void {
    const report = describeError(error);
    const isLinesFault = ['TOO_LARGE', 'TOO_MANY_LOCKS', 'KEY_REUSED', 'VOID', 'INVALID'].includes(report.code);
    if (isLinesFault) {
      // It may be the same payment, written in another way. With another key it would be added twice.
      const advice = report.code === 'KEY_REUSED' ? ` (${report.hint})` : '';
      this.#handleBad(line, { reason: `${report.code}: ${report.message}${advice}` });
      return;
    }
    this.#fail(
      line,
      new CommandError(`line ${line}: ${report.message}`, {
        exit: report.exit,
        code: report.code,
        hint: 'run the same command again: what is committed already is recognised by its key and added once',
        cause: error,
      }),
    );
  }

  #handleBad(line: number, { reason, isLast }: { readonly reason: string; readonly isLast?: true }): void {
    const { totals, client } = this.#world;
    totals.bad++;
    const message = `${this.#world.file}: line ${line}: ${reason}`;
    if (this.#plan.skipBad && isLast === undefined) {
      if (totals.bad <= NAMED_BAD_LINES_MAX) client.render.note(`skipped ${message}`);
      if (totals.bad === NAMED_BAD_LINES_MAX) client.render.note('further bad lines are only counted');
      return;
    }
    const hint =
      isLast === undefined
        ? 'correct the line and run the same command again, or pass over such lines with --skip-bad'
        : 'correct the line and run the same command again: nothing after it could be read';
    this.#fail(line, new CommandError(message, { exit: EXIT.failed, code: 'BAD_LINE', hint }));
  }

  #fail(line: number, error: CommandError): void {
    const before = this.#failure;
    const isUnknown = error.exit === EXIT.outcomeUnknown;
    const isFirst = before === undefined || (isUnknown === (before.error.exit === EXIT.outcomeUnknown) ? line < before.line : isUnknown);
    if (isFirst) this.#failure = { line, error };
  }
}

function isSameButPadding({ type, header, data }: TransactionInput, first: CommittedTransaction): boolean {
  if (typeof data !== 'string' || type !== first.type || header !== first.header) return false;
  const committed = Buffer.from(first.data).toString();
  // Identical data was refused for another difference, such as its locks.
  return committed !== data && withoutPadding(committed) === withoutPadding(data);
}
