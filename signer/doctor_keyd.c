/* Checks the sandbox, the key daemon and the HSM token; see doctor_keyd.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "doctor_keyd.h"

#include "base/file.h"
#include "base/str.h"
#include "codec/field.h"
#include "codec/message.h"
#include "doctor/checks.h"
#include "inspect/children.h"
#include "keyd_launch.h"
#include "keyd_socket.h"
#include "sandbox_test.h"
#include "service/privileges.h"
#include "trust/reload.h"

#include "proto/signer_internal.pb-c.h"

#include <errno.h>
#include <linux/landlock.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { ARENA = 1 << 20, EXIT_MS = 5000 };

const char doctor_token_remedy[] =
    "Check the HSM's connection and the pkcs11 options. --log.level=debug shows keyd's log.";

static enum cs_rc test_program(const char *name, struct cs_err *err)
{
    char path[KEYD_PATH];
    CS_TRY(child_path(name, path, sizeof(path), err));
    return sandbox_test(path, err);
}

static void check_sandbox(struct cs_doctor *d, const struct cs_options *o)
{
    struct cs_err err = {0};
    (void)o;
    if (cs_privileges_check(&err) != CS_OK || test_program("countersign-parser", &err) != CS_OK ||
        test_program("countersign-digest", &err) != CS_OK) {
        cs_doctor_fail(d, "sandbox", &err, "See Signer self-test in the manual.");
        return;
    }
    const long landlock =
        syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION);
    if (landlock >= 1)
        cs_doctor_ok(d, "sandbox", "the parsers run under seccomp and Landlock (version %ld)",
                     landlock);
    else
        cs_doctor_report(d, "sandbox", CS_DOCTOR_WARNING,
                         "For a second layer, use Linux 5.13 or later with Landlock enabled.",
                         "the parsers run under seccomp, but Landlock is unavailable");
}

const struct cs_doctor_check doctor_check_sandbox = {
    "sandbox", "Check the host's load and its system call filter.", check_sandbox};

static enum cs_rc check_service_key(struct cs_doctor *d, const struct cs_options *o,
                                    const char *state, struct cs_err *err)
{
    char saved[KEYD_PATH + 32];
    CS_TRY(cs_strf(saved, sizeof(saved), err, "%s/keyd-registry.bin", state));
    const struct cs_reloader_options files = {.root_path = cs_option_text(o, "trust.root"),
                                              .registry_path = cs_option_text(o, "trust.registry"),
                                              .key_path = cs_option_text(o, "keyd.key"),
                                              .role = CS_ROLE_KEYD,
                                              .pool = cs_option_text(o, "pool"),
                                              .saved_path = saved};
    CS_AUTO(cs_reloader) live = NULL;
    CS_TRY(cs_reloader_open(&files, &live, err));
    CS_AUTO(cs_trust) trust = cs_reloader_trust(live);
    cs_doctor_ok(d, "keyd_key", "version %llu of the trust registry lists keyd.key",
                 (unsigned long long)cs_trust_version(trust));
    return CS_OK;
}

/* keyd must log in to find out that a key does not exist. */
static enum cs_rc search_for_missing_key(int connection, struct cs_err *err)
{
    static const uint8_t no_key[32];
    Cs__Signer__KeydRequest request = CS__SIGNER__KEYD_REQUEST__INIT;
    struct ProtobufCMessage *response = NULL;
    struct cs_bytes packed;
    CS_AUTO(cs_arena) a = cs_arena_new(ARENA);
    CS_AUTO_BUF frame = CS_BUF_INIT(ARENA / 4);
    if (a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    request.kind = CS__SIGNER__KEYD_REQUEST__KIND__LOOK;
    request.key_label = cs_field_text("countersign-doctor");
    request.key_spki_sha256 = cs_field_data(cs_bytes(no_key, sizeof(no_key)));
    CS_TRY(cs_message_pack(&request.base, a, &packed, err));
    if (cs_frame_send(connection, packed, err) != CS_OK ||
        cs_frame_receive(connection, &frame, err) != CS_OK)
        return cs_err_set(err, CS_RETRY, "the key daemon exited without a response");
    CS_TRY(cs_message_unpack(&cs__signer__keyd_answer__descriptor, cs_buf_view(&frame), a,
                             &response, err));
    const Cs__Common__Failure *failure = ((const Cs__Signer__KeydAnswer *)response)->failure;
    if (failure == NULL || strcmp(failure->code, "keys.not_found") == 0 ||
        strcmp(failure->code, "keyd.other_key") == 0)
        return CS_OK;
    return cs_err_code(err, CS_RETRY, failure->code, "%s", failure->message);
}

/* keyd is asked to exit and not killed, because a module may be writing its token's file. */
static enum cs_rc log_in(const struct keyd_command *command, struct cs_err *err)
{
    struct cs_child keyd = {0};
    int pair[2];
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) != 0)
        return cs_file_failed(NULL, "creating a socket pair", err);
    CS_AUTO_FD ours = pair[0];
    CS_AUTO_FD theirs = pair[1];
    CS_TRY(keyd_launch_spawn(command, theirs, &keyd, err));
    cs_close_fd(&theirs);
    const enum cs_rc rc = search_for_missing_key(ours, err);
    cs_close_fd(&ours);
    cs_ignore(cs_child_wait(&keyd, EXIT_MS, NULL), "the response is the result");
    return rc;
}

static void check_token(struct cs_doctor *d, const struct cs_options *o,
                        const struct keyd_command *command)
{
    const char *directory = cs_option_text(o, "softkeys.directory");
    struct cs_err err = {0};
    if (log_in(command, &err) != CS_OK)
        cs_doctor_fail(d, "token", &err,
                       cs_str_starts(err.code, "keys.pin_")
                           ? "Correct the PIN, then run 'countersign-keys resume'. Until then, no "
                             "program tries the PIN again."
                           : doctor_token_remedy);
    else if (*directory != '\0')
        cs_doctor_report(d, "token", CS_DOCTOR_WARNING, "Use an HSM for production keys.",
                         "%s holds software keys, whose passphrase was not tested", directory);
    else
        cs_doctor_ok(d, "token", "the HSM token '%s' accepts the PIN",
                     cs_option_text(o, "pkcs11.token"));
}

/* Returns whether a login is safe: keyd can record a rejected PIN, in files that the daemon's own
 * user can use afterward. */
static bool check_state(struct cs_doctor *d, const struct cs_options *o, const char *state)
{
    struct cs_err err = {0};
    struct stat st;
    if (keyd_state_check(o, &err) != CS_OK) {
        cs_doctor_fail(d, "keyd_state", &err, "Create the directory for the key daemon's user.");
        return false;
    }
    if (geteuid() == 0 && stat(state, &st) == 0 && st.st_uid != 0) {
        cs_doctor_report(d, "keyd_state", CS_DOCTOR_WARNING,
                         "Run this command as the key daemon's user.",
                         "%s belongs to user %u, and root must not create files in it", state,
                         (unsigned)st.st_uid);
        return false;
    }
    cs_doctor_ok(d, "keyd_state", "%s is writable", state);
    return true;
}

void doctor_check_key_daemon(struct cs_doctor *d, const struct cs_options *o)
{
    static struct keyd_launch launch;
    char state[KEYD_PATH];
    struct cs_err err = {0};
    if (keyd_state_directory(o, state, &err) != CS_OK ||
        keyd_launch_prepare(o, state, &launch, &err) != CS_OK) {
        cs_doctor_fail(d, "token", &err, "Correct the keyd and pkcs11 options.");
        return;
    }
    const bool has_key = check_service_key(d, o, state, &err) == CS_OK;
    if (!has_key)
        cs_doctor_fail(d, "keyd_key", &err,
                       "Copy root.pub, registry.bin and keyd's key from the trust directory.");
    if (check_state(d, o, state) && has_key)
        check_token(d, o, &launch.command);
    else
        cs_doctor_report(d, "token", CS_DOCTOR_SKIPPED, NULL,
                         "the PIN was not tried, because of the problem above");
}

static void check_service(struct cs_doctor *d, const struct cs_options *o)
{
    const char *socket_path = cs_option_text(o, "keyd.socket");
    const char *spool = cs_option_text(o, "keyd.spool");
    struct cs_err err = {0};
    if (*spool != '\0' && access(spool, W_OK | X_OK) != 0)
        cs_doctor_report(d, "spool", CS_DOCTOR_FAILED, "Correct keyd.spool or its owner.",
                         "cannot write to %s: %s", spool, strerror(errno));
    if (keyd_socket_ping(socket_path, &err) == CS_OK)
        cs_doctor_ok(d, "socket", "the key daemon is ready at %s", socket_path);
    else
        cs_doctor_report(d, "socket", CS_DOCTOR_WARNING,
                         "Start the key daemon if it should run on this host.", "%s", err.msg);
}

static const struct cs_doctor_check token = {"token", doctor_token_remedy, doctor_check_key_daemon};
static const struct cs_doctor_check service = {"socket", "Restart the key daemon.", check_service};

const struct cs_doctor_check *const keyd_doctor[] = {&cs_check_files, &doctor_check_sandbox, &token,
                                                     &service, NULL};
