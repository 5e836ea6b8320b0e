// The console in Chromium, served by `ledgerline dev`. The tests share the cluster and the page. Partition 1 has a
// sample ledger, partition 2 takes books, unusual and bulk data, and partition 3 starts empty.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, afterEach, before, describe, type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { type AccountGrantInput, Ledgerline, verifyReceipt } from '@ledgerline/client';
import { parse } from 'csv-parse/sync';
import type { Dialog, Download, Page, Request } from 'playwright-core';
import { freePorts } from '../../../cmd/testkit/dev-cluster.ts';
import { accessibilityViolations, openBrowser, shows, TRANSIENT_FAILURE } from '../../support/browser.ts';
import { startGateway } from '../../support/gateway.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, exitOf, firstLine, MAIN, READY_MS, temporaryDirectory, until } from '../../support/processes.ts';
import { zoneAtNoon } from '../../support/zone-at-noon.ts';
import { fillSampleBooks, fillSampleCards, fillSampleLedger, type Post, poster } from './sample-ledger.ts';

const MANY_ACCOUNTS = Number(process.env.LEDGERLINE_CONSOLE_ACCOUNTS ?? 20_000);
const UNUSUAL_IDS = [
  ...['..', '.', '-', 'a/b', '%', '%2F', '#', '?x=1&y', 'a+b c', '__proto__', 'constructor', 'toJSON'],
  ...['<img src=x onerror="document.title=1">', "it's", 'שלום', 'w'.repeat(256)],
].map((id) => [id, id] as const);
const INVISIBLE_IDS = [
  ['pay\u202egpj.exe', 'pay\\u{202e}gpj.exe'],
  ['zero\u200bwidth ', 'zero\\u{200b}width␣'],
] as const;
/** Every search also tries its text as the id of a hold. */
const NO_SUCH_HOLD = /status of 404.*\/v1\/holds\//;

const cleanups = new Cleanups();
let http: string;
let url: string;
let page: Page;
let problems: string[];
let post: Post;
let ledger: Ledgerline;
let invoice: Awaited<ReturnType<Post>>;
const origins: string[] = [];
/** Chromium logs every failed request. These patterns match the failures that the current test causes. */
const expectedFailures: RegExp[] = [];

/** Loads the console afresh. */
async function open(fragment: string, base = http): Promise<void> {
  await page.goto('about:blank');
  await page.goto(`${base}/#/${fragment}`);
}

async function searchFor(text: string): Promise<void> {
  await page.getByRole('textbox', { name: 'Search' }).fill(text);
  await page.keyboard.press('Enter');
}

const heading = (name: string) => page.getByRole('heading', { name, exact: true });
const button = (name: string) => page.getByRole('button', { name, exact: true });
const rowsOf = (table: string) => page.getByRole('table', { name: table, exact: true }).locator('tbody tr');

/** The console does not retry a download, so this clicks again if an election made it fail. */
async function download(name: string): Promise<string> {
  const files: Download[] = [];
  const accept = (dialog: Dialog) => dialog.accept();
  page.on('dialog', accept).once('download', (file) => files.push(file));
  await button(name).click();
  await until(`${name} starts a download`, async () => {
    if (await page.locator('.failure').isVisible()) await button(name).click();
    return files.length > 0;
  });
  page.off('dialog', accept);
  return readFileSync(await (files[0] ?? assert.fail()).path(), 'utf8');
}

async function assertFitsScreen(what: string): Promise<void> {
  await until(`${what} fits the screen`, () => page.evaluate<boolean>('document.documentElement.scrollWidth <= innerWidth'));
}

test('the console is smaller than 150 kB when compressed', () => {
  const folder = join('build', 'bin', 'console');
  assert.deepEqual(readdirSync(folder).sort(), ['console.css', 'console.js', 'index.html']);
  const bytes = readdirSync(folder).reduce((sum, name) => sum + gzipSync(readFileSync(join(folder, name))).length, 0);
  assert.ok(bytes < 150_000, `${bytes} bytes`);
});

describe('the console', { skip: needs('Chromium', 'curl') }, () => {
  after(() => cleanups.run());
  before(async () => {
    const dev = spawn(process.execPath, [MAIN, 'dev', '--base-port', '0', '--partitions', '3', '-o', 'json'], {
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    cleanups.after(async () => void (dev.kill('SIGINT') && (await exitOf(dev))));
    ({ http, url } = JSON.parse(await firstLine(dev)));
    origins.push(http);
    ({ page, problems } = await openBrowser(cleanups, origins));
    page.setDefaultTimeout(READY_MS);
    ledger = await Ledgerline.connect(url, { defaultDeadlineMs: READY_MS });
    cleanups.after(() => ledger.close());
    post = poster(http);
    invoice = await fillSampleLedger(post);
    await fillSampleBooks(post, 2);
    await fillSampleCards(post, 2);
  });
  afterEach(async () => {
    await page.goto('about:blank');
    // Filtered only now, because a view keeps sending requests until it is closed.
    const expected = [TRANSIENT_FAILURE, NO_SUCH_HOLD, ...expectedFailures.splice(0)];
    const unexpected = problems.splice(0).filter((problem) => !expected.some((pattern) => pattern.test(problem)));
    assert.deepEqual(unexpected, []);
  });

  test('the commands of the empty state make a payment, which then appears', async () => {
    await open('?partition=3');
    const commands = String(await page.locator('.empty pre').textContent());
    await until('the outcome of the commands is known', async () => {
      const { stdout } = await promisify(execFile)('sh', ['-ec', commands], { env: { PATH: process.env.PATH } });
      return !stdout.includes('"outcome":"unknown"');
    });
    await shows(rowsOf('Transactions').first().locator('td:nth-child(n+3)'), [
      'top-up-1',
      'transfer',
      'Went through',
      'bank → alice',
      '12.00 EUR',
    ]);
  });

  test('one search shows that a payment went through, with its legs, balances and a receipt that verifies', async () => {
    await open('');
    await searchFor(' invoice-4711 ');
    await heading('Went through').waitFor();
    await shows(rowsOf('Legs'), ['customers:alice merchants:bookshop 1,164.00 EUR', 'customers:alice fees 36.00 EUR']);
    await shows(rowsOf('Balances after this transaction').filter({ hasText: 'alice' }), ['customers:alice 647.31 EUR']);
    await shows(page.locator('pre'), ['{"order":"A-20931","channel":"web"}']);
    const proven = verifyReceipt(await download('Download receipt'), invoice.place);
    assert.deepEqual([proven.offset, proven.legs?.map(({ amount }) => amount)], [invoice.offset, [116400n, 3600n]]);
  });

  test('a receipt is requested only after a confirmation that says what it discloses', async (t) => {
    await open(`transactions/${invoice.offset}`);
    let isRequested = false;
    const record = (request: Request): void => {
      isRequested ||= request.url().includes('/v1/receipts/');
    };
    page.on('request', record);
    t.after(() => void page.off('request', record));
    const asked = page.waitForEvent('dialog').then((dialog) => dialog.dismiss().then(() => dialog.message()));
    await button('Download receipt').click();
    assert.match(await asked, /auditor.*discloses.*other customers/s);
    await searchFor('invoice-4712');
    await heading('Declined').waitFor();
    assert.equal(isRequested, false);
  });

  test('a statement is exported as a workbook, and an export that is cut short is reported instead of saved', async (t) => {
    await open('accounts/customers:alice');
    assert.match(await download('Export Excel'), /^PK.*xl\/workbook\.xml/s);
    const dying = createServer((_, response) =>
      response.writeHead(200, { 'content-length': 100 }).write('offset\r\n', () => response.destroy()),
    );
    await once(dying.listen(0, '127.0.0.1'), 'listening');
    t.after(() => void dying.close());
    const origin = `http://127.0.0.1:${(dying.address() as AddressInfo).port}`;
    origins.push(origin);
    await page.route(/format=csv/, (route) => route.continue({ url: origin }), { times: 1 });
    await button('Export CSV').click();
    await shows(page.locator('.failure'), ['The download was cut short, so no file was saved: Try again']);
    expectedFailures.push(/ERR_CONTENT_LENGTH_MISMATCH/);
  });

  test('a decline, a void key and a hold each have their own verdict', async () => {
    await open('');
    for (const [key, verdict] of [
      [
        'invoice-4712',
        'Declined The attempt of 99.00 EUR from customers:bob to merchants:hotel failed. customers:bob had insufficient funds. No money moved. A new attempt needs a new idempotency key.',
      ],
      ['invoice-4713', 'Void Nothing was committed under this key, and nothing ever can be. A new attempt needs a new idempotency key.'],
      [
        'booking-88',
        'Hold placed 360.00 EUR was reserved for a payment from customers:alice to merchants:hotel. This transaction moved no money.',
      ],
    ] as const) {
      await searchFor(key);
      await shows(page.locator('.verdict > .icon + div'), [verdict]);
    }
  });

  test('"not found" is not final: the verdict changes when the key commits in any partition', async () => {
    await open('?q=late');
    await page.getByText('This is not final').waitFor();
    await post('transactions?partition=2', { type: 'note', data: 'hello' }, { key: 'late' });
    await shows(page.locator('.match, .verdict h2'), ['The transaction with this idempotency key in partition 2', 'Committed']);
  });

  test('a failed lookup is reported as a failure, not as "not found", and recovers', async () => {
    await page.route('**/v1/keys/**', (route) => route.abort());
    await open('?q=invoice-4711');
    await page.getByRole('alert').getByText('The gateway did not respond').waitFor();
    assert.equal(await heading('Not found').count(), 0);
    await page.unrouteAll();
    await heading('Went through').waitFor();
    expectedFailures.push(/ERR_FAILED/);
  });

  test('the status is polled while the reads of a search hang', async () => {
    let hung = 0;
    await page.route(/v1\/(keys|accounts|holds)/, () => void hung++);
    await open('?q=invoice-4711');
    for (let count = 0; count < 3; count++) await page.waitForResponse(/v1\/status/);
    await page.unrouteAll();
    assert.equal(hung, 4);
  });

  test('the read of an asset that hangs ends with its view', async (t) => {
    const isAssetRead = (request: Request) => request.url().includes('/v1/accounts/-?');
    await page.route(/v1\/accounts\/-\?/, () => undefined);
    t.after(() => page.unrouteAll());
    await Promise.all([page.waitForRequest(isAssetRead), open('?q=invoice-4712')]);
    await Promise.all([page.waitForEvent('requestfailed', isAssetRead), searchFor('invoice-4713')]);
  });

  test('a bare number gives a link to the offset, and no verdict', async () => {
    await open('?q=3');
    const link = page.getByRole('link', { name: 'The transaction at this offset in partition 1' });
    await link.waitFor();
    assert.doesNotMatch((await page.locator('main').textContent()) ?? '', /Went through|Committed|Declined/);
    await link.click();
    await page.locator('.verdict h2').waitFor();
    expectedFailures.push(/status of 404/);
  });

  test('a text that is a key, an offset and an account shows all three', async () => {
    await post('accounts?partition=2', { id: '2', asset: 'EUR/2' });
    await post('transactions?partition=2', { type: 'note', data: 'two' }, { key: '2' });
    await open('?q=2');
    await page.getByText('The transaction with this idempotency key in partition 2').waitFor();
    await page.getByText('The transaction at this offset in partition 1').waitFor();
    await shows(rowsOf('Accounts in partition 2'), ['2 open 0.00 EUR 0.00 EUR']);
    expectedFailures.push(/status of 404/);
  });

  test('the tree has totals, and leads to an account with its holds, statement and CSV export', async () => {
    await open('accounts');
    await page.getByText('Balanced', { exact: true }).waitFor();
    await shows(rowsOf('Trial balance'), ['EUR/2 4,466.89 EUR 4,466.89 EUR 0.00 EUR', 'JPY 1,250,000 JPY 1,250,000 JPY 0 JPY']);
    await shows(rowsOf('Accounts by prefix').locator('td:first-child'), ['bank:', 'customers:', 'fees', 'merchants:']);
    await shows(rowsOf('Accounts by prefix').first().locator('td:last-child'), ['−2,540.00 EUR −1,250,000 JPY']);
    await button('customers:').click();
    await page.getByRole('link', { name: 'customers:alice' }).click();
    await shows(page.locator('.figures dd'), ['721.51 EUR', '361.51 EUR', '360.00 EUR', '0.00 EUR']);
    await shows(rowsOf('Open holds').locator('td:first-child'), ['booking-88']);
    await shows(rowsOf('Statement').first().locator('td:nth-child(n+3)'), [
      'refund-4709',
      'transfer',
      'merchants:bookshop',
      '+74.20 EUR',
      '721.51 EUR',
    ]);
    await page.getByRole('img', { name: /^The balance, from 2,500.00 at .* to 721.51 at/ }).waitFor();
    const lines: { key: string }[] = parse(await download('Export CSV'), { columns: true, bom: true });
    assert.deepEqual([lines.length, lines[0]?.key, lines.at(-1)?.key], [8, 'top-up-1', 'refund-4709']);

    // The last date of a range is inclusive.
    const day = String(await rowsOf('Statement').first().locator('.time').textContent()).slice(0, 10);
    await page.getByLabel('To', { exact: true }).fill('2020-01-01');
    await button('Apply').click();
    await page.getByText('Nothing was committed on these dates').waitFor();
    assert.deepEqual(parse(await download('Export CSV'), { columns: true, bom: true }), []);
    await open(`accounts/customers:alice?from=${day}&to=${day}`);
    await rowsOf('Statement').getByText('refund-4709').waitFor();
  });

  test('a tag finds the transactions of an order, which link to their reversal, original and tags', async () => {
    const fact = (name: string) =>
      page
        .locator('.facts > div')
        .filter({ has: page.getByText(name, { exact: true }) })
        .locator('dd');
    await open('');
    await searchFor('order=B-17');
    await shows(rowsOf('Transactions').locator('td:nth-child(3), td:nth-child(5), td:last-child'), [
      ...['refund-17', 'Went through', '49.99 GBP', 'pay-17', 'Reversed', '49.99 GBP', 'try-17', 'Declined', '49.99 GBP'],
    ]);
    await rowsOf('Transactions').nth(1).getByRole('link').first().click();
    await heading('Reversed').waitFor();
    await page.getByRole('link', { name: 'refund-17' }).click();
    await shows(fact('Reverses').getByRole('link'), ['pay-17']);
    await page.getByRole('link', { name: 'order:B-17' }).click();
    await heading('Transactions with this tag in partition 2').waitFor();
    await searchFor('salary-january');
    await shows(fact('Value date'), ['2020-01-31 23:59:59 UTC']);
  });

  test('a decline shows what it attempted, and an update what it changed', async () => {
    await open('?q=late-fee');
    await shows(rowsOf('Attempted'), ['books:carol books:nobody 1.50 GBP']);
    await page.getByText('The value date was in a closed period').waitFor();
    await page.getByText('PERIOD_CLOSED').waitFor();
    await searchFor('freeze-carol');
    await shows(rowsOf('Changes to books:carol'), ['Status open frozen', 'Minimum 0.00 GBP −500.00 GBP']);
  });

  test('a hold is found by its id, and its page shows its state and history', async () => {
    const history = rowsOf('History').locator('td:nth-child(3), td:nth-child(n+5)');
    await open('');
    await searchFor('hotel/1');
    await shows(page.locator('.figures dd'), ['captured', '0.00 CHF', '230.00 CHF']);
    await page.getByRole('link', { name: 'hotel/1' }).click();
    await shows(history, [
      ...['request-1', 'Placed', '', '200.00 CHF', 'minibar', 'Adjusted', '', '235.00 CHF'],
      ...['first-night', 'Partly captured', '100.00 CHF', '135.00 CHF', 'check-out', 'Captured', '130.00 CHF', '0.00 CHF'],
    ]);
    await open('holds/fuel?partition=2');
    await shows(page.locator('.figures dd'), ['released', '0.00 CHF', '61.20 CHF']);
    await shows(history, [
      ...['fuel', 'Placed', '', '90.00 CHF', 'fuel-timeout', 'Released', '', '0.00 CHF'],
      ...['fuel-late', 'Late clearing Forced', '61.20 CHF', '0.00 CHF'],
    ]);
    await open('holds/fuel');
    await page.getByRole('alert').getByText('NOT_FOUND').waitFor();
  });

  test('a transaction shows what became of its hold, and marks a forced leg', async () => {
    const verdict = page.locator('.verdict > .icon + div');
    const reserved =
      'CHF was reserved for a payment from cards:dana to cards:network. The hold hotel/1 is now captured, and 230.00 CHF of it has been paid.';
    await open('?q=request-1');
    await shows(verdict, [`Hold captured 200.00 ${reserved}`]);
    await shows(rowsOf('Holds now'), ['hotel/1 captured 0.00 CHF 230.00 CHF']);
    await searchFor('minibar');
    await shows(verdict, [`Hold captured After this adjustment, 235.00 ${reserved}`]);
    for (const key of ['fuel', 'fuel-timeout']) {
      await open(`?q=${key}`);
      await verdict.getByText('The hold fuel is now released, and 61.20 CHF of it has been paid.').waitFor();
    }
    await searchFor('fuel-late');
    await verdict.getByText('This was a late clearing: the hold was already released.').waitFor();
    await shows(rowsOf('Legs'), ['cards:dana cards:network Forced 61.20 CHF']);
    await open('log?partition=2&account=cards:dana');
    await shows(rowsOf('Transactions').first().locator('.badge'), ['Went through', 'Forced']);
  });

  test('a balance sheet says whether it is final, and leads to a statement by value date that fits a phone', async (t) => {
    t.after(() => page.setViewportSize({ width: 1200, height: 900 }));
    await open('accounts?partition=2&prefix=books:');
    for (const [date, badge, balance] of [
      ['2020-02-01', 'Not final', '6,100.00 GBP'],
      ['2020-01-31', 'Final', '3,000.00 GBP'],
    ] as const) {
      await page.getByLabel('Value date').fill(date);
      await button('Apply').click();
      await shows(page.locator('.page-heading .badge'), [badge]);
      await shows(rowsOf('Accounts by prefix').nth(1).locator('td:last-child'), [balance]);
    }
    await page.getByRole('link', { name: 'books:carol' }).click();
    const balances = rowsOf('Statement').locator('td:last-child');
    await shows(balances, ['3,000.00 GBP']);
    await page.getByLabel('To', { exact: true }).fill('');
    await button('Apply').click();
    await shows(balances, ['6,100.00 GBP', '6,050.01 GBP', '6,100.00 GBP', '3,000.00 GBP']);
    const lines: { key: string }[] = parse(await download('Export CSV'), { columns: true, bom: true });
    assert.equal(lines[0]?.key, 'salary-january');
    await page.setViewportSize({ width: 360, height: 900 });
    const { x = 0, width = 0 } = (await balances.first().boundingBox()) ?? {};
    assert.ok(width > 0 && x + width <= 360, `the balance ends at ${x + width} px`);
  });

  test("a period has the figures and the closed date in the gateway's time zone, and is exported", async (t) => {
    const gateway = await startGateway(t, url, { args: ['--time-zone', 'Europe/Berlin'] });
    origins.push(gateway.http);
    await open('period?partition=2&prefix=books:c&from=2020-02-01&to=2020-02-29', gateway.http);
    // The last millisecond of January in UTC is in February in Berlin.
    const figures = 'GBP 0.00 0.00 6,100.00 6,100.00';
    await shows(rowsOf('Movements'), [`books:carol ${figures}`, `Total of the prefix ${figures}`]);
    await page.getByText('closed before 2020-02-01 01:00:00 Europe/Berlin').waitFor();
    assert.match(await download('Export CSV'), /\r\nbooks:carol,GBP\/2,0.00,0.00,6100.00,6100.00\r\n$/);
    assert.deepEqual(await accessibilityViolations(page), []);
    await page.goto('about:blank');
  });

  test('a report can be cancelled, and run again', async () => {
    await page.route('**/v1/movements*', () => undefined, { times: 1 });
    const requested = page.waitForRequest('**/v1/movements*');
    await open('period?partition=2&prefix=books:c&from=2020-01-01&to=2020-01-31');
    await requested;
    const aborted = page.waitForEvent('requestfailed');
    await button('Cancel').click();
    await aborted;
    await button('Run again').click();
    await page.getByRole('link', { name: 'books:carol' }).waitFor();
    await shows(page.locator('.card-heading .badge'), ['Final']);
  });

  test('a search works without cluster format 3, but a failed read of a reversal is reported', async () => {
    await page.route(/v1\/(account-transactions|holds)/, (route) => route.fulfill({ status: 409, json: { code: 'NOT_FINALIZED' } }));
    await open('?q=invoice-4711');
    await heading('Went through').waitFor();
    assert.equal(await page.getByRole('alert').count(), 0);
    await searchFor('request-1');
    await heading('Hold placed').waitFor();
    assert.equal(await page.getByRole('alert').count(), 0);
    await searchFor('order:B-17');
    await heading('Not found').waitFor();
    await page.route(/v1\/account-transactions/, (route) => route.fulfill({ status: 503, json: { code: 'NO_QUORUM' } }));
    await searchFor('pay-17');
    await page.getByRole('alert').getByText('A reversal or other details may be missing').waitFor();
    await page.unrouteAll();
    await heading('Reversed').waitFor();
    expectedFailures.push(/status of 409/);
  });

  test('unusual ids stay text, and their links work; the largest amount is exact', async () => {
    const ids = [...UNUSUAL_IDS, ...INVISIBLE_IDS];
    const accounts = ledger.accounts({ partition: 2 });
    await accounts.open([
      { id: 'mint', asset: 'ETH/18', min: null },
      ...ids.map(([id]) => ({ id, asset: 'ETH/18', metadata: { [id]: id } })),
    ]);
    const legs = ids.map(([to], at) => ({ from: 'mint', to, amount: at === 0 ? 2n ** 127n + 1n : BigInt(at) }));
    await accounts.transfer({ key: '..', legs, data: '<script>document.title=1</script>' });
    await open('?q=..');
    await shows(rowsOf('Legs').first(), ['mint .. 170,141,183,460,469,231,731.687303715884105729 ETH']);
    await shows(
      rowsOf('Legs').locator('td:nth-child(2)'),
      ids.map(([, shown]) => shown),
    );
    await assertFitsScreen('the transaction');
    const links = await Promise.all(ids.map((_, at) => rowsOf('Legs').nth(at).getByRole('link').last().getAttribute('href')));
    for (const [at, [, shown]] of ids.entries()) {
      await page.goto(`${http}/${links[at]}`);
      await shows(page.locator('h1, .metadata dd'), [shown, shown]);
      await rowsOf('Statement').getByText('mint').waitFor();
      await until('the title names the account', async () => (await page.title()) === `${shown} · Ledgerline`);
      await assertFitsScreen(shown);
      assert.equal(await page.locator('main img, main script').count(), 0);
    }
  });

  test('a transaction with a generated key shows its state changes, including bytes that are not text', async () => {
    const deltas = [{ put: 'seat/1', value: Uint8Array.of(0xff) }, { delete: 'seat/2' }, { record: 'line\nbreak' }];
    const { key } = await ledger.submit({ partition: 2, type: 'booking', deltas });
    assert.ok('generated' in key);
    await open(`?q=${Buffer.from(key.generated).toString('hex')}`);
    await shows(rowsOf('State changes'), ['put seat/1 base64 /w==', 'delete seat/2', 'record line\\nbreak']);
  });

  test('a missing account shows the problem', async () => {
    await open('accounts/carol');
    await page.getByRole('alert').getByText('carol').waitFor();
    expectedFailures.push(/status of 404/);
  });

  test('the keyboard reaches the content, the search and the tree, and the focus follows navigation', async () => {
    const focused = page.locator(':focus');
    await open('accounts');
    await button('bank:').waitFor();
    await page.keyboard.press('Tab');
    await shows(focused, ['Skip to content']);
    await page.keyboard.press('Enter');
    await page.locator('main:focus').waitFor();
    // The picker of a date input takes the focus, but does not match `:focus`.
    for (let presses = 0; (await page.evaluate('document.activeElement.textContent')) !== 'bank:'; presses++) {
      assert.ok(presses < 12, 'the tree is reachable');
      await page.keyboard.press('Tab');
    }
    await page.keyboard.press('Space');
    await page.getByRole('link', { name: 'bank:eur' }).waitFor();
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    await page.locator('main:focus').getByRole('heading', { name: 'bank:eur' }).waitFor();
    await page.keyboard.type('/x/y\n');
    await page.locator('main:focus').getByRole('heading', { name: 'x/y' }).waitFor();
    await page.goBack();
    await heading('bank:eur').waitFor();
  });

  test('the log is live, filters by URL, pauses, and resumes with Last-Event-ID without a gap', async () => {
    const note = (key: string, type = 'ping') => post('transactions?partition=2', { type, data: key }, { key });
    const keys = rowsOf('Transactions').locator('td:nth-child(3)');
    await note('ping-1');
    await open('log?partition=2');
    await page.getByLabel('Type').fill('ping');
    await page.keyboard.press('Enter');
    await note('pong-1', 'pong');
    await note('ping-2');
    await shows(keys, ['ping-2', 'ping-1']);
    assert.equal(new URL(page.url()).hash, '#/log?type=ping&partition=2');

    const isStream = (request: Request): boolean => request.url().includes('/v1/log/events');
    await Promise.all([
      page.waitForEvent('requestfailed', (request) => isStream(request) && request.url().includes('ping')),
      button('Pause').click(),
    ]);
    await note('ping-3');
    await shows(keys, ['ping-2', 'ping-1']);
    const [resumed] = await Promise.all([page.waitForRequest(isStream), button('Resume').click()]);
    assert.ok(resumed.headers()['last-event-id']);
    await shows(keys, ['ping-3', 'ping-2', 'ping-1']);
  });

  test('a burst of payments keeps the log at 100 rows, and its statement is charted with few requests', async () => {
    const accounts = ledger.accounts({ partition: 2 });
    await accounts.open(['source', 'busy'].map((id) => ({ id, asset: 'EUR/2', min: null })));
    await open('log?partition=2');
    await page.getByText('Live', { exact: true }).waitFor();
    const pay = (key: string) => accounts.transfer({ key, from: 'source', to: 'busy', amount: 1n });
    await Promise.all(Array.from({ length: 2999 }, (_, at) => pay(`burst-${at}`)));
    const { offset } = await pay('burst-end');
    await shows(
      rowsOf('Transactions').locator('td:first-child'),
      Array.from({ length: 100 }, (_, at) => String(offset - at)),
    );

    await open('accounts/busy?partition=2');
    await page.getByText('Sampled at 33 times').waitFor();
    await page.getByRole('img', { name: /^The balance, from 0.01 at .* to 30.00 at/ }).waitFor();
    const newestBalance = rowsOf('Statement').first().locator('td:last-child');
    await shows(newestBalance, ['30.00 EUR']);
    await button('Older').click();
    await shows(newestBalance, ['29.75 EUR']);
    await page.reload();
    await shows(newestBalance, ['29.75 EUR']);
    assert.equal(parse(await download('Export CSV'), { columns: true, bom: true }).length, 3000);
  });

  test('many accounts are counted, paged and found', async () => {
    const id = (at: number): string => `users:${String(at).padStart(7, '0')}`;
    const accounts = ledger.accounts({ partition: 2 });
    for (let start = 0; start < MANY_ACCOUNTS; start += 1000)
      await accounts.open(Array.from({ length: 1000 }, (_, at) => ({ id: id(start + at), asset: 'USD/2' })));
    await open('accounts?partition=2');
    await shows(rowsOf('Accounts by prefix').filter({ hasText: 'users:' }).locator('td:nth-child(2)'), [
      MANY_ACCOUNTS.toLocaleString('en'),
    ]);
    await button('users:').click();
    await button('Show more').click();
    await shows(page.locator(':focus'), [id(50)]);
    assert.equal(await page.getByRole('link', { name: /^users:/ }).count(), 100);
    await searchFor(id(MANY_ACCOUNTS - 1));
    await shows(rowsOf('Accounts in partition 2'), [`${id(MANY_ACCOUNTS - 1)} open 0.00 USD 0.00 USD`]);
  });

  test('every view is accessible in both themes, and fits a phone', async (t) => {
    t.after(() => page.setViewportSize({ width: 1200, height: 900 }));
    await open('');
    for (const [fragment, text] of [
      ['', 'Hold placed'],
      ['?q=invoice-4711', '1,164.00'],
      ['?q=nothing', 'This is not final'],
      [`transactions/${invoice.offset + 1}`, 'INSUFFICIENT_FUNDS'],
      ['accounts', 'Balanced'],
      ['accounts/customers:alice', 'refund-4709'],
      ['?q=order:B-17', 'Reversed'],
      ['accounts/books:carol?partition=2&by=effectiveAt', 'Reverses'],
      ['holds/fuel?partition=2', 'Late clearing'],
      ['?q=fuel', 'The hold with this id'],
      ['log', 'Hold placed'],
      ['unknown', 'names no view'],
    ] as const) {
      await page.goto(`${http}/#/${fragment}`);
      await page.getByText(text).first().waitFor();
      for (const [colorScheme, width] of [
        ['light', 1200],
        ['dark', 360],
      ] as const) {
        await page.emulateMedia({ colorScheme });
        await page.setViewportSize({ width, height: 900 });
        await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
        assert.deepEqual(await accessibilityViolations(page), [], `${fragment} in the ${colorScheme} theme`);
        await assertFitsScreen(fragment);
      }
    }
    await button('Switch to the light theme').click();
    await page.reload();
    await button('Switch to the dark theme').waitFor();
  });

  test('an admin sees the grants, and a scoped user only what its grant covers', async (t) => {
    const accounts = ledger.accounts({ partition: 3 });
    await accounts.open(['treasury', 'wallets:ann', 'network'].map((id) => ({ id, asset: 'SEK/2', min: null })));
    const rights = { debit: ['wallets:*', 'network'], credit: ['network', 'treasury'], read: ['wallets:*'] };
    const granted = await accounts.grant({ key: 'grant-cards', name: 'cards', keyPrefix: 'card:', ...rights });
    const foreign = { from: 'treasury', to: 'wallets:ann', tags: { secret: '1' }, data: 'secret' };
    const topUp = await accounts.transfer({ key: 'secret-1', ...foreign, amount: 5000n });
    await accounts.hold({ key: 'secret-2', ...foreign, amount: 100n });
    await accounts.transfer({ key: 'card:1', from: 'wallets:ann', to: 'network', amount: 1200n, tags: { order: 'C-1' } });
    await accounts.hold({ key: 'card:2', from: 'network', to: 'treasury', amount: 70n });
    await open('grants?partition=3');
    await shows(page.getByRole('navigation').getByRole('link'), ['Search', 'Accounts', 'Period', 'Log', 'Cluster', 'Grants']);
    await shows(rowsOf('Grants'), ['cards card: wallets:* network network treasury wallets:* None None None None None No limit']);
    assert.deepEqual(await accessibilityViolations(page), []);
    await page.setViewportSize({ width: 360, height: 700 });
    await assertFitsScreen('grants');
    await page.setViewportSize({ width: 1200, height: 900 });
    await open(`transactions/${granted.offset}?partition=3`);
    await page.getByText('Set a grant.').waitFor();

    const tokens = join(await temporaryDirectory(t), 'tokens.txt');
    const token = (await commandInProcess(['gateway', 'token', 'create', 'cards', '--role', 'scoped', '--tokens', tokens])).out.trim();
    const gateway = await startGateway(t, url, { args: ['--tokens', tokens, '--timeout', '60s'] });
    origins.push(gateway.http);
    // A search also tries keys and partitions that the grant does not cover, and a hold may have no readable account.
    expectedFailures.push(/status of 401/, /status of 403.*\/v1\/(keys|holds|accounts|account-transactions|log)\b/);
    await open('?partition=3', gateway.http);
    await page.getByLabel('Token').fill(token);
    await page.keyboard.press('Enter');
    await shows(page.getByRole('navigation').getByRole('link'), ['Search', 'Accounts', 'Period', 'Log']);
    await shows(rowsOf('Transactions').locator('td:nth-child(3)'), ['card:2', 'card:1', 'Hidden', 'Hidden', 'Hidden']);
    for (const [fragment, table, rows] of [
      ['?partition=3', 'Transactions', /network → treasury 0.70 SEK/],
      ['log?partition=3', 'Transactions', /card:2 hold .* Hidden transfer Went through treasury → wallets:ann 50.00 SEK/],
      ['?q=card:1', 'Balances after this transaction', /^wallets:ann 38.00 SEK$/],
      ['?q=order:C-1', 'Transactions', /card:1 transfer Went through/],
      [`transactions/${topUp.offset}?partition=3`, 'Balances after this transaction', /^wallets:ann 50.00 SEK$/],
      [`transactions/${topUp.offset + 1}?partition=3`, 'Holds after this transaction', /^Hidden treasury wallets:ann open 1.00 SEK$/],
      ['accounts?partition=3', 'Totals of readable accounts', /^SEK\/2 12.00 SEK 50.00 SEK 38.00 SEK$/],
      [
        'period?partition=3&from=2020-01-01&to=2999-12-31',
        'Movements',
        /^wallets: (SEK 0.00 12.00 50.00 38.00) Total within your grant \1$/,
      ],
      ['accounts/wallets:ann?partition=3', 'Statement', /card:1 .* Hidden transfer treasury \+50.00 SEK/],
      ['holds/card:2?partition=3', 'History', /Placed 0.70 SEK$/],
    ] as const) {
      await page.goto(`${gateway.http}/#/${fragment}`);
      await until(`${fragment} shows ${rows}`, async () =>
        rows.test((await rowsOf(table).allInnerTexts()).join(' ').replace(/\s+/g, ' ').trim()),
      );
      await shows(page.locator('.loading'), []);
      assert.doesNotMatch(String(await page.locator('main').textContent()), /undefined|secret|FORBIDDEN|Not balanced/, fragment);
    }
    assert.deepEqual(await accessibilityViolations(page), []);
    for (const [fragment, text] of [
      ['?q=secret-1', 'may have been made. Only what your grant covers was searched'],
      ['?q=wallets', 'A lookup of this idempotency key was refused'],
      [`transactions/${granted.offset}?partition=3`, 'Your grant covers no transaction'],
      ['accounts/treasury?partition=3', 'lacks the right `read`'],
      ['log', 'no grant in partition 1'],
      ['cluster', "may not read the cluster's activity"],
      ['', 'no grant in partition 1'],
    ] as const) {
      await page.goto(`${gateway.http}/#/${fragment}`);
      await page.getByText(text).waitFor();
      assert.doesNotMatch(String(await page.locator('main').textContent()), /Not found|so far|will then appear/, fragment);
    }
  });

  /** Sets a grant in partition 3, and signs in with a scoped token of that name. Returns the URL of the gateway. */
  async function signInScoped(t: TestContext, grant: Omit<AccountGrantInput, 'key'>): Promise<string> {
    await ledger.accounts({ partition: 3 }).grant({ key: `grant-${grant.name}`, ...grant });
    const tokens = join(await temporaryDirectory(t), 'tokens.txt');
    const { out } = await commandInProcess(['gateway', 'token', 'create', grant.name, '--role', 'scoped', '--tokens', tokens]);
    const gateway = await startGateway(t, url, { args: ['--tokens', tokens, '--timeout', '60s'] });
    origins.push(gateway.http);
    expectedFailures.push(/status of 401/, /status of 403.*\/v1\/(keys|holds|accounts|account-transactions)\b/);
    await open('log?partition=3', gateway.http);
    await page.getByLabel('Token').fill(out.trim());
    await page.keyboard.press('Enter');
    return gateway.http;
  }

  test('a merchant follows its log, sees the tags that its grant reveals, and is told of a revocation', async (t) => {
    const accounts = ledger.accounts({ partition: 3 });
    await accounts.open(['buyers:1', 'merchants:7', 'merchants:8'].map((id) => ({ id, asset: 'DKK/2', min: null })));
    const pay = (order: string, to: string) =>
      accounts.transfer({ key: `secret-${order}`, from: 'buyers:1', to, amount: 250n, tags: { order, secret: '1' }, data: 'secret' });
    await signInScoped(t, { name: 'merchant', read: ['merchants:7'], readTags: ['order'] });
    const references = rowsOf('Transactions').locator('td:nth-child(3)');
    await shows(references, ['Hidden']);
    await shows(page.locator('.filters label'), ['Account', 'Type']);
    const { offset } = await pay('M-1', 'merchants:7');
    await pay('M-2', 'merchants:8');
    await pay('M-3', 'merchants:7');
    await shows(references, ['order:M-3', 'order:M-1', 'Hidden']);
    await shows(rowsOf('Transactions').first().locator('td:nth-child(n+6)'), ['buyers:1 → merchants:7', '2.50 DKK']);
    assert.deepEqual(await accessibilityViolations(page), []);
    await page.getByRole('link', { name: String(offset), exact: true }).click();
    await heading('Went through').waitFor();
    await page.getByText('does not show whether it was partly refunded').waitFor();
    await shows(page.locator('.facts dt'), ['Idempotency key', 'Time', 'Value date', 'Tags', 'Type', 'Offset', 'Partition']);
    assert.doesNotMatch(String(await page.locator('main').textContent()), /undefined|secret|Locks|Data/);
    await page.getByRole('link', { name: 'order:M-1' }).click();
    await shows(references, ['order:M-1']);
    await page.getByRole('link', { name: 'merchants:7' }).click();
    await page.getByRole('link', { name: 'Follow in the log' }).click();
    await shows(references, ['order:M-3', 'order:M-1', 'Hidden']);
    await accounts.revoke({ key: 'revoke-merchant', name: 'merchant' });
    await pay('M-4', 'merchants:7');
    await page.getByText('no grant in partition 3').waitFor();
    await page.getByText('Disconnected').waitFor();
    await shows(references, ['order:M-3', 'order:M-1', 'Hidden']);
  });

  test('a support user with only `readKeys` searches by key, tag and hold, and sees no balance', async (t) => {
    const accounts = ledger.accounts({ partition: 3 });
    await accounts.open(['guest', 'hotel'].map((id) => ({ id, asset: 'CHF/2', min: id === 'guest' ? -77_000n : 0n })));
    const base = await signInScoped(t, { name: 'helpdesk', readKeys: ['pay:'] });
    await page.getByText('No recent transactions').waitFor();
    const stay = { from: 'guest', to: 'hotel', tags: { booking: 'B-1' } };
    await accounts.transfer({ key: 'secret-stay', ...stay, amount: 31_100n });
    await accounts.transfer({ key: 'pay:1', ...stay, amount: 1250n, data: 'room 12' });
    await accounts.hold({ key: 'pay:2', ...stay, amount: 900n });
    await assert.rejects(accounts.transfer({ key: 'pay:3', ...stay, amount: 99_900n }), { code: 'DECLINED' });
    await shows(rowsOf('Transactions').locator('td:nth-child(3)'), ['pay:3', 'pay:2', 'pay:1']);
    for (const [fragment, expected] of [
      ['log?partition=3', /pay:1 transfer Went through guest → hotel 12.50 CHF/],
      ['?q=pay:1', /Went through 12.50 CHF moved from guest to hotel.* room 12 .*booking:B-1/],
      ['?q=pay:3', /Declined The attempt of 99,900 units .* guest had insufficient funds.* guest hotel 99,900 units/],
      ['?q=booking:B-1', /pay:3 .* pay:2 .* pay:1 transfer Went through guest → hotel 12.50 CHF$/],
      ['?q=pay:2', /Hold placed 9.00 CHF was reserved.* The hold with this id.* Reserved 9.00 CHF/],
      ['holds/pay:2?partition=3', /Reserved 9.00 CHF .* Placed 9.00 CHF$/],
      ['accounts?partition=3', /No readable accounts/],
      ['accounts/guest?partition=3', /^Accounts guest Outside your grant\. .*lacks the right `read`/],
    ] as const) {
      await page.goto(`${base}/#/${fragment}`);
      let text = '';
      await until(fragment, async () => {
        text = (await page.locator('main').allInnerTexts()).join('').replace(/\s+/g, ' ').trim();
        return expected.test(text);
      }).catch(() => assert.match(text, expected));
      await shows(page.locator('.loading, [role=alert]'), []);
      assert.doesNotMatch(text, /undefined|secret|Hidden|Balances|311/, fragment);
    }
    assert.deepEqual(await accessibilityViolations(page), []);
    await open('grants?partition=3');
    await shows(rowsOf('Grants').last(), ['helpdesk None None None None None None None pay: None No limit']);
  });

  /** Pays 10.00 with a fee of 0.30, between new accounts whose ids begin with `name`. */
  async function payWithFee(name: string) {
    const accounts = ledger.accounts({ partition: 3 });
    const [buyer, shop, fees] = [`${name}-buyer`, `${name}-shop`, `${name}-fees`];
    await accounts.open([buyer, shop, fees].map((id) => ({ id, asset: 'PLN/2', min: null })));
    const legs = [
      { from: buyer, to: shop, amount: 1000n },
      { from: shop, to: fees, amount: 30n },
    ];
    await accounts.transfer({ key: `${name}:1`, legs, tags: { sale: name } });
    return accounts;
  }
  const refunds = () => rowsOf('Refunds and reinstatements').locator('td:nth-child(n+3)');

  test('a payment lists its refunds and reinstatements, and its verdict follows what is left', async (t) => {
    const accounts = await payWithFee('a');
    await payWithFee('b');
    const both = ledger.begin({ key: 'part', type: 'refunds', partition: 3, tags: { sale: 'a' } });
    await both.reverse({ of: 'b:1', amount: 100n }).reverse({ of: 'a:1', amount: 333n }).commit();
    await open('?q=a:1');
    await heading('Partly refunded').waitFor();
    await shows(rowsOf('Legs'), ['a-buyer a-shop 10.00 PLN 6.67 PLN', 'a-shop a-fees 0.30 PLN 0.21 PLN']);
    await shows(refunds(), ['part', 'Partial refund 3.33 PLN to a-buyer 0.09 PLN to a-shop']);
    await searchFor('sale:a');
    await shows(rowsOf('Transactions').locator('td:nth-child(5)'), ['Went through', 'Partly refunded']);
    await accounts.reverse({ key: 'undo', of: 'part', reinstate: true });
    await searchFor('sale=a');
    await shows(rowsOf('Transactions').locator('td:nth-child(5)'), ['Went through', 'Reversed', 'Went through']);
    await accounts.reverse({ key: 'rest', of: 'a:1' });
    await searchFor('a:1');
    await heading('Reversed').waitFor();
    await shows(refunds(), [
      ...['part', 'Partial refund Undone 3.33 PLN to a-buyer 0.09 PLN to a-shop'],
      ...['undo', 'Reinstates part', 'rest', 'Refund of all that was left'],
    ]);
    t.after(() => page.setViewportSize({ width: 1200, height: 900 }));
    await page.setViewportSize({ width: 360, height: 700 });
    await assertFitsScreen('the refunds');
    assert.deepEqual(await accessibilityViolations(page), []);
    await page.getByRole('link', { name: 'part', exact: true }).click();
    await shows(page.locator('.facts > div').filter({ hasText: 'Partly reverses' }).locator('dd'), ['b:1', 'a:1']);
    await open('accounts/a-buyer?partition=3');
    await shows(rowsOf('Statement').locator('.footnote'), ['Reverses a:1', 'Reinstates part', 'Partly reverses b:1 and others']);
  });

  test('a user with only `reverseKeys` sees what is left of a payment, but only its own refunds', async (t) => {
    const accounts = await payWithFee('c');
    await accounts.reverse({ key: 'secret-refund', of: 'c:1', amount: 500n });
    await accounts.reverse({ key: 'desk:1', of: 'c:1', amounts: [200n, 0n] });
    await signInScoped(t, { name: 'desk', keyPrefix: 'desk:', reverseKeys: ['c:'] });
    await rowsOf('Transactions').getByText('desk:1').waitFor();
    await searchFor('c:1');
    await heading('Partly refunded').waitFor();
    await shows(rowsOf('Legs').locator('td:last-child'), ['3.00 PLN', '0.15 PLN']);
    await shows(refunds(), ['Hidden', 'Outside your grant', 'desk:1', 'Partial refund 2.00 PLN to c-buyer']);
    assert.doesNotMatch(String(await page.locator('main').textContent()), /undefined|secret|Balances/);
    await rowsOf('Refunds and reinstatements').getByRole('link').first().click();
    await page.locator('.facts').getByRole('link', { name: 'c:1', exact: true }).click();
    await heading('Partly refunded').waitFor();
    await open('grants?partition=3');
    await shows(rowsOf('Grants').filter({ hasText: 'desk:' }), ['desk desk: None None None None None None None c: No limit']);
  });

  test('a transfer that moved nothing never went through', async () => {
    const accounts = ledger.accounts({ partition: 3 });
    await accounts.open(['empty', 'unpaid'].map((id) => ({ id, asset: 'PLN/2' })));
    const leg = { to: 'unpaid', amount: 1200n, upTo: true, tags: { moved: 'nothing' } };
    await accounts.transfer({ key: 'zero-leg', type: 'invoice', from: 'empty', ...leg });
    await accounts.transfer({ key: 'no-leg', sources: [{ account: 'empty' }], atLeast: 0n, ...leg });
    for (const key of ['zero-leg', 'no-leg']) {
      await open(`?q=${key}`);
      await shows(page.locator('.verdict').locator('h2, p'), ['Nothing moved', 'It was committed, but moved no money.']);
    }
    await accounts.reverse({ key: 'zero-back', of: 'zero-leg' });
    await searchFor('moved:nothing');
    await shows(rowsOf('Transactions').locator('td:nth-child(5)'), Array(3).fill('Nothing moved'));
  });

  test('a list shows what was paid, with a fee, a reward in another asset, or several payers', async () => {
    const accounts = ledger.accounts({ partition: 3 });
    await accounts.open(['payer', 'payee', 'commission'].map((id) => ({ id, asset: 'NOK/2', min: null })));
    await accounts.open(['issuer', 'member'].map((id) => ({ id, asset: 'MILES', min: null })));
    const legs = [
      { from: 'payee', to: 'commission', amount: 95n },
      { from: 'payer', to: 'payee', amount: 4358n },
      { from: 'issuer', to: 'member', amount: 9000n },
    ];
    await accounts.transfer({ key: 'with-fee', legs, tags: { fee: 'first' } });
    await open('?q=fee:first');
    await shows(rowsOf('Transactions').locator('td:nth-child(n+6)'), ['payer → payee and 2 more legs', '43.58 NOK']);
    const shared = ['payer', 'commission'].map((from) => ({ from, to: 'payee', amount: 500n }));
    await accounts.transfer({ key: 'shared', legs: shared, tags: { payers: 'two' } });
    await open('?q=payers:two');
    await shows(rowsOf('Transactions').locator('td:nth-child(n+6)'), ['payer → payee and 1 more leg', '10.00 NOK']);
  });

  test('an account shows what is used and left of its budget, and an update shows the change', async () => {
    const [accounts, timeZone] = [ledger.accounts({ partition: 3 }), zoneAtNoon()];
    await accounts.open([
      ...['household', 'grocer'].map((id) => ({ id, asset: 'DKK/2' })),
      { id: 'allowance', asset: 'DKK/2', min: null, budget: { day: 100n, month: 900n, timeZone }, budgetGroups: ['household'] },
    ]);
    await accounts.transfer({ key: 'groceries', from: 'allowance', to: 'grocer', amount: 80n });
    const { offset } = await accounts.update({ key: 'cut-allowance', id: 'allowance', budget: { day: 50n, month: 900n, timeZone } });
    await open('accounts/allowance?partition=3');
    await shows(rowsOf('Budget'), ['Today 0.50 DKK 0.80 DKK 0.00 DKK', 'This month 9.00 DKK 0.80 DKK 8.20 DKK']);
    assert.deepEqual(await accessibilityViolations(page), []);
    await page.getByRole('link', { name: 'household' }).click();
    await heading('household').waitFor();
    await open(`transactions/${offset}?partition=3`);
    await shows(rowsOf('Changes to allowance'), [`Budget 1.00 a day, 9.00 a month (${timeZone}) 0.50 a day, 9.00 a month (${timeZone})`]);
  });

  test('a gateway with tokens asks for one, and the console recovers after the gateway restarts', async (t) => {
    const tokens = join(await temporaryDirectory(t), 'tokens.txt');
    const token = (await commandInProcess(['gateway', 'token', 'create', 'support', '--role', 'reader', '--tokens', tokens])).out.trim();
    // A reserved port, which nothing else takes while the gateway is down.
    const options = { args: ['--tokens', tokens, '--timeout', '60s'], listen: `127.0.0.1:${(await freePorts(1))[0]}` };
    const gateway = await startGateway(t, url, options);
    origins.push(gateway.http);
    await open('?q=invoice-4711', gateway.http);
    await page.getByLabel('Token').fill('wrong');
    await page.keyboard.press('Enter');
    await page.getByRole('alert').getByText('does not accept this token').waitFor();
    assert.deepEqual(await accessibilityViolations(page), []);
    await page.getByLabel('Token').fill(token);
    await page.keyboard.press('Enter');
    await heading('Went through').waitFor();
    await shows(page.locator('.caller'), ['support']);
    assert.equal(page.url(), `${gateway.http}/#/?q=invoice-4711`);
    assert.equal(verifyReceipt(await download('Download receipt'), invoice.place).offset, invoice.offset);

    await page.goto(`${gateway.http}/#/log?type=restart&partition=2`);
    await post('transactions?partition=2', { type: 'restart', data: 'a' }, { key: 'before' });
    const keys = rowsOf('Transactions').locator('td:nth-child(3)');
    await shows(keys, ['before']);
    await gateway.stop('SIGKILL');
    await page.getByText('Gateway unreachable').waitFor();
    await post('transactions?partition=2', { type: 'restart', data: 'b' }, { key: 'during' });
    await startGateway(t, url, options);
    await shows(keys, ['during', 'before']);
    await page.getByText('3 of 3 nodes, can lose 1').waitFor();

    await button('Sign out').click();
    await heading('Sign in to Ledgerline').waitFor();
    assert.equal(await page.evaluate('sessionStorage.length'), 0);
    expectedFailures.push(/status of 401|net::ERR_/);
  });
});
