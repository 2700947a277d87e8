// Takes a new organization to its first signed file against a running gateway, one step per run: founding.mjs CHAPTER. The variable
// STORY holds the inputs as JSON: url, pictures, company, links; depending on the step, cookie, file, code, request; and, to act as
// a CA, certificates and extensions.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { PASSWORD, Visits, requestStatus } from './visits.js';

const run = promisify(execFile);
const given = JSON.parse(process.env.STORY);
const visits = new Visits(given.url, given.pictures);
const { company } = given;
const open = (path) => visits.open(path, { cookie: given.cookie });

async function welcomed(link) {
  const page = await visits.open(link);
  await page.getByRole('heading', { name: /^Welcome/ }).waitFor();
  await page.getByLabel('New password').fill(PASSWORD);
  await page.keyboard.press('Enter');
  await page.getByRole('link', { name: 'Dashboard' }).waitFor();
  return page;
}
async function add(page, field, name) {
  const group = page.getByRole('group', { name: field });
  await group.getByRole('combobox').selectOption({ label: name });
  await group.getByRole('button', { name: 'Add' }).click();
}
const named = (page, name, slug) => Promise.resolve(page.getByLabel('Name', { exact: true }).fill(name)).then(() => page.getByLabel('Slug').fill(slug));

const chapters = {
  /** Prints the administrator's cookie. */
  async is_welcome() {
    const page = await welcomed(given.links[0]);
    const cookies = await page.context().cookies();
    console.log(cookies.map(({ name, value }) => `${name}=${value}`).join());
  },

  async invites_two_people() {
    const page = await open('/people');
    for (const name of ['Nina', 'Omar']) {
      await page.getByRole('button', { name: 'Invite user' }).click();
      const dialog = page.getByRole('dialog');
      await dialog.getByLabel('E-mail', { exact: true }).fill(`${name.toLowerCase()}@${company}.example`);
      await dialog.getByLabel('Name', { exact: true }).fill(name);
      await dialog.getByRole('button', { name: 'Send invitation' }).click();
      await page.getByText(`Invitation sent to ${name}. The link expires`).waitFor();
    }
  },

  async gets_a_certificate() {
    const page = await open('/certificates/new/csr');
    await page.getByLabel('Common name').fill('New Ltd');
    await page.getByRole('radio', { name: /^Test/ }).check();
    await page.getByLabel('Name', { exact: true }).fill('New Ltd');
    await page.getByRole('button', { name: 'Create CSR' }).click();
    await page.getByRole('button', { name: 'Download CSR' }).waitFor({ timeout: 60_000 });
    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Download CSR' }).click();
    const [request, answer] = [`${given.pictures}/request.csr`, `${given.pictures}/answer.pem`];
    await (await download).saveAs(request);
    const { certificates: d } = given;
    await run('openssl', ['x509', '-req', '-in', request, '-CA', `${d}/ca.pem`, '-CAkey', `${d}/ca.key`, '-CAcreateserial', '-days', '90', '-extfile', `${d}/ext`, '-out', answer]);
    await page.getByLabel('Or paste the certificate').fill((await readFile(answer, 'utf8')) + (await readFile(`${d}/ca.pem`, 'utf8')));
    await page.getByRole('button', { name: 'Upload certificate' }).click();
    await page.getByText('Certificate "New Ltd" added').waitFor();
  },

  /** The artifact configuration is tried on a sample file before it is saved. */
  async makes_a_project() {
    const page = await open('/projects');
    await page.getByRole('button', { name: 'New project' }).click();
    await named(page, 'Tool', 'tool');
    await page.getByRole('button', { name: 'Create project' }).click();
    await page.getByRole('heading', { name: 'Tool' }).waitFor();
    await page.getByRole('link', { name: 'New configuration' }).click();
    await named(page, 'Program', 'program');
    await page.getByLabel(/^Drop a file here/).setInputFiles(given.file);
    await page.getByText('1 signature', { exact: false }).first().waitFor({ timeout: 60_000 });
    await visits.looked(page, 'tried');
    await page.getByRole('button', { name: 'Create configuration' }).click();
    await page.getByRole('heading', { name: 'Revisions' }).waitFor();

    await page.getByRole('link', { name: 'Tool' }).click();
    await page.getByRole('link', { name: 'New signing policy' }).click();
    await named(page, 'Release', 'release');
    await add(page, 'Submitters', 'Omar (omar)');
    await add(page, 'Approvers', 'Nina (nina)');
    await page.getByLabel('Certificate', { exact: true }).selectOption({ label: 'New Ltd' });
    await page.getByRole('button', { name: 'Create policy' }).click();
    await page.getByText('Pending change to release: needs 1 administrator signature').waitFor();
  },

  async sends_a_file() {
    const page = await welcomed(given.links[0]);
    await page.getByRole('link', { name: 'New request' }).first().click();
    await page.getByLabel(/^Drop a file here/).setInputFiles(given.file);
    await page.getByRole('button', { name: 'Submit for approval' }).click();
    await requestStatus(page, /\.exe$/, 'Pending approval').waitFor();
  },

  /** Approves from the e-mail, with its code. */
  async approves() {
    const page = await visits.open(given.links[0]);
    await page.getByLabel('Code from your e-mail').fill(given.code);
    await page.keyboard.press('Enter');
    await page.locator('.confirm').waitFor();
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    await page.locator('.confirm').waitFor({ state: 'detached' });
  },

  /** Each entity's history shows who created it, and the organization's shows all changes. */
  async reads_what_happened() {
    const told = async (path, by = 'Fay Founder') => {
      const page = await open(path);
      if (path.includes('/configurations/')) await page.locator('summary', { hasText: 'History' }).first().click();
      const steps = page.locator('.steps li, .activity-entry').filter({ hasText: by });
      await steps.first().waitFor();
      assert.match(await steps.first().innerText(), /20\d\d|:\d\d/);
    };
    await told('/projects/tool');
    await told('/projects/tool/policies/release');
    await told('/projects/tool/configurations/program');
    await (await open('/people#nina')).getByRole('region', { name: 'Activity' }).getByRole('listitem').filter({ hasText: 'added the user' }).getByText('Fay Founder').waitFor();
    const page = await open('/activity?type=changes');
    for (const what of ['Release', 'Tool', 'Program', 'New Ltd', 'Nina', 'Omar']) await page.getByText(what).locator('visible=true').first().waitFor();
  },
};

await visits.during(chapters[process.argv[2]]);
