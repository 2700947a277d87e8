// Tests which links and API tokens the pages show to a user, in a browser against a mock gateway.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { visitStub } from './stub_visits.js';

const id = (n) => `6b1e0000-0000-4000-8000-${String(n).padStart(12, '0')}`;
const ME = { userId: id(1), slug: 'ada', name: 'Ada', isCi: false, roles: ['global-administrator'], organizationId: id(0), organizationName: 'Example Ltd', csrfToken: 'x', session: { strong: true } };
const POLICY = { signingPolicyId: id(2), signingPolicySlug: 'test', signingPolicyName: 'Test', projectSlug: 'hello', quorum: 0, approvers: [], submitters: [], assurance: 'none', approvalSeconds: 3600 };
const SETUP = { certificate: true, users: true, project: true, signingPolicy: true, ci: true, signature: false };
const TOKENS = [
  { tokenId: id(3), name: 'lost-laptop', userId: ME.userId, revoked: true },
  { tokenId: id(4), name: 'old-script', userId: ME.userId, revoked: false, expiresAt: '2020-01-01T00:00:00Z' },
  { tokenId: id(5), name: 'of-another-user', userId: id(6), revoked: true },
];

/** Mocks a gateway with one signing policy. The property 'maySubmit' can change during a test. */
function mockGateway() {
  const gateway = {
    maySubmit: false,
    api: (path) => ({
      Me: ME,
      SigningPolicies: { signingPolicies: [{ ...POLICY, maySubmit: gateway.maySubmit }] },
      SigningRequests: { signingRequests: [] },
      Dashboard: { setup: SETUP, pendingApprovals: 0, expiringCertificates: [] },
      Drafts: { drafts: [] },
      Tokens: { tokens: TOKENS },
    })[path.split('/').at(-1)],
  };
  return gateway;
}
const menuLink = (page, name) => page.getByRole('navigation', { name: 'Main' }).getByRole('link', { name });

test('offers a new request only to a submitter', () => {
  const gateway = mockGateway();
  return visitStub(gateway, '/verify', async (page) => {
    await page.getByRole('heading', { name: 'File verification' }).waitFor();
    await Promise.all([page.waitForResponse(/\/SigningPolicies$/), menuLink(page, 'Dashboard').click()]);
    await page.getByText('Only submitters of a signing policy can submit a request').waitFor();
    assert.equal(await page.locator('a[href="/new"]').count(), 0);

    gateway.maySubmit = true;
    await menuLink(page, 'Verify a file').click();
    await menuLink(page, 'New request').waitFor();
    await menuLink(page, 'Dashboard').click();
    await page.getByRole('link', { name: 'Submit request' }).waitFor();
  });
});

test('lists revoked and expired API tokens, and reports no empty list while it loads', () =>
  visitStub(mockGateway(), '/verify', async (page) => {
    let respond;
    const released = new Promise((resolve) => (respond = resolve));
    await page.route(/\/Tokens$/, (route) => released.then(() => route.continue()));
    await menuLink(page, /Ada/).click();
    const tokens = page.getByRole('region', { name: 'API tokens' });
    await tokens.waitFor();
    assert.equal(await tokens.getByText('No API tokens').count(), 0);

    respond();
    await tokens.getByText('Revoked and expired tokens').click();
    await tokens.getByRole('listitem').filter({ hasText: 'lost-laptop' }).getByText('Revoked').waitFor();
    await tokens.getByRole('listitem').filter({ hasText: 'old-script' }).getByText('Expired').waitFor();
    assert.equal(await tokens.getByText('of-another-user').count(), 0);
  }));
