// Compares pages of the list and the tree with a model that sorts everything, while the accounts change between steps.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../../../cmd/shared/random.ts';
import { AccountBook } from '../../../../../consensus/accounts/account-book.ts';
import { settingsOf } from '../../../../../consensus/accounts/settings.ts';
import { ScanSteps } from '../../../../../consensus/node/accounts/scan-steps.ts';
import type { CurrentScanQuery, ScanPart, TreeQuery } from '../../../../../consensus/ports/account-reads.ts';
import { ACCOUNT_LIST_SELECTION_MAX, ACCOUNT_SCAN_PART_ITEMS, ACCOUNT_SCAN_STEP_ROWS } from '../../../../../consensus/vocabulary/limits.ts';

const FIELDS = { status: 'open', min: null, max: null, minAtOpening: null, maxAtOpening: null, metadata: '' } as const;
/** Byte strings. The last is `é` in UTF-8. */
const SYMBOLS = ['a', 'b', 'c', '0', '1', ';', '.', ':', '/', '\xc3\xa9'];
const ONE = Uint8Array.of(1, ...new Array(15).fill(0));

interface Row {
  readonly id: string;
  readonly asset: string;
  readonly credits: bigint;
}

class World {
  readonly book = new AccountBook();
  readonly rows: Row[] = [];
  offset = 1;

  open(id: string, asset: string): void {
    if (this.book.table.find(id) !== undefined) return;
    const settings = settingsOf({ ...FIELDS, asset }).encoded;
    const credits = 2n ** 127n + BigInt(this.rows.length);
    this.book.table.add({ id, settings, debits: 0n, credits, lastOffset: 0, transactions: 0, openedAt: 1 });
    this.rows.push({ id, asset, credits });
  }

  credit(number: number): void {
    const row = this.rows[number] as Row;
    this.book.table.post(number, 'credit', ONE, 0);
    this.rows[number] = { ...row, credits: row.credits + 1n };
  }

  /** Returns the parts, the rows at the offset that the scan reports, and the peak of its memory. */
  scan(query: CurrentScanQuery, betweenSteps = (): void => undefined) {
    const steps = new ScanSteps(query, this.book, () => this.offset);
    const history = new Map<number, Row[]>();
    const parts: ScanPart[] = [];
    for (let peakBytes = 0; ; this.offset++) {
      history.set(this.offset, [...this.rows]);
      const part = steps.next();
      parts.push(part);
      peakBytes = Math.max(peakBytes, steps.memoryBytes);
      if (part.isLast) {
        steps.close();
        return { parts, rows: history.get(part.offset) as Row[], peakBytes };
      }
      betweenSteps();
    }
  }
}

function modelTree(rows: readonly Row[], { prefix, delimiters, after, limit }: TreeQuery): string[] {
  const groupName = new RegExp(`^.{${prefix.length}}.*?[${delimiters}]`);
  const members = new Map<string, Row[]>();
  for (const row of rows.filter(({ id }) => id.startsWith(prefix))) {
    const name = groupName.exec(row.id)?.[0] ?? row.id;
    if (!members.has(name)) members.set(name, []);
    members.get(name)?.push(row);
  }
  const names = [...members.keys()].filter((name) => name > after).sort();
  return names.slice(0, limit).flatMap((name) => {
    const own = members.get(name) as Row[];
    const sums = new Map<string, bigint>();
    for (const { asset, credits } of own) sums.set(asset, (sums.get(asset) ?? 0n) + credits);
    return [...sums].map(([asset, credits]) => `${name} ${groupName.test(name)} ${own.length} ${asset} ${credits}`);
  });
}

function linesOf({ children }: ScanPart): string[] {
  return children.flatMap(({ name, isGroup, accounts, totals }) =>
    totals.map(({ asset, credits }) => `${name} ${isGroup} ${accounts} ${asset} ${credits}`),
  );
}

for (const [seed, assets] of [1, 3, 2_000].entries()) {
  test(`pages of the list and the tree match the model at their offset (${assets} assets)`, () => {
    const random = new Random(seed + 1);
    const world = new World();
    const text = (min: number, max: number) => Array.from({ length: random.integer(min, max) }, () => random.pick(SYMBOLS)).join('');
    const open = () => world.open(text(1, 7), `A${random.integer(1, assets)}`);
    while (world.rows.length < 2.1 * ACCOUNT_SCAN_STEP_ROWS) open();
    const change = (): void => {
      for (let count = 0; count < 5; count++) open();
      for (let count = 0; count < 200; count++) world.credit(random.integer(0, world.rows.length - 1));
    };
    for (let round = 0; round < 30; round++) {
      const prefix = random.chance(0.5) ? '' : text(1, 2);
      const after = random.pick(['', text(1, 2), prefix, prefix + text(1, 3)]);
      const limit = random.pick([1, 2, 100, ACCOUNT_SCAN_PART_ITEMS, ACCOUNT_LIST_SELECTION_MAX, ACCOUNT_LIST_SELECTION_MAX + 1]);
      const list = world.scan({ kind: 'list', prefix, after, limit }, change);
      const selected = list.rows.filter(({ id }) => id.startsWith(prefix) && id > after).sort((one, other) => (one.id < other.id ? -1 : 1));
      const listed = list.parts.flatMap(({ accounts }) =>
        accounts.map((one) => ({ id: one?.id, asset: one?.asset, credits: one?.credits })),
      );
      assert.deepEqual(listed, selected.slice(0, limit));

      const query = {
        kind: 'tree',
        prefix,
        after,
        delimiters: random.pick([':', ':/', '.a', '#']),
        limit: Math.min(limit, 1_000),
      } as const;
      const tree = world.scan(query, change);
      assert.deepEqual(tree.parts.flatMap(linesOf), modelTree(tree.rows, query));
      assert.ok(tree.parts.every((part) => linesOf(part).length <= ACCOUNT_SCAN_PART_ITEMS));
    }
  });
}

test('a page takes one paced pass and little memory, even if every account displaces an earlier one', () => {
  const world = new World();
  for (let left = 8 * ACCOUNT_SCAN_STEP_ROWS; left > 0; left--) world.open(`${100_000 + left}:cash`, 'X');
  const page = { prefix: '', after: '', limit: 10 };
  for (const query of [{ kind: 'list', ...page } as const, { kind: 'tree', delimiters: ':', ...page } as const]) {
    const { parts, peakBytes } = world.scan(query);
    assert.deepEqual(
      parts.map(({ accounts, children }) => accounts.length + children.length),
      [0, 0, 0, 0, 0, 0, 0, 10],
    );
    assert.ok(peakBytes > 0 && peakBytes < 64 * 1024, `${query.kind} used ${peakBytes} bytes`);
  }
});
