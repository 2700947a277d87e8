// Tests the page /verify in a browser against a mock gateway.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { visitStub } from './stub_visits.js';

const id = (n) => `6b1e0000-0000-4000-8000-${String(n).padStart(12, '0')}`;
const content = Buffer.from('Write-Output 1\r\n');
const sha256 = createHash('sha256').update(content).digest('hex');
const signed = {
  verdict: 'signed', reason: 'sha256', message: 'This is exactly the file that the request returned.', sha256,
  file: { path: 'scripts/<b>run.ps1', inner: true, role: 'embeddedSignature' },
  certificate: { slug: 'release', name: 'Release 2026', purpose: 'release', subject: 'CN=Example Ltd,C=AT', sha1: 'cd'.repeat(20) },
  origin: { buildData: { url: 'https://ci.example/builds/512' }, repositoryData: { branchName: 'main', commitId: '0f3c'.repeat(10) } },
  signingRequest: {
    signingRequestId: id(1), status: 'Completed', workflowStatus: 'Completed', isFinalStatus: true, submittedAt: '2026-12-01T10:00:00Z', finishedAt: '2026-12-01T10:05:00Z',
    webLink: `https://sign.example/Web/${id(0)}/SigningRequests/${id(1)}`, fileName: 'suite-1.0.zip', projectName: 'Hello', signingPolicyName: 'Release signing',
    submitter: { userId: id(9), name: 'Build server', slug: 'ci', isCi: true },
    approvals: { required: 1, denied: false, given: [{ approverId: id(8), name: 'Alice', slug: 'alice', decision: 'approve', at: '2026-12-01T10:04:00Z' }] },
  },
};

test('uploads a file only after the user agrees, and shows who approved it', () => {
  const posts = [];
  const script = {
    api(path) {
      if (path.endsWith('/Me')) return { userId: id(7), slug: 'dora', name: 'Dora', isCi: false, roles: [], organizationId: id(0), organizationName: 'Example Ltd', csrfToken: 'x', session: { strong: true } };
      if (path.endsWith('/Proof')) return { kind: 'request' };
      return { signingRequests: [], signingPolicies: [], freezes: [] };
    },
    post(url, bytes) {
      posts.push(String(bytes));
      return url.endsWith('/VerifyUpload') ? signed : { verdict: 'inconclusive', reason: 'notInspected', message: "The file's signature must be read to find out more.", sha256 };
    },
  };
  return visitStub(script, '/verify', async (page, visits) => {
    await page.getByLabel('Drop a file here').setInputFiles({ name: 'run.ps1', mimeType: 'text/plain', buffer: content });
    await page.getByRole('heading', { name: 'Inconclusive: run.ps1' }).waitFor();
    assert.deepEqual(posts, [JSON.stringify({ sha256 })]);
    await visits.looked(page, 'verify-upload', [390, 1280]);
    await page.getByRole('button', { name: 'Upload file' }).click();
    await page.getByRole('heading', { name: 'Signed here: run.ps1' }).waitFor();
    assert.equal(posts[1], String(content));
    const facts = await page.getByRole('region', { name: 'Signing request' }).innerText();
    for (const text of ['scripts/<b>run.ps1', 'Alice', 'Release 2026', 'Build server']) assert.ok(facts.includes(text), facts);
    await visits.looked(page, 'verify-signed', [390, 1280]);
    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Download proof' }).click();
    assert.equal((await download).suggestedFilename(), `${id(1)}.proof.json`);
  });
});
