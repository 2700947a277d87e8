// Who is offered what (docs/reference/permissions.md): the gateway decides, a page only offers nothing that it would refuse.
// SPDX-License-Identifier: Apache-2.0
import type { Me, Schemas } from './client.ts';

const has = (...roles: Schemas['Roles']) => (me: Me) => roles.some((role) => me.roles.includes(role));

export const seesConfiguration = has('global-administrator', 'certificate-administrator', 'user-administrator', 'project-administrator', 'global-reader');
/** Of all projects: whoever has none of these sees the ones that name them. */
export const seesProjects = has('global-administrator', 'certificate-administrator', 'project-administrator', 'global-reader', 'operator');
export const changesOrganization = has('global-administrator');
export const changesProjects = has('global-administrator', 'project-administrator');
/** Certificates, too. */
export const changesPolicies = has('global-administrator', 'certificate-administrator');
export const changesContents = (me: Me, project: { mayConfigure: boolean } | null): boolean => changesProjects(me) || (project?.mayConfigure ?? false);
export const givesRoles = has('global-administrator');
export const changesPeople = has('global-administrator', 'user-administrator');
export const changesPerson = (me: Me, user: Schemas['User']): boolean => givesRoles(me) || (changesPeople(me) && user.roles.length === 0);
/** A key, policy, project or token, or everything. */
export const stops = has('global-administrator', 'certificate-administrator', 'operator');
export const letsGoOn = has('global-administrator', 'certificate-administrator');
export const seesStops = (me: Me): boolean => stops(me) || seesConfiguration(me);
