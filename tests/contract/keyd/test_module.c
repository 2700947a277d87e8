/* Tests how keyd starts and restarts a PKCS #11 module: SoftHSM2 behind the fault-injecting shim.
 * SPDX-License-Identifier: Apache-2.0 */
#include "harness/harness.h"
#include "world.h"

#include "adapter/pkcs11/pkcs11.h"
#include "base/clock.h"
#include "base/file.h"
#include "codec/field.h"
#include "codec/message.h"

#include "proto/commands.pb-c.h"

#include <cmocka.h>
#include <fcntl.h>
#include <openssl/pem.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define REQUEST "99999999-9999-8999-8999-999999999999"
#define SHIM CS_BINARY_DIR "/tests-bin/pkcs11_shim.so"

enum { WAIT_MS = 60000 };

static const char *path_of(const struct world *w, const char *name, char out[WORLD_PATH])
{
    snprintf(out, WORLD_PATH, "%s/%s", w->dir, name);
    return out;
}

static void write_text(const struct world *w, const char *name, const char *text)
{
    char path[WORLD_PATH];
    struct cs_err err = {0};
    assert_ok(cs_file_write_atomic(path_of(w, name, path), text, strlen(text), 0600, &err), &err);
}

/* Returns a count of the shim: "calls" for signatures, "calls.starts" or "calls.logins". */
static off_t counted(const struct world *w, const char *name)
{
    char path[WORLD_PATH];
    struct stat st;
    return stat(path_of(w, name, path), &st) == 0 ? st.st_size : 0;
}

static void write_environment(const struct world *w)
{
    char text[4 * WORLD_PATH];
    snprintf(text, sizeof(text),
             "SOFTHSM2_CONF=%s/conf\nCS_SHIM_FAULT=%s/fault\nCS_SHIM_COUNTER=%s/calls\n", w->dir,
             w->dir, w->dir);
    write_text(w, "environment", text);
}

/* Puts the fixture's key into a new HSM token, and sets keyd up to use that token. */
static int open_with_token(void **state)
{
    static const char *const init[] = {
        "softhsm2-util", "--init-token", "--free",   "--label", "hsm",
        "--pin",         "123456",       "--so-pin", "123456",  NULL};
    static char environment[WORLD_PATH];
    char passphrase[] = "123456";
    char path[WORLD_PATH];
    char text[2 * WORLD_PATH];
    CS_AUTO_BUF out = CS_BUF_INIT(65536);
    CS_AUTO(cs_pkcs11) token = NULL;
    struct cs_err err = {0};
    world_open(state);
    struct world *w = *state;
    assert_int_equal(mkdir(path_of(w, "tokens", path), 0700), 0);
    snprintf(text, sizeof(text), "directories.tokendir = %s\n", path);
    write_text(w, "conf", text);
    setenv("SOFTHSM2_CONF", path_of(w, "conf", path), 1);
    assert_int_equal(harness_run(init, &out), 0);
    BIO *file = BIO_new_file(path_of(w, "story.pem", path), "r");
    EVP_PKEY *key = PEM_read_bio_PrivateKey(file, NULL, NULL, passphrase);
    assert_non_null(key);
    const struct cs_pkcs11_options o = {.module = SHIM, .token_label = "hsm", .pin = passphrase};
    assert_ok(cs_pkcs11_open(&o, &token, &err), &err);
    assert_ok(cs_pkcs11_import(token, "story", key, &err), &err);
    EVP_PKEY_free(key);
    BIO_free(file);
    write_environment(w);
    w->module = SHIM;
    w->environment_file = path_of(w, "environment", environment);
    world_build_evidence(w, &(struct story_request){.id = REQUEST, .approvals = 1});
    return 0;
}

static enum cs_rc accept_signature(void *ctx, const struct keyd_made *made, struct cs_err *err)
{
    (void)ctx;
    return made->n == 1 ? CS_OK : cs_err_set(err, CS_FATAL, "%zu signatures", made->n);
}

static enum cs_rc sign(struct world *w, struct cs_err *err)
{
    char job[CS_UUID_TEXT];
    cs_event_id_derive(REQUEST, "SigningJob", 1, job);
    const struct keyd_job j = {.bundle = w->bundle,
                               .manifest = w->manifest,
                               .request_id = REQUEST,
                               .job_id = job,
                               .item_id = "0",
                               .artifact = w->artifact};
    return keyd_client_sign(w->keyd, &j, accept_signature, NULL, err);
}

static bool signs(void *world)
{
    struct cs_err err = {0};
    return sign(world, &err) == CS_OK;
}

static enum cs_rc find(struct world *w, const char *label, struct cs_err *err)
{
    const struct keyd_question q = {.request_id = REQUEST,
                                    .job_id = "",
                                    .label = label,
                                    .spki_sha256 = cs_bytes(w->s->spki_sha256, 32),
                                    .anew = true};
    return keyd_client_look(w->keyd, &q, err);
}

/* Does what `countersign-keys resume` does. The file is dated ahead, because file times are coarse.
 */
static void touch_resume_file(const struct world *w)
{
    char path[WORLD_PATH];
    const struct timespec later[2] = {{.tv_sec = cs_now_ms() / 1000 + 3600},
                                      {.tv_sec = cs_now_ms() / 1000 + 3600}};
    write_text(w, "resume", "resume\n");
    assert_int_equal(utimensat(AT_FDCWD, path_of(w, "resume", path), later, 0), 0);
}

/* --- a module that cannot start --------------------------------------------------------------- */

static void assert_module_error(struct world *w, const char *text)
{
    struct cs_err err = {0};
    assert_ok(keyd_client_resume(w->keyd, &err), &err); /* ends the pause between attempts */
    assert_rc(CS_RETRY, keyd_client_start_module(w->keyd, &err));
    assert_string_equal(err.code, "keys.module");
    assert_rc(CS_RETRY, sign(w, &err));
    assert_string_equal(err.code, "keys.module");
    if (strstr(err.msg, text) == NULL)
        fail_msg("'%s' is not in: %s", text, err.msg);
    assert_int_equal(w->bus.n, 0);
}

static void link_module(const char *target, const char *module)
{
    unlink(module);
    assert_int_equal(symlink(target, module), 0);
}

static void reports_each_cause_and_signs_once_it_is_fixed(void **state)
{
    static char module[WORLD_PATH];
    struct world *w = *state;
    w->module = path_of(w, "module.so", module);
    write_text(w, "environment", "no value\n");
    world_start_keyd(w);
    assert_module_error(w, "line 1: expected NAME=VALUE");
    write_environment(w);
    assert_module_error(w, "module.so: cannot open shared object file");
    write_text(w, "module.so", "not a library");
    assert_module_error(w, "cannot be loaded");
    link_module(CS_BINARY_DIR "/tests-bin/clock_shim.so", module);
    assert_module_error(w, "is not a PKCS #11 module");
    link_module(SHIM, module);
    write_text(w, "environment", "SOFTHSM2_CONF=/nonexistent\n");
    assert_module_error(w, "C_Initialize returned CKR_GENERAL_ERROR (0x5)");
    write_environment(w);
    assert_true(harness_wait(signs, w, WAIT_MS));
    assert_int_equal(counted(w, "calls"), 1);
}

/* SoftHSM2 rejects any pReserved string, which shows that the string reached it. */
static void passes_init_args_to_the_module(void **state)
{
    struct world *w = *state;
    w->init_args = "configdir='sql:/a b'";
    world_start_keyd(w);
    assert_module_error(w, "CKR_ARGUMENTS_BAD");
}

/* --- modules that read their keys only once --------------------------------------------------- */

static void start_without_keys(struct world *w)
{
    struct cs_err err = {0};
    write_text(w, "fault", "starts-without-keys");
    world_start_keyd(w);
    assert_ok(keyd_client_start_module(w->keyd, &err), &err);
    assert_int_equal(counted(w, "calls.logins"), 0);
}

static void finds_key_that_was_created_after_the_start(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    start_without_keys(w);
    write_text(w, "fault", "");
    assert_ok(sign(w, &err), &err);
    assert_int_equal(counted(w, "calls.starts"), 2);
    assert_int_equal(counted(w, "calls"), 1);
}

static void makes_csr_for_key_that_was_created_after_the_start(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    char job[CS_UUID_TEXT];
    Cs__Common__Header h = CS__COMMON__HEADER__INIT;
    Cs__Commands__KeyRequested m = CS__COMMANDS__KEY_REQUESTED__INIT;
    m.header = &h;
    m.organization_id = cs_field_text(STORY_ORGANIZATION);
    m.key_id = cs_field_text(REQUEST);
    m.pool = cs_field_text("default");
    m.label = cs_field_text("story");
    m.existing = true;
    start_without_keys(w);
    write_text(w, "fault", "");
    cs_event_id_derive(REQUEST, "KeyJob", 1, job);
    const struct keyd_wanted wanted = {
        .key_id = REQUEST,
        .job_id = job,
        .request = story_emit(w->s, STORY_GATEWAY, "cs.commands", &m.base, &h, m.key_id)};
    assert_ok(keyd_client_make(w->keyd, &wanted, &err), &err);
    assert_int_equal(counted(w, "calls.starts"), 2);
}

static void pauses_between_refreshes(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    start_without_keys(w);
    const int64_t began_ms = cs_monotonic_ms();
    for (int i = 0; i < 10; i++)
        assert_rc(CS_NOT_FOUND, find(w, "story", &err));
    assert_in_range(counted(w, "calls.starts"), 2, 2 + (cs_monotonic_ms() - began_ms) / 10000);
}

static void both_resume_commands_restart_the_module(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    world_start_keyd(w);
    assert_ok(find(w, "story", &err), &err);
    assert_ok(keyd_client_resume(w->keyd, &err), &err);
    assert_ok(find(w, "story", &err), &err);
    assert_int_equal(counted(w, "calls.starts"), 2);
    touch_resume_file(w);
    assert_ok(find(w, "story", &err), &err);
    assert_ok(find(w, "story", &err), &err);
    assert_int_equal(counted(w, "calls.starts"), 3);
}

/* --- what a restart must not cause ------------------------------------------------------------ */

/* The PIN is changed on the token while two key daemons are logged in. */
static void tries_wrong_pin_once_across_key_daemons(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    world_start_keyd(w);
    assert_ok(find(w, "story", &err), &err);
    CS_AUTO(keyd_client) first = w->keyd;
    world_start_keyd(w);
    assert_ok(find(w, "story", &err), &err);
    CS_AUTO(keyd_client) second = w->keyd;
    write_text(w, "secret", "654321");
    const off_t logins = counted(w, "calls.logins");
    w->keyd = first;
    assert_rc(CS_DENIED, find(w, "missing", &err)); /* the refresh needs a new login */
    assert_string_equal(err.code, "keys.pin_incorrect");
    w->keyd = second;
    assert_rc(CS_NOT_FOUND, find(w, "missing", &err)); /* this one keeps its session */
    write_text(w, "fault", "link-lost");
    assert_rc(CS_RETRY, sign(w, &err));
    write_text(w, "fault", "");
    assert_rc(CS_DENIED, sign(w, &err));
    assert_string_equal(err.code, "keys.pin_incorrect");
    assert_int_equal(counted(w, "calls.logins"), logins + 1);
    write_text(w, "secret", "123456");
    touch_resume_file(w);
    assert_ok(sign(w, &err), &err);
    w->keyd = NULL;
}

static atomic_int leases_asked;
static atomic_bool leases_continue;

/* After SIGN and the first CONTINUE, there is no lease until the test allows it. */
static struct cs_bytes late_lease(void *ctx, struct cs_arena *a)
{
    struct world *w = ctx;
    Cs__Leases__Lease m = w->leases[0];
    (void)a;
    if (atomic_fetch_add(&leases_asked, 1) >= 2 && !atomic_load(&leases_continue))
        return cs_bytes(NULL, 0);
    return story_lease(w->s, w->lessor, &m, cs_now_ms());
}

static bool holds_signature(void *ctx)
{
    (void)ctx;
    return atomic_load(&leases_asked) > 2;
}

static void *sign_in_thread(void *world)
{
    return signs(world) ? world : NULL;
}

/* The HSM is slower than a lease, so keyd holds the signature while it serves other requests. */
static void does_not_restart_while_signatures_are_unreleased(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    pthread_t thread;
    void *result = NULL;
    w->lease_source = late_lease;
    write_text(w, "fault", "slow:2100");
    world_start_keyd(w);
    assert_ok(find(w, "story", &err), &err);
    assert_int_equal(pthread_create(&thread, NULL, sign_in_thread, w), 0);
    const bool held = harness_wait(holds_signature, NULL, WAIT_MS);
    const enum cs_rc resumed = keyd_client_resume(w->keyd, &err);
    const enum cs_rc found = find(w, "missing", &err);
    const off_t starts = counted(w, "calls.starts");
    atomic_store(&leases_continue, true);
    pthread_join(thread, &result);
    assert_true(held);
    assert_rc(CS_OK, resumed);
    assert_rc(CS_NOT_FOUND, found);
    assert_int_equal(starts, 1);
    assert_non_null(result);
    assert_int_equal(counted(w, "calls"), 1);
    assert_ok(find(w, "story", &err), &err);
    assert_int_equal(counted(w, "calls.starts"), 2); /* the resume was only postponed */
}

/* The second CONTINUE has a lease that names a newer registry, and the third delivers it. */
static struct cs_bytes lease_before_registry(void *ctx, struct cs_arena *a)
{
    struct world *w = ctx;
    Cs__Leases__Lease m = w->leases[0];
    (void)a;
    if (w->brought >= 2)
        m.registry_version = w->s->registry_version;
    if (w->brought++ == 3)
        cs_reloader_offer(w->live, w->s->registry, "test");
    return story_lease(w->s, w->lessor, &m, cs_now_ms());
}

static void keeps_unreleased_signatures_when_the_registry_changes(void **state)
{
    struct world *w = *state;
    struct cs_err err = {0};
    w->lease_source = lease_before_registry;
    write_text(w, "fault", "slow:2100");
    world_start_keyd_with_feed(w);
    assert_ok(find(w, "story", &err), &err);
    story_new_registry(w->s);
    assert_ok(sign(w, &err), &err);
    assert_true(w->brought > 3);
    assert_int_equal(counted(w, "calls"), 1);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, open_with_token, world_close)
    const struct CMUnitTest tests[] = {
        TEST(reports_each_cause_and_signs_once_it_is_fixed),
        TEST(passes_init_args_to_the_module),
        TEST(finds_key_that_was_created_after_the_start),
        TEST(makes_csr_for_key_that_was_created_after_the_start),
        TEST(pauses_between_refreshes),
        TEST(both_resume_commands_restart_the_module),
        TEST(tries_wrong_pin_once_across_key_daemons),
        TEST(does_not_restart_while_signatures_are_unreleased),
        TEST(keeps_unreleased_signatures_when_the_registry_changes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
