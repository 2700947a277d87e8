/* The life of a daemon; see service.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "service/service.h"

#include "adapter/curl/proxy.h"
#include "adapter/otlp/otlp.h"
#include "base/clock.h"
#include "base/log.h"
#include "base/log_format.h"
#include "base/mem.h"
#include "base/str.h"
#include "base/version.h"
#include "health.h"
#include "service/privileges.h"

#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <systemd/sd-daemon.h>
#include <unistd.h>

struct cs_app {
    const struct cs_service *service;
    struct cs_options *options;
    struct cs_health *health;
    struct cs_otlp *traces; /* NULL: none */
    atomic_bool draining;
    atomic_bool failed;
    int wake_fd;
};

const struct cs_options *cs_app_options(const struct cs_app *app)
{
    return app->options;
}

bool cs_app_draining(const struct cs_app *app)
{
    return atomic_load(&app->draining);
}

void cs_app_fail(struct cs_app *app, const struct cs_err *err)
{
    const uint64_t one = 1;
    cs_log_error("service.failed", CS_KERR(err), CS_KS("code", err->code));
    atomic_store(&app->failed, true);
    if (write(app->wake_fd, &one, sizeof(one)) < 0)
        _exit(1);
}

void cs_app_check(struct cs_app *app, const char *name, bool ok, const char *reason)
{
    cs_health_check(app->health, name, ok, reason);
}

void cs_app_tell(struct cs_app *app, const char *name, bool ok, const char *reason)
{
    cs_health_tell(app->health, name, ok, reason);
}

static enum cs_log_level level_of(const char *text)
{
    static const char *const names[] = {"debug", "info", "warn", "error"};
    for (int i = 0; i < 4; i++) {
        if (strcmp(text, names[i]) == 0)
            return (enum cs_log_level)i;
    }
    return CS_LOG_INFO;
}

static enum cs_rc print_metrics(const struct cs_service *s, struct cs_buf *out)
{
    struct cs_metric *const none[] = {NULL};
    return cs_metrics_markdown(s->name, s->metrics == NULL ? none : s->metrics, out, NULL);
}

static enum cs_rc print_help(const struct cs_service *s, struct cs_buf *out)
{
    CS_TRY(cs_options_help(s->name, s->tables, out, NULL));
    if (s->doctor == NULL)
        return CS_OK;
    return cs_buf_addf(out, NULL,
                       "\nTo check the daemon's dependencies, also while it runs:\n"
                       "       countersign-%s --config FILE doctor [--json]\n",
                       s->name);
}

/* Answers the questions that need no daemon; -1: none was asked. */
static int answer(const struct cs_service *s, int argc, char **argv)
{
    CS_AUTO_BUF out = CS_BUF_INIT(1 << 20);
    enum cs_rc rc = CS_NOT_FOUND;
    for (int i = 1; i < argc && rc == CS_NOT_FOUND; i++) {
        if (strcmp(argv[i], "--help") == 0)
            rc = print_help(s, &out);
        else if (strcmp(argv[i], "--print-options-markdown") == 0)
            rc = cs_options_markdown(s->name, s->tables, &out, NULL);
        else if (strcmp(argv[i], "--print-metrics-markdown") == 0)
            rc = print_metrics(s, &out);
        else if (strcmp(argv[i], "--version") == 0)
            rc = cs_buf_addf(&out, NULL, "countersign-%s %s\n", s->name, cs_version());
    }
    if (rc != CS_OK)
        return -1;
    return fwrite(out.ptr, 1, out.len, stdout) == out.len ? 0 : 1;
}

static int print_config(const struct cs_options *o)
{
    CS_AUTO_BUF out = CS_BUF_INIT(1 << 20);
    if (cs_options_print(o, &out, NULL) != CS_OK)
        return 1;
    return fwrite(out.ptr, 1, out.len, stdout) == out.len ? 0 : 1;
}

static int block_signals(void)
{
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGTERM);
    sigaddset(&set, SIGINT);
    sigaddset(&set, SIGHUP);
    pthread_sigmask(SIG_BLOCK, &set, NULL);
    signal(SIGPIPE, SIG_IGN);
    return signalfd(-1, &set, SFD_CLOEXEC);
}

/* Waits for SIGTERM or failure. */
static void wait_for_end(struct cs_app *app, int signal_fd)
{
    struct pollfd fds[] = {{.fd = signal_fd, .events = POLLIN},
                           {.fd = app->wake_fd, .events = POLLIN}};
    while (!atomic_load(&app->failed)) {
        struct signalfd_siginfo si;
        if (poll(fds, 2, 1000) < 0)
            continue;
        cs_health_tick(app->health);
        if ((fds[0].revents & POLLIN) != 0 && read(signal_fd, &si, sizeof(si)) == sizeof(si) &&
            si.ssi_signo != SIGHUP)
            return;
    }
}

struct watchdog {
    int signal_fd;
    int64_t deadline_ms;
};

/* While draining: a second signal, or the deadline, ends the process at once. */
static void *watch(void *arg)
{
    const struct watchdog *w = arg;
    for (;;) {
        struct pollfd fd = {.fd = w->signal_fd, .events = POLLIN};
        const int64_t left = w->deadline_ms - cs_monotonic_ms();
        if (left <= 0 || poll(&fd, 1, (int)left) > 0) {
            cs_log_error("service.drain_cut",
                         CS_KS("msg", left <= 0
                                          ? "work in progress did not finish within drain_timeout"
                                          : "a second signal forced the shutdown"));
            _exit(1);
        }
    }
    return NULL;
}

static void finish(struct cs_app *app, void *state, int signal_fd)
{
    static struct watchdog w;
    pthread_t thread;
    w = (struct watchdog){.signal_fd = signal_fd,
                          .deadline_ms =
                              cs_monotonic_ms() + cs_option_number(app->options, "drain_timeout")};
    atomic_store(&app->draining, true);
    cs_health_check(app->health, "lifecycle", false, "draining");
    sd_notify(0, "STOPPING=1");
    cs_log_info("service.draining",
                CS_KI("timeout_ms", cs_option_number(app->options, "drain_timeout")));
    if (pthread_create(&thread, NULL, watch, &w) == 0)
        pthread_detach(thread);
    app->service->drain(state);
}

/* Before any thread that ends spans. */
static enum cs_rc start_traces(struct cs_app *app, struct cs_err *err)
{
    char service[64];
    char host[64] = "";
    char instance[96];
    const char *url = cs_option_text(app->options, "trace.url");
    if (url[0] == '\0')
        return CS_OK;
    CS_TRY(cs_strf(service, sizeof(service), err, "countersign-%s", app->service->name));
    if (gethostname(host, sizeof(host) - 1) != 0)
        host[0] = '\0';
    CS_TRY(cs_strf(instance, sizeof(instance), err, "%s-%d", host, (int)getpid()));
    const struct cs_otlp_options o = {.url = url,
                                      .ca_file = cs_option_text(app->options, "trace.ca_file"),
                                      .allow_plain =
                                          cs_option_number(app->options, "trace.allow_plain") != 0,
                                      .service = service,
                                      .instance = instance};
    return cs_otlp_start(&o, &app->traces, err);
}

/* Prints the problem and returns false if the proxy options are invalid. */
static bool configure_proxy(const struct cs_app *app)
{
    const struct cs_options *o = app->options;
    struct cs_err err = {0};
    if (!cs_option_given(o, "proxy.url"))
        return true;
    const struct cs_proxy_options proxy = {
        .url = cs_option_text(o, "proxy.url"),
        .exceptions = cs_option_text(o, "proxy.exceptions"),
        .trusted_hosts = cs_option_text(o, "proxy.trusted_hosts"),
        .user = cs_option_text(o, "proxy.user"),
        .password_file = cs_option_text(o, "proxy.password_file"),
        .ca_file = cs_option_text(o, "proxy.ca_file"),
        .allow_plain = cs_option_number(o, "proxy.allow_plain") != 0};
    if (cs_proxy_configure(&proxy, &err) == CS_OK)
        return true;
    fprintf(stderr, "countersign-%s cannot start:\n  %s\n", app->service->name, err.msg);
    return false;
}

/* Prints the problem and returns false if log.format is invalid. */
static bool configure_log(const struct cs_app *app)
{
    const char *format = cs_option_text(app->options, "log.format");
    cs_log_init(app->service->name, level_of(cs_option_text(app->options, "log.level")));
    /* A command in a terminal reads the same files as the daemons, but has no journal. */
    if (cs_log_format_set(strcmp(format, "journal") == 0 && isatty(STDERR_FILENO) ? "text"
                                                                                  : format))
        return true;
    fprintf(stderr,
            "countersign-%s cannot start:\nlog.format: '%.40s' is not text, json or journal\n",
            app->service->name, format);
    return false;
}

static void log_unknown_options(const struct cs_options *o)
{
    for (const char *line = cs_options_unknown_common(o); *line != '\0';) {
        char text[800];
        const size_t length = strcspn(line, "\n");
        snprintf(text, sizeof(text), "%.*s", (int)length, line);
        cs_log_warn("config.unknown_option", CS_KS("msg", text));
        line += length + (line[length] != '\0');
    }
}

static bool has_usable_privileges(const struct cs_service *service)
{
    struct cs_err err = {0};
    if (!service->needs_sandbox || cs_privileges_check(&err) == CS_OK)
        return true;
    cs_log_error("service.start_failed", CS_KERR(&err), CS_KS("code", err.code));
    return false;
}

static int run(struct cs_app *app, int signal_fd)
{
    struct cs_err err = {0};
    void *state = NULL;
    if (cs_health_start(cs_option_text(app->options, "health.listen"), app->service->metrics,
                        &app->health, &err) != CS_OK ||
        start_traces(app, &err) != CS_OK || app->service->start(app, &state, &err) != CS_OK) {
        cs_log_error("service.start_failed", CS_KERR(&err), CS_KS("code", err.code));
        _exit(1); /* threads that were started may still read the options */
    }
    cs_health_check(app->health, "lifecycle", true, "");
    sd_notify(0, "READY=1");
    cs_log_info("service.ready", CS_KI("pid", getpid()));
    wait_for_end(app, signal_fd);
    const bool failed = atomic_load(&app->failed);
    if (failed)
        _exit(1);
    finish(app, state, signal_fd);
    app->service->stop(state);
    cs_otlp_stop(app->traces);
    cs_health_stop(app->health);
    cs_log_info("service.stopped", CS_KI("pid", getpid()));
    return 0;
}

/* Returns whether the first word is "doctor". In that case it removes --json from the arguments,
 * because that flag has no value, and records it in *json. */
static bool parse_doctor_command(int *argc, char **argv, bool *json)
{
    int word = 1;
    while (word < *argc && cs_str_starts(argv[word], "--"))
        word += strchr(argv[word], '=') != NULL || strcmp(argv[word], "--json") == 0 ? 1 : 2;
    if (word >= *argc || strcmp(argv[word], "doctor") != 0)
        return false;
    int kept = 1;
    for (int i = 1; i < *argc; i++) {
        if (strcmp(argv[i], "--json") == 0)
            *json = true;
        else
            argv[kept++] = argv[i];
    }
    *argc = kept;
    return true;
}

static int run_doctor(const struct cs_service *service, int argc, char **argv, bool json)
{
    CS_AUTO_BUF problems = CS_BUF_INIT(65536);
    CS_AUTO(cs_options) options = NULL;
    const char *const *words = NULL;
    if (cs_options_load(service->name, service->tables, argc, argv, &options, &problems) != CS_OK) {
        const char *text = cs_buf_cstr(&problems);
        return cs_doctor_report_problems(service->name, text == NULL ? "out of memory" : text,
                                         json);
    }
    if (cs_options_words(options, &words) > 1) {
        fprintf(stderr, "countersign-%s: unexpected argument '%s' after 'doctor'\n", service->name,
                words[1]);
        return 2;
    }
    const struct cs_app app = {.service = service, .options = options};
    if (!configure_log(&app) || !configure_proxy(&app))
        return 1;
    prctl(PR_SET_DUMPABLE, 0);
    return cs_doctor_run(service->name, service->doctor, options, json);
}

int cs_service_main(int argc, char **argv, const struct cs_service *service)
{
    CS_AUTO_BUF problems = CS_BUF_INIT(65536);
    struct cs_app app = {.service = service};
    const char *const *words = NULL;
    const int answered = answer(service, argc, argv);
    if (answered >= 0)
        return answered;
    bool json = false;
    if (service->doctor != NULL && parse_doctor_command(&argc, argv, &json))
        return run_doctor(service, argc, argv, json);
    if (cs_options_load(service->name, service->tables, argc, argv, &app.options, &problems) !=
        CS_OK) {
        fprintf(stderr, "countersign-%s cannot start:\n%.*s", service->name, (int)problems.len,
                problems.len == 0 ? "" : (const char *)problems.ptr);
        return 2;
    }
    if (!configure_log(&app)) {
        cs_options_free(app.options);
        return 2;
    }
    log_unknown_options(app.options);
    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--print-config") == 0) {
            const int printed = print_config(app.options);
            cs_options_free(app.options);
            return printed;
        }
    }
    if (!configure_proxy(&app)) {
        cs_options_free(app.options);
        return 2;
    }
    const size_t n = cs_options_words(app.options, &words);
    if (n > 0 || service->start == NULL) {
        const int status = service->command == NULL
                               ? ((void)fprintf(stderr, "unknown command '%s'\n", words[0]), 2)
                               : service->command(app.options, words, n);
        cs_options_free(app.options);
        return status;
    }
    if (!has_usable_privileges(service)) {
        cs_options_free(app.options);
        return 2;
    }
    prctl(PR_SET_DUMPABLE, 0);
    const int signal_fd = block_signals();
    app.wake_fd = eventfd(0, EFD_CLOEXEC);
    /* The signal descriptor stays open to the end: the watchdog of the drain still polls it, and
     * its number must not become another file's. */
    const int status = run(&app, signal_fd);
    close(app.wake_fd);
    cs_options_free(app.options);
    return status;
}
