/* Compares configuration revisions and prints the differences as text, CSV or JSON.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_changes.h"

#include "admin/policy_show.h"
#include "audit/audit_tell.h"
#include "audit_csv.h"
#include "base/clock.h"
#include "base/guard.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/nearest.h"
#include "base/str.h"
#include "codec/envelope.h"
#include "codec/field.h"
#include "codec/json.h"
#include "codec/json_members.h"
#include "codec/message.h"
#include "crypto/certificate.h"
#include "evidence/evidence.h"

#include "proto/common.pb-c.h"
#include "proto/trust.pb-c.h"

#include <stdlib.h>
#include <string.h>

enum { VALUE_MAX = 1 << 20, SHORT_KEY = 8 };

/* --- converting bodies to comparable fields --------------------------------------------------- */

static json_t *time_json(int64_t ms)
{
    char at[CS_TIME_TEXT];
    cs_time_format(ms, at);
    return json_string(at);
}

/* Describes each certificate of the chain by subject, serial number and fingerprint. */
static json_t *chain_json(const Cs__Config__Certificate *m)
{
    json_t *list = json_array();
    for (size_t i = 0; i < m->n_chain; i++) {
        struct cs_certificate_facts f;
        char hex[65];
        if (cs_certificate_describe(cs_field_bytes(&m->chain[i]), &f, NULL) != CS_OK) {
            json_array_append_new(list, json_string("(a certificate that cannot be read)"));
            continue;
        }
        cs_hex_encode(f.sha256, sizeof(f.sha256), hex);
        json_array_append_new(list,
                              json_sprintf("%s, serial %s, SHA-256 %s", f.subject, f.serial, hex));
    }
    return list;
}

/* Splits text into lines, so that only changed lines are reported. */
static json_t *lines_json(const ProtobufCBinaryData *text)
{
    json_t *list = json_array();
    size_t from = 0;
    for (size_t i = 0; i <= text->len; i++) {
        if (i < text->len && text->data[i] != '\n')
            continue;
        size_t end = i;
        while (from < end && strchr(" \t\r", text->data[from]) != NULL)
            from++;
        while (end > from && strchr(" \t\r", text->data[end - 1]) != NULL)
            end--;
        if (end > from)
            json_array_append_new(list, json_stringn((const char *)text->data + from, end - from));
        from = i + 1;
    }
    return list;
}

/* Returns the fields of a body, without the entity's own ids and internal fields. */
static json_t *fields_of(const struct audit_revision *r)
{
    static const char *const dull[] = {"id",           "organization_id", "revision",
                                       "address_salt", "previous_sha256", "not_after_ms"};
    json_t *j = r->body == NULL ? json_object() : cs_message_json(r->body);
    const char *name = NULL;
    json_t *v = NULL;
    void *next = NULL;
    for (size_t i = 0; i < sizeof(dull) / sizeof(dull[0]); i++)
        json_object_del(j, dull[i]);
    json_object_foreach_safe(j, next, name, v)
    {
        const size_t n = strlen(name);
        if (n > 3 && strcmp(name + n - 3, "_ms") == 0)
            json_object_set_new(j, name, time_json(json_integer_value(v)));
    }
    if (r->body != NULL && r->body->descriptor == &cs__config__certificate__descriptor)
        json_object_set_new(j, "chain", chain_json((const Cs__Config__Certificate *)r->body));
    if (r->body != NULL && r->body->descriptor == &cs__config__artifact_configuration__descriptor)
        json_object_set_new(j, "xml",
                            lines_json(&((const Cs__Config__ArtifactConfiguration *)r->body)->xml));
    return j;
}

static json_t *key_state(int64_t not_after_ms, int64_t revoked_at_ms)
{
    char at[CS_TIME_TEXT];
    cs_time_format(revoked_at_ms != 0 ? revoked_at_ms : not_after_ms, at);
    if (revoked_at_ms != 0)
        return json_sprintf("revoked %s", at);
    return not_after_ms != 0 ? json_sprintf("trusted until %s", at) : json_string("trusted");
}

static void add_floor(json_t *j, const char *of, const Cs__Trust__Floor *f)
{
    char name[200];
    json_t *fields = f == NULL ? json_object() : cs_message_json(&f->base);
    const char *field = NULL;
    json_t *v = NULL;
    json_object_foreach(fields, field, v)
    {
        snprintf(name, sizeof(name), "floor of %.100s: %.60s", of, field);
        cs_utf8_mend(name);
        json_object_set(j, name, v);
    }
    json_decref(fields);
}

static void add_keys(json_t *j, const Cs__Trust__Registry *r)
{
    char name[200];
    for (size_t i = 0; i < r->n_service_keys; i++) {
        const Cs__Trust__ServiceKey *k = r->service_keys[i];
        snprintf(name, sizeof(name), "%.20s%s%.60s key %.16s", k->role,
                 k->pool[0] == '\0' ? "" : " of pool ", k->pool, k->key_id);
        cs_utf8_mend(name);
        json_object_set_new(j, name, key_state(k->not_after_ms, k->revoked_at_ms));
    }
    for (size_t i = 0; i < r->n_administrator_keys; i++) {
        const Cs__Trust__AdministratorKey *k = r->administrator_keys[i];
        snprintf(name, sizeof(name), "administrator %.100s's key %.16s", k->name, k->key_id);
        cs_utf8_mend(name);
        json_object_set_new(j, name, key_state(k->not_after_ms, k->revoked_at_ms));
    }
}

static void add_organizations(json_t *j, const char *name, char *const *ids, size_t n)
{
    json_t *list = json_array();
    for (size_t i = 0; i < n; i++)
        json_array_append_new(list, json_string(ids[i]));
    json_object_set_new(j, name, list);
}

static void add_ownership(json_t *j, const Cs__Trust__Registry *r)
{
    char name[AUDIT_CONFIG_NAME];
    for (size_t i = 0; i < r->n_key_assignments; i++) {
        const Cs__Trust__KeyAssignment *a = r->key_assignments[i];
        char key[2 * 8 + 1];
        cs_hex_encode(a->spki_sha256.data, a->spki_sha256.len < 8 ? a->spki_sha256.len : 8, key);
        if (cs_strf(name, sizeof(name), NULL, "owners of key %s", key) == CS_OK)
            add_organizations(j, name, a->organization_ids, a->n_organization_ids);
        if (a->pool[0] != '\0' && cs_strf(name, sizeof(name), NULL, "pool of key %s", key) == CS_OK)
            json_object_set_new(j, name, json_string(a->pool));
    }
    for (size_t i = 0; i < r->n_pool_restrictions; i++) {
        const Cs__Trust__PoolRestriction *p = r->pool_restrictions[i];
        if (cs_strf(name, sizeof(name), NULL, "users of pool %s", p->pool) == CS_OK)
            add_organizations(j, name, p->organization_ids, p->n_organization_ids);
    }
}

/* Returns NULL if the registry is unreadable or the root key did not sign it. */
static json_t *registry_fields(const struct audit_config *c, struct cs_bytes envelope,
                               uint64_t *version)
{
    struct cs_raw_envelope raw;
    ProtobufCMessage *m = NULL;
    CS_AUTO(cs_trust) trust = NULL;
    if (cs_trust_parse(cs_buf_view(&c->trust->root_text), envelope, &trust, NULL) != CS_OK ||
        cs_envelope_parse(envelope, 0, c->kept.a, &raw, NULL) != CS_OK ||
        cs_message_unpack(&cs__trust__registry__descriptor, raw.payload, c->kept.a, &m, NULL) !=
            CS_OK)
        return NULL;
    const Cs__Trust__Registry *r = (const Cs__Trust__Registry *)m;
    json_t *j = json_object();
    *version = r->version;
    add_keys(j, r);
    for (size_t i = 0; i < r->n_pool_floors; i++)
        add_floor(j, r->pool_floors[i]->pool, r->pool_floors[i]->floor);
    for (size_t i = 0; i < r->n_key_floors; i++)
        add_floor(j, r->key_floors[i]->label, r->key_floors[i]->floor);
    add_ownership(j, r);
    return j;
}

/* --- comparing fields ------------------------------------------------------------------------- */

static json_t *value_text(const struct audit_config *c, const json_t *v)
{
    const struct policy_context context = {.names = c->names};
    CS_AUTO_BUF text = CS_BUF_INIT(VALUE_MAX);
    const char *s = policy_value(&context, v, &text, NULL) == CS_OK ? cs_buf_cstr(&text) : NULL;
    return json_string(s == NULL ? "(too long)" : s);
}

static bool list_contains(const json_t *list, const json_t *item)
{
    const json_t *e = NULL;
    size_t i = 0;
    json_array_foreach(list, i, e)
    {
        if (json_equal(e, item))
            return true;
    }
    return false;
}

/* Returns, as text, the items of 'list' that 'other' lacks. */
static json_t *items_not_in(const struct audit_config *c, const json_t *list, const json_t *other)
{
    json_t *out = json_array();
    const json_t *e = NULL;
    size_t i = 0;
    json_array_foreach(list, i, e)
    {
        if (!list_contains(other, e))
            json_array_append_new(out, value_text(c, e));
    }
    return out;
}

/* Labels the two entries of an approver whose address changed, which would look identical. */
static void mark_same(json_t *added, json_t *removed)
{
    for (size_t i = json_array_size(removed); i > 0; i--) {
        const char *was = json_string_value(json_array_get(removed, i - 1));
        for (size_t k = 0; k < json_array_size(added); k++) {
            const char *now = json_string_value(json_array_get(added, k));
            if (strcmp(was, now) != 0)
                continue;
            json_array_set_new(added, k, json_sprintf("%s (new address)", now));
            json_array_set_new(removed, i - 1, json_sprintf("%s (former address)", was));
            break;
        }
    }
}

static json_t *list_difference(const struct audit_config *c, const char *name, const json_t *was,
                               const json_t *now)
{
    json_t *added = items_not_in(c, now, was);
    json_t *removed = items_not_in(c, was, now);
    mark_same(added, removed);
    return json_pack("{s:s,s:o,s:o}", "field", name, "added", added, "removed", removed);
}

static void compare(const struct audit_config *c, const char *name, const json_t *was,
                    const json_t *now, json_t *out)
{
    if (json_equal(was, now))
        return;
    if (json_is_array(was) || json_is_array(now)) {
        json_array_append_new(out, list_difference(c, name, was, now));
        return;
    }
    json_t *one = json_pack("{s:s}", "field", name);
    if (was != NULL)
        json_object_set_new(one, "old", value_text(c, was));
    if (now != NULL)
        json_object_set_new(one, "new", value_text(c, now));
    json_array_append_new(out, one);
}

/* Returns the fields that differ. Takes ownership of 'was' and 'now'. */
static json_t *difference(const struct audit_config *c, json_t *was, json_t *now)
{
    json_t *out = json_array();
    const char *name = NULL;
    json_t *v = NULL;
    json_object_foreach(now, name, v) compare(c, name, json_object_get(was, name), v, out);
    json_object_foreach(was, name, v)
    {
        if (json_object_get(now, name) == NULL)
            compare(c, name, v, NULL, out);
    }
    json_decref(was);
    json_decref(now);
    return out;
}

/* --- one change ------------------------------------------------------------------------------- */

/* Lists the administrators who signed the change. An invalid signature is labeled as such. */
static json_t *signers(const struct audit_config *c, const struct audit_revision *r)
{
    json_t *list = json_array();
    const char *kind = r->body == NULL ? "" : r->body->descriptor->short_name;
    for (size_t i = 0; i < r->change->n_signatures; i++) {
        char names[CS_ADMINISTRATOR_NAMES];
        Cs__Config__ConfigChanged one = *r->change;
        one.n_signatures = 1;
        one.signatures = &r->change->signatures[i];
        const bool counts = cs_evidence_administrators(audit_trust_newest(c->trust)->trust, kind,
                                                       &one, r->at_ms, names) == 1;
        json_t *name =
            !CS_GUARD("audit-change-signers") || counts
                ? json_string(names)
                : json_sprintf("key %.16s, which does not count", one.signatures[0]->key_id);
        if (list_contains(list, name))
            json_decref(name);
        else
            json_array_append_new(list, name);
    }
    return list;
}

static const char *verb_of(const struct audit_revision *r)
{
    if (r->body != NULL && r->body->descriptor == &cs__config__freeze__descriptor)
        return ((const Cs__Config__Freeze *)r->body)->thawed ? "thawed" : "frozen";
    if (r->change->deleted)
        return "deleted";
    return r->before == NULL || r->before->change == NULL || r->before->change->deleted ? "created"
                                                                                        : "changed";
}

static void describe_change(const struct audit_config *c, const struct audit_revision *r,
                            json_t *out)
{
    const struct audit_revision *b = r->before;
    const Cs__Common__Principal *by = r->change->changed_by;
    json_object_set_new(out, "id", json_string(r->change->entity_id));
    json_object_set_new(out, "revision", json_integer((json_int_t)r->change->revision));
    json_object_set_new(out, "change", json_string(verb_of(r)));
    json_object_set_new(out, "by",
                        json_string(by == NULL ? "" : audit_config_slug(c, by->user_id)));
    json_object_set_new(out, "signedBy", signers(c, r));
    json_t *was =
        b == NULL || b->change == NULL || b->change->deleted ? json_object() : fields_of(b);
    json_t *now = r->change->deleted ? json_object() : fields_of(r);
    if (r->change->deleted) {
        json_decref(was); /* a deletion is reported without its fields */
        was = json_object();
    }
    json_t *fields = difference(c, was, now);
    /* Only the gateway's database holds the key that decrypts names. */
    if (r->change->rename != NULL)
        json_array_append_new(
            fields, json_pack("{s:s,s:s,s:s}", "field", "name", "old", "(encrypted)", "new",
                              "(encrypted; see the user's history in the web application)"));
    json_object_set_new(out, "fields", fields);
}

static void describe_registry(const struct audit_config *c, const struct audit_revision *r,
                              json_t *out)
{
    uint64_t version = 0;
    uint64_t earlier = 0;
    json_t *now = registry_fields(c, r->registry, &version);
    json_t *was = r->before == NULL ? NULL : registry_fields(c, r->before->registry, &earlier);
    json_object_set_new(out, "id", json_string("registry"));
    json_object_set_new(out, "revision", json_integer((json_int_t)version));
    json_object_set_new(out, "change",
                        json_string(now == NULL ? "NOT SIGNED BY THE ROOT KEY" : "published"));
    json_object_set_new(out, "by", json_string(""));
    json_object_set_new(out, "signedBy",
                        now == NULL ? json_array() : json_pack("[s]", "the root key"));
    json_object_set_new(
        out, "fields",
        difference(c, was == NULL ? json_object() : was, now == NULL ? json_object() : now));
}

/* {"at", "kind", "name", "id", "revision", "change", "by", "signedBy": [], "fields": [{"field",
 * "old", "new"} or {"field", "added": [], "removed": []}], "leaf", "topic", "partition",
 * "offset"} */
static json_t *change_json(const struct audit_config *c, const struct audit_revision *r)
{
    char name[AUDIT_CONFIG_NAME];
    json_t *out = json_object();
    audit_config_name(c, r, name);
    json_object_set_new(out, "at", time_json(r->at_ms));
    json_object_set_new(out, "kind", json_string(audit_config_kind(r)));
    json_object_set_new(out, "name", json_string(name));
    if (r->registry.len > 0)
        describe_registry(c, r, out);
    else if (r->change != NULL)
        describe_change(c, r, out);
    else
        json_object_set_new(
            out, "change",
            json_sprintf(r->lost ? "LOST WITH KAFKA: %s" : AUDIT_UNTRUSTED_MARKER "%s", r->doubt));
    json_object_set_new(out, "leaf", json_integer((json_int_t)r->leaf));
    json_object_set_new(out, "topic", json_string("cs.config"));
    json_object_set_new(out, "partition", json_integer(r->partition));
    json_object_set_new(out, "offset", json_integer((json_int_t)r->offset));
    return out;
}

/* --- printing --------------------------------------------------------------------------------- */

static void join(const json_t *list, const char *between, struct cs_buf *out)
{
    const json_t *e = NULL;
    size_t i = 0;
    json_array_foreach(list, i, e)
    {
        cs_ignore(cs_buf_addf(out, NULL, "%s%s", i == 0 ? "" : between, json_string_value(e)),
                  "what does not fit is left out");
    }
}

static void show_list(const json_t *list, char sign, const char **before)
{
    const json_t *e = NULL;
    size_t i = 0;
    json_array_foreach(list, i, e)
    {
        printf("%s%c ", *before, sign);
        audit_print(json_string_value(e));
        *before = ", ";
    }
}

static void print_field(const json_t *f)
{
    const char *before = "";
    printf("%26s", "");
    audit_print(cs_json_text(f, "field"));
    fputs(": ", stdout);
    if (json_object_get(f, "added") != NULL) {
        show_list(json_object_get(f, "removed"), '-', &before);
        show_list(json_object_get(f, "added"), '+', &before);
        puts(*before == '\0' ? "reordered" : "");
        return;
    }
    if (json_object_get(f, "old") != NULL) {
        audit_print(cs_json_text(f, "old"));
        fputs(" -> ", stdout);
    }
    audit_print(json_object_get(f, "new") == NULL ? "(none)" : cs_json_text(f, "new"));
    putchar('\n');
}

const char *audit_print_untrusted_label(const char *text)
{
    if (!cs_str_starts(text, AUDIT_UNTRUSTED_MARKER))
        return text;
    fputs("FAILED VERIFICATION: ", stdout);
    return text + strlen(AUDIT_UNTRUSTED_MARKER);
}

static void print_text(const json_t *ch)
{
    CS_AUTO_BUF signed_by = CS_BUF_INIT(VALUE_MAX);
    const json_t *f = NULL;
    size_t i = 0;
    join(json_object_get(ch, "signedBy"), " and ", &signed_by);
    printf("%s  %s ", cs_json_text(ch, "at"), cs_json_text(ch, "kind"));
    if (strcmp(cs_json_text(ch, "kind"), cs_json_text(ch, "name")) != 0) {
        audit_print(cs_json_text(ch, "name"));
        putchar(' ');
    }
    audit_print(audit_print_untrusted_label(cs_json_text(ch, "change")));
    if (json_object_get(ch, "revision") != NULL)
        printf(", revision %lld", (long long)cs_json_integer(ch, "revision"));
    if (*cs_json_text(ch, "by") != '\0') {
        fputs(", by ", stdout);
        audit_print(cs_json_text(ch, "by"));
    }
    if (signed_by.len > 0) {
        fputs(", signed by ", stdout);
        audit_print(cs_buf_cstr(&signed_by));
    }
    putchar('\n');
    json_array_foreach(json_object_get(ch, "fields"), i, f) print_field(f);
    printf("%26sleaf %lld, %s/%lld offset %lld\n", "", (long long)cs_json_integer(ch, "leaf"),
           cs_json_text(ch, "topic"), (long long)cs_json_integer(ch, "partition"),
           (long long)cs_json_integer(ch, "offset"));
}

/* Prints one line per field, so that a spreadsheet can filter by column. For a list, "old" holds
 * the removed items and "new" the added ones. */
static void print_csv_line(const json_t *ch, const json_t *f)
{
    char revision[24];
    char leaf[24];
    CS_AUTO_BUF signed_by = CS_BUF_INIT(VALUE_MAX);
    CS_AUTO_BUF old = CS_BUF_INIT(VALUE_MAX);
    CS_AUTO_BUF fresh = CS_BUF_INIT(VALUE_MAX);
    join(json_object_get(ch, "signedBy"), "; ", &signed_by);
    join(json_object_get(f, "removed"), "; ", &old);
    join(json_object_get(f, "added"), "; ", &fresh);
    cs_ignore(cs_buf_add_str(&old, cs_json_text(f, "old"), NULL), "the buffer is still empty");
    cs_ignore(cs_buf_add_str(&fresh, cs_json_text(f, "new"), NULL), "the buffer is still empty");
    snprintf(revision, sizeof(revision), "%lld", (long long)cs_json_integer(ch, "revision"));
    snprintf(leaf, sizeof(leaf), "%lld", (long long)cs_json_integer(ch, "leaf"));
    audit_csv_plain(cs_json_text(ch, "at"), false);
    audit_csv_plain(cs_json_text(ch, "kind"), false);
    audit_csv_text(cs_json_text(ch, "name"), false);
    audit_csv_text(cs_json_text(ch, "change"), false);
    audit_csv_plain(revision, false);
    audit_csv_text(cs_json_text(ch, "by"), false);
    audit_csv_text(cs_buf_cstr(&signed_by), false);
    audit_csv_text(cs_json_text(f, "field"), false);
    audit_csv_text(cs_buf_cstr(&old), false);
    audit_csv_text(cs_buf_cstr(&fresh), false);
    audit_csv_plain(cs_json_text(ch, "id"), false);
    audit_csv_plain(leaf, true);
}

static void print_csv(const json_t *ch)
{
    const json_t *fields = json_object_get(ch, "fields");
    const json_t *f = NULL;
    size_t i = 0;
    json_array_foreach(fields, i, f) print_csv_line(ch, f);
    if (json_array_size(fields) == 0)
        print_csv_line(ch, NULL);
}

static void print_json(json_t *document)
{
    json_dumpf(document, stdout, JSON_INDENT(2));
    putchar('\n');
    json_decref(document);
}

/* --- the history of one entity ---------------------------------------------------------------- */

/* Returns whether 'r' freezes one of 'ids'. A freeze is part of its target's history. */
static bool freezes_any(const struct audit_config *c, const struct audit_revision *r,
                        const json_t *ids)
{
    const struct audit_revision *stopped = audit_config_freeze_target(c, r);
    return stopped != NULL && json_object_get(ids, audit_config_id(stopped)) != NULL;
}

static void try_names(const struct audit_config *c, struct cs_nearest *near,
                      char names[][AUDIT_CONFIG_NAME])
{
    for (size_t i = 0; i < c->n; i++) {
        const char *last = NULL;
        if (c->revisions[i].doubt != NULL)
            continue;
        audit_config_name(c, &c->revisions[i], names[i]);
        last = strrchr(names[i], '/');
        cs_nearest_try(near, names[i]);
        if (last != NULL)
            cs_nearest_try(near, last + 1);
    }
}

static enum cs_rc unknown_entity_error(const struct audit_config *c, const char *what,
                                       struct cs_err *err)
{
    struct cs_nearest near = {.typed = what};
    char(*names)[AUDIT_CONFIG_NAME] = cs_calloc(c->n + 1, sizeof(*names));
    if (names == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    try_names(c, &near, names);
    cs_err_code(err, CS_NOT_FOUND, "audit.unknown",
                "the audit log has no configuration named '%.100s'%s%.100s%s", what,
                near.name == NULL ? "" : "; did you mean '", near.name == NULL ? "" : near.name,
                near.name == NULL ? "" : "'?");
    cs_free(names);
    return CS_NOT_FOUND;
}

/* Collects the matching ids. Selecting by id also finds revisions that had another name. */
static enum cs_rc collect_ids(const struct audit_config *c, const char *what, json_t *ids,
                              struct cs_err *err)
{
    for (size_t i = 0; i < c->n; i++) {
        if (audit_config_matches(c, &c->revisions[i], what))
            json_object_set_new(ids, audit_config_id(&c->revisions[i]), json_true());
    }
    if (json_object_size(ids) == 0)
        return unknown_entity_error(c, what, err);
    for (size_t i = 0; i < c->n; i++) {
        if (c->revisions[i].doubt == NULL && freezes_any(c, &c->revisions[i], ids))
            json_object_set_new(ids, audit_config_id(&c->revisions[i]), json_true());
    }
    return CS_OK;
}

enum cs_rc audit_changes_show(const struct audit_config *c, const char *what, json_t *activity,
                              bool json, struct cs_err *err)
{
    json_t *ids = json_object();
    json_t *list = json_array();
    const enum cs_rc rc = collect_ids(c, what, ids, err);
    for (size_t i = 0; rc == CS_OK && i < c->n; i++) {
        const struct audit_revision *r = &c->revisions[i];
        if (json_object_get(ids, audit_config_id(r)) != NULL)
            json_array_append_new(list, change_json(c, r));
    }
    json_decref(ids);
    if (rc != CS_OK || json) {
        if (rc == CS_OK)
            print_json(
                json_pack("{s:s,s:O,s:O}", "entity", what, "changes", list, "activity", activity));
        json_decref(list);
        return rc;
    }
    const json_t *ch = NULL;
    size_t i = 0;
    json_array_foreach(list, i, ch) print_text(ch);
    json_decref(list);
    return CS_OK;
}

/* --- the history of all entities -------------------------------------------------------------- */

static void print_all(const struct audit_config *c, const struct audit_filter *f,
                      const struct audit_telling *t)
{
    json_t *list = json_array();
    if (t->csv)
        fputs(AUDIT_CSV_MARK "at,kind,name,change,revision,by,signed_by,field,old,new,id,leaf\r\n",
              stdout);
    for (size_t i = 0; i < c->n; i++) {
        const struct audit_revision *r = &c->revisions[i];
        if (r->at_ms < f->since_ms || r->at_ms > f->until_ms)
            continue;
        json_t *ch = change_json(c, r);
        if (t->json)
            json_array_append(list, ch);
        else if (t->csv)
            print_csv(ch);
        else
            print_text(ch);
        json_decref(ch);
    }
    if (t->json)
        print_json(json_incref(list));
    json_decref(list);
}

enum cs_rc audit_changes(const struct audit_question *q, const struct audit_filter *f,
                         const struct audit_telling *t, struct audit_report *report,
                         struct cs_err *err)
{
    struct audit_config c;
    struct audit_opened *o = cs_calloc(1, sizeof(*o));
    if (o == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    enum cs_rc rc = audit_config_init(&c, err);
    if (rc == CS_OK)
        rc = audit_config_read(q, t->whole, report, o, &c, err);
    if (rc == CS_OK)
        print_all(&c, f, t);
    audit_config_done(&c);
    audit_opened_done(o);
    cs_free(o);
    return rc;
}
