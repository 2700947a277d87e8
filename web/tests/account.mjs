// Tests the application against a running gateway as a newly invited user. Usage: account.mjs LINK REQUEST-PAGE MAILED-LINK CODE
// [DIRECTORY-OF-PICTURES]
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { PASSWORD, Visits, requestStatus, totp } from './visits.js';

const [, , link, request, mailed, code, pictures] = process.argv;
const visits = new Visits(new URL(link).origin, pictures);

await visits.during(async () => {
  const page = await visits.open(link, { viewport: { width: 360, height: 740 } });
  const looked = (name) => visits.looked(page, name);
  await page.getByRole('heading', { name: /^Welcome/ }).waitFor();
  assert.ok(!page.url().includes('#'), 'the link stays in the address');
  await page.reload();
  await page.getByLabel('New password').fill('short');
  await page.keyboard.press('Enter');
  await page.getByText('12 characters').waitFor();
  await looked('invited');
  await page.getByLabel('New password').fill(PASSWORD);
  await page.keyboard.press('Enter');

  await page.getByRole('button', { name: 'Set up authenticator app' }).click();
  await page.getByRole('img', { name: 'QR code' }).waitFor();
  const secret = (await page.locator('p span.mono').innerText()).replaceAll(' ', '');
  await looked('authenticator');
  await page.getByLabel('Authentication code').fill(totp(secret));
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: /Save your recovery codes/ }).waitFor();
  await looked('profile');
  const address = await page.locator('.lead p bdi').first().innerText();
  await page.getByRole('button', { name: 'Sign out', exact: true }).click();

  // Open the request from an e-mail or a build's output. Sign-in happens on that page.
  await page.getByRole('heading', { name: 'Sign in' }).waitFor();
  await page.goto(request);
  await page.getByLabel('E-mail').fill(address);
  await page.getByLabel('Password').fill('four words');
  await page.keyboard.press('Enter');
  await page.getByText('Incorrect e-mail or password').waitFor();
  await looked('signin');
  await page.getByLabel('Password').fill(PASSWORD);
  await page.keyboard.press('Enter');
  await page.getByLabel('Authentication code').fill(totp(secret, 1));
  await page.keyboard.press('Enter');

  await requestStatus(page, /\.exe$/, 'Needs your approval').waitFor();
  await page.getByRole('button', { name: 'Approve with comment' }).click();
  await page.getByLabel('Comment (optional)').fill('Seen in a browser');
  await looked('question');
  await page.getByRole('button', { name: /^Approve .*exe$/ }).click();
  await requestStatus(page, /\.exe$/, 'Signed').waitFor();
  const download = page.waitForEvent('download');
  await page.getByRole('link', { name: /^Download \(/ }).click();
  await (await download).path();

  // The policy requires a session and the e-mail's code. The link leads to the signed-in page, and the code determines the
  // decision.
  await page.goto(mailed);
  await page.getByRole('link', { name: 'Sign in to approve or deny' }).click();
  await page.getByLabel('Code from your e-mail').fill('AAAA-AAAA');
  assert.ok(!page.url().includes('#'), 'the mail\'s secret stays in the address');
  await page.getByRole('button', { name: 'Continue' }).click();
  await page.getByRole('heading', { name: 'Incorrect code' }).waitFor();
  await looked('both');
  await page.getByLabel('Code from your e-mail').fill(code.toLowerCase());
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { name: /^You entered the approval code\./ }).waitFor();
  await page.getByRole('button', { name: /^Approve .*exe$/ }).click();
  await requestStatus(page, /\.exe$/, 'Signed').waitFor();

  // A browser that opens an API URL also gets an HTML page.
  const missing = await page.goto(new URL('/Api/v1/Nothing', link).href);
  assert.equal(missing.status(), 404);
  await page.getByRole('heading', { name: 'Not Found' }).waitFor();
  await looked('problem');
});
