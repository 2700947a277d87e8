// Routes URLs to pages, and restores the previous page when the user navigates back.
// SPDX-License-Identifier: Apache-2.0
import { find, type Found } from '../pages.ts';

export interface Place extends Found {
  path: string;
  query: URLSearchParams;
  /** The secret from an e-mail link. It has been removed from the URL. */
  secret: string;
}

interface Entry {
  secret?: string;
  /** The saved scroll position. */
  scrolled?: number;
}
const entry = (): Entry => (history.state as Entry | null) ?? {};

/** Reads the current location. A secret moves from the URL, where others could see it, into the history state, where a reload finds
 * it. */
function read(): Place {
  const found = find(location.pathname);
  const written = found.mailed ? location.hash.slice(1).trim() : '';
  const secret = found.mailed ? written || (entry().secret ?? '') : '';
  if (written !== '') history.replaceState({ ...entry(), secret }, '', location.pathname + location.search);
  return { ...found, path: location.pathname, query: new URLSearchParams(location.search), secret };
}

let now = $state.raw(read());
/** The current location, as reactive state. */
export const place = {
  get now(): Place {
    return now;
  },
};

let held = '';
/** Sets the confirmation to show before a link leaves the page; '' turns it off. */
export function hold(question: string): void {
  held = question;
}
addEventListener('beforeunload', (event) => {
  if (held !== '') event.preventDefault();
});

/** Navigates to a URL. 'replace' replaces the current history entry instead of adding one. */
export function go(to: string, replace = false): void {
  if (replace) {
    history.replaceState(entry(), '', to);
  } else {
    history.replaceState({ ...entry(), scrolled: scrollY }, '');
    history.pushState({}, '', to);
    scrollTo(0, 0);
  }
  now = read();
}

/** Navigates like a link: it asks first if the page has unsaved input. Returns false if the user stays. */
export function leaveFor(to: string): boolean {
  if (held !== '' && !confirm(held)) return false;
  go(to);
  return true;
}

/** Follows internal links without a page load. Clicks with a modifier key and external links are left to the browser. */
function follow(event: MouseEvent): void {
  const link = event.target instanceof Element ? event.target.closest('a') : null;
  if (!link || event.defaultPrevented || event.button !== 0 || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
  const to = new URL(link.href);
  if (link.target || link.hasAttribute('download') || to.origin !== location.origin || !find(to.pathname).known) return;
  event.preventDefault();
  if (held !== '' && !confirm(held)) return;
  const section = to.pathname === location.pathname && to.search === location.search ? document.getElementById(to.hash.slice(1)) : null;
  if (section) section.scrollIntoView();
  else go(to.pathname + to.search + to.hash);
}

/** Restores the scroll position after back navigation. A page calls this once its data has loaded. */
export function settled(of: Place): void {
  const { scrolled, ...rest } = entry();
  if (scrolled === undefined || of !== now) return;
  history.replaceState(rest, '');
  scrollTo(0, scrolled);
}

/** Starts handling link clicks and history navigation. */
export function start(): void {
  history.scrollRestoration = 'manual';
  document.addEventListener('click', follow);
  addEventListener('popstate', () => (now = read()));
}
