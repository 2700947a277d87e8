// Creates two organizations on an empty installation, and checks the menu, the settings and the manual. The variable STORY holds
// the inputs as JSON: url, pictures, link (the first-run link), mailbox, and receiver (a webhook URL that answers 500).
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { PASSWORD, Visits } from './visits.js';

const given = JSON.parse(process.env.STORY);
const visits = new Visits(given.url, given.pictures);
const FAY = 'fay@acme.example';
const inspect = (page, name) => visits.looked(page, name, [390, 1280]);
const button = (page, name) => page.getByRole('button', { name });
const menu = (page) => page.getByRole('navigation', { name: 'Main' });
const entries = async (page) => (await menu(page).getByRole('listitem').allInnerTexts()).map((text) => text.trim());
const signedInTo = (page, organization) => page.getByRole('banner').getByText(organization, { exact: true }).waitFor();

async function acceptInvitation(page, address, organization) {
  let mail;
  while (!mail) {
    await pause(200);
    mail = (await (await fetch(`${given.mailbox}/api/email`)).json()).find((m) => m.subject.includes(`invited to ${organization}`) && m.to[0].address === address);
  }
  await page.goto(/^Link: (\S+)/m.exec(mail.text)[1]);
  await page.getByLabel('New password').fill(PASSWORD);
  await page.keyboard.press('Enter');
  await signedInTo(page, organization);
}

async function createFirstOrganization() {
  const page = await visits.open('/');
  await page.getByText('This installation has no organization yet').waitFor();
  await page.goto(given.link);
  await page.getByLabel('Organization name').fill('Acme Corp');
  await page.getByLabel('Your name').fill('Fay Founder');
  await page.getByLabel('E-mail').fill(FAY);
  await page.getByLabel('Password').fill('short');
  await button(page, 'Create organization').click();
  await page.locator('[type=password][aria-invalid]').waitFor();
  assert.equal(await page.getByLabel('Organization slug').inputValue(), 'acme-corp');
  await inspect(page, 'setup');
  await page.getByLabel('Password').fill(PASSWORD);
  await button(page, 'Create organization').click();
  await signedInTo(page, 'Acme Corp');
  await (await visits.open(given.link)).getByRole('heading', { name: 'Invalid or expired link' }).waitFor();
  return page;
}

async function useSettings(page) {
  await menu(page).getByRole('link', { name: 'Settings' }).click();
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await button(page.getByRole('region', { name: 'Organization ID' }), 'Copy').click();
  await button(page, 'Copied').waitFor();
  const me = await page.evaluate(async () => (await fetch('/Api/v1/Me')).json());
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), me.organizationId);
  await button(page, 'New webhook').click();
  const form = page.getByRole('form', { name: 'New webhook' });
  await form.getByLabel('Name', { exact: true }).fill('Chat');
  await form.getByLabel('Payload URL').fill(given.receiver);
  await button(form, 'Create webhook').click();
  await button(page, 'Send test Chat').click();
  await page.getByText('out of order').waitFor();
  await page.getByText('Failing', { exact: true }).waitFor();
  await inspect(page, 'settings');
}

async function useTopBar(page) {
  await page.getByRole('searchbox', { name: 'Search signing requests' }).fill('a&b');
  await page.keyboard.press('Enter');
  await page.waitForURL(/\/requests\?q=a%26b$/);
  const [manual] = await Promise.all([page.context().waitForEvent('page'), page.getByRole('link', { name: 'Help' }).click()]);
  await manual.getByRole('link', { name: 'Creating organizations' }).click();
  await manual.getByRole('heading', { level: 1, name: 'Creating organizations' }).waitFor();
  await inspect(manual, 'manual');
  await manual.close();
}

async function createSecondOrganizationAndSwitch(page) {
  await menu(page).getByRole('link', { name: 'Organizations' }).click();
  await button(page, 'New organization').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Organization name').fill('Beta Labs');
  await dialog.getByLabel('Name', { exact: true }).fill('Fay Founder');
  await dialog.getByLabel('E-mail').fill(FAY);
  await inspect(page, 'new-organization');
  await button(dialog, 'Create organization').click();
  await page.getByText('Invitation pending').waitFor();
  await inspect(page, 'organizations');
  await acceptInvitation(page, FAY, 'Beta Labs');
  for (const organization of ['Acme Corp', 'Beta Labs', 'Acme Corp']) {
    await menu(page).getByRole('link', { name: /organization/i }).click();
    await page.getByRole('link', { name: `Switch (${organization})` }).click();
    await page.getByLabel('Password').fill(PASSWORD);
    await page.keyboard.press('Enter');
    await signedInTo(page, organization);
  }
}

async function inviteUserWithoutRole(page) {
  await menu(page).getByRole('link', { name: 'Users and groups' }).click();
  await button(page, 'Invite user').click();
  await page.getByRole('dialog').getByLabel('E-mail', { exact: true }).fill('nina@acme.example');
  await page.getByRole('dialog').getByLabel('Name', { exact: true }).fill('Nina');
  await button(page, 'Send invitation').click();
  const nina = await visits.open('/register');
  await nina.getByLabel('E-mail').waitFor();
  await inspect(nina, 'register');
  await acceptInvitation(nina, 'nina@acme.example', 'Acme Corp');
  return nina;
}

await visits.during(async () => {
  const page = await createFirstOrganization();
  assert.deepEqual(await entries(page), ['Dashboard', 'Signing requests', 'Projects', 'Certificates', 'Verify a file', 'Users and groups', 'Audit log', 'Settings', 'Organizations']);
  await useSettings(page);
  await useTopBar(page);
  await createSecondOrganizationAndSwitch(page);
  assert.deepEqual(await entries(await inviteUserWithoutRole(page)), ['Dashboard', 'Signing requests', 'Projects', 'Verify a file', 'Switch organization']);
});
