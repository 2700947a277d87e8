// Defines the test and release signing policies that the form for a new project offers.
// SPDX-License-Identifier: Apache-2.0
import { t } from '../../texts/index.ts';
import type { Schemas } from '../client.ts';
import { NEW_POLICY_ASSURANCE, type Assurance } from './policy.ts';

export interface Starter {
  purpose: 'test' | 'release';
  wanted: boolean;
  created: boolean;
  certificate: string;
  submitters: string[];
  approvers: string[];
  assurance: Assurance;
}

/** Returns both policies, with 'submitter' as their submitter. A certificate is preselected if it is the only one for its purpose. */
export const newStarters = (certificates: Schemas['SigningCertificate'][], submitter: string): Starter[] =>
  (['test', 'release'] as const).map((purpose) => {
    const suitable = certificates.filter((c) => c.purpose === purpose && !c.details?.problem);
    const certificate = suitable.length === 1 ? (suitable[0]?.slug ?? '') : '';
    return { purpose, wanted: false, created: false, certificate, submitters: [submitter], approvers: [], assurance: NEW_POLICY_ASSURANCE };
  });

/** Returns the body of the API call that creates the policy in a project. */
export const starterBody = (project: string, { purpose, certificate, submitters, approvers, assurance }: Starter) => ({
  project,
  slug: `${purpose}-signing`,
  name: t.projects.starter[purpose].name,
  certificate,
  submitters,
  ...(purpose === 'release' ? { quorum: 1, approvers, assurance } : { quorum: 0 }),
});
