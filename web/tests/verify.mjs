// Verifies files on the page /verify against a running gateway. The variable STORY holds the inputs as JSON: url, pictures, cookie,
// and files, which maps a name to a path. The downloaded proofs are saved in the folder 'pictures'.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { Visits } from './visits.js';

const { url, pictures, cookie, files } = JSON.parse(process.env.STORY);
const visits = new Visits(url, pictures);

await visits.during(async () => {
  const page = await visits.open('/verify', { cookie });
  page.setDefaultTimeout(90_000);
  const uploads = [];
  page.on('request', (request) => request.url().endsWith('/VerifyUpload') && uploads.push(request));
  const shows = (verdict, name) => page.getByRole('heading', { name: `${verdict}: ${name}` }).waitFor();
  async function verify(name, verdict) {
    await page.getByLabel('Drop a file here').setInputFiles(files[name]);
    await shows(verdict, name);
  }
  async function saveProof(name) {
    const download = page.waitForEvent('download');
    await page.getByRole('button', { name: 'Download proof' }).click();
    await (await download).saveAs(`${pictures}/${name}`);
  }

  await verify('input.exe', 'Not signed');
  await verify('patched.exe', 'Modified after signing');
  await verify('extended.exe', 'Modified after signing');
  await verify('foreign.exe', 'Signed elsewhere');
  assert.equal(await page.getByText('Approved by').count(), 0);
  await verify('edited.ps1', 'Inconclusive');
  await visits.looked(page, 'verify-upload', [390, 1280]);
  assert.equal(uploads.length, 0);
  await page.getByRole('button', { name: 'Upload file' }).click();
  await shows('Modified after signing', 'edited.ps1');

  await verify('signed.exe', 'Signed here');
  assert.equal(uploads.length, 1);
  const facts = await page.getByRole('region', { name: 'Signing request' }).innerText();
  for (const text of ['bin/tool.exe', 'Alice Approver', 'Release signing', 'Build server']) assert.ok(facts.includes(text), facts);
  await visits.looked(page, 'verify-signed', [390, 1280]);
  await saveProof('from-verify.json');
  await page.getByRole('link', { name: 'suite.zip' }).click();
  await page.getByRole('heading', { name: 'Verify independently' }).waitFor();
  await saveProof('from-request.json');
  if (process.env.SCREENSHOTS) await visits.picture(page, 'request');
});
