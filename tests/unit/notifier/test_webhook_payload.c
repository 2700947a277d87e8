/* Tests the payload, signature, event filter and retry delays of webhooks.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "adapter/webhook/webhook.h"
#include "codec/field.h"
#include "webhook_payload.h"

#include <cmocka.h>
#include <string.h>

#define ORG "11111111-1111-4111-8111-111111111111"
#define REQUEST "22222222-2222-4222-8222-222222222222"

static void maps_final_states_to_statuses(void **state)
{
    static const char *const names[] = {
        [CS__EVENTS__STATE__STATE_COMPLETED] = "Completed",
        [CS__EVENTS__STATE__STATE_FAILED] = "Failed",
        [CS__EVENTS__STATE__STATE_DENIED] = "Denied",
        [CS__EVENTS__STATE__STATE_CANCELED] = "Canceled",
        [CS__EVENTS__STATE__STATE_EXPIRED] = "Canceled",
    };
    (void)state;
    for (int s = 0; s < (int)(sizeof(names) / sizeof(names[0])); s++) {
        const char *got = hook_status((Cs__Events__State)s);
        if (names[s] == NULL)
            assert_null(got);
        else
            assert_string_equal(got, names[s]);
    }
}

static void filters_by_organization_status_and_project(void **state)
{
    static const struct {
        const char *organization;
        const char *status; /* the only subscribed status, or NULL for all */
        const char *project;
        bool disabled;
        bool wanted;
    } rows[] = {{ORG, NULL, NULL, false, true},         {ORG, NULL, NULL, true, false},
                {REQUEST, NULL, NULL, false, false},    {ORG, "Failed", NULL, false, true},
                {ORG, "Completed", NULL, false, false}, {ORG, NULL, "p", false, true},
                {ORG, NULL, "q", false, false},         {ORG, "Failed", "p", false, true},
                {ORG, "Failed", "q", false, false}};
    (void)state;
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        Cs__Config__Webhook w = CS__CONFIG__WEBHOOK__INIT;
        char *statuses[] = {cs_field_text(rows[i].status)};
        char *projects[] = {cs_field_text(rows[i].project)};
        w.organization_id = cs_field_text(rows[i].organization);
        w.disabled = rows[i].disabled;
        w.statuses = statuses;
        w.n_statuses = rows[i].status != NULL;
        w.project_ids = projects;
        w.n_project_ids = rows[i].project != NULL;
        if (hook_wants(&w, ORG, "p", "Failed") != rows[i].wanted)
            fail_msg("row %zu: expected %d", i, rows[i].wanted);
    }
}

/* The expected signature is the output of:
 * printf '%s' "1766541600.$body" | openssl dgst -sha256 -hmac "a secret" */
static void signs_payload_with_hmac(void **state)
{
    CS_AUTO_BUF body = CS_BUF_INIT(400);
    char signature[HOOK_SIGNATURE];
    (void)state;
    assert_int_equal(hook_body(ORG, REQUEST, "Completed", &body, NULL), CS_OK);
    assert_string_equal(cs_buf_cstr(&body),
                        "{\"OrganizationId\":\"" ORG "\",\"SigningRequestId\":\"" REQUEST
                        "\",\"Status\":\"Completed\"}");
    hook_sign("a secret", 1766541600999, cs_buf_view(&body), signature);
    assert_string_equal(
        signature,
        "t=1766541600,v1=9fb5364d88739c822f79a967a94e7bebc9ab7e727262cffc74b11074328b8fc9");
    hook_sign("", 1766541600999, cs_buf_view(&body), signature);
    assert_string_equal(signature, "");
    assert_int_equal(hook_body("x\"y", REQUEST, "Completed", &body, NULL), CS_INVALID);
}

static void retry_delay_grows_to_a_limit(void **state)
{
    (void)state;
    assert_int_equal(hook_pause_ms(0, 0), 1000);
    assert_int_equal(hook_pause_ms(3, 0), 8000);
    assert_int_equal(hook_pause_ms(9, 0), 512000);
    assert_int_equal(hook_pause_ms(10, 0), 600000);
    assert_int_equal(hook_pause_ms(4000000000, 0), 600000);
    assert_int_equal(hook_pause_ms(0, 30000), 30000);
    assert_int_equal(hook_pause_ms(5, 30000), 32000);
    assert_int_equal(hook_pause_ms(0, INT64_C(1) << 40), 3600000);
}

/* None of these calls opens a connection. Each fails earlier, or is stopped by the address
 * filter. */
static void rejects_unsafe_urls_and_headers(void **state)
{
    static const struct cs_webhook wrong[] = {
        {.url = "https://127.0.0.1:1/", .authorization = "x\r\nHost: other"},
        {.url = "https://127.0.0.1:1/", .authorization = "x\nContent-Length: 0"},
        {.url = "http://127.0.0.1:1/", .authorization = ""},
        {.url = "file:///etc/passwd", .authorization = ""},
        {.url = "gopher://127.0.0.1:1/", .authorization = ""},
        {.url = "127.0.0.1:1", .authorization = ""},
        {.url = "", .authorization = ""}};
    const struct cs_webhooks_options o = {.networks = "", .timeout_ms = 1000};
    CS_AUTO(cs_webhooks) w = NULL;
    struct cs_webhook_result answer;
    (void)state;
    assert_int_equal(cs_webhooks_open(&o, &w, NULL), CS_OK);
    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
        struct cs_webhook h = wrong[i];
        h.delivery_id = REQUEST;
        h.signature = "";
        h.json = cs_bytes_str("{}");
        if (cs_webhooks_begin(w, &h, NULL, NULL) != CS_INVALID)
            fail_msg("row %zu was begun", i);
    }
    const struct cs_webhook inside = {.url = "https://127.0.0.1:1/",
                                      .authorization = "",
                                      .delivery_id = REQUEST,
                                      .signature = "",
                                      .json = cs_bytes_str("{}")};
    assert_int_equal(cs_webhooks_begin(w, &inside, &answer, NULL), CS_OK);
    assert_true(cs_webhooks_next_result(w, 10000, &answer));
    assert_ptr_equal(answer.ctx, &answer);
    assert_string_equal(answer.why.code, "webhook.address");
    assert_false(cs_webhooks_next_result(w, 0, &answer));
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(maps_final_states_to_statuses),
                                       cmocka_unit_test(filters_by_organization_status_and_project),
                                       cmocka_unit_test(signs_payload_with_hmac),
                                       cmocka_unit_test(retry_delay_grows_to_a_limit),
                                       cmocka_unit_test(rejects_unsafe_urls_and_headers)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
