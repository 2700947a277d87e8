/* This LD_PRELOAD library shifts a test process's wall clock by the number of seconds that the file
 * CS_CLOCK_FILE currently contains (+3, -0.4). Monotonic time is unchanged. A wait until an
 * absolute time of the shifted clock lasts as long as it would with a correct clock. We do not use
 * libfaketime, because version 0.9.10 hangs librdkafka's waits. SPDX-License-Identifier: Apache-2.0
 */
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <threads.h>
#include <time.h>
#include <unistd.h>

#define EXPORT __attribute__((visibility("default")))
enum { LOOK_MS = 50, MONOTONIC_WAITER = 2, SECOND_NS = 1000000000 };

static int really(clockid_t clock, struct timespec *t)
{
    return (int)syscall(SYS_clock_gettime, clock, t);
}

/* In milliseconds. */
static long read_offset(void)
{
    char text[32] = "";
    const char *path = getenv("CS_CLOCK_FILE"); /* NOLINT(concurrency-mt-unsafe): nobody sets it */
    const int fd = path == NULL ? -1 : open(path, O_RDONLY | O_CLOEXEC);
    const ssize_t n = fd < 0 ? -1 : read(fd, text, sizeof(text) - 1);
    if (fd >= 0)
        close(fd);
    return n > 0 ? (long)(strtod(text, NULL) * 1000) : 0;
}

static long offset(void)
{
    static _Atomic long ms;
    static _Atomic long looked;
    struct timespec t;
    really(CLOCK_MONOTONIC, &t);
    const long now = t.tv_sec * 1000 + t.tv_nsec / 1000000;
    if (atomic_load(&looked) == 0 || now - atomic_load(&looked) > LOOK_MS) {
        atomic_store(&ms, read_offset());
        atomic_store(&looked, now);
    }
    return atomic_load(&ms);
}

static struct timespec moved(struct timespec t, long ms)
{
    t.tv_sec += ms / 1000;
    t.tv_nsec += ms % 1000 * 1000000;
    if (t.tv_nsec < 0 || t.tv_nsec >= SECOND_NS) {
        const long carry = t.tv_nsec < 0 ? -1 : 1;
        t.tv_sec += carry;
        t.tv_nsec -= carry * SECOND_NS;
    }
    return t;
}

EXPORT int clock_gettime(clockid_t clock, struct timespec *t)
{
    const int rc = really(clock, t);
    if (rc == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE))
        *t = moved(*t, offset());
    return rc;
}

EXPORT int gettimeofday(struct timeval *restrict t, void *restrict zone)
{
    struct timespec now;
    (void)zone;
    const int rc = clock_gettime(CLOCK_REALTIME, &now);
    *t = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
    return rc;
}

EXPORT time_t time(time_t *out)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (out != NULL)
        *out = now.tv_sec;
    return now.tv_sec;
}

EXPORT int timespec_get(struct timespec *t, int base)
{
    return base == TIME_UTC && clock_gettime(CLOCK_REALTIME, t) == 0 ? base : 0;
}

static struct timespec right(const struct timespec *t)
{
    return moved(*t, -offset());
}

typedef int cond_until(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);
typedef int cnd_until(cnd_t *, mtx_t *, const struct timespec *);

EXPORT int pthread_cond_timedwait(pthread_cond_t *restrict c, pthread_mutex_t *restrict m,
                                  const struct timespec *restrict until)
{
    static _Atomic(cond_until *) next;
    if (atomic_load(&next) == NULL)
        atomic_store(&next, (cond_until *)dlsym(RTLD_NEXT, "pthread_cond_timedwait"));
    /* glibc keeps there which clock the condition goes by. */
    const struct timespec t = c->__data.__wrefs & MONOTONIC_WAITER ? *until : right(until);
    return atomic_load(&next)(c, m, &t);
}

EXPORT int cnd_timedwait(cnd_t *restrict c, mtx_t *restrict m,
                         const struct timespec *restrict until)
{
    static _Atomic(cnd_until *) next;
    if (atomic_load(&next) == NULL)
        atomic_store(&next, (cnd_until *)dlsym(RTLD_NEXT, "cnd_timedwait"));
    const struct timespec t = right(until);
    return atomic_load(&next)(c, m, &t);
}
