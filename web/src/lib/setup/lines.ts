// Represents settings as labeled lines of text, for display and comparison.
// SPDX-License-Identifier: Apache-2.0
import { t } from '../../texts/index.ts';

export interface Line {
  name: string;
  text: string;
}
export interface Difference {
  name: string;
  before: string;
  after: string;
}

/** Returns the lines that differ. Both lists must have the same fields in the same order. */
export const difference = (before: Line[], after: Line[]): Difference[] =>
  after.map((line, i) => ({ name: line.name, before: before[i]?.text ?? '', after: line.text })).filter((d) => d.before !== d.after);

/** Returns the label for an API field name. */
export const fieldName = (field: string): string => t.setup.fields[field] ?? field;
