/* Determines whether a run's ref is a branch or a tag; see github.h. GitHub reports both as
 * head_branch, and a user who may push tags can name one "main".
 * SPDX-License-Identifier: Apache-2.0 */
#include "codec/json_members.h"
#include "github.h"

#include "base/guard.h"
#include "base/str.h"
#include "model/build_event.h"

#include <ctype.h>
#include <string.h>

enum { MAX_PATH = 4096 };

/* Leaves *out NULL if the object does not exist or the token may not read it. */
static enum cs_rc get_optional(struct call *c, const struct github_request *o, const char *path,
                               json_t **out, struct cs_err *err)
{
    struct cs_err why = {0};
    if (path == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    const enum cs_rc rc = github_get_repository(c, o, path, out, &why);
    if (rc == CS_OK || rc == CS_INVALID || rc == CS_DENIED)
        return CS_OK;
    *err = why;
    return rc;
}

/* Percent-encodes the name, which may contain # and %. */
static const char *ref_path(struct call *c, const char *kind, const char *name)
{
    CS_AUTO_BUF text = CS_BUF_INIT(MAX_PATH);
    for (const char *p = name; *p != '\0'; p++) {
        const unsigned char byte = (unsigned char)*p;
        const bool plain = byte < 0x80 && (isalnum(byte) || strchr("/._-", byte) != NULL);
        if ((plain ? cs_buf_add(&text, p, 1, NULL) : cs_buf_addf(&text, NULL, "%%%02X", byte)) !=
            CS_OK)
            return NULL;
    }
    return cs_arena_printf(c->a, "git/ref/%s/%.*s", kind, (int)text.len, (const char *)text.ptr);
}

/* Returns the SHA that a ref or annotated tag points to, or "" if the object has another type. */
static const char *target(const json_t *j, const char *type)
{
    const json_t *object = json_object_get(j, "object");
    const char *is = cs_json_string(object, "type");
    const char *sha = cs_json_string(object, "sha");
    return is != NULL && sha != NULL && strcmp(is, type) == 0 ? sha : "";
}

/* The branch may have advanced since the run. Page 2 of the comparison is requested because it
 * omits the file list. */
static enum cs_rc is_on_branch(struct call *c, const struct github_request *o,
                               const struct github_build *b, bool *out, struct cs_err *err)
{
    json_auto_t *ref = NULL;
    json_auto_t *compared = NULL;
    CS_TRY(get_optional(c, o, ref_path(c, "heads", b->branch), &ref, err));
    const char *head = target(ref, "commit");
    *out = strcmp(head, b->commit) == 0;
    if (*out || head[0] == '\0')
        return CS_OK;
    CS_TRY(get_optional(c, o,
                        cs_arena_printf(c->a, "compare/%s...%s?per_page=1&page=2", head, b->commit),
                        &compared, err));
    const char *status = cs_json_string(compared, "status");
    *out = status != NULL && strcmp(status, "behind") == 0;
    return CS_OK;
}

static enum cs_rc is_tagged(struct call *c, const struct github_request *o,
                            const struct github_build *b, bool *out, struct cs_err *err)
{
    json_auto_t *ref = NULL;
    json_auto_t *annotated = NULL;
    CS_TRY(get_optional(c, o, ref_path(c, "tags", b->branch), &ref, err));
    if (target(ref, "tag")[0] != '\0')
        CS_TRY(get_optional(c, o, cs_arena_printf(c->a, "git/tags/%s", target(ref, "tag")),
                            &annotated, err));
    *out = strcmp(target(annotated != NULL ? annotated : ref, "commit"), b->commit) == 0;
    return CS_OK;
}

enum cs_rc github_verify_ref(struct call *c, const struct github_request *o, struct github_build *b,
                             struct cs_err *err)
{
    bool branch = false;
    bool tag = false;
    /* GitHub reports the default branch for workflow_run and issue_comment, even if an outsider
     * started the run and it builds a fork's code. */
    b->event_untrusted = !cs_build_event_listed(CS_GITHUB_DEFAULT_EVENTS, b->event) &&
                         CS_GUARD("gateway-github-event");
    if (b->event_untrusted && b->branch[0] != '\0') {
        b->branch = cs_arena_printf(c->a, "not verified (%.60s event on %s)", b->event, b->branch);
        return b->branch != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
    }
    if (b->branch[0] == '\0' || !CS_GUARD("gateway-github-branch"))
        return CS_OK;
    CS_TRY(is_on_branch(c, o, b, &branch, err));
    if (!branch)
        CS_TRY(is_tagged(c, o, b, &tag, err));
    b->ref_unknown = !branch && !tag;
    if (b->ref_unknown) /* a real ref cannot contain a space */
        b->branch = cs_arena_printf(c->a, "%s (or a tag of that name)", b->branch);
    else if (tag || cs_str_starts(b->branch, "refs/"))
        b->branch = cs_arena_printf(c->a, "refs/%s/%s", tag ? "tags" : "heads", b->branch);
    return b->branch != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}
