// The console in Chromium with books that strain its layout, on screen and in print: long groups, 18 decimals, and two
// assets with one symbol.
import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { Page } from 'playwright-core';
import { memoryLedger } from '../../../cmd/testkit/index.ts';
import { openBrowser, shows } from '../../support/browser.ts';
import { startGateway } from '../../support/gateway.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, until } from '../../support/processes.ts';

const MARCH = 'from=2025-03-01&to=2025-03-31';
const PERIOD = `period?${MARCH}&empty=show`;
const ASSETS = { cash: 'EUR/2', fees: 'EUR/4', ether: 'ETH/18' };
/** The printable width of A4. */
const PAPER = { width: 718, media: 'print' } as const;
const SCREEN = { width: 1024, media: 'screen' } as const;
const overflows = (side: 'Width' | 'Height') =>
  `[...document.querySelectorAll('.scroll')].some((box) => box.scroll${side} > box.client${side} + 1)`;

describe('the layout of the console', { skip: needs('Chromium') }, () => {
  const cleanups = new Cleanups();
  let page: Page;
  let http: string;
  const button = (name: string) => page.locator('button', { hasText: name });
  const links = (hasText: string) => page.locator('tbody a:visible', { hasText });
  const open = async (view: string, { width, media }: typeof PAPER | typeof SCREEN = SCREEN): Promise<void> => {
    await page.goto('about:blank');
    await page.setViewportSize({ width, height: 900 });
    await page.emulateMedia({ media, colorScheme: 'dark' });
    await page.goto(`${http}/#/${view}`);
  };

  after(() => cleanups.run());
  before(async () => {
    const memory = await memoryLedger();
    cleanups.after(() => memory.close());
    const accounts = memory.ledger.accounts();
    for (const [id, asset] of Object.entries(ASSETS)) {
      await accounts.open([id, `bank:${id}`].map((one) => ({ id: one, asset, min: null })));
      const leg = { from: `bank:${id}`, to: id, amount: id === 'ether' ? 1234567890123456789012n : 66288n };
      for (const month of ['02', '03'])
        await accounts.transfer({ key: `pay-${id}-${month}`, legs: [leg, leg], effectiveAt: new Date(`2025-${month}-10`) });
    }
    for (const [group, length] of Object.entries({ shops: 150, users: 1000 }))
      await accounts.open(Array.from({ length }, (_, at) => ({ id: `${group}:${1000 + at}`, asset: 'EUR/2' })));
    await accounts.open({ id: 'users:zoe', asset: 'EUR/2' });
    ({ http } = await startGateway(cleanups, memory.url, { args: ['--timeout', '60s'] }));
    ({ page } = await openBrowser(cleanups, [http]));
  });

  test('a printed period has all pages of an open group, in the light theme', async () => {
    await open(PERIOD, PAPER);
    await button('shops:').click();
    await links('shops:1149').waitFor();
    assert.deepEqual([await links('shops:').count(), await page.getByText('Incomplete').count()], [150, 0]);
    assert.equal(await page.evaluate(overflows('Height')), false);
    assert.equal(await page.evaluate('getComputedStyle(document.body).colorScheme'), 'light');
  });

  test('a group of over 1,000 rows is printed with a notice, and its pages reach the last row', async () => {
    await open(`${PERIOD}&prefix=users:`, PAPER);
    await page.getByText('Incomplete: this lists only 1,000 rows of “users:”').waitFor();
    await page.emulateMedia({ media: 'screen' });
    for (let count = 0; count < 10; count++) await button('Next').click();
    await shows(links('users:'), ['users:zoe']);
    await button('Previous').click();
    await links('users:1999').waitFor();
    assert.equal(await links('users:').count(), 100);
  });

  test('amounts with 18 decimals push no column out of view', async () => {
    for (const medium of [SCREEN, PAPER])
      for (const view of [PERIOD, 'accounts', 'accounts/ether']) {
        await open(view, medium);
        await links('ether').first().waitFor();
        await page.locator('td', { hasText: '4,938.271560493827156048' }).first().waitFor();
        assert.equal(await page.evaluate(overflows('Width')), false, `${view} in ${medium.media}`);
      }
  });

  test('assets that share a symbol are named in full', async () => {
    await open(PERIOD);
    await shows(page.locator('tr.total td:nth-child(2)'), ['ETH', 'EUR/2', 'EUR/4']);
    await open('?q=ban');
    await shows(page.locator('td:last-child .asset'), ['EUR/2', 'ETH', 'EUR/4']);
  });

  test('the chart draws the balance after a single payment with two legs', async () => {
    await open(`accounts/cash?by=effectiveAt&${MARCH}`);
    await until('the chart has a blue pixel', () =>
      page.evaluate<boolean>(`[...document.querySelectorAll('canvas')].some((canvas) =>
        canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data
          .some((red, at, data) => at % 4 === 0 && data[at + 3] > 200 && data[at + 2] - red > 100))`),
    );
  });

  test('the search finds an account by the start of its id, or by another part', async () => {
    for (const [text, ids] of Object.entries({ 'users:z': ['users:zoe'], zo: ['users:zoe'], THER: ['bank:ether', 'ether'] })) {
      await open(`?q=${text}`);
      await shows(links(''), ids);
    }
  });
});
