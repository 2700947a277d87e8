// Tests the e-mails in a real browser at the width of a small phone. It uses the files that the notifier's test compares byte for
// byte.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { launch } from './browser.js';

const MAILS = fileURLToPath(new URL('../../tests/unit/notifier/golden/', import.meta.url));
const pictures = process.env.SCREENSHOTS;
let browser;

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

const mails = readdirSync(MAILS).filter((name) => name.endsWith('.html'));
test('there are mails to look at', () => assert.ok(mails.length >= 10));

for (const colorScheme of ['light', 'dark']) {
  test(`every mail fits 360 pixels, ${colorScheme}`, async () => {
    const tab = await browser.newContext({ viewport: { width: 360, height: 740 }, colorScheme, isMobile: true, deviceScaleFactor: 2, javaScriptEnabled: true });
    const page = await tab.newPage();
    for (const mail of mails) {
      await page.goto(pathToFileURL(join(MAILS, mail)).href);
      assert.equal(await page.evaluate(() => document.scrollingElement.scrollWidth), 360, mail);
      if (pictures) {
        mkdirSync(pictures, { recursive: true });
        await page.screenshot({ path: join(pictures, `mail-${mail}-${colorScheme}.png`), fullPage: true });
      }
    }
    await tab.close();
  });
}
