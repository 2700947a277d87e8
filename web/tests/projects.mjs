// Sets up a project in Chromium against a running gateway, and decides on its requests. The variable STORY holds the inputs as JSON:
// url, pictures, cookies {name: cookie}, project, sample, and requests {denied, approved} that wait for Alice's e-mail code.
// It prints the API token and the snippets from the policy's page as JSON.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { Visits, requestStatus } from './visits.js';

const given = JSON.parse(process.env.STORY);
const visits = new Visits(given.url, given.pictures);
const open = (who, path) => visits.open(path, { cookie: given.cookies[who], permissions: ['clipboard-read', 'clipboard-write'] });
const check = (page, name) => visits.looked(page, name, [390, 1280]);

async function createProject(page) {
  await page.getByRole('button', { name: 'New project' }).click();
  await page.getByLabel('Name', { exact: true }).fill(given.project);
  const sample = page.getByLabel('Drop a sample file');
  await sample.setInputFiles({ name: 'manual.pdf', mimeType: 'application/pdf', buffer: Buffer.from('%PDF-1.7') });
  await page.locator('.problem', { hasText: /manual\.pdf/i }).waitFor();
  await sample.setInputFiles(given.sample);
  assert.match(await page.getByLabel('Configuration XML').inputValue(), /<pe-file[^]*authenticode-sign/);

  const [test, release] = ['Test signing', 'Release signing'].map((name) => page.getByRole('group', { name, exact: true }));
  for (const policy of [test, release]) {
    await policy.getByRole('checkbox').check();
    await policy.getByLabel('Certificate').selectOption({ label: 'Test (RSA)' });
  }
  // The release policy has no approver yet. The second attempt creates only that policy.
  await page.getByRole('button', { name: 'Create project' }).click();
  await page.getByText('The project was created, but').waitFor();
  await page.getByText(/exceeds the number of approvers/).waitFor();
  await check(page, 'new-project');
  await release.getByLabel('Approvers: add').selectOption({ label: 'Alice Approver (alice)' });
  await page.getByRole('button', { name: 'Finish project setup' }).click();
  await page.getByText('Requires 1 approval from Alice Approver (alice).').waitFor();
  await check(page, 'project');
}

async function setUpCi(page) {
  await page.getByRole('row', { name: /^Test signing/ }).getByRole('link', { name: 'Set up CI' }).click();
  await page.getByRole('button', { name: 'Set up CI user' }).click();
  await check(page, 'policy');
  await page.getByRole('button', { name: 'Create CI user and API token' }).click();
  const copied = { token: await page.locator('.secret code').innerText() };
  for (const client of ['shell', 'curl', 'powershell']) {
    await page.getByLabel('CI system or client').selectOption(client);
    await page.getByRole('button', { name: 'Copy snippet' }).click();
    await page.getByRole('button', { name: 'Copied', exact: true }).waitFor();
    copied[client] = await page.evaluate(() => navigator.clipboard.readText());
  }
  return copied;
}

async function decide({ denied, approved }) {
  const page = await open('alice', denied.page);
  await page.getByText(denied.id, { exact: true }).waitFor();
  await page.getByRole('button', { name: 'Resend my e-mail' }).click();
  await page.getByText('will be sent to you again').waitFor();
  await check(page, 'request-code');
  await page.getByRole('button', { name: 'Deny', exact: true }).click();
  await page.getByRole('textbox', { name: 'Reason' }).fill('Wrong branch');
  await page.getByRole('button', { name: `Deny ${denied.file}` }).click();
  await page.getByText('Alice Approver (alice) denied this request.').waitFor();
  await page.getByText('The artifact was not signed.').waitFor();
  await check(page, 'request-denied');

  await page.goto(new URL(approved.page, given.url).href);
  await page.getByLabel('Link from your e-mail').fill(`${given.url}/decide#${approved.token}`);
  await page.getByLabel('Code from your e-mail').fill(approved.code);
  await page.getByRole('button', { name: 'Continue' }).click();
  await page.getByRole('button', { name: `Approve ${approved.file}` }).click();
  await requestStatus(page, approved.file, 'Signed').waitFor();
}

async function selectConfigurationByFileType() {
  const page = await open('dora', '/new?project=hello');
  await page.getByLabel(/^Drop a file here/).setInputFiles({ name: 'suite.zip', mimeType: 'application/zip', buffer: Buffer.from('504b030414000000', 'hex') });
  await page.getByText('which is now selected').waitFor();
  await page.getByText(/Accepts ZIP archives/).waitFor();
}

await visits.during(async () => {
  const page = await open('ada', '/projects');
  await createProject(page);
  console.log(JSON.stringify(await setUpCi(page)));
  await decide(given.requests);
  await selectConfigurationByFileType();
});
