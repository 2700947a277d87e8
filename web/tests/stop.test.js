// Tests freezing, and how freezes are shown, in a browser against a mock gateway.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { test } from 'node:test';
import { visitStub } from './stub_visits.js';

const id = (n) => `6b1e0000-0000-4000-8000-${String(n).padStart(12, '0')}`;
const ENDLESS = 'the_installer_of_the_whole_product_with_all_its_languages_and_drivers_2026.4.1_x86_64_release_candidate_17.exe';
const certificate = (n, slug, name, key = slug) => ({
  id: id(n), revision: 1, slug, name, key, pool: 'default', chain: '', purpose: 'release',
  details: { subject: `CN=${name}`, issuer: 'CN=CA', serialNumber: '1', notBefore: '2026-01-01T00:00:00Z', notAfter: '2031-01-01T00:00:00Z', sha256: 'ab'.repeat(32), sha1: 'cd'.repeat(20), keyType: 'RSA-3072', usedBy: [] },
});
const policy = (n, slug, name, of, more = {}) => ({
  signingPolicyId: id(n), signingPolicySlug: slug, signingPolicyName: name, projectSlug: 'hello', quorum: 0, approvers: [], submitters: [{ userId: id(9), name: 'Build server', slug: 'ci' }], assurance: 'none',
  hashesAllowed: false, maySubmit: true, mayDecide: false, approvalSeconds: 3600, certificate: { slug: of, name: of, purpose: 'release' }, ...more,
});
const signed = (n, fileName, more = {}) => ({
  signingRequestId: id(n), status: 'Completed', workflowStatus: 'Completed', isFinalStatus: true, submittedAt: '2026-12-01T10:00:00Z', finishedAt: '2026-12-01T10:05:00Z', webLink: `https://sign.example/Web/x/SigningRequests/${id(n)}`,
  fileName, sha256: 'a1'.repeat(32), projectName: 'Hello', signingPolicyName: 'Release signing', submitter: { userId: id(9), name: 'Build server', isCi: true },
  approvals: { required: 1, denied: false, given: [{ approverId: id(8), name: 'Alice', decision: 'approve', at: '2026-12-01T10:04:00Z' }] }, ...more,
});

/** Mocks a gateway that stores the posted freezes. 'said' collects the request bodies. */
function world({ roles = ['global-administrator'], freezes = [], refuse = [], signatures = 0, enrolled = 2, policies, certificates } = {}) {
  const said = [];
  const asked = [];
  const frozen = () => freezes.find((f) => f.frozen);
  const all = policies ?? [policy(1, 'release', 'Release signing', 'release'), policy(2, 'hotfix', 'Hotfix signing', 'release'), policy(3, 'test', 'Test signing', 'test')];
  return {
    said,
    asked,
    api(path, query) {
      if (path.endsWith('/Me')) return { userId: id(7), slug: 'ada', name: 'Ada', isCi: false, roles, organizationId: id(0), organizationName: 'Example Ltd', csrfToken: 'x', session: { strong: true } };
      if (path.endsWith('/Projects')) return { projects: [{ projectId: id(4), projectSlug: 'hello', projectName: 'Hello', artifactConfigurations: [{ artifactConfigurationId: id(5), artifactConfigurationSlug: 'any', artifactConfigurationName: 'Any', isDefault: true }] }], largestFile: 10_000_000 };
      if (path.endsWith('/SigningPolicies')) return { signingPolicies: typeof all === 'function' ? all() : all };
      if (path.endsWith('/Certificates')) return { certificates: certificates ?? (roles.length > 0 ? [certificate(11, 'release', 'Release 2026'), certificate(12, 'test', 'Test')] : []) };
      if (path.endsWith('/Freezes')) return { freezes, you: 'ada', environment: 'x', enrolledAdministrators: enrolled, ...(query.get('kind') && { signaturesToThaw: signatures }) };
      if (path.endsWith('/Drafts')) return { drafts: [] };
      if (path.endsWith('/SigningRequests')) {
        asked.push(Object.fromEntries(query));
        if (query.get('status') !== 'Completed') return { signingRequests: [signed(21, 'waits.exe', { status: 'WaitingForApproval' }), signed(22, 'waits-too.exe', { status: 'InProgress' })] };
        if (query.get('cursor')) return { signingRequests: [signed(33, 'old.exe')] };
        return { signingRequests: [signed(31, ENDLESS, { afterRevocation: true }), signed(32, '=1+1.exe')], next: 'more' };
      }
      return null;
    },
    post(path, bytes) {
      const body = JSON.parse(bytes.toString() || '{}');
      said.push({ path: path.split('/').slice(4).join('/'), body });
      const no = refuse.shift();
      if (no) return no;
      if (path.endsWith('/Thaw')) frozen().frozen = false;
      else freezes.push({ id: id(41), kind: body.kind, target: 'x', name: body.target ?? 'example', by: 'ada', reason: body.reason, frozen: true, revision: 1, signaturesToThaw: signatures, body: '' });
      return freezes.at(-1);
    },
  };
}

const WIDTHS = [320, 390, 768, 1024, 1280, 1920];
const button = (page, name) => page.getByRole('button', { name });
const heading = (page, name) => page.getByRole('heading', { name });

test('shows the impact of freezing a key, then freezes and unfreezes it', () => {
  const gateway = world({ refuse: [{ status: 503, body: { detail: 'not acknowledged', code: 'later' } }] });
  return visitStub(gateway, '/stop/key/Release', async (page, visits) => {
    await heading(page, 'Freeze the key of Release 2026?').waitFor();
    const effects = page.getByRole('region', { name: 'Impact' });
    assert.deepEqual(await effects.locator('dd').first().getByRole('link').allInnerTexts(), ['Release signing in Hello', 'Hotfix signing in Hello']);
    await effects.getByText('Test signing, which uses a different key.').waitFor();
    const waiting = await effects.getByRole('link', { name: '2 requests' }).getAttribute('href');
    assert.equal(waiting, '/requests?certificateSlug=release&status=WaitingForApproval%2CInProgress');
    await visits.looked(page, 'stop-key', WIDTHS);

    await button(page, /^Freeze$/).click();
    await visits.looked(page, 'stop-question');
    await button(page, 'Freeze key').click();
    assert.equal(await page.getByLabel('Reason').evaluate((e) => e.matches(':invalid') && e === document.activeElement), true, 'without a reason');
    assert.deepEqual(gateway.said, []);
    await page.keyboard.type('A laptop was stolen');
    await button(page, 'Freeze key').click();
    await page.getByText('The server did not confirm the freeze').waitFor();
    await button(page, 'Freeze key').click();
    await heading(page, 'The key of Release 2026 is frozen').waitFor();
    await page.getByText('Frozen by ada: A laptop was stolen').waitFor();
    await page.getByText('The freeze is in effect').waitFor();
    assert.deepEqual(gateway.said[1], { path: 'Freezes', body: { kind: 'key', reason: 'A laptop was stolen', target: 'release' } });
    await visits.looked(page, 'stop-stopped', WIDTHS);

    await button(page, /^Unfreeze$/).click();
    await button(page, 'Unfreeze key').click();
    await heading(page, 'Freeze the key of Release 2026?').waitFor();
    assert.deepEqual(gateway.said.at(-1), { path: `Freezes/${id(41)}/Thaw`, body: {} });
  });
});

test('warns before a freeze that too few administrators could lift it', () =>
  visitStub(world({ signatures: 2, enrolled: 1 }), '/stop/key/release', async (page, visits) => {
    await page.getByRole('complementary').getByText('Only 1 administrator is enrolled.').first().waitFor();
    await visits.looked(page, 'stop-too-few', [390, 1280]);
    await button(page, /^Freeze$/).click();
    await page.getByRole('dialog').getByText('2 administrators must sign').waitFor();
    await page.getByRole('dialog').getByText('Only 1 administrator is enrolled.').waitFor();
    await visits.looked(page, 'stop-too-few-question', [390, 1280]);
  }));

test('shows the commands that unfreeze a protected key', () =>
  visitStub(world({ freezes: [{ id: id(41), kind: 'policy', target: 'x', name: 'hello/release', by: 'bob', reason: '<b>wrong</b> file', frozen: true, revision: 3, signaturesToThaw: 2, body: '' }] }), '/stop/policy/hello/release', async (page, visits) => {
    await heading(page, 'Signing policy Release signing is frozen').waitFor();
    await page.getByText('<b>wrong</b> file').waitFor();
    await page.getByText('2 administrators must sign').waitFor();
    assert.deepEqual(await page.locator('.command code').allInnerTexts(), [
      'countersign thaw policy hello/release --key ada.key --key bob.key',
      'countersign thaw policy hello/release --key ada.key --export hello-release.thaw',
      'countersign thaw sign hello-release.thaw --key bob.key',
      'countersign thaw submit hello-release.thaw',
    ]);
    assert.equal(await button(page, /^Unfreeze/).count(), 0);
    await visits.looked(page, 'stop-protected');
  }));

test('shows a freeze to users who cannot change it', () => {
  const frozen = { kind: 'project', by: 'ada', reason: 'A laptop was stolen' };
  return visitStub(world({ roles: [], policies: [policy(1, 'release', 'Release signing', 'release', { frozen })] }), '/stop/project/hello', async (page, visits) => {
    await heading(page, 'Project Hello is frozen').waitFor();
    await page.getByText('A laptop was stolen').waitFor();
    assert.equal(await button(page, /freeze/i).count(), 0);
    await page.goto(`${visits.url}/stop/policy/hello/release`);
    await page.getByText('A broader freeze by ada already blocks signing').waitFor();
    await page.getByRole('link', { name: 'View that freeze' }).click();
    await heading(page, 'Project Hello is frozen').waitFor();
    await page.goto(`${visits.url}/stop/key/nothing`);
    await heading(page, 'Not found').last().waitFor();
  });
});

test('freezes the organization and an API token', () => {
  const gateway = world({ roles: ['operator'] });
  return visitStub(gateway, '/stop/organization', async (page, visits) => {
    await button(page, 'Freeze all signing').click();
    await page.getByText('You cannot lift it yourself.').waitFor();
    await page.getByLabel('Reason').fill('An exercise');
    await button(page, 'Freeze all signing').last().click();
    await heading(page, 'All signing is frozen').waitFor();
    await page.getByText('Only global administrators and certificate administrators can lift a freeze.').waitFor();
    await visits.looked(page, 'stop-everything');
    await page.goto(`${visits.url}/stop/token/ci/build.1`);
    await heading(page, 'Freeze API token build.1 (Build server, ci)?').waitFor();
    await visits.looked(page, 'stop-token');
    await button(page, /^Freeze$/).click();
    await page.getByLabel('Reason').fill('It was in a log');
    await page.keyboard.press('Tab');
    await page.keyboard.press('Enter');
    await heading(page, 'API token build.1 (Build server, ci) is frozen').waitFor();
    assert.deepEqual(gateway.said.map((s) => s.body), [{ kind: 'organization', reason: 'An exercise' }, { kind: 'token', target: 'ci/build.1', reason: 'It was in a log' }]);
  });
});

test('lists and exports what a key has signed since a date', () => {
  const gateway = world();
  return visitStub(gateway, '/stop/key/release', async (page, visits) => {
    const list = page.getByRole('region', { name: 'Artifacts signed with this key' });
    await list.getByRole('link', { name: '=1+1.exe' }).waitFor();
    await list.getByText('After revocation').waitFor();
    await list.getByText('SHA-256').first().click();
    await list.getByText('a1a1').first().waitFor();
    await page.getByLabel('Since').fill('2026-11-30');
    await page.waitForURL(/since=2026-11-30$/);
    await page.waitForFunction(() => document.querySelector('#since').value === '2026-11-30');
    await button(page, 'Load more').click();
    await list.getByRole('link', { name: 'old.exe' }).waitFor();
    assert.deepEqual(gateway.asked.at(-1), { certificateSlug: 'release', status: 'Completed', signedFrom: '2026-11-29T23:00:00Z', limit: '25', cursor: 'more' });
    const download = page.waitForEvent('download');
    await button(page, 'CSV').click();
    const rows = (await readFile(await (await download).path(), 'utf8')).trim().split('\r\n');
    assert.equal(rows.length, 4);
    assert.equal(rows[0], '"File","Project","Policy","SHA-256","Approved by","Sent by","Signed","URL"');
    assert.match(rows[2], /^"'=1\+1\.exe","Hello","Release signing","a1a1.*","Alice","Build server",2026-12-01T10:05:00\.000Z,"https/);
    await visits.looked(page, 'stop-signed');
  });
});

test('uploads nothing under a frozen signing policy', () => {
  const frozen = { kind: 'policy', by: 'ada', reason: 'A laptop was stolen' };
  let now = frozen;
  const gateway = { ...world({ roles: [], policies: () => [policy(1, 'release', 'Release signing', 'release', now && { frozen: now })] }), sent: [] };
  gateway.post = (path) => {
    gateway.sent.push(path);
    if (now === null && gateway.sent.length === 1) {
      now = frozen; // frozen at the moment of submission
      return { status: 403, body: { code: 'signing.frozen', detail: 'frozen by ada: A laptop was stolen' } };
    }
    return path.endsWith('/SubmitWithoutArtifact') ? { signingRequestId: id(1), webLink: 'https://sign.example/requests' } : { complete: true };
  };
  return visitStub(gateway, '/new', async (page, visits) => {
    await heading(page, 'Release signing is frozen and does not accept requests').waitFor();
    await page.getByText('Frozen by ada: "A laptop was stolen".').waitFor();
    await page.getByLabel(/^Drop a file here/).setInputFiles([{ name: 'setup.exe', mimeType: 'application/octet-stream', buffer: Buffer.from('MZ') }]);
    await visits.looked(page, 'new-stopped', WIDTHS);
    await button(page, 'Submit').click();
    await page.waitForFunction(() => !document.querySelector('form [aria-disabled=true]'));
    assert.deepEqual(gateway.sent, []);
    // The freeze is lifted, then applied again during the upload.
    now = null;
    await button(page, 'Submit').click();
    await heading(page, 'Release signing is frozen and does not accept requests').waitFor();
    await page.waitForFunction(() => !document.querySelector('form [aria-disabled=true]'));
    assert.equal(gateway.sent.length, 1);
    now = null;
    await button(page, 'Submit').click();
    await page.waitForURL(/\/requests$/);
  });
});

test('shows frozen keys and revocations in the certificate list', () => {
  const freezes = [{ id: id(41), kind: 'key', target: 'x', name: 'release', by: 'ada', reason: 'A laptop was stolen', frozen: true, revision: 1, signaturesToThaw: 0, body: '' }];
  const twin = { ...certificate(13, 'next', 'Release 2027', 'release'), revoked: '2026-12-24T08:00:00Z', revocationReason: 'Key compromise' };
  return visitStub(world({ freezes, certificates: [certificate(11, 'release', 'Release 2026'), certificate(12, 'test', 'Test'), twin] }), '/certificates', async (page, visits) => {
    await page.getByRole('row', { name: /^Release 2026/ }).getByText('ada: A laptop was stolen').waitFor();
    const other = page.getByRole('row', { name: /^Release 2027/ });
    await other.getByText('ada: A laptop was stolen').waitFor();
    await other.getByText('Key compromise').waitFor();
    assert.equal(await page.getByRole('row', { name: /^Test/ }).getByText('Frozen').count(), 0);
    await visits.looked(page, 'certificates-stopped', WIDTHS);
    await other.getByRole('link', { name: 'Release 2027', exact: true }).click();
    await button(page, 'Edit revocation').click();
    assert.equal(await page.getByLabel('Revocation time').inputValue(), '2026-12-24T09:00');
    await visits.looked(page, 'certificates-revocation');
    await page.keyboard.press('Escape');
    await page.getByLabel('Revocation time').waitFor({ state: 'hidden' });
    await page.goBack();
    await page.getByRole('link', { name: 'Freeze (Test)' }).click();
    await heading(page, 'Freeze the key of Test?').waitFor();
  });
});
