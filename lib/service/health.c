/* The private port; see health.h. Metrics are process-wide, as Prometheus sees a process: families
 * are static. SPDX-License-Identifier: Apache-2.0 */
#include "health.h"

#include "adapter/otlp/otlp.h"
#include "base/buf.h"
#include "base/clock.h"
#include "base/listen_address.h"
#include "base/mem.h"
#include "base/str.h"
#include "service/service.h"

#include <dirent.h>
#include <microhttpd.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

enum { MAX_CHECKS = 32, MAX_PAGE = 8 << 20 };

/* How long /livez succeeds after a tick, and after the start. The first tick comes only when the
 * daemon has connected to its servers, and a restart would not make a slow server faster. */
enum { ALIVE_MS = 10000, STARTING_MS = 300000 };

struct check {
    char name[32];
    char reason[512]; /* as long as an error may be */
    bool ok;
    bool told; /* it is said, and the daemon is ready all the same */
};

struct cs_health {
    struct MHD_Daemon *mhd;
    pthread_mutex_t lock; /* guards checks */
    struct check checks[MAX_CHECKS];
    size_t n;
    atomic_llong alive_until_ms;
    struct cs_metric *const *metrics; /* NULL: none */
    int64_t started_s;
};

enum { SERVICE_MEMORY, SERVICE_CPU, SERVICE_FILES, SERVICE_STARTED, SERVICE_CHECKS };

struct cs_metric cs_service_metrics[] = {
    [SERVICE_MEMORY] =
        {"process_resident_memory_bytes", CS_GAUGE, {NULL}, "Resident memory in bytes.", NULL},
    [SERVICE_CPU] = {"process_cpu_seconds_total",
                     CS_COUNTER_SECONDS,
                     {NULL},
                     "Processor time, user and system.",
                     NULL},
    [SERVICE_FILES] = {"process_open_fds", CS_GAUGE, {NULL}, "Open file descriptors.", NULL},
    [SERVICE_STARTED] = {"process_start_time_seconds",
                         CS_GAUGE,
                         {NULL},
                         "Process start time in seconds since 1970.",
                         NULL},
    [SERVICE_CHECKS] = {"cs_ready",
                        CS_GAUGE,
                        {"check"},
                        "1 if this /readyz check passes, 0 if it fails; /readyz gives the reason.",
                        NULL},
    {NULL, CS_GAUGE, {NULL}, NULL, NULL}};

static int64_t resident_bytes(void)
{
    char line[128] = "";
    FILE *f = fopen("/proc/self/statm", "re");
    if (f == NULL)
        return 0;
    const bool read = fgets(line, sizeof(line), f) != NULL;
    (void)fclose(f);
    const char *second = read ? strchr(line, ' ') : NULL;
    return second == NULL ? 0 : strtoll(second, NULL, 10) * sysconf(_SC_PAGESIZE);
}

/* -1 where the process may not look at itself. */
static int64_t open_files(void)
{
    DIR *d = opendir("/proc/self/fd");
    int64_t n = -3; /* ".", "..", and the directory itself */
    if (d == NULL)
        return -1;
    while (readdir(d) != NULL)
        n++;
    closedir(d);
    return n;
}

static int64_t cpu_us(void)
{
    struct rusage u;
    if (getrusage(RUSAGE_SELF, &u) != 0)
        return 0;
    return (int64_t)(u.ru_utime.tv_sec + u.ru_stime.tv_sec) * 1000000 + u.ru_utime.tv_usec +
           u.ru_stime.tv_usec;
}

static void look_at_process(struct cs_health *h)
{
    struct cs_metric *m = cs_service_metrics;
    const int64_t files = open_files();
    const int64_t cpu = cpu_us();
    cs_metric_set(&m[SERVICE_MEMORY], CS_NO_LABEL, resident_bytes());
    cs_metric_set(&m[SERVICE_CPU], CS_NO_LABEL, cpu);
    if (files >= 0)
        cs_metric_set(&m[SERVICE_FILES], CS_NO_LABEL, files);
    cs_metric_set(&m[SERVICE_STARTED], CS_NO_LABEL, h->started_s);
    pthread_mutex_lock(&h->lock);
    for (size_t i = 0; i < h->n; i++)
        cs_metric_set(&m[SERVICE_CHECKS], CS_LABEL(h->checks[i].name), h->checks[i].ok ? 1 : 0);
    pthread_mutex_unlock(&h->lock);
}

static unsigned write_metrics(struct cs_health *h, struct cs_buf *out)
{
    struct cs_metric *const own[] = {cs_service_metrics, cs_otlp_metrics, NULL};
    look_at_process(h);
    enum cs_rc rc = cs_metrics_write(own, out, NULL);
    if (rc == CS_OK && h->metrics != NULL)
        rc = cs_metrics_write(h->metrics, out, NULL);
    return rc == CS_OK ? MHD_HTTP_OK : MHD_HTTP_INTERNAL_SERVER_ERROR;
}

static unsigned write_ready(struct cs_health *h, struct cs_buf *out)
{
    bool ok = h->n > 0;
    enum cs_rc rc = CS_OK;
    pthread_mutex_lock(&h->lock);
    for (size_t i = 0; i < h->n && rc == CS_OK; i++) {
        ok = ok && (h->checks[i].ok || h->checks[i].told);
        rc =
            cs_buf_addf(out, NULL, "%s %s%s%s\n", h->checks[i].ok ? "ok" : "NOT", h->checks[i].name,
                        h->checks[i].ok ? "" : ": ", h->checks[i].ok ? "" : h->checks[i].reason);
    }
    pthread_mutex_unlock(&h->lock);
    return ok && rc == CS_OK ? MHD_HTTP_OK : MHD_HTTP_SERVICE_UNAVAILABLE;
}

static enum MHD_Result respond(void *cls, struct MHD_Connection *c, const char *url,
                               const char *method, const char *version, const char *data,
                               size_t *data_size, void **con)
{
    struct cs_health *h = cls;
    CS_AUTO_BUF out = CS_BUF_INIT(MAX_PAGE);
    unsigned status = MHD_HTTP_NOT_FOUND;
    (void)method;
    (void)version;
    (void)data;
    (void)data_size;
    (void)con;
    if (strcmp(url, "/livez") == 0)
        status = cs_monotonic_ms() < atomic_load(&h->alive_until_ms) ? MHD_HTTP_OK
                                                                     : MHD_HTTP_SERVICE_UNAVAILABLE;
    else if (strcmp(url, "/readyz") == 0)
        status = write_ready(h, &out);
    else if (strcmp(url, "/metrics") == 0)
        status = write_metrics(h, &out);
    struct MHD_Response *r = MHD_create_response_from_buffer(
        out.len, out.ptr == NULL ? (void *)h : out.ptr, MHD_RESPMEM_MUST_COPY);
    MHD_add_response_header(r, "Content-Type", "text/plain; version=0.0.4; charset=utf-8");
    const enum MHD_Result rc = MHD_queue_response(c, status, r);
    MHD_destroy_response(r);
    return rc;
}

enum cs_rc cs_health_start(const char *listen, struct cs_metric *const *metrics,
                           struct cs_health **out, struct cs_err *err)
{
    struct cs_listen_address addr;
    CS_TRY(cs_listen_address_parse("health.listen", listen, &addr, err));
    struct cs_health *h = cs_calloc(1, sizeof(*h));
    if (h == NULL)
        return cs_err_set(err, CS_NOMEM, "out of memory");
    pthread_mutex_init(&h->lock, NULL);
    atomic_store(&h->alive_until_ms, cs_monotonic_ms() + STARTING_MS);
    h->metrics = metrics;
    h->started_s = cs_now_ms() / 1000;
    *out = h;
    if (addr.port == 0)
        return CS_OK;
    /* select(), its default, names no descriptor above 1,023: a daemon may have more of them open.
     */
    h->mhd = MHD_start_daemon(
        MHD_USE_INTERNAL_POLLING_THREAD | MHD_USE_POLL | (addr.is_v6 ? MHD_USE_DUAL_STACK : 0U), 0,
        NULL, NULL, respond, h, MHD_OPTION_SOCK_ADDR, &addr.socket.any,
        MHD_OPTION_CONNECTION_TIMEOUT, 10U, MHD_OPTION_CONNECTION_LIMIT, 32U, MHD_OPTION_END);
    if (h->mhd == NULL)
        return cs_err_code(
            err, CS_RETRY, "health.listen",
            "health.listen: cannot listen on %s: the address is in use or does not belong to this "
            "machine; choose another with --health.listen=HOST:PORT, or use port 0 to disable it",
            listen);
    return CS_OK;
}

void cs_health_stop(struct cs_health *h)
{
    if (h == NULL)
        return;
    if (h->mhd != NULL)
        MHD_stop_daemon(h->mhd);
    pthread_mutex_destroy(&h->lock);
    cs_free(h);
}

void cs_health_tick(struct cs_health *h)
{
    atomic_store(&h->alive_until_ms, cs_monotonic_ms() + ALIVE_MS);
}

static void set_check(struct cs_health *h, const char *name, bool ok, bool told, const char *reason)
{
    pthread_mutex_lock(&h->lock);
    size_t i = 0;
    while (i < h->n && strcmp(h->checks[i].name, name) != 0)
        i++;
    if (i == h->n && h->n < MAX_CHECKS)
        snprintf(h->checks[h->n++].name, sizeof(h->checks[0].name), "%.31s", name);
    if (i < h->n) {
        h->checks[i].ok = ok;
        h->checks[i].told = told;
        cs_str_cut(h->checks[i].reason, sizeof(h->checks[i].reason), reason);
    }
    pthread_mutex_unlock(&h->lock);
}

void cs_health_check(struct cs_health *h, const char *name, bool ok, const char *reason)
{
    set_check(h, name, ok, false, reason);
}

void cs_health_tell(struct cs_health *h, const char *name, bool ok, const char *reason)
{
    set_check(h, name, ok, true, reason);
}
