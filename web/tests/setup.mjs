// Tests the signing setup pages against a running gateway, one scenario per run: setup.mjs STORY. The variable STORY holds the
// inputs as JSON: url, pictures, people {name: {address, cookie}}; depending on the scenario, project, policy, name, files.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { Visits } from './visits.js';

const given = JSON.parse(process.env.STORY);
const visits = new Visits(given.url, given.pictures);
const open = (who, path, options) => visits.open(path, { cookie: given.people[who].cookie, ...options });

/** Adds a user from a field's menu. */
async function add(page, field, name) {
  const group = page.getByRole('group', { name: field });
  await group.getByRole('combobox').selectOption({ label: name });
  await group.getByRole('button', { name: 'Add' }).click();
  await group.getByRole('button', { name: `Remove ${name}` }).waitFor();
}

/** Chooses a certificate file, and waits until the page has read it. */
async function chooseCertificate(page, file) {
  await page.getByLabel('Or paste the certificate').fill('');
  await page.getByLabel(/^Certificate file/).setInputFiles(file);
  await page.waitForFunction(() => document.querySelector('textarea').value !== '');
}

const stories = {
  async sets_up_a_project() {
    const page = await open('ada', '/projects');
    await page.getByRole('button', { name: 'New project' }).click();
    await page.getByLabel('Name', { exact: true }).fill('Größenprüfung');
    assert.equal(await page.getByLabel('Slug').inputValue(), 'groessenpruefung');
    await page.getByLabel('Slug').fill(given.project);
    await page.getByLabel('Description').fill('Measures what colleagues carry.');
    await page.getByRole('button', { name: 'Create project' }).click();
    await page.getByRole('heading', { name: 'Größenprüfung' }).waitFor();

    // An error is shown below its line before the configuration is saved.
    await page.getByRole('link', { name: 'New configuration' }).click();
    await page.getByLabel('Name', { exact: true }).fill('Program');
    const editor = page.getByRole('textbox', { name: 'Configuration' });
    await editor.getByText('authenticode-sign').click();
    await page.keyboard.press('End');
    await page.keyboard.press('Enter');
    await page.keyboard.type('<authenticode-verif/>');
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Create configuration' }).click();
    await page.getByText('Error in line 4').waitFor();
    assert.equal(await editor.getAttribute('aria-invalid'), 'true');
    await visits.looked(page, 'mistake');
    await page.getByLabel('Template').selectOption('A ZIP archive with programs');
    await page.getByLabel('Template').selectOption('One program');
    await page.getByRole('button', { name: 'Create configuration' }).click();
    await page.getByRole('heading', { name: 'Revisions' }).waitFor();

    // The editor completes an element's allowed content, and a change is shown line by line.
    await editor.getByText('authenticode-sign').click();
    await page.keyboard.press('End');
    await page.keyboard.press('ArrowLeft');
    await page.keyboard.press('ArrowLeft');
    await page.keyboard.type(' desc');
    await page.getByRole('option', { name: 'description', exact: true }).click();
    await page.keyboard.type('Measures');
    await page.getByText('Line 3', { exact: true }).waitFor();
    await page.getByRole('button', { name: 'Save changes' }).click();
    await page.getByText('Changes saved').waitFor();
    await page.locator('summary', { hasText: 'Revision 1' }).click();
    await page.getByRole('button', { name: 'Load into editor (Revision 1)' }).click();
    assert.ok(!(await editor.innerText()).includes('Measures'));
    await editor.focus();
    await page.keyboard.press('Tab');
    assert.equal(await page.evaluate(() => document.activeElement?.closest('.editor')), null, 'Tab leaves the editor');
    await page.getByRole('button', { name: 'Discard' }).click();

    await page.getByRole('link', { name: 'Größenprüfung' }).click();
    await page.getByRole('link', { name: 'New signing policy' }).click();
    await page.getByLabel('Name', { exact: true }).fill('Release');
    assert.equal(await page.locator('.problem, [aria-invalid=true]').count(), 0, 'a new policy starts with an error');
    assert.deepEqual(await page.getByLabel('Required approvals').locator('option').allTextContents(), ['0', '1']);
    await add(page, 'Submitters', 'Build server (ci)');
    await page.getByLabel('Certificate', { exact: true }).selectOption({ label: 'Test (RSA)' });
    await page.getByRole('button', { name: 'Create policy' }).click();
    await page.getByText(/exceeds the number of approvers \(0\)/).waitFor();
    await page.getByText('No approvers selected').waitFor();
    await add(page, 'Approvers', 'Alice Approver (alice)');
    await page.getByText('Requires 1 approval from Alice Approver (alice).').waitFor();
    await page.getByRole('button', { name: 'Create policy' }).click();
    await page.getByRole('heading', { name: 'Your changes' }).waitFor();
    assert.match(page.url(), new RegExp(`/projects/${given.project}/policies/release$`));
  },

  async sees_what_was_signed() {
    const page = await open('ada', `/projects/${given.project}`);
    await page.getByRole('link', { name: given.files[0], exact: true }).waitFor();
    await page.getByText('Approved by Alice Approver (alice).').waitFor();
    await page.getByText('Requires 1 approval from Alice Approver (alice).').waitFor();
    const download = page.waitForEvent('download');
    await page.getByRole('link', { name: `Download ${given.files[0]}` }).click();
    assert.equal((await download).suggestedFilename(), given.files[0]);
  },

  /** A user who may not list all users enters them by slug. */
  async names_people() {
    const page = await open('petra', '/projects/hello/policies/new');
    await page.getByLabel('Name', { exact: true }).fill(given.policy);
    await page.getByLabel('Submitters: add by slug').fill('ci');
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: 'Remove Build server (ci)' }).waitFor();
    await page.getByLabel('Approvers: add by slug').fill('alicia');
    await page.keyboard.press('Enter');
    await page.getByLabel('Certificate', { exact: true }).selectOption({ label: 'Test (RSA)' });
    await page.getByRole('button', { name: 'Create policy' }).click();
    await page.getByRole('group', { name: 'Approvers' }).getByText(/'alicia'/).waitFor();
    await page.getByRole('button', { name: 'Remove alicia' }).click();
    await page.getByLabel('Approvers: add by slug').fill('alice');
    await page.keyboard.press('Enter');
    await visits.looked(page, 'short-names');
    await page.getByRole('button', { name: 'Create policy' }).click();
    await page.getByRole('heading', { name: 'Your changes' }).waitFor();
  },

  async trusts_a_build() {
    const page = await open('ada', `/projects/hello/policies/${given.policy}`);
    await page.getByText('Trusted builds', { exact: true }).click();
    await page.getByRole('button', { name: 'Add rule' }).click();
    const rule = page.getByRole('group', { name: 'Rule 1' });
    await rule.getByLabel('Issuer URL').fill('https://ci.example');
    await rule.getByLabel('Repository', { exact: true }).pressSequentially('*/hello');
    await page.getByRole('button', { name: 'Save changes' }).click();
    await page.getByText(/without wildcards in the owner/).first().waitFor();
    await rule.getByLabel('Repository', { exact: true }).fill('  acme/hello ');
    await add(page, 'Trusted build systems', 'Build server (ci)');
    await visits.looked(page, 'trusted-builds');
    await page.getByRole('button', { name: 'Save changes' }).click();
    await page.getByText('Changes saved').waitFor();
  },

  /** Verified facts and the submitter's claims never share a list. */
  async sees_who_vouches() {
    const page = await open('ada', given.link);
    const origin = page.getByRole('region', { name: 'Origin' });
    await origin.getByRole('heading', { name: 'Verified', exact: true }).waitFor();
    assert.match(await origin.innerText(), /Verified\s+Verified by the build system ci\.[^]*on branch main[^]*Not verified[^]*Trust me/);
    await visits.looked(page, 'verified');
  },

  async changes_in_two_windows() {
    const path = `/projects/hello/policies/${given.policy}`;
    const [first, second] = [await open('ada', path), await open('ada', path)];
    await second.getByRole('heading', { name: 'Your changes' }).waitFor();
    await first.getByLabel('Required approvals').selectOption('2');
    await first.getByRole('heading', { name: 'This change would have affected the last request' }).waitFor();
    await first.getByText('Signed; would have needed more approvals.').waitFor();
    await first.getByRole('button', { name: 'Save changes' }).click();
    await first.getByText('Changes saved').waitFor();

    await add(second, 'Approvers', 'Carol Approver (carol)');
    await second.getByRole('button', { name: 'Save changes' }).click();
    await second.getByRole('heading', { name: 'Conflicting change' }).waitFor();
    await second.getByRole('heading', { name: /^Changed by Ada Administrator \(ada\)/ }).waitFor();
    await second.getByRole('button', { name: 'Remove Carol Approver (carol)' }).waitFor();
    assert.equal(await second.getByLabel('Required approvals').inputValue(), '2', 'theirs is the ground');
    await visits.looked(second, 'meanwhile');
    await second.getByRole('button', { name: 'Save my changes' }).click();
    await second.getByText('Changes saved').waitFor();
  },

  async prepares_a_draft() {
    const page = await open('ada', '/projects/hello/policies/release-signing');
    await add(page, 'Approvers', 'Carol Approver (carol)');
    await page.getByRole('button', { name: 'Save changes' }).click();
    await page.getByRole('heading', { name: 'Pending change to release-signing: needs 1 administrator signature' }).waitFor();
    await page.getByText(/^countersign policy sign --draft [0-9a-f-]{36}$/).waitFor();
    const notice = page.locator('.notice', { hasText: 'Pending change to' });
    assert.match(await notice.locator('.changes').innerText(), /alice, bob\s+alice, bob, carol/);
    assert.equal(await page.getByRole('button', { name: 'Remove Carol Approver (carol)' }).count(), 0, 'the form shows what is in force');
    await visits.looked(page, 'draft');
    await page.getByRole('link', { name: 'Hello', exact: true }).click();
    await page.getByText('Change pending').waitFor();
    await page.getByRole('button', { name: 'Discard draft' }).click();
    await page.getByText('Change pending').waitFor({ state: 'detached' });

    // A policy that does not exist yet is identified by its project.
    await page.getByRole('link', { name: 'New signing policy' }).click();
    await page.getByLabel('Name', { exact: true }).fill(given.policy);
    await add(page, 'Submitters', 'Build server (ci)');
    await add(page, 'Approvers', 'Alice Approver (alice)');
    await page.getByLabel('Certificate', { exact: true }).selectOption({ label: 'Release' });
    await page.getByRole('radio', { name: /^E-mail code/ }).check();
    await page.getByRole('button', { name: 'Create policy' }).click();
    await page.getByRole('heading', { name: `Pending change to ${given.policy}: needs 1 administrator signature` }).waitFor();
  },

  async brings_a_certificate() {
    const [web, code] = given.files;
    const page = await open('ada', '/certificates/new/existing');
    await page.getByLabel('HSM key label').fill('test-rsa');
    await page.getByRole('radio', { name: /^Test/ }).check();
    await page.getByLabel('Name', { exact: true }).fill(given.name);
    await chooseCertificate(page, web);
    await page.getByRole('button', { name: 'Upload certificate' }).click();
    await page.getByRole('alert').filter({ hasText: 'web.pem' }).waitFor();
    assert.equal(await page.getByLabel('Or paste the certificate').getAttribute('aria-invalid'), 'true');
    await visits.looked(page, 'refused');
    await chooseCertificate(page, code);
    await page.getByRole('button', { name: 'Upload certificate' }).click();
    await page.getByText(`Certificate "${given.name}" added`).waitFor();
    await page.getByText('49 days left').waitFor();

    // Set a successor, then remove it.
    await page.getByRole('button', { name: 'Set successor' }).click();
    await page.getByLabel('Successor', { exact: true }).selectOption({ label: 'Test (RSA)' });
    await page.getByLabel('Start date').fill('2099-01-31');
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByText('Will be replaced by Test (RSA) on 31 Jan 2099.').waitFor();
    await page.getByRole('button', { name: 'Set successor' }).click();
    await page.getByLabel('Successor', { exact: true }).selectOption('None');
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByText('Will be replaced by').waitFor({ state: 'detached' });

    // Mark the certificate as revoked by its CA, then undo that as a mistake.
    await page.getByRole('button', { name: 'Mark as revoked' }).click();
    await page.getByLabel('Revocation time').fill('2999-01-31T10:00');
    await page.getByLabel('Reason').fill('The key was stolen');
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByLabel('Revocation time').and(page.locator('[aria-invalid=true]')).waitFor();
    await page.getByLabel('Revocation time').fill('2026-01-31T10:00');
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByText('31 Jan 2026, 10:00: The key was stolen').waitFor();
    await page.getByRole('button', { name: 'Edit revocation' }).click();
    await page.getByLabel('Revocation time').fill('');
    await page.getByRole('button', { name: 'Save' }).click();
    await page.getByText('31 Jan 2026, 10:00: The key was stolen').waitFor({ state: 'detached' });
  },

  async setup_pages_are_accessible() {
    const look = async (who, path, name, ready, act) => {
      if (!given.people[who]) return;
      const page = await open(who, path);
      await page.getByText(ready).first().waitFor();
      await page.locator('[aria-busy=true]').waitFor({ state: 'detached' });
      await act?.(page);
      await visits.looked(page, `${name}-phone`, [390]);
      await visits.looked(page, name, [1280]);
      await page.context().close();
    };
    const unfold = async (page) => {
      for (const fold of await page.locator('main details.more > summary').all()) await fold.click();
    };
    await look('ada', '/projects', 'projects', 'The project of the quickstart.', (page) => page.getByRole('button', { name: 'New project' }).click());
    await look('dora', '/projects', 'projects-developer', 'The project of the quickstart.');
    await look('ada', '/projects/hello', 'project', 'Recently signed artifacts', unfold);
    await look('dora', '/projects/hello', 'project-developer', 'Recently signed artifacts');
    await look('dora', '/projects/unknown', 'project-unknown', 'Project not found');
    await look('ada', '/projects/hello/policies/release-signing', 'policy', 'No changes', unfold);
    await look('dora', '/projects/hello/policies/release-signing', 'policy-developer', 'Editing this policy requires the Certificate administrator role.');
    await look('ada', '/projects/hello/policies/new', 'policy-new', 'Summary');
    await look('dora', '/projects/hello/policies/new', 'policy-locked', 'Creating a signing policy requires the Certificate administrator role');
    await look('ada', '/projects/hello/configurations/archive', 'configuration', 'Revisions', unfold);
    await look('ada', '/projects/hello/configurations/new', 'configuration-new', 'Template');
    await look('dora', '/projects/hello/configurations/archive', 'configuration-developer', 'Artifact configuration not available');
    await look('ada', '/certificates', 'certificates', 'Test (RSA)', unfold);
    await look('ada', '/certificates/new/csr', 'certificates-new', 'Common name');
    await look('ada', '/certificates/test-rsa', 'certificate', 'Serial number', unfold);
    await look('dora', '/certificates', 'certificates-locked', 'You do not have permission to view certificates');
  },
};

await visits.during(stories[process.argv[2]]);
