/* Collects and prints the facts of one request; see audit_summary.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_summary.h"

#include "audit/checks/audit_chain.h"
#include "base/clock.h"
#include "base/hex.h"
#include "base/mem.h"
#include "base/str.h"
#include "codec/field.h"
#include "codec/json_members.h"
#include "codec/message.h"
#include "crypto/certificate.h"

#include "proto/commands.pb-c.h"
#include "proto/config.pb-c.h"
#include "proto/events.pb-c.h"
#include "proto/evidence.pb-c.h"
#include "proto/files.pb-c.h"
#include "proto/results.pb-c.h"

#include <jansson.h>
#include <stdarg.h>
#include <string.h>

enum { ARENA = 512 << 20, BLOB_MAX = 64 << 20, HEX_BYTES = 64, LINE = 8192 };

struct audit_summary {
    const char *request_id;
    struct cs_arena *a;
    json_t *certificates; /* by the SHA-256 of the certificate */
    /* Copies of the request's newest events; each is NULL until it was added. */
    const Cs__Commands__RequestSubmitted *submitted;
    const Cs__Events__RequestAuthorized *authorized;
    const Cs__Results__SigningCompleted *result;
    const Cs__Events__RequestStateChanged *state;
};

struct audit_summary *audit_summary_new(const char *request_id)
{
    struct audit_summary *s = cs_calloc(1, sizeof(*s));
    if (s == NULL)
        return NULL;
    *s = (struct audit_summary){
        .request_id = request_id, .a = cs_arena_new(ARENA), .certificates = json_object()};
    if (s->a != NULL)
        return s;
    audit_summary_free(s);
    return NULL;
}

void audit_summary_free(struct audit_summary *s)
{
    if (s == NULL)
        return;
    json_decref(s->certificates);
    cs_arena_free(s->a);
    cs_free(s);
}

/* --- collecting ------------------------------------------------------------------------------- */

/* Returns the message in memory of the summary, or NULL if it is malformed. */
static const void *unpack(const struct audit_summary *s, const ProtobufCMessageDescriptor *type,
                          struct cs_bytes bytes)
{
    ProtobufCMessage *m = NULL;
    const void *copy = bytes.len == 0 ? NULL : cs_arena_memdup(s->a, bytes.ptr, bytes.len);
    return copy != NULL &&
                   cs_message_unpack(type, cs_bytes(copy, bytes.len), s->a, &m, NULL) == CS_OK
               ? m
               : NULL;
}

static void set_hex(json_t *j, const char *name, struct cs_bytes bytes)
{
    char hex[2 * HEX_BYTES + 1];
    cs_hex_encode(bytes.ptr, bytes.len <= HEX_BYTES ? bytes.len : 0, hex);
    cs_json_set_text(j, name, hex);
}

static void set_time(json_t *j, const char *name, const Cs__Common__Header *of)
{
    char text[CS_TIME_TEXT];
    cs_time_format(of->occurred_at_ms, text);
    cs_json_set_text(j, name, text);
}

static void add_certificate(const struct audit_summary *s, const Cs__Config__ConfigChanged *change,
                            struct cs_arena *a)
{
    struct cs_certificate_facts facts;
    ProtobufCMessage *m = NULL;
    if (change->kind != CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE ||
        cs_message_unpack(&cs__config__certificate__descriptor, cs_field_bytes(&change->body), a,
                          &m, NULL) != CS_OK)
        return;
    const Cs__Config__Certificate *c = (const Cs__Config__Certificate *)m;
    if (c->n_chain == 0 ||
        cs_certificate_describe(cs_field_bytes(&c->chain[0]), &facts, NULL) != CS_OK)
        return;
    json_t *j = json_object();
    cs_json_set_text(j, "subject", facts.subject);
    cs_json_set_text(j, "issuer", facts.issuer);
    cs_json_set_text(j, "serialNumber", facts.serial);
    set_hex(j, "sha256", cs_bytes(facts.sha256, sizeof(facts.sha256)));
    set_hex(j, "sha1", cs_bytes(facts.sha1, sizeof(facts.sha1)));
    json_object_set_new(s->certificates, cs_json_text(j, "sha256"), j);
}

void audit_summary_add(struct audit_summary *s, const struct cs_event *e, struct cs_arena *a)
{
    const ProtobufCMessageDescriptor *type = e->message->descriptor;
    if (type == &cs__config__config_changed__descriptor)
        add_certificate(s, (const Cs__Config__ConfigChanged *)e->message, a);
    if (strcmp(e->header->aggregate_id, s->request_id) != 0)
        return;
    if (type == &cs__commands__request_submitted__descriptor && s->submitted == NULL)
        s->submitted = unpack(s, type, e->payload);
    else if (type == &cs__events__request_authorized__descriptor)
        s->authorized = unpack(s, type, e->payload);
    else if (type == &cs__results__signing_completed__descriptor && s->result == NULL)
        s->result = unpack(s, type, e->payload);
    else if (type == &cs__events__request_state_changed__descriptor)
        s->state = unpack(s, type, e->payload);
}

/* --- JSON ------------------------------------------------------------------------------------- */

static const void *read_blob(const struct audit_summary *s, struct cs_log_source *source,
                             const ProtobufCBinaryData *sha256,
                             const ProtobufCMessageDescriptor *type)
{
    CS_AUTO_BUF bytes = CS_BUF_INIT(BLOB_MAX);
    return audit_blob(source, cs_field_bytes(sha256), &bytes, NULL) == CS_OK
               ? unpack(s, type, cs_buf_view(&bytes))
               : NULL;
}

/* Lists the inner files that got a signature or changed, and the detached signatures. */
static json_t *inner_files(const struct audit_summary *s, struct cs_log_source *source,
                           const Cs__Evidence__AuthorizationBody *body)
{
    const Cs__Evidence__Manifest *m =
        read_blob(s, source, &body->manifest_sha256, &cs__evidence__manifest__descriptor);
    const Cs__Files__SignedFiles *after =
        s->result == NULL ? NULL
                          : read_blob(s, source, &s->result->signed_files_sha256,
                                      &cs__files__signed_files__descriptor);
    json_t *hashes = json_object();
    json_t *list = json_array();
    for (size_t i = 0; after != NULL && i < after->n_files; i++)
        set_hex(hashes, after->files[i]->item_id, cs_field_bytes(&after->files[i]->sha256));
    for (size_t i = 1; m != NULL && i < m->n_items; i++) {
        const Cs__Evidence__ManifestItem *it = m->items[i];
        if (it->signing == NULL && cs_json_text(hashes, it->item_id)[0] == '\0')
            continue;
        json_t *j = json_object();
        cs_json_set_text(j, "path", it->path);
        set_hex(j, "sha256", cs_field_bytes(&it->sha256));
        cs_json_set_text(j, "signedSha256", cs_json_text(hashes, it->item_id));
        json_array_append_new(list, j);
    }
    json_decref(hashes);
    return list;
}

static void put_submission(json_t *j, const Cs__Commands__RequestSubmitted *m,
                           const struct audit_names *names)
{
    json_t *origin = json_object();
    if (m->artifact != NULL) {
        cs_json_set_text(j, "fileName", m->artifact->file_name);
        set_hex(j, "sha256", cs_field_bytes(&m->artifact->sha256));
    } else if (m->hash != NULL) {
        set_hex(j, "hash", cs_field_bytes(&m->hash->hash));
    }
    set_time(j, "submittedAt", m->header);
    if (m->submitter != NULL) {
        cs_json_set_text(j, "submitter", audit_name(names, m->submitter->user_id));
        json_object_set_new(j, "submitterIsCi", json_boolean(m->submitter->is_ci));
    }
    cs_json_set_text(j, "project", audit_name(names, m->project_id));
    cs_json_set_text(j, "policy", audit_name(names, m->policy_id));
    for (size_t i = 0; i < m->n_origin; i++)
        cs_json_set_text(origin, m->origin[i]->key, m->origin[i]->value);
    json_object_set_new(j, "origin", origin);
    cs_json_set_text(j, "originVerifiedBy", m->origin_verified_by);
}

static void put_authorization(json_t *j, const struct audit_summary *s,
                              const struct audit_names *names,
                              const Cs__Evidence__AuthorizationBody *body)
{
    json_t *approvers = json_array();
    json_t *certificate = json_object();
    for (size_t i = 0; i < s->authorized->n_approver_ids; i++)
        json_array_append_new(approvers,
                              json_string(audit_name(names, s->authorized->approver_ids[i])));
    json_object_set_new(j, "approvers", approvers);
    json_object_set_new(j, "policyRevision", json_integer((json_int_t)body->policy_revision));
    cs_json_set_text(certificate, "slug", audit_name(names, body->certificate_id));
    set_hex(certificate, "sha256", cs_field_bytes(&body->certificate_sha256));
    json_object_update(certificate,
                       json_object_get(s->certificates, cs_json_text(certificate, "sha256")));
    json_object_set_new(j, "certificate", certificate);
}

static void put_state(json_t *j, const Cs__Events__RequestStateChanged *m)
{
    const ProtobufCEnumValue *v =
        protobuf_c_enum_descriptor_get_value(&cs__events__state__descriptor, (int)m->state);
    cs_json_set_text(j, "state", v == NULL ? "UNKNOWN" : v->name + strlen("STATE_"));
    if (m->state >= CS__EVENTS__STATE__STATE_COMPLETED)
        set_time(j, "finishedAt", m->header);
    if (m->state == CS__EVENTS__STATE__STATE_COMPLETED && m->signed_artifact != NULL)
        set_hex(j, "signedSha256", cs_field_bytes(&m->signed_artifact->sha256));
}

json_t *audit_summary_json(struct audit_summary *s, const struct audit_names *names,
                           struct cs_log_source *source)
{
    if (s->submitted == NULL)
        return NULL;
    const Cs__Evidence__AuthorizationBody *body =
        s->authorized == NULL ? NULL
                              : unpack(s, &cs__evidence__authorization_body__descriptor,
                                       cs_field_bytes(&s->authorized->authorization_body));
    json_t *j = json_object();
    put_submission(j, s->submitted, names);
    if (s->state != NULL)
        put_state(j, s->state);
    if (body != NULL)
        put_authorization(j, s, names, body);
    if (s->result != NULL && s->result->verified_only) {
        json_object_del(j, "signedSha256");
        json_object_del(j, "certificate");
        json_object_set_new(j, "verifiedOnly", json_true());
    } else if (body != NULL && cs_json_text(j, "signedSha256")[0] != '\0') {
        json_object_set_new(j, "files", inner_files(s, source, body));
    }
    return j;
}

/* --- text ------------------------------------------------------------------------------------- */

static void print_line(FILE *to, const char *label, const char *fmt, ...) CS_PRINTF(3, 4);
static void print_line(FILE *to, const char *label, const char *fmt, ...)
{
    char text[LINE];
    CS_AUTO_BUF shown = CS_BUF_INIT(16 * LINE);
    va_list ap;
    va_start(ap, fmt);
    vsnprintf(text, sizeof(text), fmt, ap);
    va_end(ap);
    cs_ignore(cs_text_show(&shown, text, strlen(text), NULL), "the line is cut");
    if (shown.len > 0)
        fprintf(to, "%-14s %.*s\n", label, (int)shown.len, (const char *)shown.ptr);
}

static void print_hashes(FILE *to, const json_t *file)
{
    print_line(to, "  Submitted:", "%s", cs_json_text(file, "sha256"));
    print_line(to, "  Signed:", "%s", cs_json_text(file, "signedSha256"));
}

static void print_people(FILE *to, const json_t *summary)
{
    const json_t *approvers = json_object_get(summary, "approvers");
    print_line(to, "Submitter:", "%s%s at %s",
               cs_json_is_true(summary, "submitterIsCi") ? "[CI] " : "",
               cs_json_text(summary, "submitter"), cs_json_text(summary, "submittedAt"));
    for (size_t i = 0; i < json_array_size(approvers); i++)
        print_line(to, "Approver:", "%s", json_string_value(json_array_get(approvers, i)));
    if (approvers != NULL && json_array_size(approvers) == 0)
        print_line(to, "Approver:", "no approval was required");
}

static void print_origin(FILE *to, const json_t *summary)
{
    json_t *origin = json_object_get(summary, "origin");
    const char *by = cs_json_text(summary, "originVerifiedBy");
    const char *key = NULL;
    const json_t *value = NULL;
    print_line(to, "Build:", "%s%s",
               json_object_size(origin) == 0 ? "not recorded"
               : by[0] == '\0'               ? "stated by the submitter, not verified"
                                             : "verified by ",
               by);
    json_object_foreach(origin, key, value)
        print_line(to, "", "%s = %s", key, json_string_value(value));
}

void audit_summary_print(FILE *to, const json_t *summary, size_t max_files)
{
    const json_t *certificate = json_object_get(summary, "certificate");
    const json_t *files = json_object_get(summary, "files");
    const char *finished = cs_json_text(summary, "finishedAt");
    print_line(to, "Artifact:", "%s", cs_json_text(summary, "fileName"));
    print_line(to, "Hash:", "%s", cs_json_text(summary, "hash"));
    print_hashes(to, summary);
    for (size_t i = 0; i < json_array_size(files) && i < max_files; i++) {
        print_line(to, "Inner file:", "%s", cs_json_text(json_array_get(files, i), "path"));
        print_hashes(to, json_array_get(files, i));
    }
    if (json_array_size(files) > max_files)
        print_line(to, "Inner files:", "%zu more; add --json to list all",
                   json_array_size(files) - max_files);
    print_line(to, "State:", "%s%s%s%s", cs_json_text(summary, "state"),
               *finished == '\0' ? "" : " at ", finished,
               json_object_get(summary, "verifiedOnly") != NULL ? "; nothing was signed" : "");
    print_line(to, "Certificate:", "%s", cs_json_text(certificate, "slug"));
    print_line(to, "  Subject:", "%s", cs_json_text(certificate, "subject"));
    print_line(to, "  Thumbprint:", "%s", cs_json_text(certificate, "sha1"));
    print_line(to, "Policy:", "%s/%s", cs_json_text(summary, "project"),
               cs_json_text(summary, "policy"));
    print_people(to, summary);
    print_origin(to, summary);
}
