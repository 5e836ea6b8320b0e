// Payments between accounts of different partitions, as a saga of three transactions: the debit, which stores a record
// of the pending payment; the credit, or a void of its key; and the removal of the record, which refunds a payment that
// was not credited. Every step is idempotent, so any instance that finds the record can complete the payment.

import type { CallOptions, KeyInput, LookupAnswer, LookupOptions, PartitionOptions, ResolveAnswer, SubmitReceipt } from '../api/api.ts';
import type { Decision, TransactOptions, TransactResult } from '../api/api-transact.ts';
import type { Payment, PaymentResult, Transfers, TransfersOptions } from '../api/api-transfers.ts';
import { invalid, LedgerlineError } from '../api/errors.ts';
import { checkRecord, shown } from '../input/arguments.ts';
import { checkOptionNames } from '../input/unknown-options.ts';
import { encodeJson } from '../payload/json.ts';
import { transactionId } from '../read/committed-transaction.ts';
import type { LedgerReader } from '../read/ledger-reader.ts';
import { checkPayment, isRouted, optionalFieldsOf, requiredFieldsOf } from './payment.ts';
import { PaymentRecovery } from './payment-recovery.ts';

const NAME = /^[a-z0-9_]{1,40}$/;
/**
 * The stored result of a debit whose request covers every field of the payment. Version 0.1 stored `debited`, and
 * hashed only the required fields. It treats any result except `declined` as a debit.
 */
const DEBITED = 'debited.v2';

/** The client methods that the saga uses. */
export interface TransferLedger extends Pick<LedgerReader, 'state' | 'partitions'> {
  partitionOf(name: string | Uint8Array): number;
  lookup(key: string | KeyInput, options?: LookupOptions): Promise<LookupAnswer>;
  resolve(key: string | KeyInput, options?: PartitionOptions): Promise<ResolveAnswer>;
  transact<T>(options: TransactOptions, decide: (decision: Decision) => T | Promise<T>): Promise<TransactResult<T>>;
}

/** Thrown when `debit` or `credit` refuses a posting. */
class Refused extends Error {}

/**
 * Whether `transact` failed because the posting was refused. If an earlier call under its key is in doubt, the refusal
 * is the `cause` of an error with an unknown outcome. Resolving the key then determines which call took effect.
 */
function isRefused(error: unknown): boolean {
  return error instanceof Refused || (LedgerlineError.is(error) && error.cause instanceof Refused);
}

/** Whether the key was used with other content. */
function isKeyReused(error: unknown): boolean {
  return LedgerlineError.is(error) && error.code === 'KEY_REUSED' && error.duplicate !== true;
}

/** For a client without recovery, whose next payment must not overtake this one. */
function incompleteError(cause: unknown, key: KeyInput): unknown {
  if (!LedgerlineError.is(cause) && !isRefused(cause)) return cause;
  const { code, message } = LedgerlineError.is(cause) ? cause : ({ code: 'WOULD_DECLINE', message: 'its return was refused' } as const);
  const unknownHint = 'resubmit the transactions that preceded it, then call `pay` again with the same payment';
  return new LedgerlineError(code, `the sender is debited, but the payment is incomplete: ${message}`, {
    outcome: 'unknown',
    key,
    unknownHint,
    cause,
  });
}

/** Returns the options for the next step of a call, with the time that remains until its deadline. */
type RemainingOptions = () => CallOptions;

interface Debit {
  /** The payment as it was debited. */
  readonly payment: Payment;
  readonly receipt: SubmitReceipt;
}

export class LedgerTransfers implements Transfers {
  readonly #ledger: TransferLedger;
  readonly #options: TransfersOptions;
  readonly #deadlineMs: number;
  /** Such a client only repeats the payments that it is given, in their original order, so it runs no recovery. */
  readonly #isReconciling: boolean;
  readonly #recovery: PaymentRecovery | undefined;
  /** The state keys of pending payments start with this. */
  readonly #prefix: string;
  /** Omitted fields that a warning has already reported. */
  readonly #omittedFields = new Set<string>();
  /** The record keys of the payments that this instance is processing. Recovery skips them. */
  readonly #own = new Set<string>();

  /**
   * Throws INVALID. `deadlineMs` is the client's default deadline, and `scanMs` the interval between recovery scans.
   */
  constructor(
    ledger: TransferLedger,
    options: TransfersOptions,
    client: { readonly deadlineMs: number; readonly scanMs?: number; readonly isReconciling?: boolean | undefined },
  ) {
    const { name, debit, credit, onStuck } = checkOptionNames('transfers', checkRecord(options, 'the options'));
    if (name !== undefined && !(typeof name === 'string' && NAME.test(name)))
      throw invalid(`name: expected 1 to 40 characters of [a-z0-9_], found ${shown(name)}`);
    for (const [field, post] of Object.entries({ debit, credit, onStuck: onStuck ?? credit }))
      if (typeof post !== 'function') throw invalid(`${field}: expected a function, found ${shown(post)}`);
    this.#ledger = ledger;
    this.#options = { name, debit, credit, onStuck };
    this.#prefix = name === undefined ? 'ledgerline/transfer' : `ledgerline/transfer-${name}`;
    this.#deadlineMs = client.deadlineMs;
    this.#isReconciling = client.isReconciling === true;
    const complete = async (payment: Payment): Promise<void> => {
      await this.#complete(payment, this.#limits({}));
    };
    const isOwn = (record: string): boolean => this.#own.has(record);
    // In byte order, `.` and `/` directly precede `0`, so one range holds both kinds of record and none of another
    // saga.
    const range = { from: `${this.#prefix}.routed/`, to: `${this.#prefix}0` };
    const isRecord = (key: string): boolean => key.startsWith(range.from) || key.startsWith(`${this.#prefix}/`);
    if (this.#isReconciling) return;
    this.#recovery = new PaymentRecovery({ ledger, range, isRecord, isOwn, complete, onStuck, scanMs: client.scanMs });
  }

  async pay(payment: Payment, options: CallOptions = {}): Promise<PaymentResult> {
    const requested = checkPayment(payment, (field, reason) => this.#warnOmitted(field, reason));
    const limits = this.#limits(checkOptionNames('transfers.pay', options));
    const record = this.#recordOf(requested);
    this.#own.add(record);
    try {
      const debited = await this.#maybeDebit(requested, limits);
      if (debited === undefined) return 'declined';
      // The sender is already debited. If the rest fails, recovery completes the payment or reports it as stuck.
      return await this.#resume(debited, limits).catch((cause: unknown) => {
        if (this.#isReconciling) throw incompleteError(cause, debited.receipt.key);
        return 'under way' as const;
      });
    } finally {
      this.#own.delete(record);
    }
  }

  async close(): Promise<void> {
    await this.#recovery?.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #limits({ deadlineMs = this.#deadlineMs, signal }: CallOptions): RemainingOptions {
    const end = performance.now() + deadlineMs;
    return () => ({ deadlineMs: Math.max(1, Math.ceil(end - performance.now())), signal });
  }

  #warnOmitted(field: string, reason: string): void {
    if (this.#omittedFields.has(field)) return;
    this.#omittedFields.add(field);
    process.emitWarning(`pay: the field \`${field}\` is not stored, and \`debit\` and \`credit\` do not receive it: ${reason}`, {
      type: 'LedgerlineWarning',
    });
  }

  async #resume({ payment, receipt }: Debit, limits: RemainingOptions): Promise<'paid' | 'returned'> {
    const isReturned = receipt.duplicate && (await this.#ledger.lookup(this.#returnKeyOf(payment), limits())).kind !== 'not-yet';
    return isReturned ? 'returned' : this.#complete(payment, limits);
  }

  /** Returns `undefined` if the debit is declined. */
  async #maybeDebit(requested: Payment, limits: RemainingOptions): Promise<Debit | undefined> {
    let payment = requested;
    const { value, receipt } = await this.#debit(payment, limits).catch(async (error: unknown) => {
      if (!isKeyReused(error) || optionalFieldsOf(requested) === undefined) throw error;
      // Version 0.1 may have made this payment. It debited without the optional fields, so the credit omits them too.
      payment = requiredFieldsOf(requested);
      const first = await this.#decline(payment, limits);
      if (first.value === DEBITED) throw error;
      return first;
    });
    if (receipt?.durable === false) await this.#checkCommitted(receipt.key, limits);
    return value === 'declined' || receipt === undefined ? undefined : { payment, receipt };
  }

  /** Debits the sender and stores the record of the pending payment, or records a decline. */
  async #debit(payment: Payment, limits: RemainingOptions): Promise<TransactResult<string>> {
    try {
      return await this.#ledger.transact({ ...this.#debitOptions(payment), ...limits() }, async (decision) => {
        await accepted(decision, () =>
          this.#options.debit(decision, { ...structuredClone(payment), account: payment.from, isReturn: false }),
        );
        decision.put(this.#recordOf(payment), encodeJson(payment));
        return DEBITED;
      });
    } catch (error) {
      if (!isRefused(error)) throw error;
      return this.#decline(payment, limits);
    }
  }

  /** Stores `declined` under the payment's key, or returns the result that is already stored there. */
  #decline(payment: Payment, limits: RemainingOptions): Promise<TransactResult<string>> {
    return this.#ledger.transact({ ...this.#debitOptions(payment), ...limits() }, () => 'declined');
  }

  #debitOptions(payment: Payment): TransactOptions {
    // The optional fields are nested, so that one called `name` stays part of the request.
    const request = { ...this.#requestOf(requiredFieldsOf(payment)), optional: optionalFieldsOf(payment) };
    return { type: 'transfer.debit', partition: this.#senderPartition(payment), key: payment.key, request };
  }

  /**
   * With `acknowledge: received`, a crash can lose the debit or its decline. It must be committed before the receiver
   * is credited, and before the caller gets a result that a retry might not reproduce.
   */
  async #checkCommitted(key: KeyInput, limits: RemainingOptions): Promise<void> {
    const settled = await this.#ledger.resolve(key, limits()).catch((cause: unknown) => {
      const code = LedgerlineError.is(cause) ? cause.code : 'DEADLINE';
      const unknownHint = 'the sender may have been debited: call `pay` again with the same payment';
      throw new LedgerlineError(code, 'could not determine whether the debit is committed', {
        outcome: 'unknown',
        key,
        unknownHint,
        cause,
      });
    });
    if (settled.kind === 'void' && !settled.isRefused)
      throw new LedgerlineError('VOID', 'the result was lost in a crash: nothing was paid', { key });
  }

  /** Runs the steps after the debit. Safe to run repeatedly and concurrently. */
  async #complete(payment: Payment, limits: RemainingOptions): Promise<'paid' | 'returned'> {
    const record = this.#recordOf(payment);
    const partition = this.#senderPartition(payment);
    if (await this.#maybeCredit(payment, limits)) {
      await this.#ledger.transact({ type: 'transfer.end', partition, ...limits() }, async (decision) => {
        if ((await decision.get(record)) !== undefined) decision.delete(record);
      });
      return 'paid';
    }
    // The key permanently records the refund, even after a restore in which the receiver's partition lost the refusal.
    const { named: key } = this.#returnKeyOf(payment);
    await this.#ledger.transact({ type: 'transfer.return', partition, key, ...limits() }, async (decision) => {
      await accepted(decision, () =>
        this.#options.credit(decision, { ...structuredClone(payment), account: payment.from, isReturn: true }),
      );
      decision.delete(record);
    });
    return 'returned';
  }

  /** Returns false if the receiver was not credited, and never will be under this key. */
  async #maybeCredit(payment: Payment, limits: RemainingOptions): Promise<boolean> {
    const { to, toRoute = to } = payment;
    const key = { named: `credit-${this.#idOf(payment)}`, partition: this.#ledger.partitionOf(toRoute) };
    const credit = (request: Payment, decide: (decision: Decision) => Promise<void>): Promise<TransactResult<void>> =>
      this.#ledger.transact(
        { type: 'transfer.credit', partition: key.partition, key: key.named, request: this.#requestOf(request), ...limits() },
        decide,
      );
    try {
      const { receipt } = await credit(payment, (decision) =>
        accepted(decision, () => this.#options.credit(decision, { ...structuredClone(payment), account: to, isReturn: false })),
      ).catch((error: unknown) => {
        if (!isKeyReused(error) || optionalFieldsOf(payment) === undefined) throw error;
        // Version 0.1 may have made a credit whose debit was lost in a restore. This only reads the stored result.
        return credit(requiredFieldsOf(payment), () => Promise.reject(error));
      });
      if (receipt?.durable === true) return true;
    } catch (error) {
      // The stored result was compacted, or the credit was refused earlier.
      const isSettled = LedgerlineError.is(error) && (error.code === 'COMPACTED' || error.code === 'VOID');
      if (!isSettled && !isRefused(error)) throw error;
      if (!isSettled && this.#isReconciling) await this.#checkDecided(key, limits);
    }
    // Another instance may have decided differently. Resolving the key yields its single, final outcome.
    const settled = await this.#ledger.resolve(key, limits());
    return settled.kind === 'committed' || settled.isRefused === true;
  }

  /** The credit may have succeeded before the restore, and a void of its key would return that payment. */
  async #checkDecided(key: KeyInput, limits: RemainingOptions): Promise<void> {
    if ((await this.#ledger.lookup(key, { ...limits(), linearizable: true })).kind !== 'not-yet') return;
    const decision = `if the payment was returned before the restore, resolve the key ${JSON.stringify(key)}`;
    throw new LedgerlineError('WOULD_DECLINE', `\`credit\` has refused it, which a client with \`reconcile\` does not record; ${decision}`);
  }

  /** Includes the saga's name, so that identical payments of different sagas are different requests. */
  #requestOf(payment: Payment): object {
    const { name } = this.#options;
    return name === undefined ? payment : { ...payment, name };
  }

  #returnKeyOf(payment: Payment): { readonly named: string; readonly partition: number } {
    return { named: `return-${this.#idOf(payment)}`, partition: this.#senderPartition(payment) };
  }

  #senderPartition({ from, fromRoute = from }: Payment): number {
    return this.#ledger.partitionOf(fromRoute);
  }

  #idOf(payment: Payment): string {
    return transactionId({ named: payment.key, partition: this.#senderPartition(payment) });
  }

  /** A routed payment has its own prefix: version 0.1 would ignore the routes and credit another partition. */
  #recordOf(payment: Payment): string {
    return `${this.#prefix}${isRouted(payment) ? '.routed' : ''}/${this.#idOf(payment)}`;
  }
}

/**
 * Rejects with Refused, so that nothing is written, unless `post` returns true. Here `decision.refuse` means the same
 * as returning false. Its usual effect, to commit a result, would look like a completed debit or credit.
 */
async function accepted(decision: Decision, post: () => boolean | Promise<boolean>): Promise<void> {
  let isRefusal = false;
  const refuse = (): never => {
    isRefusal = true;
    throw new Refused('the posting was refused');
  };
  Object.assign(decision, { refuse });
  let isAccepted: unknown;
  try {
    isAccepted = await post();
  } catch (error) {
    if (!isRefusal) throw error;
  }
  if (isRefusal) isAccepted = false;
  if (typeof isAccepted !== 'boolean') throw invalid(`\`debit\` and \`credit\` return true or false, not ${shown(isAccepted)}`);
  if (!isAccepted) throw new Refused('the posting was refused');
}
