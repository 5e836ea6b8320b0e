// Fills in the response to a submission whose key is already used. The key record has only an offset, so the outcome
// of a duplicate transfer is read from the log, and the reason for a decline from the key index.
import { ArchiveUnavailableError } from '../../ports/archive.ts';
import { ReadQueue } from '../../ports/read-queue.ts';
import type { SubmitReply } from '../../ports/service.ts';
import type { Decline } from '../../vocabulary/accounts.ts';
import { defined } from '../../vocabulary/assert.ts';
import type { Committed, Refusal, SubmitResult } from '../../vocabulary/types.ts';
import type { PartitionContext } from '../background/context.ts';
import { type ArchiveWait, sharedWait, WAITING_MAX } from '../log/archive-fetches.ts';
import { type AccountHistory, UNAVAILABLE } from './account-history.ts';

/** The key is used, but this node cannot read its outcome now. The client must retry, and must not assume failure. */
const TRY_AGAIN: Refusal = { kind: 'refused', code: 'OVERLOADED', outcome: 'unknown' };

const COPY_BYTES_MAX = 16 * 1024;
/**
 * How long a duplicate waits for the archive. It then gets its receipt without the effects. Clients abandon a stream
 * after 2 s without a result.
 */
const ARCHIVE_WAIT_MS = 1_500;
/** The most concurrent reads of one stream. Serial reads of the log let consecutive duplicates share an entry. */
const STREAM_READS_MAX = { log: 1, archive: 8, declines: 32 };
/** The most archive reads of all streams. The others wait here, because the archive's queue refuses its excess. */
const ARCHIVE_READS_MAX = WAITING_MAX / 2;

type Source = keyof typeof STREAM_READS_MAX;

/** The stream of a request. Once it is closed, nothing limits its queued reads, so they are skipped. */
export interface ReplyStream {
  readonly closed: boolean;
}

export class AccountReplies {
  readonly #history: AccountHistory;
  readonly #context: Pick<PartitionContext, 'timers' | 'fatal'>;
  /** Each stream has its own queues, so that the retry of one payment does not wait behind a repeated bulk job. */
  readonly #queues = new WeakMap<ReplyStream, Partial<Record<Source, ReadQueue>>>();
  readonly #archiveReads = new ReadQueue(ARCHIVE_READS_MAX);

  constructor(history: AccountHistory, context: Pick<PartitionContext, 'timers' | 'fatal'>) {
    this.#history = history;
    this.#context = context;
  }

  /** Wraps the reply to a submission that was not appended. `hasOperations` is true if it has account operations. */
  completing(reply: SubmitReply, hasOperations: boolean, stream: ReplyStream): SubmitReply {
    return (position, result, isVoid) => {
      const completed = this.#complete(result, hasOperations, stream);
      if (completed === undefined) reply(position, result, isVoid);
      else completed.then((answer) => reply(position, answer, false)).catch(this.#context.fatal);
    };
  }

  #complete(result: SubmitResult, hasOperations: boolean, stream: ReplyStream): Promise<SubmitResult> | undefined {
    if (result.kind === 'refused')
      return result.code === 'VOID' ? this.#queue(stream, 'declines', () => this.#withDecline(result, hasOperations)) : undefined;
    if (result.kind !== 'committed' || !hasOperations) return undefined;
    // If the entry is compacted during the read, the next duplicate does not wait for the archive too.
    if (!this.#history.isArchived(result.offset))
      return this.#queue(stream, 'log', (onWait) => this.#withOutcome(result, { ms: ARCHIVE_WAIT_MS, purpose: 'receipt', onWait }));
    // The time in the queue counts toward the wait, so that the waits of many duplicates do not add up.
    const wait = sharedWait(this.#context.timers, ARCHIVE_WAIT_MS, 'receipt');
    const read = async () => (wait.ms > 0 && !stream.closed ? this.#withOutcome(result, wait) : result);
    return this.#queue(stream, 'archive', () => this.#archiveReads.run(read));
  }

  #queue(stream: ReplyStream, source: Source, read: (release: () => void) => Promise<SubmitResult>): Promise<SubmitResult> {
    const queues = this.#queues.get(stream) ?? {};
    this.#queues.set(stream, queues);
    queues[source] ??= new ReadQueue(STREAM_READS_MAX[source]);
    return queues[source].run<SubmitResult>((release) => (stream.closed ? TRY_AGAIN : read(release)));
  }

  async #withOutcome(result: Committed, wait: ArchiveWait): Promise<SubmitResult> {
    const logged = await this.#history.transactionAt(result.offset, wait).catch((error: unknown) => {
      // The transaction is committed. An error could lead the client to pay again under a new key.
      if (error instanceof ArchiveUnavailableError) return 'compacted' as const;
      throw error;
    });
    if (logged === UNAVAILABLE) return TRY_AGAIN;
    if (logged === 'compacted' || !logged.posted.hasEffects) return result;
    const { index, digest } = logged.entry;
    const { outcome } = logged.posted;
    // A subarray retains the whole entry until the response is sent, which is worthwhile only for a large outcome.
    return { ...result, entry: { index, digest }, accountOutcome: outcome.length > COPY_BYTES_MAX ? outcome : new Uint8Array(outcome) };
  }

  /** The ledger marks a VOID as `duplicate` if the void has the same content digest as this request. */
  async #withDecline({ duplicate, ...refusal }: Refusal, hasOperations: boolean): Promise<SubmitResult> {
    const offset = defined(refusal.offset, 'the offset of a void');
    const decline = await this.#history.declineAt(offset);
    if (decline === undefined) return refusal;
    if (decline === UNAVAILABLE) return TRY_AGAIN;
    if (duplicate === true) return declinedAt(offset, decline, true);
    // Clients up to version 0.1.0 treat KEY_REUSED as proof of a commit. They never send account operations.
    return { ...refusal, code: hasOperations ? 'KEY_REUSED' : 'VOID', decline };
  }
}

/** Wraps the reply to a submission that was logged as a decline. */
export function declining(reply: SubmitReply, decline: Decline): SubmitReply {
  return (position, result) => reply(position, result.kind === 'refused' ? result : declinedAt(result.offset, decline, false), false);
}

function declinedAt(offset: number, decline: Decline, duplicate: boolean): Refusal {
  return { kind: 'refused', code: 'DECLINED', outcome: 'none', offset, decline, duplicate };
}
