// What can be stopped, what would stand still then, and the page that says so.
// SPDX-License-Identifier: Apache-2.0
import { api, got, type Me, type Policy, type Project, type Schemas } from './client.ts';
import { seesStops } from './may.ts';

export type Freeze = Schemas['Freeze'];
export type Frozen = Schemas['Frozen'];
export type Kind = Freeze['kind'];
type Certificate = Schemas['SigningCertificate'];

/** 'target' as the API has it: nothing for the organisation, PROJECT/POLICY, USER/NAME. */
export const stopPage = (kind: Kind, target = ''): string => `/stop/${kind}${target && `/${target}`}`;

/** Of what holds a signing policy or a request of it; '' of a token: only administrators know which one it is. */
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

/** All that is stopped now, for those who are told. */
export async function loadStops(me: Me): Promise<Freeze[]> {
  if (!seesStops(me)) return [];
  return (await got(api.GET('/Api/v1/{organizationId}/Freezes', { params: { path: { organizationId: me.organizationId } } }))).freezes.filter((f) => f.frozen);
}
export const stopOf = (all: Freeze[], kind: Kind, target = ''): Freeze | undefined => all.find((f) => f.kind === kind && (kind === 'organization' || f.name === target));

/** Certificates of the same key are stopped together, and the gateway names one of them. */
export const sameKey = (certificates: Certificate[], slug: string): Certificate[] => {
  const one = certificates.find((c) => c.slug === slug);
  return one ? certificates.filter((c) => c.key === one.key && (c.pool ?? '') === (one.pool ?? '')) : [];
};
export const stopOfKey = (all: Freeze[], certificates: Certificate[], slug: string): Freeze | undefined =>
  [slug, ...sameKey(certificates, slug).map((c) => c.slug)].map((name) => stopOf(all, 'key', name)).find(Boolean);

/** What there is, as far as the reader may see it. */
export interface World {
  projects: Project[];
  policies: Policy[];
  certificates: Certificate[];
  stops: Freeze[];
}

export interface Subject {
  kind: Kind;
  target: string;
  /** As people call it. */
  name: string;
  /** Under these nothing is signed then. */
  stops: Policy[];
  goesOn: Policy[];
  /** Of its requests, as the API and the list's address have it. */
  filter: { projectSlug?: string; signingPolicySlug?: string; certificateSlug?: string; submitter?: string };
  /** Who stopped it and why; null: it is not stopped. */
  frozen: Pick<Frozen, 'by' | 'reason'> | null;
  /** The same, for those who are told all of it. */
  freeze: Freeze | null;
  /** Something else that holds all of it: it does not go on while that is stopped. */
  wider: { by: string; reason: string; page: string } | null;
}
const WIDER: Record<Kind, Kind[]> = { key: ['organization'], policy: ['organization', 'project', 'key'], project: ['organization'], organization: [], token: ['organization'] };

/** Null: there is no such thing, or it is not for these eyes. */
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
  // What only reads in its own policies that they are stopped, reads the widest cause.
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

/** What is not finished yet. */
export const IN_FLIGHT = 'WaitingForApproval,InProgress';
export const listOf = (filter: Subject['filter'], status: string): string => `/requests?${new URLSearchParams({ ...filter, status })}`;
