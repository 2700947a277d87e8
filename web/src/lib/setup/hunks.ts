// Computes the line differences between two texts.
// SPDX-License-Identifier: Apache-2.0

export interface Hunk {
  /** The first line in the new text, starting at 1. */
  line: number;
  before: string[];
  after: string[];
}

/** Returns the differing ranges, using the longest common subsequence. A configuration has at most a few thousand lines. */
export function hunks(before: string, after: string): Hunk[] {
  const [a, b] = [before.split('\n'), after.split('\n')];
  let begin = 0;
  while (begin < Math.min(a.length, b.length) && a[begin] === b[begin]) begin++;
  let [endA, endB] = [a.length, b.length];
  while (endA > begin && endB > begin && a[endA - 1] === b[endB - 1]) {
    endA--;
    endB--;
  }

  const [n, m] = [endA - begin, endB - begin];
  const common = Array.from({ length: n + 1 }, () => new Uint32Array(m + 1));
  const at = (i: number, k: number) => common[i]?.[k] ?? 0;
  for (let i = n - 1; i >= 0; i--) {
    for (let k = m - 1; k >= 0; k--) (common[i] as Uint32Array)[k] = a[begin + i] === b[begin + k] ? at(i + 1, k + 1) + 1 : Math.max(at(i + 1, k), at(i, k + 1));
  }

  const out: Hunk[] = [];
  let open: Hunk | null = null;
  for (let i = 0, k = 0; i < n || k < m; ) {
    if (i < n && k < m && a[begin + i] === b[begin + k]) {
      open = null;
      i++;
      k++;
      continue;
    }
    if (!open) out.push((open = { line: begin + k + 1, before: [], after: [] }));
    if (k < m && (i === n || at(i, k + 1) >= at(i + 1, k))) open.after.push(b[begin + k++] ?? '');
    else open.before.push(a[begin + i++] ?? '');
  }
  return out;
}
