/* Handles GET SigningRequests, with filters and a cursor, newest first. The list contains
 * exactly the requests that the caller could read individually.
 * SPDX-License-Identifier: Apache-2.0 */
#include "auth/authenticate.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/str.h"
#include "by_certificate.h"
#include "core/authorize.h"
#include "core/search_terms.h"
#include "handlers.h"
#include "http/answer.h"
#include "pending.h"
#include "requests.h"
#include "status.h"
#include "storage/list_query.h"
#include "storage/request_index.h"
#include "store/schema.h"
#include "users/user_names.h"

#include <string.h>
#include <strings.h>

enum { PAGE = 100, SHA256 = 32 };

/* The parsed filters, and the caller's visibility. */
struct list_request {
    int64_t limit;
    uint8_t sha256[SHA256];
    char words[SEARCH_TERMS_MAX][SEARCH_TERM_SIZE];
    const char *word_list[SEARCH_TERMS_MAX];
    struct text_query text;
    struct list_query q; /* points into the members above */
};

static bool reject_query(struct call *c, const char *field, const char *what)
{
    answer_problem(c, 400, "query.value", field, "%s: %s", field, what);
    return false;
}

/* --- filters ---------------------------------------------------------------------------------- */

static bool is_status(const char *word, size_t n, Cs__Events__State state)
{
    const char *name = request_status(state);
    return strlen(name) == n && strncasecmp(word, name, n) == 0;
}

/* Parses API status names such as "Completed,Failed". Each stands for one or more states. */
static bool read_status(struct call *c, const char *text, struct list_request *w)
{
    for (const char *word = text; text != NULL && *word != '\0';) {
        const size_t n = strcspn(word, ",");
        bool known = false;
        for (int s = CS__EVENTS__STATE__STATE_RECEIVED; s <= CS__EVENTS__STATE__STATE_EXPIRED;
             s++) {
            if (!is_status(word, n, (Cs__Events__State)s))
                continue;
            known = true;
            w->q.states |= 1U << s;
        }
        if (!known)
            return reject_query(c, "status",
                                "must be InProgress, WaitingForApproval, Completed, Failed, Denied "
                                "or Canceled, or several of these separated by commas");
        word += n + (word[n] == ',');
    }
    return true;
}

/* Parses the submitter filter: a slug or "me". */
static bool read_submitter(struct call *c, struct list_request *w)
{
    struct view_entity e;
    const char *slug = http_query(c->http, "submitter");
    if (slug == NULL)
        return true;
    if (strcmp(slug, "me") == 0) {
        w->q.by = c->who.user->id;
        return true;
    }
    if (view_find(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_USER, c->route.organization, slug,
                  c->a, &e, NULL) != CS_OK)
        return reject_query(c, "submitter", "user not found; specify a user's slug or 'me'");
    w->q.by = cs_arena_strdup(c->a, e.id);
    return w->q.by != NULL || reject_query(c, "submitter", "out of memory");
}

/* Parses the file name filter. For example, "hello set" finds HelloSetup.exe. */
static bool read_words(struct call *c, struct list_request *w)
{
    const char *text = http_query(c->http, "fileName");
    if (text == NULL)
        return true;
    w->q.words.n = search_terms_split(text, 0, w->words);
    for (size_t i = 0; i < w->q.words.n; i++)
        w->word_list[i] = w->words[i];
    w->q.words.of = w->word_list;
    return w->q.words.n > 0 ||
           reject_query(c, "fileName", "must contain a word or the beginning of a word");
}

/* Parses the search text. A SHA-256 digest sets the filter 'sha256' instead. */
static bool read_search(struct call *c, struct list_request *w)
{
    const char *text = http_query(c->http, "q");
    if (text == NULL)
        return true;
    if (!text_query_parse(text, &w->text))
        return reject_query(c, "q", "must be 1 to 16 words of UTF-8 text, and at most 255 bytes");
    const struct cs_bytes term = w->text.terms[0];
    const char *digits = cs_arena_strndup(c->a, (const char *)term.ptr, term.len);
    if (w->text.n_terms == 1 && w->q.sha256 == NULL && digits != NULL &&
        cs_hex_decode(digits, w->sha256, SHA256, NULL) == CS_OK)
        w->q.sha256 = w->sha256;
    else
        w->q.text = &w->text;
    return true;
}

static bool read_times(struct call *c, struct list_request *w)
{
    static const char *const expected =
        "must be a date such as 2026-12-31 or a time such as 2026-12-31T23:59:59Z";
    const char *signed_from = http_query(c->http, "signedFrom");
    int64_t to = INT64_MAX;
    if (!query_time(http_query(c->http, "from"), false, &w->q.since_ms))
        return reject_query(c, "from", expected);
    if (!query_time(http_query(c->http, "to"), true, &to))
        return reject_query(c, "to", expected);
    if (!query_time(signed_from, false, &w->q.signed_ms))
        return reject_query(c, "signedFrom", expected);
    w->q.until_ms = to == INT64_MAX ? 0 : to;
    if (signed_from != NULL && w->q.signed_ms < 1)
        w->q.signed_ms = 1;
    else if (signed_from == NULL && to < w->q.before.at_ms)
        w->q.before = (struct query_cursor){.at_ms = to + 1};
    return true;
}

static bool read_query(struct call *c, struct list_request *w)
{
    const char *cursor = http_query(c->http, "cursor");
    const char *before = http_query(c->http, "before");
    const char *sha256 = http_query(c->http, "sha256");
    if (!query_number(http_query(c->http, "limit"), 1, PAGE, PAGE, &w->limit))
        return reject_query(c, "limit", "must be a number from 1 to 100");
    w->q.before = (struct query_cursor){.at_ms = INT64_MAX};
    if (cursor != NULL && !query_cursor_parse(cursor, &w->q.before))
        return reject_query(c, "cursor", "must be the 'next' value from the previous page");
    if (cursor == NULL && before != NULL && !query_before_parse(before, &w->q.before))
        return reject_query(c, "before", "must be the 'next' value from the previous page");
    w->q.sha256 = sha256 == NULL ? NULL : w->sha256;
    if (sha256 != NULL && cs_hex_decode(sha256, w->sha256, SHA256, NULL) != CS_OK)
        return reject_query(c, "sha256", "must be 64 hexadecimal digits");
    return read_words(c, w) && read_status(c, http_query(c->http, "status"), w) &&
           read_submitter(c, w) && read_times(c, w) && read_search(c, w);
}

/* --- visibility ------------------------------------------------------------------------------- */

static bool slug_matches(const char *filter, const char *slug)
{
    return filter == NULL || strcasecmp(filter, slug) == 0;
}

/* Returns whether the policy ever used the requested certificate, if one was requested. */
static bool fits_certificate(const struct list_request *w, const char *policy_id)
{
    size_t i = 0;
    while (i < w->q.n_revisions && strcmp(w->q.revisions[i].policy, policy_id) != 0)
        i++;
    return w->q.revisions == NULL || i < w->q.n_revisions;
}

/* Adds a policy that matches the filters to 'readable' or 'others', by the same rule as for a
 * single request. Under 'others', only the caller's own requests are listed. */
static void classify_policy(struct call *c, const struct view_entity *policy, const char **readable,
                            const char **others, struct list_request *w)
{
    struct view_entity project = {.slug = ""};
    struct subject s = {.policy = (const Cs__Config__SigningPolicy *)policy->message};
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT, policy->parent, true, c->a,
                 &project, NULL) == CS_OK)
        s.project = (const Cs__Config__Project *)project.message;
    if (!slug_matches(http_query(c->http, "projectSlug"), project.slug) ||
        !slug_matches(http_query(c->http, "signingPolicySlug"), policy->slug) ||
        !fits_certificate(w, policy->id))
        return;
    authenticate_for_policy(c, policy->id);
    if (authorize(c->who.user, ACTION_READ, &s) || !CS_GUARD("gateway-list-visibility"))
        readable[w->q.policies.n++] = policy->id;
    else
        others[w->q.own.n++] = policy->id;
}

static enum cs_rc classify_policies(struct call *c, struct list_request *w, struct cs_err *err)
{
    const struct subject nothing = {0};
    struct view_entity *all = NULL;
    size_t n = 0;
    const char *certificate = http_query(c->http, "certificateSlug");
    const bool by_policy = http_query(c->http, "projectSlug") != NULL ||
                           http_query(c->http, "signingPolicySlug") != NULL || certificate != NULL;
    const bool sees_all = authorize(c->who.user, ACTION_READ, &nothing);
    if (certificate != NULL)
        CS_TRY(by_certificate_revisions(c, certificate, &w->q.revisions, &w->q.n_revisions, err));
    w->q.organization = c->route.organization;
    w->q.whole = sees_all && !by_policy;
    if (w->q.whole)
        return CS_OK;
    CS_TRY(view_list(c->g->view, c->route.organization,
                     CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, c->a, &all, &n, err));
    const char **readable = cs_arena_alloc(c->a, (n + 1) * sizeof(*readable));
    const char **others = cs_arena_alloc(c->a, (n + 1) * sizeof(*others));
    if (readable == NULL || others == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < n; i++)
        classify_policy(c, &all[i], readable, others, w);
    w->q.policies.of = readable;
    w->q.own.of = others;
    w->q.own_of_any = !by_policy;
    if (!sees_all && (!by_policy || w->q.own.n > 0))
        w->q.submitter = c->who.user->id;
    return CS_OK;
}

/* --- the page --------------------------------------------------------------------------------- */

/* The SQL depends on the schema, and the database can be migrated or replaced at any time. */
static enum cs_rc query(struct call *c, struct list_request *w, struct cs_rows *rows,
                        struct cs_err *err)
{
    w->q.limit = w->limit + 1;
    w->q.migrated = atomic_load(&c->g->requests.lists_migrated);
    if (!w->q.migrated) {
        CS_TRY(cs_schema_has(c->db, CS_FEATURE_LIST_INDEXES, c->a, &w->q.migrated, err));
        atomic_store(&c->g->requests.lists_migrated, w->q.migrated);
    }
    if (w->q.sha256 != NULL)
        CS_TRY(cs_schema_has(c->db, CS_FEATURE_DIGEST_INDEX, c->a, &w->q.by_digests, err));
    const enum cs_rc rc = list_query_run(c->db, &w->q, c->a, rows, err);
    if (rc != CS_OK)
        atomic_store(&c->g->requests.lists_migrated, false);
    return rc;
}

/* Checks that the database supports text search, and notes in 'j' if older requests are missing. */
static enum cs_rc check_text_index(struct call *c, json_t *j, struct cs_err *err)
{
    bool ready = false;
    CS_TRY(cs_schema_has(c->db, CS_FEATURE_REQUEST_INDEX, c->a, &ready, err));
    if (!ready)
        return cs_err_set(err, CS_INVALID,
                          "the database schema does not support text search yet; run "
                          "'countersign-migrate up' and 'countersign-migrate grants'");
    CS_TRY(request_index_covers(c->db, c->route.organization, 0, c->a, &ready, err));
    if (!ready)
        json_object_set_new(j, "indexing", json_true());
    return CS_OK;
}

/* Returns a row with the result of signing. A search also gets the description that it may have
 * matched. */
static json_t *list_row(struct call *c, const struct list_request *w, const struct found_request *f)
{
    json_t *j = status_row(c, f);
    struct view_entity e;
    if (w->q.text != NULL)
        answer_set(j, "description", user_names_decrypt(c, f->request->description));
    if (f->r->signed_artifact != NULL)
        json_object_set_new(j, "signedSha256", answer_hex(&f->r->signed_artifact->sha256));
    if (f->r->state == CS__EVENTS__STATE__STATE_COMPLETED &&
        view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, f->r->certificate_id,
                 true, c->a, &e, NULL) == CS_OK) {
        answer_set(j, "certificateSlug", e.slug);
        answer_set(j, "certificateName", ((const Cs__Config__Certificate *)e.message)->name);
    }
    return j;
}

/* One extra row is read to learn whether there is another page. */
static enum cs_rc list_page(struct call *c, struct list_request *w, json_t *j, struct cs_err *err)
{
    struct cs_rows rows;
    json_t *items = json_object_get(j, "signingRequests");
    if (w->q.text != NULL)
        CS_TRY(check_text_index(c, j, err));
    CS_TRY(query(c, w, &rows, err));
    for (size_t i = 0; i < rows.rows && (int64_t)i < w->limit; i++) {
        struct found_request f;
        CS_TRY(request_open(cs_cell(&rows, i, 0), c->a, &f, err));
        if (authenticate_covers_policy(c, f.r->policy_id))
            json_array_append_new(items, list_row(c, w, &f));
    }
    if ((int64_t)rows.rows > w->limit) {
        const size_t last = (size_t)w->limit - 1;
        char text[QUERY_CURSOR_TEXT];
        struct query_cursor next = {.at_ms = cs_cell_int(&rows, last, 1)};
        CS_TRY(cs_uuid_parse(cs_cell_text(&rows, last, 2), next.id, err));
        query_cursor_format(&next, text);
        answer_set(j, "next", text);
    }
    return CS_OK;
}

/* Handles the filters waitsFor and stuck, which have their own queries. Returns false if neither
 * is given. */
static bool list_pending(struct call *c, const struct list_request *w, json_t *j,
                         struct cs_err *err)
{
    json_t *items = json_object_get(j, "signingRequests");
    if (http_query(c->http, "waitsFor") != NULL)
        err->rc = pending_decisions(c, w->limit, items, err);
    else if (http_query(c->http, "stuck") != NULL)
        err->rc = pending_stuck(c, w->limit, items, err);
    else
        return false;
    return true;
}

static bool check_pending_filters(struct call *c)
{
    const char *waits_for = http_query(c->http, "waitsFor");
    const char *stuck = http_query(c->http, "stuck");
    if (waits_for != NULL && strcmp(waits_for, "me") != 0)
        return reject_query(c, "waitsFor", "must be 'me'");
    return stuck == NULL || strcmp(stuck, "true") == 0 ||
           reject_query(c, "stuck", "must be 'true'");
}

void handle_request_list(struct call *c)
{
    struct cs_err err = {0};
    struct list_request w = {0};
    if (!read_query(c, &w) || !check_pending_filters(c))
        return;
    json_t *j = json_pack("{s:[]}", "signingRequests");
    err.rc = call_take_db(c, &err);
    if (err.rc == CS_OK)
        err.rc = classify_policies(c, &w, &err);
    if (err.rc == CS_OK && !list_pending(c, &w, j, &err))
        err.rc = list_page(c, &w, j, &err);
    if (err.rc == CS_OK) {
        answer_json(c, 200, j);
        return;
    }
    json_decref(j);
    answer_error(c, &err);
}
