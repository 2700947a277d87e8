/* Tests which signing certificates the scheduler's command 'doctor' warns about.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "unit/audit/story.h"

#include "codec/field.h"
#include "codec/message.h"
#include "crypto/certificate.h"
#include "doctor_certificates.h"

#include "proto/config.pb-c.h"

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

#define DAY_MS INT64_C(86400000)

/* Records the results in place of lib/service. */
struct cs_doctor {
    size_t results;
    enum cs_doctor_status status;
    char message[300];
};

void cs_doctor_report(struct cs_doctor *d, const char *name, enum cs_doctor_status status,
                      const char *remedy, const char *fmt, ...)
{
    va_list arguments;
    assert_string_equal(name, "signing_certs");
    assert_true(status == CS_DOCTOR_OK || remedy != NULL);
    va_start(arguments, fmt);
    vsnprintf(d->message, sizeof(d->message), fmt, arguments);
    va_end(arguments);
    d->status = status;
    d->results++;
}

struct example {
    int64_t days_left;
    int64_t successor_days; /* from the expiration to the successor's start; 0: no successor */
    bool revoked;
    bool unused;
};

static void assert_result(struct example example, enum cs_doctor_status status, const char *text)
{
    CS_AUTO(story) s = story_new(0);
    struct cs_err err = {0};
    struct cs_doctor d = {0};
    struct cs_certificate_facts facts;
    struct cs_bytes bodies[3];
    Cs__Config__Organization organization = CS__CONFIG__ORGANIZATION__INIT;
    Cs__Config__Certificate certificate = CS__CONFIG__CERTIFICATE__INIT;
    Cs__Config__SigningPolicy policy = CS__CONFIG__SIGNING_POLICY__INIT;
    ProtobufCBinaryData leaf = cs_field_data(s->certificate_der);
    assert_ok(cs_certificate_describe(s->certificate_der, &facts, &err), &err);
    organization.id = certificate.organization_id = cs_field_text("organization-id");
    organization.slug = cs_field_text("acme");
    certificate.id = cs_field_text("certificate-id");
    certificate.slug = cs_field_text("release");
    certificate.chain = &leaf;
    certificate.n_chain = 1;
    certificate.revoked_ms = example.revoked ? 1000 : 0;
    certificate.successor_id = cs_field_text(example.successor_days == 0 ? "" : "next-id");
    certificate.successor_from_ms = facts.not_after_ms + example.successor_days * DAY_MS;
    policy.certificate_id = example.unused ? cs_field_text("other-id") : certificate.id;
    assert_ok(cs_message_pack(&organization.base, s->a, &bodies[0], &err), &err);
    assert_ok(cs_message_pack(&certificate.base, s->a, &bodies[1], &err), &err);
    assert_ok(cs_message_pack(&policy.base, s->a, &bodies[2], &err), &err);
    const struct doctor_entities entities = {{&bodies[0], 1}, {&bodies[1], 1}, {&bodies[2], 1}};
    const int64_t now_ms = facts.not_after_ms - example.days_left * DAY_MS;
    assert_ok(doctor_report_certificates(&d, &entities, now_ms, s->a, &err), &err);
    if (d.results != 1 || d.status != status || strstr(d.message, text) == NULL)
        fail_msg("expected '%s', got %zu results; the last is '%s'", text, d.results, d.message);
}

static void warns_30_days_before_expiration(void **state)
{
    (void)state;
    assert_result((struct example){.days_left = 30}, CS_DOCTOR_OK, "(1 in use)");
    assert_result((struct example){.days_left = 29}, CS_DOCTOR_WARNING,
                  "certificate 'release' of organization 'acme' expires at 2");
    assert_result((struct example){.days_left = -1}, CS_DOCTOR_WARNING, "expired at 2");
}

static void warns_about_a_revoked_certificate(void **state)
{
    (void)state;
    assert_result((struct example){.days_left = 90, .revoked = true}, CS_DOCTOR_WARNING,
                  "was revoked at 1970-01-01");
}

static void ignores_a_certificate_that_no_policy_uses(void **state)
{
    (void)state;
    assert_result((struct example){.days_left = -1, .unused = true}, CS_DOCTOR_OK,
                  "no signing policy uses");
}

static void accepts_a_successor_only_if_it_starts_in_time(void **state)
{
    (void)state;
    assert_result((struct example){.days_left = 9, .successor_days = -2}, CS_DOCTOR_OK, "1 in use");
    assert_result((struct example){.days_left = 9, .successor_days = 2}, CS_DOCTOR_WARNING,
                  "expires at");
    assert_result((struct example){.days_left = -1, .successor_days = -2}, CS_DOCTOR_WARNING,
                  "expired at");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(warns_30_days_before_expiration),
        cmocka_unit_test(warns_about_a_revoked_certificate),
        cmocka_unit_test(ignores_a_certificate_that_no_policy_uses),
        cmocka_unit_test(accepts_a_successor_only_if_it_starts_in_time),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
