// The check of `--unique-tag`: each value of a tag has at most one transaction that moves money, in all partitions.
import type { Findings, LogPosition } from './findings.ts';
import { linksOf, type Transaction } from './log-lines.ts';

export class UniqueTags {
  /** By name and value: the first payment. */
  readonly #payments: ReadonlyMap<string, Map<string, LogPosition>>;
  readonly #findings: Findings;

  constructor(names: readonly string[], findings: Findings) {
    this.#payments = new Map(names.map((name) => [name, new Map()]));
    this.#findings = findings;
  }

  replay(transaction: Partial<Transaction>, position: LogPosition): void {
    const { legs = [], tags = {} } = transaction;
    // Refunds and reinstatements inherit the tags of their payment.
    if (legs.length === 0 || linksOf(transaction).length > 0) return;
    for (const [name, value] of Object.entries(tags)) {
      const payments = this.#payments.get(name);
      if (payments === undefined) continue;
      this.#findings.examined('unique-tags');
      const first = payments.get(value);
      if (first === undefined) {
        payments.set(value, position);
        continue;
      }
      const positions = [first, position];
      const where = positions.map(({ partition, offset }) => `offset ${offset} of partition ${partition}`).join(' and at ');
      this.#findings.report({ anomaly: 'duplicate-payment', message: `${name} ${JSON.stringify(value)} was paid at ${where}.`, positions });
    }
  }

  finish(): void {
    for (const [name, { size }] of this.#payments) {
      if (size === 0) this.#findings.doubt('unique-tags', `No payment has the tag '${name}': tag your transfers, or correct --unique-tag`);
    }
  }
}
