// Tests the application against a running gateway, one scenario per run: application.mjs STORY. The variable STORY holds the inputs
// as JSON: url, pictures, people {name: {address, cookie}}, policy (approved by click), files, requests, pages, links (to set a
// password), token (a name), and quickstart (to stop and start the gateway).
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { PASSWORD, Visits, requestStatus } from './visits.js';

const run = promisify(execFile);
const given = JSON.parse(process.env.STORY);
const visits = new Visits(given.url, given.pictures);
const { people, files } = given;
const open = (who, path, options) => visits.open(path, { cookie: people[who].cookie, ...options });

async function signIn(page, who) {
  await page.getByLabel('E-mail').fill(people[who].address);
  await page.getByLabel('Password').fill(PASSWORD);
  await page.keyboard.press('Enter');
}

/** Fills in and submits the form for a new request. The page then shows the request. */
async function send(page, file) {
  await page.getByRole('radio', { name: given.policy }).check();
  await page.getByLabel(/^Drop (a|another) file here/).setInputFiles(file);
  await page.getByLabel('Description').fill('Corrects the printing of envelopes.\nAdds Portuguese.');
  await page.getByRole('button', { name: /^Submit/ }).click();
}
const name = (file) => file.split('/').at(-1);

const stories = {
  /** The first request is of a person named "Build server (automated)", the second of the real CI user. */
  async tells_ci_users_from_people() {
    const shown = [`Build server (automated) (${given.slug})`, 'Build server (ci)'];
    for (const paths of [given.pages, given.links]) {
      for (const [i, path] of paths.entries()) {
        const page = await open('alice', path);
        await page.getByText(shown[i]).first().waitFor();
        assert.equal((await page.locator('.ci-badge').count()) > 0, i === 1, path);
        await page.close();
      }
    }
    const home = await open('alice', '/');
    await home.getByText(shown[0]).first().waitFor();
    await visits.looked(home, 'ci-badge');
  },

  /** A local file is submitted, approved and signed, with two users in their browsers. */
  async sends_and_approves() {
    const alice = await open('alice', '/');
    await alice.getByRole('heading', { level: 1 }).waitFor();
    const dora = await visits.open('/new');
    await signIn(dora, 'dora');
    await dora.getByRole('heading', { name: 'New signing request' }).waitFor();
    await dora.getByLabel(/^Drop a file here/).setInputFiles({ name: 'manual.pdf', mimeType: 'application/pdf', buffer: Buffer.from('%PDF-1.7') });
    await dora.getByText('this file is a PDF. Nothing was uploaded.').waitFor();
    await send(dora, files[0]);
    await requestStatus(dora, name(files[0]), 'Pending approval').waitFor();
    await dora.getByText(/Needs 1 more approval/).waitFor();
    assert.equal(await dora.getByRole('button', { name: 'Approve', exact: true }).count(), 0, 'one\'s own file');

    // The request appears on a page that was already open.
    await alice.getByRole('link', { name: `Review ${name(files[0])}` }).click();
    await requestStatus(alice, name(files[0]), 'Needs your approval').waitFor();
    assert.equal(await alice.getByText('Corrects the printing of envelopes.').innerText(), 'Corrects the printing of envelopes.\nAdds Portuguese.');
    await alice.getByRole('button', { name: 'Approve with comment' }).click();
    await alice.getByLabel('Comment (optional)').fill('Installed it: fine.');
    await alice.getByRole('button', { name: `Approve ${name(files[0])}` }).click();

    await requestStatus(dora, name(files[0]), 'Signed').waitFor();
    await dora.getByText('“Installed it: fine.”').waitFor();
    const download = dora.waitForEvent('download');
    await dora.getByRole('link', { name: /^Download \(/ }).click();
    await (await download).saveAs(`${given.pictures}/signed.exe`);
    const proof = dora.waitForEvent('download');
    await dora.getByRole('link', { name: 'Download audit receipt' }).click();
    await (await proof).saveAs(`${given.pictures}/proof`);

    await dora.getByRole('link', { name: 'New request' }).click();
    await send(dora, files[1]);
    await dora.getByText(/Needs 1 more approval/).waitFor();
    await alice.goto(dora.url());
    await alice.getByRole('button', { name: 'Deny', exact: true }).click();
    await alice.getByRole('button', { name: /^Deny .*exe$/ }).click();
    assert.equal(await alice.getByRole('textbox', { name: 'Reason' }).evaluate((e) => e.matches(':invalid') && e === document.activeElement), true, 'a denial without a reason');
    await alice.getByRole('textbox', { name: 'Reason' }).fill('Built from the wrong branch.');
    await alice.getByRole('button', { name: /^Deny .*exe$/ }).click();
    await requestStatus(dora, name(files[1]), 'Denied').waitFor();
    await dora.getByText('“Built from the wrong branch.”').waitFor();
  },

  /** Follows docs/tutorial/getting-started.md click by click and takes its screenshots. */
  async follows_the_manual() {
    const size = { viewport: { width: 1280, height: 860 } };
    const shown = async (page, picture, fullPage = false) => {
      await page.evaluate(() => (document.activeElement?.blur(), scrollTo(0, 0)));
      await page.screenshot({ path: `${given.pictures}/${picture}.png`, fullPage });
    };
    const welcomed = async (link) => {
      const page = await visits.open(link, size);
      await page.getByLabel('New password').fill(PASSWORD);
      await page.keyboard.press('Enter');
      return page;
    };
    const dora = await welcomed(given.links.dora);
    await dora.getByRole('link', { name: 'New request' }).click();
    await dora.getByRole('radio', { name: 'Beta signing' }).check();
    await dora.getByLabel(/^Drop a file here/).setInputFiles(files[0]);
    await dora.getByLabel('Description').fill('Says hello in Portuguese, too.');
    await dora.getByText('Reading file').waitFor({ state: 'detached' });
    await shown(dora, 'send', true);
    await dora.getByRole('button', { name: 'Submit for approval' }).click();
    await requestStatus(dora, name(files[0]), 'Pending approval').waitFor();

    const alice = await welcomed(given.links.alice);
    await alice.getByRole('link', { name: 'Dashboard' }).click();
    await alice.getByRole('link', { name: `Review ${name(files[0])}` }).first().click();
    await alice.getByRole('button', { name: 'Approve', exact: true }).waitFor();
    await alice.getByRole('heading', { name: 'Artifact contents' }).waitFor();
    await shown(alice, 'decide');
    await alice.getByRole('button', { name: 'Approve', exact: true }).click();

    await requestStatus(dora, name(files[0]), 'Signed').waitFor();
    await dora.getByRole('link', { name: /^Download \(/ }).waitFor();
    await dora.getByRole('link', { name: 'Download audit receipt' }).waitFor();
    await shown(dora, 'signed');
  },

  /** Input survives a second tab, back navigation, an ended session and a gateway restart. */
  async keeps_what_was_typed() {
    const [first, second] = given.requests;
    const alice = await open('alice', `/requests?projectSlug=hello`);
    await alice.getByRole('link', { name: first.file, exact: true }).waitFor();
    await alice.setViewportSize({ width: 1280, height: 400 });
    await alice.getByRole('link', { name: first.file, exact: true }).scrollIntoViewIfNeeded();
    const scrolled = await alice.evaluate(() => scrollY);
    await alice.getByRole('link', { name: first.file, exact: true }).click();
    await alice.getByRole('button', { name: 'Approve', exact: true }).waitFor();
    await alice.goBack();
    await alice.getByRole('link', { name: first.file, exact: true }).waitFor();
    assert.match(alice.url(), /projectSlug=hello$/);
    await alice.waitForFunction((y) => Math.abs(scrollY - y) < 60, scrolled, { timeout: 5000 }).catch(async () => assert.equal(await alice.evaluate(() => scrollY), scrolled));
    await alice.goForward();

    await alice.getByRole('button', { name: 'Approve with comment' }).click();
    await alice.getByLabel('Comment (optional)').fill('Typed before the end');
    await alice.goBack();
    await alice.goForward();
    await alice.getByRole('button', { name: 'Approve', exact: true }).click();
    assert.equal(await alice.getByLabel('Comment (optional)').inputValue(), 'Typed before the end');
    const elsewhere = await open('alice', '/profile');
    await elsewhere.getByRole('button', { name: 'Sign out everywhere' }).click();
    await elsewhere.getByRole('heading', { name: 'Sign in' }).waitFor();
    await alice.getByRole('button', { name: `Approve ${first.file}` }).click();
    await alice.getByRole('heading', { name: 'Session ended' }).waitFor();
    await visits.looked(alice, 'session-ended');
    await alice.getByLabel(/^Password for/).fill(PASSWORD);
    await alice.keyboard.press('Enter');
    await alice.getByRole('button', { name: 'Approve', exact: true }).click();
    assert.equal(await alice.getByLabel('Comment (optional)').inputValue(), 'Typed before the end');

    // The other tab sees what happens in this one.
    const tab = await visits.tab(alice.context(), second.page);
    await tab.getByRole('button', { name: 'Deny', exact: true }).waitFor();
    const other = await visits.tab(alice.context(), first.page);
    await other.getByRole('button', { name: 'Approve', exact: true }).waitFor();
    await alice.getByRole('button', { name: `Approve ${first.file}` }).click();
    await requestStatus(other, first.file, 'Signed').waitFor();

    // While the gateway is down, decisions fail but no input is lost.
    await run(given.quickstart, ['stop', 'gateway']);
    await tab.getByRole('heading', { name: /^Connection lost/ }).waitFor();
    assert.equal(await tab.getByRole('button', { name: 'Deny', exact: true }).getAttribute('aria-disabled'), 'true');
    await visits.looked(tab, 'offline');
    await run(given.quickstart, ['start', 'gateway']);
    await tab.getByRole('heading', { name: /^Connection lost/ }).waitFor({ state: 'detached' });
    await tab.getByRole('button', { name: 'Deny', exact: true }).click();
    await tab.getByRole('textbox', { name: 'Reason' }).fill('After all of this');
    await tab.getByRole('button', { name: `Deny ${second.file}` }).click();
    await requestStatus(tab, second.file, 'Denied').waitFor();
  },

  /** The session of a user without a password ends. Sign-in happens in another tab, and this tab keeps its input. */
  async goes_on_after_the_provider() {
    const through = async (page) => {
      await page.locator('input[name=login]').fill(people.dora.address);
      await page.locator('input[name=password]').fill('x');
      await page.getByRole('button', { name: 'Sign-in' }).click();
      await page.getByRole('button', { name: 'Continue' }).click();
    };
    const dora = await visits.open('/new');
    await dora.getByRole('button', { name: 'Sign in with Example ID' }).click();
    await through(dora);
    await dora.getByLabel('Description').fill('Typed before the end');
    await dora.getByLabel(/^Drop a file here/).setInputFiles(files[0]);
    await dora.getByRole('button', { name: 'Remove file' }).waitFor();

    const elsewhere = await visits.tab(dora.context(), '/profile');
    await elsewhere.getByRole('button', { name: 'Sign out everywhere' }).click();
    await elsewhere.getByRole('heading', { name: 'Sign in' }).waitFor();
    await dora.getByRole('link', { name: 'Dashboard' }).click();
    await dora.getByRole('heading', { name: 'Session ended' }).waitFor();
    const [tab] = await Promise.all([dora.context().waitForEvent('page'), dora.getByRole('button', { name: 'Sign in with Example ID' }).click()]);
    await tab.getByRole('link', { name: 'New request' }).waitFor();
    await tab.close();
    await dora.evaluate(() => document.dispatchEvent(new Event('visibilitychange'))); // headless tabs are never hidden
    await dora.getByRole('heading', { name: 'Session ended' }).waitFor({ state: 'detached' });
    await dora.goBack();
    await dora.getByRole('button', { name: 'Remove file' }).waitFor();
    assert.equal(await dora.getByLabel('Description').inputValue(), 'Typed before the end');
  },

  /** An interrupted upload resumes behind the received data. */
  async resumes_an_upload_after_a_gateway_restart() {
    const dora = await open('dora', '/new');
    // Throttle the connection, so there is time to interrupt the upload.
    const line = await dora.context().newCDPSession(dora);
    await line.send('Network.emulateNetworkConditions', { offline: false, latency: 20, downloadThroughput: 4 << 20, uploadThroughput: 4 << 20 });
    await send(dora, files[0]);
    await dora.waitForFunction(() => (document.querySelector('progress')?.value ?? 0) > 3 << 20);
    await run(given.quickstart, ['stop', 'gateway']);
    await dora.getByText('Connection lost. The upload will resume automatically.').waitFor();
    const there = await dora.locator('progress').evaluate((e) => e.value);
    assert.ok(there > 0);
    await run(given.quickstart, ['start', 'gateway']);
    await requestStatus(dora, name(files[0]), 'Pending approval').waitFor({ timeout: 60_000 });
  },

  /** The workflow can be completed without a mouse. */
  async works_with_the_keyboard_alone() {
    const [first] = given.requests;
    const alice = await open('alice', '/');
    await alice.getByRole('link', { name: `Review ${first.file}` }).waitFor();
    const until = async (words) => {
      for (let i = 0; i < 400; i++) {
        await alice.keyboard.press('Tab');
        if (await alice.evaluate((w) => (document.activeElement?.textContent ?? '').trim().startsWith(w), words)) return;
      }
      assert.fail(`Tab never comes to "${words}"`);
    };
    await until(`Review ${first.file}`);
    await alice.keyboard.press('Enter');
    await requestStatus(alice, first.file, 'Needs your approval').waitFor();
    await until('Skip to your decision');
    await alice.keyboard.press('Enter');
    await until('Approve with comment');
    await alice.keyboard.press('Enter');
    await alice.getByRole('heading', { name: `Approve ${first.file}?` }).waitFor();
    assert.equal(await alice.evaluate(() => document.activeElement?.tagName), 'H2', 'the question is read first');
    await alice.keyboard.press('Tab');
    await alice.keyboard.type('By keyboard');
    await alice.keyboard.press('Tab');
    await alice.keyboard.press('Enter');
    await requestStatus(alice, first.file, 'Signed').waitFor();

    const dora = await open('dora', '/new');
    await dora.getByRole('radio').first().waitFor();
    await dora.getByLabel(/^Drop a file here/).focus();
    assert.ok(await dora.evaluate(() => document.activeElement?.matches('input[type=file]')));
  },

  /** Every page fits six widths, in light and dark mode, with long unbreakable names. */
  async application_pages_are_accessible() {
    const widths = [320, 390, 768, 1024, 1280, 1920];
    const look = async (who, path, name, ready, act) => {
      const page = who ? await open(who, path) : await visits.open(path);
      await page.getByText(ready).first().waitFor();
      await page.locator('[aria-busy=true]').waitFor({ state: 'detached' });
      await act?.(page);
      await visits.looked(page, name, widths);
      await page.context().close();
    };
    const { open: waits, signed, denied, failed, mailed } = given.pages;
    await look(null, '/', 'signin', 'Forgot your password?');
    await look('alice', '/', 'home', /needs? your approval\. /);
    await look('dora', '/', 'home-empty', 'No pending approvals');
    await look('ada', '/', 'home-operator', 'No pending approvals');
    await look('ada', '/requests', 'requests', 'Submitted by me', (page) => page.getByRole('row').nth(3).waitFor());
    await look('ada', '/requests?fileName=nothing-is-called-so', 'requests-none', 'No matching requests');
    await look('alice', '/requests?waitsFor=me', 'requests-picked', 'Needs my approval', (page) => page.getByRole('checkbox').first().check());
    await look('alice', waits, 'request', 'Your decision', (page) => page.getByText('Details').first().click());
    await look('alice', mailed, 'request-code', 'Code from your e-mail');
    await look('alice', signed, 'request-signed', 'Verify independently');
    await look('alice', denied, 'request-denied', /^Denied by/);
    await look('ada', failed, 'request-failed', 'Request failed');
    await look('alice', `${waits.slice(0, -12)}${'0'.repeat(12)}`, 'request-unknown', 'Could not load this request');
    await look('dora', '/new', 'new', 'Next steps', (page) => page.getByRole('radio').first().check());
    await look('ada', '/new', 'new-nobody', 'No signing policies available');
    await look('alice', '/profile', 'profile', 'API tokens', (page) => page.getByLabel('Substitute').selectOption({ index: 1 }));
    await look('alice', '/nowhere', 'missing', 'Page not found');
  },

  /** The user's settings are saved: notifications, time zone, substitute, API tokens, name and password. */
  async saves_profile_settings() {
    const alice = await open('alice', '/profile');
    await alice.getByLabel('Substitute').selectOption({ label: 'Bob Approver (bob)' });
    await alice.getByLabel('Last day').fill('2099-01-06');
    await alice.getByRole('button', { name: 'Save' }).first().click();
    await alice.getByText('Saved').waitFor();
    await alice.getByRole('radio', { name: /^Action required only/ }).check();
    await alice.getByLabel('Time zone', { exact: true }).selectOption('Asia/Tokyo');
    await alice.getByRole('button', { name: 'Save' }).nth(1).click();
    await alice.getByText('Japan Standard Time').waitFor();
    await alice.getByRole('button', { name: 'New token' }).click();
    await alice.getByRole('region', { name: 'API tokens' }).getByLabel('Name').fill('Laptop!');
    await alice.keyboard.press('Enter');
    await alice.getByText('1 to 100 characters from a-z').waitFor();
    await alice.getByRole('region', { name: 'API tokens' }).getByLabel('Name').fill(given.token);
    await alice.keyboard.press('Enter');
    console.log(await alice.locator('.secret code').innerText());
    await alice.reload();
    assert.equal(await alice.getByLabel('Substitute').evaluate((e) => e.selectedOptions[0].text), 'Bob Approver (bob)');
    assert.equal(await alice.getByLabel('Last day').inputValue(), '2099-01-06');
    assert.ok(await alice.getByRole('radio', { name: /^Action required only/ }).isChecked());
    await alice.getByRole('button', { name: `Revoke (${given.token})` }).click();
    await alice.getByRole('button', { name: 'Revoke token' }).click();
    await alice.getByRole('heading', { name: given.token, exact: true }).waitFor({ state: 'detached' });
    await alice.getByRole('textbox', { name: 'Name' }).fill('Bob Approver');
    await alice.keyboard.press('Enter');
    await alice.getByText('Another user in this organization has this name; choose a different one.').waitFor();
  },
};

const story = stories[process.argv[2]];
await visits.during(story);
