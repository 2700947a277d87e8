/* Tracks signing policy revisions and the authorizations that rely on them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "audit_policies.h"

#include "base/guard.h"
#include "base/str.h"
#include "codec/field.h"
#include "codec/message.h"
#include "crypto/hash.h"
#include "evidence/evidence.h"

#include "proto/config.pb-c.h"

#include <string.h>

/* SKEW_MS is the clock difference that is tolerated before a time is treated as backdated. */
enum { KEY = 128, SKEW_MS = 60000, PARSE_ARENA = 1 << 20 };

struct revision {
    int64_t at_ms;
    uint8_t body_sha256[CS_SHA256_SIZE];
    bool misplaced; /* signed over a different predecessor than the log has */
    bool binds;
};

struct latest_authorization {
    int64_t at_ms;
    uint64_t revision;
    struct audit_kept_place where;
    char policy[40];
};

enum cs_rc audit_policies_init(struct audit_policies *p, struct audit_report *report,
                               const struct audit_trust *trust, struct cs_err *err)
{
    *p = (struct audit_policies){.report = report,
                                 .trust = trust,
                                 .revisions = audit_table_new(sizeof(struct revision)),
                                 .rested = audit_table_new(sizeof(struct latest_authorization))};
    return p->revisions == NULL || p->rested == NULL ? cs_err_set(err, CS_NOMEM, "out of memory")
                                                     : CS_OK;
}

void audit_policies_done(struct audit_policies *p)
{
    audit_table_free(p->revisions);
    audit_table_free(p->rested);
}

static void write_key(const char *policy, uint64_t revision, char out[KEY])
{
    cs_ignore(cs_strf(out, KEY, NULL, "%.40s %llu", policy, (unsigned long long)revision),
              "it fits");
}

static const struct revision *find(const struct audit_policies *p, const char *policy,
                                   uint64_t revision)
{
    char key[KEY];
    write_key(policy, revision, key);
    return audit_table_get(p->revisions, key, strlen(key));
}

static bool is_misplaced(const struct audit_policies *p, const Cs__Config__ConfigChanged *m,
                         const Cs__Config__SigningPolicy *body)
{
    const struct revision *before = find(p, m->entity_id, m->revision - 1);
    return body->previous_sha256.len > 0 &&
           (before == NULL || !cs_bytes_eq(cs_field_bytes(&body->previous_sha256),
                                           cs_bytes(before->body_sha256, CS_SHA256_SIZE)));
}

static void validate_revision(const struct audit_policies *p, const Cs__Config__ConfigChanged *m,
                              struct revision *r)
{
    ProtobufCMessage *body = NULL;
    CS_AUTO(cs_arena) a = cs_arena_new(PARSE_ARENA);
    r->binds = m->deleted != 0;
    if (a == NULL || m->deleted ||
        cs_message_unpack(&cs__config__signing_policy__descriptor, cs_field_bytes(&m->body), a,
                          &body, NULL) != CS_OK)
        return;
    const Cs__Config__SigningPolicy *policy = (const Cs__Config__SigningPolicy *)body;
    const struct audit_version *then = audit_trust_at(p->trust, r->at_ms);
    r->misplaced = is_misplaced(p, m, policy);
    r->binds = !r->misplaced &&
               (then == NULL || cs_evidence_binds(then->trust, m, policy, r->at_ms, NULL) == CS_OK);
}

enum cs_rc audit_policies_event(struct audit_policies *p, const struct cs_event *e,
                                struct cs_err *err)
{
    char key[KEY];
    bool fresh = false;
    const Cs__Config__ConfigChanged *m = (const Cs__Config__ConfigChanged *)e->message;
    if (m->kind != CS__CONFIG__ENTITY_KIND__ENTITY_SIGNING_POLICY)
        return CS_OK;
    write_key(m->entity_id, m->revision, key);
    struct revision *r = audit_table_add(p->revisions, key, strlen(key), &fresh);
    if (r == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (!fresh)
        return CS_OK;
    r->at_ms = e->header->occurred_at_ms;
    cs_sha256(m->body.data, m->body.len, r->body_sha256);
    validate_revision(p, m, r);
    return CS_OK;
}

/* Only the latest authorization under each revision needs to be checked. */
enum cs_rc audit_policies_add_authorization(struct audit_policies *p,
                                            const struct audit_authorization *r, struct cs_err *err)
{
    char key[KEY];
    write_key(r->policy, r->revision, key);
    struct latest_authorization *latest = audit_table_add(p->rested, key, strlen(key), NULL);
    if (latest == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    if (r->at_ms < latest->at_ms)
        return CS_OK;
    latest->at_ms = r->at_ms;
    latest->revision = r->revision;
    audit_place_keep(&latest->where, r->where);
    return cs_strf(latest->policy, sizeof(latest->policy), err, "%.39s", r->policy);
}

/* Returns the next revision that took effect. An invalid one leaves its predecessor in force. */
static const struct revision *successor(const struct audit_policies *p,
                                        const struct latest_authorization *r)
{
    const struct revision *next = NULL;
    uint64_t n = r->revision;
    do
        next = find(p, r->policy, ++n);
    while (next != NULL && !next->binds);
    return next;
}

static void check_authorization(void *ctx, const void *key, size_t len, void *value)
{
    const struct audit_policies *p = ctx;
    const struct latest_authorization *r = value;
    const struct audit_place where = audit_place_of(&r->where);
    const struct revision *own = find(p, r->policy, r->revision);
    const struct revision *next = successor(p, r);
    (void)key;
    (void)len;
    if (CS_GUARD("audit-policy-succession") && own != NULL && own->misplaced)
        audit_finding(p->report, AUDIT_UNAUTHORIZED, &where, "audit.policy_misplaced",
                      "revision %llu of policy %s was signed by administrators as a change to a "
                      "different revision than the one it replaced",
                      (unsigned long long)r->revision, r->policy);
    if (CS_GUARD("audit-policy-in-force") && next != NULL && next->at_ms + SKEW_MS < r->at_ms)
        audit_finding(
            p->report, AUDIT_UNAUTHORIZED, &where, "audit.policy_superseded",
            "policy %s revision %llu was no longer in effect when this request was authorized",
            r->policy, (unsigned long long)r->revision);
}

void audit_policies_end(struct audit_policies *p)
{
    audit_table_each(p->rested, check_authorization, p);
}

void audit_policies_state(struct audit_policies *p, struct audit_resume_file *s)
{
    audit_resume_file_table(s, p->revisions);
    audit_resume_file_table(s, p->rested);
}
