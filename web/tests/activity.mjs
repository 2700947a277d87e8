// Tests activity lists, their export and the list of API tokens against a running gateway. tests/e2e/api/activity.py prepares the
// data, passes it in the variable STORY, and checks the exported files.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { Visits } from './visits.js';

const given = JSON.parse(process.env.STORY);
const visits = new Visits(given.url, given.pictures);
const WIDTHS = [390, 1280];

await visits.during(async () => {
  const page = await visits.open('/people', { cookie: given.cookie });
  const button = (name) => page.getByRole('button', { name });
  const row = page.getByRole('row', { name: new RegExp(given.slug) });
  await row.getByText('Off').waitFor();
  await row.getByText(/\d{4}, \d\d:\d\d/).waitFor();
  await visits.looked(page, 'users', WIDTHS);

  await row.getByRole('link').click();
  const activity = page.getByRole('region', { name: 'Activity' });
  await activity.getByText(/^Audit entry/).first().waitFor();
  for (const format of ['CSV', 'JSON']) {
    const download = page.waitForEvent('download');
    await button(`Export ${format}`).click();
    await (await download).saveAs(`${given.pictures}/activity.${format.toLowerCase()}`);
  }
  await activity.getByLabel('Type').selectOption('Sign-ins');
  await activity.getByText('Failed sign-in for').waitFor();
  assert.equal(await activity.getByRole('listitem').count(), 2);
  await visits.looked(page, 'user', WIDTHS);
  await activity.getByLabel('To', { exact: true }).fill('2020-01-01');
  await activity.getByText('No activity').waitFor();

  await page.getByRole('link', { name: 'All users and groups' }).click();
  await page.getByRole('link', { name: 'API tokens' }).click();
  await button(`Revoke token ${given.slug}/laptop`).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Revoke token' }).click();
  await row.filter({ hasText: 'laptop' }).getByText('Revoked').waitFor();
  await visits.looked(page, 'tokens', WIDTHS);

  await button('New group').click();
  await page.getByRole('dialog').getByLabel('Name', { exact: true }).fill(`Of ${given.slug}`);
  await page.getByRole('dialog').getByLabel('New member').selectOption('Alice Approver (alice)');
  await button('Create group').click();
  await page.getByRole('heading', { name: `Of ${given.slug}` }).waitFor();

  await page.goto(`${given.url}/activity?user=${given.slug}`);
  await page.getByRole('link', { name: 'hello.exe' }).waitFor();
  await page.getByRole('region', { name: 'Audit log status' }).getByText('Checkpoint verified').waitFor();
  await visits.looked(page, 'audit-log', WIDTHS);
  await page.getByLabel('Type', { exact: true }).selectOption('Downloads');
  await page.getByRole('heading', { name: 'No matching entries' }).waitFor();
  await page.getByLabel('From', { exact: true }).fill('2020-01-01');
  await page.waitForURL(/type=downloads&from=2020-01-01/);

  await page.goto(`${given.url}/organization`);
  await page.getByRole('region', { name: 'Single sign-on' }).getByText('No identity provider is configured.').waitFor();
  await visits.looked(page, 'settings', WIDTHS);

  await page.goto(`${given.url}${given.request}`);
  await page.getByText('Downloads and full activity').click();
  await activity.getByText('Signed file').waitFor();
  await visits.looked(page, 'request', WIDTHS);
});
