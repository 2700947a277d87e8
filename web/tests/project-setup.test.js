// Tests the CI snippets and the conversion of trusted build rules.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { VALUE_PATTERN, formatRule, parseRule, systemOfRule } from '../src/lib/setup/build-rules.js';
import { snippets } from '../src/lib/setup/snippets.js';

const target = { url: "https://sign.example/a'b $(echo c) `d` \"e\" \\ %f% \u2019", organizationId: '5d0c0000-0000-4000-8000-000000000001', project: '1.10', policy: '-no' };

test('every snippet names the gateway, the organization, the project and the policy', () => {
  for (const [client, generate] of Object.entries(snippets)) {
    const text = generate({ ...target, url: 'https://sign.example' });
    for (const value of ['https://sign.example', target.organizationId, target.project, target.policy]) assert.ok(text.includes(value), `${client}: ${value}`);
  }
});

test('the shell passes special characters to the command unchanged', () => {
  const script = `mkdir() { :; }; countersign() { printf '%s\\n' "$@"; }\n${snippets.shell(target)}`;
  const words = execFileSync('sh', ['-c', script], { env: { PATH: process.env.PATH, ARTIFACT: 'out/my app.exe' }, encoding: 'utf8' }).trimEnd().split('\n');
  assert.deepEqual(words, ['submit', 'out/my app.exe', `--url=${target.url}`, `--organization-id=${target.organizationId}`, '--project=1.10', '--policy=-no', '-o', 'signed/my app.exe']);
});

test('quotes values for PowerShell, YAML, Groovy and Kotlin', () => {
  const short = { ...target, url: "https://x/'$a%\\\u2019" };
  assert.ok(snippets.powershell(short).includes("-ApiUrl 'https://x/''$a%\\\u2019\u2019'"));
  assert.ok(snippets.gitlab(short).includes('COUNTERSIGN_URL: "https://x/\'$$a%\\\\\u2019"'));
  assert.ok(snippets.azure(short).includes('COUNTERSIGN_PROJECT: "1.10"'));
  assert.ok(snippets.jenkins(short).includes("COUNTERSIGN_URL = 'https://x/\\'$a%\\\\\u2019'"));
  assert.ok(snippets.teamcity(short).includes('"https://x/\'\\$a%%\\\\\u2019"'));
});

test('a job with an identity token needs no secret', () => {
  assert.match(snippets.github(target), /secrets\.COUNTERSIGN_TOKEN/);
  assert.doesNotMatch(snippets.github({ ...target, identityToken: true }), /secrets\./);
  assert.match(snippets.github({ ...target, identityToken: true }), /id-token: write/);
  assert.match(snippets.gitlab({ ...target, url: 'https://sign.example', identityToken: true }), /aud: "https:\/\/sign\.example"/);
});

test('a trusted build rule survives the form unchanged', () => {
  const rule = 'user=ci issuer=https://gitlab.com repository=acme/* repository-id=7 tag=v=* environment="my branch=x" event=push,web workflow=.gitlab-ci.yml protected=true';
  assert.equal(parseRule(rule).environment, 'my branch=x');
  assert.equal(parseRule(rule).branch, '');
  assert.equal(formatRule(parseRule(rule)), rule);
  assert.equal(formatRule({ ...parseRule(''), branch: ' main ', event: 'push, web' }), 'branch=main event=push,web');
  assert.deepEqual([rule, 'issuer=https://git.example/_services/token'].map(systemOfRule), ['gitlab', 'github']);
});

test('a field rejects text that would add a condition to its rule', () => {
  const pattern = new RegExp(`^(?:${VALUE_PATTERN})$`, 'v');
  assert.ok(pattern.test('two words'));
  assert.ok(!pattern.test('a" event="trigger'));
});
