// Selects the first of the browser's languages that has a translation. To add a language, add a file like en.ts and a line here.
// SPDX-License-Identifier: Apache-2.0
import { en, type Texts } from './en.ts';

const languages: Record<string, Texts> = { en };

export const language = navigator.languages.map((l) => l.split('-')[0] ?? '').find((l) => l in languages) ?? 'en';
export const t: Texts = languages[language] ?? en;

/** Fills in a template as plain text. In markup use the Say component, which isolates user-supplied values. */
export const fill = (text: string, values: Record<string, string>): string => text.replace(/\{(\w+)\}/g, (all, name: string) => values[name] ?? all);
