/* Implements the in-memory message bus; see bus_fake.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "fake/bus_fake.h"

#include "base/clock.h"
#include "base/mem.h"
#include "base/str.h"

#include <stdlib.h>
#include <string.h>

struct position {
    int topic;
    int partition;
    int64_t next;
};

struct consumer {
    struct cs_bus_consumer port;
    struct bus_fake *f;
    struct position *at;
    size_t n;
};

static void *must(void *p)
{
    if (p == NULL)
        abort();
    return p;
}

/* Returns the topic's index, or -1 if it is not declared. */
static int topic_of(const struct bus_fake *f, const char *name)
{
    for (int i = 0; i < f->n_topics; i++) {
        if (strcmp(f->topics[i].name, name) == 0)
            return i;
    }
    return -1;
}

static int64_t end_of(const struct bus_fake *f, int topic, int partition)
{
    int64_t end = 0;
    for (size_t i = 0; i < f->n; i++) {
        if (f->records[i].topic == topic && f->records[i].partition == partition &&
            f->records[i].offset >= end)
            end = f->records[i].offset + 1;
    }
    return end;
}

static int64_t begin_of(const struct bus_fake *f, int topic, int partition)
{
    int64_t low = end_of(f, topic, partition);
    for (size_t i = 0; i < f->n; i++) {
        if (f->records[i].topic == topic && f->records[i].partition == partition &&
            f->records[i].offset < low)
            low = f->records[i].offset;
    }
    return low;
}

static struct cs_bytes copy_of(struct cs_bytes b)
{
    if (b.len == 0)
        return (struct cs_bytes){0};
    return cs_bytes(must(cs_memdup(b.ptr, b.len)), b.len);
}

static void keep(struct bus_fake *f, int topic, const struct cs_record *r, int64_t offset)
{
    if (f->n == BUS_FAKE_RECORDS)
        abort();
    f->records[f->n++] = (struct bus_fake_record){
        .topic = topic,
        .partition = r->partition,
        .offset = offset,
        .timestamp_ms = r->timestamp_ms != 0 ? r->timestamp_ms : cs_now_ms(),
        .key = copy_of(r->key),
        .value = copy_of(r->value)};
}

static enum cs_rc send_record(void *self, const struct cs_record *r, cs_bus_done *done, void *ctx,
                              struct cs_err *err)
{
    struct bus_fake *f = self;
    pthread_mutex_lock(&f->lock);
    const int topic = topic_of(f, r->topic);
    const bool away = f->away;
    const bool lost = !away && f->loses != NULL && f->loses(++f->sends);
    const bool large = r->value.len > BUS_FAKE_LARGEST;
    const int64_t offset = topic < 0 ? 0 : end_of(f, topic, r->partition);
    if (!away && !lost && !large && topic >= 0)
        keep(f, topic, r, offset);
    pthread_mutex_unlock(&f->lock);
    if (away)
        return cs_err_set(err, CS_RETRY, "the bus is away");
    if (topic < 0)
        return cs_err_set(err, CS_NOT_FOUND, "no topic %s", r->topic);
    if (done != NULL)
        done(ctx, large ? CS_LIMIT : lost ? CS_RETRY : CS_OK, offset, lost ? "lost" : "");
    return CS_OK;
}

static enum cs_rc partitions(void *self, const char *topic, int *out, struct cs_err *err)
{
    struct bus_fake *f = self;
    pthread_mutex_lock(&f->lock);
    const int i = topic_of(f, topic);
    *out = i < 0 ? 0 : f->topics[i].partitions;
    pthread_mutex_unlock(&f->lock);
    return i < 0 ? cs_err_set(err, CS_NOT_FOUND, "no topic %s", topic) : CS_OK;
}

static enum cs_rc flush(void *self, int timeout_ms, struct cs_err *err)
{
    (void)self, (void)timeout_ms, (void)err;
    return CS_OK;
}

static void abandon(void *self)
{
    (void)self;
}

void bus_fake_init(struct bus_fake *f)
{
    *f = (struct bus_fake){.port = {.self = f,
                                    .send = send_record,
                                    .partitions = partitions,
                                    .flush = flush,
                                    .abandon = abandon}};
    pthread_mutex_init(&f->lock, NULL);
    f->records = must(cs_calloc(BUS_FAKE_RECORDS, sizeof(*f->records)));
}

static void free_bytes(struct cs_bytes b)
{
    union {
        const uint8_t *in;
        uint8_t *out;
    } u = {.in = b.ptr};
    cs_free(u.out);
}

void bus_fake_done(struct bus_fake *f)
{
    for (size_t i = 0; i < f->n; i++) {
        free_bytes(f->records[i].key);
        free_bytes(f->records[i].value);
    }
    cs_free(f->records);
    pthread_mutex_destroy(&f->lock);
}

void bus_fake_topic(struct bus_fake *f, const char *name, int n)
{
    if (f->n_topics == BUS_FAKE_TOPICS ||
        cs_strf(f->topics[f->n_topics].name, sizeof(f->topics[0].name), NULL, "%s", name) != CS_OK)
        abort();
    f->topics[f->n_topics++].partitions = n;
}

void bus_fake_put(struct bus_fake *f, const struct cs_record *r)
{
    const int topic = topic_of(f, r->topic);
    if (topic < 0)
        abort();
    keep(f, topic, r, r->offset);
}

/* --- consumers ----------------------------------------------------------------------------------
 */

/* Returns the consumer's next record in sending order, or NULL. */
static const struct bus_fake_record *next_record(struct consumer *c)
{
    const struct bus_fake *f = c->f;
    for (size_t i = 0; i < f->n; i++) {
        const struct bus_fake_record *r = &f->records[i];
        for (size_t k = 0; k < c->n; k++) {
            struct position *p = &c->at[k];
            if (r->topic == p->topic && r->partition == p->partition && r->offset >= p->next) {
                p->next = r->offset + 1;
                return r;
            }
        }
    }
    return NULL;
}

static enum cs_rc poll_records(void *self, struct cs_record *out, size_t max, int timeout_ms,
                               size_t *n, struct cs_err *err)
{
    struct consumer *c = self;
    const struct bus_fake_record *r = NULL;
    (void)timeout_ms, (void)err;
    pthread_mutex_lock(&c->f->lock);
    for (*n = 0; *n < max && (r = next_record(c)) != NULL; (*n)++)
        out[*n] = (struct cs_record){.topic = c->f->topics[r->topic].name,
                                     .partition = r->partition,
                                     .offset = r->offset,
                                     .timestamp_ms = r->timestamp_ms,
                                     .key = r->key,
                                     .value = r->value};
    pthread_mutex_unlock(&c->f->lock);
    return CS_OK;
}

static enum cs_rc watermarks(void *self, const char *topic, int partition, int64_t *low,
                             int64_t *high, struct cs_err *err)
{
    struct consumer *c = self;
    pthread_mutex_lock(&c->f->lock);
    const int i = topic_of(c->f, topic);
    const bool known = i >= 0 && partition < c->f->topics[i].partitions;
    *low = known ? begin_of(c->f, i, partition) : 0;
    *high = known ? end_of(c->f, i, partition) : 0;
    pthread_mutex_unlock(&c->f->lock);
    return known ? CS_OK : cs_err_set(err, CS_NOT_FOUND, "no %s/%d", topic, partition);
}

static enum cs_rc seek_to(void *self, const char *topic, int partition, int64_t offset,
                          struct cs_err *err)
{
    struct consumer *c = self;
    for (size_t k = 0; k < c->n; k++) {
        if (c->at[k].topic == topic_of(c->f, topic) && c->at[k].partition == partition) {
            c->at[k].next = offset;
            return CS_OK;
        }
    }
    return cs_err_set(err, CS_NOT_FOUND, "%s/%d is not read", topic, partition);
}

static enum cs_rc commit_next(void *self, const char *topic, int partition, int64_t next,
                              struct cs_err *err)
{
    (void)self, (void)topic, (void)partition, (void)next;
    return cs_err_set(err, CS_UNSUPPORTED, "explicit positions have no group");
}

static int no_descriptor(void *self)
{
    (void)self;
    return -1;
}

const struct cs_bus_consumer *bus_fake_open(struct bus_fake *f, const struct cs_bus_position *from,
                                            size_t n)
{
    struct consumer *c = must(cs_calloc(1, sizeof(*c)));
    c->f = f;
    c->n = n;
    c->at = must(cs_calloc(n, sizeof(*c->at)));
    pthread_mutex_lock(&f->lock);
    for (size_t i = 0; i < n; i++) {
        const int topic = topic_of(f, from[i].topic);
        c->at[i] = (struct position){.topic = topic,
                                     .partition = from[i].partition,
                                     .next = from[i].start == CS_BUS_OFFSET ? from[i].offset
                                             : from[i].start == CS_BUS_END
                                                 ? end_of(f, topic, from[i].partition)
                                                 : 0};
    }
    pthread_mutex_unlock(&f->lock);
    c->port = (struct cs_bus_consumer){.self = c,
                                       .poll = poll_records,
                                       .commit = commit_next,
                                       .watermarks = watermarks,
                                       .seek = seek_to,
                                       .fd = no_descriptor};
    return &c->port;
}

void bus_fake_close(const struct cs_bus_consumer *port)
{
    struct consumer *c = port->self;
    cs_free(c->at);
    cs_free(c);
}
