// Looks up the assets of accounts, which commands need to parse and print decimals. An asset never changes, so it is
// cached.
import type { Accounts } from '@ledgerline/client';
import { CommandError, EXIT } from '../../shared/exit.ts';

/** Ids per read request. With ids and metadata of the maximum size, the response stays below 2 MiB. */
const IDS_PER_READ = 1_000;

export class Assets {
  readonly #accounts: Accounts;
  readonly #signal: AbortSignal;
  /** `undefined`: the account did not exist when it was read. */
  readonly #byAccount = new Map<string, string | undefined>();

  constructor(accounts: Accounts, signal: AbortSignal) {
    this.#accounts = accounts;
    this.#signal = signal;
  }

  /** Reads the accounts that were not read before. */
  async load(ids: Iterable<string>): Promise<void> {
    const missing = [...new Set(ids)].filter((id) => !this.#byAccount.has(id));
    for (let at = 0; at < missing.length; at += IDS_PER_READ) {
      const page = missing.slice(at, at + IDS_PER_READ);
      const found = await this.#accounts.get(page, { signal: this.#signal });
      for (const [position, id] of page.entries()) this.#byAccount.set(id, found[position]?.asset);
    }
  }

  /** Records the asset of an account that the command is going to open. */
  assume(id: string, asset: string): void {
    this.#byAccount.set(id, asset);
  }

  /** The asset of a loaded account, or `undefined` if the account does not exist. */
  of(id: string): string | undefined {
    return this.#byAccount.get(id);
  }

  /**
   * The asset of the first of these accounts that exists. One account of a leg is enough: the leader declines the leg
   * unless both exist and have the same asset.
   */
  async find(ids: readonly string[]): Promise<string> {
    await this.load(ids);
    const asset = ids.map((id) => this.of(id)).find((found) => found !== undefined);
    if (asset !== undefined) return asset;
    const names = ids.map((id) => `'${id}'`).join(' or ');
    throw new CommandError(`partition ${this.#accounts.partition} has no account ${names}, so the decimals of the amount are unknown`, {
      exit: EXIT.usage,
      code: 'UNKNOWN_ACCOUNT',
      hint: 'nothing was sent: check the id and --partition, or run `ledgerline accounts open`',
    });
  }
}
