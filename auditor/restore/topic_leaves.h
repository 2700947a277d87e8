/* Reads the log's leaves back from the topic cs.audit.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once
#include "base/arena.h"
#include "port/bus.h"

/* One record of cs.audit. The byte ranges are valid only during the callback. */
struct leaf {
    int64_t offset; /* Kafka offset on cs.audit */
    uint64_t index; /* position in the log */
    struct cs_bytes entry;
    struct cs_bytes checkpoint; /* empty if the record carries none */
};

/* Access to cs.audit, implemented by Kafka (audit_topic.h) or by a test. */
struct leaves_bus {
    void *ctx;
    /* Sets *out to the offset that the next record on cs.audit will get. */
    enum cs_rc (*end)(void *ctx, int64_t *out, struct cs_err *err);
    /* Opens a consumer at offset 'from', or at the first later offset that still exists. */
    enum cs_rc (*open)(void *ctx, int64_t from, const struct cs_bus_consumer **out,
                       struct cs_err *err);
    void (*close)(void *ctx, const struct cs_bus_consumer *c);
};

/* Receives one leaf. Any result other than CS_OK stops the reading. */
typedef enum cs_rc leaf_callback(void *self, const struct leaf *l, struct cs_err *err);

/* Passes each leaf with an offset from 'from' up to, but excluding, 'end' to the callback, in
 * topic order and including duplicates. Skips records that are not leaves, with a warning.
 * Returns CS_RETRY if Kafka delivers nothing for 15 s, or else the callback's error. */
enum cs_rc topic_leaves_read(const struct leaves_bus *bus, int64_t from, int64_t end,
                             leaf_callback *take, void *self, struct cs_err *err) CS_MUST_CHECK;
