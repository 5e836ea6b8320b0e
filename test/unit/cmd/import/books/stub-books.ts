// Books without a node, for the rules of the importer. The stub records requests and sums their legs. It never
// declines, so a test of limits, statuses or periods needs a node.
import assert from 'node:assert/strict';
import type { Ledgerline } from '@ledgerline/client';
import type { Leg } from '../../../../../cmd/import/books/transfer-rows.ts';
import { CommandError, describeError, EXIT, type ExitCode } from '../../../../../cmd/shared/exit.ts';
import { runImporter } from './run-importer.ts';

type Account = { readonly id: string; readonly asset: string; readonly min?: bigint | null };
type Request = { readonly key: string; readonly legs: readonly Leg[]; readonly effectiveAt?: Date };

class StubAccounts {
  readonly partition = 1;
  readonly byId = new Map<string, Account & { readonly status: 'open'; balance: bigint }>();
  readonly byKey = new Map<string, { readonly request: Request; readonly offset: number }>();
  /** The calls that could write, including those that repeat an earlier one. */
  writes = 0;

  /** No period is closed. */
  async totals() {
    return {};
  }

  async get(ids: string | readonly string[]) {
    return typeof ids === 'string' ? this.byId.get(ids) : ids.map((id) => this.byId.get(id));
  }

  list() {
    return this.byId.values();
  }

  async transaction(key: string) {
    const request = this.byKey.get(key)?.request;
    return request && { status: 'committed', legs: request.legs, effectiveAt: request.effectiveAt?.getTime() };
  }

  open(accounts: readonly Account[]) {
    this.writes++;
    for (const account of accounts) {
      assert.ok(!this.byId.has(account.id), `${account.id} is opened once`);
      this.byId.set(account.id, { ...account, status: 'open', balance: 0n });
    }
    return { created: accounts };
  }

  async transferMany(requests: readonly Request[]) {
    this.writes++;
    return requests.map((request) => {
      const first = this.byKey.get(request.key);
      if (first === undefined) this.#post(request);
      else assert.deepEqual(request, first.request, `the key ${request.key} is reused only for the same request`);
      return { ok: true, receipt: { offset: first?.offset ?? this.byKey.size } };
    });
  }

  #post(request: Request): void {
    this.byKey.set(request.key, { request, offset: this.byKey.size + 1 });
    for (const { from, to, amount } of request.legs) {
      const [debited, credited] = [this.byId.get(from), this.byId.get(to)];
      assert.ok(debited && credited && debited.asset === credited.asset && amount >= 0n, `a valid leg from ${from} to ${to}`);
      debited.balance -= amount;
      credited.balance += amount;
    }
  }
}

/** `bank`, `alice`, `shop` and `fees` are empty, and hold EUR/2. */
export function stubBooks() {
  const accounts = new StubAccounts();
  accounts.open(['bank', 'alice', 'shop', 'fees'].map((id) => ({ id, asset: 'EUR/2' })));
  const voids = new Set<string>();
  const ledger = {
    accounts: () => accounts,
    committedOffset: async () => accounts.byKey.size,
    lookup: async (key: string) => ({ kind: accounts.byKey.has(key) ? 'committed' : voids.has(key) ? 'void' : 'not-yet' }),
  } as unknown as Ledgerline;
  return {
    accounts,
    /** The keys that a lookup reports as used without effect. */
    voids,
    /** Opens `NAME:from` and `NAME:to`. */
    open: (name: string, asset: string) => accounts.open(['from', 'to'].map((side) => ({ id: `${name}:${side}`, asset }))),
    balance: (id: string) => accounts.byId.get(id)?.balance,
    holding: (id: string) => `${accounts.byId.get(id)?.balance} ${accounts.byId.get(id)?.asset}`,
    legs: (key: string) => accounts.byKey.get(key)?.request.legs.map(({ from, to, amount }) => `${from}>${to} ${amount}`),
    /** Asserts that no row is or would be declined, and that a dry run writes nothing. */
    async imports(flags: string, content: string | Uint8Array) {
      const before = accounts.writes;
      const result = await runImporter(ledger, flags, content);
      assert.deepEqual([result.declined, result.check.mismatched], [[], 0], result.notes);
      if (flags.includes('--dry-run')) assert.equal(accounts.writes, before, 'nothing was written');
      return result;
    },
    /** Asserts that the import fails and writes nothing. Returns the code, the message and the hint of its error. */
    async refuses(flags: string, content: string | Uint8Array, expected: RegExp, exit: ExitCode = EXIT.failed): Promise<string> {
      const before = accounts.writes;
      const error = await runImporter(ledger, flags, content).then(
        () => assert.fail(`${flags} accepts:\n${content}`),
        (cause: unknown) => cause,
      );
      if (!(error instanceof CommandError)) throw error;
      const { code, message, hint } = describeError(error);
      const text = `${code}: ${message}\n${hint}`;
      assert.match(text, expected, `${content}\n${text}`);
      assert.equal(error.exit, exit, text);
      assert.equal(accounts.writes, before, 'nothing was written');
      return text;
    },
  };
}
