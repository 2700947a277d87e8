/* Turns verified events into ownership records; see key_records.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "trust/key_records.h"

#include "base/mem.h"
#include "base/str.h"
#include "codec/field.h"
#include "codec/message.h"

#include "proto/commands.pb-c.h"
#include "proto/config.pb-c.h"
#include "proto/results.pb-c.h"

#include <string.h>

enum { FIRST_CAPACITY = 16 };

void cs_key_records_done(struct cs_key_records *r)
{
    cs_free(r->list);
    *r = (struct cs_key_records){0};
}

enum cs_rc cs_key_records_add(struct cs_key_records *r, const struct cs_key_record *record,
                              struct cs_err *err)
{
    if (r->n == r->capacity) {
        const size_t capacity = r->capacity == 0 ? FIRST_CAPACITY : 2 * r->capacity;
        struct cs_key_record *list = cs_realloc(r->list, capacity, sizeof(*list));
        if (list == NULL)
            return cs_err_set(err, CS_NOMEM, "out of memory for the key ownership records");
        r->list = list;
        r->capacity = capacity;
    }
    r->list[r->n++] = *record;
    return CS_OK;
}

static struct cs_key_record new_record(enum cs_key_record_kind kind, const char *id,
                                       const char *organization_id)
{
    struct cs_key_record record = {.kind = kind};
    cs_str_cut(record.id, sizeof(record.id), id);
    cs_str_cut(record.organization_id, sizeof(record.organization_id), organization_id);
    return record;
}

static void set_key(struct cs_key_record *record, const char *pool, const char *label,
                    struct cs_bytes spki_sha256)
{
    cs_str_cut(record->pool, sizeof(record->pool), pool);
    cs_sha256(label, strlen(label), record->label_sha256);
    if (spki_sha256.len == sizeof(record->spki_sha256))
        memcpy(record->spki_sha256, spki_sha256.ptr, spki_sha256.len);
}

static enum cs_rc add_with_header(struct cs_key_records *r, struct cs_key_record *record,
                                  const struct cs_event *e, struct cs_err *err)
{
    record->at_ms = e->header->occurred_at_ms;
    record->before_ownership = e->header->schema_version <= CS_SCHEMA_BEFORE_OWNERSHIP;
    return cs_key_records_add(r, record, err);
}

struct cs_key_record cs_key_record_of_certificate(const Cs__Config__Certificate *c, int64_t at_ms)
{
    struct cs_key_record record = new_record(CS_RECORD_CERTIFICATE, c->id, c->organization_id);
    set_key(&record, c->pool, c->key_label, cs_field_bytes(&c->spki_sha256));
    record.at_ms = at_ms;
    return record;
}

static enum cs_rc add_key_event(struct cs_key_records *r, const struct cs_event *e,
                                struct cs_err *err)
{
    if (e->message->descriptor == &cs__commands__key_requested__descriptor) {
        const Cs__Commands__KeyRequested *m = (const Cs__Commands__KeyRequested *)e->message;
        struct cs_key_record record =
            new_record(CS_RECORD_KEY_REQUESTED, m->key_id, m->organization_id);
        set_key(&record, m->pool, m->label, cs_bytes(NULL, 0));
        return m->existing ? CS_OK : add_with_header(r, &record, e, err);
    }
    if (e->message->descriptor != &cs__results__key_made__descriptor)
        return CS_OK;
    const Cs__Results__KeyMade *m = (const Cs__Results__KeyMade *)e->message;
    struct cs_key_record record = new_record(CS_RECORD_KEY_MADE, m->key_id, m->organization_id);
    /* The pool comes from the registry entry of the keyd that signed the event. */
    set_key(&record, e->pool, m->label, cs_field_bytes(&m->key_spki_sha256));
    record.created = m->created;
    record.imported = m->imported;
    return add_with_header(r, &record, e, err);
}

static enum cs_rc add_certificate(struct cs_key_records *r, const struct cs_event *e,
                                  struct cs_opener *opener, struct cs_arena *a, struct cs_err *err)
{
    const Cs__Config__ConfigChanged *change = (const Cs__Config__ConfigChanged *)e->message;
    ProtobufCMessage *body = NULL;
    const enum cs_rc rc = cs_message_unpack(&cs__config__certificate__descriptor,
                                            cs_field_bytes(&change->body), a, &body, NULL);
    if (rc != CS_OK) /* an unreadable certificate signs nothing */
        return rc == CS_NOMEM ? cs_err_set(err, rc, "out of memory") : CS_OK;
    struct cs_key_record record =
        cs_key_record_of_certificate((const Cs__Config__Certificate *)body, 0);
    record.revision = change->revision;
    record.deleted = change->deleted;
    CS_TRY(add_with_header(r, &record, e, err));
    for (size_t i = 0; i < change->n_key_records; i++) {
        struct cs_event carried;
        if (cs_open(opener, cs_field_bytes(&change->key_records[i]), NULL, -1, a, &carried, NULL) ==
            CS_OK)
            CS_TRY(add_key_event(r, &carried, err));
    }
    return CS_OK;
}

enum cs_rc cs_key_records_add_event(struct cs_key_records *r, const struct cs_event *e,
                                    struct cs_opener *opener, struct cs_arena *a,
                                    struct cs_err *err)
{
    if (e->message->descriptor != &cs__config__config_changed__descriptor)
        return add_key_event(r, e, err);
    const Cs__Config__ConfigChanged *change = (const Cs__Config__ConfigChanged *)e->message;
    if (change->kind == CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE)
        return add_certificate(r, e, opener, a, err);
    if (change->kind != CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION)
        return CS_OK;
    struct cs_key_record record =
        new_record(CS_RECORD_ORGANIZATION, change->entity_id, change->entity_id);
    return add_with_header(r, &record, e, err);
}

bool cs_key_record_has_key(const struct cs_key_record *record, struct cs_bytes spki_sha256)
{
    return cs_bytes_eq(cs_bytes(record->spki_sha256, sizeof(record->spki_sha256)), spki_sha256);
}

bool cs_key_record_has_label(const struct cs_key_record *record, const char *organization_id,
                             const char *label)
{
    uint8_t digest[CS_SHA256_SIZE];
    cs_sha256(label, strlen(label), digest);
    return strcmp(record->organization_id, organization_id) == 0 &&
           memcmp(record->label_sha256, digest, sizeof(digest)) == 0;
}
