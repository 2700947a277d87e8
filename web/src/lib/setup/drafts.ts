// Loads drafts, which are changes that wait for administrators' signatures.
// SPDX-License-Identifier: Apache-2.0
import { api, got, type Me, type Schemas } from '../client.ts';
import { fieldName, type Difference } from './lines.ts';
import { seesConfiguration } from '../may.ts';

export type Draft = Schemas['DraftList']['drafts'][number];

/** Returns the fields that a draft would change in all of its entities. */
export const wouldChange = ({ entities }: Draft): Difference[] =>
  entities.flatMap((e) => e.fields.map((f) => ({ name: entities.length > 1 ? `${e.slug}: ${fieldName(f.field)}` : fieldName(f.field), before: f.before ?? '', after: f.after ?? '' })));

/** Returns the organization's drafts, or none if the user may not see them. */
export async function loadDrafts(me: Me): Promise<Draft[]> {
  if (!seesConfiguration(me)) return [];
  return (await got(api.GET('/Api/v1/{organizationId}/Drafts', { params: { path: { organizationId: me.organizationId } } }))).drafts;
}

/** Returns the drafts that affect a project. */
export const draftsOf = (drafts: Draft[], projectSlug: string): Draft[] => drafts.filter(({ entities }) => entities.some((e) => e.project === projectSlug));
