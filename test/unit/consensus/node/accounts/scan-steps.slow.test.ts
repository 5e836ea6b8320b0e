// Compares the list, totals and the tree with a model that sorts everything, while the accounts change between steps.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random } from '../../../../../cmd/shared/random.ts';
import { AccountBook } from '../../../../../consensus/accounts/account-book.ts';
import { Grant } from '../../../../../consensus/accounts/grant.ts';
import { settingsOf } from '../../../../../consensus/accounts/settings.ts';
import { AccountsReader, copyAccounts, encodeAccounts } from '../../../../../consensus/accounts/snapshot-records.ts';
import { buildIdOrder } from '../../../../../consensus/node/accounts/order-builder.ts';
import { ScanSteps } from '../../../../../consensus/node/accounts/scan-steps.ts';
import type { CurrentScanQuery, ScanPart, TreeQuery } from '../../../../../consensus/ports/account-reads.ts';
import { ACCOUNT_SCAN_PART_ITEMS, ACCOUNT_SCAN_STEP_ROWS } from '../../../../../consensus/vocabulary/limits.ts';

const FIELDS = { status: 'open', min: null, max: null, minAtOpening: null, maxAtOpening: null, metadata: '' } as const;
/** Byte strings. The last is `é` in UTF-8. */
const SYMBOLS = ['a', 'b', 'c', '0', '1', ';', '.', ':', '/', '\0', 'a-shared-part', '\xc3\xa9'];
/** Sums of these reach the limit of safe integers, and that of 128 bits. */
const AMOUNTS = [0n, 2n ** 32n, 2n ** 51n, 2n ** 53n, 2n ** 127n];
const ONE = Uint8Array.of(1, ...new Array(15).fill(0));

interface Row {
  readonly id: string;
  readonly asset: string;
  readonly credits: bigint;
}

class World {
  book = new AccountBook();
  readonly rows: Row[] = [];
  offset = 1;

  open(id: string, asset: string): void {
    if (this.book.table.find(id) !== undefined) return;
    const settings = settingsOf({ ...FIELDS, asset }).encoded;
    const credits = (AMOUNTS[this.rows.length % AMOUNTS.length] as bigint) + BigInt(this.rows.length);
    this.book.table.add({ id, settings, debits: credits, credits, lastOffset: 0, transactions: 0, openedAt: 1 });
    this.rows.push({ id, asset, credits });
  }

  /** Loads the accounts from a snapshot, which leaves the ordered index empty. */
  restart(): void {
    const reader = new AccountsReader(this.offset);
    for (const record of encodeAccounts(copyAccounts(this.book))) reader.add(record);
    this.book = reader.finish();
  }

  post(number: number): void {
    const row = this.rows[number] as Row;
    this.book.table.post(number, 'credit', ONE, 0);
    this.book.table.post(number, 'debit', ONE, 0);
    this.rows[number] = { ...row, credits: row.credits + 1n };
  }

  /** Returns the parts, the readable rows at the offset that the scan reports, and its peak memory. */
  scan(query: CurrentScanQuery, { betweenSteps, read }: { betweenSteps?: () => void; read?: string[] | undefined } = {}) {
    const grant =
      read &&
      new Grant({
        name: 'shop',
        keyPrefix: '',
        read,
        debit: [],
        credit: [],
        manage: [],
        force: [],
        readTags: [],
        reverseKeys: [],
        readKeys: [],
      });
    const steps = new ScanSteps(query, this.book, () => this.offset, { grant });
    const history = new Map<number, Row[]>();
    const parts: ScanPart[] = [];
    for (let peakBytes = 0; ; this.offset++) {
      history.set(this.offset, [...this.rows]);
      const part = steps.next();
      parts.push(part);
      peakBytes = Math.max(peakBytes, steps.memoryBytes);
      if (part.isLast) {
        steps.close();
        const rows = (history.get(part.offset) as Row[]).filter(({ id }) => grant?.allows('read', id) ?? true);
        return { parts, rows, peakBytes };
      }
      betweenSteps?.();
    }
  }
}

function byId(one: Row, other: Row): number {
  return one.id < other.id ? -1 : 1;
}

function modelSums(rows: readonly Row[]): Map<string, bigint> {
  const sums = new Map<string, bigint>();
  for (const { asset, credits } of rows) sums.set(asset, (sums.get(asset) ?? 0n) + credits);
  return sums;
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
    return [...modelSums(own)].map(([asset, credits]) => `${name} ${groupName.test(name)} ${own.length} ${asset} ${credits}`);
  });
}

function linesOf({ children }: ScanPart): string[] {
  return children.flatMap(({ name, isGroup, accounts, totals }) =>
    totals.map(({ asset, credits }) => `${name} ${isGroup} ${accounts} ${asset} ${credits}`),
  );
}

for (const [seed, assets] of [1, 3, 2_000].entries()) {
  test(`the list, totals and the tree match the model at their offset (${assets} assets)`, () => {
    const random = new Random(seed + 1);
    const world = new World();
    const text = (min: number, max: number) => Array.from({ length: random.integer(min, max) }, () => random.pick(SYMBOLS)).join('');
    const open = () => world.open(text(1, 7), `A${random.integer(1, assets)}`);
    while (world.rows.length < 1.1 * ACCOUNT_SCAN_STEP_ROWS) open();
    const change = (): void => {
      for (let count = 0; count < 20; count++) open();
      for (let count = 0; count < 200; count++) world.post(random.integer(0, world.rows.length - 1));
    };
    for (let round = 0; round < 40; round++) {
      const prefix = random.chance(0.5) ? '' : text(1, 2);
      const anyId = () => random.pick(world.rows).id;
      const after = random.pick(['', text(1, 2), prefix, prefix + text(1, 3), anyId()]);
      const limit = random.pick([1, 2, 100, ACCOUNT_SCAN_PART_ITEMS, ACCOUNT_SCAN_PART_ITEMS + 1, 0]) || undefined;
      const pattern = () => random.pick([anyId(), text(1, 1), `${text(1, 2)}*`, `${prefix}${text(0, 2)}*`]);
      const read = random.chance(0.5) ? undefined : Array.from({ length: random.integer(0, 12) }, pattern);
      const scan = (query: CurrentScanQuery) => {
        if (random.chance(0.1)) world.restart();
        return world.scan(query, { betweenSteps: change, read });
      };
      const list = scan({ kind: 'list', prefix, after, limit });
      const selected = list.rows.filter(({ id }) => id.startsWith(prefix) && id > after).sort(byId);
      const listed = list.parts.flatMap(({ accounts }) =>
        accounts.map((one) => ({ id: one?.id, asset: one?.asset, credits: one?.credits })),
      );
      assert.deepEqual(listed, selected.slice(0, limit));

      const summed = scan({ kind: 'totals', prefix });
      const totals = summed.parts.flatMap((part) => part.totals);
      const sums = modelSums(summed.rows.filter(({ id }) => id.startsWith(prefix)));
      assert.deepEqual(new Map(totals.map(({ asset, credits }) => [asset, credits])), sums);
      assert.deepEqual(new Map(totals.map(({ asset, debits }) => [asset, debits])), sums);

      const query = {
        kind: 'tree',
        prefix,
        after,
        delimiters: random.pick([':', ':/', '.a', '#']),
        limit: limit ?? 1_000,
      } as const;
      const tree = scan(query);
      assert.deepEqual(tree.parts.flatMap(linesOf), modelTree(tree.rows, query));
      assert.ok(tree.parts.every((part) => linesOf(part).length <= ACCOUNT_SCAN_PART_ITEMS));
    }
  });
}

const PAGE = { prefix: '', after: '', limit: 10 };

function largeWorld(): World {
  const world = new World();
  for (let left = 8.5 * ACCOUNT_SCAN_STEP_ROWS; left > 0; left--) world.open(`user/${100_000 + left}:cash`, 'X');
  return world;
}

test('a page or a small total takes one step and little memory, wherever the readable accounts are', () => {
  const world = largeWorld();
  const queries = [
    { kind: 'list', ...PAGE },
    { kind: 'tree', delimiters: ':', ...PAGE },
    { kind: 'totals', prefix: 'user/1300' },
  ] as const;
  for (const query of queries) {
    for (const read of [undefined, ['user/13*', 'user/100001:cash']]) {
      const { parts, peakBytes } = world.scan(query, { read });
      const sizes = parts.map(({ accounts, children, totals }) => accounts.length + children.length + totals.length);
      assert.deepEqual(sizes, [query.kind === 'totals' ? 1 : 10]);
      assert.ok(peakBytes < 64 * 1024, `${query.kind} used ${peakBytes} bytes`);
    }
  }
});

test('a large group is summed in steps at one offset, while leaves split all around the scan', () => {
  const world = largeWorld();
  const betweenSteps = (): void => {
    for (let number = 0; number < 8.5 * ACCOUNT_SCAN_STEP_ROWS; number += 2) {
      world.post(number);
      if (world.offset <= 2) world.open(`user/${100_000 + number}:${world.offset}`, 'X');
    }
  };
  const query = { kind: 'tree', delimiters: '/', ...PAGE } as const;
  const tree = world.scan(query, { betweenSteps });
  assert.ok(tree.parts.length > 2);
  assert.deepEqual(tree.parts.flatMap(linesOf), modelTree(tree.rows, query));
  const { parts, rows } = world.scan({ kind: 'totals', prefix: '' }, { betweenSteps });
  assert.ok(parts.length > 2);
  assert.equal(parts.at(-1)?.totals[0]?.credits, modelSums(rows).get('X'));
});

test('a list includes the accounts that were opened while it waited for the index', () => {
  const world = largeWorld();
  world.restart();
  const betweenSteps = () => world.open(`new/${world.offset}`, 'X');
  const { parts, rows } = world.scan({ kind: 'list', prefix: 'new/', after: '', limit: undefined }, { betweenSteps });
  const opened = rows.filter(({ id }) => id.startsWith('new/')).sort(byId);
  assert.ok(opened.length > 0);
  assert.deepEqual(
    parts.flatMap(({ accounts }) => accounts.map((one) => one?.id)),
    opened.map(({ id }) => id),
  );
});

test('after a restart the index is built in the background, slowly while the node catches up', async () => {
  const world = largeWorld();
  // The build must take at least five steps.
  for (let left = 16 * ACCOUNT_SCAN_STEP_ROWS; left > 0; left--) world.open(`wallet/${left}`, 'X');
  world.restart();
  const pauses: number[] = [];
  const wait = async (ms: number): Promise<void> => world.open(`new/${pauses.push(ms)}`, 'X');
  const status = () => ({ leader: pauses.length === 0 ? undefined : 'n1', commitIndex: pauses.length === 1 ? 1_000 : 1 });
  await buildIdOrder({ isClosed: false, wait }, { ledger: { accounts: world.book }, appliedIndex: 1, status });
  assert.deepEqual(pauses.slice(0, 4), [1, 25, 3, 3]);
  const { parts, rows } = world.scan({ kind: 'list', ...PAGE });
  assert.deepEqual(
    parts.map(({ accounts }) => accounts.map((one) => one?.id)),
    [
      rows
        .sort(byId)
        .slice(0, 10)
        .map(({ id }) => id),
    ],
  );
});

test('after a restart a listing ends, even if accounts are opened faster than they are sorted', () => {
  const world = largeWorld();
  world.restart();
  const { table } = world.book;
  let steps = 0;
  const betweenSteps = (): void => {
    assert.ok(++steps <= 30, 'the listing is still waiting for the index');
    for (let left = table.count / 16; left > 0; left--) world.open(`new/${table.count}`, 'X');
    // The step of the background build.
    table.order.buildStep();
  };
  const { parts, rows } = world.scan({ kind: 'list', ...PAGE }, { betweenSteps });
  const listed = parts.flatMap(({ accounts }) => accounts.map((one) => one?.id));
  const ids = rows.map(({ id }) => id).sort();
  assert.deepEqual(listed, ids.slice(0, PAGE.limit));
});
