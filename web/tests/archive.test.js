// Tests how approvers see an archive with hundreds of files, on the e-mail approval page and in the application.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TOKEN, archive, archiveKept, before, example } from './stub.js';
import { visitStub } from './stub_visits.js';

const ORGANIZATION = '6b1e0000-0000-4000-8000-000000000001';
const REQUEST = example().signingRequestId;
const ME = '6b1e0000-0000-4000-8000-000000000002';
const ENDLESS = 'the_library_of_the_whole_product_with_all_its_languages_and_drivers_2026.4.1_x86_64_release_candidate_17.dll';

/** Returns an archive with misleading or careless file names. */
function hostile() {
  const contents = archive();
  const names = ['bin/readme\u202efdp.exe', `${ENDLESS.repeat(3)}`, '<img src=x onerror=alert(1)>.dll', 'a\nb\u200b.dll', 'bin/התקנה של המוצר (גרסה 4).exe', 'twice.dll', 'twice.dll'];
  names.forEach((path, i) => (contents.items[i + 1].path = path));
  contents.items[1].version.companyName = '<b>Example Ltd</b>\u202e';
  contents.inside.groups[0].folders = [{ name: '\u202e<i>bin</i>/', files: 279 }];
  contents.inside.removed = { files: 300, paths: Array.from({ length: 20 }, (_, i) => `${ENDLESS}${i}`) };
  return contents;
}

/** Mocks the API calls that the application makes on a request's page. */
const application = (contents) => (path, query) => {
  const request = {
    signingRequestId: REQUEST, webLink: 'https://sign.example/', status: 'WaitingForApproval', workflowStatus: 'WaitingForApproval', isFinalStatus: false, fileName: 'suite-4.2.zip', size: 1000, projectSlug: 'suite', projectName: 'Suite',
    signingPolicyId: ME, signingPolicyName: 'Release signing', submittedAt: '2026-01-31T12:34:56Z', decideUntil: '2031-01-15T12:34:56Z', submitter: { userId: before.submitter.userId, name: 'Build server', isCi: true },
    approvals: { required: 1, given: [], denied: 0, asked: [{ userId: ME, name: 'Alice Example' }] }, actions: ['approve', 'deny'], origin: { buildData: {}, repositoryData: {} }, parameters: {},
  };
  if (path.endsWith('/Me')) return { userId: ME, slug: 'alice', name: 'Alice Example', isCi: false, roles: [], organizationId: ORGANIZATION, organizationName: 'Example Ltd', csrfToken: 'x', session: { strong: true } };
  if (path.endsWith('/Contents')) return query.get('group') === 'kept' ? archiveKept() : contents;
  if (path.endsWith('/SigningPolicies')) return { signingPolicies: [] };
  if (path.endsWith('/Timeline')) return { timeline: [] };
  if (path.endsWith('/SigningRequests')) return { signingRequests: [] };
  return path.endsWith(REQUEST) && query.get('waitSeconds') === '0' ? request : null;
};

const decide = `/decide#${TOKEN}`;
const preview = (contents) => (body) => (body.group === 'kept' ? example(archiveKept()) : example({ artifact: { ...example().artifact, fileName: 'suite-4.2.zip' }, ...contents }));
const texts = async (page, what) => (await page.locator(what).allInnerTexts()).map((text) => text.replace(/\s+/g, ' ').trim());

test('an archive is told in groups: what is signed, then the rest; what is odd, new or changed comes first', () =>
  visitStub({ preview: preview({ ...archive(), lastSigned: before }) }, decide, async (page, visits) => {
    await page.getByRole('heading', { name: 'Signing request for suite-4.2.zip' }).waitFor();
    assert.deepEqual(await texts(page, '.files h3'), ['280 files will be signed', '1 file already has a trusted signature', '1 detached signature will be added', '18 files will not be changed', '1 file removed since the previous release']);
    assert.deepEqual(await texts(page, '.files h3 + p'), ['272 in bin/, 8 in tools/', '1 by Microsoft Corporation', '12 .html, 4 .png, 2 without an extension', 'COPYING']);
    const rows = await texts(page, '.files > section > ul > li');
    assert.match(rows[0], /^bin\/zlib1\.dll .*The existing signature by Somebody Else Inc\. will be replaced\. Company name is Somebody Else Inc\., but the other files have Example Ltd\.$/);
    assert.match(rows[1], /^bin\/Example\.Telemetry\.dll .* New Version 4\.2\.$/);
    assert.match(rows[2], /^bin\/Example\.Part0\.dll 1\.1 KiB Changed Version 4\.2 \(previously 4\.1\)\.$/);
    await page.getByText('300 (2 new, 31 changed, 1 removed)').waitFor();
    await page.getByText('bin/zlib1.dll').click();
    await page.getByText('CN=Somebody Else Inc.,C=US').waitFor();
    await visits.looked(page, 'archive-mailed', [320, 390, 1280]);
  }));

test('what an archive has besides comes when somebody asks', () =>
  visitStub({ preview: preview(archive()) }, decide, async (page, visits, server) => {
    await page.getByRole('button', { name: 'Show 15 more' }).click();
    await page.getByText('doc/picture3.png').waitFor();
    assert.equal(await page.getByRole('button', { name: 'Show 15 more' }).count(), 0);
    assert.deepEqual(server.seen.posts.at(-1).body, { token: TOKEN, group: 'kept', page: 1 });
    assert.equal(server.decisions().length, 0);
  }));

test('a file can be looked for', () =>
  visitStub({ preview: (body) => (body.q ? example({ items: archive().items.slice(2, 3), found: 1 }) : example(archive())) }, decide, async (page, visits, server) => {
    await page.getByLabel('Search files').fill(' telemetry ');
    await page.keyboard.press('Enter');
    await page.getByText('Selected for signing.').waitFor();
    assert.deepEqual(server.seen.posts.at(-1).body, { token: TOKEN, q: 'telemetry' });
  }));

test('names in an archive stay text, whatever is in them', () =>
  visitStub({ preview: preview(hostile()) }, decide, async (page, visits) => {
    await page.getByText('bin/readme⟨U+202E⟩fdp.exe').waitFor();
    await page.getByText('<img src=x onerror=alert(1)>.dll').waitFor();
    await page.getByText('a⟨U+000A⟩b⟨U+200B⟩.dll').waitFor();
    await page.getByText('279 in ⟨U+202E⟩<i>bin</i>/, 1 more').waitFor();
    assert.equal(await page.locator('.files img, .files i, .files h3 b').count(), 0);
    for (const fold of await page.locator('.files summary').all()) await fold.click();
    await visits.looked(page, 'archive-hostile');
  }));

test('the application shows the same beside everything else', () =>
  visitStub({ api: application({ ...archive(), lastSigned: before }) }, `/Web/${ORGANIZATION}/SigningRequests/${REQUEST}`, async (page, visits) => {
    await page.getByRole('heading', { name: '280 files will be signed' }).waitFor();
    await page.getByText('281 signatures.').waitFor();
    await page.getByRole('button', { name: 'Show 15 more' }).click();
    await page.getByText('doc/picture3.png').waitFor();
    await visits.looked(page, 'archive-request', [320, 390, 1280]);
  }));

test('the dashboard names a previous version only if the previous release has one', async () => {
  for (const [path, expected] of [['suite-4.1.zip', /^Version 4\.2 \(previously 4\.1\)\. \d/], ['suite.zip', /^Version 4\.2\. \d/]]) {
    const api = application({ ...archive(), lastSigned: { ...before, fileName: path, items: [{ ...before.items[0], path }] } });
    const waiting = { signingRequests: [api(REQUEST, new URLSearchParams('waitSeconds=0'))] };
    await visitStub({ api: (route, query) => (query.has('waitsFor') ? waiting : api(route, query)) }, '/', async (page) => {
      await page.getByText('1 request needs your approval. It expires on 15 Jan 2031').waitFor();
      assert.match(await page.getByText(/^Version/).innerText(), expected);
    });
  }
});
