/* Finds the closest name by edit distance; see nearest.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/nearest.h"

#include <ctype.h>
#include <stdbool.h>
#include <string.h>

enum { LONGEST = 64 };

static int folded(char c)
{
    return c == '_' ? '-' : tolower((unsigned char)c);
}

static size_t least(size_t a, size_t b)
{
    return a < b ? a : b;
}

/* Returns the optimal string alignment distance of two strings, both shorter than LONGEST. */
static size_t distance(const char *a, const char *b)
{
    size_t rows[3][LONGEST + 1]; /* only the last three rows of the matrix are needed */
    const size_t nb = strlen(b);
    size_t i = 0;
    for (size_t k = 0; k <= nb; k++)
        rows[0][k] = k;
    for (i = 1; a[i - 1] != '\0'; i++) {
        size_t *row = rows[i % 3];
        const size_t *above = rows[(i + 2) % 3];
        const size_t *higher = rows[(i + 1) % 3];
        row[0] = i;
        for (size_t k = 1; k <= nb; k++) {
            const bool same = folded(a[i - 1]) == folded(b[k - 1]);
            row[k] = least(above[k - 1] + (same ? 0 : 1), least(above[k], row[k - 1]) + 1);
            if (i > 1 && k > 1 && folded(a[i - 1]) == folded(b[k - 2]) &&
                folded(a[i - 2]) == folded(b[k - 1]))
                row[k] = least(row[k], higher[k - 2] + 1);
        }
    }
    return rows[(i - 1) % 3][nb];
}

void cs_nearest_try(struct cs_nearest *n, const char *candidate)
{
    const size_t len = strnlen(n->typed, LONGEST);
    if (len == LONGEST || strnlen(candidate, LONGEST) == LONGEST)
        return;
    const size_t d = distance(n->typed, candidate);
    const size_t near = len < 3 ? 0 : len < 6 ? 1 : len / 4 + 1;
    if (d <= near && (n->name == NULL || d < n->distance)) {
        n->name = candidate;
        n->distance = d;
    }
}
