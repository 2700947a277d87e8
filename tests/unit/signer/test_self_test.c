/* Tests when an unusable state directory of the key daemon makes the signer not ready. The linker
 * replaces the readiness endpoint, the artifact store and the sandbox; see CMakeLists.txt.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"

#include "codec/field.h"
#include "sandbox_test.h"
#include "worker/self_test.h"

#include <cmocka.h>
#include <stdatomic.h>
#include <string.h>

static atomic_bool reported;  /* the check "keyd" has named the directory */
static atomic_bool not_ready; /* that check's last result fails readiness */

__typeof__(cs_app_check) __wrap_cs_app_check;
__typeof__(cs_app_tell) __wrap_cs_app_tell;
__typeof__(cs_blobs_check) __wrap_cs_blobs_check;
__typeof__(sandbox_test) __wrap_sandbox_test;

static void record_check(const char *name, bool fails_readiness, const char *reason)
{
    if (strcmp(name, "keyd") != 0)
        return;
    not_ready = fails_readiness;
    reported = strstr(reason, "cannot write to /dev/null") != NULL;
}

void __wrap_cs_app_check(struct cs_app *app, const char *name, bool ok, const char *reason)
{
    (void)app;
    record_check(name, !ok, reason);
}

void __wrap_cs_app_tell(struct cs_app *app, const char *name, bool ok, const char *reason)
{
    (void)app, (void)ok;
    record_check(name, false, reason);
}

enum cs_rc __wrap_cs_blobs_check(struct cs_blobs *b, const char *installation, struct cs_err *err)
{
    (void)b, (void)installation, (void)err;
    return CS_OK;
}

enum cs_rc __wrap_sandbox_test(const char *program, struct cs_err *err)
{
    (void)program, (void)err;
    return CS_OK;
}

static bool is_reported(void *ctx)
{
    (void)ctx;
    return reported;
}

/* Runs the self-test with one more flag, until it reports the directory. */
static bool is_ready_with(const char *flag)
{
    static const struct cs_option table[] = {
        {"trust.root", CS_OPTION_PATH, CS_SOURCE_DIR "/LICENSE", 0, 0, 0, ""},
        {"keyd.socket", CS_OPTION_PATH, NULL, 0, 0, 0, ""},
        {"keyd.state_directory", CS_OPTION_PATH, NULL, 0, 0, 0, ""},
        {"pkcs11.pin_file", CS_OPTION_PATH, NULL, 0, 0, 0, ""},
        {"softkeys.directory", CS_OPTION_PATH, NULL, 0, 0, 0, ""},
        {"softkeys.passphrase_file", CS_OPTION_PATH, NULL, 0, 0, 0, ""},
        {0}};
    static const struct cs_option *const tables[] = {table, NULL};
    char *argv[] = {cs_field_text("signer"), cs_field_text(flag), NULL};
    CS_AUTO_BUF problems = CS_BUF_INIT(4096);
    CS_AUTO(cs_options) options = NULL;
    struct cs_err err = {0};
    struct self_test *t = NULL;
    assert_rc(CS_OK, cs_options_load("signer", tables, 2, argv, &options, &problems));
    struct worker w = {.options = options};
    assert_ok(self_test_start(&w, &t, &err), &err);
    const bool in_time = harness_wait(is_reported, NULL, 60000);
    self_test_stop(t);
    assert_true(in_time);
    return !not_ready;
}

/* Not even root can create a file in /dev/null. */
static void unwritable_pin_directory_is_only_reported(void **state)
{
    (void)state;
    assert_true(is_ready_with("--pkcs11.pin_file=/dev/null/pin"));
}

static void unwritable_state_directory_fails_readiness(void **state)
{
    (void)state;
    assert_false(is_ready_with("--keyd.state_directory=/dev/null"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(unwritable_pin_directory_is_only_reported),
        cmocka_unit_test(unwritable_state_directory_fails_readiness),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
