// Remembers the organizations that a user has signed in to in this browser, and tells other tabs about a switch. The gateway
// lists a user's organizations only for a confirmed e-mail address.
// SPDX-License-Identifier: Apache-2.0
import type { Me, Schemas } from './client.ts';

export type Membership = Schemas['Memberships']['organizations'][number];

const storageKey = (me: Me) => `organizations:${(me.email ?? me.userId).toLowerCase()}`;

/** Returns the organizations that this user's e-mail address has signed in to in this browser. */
export function rememberedOrganizations(me: Me): Membership[] {
  try {
    return JSON.parse(localStorage.getItem(storageKey(me)) ?? '[]') as Membership[];
  } catch {
    return [];
  }
}

/** Adds the user's current organization to that list. */
export function rememberOrganization(me: Me): void {
  const others = rememberedOrganizations(me).filter((o) => o.organizationId !== me.organizationId);
  try {
    localStorage.setItem(storageKey(me), JSON.stringify([...others, { organizationId: me.organizationId, organizationName: me.organizationName }]));
  } catch {
    // The browser blocks storage, so only the gateway's list is shown.
  }
}

// All tabs share one session cookie, so a switch applies to all of them.
const switches = new BroadcastChannel('organization');
/** Notifies the other tabs that the session now belongs to another organization. */
export const announceSwitch = (): void => switches.postMessage('switched');
/** Calls 'listener' when another tab has switched the organization. */
export const onSwitch = (listener: () => void): void => switches.addEventListener('message', listener);
