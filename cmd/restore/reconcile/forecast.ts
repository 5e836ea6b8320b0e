// Predicts which missing transactions the account rules will decline once others are excluded, so that one plan lists
// them all. It applies them in log order to a copy of the restored accounts. The leader still checks each replay.
import { type Accounts, LedgerlineError } from '@ledgerline/client';
import { type ByteString, textOf } from '#model/bytes.js';
import type { OutcomeHold } from '#model/outcome.js';
import type { WireAccountOperation } from '#protocol';
import { checkMovement, checkNotClosed, type MovedAccount } from '../../../consensus/accounts/movement-checks.ts';
import { declined } from '../../../consensus/accounts/rule-context.ts';
import type { Decline } from '../../../consensus/vocabulary/accounts.ts';
import { defined } from '../../../consensus/vocabulary/assert.ts';
import { type Change, isUnpaid, type LoggedTransaction } from '../source/logged-changes.ts';
import type { ReconcileContext } from './context.ts';
import type { Partition } from './partition.ts';
import { movementsOf } from './replay-items.ts';

const ACCOUNTS_PER_READ = 256;

type Account = { -readonly [Field in keyof MovedAccount]: MovedAccount[Field] };

export class Forecast {
  readonly #partition: Partition;
  /** `undefined` for an account that does not exist. */
  readonly #accounts = new Map<ByteString, Account | undefined>();
  /** What each hold reserves. */
  readonly #holds = new Map<ByteString, bigint>();
  /** The holds that no missing transaction places, and that the restored ledger does not have either. */
  readonly #unknownHolds = new Set<ByteString>();
  /** A wrong prediction would advise excluding a good payment, so it makes none once its copy may be inexact. */
  #isExact = true;

  constructor(partition: Partition) {
    this.#partition = partition;
  }

  /** Reads the accounts and holds that these transactions use. Call it before `add`. */
  async load(transactions: readonly LoggedTransaction[], { ledger, signal }: ReconcileContext): Promise<void> {
    const { old, restored } = this.#partition;
    const missing = transactions.filter((one) => !isUnpaid(one) && restored.underKeyOf(one) === undefined);
    if (!this.#isExact || missing.length === 0) return;
    const accounts = ledger.accounts({ partition: old.partition });
    try {
      await this.#loadAccounts(missing, accounts, signal);
      await this.#loadHolds(missing, accounts, signal);
    } catch (error) {
      if (!LedgerlineError.is(error) || (error.code !== 'NOT_FINALIZED' && error.code !== 'COMPACTED')) throw error;
      this.#isExact = false;
    }
  }

  /** Applies a missing transaction with the `changes` of its replay, unless it returns a decline. */
  add(transaction: LoggedTransaction, changes: readonly Change[] | undefined): Decline | undefined {
    // Without `changes`, only its service knows what it does.
    this.#isExact &&= changes !== undefined && !transaction.outcome.holds.some(({ id }) => this.#unknownHolds.has(id));
    if (!this.#isExact || changes === undefined) return undefined;
    const draft = new ForecastDraft(transaction, { accounts: this.#accounts, holds: this.#holds });
    const decline = draft.run(movementsOf(transaction, changes));
    if (decline !== undefined) return decline;
    for (const [id, account] of draft.accounts) this.#accounts.set(id, account);
    for (const [id, amount] of draft.holds) this.#holds.set(id, amount);
    return undefined;
  }

  async #loadAccounts(transactions: readonly LoggedTransaction[], accounts: Accounts, signal: AbortSignal): Promise<void> {
    const used = new Set(
      transactions.flatMap(({ outcome, changes }) => [...outcome.accounts.map(({ id }) => id), ...changes.flatMap(groupsOf)]),
    );
    const unknown = [...used].filter((id) => !this.#accounts.has(id));
    for (let at = 0; at < unknown.length; at += ACCOUNTS_PER_READ) {
      const ids = unknown.slice(at, at + ACCOUNTS_PER_READ);
      for (const [position, found] of (await accounts.get(ids.map(textOf), { signal })).entries()) {
        const id = defined(ids[position], 'an id');
        this.#accounts.set(id, found && { ...found, id, settings: found });
        // Another client has written since the restored log was indexed.
        if (found !== undefined && found.offset > this.#partition.restored.lastOffset) this.#isExact = false;
      }
    }
  }

  /** A hold that one of the missing transactions places reserves nothing until that one is added. */
  async #loadHolds(transactions: readonly LoggedTransaction[], accounts: Accounts, signal: AbortSignal): Promise<void> {
    for (const transaction of transactions.filter(({ outcome }) => outcome.holds.length > 0)) {
      for (const operation of movementsOf(transaction, transaction.changes)) {
        if (!('hold' in operation) || this.#holds.has(operation.hold)) continue;
        const found = operation.kind === 'hold' ? undefined : await accounts.getHold(textOf(operation.hold), { signal });
        if (found === undefined && operation.kind !== 'hold') this.#unknownHolds.add(operation.hold);
        this.#holds.set(operation.hold, found?.amount ?? 0n);
      }
    }
  }
}

/** The groups that the operation names. They must exist, but are not in the outcome. */
function groupsOf(operation: WireAccountOperation): readonly ByteString[] {
  return (operation.kind === 'open' || operation.kind === 'update' ? operation.budgetGroups : undefined) ?? [];
}

interface Base {
  readonly accounts: ReadonlyMap<ByteString, Account | undefined>;
  readonly holds: ReadonlyMap<ByteString, bigint>;
}

/** What one transaction changes. */
class ForecastDraft {
  readonly accounts = new Map<ByteString, Account>();
  readonly holds = new Map<ByteString, bigint>();
  readonly #transaction: LoggedTransaction;
  readonly #base: Base;
  #holdCount = 0;

  constructor(transaction: LoggedTransaction, base: Base) {
    this.#transaction = transaction;
    this.#base = base;
  }

  run(operations: readonly WireAccountOperation[]): Decline | undefined {
    for (const { id, createdWithAsset } of this.#transaction.outcome.accounts) {
      const account = this.#base.accounts.get(id);
      if (account !== undefined) this.accounts.set(id, { ...account });
      else if (createdWithAsset === '') return declined('UNKNOWN_ACCOUNT', id);
    }
    for (const operation of operations) {
      const unknown = groupsOf(operation).find((id) => (this.accounts.get(id) ?? this.#base.accounts.get(id)) === undefined);
      const decline = unknown === undefined ? this.#run(operation) : declined('UNKNOWN_ACCOUNT', unknown);
      if (decline !== undefined) return decline;
    }
    return undefined;
  }

  #run(operation: WireAccountOperation): Decline | undefined {
    if (operation.kind === 'open' && !this.accounts.has(operation.id)) {
      const { id, asset, min, max } = operation;
      this.accounts.set(id, {
        id,
        settings: { asset, min, max, status: 'open' },
        debits: 0n,
        credits: 0n,
        heldDebits: 0n,
        heldCredits: 0n,
      });
    } else if (operation.kind === 'update') {
      const account = this.#account(operation.id);
      const { settings } = account;
      const { min = settings.min, max = settings.max, status = settings.status } = operation;
      account.settings = { asset: settings.asset, min, max, status };
    } else if (operation.kind === 'leg') {
      const [from, to, { amount, force }] = [this.#account(operation.from), this.#account(operation.to), operation];
      const decline = amount === 0n ? undefined : checkMovement(from, to, amount, { force });
      from.debits += amount;
      to.credits += amount;
      return decline;
    } else if ('hold' in operation) {
      return this.#changeHold(operation, defined(this.#transaction.outcome.holds[this.#holdCount++], 'the hold of an operation'));
    }
    return undefined;
  }

  /** Only what exceeds the reservation is checked. */
  #changeHold(operation: WireAccountOperation, after: OutcomeHold): Decline | undefined {
    const accountAt = (position: number) => this.#account(defined(this.#transaction.outcome.accounts[position], 'an account').id);
    const [from, to] = [accountAt(after.from), accountAt(after.to)];
    const held = this.holds.get(after.id) ?? this.#base.holds.get(after.id) ?? 0n;
    const reserved = after.state === 'open' ? after.amount : 0n;
    const { amount: captured = 0n, excess } = operation.kind === 'capture' ? operation : {};
    const added = reserved + captured - held;
    const checkClosed = () => (operation.kind === 'capture' ? checkNotClosed(from, to) : undefined);
    const decline = added > 0n ? checkMovement(from, to, added, { force: excess === 'forced' }) : checkClosed();
    from.heldDebits += reserved - held;
    to.heldCredits += reserved - held;
    from.debits += captured;
    to.credits += captured;
    this.holds.set(after.id, reserved);
    return decline;
  }

  #account(id: ByteString): Account {
    return defined(this.accounts.get(id), 'an account of the outcome');
  }
}
