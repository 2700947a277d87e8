// Maps paths to pages. To add a page, add a file in pages/ and a line here. lib/menu.ts defines the navigation.
// SPDX-License-Identifier: Apache-2.0
import type { Component } from 'svelte';
import type { Me } from './lib/client.ts';
import type { Place } from './lib/router.svelte.ts';

/** The props of every page. */
export interface PageProps {
  me: Me;
  place: Place;
}
/** The props of a page that needs no session. */
export interface GateProps {
  place: Place;
}

interface Entry {
  /** The path pattern, matched without regard to case. The page receives {name} as place.parts.name. */
  path: string;
  page?: () => Promise<{ default: Component<PageProps> }>;
  /** Set instead of 'page' for users who are not signed in. */
  gate?: () => Promise<{ default: Component<GateProps> }>;
  /** E-mails link to this page with a secret in the URL fragment. */
  mailed?: boolean;
}

const pages: Entry[] = [
  { path: '/', page: () => import('./pages/Home.svelte') },
  { path: '/requests', page: () => import('./pages/Requests.svelte') },
  { path: '/new', page: () => import('./pages/NewRequest.svelte') },
  { path: '/verify', page: () => import('./pages/Verify.svelte') },
  { path: '/profile', page: () => import('./pages/Profile.svelte') },
  { path: '/projects', page: () => import('./pages/Projects.svelte') },
  { path: '/projects/{project}', page: () => import('./pages/Project.svelte') },
  { path: '/projects/{project}/policies/{policy}', page: () => import('./pages/Policy.svelte') },
  { path: '/projects/{project}/configurations/{configuration}', page: () => import('./pages/Configuration.svelte') },
  { path: '/certificates', page: () => import('./pages/Certificates.svelte') },
  { path: '/certificates/{certificate}', page: () => import('./pages/Certificate.svelte') },
  { path: '/certificates/{certificate}/renew', page: () => import('./pages/RenewCertificate.svelte') },
  { path: '/certificates/new/{method}', page: () => import('./pages/NewCertificate.svelte') },
  { path: '/certificates/keys/{key}', page: () => import('./pages/PendingKey.svelte') },
  // E-mails also link to this path.
  { path: '/stop/key/{certificate}', page: () => import('./pages/Stop.svelte') },
  { path: '/stop/policy/{project}/{policy}', page: () => import('./pages/Stop.svelte') },
  { path: '/stop/project/{project}', page: () => import('./pages/Stop.svelte') },
  { path: '/stop/organization', page: () => import('./pages/Stop.svelte') },
  { path: '/stop/token/{user}/{token}', page: () => import('./pages/Stop.svelte') },
  { path: '/people', page: () => import('./pages/People.svelte') },
  { path: '/organization', page: () => import('./pages/Organization.svelte') },
  { path: '/settings', page: () => import('./pages/Organization.svelte') },
  { path: '/organizations', page: () => import('./pages/Organizations.svelte') },
  { path: '/activity', page: () => import('./pages/Activity.svelte') },
  { path: '/web/{organizationId}/signingrequests/{requestId}', page: () => import('./pages/Request.svelte'), mailed: true },
  { path: '/account', gate: () => import('./pages/FollowLink.svelte'), mailed: true },
  { path: '/setup', gate: () => import('./pages/Setup.svelte'), mailed: true },
  { path: '/register', gate: () => import('./pages/Register.svelte') },
  { path: '/switch', gate: () => import('./pages/SwitchOrganization.svelte') },
  { path: '/switch/{organizationId}', gate: () => import('./pages/SwitchOrganization.svelte') },
  { path: '/signin', gate: () => import('./pages/CommandLine.svelte') },
];
const missing: Entry = { path: '', page: () => import('./pages/Missing.svelte') };

export interface Found extends Entry {
  parts: Record<string, string>;
  known: boolean;
}

/** Returns the page for a URL path. */
export function find(address: string): Found {
  const is = address.replace(/(.)\/+$/, '$1').split('/');
  for (const one of pages) {
    const parts: Record<string, string> = {};
    const wanted = one.path.split('/');
    const fits = wanted.length === is.length && wanted.every((part, i) => {
      if (part.startsWith('{')) parts[part.slice(1, -1)] = is[i] ?? '';
      return part.startsWith('{') || part === is[i]?.toLowerCase();
    });
    if (fits) return { ...one, parts, known: true };
  }
  return { ...missing, parts: {}, known: false };
}
