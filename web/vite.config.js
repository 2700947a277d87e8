// How the page is built: static files with hashed names, nothing inline, nothing from elsewhere.
// SPDX-License-Identifier: Apache-2.0
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { svelte } from '@sveltejs/vite-plugin-svelte';
import { defineConfig } from 'vite';
import { formats } from './formats.js';
import { language } from './language.js';
import { manual } from './manual.js';

/** Each file once more, compressed: the gateway hands that out to whoever takes it. */
const compressed = {
  name: 'compressed',
  writeBundle({ dir }) {
    for (const name of readdirSync(dir, { recursive: true }).filter((name) => /\.(js|css|html|svg)$/.test(name))) writeFileSync(`${join(dir, name)}.gz`, gzipSync(readFileSync(join(dir, name)), { level: 9 }));
  },
};

export default defineConfig({
  plugins: [svelte(), formats, language, manual, compressed],
  build: {
    outDir: 'dist',
    assetsDir: 'assets',
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    target: 'es2022',
    rollupOptions: { input: { app: 'app.html', decide: 'decide.html' } },
  },
});
