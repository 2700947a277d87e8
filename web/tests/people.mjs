// Tests the pages for users, the organization and the audit log against a running gateway, one scenario per run: people.mjs STORY.
// The variable STORY holds the inputs as JSON: url, pictures, people {name: {address, cookie}}, and the names of the entities
// involved.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { PASSWORD, Visits, requestStatus } from './visits.js';

const given = JSON.parse(process.env.STORY);
const visits = new Visits(given.url, given.pictures);
const open = (who, path, options) => visits.open(path, { cookie: given.people[who].cookie, ...options });
/** Opens the details of a user or group on the "Users and groups" page. */
const one = async (slug, who = 'ada') => {
  const page = await open(who, `/people#${slug}`);
  await page.locator('h2.chosen').waitFor();
  return page;
};
const button = (page, name) => page.getByRole('button', { name });
const heading = (page, name) => page.getByRole('heading', { name, exact: true });

/** Checks a page at phone and desktop width, in light and dark mode. */
async function look(who, path, name, ready, act) {
  const page = await open(who, path);
  await page.getByText(ready).first().waitFor();
  await page.locator('[aria-busy=true]').waitFor({ state: 'detached' });
  await act?.(page);
  for (const widths of [[320, 390], [1920, 1280]]) await visits.looked(page, name, widths);
  await page.context().close();
}
async function told(page) {
  await page.locator('summary', { hasText: 'History' }).click();
  await page.locator('.steps li').first().waitFor();
}

const stories = {
  async invites() {
    const ada = await open('ada', '/people');
    await button(ada, 'Invite user').click();
    const dialog = ada.getByRole('dialog');
    await dialog.getByLabel('E-mail', { exact: true }).fill(given.address);
    await dialog.getByLabel('Name', { exact: true }).fill('Alice Another');
    assert.equal(await dialog.getByLabel('Slug').inputValue(), 'alice.another', 'one that nobody has');
    await dialog.getByLabel('Slug').fill('No good one');
    await dialog.getByLabel('Name', { exact: true }).fill(given.name);
    await button(dialog, 'Send invitation').click();
    await dialog.getByText('1 to 100 characters from a-z').waitFor();
    await dialog.getByLabel('Slug').fill(given.slug);
    await button(dialog, 'Send invitation').click();
    await ada.getByText(`Invitation sent to ${given.name}. The link expires`).waitFor();
    await heading(ada, given.name).waitFor();
    await ada.getByRole('link', { name: 'All users and groups' }).click();
    await ada.getByRole('link', { name: given.name, exact: true }).waitFor();
  },

  async is_welcome() {
    const emil = await visits.open(given.link);
    await heading(emil, /^Welcome/).waitFor();
    await emil.getByLabel('New password').fill(PASSWORD);
    await emil.keyboard.press('Enter');
    await emil.getByRole('link', { name: 'Dashboard' }).waitFor();
    assert.equal(await emil.getByRole('link', { name: 'Users and groups' }).count(), 0, 'the menu offers a page that the user cannot open');
    await emil.goto(new URL('/people', given.url).href);
    await heading(emil, 'You do not have permission to view users and groups').waitFor();
  },

  async gives_a_role() {
    const ada = await one(given.slug);
    await ada.getByRole('checkbox', { name: /^Global reader/ }).check();
    await button(ada, 'Save').click();
    await ada.getByText('Changes saved').waitFor();
    await ada.getByRole('link', { name: 'All users and groups' }).click();
    await ada.getByRole('row', { name: new RegExp(given.slug) }).getByText('Global reader').waitFor();
  },

  async invites_again() {
    const ada = await one(given.slug);
    await button(ada, 'Send new invitation').click();
    await ada.getByRole('status').getByText(/^Invitation sent to .*\. The link expires (today|tomorrow|on \d)/).waitFor();
  },

  async withdraws_an_invitation() {
    const ada = await one(given.slug);
    await button(ada, 'Revoke invitation').click();
    await ada.getByText('Invitation revoked').waitFor();
    await button(ada, 'Revoke invitation').waitFor({ state: 'detached' });
  },

  async makes_a_group() {
    const ada = await open('ada', '/people');
    await button(ada, 'New group').click();
    const dialog = ada.getByRole('dialog');
    await dialog.getByLabel('Name', { exact: true }).fill(given.name);
    assert.equal(await dialog.getByLabel('Slug').inputValue(), given.slug);
    for (const name of ['Alice Approver (alice)', 'Bob Approver (bob)']) {
      await dialog.getByLabel('New member').selectOption(name);
      await button(dialog, 'Add').click();
    }
    await button(dialog, 'Create group').click();
    await heading(ada, given.name).waitFor();
    const own = ada.getByRole('article', { name: given.name });
    await button(own, 'Remove Bob Approver (bob)').click();
    await own.getByLabel('New member').selectOption('Carol Approver (carol)');
    await button(own, 'Add').click();
    await button(own, 'Save').click();
    await ada.getByText('Changes saved').waitFor();
  },

  async keeps_a_group_that_is_named() {
    const ada = await one(given.slug);
    await ada.getByRole('link', { name: `${given.policy} in Hello` }).waitFor();
    await ada.getByText('To delete this group, first remove it').waitFor();
    assert.equal(await button(ada, /^Delete/).count(), 0);
    await ada.getByRole('link', { name: 'All users and groups' }).click();
    await ada.getByRole('row', { name: new RegExp(given.slug.slice(5)) }).getByText('Used in 1 signing policy').waitFor();
  },

  async removes_a_group() {
    const ada = await one(given.slug);
    await button(ada, 'Delete group').click();
    await button(ada.getByRole('dialog'), 'Delete group').click();
    await ada.getByText(`Group "${given.name}" deleted`).waitFor();
    assert.equal(await heading(ada, given.name).count(), 0);
  },

  /** Prints the CI user's API token. */
  async adds_a_build_server() {
    const ada = await open('ada', '/people?show=servers');
    await button(ada, 'New CI user').click();
    const dialog = ada.getByRole('dialog');
    await dialog.getByLabel('Name', { exact: true }).fill(given.name);
    assert.equal(await dialog.getByLabel('Slug').inputValue(), given.slug);
    await dialog.getByLabel('Owner').selectOption('Alice Approver (alice)');
    await button(dialog, 'Create CI user').click();
    await heading(ada, given.name).waitFor();
    await ada.getByText('CI user owned by Alice Approver. The owner cannot approve its requests.').waitFor();
    await button(ada, 'New token').click();
    await ada.getByRole('region', { name: 'API tokens' }).getByLabel('Name').fill('builds');
    await button(ada, 'Create token').click();
    await heading(ada, 'Copy the token now. It will not be shown again.').waitFor();
    const token = await ada.locator('.secret code').innerText();
    await ada.reload();
    await heading(ada, 'builds').waitFor();
    assert.equal(await ada.getByText(token).count(), 0, 'a token is shown twice');
    console.log(token);
  },

  /** Prints the token's new secret. */
  async renews_a_token() {
    const ada = await one(given.slug);
    await button(ada, 'Rotate (builds)').click();
    await ada.getByLabel('Grace period').selectOption('1 hour');
    await button(ada, 'Rotate token').click();
    await ada.getByText(/^The previous secret expires/).waitFor();
    console.log(await ada.locator('.secret code').innerText());
  },

  async ends_a_token() {
    const ada = await one(given.slug);
    await ada.getByText(/Last used today/).waitFor();
    await button(ada, 'Revoke (builds)').click();
    await button(ada, 'Revoke token').click();
    await ada.getByText('No API tokens', { exact: true }).waitFor();
  },

  async disables() {
    const ada = await one(given.slug);
    const aside = ada.locator('.aside');
    await heading(aside, '1 signing policy would have too few approvers').waitFor();
    await aside.getByText('0 remaining, 1 required').waitFor();
    await aside.getByRole('link', { name: `${given.policy} in Hello` }).waitFor();
    for (const what of [given.group, given.server, 'laptop']) await aside.getByText(what).waitFor();
    await aside.getByText('Reader of').waitFor();
    await visits.looked(ada, 'disable', [390, 1280]);
    await button(aside, 'Disable user').click();
    await ada.getByRole('dialog').getByText('Requests under 1 signing policy can no longer be approved.').waitFor();
    await visits.looked(ada, 'disable-question', [390, 1280]);
    await button(ada.getByRole('dialog'), /^Disable/).click();
    await heading(ada, /is disabled$/).waitFor();
  },

  async lets_in_again() {
    const ada = await one(given.slug);
    await button(ada, 'Enable user').click();
    await heading(ada, /^Impact of disabling/).waitFor();
  },

  async changes_in_two_windows() {
    const [first, second] = [await open('ada', '/organization'), await open('ada', '/organization')];
    const name = (page) => page.getByLabel('Name', { exact: true });
    await name(second).fill('Hello Software Ltd');
    await name(first).fill('Hello Limited');
    await first.getByLabel('Maximum requests per day').fill('40000');
    await button(first, 'Save').click();
    await first.getByText('Changes saved').waitFor();

    await button(second, 'Save').click();
    await heading(second, 'Conflicting change').waitFor();
    const theirs = second.getByRole('alert');
    await theirs.getByText('Hello Limited').waitFor();
    await theirs.getByText('40000').waitFor();
    assert.equal(await name(second).inputValue(), 'Hello Software Ltd', 'what was typed');
    assert.equal(await second.getByLabel('Maximum requests per day').inputValue(), '40000', 'what was not typed here is theirs');
    await visits.looked(second, 'two-windows', [390, 1280]);
    await button(second, 'Save my changes').click();
    await second.getByText('Changes saved').waitFor();
  },

  /** Prints the command that signs the change. */
  async changes_what_is_signed() {
    const ada = await one(given.slug);
    await ada.getByLabel('New member').first().selectOption('Bob Approver (bob)');
    await button(ada, 'Add').first().click();
    await button(ada, 'Save').click();
    await heading(ada, 'Change pending: needs 1 administrator signature').waitFor();
    await visits.looked(ada, 'unsigned', [390, 1280]);
    console.log(await ada.locator('.notice code').innerText());
  },

  async discards_a_change() {
    const ada = await one(given.slug);
    await button(ada, 'Remove Alice Approver (alice)').click();
    await button(ada, 'Save').click();
    await heading(ada, 'Change pending: needs 1 administrator signature').waitFor();
    await ada.getByRole('link', { name: 'Audit log' }).click();
    const waits = ada.getByRole('region', { name: 'Pending changes' });
    await visits.looked(ada, 'drafts', [390, 1280]);
    const discard = button(waits, `Discard draft (${given.slug})`);
    await discard.click();
    await button(ada.getByRole('dialog'), 'Discard draft').click();
    await discard.waitFor({ state: 'detached' });
  },

  async forgets() {
    const ada = await one(given.slug);
    await ada.locator('summary').filter({ hasText: 'Erase personal data' }).click();
    await button(ada, 'Erase personal data').click();
    await button(ada.getByRole('dialog'), 'Erase personal data').click();
    await ada.getByText('personal data was erased').first().waitFor();
  },

  async makes_a_webhook() {
    const ada = await open('ada', '/organization');
    await button(ada, 'New webhook').click();
    const form = ada.getByRole('form', { name: 'New webhook' });
    await form.getByLabel('Name', { exact: true }).fill(`Chat ${given.slug.slice(5)}`);
    assert.equal(await form.getByLabel('Slug').inputValue(), given.slug);
    await form.getByLabel('Payload URL').fill('https://chat.example.com/hooks/1');
    await form.getByLabel('Secret').fill('a secret of some length');
    await button(form, 'Create webhook').click();
    await ada.getByText(`Webhook "Chat ${given.slug.slice(5)}" created`).waitFor();

    await button(ada, `Edit Chat ${given.slug.slice(5)}`).click();
    const again = ada.getByRole('form', { name: `Chat ${given.slug.slice(5)}` });
    assert.equal(await again.getByLabel('Secret').inputValue(), '', 'a secret is shown');
    await again.getByLabel('Payload URL').fill('https://chat.example.com/hooks/2');
    await again.getByRole('checkbox', { name: 'Signed' }).check();
    await again.getByRole('checkbox', { name: /^Disable webhook/ }).check();
    await button(again, 'Save').click();
    await again.getByText('Changes saved').waitFor();
  },

  async removes_a_webhook() {
    const ada = await open('ada', `/organization#${given.slug}`);
    await button(ada, /^Delete webhook \(Chat/).click();
    await button(ada.getByRole('dialog'), 'Delete webhook').click();
    await ada.getByText(/^Webhook "Chat .*" deleted$/).waitFor();
  },

  async sends_again() {
    const ada = await open('ada', `/organization#${given.slug}`);
    await ada.getByText('HTTP 200, 1 attempt').waitFor();
    await ada.getByText('thank you').waitFor();
    await visits.looked(ada, 'deliveries', [390, 1280]);
    await button(ada, /^Redeliver/).click();
    await ada.getByText('Redelivery scheduled').waitFor();
  },

  /** Prints the path of the exported CSV file. */
  async finds_changes() {
    const ada = await open('ada', '/activity');
    const line = (text) => ada.getByRole('listitem').filter({ hasText: `${text} the group ${given.slug}` });
    await line('deleted').waitFor();
    await line('changed').getByText('alice, bob').waitFor();
    assert.equal(await line('changed').getByRole('link', { name: given.slug }).count(), 0, 'a link to what is gone');
    await ada.getByLabel('Category', { exact: true }).selectOption('Groups');
    await ada.waitForURL(/kind=Groups/);
    await ada.getByLabel('Actor', { exact: true }).selectOption('Bob Approver (bob)');
    await heading(ada, 'No matching entries').waitFor();
    await ada.goBack();
    await ada.getByLabel('Period').selectOption('Today');
    await ada.waitForURL(/days=1/);
    await line('created').waitFor();
    const download = ada.waitForEvent('download');
    await button(ada, 'CSV').click();
    const path = `${given.pictures}/activity.csv`;
    await (await download).saveAs(path);
    console.log(path);
  },

  /** A signing policy is frozen and unfrozen. A waiting user sees both without reloading the page. */
  async stops_a_policy() {
    const [waits, alice] = await Promise.all([open('alice', given.page), open('alice', '/')]);
    await button(waits, /^Approve$/).waitFor();
    const ada = await open('ada', `/projects/hello/policies/${given.policy}`);
    await ada.getByRole('link', { name: 'Freeze', exact: true }).click();
    await heading(ada, `Freeze signing policy ${given.name}?`).waitFor();
    await ada.getByRole('link', { name: '1 request' }).waitFor();
    await button(ada, /^Freeze$/).click();
    await ada.getByLabel('Reason').fill('A laptop was stolen.');
    await ada.keyboard.press('Tab');
    await ada.keyboard.press('Enter');
    await ada.getByText('Freezing…').waitFor();
    await heading(ada, `Signing policy ${given.name} is frozen`).waitFor();

    await waits.reload();
    await waits.getByText('Frozen by ada: A laptop was stolen.').waitFor();
    await button(waits, /^Approve$/).click();
    await waits.getByText(`You approved ${given.file}.`).waitFor();
    await alice.goto(new URL('/requests?stuck=true', given.url).href);
    await alice.getByRole('row', { name: new RegExp(given.file) }).getByText('Frozen').waitFor();
    const project = await open('ada', '/projects/hello');
    await project.locator('.notice').filter({ hasText: given.name }).getByText('ada: A laptop was stolen.').waitFor();
    assert.equal(await requestStatus(waits, given.file, 'Signed').count(), 0);

    await button(ada, /^Unfreeze$/).click();
    await ada.getByLabel('Reason (optional)').fill('It was found again.');
    await button(ada, 'Unfreeze policy').click();
    await heading(ada, `Freeze signing policy ${given.name}?`).waitFor();
    await requestStatus(waits, given.file, 'Signed').waitFor();
  },

  /** Lists what a certificate's key signed and who approved it. */
  async lists_what_a_key_signed() {
    const ada = await open('ada', '/certificates');
    await ada.getByRole('link', { name: `Freeze (${given.certificate})` }).click();
    const row = ada.getByRole('region', { name: 'Artifacts signed with this key' }).getByRole('row', { name: new RegExp(given.file) });
    await row.getByText('Alice Approver').waitFor();
    await ada.getByLabel('Since').fill('2099-01-01');
    await heading(ada, 'No signed artifacts').waitFor();
  },

  async fits_people() {
    await look('ada', '/people', 'people', 'Build server');
    await look('ada', '/people#alice', 'person', 'Approver for', async (page) => {
      await page.getByRole('region', { name: 'Activity' }).getByRole('listitem').first().waitFor();
      await page.locator('summary').filter({ hasText: 'Erase personal data' }).click();
    });
    await look('ada', '/people#ci', 'server', 'The build system authenticates with one of these tokens.', async (page) => {
      await button(page, 'New token').click();
      await page.getByText('Restrictions').click();
    });
    await look('ada', `/people?show=groups#${given.slug}`, 'group', 'Members have all permissions of the group.', told);
    await look('ada', '/people', 'invite', 'Build server', async (page) => {
      await button(page, 'Invite user').click();
      await page.getByRole('dialog').locator('summary').click();
    });
  },

  /** Checks the layout of each kind of freeze on the pages that show it. */
  async freeze_pages_are_accessible() {
    await look('ada', '/stop/key/test-rsa', 'stop-key', 'Approved requests will be signed immediately.');
    await look('ada', `/stop/policy/hello/${given.policy}`, 'stop-policy', 'Approved requests will be signed immediately.');
    await look('ada', '/stop/organization', 'stop-organization', 'Active freezes');
    await look('ada', `/projects/hello/policies/${given.policy}`, 'policy-stopped', 'Frozen by ada');
    await look('ada', '/projects/hello', 'project-stopped', 'Frozen');
    await look('ada', '/certificates', 'certificates-stopped', 'Frozen');
    await look('ada', '/people#ci', 'token-stopped', 'Frozen');
    await look('alice', given.page, 'request-stopped', 'Frozen by ada');
    await look('dora', '/new', 'new-stopped', 'Next steps', (page) => page.getByRole('radio', { name: given.name }).check());
    await look('dora', `/stop/policy/hello/${given.policy}`, 'stop-reader', 'can lift a freeze.');
  },

  async fits_the_others() {
    await look('ada', `/organization#${given.slug}`, 'organization', 'Webhooks', (page) => page.getByRole('checkbox', { name: /^Disable webhook/ }).waitFor());
    await look('ada', '/activity?type=changes', 'activity', 'Ada Administrator', (page) => page.locator('summary', { hasText: 'Details' }).first().click());
    await look('ada', '/activity?user=bob&kind=Freezes', 'activity-none', 'No matching entries');
    for (const [path, title] of [['/people', 'permission to view users and groups'], ['/organization', 'permission to view the organization settings'], ['/activity', 'permission to view the audit log']]) await look('dora', path, `closed${path.replace('/', '-')}`, title);
    await look('clerk', '/people#alice', 'clerk', 'You do not have permission to view projects and signing policies.');
  },
};

const story = stories[process.argv[2]];
await visits.during(story);
