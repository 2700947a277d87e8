/* Queries the requests that a freeze blocks; see frozen_requests.h. A request that is being
 * inspected or signed is not included. If the freeze blocks it, it returns to a waiting state and
 * is found later. SPDX-License-Identifier: Apache-2.0 */
#include "frozen_requests.h"

#include "base/uuid.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/message.h"
#include "core/audience.h"
#include "freeze_state.h"
#include "mail/preferences.h"

#include "proto/commands.pb-c.h"

#include <string.h>

enum { PAGE = 50, PAGES = 20, PAGE_ARENA = 64 << 20 };

/* A request's record and its original submission. */
struct waiting {
    const Cs__Store__RequestRecord *r;
    const Cs__Commands__RequestSubmitted *q;
};

/* Returns false for an unreadable record, so that it does not prevent mails about the others. */
static bool open_record(struct cs_bytes record, struct cs_arena *a, struct waiting *out)
{
    ProtobufCMessage *m = NULL;
    if (cs_message_unpack(&cs__store__request_record__descriptor, record, a, &m, NULL) != CS_OK)
        return false;
    out->r = (const Cs__Store__RequestRecord *)m;
    if (cs_envelope_stored(cs_field_bytes(&out->r->request_envelope),
                           &cs__commands__request_submitted__descriptor, a, &m, NULL) != CS_OK)
        return false;
    out->q = (const Cs__Commands__RequestSubmitted *)m;
    return true;
}

static bool has_token(const struct waiting *w, const char *token_id)
{
    return w->q->submitter != NULL && strcmp(w->q->submitter->token_id, token_id) == 0;
}

/* Compares with the key in the policy revision that governs the request. */
static bool has_key(const struct waiting *w, const char *spki, struct cs_arena *a)
{
    ProtobufCMessage *m = NULL;
    if (cs_envelope_stored(cs_field_bytes(&w->r->policy_envelope),
                           &cs__config__config_changed__descriptor, a, &m, NULL) != CS_OK ||
        cs_message_unpack(&cs__config__signing_policy__descriptor,
                          cs_field_bytes(&((const Cs__Config__ConfigChanged *)m)->body), a, &m,
                          NULL) != CS_OK)
        return false;
    return freeze_is_key(&((const Cs__Config__SigningPolicy *)m)->key_spki_sha256, spki);
}

/* State for counting the requests of one API token, page by page. */
struct token_scan {
    const char *token_id;
    struct cs_arena *a;
    char after[CS_UUID_TEXT]; /* cursor: the last request id read */
    bool over;
};

static enum cs_rc count_page(struct reader *r, struct token_scan *c, struct frozen_requests *h,
                             struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(h->policy_id), CS_VI(h->policy_revision),
                                 CS_VT(h->submitter_id), CS_VT(c->after), CS_VI(PAGE)};
    cs_arena_reset(c->a);
    CS_TRY(cs_db_query(r->db,
                       "SELECT request_id, record FROM requests WHERE policy_id=? AND "
                       "policy_revision=? AND submitter_id=? AND state IN (4, 5) AND request_id>? "
                       "ORDER BY request_id LIMIT ?",
                       v, 5, c->a, &rows, err));
    for (size_t i = 0; i < rows.rows; i++) {
        struct waiting w;
        if (!open_record(cs_cell(&rows, i, 1), c->a, &w) || !has_token(&w, c->token_id))
            continue;
        h->n++;
        h->files += w.q->artifact != NULL;
    }
    c->over = rows.rows < PAGE;
    if (rows.rows > 0)
        memcpy(c->after, cs_cell_text(&rows, rows.rows - 1, 0), CS_UUID_TEXT);
    return CS_OK;
}

static enum cs_rc count_of_token(struct reader *r, const char *token_id, size_t enough,
                                 struct frozen_requests *h, struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(PAGE_ARENA);
    struct token_scan c = {.token_id = token_id, .a = a};
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    h->n = h->files = 0;
    for (int i = 0; i < PAGES && !c.over && h->files < enough; i++)
        CS_TRY(count_page(r, &c, h, err));
    return CS_OK;
}

/* The fields shared by all requests of one submitter under one policy revision. */
struct group {
    struct frozen_requests h;
    const char *project_id;
    const char *request_id; /* any one request of the group */
};

/* Returns false if the freeze cannot cover the group. This excludes most groups without reading
 * a record. */
static bool may_cover(const Cs__Config__Freeze *f, const char *user_id, const struct group *g)
{
    if (strcmp(f->kind, "project") == 0)
        return strcmp(f->target, g->project_id) == 0;
    if (strcmp(f->kind, "policy") == 0)
        return strcmp(f->target, g->h.policy_id) == 0;
    if (strcmp(f->kind, "token") == 0)
        return strcmp(user_id, g->h.submitter_id) == 0;
    return true;
}

/* Reads one request of the group to find the requester, and corrects the counts for key and
 * token freezes. If that request can no longer be read, the next poll handles the others. */
static enum cs_rc resolve_group(struct reader *r, const Cs__Config__Freeze *f, size_t enough,
                                struct group *g, struct cs_err *err)
{
    struct cs_rows rows;
    struct waiting w;
    const struct cs_value v[] = {CS_VT(g->request_id)};
    CS_AUTO(cs_arena) a = cs_arena_new(PAGE_ARENA);
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    CS_TRY(
        cs_db_query(r->db, "SELECT record FROM requests WHERE request_id=?", v, 1, a, &rows, err));
    if (rows.rows == 0 || !open_record(cs_cell(&rows, 0, 0), a, &w))
        return CS_OK;
    g->h.requester = cs_arena_strdup(r->a, audience_requester(w.q->submitter));
    if (g->h.requester == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    if (strcmp(f->kind, "token") == 0)
        return count_of_token(r, f->target, enough, &g->h, err);
    if (strcmp(f->kind, "key") == 0 && !has_key(&w, f->target, a))
        g->h.n = g->h.files = 0;
    return CS_OK;
}

/* Sets *out to the owner of the frozen API token, or to "" if the target is not a token. */
static enum cs_rc owner_of(struct reader *r, const Cs__Config__Freeze *f, const char **out,
                           struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(f->target), CS_VI(CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN)};
    CS_TRY(cs_db_query(r->db,
                       "SELECT parent_id FROM config_revisions WHERE entity_id=? AND kind=? AND "
                       "is_head",
                       v, 2, r->a, &rows, err));
    *out = rows.rows == 1 ? cs_cell_text(&rows, 0, 0) : "";
    return CS_OK;
}

enum cs_rc frozen_requests_read(struct reader *r, const Cs__Config__Freeze *f, size_t enough,
                                struct frozen_requests **out, size_t *n, struct cs_err *err)
{
    struct cs_rows rows;
    const char *user_id = "";
    const struct cs_value v[] = {CS_VT(f->organization_id)};
    CS_TRY(owner_of(r, f, &user_id, err));
    CS_TRY(cs_db_query(r->db,
                       "SELECT policy_id, policy_revision, submitter_id, project_id, "
                       "MIN(request_id), COUNT(*), COUNT(artifact_sha256) FROM requests WHERE "
                       "organization_id=? AND state IN (4, 5) GROUP BY policy_id, "
                       "policy_revision, submitter_id, project_id",
                       v, 1, r->a, &rows, err));
    struct frozen_requests *all = cs_arena_alloc(r->a, (rows.rows + 1) * sizeof(*all));
    if (all == NULL)
        return cs_err_set(err, CS_NOMEM, "no memory");
    *n = 0;
    for (size_t i = 0; i < rows.rows; i++) {
        struct group g = {.h = {.policy_id = cs_cell_text(&rows, i, 0),
                                .policy_revision = cs_cell_int(&rows, i, 1),
                                .submitter_id = cs_cell_text(&rows, i, 2),
                                .requester = "",
                                .n = (size_t)cs_cell_int(&rows, i, 5),
                                .files = (size_t)cs_cell_int(&rows, i, 6)},
                          .project_id = cs_cell_text(&rows, i, 3),
                          .request_id = cs_cell_text(&rows, i, 4)};
        if (!may_cover(f, user_id, &g))
            continue;
        CS_TRY(resolve_group(r, f, enough, &g, err));
        if (g.h.n > 0)
            all[(*n)++] = g.h;
    }
    *out = all;
    return CS_OK;
}

enum cs_rc frozen_requests_should_mail(struct reader *r, const struct frozen_requests *h, bool *out,
                                       struct cs_err *err)
{
    const Cs__Store__Settings *chosen = NULL;
    const struct planned_mail w = {.kind = MAIL_HELD, .policy_id = h->policy_id, .own = true};
    *out = false;
    if (h->files == 0 || h->requester[0] == '\0')
        return CS_OK;
    CS_TRY(preferences_read(r->db, h->requester, r->a, &chosen, err));
    *out = preferences_allow(chosen, &w);
    return CS_OK;
}

/* --- File lists ------------------------------------------------------------------------------ */

static const char *policy_name(struct reader *r, const struct waiting *w)
{
    const char *project = story_entity_name(r, w->r->project_id, &cs__config__project__descriptor);
    const char *policy =
        story_entity_name(r, w->r->policy_id, &cs__config__signing_policy__descriptor);
    const char *both = cs_arena_printf(r->a, "%s / %s", project, policy);
    return both == NULL ? "" : both;
}

static struct mail_held describe_file(struct reader *r, const struct waiting *w,
                                      const struct frozen_requests *h)
{
    struct mail_held f = {.request_id = w->r->request_id,
                          .file = w->q->artifact == NULL ? "" : w->q->artifact->file_name,
                          .policy = policy_name(r, w),
                          .expires_at_ms = w->r->deadline_ms};
    if (strcmp(h->submitter_id, h->requester) != 0)
        f.sender = story_user(r, h->submitter_id);
    return f;
}

enum cs_rc frozen_requests_list_files(struct reader *r, const Cs__Config__Freeze *f,
                                      const struct frozen_requests *h, struct frozen_files *out,
                                      struct cs_err *err)
{
    struct cs_rows rows;
    const struct cs_value v[] = {CS_VT(h->policy_id), CS_VI(h->policy_revision),
                                 CS_VT(h->submitter_id), CS_VI(PAGE)};
    if (out->n >= out->room)
        return CS_OK;
    CS_TRY(cs_db_query(r->db,
                       "SELECT record FROM requests WHERE policy_id=? AND policy_revision=? AND "
                       "submitter_id=? AND state IN (4, 5) AND artifact_sha256 IS NOT NULL ORDER "
                       "BY submitted_at_ms LIMIT ?",
                       v, 4, r->a, &rows, err));
    for (size_t i = 0; i < rows.rows && out->n < out->room; i++) {
        struct waiting w;
        if (open_record(cs_cell(&rows, i, 0), r->a, &w) &&
            (strcmp(f->kind, "token") != 0 || has_token(&w, f->target)))
            out->at[out->n++] = describe_file(r, &w, h);
    }
    return CS_OK;
}
