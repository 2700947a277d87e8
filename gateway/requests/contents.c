/* Handles GET SigningRequests/{id}/Contents, and supplies the same data to the decision page;
 * see contents.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "contents.h"

#include "base/guard.h"
#include "base/hex.h"
#include "core/search_terms.h"
#include "crypto/certificate.h"
#include "crypto/hash.h"
#include "handlers.h"
#include "http/answer.h"
#include "items_json.h"
#include "manifest.h"
#include "status.h"
#include "storage/request_queries.h"
#include "users/user_names.h"

#include "proto/evidence.pb-c.h"

#include <string.h>

/* Loads a certificate and its details. Returns false if it is unknown or cannot be parsed. */
static bool describe_certificate(struct call *c, const char *certificate_id,
                                 const Cs__Config__Certificate **is,
                                 struct cs_certificate_facts *out)
{
    struct view_entity e;
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, certificate_id, true,
                 c->a, &e, NULL) != CS_OK)
        return false;
    const Cs__Config__Certificate *m = (const Cs__Config__Certificate *)e.message;
    *is = m;
    return m->n_chain > 0 &&
           cs_certificate_describe(cs_field_bytes(&m->chain[0]), out, NULL) == CS_OK;
}

static void put_certificate(json_t *j, const Cs__Config__Certificate *m,
                            const struct cs_certificate_facts *facts)
{
    char hex[2 * CS_SHA256_SIZE + 1];
    cs_hex_encode(facts->sha256, sizeof(facts->sha256), hex);
    json_t *one =
        json_pack("{s:s,s:s,s:s,s:s,s:o,s:s,s:s}", "name", m->name, "subject", facts->subject,
                  "issuer", facts->issuer, "serialNumber", facts->serial, "notAfter",
                  answer_time(facts->not_after_ms), "sha256", hex, "keyType", facts->key_type);
    if (m->revoked_ms != 0) {
        json_object_set_new(one, "revoked", answer_time(m->revoked_ms));
        answer_set(one, "revocationReason", m->revocation_reason);
    }
    json_object_set_new(j, "certificate", one);
}

/* --- the previous release --------------------------------------------------------------------- */

enum { CANDIDATES = 20 };

/* A project may sign several products, whose file names change only in their version, so the name
 * matters most. The request's own policy comes next, because its users can all view the result. */
enum likeness { SAME_POLICY = 1, SAME_NAME = 2 };

/* The manifests of the artifact and of the previous release. */
struct manifests {
    struct manifest now;
    struct manifest before;
};

/* The state of the search: the current request, and the best candidate so far. */
struct search {
    struct call *c;
    const struct found_request *f;
    struct found_request found; /* found.r is NULL until there is a candidate */
    int rank;                   /* of that candidate: the sum of its enum likeness values */
};

static const char *purpose_of(struct call *c, const Cs__Config__SigningPolicy *p)
{
    struct view_entity e;
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, p->certificate_id, true,
                 c->a, &e, NULL) != CS_OK)
        return "";
    return ((const Cs__Config__Certificate *)e.message)->purpose;
}

/* Keeps the candidate with the highest rank, and among those the newest. */
static void consider_candidate(struct search *s, const struct found_request *one)
{
    const Cs__Common__Artifact *file = one->request->artifact;
    if (file == NULL ||
        strcmp(one->request->configuration_id, s->f->request->configuration_id) != 0)
        return;
    const bool same_name =
        search_terms_same_product(file->file_name, s->f->request->artifact->file_name);
    const bool same_policy = strcmp(one->r->policy_id, s->f->r->policy_id) == 0;
    const int rank = (same_name ? SAME_NAME : 0) + (same_policy ? SAME_POLICY : 0);
    const bool newer = s->found.r == NULL || one->r->submitted_at_ms > s->found.r->submitted_at_ms;
    if (rank < s->rank || (rank == s->rank && !newer))
        return;
    s->found = *one;
    s->rank = rank;
}

static enum cs_rc search_policy(struct search *s, const char *policy_id, struct cs_err *err)
{
    struct cs_column records;
    const struct completed_filter filter = {
        .policy_id = policy_id, .before_ms = s->f->r->submitted_at_ms, .limit = CANDIDATES};
    CS_TRY(request_query_completed(s->c->db, &filter, s->c->a, &records, err));
    for (size_t i = 0; i < records.n; i++) {
        struct found_request one = {0};
        CS_TRY(request_open(records.of[i], s->c->a, &one, err));
        consider_candidate(s, &one);
    }
    return CS_OK;
}

/* Only policies whose certificate has the same purpose are searched, so that a test signature is
 * never taken for a release. */
static void search(struct search *s)
{
    struct call *c = s->c;
    struct view_entity *all = NULL;
    size_t n = 0;
    struct subject about;
    request_subject(c, s->f, &about);
    if (about.policy == NULL ||
        view_list(c->g->view, s->f->r->organization_id,
                  CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY, c->a, &all, &n, NULL) != CS_OK)
        return;
    const char *purpose = purpose_of(c, about.policy);
    for (size_t i = 0; i < n; i++) {
        const Cs__Config__SigningPolicy *other = (const Cs__Config__SigningPolicy *)all[i].message;
        if (strcmp(all[i].parent, s->f->r->project_id) == 0 &&
            strcmp(purpose_of(c, other), purpose) == 0)
            cs_ignore(search_policy(s, all[i].id, NULL), "the comparison is optional");
    }
}

/* Archives are related if they have a file in common. Other artifacts are related if their version
 * information names the same product. */
static bool has_related_contents(const struct search *s)
{
    struct manifests m = {0};
    const struct cs_summary *before = &m.before.survey;
    struct cs_summary *now = &m.now.survey;
    bool related = manifest_open(s->c, &s->f->r->manifest_sha256, NULL, &m.now) &&
                   manifest_open(s->c, &s->found.r->manifest_sha256, NULL, &m.before);
    if (related && now->n > 0)
        related = cs_summary_compare(now, before, m.now.a, NULL) == CS_OK && now->compared &&
                  now->n_removed < before->n;
    else if (related)
        related =
            now->file.product[0] != '\0' && strcmp(now->file.product, before->file.product) == 0;
    manifest_done(&m.now);
    manifest_done(&m.before);
    return related;
}

/* The choice does not depend on the reader. A reader who may not view the chosen release gets no
 * comparison, and never one with another release. */
static void find_previous_release(struct search *s, const Cs__Config__User *reader)
{
    struct subject about;
    search(s);
    if (s->found.r == NULL)
        return;
    request_subject(s->c, &s->found, &about);
    if ((CS_GUARD("gateway-last-signed") && !authorize(reader, ACTION_READ, &about)) ||
        (s->rank < SAME_NAME && !has_related_contents(s)))
        s->found = (struct found_request){0};
}

static void put_last_signed(struct call *c, json_t *j, const struct found_request *f)
{
    const Cs__Store__RequestRecord *r = f->r;
    const Cs__Commands__RequestSubmitted *q = f->request;
    const Cs__Evidence__ManifestItem *file = manifest_file(c, &r->manifest_sha256);
    const Cs__Config__Certificate *certificate = NULL;
    struct cs_certificate_facts facts;
    json_t *items = json_array();
    if (file != NULL)
        json_array_append_new(items, items_json_file(file));
    json_t *last = json_pack(
        "{s:s,s:s,s:s,s:I,s:o,s:o,s:o,s:o}", "signingRequestId", r->request_id, "webLink",
        request_page(c, r->organization_id, r->request_id), "fileName", q->artifact->file_name,
        "size", (json_int_t)q->artifact->size, "signedAt", answer_time(r->finished_at_ms), "origin",
        status_origin(q), "items", items, "submitter",
        user_names_json(c, q->submitter == NULL ? "" : q->submitter->user_id));
    if (describe_certificate(c, r->certificate_id, &certificate, &facts))
        put_certificate(last, certificate, &facts);
    json_object_set_new(j, "lastSigned", last);
}

/* --- the response ----------------------------------------------------------------------------- */

static enum cs_rc put_inside(struct call *c, json_t *j, const struct found_request *last,
                             const struct contents_filter *w, struct manifests *o,
                             struct cs_err *err)
{
    struct cs_summary *now = &o->now.survey;
    if (now->n > 0 && last->r != NULL &&
        manifest_open(c, &last->r->manifest_sha256, NULL, &o->before))
        CS_TRY(cs_summary_compare(now, &o->before.survey, o->now.a, err));
    return contents_json_add(c, j, now, w, err);
}

bool contents_add_json(struct call *c, json_t *j, const struct found_request *f,
                       const Cs__Config__User *reader, const struct contents_filter *w)
{
    struct cs_err err = {0};
    struct manifests o = {0};
    struct search s = {.c = c, .f = f};
    struct cs_certificate_facts facts;
    const Cs__Config__Certificate *certificate = NULL;
    const bool known = describe_certificate(c, f->r->certificate_id, &certificate, &facts);
    if (f->request->artifact != NULL && reader != NULL)
        find_previous_release(&s, reader);
    json_object_set_new(j, "items", json_array());
    if (manifest_open(c, &f->r->manifest_sha256, known ? facts.subject : NULL, &o.now))
        err.rc = put_inside(c, j, &s.found, w, &o, &err);
    manifest_done(&o.now);
    manifest_done(&o.before);
    if (err.rc != CS_OK) {
        answer_error(c, &err);
        return false;
    }
    if (known && !w->some)
        put_certificate(j, certificate, &facts);
    if (s.found.r != NULL && !w->some)
        put_last_signed(c, j, &s.found);
    return true;
}

void handle_contents(struct call *c)
{
    struct found_request f;
    struct contents_filter w;
    if (!contents_json_read_filter(c, &w) || !request_load(c, &f))
        return;
    json_t *j = json_object();
    if (f.r == NULL)
        json_object_set_new(j, "items", json_array());
    if (f.r == NULL || contents_add_json(c, j, &f, c->who.user, &w))
        answer_json(c, 200, j);
    else
        json_decref(j);
}
