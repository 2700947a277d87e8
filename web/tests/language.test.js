// Tests the completions and templates of the artifact configuration editor against the current schema and documentation.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { elements, examples } from '../language.js';

const read = (path) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');
const [xsd, guide] = [read('lib/config/artifact.xsd'), read('docs/reference/artifact-configuration.md')];
const all = new Map(elements(xsd, guide).map((e) => [e.name, e]));

test('offers what may stand in an element, and nothing that cannot be signed yet', () => {
  assert.deepEqual(all.get('artifact-configuration').children, ['parameters', 'pe-file', 'powershell-file', 'windows-script-file', 'msi-file', 'cab-file', 'catalog-file', 'appx-file', 'msix-file', 'zip-file', 'directory']);
  assert.ok(all.get('zip-file').children.includes('directory-set'));
  assert.ok(all.get('pe-file').attributes.some((a) => a.name === 'product-version'));
  assert.deepEqual(all.get('authenticode-sign').attributes.find((a) => a.name === 'hash-algorithm').values, ['sha256', 'sha384', 'sha512']);
  for (const later of ['rpm-file', 'jar-sign', 'xml-file-set']) assert.ok(!all.has(later), later);
  assert.ok(!all.get('authenticode-sign').attributes.some((a) => a.name === 'page-hashes'));
  for (const element of all.values()) for (const child of element.children) assert.ok(all.has(child), `${child} in ${element.name}`);
});

test('every example is made of what is offered', () => {
  const found = examples(guide);
  assert.ok(found.length >= 5);
  for (const { title, xml } of found) for (const [, name] of xml.matchAll(/<([a-z-]+)/g)) assert.ok(all.has(name), `${name} in "${title}"`);
});
