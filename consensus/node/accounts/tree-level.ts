// Computes one page of one level of the account hierarchy, from accounts in any order. scan-steps.ts supplies the
// accounts and paces the work.
import type { TableView } from '../../accounts/table-view.ts';
import type { AssetTotal, TreeChild, TreeQuery } from '../../ports/account-reads.ts';
import type { ByteString } from '../../vocabulary/accounts.ts';
import { ACCOUNT_SCAN_PART_ITEMS } from '../../vocabulary/limits.ts';
import { AssetSums } from './asset-sums.ts';
import { LowestNames } from './lowest-names.ts';

/** The estimated heap usage of a child with the longest name, without its totals. */
const CHILD_BYTES = 448;

interface Child {
  readonly name: ByteString;
  readonly isGroup: boolean;
  readonly sums: AssetSums;
}

export class TreeLevel {
  readonly #query: TreeQuery;
  /** Indexed by byte: 1 for a delimiter. Delimiters are ASCII, so they never match within a UTF-8 sequence. */
  readonly #delimiters = new Uint8Array(256);
  /** Names are unique, because only the name of a group has a delimiter after the prefix. */
  readonly #children: LowestNames<Child>;
  #sumsBytes = 0;

  constructor(query: TreeQuery) {
    this.#query = query;
    for (const delimiter of query.delimiters) this.#delimiters[delimiter.charCodeAt(0)] = 1;
    this.#children = new LowestNames(query.limit, ({ sums }) => {
      this.#sumsBytes -= sums.memoryBytes;
    });
  }

  get memoryBytes(): number {
    return this.#children.size * CHILD_BYTES + this.#sumsBytes;
  }

  /** Reads the account from `view` only if it can belong to the page. */
  add(view: Pick<TableView, 'readPosted'>, number: number, id: ByteString): void {
    const { prefix, after } = this.#query;
    if (!id.startsWith(prefix)) return;
    let at = prefix.length;
    while (at < id.length && this.#delimiters[id.charCodeAt(at)] === 0) at++;
    const name = id.slice(0, at + 1);
    if (name <= after || !this.#children.isCandidate(name)) return;
    const known = this.#children.get(name);
    const sums = known?.sums ?? new AssetSums();
    const bytesBefore = sums.memoryBytes;
    sums.add(view.readPosted(number));
    this.#sumsBytes += sums.memoryBytes - bytesBefore;
    if (known === undefined) this.#children.add(name, { name, isGroup: at < id.length, sums });
  }

  /** Forgets the accounts that were added, but not which names are too high for the page. They must be added again. */
  restart(): void {
    this.#children.restart();
  }

  /** Yields at least one part, each with a bounded number of totals. A child can continue in the next part. */
  *parts(): Generator<{ readonly children: TreeChild[]; readonly isLast: boolean }, void> {
    let children: TreeChild[] = [];
    let count = 0;
    for (const { name, isGroup, sums } of this.#children.sorted()) {
      let totals: AssetTotal[] = [];
      for (const total of sums.totals()) {
        if (count === ACCOUNT_SCAN_PART_ITEMS) {
          yield { children, isLast: false };
          [children, totals, count] = [[], [], 0];
        }
        if (totals.length === 0) children.push({ name, isGroup, accounts: sums.accounts, totals });
        totals.push(total);
        count++;
      }
    }
    yield { children, isLast: true };
  }
}
