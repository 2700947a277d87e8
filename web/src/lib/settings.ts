// Saves changes to the user's settings. The API replaces all settings at once, so the unchanged ones are sent too.
// SPDX-License-Identifier: Apache-2.0
import { api, got, signedInAs, type Me, type Settings } from './client.ts';
import { showTimesIn } from './format.ts';

/** Saves the change and returns the updated user. */
export async function saveSettings(me: Me, change: Settings): Promise<Me> {
  const { awayFrom, awayUntil, substituteId, ...rest } = { ...me.settings, ...change };
  const away = substituteId && awayUntil ? { awayUntil, substituteId, ...(awayFrom && { awayFrom }) } : {};
  const now = await got(api.PUT('/Api/v1/Me/Settings', { body: { ...rest, ...away } }));
  signedInAs(now);
  showTimesIn(now.settings?.timeZone);
  return now;
}
