// The decision page in a real browser against a stand-in gateway.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { scan } from './accessibility.js';
import { launch } from './browser.js';
import { APPROVE, DENY, TOKEN, before as previous, example, stub } from './stub.js';

const pictures = process.env.SCREENSHOTS;
let browser;

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

const newPage = async (options) => (await browser.newContext({ viewport: { width: 1000, height: 900 }, locale: 'en-GB', timezoneId: 'UTC', ...options })).newPage();
/** Tests without context options share this page, because a new one costs more than most tests. Each test has its own origin. */
let shared;

/** Opens the link of the mail; ends with the server closed and no complaint of the browser left unseen. */
async function visit(script, use, options) {
  const server = await stub(script);
  const page = options ? await newPage(options) : (shared ??= await newPage());
  const complaints = [];
  page.on('console', (m) => ['error', 'warning'].includes(m.type()) && complaints.push(m.text()));
  page.on('pageerror', (e) => complaints.push(String(e)));
  try {
    await page.goto(`${server.url}/decide#${script.token ?? TOKEN}`);
    await use(page, server);
    // Answers that are errors are reported by the browser as such; anything else is a fault of the page.
    assert.deepEqual(complaints.filter((c) => !c.startsWith('Failed to load resource')), []);
    assert.deepEqual(server.seen.referers, []);
  } finally {
    page.removeAllListeners('console').removeAllListeners('pageerror');
    // A later server may get the same port. This leaves no stored token or loaded document for that test.
    if (options) await page.context().close();
    else await page.evaluate(() => sessionStorage.clear()).then(() => page.goto(`${server.url}/countersign.svg`));
    await server.close();
  }
}

/** Names without a place to break them, in letters that run the other way, and more than one character a sign. */
const ENDLESS = 'the_installer_of_the_whole_product_with_all_its_languages_and_drivers_2026.4.1_x86_64_release_candidate_17.exe';
const HEBREW = 'התקנה של המוצר (גרסה 4).exe';
const EMOJI = '🚀🚀🚀 Raketenbau 👩🏽\u200d💻 GmbH';
const LONG = example({
  organization: { name: EMOJI },
  project: { slug: 'long', name: 'Donaudampfschifffahrtselektrizitätenhauptbetriebswerkbauunterbeamtengesellschaft' },
  signingPolicy: { slug: 'long', name: ENDLESS, quorum: 2 },
  artifact: { fileName: ENDLESS, size: 5_368_709_120, sha256: 'a'.repeat(64) },
  requester: { name: HEBREW, isCi: true },
  approver: { name: 'Alexandria-Konstantinopolitanskaja-Featherstonehaugh' },
  description: ENDLESS.repeat(3),
  parameters: { [ENDLESS]: ENDLESS },
  items: [{ ...example().items[0], path: `payload/${HEBREW}`, version: { productName: ENDLESS, somethingVeryLongThatSomebodyInvented: EMOJI } }],
  certificate: { ...example().certificate, subject: `CN=${ENDLESS},O=${EMOJI}`, serialNumber: 'f'.repeat(40) },
  decisions: [{ name: HEBREW, decision: 'approve', at: '2026-01-31T13:00:00Z', comment: ENDLESS }],
});

const shot = async (page, name) => {
  if (!pictures) return;
  mkdirSync(pictures, { recursive: true });
  await page.screenshot({ path: join(pictures, `${name}.png`), fullPage: true });
};
const enter = async (page, code, comment) => {
  await page.getByLabel('Code from your e-mail').fill(code);
  if (comment) await page.getByLabel('Comment').fill(comment);
  await page.getByRole('button', { name: 'Continue' }).click();
};
const clean = async (page) => {
  const found = await scan(page);
  assert.ok(found.passed > 15);
  assert.deepEqual(found.violations, []);
};

test('shows everything, takes the token out of the address, approves after confirmation', () =>
  visit({}, async (page, server) => {
    await page.getByRole('heading', { name: 'Signing request for hello-setup-1.4.2.exe' }).waitFor();
    for (const text of ['Two-person signing', 'requires 2 approvals', 'Build server', 'CN=Example Ltd,O=Example Ltd', 'CN=Old Example Ltd', 'not valid', 'x86-64', 'Looks right to me.', 'existing signatures are kept', 'main', '0f3c8d1b7a5e4c2f9e8d7c6b5a4f3e2d1c0b9a88', 'No previous release'])
      assert.ok(await page.getByText(text).first().isVisible(), text);
    const signers = await page.locator('li.item').first().locator('ul.list li').allInnerTexts();
    const said = [/^CN=Old Example Ltd\s+intact\s.*signed on/s, /not valid/, /\strusted\s.*root CA CN=Known root,\s+signed on/s, /from an unknown issuer\s.*no valid timestamp/s, /but not trusted/, /\sbroken\s.*changed after/s];
    assert.equal(signers.length, said.length);
    said.forEach((words, i) => assert.match(signers[i], words));
    assert.equal(await page.locator('a[href^="javascript:"]').count(), 0);
    assert.equal(new URL(page.url()).hash, '');
    assert.ok(server.seen.paths.every((p) => !p.includes(TOKEN)));
    await shot(page, 'open');

    await enter(page, '7k2m9qxl', 'Fine with me');
    const confirm = page.getByRole('group', { name: 'Approve hello-setup-1.4.2.exe?' });
    await confirm.waitFor();
    assert.ok(await confirm.evaluate((e) => e === document.activeElement));
    assert.equal(server.decisions().length, 0);
    await shot(page, 'confirm-approve');
    await clean(page);
    await page.getByRole('button', { name: 'Approve' }).click();
    await page.getByRole('heading', { name: 'You approved this request' }).waitFor();
    await shot(page, 'approved');
    assert.deepEqual(server.decisions().map((d) => d.body), [{ token: TOKEN, code: APPROVE, comment: 'Fine with me' }]);
    assert.equal(await page.getByLabel('Code from your e-mail').count(), 0);
  }));

test('lists the decision that was just made', () =>
  visit({ preview: example({ decisions: [] }) }, async (page) => {
    const approvals = page.getByRole('region', { name: 'Approvals' });
    await approvals.getByText('No decisions yet').waitFor();
    await enter(page, APPROVE, 'Tested.\nWorks.');
    await page.getByRole('button', { name: 'Approve request' }).click();
    await page.getByRole('heading', { name: 'You approved this request' }).waitFor();
    assert.match(await approvals.innerText(), /1 of 2 approvals given\.\s+Alice Example\s+Approved[^]*Tested\.\nWorks\./);
    assert.equal(await page.getByText(/No decisions yet|This request expires/).count(), 0);
  }));

test('keeps the line breaks of a description and reveals other control characters', () =>
  visit({ preview: example({ description: 'First\r\nSecond\n\n\n\n\nThird\r\u202e' }) }, async (page) => {
    assert.equal(await page.getByText(/^First/).innerText(), 'First\nSecond\n\nThird⟨U+000D⟩⟨U+202E⟩');
  }));

test('names the previous release, and shows a small size change in bytes', () => {
  const lastSigned = { ...previous, fileName: 'boot.efi', size: 1_239_041, items: [{ ...previous.items[0], path: 'boot.efi' }] };
  return visit({ preview: example({ lastSigned }) }, async (page) => {
    const changes = await page.getByRole('region', { name: 'Changes since boot.efi' }).innerText();
    assert.match(changes, /Compared with boot\.efi, signed on 5 Jan 2026\./);
    assert.equal(await page.getByRole('link', { name: 'boot.efi' }).getAttribute('href'), '/Web/x/SigningRequests/y');
    assert.match(changes, /Size\s+1\.2 MiB \(1,239,041 bytes\)\s+1\.2 MiB \(1,239,040 bytes\)/);
  });
});

test("warns that a single file loses another publisher's signature", () =>
  visit({ preview: example({ items: [{ ...example().items[0], remarks: ['signatureReplaced'] }] }) }, (page) => page.getByText('The existing signature by Old Example Ltd will be replaced.').waitFor()));

test('denies', () =>
  visit({}, async (page, server) => {
    await enter(page, DENY);
    await page.getByRole('heading', { name: /^Deny .*\?$/ }).waitFor();
    await shot(page, 'confirm-deny');
    await page.getByRole('button', { name: 'Deny' }).click();
    await page.getByRole('heading', { name: 'You denied this request' }).waitFor();
    assert.equal(server.decisions().length, 1);
  }));

test('going back decides nothing and another code can be entered', () =>
  visit({}, async (page, server) => {
    await enter(page, APPROVE);
    await page.getByRole('button', { name: 'Cancel' }).click();
    await enter(page, DENY);
    await page.getByRole('heading', { name: /^Deny .*\?$/ }).waitFor();
    assert.equal(server.decisions().length, 0);
  }));

test('works with the keyboard alone', () =>
  visit({}, async (page, server) => {
    await page.getByRole('heading', { level: 1 }).waitFor();
    await page.keyboard.press('Tab');
    assert.equal(await page.evaluate(() => document.activeElement.textContent), 'Skip to your decision');
    await page.keyboard.press('Enter');
    await page.keyboard.press('Tab');
    assert.equal(await page.evaluate(() => document.activeElement.id), 'code');
    await page.keyboard.type(APPROVE);
    await page.keyboard.press('Enter');
    await page.getByRole('group', { name: 'Approve hello-setup-1.4.2.exe?' }).waitFor();
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { name: 'You approved this request' }).waitFor();
    assert.equal(server.decisions().length, 1);
  }));

test('the skip link leaves the address alone, so that the page can be reloaded', () =>
  visit({}, async (page) => {
    const heading = page.getByRole('heading', { name: 'Signing request for hello-setup-1.4.2.exe' });
    await heading.waitFor();
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    assert.equal(await page.evaluate(() => document.activeElement.id), 'decision');
    assert.equal(new URL(page.url()).hash, '');
    await page.reload();
    await heading.waitFor();
    // Opened by hand or from the history, the place is no token either.
    await page.evaluate(() => (location.hash = 'decision'));
    await page.reload();
    await heading.waitFor();
  }));

test('a deadline names its time zone, and the foot that of every other time', () =>
  visit(
    { preview: example({ expiresAt: '2031-01-15T12:34:56Z' }) },
    async (page) => {
      await page.getByText('This request expires on 15 Jan 2031, 13:34 CET').waitFor();
      assert.ok(await page.getByText(/Times are in Central European/).isVisible());
    },
    { timezoneId: 'Europe/Vienna' },
  ));

test('an incomplete code is told apart from a wrong one, without asking the server', () =>
  visit({}, async (page, server) => {
    await enter(page, '7K2M');
    await page.getByText('eight letters and digits').waitFor();
    assert.equal(server.seen.posts.length, 1);
    await enter(page, 'ZZZZ-ZZZZ');
    await page.getByText('You have 4 attempts left').waitFor();
    await shot(page, 'wrong-code');
    await clean(page);
    for (let i = 0; i < 4; i++) {
      const answered = page.waitForResponse((r) => r.url().endsWith('/Decisions'));
      await enter(page, 'ZZZZ-ZZZZ');
      await answered;
    }
    await page.getByRole('heading', { name: 'Too many incorrect codes' }).waitFor();
    assert.equal(await page.getByLabel('Code from your e-mail').count(), 0);
    assert.equal(server.decisions().length, 0);
  }));

test('reloading keeps the page usable; a link that is incomplete says so', async () => {
  await visit({}, async (page) => {
    await page.getByRole('heading', { level: 1 }).waitFor();
    await page.reload();
    await page.getByRole('heading', { name: 'Signing request for hello-setup-1.4.2.exe' }).waitFor();
  });
  await visit({ token: 'cut-in-transit' }, async (page, server) => {
    await page.getByRole('heading', { name: 'Invalid link' }).waitFor();
    assert.equal(server.seen.posts.length, 0);
    await clean(page);
  });
});

for (const [invitation, title] of [
  ['used', 'Decision already recorded'],
  ['voided', 'This link was replaced'],
  ['superseded', 'This link was replaced'],
  ['expired', 'This link has expired'],
  ['decided', 'This request no longer needs approval'],
]) {
  test(`an invitation that is ${invitation} shows the request but takes no code`, () =>
    visit({ preview: example({ invitation }) }, async (page) => {
      await page.getByRole('heading', { name: title }).waitFor();
      assert.ok(await page.getByText('CN=Countersign trial CA').isVisible());
      assert.equal(await page.getByLabel('Code from your e-mail').count(), 0);
      await clean(page);
    }));
}

const answers = [
  [{ status: 202, body: { recorded: true } }, 'Decision recorded', true],
  [{ status: 200, body: { decision: 'approve', status: 'WaitingForApproval' } }, 'You approved this request', true],
  [{ status: 409, body: { code: 'decision.used' } }, 'Decision already recorded', true],
  [{ status: 409, body: { code: 'decision.superseded' } }, 'This link was replaced', true],
  [{ status: 409, body: { code: 'decision.late' } }, 'This request no longer needs approval', true],
  [{ status: 403, body: { code: 'decision.own_request' } }, 'You cannot approve or deny this request', true],
  [{ status: 410, body: {} }, 'This link has expired', true],
  [{ status: 503, body: {} }, 'Service temporarily unavailable', false],
  [{ status: 0 }, 'Could not connect to the server', false],
];
for (const [reply, title, final] of answers) {
  test(`answer ${reply.status} ${reply.body?.code ?? reply.body?.status ?? ''}: ${title}`, () =>
    visit({ decide: () => reply }, async (page) => {
      await enter(page, APPROVE);
      await page.getByRole('button', { name: 'Approve' }).click();
      await page.getByRole('heading', { name: title }).waitFor();
      assert.equal(await page.getByRole('button', { name: 'Approve' }).count(), final ? 0 : 1);
    }));
}

test('an outage while opening offers to try again', () => {
  let up = false;
  const script = {
    get preview() {
      return up ? example() : { status: 503, body: {} };
    },
  };
  return visit(script, async (page) => {
    await page.getByRole('heading', { name: 'Service temporarily unavailable' }).waitFor();
    up = true;
    await page.getByRole('button', { name: 'Try again' }).click();
    await page.getByRole('heading', { name: 'Signing request for hello-setup-1.4.2.exe' }).waitFor();
  });
});

for (const colorScheme of ['light', 'dark']) {
  for (const [what, preview] of [['usual', example()], ['long', LONG]]) {
    test(`a phone of 320 pixels, ${colorScheme}, ${what} names: nothing overflows, nothing inaccessible`, () =>
      visit(
        { preview },
        async (page) => {
          const fits = async () => assert.ok(await page.evaluate(() => document.scrollingElement.scrollWidth <= 320));
          await page.getByRole('heading', { level: 1 }).waitFor();
          for (const fold of await page.locator('summary').all()) await fold.click();
          await fits();
          await clean(page);
          await shot(page, `phone-${colorScheme}-${what}`);
          await enter(page, DENY, 'word'.repeat(100));
          await page.getByRole('heading', { name: /^Deny .*\?$/ }).waitFor();
          await fits();
          await clean(page);
          await shot(page, `phone-${colorScheme}-${what}-deny`);
        },
        { viewport: { width: 320, height: 640 }, colorScheme, hasTouch: true, isMobile: true, deviceScaleFactor: 2, reducedMotion: 'reduce' },
      ));
  }
}

test('a scanner that runs scripts, clicks everything and submits forms decides nothing', () =>
  visit({}, async (page, server) => {
    await page.getByRole('heading', { level: 1 }).waitFor();
    await page.context().route((url) => url.origin !== server.url, (route) => route.abort());
    for (const junk of ['', 'test', 'scanner@example.com', '12345678']) {
      await page.evaluate((value) => {
        for (const field of document.querySelectorAll('input, textarea')) {
          field.value = value;
          field.dispatchEvent(new Event('input', { bubbles: true }));
        }
        for (const e of document.querySelectorAll('button, a, summary, [role=button], [onclick]')) e.click();
        for (const form of document.forms) form.requestSubmit();
      }, junk);
      await page.waitForLoadState('networkidle');
    }
    assert.equal(server.decisions().length, 0);
  }, {}));

test('the page cannot be framed and runs no inline script', () =>
  visit({}, async (page, server) => {
    await page.getByRole('heading', { level: 1 }).waitFor();
    assert.equal(await page.evaluate(() => {
      const s = document.createElement('script');
      s.textContent = 'window.injected = true';
      document.body.append(s);
      return Boolean(window.injected);
    }), false);
    const html = await (await fetch(`${server.url}/decide`)).text();
    assert.doesNotMatch(html, /<script(?![^>]*\ssrc=)/);
    assert.doesNotMatch(html, /\sstyle=|\son\w+=/);
  }).catch((e) => {
    // The browser reports the refused script; that report is what we want here.
    if (!/Content Security Policy/.test(String(e))) throw e;
  }));
