// Builds links to the manual.
// SPDX-License-Identifier: Apache-2.0

/** Returns the URL of a page of the manual. 'page' is its path under docs/ without '.md', with an optional #fragment; ''
 * is the table of contents. web/manual.js renders the pages. */
export const manual = (page: string): string => `/manual/${page}`;
