// Loads the organization's users and groups, and finds where they are referenced.
// SPDX-License-Identifier: Apache-2.0
import { api, got, type Me, type Policy, type Project, type Schemas, type Token } from '../../lib/client.ts';
import { seesProjects } from '../../lib/may.ts';
import { slugOf } from '../../lib/slug.ts';

export type User = Schemas['User'];
export type Group = Schemas['Group'];

export interface Directory {
  users: User[];
  groups: Group[];
  tokens: Token[];
  /** Null if the current user may not see them. */
  policies: Policy[] | null;
  projects: Project[] | null;
}

/** Loads users, groups and API tokens, and also policies and projects if the user may see them all. */
export async function readDirectory(me: Me): Promise<Directory> {
  const params = { params: { path: { organizationId: me.organizationId } } };
  const sees = seesProjects(me);
  const [users, groups, tokens, policies, projects] = await Promise.all([
    got(api.GET('/Api/v1/{organizationId}/Users', params)),
    got(api.GET('/Api/v1/{organizationId}/Groups', params)),
    got(api.GET('/Api/v1/{organizationId}/Tokens', params)),
    sees ? got(api.GET('/Api/v1/{organizationId}/SigningPolicies', params)) : null,
    sees ? got(api.GET('/Api/v1/{organizationId}/Projects', params)) : null,
  ]);
  return { users: users.users, groups: groups.groups, tokens: tokens.tokens, policies: policies?.signingPolicies ?? null, projects: projects?.projects ?? null };
}

/** Returns the user's name, or the slug if the name is empty. */
export const nameOf = (user: Pick<User, 'name' | 'slug'>): string => user.name || user.slug;
/** Returns the name of the user or group with this slug, or the slug if there is none. */
export const named = (all: Directory, slug: string): string => all.users.find((u) => u.slug === slug)?.name || all.groups.find((g) => g.slug === slug)?.name || slug;

/** Returns whether the API token is neither revoked nor expired. */
export const works = (token: Token): boolean => !token.revoked && !(token.expiresAt && new Date(token.expiresAt) < new Date());
/** Returns the user's valid API tokens. */
export const tokensOf = (all: Directory, user: User): Token[] => all.tokens.filter((one) => one.userId === user.userId && works(one));

/** Projects and policies as configured, with the slugs of users and groups. */
export interface Written {
  projects: Schemas['Project'][];
  policies: Schemas['SigningPolicy'][];
}

const AT_ONCE = 4;
async function each<T, R>(all: T[], ask: (one: T) => Promise<R>): Promise<R[]> {
  const answers: R[] = [];
  for (let i = 0; i < all.length; i += AT_ONCE) answers.push(...(await Promise.all(all.slice(i, i + AT_ONCE).map(ask))));
  return answers;
}

/** Loads each project and policy. The lists show only the effective users, not the slugs that grant access. */
export async function readWritten(me: Me, all: Directory): Promise<Written | null> {
  if (all.projects === null || all.policies === null) return null;
  const path = (entityId: string) => ({ params: { path: { organizationId: me.organizationId, entityId } } });
  const projects = await each(all.projects, (p) => got(api.GET('/Api/v1/{organizationId}/Projects/{entityId}', path(p.projectId))));
  const policies = await each(all.policies, (p) => got(api.GET('/Api/v1/{organizationId}/SigningPolicies/{entityId}', path(p.signingPolicyId))));
  return { projects, policies };
}

export interface Place {
  /** The URL of its page. */
  to: string;
  policy: string;
  project: string;
}
const placeOf = (all: Directory, p: Policy): Place => ({
  to: `/projects/${p.projectSlug}/policies/${p.signingPolicySlug}`,
  policy: p.signingPolicyName,
  project: all.projects?.find((one) => one.projectSlug === p.projectSlug)?.projectName ?? p.projectSlug,
});
const placeOfProject = (p: Schemas['Project']): Place => ({ to: `/projects/${p.slug}`, policy: '', project: p.name });

export interface Stuck extends Place {
  left: number;
  needed: number;
}

/** Everything that refers to a user, and is affected if the user is disabled. */
export interface Standing {
  approves: Place[];
  /** The policies that would have too few approvers without this user. */
  stuck: Stuck[];
  sends: Place[];
  reads: Place[];
  configures: Place[];
  groups: Group[];
  answersFor: User[];
  tokens: Token[];
}

/** Collects the user's permissions, groups, CI users and API tokens. */
export function standingOf(all: Directory, written: Written | null, user: User): Standing {
  const policies = all.policies ?? [];
  const off = new Set(all.users.filter((u) => u.disabled).map((u) => u.userId));
  const groups = all.groups.filter((g) => g.members.includes(user.slug));
  const names = new Set([user.slug, ...groups.map((g) => g.slug)]);
  const approves = policies.filter((p) => p.approvers.some((a) => a.userId === user.userId));
  const among = (list: string[]) => list.some((slug) => names.has(slug));
  return {
    approves: approves.map((p) => placeOf(all, p)),
    stuck: approves
      .map((p) => ({ ...placeOf(all, p), left: p.approvers.filter((a) => a.userId !== user.userId && !off.has(a.userId)).length, needed: p.quorum }))
      .filter((p) => p.left < p.needed),
    sends: policies.filter((p) => p.submitters.some((s) => s.userId === user.userId)).map((p) => placeOf(all, p)),
    reads: (written?.projects ?? []).filter((p) => among(p.readers)).map(placeOfProject),
    configures: (written?.projects ?? []).filter((p) => among(p.configurators)).map(placeOfProject),
    groups,
    answersFor: all.users.filter((u) => u.isCi && u.responsible === user.slug && !u.disabled),
    tokens: tokensOf(all, user),
  };
}

/** Returns the policies and projects that name a group. The group cannot be deleted while they do. */
export function placesOf(all: Directory, written: Written, group: Group): Omit<Standing, 'stuck' | 'groups' | 'answersFor' | 'tokens'> {
  const policies = (of: (p: Schemas['SigningPolicy']) => string[]) =>
    written.policies.filter((p) => of(p).includes(group.slug)).map((p): Place => ({ to: `/projects/${p.project}/policies/${p.slug}`, policy: p.name, project: all.projects?.find((one) => one.projectSlug === p.project)?.projectName ?? p.project }));
  const projects = (of: (p: Schemas['Project']) => string[]) => written.projects.filter((p) => of(p).includes(group.slug)).map(placeOfProject);
  return { approves: policies((p) => p.approvers), sends: policies((p) => p.submitters), reads: projects((p) => p.readers), configures: projects((p) => p.configurators) };
}

/** Proposes an unused slug: "Jörg van der Berg" -> "joerg", then "joerg.van", "joerg.van.der" and so on, then with a number. A name
 * without Latin letters gets none. */
export function proposeSlug(name: string, taken: Iterable<string>, whole = false): string {
  const words = slugOf(name)
    .split(/[^a-z0-9]+/)
    .filter((word) => word !== '');
  const known = new Set(taken);
  const sure = (slug: string) => slug.slice(0, 90);
  const tries = whole ? [words.join('-')] : words.map((_, i) => words.slice(0, i + 1).join('.'));
  const free = tries.map(sure).find((slug) => slug !== '' && !known.has(slug));
  if (free !== undefined) return free;
  const last = sure(tries.at(-1) ?? '');
  if (last === '') return '';
  let n = 2;
  while (known.has(`${last}-${n}`)) n++;
  return `${last}-${n}`;
}
