// A stand-in for the gateway: serves the built page under the real policy and plays the two routes.
// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { extname, join, normalize } from 'node:path';
import { fileURLToPath } from 'node:url';

const DIST = fileURLToPath(new URL('../dist/', import.meta.url));
export const CSP =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
const TYPES = { '.html': 'text/html; charset=utf-8', '.js': 'text/javascript', '.css': 'text/css', '.svg': 'image/svg+xml' };

export const TOKEN = 'aBcDeFgHiJkLmNoPqRsTuVwXyZ0123456789-_aBcDe';
export const APPROVE = '7K2M-9QX1';
export const DENY = 'A0B1-C2D3';

/** The preview that most tests show; 'change' overrides parts. */
export function example(change = {}) {
  return {
    signingRequestId: '5d0cf0e2-8a4e-4f6e-9c8b-0d9c8d6f1a11',
    invitation: 'open',
    state: 'WaitingForApproval',
    organization: { name: 'Example Ltd' },
    project: { slug: 'hello', name: 'Hello' },
    signingPolicy: { slug: 'two-person-signing', name: 'Two-person signing', quorum: 2 },
    artifact: {
      fileName: 'hello-setup-1.4.2.exe',
      size: 1_239_040,
      sha256: '9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08',
    },
    items: [
      {
        path: 'hello-setup-1.4.2.exe',
        size: 1_239_040,
        sha256: '9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08',
        machine: 'x86-64',
        version: { productName: 'Hello', productVersion: '1.4.2', fileVersion: '1.4.2.0', companyName: 'Example Ltd' },
        existingSigners: [
          { subject: 'CN=Old Example Ltd', issuer: 'CN=Old CA', timestamp: '2025-05-01T10:00:00Z', valid: true, detail: '' },
          { subject: 'CN=Somebody', issuer: 'CN=Somebody', valid: false, detail: 'self-signed' },
          { subject: 'CN=Known', issuer: 'CN=Known CA', timestamp: '2025-06-02T10:00:00Z', timestampedBy: 'CN=Clock', valid: true, trust: 'trusted', root: 'CN=Known root', detail: '' },
          { subject: 'CN=Microsoft Corporation', issuer: 'CN=Home', timestamp: '2025-07-03T10:00:00Z', valid: true, trust: 'notTrusted', detail: 'its issuer is unknown' },
          { subject: 'CN=Late', issuer: 'CN=Known CA', valid: true, trust: 'notTrusted', root: 'CN=Known root', detail: 'the certificate expired' },
          { subject: 'CN=Changed', issuer: 'CN=Known CA', valid: false, trust: 'broken', detail: 'the file was changed after it was signed' },
        ],
        willBeSigned: { directive: 'authenticode-sign', hashAlgorithm: 'sha256', certificate: 'Release 2026', append: true },
      },
    ],
    certificate: {
      name: 'Release 2026',
      subject: 'CN=Example Ltd,O=Example Ltd,L=Wien,C=AT',
      issuer: 'CN=Countersign trial CA',
      serialNumber: '0a1b2c3d4e5f',
      notAfter: '2028-01-01T00:00:00Z',
      sha256: 'ab'.repeat(32),
      keyType: 'RSA-3072',
    },
    requester: { name: 'Build server', isCi: true },
    description: 'Nightly build 512',
    origin: {
      buildData: { url: 'https://ci.example/hello/512' },
      repositoryData: { url: 'javascript:alert(1)', branchName: 'main', commitId: '0f3c8d1b7a5e4c2f9e8d7c6b5a4f3e2d1c0b9a88' },
    },
    submittedAt: '2026-01-31T12:34:56Z',
    expiresAt: new Date(Date.now() + 20 * 3_600_000).toISOString(),
    approver: { name: 'Alice Example' },
    decisions: [{ name: 'Bob Example', decision: 'approve', at: '2026-01-31T13:00:00Z', comment: 'Looks right to me.' }],
    ...change,
  };
}

const golden = (name) => JSON.parse(readFileSync(new URL(`../../tests/unit/gateway/golden/${name}.json`, import.meta.url), 'utf8'));
/** What the gateway says of an archive with 300 files, and of those that stay as they are: its own tests compare both with its answers. */
export const archive = () => golden('archive');
export const archiveKept = () => golden('archive-kept');
/** The release before it. */
export const before = {
  signingRequestId: '4d0cf0e2-8a4e-4f6e-9c8b-0d9c8d6f1a11',
  webLink: 'https://sign.example/Web/x/SigningRequests/y',
  fileName: 'suite-4.1.zip',
  size: 900,
  signedAt: '2026-01-05T10:00:00Z',
  submitter: { userId: '3d0cf0e2-8a4e-4f6e-9c8b-0d9c8d6f1a11', name: 'Build server' },
  origin: { buildData: {}, repositoryData: { branchName: 'main' } },
  items: [{ path: 'suite-4.1.zip', size: 900, sha256: '00'.repeat(32), version: {}, existingSigners: [] }],
};

/**
 * @param {object} [script] preview: body, {status, body}, or (body) => one of them; decide: (body) => {status, body}; api: (path, query) => body; post: (path, bytes) => body, or {status, body}
 * @returns what was posted is in .posts; .decisions counts the ones that would decide
 */
export async function stub(script = {}) {
  const seen = { posts: [], referers: [], paths: [], tries: 5 };
  const server = createServer(async (req, res) => {
    seen.paths.push(req.url);
    if (req.headers.referer) seen.referers.push(req.headers.referer);
    if (req.method === 'POST') return answer(req, res, script, seen);
    if (req.url.startsWith('/Api/')) return api(req, res, script);
    return file(req, res);
  });
  await new Promise((ready) => server.listen(0, '127.0.0.1', ready));
  return {
    url: `http://127.0.0.1:${server.address().port}`,
    seen,
    decisions: () => seen.posts.filter((p) => p.path === '/Api/v1/Decisions' && !p.body.dryRun),
    close: () => new Promise((done) => server.close(done).closeAllConnections()),
  };
}

/** What the application asks for. */
function api(req, res, script) {
  const { pathname, searchParams } = new URL(req.url, 'http://gateway');
  if (pathname.endsWith('/Events')) return res.writeHead(200, { 'Content-Type': 'text/event-stream' }).write('retry: 9000\n\n');
  const body = script.api?.(pathname, searchParams);
  res.writeHead(body ? 200 : 404, { 'Content-Type': 'application/json', 'Cache-Control': 'no-store' });
  res.end(JSON.stringify(body ?? {}));
}

async function file(req, res) {
  const path = req.url === '/decide' ? 'decide.html' : /^\/($|Web\/|new|verify|requests|stop|certificates)/.test(req.url) ? 'app.html' : normalize(req.url.split('?')[0]).replace(/^\/+/, '');
  const head = { 'Content-Security-Policy': CSP, 'Referrer-Policy': 'no-referrer', 'X-Content-Type-Options': 'nosniff' };
  try {
    const bytes = await readFile(join(DIST, path));
    res.writeHead(200, { ...head, 'Content-Type': TYPES[extname(path)] ?? 'application/octet-stream' });
    res.end(bytes);
  } catch {
    res.writeHead(404, head).end();
  }
}

async function answer(req, res, script, seen) {
  const parts = [];
  for await (const part of req) parts.push(part);
  const bytes = Buffer.concat(parts);
  if (!req.url.startsWith('/Api/v1/Decisions')) {
    const made = script.post(req.url, bytes);
    const refused = typeof made.status === 'number';
    return res.writeHead(refused ? made.status : 201, { 'Content-Type': 'application/json' }).end(JSON.stringify(refused ? made.body : made));
  }
  const body = JSON.parse(bytes.toString());
  seen.posts.push({ path: req.url, body });
  const reply = req.url.endsWith('/Preview') ? shown(script, body) : verdict(script, body, seen);
  if (reply.status === 0) return req.socket.destroy();
  res.writeHead(reply.status, { 'Content-Type': 'application/json', 'Cache-Control': 'no-store' });
  res.end(JSON.stringify(reply.body ?? {}));
  return undefined;
}

function shown(script, body) {
  if (body.token !== TOKEN) return { status: 403, body: { title: 'Forbidden' } };
  const p = typeof script.preview === 'function' ? script.preview(body) : (script.preview ?? example());
  return 'status' in p ? p : { status: 200, body: p };
}

function verdict(script, body, seen) {
  const meaning = { [APPROVE]: 'approve', [DENY]: 'deny' }[body.code];
  if (!meaning) {
    seen.tries -= 1;
    return { status: 403, body: { code: 'decision.wrong_code', triesLeft: seen.tries } };
  }
  if (body.dryRun) return script.check?.(body) ?? { status: 200, body: { codeMeaning: meaning } };
  const given = script.decide?.(body, meaning);
  if (given) return given;
  const status = meaning === 'deny' ? 'Denied' : 'InProgress';
  return { status: 200, body: { signingRequestId: example().signingRequestId, decision: meaning, status } };
}
