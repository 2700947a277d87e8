// Tests the static pages of the manual, and the application's links to them.
// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { renderManual, renderMarkdown } from '../manual.js';

const files = renderManual();

function resolves(url) {
  const [path, anchor] = url.replace(/^\/manual\/?$/, '/manual/index').slice(1).split('#');
  const content = files.get(path) ?? files.get(`${path}.html`);
  return content !== undefined && (!anchor || content.includes(` id="${anchor}"`));
}

test('all links in the manual lead to a page and a heading', () => {
  const links = [...files].filter(([name]) => name.endsWith('.html')).flatMap(([name, html]) => [...html.matchAll(/(?:href|src)="(\/manual[^"]*|#[^"]*)"/g)].map(([, url]) => (url.startsWith('#') ? `/${name}${url}` : url)));
  assert.ok(links.length > 300, `only ${links.length} links`);
  assert.deepEqual(links.filter((url) => !resolves(url)), []);
});

test("the application's links lead to the manual", () => {
  const source = new URL('../src/', import.meta.url);
  const code = readdirSync(source, { recursive: true }).filter((name) => /\.(svelte|ts)$/.test(name)).map((name) => readFileSync(new URL(name, source), 'utf8')).join('\n');
  const pages = [...code.matchAll(/\bmanual\('([^']*)'\)/g)].map(([, page]) => `/manual/${page}`);
  assert.ok(pages.length > 0);
  assert.deepEqual(pages.filter((url) => !resolves(url)), []);
});

test('markup in a page stays text', () => {
  assert.equal(renderMarkdown('docs/a.md', 'Use <name> here', new Set()).html, '<p>Use &#60;name&#62; here</p>\n');
});
