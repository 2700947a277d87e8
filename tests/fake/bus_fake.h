/* Implements port/bus.h in memory for tests. It has topics with partitions, a producer that can be
 * unavailable or lose records, and consumers that read from explicit positions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "port/bus.h"

#include <pthread.h>
#include <stdbool.h>

enum { BUS_FAKE_TOPICS = 64, BUS_FAKE_RECORDS = 65536, BUS_FAKE_LARGEST = 1000000 };

struct bus_fake_record {
    int topic;
    int partition;
    int64_t offset;
    int64_t timestamp_ms;
    struct cs_bytes key; /* the fake owns key and value */
    struct cs_bytes value;
};

struct bus_fake {
    struct cs_bus_producer port;
    pthread_mutex_t lock; /* guards the members below */
    struct {
        char name[128];
        int partitions;
    } topics[BUS_FAKE_TOPICS];
    int n_topics;
    struct bus_fake_record *records;
    size_t n;
    unsigned sends;
    bool away; /* if true, sends fail with CS_RETRY */
    /* Selects sends, by number, that are accepted but then reported as failed with CS_RETRY. May
     * be NULL. */
    bool (*loses)(unsigned send);
};

/* Initializes 'f', and aborts the process if out of memory. Declare every topic with
 * bus_fake_topic before sending to it or reading it. */
void bus_fake_init(struct bus_fake *f);

/* Frees the records of 'f'. */
void bus_fake_done(struct bus_fake *f);

/* Declares the topic 'name'. */
void bus_fake_topic(struct bus_fake *f, const char *name, int partitions);
/* Stores 'r' with the partition, offset and time that it specifies, to simulate records that a
 * broker already had. */
void bus_fake_put(struct bus_fake *f, const struct cs_record *r);

/* Returns a consumer that reads from exactly the 'n' positions in 'from'. */
const struct cs_bus_consumer *bus_fake_open(struct bus_fake *f, const struct cs_bus_position *from,
                                            size_t n);

/* Frees a consumer from bus_fake_open. */
void bus_fake_close(const struct cs_bus_consumer *c);
