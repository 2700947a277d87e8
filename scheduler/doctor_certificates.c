/* Checks the expiration of signing certificates; see doctor_certificates.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor_certificates.h"

#include "base/clock.h"
#include "codec/field.h"
#include "codec/message.h"
#include "crypto/certificate.h"

#include "proto/config.pb-c.h"

#include <string.h>

enum { DAY_MS = 86400000, WARNING_DAYS = 30 };

struct messages {
    ProtobufCMessage **of;
    size_t n;
};

static enum cs_rc unpack_all(const struct cs_column *bodies, const ProtobufCMessageDescriptor *type,
                             struct cs_arena *a, struct messages *out, struct cs_err *err)
{
    ProtobufCMessage **of = cs_arena_alloc(a, (bodies->n + 1) * sizeof(ProtobufCMessage *));
    if (of == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    for (size_t i = 0; i < bodies->n; i++)
        CS_TRY(cs_message_unpack(type, bodies->of[i], a, &of[i], err));
    *out = (struct messages){.of = of, .n = bodies->n};
    return CS_OK;
}

static bool is_used(const struct messages *policies, const Cs__Config__Certificate *c)
{
    for (size_t i = 0; i < policies->n; i++) {
        const Cs__Config__SigningPolicy *p = (const Cs__Config__SigningPolicy *)policies->of[i];
        if (strcmp(p->certificate_id, c->id) == 0)
            return true;
    }
    return false;
}

static const char *organization_slug(const struct messages *organizations, const char *id)
{
    for (size_t i = 0; i < organizations->n; i++) {
        const Cs__Config__Organization *o = (const Cs__Config__Organization *)organizations->of[i];
        if (strcmp(o->id, id) == 0)
            return o->slug;
    }
    return id;
}

/* Returns whether it reported a warning. It never reports a failure, because one organization's
 * certificate does not keep the installation from working. */
static bool warn_if_due(struct cs_doctor *d, const Cs__Config__Certificate *c,
                        const char *organization, int64_t now_ms)
{
    struct cs_certificate_facts facts;
    char time[CS_TIME_TEXT] = "";
    const char *problem = "cannot be decoded";
    if (c->revoked_ms != 0) {
        problem = "was revoked at ";
        cs_time_format(c->revoked_ms, time);
    } else if (c->n_chain > 0 &&
               cs_certificate_describe(cs_field_bytes(&c->chain[0]), &facts, NULL) == CS_OK) {
        const bool expired = facts.not_after_ms < now_ms;
        const bool replaced_in_time =
            c->successor_id[0] != '\0' && c->successor_from_ms <= facts.not_after_ms;
        if (!expired &&
            (replaced_in_time || facts.not_after_ms - now_ms >= (int64_t)WARNING_DAYS * DAY_MS))
            return false;
        problem = expired ? "expired at " : "expires at ";
        cs_time_format(facts.not_after_ms, time);
    }
    cs_doctor_report(d, DOCTOR_SIGNING_CERTIFICATES, CS_DOCTOR_WARNING,
                     "Ask the organization's certificate administrator to replace it.",
                     "certificate '%s' of organization '%s' %s%s", c->slug, organization, problem,
                     time);
    return true;
}

enum cs_rc doctor_report_certificates(struct cs_doctor *d, const struct doctor_entities *entities,
                                      int64_t now_ms, struct cs_arena *a, struct cs_err *err)
{
    struct messages organizations = {0};
    struct messages certificates = {0};
    struct messages policies = {0};
    size_t used = 0;
    size_t warnings = 0;
    CS_TRY(unpack_all(&entities->organizations, &cs__config__organization__descriptor, a,
                      &organizations, err));
    CS_TRY(unpack_all(&entities->certificates, &cs__config__certificate__descriptor, a,
                      &certificates, err));
    CS_TRY(unpack_all(&entities->policies, &cs__config__signing_policy__descriptor, a, &policies,
                      err));
    for (size_t i = 0; i < certificates.n; i++) {
        const Cs__Config__Certificate *c = (const Cs__Config__Certificate *)certificates.of[i];
        if (!is_used(&policies, c))
            continue;
        used++;
        if (warn_if_due(d, c, organization_slug(&organizations, c->organization_id), now_ms))
            warnings++;
    }
    if (used == 0)
        cs_doctor_ok(d, DOCTOR_SIGNING_CERTIFICATES, "no signing policy uses a certificate yet");
    else if (warnings == 0)
        cs_doctor_ok(d, DOCTOR_SIGNING_CERTIFICATES,
                     "no signing certificate needs renewal within %d days (%zu in use)",
                     WARNING_DAYS, used);
    return CS_OK;
}
