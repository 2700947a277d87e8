// Formats a user's name as plain text. Users choose their own names, so the slug always follows.
// SPDX-License-Identifier: Apache-2.0

export interface ShownUser {
  name?: string;
  /** Missing in responses of an older gateway. */
  slug?: string;
  isCi?: boolean;
}

/** Returns "Name (slug)", or whichever of the two is known. */
export function userLabel(user: ShownUser | undefined): string {
  return user?.name && user.slug ? `${user.name} (${user.slug})` : user?.name || user?.slug || '';
}
