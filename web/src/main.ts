// Starts the application.
// SPDX-License-Identifier: Apache-2.0
import { mount } from 'svelte';
import './tokens.css';
import './app.css';
import './certificates.css';
import './dashboard.css';
import './people.css';
import './protection.css';
import './organizations.css';
import './activity.css';
import './projects.css';
import './setup.css';
import Shell from './Shell.svelte';
import { start } from './lib/router.svelte.ts';
import { language } from './texts/index.ts';

document.documentElement.lang = language;
const target = document.getElementById('app');
if (target) mount(Shell, { target });
start();
