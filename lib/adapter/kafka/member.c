/* Chooses the name of a static consumer group member. A process gets the same name after a restart,
 * and no two running processes share a name.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/str.h"
#include "base/uuid.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

enum { SLOTS = 1000 };

/* Adds 'text' to an FNV-1a hash. The hash identifies the cluster, group, host and instance name
 * that a lock is for. */
static uint64_t hash_add(uint64_t h, const char *text)
{
    for (const char *c = text; *c != '\0'; c++)
        h = (h ^ (unsigned char)*c) * 1099511628211U;
    return (h ^ 0xff) * 1099511628211U;
}

/* Locks a slot by binding an abstract socket. The kernel releases the name however the process
 * exits. */
static int lock_slot(uint64_t identity, int slot)
{
    struct sockaddr_un a = {.sun_family = AF_UNIX};
    const int n = snprintf(a.sun_path + 1, sizeof(a.sun_path) - 1, "countersign-member-%016llx-%d",
                           (unsigned long long)identity, slot);
    const int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0 || n < 0)
        return fd;
    const socklen_t len = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + 1 + (size_t)n);
    union {
        const struct sockaddr_un *un;
        const struct sockaddr *any;
    } u = {.un = &a};
    if (bind(fd, u.any, len) == 0)
        return fd;
    const int e = errno;
    close(fd);
    errno = e;
    return -1;
}

/* Kafka accepts only letters, digits, '.', '_' and '-'. */
static void sanitize(char *name)
{
    for (char *c = name; *c != '\0'; c++) {
        if (isalnum((unsigned char)*c) == 0 && strchr("._-", *c) == NULL)
            *c = '_';
    }
}

bool kafka_member_take(struct kafka_member *m, const struct cs_kafka_options *o)
{
    char host[65] = "localhost";
    *m = (struct kafka_member){.fd = -1};
    if (gethostname(host, sizeof(host) - 1) != 0)
        memcpy(host, "localhost", sizeof("localhost"));
    const uint64_t identity =
        hash_add(hash_add(hash_add(hash_add(14695981039346656037U, o->bootstrap), o->group), host),
                 o->instance);
    for (int slot = 1; slot <= SLOTS && m->fd < 0; slot++) {
        m->fd = lock_slot(identity, slot);
        if (m->fd < 0 && errno != EADDRINUSE)
            return false;
        snprintf(m->name, sizeof(m->name), "%s%s%.80s-%d", host, o->instance[0] == '\0' ? "" : "-",
                 o->instance, slot);
    }
    sanitize(m->name);
    m->stable = strlen(m->name);
    return m->fd >= 0;
}

void kafka_member_rename(struct kafka_member *m)
{
    char id[CS_UUID_TEXT];
    cs_uuid_random(id);
    snprintf(m->name + m->stable, sizeof(m->name) - m->stable, ".%.8s", id);
}

void kafka_member_done(struct kafka_member *m)
{
    if (m->fd >= 0)
        close(m->fd);
    m->fd = -1;
}
