/* countersign-keyd: holds the PIN and the HSM session, and serves one worker's connection at
 * descriptor 0. The worker or the key daemon service starts it with the flags below. Without them,
 * the program is that service (keyd_service.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "adapter/pkcs11/pkcs11.h"
#include "adapter/softkeys/softkeys.h"
#include "base/file.h"
#include "base/guard.h"
#include "base/log.h"
#include "base/log_format.h"
#include "base/str.h"
#include "codec/message.h"
#include "keyd.h"
#include "keyd_listener.h"
#include "keyd_service.h"
#include "module_environment.h"
#include "sandbox/pinned_programs.h"
#include "sandbox/sandbox.h"

#include <errno.h>
#include <getopt.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <unistd.h>

/* A manifest has at most 16 MiB, a bundle half of that. */
enum {
    KEYD_ENVIRONMENT_FD = 3,
    KEYD_INIT_ARGS_FD = 4,
    MAX_FRAME = 32 << 20,
    ANSWER_ARENA = 1 << 20,
    QUESTION_ARENA = 96 << 20
};

/* What follows the PIN is of one backend or the other, or has a default. */
enum flag {
    F_ROOT,
    F_REGISTRY,
    F_KEY,
    F_POOL,
    F_INSTANCE,
    F_RESUME,
    F_DIGEST,
    F_PIN,
    F_MODULE,
    F_TOKEN,
    F_SOFTKEYS,
    F_ENVIRONMENT,
    F_ENVIRONMENT_FILE,
    F_ROOM,
    F_LIMITS,
    F_PARENT,
    F_LOG_FORMAT,
    F_COUNT
};

static const struct option flags[] = {
    {"trust.root", required_argument, NULL, F_ROOT},
    {"trust.registry", required_argument, NULL, F_REGISTRY},
    {"keyd.key", required_argument, NULL, F_KEY},
    {"pool", required_argument, NULL, F_POOL},
    {"service.instance", required_argument, NULL, F_INSTANCE},
    {"resume_file", required_argument, NULL, F_RESUME},
    {"digest", required_argument, NULL, F_DIGEST},
    {"pkcs11.module", required_argument, NULL, F_MODULE},
    {"pkcs11.token", required_argument, NULL, F_TOKEN},
    {"pin_file", required_argument, NULL, F_PIN},
    {"softkeys.directory", required_argument, NULL, F_SOFTKEYS},
    {"environment", required_argument, NULL, F_ENVIRONMENT},
    {"environment_file", required_argument, NULL, F_ENVIRONMENT_FILE},
    {"room", required_argument, NULL, F_ROOM},
    {"limits_file", required_argument, NULL, F_LIMITS},
    {"parent", required_argument, NULL, F_PARENT},
    {"log.format", required_argument, NULL, F_LOG_FORMAT},
    {NULL, 0, NULL, 0}};

/* "NAME=VALUE NAME=VALUE": what the token's module reads (SOFTHSM2_CONF). */
static void set_environment(char *list)
{
    char *rest = NULL;
    for (char *w = strtok_r(list, " ", &rest); w != NULL; w = strtok_r(NULL, " ", &rest)) {
        if (strchr(w, '=') != NULL)
            putenv(w);
    }
}

/* The worker passes pkcs11.environment and pkcs11.init_args in memory files, because every local
 * user can read a command line. Workers of earlier versions pass no descriptor; then *out stays
 * NULL. The text is never freed. */
static enum cs_rc read_inherited(int descriptor, char **out, struct cs_err *err)
{
    struct stat st;
    if (fstat(descriptor, &st) != 0)
        return CS_OK;
    CS_AUTO_FD fd = descriptor;
    *out = calloc(1, (size_t)st.st_size + 1);
    if (*out == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    return cs_fd_pread_full(fd, *out, (size_t)st.st_size, 0, err);
}

static char *init_args;

static enum cs_rc inherit_settings(struct cs_err *err)
{
    static char *words; /* putenv keeps pointers into it */
    CS_TRY(read_inherited(KEYD_ENVIRONMENT_FD, &words, err));
    if (words != NULL)
        set_environment(words);
    return read_inherited(KEYD_INIT_ARGS_FD, &init_args, err);
}

enum { LAST_CALL_S = 2 };
static pid_t worker;

/* Also when only the thread that started this process has ended. */
static void on_hangup(int signal_number)
{
    (void)signal_number;
    if (getppid() != worker)
        alarm(LAST_CALL_S);
}

/* When the worker dies, a token may finish the call that it is in; then the socket ends this
 * process. SoftHSM2 writes its token's file anew at each log-in, and half of it is no token. */
static bool outlive_worker(void)
{
    const struct sigaction action = {.sa_handler = on_hangup, .sa_flags = SA_RESTART};
    worker = getppid();
    return !CS_GUARD("keyd-last-call") ||
           (sigaction(SIGHUP, &action, NULL) == 0 && prctl(PR_SET_PDEATHSIG, SIGHUP) == 0);
}

static int drain_signal = -1; /* a signalfd, if the service started this process */

/* systemd sends SIGTERM to all processes of a unit. This process and its children ignore it, so
 * that no signing operation is cut short, and the service asks for the end instead. */
static bool follow_service(void)
{
    sigset_t set;
    signal(SIGTERM, SIG_IGN);
    signal(SIGINT, SIG_IGN);
    sigemptyset(&set);
    sigaddset(&set, KEYD_DRAIN_SIGNAL);
    if (sigprocmask(SIG_BLOCK, &set, NULL) != 0)
        return false;
    drain_signal = signalfd(-1, &set, SFD_CLOEXEC);
    return drain_signal >= 0;
}

/* Returns false when the service is stopping and no operation is pending. */
static bool wait_for_request(struct keyd *k)
{
    struct pollfd fds[] = {{.fd = STDIN_FILENO, .events = POLLIN},
                           {.fd = drain_signal, .events = POLLIN}};
    if (drain_signal >= 0 && !k->draining) {
        while (poll(fds, 2, -1) < 0 && errno == EINTR)
            continue;
        k->draining = fds[1].revents != 0;
    }
    return !k->draining || keyd_has_pending(k);
}

static enum cs_rc serve_one(struct keyd *k, struct cs_arena *q_arena, struct cs_arena *a_arena,
                            struct cs_err *err)
{
    CS_AUTO_BUF bytes = CS_BUF_INIT(MAX_FRAME);
    Cs__Signer__KeydAnswer answer = CS__SIGNER__KEYD_ANSWER__INIT;
    struct ProtobufCMessage *q = NULL;
    struct cs_bytes out;
    int fds[CS_FRAME_FDS];
    CS_TRY(cs_frame_receive_fds(STDIN_FILENO, &bytes, fds, err));
    enum cs_rc rc = cs_message_unpack(&cs__signer__keyd_request__descriptor, cs_buf_view(&bytes),
                                      q_arena, &q, err);
    if (rc == CS_OK)
        keyd_answer(k, (const Cs__Signer__KeydRequest *)q, fds, a_arena, &answer);
    for (size_t i = 0; i < CS_FRAME_FDS; i++)
        cs_close_fd(&fds[i]);
    CS_TRY(rc);
    CS_TRY(cs_message_pack(&answer.base, a_arena, &out, err));
    return cs_frame_send(STDIN_FILENO, out, err);
}

/* Returns CS_OK when the worker has closed the connection. */
static enum cs_rc serve(struct keyd *k, const struct keyd_options *o, const struct cs_keys *keys,
                        struct cs_err *err)
{
    CS_AUTO(cs_arena) q = cs_arena_new(QUESTION_ARENA);
    CS_AUTO(cs_arena) a = cs_arena_new(ANSWER_ARENA);
    if (q == NULL || a == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    enum cs_rc rc = keyd_init(k, o, keys, err);
    const bool ready = rc == CS_OK;
    if (ready)
        cs_log_info("keyd.ready", CS_KS("pool", o->pool), CS_KS("boot", k->boot_id));
    while (rc == CS_OK && wait_for_request(k)) {
        rc = serve_one(k, q, a, err);
        cs_arena_reset(q);
        cs_arena_reset(a);
    }
    keyd_done(k);
    return ready && rc == CS_RETRY ? CS_OK : rc;
}

/* The file is read before each start of the module, so that a correction needs no restart. */
static enum cs_rc load_environment_file(void *keyd, struct cs_err *err)
{
    const char *path = ((const struct keyd *)keyd)->o.environment_file;
    return path == NULL ? CS_OK : module_environment_load(path, err);
}

/* A token, or encrypted files for trials. */
static enum cs_rc open_and_serve(const struct keyd_options *o, const char *const v[F_COUNT],
                                 struct cs_err *err)
{
    static struct keyd k;
    CS_AUTO(cs_pkcs11) token = NULL;
    CS_AUTO(cs_softkeys) soft = NULL;
    const struct cs_pkcs11_options t = {.module = v[F_MODULE],
                                        .token_label = v[F_TOKEN],
                                        .pin_file = v[F_PIN],
                                        .init_args = init_args,
                                        .start_later = true,
                                        .hooks = {.ctx = &k,
                                                  .before_start = load_environment_file,
                                                  .before_login = keyd_pin_before_login,
                                                  .after_login = keyd_pin_after_login}};
    const struct cs_softkeys_options s = {.directory = v[F_SOFTKEYS], .passphrase_file = v[F_PIN]};
    if (v[F_SOFTKEYS] != NULL) {
        CS_TRY(cs_softkeys_open(&s, &soft, err));
        return serve(&k, o, cs_softkeys_port(soft), err);
    }
    if (v[F_MODULE] == NULL || v[F_TOKEN] == NULL)
        return cs_err_set(err, CS_INVALID, "neither an HSM token nor software keys are configured");
    CS_TRY(cs_pkcs11_open(&t, &token, err));
    return serve(&k, o, cs_pkcs11_port(token), err);
}

/* Returns false if a flag is unknown or a required one is missing. */
static bool read_flags(int argc, char **argv, const char *v[F_COUNT])
{
    int c = 0;
    while ((c = getopt_long(argc, argv, "", flags, NULL)) >= 0 && c < F_COUNT) {
        v[c] = optarg;
        if (c == F_ENVIRONMENT)
            set_environment(optarg);
    }
    for (int i = 0; i <= F_PIN; i++) {
        if (v[i] == NULL)
            return false;
    }
    return c < 0;
}

static int serve_connection(int argc, char **argv)
{
    const char *v[F_COUNT] = {NULL};
    char limits[1024];
    struct cs_err err = {0};
    if (!read_flags(argc, argv, v)) {
        fprintf(stderr, "countersign-keyd: --resume_file is for internal use; start the "
                        "service with --config FILE\n");
        return 2;
    }
    cs_log_init("keyd", CS_LOG_INFO);
    if (v[F_LOG_FORMAT] != NULL)
        cs_log_format_set(v[F_LOG_FORMAT]);
    if (inherit_settings(&err) != CS_OK) {
        cs_log_error("keyd.failed", CS_KERR(&err));
        return 1;
    }
    signal(SIGPIPE, SIG_IGN); /* a module may write to a connection that its HSM has closed */
    if (prctl(PR_SET_DUMPABLE, 0) != 0 || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
        !outlive_worker() || (v[F_PARENT] != NULL && !follow_service()))
        return 1;
    if (cs_strf(limits, sizeof(limits), &err, "%s.uses", v[F_PIN]) != CS_OK)
        return 2;
    const struct keyd_options o = {.trust_root = v[F_ROOT],
                                   .trust_registry = v[F_REGISTRY],
                                   .key_file = v[F_KEY],
                                   .pool = v[F_POOL],
                                   .instance = v[F_INSTANCE],
                                   .pin_file = v[F_PIN],
                                   .environment_file = v[F_ENVIRONMENT_FILE],
                                   .resume_file = v[F_RESUME],
                                   .digest_path = v[F_DIGEST],
                                   .limits_file = v[F_LIMITS] != NULL ? v[F_LIMITS] : limits,
                                   .room = v[F_ROOM] != NULL ? v[F_ROOM] : "/var/tmp"};
    cs_program_pin(o.digest_path);
    if (open_and_serve(&o, v, &err) == CS_OK)
        return 0;
    cs_log_error("keyd.failed", CS_KERR(&err));
    return 1;
}

/* Workers of all versions pass --resume_file, and the service has no such option. */
int main(int argc, char **argv)
{
    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--resume_file") == 0)
            return serve_connection(argc, argv);
    }
    return keyd_service_main(argc, argv);
}
