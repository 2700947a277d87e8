/* Checks that the web application is installed; see pages_check.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "pages_check.h"

#include "base/file.h"
#include "base/str.h"
#include "gateway.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <string.h>

enum { EVERY_MS = 2000 };

static enum cs_rc check_page(const struct cs_options *o, const char *page, struct cs_err *err)
{
    char path[PATH_MAX];
    const char *directory = cs_option_text(o, "web.directory");
    if (*directory == '\0')
        return CS_OK;
    CS_TRY(cs_strf(path, sizeof(path), err, "%s/%s", directory, page));
    CS_AUTO_FD fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    if (fd < 0)
        return cs_err_set(err, CS_NOT_FOUND,
                          "cannot open the web page %.300s: %s; correct web.directory, or set it "
                          "to \"\" to serve only the API",
                          path, strerror(errno));
    return CS_OK;
}

enum cs_rc pages_check(const struct cs_options *o, struct cs_err *err)
{
    CS_TRY(check_page(o, "app.html", err));
    return check_page(o, "decide.html", err);
}

/* Every release has decide.html. A gateway therefore stays ready during an upgrade, while its
 * directory still holds the pages of an earlier release. */
int64_t pages_check_tick(void *gateway)
{
    const struct gateway *g = gateway;
    struct cs_err err = {0};
    const bool ok = check_page(g->options, "decide.html", &err) == CS_OK;
    cs_app_check(g->app, "pages", ok, err.msg);
    return EVERY_MS;
}
