// The handle that `ledger.accounts()` returns. Each write becomes one transaction with account operations, and goes
// through `submit`. submit/account-input.ts validates the operations, and account-reader.ts serves the reads.

import { byOperation } from '../../protocol/account-operations.ts';
import type { WireAccountOperation } from '../../protocol/messages-accounts.ts';
import { TRANSFER_TYPE } from '../../protocol/transaction.ts';
import type { CallOptions, RetryInput, SubmitReceipt, TransactionInput } from '../api/api.ts';
import type { AnnotationOptions } from '../api/api-account-annotations.ts';
import type {
  AccountAdjust,
  AccountCapture,
  AccountClosePeriod,
  AccountGrantInput,
  AccountHoldInput,
  AccountKey,
  AccountOpen,
  AccountRelease,
  AccountReverse,
  AccountRevoke,
  AccountUpdate,
} from '../api/api-account-inputs.gen.ts';
import type { AccountReads } from '../api/api-account-reads.ts';
import type {
  AccountReceipt,
  Accounts,
  AccountsOptions,
  AccountTransferInput,
  AccountTransferResult,
  AccountTransferStatus,
} from '../api/api-accounts.ts';
import { invalid } from '../api/errors.ts';
import { type ClientContext, checkDeadline } from '../cluster/call-scope.ts';
import { checkAnnotations } from '../input/annotations.ts';
import { checkOptions, checkRecord, NO_OPTIONS, shown } from '../input/arguments.ts';
import { ACCOUNT_OPERATIONS, ANNOTATIONS } from '../input/copy-input.ts';
import { isKeyHandle } from '../input/keys.ts';
import { wildcardsInGrant } from '../input/literal-wildcards.ts';
import { refusedWrite } from '../input/refused-write.ts';
import { routed } from '../input/route.ts';
import { checkCommitBefore, checkPartition, checkType } from '../input/transaction-input.ts';
import type { LiteralNames } from '../read/literal-names.ts';
import { checkFields, openOperations, singleOperation, transferOperations } from '../submit/account-input.ts';
import { type CommitStatus, statusOf } from '../submit/receipts.ts';
import { OrderedSubmit } from '../submit/submit-in-order.ts';
import type { Submits, TransferOptions } from '../submit/submits.ts';
import { AccountReader } from './account-reader.ts';
import { defaultPartitionMethods } from './default-partition.ts';

/** The fields that every write takes in addition to those of its operation. Only postings take `effectiveAt`. */
interface WriteFields extends CallOptions, AnnotationOptions {
  readonly key?: AccountKey | undefined;
  readonly replaces?: TransactionInput['replaces'];
  readonly type?: string | undefined;
  readonly data?: string | Uint8Array | undefined;
  readonly payload?: unknown;
  readonly commitBefore?: TransactionInput['commitBefore'];
}

type TransferInput = AccountTransferInput & WriteFields;
type TransferList = readonly TransferInput[];

interface Write<Operation> {
  readonly name: string;
  /** The default type of its transactions. */
  readonly type: string;
  operations(input: Operation & WriteFields, partition: number): WireAccountOperation[];
}

const OPTION_FIELDS = ['deadlineMs', 'signal'];
const TRANSFER_OPTION_FIELDS = [...OPTION_FIELDS, 'receipts'];
const WRITE_FIELDS = ['key', 'type', 'data', 'payload', 'tags', 'commitBefore', 'replaces', ...OPTION_FIELDS];
const POSTING_FIELDS = [...WRITE_FIELDS, 'effectiveAt'];
const NO_DATA = new Uint8Array(0);

const TRANSFER: Write<AccountTransferInput> = {
  name: 'transfer',
  type: TRANSFER_TYPE,
  operations: (input) => transferOperations(input, POSTING_FIELDS),
};
/** The writes that have one operation. */
const WRITES = byOperation(({ defaultType, posts }, kind): Write<object> => {
  const others = posts ? POSTING_FIELDS : WRITE_FIELDS;
  return {
    name: kind,
    type: defaultType ?? '',
    operations: (input, partition) =>
      singleOperation(kind, input, { others, partition, key: kind === 'hold' ? checkKey(input.key, kind) : undefined }),
  };
});

/** By partition. All handles of a client use the same reader, so that their reads can share requests. */
export type AccountReaders = Map<number, AccountReader>;

/** What all handles of a client share. */
interface SharedParts {
  readonly submits: Submits;
  readonly readers: AccountReaders;
  readonly names: LiteralNames;
}

class LedgerAccounts implements AccountReads {
  readonly partition: number;
  readonly get: AccountReads['get'];
  readonly list: AccountReads['list'];
  readonly holds: AccountReads['holds'];
  readonly getHold: AccountReads['getHold'];
  readonly statement: AccountReads['statement'];
  readonly transaction: AccountReads['transaction'];
  readonly transactions: AccountReads['transactions'];
  readonly totals: AccountReads['totals'];
  readonly tree: AccountReads['tree'];
  readonly movements: AccountReads['movements'];
  readonly grants: AccountReads['grants'];
  readonly #context: ClientContext;
  readonly #submits: Submits;
  readonly #names: LiteralNames;

  constructor(context: ClientContext, partition: number, { submits, readers, names }: SharedParts) {
    this.partition = partition;
    this.#context = context;
    this.#submits = submits;
    this.#names = names;
    const reader = readers.get(partition) ?? new AccountReader(context, partition);
    readers.set(partition, reader);
    this.get = reader.get.bind(reader) as AccountReads['get'];
    this.list = reader.list.bind(reader) as AccountReads['list'];
    this.holds = reader.holds.bind(reader);
    this.getHold = reader.getHold.bind(reader);
    this.statement = reader.statement.bind(reader);
    this.transaction = reader.transaction.bind(reader);
    this.transactions = reader.transactions.bind(reader);
    this.totals = reader.totals.bind(reader);
    this.tree = reader.tree.bind(reader);
    this.movements = reader.movements.bind(reader);
    this.grants = reader.grants.bind(reader);
  }

  /** An array cannot carry the other fields of a write, so `options` also accepts them. */
  open(accounts: AccountOpen | readonly AccountOpen[], options: WriteFields = NO_OPTIONS): Promise<AccountReceipt> {
    let fields = options;
    try {
      checkFields(options, 'the options', WRITE_FIELDS);
      if (!Array.isArray(accounts)) {
        const given = checkRecord(accounts, 'open') as WriteFields;
        if (given.replaces !== undefined && options.replaces !== undefined) throw invalid('open: `replaces` is given twice');
        fields = Object.fromEntries(WRITE_FIELDS.map((name) => [name, Reflect.get(options, name) ?? Reflect.get(given, name)]));
      }
      const transaction = this.#transaction(WRITES.open, fields, openOperations(accounts, WRITE_FIELDS));
      return this.#submits.submit(transaction, callOptions(fields, NO_OPTIONS)) as Promise<AccountReceipt>;
    } catch (error) {
      return Promise.reject(this.#unsent(error, fields));
    }
  }

  update(input: AccountUpdate & WriteFields, options?: CallOptions): Promise<AccountReceipt> {
    return this.#write(WRITES.update, input, options);
  }

  transfer(input: TransferInput, options: CallOptions & { readonly receipts: false }): Promise<CommitStatus>;
  transfer(input: TransferInput, options?: TransferOptions): Promise<AccountReceipt>;
  transfer(input: TransferInput, options?: TransferOptions): Promise<SubmitReceipt | CommitStatus> {
    try {
      const checked = options === undefined ? NO_OPTIONS : checkTransferOptions(options, 'transfer');
      const result = this.#submits.maybeSubmitTransfer(input, this.partition, checked);
      if (result !== undefined) return result;
    } catch {
      // Nothing was queued. The general path reports the error.
    }
    try {
      const transaction = this.#keyedTransaction(TRANSFER, input);
      const checked = options === undefined ? NO_OPTIONS : checkTransferOptions(options, 'transfer');
      const receipt = this.#submits.submitPrepared(this.#submits.prepareOwn(transaction), callOptions(input, checked));
      return options?.receipts === false ? receipt.then(statusOf) : receipt;
    } catch (error) {
      return Promise.reject(this.#unsent(error, input));
    }
  }

  hold(input: AccountHoldInput & WriteFields, options?: CallOptions): Promise<AccountReceipt> {
    return this.#write(WRITES.hold, input, options);
  }

  adjust(input: AccountAdjust & WriteFields, options?: CallOptions): Promise<AccountReceipt> {
    return this.#write(WRITES.adjust, input, options);
  }

  capture(input: AccountCapture & WriteFields, options?: CallOptions): Promise<AccountReceipt> {
    return this.#write(WRITES.capture, input, options);
  }

  release(input: AccountRelease & WriteFields, options?: CallOptions): Promise<AccountReceipt> {
    return this.#write(WRITES.release, input, options);
  }

  reverse(input: AccountReverse & WriteFields, options?: CallOptions): Promise<AccountReceipt> {
    return this.#write(WRITES.reverse, input, options);
  }

  closePeriod(input: AccountClosePeriod & WriteFields, options?: CallOptions): Promise<AccountReceipt> {
    return this.#write(WRITES.closePeriod, input, options);
  }

  async grant(input: AccountGrantInput & WriteFields, options: CallOptions = NO_OPTIONS): Promise<AccountReceipt> {
    try {
      // Only a valid grant can be searched for wildcards.
      this.#keyedTransaction(WRITES.grant, input);
      const { partition } = this;
      const wildcards = wildcardsInGrant(input);
      // Any other grant is queued without a wait, so that it keeps its place among the caller's writes.
      const problem =
        wildcards.length === 0 ? undefined : await this.#names.findProblem(wildcards, { ...callOptions(input, options), partition });
      if (problem !== undefined) throw refusedWrite(problem, 'correct the grant');
    } catch (error) {
      throw this.#unsent(error, input);
    }
    return this.#write(WRITES.grant, input, options);
  }

  revoke(input: AccountRevoke & WriteFields, options?: CallOptions): Promise<AccountReceipt> {
    return this.#write(WRITES.revoke, input, options);
  }

  transferMany(list: TransferList, options: CallOptions & { readonly receipts: false }): Promise<AccountTransferStatus[]>;
  transferMany(list: TransferList, options?: TransferOptions): Promise<AccountTransferResult[]>;
  async transferMany(
    list: TransferList,
    options: TransferOptions = NO_OPTIONS,
  ): Promise<(AccountTransferResult | AccountTransferStatus)[]> {
    if (!Array.isArray(list)) throw invalid(`transferMany: expected a list of transfers, found ${shown(list)}`);
    const shared = checkTransferOptions(options, 'transferMany');
    const { receipts = true } = shared;
    // A getter of an item could modify the list.
    const items = [...list];
    const ordered = new OrderedSubmit(this.#submits, this.#context, { partition: this.partition, length: items.length, receipts });
    for (let position = 0; position < items.length; position++) this.#addItem(ordered, position, items[position], shared);
    return ordered.run() as Promise<AccountTransferResult[]>;
  }

  /** `options` are already validated. */
  #addItem(ordered: OrderedSubmit, position: number, input: TransferInput, options: CallOptions): void {
    try {
      if (ordered.maybeAddTransfer(position, input, options)) return;
      if (input?.replaces !== undefined) throw invalid('transferMany: a batch does not support `replaces`: use `transfer`');
      const prepared = this.#submits.prepareOwn(this.#keyedTransaction(TRANSFER, input));
      const own = callOptions(input, options);
      ordered.add(position, prepared, own === options ? own : checkTransferOptions(own, 'transferMany'));
    } catch (error) {
      ordered.addInvalid(position, input?.key, error);
    }
  }

  #write<Operation extends object>(write: Write<Operation>, input: Operation & WriteFields, options = NO_OPTIONS): Promise<AccountReceipt> {
    try {
      const transaction = this.#keyedTransaction(write, input);
      if (options !== NO_OPTIONS) checkFields(options, 'the options', OPTION_FIELDS);
      return this.#submits.submitPrepared(this.#submits.prepareOwn(transaction), callOptions(input, options)) as Promise<AccountReceipt>;
    } catch (error) {
      return Promise.reject(this.#unsent(error, input));
    }
  }

  #keyedTransaction<Operation extends object>(write: Write<Operation>, input: Operation & WriteFields): TransactionInput | RetryInput {
    const operations = write.operations(checkRecord(input, write.name), this.partition);
    checkKey(input.key, write.name);
    return this.#transaction(write, input, operations);
  }

  #transaction(
    write: Pick<Write<object>, 'name' | 'type'>,
    fields: WriteFields,
    operations: WireAccountOperation[],
  ): TransactionInput | RetryInput {
    const { key, replaces, type = write.type, data, payload, commitBefore } = fields;
    if (type !== write.type) checkType(type);
    const hasSchema = this.#context.payloads.has(type);
    if (payload !== undefined && !hasSchema)
      throw invalid(
        `${write.name}: the type ${type} has no schema for \`payload\`: pass one in \`connect(url, { types })\`, or use \`data\``,
      );
    const { partition } = this;
    const transaction = {
      type,
      partition,
      key,
      replaces,
      commitBefore: commitBefore === undefined ? undefined : checkCommitBefore(commitBefore),
      data: data === undefined && !hasSchema ? NO_DATA : data,
      [ACCOUNT_OPERATIONS]: operations,
      [ANNOTATIONS]: checkAnnotations(fields, write.name),
    };
    return (hasSchema ? { ...transaction, payload } : transaction) as TransactionInput | RetryInput;
  }

  #unsent(error: unknown, input: WriteFields | undefined): unknown {
    return this.#submits.unsent(error, { key: input?.key, partition: this.partition });
  }
}

/** The result of `ledger.accounts`. Throws INVALID or UNKNOWN_PARTITION. */
export function selectAccounts(context: ClientContext, shared: SharedParts, options: AccountsOptions): Accounts {
  const { partitions } = context.cluster;
  const chosen = routed(checkFields(options, 'accounts', ['partition', 'route']), partitions);
  const accountsOf = (partition: number): Accounts => new LedgerAccounts(context, partition, shared);
  const accounts = accountsOf(checkPartition(chosen, partitions));
  if (chosen !== undefined || partitions === 1) return accounts;
  const methods = defaultPartitionMethods({
    partitions: [accountsOf(1), ...Array.from({ length: partitions - 1 }, (_, at) => accountsOf(at + 2))],
    async deferWrite(key, prepare, write) {
      await prepare().catch((error: unknown) => {
        throw shared.submits.unsent(error, { key, partition: 1 });
      });
      return write();
    },
  });
  return Object.assign(accounts, methods);
}

/**
 * Requires a named idempotency key. The leader does not compare the content of requests that share a generated key, so
 * it would report a different request as a duplicate.
 */
function checkKey(key: AccountKey | undefined, what: string): AccountKey {
  if (key === undefined) throw invalid(`${what}: \`key\` is missing: every payment needs an idempotency key, so that it can be retried`);
  if (isKeyHandle(key) && 'generated' in key)
    throw invalid(`${what}: \`key\` is a generated key, which belongs to another call: pass an idempotency key of your own`);
  return key;
}

function callOptions(input: CallOptions, options: CallOptions): CallOptions {
  if (input.deadlineMs === undefined && input.signal === undefined) return options;
  return { deadlineMs: options.deadlineMs ?? input.deadlineMs, signal: options.signal ?? input.signal };
}

/** Validates the options, and returns a copy. */
function checkTransferOptions(options: TransferOptions, what: string): TransferOptions {
  const { deadlineMs, signal, receipts } = checkFields(options, 'the options', TRANSFER_OPTION_FIELDS);
  if (signal !== undefined) checkOptions({ signal });
  if (deadlineMs !== undefined) checkDeadline(deadlineMs);
  if (receipts !== undefined && typeof receipts !== 'boolean')
    throw invalid(`${what}: \`receipts\` is ${shown(receipts)}: expected true or false`);
  return { deadlineMs, signal, receipts };
}
