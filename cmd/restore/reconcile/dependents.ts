// Finds the transactions that a replay must not commit, because their logged effects may rest on one that is excluded
// or differs. docs/internals/restores.md defines them.
import { transactionId } from '@ledgerline/client/internal';
import { latin1 } from '#protocol';
import type { LoggedTransaction } from '../source/logged-changes.ts';
import { keyText } from './keys.ts';
import type { Partition } from './partition.ts';
import { originalsOf } from './replay-items.ts';

/** The key of a saga's credit has this before the id of its debit. The name of its record ends with that id. */
const CREDIT_PREFIX = 'credit-';
const END_TYPES = ['transfer.end', 'transfer.return'];

export class Dependents {
  readonly #partition: number;
  /** For each lock, offset, hold and grant, the `PARTITION:KEY` that is the root cause. */
  readonly #causes = new Map<string, string>();
  readonly #blockedSteps: Map<string, string>;

  constructor({ old, blockedSteps }: Partition) {
    this.#partition = old.partition;
    this.#blockedSteps = blockedSteps;
  }

  /** The lost transaction on which this one depends, as `PARTITION:KEY`. */
  causeOf(transaction: LoggedTransaction): string | undefined {
    if (this.#causes.size + this.#blockedSteps.size === 0) return undefined;
    const { fields, outcome } = transaction;
    const locks = fields.locks.map(({ name }) => latin1(name));
    const used = [
      ...locks.map((name) => `lock ${name}`),
      ...originalsOf(transaction).map((offset) => `offset ${offset}`),
      ...outcome.holds.map(({ id }) => `hold ${id}`),
      `grant ${outcome.caller ?? ''}`,
    ];
    const ends = END_TYPES.includes(fields.type) ? locks.map((name) => `end ${name.slice(name.lastIndexOf('/') + 1)}`) : [];
    const causes = [...used.map((name) => this.#causes.get(name)), ...ends.map((name) => this.#blockedSteps.get(name))];
    return causes.find((cause) => cause !== undefined) ?? this.lostDebitOf(transaction);
  }

  /** For the credit of a saga whose debit is lost, the cause of that. */
  lostDebitOf(transaction: LoggedTransaction): string | undefined {
    return transaction.fields.type === 'transfer.credit' ? this.#blockedSteps.get(keyText(transaction)) : undefined;
  }

  /** Call it for a transaction whose logged effects the restored log will not have. A dependent has a `cause`. */
  addLost(transaction: LoggedTransaction, cause = `${this.#partition}:${keyText(transaction)}`): void {
    const { offset, fields, outcome } = transaction;
    const written = [...locksOf(transaction), `offset ${offset}`, ...outcome.holds.map(({ id }) => `hold ${id}`), ...grantsOf(transaction)];
    for (const name of written) this.#causes.set(name, cause);
    if (fields.type === 'transfer.debit')
      this.#blockedSteps.set(CREDIT_PREFIX + transactionId({ named: fields.key.bytes, partition: this.#partition }), cause);
    // A refused credit is a void, which has no type.
    const key = keyText(transaction);
    if (key.startsWith(CREDIT_PREFIX)) this.#blockedSteps.set(`end ${key.slice(CREDIT_PREFIX.length)}`, cause);
  }

  /** Call it for every other transaction. A grant does not depend on the one that it replaces. */
  addKept(transaction: LoggedTransaction): void {
    if (this.#causes.size > 0) for (const name of grantsOf(transaction)) this.#causes.delete(name);
  }
}

function locksOf({ fields }: LoggedTransaction): string[] {
  return fields.locks.flatMap(({ mode, name }) => (mode === 'read' ? [] : `lock ${latin1(name)}`));
}

function grantsOf({ changes }: LoggedTransaction): string[] {
  return changes.flatMap((change) => ('name' in change ? `grant ${change.name}` : []));
}
