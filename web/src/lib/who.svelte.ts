// Holds the signed-in user for all pages.
// SPDX-License-Identifier: Apache-2.0
import { api, got, type Me } from './client.ts';

let me = $state.raw<Me | null>(null);

export const who = {
  get me(): Me | null {
    return me;
  },
  set me(now: Me | null) {
    me = now;
  },
};

/** Revokes the current session and loads the start page. */
export async function signOut(): Promise<void> {
  const { sessions } = await got(api.GET('/Api/v1/Sessions'));
  const here = sessions.find((s) => s.current);
  if (here) await got(api.DELETE('/Api/v1/Sessions/{sessionId}', { params: { path: { sessionId: here.sessionId } } }));
  location.assign('/');
}
