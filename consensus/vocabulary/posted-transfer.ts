// The fields of a transfer row. Admission fills in the accounts and the legs to write a row, and decoding a row fills
// in all fields. Each of them reuses one object, so that a transfer allocates nothing.

export interface PostedAccount {
  number: number;
  /** The offset of the account's previous transaction with a leg, or 0. */
  previousOffset: number;
  /** After the transaction. */
  balance: number;
  /** The range of the id in `PostedTransfer.bytes`. */
  idAt: number;
  idEnd: number;
}

export interface PostedLeg {
  /** Positions among the accounts of the transfer. */
  from: number;
  to: number;
  amount: number;
}

export class PostedTransfer {
  /** The request or the batch to which all ranges refer. */
  bytes: Uint8Array = new Uint8Array(0);
  accountCount = 0;
  legCount = 0;
  effectiveAt: number | undefined;
  /** The range of the encoded tags. The names of the caller and of its proxy, if any, follow it up to `fieldsAt`. */
  tagsAt = 0;
  tagsEnd = 0;
  /** As in `PackedLegs`. */
  hasDefaultType = false;
  fieldsAt = 0;
  fieldsEnd = 0;
  readonly #accounts: PostedAccount[] = [];
  readonly #legs: PostedLeg[] = [];

  reset(bytes: Uint8Array): void {
    this.bytes = bytes;
    this.accountCount = 0;
    this.legCount = 0;
  }

  /** Accounts are in the order of their first use. */
  account(position: number): PostedAccount {
    return this.#accounts[position] as PostedAccount;
  }

  leg(position: number): PostedLeg {
    return this.#legs[position] as PostedLeg;
  }

  /** The caller must set every field of the result. */
  addAccount(): PostedAccount {
    if (this.accountCount === this.#accounts.length) this.#accounts.push({ number: 0, previousOffset: 0, balance: 0, idAt: 0, idEnd: 0 });
    return this.account(this.accountCount++);
  }

  addLeg(from: number, to: number, amount: number): void {
    if (this.legCount === this.#legs.length) this.#legs.push({ from, to, amount });
    const leg = this.leg(this.legCount++);
    leg.from = from;
    leg.to = to;
    leg.amount = amount;
  }
}
