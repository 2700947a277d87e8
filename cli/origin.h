/* Where a submission comes from, as the CI system that runs it tells.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>

enum origin_line {
    ORIGIN_REPOSITORY,
    ORIGIN_BRANCH,
    ORIGIN_COMMIT,
    ORIGIN_KIND,
    ORIGIN_BUILD,
    ORIGIN_LINES
};
enum { ORIGIN_TEXT = 2048 };

/* A branch has its short name. Tags and merge requests keep their whole reference (refs/tags/v1,
 * refs/pull/7/merge), so that neither passes for a branch. */
struct origin {
    char line[ORIGIN_LINES][ORIGIN_TEXT]; /* "": not known */
};

/* "Origin.RepositoryData.Url": the line's part of a submission. Static text. */
const char *origin_field(enum origin_line line);

/* It never fails: what is missing, too long or no UTF-8 is not known. 'variable' is getenv(), or a
 * test's. */
void origin_find(char *(*variable)(const char *name), struct origin *out);

/* Takes name and password out of a URL, in place. With 'name_stays' one without a password is left
 * as it is. */
void origin_hide_credentials(char *url, bool name_stays);
