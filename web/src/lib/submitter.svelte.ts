// Tracks whether the signed-in user may submit signing requests. No role grants that; each signing policy names its submitters.
// SPDX-License-Identifier: Apache-2.0
import { api, got } from './client.ts';

let allowed = $state(false);

/** Returns whether the user is known to be a submitter of at least one signing policy. */
export const maySubmit = (): boolean => allowed;

/** Asks the gateway, unless the user is known to be a submitter. After a failure, the next call asks again. */
export async function checkSubmitter(organizationId: string): Promise<void> {
  if (allowed) return;
  const response = await got(api.GET('/Api/v1/{organizationId}/SigningPolicies', { params: { path: { organizationId } } })).catch(() => null);
  if (response?.signingPolicies.some((policy) => policy.maySubmit)) allowed = true;
}
