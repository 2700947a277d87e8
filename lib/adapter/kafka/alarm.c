/* Keeps the table of persistent problems between this process and Kafka. Kafka clients raise and
 * clear alarms, and lib/topics/watch.c reports them in the daemon's readiness checks.
 * SPDX-License-Identifier: Apache-2.0 */
#include "internal.h"

#include "base/clock.h"
#include "base/str.h"

#include <stdatomic.h>
#include <string.h>

enum { ALARMS = 64 };

struct alarm {
    enum cs_kafka_alarm kind;
    bool on;
    int64_t until_ms; /* monotonic; 0: active until it is cleared */
    char topic[128];
    int partition;
    char text[256];
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* guards 'alarms' */
static struct alarm alarms[ALARMS];
/* True once any alarm has been raised. Every acknowledgement clears an alarm, so this flag
 * spares the common case the lock. */
static atomic_bool ever_raised;

static struct alarm *find(enum cs_kafka_alarm kind, const char *topic, int partition)
{
    for (size_t i = 0; i < ALARMS; i++) {
        struct alarm *a = &alarms[i];
        if (a->on && a->kind == kind && a->partition == partition && strcmp(a->topic, topic) == 0)
            return a;
    }
    return NULL;
}

static struct alarm *find_free_slot(void)
{
    for (size_t i = 0; i < ALARMS; i++) {
        if (!alarms[i].on)
            return &alarms[i];
    }
    return NULL;
}

void kafka_alarm_on(enum cs_kafka_alarm kind, const char *topic, int partition, int64_t for_ms,
                    const char *text)
{
    pthread_mutex_lock(&lock);
    atomic_store(&ever_raised, true);
    struct alarm *a = find(kind, topic, partition);
    if (a == NULL)
        a = find_free_slot();
    if (a != NULL) { /* if the table is full, the daemon is already not ready */
        *a = (struct alarm){.kind = kind,
                            .on = true,
                            .partition = partition,
                            .until_ms = for_ms == 0 ? 0 : cs_monotonic_ms() + for_ms};
        cs_str_cut(a->topic, sizeof(a->topic), topic);
        cs_str_cut(a->text, sizeof(a->text), text);
    }
    pthread_mutex_unlock(&lock);
}

void kafka_alarm_off(enum cs_kafka_alarm kind, const char *topic, int partition)
{
    if (!atomic_load(&ever_raised))
        return;
    pthread_mutex_lock(&lock);
    struct alarm *a = find(kind, topic, partition);
    if (a != NULL)
        a->on = false;
    pthread_mutex_unlock(&lock);
}

static const struct alarm *first_active(enum cs_kafka_alarm kind)
{
    for (size_t i = 0; i < ALARMS; i++) {
        struct alarm *a = &alarms[i];
        if (a->on && a->until_ms != 0 && cs_monotonic_ms() > a->until_ms)
            a->on = false;
        if (a->on && a->kind == kind)
            return a;
    }
    return NULL;
}

bool cs_kafka_alarmed(enum cs_kafka_alarm kind, char *why, size_t size)
{
    pthread_mutex_lock(&lock);
    const struct alarm *a = first_active(kind);
    if (a != NULL)
        cs_str_cut(why, size, a->text);
    pthread_mutex_unlock(&lock);
    return a != NULL;
}

bool kafka_refused_topic(char *topic, size_t size)
{
    bool found = false;
    pthread_mutex_lock(&lock);
    for (size_t i = 0; i < ALARMS && !found; i++) {
        const struct alarm *a = &alarms[i];
        found = a->on && a->kind == CS_KAFKA_REFUSED && a->topic[0] != '\0';
        if (found)
            cs_str_cut(topic, size, a->topic);
    }
    pthread_mutex_unlock(&lock);
    return found;
}
