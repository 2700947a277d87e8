// Tests passkeys with Chromium's virtual authenticator. tests/e2e/api/passkeys.py prepares the installation. After this script
// prints "enrolled", it reads the new approval mails from standard input.
// SPDX-License-Identifier: Apache-2.0
import { json } from 'node:stream/consumers';
import { Visits, requestStatus } from './visits.js';

const { url, pictures, address, password, token } = JSON.parse(process.env.STORY);
const visits = new Visits(url, pictures);

await visits.during(async () => {
  const page = await visits.open(`/decide#${token}`);
  page.setDefaultTimeout(90_000);
  const inspect = (name) => visits.looked(page, name, [390, 1280]);
  const button = (name) => page.getByRole('button', { name, exact: true });
  const devtools = await page.context().newCDPSession(page);
  await devtools.send('WebAuthn.enable');
  const { authenticatorId } = await devtools.send('WebAuthn.addVirtualAuthenticator', { options: { protocol: 'ctap2', transport: 'usb', hasResidentKey: true, hasUserVerification: true, isUserVerified: true } });
  const forgeSignatures = (isBogusSignature) => devtools.send('WebAuthn.setResponseOverrideBits', { authenticatorId, isBogusSignature });
  async function enterPassword() {
    await page.getByLabel('E-mail').fill(address);
    await page.getByLabel('Password').fill(password);
    await page.keyboard.press('Enter');
  }

  // An approver without a passkey is sent to the profile, where the organization's requirement applies.
  await page.getByText('requires a passkey to approve, and you have none').waitFor();
  await inspect('decide-missing');
  await page.getByRole('link', { name: 'Add a passkey in your profile' }).click();
  await enterPassword();
  await page.getByText('requires two-factor authentication').waitFor();
  await button('Add passkey').click();
  await page.getByLabel('Passkey name').fill('Work laptop');
  await inspect('enroll');
  await button('Create passkey').click();
  await button('Continue').click();
  await button('Delete Work laptop').waitFor();
  await inspect('profile');
  console.log('enrolled');
  const [byMail, byPage] = await json(process.stdin);

  await button('Sign out').click();
  await enterPassword();
  await page.getByText('Confirm the sign-in with your passkey').waitFor();
  await inspect('second-factor');
  await button('Use a passkey').click();
  await page.getByRole('link', { name: /Alice/ }).click();
  await button('Delete Work laptop').click();
  await button('Delete passkey').click();
  await page.getByText('before you remove your last second factor').waitFor();
  await button('Sign out').click();
  await button('Use a passkey').waitFor();

  await page.goto(`${url}/decide#${byMail.token}`);
  await page.getByText('and then confirm with your passkey').waitFor();
  await page.locator('#code').fill(byMail.code);
  await forgeSignatures(true);
  await page.keyboard.press('Enter');
  await page.locator('button.approve').click();
  await page.getByText('Your passkey could not be verified').waitFor();
  await inspect('decide-failed');
  await forgeSignatures(false);
  await page.locator('#code').press('Enter');
  await page.locator('button.approve').click();
  await page.locator('#decision .notice.good').waitFor();

  await page.goto(`${url}${byPage.page}#${byPage.token}`);
  await button('Use a passkey').click();
  await page.getByLabel('Code from your e-mail').fill(byPage.code);
  await inspect('request');
  await button('Continue').click();
  await page.getByRole('button', { name: /^Approve .*exe$/ }).click();
  await requestStatus(page, /\.exe$/, 'Signed').waitFor();

  await page.goto(url.replace('localhost', '127.0.0.1'));
  await button('Use a passkey').click();
  await page.getByText('browsers refuse them on an IP address').waitFor();
  await inspect('ip-address');
});
