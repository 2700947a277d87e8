// Takes an empty installation to a signed release with only the browser and the mailbox. The variable STORY holds the inputs as
// JSON; tests/e2e/browser/first_release.py writes them, and afterwards verifies the files that this script downloads.
// With SCREENSHOTS set, each page on the way is also checked for accessibility and saved at two widths, light and dark.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { PASSWORD, Visits, requestStatus } from './visits.js';

const run = promisify(execFile);
const given = JSON.parse(process.env.STORY);
const { folder, ca } = given;
const visits = new Visits(given.url, given.pictures);
const PATIENCE_MS = 90_000;
const APPROVER = 'nina@acme.example';

const inspect = (page, name) => (process.env.SCREENSHOTS ? visits.looked(page, name, [390, 1280]) : undefined);
const press = (within, name) => within.getByRole('button', { name, exact: true }).click();
const follow = (page, name) => page.getByRole('main').getByRole('link', { name, exact: true }).first().click();
const menu = (page, name) => page.getByRole('navigation', { name: 'Main' }).getByRole('link', { name }).click();
const nameField = (within) => within.getByLabel('Name', { exact: true });

async function open(path) {
  const page = await visits.open(path, { permissions: ['clipboard-read', 'clipboard-write'] });
  page.setDefaultTimeout(PATIENCE_MS);
  return page;
}

async function save(page, control, name) {
  const started = page.waitForEvent('download');
  await control.click();
  await (await started).saveAs(`${folder}/${name}`);
  return `${folder}/${name}`;
}

async function mailedLink(address, subject) {
  for (const end = Date.now() + PATIENCE_MS; Date.now() < end; await pause(200)) {
    const mail = (await (await fetch(`${given.mailbox}/api/email`)).json()).find((m) => m.subject.includes(subject) && m.to[0].address === address);
    if (mail) return /^Link: (\S+)/m.exec(mail.text)[1];
  }
  return assert.fail(`${address} got no mail with the subject "${subject}"`);
}

/** Checks the checklist's progress, and follows its link to the next step. */
async function nextStep(page, done, action) {
  await menu(page, 'Dashboard');
  await page.getByText(`${done} of 6 steps complete`).waitFor();
  await follow(page, action);
}

async function createOrganization() {
  const page = await open(given.link);
  await page.getByLabel('Organization name').fill('Acme Corp');
  await page.getByLabel('Your name').fill('Fay Founder');
  await page.getByLabel('E-mail').fill('fay@acme.example');
  await page.getByLabel('Password').fill(PASSWORD);
  await inspect(page, 'first-run');
  await press(page, 'Create organization');
  await page.getByText('0 of 6 steps complete').waitFor();
  await inspect(page, 'checklist');
  return page;
}

async function createCertificates(page) {
  await nextStep(page, 0, 'Add certificate');
  await follow(page, 'New certificate');
  await nameField(page).fill('Acme Test');
  await page.getByLabel('Common name').fill('Acme Corp (test)');
  await inspect(page, 'self-signed');
  await press(page, 'Create certificate');
  await page.getByText('Certificate "Acme Test" added.').waitFor();

  await menu(page, 'Certificates');
  await follow(page, 'New certificate');
  await follow(page, 'From a CA');
  await page.getByRole('button', { name: 'Create CSR' }).waitFor();
  await nameField(page).fill('Acme Release');
  await page.getByLabel('Common name').fill('Acme Corp');
  await press(page, 'Create CSR');
  const csr = await save(page, page.getByRole('button', { name: 'Download CSR' }), 'release.csr');
  const issued = await run('openssl', ['x509', '-req', '-in', csr, '-CA', `${ca}/ca.pem`, '-CAkey', `${ca}/ca.key`, '-CAcreateserial', '-days', '400', '-extfile', `${folder}/extensions`]);
  await page.getByLabel('Or paste the certificates').fill(issued.stdout + (await readFile(`${ca}/ca.pem`, 'utf8')));
  await inspect(page, 'csr');
  await press(page, 'Upload certificate');
  await page.getByText('Certificate "Acme Release" added.').waitFor();

  await menu(page, 'Certificates');
  await follow(page, 'New certificate');
  await page.getByRole('link', { name: /PFX/ }).click();
  await page.getByLabel(/^PFX file/).setInputFiles(`${folder}/company.pfx`);
  await nameField(page).fill('Acme Imported');
  await page.getByLabel('PFX password').fill(given.pfxPassword);
  await inspect(page, 'pfx');
  await press(page, 'Import certificate');
  await page.getByText('Certificate "Acme Imported" added.').waitFor();
}

/** Returns the approver's signed-in page. */
async function inviteApprover(page) {
  await nextStep(page, 1, 'Invite users');
  await press(page, 'Invite user');
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('E-mail', { exact: true }).fill(APPROVER);
  await nameField(dialog).fill('Nina');
  await press(dialog, 'Send invitation');
  const approver = await open(await mailedLink(APPROVER, 'invited to Acme Corp'));
  await approver.getByLabel('New password').fill(PASSWORD);
  await approver.keyboard.press('Enter');
  await approver.getByRole('link', { name: 'Dashboard' }).waitFor();
  return approver;
}

async function createProject(page) {
  await nextStep(page, 2, 'Create project');
  await press(page, 'New project');
  await nameField(page).fill('Viewer');
  await page.getByLabel('Drop a sample file').setInputFiles(`${folder}/viewer.exe`);
  assert.match(await page.getByLabel('Configuration XML').inputValue(), /<pe-file[^]*authenticode-sign/);
  const [test, release] = ['Test signing', 'Release signing'].map((name) => page.getByRole('group', { name, exact: true }));
  for (const [policy, label] of [[test, 'Acme Test'], [release, 'Acme Release']]) {
    await policy.getByRole('checkbox').check();
    await policy.getByLabel('Certificate').selectOption({ label });
  }
  await release.getByLabel('Approvers: add').selectOption({ label: 'Nina (nina)' });
  await inspect(page, 'new-project');
  await press(page, 'Create project');
  await page.getByText('Requires 1 approval from Nina (nina).').waitFor();
  await inspect(page, 'project');
}

async function openPolicy(page, name) {
  await menu(page, 'Projects');
  await follow(page, 'Viewer');
  await page.getByRole('row', { name: new RegExp(`^${name}`) }).getByRole('link', { name: 'Set up CI' }).click();
}

/** Creates the policy's CI user. Returns a function that runs the snippet from the policy's page, as a build would. */
async function connectBuild(page, policy) {
  await openPolicy(page, policy);
  await press(page, 'Set up CI user');
  await page.getByRole('button', { name: /^Create (CI user and )?API token$/ }).click();
  const token = await page.locator('.secret code').innerText();
  await page.getByLabel('CI system or client').selectOption('shell');
  await press(page, 'Copy snippet');
  await page.getByRole('button', { name: 'Copied', exact: true }).waitFor();
  const snippet = await page.evaluate(() => navigator.clipboard.readText());
  await inspect(page, 'policy');
  return () => run('sh', ['-c', snippet], { cwd: folder, timeout: 600_000, env: { PATH: given.path, HOME: folder, COUNTERSIGN_TOKEN: token, ARTIFACT: 'viewer.exe' } });
}

async function approve(approver) {
  await menu(approver, 'Dashboard');
  await approver.getByRole('link', { name: /^Review/ }).waitFor();
  await inspect(approver, 'pending-approvals');
  await approver.getByRole('link', { name: /^Review/ }).click();
  await approver.getByRole('button', { name: 'Approve', exact: true }).waitFor();
  await inspect(approver, 'request-pending');
  await press(approver, 'Approve');
  await requestStatus(approver, 'viewer.exe', 'Signed').waitFor();
}

/** Runs the build, which waits for the approval. Then downloads the signed file in the browser. */
async function release(build, approver, name) {
  await Promise.all([build(), approve(approver)]);
  const file = await save(approver, approver.getByRole('link', { name: /^Download \(/ }), name);
  assert.deepEqual(await readFile(file), await readFile(`${folder}/signed/viewer.exe`));
  await inspect(approver, 'request-signed');
  return file;
}

async function findRequest(page, file, requestUrl) {
  await menu(page, 'Verify a file');
  await page.getByLabel('Drop a file here').setInputFiles(file);
  await page.getByRole('heading', { name: /^Signed here/ }).waitFor();
  const facts = await page.getByRole('region', { name: 'Signing request' }).innerText();
  for (const text of ['Nina', 'Release signing', 'Acme Release']) assert.ok(facts.includes(text), facts);
  await inspect(page, 'verify');
  await follow(page, 'viewer.exe');
  await requestStatus(page, 'viewer.exe', 'Signed').waitFor();
  assert.equal(page.url().toLowerCase(), requestUrl.toLowerCase());
}

async function freezeAndUnfreeze(page, build, approver) {
  await menu(page, 'Certificates');
  await follow(page, 'Acme Release');
  await page.getByRole('region', { name: 'Protection' }).getByText('Standard', { exact: true }).waitFor();
  await inspect(page, 'certificate');
  await follow(page, 'Freeze');
  await page.getByText('can lift this freeze in the browser').first().waitFor();
  await press(page, 'Freeze');
  await page.getByLabel('Reason').fill('Suspicious build');
  await press(page, 'Freeze key');
  await page.getByRole('button', { name: 'Unfreeze', exact: true }).waitFor();
  await inspect(page, 'frozen');
  await assert.rejects(build(), /Suspicious build/);
  await press(page, 'Unfreeze');
  await press(page, 'Unfreeze key');
  await page.getByRole('status').filter({ hasText: 'The freeze is lifted' }).waitFor();
  await release(build, approver, 'unfrozen.exe');
}

async function switchToImportedCertificate(page) {
  await openPolicy(page, 'Release signing');
  await page.getByLabel('Certificate', { exact: true }).selectOption({ label: 'Acme Imported' });
  await page.getByRole('button', { name: /^Save/ }).click();
  await page.getByRole('status').filter({ hasText: /saved/i }).waitFor();
}

async function inspectRemainingPages(page) {
  for (const path of ['/', '/requests', '/new', '/projects', '/projects/viewer/configurations/new', '/certificates', '/certificates/acme-release/renew', '/people', '/people#nina', '/activity', '/settings', '/organizations', '/profile']) {
    await page.goto('about:blank');
    await page.goto(given.url + path);
    await page.getByRole('heading', { level: 1 }).waitFor();
    await page.locator('[aria-busy=true]').first().waitFor({ state: 'detached' });
    await inspect(page, `page${path.replaceAll(/\W/g, '-')}`);
  }
}

await visits.during(async () => {
  const page = await createOrganization();
  await createCertificates(page);
  const approver = await inviteApprover(page);
  await createProject(page);
  await (await connectBuild(page, 'Test signing'))();
  const build = await connectBuild(page, 'Release signing');
  const file = await release(build, approver, 'downloaded.exe');
  await findRequest(page, file, approver.url());
  await freezeAndUnfreeze(page, build, approver);
  await switchToImportedCertificate(page);
  await release(build, approver, 'imported.exe');

  await menu(page, 'Dashboard');
  await page.getByRole('table', { name: 'Signatures per certificate' }).getByRole('row', { name: 'Acme Release 2' }).waitFor();
  assert.equal(await page.getByText('Set-up checklist').count(), 0, 'the checklist is not complete');
  if (process.env.SCREENSHOTS) await inspectRemainingPages(page);
});
