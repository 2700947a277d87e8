// Converts a signing policy to form values and to readable text.
// SPDX-License-Identifier: Apache-2.0
import { t } from '../../texts/index.ts';
import type { Schemas } from '../client.ts';
import { duration, list } from '../format.ts';
import { fieldName, type Line } from './lines.ts';
import { heads, nameOf, type Names } from './names.ts';

export type Policy = Schemas['SigningPolicy'];
export type Assurance = NonNullable<Policy['assurance']>;

export interface PolicyForm {
  name: string;
  certificate: string;
  submitters: string[];
  trustedBuilds: string[];
  buildSystems: string[];
  approvers: string[];
  quorum: number;
  assurance: Assurance;
  approvalTime: string;
  signingTime: string;
  retentionDays: number;
  signaturesPerHour: number;
  hashes: boolean;
  revokesOlder: boolean;
}

/** New policies in the browser let signed-in approvers approve without a code. The API's default is the e-mail code. */
export const NEW_POLICY_ASSURANCE: Assurance = 'session';

/** Returns the form values of a policy, with defaults for missing fields. */
export const policyForm = (p: Partial<Policy>): PolicyForm => ({
  name: p.name ?? '',
  certificate: p.certificate ?? '',
  submitters: p.submitters ?? [],
  trustedBuilds: p.trustedBuilds ?? [],
  buildSystems: p.buildSystems ?? [],
  approvers: p.approvers ?? [],
  quorum: p.quorum ?? 1,
  assurance: p.assurance ?? 'email-token',
  approvalTime: p.approvalTime ?? '24h',
  signingTime: p.signingTime ?? '24h',
  retentionDays: p.retentionDays ?? 0,
  signaturesPerHour: p.signaturesPerHour ?? 0,
  hashes: p.hashes ?? false,
  revokesOlder: p.revokesOlder ?? false,
});

const SECONDS: Record<string, number> = { s: 1, m: 60, h: 3600, d: 86_400 };
/** Spells out a duration: "24h" -> "24 hours". */
export function spoken(time: string): string {
  const [, n, unit] = /^(\d+)([smhd])$/.exec(time) ?? [];
  return n && unit ? duration(Number(n) * (SECONDS[unit] ?? 0)) : time;
}

/** Returns one labeled line of text for each field of the form. */
export function policyLines(p: PolicyForm, names: Names, certificates: { slug: string; name: string }[]): Line[] {
  const people = (slugs: string[]) => list(slugs.map((slug) => nameOf(names, slug)));
  const yes = (is: boolean) => (is ? t.setup.yes : t.setup.no);
  const texts: Record<keyof PolicyForm, string> = {
    name: p.name,
    certificate: certificates.find((c) => c.slug === p.certificate)?.name ?? p.certificate,
    submitters: people(p.submitters),
    trustedBuilds: p.trustedBuilds.join('; '),
    buildSystems: people(p.buildSystems),
    approvers: people(p.approvers),
    quorum: t.setup.policy.of(p.quorum, heads(names, p.approvers)),
    assurance: p.quorum === 0 ? '' : (t.setup.policy.assurances[p.assurance]?.[0] ?? p.assurance),
    approvalTime: spoken(p.approvalTime),
    signingTime: spoken(p.signingTime),
    retentionDays: p.retentionDays > 0 ? t.setup.policy.days(p.retentionDays) : t.setup.policy.asOrganization,
    signaturesPerHour: p.signaturesPerHour > 0 ? String(p.signaturesPerHour) : t.setup.policy.noLimit,
    hashes: yes(p.hashes),
    revokesOlder: yes(p.revokesOlder),
  };
  return Object.entries(texts).map(([field, text]) => ({ name: fieldName(field), text }));
}

/** Describes the required approvals: "Requires 1 approval from Alice or Bob." A group name stands for several users. */
export function approvalsInWords(quorum: number, names: string[], people = names.length): string {
  if (quorum === 0) return t.setup.policy.nobodyAsked;
  if (people === 0) return t.setup.policy.nobodyMay;
  return t.setup.policy.haveToApprove(quorum, list(names, quorum < people ? 'disjunction' : 'conjunction'));
}
