/* Groups signing operations and checks each group against the key ownership records.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_ownership.h"

#include "base/guard.h"
#include "base/hex.h"
#include "base/str.h"
#include "codec/field.h"

#include "proto/results.pb-c.h"

#include <string.h>

/* keyd may have read the registry this long before it wrote its event. */
enum { REGISTRY_GRACE_MS = 60000 };
enum { SCRATCH_BYTES = 4 << 20 };

/* Identifies uses that have the same verdict. It has no padding, because the table hashes it. */
struct group_id {
    char organization_id[CS_UUID_TEXT];
    char certificate_id[CS_UUID_TEXT]; /* empty for CSRs */
    char pool[CS_POOL_NAME];
    uint8_t spki_sha256[CS_SHA256_SIZE];
    uint8_t before_ownership;
    uint8_t registry_version[sizeof(uint64_t)];
};

struct sample {
    int64_t authorized_ms;
    int64_t signed_ms;
    char request_id[CS_UUID_TEXT];
    struct audit_kept_place place;
};

struct group {
    uint64_t count;
    struct sample first;
    struct sample last;
};

enum cs_rc audit_ownership_init(struct audit_ownership *o, struct audit_report *report,
                                const struct audit_trust *trust, struct cs_err *err)
{
    *o = (struct audit_ownership){.report = report,
                                  .trust = trust,
                                  .scratch = cs_arena_new(SCRATCH_BYTES),
                                  .uses = audit_table_new(sizeof(struct group))};
    return o->uses != NULL && o->scratch != NULL ? CS_OK
                                                 : cs_err_set(err, CS_NOMEM, "out of memory");
}

void audit_ownership_done(struct audit_ownership *o)
{
    cs_key_records_done(&o->records);
    cs_arena_free(o->scratch);
    audit_table_free(o->uses);
}

enum cs_rc audit_ownership_use(struct audit_ownership *o, const struct audit_place *where,
                               const struct audit_key_use *use, struct cs_err *err)
{
    const struct cs_key_access *access = &use->access;
    const uint64_t version = cs_trust_version(audit_trust_at(o->trust, use->signed_at_ms)->trust);
    struct group_id id = {.before_ownership = use->before_ownership};
    struct sample sample = {.authorized_ms = access->at_ms, .signed_ms = use->signed_at_ms};
    cs_str_cut(id.organization_id, sizeof(id.organization_id), access->organization_id);
    cs_str_cut(id.certificate_id, sizeof(id.certificate_id),
               access->certificate_id == NULL ? "" : access->certificate_id);
    cs_str_cut(id.pool, sizeof(id.pool), access->pool);
    if (access->spki_sha256.len == sizeof(id.spki_sha256))
        memcpy(id.spki_sha256, access->spki_sha256.ptr, sizeof(id.spki_sha256));
    memcpy(id.registry_version, &version, sizeof(id.registry_version));
    cs_str_cut(sample.request_id, sizeof(sample.request_id), use->request_id);
    audit_place_keep(&sample.place, where);
    struct group *g = audit_table_add(o->uses, &id, sizeof(id), NULL);
    if (g == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (g->count == 0 || sample.signed_ms < g->first.signed_ms)
        g->first = sample;
    if (g->count == 0 || sample.signed_ms >= g->last.signed_ms)
        g->last = sample;
    g->count++;
    return CS_OK;
}

enum cs_rc audit_ownership_event(struct audit_ownership *o, const struct audit_place *where,
                                 const struct cs_event *e, struct cs_err *err)
{
    cs_arena_reset(o->scratch);
    CS_TRY(cs_key_records_add_event(&o->records, e, audit_trust_newest(o->trust)->opener,
                                    o->scratch, err));
    if (e->message->descriptor != &cs__results__key_made__descriptor)
        return CS_OK;
    const Cs__Results__KeyMade *m = (const Cs__Results__KeyMade *)e->message;
    if (m->imported) /* the organization supplied the private key that signed this CSR */
        return CS_OK;
    const struct audit_key_use csr = {.access = {.organization_id = m->organization_id,
                                                 .pool = e->pool,
                                                 .spki_sha256 = cs_field_bytes(&m->key_spki_sha256),
                                                 .at_ms = e->header->occurred_at_ms},
                                      .request_id = m->key_id,
                                      .signed_at_ms = e->header->occurred_at_ms,
                                      .before_ownership =
                                          e->header->schema_version <= CS_SCHEMA_BEFORE_OWNERSHIP ||
                                          m->requested_by_older};
    return audit_ownership_use(o, where, &csr, err);
}

/* --- the verdict ------------------------------------------------------------------------------ */

struct final_check {
    const struct audit_ownership *o;
    int64_t settled_ms;
};

static bool is_permitted(const struct final_check *e, const struct group_id *id,
                         const struct sample *s, struct cs_err *why)
{
    const bool csr = id->certificate_id[0] == '\0';
    const struct cs_key_access access = {.organization_id = id->organization_id,
                                         .pool = id->pool,
                                         .spki_sha256 =
                                             cs_bytes(id->spki_sha256, sizeof(id->spki_sha256)),
                                         .certificate_id = csr ? NULL : id->certificate_id,
                                         .at_ms = s->authorized_ms};
    const int64_t times[] = {s->signed_ms - REGISTRY_GRACE_MS, s->signed_ms};
    struct cs_key_status status;
    for (size_t i = 0; i < 2; i++) {
        const struct cs_trust *trust = audit_trust_at(e->o->trust, times[i])->trust;
        if (cs_key_check(cs_trust_registry(trust), &e->o->records, &access, &status, why) == CS_OK)
            return true;
    }
    /* A CSR comes before the certificate that binds its key to a pool. */
    if (csr && strcmp(why->code, CS_KEY_OTHER_POOL) == 0)
        return true;
    /* Older versions needed no owner, and a recent record may still be on its way to the log. */
    return strcmp(why->code, CS_KEY_NOT_OWNED) == 0 && status.basis == CS_KEY_UNOWNED &&
           (id->before_ownership || s->signed_ms >= e->settled_ms);
}

static const char *reason_of(const char *code)
{
    if (strcmp(code, CS_KEY_NOT_OWNED) == 0)
        return "the organization does not own the key";
    return strcmp(code, CS_KEY_OTHER_POOL) == 0 ? "the key belongs to another pool"
                                                : "the pool is restricted to other organizations";
}

static void check_group(void *ctx, const void *key, size_t len, void *value)
{
    const struct final_check *e = ctx;
    const struct group_id *id = key;
    const struct group *g = value;
    const struct sample *s = &g->first;
    struct cs_err why = {0};
    char hex[2 * CS_SHA256_SIZE + 1];
    char text[512];
    if (len != sizeof(*id))
        return;
    if (is_permitted(e, id, s, &why))
        s = &g->last;
    if (is_permitted(e, id, s, &why))
        return;
    const struct audit_place where = audit_place_of(&s->place);
    cs_hex_encode(id->spki_sha256, sizeof(id->spki_sha256), hex);
    cs_ignore(cs_strf(text, sizeof(text), NULL,
                      "key %s signed %s %s for organization %s in pool '%s', but %s (similar "
                      "signing operations: %llu)",
                      hex, id->certificate_id[0] == '\0' ? "the CSR of key request" : "request",
                      s->request_id, id->organization_id, id->pool, reason_of(why.code),
                      (unsigned long long)g->count),
              "all parts are bounded");
    if (id->before_ownership && CS_GUARD("audit-foreign-key-warning"))
        audit_warning(e->o->report, &where, "audit.foreign_key",
                      "%s. This was allowed by an earlier version that did not check key ownership",
                      text);
    else
        audit_finding(e->o->report, AUDIT_UNAUTHORIZED, &where, "audit.foreign_key", "%s", text);
}

void audit_ownership_end(struct audit_ownership *o, int64_t settled_ms)
{
    struct final_check e = {.o = o, .settled_ms = settled_ms};
    if (CS_GUARD("audit-foreign-key"))
        audit_table_each(o->uses, check_group, &e);
}

void audit_ownership_state(struct audit_ownership *o, struct audit_resume_file *s)
{
    uint64_t n = o->records.n;
    audit_resume_file_bytes(s, &n, sizeof(n));
    for (uint64_t i = 0; i < n && !audit_resume_file_failed(s); i++) {
        struct cs_key_record record = {.kind = CS_RECORD_ORGANIZATION};
        if (!audit_resume_file_is_reading(s))
            record = o->records.list[i];
        audit_resume_file_bytes(s, &record, sizeof(record));
        if (audit_resume_file_is_reading(s) &&
            cs_key_records_add(&o->records, &record, NULL) != CS_OK)
            audit_resume_file_fail(s);
    }
    audit_resume_file_table(s, o->uses);
}
