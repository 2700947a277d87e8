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

enum cs_rc pages_check(const struct cs_options *o, struct cs_err *err)
{
    static const char *const pages[] = {"app.html", "decide.html"};
    const char *directory = cs_option_text(o, "web.directory");
    for (size_t i = 0; *directory != '\0' && i < sizeof(pages) / sizeof(pages[0]); i++) {
        char path[PATH_MAX];
        CS_TRY(cs_strf(path, sizeof(path), err, "%s/%s", directory, pages[i]));
        CS_AUTO_FD fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
        if (fd < 0)
            return cs_err_set(err, CS_NOT_FOUND,
                              "cannot open the web page %.300s: %s; correct web.directory, or set "
                              "it to \"\" to serve only the API",
                              path, strerror(errno));
    }
    return CS_OK;
}

int64_t pages_check_tick(void *gateway)
{
    const struct gateway *g = gateway;
    struct cs_err err = {0};
    const bool ok = pages_check(g->options, &err) == CS_OK;
    cs_app_check(g->app, "pages", ok, err.msg);
    return EVERY_MS;
}
