/* Events in words; see audit_tell.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_tell.h"

#include "base/hex.h"
#include "base/str.h"
#include "codec/message.h"
#include "codec/uses.h"

#include "proto/commands.pb-c.h"
#include "proto/config.pb-c.h"
#include "proto/events.pb-c.h"
#include "proto/evidence.pb-c.h"
#include "proto/jobs.pb-c.h"
#include "proto/notices.pb-c.h"
#include "proto/results.pb-c.h"

#include <stdio.h>
#include <string.h>

enum { TEXT_MAX = 4 << 20 };

struct name {
    char slug[104];
};

/* What a teller gets. */
struct told {
    const struct audit_names *names;
    const struct cs_event *e;
    const char *request_id;
    struct cs_arena *a;
    struct cs_buf *out;
};

enum cs_rc audit_names_init(struct audit_names *n, struct cs_err *err)
{
    n->table = audit_table_new(sizeof(struct name));
    return n->table != NULL ? CS_OK : cs_err_set(err, CS_NOMEM, "out of memory");
}

void audit_names_done(struct audit_names *n)
{
    audit_table_free(n->table);
    n->table = NULL;
}

static const ProtobufCMessageDescriptor *body_of(Cs__Config__EntityKind kind)
{
    switch (kind) {
    case CS__CONFIG__ENTITY_KIND__ENTITY_USER:
        return &cs__config__user__descriptor;
    case CS__CONFIG__ENTITY_KIND__ENTITY_CERTIFICATE:
        return &cs__config__certificate__descriptor;
    case CS__CONFIG__ENTITY_KIND__ENTITY_PROJECT:
        return &cs__config__project__descriptor;
    case CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY:
        return &cs__config__signing_policy__descriptor;
    case CS__CONFIG__ENTITY_KIND__ENTITY_GROUP:
        return &cs__config__group__descriptor;
    case CS__CONFIG__ENTITY_KIND__ENTITY_WEBHOOK:
        return &cs__config__webhook__descriptor;
    case CS__CONFIG__ENTITY_KIND__ENTITY_UNSPECIFIED:
    case CS__CONFIG__ENTITY_KIND__ENTITY_ORGANIZATION:
    case CS__CONFIG__ENTITY_KIND__ENTITY_TOKEN:
    case CS__CONFIG__ENTITY_KIND__ENTITY_ARTIFACT_CONFIGURATION:
    case CS__CONFIG__ENTITY_KIND__ENTITY_FREEZE:
    case _CS__CONFIG__ENTITY_KIND_IS_INT_SIZE:
    default:
        return NULL;
    }
}

/* All of those bodies have a text field "slug". */
static const char *slug_of(const ProtobufCMessage *m)
{
    const ProtobufCFieldDescriptor *f =
        protobuf_c_message_descriptor_get_field_by_name(m->descriptor, "slug");
    const uint8_t *base = (const uint8_t *)m;
    return f == NULL ? "" : *(char *const *)(const void *)(base + f->offset);
}

enum cs_rc audit_names_learn(struct audit_names *n, const struct cs_event *e, struct cs_arena *a,
                             struct cs_err *err)
{
    ProtobufCMessage *body = NULL;
    if (strcmp(e->type->name, "cs.config.ConfigChanged") != 0)
        return CS_OK;
    const Cs__Config__ConfigChanged *c = (const Cs__Config__ConfigChanged *)e->message;
    const ProtobufCMessageDescriptor *d = body_of(c->kind);
    if (d == NULL || c->deleted ||
        cs_message_unpack(d, cs_bytes(c->body.data, c->body.len), a, &body, NULL) != CS_OK)
        return CS_OK;
    struct name *slot = audit_table_add(n->table, c->entity_id, strlen(c->entity_id), NULL);
    if (slot == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    return cs_strf(slot->slug, sizeof(slot->slug), err, "%.100s", slug_of(body));
}

const char *audit_name(const struct audit_names *n, const char *id)
{
    const struct name *slot = audit_table_get(n->table, id, strlen(id));
    if (slot == NULL && n->find != NULL && *id != '\0') {
        n->find(n->self, id);
        slot = audit_table_add(n->table, id, strlen(id), NULL); /* once is enough */
    }
    return slot == NULL || slot->slug[0] == '\0' ? id : slot->slug;
}

static void hex_of(const ProtobufCBinaryData *d, char out[65])
{
    out[0] = '\0';
    if (d->len == 32)
        cs_hex_encode(d->data, d->len, out);
}

static enum cs_rc submitted(const struct told *t, struct cs_err *err)
{
    const Cs__Commands__RequestSubmitted *m = (const Cs__Commands__RequestSubmitted *)t->e->message;
    char hex[65] = "";
    const char *by = m->submitter == NULL ? "?" : audit_name(t->names, m->submitter->user_id);
    const char *project = audit_name(t->names, m->project_id);
    const char *policy = audit_name(t->names, m->policy_id);
    if (m->hash != NULL && m->hash->n_metadata > 0)
        return cs_buf_addf(t->out, err, "submitted by %s: a hash from %s, project %s, policy %s",
                           by, m->hash->metadata[0]->value, project, policy);
    if (m->artifact == NULL)
        return cs_buf_addf(t->out, err, "submitted by %s: a hash, project %s, policy %s", by,
                           project, policy);
    hex_of(&m->artifact->sha256, hex);
    return cs_buf_addf(
        t->out, err, "submitted by %s: %s, %llu bytes, SHA-256 %s, project %s, policy %s", by,
        m->artifact->file_name, (unsigned long long)m->artifact->size, hex, project, policy);
}

static enum cs_rc decided(const struct told *t, struct cs_err *err)
{
    const Cs__Commands__DecisionSubmitted *m =
        (const Cs__Commands__DecisionSubmitted *)t->e->message;
    if (m->approver_id[0] == '\0')
        return cs_buf_add_str(t->out, "decision submitted through the e-mail link", err);
    return cs_buf_addf(t->out, err, "%s submitted a decision",
                       audit_name(t->names, m->approver_id));
}

static enum cs_rc refused(const struct told *t, struct cs_err *err)
{
    const Cs__Commands__DecisionRefused *m = (const Cs__Commands__DecisionRefused *)t->e->message;
    const char *who =
        m->approver_id[0] == '\0' ? "an unknown user" : audit_name(t->names, m->approver_id);
    return cs_buf_addf(t->out, err, "decision by %s rejected by the gateway: %s", who,
                       m->refusal_code);
}

static enum cs_rc recorded(const struct told *t, struct cs_err *err)
{
    const Cs__Events__DecisionRecorded *m = (const Cs__Events__DecisionRecorded *)t->e->message;
    const char *who =
        m->approver_id[0] == '\0' ? "an unknown user" : audit_name(t->names, m->approver_id);
    if (!m->accepted)
        return cs_buf_addf(t->out, err, "decision by %s rejected: %s", who, m->refusal_code);
    return cs_buf_addf(t->out, err, "%s %s", who,
                       m->decision == CS__COMMANDS__DECISION__DECISION_APPROVE ? "approved"
                                                                               : "denied");
}

static enum cs_rc canceled(const struct told *t, struct cs_err *err)
{
    const Cs__Commands__CancelRequested *m = (const Cs__Commands__CancelRequested *)t->e->message;
    return cs_buf_addf(t->out, err, "%s requested cancellation",
                       m->principal == NULL ? "?" : audit_name(t->names, m->principal->user_id));
}

static enum cs_rc inspected(const struct told *t, struct cs_err *err)
{
    const Cs__Results__InspectionCompleted *m =
        (const Cs__Results__InspectionCompleted *)t->e->message;
    return cs_buf_addf(t->out, err, "inspected: %u item%s, %u to be signed", m->items,
                       m->items == 1 ? "" : "s", m->to_be_signed);
}

static enum cs_rc failure(const struct told *t, const char *what, const Cs__Common__Failure *f,
                          struct cs_err *err)
{
    CS_TRY(cs_buf_addf(t->out, err, "%s: %s (%s)", what, f == NULL ? "?" : f->message,
                       f == NULL ? "" : f->code));
    for (size_t i = 0; f != NULL && i < f->n_details; i++)
        CS_TRY(cs_buf_addf(t->out, err, "%s%s", i == 0 ? " " : ", ", f->details[i]));
    return CS_OK;
}

static enum cs_rc inspection_failed(const struct told *t, struct cs_err *err)
{
    return failure(t, "inspection failed",
                   ((const Cs__Results__InspectionFailed *)t->e->message)->failure, err);
}

static enum cs_rc signing_failed(const struct told *t, struct cs_err *err)
{
    return failure(t, "signing failed",
                   ((const Cs__Results__SigningFailed *)t->e->message)->failure, err);
}

static enum cs_rc deferred(const struct told *t, struct cs_err *err)
{
    return failure(t, "deferred", ((const Cs__Results__JobDeferred *)t->e->message)->reason, err);
}

static enum cs_rc invited(const struct told *t, struct cs_err *err)
{
    const Cs__Notices__InvitationCreated *m = (const Cs__Notices__InvitationCreated *)t->e->message;
    return cs_buf_addf(t->out, err, "invitation created for %s (number %u)",
                       audit_name(t->names, m->approver_id), m->generation);
}

static enum cs_rc asked(const struct told *t, struct cs_err *err)
{
    const Cs__Events__InvitationsRequested *m =
        (const Cs__Events__InvitationsRequested *)t->e->message;
    CS_TRY(cs_buf_add_str(t->out, "approval requested from", err));
    for (size_t i = 0; i < m->n_wanted; i++)
        CS_TRY(cs_buf_addf(t->out, err, "%s%s", i == 0 ? " " : ", ",
                           audit_name(t->names, m->wanted[i]->approver_id)));
    return CS_OK;
}

static enum cs_rc reminded(const struct told *t, struct cs_err *err)
{
    const Cs__Events__ReminderDue *m = (const Cs__Events__ReminderDue *)t->e->message;
    CS_TRY(cs_buf_add_str(t->out, "reminder due for", err));
    for (size_t i = 0; i < m->n_approver_ids; i++)
        CS_TRY(cs_buf_addf(t->out, err, "%s%s", i == 0 ? " " : ", ",
                           audit_name(t->names, m->approver_ids[i])));
    return CS_OK;
}

static enum cs_rc resend(const struct told *t, struct cs_err *err)
{
    const Cs__Commands__ResendRequested *m = (const Cs__Commands__ResendRequested *)t->e->message;
    return cs_buf_addf(t->out, err, "%s requested that the approval e-mails be sent again",
                       m->principal == NULL ? "?" : audit_name(t->names, m->principal->user_id));
}

static enum cs_rc issued(const struct told *t, struct cs_err *err)
{
    const Cs__Events__InvitationIssued *m = (const Cs__Events__InvitationIssued *)t->e->message;
    return cs_buf_addf(t->out, err, "invitation issued to %s%s",
                       audit_name(t->names, m->approver_id), m->resend ? " (resend)" : "");
}

static enum cs_rc voided(const struct told *t, struct cs_err *err)
{
    const Cs__Events__InvitationVoided *m = (const Cs__Events__InvitationVoided *)t->e->message;
    return cs_buf_addf(t->out, err, "invitation for %s voided: %s",
                       audit_name(t->names, m->approver_id), m->reason);
}

static enum cs_rc mailed(const struct told *t, struct cs_err *err)
{
    const Cs__Notices__DeliveryReported *m = (const Cs__Notices__DeliveryReported *)t->e->message;
    const bool webhook = strcmp(m->kind, "webhook") == 0;
    return cs_buf_addf(t->out, err, "%s%s%s %s %s%s%s", webhook ? "" : "e-mail (", m->kind,
                       webhook ? "" : ") to", audit_name(t->names, m->recipient_id),
                       m->delivered ? "sent" : "not sent", m->detail[0] != '\0' ? ": " : "",
                       m->detail);
}

static enum cs_rc authorized(const struct told *t, struct cs_err *err)
{
    const Cs__Events__RequestAuthorized *m = (const Cs__Events__RequestAuthorized *)t->e->message;
    ProtobufCMessage *body = NULL;
    CS_TRY(cs_buf_add_str(t->out, "authorized", err));
    for (size_t i = 0; i < m->n_approver_ids; i++)
        CS_TRY(cs_buf_addf(t->out, err, "%s%s", i == 0 ? ", approved by " : " and ",
                           audit_name(t->names, m->approver_ids[i])));
    if (cs_message_unpack(&cs__evidence__authorization_body__descriptor,
                          cs_bytes(m->authorization_body.data, m->authorization_body.len), t->a,
                          &body, NULL) != CS_OK)
        return CS_OK;
    const Cs__Evidence__AuthorizationBody *b = (const Cs__Evidence__AuthorizationBody *)body;
    return cs_buf_addf(t->out, err, ": policy %s revision %llu, certificate %s",
                       audit_name(t->names, b->policy_id), (unsigned long long)b->policy_revision,
                       audit_name(t->names, b->certificate_id));
}

static enum cs_rc dispatched(const struct told *t, struct cs_err *err)
{
    const Cs__Jobs__SigningJob *m = (const Cs__Jobs__SigningJob *)t->e->message;
    return cs_buf_addf(t->out, err, "sent to the signers of pool %s, lane %s", m->pool, m->lane);
}

static enum cs_rc inspecting(const struct told *t, struct cs_err *err)
{
    const Cs__Jobs__InspectionJob *m = (const Cs__Jobs__InspectionJob *)t->e->message;
    return cs_buf_addf(t->out, err, "sent to pool %s for inspection", m->pool);
}

/* The first of them; how many there are. */
static size_t uses_of(const struct told *t, struct cs_use *first)
{
    *first = (struct cs_use){.boot = ""};
    return cs_uses_of(t->e->message, t->request_id, first);
}

static enum cs_rc started(const struct told *t, struct cs_err *err)
{
    struct cs_use use;
    const size_t n = uses_of(t, &use);
    if (n > 1)
        return cs_buf_addf(
            t->out, err,
            "signing started for %zu files (first operation %llu, key daemon run %.8s)", n,
            (unsigned long long)use.number, use.boot);
    return cs_buf_addf(t->out, err, "signing started (operation %llu, key daemon run %.8s)",
                       (unsigned long long)use.number, use.boot);
}

static enum cs_rc made(const struct told *t, struct cs_err *err)
{
    struct cs_use use;
    const size_t n = uses_of(t, &use);
    if (n > 1)
        return cs_buf_addf(t->out, err, "%zu signatures made (first operation %llu)", n,
                           (unsigned long long)use.number);
    return cs_buf_addf(t->out, err, "signature made (operation %llu)",
                       (unsigned long long)use.number);
}

static enum cs_rc completed(const struct told *t, struct cs_err *err)
{
    const Cs__Results__SigningCompleted *m = (const Cs__Results__SigningCompleted *)t->e->message;
    char hex[65] = "";
    if (m->signed_artifact == NULL)
        return cs_buf_add_str(t->out, "signed: the signature was returned", err);
    hex_of(&m->signed_artifact->sha256, hex);
    if (m->verified_only)
        return cs_buf_addf(t->out, err, "verified and returned unchanged: SHA-256 %s", hex);
    return cs_buf_addf(t->out, err, "signed: SHA-256 %s%s%s", hex,
                       m->timestamp_authority[0] != '\0' ? ", timestamp by " : "",
                       m->timestamp_authority);
}

static enum cs_rc changed(const struct told *t, struct cs_err *err)
{
    const Cs__Events__RequestStateChanged *m =
        (const Cs__Events__RequestStateChanged *)t->e->message;
    const ProtobufCEnumValue *v =
        protobuf_c_enum_descriptor_get_value(&cs__events__state__descriptor, (int)m->state);
    CS_TRY(cs_buf_addf(t->out, err, "now %s",
                       v == NULL ? "in an unknown state" : v->name + sizeof("STATE_") - 1));
    if (m->failure != NULL)
        return cs_buf_addf(t->out, err, ": %s (%s)", m->failure->message, m->failure->code);
    if (m->waiting_message[0] != '\0')
        return cs_buf_addf(t->out, err, ", waiting: %s", m->waiting_message);
    return CS_OK;
}

static enum cs_rc key_requested(const struct told *t, struct cs_err *err)
{
    const Cs__Commands__KeyRequested *m = (const Cs__Commands__KeyRequested *)t->e->message;
    return cs_buf_addf(t->out, err, "%s requested %s '%s'%s%s in pool %s%s%s%s",
                       m->principal == NULL ? "?" : audit_name(t->names, m->principal->user_id),
                       m->pfx_sha256.len > 0 ? "the import of a PFX file as the key"
                       : m->existing         ? "a CSR for the key"
                                             : "a new key",
                       m->label, m->type[0] == '\0' ? "" : ", ", m->type, m->pool,
                       m->subject[0] == '\0' ? "" : ", subject ", m->subject,
                       m->self_signed ? ", with a self-signed certificate" : "");
}

static enum cs_rc key_dispatched(const struct told *t, struct cs_err *err)
{
    const Cs__Jobs__KeyJob *m = (const Cs__Jobs__KeyJob *)t->e->message;
    return cs_buf_addf(t->out, err, "sent to the signers of pool %s", m->pool);
}

static enum cs_rc key_making(const struct told *t, struct cs_err *err)
{
    const Cs__Results__KeyMaking *m = (const Cs__Results__KeyMaking *)t->e->message;
    char hex[65] = "";
    hex_of(&m->key_spki_sha256, hex);
    return cs_buf_addf(
        t->out, err,
        "key ready; signing its CSR%s (operation %llu, key daemon run %.8s): SHA-256 %s",
        m->uses > 1 ? " and a self-signed certificate" : "",
        (unsigned long long)m->first_use_number, m->keyd_boot_id, hex);
}

static enum cs_rc key_made(const struct told *t, struct cs_err *err)
{
    const Cs__Results__KeyMade *m = (const Cs__Results__KeyMade *)t->e->message;
    if (m->imported)
        return cs_buf_addf(t->out, err, "key '%s' (%s) imported from a PFX file", m->label,
                           m->type);
    return cs_buf_addf(t->out, err, "CSR%s created for the key '%s' (%s), subject %s",
                       m->uses > 1 ? " and certificate" : "", m->label, m->type, m->subject);
}

static enum cs_rc key_failed(const struct told *t, struct cs_err *err)
{
    return failure(t, "key request failed",
                   ((const Cs__Results__KeyFailed *)t->e->message)->failure, err);
}

static const struct {
    const char *type;
    enum cs_rc (*tell)(const struct told *t, struct cs_err *err);
} tellers[] = {{"cs.commands.RequestSubmitted", submitted},
               {"cs.commands.DecisionSubmitted", decided},
               {"cs.commands.DecisionRefused", refused},
               {"cs.commands.CancelRequested", canceled},
               {"cs.commands.ResendRequested", resend},
               {"cs.commands.KeyRequested", key_requested},
               {"cs.jobs.KeyJob", key_dispatched},
               {"cs.results.KeyMaking", key_making},
               {"cs.results.KeyMade", key_made},
               {"cs.results.KeyFailed", key_failed},
               {"cs.events.InvitationsRequested", asked},
               {"cs.events.ReminderDue", reminded},
               {"cs.jobs.InspectionJob", inspecting},
               {"cs.jobs.SigningJob", dispatched},
               {"cs.results.InspectionCompleted", inspected},
               {"cs.results.InspectionFailed", inspection_failed},
               {"cs.results.SigningStarted", started},
               {"cs.results.SignatureMade", made},
               {"cs.results.SigningCompleted", completed},
               {"cs.results.SigningFailed", signing_failed},
               {"cs.results.JobDeferred", deferred},
               {"cs.notices.InvitationCreated", invited},
               {"cs.notices.DeliveryReported", mailed},
               {"cs.events.InvitationIssued", issued},
               {"cs.events.InvitationVoided", voided},
               {"cs.events.DecisionRecorded", recorded},
               {"cs.events.RequestAuthorized", authorized},
               {"cs.events.RequestStateChanged", changed}};

enum cs_rc audit_tell(const struct audit_names *n, const struct cs_event *e, const char *request_id,
                      struct cs_arena *a, struct cs_buf *out, struct cs_err *err)
{
    CS_AUTO_BUF told = CS_BUF_INIT(out->max);
    const struct told t = {.names = n, .e = e, .request_id = request_id, .a = a, .out = &told};
    enum cs_rc (*tell)(const struct told *, struct cs_err *) = NULL;
    for (size_t i = 0; i < sizeof(tellers) / sizeof(tellers[0]); i++) {
        if (strcmp(tellers[i].type, e->type->name) == 0)
            tell = tellers[i].tell;
    }
    CS_TRY(tell != NULL ? tell(&t, err) : cs_buf_add_str(&told, e->type->name, err));
    /* File names and messages come from outside: they must not reach the terminal as commands. */
    return cs_text_show(out, (const char *)told.ptr, told.len, err);
}

void audit_print(const char *text)
{
    CS_AUTO_BUF shown = CS_BUF_INIT(TEXT_MAX);
    cs_ignore(cs_text_show(&shown, text, strlen(text), NULL), "what does not fit is left out");
    fwrite(shown.ptr, 1, shown.len, stdout);
}
