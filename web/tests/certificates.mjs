// Tests the certificate pages against a running gateway, one scenario per run: certificates.mjs SCENARIO. The variable STORY holds
// the inputs as JSON; tests/e2e/browser/certificates.py writes them.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { Visits } from './visits.js';

const run = promisify(execFile);
const given = JSON.parse(process.env.STORY);
const { name, folder, ca } = given;
const visits = new Visits(given.url, given.pictures);
const WIDTHS = [390, 1280];

async function open(user, path) {
  const page = await visits.open(path, { cookie: given.cookies[user] });
  page.setDefaultTimeout(90_000);
  return page;
}
const press = (page, label) => page.getByRole('button', { name: label, exact: true }).click();
const follow = (page, label) => page.getByRole('main').getByRole('link', { name: label, exact: true }).click();

async function download(page, label) {
  const started = page.waitForEvent('download');
  await press(page, label);
  return readFile(await (await started).path());
}

/** Downloads the CSR, and returns the file with which a CA on Windows answers: a byte order mark, CRLF, and the issuer first. */
async function issue(page) {
  await writeFile(`${folder}/request.csr`, await download(page, 'Download CSR'));
  const { stdout } = await run('openssl', ['x509', '-req', '-in', `${folder}/request.csr`, '-CA', `${ca}/ca.pem`, '-CAkey', `${ca}/ca.key`, '-CAcreateserial', '-days', '400', '-extfile', `${ca}/ext`]);
  await writeFile(`${folder}/issued.pem`, `\uFEFF${await readFile(`${ca}/ca.pem`, 'utf8')}${stdout}`.replaceAll('\n', '\r\n'));
  return `${folder}/issued.pem`;
}

async function upload(page, file) {
  await page.getByLabel(/^Certificate files/).setInputFiles(file);
  await page.waitForFunction(() => document.querySelector('textarea').value !== '');
  await press(page, 'Upload certificate');
}

async function createsSelfSigned(page) {
  const publisher = 'Müller, Söhne + "Co" \\ <a>';
  await follow(page, 'New certificate');
  await page.getByLabel('Name', { exact: true }).fill(`${name}-test`);
  await page.getByLabel('Common name').fill(publisher);
  await page.getByLabel('Country').fill('at');
  await page.getByLabel('Key algorithm').selectOption('ECDSA P-256');
  await page.getByLabel('Validity in days').fill('90');
  await visits.looked(page, 'self-signed', WIDTHS);
  await press(page, 'Create certificate');
  await page.getByText(`Certificate "${name}-test" added.`).waitFor();
  const first = new X509Certificate(await download(page, 'Download DER'));
  assert.deepEqual({ ...first.toLegacyObject().subject }, { C: 'AT', CN: publisher });
  assert.equal(Math.round((Date.parse(first.validTo) - Date.parse(first.validFrom)) / 86_400_000), 90);

  await follow(page, 'Renew');
  await press(page, 'Create certificate');
  await page.getByText(`Certificate "${name}-test" renewed.`).waitFor();
  const second = new X509Certificate(await download(page, 'Download PEM'));
  assert.ok(second.subject === first.subject && second.publicKey.equals(first.publicKey) && second.serialNumber !== first.serialNumber);
  await press(page, `Delete certificate (${name}-test)`);
  await page.getByRole('dialog').getByRole('button', { name: 'Delete certificate' }).click();
  await page.getByText(`Certificate "${name}-test" deleted.`).waitFor();
}

async function createsFromCsr(page) {
  await follow(page, 'New certificate');
  await follow(page, 'From a CA');
  await page.getByRole('button', { name: 'Create CSR' }).waitFor();
  await page.getByLabel('Name', { exact: true }).fill(name);
  await page.getByLabel('Common name').fill('Example Ltd');
  await page.getByLabel('Organization', { exact: true }).fill('Example Ltd');
  await press(page, 'Create CSR');
  const issued = await issue(page);
  await visits.looked(page, 'csr', WIDTHS);

  await page.goto(new URL('/certificates', given.url).href);
  await page.getByRole('link', { name: `Add certificate (${name})` }).waitFor();
  await visits.looked(page, 'list', WIDTHS);
  await follow(page, `Add certificate (${name})`);
  await page.getByLabel('Or paste the certificates').fill(await readFile(`${ca}/test-rsa.pem`, 'utf8'));
  await press(page, 'Upload certificate');
  await page.getByRole('alert').filter({ hasText: `This certificate does not match the key ${name}` }).waitFor();
  await page.getByLabel('Or paste the certificates').fill('');
  await upload(page, issued);
  await page.getByText(`Certificate "${name}" added.`).waitFor();
  await page.getByText('CN=Example Ltd,O=Example Ltd', { exact: true }).waitFor();
  assert.equal(String(await download(page, 'Download chain')).match(/BEGIN CERTIFICATE/g).length, 2);
}

async function renews(page) {
  await follow(page, 'Renew');
  await press(page, 'Create CSR');
  await upload(page, await issue(page));
  await page.getByText(`Certificate "${name}" renewed.`).waitFor();

  await follow(page, 'Renew');
  await page.getByRole('radio', { name: /^New key/ }).check();
  await page.getByLabel('Name', { exact: true }).fill(`${name}-next`);
  await page.getByLabel('Common name').fill('Example Group');
  await visits.looked(page, 'renew', WIDTHS);
  await press(page, 'Create CSR');
  const issued = await issue(page);
  await page.getByLabel('Start date').fill('2099-01-31');
  await upload(page, issued);
  await page.getByRole('alert').filter({ hasText: 'CN=Example Group,O=Example Ltd' }).waitFor();
  await press(page, 'Accept new subject');
  await page.getByText(`It is the successor of "${name}".`).waitFor();
  await page.goto(new URL(`/certificates/${name}`, given.url).href);
  await page.getByText('The subject changes.').waitFor();
  await page.getByText('No signed artifacts').waitFor();
  await visits.looked(page, 'certificate', WIDTHS);
}

const scenarios = {
  async imports_pfx() {
    const page = await open('ada', '/certificates/new/pfx');
    const sent = [];
    page.on('request', (request) => sent.push(request.postData() ?? ''));
    await page.getByLabel('Name', { exact: true }).fill(name);
    await page.getByLabel(/^PFX file/).setInputFiles(given.file);
    await page.getByLabel('PFX password').fill('wrong');
    await press(page, 'Import certificate');
    await page.getByText('Incorrect password for the PFX file.').waitFor();
    await visits.looked(page, 'pfx', WIDTHS);
    await page.getByLabel('PFX password').fill(given.password);
    await press(page, 'Import certificate');
    await page.getByText(`Certificate "${name}" added.`).waitFor();

    const envelopes = sent.filter((body) => body.includes('encryptedPfx')).map((body) => Buffer.from(JSON.parse(body).encryptedPfx, 'base64'));
    const start = (await readFile(given.file)).subarray(0, 32);
    assert.equal(envelopes.length, 2);
    assert.ok([...envelopes, ...sent.map((body) => Buffer.from(body))].every((bytes) => !bytes.includes(given.password) && !bytes.includes(start)));
  },

  async creates_and_renews() {
    const page = await open('ada', '/certificates');
    await createsSelfSigned(page);
    await createsFromCsr(page);
    await renews(page);

    const developer = await open('dora', `/certificates/${name}`);
    await developer.getByText('You do not have permission to view certificates').waitFor();
    await developer.goto(new URL('/certificates/new/pfx', given.url).href);
    await developer.getByText('requires the Certificate administrator role').waitFor();
  },
};

await visits.during(scenarios[process.argv[2]]);
