// Renders docs/ to static pages under dist/manual/, so that an installation serves its own manual without internet access.
// SPDX-License-Identifier: Apache-2.0
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Marked } from 'marked';

const root = fileURLToPath(new URL('..', import.meta.url));
const read = (file) => readFileSync(root + file, 'utf8');
const escape = (text) => text.replace(/[&<>"]/g, (c) => `&#${c.charCodeAt(0)};`);

/** Returns the URL of a file of the repository. Files outside docs/ are under /manual/source/. */
function urlOf(file) {
  if (file === 'docs/README.md') return '/manual';
  if (file === 'docs/openapi.yaml') return '/Api/openapi.yaml';
  return `/manual/${file.startsWith('docs/') ? file.slice('docs/'.length) : `source/${file}`}`.replace(/\.md$/, '');
}

/** Returns a heading's anchor as GitHub derives it, so that the same links work in both places. */
const anchorOf = (heading) =>
  heading
    .replace(/\[([^\]]*)\]\([^)]*\)/g, '$1')
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_\- ]/gu, '')
    .replaceAll(' ', '-');

/** Renders the Markdown of 'file' to { title, html }, and adds the files that it links to to the set 'linked'. */
export function renderMarkdown(file, markdown, linked) {
  const anchors = new Map();
  let title = '';
  const resolve = (href) => {
    if (/^([a-z]+:|#)/i.test(href)) return href;
    const [path, fragment] = href.split('#');
    const target = posix.join(posix.dirname(file), path);
    if (target.startsWith('../') || !existsSync(root + target) || !statSync(root + target).isFile()) return null;
    linked.add(target);
    return urlOf(target) + (fragment ? `#${fragment}` : '');
  };
  const renderer = {
    heading({ tokens, depth, text }) {
      const anchor = anchorOf(text);
      const earlier = anchors.get(anchor) ?? 0;
      anchors.set(anchor, earlier + 1);
      title ||= text.replaceAll('`', '');
      return `<h${depth} id="${anchor}${earlier > 0 ? `-${earlier}` : ''}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
    },
    link({ href, tokens }) {
      const url = resolve(href);
      const text = this.parser.parseInline(tokens);
      return url ? `<a href="${escape(url)}">${text}</a>` : text;
    },
    image: ({ href, text }) => `<img src="${escape(resolve(href) ?? '')}" alt="${escape(text)}">`,
    // The manual has no markup of its own, so a placeholder such as <name> is text.
    html: ({ text }) => (text.startsWith('<!--') ? '' : escape(text)),
  };
  // Keyboard users must be able to scroll wide tables and code.
  const html = new Marked({ renderer }).parse(markdown).replace(/<(pre|table)>/g, '<$1 tabindex="0">');
  return { title, html };
}

const page = ({ title, html }) => `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escape(title)} · Countersign</title>
<link rel="icon" href="/countersign.svg">
<link rel="stylesheet" href="/manual/manual.css">
</head>
<body>
<header><a class="brand" href="/manual"><img src="/countersign.svg" alt="" width="28" height="28"> Countersign manual</a><a href="/">Open application</a></header>
<main>
${html}</main>
</body>
</html>
`;

/** Returns the manual as a map from file name to content. It has all pages of docs/, and the files that they link to. */
export function renderManual() {
  const output = new Map([['manual/manual.css', read('web/src/tokens.css') + read('web/src/manual.css')]]);
  const files = new Set(readdirSync(`${root}docs`, { recursive: true }).filter((name) => name.endsWith('.md')).map((name) => `docs/${name}`));
  // The loop also visits the files that rendering adds to the set.
  for (const file of files) {
    const name = file === 'docs/README.md' ? 'manual/index' : urlOf(file).slice(1);
    if (file.endsWith('.png')) output.set(name, readFileSync(root + file));
    else if (file.endsWith('.md')) output.set(`${name}.html`, page(renderMarkdown(file, read(file), files)));
    else if (name.startsWith('manual/')) output.set(`${name}.html`, page({ title: file, html: `<h1>${escape(file)}</h1>\n<pre tabindex="0"><code>${escape(read(file))}</code></pre>\n` }));
  }
  return output;
}

/** The Vite plugin that adds the manual to the build. */
export const manual = {
  name: 'manual',
  generateBundle() {
    for (const [fileName, source] of renderManual()) this.emitFile({ type: 'asset', fileName, source });
  },
};
