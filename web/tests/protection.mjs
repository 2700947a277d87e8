// Tests the protection card of a certificate and the freeze page of its key against a running gateway: protection.mjs STEP. The
// variable STORY holds the inputs as JSON: url, pictures, cookies and page.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { Visits } from './visits.js';

const given = JSON.parse(process.env.STORY);
const visits = new Visits(given.url, given.pictures);
const WIDTHS = [390, 1280];
const open = (user, path) => visits.open(path, { cookie: given.cookies[user] });
const cardOf = (page) => page.getByRole('region', { name: 'Protection' });
const button = (within, name) => within.getByRole('button', { name, exact: true });

const steps = {
  /** Prints the command that protects the key. */
  async standard() {
    const page = await open('cora', given.page);
    const card = cardOf(page);
    await card.getByText('Standard', { exact: true }).waitFor();
    await card.getByText('No administrator is enrolled.').waitFor();
    await button(card, 'Change minimum').click();
    await card.getByLabel('Number of approvals').fill('2');
    await button(card, 'Save minimum').click();
    await card.getByText("signing policy 'hello/release' requires 1").waitFor();
    await visits.looked(page, 'minimum-rejected', WIDTHS);
    await card.getByLabel('Number of approvals').fill('1');
    await button(card, 'Save minimum').click();
    await card.getByText('Minimum approvals saved.').waitFor();
    await card.getByText('1', { exact: true }).waitFor();
    await visits.looked(page, 'standard', WIDTHS);
    console.log(await card.locator('.command code').innerText());

    await page.goto(`${given.url}/stop/key/signing`);
    await page.getByText('can lift this freeze in the browser').first().waitFor();
    await button(page, 'Freeze').click();
    await page.getByLabel('Reason').fill('A test');
    await button(page, 'Freeze key').click();
    await button(page, 'Unfreeze').click();
    await button(page, 'Unfreeze key').click();
    await page.getByRole('status').filter({ hasText: 'The freeze is lifted' }).waitFor();

    const reader = cardOf(await open('rita', given.page));
    await reader.getByText('Standard', { exact: true }).waitFor();
    assert.equal(await reader.getByRole('button').count(), 0);
  },

  async protected() {
    const page = await open('cora', given.page);
    await cardOf(page).getByText('Protected', { exact: true }).waitFor();
    await cardOf(page).getByText('Only 1 administrator is enrolled.').waitFor();
    assert.equal(await cardOf(page).locator('.command').count(), 0);
    await visits.looked(page, 'protected', WIDTHS);
  },
};

await visits.during(steps[process.argv[2]]);
