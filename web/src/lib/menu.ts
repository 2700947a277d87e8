// Defines the entries of the main menu, and which users get each.
// SPDX-License-Identifier: Apache-2.0
import { t } from '../texts/index.ts';
import type { Me } from './client.ts';
import type { IconName } from './icons.ts';
import { seesConfiguration, seesPeople } from './may.ts';

interface MenuEntry {
  to: string;
  icon: IconName;
  text: string;
  /** Whether the user can open the page. Without it, all users can. */
  allows?: (me: Me) => boolean;
}

const entries: MenuEntry[] = [
  { to: '/', icon: 'home', text: t.frame.home },
  { to: '/requests', icon: 'requests', text: t.frame.requests },
  { to: '/projects', icon: 'project', text: t.setup.projects },
  { to: '/certificates', icon: 'certificate', text: t.setup.certificates, allows: seesConfiguration },
  { to: '/verify', icon: 'checked', text: t.organizations.frame.verify },
  { to: '/people', icon: 'people', text: t.people.title, allows: seesPeople },
  { to: '/activity', icon: 'activity', text: t.people.activity, allows: seesConfiguration },
  { to: '/settings', icon: 'settings', text: t.organizations.frame.settings, allows: seesConfiguration },
];

/** Returns the menu entries that the user can open. */
export const menuOf = (me: Me): MenuEntry[] => entries.filter((entry) => entry.allows?.(me) ?? true);
