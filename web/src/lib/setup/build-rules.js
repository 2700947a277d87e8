// Converts trusted build rules between the API's text and the fields of a form.
// SPDX-License-Identifier: Apache-2.0

const FIELDS = /** @type {const} */ (['user', 'issuer', 'repository', 'repository-id', 'branch', 'tag', 'environment', 'event', 'workflow', 'protected']);
/** @typedef {Record<typeof FIELDS[number], string>} BuildRule */

export const GITHUB_ISSUER = 'https://token.actions.githubusercontent.com';
/** The pattern of the values that a rule can hold. The rule syntax cannot escape a quotation mark inside a quoted value. */
export const VALUE_PATTERN = '[^"]*|[^"\\s]\\S*';

/** Returns the fields of a rule. A field that the rule omits is ''.
 * @param {string} text
 * @returns {BuildRule} */
export function parseRule(text) {
  const given = new Map([...text.matchAll(/([\w-]+)=(?:"([^"]*)"|(\S*))/g)].map(([, name = '', quoted, plain]) => [name.toLowerCase(), quoted ?? plain]));
  return /** @type {BuildRule} */ (Object.fromEntries(FIELDS.map((name) => [name, given.get(name) ?? ''])));
}

/** Returns the text of a rule, exactly as the gateway would write it.
 * @param {BuildRule} rule */
export const formatRule = (rule) =>
  FIELDS.map((name) => [name, name === 'event' ? rule[name].replace(/\s/g, '') : rule[name].trim()])
    .filter(([, value]) => value !== '')
    .map(([name, value = '']) => (/\s/.test(value) ? `${name}="${value}"` : `${name}=${value}`))
    .join(' ');

/** Returns the CI system that issues a rule's identity tokens. GitHub Enterprise Server's issuer ends in /_services/token.
 * @param {string} text */
export const systemOfRule = (text) => (/\.githubusercontent\.com|\.ghe\.com|\/_services\/token$/.test(parseRule(text).issuer) ? 'github' : 'gitlab');
