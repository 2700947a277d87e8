/* Determines the origin of a submission (repository, branch, commit and build) from the CI
 * environment.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include <stdbool.h>

/* The items of an origin. ORIGIN_KIND is the version control system. */
enum origin_item {
    ORIGIN_REPOSITORY,
    ORIGIN_BRANCH,
    ORIGIN_COMMIT,
    ORIGIN_KIND,
    ORIGIN_BUILD,
    ORIGIN_ITEMS
};
enum { ORIGIN_TEXT = 2048 };

/* The origin's values. A branch has its short name. Tags and merge requests keep their full ref
 * (refs/tags/v1, refs/pull/7/merge), so that neither can be mistaken for a branch. */
struct origin {
    char line[ORIGIN_ITEMS][ORIGIN_TEXT]; /* "" if unknown */
};

/* Returns the item's field name in a submission, such as "Origin.RepositoryData.Url". The string
 * is static. */
const char *origin_field(enum origin_item line);

/* Fills *out from the environment and never fails. A value that is missing, too long or not
 * UTF-8 is left empty. 'variable' is getenv() or a test double. */
void origin_find(char *(*variable)(const char *name), struct origin *out);

/* Removes the user name and password from a URL, in place. With 'name_stays', a URL without a
 * password is left unchanged. */
void origin_hide_credentials(char *url, bool name_stays);
