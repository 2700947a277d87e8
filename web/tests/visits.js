// Drives a browser for tests against a running gateway. It checks pages at each width and color scheme, and any browser error fails
// the test.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { launch } from './browser.js';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');
export const PASSWORD = 'four words apart here';

/** Returns the authenticator code (RFC 6238) for 'ahead' time steps from now. */
export function totp(secret, ahead = 0) {
  const bits = [...secret].map((c) => 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'.indexOf(c).toString(2).padStart(5, '0')).join('');
  const key = Buffer.from(bits.match(/.{8}/g).map((b) => Number.parseInt(b, 2)));
  const step = Buffer.alloc(8);
  step.writeBigUInt64BE(BigInt(Math.floor(Date.now() / 30_000) + ahead));
  const mac = createHmac('sha1', key).update(step).digest();
  return String((mac.readUInt32BE(mac[19] & 15) & 0x7fffffff) % 1_000_000).padStart(6, '0');
}

export class Visits {
  complaints = [];

  constructor(url, pictures) {
    this.url = url;
    this.pictures = pictures;
    if (pictures) mkdirSync(pictures, { recursive: true });
  }

  /** Runs 'use' with a browser, and fails if a page reported an error. */
  async during(use) {
    this.browser = await launch();
    try {
      await use();
      assert.deepEqual(this.complaints, []);
    } catch (e) {
      let n = 0;
      for (const context of this.browser.contexts()) for (const page of context.pages()) await this.picture(page, `failed-${n++}`);
      throw e;
    } finally {
      await this.browser.close();
    }
  }

  /** Takes a screenshot for manual review. A busy Chromium may skip one. */
  async picture(page, name) {
    if (this.pictures) await page.screenshot({ path: `${this.pictures}/${name}.png`, fullPage: true, timeout: 10_000 }).catch(() => {});
  }

  /** Opens a window in a new browser context. 'cookie' is that of an existing session. */
  async open(path = '/', { cookie, ...options } = {}) {
    const context = await this.browser.newContext({ locale: 'en-GB', timezoneId: 'Europe/Vienna', viewport: { width: 1280, height: 800 }, ...options });
    if (cookie) {
      const [name, value] = cookie.split('=');
      await context.addCookies([{ name, value, url: this.url }]);
    }
    return this.tab(context, path);
  }

  /** Opens another tab in the same browser context. */
  async tab(context, path = '/') {
    const page = await context.newPage();
    page.on('pageerror', (e) => this.complaints.push(String(e)));
    page.on('console', (m) => m.type() === 'error' && !m.text().startsWith('Failed to load resource') && this.complaints.push(m.text()));
    await page.goto(new URL(path, this.url).href);
    return page;
  }

  /** Checks that nothing is clipped at any of the widths and that there are no accessibility violations, in light and dark mode. */
  async looked(page, name, widths = [320, 1280]) {
    const before = page.viewportSize();
    for (const colorScheme of ['light', 'dark']) {
      await page.emulateMedia({ colorScheme });
      for (const width of widths) {
        await page.setViewportSize({ width, height: 800 });
        const wide = await page.evaluate(() => [...document.querySelectorAll('body *')].filter((e) => e.getBoundingClientRect().right > innerWidth + 1 && !e.closest('[hidden], .visually-hidden')).map((e) => `${e.tagName}.${e.className} ${e.textContent.trim().slice(0, 40)}`));
        assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), `${name} is wider than ${width} pixels: ${wide.slice(0, 3).join('; ')}`);
        await this.picture(page, `${name}-${colorScheme}-${width}`);
      }
      assert.deepEqual(await violations(page), [], `${name}, ${colorScheme}`);
    }
    await page.emulateMedia({ colorScheme: 'light' });
    await page.setViewportSize(before);
  }
}

/** Returns the accessibility violations. The check runs in an isolated world, to which the Content Security Policy does not apply. */
async function violations(page) {
  const session = await page.context().newCDPSession(page);
  const { frameTree } = await session.send('Page.getFrameTree');
  const { executionContextId } = await session.send('Page.createIsolatedWorld', { frameId: frameTree.frame.id });
  const run = async (expression) => (await session.send('Runtime.evaluate', { expression, contextId: executionContextId, awaitPromise: true, returnByValue: true })).result.value;
  await run(axe);
  const found = await run("axe.run(document, {runOnly: ['wcag2a','wcag2aa','wcag21a','wcag21aa','wcag22aa','best-practice']}).then(r => r.violations.map(v => v.id + ': ' + v.nodes.map(n => n.html).join(' | ')))");
  await session.detach();
  return found;
}
