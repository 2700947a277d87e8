/* Searches the digest index and renders the best match; see lookup.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "lookup.h"

#include "codec/envelope.h"
#include "codec/message.h"
#include "crypto/certificate.h"
#include "crypto/hash.h"
#include "digest_index.h"
#include "http/answer.h"
#include "recorded_files.h"
#include "requests/status.h"

#include <string.h>

enum { REQUESTS_PER_KEY = 8 }; /* each one costs reading a manifest */

struct search {
    struct call *c;
    const struct file_digests *file;
    enum file_finding finding; /* the strongest so far; the next two members belong to it */
    struct found_request request;
    json_t *match;
};

static void set_hex(json_t *j, const char *name, struct cs_bytes bytes)
{
    const ProtobufCBinaryData data = cs_field_data(bytes);
    if (bytes.len > 0)
        json_object_set_new(j, name, answer_hex(&data));
}

static json_t *file_json(const struct recorded_file *file, bool inner)
{
    static const char *const roles[] = {[FILE_UNCHANGED] = "unchanged",
                                        [FILE_EMBEDDED] = "embeddedSignature",
                                        [FILE_DETACHED] = "detachedSignature",
                                        [FILE_CONTAINER] = "container",
                                        [FILE_SIGNATURE] = "signatureFile"};
    json_t *j = json_pack("{s:s,s:b}", "role", roles[file->role], "inner", inner);
    answer_set(j, "path", file->path);
    set_hex(j, "sha256", file->sha256);
    set_hex(j, "signedSha256", file->signed_sha256);
    return j;
}

/* Among equal findings the newest request wins, but a completed one is preferred. */
static bool is_better(const struct search *s, enum file_finding finding, bool completed)
{
    return finding > s->finding || (finding != FINDING_NONE && finding == s->finding && completed &&
                                    s->request.r->state != CS__EVENTS__STATE__STATE_COMPLETED);
}

static enum cs_rc compare_request(struct search *s, const struct found_request *f,
                                  struct cs_err *err)
{
    CS_AUTO(cs_arena) a = cs_arena_new(RECORDED_FILES_ARENA);
    struct recorded_files files;
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    CS_TRY(recorded_files_load(s->c->g, f, a, &files, err));
    for (size_t i = 0; i < files.n; i++) {
        const enum file_finding finding = file_verdict_compare(s->file, &files.of[i]);
        if (!is_better(s, finding, files.of[i].completed))
            continue;
        json_decref(s->match);
        s->match = file_json(&files.of[i], i > 0);
        s->finding = finding;
        s->request = *f;
    }
    return CS_OK;
}

static enum cs_rc search_key(struct search *s, enum digest_kind kind, struct cs_bytes digest,
                             struct cs_err *err)
{
    struct call *c = s->c;
    struct digest_key key = {.kind = kind};
    struct cs_column ids;
    if (kind == DIGEST_CONTENT)
        cs_sha256(digest.ptr, digest.len, key.digest);
    else if (digest.len == sizeof(key.digest))
        memcpy(key.digest, digest.ptr, sizeof(key.digest));
    CS_TRY(digest_query_find(c->db, c->route.organization, &key, c->a, &ids, err));
    for (size_t i = 0, compared = 0; i < ids.n && compared < REQUESTS_PER_KEY; i++) {
        struct found_request f;
        CS_TRY(request_read(c->db, cs_column_text(&ids, i), c->route.organization, c->a, &f, err));
        if (!request_readable(c, &f))
            continue;
        CS_TRY(compare_request(s, &f, err));
        compared++;
    }
    return CS_OK;
}

/* Each step can only yield findings that are weaker than those of the step before it. */
static enum cs_rc search(struct search *s, struct cs_err *err)
{
    const struct file_digests *file = s->file;
    CS_TRY(search_key(s, DIGEST_SIGNED_FILE, file->sha256, err));
    for (size_t i = 0; s->finding < FINDING_SIGNATURE && i < file->n_signatures; i++)
        CS_TRY(search_key(s, DIGEST_SIGNATURE, file->signatures[i], err));
    if (s->finding >= FINDING_CONTENT_MODIFIED)
        return CS_OK;
    CS_TRY(search_key(s, DIGEST_SUBMITTED_FILE, file->sha256, err));
    for (size_t i = 0; i < file->n_digests; i++)
        CS_TRY(search_key(s, DIGEST_CONTENT, file->digests[i], err));
    return CS_OK;
}

/* Returns the revision that the request used, which a renewal may have replaced since. */
static const Cs__Config__Certificate *certificate_used(struct call *c,
                                                       const Cs__Store__RequestRecord *r)
{
    ProtobufCMessage *m = NULL;
    if (cs_envelope_stored(cs_field_bytes(&r->certificate_envelope),
                           &cs__config__config_changed__descriptor, c->a, &m, NULL) != CS_OK ||
        cs_message_unpack(&cs__config__certificate__descriptor,
                          cs_field_bytes(&((const Cs__Config__ConfigChanged *)m)->body), c->a, &m,
                          NULL) != CS_OK)
        return NULL;
    return (const Cs__Config__Certificate *)m;
}

static void add_certificate(struct call *c, json_t *to, const Cs__Store__RequestRecord *r)
{
    const Cs__Config__Certificate *used = certificate_used(c, r);
    struct cs_certificate_facts facts;
    struct view_entity e;
    if (used == NULL || used->n_chain == 0 ||
        cs_certificate_describe(cs_field_bytes(&used->chain[0]), &facts, NULL) != CS_OK)
        return;
    json_t *j =
        json_pack("{s:s,s:s,s:s,s:s,s:s}", "slug", used->slug, "name", used->name, "subject",
                  facts.subject, "issuer", facts.issuer, "serialNumber", facts.serial);
    answer_set(j, "purpose", used->purpose);
    set_hex(j, "sha256", cs_bytes(facts.sha256, sizeof(facts.sha256)));
    set_hex(j, "sha1", cs_bytes(facts.sha1, sizeof(facts.sha1)));
    if (view_get(c->g->view, CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE, used->id, true, c->a, &e,
                 NULL) == CS_OK) {
        const Cs__Config__Certificate *now = (const Cs__Config__Certificate *)e.message;
        if (now->revoked_ms != 0 && now->n_chain > 0 &&
            cs_bytes_eq(cs_field_bytes(&now->chain[0]), cs_field_bytes(&used->chain[0])))
            json_object_set_new(j, "revokedAt", answer_time(now->revoked_ms));
    }
    json_object_set_new(to, "certificate", j);
}

void lookup_answer(struct call *c, const struct file_digests *file)
{
    struct search s = {.c = c, .file = file};
    struct cs_err err = {0};
    bool complete = false;
    err.rc = digest_index_catch_up(c, &complete, &err);
    if (err.rc == CS_OK)
        err.rc = search(&s, &err);
    if (err.rc != CS_OK) {
        json_decref(s.match);
        answer_error(c, &err);
        return;
    }
    const struct file_verdict v = file_verdict_of(s.finding, file->inspected, complete);
    json_t *j =
        json_pack("{s:s,s:s,s:s}", "verdict", v.verdict, "reason", v.reason, "message", v.message);
    set_hex(j, "sha256", file->sha256);
    if (s.finding != FINDING_NONE) {
        json_object_set_new(j, "file", s.match);
        json_object_set_new(j, "signingRequest", status_row(c, &s.request));
        json_object_set_new(j, "origin", status_origin(s.request.request));
    }
    /* With a weaker finding, the request's certificate did not sign this file. */
    if (s.finding >= FINDING_CONTENT_MODIFIED)
        add_certificate(c, j, s.request.r);
    answer_json(c, 200, j);
}
