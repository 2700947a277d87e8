// Resolves the slugs in projects and signing policies to users and groups.
// SPDX-License-Identifier: Apache-2.0
import { Refusal, api, got, type Me } from '../client.ts';
import { userLabel } from '../user.ts';

export interface Named {
  slug: string;
  name: string;
  kind: 'person' | 'server' | 'group';
  /** The user is disabled and cannot be given new permissions. */
  gone?: boolean;
  members?: string[];
}

export interface Names {
  all: Named[];
  /** False if the list has only the users that the current user may see. */
  complete: boolean;
}

const orNone = <T>(none: T) => (cause: unknown) => {
  if (cause instanceof Refusal && cause.status === 403) return none;
  throw cause;
};

/** Returns the users and groups that the current user may see, sorted by name. */
export async function loadNames(me: Me): Promise<Names> {
  const params = { params: { path: { organizationId: me.organizationId } } };
  const [users, groups, policies] = await Promise.all([
    got(api.GET('/Api/v1/{organizationId}/Users', params)).then((a) => a.users, orNone(null)),
    got(api.GET('/Api/v1/{organizationId}/Groups', params)).then((a) => a.groups, orNone([])),
    got(api.GET('/Api/v1/{organizationId}/SigningPolicies', params)).then((a) => a.signingPolicies),
  ]);
  const all = new Map<string, Named>([[me.slug, { slug: me.slug, name: userLabel(me), kind: 'person' }]]);
  for (const p of policies.flatMap((policy) => policy.submitters)) all.set(p.slug, { slug: p.slug, name: userLabel(p), kind: p.isCi ? 'server' : 'person' });
  for (const u of users ?? []) all.set(u.slug, { slug: u.slug, name: userLabel(u), kind: u.isCi ? 'server' : 'person', gone: u.disabled });
  for (const g of groups) all.set(g.slug, { slug: g.slug, name: g.name, kind: 'group', members: g.members });
  return { all: [...all.values()].sort((a, b) => a.name.localeCompare(b.name)), complete: users !== null };
}

/** Returns the display name for a slug, or the slug if it is unknown. */
export const nameOf = (names: Names, slug: string): string => names.all.find((n) => n.slug === slug)?.name ?? slug;

/** Returns the number of distinct users behind these user and group slugs. */
export const heads = (names: Names, slugs: string[]): number => new Set(slugs.flatMap((slug) => names.all.find((n) => n.slug === slug)?.members ?? [slug])).size;
