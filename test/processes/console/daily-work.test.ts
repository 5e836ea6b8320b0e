// The console in Chromium, as a support agent and an accountant use it while the ledger changes. The tests share one
// cluster with two partitions, and one page. The gateway's zone is Tokyo, and the browser's is New York.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, before, describe, test } from 'node:test';
import { type Accounts, Ledgerline } from '@ledgerline/client';
import { parse } from 'csv-parse/sync';
import { readXlsx } from 'hucre/xlsx';
import type { Locator, Page } from 'playwright-core';
import { DevCluster } from '../../../cmd/testkit/dev-cluster.ts';
import { accessibilityViolations, openBrowser, shows } from '../../support/browser.ts';
import { startGateway } from '../../support/gateway.ts';
import { needs } from '../../support/prerequisites.ts';
import {
  Cleanups,
  commandInProcess,
  commandsOf,
  READY_MS,
  ready,
  startCluster,
  temporaryDirectory,
  until,
} from '../../support/processes.ts';

const TOKYO_MS = 9 * 3_600_000;
const MARCH = 'from=2025-03-01&to=2025-03-31';
const IN_MARCH = { effectiveAt: new Date('2025-03-10') };
/** Ids that a spreadsheet would evaluate or convert, and one with the delimiter that the export asks for. */
const RISKY_IDS = ['00123', '=1+1', 'a\x7fb', '顧客'];
const MEMBERS = Array.from({ length: 1_120 }, (_, at) => `members:${1000 + at}`);
/** The amounts that are hidden or extend beyond their table's visible part. */
const CUT_AMOUNTS = `[...document.querySelectorAll('tr:not(.print-only) td.number')].filter((cell) => {
  const [{ right, width }, box] = [cell.getBoundingClientRect(), cell.closest('.scroll')];
  return cell.textContent !== '' && (width === 0 || right > box.getBoundingClientRect().right + 1 || box.scrollWidth > box.clientWidth + 1);
}).map((cell) => cell.textContent)`;

const cleanups = new Cleanups();
let cluster: DevCluster;
let ledger: Ledgerline;
let accounts: Accounts;
let http: string;
let page: Page;
let problems: string[];
const origins: string[] = [];

const button = (name: string) => page.locator('button:visible').getByText(name, { exact: true });
const link = (name: string) => page.locator('a:visible').getByText(name, { exact: true });
const rowsOf = (table: string) => page.locator(`table[aria-label="${table}"] tbody tr:visible`);
const verdict = () => page.locator('.verdict > .icon + div');
const tokyoText = (timeMs: number): string => new Date(timeMs + TOKYO_MS).toISOString().replace('T', ' ').slice(0, 19);

async function open(fragment: string, width = 1280): Promise<void> {
  await page.goto('about:blank');
  await page.setViewportSize({ width, height: 700 });
  await page.goto(`${http}/#/${fragment}`);
}

async function searchFor(text: string): Promise<void> {
  await page.locator('#search').fill(text);
  await page.keyboard.press('Enter');
}

async function download(label: string): Promise<{ name: string; bytes: Buffer }> {
  const [file] = await Promise.all([page.waitForEvent('download'), button(label).click()]);
  return { name: file.suggestedFilename(), bytes: readFileSync(await file.path()) };
}

function csvRows({ bytes }: { bytes: Buffer }): Record<string, string>[] {
  return parse(bytes, { columns: true, bom: true });
}

async function sheetRows({ bytes }: { bytes: Buffer }) {
  return (await readXlsx(bytes)).sheets[0]?.rows ?? [];
}

async function isInView(element: Locator): Promise<boolean> {
  const { y = -1 } = (await element.boundingBox()) ?? {};
  return y >= 0 && y < 700;
}

async function openAccounts(...ids: string[]): Promise<void> {
  await accounts.open(ids.map((id) => ({ id, asset: 'EUR/2', min: null })));
}

function pay(key: string, amount: bigint, fields = {}) {
  return accounts.transfer({ key, from: 'customers:alice', to: 'shop', amount, ...fields });
}

async function decline(key: string, fields = {}): Promise<void> {
  await assert.rejects(pay(key, 9900n, { from: 'customers:bob', ...fields }), { code: 'DECLINED' });
}

async function fillLedger(): Promise<void> {
  await openAccounts('bank', 'customers:alice', 'customers:zoé', 'shop', 'fees', 'imported', ...RISKY_IDS);
  await accounts.open({ id: 'customers:bob', asset: 'EUR/2' });
  for (const at of [0, 560]) await openAccounts(...MEMBERS.slice(at, at + 560));
  await pay('top-up', 123_456_789n, { from: 'bank', to: 'customers:alice', ...IN_MARCH });
  const legs = [
    { from: 'customers:alice', to: 'shop', amount: 116_400n },
    { from: 'customers:alice', to: 'fees', amount: 3600n },
  ];
  await accounts.transfer({ key: 'with-fee', legs, tags: { order: '1' } });
  await pay('refunded', 4000n, { tags: { order: '1' } });
  await accounts.reverse({ key: 'refund-of-a-damaged-item', of: 'refunded', amount: 1500n, tags: { order: '1' } });
  await decline('declined', { tags: { order: '1' } });
  await pay('café', 100n, { from: 'bank', to: '顧客', ...IN_MARCH });
  await Promise.all(
    Array.from({ length: 62 }, (_, at) => pay(`line-${at}`, 100n, { from: 'bank', to: 'imported', tags: { file: '1' }, ...IN_MARCH })),
  );
}

describe('daily work in the console', { skip: needs('Chromium') }, () => {
  after(() => cleanups.run());
  before(async () => {
    cluster = await startCluster(cleanups, { partitions: 2 });
    ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS });
    cleanups.after(() => ledger.close());
    accounts = ledger.accounts({ partition: 1 });
    ({ http } = await startGateway(cleanups, cluster, { args: ['--time-zone', 'Asia/Tokyo', '--timeout', '60s'] }));
    origins.push(http);
    ({ page, problems } = await openBrowser(cleanups, origins));
    page.setDefaultTimeout(READY_MS);
    await (await page.context().newCDPSession(page)).send('Emulation.setTimezoneOverride', { timezoneId: 'America/New_York' });
    await fillLedger();
  });
  afterEach(async () => {
    await page.emulateMedia({ media: 'screen' });
    assert.deepEqual(
      problems.splice(0).filter((problem) => !problem.startsWith('Failed to load resource')),
      [],
    );
  });

  test('searching again after a refund shows what is left, and so does the link to the same page', async () => {
    const { offset } = await pay('again', 4000n);
    await open('?q=again');
    await shows(verdict(), ['Went through 40.00 EUR moved from customers:alice to shop.']);
    await accounts.reverse({ key: 'again-1', of: 'again', amount: 1500n });
    await searchFor('again');
    await shows(verdict(), [
      'Partly refunded 40.00 EUR moved from customers:alice to shop, of which 15.00 EUR was refunded and 25.00 EUR is left.',
    ]);
    await link(String(offset)).click();
    await page.getByRole('heading', { name: `Transaction ${offset}` }).waitFor();
    await shows(page.locator('.verdict h2'), ['Partly refunded']);
    await accounts.reverse({ key: 'again-2', of: 'again' });
    await link(String(offset)).click();
    await shows(verdict(), ['Reversed 40.00 EUR moved from customers:alice to shop. Later, again-2 moved the rest back.']);
  });

  test('the verdict of a hold follows its captures, and states what was paid', async () => {
    const reserved = '40.00 EUR was reserved for a payment from customers:alice to shop.';
    await accounts.hold({ key: 'stay', from: 'customers:alice', to: 'shop', amount: 4000n });
    await open('?q=stay');
    await shows(verdict(), [`Hold placed ${reserved} This transaction moved no money.`]);
    await accounts.capture({ key: 'night-1', hold: 'stay', amount: 1500n, keepRest: true });
    const rest = 'The hold stay is still open, and 15.00 EUR of it has been paid. 25.00 EUR is still reserved.';
    await shows(verdict(), [`Hold partly captured ${reserved} ${rest}`]);
    await searchFor('night-1');
    await shows(verdict(), [`Went through 15.00 EUR moved from customers:alice to shop. ${rest}`]);
    await accounts.capture({ key: 'night-2', hold: 'stay', amount: 500n });
    await searchFor('stay');
    await shows(verdict(), [`Hold captured ${reserved} The hold stay is now captured, and 20.00 EUR of it has been paid.`]);
  });

  test('searching again shows the present balance of an account', async () => {
    await openAccounts('wallet');
    await open('?q=wallet');
    await shows(rowsOf('Accounts in partition 1'), ['wallet open 0.00 EUR 0.00 EUR']);
    await pay('to-wallet', 700n, { to: 'wallet' });
    await searchFor('wallet');
    await shows(rowsOf('Accounts in partition 1'), ['wallet open 7.00 EUR 7.00 EUR']);
  });

  test('Apply, and another start, read a period and its export again', async () => {
    await openAccounts('income');
    const post = (key: string, amount: bigint) => pay(key, amount, { from: 'bank', to: 'income', ...IN_MARCH });
    const check = async (closing: string): Promise<void> => {
      await shows(rowsOf('Movements').locator('td:last-child'), [closing, closing]);
      assert.equal(csvRows(await download('Export CSV'))[0]?.closing, closing);
    };
    await post('income-1', 580n);
    await open(`period?${MARCH}&prefix=income`);
    await check('5.80');
    await post('income-2', 50_000n);
    await button('Apply').click();
    await check('505.80');
    await post('income-3', 100n);
    await page.getByLabel('From').fill('2025-03-02');
    await button('Apply').click();
    await check('506.80');
  });

  test('Apply reads a balance sheet again, and keeps its open groups', async () => {
    await openAccounts('sheet:cash');
    await open('accounts?date=2025-03-31&prefix=sheet');
    await button('sheet:').click();
    await shows(rowsOf('Accounts by prefix').locator('td:last-child'), ['0.00 EUR', '0.00 EUR']);
    await pay('sheet-1', 50_000n, { to: 'sheet:cash', ...IN_MARCH });
    await button('Apply').click();
    await shows(page.locator('td.balance'), Array(3).fill('500.00 EUR'));
  });

  test('after a close, Apply shows a period and a balance sheet as final', async () => {
    for (const [view, before] of [
      ['period?from=2020-01-01&to=2020-01-31&prefix=bank', '2020-02-01'],
      ['accounts?date=2020-02-29&prefix=bank', '2020-03-01'],
    ] as const) {
      await open(view);
      await shows(page.locator('main .badge'), ['Not final']);
      await accounts.closePeriod({ key: `close-${before}`, before: new Date(before) });
      await button('Apply').click();
      await shows(page.locator('main .badge'), ['Final']);
      if (view.startsWith('period')) await page.getByText('closed before 2020-02-01 09:00:00 Asia/Tokyo').waitFor();
    }
  });

  test("every card of figures shows when it was read, in the gateway's zone", async () => {
    await accounts.hold({ key: 'timed', from: 'customers:alice', to: 'shop', amount: 1n });
    for (const [view, count] of Object.entries({
      ...{ '': 1, '?q=refunded': 1, '?q=timed': 2, '?q=order:1': 1, '?q=shop': 1, '?q=nothing': 1, 'transactions/5': 1, 'holds/timed': 2 },
      ...{ accounts: 2, 'accounts?date=2025-03-31': 2, 'accounts/shop': 5, [`period?${MARCH}`]: 1, log: 1, cluster: 2, grants: 1 },
    })) {
      const start = tokyoText(Date.now());
      await open(view);
      await until(`${view} has ${count} times`, async () => (await page.locator('.read-at').count()) === count);
      for (const text of await page.locator('.read-at').allInnerTexts()) {
        const [, time = ''] = /^Read at (.*) Asia\/Tokyo$/.exec(text) ?? [];
        assert.ok(start <= time && time <= tokyoText(Date.now()), `${view}: ${text}`);
      }
    }
  });

  test('a balance that cannot be refreshed keeps the time at which it was read', async (t) => {
    await open('accounts/shop');
    await page.locator('.balances').waitFor();
    t.after(() => page.unrouteAll());
    await page.route('**/v1/accounts/-?*', (route) => route.abort());
    await page.getByRole('alert').waitFor();
    const failedAt = tokyoText(Date.now());
    const text = String(await page.locator('.balances + .read-at').textContent());
    assert.ok(text < `Read at ${failedAt}`, text);
  });

  test('following an account in the log shows a decline, with its payer, payee and amount', async () => {
    const row = ['Declined', 'customers:bob → shop customers:bob had insufficient funds', '99.00 EUR'];
    await open('accounts/customers:bob');
    await link('Follow in the log').click();
    await page.getByText('Live', { exact: true }).waitFor();
    await decline('followed');
    await shows(rowsOf('Transactions').filter({ hasText: 'followed' }).locator('td:nth-child(n+5)'), row);
    for (const view of ['', '?q=order:1']) {
      await open(view);
      await shows(rowsOf('Transactions').first().locator('td:nth-child(n+5)'), row);
    }
  });

  test('a statement of a month with backdated postings points to value dates', async () => {
    await open(`accounts/imported?${MARCH}`);
    await page.getByText('Nothing was committed on these dates').waitFor();
    await link('select by value date').click();
    await shows(rowsOf('Statement').first().locator('td:last-child'), ['62.00 EUR']);
    assert.equal(csvRows(await download('Export CSV')).length, 62);
  });

  test('a statement describes each line, and its files keep the descriptions as text', async () => {
    const texts = ['Miete März <b>', '=1+1', '007', 'x'.repeat(201)];
    await openAccounts('described');
    for (const [at, data] of [...texts, Uint8Array.of(0xff)].entries()) await pay(`described-${at}`, 1n, { to: 'described', data });
    await open('accounts/described');
    await shows(page.locator('.description'), ['Binary data', `${'x'.repeat(200)}…`, '007', '=1+1', 'Miete März <b>']);
    assert.deepEqual(
      csvRows(await download('Export CSV')).map(({ data }) => data),
      [...texts.with(1, "'=1+1"), 'base64 /w=='],
    );
    assert.deepEqual(
      (await sheetRows(await download('Export Excel'))).map((row) => row.at(-1)),
      ['data', ...texts, 'base64 /w=='],
    );
  });

  test('a statement and its export work while a node is too old for descriptions', async (t) => {
    t.after(() => page.unrouteAll());
    await page.route(/withData=true/, (route) => route.fulfill({ status: 502, json: { code: 'VERSION_SKEW' } }));
    await open('accounts/imported');
    await page.getByText('Descriptions are missing').waitFor();
    assert.deepEqual([await rowsOf('Statement').count(), csvRows(await download('Export CSV')).length], [25, 62]);
  });

  test('a verdict names the amounts, payers and payees', async () => {
    await open('');
    for (const [key, text] of Object.entries({
      'with-fee':
        'Went through 1,164.00 EUR moved from customers:alice to shop. 36.00 EUR moved from customers:alice to fees. In total, 1,200.00 EUR was paid.',
      'refund-of-a-damaged-item': 'Went through 15.00 EUR moved from shop to customers:alice. It partly reverses refunded.',
      declined:
        'Declined The attempt of 99.00 EUR from customers:bob to shop failed. customers:bob had insufficient funds. No money moved. A new attempt needs a new idempotency key.',
    })) {
      await searchFor(key);
      await shows(verdict(), [text]);
    }
  });

  test('a refused transact is not shown as committed, nor a write of its type as refused', async () => {
    await ledger.transact({ type: 'booking', key: 'refused', partition: 1 }, (decision) => decision.refuse('taken'));
    await ledger.submit({ type: 'transact.answer', key: 'lookalike', partition: 1, data: 'x' });
    await open('?q=refused');
    await shows(verdict(), ['Refused The service refused the request, or had nothing to write. No money moved.']);
    await searchFor('lookalike');
    await shows(page.locator('.verdict h2'), ['Committed']);
  });

  test('a void in one partition is not final, and never stands beside a payment in another', async () => {
    const titles = page.locator('.verdict h2');
    for (const key of ['voided', 'elsewhere']) await ledger.resolve(key, { partition: 1 });
    await open('?q=voided');
    await page.getByText('This key is not void in partition 2').waitFor();
    await ledger.resolve('voided');
    await shows(page.locator('.notice, .verdict h2'), ['Void']);
    await searchFor('elsewhere');
    await page.getByText('This key is not void in partition 2').waitFor();
    const other = ledger.accounts({ partition: 2 });
    await other.open(['a', 'b'].map((id) => ({ id, asset: 'JPY', min: null })));
    await other.transfer({ key: 'elsewhere', from: 'a', to: 'b', amount: 1n });
    await shows(titles, ['Went through']);
  });

  test('"Older" and "Newer" turn the pages of a statement, and bring their first line into view', async () => {
    const balance = rowsOf('Statement').first().locator('td:last-child');
    for (const view of ['accounts/imported', 'accounts/imported?by=effectiveAt']) {
      await open(view);
      await shows(balance, ['62.00 EUR']);
      for (const [label, first] of [
        ['Older', 37],
        ['Older', 12],
        ['Newer', 37],
        ['Newer', 62],
      ] as const) {
        await button(label).click();
        await shows(balance, [`${first}.00 EUR`]);
        await until(`${label} shows the line ${first}`, () => isInView(balance));
      }
    }
  });

  test('"Newer" returns to the earlier results of a tag', async () => {
    const offsets = rowsOf('Transactions').locator('td:first-child');
    await open('?q=file:1');
    const newest = Number(await offsets.first().textContent());
    for (const [label, skipped] of [
      ['Older', 25],
      ['Older', 50],
      ['Newer', 25],
    ] as const) {
      await button(label).click();
      await shows(offsets.first(), [String(newest - skipped)]);
    }
  });

  /** Follows a link far down the page, and checks that Back and a reload return to it. */
  async function assertKeepsPlace(target: Locator): Promise<void> {
    await target.scrollIntoViewIfNeeded();
    const y = await page.evaluate<number>('scrollY');
    assert.ok(y > 500, `scrolled to ${y}`);
    const title = String(await page.locator('h1').textContent());
    await target.click();
    await page.locator('h1').filter({ hasNotText: title }).waitFor();
    for (const leave of [() => page.goBack(), () => page.reload()]) {
      await leave();
      await target.waitFor();
      await until(`the page is at ${y}`, async () => (await page.evaluate('scrollY')) === y);
    }
  }

  test('Back and a reload return to the same line of a statement', async () => {
    await open('accounts/imported');
    await button('Older').click();
    await assertKeepsPlace(rowsOf('Statement').filter({ hasText: '15.00 EUR' }).locator('td:first-child a'));
  });

  test('Back and a reload keep the groups, rows and position of a balance sheet', async () => {
    await open('accounts?date=2025-03-31');
    await button('members:').click();
    await button('Show more').click();
    await assertKeepsPlace(link('members:1070'));
  });

  test('a period keeps its group and page, and a later batch is read again', async () => {
    const row = page.locator('tr:visible', { hasText: 'members:2000' });
    await open(`period?${MARCH}&prefix=members&empty=show`);
    await button('members:').click();
    for (let turn = 1; turn <= 10; turn++) {
      await button('Next').click();
      await link(`members:${1000 + 100 * turn}`).waitFor();
    }
    assert.ok(await isInView(row));
    await pay('to-member', 300n, { to: 'members:2000', ...IN_MARCH });
    await page.reload();
    await shows(row, ['members:2000 EUR 0.00 0.00 3.00 3.00']);
    const last = link('members:2099');
    await last.scrollIntoViewIfNeeded();
    const { y } = (await last.boundingBox()) ?? assert.fail();
    await last.click();
    await page.locator('.balances').waitFor();
    await page.goBack();
    await until('the row is in its place', async () => Math.abs(((await last.boundingBox())?.y ?? 0) - y) < 2);
  });

  for (const width of [400, 640, 1000, 1280])
    test(`every amount is in view at ${width} px`, async () => {
      for (const [view, amount] of Object.entries({
        '?q=order:1': '1,200.00',
        '?q=refunded': 'Partial refund 15.00',
        '?q=customers:': '1,23',
        accounts: 'customers:',
        'accounts/customers:alice': '1,234,567.89',
        [`period?${MARCH}`]: 'customers:',
      })) {
        await open(view, width);
        await page.locator('td', { hasText: amount }).first().waitFor();
        assert.deepEqual(await page.evaluate(CUT_AMOUNTS), [], view);
      }
    });

  test('the file of a statement is named after its account, in any script', async () => {
    await open('accounts/顧客');
    assert.equal((await download('Export CSV')).name, 'statement-顧客.csv');
  });

  test('a search with decomposed accents finds the account, and offers the other spelling of a key', async () => {
    await open(`?q=${'customers:zoé'.normalize('NFD')}`);
    await shows(page.locator('td.name'), ['customers:zoé']);
    await searchFor('café'.normalize('NFD'));
    await link('Search with composed accents').click();
    await shows(page.locator('.verdict h2'), ['Went through']);
  });

  test('a date that does not exist is an error in every view, and a leap day is not', async () => {
    for (const view of ['accounts?date=2026-11-31', 'period?from=2026-02-01&to=2026-02-29', 'accounts/shop?from=2026-1-5']) {
      await open(view);
      await shows(page.locator('h1, table'), ['Invalid date']);
    }
    await open('accounts?date=2024-02-29');
    await shows(page.locator('h1'), ['Balance sheet']);
  });

  test('a part of an id shows its account first, without the verdict "Not found"', async () => {
    await open('?q=alice');
    await shows(page.locator('main :is(h2, td.name, .match)'), [
      'Accounts with a similar id in partition 1',
      'customers:alice',
      'No transaction has this idempotency key so far. One that is in flight can still commit.',
    ]);
  });

  test('the trial balance is exported with every account and its date, and text stays text', async () => {
    const ids: string[] = [];
    for await (const { id } of accounts.list()) ids.push(id);
    await open('accounts');
    const csv = await download('Export CSV');
    const rows = csvRows(csv);
    assert.deepEqual(
      rows.map(({ id }) => id),
      ids.map((id) => id.replace(/^=/, "'=")),
    );
    assert.equal(
      rows.reduce((sum, { balance = '' }) => sum + BigInt(balance.replace('.', '')), 0n),
      0n,
    );
    const { date = '', offset } = rows[0] ?? {};
    assert.match(date, /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d Asia\/Tokyo$/);
    assert.equal(csv.name, `trial-balance-partition-1-${date.slice(0, 10)}.csv`);
    const sheet = await sheetRows(await download('Export Excel'));
    assert.equal(sheet[0]?.[0], `Trial balance of partition 1 at offset ${offset}`);
    assert.deepEqual(
      sheet.slice(6).map(([id]) => id),
      ids,
    );
  });

  test('a balance sheet is exported as it is shown, and printed beyond the rows of the screen', async () => {
    await open('accounts?date=2025-03-31&prefix=顧');
    await link('顧客').waitFor();
    await pay('after-the-sheet', 1n, { to: '顧客', ...IN_MARCH });
    const file = await download('Export Excel');
    const sheet = await sheetRows(file);
    assert.deepEqual(
      [file.name, sheet[1]?.[0], sheet.slice(6)],
      ['balance-sheet-partition-1-2025-03-31.xlsx', 'Value dates up to the end of 2025-03-31 Asia/Tokyo', [['顧客', 'EUR/2', 0, 1, 1]]],
    );
    await open('accounts?date=2025-03-31&prefix=members:');
    assert.equal(csvRows(await download('Export CSV')).length, MEMBERS.length);
    await page.emulateMedia({ media: 'print' });
    await page.getByText('Incomplete: further rows are not listed').waitFor();
    assert.equal(await page.locator('tbody a:visible').count(), 1000);
  });

  test('narrow views are accessible', async () => {
    for (const view of ['?q=refunded', `period?${MARCH}`]) {
      await open(view, 400);
      await page.locator('td.number').first().waitFor();
      assert.deepEqual(await accessibilityViolations(page), [], view);
    }
  });

  test("an outage is listed once, in the gateway's zone, and as a minimum after a reload", async (t) => {
    const { leader } = (await ready(cluster)).partitions[0] ?? assert.fail();
    const victim = cluster.ids().find((id) => id !== leader) ?? assert.fail();
    await cluster.kill(victim);
    const start = tokyoText(Date.now());
    await open('cluster');
    await page.locator('.events summary').click();
    const outages = page.locator('.events li', { hasText: new RegExp(`${victim} (is|did) not respond`) });
    const [, time = ''] =
      /^Before (\S+) Asia\/Tokyo\s+n\d is not responding, for at least \d+ s$/.exec(String(await outages.textContent())) ?? [];
    const now = tokyoText(Date.now());
    assert.ok(
      [start, now].some((day) => start <= day.slice(0, 11) + time && day.slice(0, 11) + time <= now),
      String(await outages.textContent()),
    );
    await page.getByText('Times are in Asia/Tokyo').waitFor();
    // The polls fail for longer than the page can bridge, and the node returns after them.
    t.after(() => page.unrouteAll());
    await page.route('**/v1/activity*', (route) => route.abort(), { times: 5 });
    await page.getByRole('alert').waitFor();
    await page.getByRole('alert').waitFor({ state: 'detached' });
    cluster.startNode(victim);
    await outages
      .getByText(/did not respond for at least \d+ s/)
      .last()
      .waitFor();
    await page.getByRole('heading', { name: '3 of 3 nodes' }).waitFor();
    assert.equal(await outages.count(), 1);
  });

  test('the console of a drill says that it is not the ledger', async (t) => {
    const [source, directory] = [await startCluster(t, { nodes: 1 }), await temporaryDirectory(t)];
    await commandsOf(source).json('submit', 'payment', '--key', 'first');
    await commandsOf(source).json('backup', 'save', join(directory, 'backup'));
    const drill = await DevCluster.prepare({ nodes: 1, partitions: 1, basePort: 0, directory: join(directory, 'drill') });
    t.after(() => drill.stop('SIGKILL'));
    await commandInProcess(['restore', join(directory, 'backup'), '--config', drill.configFile('n1'), '--drill']);
    drill.startNode('n1');
    const gateway = await startGateway(t, `${drill.url}?drill=true`);
    origins.push(gateway.http);
    for (const base of [gateway.http, `${gateway.http}/drill`]) {
      await page.goto(`${base}/#/?q=first`);
      await shows(page.locator('.notice.unsure strong, .verdict h2'), ['This is a drill, not the ledger.', 'Committed']);
      await link('Accounts').click();
      await page.getByText(`curl '${gateway.http}/drill/v1/accounts`).waitFor();
    }
    await page.goto('about:blank');
  });
});
