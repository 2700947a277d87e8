// Tests the dashboard and search against a running gateway, one scenario per run: dashboard.mjs SCENARIO. The variable INPUTS holds
// url, pictures, cookie and signedSha256 as JSON. tests/e2e/browser/dashboard.py prepares the organization.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Visits } from './visits.js';

const given = JSON.parse(process.env.INPUTS);
const visits = new Visits(given.url, given.pictures);
const WIDTHS = [320, 390, 1280];

const scenarios = {
  async shows_the_checklist() {
    const page = await visits.open('/', { cookie: given.cookie });
    await page.getByText('1 of 6 steps complete').waitFor();
    assert.equal(await page.getByRole('link', { name: 'Add certificate' }).getAttribute('href'), '/certificates');
    await visits.looked(page, 'checklist', WIDTHS);
    await page.getByRole('button', { name: 'Dismiss checklist' }).click();
    await page.reload();
    await page.getByRole('button', { name: 'Show set-up checklist' }).click();
    await page.getByText('1 of 6 steps complete').waitFor();
  },

  async shows_charts_and_searches() {
    const page = await visits.open('/', { cookie: given.cookie });
    await page.getByRole('img', { name: /^Bar chart of 3 requests in 30 days/ }).waitFor();
    assert.equal(await page.getByText('Set-up checklist').count(), 0, 'the checklist is complete');
    await page.getByRole('table', { name: 'Expiring certificates' }).getByRole('row', { name: /Old release.*days left/ }).waitFor();
    await page.getByRole('table', { name: 'Signatures per certificate' }).getByRole('row', { name: 'Test ⟨U+202E⟩certificate 1' }).waitFor();
    await page.getByLabel('Period').selectOption('7 days');
    await page.getByRole('img', { name: /in 7 days/ }).waitFor();
    await page.getByText('Show table').click();
    assert.equal(await page.getByRole('table', { name: 'Requests per day' }).getByRole('row').count(), 8);
    await visits.looked(page, 'dashboard', WIDTHS);

    await page.goto(`${given.url}/requests`);
    await page.getByRole('link', { name: 'other.exe' }).waitFor();
    await visits.looked(page, 'requests', WIDTHS);
    await page.getByRole('main').getByLabel('Search').fill('eyes');
    await page.getByText('Fixes the printing').waitFor();
    assert.match(page.url(), /\/requests\?q=eyes$/);
    assert.equal(await page.getByRole('link', { name: 'other.exe' }).count(), 0);

    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Export CSV' }).click();
    const [header, row] = readFileSync(await (await download).path(), 'utf8').split('\r\n');
    assert.equal(header, '\ufeff"File","State","Project","Policy","Sent by","Approvals","Size","Sent","Ended","SHA-256","URL","Approvers","Certificate","Signed SHA-256"');
    assert.ok(row.endsWith(`"Alice (alice)","Test ⟨U+202E⟩certificate","${given.signedSha256}"`), row);

    // The browser's time zone is Europe/Vienna, where this day has 23 hours.
    await page.getByLabel('From', { exact: true }).fill('2020-03-29');
    const call = page.waitForRequest(/SigningRequests\?.*to=/);
    await page.getByLabel('To', { exact: true }).fill('2020-03-29');
    const { searchParams } = new URL((await call).url());
    assert.deepEqual([searchParams.get('from'), searchParams.get('to')], ['2020-03-28T23:00:00.000Z', '2020-03-29T21:59:59.999Z']);
    await page.getByText('No matching requests').waitFor();
    await page.getByLabel('To', { exact: true }).fill('2999-01-01');
    await page.getByRole('link', { name: 'wineyes.exe' }).waitFor();
  },
};

await visits.during(scenarios[process.argv[2]]);
