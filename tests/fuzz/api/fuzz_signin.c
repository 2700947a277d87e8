/* Fuzzes the JSON body of a sign-in on a gateway without accounts. An invalid body gets 400 before
 * any lookup. A valid one is throttled, costs one password hash, counts as one failure and gets
 * 401.
 * SPDX-License-Identifier: Apache-2.0 */
#include "activity/record.h"
#include "auth/accounts.h"
#include "auth/handlers.h"
#include "auth/login_throttle.h"
#include "auth/passwords.h"
#include "base/log.h"
#include "base/uuid.h"
#include "fake_http.h"
#include "fuzz/fuzz.h"
#include "fuzz/wrap.h"
#include "http/answer.h"

#include <assert.h>

FUZZ_WRAP(account_find_by_email);
FUZZ_WRAP(login_throttle_allow);
FUZZ_WRAP(activity_record_failed_sign_in);
FUZZ_WRAP(login_throttle_count_failure);
FUZZ_WRAP(passwords_verify);

enum { BODY = 1 << 20, ARENA = 1 << 20, MAX_ADDRESS = 254, MAX_PASSWORD = 4096, MAX_CODE = 64 };

/* The steps of a sign-in, in their required order. */
static enum { STARTED, THROTTLED, LOOKED_UP, HASHED, COUNTED, RECORDED } step;

/* Checks that 'value' is the whole member 'name' of the body, and has 1 to 'max' bytes. */
static void check_member(const struct call *c, const char *name, const char *value, size_t max)
{
    const json_t *sent = json_object_get(c->json, name);
    assert(value[0] != '\0' && strlen(value) <= max && strlen(value) == json_string_length(sent));
    assert(strcmp(value, json_string_value(sent)) == 0);
}

bool __wrap_login_throttle_allow(struct call *c, const char *account)
{
    assert(step == STARTED);
    check_member(c, "address", account, MAX_ADDRESS);
    step = THROTTLED;
    return true;
}

enum cs_rc __wrap_account_find_by_email(struct call *c, const char *address,
                                        const char *organization_id,
                                        struct account_person out[ACCOUNTS_MAX], size_t *n,
                                        struct cs_err *err)
{
    (void)out, (void)err;
    assert(step == THROTTLED);
    check_member(c, "address", address, MAX_ADDRESS);
    assert(organization_id == NULL || cs_uuid_valid(organization_id));
    step = LOOKED_UP;
    *n = 0;
    return CS_OK;
}

enum cs_rc __wrap_passwords_verify(struct call *c, const char *password, const char *hash,
                                   bool *out, struct cs_err *err)
{
    (void)err;
    assert(step == LOOKED_UP && hash == NULL);
    check_member(c, "password", password, MAX_PASSWORD);
    step = HASHED;
    *out = false;
    return CS_OK;
}

void __wrap_login_throttle_count_failure(struct call *c, const char *account)
{
    assert(step == HASHED);
    check_member(c, "address", account, MAX_ADDRESS);
    step = COUNTED;
}

void __wrap_activity_record_failed_sign_in(struct call *c, const char *user_id, const char *address,
                                           const char *organization_id, const char *factor)
{
    (void)organization_id;
    assert(step == COUNTED && user_id == NULL && strcmp(factor, "password") == 0);
    check_member(c, "address", address, MAX_ADDRESS);
    step = RECORDED;
}

static void check_accepted(const json_t *body)
{
    const json_t *code = json_object_get(body, "code");
    const bool organization = json_object_get(body, "organizationId") != NULL;
    const bool passkey = json_object_get(body, "passkey") != NULL;
    assert(json_string_length(code) <= MAX_CODE);
    /* The body has no unknown member. */
    assert(json_object_size(body) == 2U + (code != NULL) + organization + passkey);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    struct call c = {.a = a, .body = CS_BUF_INIT(BODY)};
    if (a == NULL || cs_buf_add(&c.body, data, size, NULL) != CS_OK)
        return 0;
    cs_log_init("fuzz", CS_LOG_ERROR);
    step = STARTED;
    c.json = answer_body(&c);
    if (c.json != NULL)
        handle_signin(&c);
    const unsigned status = fake_http_take_status();
    assert((step == STARTED && status == 400) || (step == RECORDED && status == 401));
    if (step == RECORDED)
        check_accepted(c.json);
    json_decref(c.json);
    cs_buf_done(&c.body);
    return 0;
}
