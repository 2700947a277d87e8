// Decides which actions the pages offer to a user (docs/reference/permissions.md). The gateway enforces permissions; the pages only
// hide what it would reject.
// SPDX-License-Identifier: Apache-2.0
import type { Me, Schemas } from './client.ts';

const has = (...roles: Schemas['Roles']) => (me: Me) => roles.some((role) => me.roles.includes(role));

/** Whether the user may read the organization's configuration. */
export const seesConfiguration = has('global-administrator', 'certificate-administrator', 'user-administrator', 'project-administrator', 'global-reader');
/** Whether the user sees all projects. Other users see only the projects that name them. */
export const seesProjects = has('global-administrator', 'certificate-administrator', 'project-administrator', 'global-reader', 'operator');
/** Whether the user may change the organization's settings. */
export const changesOrganization = has('global-administrator');
/** Whether the user may change all projects. */
export const changesProjects = has('global-administrator', 'project-administrator');
/** Whether the user may change signing policies and certificates. */
export const changesPolicies = has('global-administrator', 'certificate-administrator');
/** Whether the user may change the project's artifact configurations. */
export const changesContents = (me: Me, project: { mayConfigure: boolean } | null): boolean => changesProjects(me) || (project?.mayConfigure ?? false);
/** Whether the user may list users. */
export const seesPeople = has('global-administrator', 'user-administrator', 'global-reader');
/** Whether the user may grant roles. */
export const givesRoles = has('global-administrator');
/** Whether the user may manage users and groups. */
export const changesPeople = has('global-administrator', 'user-administrator');
/** Whether 'me' may change this user. Only a global administrator may change a user who has a role. */
export const changesPerson = (me: Me, user: Schemas['User']): boolean => givesRoles(me) || (changesPeople(me) && user.roles.length === 0);
/** Whether the user may freeze a key, policy, project or API token, or the whole organization. */
export const stops = has('global-administrator', 'certificate-administrator', 'operator');
/** Whether the user may lift a freeze. */
export const letsGoOn = has('global-administrator', 'certificate-administrator');
/** Whether the user may list freezes. */
export const seesStops = (me: Me): boolean => stops(me) || seesConfiguration(me);
