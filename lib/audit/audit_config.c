/* Collects and verifies the configuration revisions in an audit log.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_config.h"

#include "audit_table.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/field.h"
#include "codec/json_members.h"
#include "codec/message.h"
#include "config/entity.h"
#include "port/bus.h"
#include "trust/registry_record.h"

#include "proto/audit.pb-c.h"
#include "proto/common.pb-c.h"

#include <string.h>

static const struct {
    const char *name;
    const char *parent; /* the body's field that holds the parent's id */
} kinds[] = {[CS__CONFIG__ENTITY_KIND__ENTITY_UNSPECIFIED] = {"entity", NULL},
             [CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION] = {"organization", NULL},
             [CS__CONFIG__ENTITY_KIND__ENTITY_USER] = {"user", NULL},
             [CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN] = {"token", "user_id"},
             [CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE] = {"certificate", NULL},
             [CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT] = {"project", NULL},
             [CS__CONFIG__ENTITY_KIND__ENTITY_ARTIFACT_CONFIGURATION] = {"artifact configuration",
                                                                         "project_id"},
             [CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY] = {"signing policy", "project_id"},
             [CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE] = {"freeze", NULL},
             [CS__CONFIG__ENTITY_KIND__ENTITY_GROUP] = {"group", NULL},
             [CS__CONFIG__ENTITY_KIND__ENTITY_WEBHOOK] = {"webhook", NULL}};

static size_t kind_of(const struct audit_revision *r)
{
    const size_t kind = r->change == NULL ? 0 : (size_t)r->change->kind;
    return kind < sizeof(kinds) / sizeof(kinds[0]) ? kind : 0;
}

const char *audit_config_kind(const struct audit_revision *r)
{
    return r->registry.len > 0 ? "registry" : kinds[kind_of(r)].name;
}

const char *audit_config_text(const struct audit_revision *r, const char *field)
{
    const ProtobufCFieldDescriptor *f =
        r->body == NULL
            ? NULL
            : protobuf_c_message_descriptor_get_field_by_name(r->body->descriptor, field);
    const uint8_t *base = (const uint8_t *)r->body;
    return f == NULL || f->type != PROTOBUF_C_TYPE_STRING || f->label == PROTOBUF_C_LABEL_REPEATED
               ? ""
               : *(char *const *)(const void *)(base + f->offset);
}

const char *audit_config_slug(const struct audit_config *c, const char *id)
{
    const char *name = cs_json_string(c->names, id);
    return name != NULL ? name : id;
}

/* A freeze identifies a key only by its digest, so return the key's certificate, which has a
 * name. */
const struct audit_revision *audit_config_freeze_target(const struct audit_config *c,
                                                        const struct audit_revision *r)
{
    const char *target = audit_config_text(r, "target");
    for (size_t i = *target == '\0' ? 0 : c->n; i > 0; i--) {
        const struct audit_revision *t = &c->revisions[i - 1];
        char hex[65] = "";
        if (t->change == NULL)
            continue;
        if (strcmp(t->change->entity_id, target) == 0)
            return t;
        if (kind_of(t) != CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE || t->body == NULL)
            continue;
        const ProtobufCBinaryData *d = &((const Cs__Config__Certificate *)t->body)->spki_sha256;
        if (d->len == 32)
            cs_hex_encode(d->data, d->len, hex);
        if (strcmp(hex, target) == 0)
            return t;
    }
    return NULL;
}

static void plain_name(const struct audit_config *c, const struct audit_revision *r,
                       char out[AUDIT_CONFIG_NAME])
{
    const char *parent = kinds[kind_of(r)].parent;
    const char *own = audit_config_slug(c, r->change->entity_id);
    if (parent != NULL && r->body != NULL)
        snprintf(out, AUDIT_CONFIG_NAME, "%.120s/%.120s",
                 audit_config_slug(c, audit_config_text(r, parent)), own);
    else
        snprintf(out, AUDIT_CONFIG_NAME, "%.240s", own);
}

void audit_config_name(const struct audit_config *c, const struct audit_revision *r,
                       char out[AUDIT_CONFIG_NAME])
{
    const char *target = audit_config_text(r, "target");
    const struct audit_revision *stopped = audit_config_freeze_target(c, r);
    char name[AUDIT_CONFIG_NAME];
    if (r->change == NULL) {
        snprintf(out, AUDIT_CONFIG_NAME, "%.240s",
                 r->registry.len > 0 ? "registry" : audit_config_slug(c, r->key));
    } else if (*target != '\0') {
        snprintf(name, sizeof(name), "%.100s", target);
        if (stopped != NULL)
            plain_name(c, stopped, name);
        snprintf(out, AUDIT_CONFIG_NAME, "%.20s %.260s", audit_config_text(r, "kind"), name);
    } else {
        plain_name(c, r, out);
    }
    cs_utf8_mend(out);
}

const char *audit_config_id(const struct audit_revision *r)
{
    if (r->doubt != NULL)
        return r->key;
    return r->change == NULL ? "registry" : r->change->entity_id;
}

bool audit_config_matches(const struct audit_config *c, const struct audit_revision *r,
                          const char *text)
{
    char name[AUDIT_CONFIG_NAME];
    if (r->doubt != NULL)
        return false;
    audit_config_name(c, r, name);
    const char *last = strrchr(name, '/');
    const char *const names[] = {audit_config_id(r), name, audit_config_text(r, "slug"),
                                 last == NULL ? name : last + 1};
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        if (cs_str_eq_nocase(names[i], text))
            return true;
    }
    return false;
}

/* --- collecting and verifying records --------------------------------------------------------- */

enum cs_rc audit_config_init(struct audit_config *c, struct cs_err *err)
{
    *c = (struct audit_config){.names = json_object()};
    if (c->names == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    return audit_leaf_cache_init(&c->kept, err);
}

void audit_config_done(struct audit_config *c)
{
    audit_leaf_cache_done(&c->kept);
    cs_free(c->revisions);
    json_decref(c->names);
    c->names = NULL;
    c->revisions = NULL;
}

/* cs.config has one partition and unlimited retention, so its offsets start at 0. */
enum cs_rc audit_config_add_leaf(struct audit_config *c, const struct audit_leaf *l,
                                 struct cs_err *err)
{
    if (l->entry == NULL || strcmp(l->entry->topic, "cs.config") != 0)
        return CS_OK;
    if (l->place.offset > c->next && !c->missing) {
        c->missing = true;
        c->missing_offset = c->next;
    }
    c->next = l->place.offset + 1;
    return audit_leaf_cache_add(&c->kept, l, err);
}

static void fill_revision(struct audit_config *c, struct audit_revision *r,
                          const struct cs_event *e)
{
    ProtobufCMessage *body = NULL;
    r->at_ms = e->header->occurred_at_ms;
    if (strcmp(e->type->name, "cs.config.RegistryPublished") == 0) {
        r->registry =
            cs_field_bytes(&((const Cs__Config__RegistryPublished *)e->message)->registry_envelope);
        return;
    }
    r->change = (const Cs__Config__ConfigChanged *)e->message;
    const ProtobufCMessageDescriptor *d = cs_entity_body((int)kind_of(r));
    if (d != NULL &&
        cs_message_unpack(d, cs_field_bytes(&r->change->body), c->kept.a, &body, NULL) == CS_OK)
        r->body = body;
}

/* A deleted entity keeps its last name, because the body of a deletion may lack it. */
static void record_name(struct audit_config *c, const struct audit_revision *r)
{
    const char *slug = audit_config_text(r, "slug");
    const char *name = *slug != '\0' ? slug : audit_config_text(r, "name");
    if (*name != '\0')
        json_object_set_new(c->names, r->change->entity_id, json_string(name));
}

struct opening {
    struct audit_config *c;
    struct audit_table *heads; /* entity -> index of its last revision + 1 */
    struct audit_table *seen;  /* event ids, to skip duplicates */
};

static enum cs_rc link_revision(struct opening *o, struct audit_revision *r, struct cs_err *err)
{
    const char *id = audit_config_id(r);
    size_t *head = audit_table_add(o->heads, id, strlen(id), NULL);
    if (head == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    r->before = *head == 0 ? NULL : &o->c->revisions[*head - 1];
    *head = (size_t)(r - o->c->revisions) + 1;
    if (r->change != NULL)
        record_name(o->c, r);
    return CS_OK;
}

static const char *key_of(const struct audit_config *c, const Cs__Audit__LogEntry *e)
{
    const char *key = cs_arena_strndup(c->kept.a, (const char *)e->key.data, e->key.len);
    return key == NULL || !cs_utf8_valid(key, strlen(key)) ? "?" : key;
}

static enum cs_rc open_one(struct opening *o, const struct audit_cached_leaf *l, struct cs_err *err)
{
    struct audit_config *c = o->c;
    struct cs_event e;
    struct cs_err why = {0};
    bool fresh = true;
    struct audit_revision *r = &c->revisions[c->n];
    *r = (struct audit_revision){.leaf = l->index,
                                 .offset = l->entry->offset,
                                 .partition = l->entry->partition,
                                 .at_ms = l->entry->timestamp_ms,
                                 .key = key_of(c, l->entry)};
    r->lost = cs_is_padding(cs_field_bytes(&l->entry->key), cs_field_bytes(&l->entry->value));
    if (r->lost) {
        r->doubt = "the audit log has only a placeholder for this record";
        c->n++;
        return CS_OK;
    }
    if (cs_registry_record_is_bare(l->entry->topic, cs_field_bytes(&l->entry->value), c->kept.a))
        return CS_OK; /* a gateway's record of the same registry shows the change */
    if (cs_open(audit_trust_newest(c->trust)->opener, cs_field_bytes(&l->entry->value),
                l->entry->topic, l->entry->partition, c->kept.a, &e, &why) != CS_OK) {
        r->doubt = cs_arena_strdup(c->kept.a, why.msg);
        c->n++;
        c->doubtful++;
        return r->doubt != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
    }
    const char *id = e.header->event_id;
    if (audit_table_add(o->seen, id, strlen(id), &fresh) == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (!fresh)
        return CS_OK;
    fill_revision(c, r, &e);
    c->n++;
    return link_revision(o, r, err);
}

static enum cs_rc open_all(struct opening *o, struct cs_err *err)
{
    struct audit_config *c = o->c;
    c->revisions = cs_calloc(c->kept.n + 1, sizeof(*c->revisions));
    if (c->revisions == NULL || o->heads == NULL || o->seen == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < c->kept.n; i++)
        CS_TRY(open_one(o, &c->kept.leaves[i], err));
    return CS_OK;
}

enum cs_rc audit_config_open(struct audit_config *c, const struct audit_trust *trust,
                             struct cs_err *err)
{
    if (audit_trust_newest(trust) == NULL)
        return cs_err_code(err, CS_NOT_FOUND, "audit.no_registry",
                           "no trust registry signed by this root key was found; check that "
                           "root.pub belongs to this installation");
    c->trust = trust;
    struct opening o = {
        .c = c, .heads = audit_table_new(sizeof(size_t)), .seen = audit_table_new(1)};
    const enum cs_rc rc = open_all(&o, err);
    audit_table_free(o.heads);
    audit_table_free(o.seen);
    return rc;
}

/* --- reading a log ---------------------------------------------------------------------------- */

static enum cs_rc collect_leaf(void *self, const struct audit_leaf *l, struct cs_err *err)
{
    return audit_config_add_leaf(self, l, err);
}

static enum cs_rc by_index(const struct audit_question *q, struct audit_opened *o,
                           struct audit_config *c, struct cs_err *err)
{
    CS_AUTO(audit_index_read) p = NULL;
    CS_TRY(audit_index_read_open(q, o, &p, err));
    CS_TRY(audit_index_read(p, "cs.config", c, collect_leaf, err));
    if (c->missing)
        return cs_err_set(err, CS_NOT_FOUND, "the audit log's index is incomplete");
    CS_TRY(audit_config_open(c, &o->trust, err));
    /* The index may have omitted the registry that would verify these records. */
    return c->doubtful == 0
               ? CS_OK
               : cs_err_set(err, CS_DENIED, "a configuration record failed verification");
}

static enum cs_rc by_reading(const struct audit_question *q, struct audit_report *report,
                             struct audit_opened *o, struct audit_config *c, struct cs_err *err)
{
    CS_TRY(audit_open(q, report, o, err));
    const struct audit_walk w = {.source = o->source,
                                 .head = o->checkpoint.head,
                                 .progress = report,
                                 .what = "configuration",
                                 .self = c,
                                 .leaf = collect_leaf};
    return audit_walk(&w, err);
}

static void report_missing(const struct audit_config *c, struct audit_report *report)
{
    const struct audit_place where = {
        .topic = "cs.config", .partition = 0, .offset = c->missing_offset};
    if (c->missing)
        audit_finding(report, AUDIT_INCOMPLETE, &where, "audit.offset_gap",
                      "configuration changes are missing at this position");
}

enum cs_rc audit_config_read(const struct audit_question *q, bool whole,
                             struct audit_report *report, struct audit_opened *o,
                             struct audit_config *c, struct cs_err *err)
{
    struct cs_err why = {0};
    if (!whole && by_index(q, o, c, &why) == CS_OK)
        return CS_OK;
    if (!whole) {
        audit_index_read_print_fallback(o, why.msg);
        audit_opened_done(o);
        audit_config_done(c);
        CS_TRY(audit_config_init(c, err));
    }
    CS_TRY(by_reading(q, report, o, c, err));
    report_missing(c, report);
    return audit_config_open(c, &o->trust, err);
}
