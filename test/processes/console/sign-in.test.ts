// The console in Chromium behind oauth2-proxy. The tests share the cluster, the gateway and the identity provider. Each
// has its own proxy and cookies.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, before, beforeEach, describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Ledgerline } from '@ledgerline/client';
import type { Browser, Page } from 'playwright-core';
import { accessibilityViolations, openBrowser } from '../../support/browser.ts';
import { FaultyLink } from '../../support/faulty-link.ts';
import { startNginx } from '../../support/nginx.ts';
import { blockIn } from '../../support/page.ts';
import { needs } from '../../support/prerequisites.ts';
import { Cleanups, commandInProcess, READY_MS, startCluster, temporaryDirectory, until } from '../../support/processes.ts';
import { startSite, USERS } from './sign-in-site.ts';

const PAYMENT = '#/?q=pay:1';
const ENDED = 'Your session has ended';
const PROXY_BUTTON = 'Sign in with OpenID Connect';

const cleanups = new Cleanups();
const scriptErrors: string[] = [];
let site: Awaited<ReturnType<typeof startSite>>;
let ledger: Ledgerline;
let browser: Browser;
let page: Page;

const heading = (name: string, tab = page) => tab.getByRole('heading', { name, exact: true });
const button = (name: string, tab = page) => tab.getByRole('button', { name, exact: true });
const pay = (key: string) => ledger.accounts({ partition: 1 }).transfer({ key, from: 'guest', to: 'hotel', amount: 1250n });

async function logInAtProvider(user: keyof typeof USERS, tab = page): Promise<void> {
  await tab.locator('input[name=login]').fill(user);
  await tab.keyboard.press('Enter');
}

async function signIn(user: keyof typeof USERS, view = PAYMENT): Promise<void> {
  await page.goto(`${site.url}/${view}`);
  await button(PROXY_BUTTON).click();
  await logInAtProvider(user);
}

/** Repeats the removal, because a response in flight can set a refreshed cookie. */
async function endSession(): Promise<void> {
  await until('the console reports the end of the session', async () => {
    await page.context().clearCookies();
    return heading(ENDED).isVisible();
  });
}

describe('the console behind oauth2-proxy', { skip: needs('Chromium', 'oauth2-proxy') }, () => {
  after(() => cleanups.run());
  before(async () => {
    const cluster = await startCluster(cleanups, { nodes: 1, partitions: 2, isTls: true });
    ledger = await Ledgerline.connect(cluster.url, { deadlineMs: READY_MS, defaultDeadlineMs: READY_MS, ...cluster.connectTls });
    cleanups.after(() => ledger.close());
    const accounts = ledger.accounts({ partition: 1 });
    await accounts.open(['guest', 'hotel'].map((id) => ({ id, asset: 'CHF/2', min: null })));
    await accounts.grant({ key: 'grant', name: 'staff:support', readKeys: ['pay:'] });
    await pay('pay:1');
    await pay('salary-1');
    site = await startSite(cleanups, cluster);
    browser = (await openBrowser(cleanups)).page.context().browser() ?? assert.fail();
  });
  beforeEach(async () => {
    const context = await browser.newContext({ ignoreHTTPSErrors: true, viewport: { width: 1280, height: 720 } });
    context.setDefaultTimeout(READY_MS);
    context.on('weberror', (error) => scriptErrors.push(error.error().message));
    page = await context.newPage();
  });
  afterEach(async () => {
    await page.context().close();
    assert.deepEqual(scriptErrors.splice(0), []);
  });

  test('a support user signs in, searches within the grant, signs in again after an expiry, and signs out', async (t) => {
    await site.startProxy(t);
    await signIn('ann');
    await heading('Went through').waitFor();
    assert.equal(String(await page.locator('.caller').textContent()), USERS.ann.email);
    assert.deepEqual(await accessibilityViolations(page), []);
    const tab = await page.context().newPage();
    await tab.goto(`${site.url}/#/?q=salary-1`);
    await heading('Outside your grant', tab).waitFor();
    assert.doesNotMatch(String(await tab.locator('main').textContent()), /12\.50/);

    site.expireTokens();
    await heading(ENDED, tab).waitFor();
    await heading(ENDED).waitFor();
    assert.doesNotMatch(String(await page.locator('body').textContent()), /12\.50|Token/);
    assert.deepEqual(await accessibilityViolations(page), []);
    // The proxy's cookie is still valid, so a reload alone does not help.
    await page.reload();
    await button('Sign in again').click();
    await button(PROXY_BUTTON).waitFor();
    site.extendNewTokens();
    await button(PROXY_BUTTON).click();
    await heading('Went through').waitFor();
    assert.equal(page.url(), `${site.url}/${PAYMENT}`);
    // A headless browser treats every tab as focused.
    await tab.evaluate("dispatchEvent(new Event('focus'))");
    await heading('Outside your grant', tab).waitFor();
    await tab.close();

    await button('Sign out').click();
    await button(PROXY_BUTTON).waitFor();
    assert.equal((await page.reload())?.status(), 403);
  });

  for (const [status, flags] of [
    [401, []],
    [403, ['--api-route=^$']],
    [302, ['--api-route=^$', '--skip-provider-button']],
  ] as const)
    test(`a ${status} of the proxy ends the session, and the next sign-in returns to the view`, async (t) => {
      const proxy = await site.startProxy(t, ...flags);
      // The console's own Accept header always gets 401.
      if (status !== 401) await page.route('**/v1/**', (route) => route.continue({ headers: { accept: '*/*' } }));
      const logIn = async (): Promise<void> => {
        if (status !== 302) await button(PROXY_BUTTON).click();
        await logInAtProvider('ann');
        await page.locator('.caller').waitFor();
      };
      await page.goto(site.url);
      await logIn();
      await page.goto(`${site.url}/${PAYMENT}`);
      await heading('Went through').waitFor();
      await endSession();
      await until(`the proxy logs the ${status}`, () => new RegExp(`"/v1/caller" .*" ${status} `).test(proxy.log()));
      await button('Sign in again').click();
      await logIn();
      await heading('Went through').waitFor();
      assert.equal(page.url(), `${site.url}/${PAYMENT}`);
    });

  test('the live log resumes without a notice when its token expires after a refresh', async (t) => {
    await site.startProxy(t, '--cookie-refresh=1s');
    await signIn('ann', '#/log');
    await page.getByText('pay:1', { exact: true }).waitFor();
    site.extendNewTokens();
    // The first refresh may have started before the change.
    for (let count = 0; count < 3; count++) await page.waitForResponse(async (one) => (await one.headerValue('set-cookie')) !== null);
    await page.evaluate(`window.texts = '';
      new MutationObserver(() => { texts += document.body.innerText; }).observe(document.body, { childList: true, subtree: true })`);
    const resumed = page.waitForRequest(/v1\/log\/events/);
    site.expireTokens();
    assert.ok(await (await resumed).headerValue('last-event-id'));
    await pay('pay:2');
    await page.getByText('pay:2', { exact: true }).waitFor();
    assert.deepEqual(await page.locator('tbody td:nth-child(3)').allInnerTexts(), ['pay:2', 'pay:1']);
    assert.doesNotMatch(await page.evaluate<string>('texts'), /UNAUTHENTICATED|has ended/);
  });

  test('a session survives concurrent and abandoned requests while its refresh token rotates', async (t) => {
    const link = await FaultyLink.to(t, Number(new URL(site.gatewayUrl).port));
    link.latencyMs = 150;
    await site.startProxy(t, '--cookie-refresh=2s', `--upstream=http://127.0.0.1:${link.port}`);
    await signIn('max');
    await heading('Went through').waitFor();
    const statuses: number[] = [];
    site.issuer.onTokenResponse = (status) => {
      statuses.push(status);
      return sleep(500);
    };
    t.after(() => {
      site.issuer.onTokenResponse = undefined;
    });
    // Each search sends several requests, and abandons those of the previous one. The link cannot keep up.
    await page.evaluate("window.searches = setInterval(() => { location.hash = '#/?q=' + Math.random(); }, 200)");
    await until('four refreshes, or a failed one', () => statuses.length >= 4 || statuses.includes(400));
    assert.deepEqual(new Set(statuses), new Set([200]));
    await page.evaluate(`clearInterval(searches); location.hash = '${PAYMENT}'`);
    await heading('Went through')
      .waitFor()
      .catch(async () => assert.fail(`after the refreshes ${statuses}, the page shows: ${await page.locator('body').textContent()}`));
  });

  test('a user whom no rule matches gets the reason, and can sign out', async (t) => {
    await site.startProxy(t);
    await signIn('sam');
    await heading('You have no access to this ledger').waitFor();
    await page.getByText("matches the subject 'sam'").waitFor();
    assert.deepEqual(await accessibilityViolations(page), []);
    await button('Sign out').click();
    await button(PROXY_BUTTON).waitFor();
  });

  test('a tab discards its data when another user signs in from another tab', async (t) => {
    await site.startProxy(t, '--cookie-refresh=0');
    await signIn('max', '#/?q=salary-1');
    await heading('Went through').waitFor();
    // Only the provider's session ends, so the first tab is never refused.
    await page.context().clearCookies({ domain: '127.0.0.1' });
    const tab = await page.context().newPage();
    await tab.goto(`${site.url}/oauth2/start`);
    await logInAtProvider('ann', tab);
    await page.getByText(USERS.ann.email).waitFor();
    assert.doesNotMatch(String(await page.locator('main').textContent()), /12\.50/);
    await heading('Outside your grant').waitFor();
  });

  test('the header has one row at 1,280 pixels with a long address and partitions, and fits narrower screens', async (t) => {
    await site.startProxy(t);
    await signIn('max');
    await heading('Went through').waitFor();
    for (const width of [1280, 1180, 800, 360]) {
      await page.setViewportSize({ width, height: 720 });
      assert.ok(await page.evaluate('document.documentElement.scrollWidth <= innerWidth'), `${width} pixels`);
      for (const part of [page.getByText(USERS.max.email), page.getByLabel('Partition'), button('Sign out')]) await part.waitFor();
      if (width >= 1180) assert.equal((await page.locator('header').boundingBox())?.height, 53, `${width} pixels`);
    }
  });

  test('a download and a new sign-in work under a path prefix', { skip: needs('nginx') }, async (t) => {
    const block = blockIn('docs/operating/gateway.md#nginx', 'nginx');
    await site.startProxy(t, `--upstream=${await startNginx(t, block.replace('http://127.0.0.1:7400', site.gatewayUrl))}`);
    await signIn('max', 'ledger/#/accounts/hotel');
    const [file] = await Promise.all([page.waitForEvent('download'), button('Export CSV').click()]);
    assert.match(readFileSync(await file.path(), 'utf8'), /pay:1/);
    site.expireTokens();
    await button('Sign in again').click();
    await button(PROXY_BUTTON).waitFor();
    site.extendNewTokens();
    await button(PROXY_BUTTON).click();
    await heading('hotel').waitFor();
    assert.equal(page.url(), `${site.url}/ledger/#/accounts/hotel`);
  });

  test('an outage of the issuer does not end the session', async (t) => {
    await site.startProxy(t);
    await signIn('ann');
    await heading('Went through').waitFor();
    site.issuer.isDown = true;
    // A new gateway has no cached keys.
    await site.restartGateway();
    await page.waitForResponse((one) => one.url().endsWith('/v1/caller') && one.status() === 503);
    await page.locator('.health').getByText('Sign-in unavailable').waitFor();
    await page.getByText(USERS.ann.email).waitFor();
    await page.reload();
    await page.getByRole('alert').getByText('UNAVAILABLE', { exact: true }).waitFor();
    site.issuer.isDown = false;
    await heading('Went through').waitFor();
  });

  test('the form for a token appears only where a pasted token can work, and a stale one is discarded', async (t) => {
    const reloadWithStaleToken = async (): Promise<void> => {
      await page.evaluate("sessionStorage.setItem('ledgerline.token', 'llt_stale')");
      await page.reload();
    };
    await page.goto(`${site.gatewayUrl}/${PAYMENT}`);
    await reloadWithStaleToken();
    await heading('You are not signed in').waitFor();
    assert.deepEqual([await page.locator('input').count(), await page.evaluate('sessionStorage.length')], [0, 0]);

    const tokens = join(await temporaryDirectory(t), 'tokens.txt');
    const { out } = await commandInProcess(['gateway', 'token', 'create', 'auditor', '--role', 'reader', '--tokens', tokens]);
    await site.restartGateway('--tokens', tokens);
    await page.reload();
    await page.getByLabel('Token').fill(out.trim());
    await page.keyboard.press('Enter');
    await heading('Went through').waitFor();
    await button('Sign out').click();
    await heading('Sign in to Ledgerline').waitFor();

    await site.startProxy(t);
    await signIn('ann');
    await heading('Went through').waitFor();
    await reloadWithStaleToken();
    await button('Sign out').click();
    await button(PROXY_BUTTON).click();
    await page.getByText(USERS.ann.email).waitFor();
    await site.setAudience('another');
    await heading('Your sign-in was not accepted').waitFor();
    await page.getByText(/Reason: .*aud/).waitFor();
  });
});
