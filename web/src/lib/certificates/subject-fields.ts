// Converts between a form's fields and a subject. The API takes a subject's parts in the order in which the certificate stores
// them, and shows them in the reverse order (RFC 4514).
// SPDX-License-Identifier: Apache-2.0

/** The attributes that the form offers, in certificate order. */
const ATTRIBUTES = ['C', 'ST', 'L', 'O', 'OU', 'CN'] as const;
export type SubjectFields = Record<(typeof ATTRIBUTES)[number], string>;
type Part = readonly [type: string, value: string];

const format = (parts: Part[]): string => parts.map(([type, value]) => `${type}=${value.replace(/[\\,+"<>;=#]/g, '\\$&')}`).join(',');

/** Splits a subject as the API shows it. The result is in certificate order. */
function parse(shown: string): Part[] {
  const unescape = (value: string) => value.replace(/\\([0-9A-F]{2}|.)/gi, (_, escaped: string) => (escaped.length === 2 ? String.fromCharCode(Number.parseInt(escaped, 16)) : escaped));
  return [...shown.matchAll(/([^=,+]+)=((?:\\.|[^,+\\])*)/g)].map(([, type = '', value = '']): Part => [type, unescape(value)]).reverse();
}

/** Returns the form's fields for a subject as the API shows it. */
export function fieldsOf(shown = ''): SubjectFields {
  const values = new Map(parse(shown));
  return Object.fromEntries(ATTRIBUTES.map((type) => [type, values.get(type) ?? ''])) as SubjectFields;
}

/** Returns the subject for a key request. If the fields still match 'previous', the result keeps that subject's order and its other attributes. */
export function subjectOf(fields: SubjectFields, previous = ''): string {
  const before = fieldsOf(previous);
  // The API shows an attribute that it cannot name as an OID with encoded bytes, and does not accept that form.
  if (previous && !previous.includes('=#') && ATTRIBUTES.every((type) => fields[type] === before[type])) return format(parse(previous));
  return format(ATTRIBUTES.map((type): Part => [type, type === 'C' ? fields.C.trim().toUpperCase() : fields[type].trim()]).filter(([, value]) => value !== ''));
}
