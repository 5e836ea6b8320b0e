// Looks up the assets of accounts, which commands need to parse and print decimals. An asset never changes, so it is
// cached.
import { type AccountStatus, type Accounts, LedgerlineError } from '@ledgerline/client';
import { EARLIER_ATTEMPT } from '@ledgerline/client/internal';
import { CommandError, EXIT } from './exit.ts';

/** Ids per read request. With ids and metadata of the maximum size, the response stays below 2 MiB. */
const IDS_PER_READ = 1_000;
/** Concurrent reads of one id each. */
const SINGLE_READS_MAX = 32;

export class Assets {
  readonly #accounts: Accounts;
  readonly #signal: AbortSignal;
  /** `undefined`: the account did not exist when it was read, or is hidden. */
  readonly #byAccount = new Map<string, string | undefined>();
  readonly #statuses = new Map<string, AccountStatus>();
  readonly #hidden = new Map<string, LedgerlineError>();

  constructor(accounts: Accounts, signal: AbortSignal) {
    this.#accounts = accounts;
    this.#signal = signal;
  }

  /** Reads the accounts that were not read before. */
  async load(ids: Iterable<string>): Promise<void> {
    const missing = [...new Set(ids)].filter((id) => !this.#byAccount.has(id));
    for (let at = 0; at < missing.length; at += IDS_PER_READ) await this.#read(missing.slice(at, at + IDS_PER_READ));
  }

  /** One account that a scoped caller may not read fails the whole request, so each is then read alone. */
  async #read(ids: readonly string[]): Promise<void> {
    try {
      const found = await this.#accounts.get(ids, { signal: this.#signal });
      for (const [position, id] of ids.entries()) this.#byAccount.set(id, found[position]?.asset);
      for (const account of found) if (account !== undefined) this.#statuses.set(account.id, account.status);
    } catch (error) {
      if (!LedgerlineError.is(error) || error.code !== 'FORBIDDEN') throw error;
      const [id = '', other] = ids;
      if (other === undefined) {
        this.#hidden.set(id, error);
        this.#byAccount.set(id, undefined);
        return;
      }
      for (let at = 0; at < ids.length; at += SINGLE_READS_MAX)
        await Promise.all(ids.slice(at, at + SINGLE_READS_MAX).map((one) => this.#read([one])));
    }
  }

  /** Whether the caller may not read a loaded account. It may or may not exist. */
  isHidden(id: string): boolean {
    return this.#hidden.has(id);
  }

  /** The status that an account had when it was loaded. */
  statusOf(id: string): AccountStatus | undefined {
    return this.#statuses.get(id);
  }

  /** The id of a loaded account that exists. */
  anyAccount(): string | undefined {
    return this.#statuses.keys().next().value;
  }

  /** Records the asset of an account that the command is going to open, or has found in a transaction. */
  assume(id: string, asset: string): void {
    this.#byAccount.set(id, asset);
  }

  /** The asset of a loaded account, or `undefined` if the account does not exist or is hidden. */
  of(id: string): string | undefined {
    return this.#byAccount.get(id);
  }

  /**
   * The asset of the first of these accounts that is found. One account of a leg is enough: the leader declines the leg
   * unless both exist and have the same asset.
   */
  async find(ids: readonly string[]): Promise<string> {
    for (const id of ids) {
      await this.load([id]);
      const asset = this.of(id);
      if (asset !== undefined) return asset;
    }
    const refusal = ids.map((id) => this.#hidden.get(id)).find((error) => error !== undefined);
    if (refusal !== undefined)
      throw new CommandError(`the decimals of the amount are unknown: ${refusal.message}`, {
        code: 'FORBIDDEN',
        hint: `nothing was sent: give the amount in the smallest unit with --units, or ask an admin for the right \`read\`${EARLIER_ATTEMPT}`,
      });
    const names = ids.map((id) => `'${id}'`).join(' or ');
    throw new CommandError(`partition ${this.#accounts.partition} has no account ${names}, so the decimals of the amount are unknown`, {
      exit: EXIT.usage,
      code: 'UNKNOWN_ACCOUNT',
      hint: 'nothing was sent: check the id and --partition, or run `ledgerline accounts open`',
    });
  }
}

/** For `catch`: resolves with `undefined` after an error with one of these codes. */
export function ignoring(...codes: readonly LedgerlineError['code'][]): (error: unknown) => undefined {
  return (error) => {
    if (!LedgerlineError.is(error) || !codes.includes(error.code)) throw error;
  };
}
