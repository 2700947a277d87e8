/* Runs the key daemon as a service; see keyd_service.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "keyd_service.h"

#include "base/log.h"
#include "base/mem.h"
#include "base/periodic.h"
#include "base/str.h"
#include "doctor_keyd.h"
#include "keyd.h"
#include "keyd_listener.h"
#include "keyd_socket.h"
#include "options.h"
#include "service/service.h"
#include "trust/reload.h"

#include <errno.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { CHECK_MS = 2000, PASSWD_BUFFER = 16384 };

struct service {
    struct cs_app *app;
    const struct cs_options *options;
    char spool[KEYD_PATH];
    struct keyd_launch launch;
    struct keyd_listener *listener;
    struct cs_periodic *checker;
    uint64_t registry_version; /* the highest that this service has seen */
    struct cs_err problem;     /* of the last check */
};

static enum cs_rc resolve_user(const char *name, uid_t *out, struct cs_err *err)
{
    char buffer[PASSWD_BUFFER];
    struct passwd entry;
    struct passwd *found = NULL;
    char *end = NULL;
    const unsigned long long number = strtoull(name, &end, 10);
    if (name[0] >= '0' && name[0] <= '9' && *end == '\0' && number < (uid_t)-1) {
        *out = (uid_t)number;
        return CS_OK;
    }
    if (getpwnam_r(name, &entry, buffer, sizeof(buffer), &found) != 0 || found == NULL)
        return cs_err_set(err, CS_INVALID,
                          "keyd.worker_user: the user '%.100s' does not exist; give the name or "
                          "the uid of the signer's user",
                          name);
    *out = found->pw_uid;
    return CS_OK;
}

/* Each new key daemon process reads the trust files again. A worker can get a new process at any
 * time, so the service must not start one with a registry that is older than an earlier one. */
static enum cs_rc check_trust(struct service *s, struct cs_err *err)
{
    const struct cs_options *o = s->options;
    const struct keyd_options files = {.trust_root = cs_option_text(o, "trust.root"),
                                       .trust_registry = cs_option_text(o, "trust.registry"),
                                       .key_file = cs_option_text(o, "keyd.key"),
                                       .pool = cs_option_text(o, "pool"),
                                       .limits_file = s->launch.limits_file};
    CS_AUTO(cs_reloader) reloader = NULL;
    CS_TRY(keyd_registry_open(&files, &reloader, err));
    CS_AUTO(cs_trust) trust = cs_reloader_trust(reloader);
    if (cs_trust_version(trust) < s->registry_version)
        return cs_err_code(err, CS_DENIED, "trust.older",
                           "%.200s went back from version %llu to %llu; copy the newest "
                           "registry.bin to this machine",
                           files.trust_registry, (unsigned long long)s->registry_version,
                           (unsigned long long)cs_trust_version(trust));
    if (cs_trust_version(trust) > s->registry_version)
        cs_log_info("keyd.registry", CS_KI("version", cs_trust_version(trust)));
    s->registry_version = cs_trust_version(trust);
    return CS_OK;
}

static enum cs_rc check_files(const struct service *s, struct cs_err *err)
{
    const char *pin_file = keyd_pin_file(s->options);
    CS_TRY(keyd_state_check(s->options, err));
    if (access(s->spool, W_OK | X_OK) != 0)
        return cs_err_set(err, CS_RETRY, "the key daemon cannot write to keyd.spool %.200s: %s",
                          s->spool, strerror(errno));
    if (access(pin_file, R_OK) != 0)
        return cs_err_set(err, CS_RETRY, "the key daemon cannot read %.200s: %s", pin_file,
                          strerror(errno));
    return CS_OK;
}

/* Updates /readyz and the greeting. Only changes are logged. */
static int64_t check_readiness(void *service)
{
    struct service *s = service;
    struct cs_err problem = {0};
    const bool ready = check_trust(s, &problem) == CS_OK && check_files(s, &problem) == CS_OK;
    if (ready)
        problem = (struct cs_err){0};
    if (!ready && strcmp(problem.msg, s->problem.msg) != 0)
        cs_log_error("keyd.not_ready", CS_KS("code", problem.code), CS_KERR(&problem));
    if (ready && s->problem.msg[0] != '\0')
        cs_log_info("keyd.recovered", CS_KS("pool", cs_option_text(s->options, "pool")));
    s->problem = problem;
    cs_app_check(s->app, "files", ready, problem.msg);
    keyd_listener_set_problem(s->listener, problem.msg);
    return CHECK_MS;
}

static enum cs_rc prepare_launch(struct service *s, struct cs_err *err)
{
    const char *spool = cs_option_text(s->options, "keyd.spool");
    CS_TRY(spool[0] != '\0' ? cs_strf(s->spool, sizeof(s->spool), err, "%s", spool)
                            : keyd_state_directory(s->options, s->spool, err));
    CS_TRY(keyd_launch_prepare(s->options, s->spool, &s->launch, err));
    keyd_launch_add_flag(&s->launch, "--parent", "service");
    return CS_OK;
}

static enum cs_rc start_service(struct cs_app *app, void **state, struct cs_err *err)
{
    struct service *s = cs_calloc(1, sizeof(*s));
    if (s == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    *state = s;
    s->app = app;
    s->options = cs_app_options(app);
    struct keyd_listener_options o = {.path = cs_option_text(s->options, "keyd.socket"),
                                      .pool = cs_option_text(s->options, "pool"),
                                      .command = &s->launch.command};
    CS_TRY(resolve_user(cs_option_text(s->options, "keyd.worker_user"), &o.worker, err));
    CS_TRY(prepare_launch(s, err));
    CS_TRY(check_trust(s, err));
    if (o.worker == geteuid() || o.worker == 0)
        cs_log_warn("keyd.not_separated",
                    CS_KS("msg", "keyd.worker_user is root or the key daemon's own user, so the "
                                 "worker can read the PIN; give each its own user"));
    CS_TRY(keyd_listener_open(&o, &s->listener, err));
    check_readiness(s);
    CS_TRY(keyd_listener_start(s->listener, err));
    return cs_periodic_start(check_readiness, s, &s->checker, err);
}

/* Half of drain_timeout remains for processes that hang in the HSM. */
static void drain_service(void *state)
{
    const struct service *s = state;
    keyd_listener_drain(s->listener, cs_option_number(s->options, "drain_timeout") / 2);
}

static void stop_service(void *state)
{
    struct service *s = state;
    cs_periodic_stop(s->checker);
    keyd_listener_close(s->listener);
    cs_free(s);
}

static int run_command(const struct cs_options *o, const char *const *words, size_t n)
{
    struct cs_err err = {0};
    if (n != 1 || strcmp(words[0], "ping") != 0) {
        fprintf(stderr, "countersign-keyd: unknown command '%s'; did you mean 'ping'?\n",
                words[n - 1]);
        return 2;
    }
    if (keyd_socket_ping(cs_option_text(o, "keyd.socket"), &err) != CS_OK) {
        fprintf(stderr, "countersign-keyd: %s\n", err.msg);
        return 1;
    }
    printf("The key daemon at %s is ready.\n", cs_option_text(o, "keyd.socket"));
    return 0;
}

int keyd_service_main(int argc, char **argv)
{
    return cs_service_main(argc, argv,
                           &(const struct cs_service){.name = "keyd",
                                                      .tables = keyd_service_options,
                                                      .start = start_service,
                                                      .drain = drain_service,
                                                      .stop = stop_service,
                                                      .doctor = keyd_doctor,
                                                      .needs_sandbox = true,
                                                      .command = run_command});
}
