/* Every completed signature as a line; see audit_show.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_show.h"

#include "audit/audit_config.h"
#include "audit/audit_table.h"
#include "audit/audit_tell.h"
#include "audit_csv.h"
#include "audit_find.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/nearest.h"
#include "base/str.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/message.h"

#include "proto/audit.pb-c.h"
#include "proto/commands.pb-c.h"
#include "proto/common.pb-c.h"
#include "proto/events.pb-c.h"
#include "proto/evidence.pb-c.h"
#include "proto/results.pb-c.h"

#include <stdlib.h>
#include <string.h>

enum { HEX = 65, NEAR = 60 };

/* What is known of one request: ids, as its events say them. */
struct row {
    bool completed;
    bool has_inner; /* a file inside the artifact has the SHA-256 of the filter */
    bool by_signer; /* who says so; else the scheduler */
    int64_t at_ms;
    uint64_t leaf;
    char request[CS_UUID_TEXT];
    char project[CS_UUID_TEXT];
    char policy[CS_UUID_TEXT];
    char certificate[CS_UUID_TEXT];
    char submitter[CS_UUID_TEXT];
    char *file;      /* whole: it is how people find a signature */
    char *approvers; /* ids, with a space behind each */
    char sha256[HEX];
    char signed_sha256[HEX];
    char certificate_sha256[HEX];
    char key_sha256[HEX];
};

/* A certificate that was configured at some time. */
struct known {
    char sha256[HEX];
    char sha1[HEX];
    char key_sha256[HEX];
    char serial[CS_SERIAL_TEXT]; /* without leading zeros */
    const char *slug;
    const char *id;     /* "": of a revision that nobody may believe */
    int64_t revoked_ms; /* 0: it was not */
};

struct listing {
    const struct audit_filter *filter;
    const struct audit_telling *telling;
    struct audit_config config;
    struct cs_opener *opener;     /* borrowed */
    struct cs_log_source *source; /* borrowed */
    struct audit_table *rows;
    struct audit_table *certificate; /* that the filter means: see mean() */
    struct audit_table *project;
    struct audit_table *policy;
    struct known *certificates;
    size_t n_certificates;
    struct row **sorted;
    size_t n;
    size_t uncertain; /* rows that are listed because nobody knows whether they belong */
    size_t doubtful;  /* records that nobody may believe */
};

/* --- what the events say -----------------------------------------------------------------------
 */

static enum cs_rc copy(char **out, const char *text, struct cs_err *err)
{
    cs_free(*out);
    *out = cs_strdup(text);
    return *out != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

static void set_id(char out[CS_UUID_TEXT], const char *id)
{
    cs_str_cut(out, CS_UUID_TEXT, id);
}

static void digest(const ProtobufCBinaryData *d, char out[HEX])
{
    if (d->len == 32)
        cs_hex_encode(d->data, d->len, out);
}

static enum cs_rc note_submitted(struct row *r, const struct cs_event *e, struct cs_err *err)
{
    const Cs__Commands__RequestSubmitted *m = (const Cs__Commands__RequestSubmitted *)e->message;
    set_id(r->project, m->project_id);
    if (r->policy[0] == '\0')
        set_id(r->policy, m->policy_id);
    if (m->submitter != NULL)
        set_id(r->submitter, m->submitter->user_id);
    if (m->artifact != NULL) {
        digest(&m->artifact->sha256, r->sha256);
        return copy(&r->file, m->artifact->file_name, err);
    }
    if (m->hash != NULL)
        digest(&m->hash->hash, r->sha256);
    return copy(&r->file, m->hash != NULL ? "(hash)" : "", err);
}

static enum cs_rc note_authorized(struct row *r, const struct cs_event *e, struct cs_arena *a,
                                  struct cs_err *err)
{
    const Cs__Events__RequestAuthorized *m = (const Cs__Events__RequestAuthorized *)e->message;
    ProtobufCMessage *body = NULL;
    CS_AUTO_BUF ids = CS_BUF_INIT(1 << 20);
    for (size_t i = 0; i < m->n_approver_ids; i++)
        CS_TRY(cs_buf_addf(&ids, err, "%s ", m->approver_ids[i]));
    CS_TRY(copy(&r->approvers, ids.len == 0 ? "" : cs_buf_cstr(&ids), err));
    if (cs_message_unpack(&cs__evidence__authorization_body__descriptor,
                          cs_field_bytes(&m->authorization_body), a, &body, NULL) != CS_OK)
        return CS_OK;
    const Cs__Evidence__AuthorizationBody *b = (const Cs__Evidence__AuthorizationBody *)body;
    set_id(r->policy, b->policy_id);
    set_id(r->certificate, b->certificate_id);
    digest(&b->certificate_sha256, r->certificate_sha256);
    digest(&b->key_spki_sha256, r->key_sha256);
    return CS_OK;
}

/* The signer says it first; the scheduler's word counts when that is missing. */
static void note_completed(struct row *r, uint64_t leaf, const struct cs_event *e,
                           const Cs__Common__Artifact *made, bool signer)
{
    if (r->by_signer || (r->completed && !signer))
        return;
    r->completed = true;
    r->by_signer = signer;
    r->at_ms = e->header->occurred_at_ms;
    r->leaf = leaf;
    if (made != NULL)
        digest(&made->sha256, r->signed_sha256);
}

enum kind { OTHER, SUBMITTED, AUTHORIZED, COMPLETED, ENDED, INSPECTED };

static enum kind kind_of(const char *type)
{
    static const char *const types[] = {[SUBMITTED] = "cs.commands.RequestSubmitted",
                                        [AUTHORIZED] = "cs.events.RequestAuthorized",
                                        [COMPLETED] = "cs.results.SigningCompleted",
                                        [ENDED] = "cs.events.RequestStateChanged",
                                        [INSPECTED] = "cs.results.InspectionCompleted"};
    for (size_t i = 1; i < sizeof(types) / sizeof(types[0]); i++) {
        if (strcmp(types[i], type) == 0)
            return (enum kind)i;
    }
    return OTHER;
}

static enum cs_rc note_inner_files(const struct listing *l, struct row *r, const struct cs_event *e,
                                   struct cs_err *err)
{
    uint8_t sha256[32];
    enum audit_match match = AUDIT_MATCH_NONE;
    if (cs_hex_decode(l->filter->sha256, sha256, sizeof(sha256), NULL) == CS_OK)
        CS_TRY(audit_find_inner(l->source, e, sha256, &match, err));
    r->has_inner = r->has_inner || match != AUDIT_MATCH_NONE;
    return CS_OK;
}

static enum cs_rc note(struct listing *l, const struct cs_event *e, uint64_t leaf,
                       struct cs_arena *a, struct cs_err *err)
{
    const enum kind kind = kind_of(e->type->name);
    const Cs__Events__RequestStateChanged *s =
        kind == ENDED ? (const Cs__Events__RequestStateChanged *)e->message : NULL;
    const char *id = e->header->aggregate_id;
    if (s != NULL && s->state != CS__EVENTS__STATE__STATE_COMPLETED)
        return CS_OK;
    struct row *r = audit_table_add(l->rows, id, strlen(id), NULL);
    if (r == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    set_id(r->request, id);
    CS_TRY(note_inner_files(l, r, e, err));
    if (kind == INSPECTED)
        return CS_OK;
    if (kind == SUBMITTED)
        return note_submitted(r, e, err);
    if (kind == AUTHORIZED)
        return note_authorized(r, e, a, err);
    if (s != NULL)
        note_completed(r, leaf, e, s->signed_artifact, false);
    else
        note_completed(r, leaf, e,
                       ((const Cs__Results__SigningCompleted *)e->message)->signed_artifact, true);
    return CS_OK;
}

/* Most records are of other types: their signatures need not be verified for this. */
static enum cs_rc each_leaf(void *self, const struct audit_leaf *leaf, struct cs_err *err)
{
    struct listing *l = self;
    struct cs_raw_envelope raw;
    struct cs_event e;
    if (leaf->entry == NULL || strcmp(leaf->entry->topic, "cs.quarantine") == 0)
        return CS_OK;
    CS_TRY(audit_config_add_leaf(&l->config, leaf, err));
    const struct cs_bytes value = cs_field_bytes(&leaf->entry->value);
    if (cs_envelope_parse(value, 0, leaf->arena, &raw, NULL) != CS_OK ||
        kind_of(raw.type) == OTHER ||
        (kind_of(raw.type) == INSPECTED && l->filter->sha256[0] == '\0'))
        return CS_OK;
    if (cs_open(l->opener, value, leaf->entry->topic, leaf->entry->partition, leaf->arena, &e,
                NULL) != CS_OK) {
        l->doubtful++;
        return CS_OK;
    }
    return note(l, &e, leaf->index, leaf->arena, err);
}

/* --- certificates ------------------------------------------------------------------------------
 */

static void note_certificate(struct listing *l, const struct audit_revision *r)
{
    struct cs_certificate_facts f;
    const Cs__Config__Certificate *c = (const Cs__Config__Certificate *)r->body;
    if (c->n_chain == 0 || cs_certificate_describe(cs_field_bytes(&c->chain[0]), &f, NULL) != CS_OK)
        return;
    struct known *k = &l->certificates[l->n_certificates++];
    k->slug = c->slug;
    k->id = r->doubt == NULL ? r->key : "";
    k->revoked_ms = c->revoked_ms;
    cs_hex_encode(f.sha256, sizeof(f.sha256), k->sha256);
    cs_hex_encode(f.sha1, sizeof(f.sha1), k->sha1);
    cs_hex_encode(f.spki_sha256, sizeof(f.spki_sha256), k->key_sha256);
    memcpy(k->serial, f.serial, sizeof(k->serial));
}

static enum cs_rc learn_certificates(struct listing *l, struct cs_err *err)
{
    l->certificates = cs_calloc(l->config.n + 1, sizeof(*l->certificates));
    if (l->certificates == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < l->config.n; i++) {
        const struct audit_revision *r = &l->config.revisions[i];
        if (r->body != NULL && r->body->descriptor == &cs__config__certificate__descriptor)
            note_certificate(l, r);
    }
    return CS_OK;
}

/* NULL: it was never configured, as far as the log tells. */
static const struct known *certificate_of(const struct listing *l, const struct row *r)
{
    for (size_t i = 0; i < l->n_certificates; i++) {
        if (strcmp(l->certificates[i].sha256, r->certificate_sha256) == 0)
            return &l->certificates[i];
    }
    return NULL;
}

/* As the newest revision says: a revocation is in force before anybody enters it. */
static bool is_after_revocation(const struct listing *l, const struct row *r)
{
    size_t i = l->n_certificates;
    while (i > 0 && strcmp(l->certificates[i - 1].id, r->certificate) != 0)
        i--;
    const struct known *k = i == 0 ? NULL : &l->certificates[i - 1];
    return k != NULL && k->revoked_ms != 0 && r->at_ms >= k->revoked_ms &&
           strcmp(k->sha256, r->certificate_sha256) == 0;
}

/* --- which rows --------------------------------------------------------------------------------
 */

enum answer { NO, PERHAPS, YES };

static bool is_kind(const struct audit_revision *r, const char *kind)
{
    return r->change != NULL && strcmp(audit_config_kind(r), kind) == 0;
}

/* Which entities of a kind a filter means: id -> whether, by any name that they ever had: a
 * signature stays with what it was made under. NULL without a filter. */
static enum cs_rc mean(const struct listing *l, const char *kind, const char *text,
                       struct audit_table **out, struct cs_err *err)
{
    if (text == NULL)
        return CS_OK;
    *out = audit_table_new(sizeof(bool));
    if (*out == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < l->config.n; i++) {
        const struct audit_revision *r = &l->config.revisions[i];
        if (!is_kind(r, kind))
            continue;
        bool *meant =
            audit_table_add(*out, r->change->entity_id, strlen(r->change->entity_id), NULL);
        if (meant == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory");
        *meant = *meant || audit_config_matches(&l->config, r, text);
    }
    return CS_OK;
}

static enum answer named(const struct audit_table *meant, const char *id, const char *text)
{
    if (text == NULL || cs_str_eq_nocase(id, text))
        return YES;
    const bool *is = audit_table_get(meant, id, strlen(id));
    if (is == NULL)
        return id[0] != '\0' && cs_uuid_valid(text) ? NO : PERHAPS;
    return *is ? YES : NO;
}

static enum answer fingerprinted(const struct listing *l, const struct row *r)
{
    const char *f = l->filter->fingerprint;
    const struct known *k = certificate_of(l, r);
    if (*f == '\0' || strcmp(f, r->certificate_sha256) == 0 || strcmp(f, r->key_sha256) == 0 ||
        (k != NULL && strcmp(f, k->sha1) == 0))
        return YES;
    return r->certificate_sha256[0] == '\0' || (k == NULL && strlen(f) == 40) ? PERHAPS : NO;
}

static bool is_serial(const struct audit_filter *f, const char *serial)
{
    char trimmed[CS_SERIAL_TEXT];
    memcpy(trimmed, serial, sizeof(trimmed));
    audit_serial_trim(trimmed);
    return strcmp(trimmed, f->serial[0]) == 0 || strcmp(trimmed, f->serial[1]) == 0;
}

static bool wants_serial(const struct audit_filter *f)
{
    return f->serial[0][0] != '\0' || f->serial[1][0] != '\0';
}

static enum answer numbered(const struct listing *l, const struct row *r)
{
    const struct known *k = certificate_of(l, r);
    if (!wants_serial(l->filter))
        return YES;
    return k == NULL ? PERHAPS : is_serial(l->filter, k->serial) ? YES : NO;
}

static enum answer of_artifact(const struct listing *l, const struct row *r)
{
    const char *f = l->filter->sha256;
    if (*f == '\0' || r->has_inner || strcmp(f, r->sha256) == 0 || strcmp(f, r->signed_sha256) == 0)
        return YES;
    return r->file == NULL ? PERHAPS : NO;
}

static enum answer wanted(const struct listing *l, const struct row *r)
{
    const struct audit_filter *f = l->filter;
    const enum answer answers[] = {named(l->certificate, r->certificate, f->certificate),
                                   named(l->project, r->project, f->project),
                                   named(l->policy, r->policy, f->policy),
                                   fingerprinted(l, r),
                                   numbered(l, r),
                                   of_artifact(l, r)};
    enum answer least = YES;
    if (!r->completed || r->at_ms < f->since_ms || r->at_ms > f->until_ms)
        return NO;
    for (size_t i = 0; i < sizeof(answers) / sizeof(answers[0]); i++)
        least = answers[i] < least ? answers[i] : least;
    return least;
}

static void collect(void *ctx, const void *key, size_t len, void *value)
{
    struct listing *l = ctx;
    const enum answer a = wanted(l, value);
    (void)key;
    (void)len;
    if (a == NO || (a == PERHAPS && !CS_GUARD("audit-list-perhaps")))
        return;
    l->uncertain += a == PERHAPS ? 1 : 0;
    l->sorted[l->n++] = value;
}

/* --- what nobody has ---------------------------------------------------------------------------
 */

static void say_near(const char *what, const char *typed, const struct cs_nearest *near)
{
    fprintf(stderr, "countersign: the audit log has no %s ", what);
    CS_AUTO_BUF shown = CS_BUF_INIT(4096);
    cs_ignore(cs_text_show(&shown, typed, strlen(typed), NULL), "what does not fit is left out");
    fwrite(shown.ptr, 1, shown.len, stderr);
    if (near->name != NULL)
        fprintf(stderr, "; did you mean %s?", near->name);
    fputc('\n', stderr);
}

static void check_name(const struct listing *l, const char *kind, const char *text)
{
    struct cs_nearest near = {.typed = text};
    const char *last = text == NULL ? NULL : strrchr(text, '/');
    if (text == NULL)
        return;
    if (last != NULL)
        near.typed = last + 1;
    for (size_t i = 0; i < l->config.n; i++) {
        const struct audit_revision *r = &l->config.revisions[i];
        if (!is_kind(r, kind))
            continue;
        if (audit_config_matches(&l->config, r, text))
            return;
        cs_nearest_try(&near, audit_config_text(r, "slug"));
    }
    say_near(kind, text, &near);
}

/* Digests are too long for whole names: what begins or ends alike is compared without its end. */
static bool try_digits(struct cs_nearest *near, const char *typed, const char *candidate)
{
    static char kept[HEX]; /* of the nearest one */
    char cut[HEX];
    const size_t n = strlen(typed);
    if (strcmp(typed, candidate) == 0)
        return true;
    if (strlen(candidate) != n || n < 8 ||
        (strncmp(typed, candidate, 4) != 0 && strcmp(typed + n - 4, candidate + n - 4) != 0))
        return false;
    snprintf(cut, sizeof(cut), "%.*s", NEAR, candidate);
    const char *before = near->name;
    const size_t distance = near->distance;
    cs_nearest_try(near, cut);
    if (near->name == cut) {
        memcpy(kept, candidate, n + 1);
        near->name = kept;
    } else {
        near->name = before;
        near->distance = distance;
    }
    return false;
}

static void check_fingerprint(const struct listing *l)
{
    char cut[HEX];
    const char *f = l->filter->fingerprint;
    struct cs_nearest near = {.typed = cut};
    snprintf(cut, sizeof(cut), "%.*s", NEAR, f);
    for (size_t i = 0; i < l->n_certificates; i++) {
        const struct known *k = &l->certificates[i];
        if (try_digits(&near, f, k->sha256) || try_digits(&near, f, k->key_sha256) ||
            try_digits(&near, f, k->sha1))
            return;
    }
    if (*f != '\0')
        say_near("key or certificate with the fingerprint", f, &near);
}

static void check_serial(const struct listing *l)
{
    struct cs_nearest near = {.typed = l->filter->serial[0]};
    if (!wants_serial(l->filter))
        return;
    for (size_t i = 0; i < l->n_certificates; i++) {
        if (is_serial(l->filter, l->certificates[i].serial))
            return;
        cs_nearest_try(&near, l->certificates[i].serial);
    }
    say_near("certificate with the serial number", l->filter->serial[0], &near);
}

struct searching {
    const char *typed;
    struct cs_nearest near;
    bool found;
};

static void look_at(void *ctx, const void *key, size_t len, void *value)
{
    struct searching *s = ctx;
    const struct row *r = value;
    (void)key;
    (void)len;
    s->found = s->found || r->has_inner || try_digits(&s->near, s->typed, r->sha256) ||
               try_digits(&s->near, s->typed, r->signed_sha256);
}

static void check_artifact(const struct listing *l)
{
    char cut[HEX];
    struct searching s = {.typed = l->filter->sha256, .near = {.typed = cut}};
    snprintf(cut, sizeof(cut), "%.*s", NEAR, s.typed);
    if (*s.typed == '\0')
        return;
    audit_table_each(l->rows, look_at, &s);
    if (s.found)
        return;
    say_near("file with the SHA-256", s.typed, &s.near);
    fputs("countersign: older versions did not record the signed hashes of inner files; "
          "'countersign audit show FILE' also searches by signature\n",
          stderr);
}

/* An empty list may be the truth, or a slip of the pen. */
static void tell_slips(const struct listing *l)
{
    check_name(l, "certificate", l->filter->certificate);
    check_name(l, "project", l->filter->project);
    check_name(l, "signing policy", l->filter->policy);
    check_fingerprint(l);
    check_serial(l);
    check_artifact(l);
}

static void tell_doubts(const struct listing *l)
{
    if (l->n == l->uncertain)
        tell_slips(l);
    if (l->uncertain > 0)
        fprintf(stderr,
                "countersign: %zu of these signatures may not match the filters; they are listed "
                "because the audit log lacks the data to decide\n",
                l->uncertain);
    if (l->doubtful > 0)
        fprintf(stderr,
                "countersign: %zu records failed verification and are not listed; run 'countersign "
                "audit verify' for details\n",
                l->doubtful);
}

/* --- on paper ----------------------------------------------------------------------------------
 */

static int by_time(const void *a, const void *b)
{
    const struct row *x = *(struct row *const *)a;
    const struct row *y = *(struct row *const *)b;
    if (x->at_ms != y->at_ms)
        return x->at_ms < y->at_ms ? -1 : 1;
    return x->leaf < y->leaf ? -1 : x->leaf > y->leaf;
}

/* A row in the words of people. */
struct shown {
    char at[CS_TIME_TEXT];
    const char *file; /* "": its submission is not in this log */
    const char *certificate;
    const char *policy;
    const char *project;
    const char *submitter;
    const char *serial;
    bool revoked; /* when it was made, or before */
    struct cs_buf approvers;
};

static void name_approvers(const struct listing *l, const char *ids, struct cs_buf *out)
{
    char id[CS_UUID_TEXT + 1];
    while (ids != NULL && *ids != '\0') {
        const size_t n = strcspn(ids, " ");
        snprintf(id, sizeof(id), "%.*s", (int)(n < sizeof(id) ? n : sizeof(id) - 1), ids);
        cs_ignore(cs_buf_addf(out, NULL, "%s%s", out->len == 0 ? "" : " ",
                              audit_config_slug(&l->config, id)),
                  "what does not fit is left out");
        ids += n + 1;
    }
}

static void describe(const struct listing *l, const struct row *r, struct shown *s)
{
    const struct known *k = certificate_of(l, r);
    *s = (struct shown){.file = r->file == NULL ? "" : r->file,
                        .certificate = audit_config_slug(&l->config, r->certificate),
                        .policy = audit_config_slug(&l->config, r->policy),
                        .project = audit_config_slug(&l->config, r->project),
                        .submitter = audit_config_slug(&l->config, r->submitter),
                        .serial = k == NULL ? "" : k->serial,
                        .revoked = is_after_revocation(l, r),
                        .approvers = CS_BUF_INIT(1 << 20)};
    cs_time_format(r->at_ms, s->at);
    name_approvers(l, r->approvers, &s->approvers);
}

static const char *approvers_of(struct shown *s)
{
    return s->approvers.len == 0 ? "" : cs_buf_cstr(&s->approvers);
}

static void print_csv(const struct row *r, struct shown *s)
{
    char leaf[24];
    char serial[CS_SERIAL_TEXT + 2]; /* "0x": no spreadsheet makes a number of it */
    snprintf(leaf, sizeof(leaf), "%llu", (unsigned long long)r->leaf);
    snprintf(serial, sizeof(serial), "%s%s", *s->serial == '\0' ? "" : "0x", s->serial);
    audit_csv_plain(s->at, false);
    audit_csv_plain(r->request, false);
    audit_csv_text(s->file, false);
    audit_csv_plain(r->sha256, false);
    audit_csv_plain(r->signed_sha256, false);
    audit_csv_text(s->certificate, false);
    audit_csv_text(s->policy, false);
    audit_csv_text(s->project, false);
    audit_csv_text(s->submitter, false);
    audit_csv_text(approvers_of(s), false);
    audit_csv_plain(leaf, false);
    audit_csv_plain(serial, false);
    audit_csv_plain(r->certificate_sha256, false);
    audit_csv_plain(r->key_sha256, false);
    audit_csv_plain(s->revoked ? "yes" : "", true);
}

static json_t *row_json(const struct row *r, struct shown *s)
{
    return json_pack("{s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:s,s:I,s:s,s:s,s:s,s:b}", "completedAt",
                     s->at, "request", r->request, "file", s->file, "sha256", r->sha256,
                     "signedSha256", r->signed_sha256, "certificate", s->certificate, "policy",
                     s->policy, "project", s->project, "submitter", s->submitter, "approvers",
                     approvers_of(s), "leaf", (json_int_t)r->leaf, "serial", s->serial,
                     "certificateSha256", r->certificate_sha256, "keySha256", r->key_sha256,
                     "afterRevocation", s->revoked);
}

static void print_text(const struct row *r, struct shown *s)
{
    printf("%s  %s  ", s->at, r->request);
    audit_print(s->certificate);
    fputs("  ", stdout);
    audit_print(s->file);
    fputs("  by ", stdout);
    audit_print(s->submitter);
    if (s->approvers.len > 0) {
        fputs(", approved by ", stdout);
        audit_print(approvers_of(s));
    }
    if (s->revoked)
        fputs(", after the certificate was revoked", stdout);
    printf("  leaf %llu", (unsigned long long)r->leaf);
    if (r->sha256[0] != '\0')
        printf("  sha256 %s", r->sha256);
    if (r->signed_sha256[0] != '\0')
        printf("  signed %s", r->signed_sha256);
    putchar('\n');
}

static void print_rows(const struct listing *l)
{
    json_t *list = json_array();
    if (l->telling->csv)
        fputs(AUDIT_CSV_MARK "completed_at,request,file,sha256,signed_sha256,certificate,policy,"
                             "project,submitter,approvers,leaf,serial,certificate_sha256,"
                             "key_sha256,after_revocation\r\n",
              stdout);
    for (size_t i = 0; i < l->n; i++) {
        struct shown s;
        describe(l, l->sorted[i], &s);
        if (l->telling->json)
            json_array_append_new(list, row_json(l->sorted[i], &s));
        else if (l->telling->csv)
            print_csv(l->sorted[i], &s);
        else
            print_text(l->sorted[i], &s);
        cs_buf_done(&s.approvers);
    }
    if (l->telling->json) {
        json_dumpf(list, stdout, JSON_INDENT(2));
        putchar('\n');
    }
    json_decref(list);
}

/* --- all of it ---------------------------------------------------------------------------------
 */

static enum cs_rc read_and_print(struct listing *l, struct audit_opened *o,
                                 struct audit_report *report, struct cs_err *err)
{
    const struct audit_walk w = {.source = o->source,
                                 .head = o->checkpoint.head,
                                 .progress = report,
                                 .what = "signatures",
                                 .self = l,
                                 .leaf = each_leaf};
    CS_TRY(audit_walk(&w, err));
    CS_TRY(audit_config_open(&l->config, &o->trust, err));
    CS_TRY(learn_certificates(l, err));
    CS_TRY(mean(l, "certificate", l->filter->certificate, &l->certificate, err));
    CS_TRY(mean(l, "project", l->filter->project, &l->project, err));
    CS_TRY(mean(l, "signing policy", l->filter->policy, &l->policy, err));
    l->sorted = cs_calloc(audit_table_count(l->rows) + 1, sizeof(struct row *));
    if (l->sorted == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    audit_table_each(l->rows, collect, l);
    qsort(l->sorted, l->n, sizeof(l->sorted[0]), by_time);
    print_rows(l);
    tell_doubts(l);
    return CS_OK;
}

static void forget(void *ctx, const void *key, size_t len, void *value)
{
    struct row *r = value;
    (void)ctx;
    (void)key;
    (void)len;
    cs_free(r->file);
    cs_free(r->approvers);
}

static enum cs_rc list(struct audit_opened *o, const struct audit_filter *f,
                       const struct audit_telling *t, struct audit_report *report,
                       struct cs_err *err)
{
    struct listing l = {.filter = f, .telling = t};
    const struct audit_version *newest = audit_trust_newest(&o->trust);
    if (newest == NULL)
        return cs_err_code(err, CS_NOT_FOUND, "audit.no_registry",
                           "no trust registry signed by this root key was found; check that "
                           "root.pub belongs to this installation");
    l.opener = newest->opener;
    l.source = o->source;
    l.rows = audit_table_new(sizeof(struct row));
    enum cs_rc rc = l.rows == NULL ? cs_err_set(err, CS_NOMEM, "out of memory")
                                   : audit_config_init(&l.config, err);
    if (rc == CS_OK)
        rc = read_and_print(&l, o, report, err);
    if (l.rows != NULL)
        audit_table_each(l.rows, forget, NULL);
    audit_table_free(l.rows);
    audit_table_free(l.certificate);
    audit_table_free(l.project);
    audit_table_free(l.policy);
    audit_config_done(&l.config);
    cs_free(l.certificates);
    cs_free(l.sorted);
    return rc;
}

enum cs_rc audit_list(const struct audit_question *q, const struct audit_filter *f,
                      const struct audit_telling *t, struct audit_report *report,
                      struct cs_err *err)
{
    struct audit_opened *o = cs_calloc(1, sizeof(*o));
    if (o == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    enum cs_rc rc = audit_open(q, report, o, err);
    if (rc == CS_OK)
        rc = list(o, f, t, report, err);
    audit_opened_done(o);
    cs_free(o);
    return rc;
}
