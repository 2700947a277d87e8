// Describes what can be frozen, what a freeze affects, and which page shows it.
// SPDX-License-Identifier: Apache-2.0
import { api, got, type Me, type Policy, type Project, type Schemas } from './client.ts';
import { seesStops } from './may.ts';

export type Freeze = Schemas['Freeze'];
export type Frozen = Schemas['Frozen'];
export type Kind = Freeze['kind'];
type Certificate = Schemas['SigningCertificate'];

/** Returns the path of a freeze page. 'target' is as in the API: empty for the organization, PROJECT/POLICY, or USER/NAME. */
export const stopPage = (kind: Kind, target = ''): string => `/stop/${kind}${target && `/${target}`}`;

/** Returns the page of the freeze that blocks a policy or its request. Returns '' for an API token, because only administrators
 * know which one it is. */
export function stopPageOf(frozen: Frozen, of: { projectSlug?: string; signingPolicySlug?: string; certificate?: { slug: string } }): string {
  const targets: Record<Kind, string | undefined> = {
    key: of.certificate?.slug,
    policy: of.projectSlug && of.signingPolicySlug && `${of.projectSlug}/${of.signingPolicySlug}`,
    project: of.projectSlug,
    organization: '',
    token: undefined,
  };
  const target = targets[frozen.kind];
  return target === undefined ? '' : stopPage(frozen.kind, target);
}

/** Returns all active freezes, or none if the user may not list them. */
export async function loadStops(me: Me): Promise<Freeze[]> {
  if (!seesStops(me)) return [];
  return (await got(api.GET('/Api/v1/{organizationId}/Freezes', { params: { path: { organizationId: me.organizationId } } }))).freezes.filter((f) => f.frozen);
}

/** The administrator signatures that lifting a freeze needs, and the number of administrators who could give them. */
export interface ThawRequirement {
  signatures: number;
  enrolled: number;
}
/** Returns what lifting a freeze of this target would require. Returns null if the gateway does not report it, because that must
 * never prevent a freeze. */
export async function loadThawRequirement(me: Me, kind: Kind, target: string): Promise<ThawRequirement | null> {
  if (!seesStops(me)) return null;
  const params = { path: { organizationId: me.organizationId }, query: { kind, target } };
  const answer = await got(api.GET('/Api/v1/{organizationId}/Freezes', { params })).catch(() => null);
  return answer?.signaturesToThaw === undefined ? null : { signatures: answer.signaturesToThaw, enrolled: answer.enrolledAdministrators ?? 0 };
}

/** Returns the freeze of this kind and target, if any. */
export const stopOf = (all: Freeze[], kind: Kind, target = ''): Freeze | undefined => all.find((f) => f.kind === kind && (kind === 'organization' || f.name === target));

/** Returns the certificates that share this certificate's key. They are frozen together, and the gateway names only one of them. */
export const sameKey = (certificates: Certificate[], slug: string): Certificate[] => {
  const one = certificates.find((c) => c.slug === slug);
  return one ? certificates.filter((c) => c.key === one.key && (c.pool ?? '') === (one.pool ?? '')) : [];
};
/** Returns the freeze on a certificate's key, under any of the key's certificates. */
export const stopOfKey = (all: Freeze[], certificates: Certificate[], slug: string): Freeze | undefined =>
  [slug, ...sameKey(certificates, slug).map((c) => c.slug)].map((name) => stopOf(all, 'key', name)).find(Boolean);

/** The entities that the current user may see. */
export interface World {
  projects: Project[];
  policies: Policy[];
  certificates: Certificate[];
  stops: Freeze[];
}

export interface Subject {
  kind: Kind;
  target: string;
  /** The display name. */
  name: string;
  /** The signing policies that the freeze blocks. */
  stops: Policy[];
  goesOn: Policy[];
  /** Selects the affected requests, in the API and in the list's URL. */
  filter: { projectSlug?: string; signingPolicySlug?: string; certificateSlug?: string; submitter?: string };
  /** Who froze it and why, or null if it is not frozen. */
  frozen: Pick<Frozen, 'by' | 'reason'> | null;
  /** The full freeze record, for users who may list freezes. */
  freeze: Freeze | null;
  /** A broader freeze that keeps blocking all of it even if this freeze is lifted. */
  wider: { by: string; reason: string; page: string } | null;
}
const WIDER: Record<Kind, Kind[]> = { key: ['organization'], policy: ['organization', 'project', 'key'], project: ['organization'], organization: [], token: ['organization'] };

/** Describes the target of a freeze. Returns null if it does not exist or the user may not see it. */
export function subjectOf(kind: Kind, target: string, { projects, policies, certificates, stops }: World): Subject | null {
  const [first = '', second = ''] = target.split('/');
  const keys = [first, ...sameKey(certificates, first).map((c) => c.slug)];
  const sender = policies.flatMap((p) => p.submitters).find((s) => s.slug === first);
  const uses: Record<Kind, (p: Policy) => boolean> = {
    key: (p) => keys.includes(p.certificate?.slug ?? ''),
    policy: (p) => p.projectSlug === first && p.signingPolicySlug === second,
    project: (p) => p.projectSlug === first,
    organization: () => true,
    token: (p) => p.submitters.some((s) => s.slug === first),
  };
  const under = policies.filter(uses[kind]);
  const names: Record<Kind, string | undefined> = {
    key: certificates.find((c) => c.slug === first)?.name ?? under[0]?.certificate?.name,
    policy: under[0]?.signingPolicyName,
    project: projects.find((p) => p.projectSlug === first)?.projectName,
    organization: '',
    token: sender ? `${second} (${sender.name}, ${first})` : target,
  };
  const name = names[kind];
  if (name === undefined) return null;

  const filters: Record<Kind, Subject['filter']> = {
    key: { certificateSlug: first },
    policy: { projectSlug: first, signingPolicySlug: second },
    project: { projectSlug: first },
    organization: {},
    token: { submitter: first },
  };
  const freeze = (kind === 'key' ? stopOfKey(stops, certificates, first) : stopOf(stops, kind, target)) ?? null;
  // A user who sees freezes only through their own policies sees the broadest one.
  const read = under[0]?.frozen;
  const ofPolicy = kind === 'policy' ? (stopOf(stops, 'project', first) ?? stopOfKey(stops, certificates, under[0]?.certificate?.slug ?? '')) : undefined;
  const above = kind === 'organization' ? undefined : (stopOf(stops, 'organization') ?? ofPolicy ?? (read && WIDER[kind].includes(read.kind) ? read : undefined));
  return {
    kind,
    target,
    name,
    stops: under,
    goesOn: policies.filter((p) => !under.includes(p)),
    filter: filters[kind],
    frozen: freeze ?? (read?.kind === kind ? read : null),
    freeze,
    wider: above ? { by: above.by, reason: above.reason, page: stopPageOf(above, under[0] ?? {}) } : null,
  };
}

/** The status filter for unfinished requests. */
export const IN_FLIGHT = 'WaitingForApproval,InProgress';
/** Returns the URL of the request list with this filter and status. */
export const listOf = (filter: Subject['filter'], status: string): string => `/requests?${new URLSearchParams({ ...filter, status })}`;
